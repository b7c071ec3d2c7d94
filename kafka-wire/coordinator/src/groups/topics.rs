//! The coordinator's table of topics.

use std::collections::{BTreeMap, HashMap};
use std::sync::OnceLock;

use kafka_wire::KafkaString;
use twox_hash::XxHash3_64;
use uuid::Uuid;

/// The topic metadata that the coordinator needs.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Topic {
    /// The topic's name.
    pub name: KafkaString,
    /// The topic's id.
    pub id: Uuid,
    /// The number of partitions.
    pub partitions: i32,
}

impl Topic {
    /// Returns the topic's metadata hash, as Kafka computes it when the brokers have no racks.
    /// Using the same hash lets groups stored by Apache Kafka load without a rebalance.
    fn fingerprint(&self) -> u64 {
        let (high, low) = self.id.as_u64_pair();
        let mut bytes = [&[0][..], &high.to_le_bytes(), &low.to_le_bytes()].concat();
        let mut length = 0_u32;
        for unit in self.name.encode_utf16() {
            bytes.extend(unit.to_le_bytes());
            length += 1;
        }
        bytes.extend(length.to_le_bytes());
        bytes.extend(self.partitions.to_le_bytes());
        bytes.extend((0..self.partitions).flat_map(i32::to_le_bytes));
        XxHash3_64::oneshot(&bytes)
    }
}

#[derive(Debug, Default)]
pub(super) struct Topics {
    by_name: BTreeMap<KafkaString, (Topic, OnceLock<u64>)>,
    names: HashMap<Uuid, KafkaString>,
    /// The number of times that a topic has been added, updated or removed.
    pub(super) changes: u64,
    /// The metadata log offset, if the application provides it.
    offset: Option<i64>,
    /// The [`version`](Self::version) in which the newest topic was created.
    pub(super) newest: i64,
}

impl Topics {
    pub(super) fn put(&mut self, topic: Topic) {
        if self.named(&topic.name) == Some(&topic) {
            return;
        }
        self.changes += 1;
        self.names.insert(topic.id, topic.name.clone());
        if self.by_name.insert(topic.name.clone(), (topic, OnceLock::new())).is_none() {
            self.newest = self.version();
        }
    }

    pub(super) fn remove(&mut self, name: &str) -> Option<Topic> {
        let (topic, _) = self.by_name.remove(name)?;
        self.names.remove(&topic.id);
        self.changes += 1;
        Some(topic)
    }

    pub(super) fn set_offset(&mut self, offset: i64) {
        self.offset = Some(offset);
    }

    pub(super) fn version(&self) -> i64 {
        self.offset.unwrap_or_else(|| self.changes.cast_signed())
    }

    pub(super) fn named(&self, name: &str) -> Option<&Topic> {
        self.by_name.get(name).map(|(topic, _)| topic)
    }

    pub(super) fn with_id(&self, id: Uuid) -> Option<&Topic> {
        self.named(self.names.get(&id)?)
    }

    pub(super) fn names(&self) -> impl Iterator<Item = &KafkaString> + Clone {
        self.by_name.keys()
    }

    /// A topic's contribution to a group's metadata hash, computed lazily.
    pub(super) fn fingerprint(&self, name: &str) -> Option<[u8; 8]> {
        let (topic, fingerprint) = self.by_name.get(name)?;
        Some(fingerprint.get_or_init(|| topic.fingerprint()).to_le_bytes())
    }
}
