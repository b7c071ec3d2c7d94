//! Computes where Kafka would roll each log segment. Retention and compaction operate on whole
//! segments.
//!
//! Segments are not stored; they are derived from the batches and the topic configs. To avoid
//! reading every batch, the search uses the index to skip ranges that cannot contain a segment
//! boundary.

use std::ops::ControlFlow::{self, Break, Continue};

use kafka_coordinator::Timestamp;
use kafka_wire::records::RecordBatch;

use super::span::Span;
use super::{LogOffset, PartitionLog, bytes};
use crate::error::Error;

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
    /// The first valid batch timestamp in the segment.
    pub(crate) first_timestamp: Option<Timestamp>,
    /// Whether the segment is complete, so that the next batch belongs to a new segment.
    pub(crate) is_rolled: bool,
    roll: RollPolicy,
    max_timestamp: Timestamp,
    /// When the segment was last observed to grow.
    modified: Timestamp,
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
            modified: -1,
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
        if self.max_timestamp >= 0 { self.max_timestamp } else { self.modified }
    }

    fn has_capacity(&self, end_position: i64, timestamp: Timestamp) -> bool {
        let age = self.first_timestamp.map_or(0, |first| timestamp.saturating_sub(first));
        end_position - self.start.position <= self.roll.bytes && age <= self.roll.time
    }

    /// Whether the index entry shows that all of `span` fits in this segment.
    fn fits_span(&self, span: &Span) -> bool {
        self.first_timestamp.is_some()
            && span.start_offset >= self.start.offset
            && self.has_capacity(span.end_position, span.max_timestamp)
    }

    fn add(&mut self, batch: &RecordBatch<'_>) -> ControlFlow<()> {
        let position = self.end.position + bytes(batch.size());
        let timestamp = batch.max_timestamp();
        if !self.is_empty() && !self.has_capacity(position, timestamp) {
            self.is_rolled = true;
            return Break(());
        }

        self.end = LogOffset { offset: batch.last_offset() + 1, position };
        self.max_timestamp = self.max_timestamp.max(timestamp);
        self.first_timestamp =
            self.first_timestamp.or_else(|| (timestamp >= 0).then_some(timestamp));
        Continue(())
    }
}

impl PartitionLog {
    /// Extends a segment until it rolls or reaches the current log end.
    pub(crate) async fn grow(&self, segment: &mut Segment) -> Result<(), Error> {
        let (clean, end) = {
            let state = self.state();
            (state.clean, state.end)
        };

        let mut has_searched = false;
        while !segment.is_rolled && segment.end.offset < end.offset {
            let from = segment.end.offset;
            segment.modified = self.storage.clock.wall();

            // Scan the compacted range, because its sizes in the index are stale. The range always
            // ends at a segment boundary.
            if from < clean.offset {
                if self.measure(from..clean.offset, |batch| segment.add(batch)).await?.is_none() {
                    segment.end = clean;
                    segment.is_rolled = true;
                }
                continue;
            }

            if !std::mem::replace(&mut has_searched, true) {
                self.skip_spans(segment, end.offset).await?;
                continue;
            }

            let span = self.storage.retry(|| self.span_at(from)).await?;
            if segment.fits_span(&span) {
                segment.max_timestamp = segment.max_timestamp.max(span.max_timestamp);
            } else if self
                .measure(from..span.end_offset, |batch| segment.add(batch))
                .await?
                .is_some()
            {
                break;
            }
            segment.end = span.end();
        }
        Ok(())
    }

    /// Extends a segment by as many whole spans as fit. A span is the range that one index entry
    /// covers. The number of index reads is logarithmic in the number of spans.
    async fn skip_spans(&self, segment: &mut Segment, end: i64) -> Result<(), Error> {
        let from = segment.end.offset;
        if segment.is_empty() {
            let first = self.measure(from..from + 1, |batch| Break(batch.max_timestamp())).await?;
            segment.first_timestamp = first.filter(|timestamp| *timestamp >= 0);
            segment.max_timestamp = first.unwrap_or(-1);
        }
        if segment.first_timestamp.is_none() {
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
