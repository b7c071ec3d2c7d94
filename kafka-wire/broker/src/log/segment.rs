//! Finds where Kafka would end each segment of a log. Retention and compaction take whole segments.
//!
//! Nothing about segments is stored: they follow from the batches and the topic's configs. A search
//! of the index skips the spans that cannot end one.

use std::ops::ControlFlow::{self, Break, Continue};

use kafka_coordinator::Timestamp;
use kafka_wire::records::RecordBatch;

use super::span::Span;
use super::{LogOffset, PartitionLog, bytes};
use crate::error::Error;

/// When a new segment starts: with the batch that would pass one of these bounds.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Roll {
    pub(crate) bytes: i64,
    /// The milliseconds from the timestamp of the segment's first batch to that of another.
    pub(crate) time: i64,
}

/// A segment, as far as it has been seen.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Segment {
    pub(crate) start: LogOffset,
    pub(crate) end: LogOffset,
    /// The timestamp of its first batch that has one.
    pub(crate) first_timestamp: Option<Timestamp>,
    /// Whether another segment follows it.
    pub(crate) is_rolled: bool,
    roll: Roll,
    max_timestamp: Timestamp,
    /// When it was last seen to have grown.
    modified: Timestamp,
}

impl Segment {
    pub(crate) fn new(start: LogOffset, roll: Roll) -> Self {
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

    /// The time from which its age counts.
    pub(crate) fn timestamp(&self) -> Timestamp {
        if self.max_timestamp >= 0 { self.max_timestamp } else { self.modified }
    }

    fn has_room(&self, end_position: i64, timestamp: Timestamp) -> bool {
        let age = self.first_timestamp.map_or(0, |first| timestamp.saturating_sub(first));
        end_position - self.start.position <= self.roll.bytes && age <= self.roll.time
    }

    /// Whether it takes all of `span`, as far as the span's entry can tell.
    fn takes(&self, span: &Span) -> bool {
        self.first_timestamp.is_some()
            && span.start_offset >= self.start.offset
            && self.has_room(span.end_position, span.max_timestamp)
    }

    fn add(&mut self, batch: &RecordBatch<'_>) -> ControlFlow<()> {
        let position = self.end.position + bytes(batch.size());
        let timestamp = batch.max_timestamp();
        if !self.is_empty() && !self.has_room(position, timestamp) {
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
    /// Extends a segment up to the next one, or to where the log ends now.
    pub(crate) async fn grow(&self, segment: &mut Segment) -> Result<(), Error> {
        let (clean, end) = {
            let state = self.state();
            (state.clean, state.end)
        };

        let mut has_searched = false;
        while !segment.is_rolled && segment.end.offset < end.offset {
            let from = segment.end.offset;
            segment.modified = self.storage.clock.wall();

            // The index has the sizes from before compaction, which has ended with a segment.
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
            if segment.takes(&span) {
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

    /// Extends a segment by all whole spans that it takes, in a logarithmic number of reads.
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

        // The log's end comes first, because memory has its span. Then the strides grow from the
        // segment's start, so that a short segment in a long log takes few reads.
        let mut low = from;
        let mut high = end;
        let mut probe = end;
        let mut stride = 0_i64;
        let mut last = None;
        while low < high {
            let span = self.storage.retry(|| self.span_at(probe)).await?;
            if segment.has_room(span.end_position, span.newest_timestamp) {
                stride = stride.saturating_mul(4).max(span.end_offset - span.start_offset);
                low = span.end_offset.max(probe + 1);
                last = Some(span);
            } else {
                high = span.start_offset.min(probe);
            }
            probe = low.saturating_add(stride).min(low.midpoint(high));
        }

        // If the newest record so far is in an earlier segment, only a walk finds that of this one.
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
