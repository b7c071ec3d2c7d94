//! Mirrors Kafka's hash-dependent choices, so that both coordinators stay in sync.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard};

use kafka_coordinator::Record;
use kafka_coordinator::groups::assignor::{Assignor, GroupSpec, Partition};
use kafka_coordinator::groups::{Choices, Topic};
use kafka_wire::messages::{
    ConsumerGroupMetadataKey, ConsumerGroupTargetAssignmentMemberKey as TargetKey,
    ConsumerGroupTargetAssignmentMemberValue as TargetValue, GroupMetadataValue,
};
use uuid::Uuid;

/// Kafka can take different subscriptions for equal ones, and then assigns by one member's.
const INVALID: &str = "listed: Kafka leaves partitions out or gives them to non-subscribers";

/// What Kafka chose in the current step.
#[derive(Debug, Default)]
pub struct Chosen {
    uuid: Uuid,
    targets: HashMap<String, Vec<Partition>>,
    /// The members of a group that Kafka downgrades, the leader first, until their order is asked.
    downgraded: HashMap<String, u32>,
    /// How our own assignor did, if one ran.
    pub verdict: Option<Result<&'static str, String>>,
}

#[derive(Debug, Clone, Default)]
pub struct Follower(Arc<Mutex<Chosen>>);

impl Follower {
    pub fn chosen(&self) -> MutexGuard<'_, Chosen> {
        self.0.lock().unwrap()
    }

    /// Takes the member id that both sides get, and the targets in Kafka's records.
    pub fn prepare(&self, uuid: Uuid, records: &[&Record]) {
        let targets = records.iter().filter_map(|record| {
            let record = record.split().ok()?;
            let key: TargetKey = record.decode_key().ok()?;
            let value: TargetValue = record.decode_value().ok()??;
            let partitions = value.topic_partitions.into_iter().flat_map(|one| {
                one.partitions
                    .into_iter()
                    .map(move |index| Partition { topic: one.topic_id, index })
            });
            Some((key.member_id.into(), partitions.collect()))
        });
        *self.chosen() = Chosen {
            uuid,
            targets: targets.collect(),
            downgraded: downgraded(records),
            verdict: None,
        };
    }
}

/// Numbers the members in the classic record that follows the tombstone of a consumer group. Kafka
/// takes them from another kind of hash table. A single member is not sorted.
fn downgraded(records: &[&Record]) -> HashMap<String, u32> {
    let members = records.windows(2).filter_map(|pair| {
        pair[0].split().ok()?.decode_key::<ConsumerGroupMetadataKey>().ok()?;
        let mut group: GroupMetadataValue = pair[1].split().ok()?.decode_value().ok()??;
        group.members.sort_by_key(|member| Some(&member.member_id) != group.leader.as_ref());
        (pair[0].value.is_none() && group.members.len() > 1).then_some(group.members)
    });
    members.flatten().map(|member| member.member_id.into()).zip(0..).collect()
}

impl Choices for Follower {
    fn uuid(&mut self) -> Uuid {
        self.chosen().uuid
    }

    /// The bucket of a string in Java's `HashMap` with up to twelve entries.
    fn rank(&self, name: &str) -> u32 {
        if let Some(rank) = self.chosen().downgraded.remove(name) {
            return rank;
        }
        let hash = name.bytes().fold(0_u32, |hash, c| hash.wrapping_mul(31).wrapping_add(c.into()));
        (hash ^ hash >> 16) % 16
    }
}

/// Returns Kafka's assignment, after comparing it with that of our assignor.
#[derive(Debug)]
pub struct Following<A>(pub Follower, pub A);

impl<A: Assignor> Assignor for Following<A> {
    fn name(&self) -> &str {
        self.1.name()
    }

    fn assign(&self, group: &GroupSpec<'_>) -> Vec<Vec<Partition>> {
        let mut chosen = self.0.chosen();
        let target = |id, old: &[Partition]| chosen.targets.get(id).map_or(old, |new| new).to_vec();
        let mut kafka: Vec<_> =
            group.members.iter().map(|one| target(one.id, one.target)).collect();
        let mut ours = self.1.assign(group);
        kafka.iter_mut().chain(&mut ours).for_each(|share| share.sort());
        let cost = |shares: &[Vec<Partition>]| {
            let moved = group.members.iter().zip(shares).map(|(member, share)| {
                share.iter().filter(|partition| !member.target.contains(partition)).count()
            });
            let squares = shares.iter().map(|share| share.len().pow(2));
            (squares.sum::<usize>(), moved.sum::<usize>())
        };
        let alike = group.subscriptions.array_windows().all(|[a, b]| a == b);
        let is_worse = match self.name() {
            // With different subscriptions, both are heuristics, and either may win.
            "uniform" => alike && cost(&ours) > cost(&kafka),
            _ => ours != kafka,
        };
        chosen.verdict = if !is_valid(group, &ours) || is_worse && is_valid(group, &kafka) {
            Some(Err(format!("{}\n  Kafka: {kafka:?}\n  ours:  {ours:?}", self.name())))
        } else {
            Some(Ok(if is_valid(group, &kafka) {
                "assignments as good as Kafka's"
            } else {
                INVALID
            }))
        };
        kafka
    }
}

/// Whether each subscribed partition goes to exactly one subscriber.
fn is_valid(group: &GroupSpec<'_>, shares: &[Vec<Partition>]) -> bool {
    let owned_once = |(number, topic): (usize, &&Topic)| {
        (0..topic.partitions).all(|index| {
            let has =
                |(_, share): &(_, &Vec<_>)| share.contains(&Partition { topic: topic.id, index });
            let owners = Vec::from_iter(group.members.iter().zip(shares).filter(has));
            matches!(owners[..], [(owner, _)] if group.subscribes(owner, number))
        })
    };
    let total: i32 = group.topics.iter().map(|topic| topic.partitions).sum();
    group.topics.iter().enumerate().all(owned_once) && shares.concat().len() == total as usize
}
