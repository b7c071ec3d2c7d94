//! Per-group delivery state of share partitions.

use std::collections::BTreeMap;

use kafka_wire::messages::share_acknowledge::AcknowledgementBatch;
use kafka_wire::messages::share_fetch::AcquiredRecords;
use kafka_wire::messages::{ShareSnapshotKey, ShareSnapshotValue};
use kafka_wire::{DecodeError, ErrorCode, KafkaString};
use uuid::Uuid;

use super::acknowledge;
use super::settings::ShareSettings;
use super::state::{Exhausted, ShareState};
use super::window::{Offer, Status, Window, Wish};
use crate::groups::Topic;
use crate::record::read;
use crate::timers::Timers;
use crate::{Record, Timestamp};

/// A topic's id and a partition's index.
pub type PartitionId = (Uuid, i32);

/// The placeholder start offset of a partition that is registered with its group, but whose start
/// offset has not been chosen yet.
const NOT_STARTED: i64 = -1;

/// The state of share partitions: which records are finished, which are locked, and how often each
/// was delivered.
///
/// Every persistent change is stored as a full `ShareSnapshot`, whose size depends on the number of
/// in-flight records. Replay therefore needs only the latest record for each key. Locks are not
/// persisted.
///
/// Replay ignores the `ShareUpdate` records that Kafka writes between snapshots. If you import
/// Kafka's log, records that were acknowledged after the last snapshot are delivered again.
#[derive(Debug, Default)]
pub struct SharePartitions {
    groups: BTreeMap<KafkaString, BTreeMap<PartitionId, Partition>>,
    /// The earliest lock expiry in each partition.
    locks: Timers<(KafkaString, PartitionId)>,
    now: Timestamp,
    records: Vec<Record>,
    /// The number of records that have reached the delivery limit since the events were last taken.
    exhausted: BTreeMap<(KafkaString, PartitionId), i64>,
}

#[derive(Debug, Default)]
struct Partition {
    window: Window,
    /// The fields of the partition's latest snapshot, except for its state batches, which are kept
    /// in `window`.
    header: ShareSnapshotValue,
}

/// A share group's progress in a partition.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub struct Progress {
    /// All records before this offset are finished: accepted, rejected or otherwise archived.
    pub start_offset: i64,
    /// The number of finished records after `start_offset`.
    pub finished: i64,
    /// The number of records currently acquired by members.
    pub acquired: i64,
    /// The leader epoch in which the group last used the partition.
    pub leader_epoch: i32,
}

impl SharePartitions {
    /// Returns a group's progress in a partition, or `None` if it has no start offset there.
    #[must_use]
    pub fn progress(&self, group: &str, id: PartitionId) -> Option<Progress> {
        let Partition { window, header } = self.started(group, id)?;
        Some(Progress {
            start_offset: window.start,
            finished: window.count(Status::is_finished),
            acquired: window.count(|status| status.lock().is_some()),
            leader_epoch: header.leader_epoch,
        })
    }

    /// Returns the partitions in which a group has a start offset.
    #[must_use]
    pub fn partitions(&self, group: &str) -> Vec<PartitionId> {
        let known = self.known_partitions(group).into_iter();
        known.filter(|id| self.started(group, *id).is_some()).collect()
    }

    /// Returns all partitions registered with a group, with or without a start offset.
    #[must_use]
    pub fn known_partitions(&self, group: &str) -> Vec<PartitionId> {
        self.groups.get(group).map_or_default(|partitions| partitions.keys().copied().collect())
    }

    /// Registers all partitions of a topic with a group. Call this before sending an assignment to
    /// a member, and before choosing start offsets.
    ///
    /// If the topic is new to the group, you choose each start offset according to
    /// `share.auto.offset.reset`. Partitions added to an already registered topic start at offset
    /// 0, so that no records are missed (KAFKA-20742).
    pub fn subscribe(&mut self, group: &str, topic: &Topic) {
        let known = self.groups.get(group);
        let ids = (0..topic.partitions).map(|index| (topic.id, index));
        let new: Vec<_> =
            ids.filter(|id| known.is_none_or(|known| !known.contains_key(id))).collect();

        let is_new_topic = usize::try_from(topic.partitions) == Ok(new.len());
        for id in new {
            self.put(group, id, if is_new_topic { NOT_STARTED } else { 0 });
        }
    }

    /// Sets a group's start offset in a partition and clears its delivery state.
    pub fn start_at(&mut self, group: &str, id: PartitionId, offset: i64) {
        self.put(group, id, offset.max(0));
    }

    /// Clears a group's start offset and delivery state in a partition. The partition stays
    /// registered.
    pub fn reset(&mut self, group: &str, id: PartitionId) {
        self.put(group, id, NOT_STARTED);
    }

    /// Deletes a group's state for each partition where `is_deleted` returns `true`.
    pub fn delete(&mut self, group: &str, is_deleted: impl Fn(PartitionId) -> bool) {
        for id in self.known_partitions(group).into_iter().filter(|id| is_deleted(*id)) {
            self.forget(group, id);
            self.records.extend(Record::tombstone(&key(group, id)));
        }
    }

    /// Updates a partition's leader epoch and log start offset. Call this before each fetch or
    /// acknowledgement. As in Kafka, a leader change drops all locks.
    pub fn follow_log(&mut self, group: &str, id: PartitionId, leader_epoch: i32, log_start: i64) {
        self.change(group, id, |Partition { window, header }| {
            if header.leader_epoch != leader_epoch {
                header.leader_epoch = leader_epoch;
                *window = Window::load(window.start, &window.stored());
            }
            window.move_start(log_start);
        });
    }

    /// Returns the offset for the next fetch, or `None` if the group has no start offset in the
    /// partition or too many records are in flight.
    #[must_use]
    pub fn next_offset(
        &self,
        group: &str,
        id: PartitionId,
        settings: &ShareSettings,
    ) -> Option<i64> {
        self.started(group, id)?.window.next_offset(settings.max_record_locks)
    }

    /// Acquires records for the member named in `wish`, by locking available records from the
    /// batches in `offer`. Returns the acquired offset ranges in order.
    ///
    /// Set [`Wish::response_id`], so that a response that is never sent does not use up a delivery.
    pub fn acquire(
        &mut self,
        group: &str,
        id: PartitionId,
        wish: &Wish,
        offer: &Offer,
        settings: &ShareSettings,
    ) -> Vec<AcquiredRecords> {
        let now = self.now;
        let acquired = self
            .change(group, id, |partition| partition.window.acquire(now, wish, offer, settings));
        acquired.unwrap_or_default()
    }

    /// Atomically applies a member's acknowledgements for a partition. `renews` is the request's
    /// `is_renew_ack`.
    ///
    /// # Errors
    /// Returns the partition's error code for the response.
    pub fn acknowledge(
        &mut self,
        (group, member): (&str, &str),
        id: PartitionId,
        batches: &[AcknowledgementBatch],
        renews: bool,
        settings: &ShareSettings,
    ) -> Result<(), ErrorCode> {
        acknowledge::validate(batches, renews)?;
        let now = self.now;
        let apply = |partition: &mut Partition| {
            acknowledge::apply(&mut partition.window, now, member, batches, settings)
        };
        self.change(group, id, apply).ok_or(ErrorCode::UNKNOWN_TOPIC_OR_PARTITION)?
    }

    /// Releases the records that a member has acquired in a partition. Call this when its session
    /// ends.
    pub fn release(&mut self, (group, member): (&str, &str), id: PartitionId) {
        self.change(group, id, |partition| partition.window.release(|lock| lock.member == member));
    }

    /// Counts a delivery for the records that were acquired with `response` as their
    /// [`Wish::response_id`]. `count` is the number of records in the ranges that
    /// [`acquire`](Self::acquire) returned for this partition and response.
    ///
    /// Call this once for each partition, after the last wait and before you write the response.
    /// If it returns `true`, send the records.
    ///
    /// It returns `false` if the member does not hold exactly `count` such records, for example
    /// because a lock has expired. It then [withdraws](Self::withdraw) those that remain. Omit the
    /// partition's records from the response, because another member may have them by now.
    #[must_use]
    pub fn mark_sent(&mut self, group: &str, id: PartitionId, response: u64, count: i64) -> bool {
        let is_unsent =
            |status: &Status| status.lock().is_some_and(|it| it.unsent == Some(response));
        let is_held = self.started(group, id).is_some_and(|it| it.window.count(is_unsent) == count);
        if is_held {
            self.change(group, id, |partition| partition.window.mark_sent(response));
        } else {
            self.withdraw(group, id, response);
        }
        is_held
    }

    /// Releases the records that were acquired with `response` as their [`Wish::response_id`], and
    /// restores their previous delivery counts. Call this instead of
    /// [`mark_sent`](Self::mark_sent) if the response will not carry them. It does not affect
    /// records that are already marked as sent.
    pub fn withdraw(&mut self, group: &str, id: PartitionId, response: u64) {
        self.change(group, id, |it| it.window.release(|lock| lock.unsent == Some(response)));
    }

    /// Applies new settings to already acquired records. Without this call, a partition keeps the
    /// `delivery_count_limit` from its last fetch or acknowledgement.
    pub fn reconfigure(&mut self, group: &str, settings: &ShareSettings) {
        for partition in self.groups.get_mut(group).into_iter().flat_map(BTreeMap::values_mut) {
            partition.window.delivery_limit = settings.delivery_count_limit;
        }
    }

    fn started(&self, group: &str, id: PartitionId) -> Option<&Partition> {
        self.groups.get(group)?.get(&id).filter(|partition| partition.window.start != NOT_STARTED)
    }

    /// Resets a partition's state, so that it starts at offset `start` and has no records in
    /// flight.
    fn put(&mut self, group: &str, id: PartitionId, start: i64) {
        let partition = self.groups.entry(group.into()).or_default().entry(id).or_default();
        partition.window = Window::load(start, &[]);
        partition.window.is_changed = true;
        partition.header.state_epoch = partition.header.state_epoch.saturating_add(1);
        partition.header.create_timestamp = self.now;
        self.settle(group, id);
    }

    /// Calls `change` on a group's state for a partition, then updates the lock timer and stores
    /// any changes. Returns `None` without calling `change` if the partition has no start offset.
    fn change<R>(
        &mut self,
        group: &str,
        id: PartitionId,
        change: impl FnOnce(&mut Partition) -> R,
    ) -> Option<R> {
        self.started(group, id)?;
        let result = change(self.groups.get_mut(group)?.get_mut(&id)?);
        self.settle(group, id);
        Some(result)
    }

    /// Finishes a change to a partition: advances its start offset past finished records, and
    /// resets its lock timer. Writes a snapshot if the partition's persistent state has changed.
    fn settle(&mut self, group: &str, id: PartitionId) {
        let partition = self.groups.get_mut(group).and_then(|partitions| partitions.get_mut(&id));
        let Some(Partition { window, header }) = partition else { return };
        window.move_start(window.start);

        let exhausted = std::mem::take(&mut window.exhausted);
        if exhausted > 0 {
            let count = self.exhausted.entry((group.into(), id)).or_default();
            *count = count.saturating_add(exhausted);
        }

        match window.deadline() {
            Some(deadline) => self.locks.set((group.into(), id), deadline),
            None => self.locks.cancel(&(group.into(), id)),
        }

        if std::mem::take(&mut window.is_changed) {
            header.snapshot_epoch = header.snapshot_epoch.wrapping_add(1);
            let value = ShareSnapshotValue {
                start_offset: window.start,
                delivery_complete_count: window.count(Status::is_finished).try_into().unwrap_or(-1),
                write_timestamp: self.now,
                state_batches: window.stored(),
                ..header.clone()
            };
            self.records.extend(Record::new(&key(group, id), &value, 0));
        }
    }

    fn forget(&mut self, group: &str, id: PartitionId) {
        let Some(partitions) = self.groups.get_mut(group) else { return };
        partitions.remove(&id);
        if partitions.is_empty() {
            self.groups.remove(group);
        }
        let key = (group.into(), id);
        self.locks.cancel(&key);
        self.exhausted.remove(&key);
    }
}

impl ShareState for SharePartitions {
    fn replay(&mut self, record: &Record) -> Result<(), DecodeError> {
        let record = record.split()?;
        let Some((key, value)) = read::<ShareSnapshotKey, ShareSnapshotValue>(&record)? else {
            return Ok(());
        };

        let id = (key.topic_id, key.partition);
        match value {
            Some(mut header) => {
                let window =
                    Window::load(header.start_offset, &std::mem::take(&mut header.state_batches));
                self.groups
                    .entry(key.group_id)
                    .or_default()
                    .insert(id, Partition { window, header });
            }
            None => self.forget(&key.group_id, id),
        }
        Ok(())
    }

    fn advance(&mut self, now: Timestamp) {
        self.now = now;
        while let Some((_, (group, id))) = self.locks.pop(now) {
            self.change(&group, id, |partition| partition.window.release(|lock| lock.until <= now));
        }
    }

    fn deadline(&self) -> Option<Timestamp> {
        self.locks.deadline()
    }

    fn take_records(&mut self) -> Vec<Record> {
        std::mem::take(&mut self.records)
    }

    fn take_exhausted(&mut self) -> Vec<Exhausted> {
        let event = |((group, (topic_id, partition)), count)| Exhausted {
            group,
            topic_id,
            partition,
            count,
        };
        std::mem::take(&mut self.exhausted).into_iter().map(event).collect()
    }
}

fn key(group: &str, (topic_id, partition): PartitionId) -> ShareSnapshotKey {
    ShareSnapshotKey { group_id: group.into(), topic_id, partition }
}
