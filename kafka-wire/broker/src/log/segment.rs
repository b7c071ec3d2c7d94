//! Computes where Kafka would roll each log segment. Retention and compaction operate on whole
//! segments.
//!
//! Segments are not stored; they are derived from the batches and the topic configs. To avoid
//! reading every batch, the search uses the index to skip ranges that cannot contain a segment
//! boundary.
//!
//! A segment is *untimed* if its first batch has no timestamp. As in Kafka, it then rolls and
//! expires by the broker's clock: its batches without a timestamp use their span's append time.

use std::ops::ControlFlow::{self, Break, Continue};
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;

use kafka_coordinator::Timestamp;
use kafka_wire::records::RecordBatch;

use super::span::Span;
use super::{LogOffset, PartitionLog, bytes};
use crate::error::Error;

/// How long an append time may stay out of the stored index, in milliseconds. A crash resets the
/// age of the records whose append time was not stored.
const MAX_UNSTORED_MS: i64 = 3_600_000;

/// Segment limits. A batch that would exceed either limit starts a new segment.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct RollPolicy {
    pub(crate) bytes: i64,
    /// The maximum time between the segment's first batch and a later batch, in milliseconds.
    pub(crate) time: i64,
}

/// The part of a segment that has been scanned so far.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Segment {
    pub(crate) start: LogOffset,
    pub(crate) end: LogOffset,
    /// The first batch's timestamp, or its append time if it has none.
    pub(crate) first_timestamp: Option<Timestamp>,
    /// Whether the segment is complete, so that the next batch belongs to a new segment.
    pub(crate) is_rolled: bool,
    roll: RollPolicy,
    max_timestamp: Timestamp,
    is_untimed: bool,
}

impl Segment {
    pub(crate) fn new(start: LogOffset, roll: RollPolicy) -> Self {
        Self {
            start,
            end: start,
            first_timestamp: None,
            is_rolled: false,
            roll,
            max_timestamp: -1,
            is_untimed: false,
        }
    }

    pub(crate) fn successor(&self) -> Self {
        Self::new(self.end, self.roll)
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.start.offset == self.end.offset
    }

    /// The timestamp from which the segment's age is measured.
    pub(crate) fn timestamp(&self) -> Timestamp {
        self.max_timestamp
    }

    /// Starts the segment's clock with its first batch. Does nothing for a later batch.
    fn begin(&mut self, timestamp: Timestamp, append_time: Timestamp) {
        if self.first_timestamp.is_none() {
            self.is_untimed = timestamp < 0;
            self.max_timestamp = if self.is_untimed { append_time } else { timestamp };
            self.first_timestamp = Some(self.max_timestamp);
        }
    }

    /// Whether the first batch is known, and has a timestamp.
    fn is_timed(&self) -> bool {
        self.first_timestamp.is_some() && !self.is_untimed
    }

    fn has_capacity(&self, end_position: i64, timestamp: Timestamp) -> bool {
        let age = self.first_timestamp.map_or(0, |first| timestamp.saturating_sub(first));
        end_position - self.start.position <= self.roll.bytes && age <= self.roll.time
    }

    /// Whether the index entry shows that all of `span` fits in this segment. `timestamp` is the
    /// latest time in the span.
    fn fits_span(&self, span: &Span, timestamp: Timestamp) -> bool {
        self.first_timestamp.is_some()
            && span.start_offset >= self.start.offset
            && self.has_capacity(span.end_position, timestamp)
    }

    fn add(&mut self, batch: &RecordBatch<'_>, append_time: Timestamp) -> ControlFlow<()> {
        self.begin(batch.max_timestamp(), append_time);
        let position = self.end.position + bytes(batch.size());
        let timestamp = match batch.max_timestamp() {
            ..0 if self.is_untimed => append_time,
            timestamp => timestamp,
        };
        if !self.is_empty() && !self.has_capacity(position, timestamp) {
            self.is_rolled = true;
            return Break(());
        }

        self.end = LogOffset { offset: batch.last_offset() + 1, position };
        self.max_timestamp = self.max_timestamp.max(timestamp);
        Continue(())
    }
}

impl PartitionLog {
    /// Extends a segment until it rolls or reaches the current log end.
    pub(crate) async fn grow(self: &Arc<Self>, segment: &mut Segment) -> Result<(), Error> {
        self.store_append_time(segment.roll).await;
        let (clean, end) = {
            let state = self.state();
            (state.clean, state.end)
        };

        let mut has_searched = false;
        while !segment.is_rolled && segment.end.offset < end.offset {
            let from = segment.end.offset;
            if from < clean.offset {
                self.scan_compacted(segment, clean).await?;
                continue;
            }

            if !std::mem::replace(&mut has_searched, true) {
                self.skip_spans(segment, end.offset).await?;
                continue;
            }

            let span = self.storage.retry(|| self.span_at(from)).await?;
            let append_time = self.append_time(&span);
            let latest = span.max_timestamp.max(if segment.is_untimed { append_time } else { -1 });
            if segment.fits_span(&span, latest) {
                segment.max_timestamp = segment.max_timestamp.max(latest);
            } else if self
                .measure(from..span.end_offset, |batch| segment.add(batch, append_time))
                .await?
                .is_some()
            {
                break;
            }
            // The scan finds no batch if the whole span is corrupt.
            segment.begin(-1, append_time);
            segment.end = span.end();
        }
        Ok(())
    }

    /// Closes the open span if it has had a batch without a timestamp for long. All such batches in a
    /// span share one append time, so a slow log could not roll otherwise.
    async fn store_append_time(self: &Arc<Self>, roll: RollPolicy) {
        let deadline = self.storage.clock.wall().saturating_sub(roll.time.min(MAX_UNSTORED_MS));
        let is_due = self.state().spans.untimed_since.is_some_and(|since| since < deadline);
        if is_due {
            // The log reports its own failures, and retention must continue on a full disk.
            let _ = self.checkpoint().await;
        }
    }

    /// Returns the time to use for the batches in `span` that have no timestamp. It is never too
    /// early, even if an older release wrote the entry.
    fn append_time(&self, span: &Span) -> Timestamp {
        let time = span.append_time.max(self.storage.append_times_since.load(Relaxed));
        let state = self.state();
        let is_compacted = span.start_offset < state.clean.offset.max(state.rewritten.offset);

        // A batch can also lose its timestamp later, through compaction or corruption.
        if is_compacted || span.append_time < 0 { time.max(span.max_timestamp) } else { time }
    }

    /// Extends a segment within the compacted range, which ends at `clean`. The range must be scanned,
    /// because its sizes in the index are stale. It always ends at a segment boundary.
    async fn scan_compacted(&self, segment: &mut Segment, clean: LogOffset) -> Result<(), Error> {
        let from = segment.end.offset;
        let (end, append_time) = if segment.is_timed() {
            (clean.offset, -1)
        } else {
            let span = self.storage.retry(|| self.span_at(from)).await?;
            (span.end_offset.clamp(from + 1, clean.offset), self.append_time(&span))
        };

        match self.measure(from..end, |batch| segment.add(batch, append_time)).await? {
            Some(()) => {}
            None if end < clean.offset => segment.end.offset = segment.end.offset.max(end),
            None => {
                // The scan finds no batch if an unfinished compaction has removed them all.
                segment.begin(-1, append_time);
                segment.end = clean;
                segment.is_rolled = true;
            }
        }
        Ok(())
    }

    /// Extends a segment by as many whole spans as fit. A span is the range that one index entry
    /// covers. The number of index reads is logarithmic in the number of spans.
    async fn skip_spans(&self, segment: &mut Segment, end: i64) -> Result<(), Error> {
        let from = segment.end.offset;
        if segment.is_empty() {
            let first = self.measure(from..from + 1, |batch| Break(batch.max_timestamp())).await?;
            if let Some(timestamp @ 0..) = first {
                segment.begin(timestamp, -1);
            }
        }
        // The search needs a running maximum, which the index has only for timestamps.
        if !segment.is_timed() {
            return Ok(());
        }

        // Probe the log end first, because its span is in memory. Then search exponentially from
        // the segment start, so that a short segment in a long log needs few reads.
        let mut low = from;
        let mut high = end;
        let mut probe = end;
        let mut stride = 0_i64;
        let mut last = None;
        while low < high {
            let span = self.storage.retry(|| self.span_at(probe)).await?;
            if segment.has_capacity(span.end_position, span.newest_timestamp) {
                stride = stride.saturating_mul(4).max(span.end_offset - span.start_offset);
                low = span.end_offset.max(probe + 1);
                last = Some(span);
            } else {
                high = span.start_offset.min(probe);
            }
            probe = low.saturating_add(stride).min(low.midpoint(high));
        }

        // If the running maximum timestamp belongs to an earlier segment, finding this segment's
        // maximum requires a linear scan.
        if let Some(last) = last
            && (last.newest_offset >= segment.start.offset
                || last.newest_timestamp <= segment.max_timestamp)
        {
            segment.max_timestamp = segment.max_timestamp.max(last.newest_timestamp);
            segment.end = last.end();
        }
        Ok(())
    }
}
