//! The topics: how they are found, created, grown and deleted.

use std::collections::{BTreeMap, HashMap};

use kafka_coordinator::groups;
use kafka_coordinator::transactions::OFFSETS_TOPIC;
use kafka_wire::server::Refused;
use kafka_wire::{ErrorCode, KafkaString};
use uuid::Uuid;

use crate::broker::State;
use crate::configs::{Given, Resource, Rules};
use crate::log::Log;
use crate::memory::Memory;
use crate::partition::Partition;

pub(crate) const TRANSACTIONS_TOPIC: &str = "__transaction_state";

#[derive(Debug, Default)]
pub(crate) struct Topics {
    pub(crate) by_name: BTreeMap<KafkaString, Topic>,
    by_id: HashMap<Uuid, KafkaString>,
    /// The names by the form in which `.` and `_` are the same, as in the names of Kafka's metrics.
    by_metric: HashMap<String, KafkaString>,
    /// The partitions of all topics but the internal ones.
    partitions: usize,
    pub(crate) memory: Memory,
}

#[derive(Debug)]
pub(crate) struct Topic {
    pub(crate) name: KafkaString,
    pub(crate) id: Uuid,
    pub(crate) partitions: Vec<Partition>,
    pub(crate) rules: Rules,
}

/// Where new partitions go.
#[derive(Debug)]
pub(crate) enum Layout {
    /// The cluster places `partitions` partitions with `replicas` replicas each.
    Count { partitions: usize, replicas: usize },
    /// The replicas of each partition.
    Assigned(Vec<Vec<i32>>),
}

impl Layout {
    /// The numbers of partitions and of replicas.
    pub(crate) fn size(&self) -> (usize, usize) {
        match self {
            Self::Count { partitions, replicas } => (*partitions, *replicas),
            Self::Assigned(all) => (all.len(), all.first().map_or(0, Vec::len)),
        }
    }
}

impl Topics {
    /// The name of a topic that a request gives by id, as newer versions do, or else by name.
    pub(crate) fn name<'a>(
        &'a self,
        name: &'a KafkaString,
        id: Uuid,
    ) -> Result<&'a KafkaString, ErrorCode> {
        if id.is_nil() { Ok(name) } else { self.by_id.get(&id).ok_or(ErrorCode::UNKNOWN_TOPIC_ID) }
    }

    pub(crate) fn get(&self, name: &str) -> Result<&Topic, ErrorCode> {
        self.by_name.get(name).ok_or(ErrorCode::UNKNOWN_TOPIC_OR_PARTITION)
    }

    pub(crate) fn partition(&self, topic: &str, index: i32) -> Result<&Partition, ErrorCode> {
        let partitions = &self.get(topic)?.partitions;
        let partition = usize::try_from(index).ok().and_then(|index| partitions.get(index));
        partition.ok_or(ErrorCode::UNKNOWN_TOPIC_OR_PARTITION)
    }

    pub(crate) fn partition_mut(
        &mut self,
        topic: &str,
        index: i32,
    ) -> Result<&mut Partition, ErrorCode> {
        let found = self.by_name.get_mut(topic).zip(usize::try_from(index).ok());
        let partition = found.and_then(|(topic, index)| topic.partitions.get_mut(index));
        partition.ok_or(ErrorCode::UNKNOWN_TOPIC_OR_PARTITION)
    }

    /// A partition that `node` leads, in the `epoch` that the client knows.
    pub(crate) fn led_by(
        &mut self,
        node: i32,
        topic: &str,
        index: i32,
        epoch: i32,
    ) -> Result<&mut Partition, ErrorCode> {
        let partition = self.partition_mut(topic, index)?;
        partition.check_leader(node, epoch)?;
        Ok(partition)
    }

    pub(crate) fn all_partitions(&mut self) -> impl Iterator<Item = &mut Partition> {
        self.by_name.values_mut().flat_map(|topic| &mut topic.partitions)
    }
}

impl State {
    /// The layout of a topic whose client leaves it to the cluster.
    pub(crate) fn default_layout(&self) -> Layout {
        let partitions = self.configs.number("num.partitions");
        Layout::Count { partitions, replicas: self.configs.number("default.replication.factor") }
    }

    /// Creates a topic and returns its id. With `validate_only`, only checks that it can.
    pub(crate) fn create_topic(
        &mut self,
        name: &str,
        layout: Layout,
        configs: Given,
        validate_only: bool,
    ) -> Result<Uuid, Refused> {
        check_name(name)?;
        let metric = name.replace('.', "_");
        match self.topics.by_metric.get(&metric) {
            Some(known) if known == name => {
                return Err(Refused::new(
                    ErrorCode::TOPIC_ALREADY_EXISTS,
                    format!("topic {name} already exists"),
                ));
            }
            Some(known) => {
                let text =
                    format!("topic {name} collides with {known}: `.` and `_` count as the same");
                return Err(Refused::new(ErrorCode::INVALID_TOPIC_EXCEPTION, text));
            }
            None => self.check_layout(name, &layout)?,
        }
        if validate_only {
            return Ok(Uuid::nil());
        }
        let (name, id) = (KafkaString::from(name), Uuid::new_v4());
        let rules = self.configs.rules(&configs);
        self.configs.put(Resource::Topic, &name, configs);
        self.topics.by_id.insert(id, name.clone());
        self.topics.by_metric.insert(metric, name.clone());
        let topic = Topic { name: name.clone(), id, partitions: Vec::new(), rules };
        self.topics.by_name.insert(name.clone(), topic);
        self.grow_topic(&name, layout);
        Ok(id)
    }

    /// Creates a topic that the cluster or a client's Metadata request needs.
    pub(crate) fn create_by_default(&mut self, name: &str) -> Result<Uuid, Refused> {
        let count = match name {
            OFFSETS_TOPIC => "offsets.topic.num.partitions",
            TRANSACTIONS_TOPIC => "transaction.state.log.num.partitions",
            _ => return self.create_topic(name, self.default_layout(), Given::default(), false),
        };
        // Any node can coordinate. Nothing is compacted or loaded again, so little is kept.
        let layout = Layout::Count {
            partitions: self.configs.number(count),
            replicas: self.nodes.all.len(),
        };
        let configs =
            Given::of_topic([("cleanup.policy", "compact"), ("retention.bytes", "1048576")])?;
        self.create_topic(name, layout, configs, false)
    }

    /// Creates a topic with the default number of replicas.
    pub(crate) fn create_for_test<'a>(
        &mut self,
        name: &str,
        partitions: usize,
        configs: impl IntoIterator<Item = (&'a str, &'a str)>,
    ) -> Result<Uuid, Refused> {
        let layout = Layout::Count { partitions, replicas: self.default_layout().size().1 };
        self.create_topic(name, layout, Given::of_topic(configs)?, false)
    }

    pub(crate) fn check_layout(&self, name: &str, layout: &Layout) -> Result<(), Refused> {
        let ((partitions, replicas), nodes) = (layout.size(), self.nodes.all.len());
        if let Layout::Assigned(all) = layout {
            all.iter().try_for_each(|replicas| self.nodes.check_replicas(replicas))?;
            if all.iter().any(|other| other.len() != replicas) {
                let text = "all partitions need the same number of replicas";
                return Err(Refused::new(ErrorCode::INVALID_REPLICA_ASSIGNMENT, text));
            }
        }
        let room = self.limits.max_partitions.saturating_sub(self.topics.partitions);
        if !(1..=nodes).contains(&replicas) {
            let text =
                format!("the replication factor must be from 1 to {nodes}, the number of nodes");
            Err(Refused::new(ErrorCode::INVALID_REPLICATION_FACTOR, text))
        } else if partitions == 0 {
            Err(Refused::new(ErrorCode::INVALID_PARTITIONS, "a topic needs at least one partition"))
        } else if partitions > room && !is_internal(name) {
            let text = format!("the cluster has room for {room} more partitions");
            Err(Refused::new(ErrorCode::POLICY_VIOLATION, text))
        } else {
            Ok(())
        }
    }

    /// Adds partitions in a layout that has been checked.
    pub(crate) fn grow_topic(&mut self, name: &str, layout: Layout) {
        let Some(topic) = self.topics.by_name.get_mut(name) else { return };
        let all = match layout {
            Layout::Assigned(all) => all,
            Layout::Count { partitions, replicas } => {
                (0..partitions).map(|_| self.nodes.place(replicas)).collect()
            }
        };
        self.topics.partitions += if is_internal(name) { 0 } else { all.len() };
        topic.partitions.extend(all.into_iter().map(|replicas| {
            let log = Log::new(
                topic.rules.retention,
                self.limits.max_producers,
                self.topics.memory.share(),
            );
            let leader = self.nodes.leader_among(&replicas);
            Partition::new(log, replicas, leader)
        }));
        let partitions = topic.partitions.len().try_into().unwrap_or(i32::MAX);
        self.groups.put_topic(groups::Topic { name: topic.name.clone(), id: topic.id, partitions });
    }

    /// Deletes a topic with its configs and committed offsets, and returns its id.
    pub(crate) fn delete_topic(&mut self, name: &str) -> Result<Uuid, ErrorCode> {
        let topic =
            self.topics.by_name.remove(name).ok_or(ErrorCode::UNKNOWN_TOPIC_OR_PARTITION)?;
        self.topics.by_id.remove(&topic.id);
        self.topics.by_metric.remove(&name.replace('.', "_"));
        self.topics.partitions -= if is_internal(name) { 0 } else { topic.partitions.len() };
        self.configs.put(Resource::Topic, name, Given::default());
        self.groups.delete_topic(name);
        Ok(topic.id)
    }

    /// Applies changed configs to one topic, or to all.
    pub(crate) fn apply_configs(&mut self, only: Option<&str>) {
        let topics = self.topics.by_name.values_mut();
        for topic in topics.filter(|topic| only.is_none_or(|name| topic.name == name)) {
            topic.rules = self.configs.rules(self.configs.given(Resource::Topic, &topic.name));
            topic.partitions.iter_mut().for_each(|of| of.log.set_retention(topic.rules.retention));
        }
    }

    /// Drops the oldest records of the largest partitions as long as all exceed the memory limit.
    pub(crate) fn make_room(&mut self) {
        while self.topics.memory.used() > self.limits.max_log_bytes {
            let largest = self.topics.all_partitions().max_by_key(|partition| partition.log.bytes);
            if !largest.is_some_and(|partition| partition.log.forget_oldest()) {
                return self.expire_producers(i64::MAX);
            }
        }
    }

    /// Forgets the producers that have been silent since `timestamp`.
    pub(crate) fn expire_producers(&mut self, timestamp: i64) {
        self.topics
            .all_partitions()
            .for_each(|partition| partition.log.expire_producers(timestamp));
    }

    /// Starts or stops a node, and elects a leader for each partition that needs one.
    pub(crate) fn set_running(&mut self, id: i32, is_running: bool) {
        self.nodes
            .all
            .iter_mut()
            .filter(|node| node.id == id)
            .for_each(|node| node.is_running = is_running);
        for partition in self.topics.all_partitions() {
            let leader = self.nodes.leader_among(&partition.replicas);
            if !self.nodes.is_running(partition.leader) && leader != partition.leader {
                partition.elect(leader);
            }
        }
    }
}

pub(crate) fn is_internal(name: &str) -> bool {
    matches!(name, OFFSETS_TOPIC | TRANSACTIONS_TOPIC)
}

pub(crate) fn check_name(name: &str) -> Result<(), Refused> {
    let is_legal = |byte: u8| byte.is_ascii_alphanumeric() || b"._-".contains(&byte);
    if (1..=249).contains(&name.len()) && name.bytes().all(is_legal) && !matches!(name, "." | "..")
    {
        return Ok(());
    }
    let text =
        "a topic name has 1 to 249 ASCII letters, digits, `.`, `_` and `-`, and is not `.` or `..`";
    Err(Refused::new(ErrorCode::INVALID_TOPIC_EXCEPTION, text))
}
