//! Updates offsets, and the indexes that look them up by topic and by producer.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};

use kafka_wire::KafkaString;
use kafka_wire::messages::{OffsetCommitKey, OffsetCommitValue};

use crate::groups::coordinator::Coordinator;

use super::{Offset, Offsets, Place, size};

impl Coordinator {
    /// Applies a new or replayed offset record.
    pub(in crate::groups) fn apply_offset(
        &mut self,
        key: OffsetCommitKey,
        value: Option<OffsetCommitValue>,
        producer_id: Option<i64>,
    ) {
        let id = key.group;
        let place = (key.topic, key.partition);
        let Some(value) = value else { return self.remove_offset(&id, &place) };

        self.readers.entry(place.0.clone()).or_default().insert(id.clone());
        if let Some(producer_id) = producer_id {
            self.transactions.entry(producer_id).or_default().insert((id.clone(), place.clone()));
        }

        let (group, cx) = self.get_or_create(&id);
        cx.review(&id);
        let offsets = &mut group.offsets;
        offsets.records += 1;
        let charge = cx.memory.take(size(&id, &place.0, &value.metadata));
        let offset = Offset { value, number: offsets.records, charge };
        match producer_id {
            Some(producer_id) => {
                offsets.pending.entry(place).or_default().insert(producer_id, offset)
            }
            None => offsets.committed.insert(place, offset),
        };
    }

    fn remove_offset(&mut self, id: &KafkaString, place: &Place) {
        let Some(group) = self.groups.get_mut(id) else { return };
        group.offsets.committed.remove(place);
        for producer_id in group.offsets.pending.remove(place).unwrap_or_default().into_keys() {
            unlist(&mut self.transactions, producer_id, &(id.clone(), place.clone()));
        }
        self.note_removal(id, &place.0);
    }

    fn note_removal(&mut self, id: &KafkaString, topic: &KafkaString) {
        if self.groups.get(id).is_none_or(|group| group.offsets.places_of(topic).next().is_none()) {
            unlist(&mut self.readers, topic.clone(), id);
        }
        self.cx.review(id);
    }

    /// Deletes a group's offsets for these partitions, including pending transactional offsets.
    pub(in crate::groups) fn erase_offsets(&mut self, id: &KafkaString, places: BTreeSet<Place>) {
        for place in places {
            self.remove_offset(id, &place);
            self.cx.erase(&OffsetCommitKey {
                group: id.clone(),
                topic: place.0,
                partition: place.1,
            });
        }
    }

    pub(in crate::groups) fn end_transaction(&mut self, producer_id: i64, commit: bool) {
        for (id, place) in self.transactions.remove(&producer_id).unwrap_or_default() {
            let Some(offsets) = self.groups.get_mut(&id).map(|group| &mut group.offsets) else {
                continue;
            };
            let Some(pending) = offsets.pending.get_mut(&place) else { continue };
            let offset = pending.remove(&producer_id);
            if pending.is_empty() {
                offsets.pending.remove(&place);
            }

            // The later record wins, as it will after compaction.
            let old = offsets.committed.get(&place).map_or(0, |old| old.number);
            if let Some(offset) = offset.filter(|offset| commit && old < offset.number) {
                offsets.committed.insert(place.clone(), offset);
            }
            self.note_removal(&id, &place.0);
        }
    }

    pub(in crate::groups) fn delete_topic(&mut self, name: &str) {
        let Some(topic) = self.cx.topics.remove(name) else { return };
        for id in self.readers.remove(name).unwrap_or_default() {
            let Some(group) = self.groups.get(&id) else { continue };
            let places = group.offsets.places_of(&topic.name).cloned().collect();
            self.erase_offsets(&id, places);
        }
    }

    pub(in crate::groups) fn delete_stale_offsets(&mut self) {
        for id in self.sorted_ids() {
            let Some(Offsets { committed, pending, .. }) =
                self.groups.get(&id).map(|group| &group.offsets)
            else {
                continue;
            };
            let pending = pending.iter().flat_map(|(place, by_producer)| {
                by_producer.values().map(move |offset| (place, offset))
            });
            let stale = committed.iter().chain(pending).filter(|(place, offset)| {
                self.cx.topics.named(&place.0).is_none_or(|topic| !offset.is_of(topic.id))
            });
            let places = stale.map(|(place, _)| place.clone()).collect();
            self.erase_offsets(&id, places);
        }
    }
}

/// Removes a value from a multimap, and removes the key if no values remain.
fn unlist<K: Ord, V: Ord>(index: &mut BTreeMap<K, BTreeSet<V>>, key: K, value: &V) {
    if let Entry::Occupied(mut entry) = index.entry(key) {
        entry.get_mut().remove(value);
        if entry.get().is_empty() {
            entry.remove();
        }
    }
}
