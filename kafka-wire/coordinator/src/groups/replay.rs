//! Rebuilds the groups from the records of `__consumer_offsets`.

use kafka_wire::coordinator_record::CoordinatorRecord;
use kafka_wire::messages::{
    GroupMetadataKey, LegacyOffsetCommitKey, LegacyOffsetCommitValue, OffsetCommitKey,
    OffsetCommitValue,
};
use kafka_wire::{DecodeError, KafkaString};

use crate::record::read;

use super::classic::Classic;
use super::consumer::{Consumer, ConsumerGroupRecord};
use super::coordinator::Coordinator;
use super::group::Kind;

impl Coordinator {
    pub(super) fn replay(
        &mut self,
        record: &CoordinatorRecord,
        producer_id: Option<i64>,
    ) -> Result<(), DecodeError> {
        if let Some((key, value)) = read::<OffsetCommitKey, _>(record)? {
            self.apply_offset(key, value, producer_id);
        } else if let Some((key, value)) = read::<LegacyOffsetCommitKey, _>(record)? {
            let key =
                OffsetCommitKey { group: key.group, topic: key.topic, partition: key.partition };
            let value = value.map(|value: LegacyOffsetCommitValue| OffsetCommitValue {
                offset: value.offset,
                metadata: value.metadata,
                commit_timestamp: value.commit_timestamp,
                ..Default::default()
            });
            self.apply_offset(key, value, producer_id);
        } else if let Some((key, value)) = read::<GroupMetadataKey, _>(record)? {
            match value {
                Some(value) => {
                    let (group, cx) = self.get_or_create(&key.group);
                    group.kind = Kind::Classic(Classic::load(cx, &key.group, value));
                }
                None => self.replay_deletion(&key.group),
            }
        } else if let Some((id, stored)) = ConsumerGroupRecord::decode(record)? {
            self.replay_consumer(&id, stored);
        }
        Ok(())
    }

    fn replay_consumer(&mut self, id: &KafkaString, stored: ConsumerGroupRecord) {
        let exists =
            self.groups.get(id).is_some_and(|group| matches!(group.kind, Kind::Consumer(_)));
        if stored.is_tombstone() && !exists {
            return;
        }
        if matches!(stored, ConsumerGroupRecord::Epoch(None)) {
            return self.replay_deletion(id);
        }
        let (group, cx) = self.get_or_create(id);
        if !exists {
            group.kind = Kind::Consumer(Consumer::new(id));
        }
        if let Kind::Consumer(group) = &mut group.kind {
            group.replay(cx, stored);
        }
    }

    /// Applies a group tombstone. If the group still has offsets, the tombstone is part of a
    /// protocol migration, so an empty classic group is kept to hold them.
    fn replay_deletion(&mut self, id: &KafkaString) {
        match self.groups.get_mut(id) {
            Some(group) if !group.offsets.is_empty() => {
                group.kind = Kind::Classic(Classic::new(id, self.cx.now));
            }
            _ => self.forget(id),
        }
    }
}
