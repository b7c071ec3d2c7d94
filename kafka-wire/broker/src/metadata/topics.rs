//! The topic table and its lookups.

use std::collections::{BTreeMap, HashMap};

use kafka_coordinator::groups;
use kafka_coordinator::transactions::{OFFSETS_TOPIC, partition_for};
use kafka_wire::server::Refused;
use kafka_wire::{ErrorCode, KafkaString};
use uuid::Uuid;

use crate::configs::TopicRules;
use crate::metadata::partition::{NO_LEADER, Partition};

pub(crate) const METADATA_TOPIC: &str = "__cluster_metadata";
pub(crate) const TRANSACTIONS_TOPIC: &str = "__transaction_state";
pub(crate) const SHARES_TOPIC: &str = "__share_group_state";

#[derive(Clone, Default)]
pub(crate) struct Topics {
    pub(crate) by_name: BTreeMap<KafkaString, Topic>,
    by_id: HashMap<Uuid, KafkaString>,
    /// Topic names, keyed by the name with each `.` replaced by `_`. Used to detect topics that
    /// would have the same name in Kafka's metrics.
    by_metric: HashMap<String, KafkaString>,
    /// The total number of partitions, excluding internal topics.
    pub(crate) partitions: usize,
    /// The deleted topics whose logs are still in the store.
    pub(crate) removed: BTreeMap<Uuid, Topic>,
}

#[derive(Clone)]
pub(crate) struct Topic {
    pub(crate) name: KafkaString,
    pub(crate) id: Uuid,
    pub(crate) partitions: Vec<Partition>,
    pub(crate) rules: TopicRules,
}

impl Topics {
    /// Returns the name of the topic with this `id`. If `id` is nil, as it is in older request
    /// versions, returns `name` instead.
    pub(crate) fn name<'a>(
        &'a self,
        name: &'a KafkaString,
        id: Uuid,
    ) -> Result<&'a KafkaString, ErrorCode> {
        if id.is_nil() { Ok(name) } else { self.by_id.get(&id).ok_or(ErrorCode::UNKNOWN_TOPIC_ID) }
    }

    pub(crate) fn name_of(&self, id: Uuid) -> Option<&KafkaString> {
        self.by_id.get(&id)
    }

    pub(crate) fn get(&self, name: &str) -> Result<&Topic, ErrorCode> {
        self.by_name.get(name).ok_or(ErrorCode::UNKNOWN_TOPIC_OR_PARTITION)
    }

    pub(crate) fn partition(&self, topic: &str, index: i32) -> Result<&Partition, ErrorCode> {
        let partitions = &self.get(topic)?.partitions;
        let partition = usize::try_from(index).ok().and_then(|index| partitions.get(index));
        partition.ok_or(ErrorCode::UNKNOWN_TOPIC_OR_PARTITION)
    }

    /// Looks up a partition by topic id.
    pub(crate) fn partition_by_id(&self, id: Uuid, index: i32) -> Result<&Partition, ErrorCode> {
        self.partition(self.by_id.get(&id).ok_or(ErrorCode::UNKNOWN_TOPIC_ID)?, index)
    }

    pub(crate) fn all_partitions(&self) -> impl Iterator<Item = &Partition> {
        self.by_name.values().flat_map(|topic| &topic.partitions)
    }

    /// Returns the topic whose name equals `name` when `.` and `_` are treated as the same.
    pub(crate) fn colliding(&self, name: &str) -> Option<&KafkaString> {
        self.by_metric.get(&name.replace('.', "_"))
    }

    /// Returns the partition of the internal `topic` that a group id or transactional id maps to.
    pub(crate) fn partition_of(&self, topic: &str, id: &str) -> i32 {
        partition_for(id, self.get(topic).map_or(1, Topic::count))
    }

    /// Returns the node that coordinates a group id or transactional id. This is the leader of the
    /// id's partition in the internal `topic`.
    pub(crate) fn coordinator(&self, topic: &str, id: &str) -> Result<i32, ErrorCode> {
        let leader =
            self.partition(topic, self.partition_of(topic, id)).map(|partition| partition.leader);
        leader
            .ok()
            .filter(|leader| *leader != NO_LEADER)
            .ok_or(ErrorCode::COORDINATOR_NOT_AVAILABLE)
    }

    pub(crate) fn insert(&mut self, topic: Topic) {
        self.by_id.insert(topic.id, topic.name.clone());
        self.by_metric.insert(topic.name.replace('.', "_"), topic.name.clone());
        self.by_name.insert(topic.name.clone(), topic);
    }

    /// Returns a partition, first adding any missing partitions up to `index`. This is needed
    /// because partition records can arrive out of order: a snapshot lists them by last
    /// modification.
    pub(crate) fn ensure_partition(&mut self, id: Uuid, index: i32) -> Option<&mut Partition> {
        let topic = self.by_name.get_mut(self.by_id.get(&id)?)?;
        for missing in topic.count()..=index {
            topic.partitions.push(Partition::new(id, missing));
            self.partitions += usize::from(!is_internal(&topic.name));
        }
        topic.partitions.get_mut(usize::try_from(index).ok()?)
    }

    pub(crate) fn remove(&mut self, id: Uuid) {
        let Some(topic) = self.by_id.remove(&id).and_then(|name| self.by_name.remove(&name)) else {
            return;
        };
        self.by_metric.remove(&topic.name.replace('.', "_"));
        self.partitions -= if is_internal(&topic.name) { 0 } else { topic.partitions.len() };
        self.removed.insert(id, topic);
    }
}

impl Topic {
    /// The number of partitions.
    pub(crate) fn count(&self) -> i32 {
        self.partitions.len().try_into().unwrap_or(i32::MAX)
    }

    /// The group coordinator's view of this topic.
    pub(crate) fn for_groups(&self) -> groups::Topic {
        groups::Topic { name: self.name.clone(), id: self.id, partitions: self.count() }
    }
}

pub(crate) fn is_internal(name: &str) -> bool {
    matches!(name, OFFSETS_TOPIC | TRANSACTIONS_TOPIC | SHARES_TOPIC)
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
