//! The offsets of a group: committed ones, and those in open transactions.

use std::collections::BTreeMap;

use kafka_wire::messages::{OffsetCommitKey, OffsetCommitValue};
use kafka_wire::{ErrorCode, KafkaString};
use uuid::Uuid;

use super::client::{Client, Resource};
use super::coordinator::Coordinator;
use super::memory::{ITEM, Lease};
use super::topics::{Topic, Topics};

mod commit;
mod fetch;
mod retention;

pub(super) use commit::Committer;

/// A topic's name and a partition index.
pub(super) type Place = (KafkaString, i32);

#[derive(Debug)]
pub(super) struct Offset {
    pub(super) value: OffsetCommitValue,
    /// The order of the records in the log.
    number: u64,
    lease: Lease,
}

impl Offset {
    /// Whether it belongs to this topic, rather than to an earlier one with the same name.
    fn is_of(&self, topic_id: Uuid) -> bool {
        self.value.topic_id.is_nil() || topic_id.is_nil() || self.value.topic_id == topic_id
    }
}

fn size(topic: &str, metadata: &str) -> usize {
    ITEM + topic.len() + metadata.len()
}

#[derive(Debug, Default)]
pub(super) struct Offsets {
    pub(super) committed: BTreeMap<Place, Offset>,
    /// The offsets of open transactions, by producer id. No map is empty.
    pending: BTreeMap<i64, BTreeMap<Place, Offset>>,
    records: u64,
}

impl Offsets {
    pub(super) fn is_empty(&self) -> bool {
        self.committed.is_empty() && self.pending.is_empty()
    }

    fn is_pending(&self, place: &Place) -> bool {
        self.pending.values().any(|offsets| offsets.contains_key(place))
    }

    pub(super) fn has(&self, place: &Place) -> bool {
        self.committed.contains_key(place) || self.is_pending(place)
    }

    /// The distinct places of all offsets, or of those of one topic.
    pub(super) fn places(&self, topic: Option<&KafkaString>) -> Vec<Place> {
        let from = (topic.cloned().unwrap_or_default(), i32::MIN);
        let wanted = |place: &&Place| topic.is_none_or(|topic| place.0 == *topic);
        let maps = self.pending.values().chain([&self.committed]);
        let places = maps.flat_map(|map| map.range(&from..).map(|one| one.0).take_while(wanted));
        let mut places: Vec<_> = places.cloned().collect();
        places.sort_unstable();
        places.dedup();
        places
    }
}

impl Coordinator {
    /// Applies the record of an offset, whether it is new or replayed.
    pub(super) fn apply_offset(
        &mut self,
        key: OffsetCommitKey,
        value: Option<OffsetCommitValue>,
        producer_id: Option<i64>,
    ) {
        let (id, place) = (key.group, (key.topic, key.partition));
        let Some(value) = value else {
            let Some(group) = self.groups.get_mut(&id) else { return };
            group.offsets.committed.remove(&place);
            group.offsets.pending.retain(|producer_id, offsets| {
                offsets.remove(&place);
                if offsets.is_empty()
                    && let Some(groups) = self.transactions.get_mut(producer_id)
                    && groups.remove(&id)
                    && groups.is_empty()
                {
                    self.transactions.remove(producer_id);
                }
                !offsets.is_empty()
            });
            return self.cx.review(&id);
        };
        if let Some(producer_id) = producer_id {
            self.transactions.entry(producer_id).or_default().insert(id.clone());
        }
        let (group, cx) = self.get_or_create(&id);
        cx.review(&id);
        let offsets = &mut group.offsets;
        offsets.records += 1;
        let lease = cx.memory.take(size(&place.0, &value.metadata));
        let map = match producer_id {
            Some(producer_id) => offsets.pending.entry(producer_id).or_default(),
            None => &mut offsets.committed,
        };
        map.insert(place, Offset { value, number: offsets.records, lease });
    }

    /// Deletes an offset, also in open transactions.
    pub(super) fn erase_offset(&mut self, id: &KafkaString, (topic, partition): Place) {
        let key = OffsetCommitKey { group: id.clone(), topic, partition };
        self.cx.erase(&key);
        self.apply_offset(key, None, None);
    }

    pub(super) fn end_transaction(&mut self, producer_id: i64, commit: bool) {
        for id in self.transactions.remove(&producer_id).unwrap_or_default() {
            let Some(group) = self.groups.get_mut(&id) else { continue };
            let Offsets { committed, pending, .. } = &mut group.offsets;
            for (place, offset) in pending.remove(&producer_id).into_iter().flatten() {
                // The later record wins, as it will after compaction.
                if commit && committed.get(&place).is_none_or(|old| old.number < offset.number) {
                    committed.insert(place, offset);
                }
            }
            self.cx.review(&id);
        }
    }

    pub(super) fn delete_topic(&mut self, name: &str) {
        let Some(topic) = self.cx.topics.remove(name) else { return };
        for id in self.sorted_ids() {
            let places = self.groups.get(&id).map(|group| group.offsets.places(Some(&topic.name)));
            places.into_iter().flatten().for_each(|place| self.erase_offset(&id, place));
        }
    }
}

/// Finds and admits the topic that a request names, by its id if there is one.
pub(super) fn find_topic<'a>(
    topics: &'a Topics,
    client: &Client<'_>,
    name: &str,
    id: Option<Uuid>,
) -> Result<&'a Topic, ErrorCode> {
    let by_id = id.map(|id| topics.with_id(id).ok_or(ErrorCode::UNKNOWN_TOPIC_ID)).transpose()?;
    let name = by_id.map_or(name, |topic| &topic.name);
    client.admit(Resource::Topic(name))?;
    topics.named(name).ok_or(ErrorCode::UNKNOWN_TOPIC_OR_PARTITION)
}

pub(super) fn find_place(topic: &Topic, index: i32) -> Result<Place, ErrorCode> {
    let exists = (0..topic.partitions).contains(&index);
    exists.then(|| (topic.name.clone(), index)).ok_or(ErrorCode::UNKNOWN_TOPIC_OR_PARTITION)
}
