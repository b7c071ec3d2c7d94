//! Selects and locks the records that a member acquires.

use std::ops::Range;

use kafka_wire::KafkaString;
use kafka_wire::messages::share_fetch::AcquiredRecords;

use super::{Lock, Run, Status, Window};
use crate::Timestamp;
use crate::shares::settings::ShareSettings;

/// A member's request to acquire records.
#[derive(Debug, Clone, Default)]
#[non_exhaustive]
pub struct Wish {
    /// The member's id.
    pub member: KafkaString,
    /// The requested number of records.
    pub max_records: i32,
    /// The preferred number of records per acquired range.
    pub batch_size: i32,
    /// Whether `max_records` is a strict limit (KIP-1206). If not, the last batch is acquired in
    /// full.
    pub is_exact: bool,
    /// An id for the response that will carry the records, such as the value of a counter. No other
    /// unsent response may have the same id.
    ///
    /// With an id, the delivery counts only once you call
    /// [`mark_sent`](crate::shares::SharePartitions::mark_sent). If you
    /// [`withdraw`](crate::shares::SharePartitions::withdraw) the records or their locks end first,
    /// they keep their previous delivery counts.
    ///
    /// With `None`, the delivery counts immediately. Responses that are never sent can then use up
    /// the delivery limit, which archives records that no member has seen.
    pub response_id: Option<u64>,
}

/// The batches read from a partition's log, from which records can be acquired.
#[derive(Debug, Clone, Default)]
#[non_exhaustive]
pub struct Offer {
    /// The offset at which the read started.
    pub from: i64,
    /// The offsets of each batch, in order.
    pub batches: Vec<Range<i64>>,
    /// The offsets of batches that must not be delivered, such as aborted batches. The ranges may
    /// be in any order, and may overlap.
    pub hidden: Vec<Range<i64>>,
}

/// The working state of one `Window::acquire` call, which locks records for a member.
struct Acquisition<'a> {
    window: &'a mut Window,
    wish: &'a Wish,
    /// The offsets of the log's batches.
    batches: &'a [Range<i64>],
    until: Timestamp,
    /// The number of records that may still be acquired.
    room: i64,
    taken: Vec<Range<i64>>,
}

impl Window {
    pub(in crate::shares) fn acquire(
        &mut self,
        now: Timestamp,
        wish: &Wish,
        offer: &Offer,
        settings: &ShareSettings,
    ) -> Vec<AcquiredRecords> {
        let (Some(first), Some(last)) = (offer.batches.first(), offer.batches.last()) else {
            return Vec::new();
        };
        // The group's start offset has been altered since the log was read.
        if offer.from > self.end() {
            return Vec::new();
        }
        self.delivery_limit = settings.delivery_count_limit;

        // When the window is full, only released records can be acquired.
        let free = i64::from(settings.max_record_locks) - (self.end() - self.start);
        let (capacity, end) = match free {
            1.. => (free, last.end),
            _ => (self.end() - offer.from, last.end.min(self.end())),
        };
        self.skip(offer.from..first.start);

        let mut acquisition = Acquisition {
            window: self,
            wish,
            batches: &offer.batches,
            until: now.saturating_add(settings.lock_duration_ms.into()),
            room: capacity.min(wish.max_records.into()),
            taken: Vec::new(),
        };
        acquisition.acquire_redeliveries(first.start..end);
        acquisition.take_new(acquisition.window.end()..end);

        let taken = acquisition.taken;
        self.hide(&offer.hidden, &taken);
        taken.into_iter().flat_map(|offsets| self.acquired(offsets)).collect()
    }

    /// Archives the offsets in `gap`, for which the log has no records.
    fn skip(&mut self, gap: Range<i64>) {
        if gap.is_empty() {
            return;
        }
        self.push(gap.end, Status::Archived, 0);
        self.change(gap, |run| {
            if run.status.is_available() {
                run.status = Status::Archived;
            }
        });
        self.move_start(self.start);
    }

    /// Archives the records that were just acquired but must not be delivered, such as records of
    /// aborted transactions. `taken` holds the acquired offsets in ascending order, and `hidden`
    /// holds the offsets that must not be delivered, in any order.
    fn hide(&mut self, hidden: &[Range<i64>], taken: &[Range<i64>]) {
        for hidden in hidden {
            let later = taken.iter().skip(taken.partition_point(|range| range.end <= hidden.start));
            for taken in later.take_while(|taken| taken.start < hidden.end) {
                let overlap = hidden.start.max(taken.start)..hidden.end.min(taken.end);
                self.change(overlap, |run| run.status = Status::Archived);
                self.is_changed = true;
            }
        }
    }

    /// Returns the locked records within `offsets`, grouped into ranges with the same delivery
    /// count.
    fn acquired(&self, offsets: Range<i64>) -> Vec<AcquiredRecords> {
        let locked = self.runs.range(offsets).filter(|(_, run)| run.status.lock().is_some());
        let ranges = locked.map(|(&first_offset, run)| AcquiredRecords {
            first_offset,
            last_offset: run.end - 1,
            delivery_count: run.deliveries,
            ..Default::default()
        });
        ranges.collect()
    }
}

impl Acquisition<'_> {
    /// Acquires available records inside the window, batch by batch.
    fn acquire_redeliveries(&mut self, offered: Range<i64>) {
        if offered.is_empty() {
            return;
        }
        self.window.split_at(offered.start);
        self.window.split_at(offered.end);
        let available =
            self.window.runs.range(offered).filter(|entry| entry.1.status.is_available());
        let runs: Vec<_> = available.map(|(first, run)| (*first, run.clone())).collect();

        for batch in runs.chunk_by(|a, b| a.1.batch == b.1.batch && a.1.status != Status::Unread) {
            if let [(first, Run { status: Status::Unread, end, .. })] = *batch {
                self.take_new(first..end);
                continue;
            }

            // Isolate repeatedly redelivered records, so that a poison record does not exhaust the
            // delivery attempts of others.
            let is_suspect = batch.iter().any(|(_, run)| run.deliveries >= self.suspect_from());
            if self.room <= 0 || (is_suspect && !self.taken.is_empty()) {
                self.room = 0;
                return;
            }
            self.take_batch(batch);
            if is_suspect {
                self.room = 0;
            }
        }
    }

    /// Acquires the available records of one batch. To isolate a poison record, a batch that keeps
    /// failing is redelivered in smaller parts: half as many records each time, and a single record
    /// on the last attempt.
    fn take_batch(&mut self, runs: &[(i64, Run)]) {
        let limit = self.window.delivery_limit;
        let mut max_records = if self.wish.is_exact { self.room } else { i64::MAX };
        let mut share = None;
        let mut count = 0;
        for (first, run) in runs {
            // As in Kafka, records that are already past a lowered delivery limit are only halved.
            if limit > 2 && run.deliveries == limit - 1 {
                max_records = max_records.min(1);
            } else if let Ok(halvings) = u32::try_from(run.deliveries - self.suspect_from()) {
                let size = (run.batch.end - run.batch.start).checked_shr(halvings + 1).unwrap_or(0);
                // Ignore the reduced size if that many records have already been acquired.
                if share.is_none() && *share.insert(size.max(1)) > count {
                    max_records = max_records.min(size.max(1));
                }
            }
            if count >= max_records {
                return;
            }

            let size = (run.end - first).min(max_records - count);
            self.take(*first..first + size);
            count += size;
        }
    }

    /// Acquires records from the start of `offsets`, as far as the record limit allows. None of
    /// these records has been delivered before.
    fn take_new(&mut self, offsets: Range<i64>) {
        if self.room <= 0 || offsets.is_empty() {
            return;
        }
        // Round up to the end of a batch, but not to the end of a compaction gap. A gap can be
        // arbitrarily large, and clients allocate memory for each of its offsets.
        let wanted_end = offsets.start.saturating_add(self.room);
        let last = self.batches.iter().find(|batch| batch.contains(&(wanted_end - 1)));
        let end = last.map_or(wanted_end, |batch| batch.end).min(offsets.end);
        if self.wish.is_exact {
            self.window.add_batch(offsets.start..end);
            return self.take(offsets.start..end.min(wanted_end));
        }

        let starts = self.batches.iter().map(|batch| batch.start).take_while(|start| *start < end);
        let mut from = offsets.start;
        for cut in starts.chain([end]) {
            if cut == end || cut - from >= self.wish.batch_size.max(1).into() {
                self.window.add_batch(from..cut);
                self.take(from..cut);
                from = cut;
            }
        }
    }

    fn take(&mut self, offsets: Range<i64>) {
        self.window.change(offsets.clone(), |run| {
            run.deliveries = run.deliveries.saturating_add(1);
            run.status = Status::Acquired(Lock {
                member: self.wish.member.clone(),
                until: self.until,
                unsent: self.wish.response_id,
            });
        });
        self.room -= offsets.end - offsets.start;
        self.taken.push(offsets);
    }

    /// The delivery count at which a record is suspected to be a poison record: half of the
    /// delivery limit, rounded up, and at least 2.
    fn suspect_from(&self) -> i16 {
        (self.window.delivery_limit.saturating_add(1) / 2).max(2)
    }
}
