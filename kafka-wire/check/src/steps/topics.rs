//! Fixtures for cluster metadata, topics and topic configs.

use kafka_wire::{ApiKey, ErrorCode};

use super::logs::{LATEST, Partition};
use crate::field::Field;
use crate::request::{Request, Route, request};
use crate::session::{Kind, Session, address_of};
use crate::stop::skip;
use crate::value::{NULL, Value, fields};

/// The resource type of a topic.
pub(crate) const TOPIC: i32 = 2;
/// The topic config that preserves producer timestamps, regardless of the broker's default.
pub(crate) const CREATE_TIME: (&str, &str) = ("message.timestamp.type", "CreateTime");

pub(crate) fn api_versions() -> Request {
    request!(API_VERSIONS { client_software_name: "kafka-check", client_software_version: "1" })
}

pub(crate) fn metadata(topic: &str) -> Request {
    request!(METADATA { topics: [fields! { name: topic }], allow_auto_topic_creation: false })
}

pub(crate) fn new_topic(name: &str, partitions: i64) -> Value {
    fields! { name: name, num_partitions: partitions, replication_factor: 1, assignments: Value::Absent, configs: Value::Absent }
}

pub(crate) fn create_topic(name: &str, partitions: i64) -> Request {
    request!(CREATE_TOPICS { topics: [new_topic(name, partitions)] }).to(Route::Controller)
}

pub(crate) fn configs(pairs: &[(&str, &str)]) -> Value {
    Value::Array(pairs.iter().map(|(name, value)| fields! { name: name, value: value }).collect())
}

pub(crate) fn delete_topic(name: &str) -> Request {
    request!(DELETE_TOPICS { topic_names: [name], topics: [fields! { name: name }] })
        .to(Route::Controller)
}

pub(crate) fn describe_configs(topic: &str) -> Request {
    let resource = fields! { resource_type: TOPIC, resource_name: topic, configuration_keys: NULL };
    request!(DESCRIBE_CONFIGS { resources: [resource] })
}

impl Session<'_> {
    /// Creates a topic and returns its first partition.
    pub(crate) fn partition(&self) -> Partition {
        self.partition_with(&[])
    }

    pub(crate) fn partition_with(&self, configs: &[(&str, &str)]) -> Partition {
        self.topic(1, configs).swap_remove(0)
    }

    /// Creates a topic and returns two partitions that have the same leader.
    pub(crate) fn neighbors(&self) -> (Partition, Partition) {
        let _step = self.step("creating a topic");
        let nodes = i64::try_from(self.nodes().len()).unwrap_or(1);
        let mut partitions = self.topic(nodes + 1, &[]);
        while let Some(last) = partitions.pop() {
            if let Some(other) = partitions.iter().find(|other| other.leader == last.leader) {
                return (other.clone(), last);
            }
        }
        skip("no two partitions have the same leader")
    }

    /// Creates a topic with `count` partitions and returns the first. Skips the check if the topic
    /// gets a different count, which can happen with auto-creation.
    pub(crate) fn first_of(&self, count: usize) -> Partition {
        let mut partitions = self
            .topic(i64::try_from(count).expect("the partition count should fit in an i64"), &[]);
        if partitions.len() != count {
            skip(&format!("the broker did not create a topic with a partition count of {count}"));
        }
        partitions.swap_remove(0)
    }

    /// Like [`partition`](Self::partition), but does not override any of the broker's default topic
    /// configs.
    pub(crate) fn partition_with_defaults(&self) -> Partition {
        self.topic_with_only(1, &[]).swap_remove(0)
    }

    /// Creates a topic, waits until it is ready, and returns its partitions. If the broker does not
    /// support CreateTopics, the topic is auto-created and may have extra partitions.
    pub(crate) fn topic(&self, partitions: i64, pairs: &[(&str, &str)]) -> Vec<Partition> {
        let can_configure = self.supports(ApiKey::CREATE_TOPICS);
        let plain = if can_configure { self.plain_configs() } else { Vec::new() };
        let others = plain.iter().filter(|(name, _)| pairs.iter().all(|pair| pair.0 != *name));

        let mut all_pairs = pairs.to_vec();
        all_pairs.extend(others.map(|(name, value)| (*name, value.as_str())));
        self.topic_with_only(partitions, &all_pairs)
    }

    fn topic_with_only(&self, partitions: i64, pairs: &[(&str, &str)]) -> Vec<Partition> {
        let _step = self.step("creating a topic");
        let name = self.name(Kind::Topic);
        if pairs.is_empty() && !self.supports(ApiKey::CREATE_TOPICS) {
            let topic = self.send(metadata(&name).with("allow_auto_topic_creation", true).setup());
            // Kafka reports the topic as unknown while creating it, so poll until the timeout.
            let mut backoff = self.backoff();
            let mut code = topic.one("topics").code();
            while code == ErrorCode::UNKNOWN_TOPIC_OR_PARTITION {
                if !backoff.pause() {
                    skip(
                        "the broker does not support CreateTopics and does not auto-create topics",
                    );
                }
                code = self.send(metadata(&name).setup()).one("topics").code();
            }
        } else {
            // From version 4, -1 selects the broker's default replication factor (KIP-464).
            let create = create_topic(&name, partitions).with("configs", configs(pairs)).setup();
            let factor = if self.version_of(&create) >= 4 { -1 } else { 1 };
            let result = self.send(create.with("replication_factor", factor)).one("topics");
            if result.code() == ErrorCode::INVALID_CONFIG {
                skip(&format!("the broker rejects the topic configs {}", configs(pairs)));
            }
            result.ok();
        }

        let found = self.ready(&name);
        if i64::try_from(found.len()).is_ok_and(|found| found < partitions) {
            skip(&format!("the broker did not create a topic with {partitions} partitions"));
        }
        found
    }

    /// Waits until every node knows the topic `name` and every partition's leader serves requests.
    /// Returns the topic's partitions.
    pub(crate) fn ready(&self, name: &str) -> Vec<Partition> {
        let known = |route: Route| {
            self.eventually(&|| {
                let response = self.send(metadata(name).to(route.clone()).setup());
                response.one("topics").ok().get("partitions").at(0);
                response
            })
        };
        let response = known(Route::Bootstrap);
        let topic = response.one("topics");
        let brokers = response.get("brokers");
        if brokers.elements().len() > 1 {
            for broker in brokers.elements() {
                known(Route::Address(address_of(&broker)));
            }
        }

        let mut partitions = Vec::new();
        for each in topic.get("partitions").elements() {
            let index = each.int("partition_index");
            let leader = each.int("leader_id");
            let route = Route::Leader(name.to_owned(), index);
            let address = address_of(&brokers.find("node_id", leader));
            self.target.addresses().insert(route.clone(), address);

            let topic_id = topic.get("topic_id").value;
            let epoch = each.int("leader_epoch");
            partitions.push(Partition {
                topic: name.to_owned(),
                topic_id,
                index,
                leader,
                epoch,
                route,
            });
        }
        partitions.sort_by_key(|partition| partition.index);

        for partition in partitions.iter().filter(|_| self.supports(ApiKey::LIST_OFFSETS)) {
            let request = partition.list_offsets(LATEST).setup();
            self.eventually(&|| self.result(request.clone()).ok());
        }
        partitions
    }

    /// Returns a partition whose topic name and topic id are both unknown to the broker.
    pub(crate) fn missing_partition(&self) -> Partition {
        let topic_id = Value::Uuid(uuid::Uuid::new_v4());
        Partition {
            topic: self.name(Kind::Topic),
            topic_id,
            index: 0,
            leader: -1,
            epoch: -1,
            route: Route::Bootstrap,
        }
    }

    /// Waits until the bootstrap node has seen all earlier changes to topics and configs. This
    /// works by creating a topic and waiting for it, because Kafka applies metadata changes in
    /// order.
    pub(crate) fn settle(&self) {
        self.partition();
    }

    /// Returns the DescribeConfigs entry for the topic config `name`.
    #[track_caller]
    pub(crate) fn config(&self, topic: &str, name: &str) -> Field {
        self.send(describe_configs(topic)).one("results").ok().get("configs").find("name", name)
    }
}
