//! In the consumer protocol, no partition ever has two owners, and every group converges.

use std::collections::BTreeSet;

use kafka_coordinator::groups::{GroupState, Groups, Topic};
use kafka_wire::ErrorCode;
use kafka_wire::messages::consumer_group_heartbeat::RequestTopicPartitions;
use kafka_wire::messages::{ConsumerGroupDescribeRequest, ConsumerGroupHeartbeatRequest};
use uuid::Uuid;

use super::support::{Broker, config, consumer_join, topic};
use crate::seeded::Random;

type Partitions = BTreeSet<(Uuid, i32)>;

/// A client that follows KIP-848, but takes its time to stop reading.
#[derive(Default)]
struct Consumer {
    id: String,
    instance_id: Option<String>,
    epoch: i32,
    topics: Vec<usize>,
    assignor: Option<&'static str>,
    assigned: Partitions,
    reads: Partitions,
}

impl Consumer {
    fn request(&self, member_epoch: i32) -> ConsumerGroupHeartbeatRequest {
        let owned = self.reads.iter().map(|&(topic_id, index)| RequestTopicPartitions {
            topic_id,
            partitions: vec![index],
            ..Default::default()
        });
        ConsumerGroupHeartbeatRequest {
            member_epoch,
            instance_id: self.instance_id.as_deref().map(Into::into),
            subscribed_topic_names: Some(self.topics.iter().map(|&n| topic(n, 0).name).collect()),
            server_assignor: self.assignor.map(Into::into),
            topic_partitions: Some(owned.collect()),
            ..consumer_join("g", &self.id)
        }
    }

    fn heartbeat(&mut self, broker: &mut Broker, response_is_lost: bool) {
        let response = broker.send(1, self.request(self.epoch));
        if response_is_lost {
            return;
        }
        if response.error_code != ErrorCode::NONE {
            return self.stop();
        }
        self.epoch = response.member_epoch;
        let topics = response.assignment.unwrap().topic_partitions.into_iter();
        let partitions =
            topics.flat_map(|t| t.partitions.into_iter().map(move |p| (t.topic_id, p)));
        self.assigned = partitions.collect();
        self.reads.extend(&self.assigned);
    }

    fn revoke(&mut self) {
        self.reads = self.assigned.clone();
    }

    fn stop(&mut self) {
        (self.epoch, self.assigned, self.reads) = Default::default();
    }
}

/// Checks the members. A client that the coordinator has removed cannot commit, so it owns nothing.
fn check_owners(broker: &mut Broker, consumers: &mut [Consumer], seed: u64) -> Partitions {
    let describe =
        ConsumerGroupDescribeRequest { group_ids: vec!["g".into()], ..Default::default() };
    let members = broker.send(1, describe).groups.remove(0).members;
    let mut owned = Partitions::new();
    for consumer in consumers {
        if members.iter().all(|member| member.member_id != *consumer.id) {
            consumer.stop();
        }
        assert!(consumer.reads.iter().all(|partition| owned.insert(*partition)), "seed {seed}");
    }
    owned
}

#[test]
fn no_partition_has_two_owners_and_every_one_gets_an_owner() {
    for seed in 0..40 {
        let mut random = Random(seed);
        let mut config = config();
        config.group_consumer_assignment_interval_ms = [0, 1000][random.below(2)];
        let mut topics: Vec<Topic> = (0..3).map(|n| topic(n, 1 + random.below(6))).collect();
        let mut broker = Broker::new(config.clone(), &topics);
        let mut consumers = Vec::from_iter((0..5).map(|n| Consumer {
            id: format!("m{n}"),
            instance_id: (n < 2).then(|| format!("i{n}")),
            topics: vec![0, 1, 2],
            assignor: [None, Some("uniform"), Some("range")][random.below(3)],
            ..Default::default()
        }));
        for step in 0..250 {
            let consumer = &mut consumers[random.below(5)];
            match random.below(40) {
                0..20 => consumer.heartbeat(&mut broker, random.below(8) == 0),
                20..28 => consumer.revoke(),
                28..32 => broker.wait([500, 5000, 20_000][random.below(3)]),
                32..35 => consumer.topics = (0..3).filter(|_| random.below(3) > 0).collect(),
                35..38 => {
                    consumer.stop();
                    broker.send(
                        1,
                        consumer.request(if consumer.instance_id.is_some() { -2 } else { -1 }),
                    );
                    consumer.id = format!("m{step}'");
                }
                38 => {
                    let topic = &mut topics[random.below(3)];
                    topic.partitions += 1;
                    broker.groups.put_topic(topic.clone());
                }
                _ => {
                    broker.groups = Groups::new(config.clone(), seed);
                    topics.iter().for_each(|topic| broker.groups.put_topic(topic.clone()));
                    broker
                        .log
                        .iter()
                        .for_each(|record| broker.groups.replay(record, None).unwrap());
                }
            }
            check_owners(&mut broker, &mut consumers, seed);
        }

        for _ in 0..15 {
            broker.wait(5000);
            for consumer in &mut consumers {
                consumer.heartbeat(&mut broker, false);
                consumer.revoke();
            }
        }
        assert_eq!(broker.groups.summary("g").unwrap().state, GroupState::Stable, "seed {seed}");
        let subscribed =
            consumers.iter().flat_map(|consumer| &consumer.topics).map(|&n| &topics[n]);
        let expected: Partitions =
            subscribed.flat_map(|t| (0..t.partitions).map(|p| (t.id, p))).collect();
        assert_eq!(check_owners(&mut broker, &mut consumers, seed), expected, "seed {seed}");
    }
}
