//! Spreads partitions over the members of a share group.

use std::collections::BTreeMap;

use kafka_wire::KafkaString;
use uuid::Uuid;

use crate::groups::Topic;

/// A member's partitions of each topic.
pub(super) type Assignment = BTreeMap<Uuid, Vec<i32>>;

/// Gives each partition a member, and each member a partition of each of its topics. So members share
/// a partition only if there are more of them than partitions.
pub(super) fn assign<'a>(
    topics: impl IntoIterator<Item = (&'a Topic, &'a Vec<&'a KafkaString>)>,
) -> BTreeMap<KafkaString, Assignment> {
    let mut assignments = BTreeMap::<KafkaString, Assignment>::new();
    let mut turn = 0;
    for (topic, members) in topics {
        // Each topic starts where the last one has ended, so that the first members do not get more.
        let pairs = members.len().max(topic.partitions.try_into().unwrap_or(0));
        let in_turn = members.iter().cycle().skip(turn % members.len().max(1));
        turn += pairs;

        for (member, partition) in in_turn.zip((0..topic.partitions).cycle()).take(pairs) {
            let assignment = assignments.entry((*member).clone()).or_default();
            assignment.entry(topic.id).or_default().push(partition);
        }
    }
    assignments
}
