//! Tests group protocol migration in cases where Kafka cannot serve as the oracle.

use std::collections::BTreeSet;

use kafka_coordinator::groups::{Client, GroupConfig, GroupResponse, GroupState, Groups};
use kafka_wire::messages::consumer_group_heartbeat::RequestTopicPartitions;
use kafka_wire::messages::sync_group::SyncGroupRequestAssignment;
use kafka_wire::messages::{
    ConsumerGroupHeartbeatRequest, ConsumerProtocolAssignment, ConsumerProtocolSubscription,
    GroupMetadataValue, HeartbeatRequest, JoinGroupRequest, LeaveGroupRequest, SyncGroupRequest,
    consumer_protocol_assignment, consumer_protocol_subscription,
};
use kafka_wire::version_prefixed::{self, VersionPrefixed};
use kafka_wire::{ErrorCode as E, KafkaString};

use super::support::{Broker, config, consumer_join, join, topic};
use crate::seeded::Random;

/// The last version of JoinGroup in which a new member is not sent back for its id.
const JOIN: i16 = 3;

#[derive(Clone, Copy, Default, PartialEq)]
enum Protocol {
    #[default]
    Eager,
    Cooperative,
    Consumer,
}

#[derive(Clone, Copy, Default)]
enum Next {
    #[default]
    Join,
    Sync,
    Heartbeat,
}

/// A client of the group `g` that reads `t0`, and sends one request in each step.
#[derive(Default)]
struct Member {
    protocol: Protocol,
    assignor: &'static str,
    id: KafkaString,
    epoch: i32,
    next: Next,
    reads: BTreeSet<i32>,
}

impl Member {
    fn new(protocol: Protocol, id: &str) -> Self {
        Self { protocol, assignor: "range", id: id.into(), ..Self::default() }
    }

    fn join_request(&self) -> JoinGroupRequest {
        let (topic, partitions) = ("t0".into(), self.reads.iter().copied().collect());
        let subscription = ConsumerProtocolSubscription {
            topics: vec!["t0".into()],
            owned_partitions: vec![consumer_protocol_subscription::TopicPartition {
                topic,
                partitions,
            }],
            ..Default::default()
        };
        let (mut request, mut metadata) = (join("g", 0), Vec::new());
        version_prefixed::encode(&subscription, 3, &mut metadata).unwrap();
        request.protocols[0].metadata = metadata.into();
        request.protocols[0].name = self.assignor.into();
        JoinGroupRequest { member_id: self.id.clone(), session_timeout_ms: 600_000, ..request }
    }

    fn sync_request(&self) -> SyncGroupRequest {
        let (group_id, member_id) = ("g".into(), self.id.clone());
        SyncGroupRequest { group_id, member_id, generation_id: self.epoch, ..Default::default() }
    }

    fn step(&mut self, broker: &mut Broker) -> E {
        let code = match self.next {
            _ if self.protocol == Protocol::Consumer => self.consumer_heartbeat(broker),
            Next::Join => self.join(broker),
            Next::Sync => self.sync(broker),
            Next::Heartbeat => {
                let (group_id, member_id, generation_id) =
                    ("g".into(), self.id.clone(), self.epoch);
                let request =
                    HeartbeatRequest { group_id, member_id, generation_id, ..Default::default() };
                broker.send(4, request).error_code
            }
        };
        if code.is_error() {
            self.next = Next::Join;
        }
        code
    }

    fn join(&mut self, broker: &mut Broker) -> E {
        if self.protocol == Protocol::Eager {
            self.reads.clear();
        }
        let response = broker.send(JOIN, self.join_request());
        (self.id, self.epoch, self.next) = (response.member_id, response.generation_id, Next::Sync);
        response.error_code
    }

    fn sync(&mut self, broker: &mut Broker) -> E {
        let response = broker.send(3, self.sync_request());
        if !response.error_code.is_error() {
            let bytes = VersionPrefixed::from_bytes(&response.assignment.to_vec().into()).unwrap();
            let topics = bytes.message::<ConsumerProtocolAssignment>().unwrap().assigned_partitions;
            let assigned = topics.into_iter().flat_map(|topic| topic.partitions).collect();
            self.next = if self.reads.is_subset(&assigned) { Next::Heartbeat } else { Next::Join };
            self.reads = assigned;
        }
        response.error_code
    }

    fn consumer_heartbeat(&mut self, broker: &mut Broker) -> E {
        let (topic_id, partitions) = (topic(0, 0).id, self.reads.iter().copied().collect());
        let owned = RequestTopicPartitions { topic_id, partitions, ..Default::default() };
        let request = ConsumerGroupHeartbeatRequest {
            member_epoch: self.epoch,
            topic_partitions: Some(Vec::from_iter((self.epoch > 0).then_some(owned))),
            ..consumer_join("g", &self.id)
        };

        let response = broker.send(1, request);
        let topics = response.assignment.unwrap_or_default().topic_partitions;
        self.reads = topics.into_iter().flat_map(|topic| topic.partitions).collect();
        self.epoch = response.member_epoch;
        response.error_code
    }

    fn leave(&self, broker: &mut Broker) {
        let (group_id, member_id) = ("g".into(), self.id.clone());
        broker.send(1, LeaveGroupRequest { group_id, member_id, ..Default::default() });
    }
}

/// A classic group whose only member has given itself these partitions and this data.
fn classic_group(
    config: GroupConfig,
    assignor: &'static str,
    partitions: &[i32],
    data: &[u8],
) -> (Broker, Member) {
    let mut broker = Broker::new(config, &[topic(0, 4)]);
    let mut leader = Member { assignor, ..Member::default() };
    assert_eq!(leader.step(&mut broker), E::NONE);

    let (topic, partitions) = ("t0".into(), partitions.to_vec());
    leader.reads.extend(&partitions);
    let assignment = ConsumerProtocolAssignment {
        assigned_partitions: vec![consumer_protocol_assignment::TopicPartition {
            topic,
            partitions,
        }],
        user_data: Some(data.to_vec().into()),
    };
    let mut bytes = Vec::new();
    version_prefixed::encode(&assignment, 3, &mut bytes).unwrap();

    let (member_id, assignment) = (leader.id.clone(), bytes.into());
    let assignments =
        vec![SyncGroupRequestAssignment { member_id, assignment, ..Default::default() }];
    let response = broker.send(3, SyncGroupRequest { assignments, ..leader.sync_request() });
    assert_eq!(response.error_code, E::NONE);
    leader.next = Next::Heartbeat;
    (broker, leader)
}

fn owners(members: &[Member]) -> Vec<i32> {
    let mut read = Vec::from_iter(members.iter().flat_map(|member| &member.reads).copied());
    read.sort_unstable();
    read
}

fn settle(broker: &mut Broker, members: &mut [Member]) {
    for _ in 0..15 {
        broker.wait(1000);
        members.iter_mut().for_each(|member| _ = member.step(broker));
    }
    assert_eq!(broker.groups.summary("g").unwrap().state, GroupState::Stable);
}

/// With this policy, the group often has only classic members. Kafka then stops assigning.
#[test]
fn mixed_protocol_group_gives_each_partition_exactly_one_owner() {
    for seed in 0..40 {
        let (mut random, mut config, mut partitions) = (Random(seed), config(), 4);
        config.set("group.consumer.migration.policy", "upgrade").unwrap();
        config.group_consumer_assignment_interval_ms = [0, 1000][random.below(2)];
        let (mut broker, first) = classic_group(config.clone(), "range", &[0, 1, 2, 3], b"");
        let mut members = vec![first, Member::new(Protocol::Consumer, "second")];
        members[1].step(&mut broker);

        for step in 0..200 {
            let chosen = random.below(members.len());
            match random.below(30) {
                0..22 => _ = members[chosen].step(&mut broker),
                22..24 => broker.wait(500),
                24..26 => {
                    let protocol = [Protocol::Eager, Protocol::Cooperative, Protocol::Consumer];
                    let mut member = Member::new(protocol[random.below(3)], &format!("m{step}"));
                    assert_eq!(member.step(&mut broker), E::NONE);
                    members.push(member);
                }
                26..28 if members.len() > 1 => members.remove(chosen).leave(&mut broker),
                28 => {
                    partitions += 1;
                    broker.groups.put_topic(topic(0, partitions));
                }
                _ => {
                    broker.groups = Groups::new(config.clone(), seed);
                    broker.groups.put_topic(topic(0, partitions));
                    broker.log.iter().for_each(|one| broker.groups.replay(one, None).unwrap());
                }
            }
            assert!(owners(&members).is_sorted_by(|a, b| a < b), "seed {seed}, step {step}");
        }

        settle(&mut broker, &mut members);
        let expected = Vec::from_iter((0..).take(partitions));
        assert_eq!(owners(&members), expected, "seed {seed}");
    }
}

#[test]
fn classic_group_is_upgraded_during_the_initial_rebalance_delay() {
    let mut broker = Broker::new(GroupConfig::default(), &[topic(0, 4)]);
    let request = Member::new(Protocol::Eager, "").join_request().into();
    broker.groups.handle(broker.now, (), &Client::new("c", ""), JOIN, request);
    assert_eq!(broker.drain(), []);

    broker.groups.handle(
        broker.now,
        (),
        &Client::new("c", ""),
        1,
        consumer_join("g", "new").into(),
    );
    let [GroupResponse::JoinGroup(old), GroupResponse::ConsumerGroupHeartbeat(new)] =
        &broker.drain()[..]
    else {
        panic!("both get an answer");
    };
    assert_eq!((old.error_code, new.error_code), (E::REBALANCE_IN_PROGRESS, E::NONE));

    let new = Member { epoch: new.member_epoch, ..Member::new(Protocol::Consumer, "new") };
    let mut members = [Member::new(Protocol::Eager, &old.member_id), new];
    settle(&mut broker, &mut members);
    assert_eq!((owners(&members), members[0].reads.len()), (vec![0, 1, 2, 3], 2));
}

#[test]
fn upgrade_ignores_nonexistent_partitions_in_a_classic_assignment() {
    let (mut broker, old) = classic_group(config(), "range", &[-1, 0, 9], b"");
    let mut members = [Member::new(Protocol::Consumer, "new"), old];
    settle(&mut broker, &mut members);
    assert_eq!(owners(&members), [0, 1, 2, 3]);
}

#[test]
fn librdkafka_assignment_user_data_does_not_block_an_upgrade() {
    let (mut broker, old) = classic_group(config(), "cooperative-sticky", &[0, 1, 2, 3], b"data");
    let mut members = [Member::new(Protocol::Consumer, "new"), old];
    settle(&mut broker, &mut members);
    assert_eq!(members.map(|member| member.reads.len()), [2, 2]);
}

#[test]
fn group_with_overlapping_assignments_is_not_upgraded() {
    let (mut broker, _) = classic_group(config(), "range", &[0], b"");
    let mut record = broker.log.pop().unwrap();
    let mut group: GroupMetadataValue = record.split().unwrap().decode_value().unwrap().unwrap();
    group.members.push(group.members[0].clone());
    group.members[1].member_id = "twin".into();
    let mut value = Vec::new();
    version_prefixed::encode(&group, 3, &mut value).unwrap();
    record.value = Some(value.into());

    let mut broker = Broker::new(config(), &[topic(0, 4)]);
    broker.groups.replay(&record, None).unwrap();
    assert_eq!(broker.send(1, consumer_join("g", "new")).error_code, E::GROUP_ID_NOT_FOUND);
}

#[test]
fn rejected_upgrade_leaves_the_classic_group_unchanged() {
    let mut small = config();
    small.max_bytes = classic_group(config(), "range", &[0], b"").0.groups.memory() + 1500;
    let cases =
        [(config(), &b"data"[..], E::GROUP_ID_NOT_FOUND), (small, b"", E::GROUP_MAX_SIZE_REACHED)];

    for (config, data, code) in cases {
        let (mut broker, mut old) = classic_group(config, "range", &[0], data);
        let before = (broker.log.len(), broker.groups.memory(), broker.groups.deadline());
        assert_eq!(broker.send(1, consumer_join("g", "new")).error_code, code);
        assert_eq!((broker.log.len(), broker.groups.memory(), broker.groups.deadline()), before);
        assert_eq!(old.step(&mut broker), E::NONE);
    }
}

#[test]
fn classic_join_is_rejected_if_its_metadata_exceeds_the_memory_limit() {
    let mut config = config();
    config.max_bytes = 100_000;
    let mut broker = Broker::new(config, &[topic(0, 4)]);
    broker.send(1, consumer_join("g", "new"));

    let codes =
        [200_000, 60_000, 60_000].map(|bytes| broker.send(JOIN, join("g", bytes)).error_code);
    assert_eq!(codes, [E::GROUP_MAX_SIZE_REACHED, E::NONE, E::GROUP_MAX_SIZE_REACHED]);
}

#[test]
fn downgrade_releases_the_consumer_groups_timers_and_memory() {
    let (mut broker, mut old) = classic_group(config(), "range", &[0, 1, 2, 3], b"");
    let mut memory = BTreeSet::new();
    for _ in 0..3 {
        // The classic member has 60 s to join from the Heartbeat on.
        let mut new = Member::new(Protocol::Consumer, "new");
        assert_eq!(new.step(&mut broker), E::NONE);
        broker.wait(15_000);
        assert_eq!(broker.groups.summary("g").unwrap().members, 2);
        old.next = Next::Heartbeat;
        assert_eq!(old.step(&mut broker), E::REBALANCE_IN_PROGRESS);

        new.leave(&mut broker);
        assert_eq!(broker.groups.summary("g").unwrap().state, GroupState::PreparingRebalance);
        assert_eq!(old.step(&mut broker), E::NONE);
        memory.insert(broker.groups.memory());
        broker.wait(50_000);
    }
    assert_eq!(memory.len(), 1, "{memory:?}");
}
