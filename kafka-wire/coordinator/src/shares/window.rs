//! The in-flight window of a share partition, from the oldest unfinished record to the newest
//! delivered record.

use std::collections::BTreeMap;
use std::ops::Range;

use kafka_wire::KafkaString;
use kafka_wire::messages::share_snapshot_record::StateBatch;

use crate::Timestamp;

mod acquire;

pub use acquire::{Offer, Wish};

/// The delivery state that Kafka stores for an available record. The constants below are other
/// stored delivery states.
const AVAILABLE: i8 = 0;
const ACKNOWLEDGED: i8 = 2;
const ARCHIVED: i8 = 4;

#[derive(Debug, Default)]
pub(super) struct Window {
    /// The first offset of the window. All records before it are finished (acknowledged or
    /// archived).
    pub(super) start: i64,
    /// Ranges of records in the same state, keyed by first offset and contiguous from `start`.
    runs: BTreeMap<i64, Run>,
    /// Whether the window has changes that must be written to a new snapshot.
    pub(super) is_changed: bool,
    /// The group's current delivery limit. Records released after this many deliveries are
    /// archived.
    pub(super) delivery_limit: i16,
    /// The number of records that have reached the delivery limit and have not been reported yet.
    pub(super) exhausted: i64,
}

/// Consecutive records in the same state.
#[derive(Debug, Clone)]
pub(super) struct Run {
    pub(super) end: i64,
    pub(super) status: Status,
    deliveries: i16,
    /// The range of offsets that was first delivered as one batch, including this run. The records
    /// in this range are redelivered together.
    batch: Range<i64>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Status {
    /// Records that lie between two stored state batches, and so have no stored state. They are
    /// delivered as if they were new.
    Unread,
    Available,
    Acquired(Lock),
    Acknowledged,
    /// Records that will not be delivered again because they were rejected, reached the delivery
    /// limit, belong to an aborted transaction, or are not in the log.
    Archived,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Lock {
    pub(super) member: KafkaString,
    pub(super) until: Timestamp,
    /// The id of the response that will carry the records, until that response is sent.
    pub(super) unsent: Option<u64>,
}

impl Window {
    pub(super) fn load(start: i64, batches: &[StateBatch]) -> Self {
        let mut window = Self { start, ..Self::default() };
        for batch in batches {
            let status = match batch.delivery_state {
                ACKNOWLEDGED => Status::Acknowledged,
                ARCHIVED => Status::Archived,
                _ => Status::Available,
            };
            window.push(batch.first_offset, Status::Unread, 0);
            window.push(batch.last_offset.saturating_add(1), status, batch.delivery_count);
        }
        window
    }

    /// Returns the state batches to persist. Locks are not persisted, so an acquired record is
    /// stored as available, and its current delivery attempt is not counted.
    pub(super) fn stored(&self) -> Vec<StateBatch> {
        let mut batches: Vec<StateBatch> = Vec::new();
        for (&first_offset, run) in &self.runs {
            let state = match run.status {
                Status::Unread | Status::Available => (AVAILABLE, run.deliveries),
                Status::Acquired(_) => (AVAILABLE, run.deliveries - 1),
                Status::Acknowledged => (ACKNOWLEDGED, run.deliveries),
                Status::Archived => (ARCHIVED, run.deliveries),
            };
            match batches.last_mut() {
                _ if state == (AVAILABLE, 0) => {}
                Some(last)
                    if last.last_offset + 1 == first_offset
                        && (last.delivery_state, last.delivery_count) == state =>
                {
                    last.last_offset = run.end - 1;
                }
                _ => batches.push(StateBatch {
                    first_offset,
                    last_offset: run.end - 1,
                    delivery_state: state.0,
                    delivery_count: state.1,
                    ..Default::default()
                }),
            }
        }
        batches
    }

    /// The end offset of the window, exclusive.
    pub(super) fn end(&self) -> i64 {
        self.runs.last_key_value().map_or(self.start, |(_, run)| run.end)
    }

    /// Returns the first offset that can be acquired. Returns `None` if no record in the window is
    /// available and the window already spans at least `max_size` offsets.
    pub(super) fn next_offset(&self, max_size: i32) -> Option<i64> {
        let available = self.runs.iter().find(|(_, run)| run.status.is_available());
        let has_capacity = self.end() - self.start < max_size.into();
        available.map(|(first, _)| *first).or_else(|| has_capacity.then(|| self.end()))
    }

    pub(super) fn count(&self, is_counted: impl Fn(&Status) -> bool) -> i64 {
        let counted = self.runs.iter().filter(|(_, run)| is_counted(&run.status));
        counted.map(|(first, run)| run.end - first).sum()
    }

    /// The earliest lock expiry.
    pub(super) fn deadline(&self) -> Option<Timestamp> {
        self.runs.values().filter_map(|run| Some(run.status.lock()?.until)).min()
    }

    /// Whether `member` holds the lock on every record in `offsets`, ignoring those outside the
    /// window.
    pub(super) fn is_held_by(&self, member: &str, offsets: &Range<i64>) -> bool {
        let before = self.runs.range(..offsets.end).rev();
        let mut runs = before.take_while(|(_, run)| run.end > offsets.start);
        runs.all(|(_, run)| run.status.lock().is_some_and(|lock| lock.member == member))
    }

    /// Calls `change` on each run (range of records in the same state) within `offsets`. Runs that
    /// cross a boundary of `offsets` are split first, so that no other records are affected.
    pub(super) fn change(&mut self, offsets: Range<i64>, mut change: impl FnMut(&mut Run)) {
        if offsets.is_empty() {
            return;
        }
        self.split_at(offsets.start);
        self.split_at(offsets.end);
        self.runs.range_mut(offsets).for_each(|(_, run)| change(run));
    }

    /// Releases the records whose lock satisfies `has_ended`.
    pub(super) fn release(&mut self, has_ended: impl Fn(&Lock) -> bool) {
        self.release_within(self.start..self.end(), has_ended);
    }

    /// Releases the records within `offsets` whose lock satisfies `has_ended`.
    pub(super) fn release_within(
        &mut self,
        offsets: Range<i64>,
        has_ended: impl Fn(&Lock) -> bool,
    ) {
        self.split_at(offsets.start);
        self.split_at(offsets.end);
        for (first, run) in self.runs.range_mut(offsets) {
            let Some(lock) = run.status.lock().filter(|lock| has_ended(lock)) else { continue };
            let is_sent = lock.unsent.is_none();
            run.status = Status::Available;
            if !is_sent {
                // The stored state never counted this delivery, so undoing it needs no write.
                run.deliveries -= 1;
                continue;
            }

            self.is_changed = true;
            if run.deliveries >= self.delivery_limit {
                run.status = Status::Archived;
                self.exhausted += run.end - first;
            }
        }
    }

    /// Marks the records that are locked for `response` as sent, so that their delivery counts.
    pub(super) fn mark_sent(&mut self, response: u64) {
        for run in self.runs.values_mut() {
            if let Status::Acquired(lock) = &mut run.status
                && lock.unsent == Some(response)
            {
                lock.unsent = None;
            }
        }
    }

    /// Advances the start of the window to at least `offset`, then past any leading finished
    /// records.
    pub(super) fn move_start(&mut self, offset: i64) {
        let old = self.start;
        if offset > self.start {
            self.split_at(offset);
            self.runs = self.runs.split_off(&offset);
            self.start = offset;
        }
        while let Some(first) =
            self.runs.first_entry().filter(|entry| entry.get().status.is_finished())
        {
            self.start = first.remove().end;
        }
        self.is_changed |= self.start != old;
    }

    /// Appends the offsets from the end of the window up to `end` (exclusive), as a single batch.
    fn push(&mut self, end: i64, status: Status, deliveries: i16) {
        let batch = self.end()..end;
        if !batch.is_empty() {
            self.runs.insert(batch.start, Run { end, status, deliveries, batch });
        }
    }

    /// Marks the offsets in `batch` as one batch of available records. The offsets must either be
    /// `Unread` or directly follow the end of the window.
    fn add_batch(&mut self, batch: Range<i64>) {
        self.split_at(batch.end);
        let run = Run { end: batch.end, status: Status::Available, deliveries: 0, batch };
        self.runs.insert(run.batch.start, run);
    }

    fn split_at(&mut self, offset: i64) {
        let Some((_, run)) = self.runs.range_mut(..offset).next_back() else { return };
        if run.end > offset {
            let rest = run.clone();
            run.end = offset;
            self.runs.insert(offset, rest);
        }
    }
}

impl Status {
    pub(super) fn lock(&self) -> Option<&Lock> {
        match self {
            Self::Acquired(lock) => Some(lock),
            _ => None,
        }
    }

    pub(super) fn is_finished(&self) -> bool {
        matches!(self, Self::Acknowledged | Self::Archived)
    }

    fn is_available(&self) -> bool {
        matches!(self, Self::Unread | Self::Available)
    }
}
