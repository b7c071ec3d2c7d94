//! Uses the index to look up batches by timestamp and by byte position.

use std::ops::ControlFlow::{Break, Continue};
use std::ops::Range;

use bytes::Bytes;
use kafka_coordinator::Timestamp;

use super::span::Span;
use super::{LogOffset, PartitionLog, SearchLimit, bytes};
use crate::error::Error;

impl PartitionLog {
    /// Returns the first batch in `offsets` with a record at or after `timestamp`, and the offset
    /// after that batch. Does not decompress.
    pub(super) async fn batch_since(
        &self,
        timestamp: Timestamp,
        offsets: Range<i64>,
        limit: &SearchLimit<'_>,
    ) -> Result<Option<(Bytes, i64)>, Error> {
        if self.state().spans.open.newest_timestamp < timestamp {
            return Ok(None);
        }

        // No record before `low` is new enough.
        let Range { start: mut low, end: mut high } = offsets;
        while low < high {
            limit.check_client()?;
            let span = self.span_at(low.midpoint(high)).await?;
            match span.newest_timestamp >= timestamp {
                true => high = span.start_offset,
                false => low = span.end_offset,
            }
        }

        // The match is in the first span, unless the running maximum came from a deleted record.
        while low < offsets.end {
            limit.check_client()?;
            let span = self.span_at(low).await?;
            if span.max_timestamp >= timestamp {
                let _permit = limit.acquire_bytes(self.scan_bytes(Some(&span))).await;
                limit.check_client()?;
                let found = self.scan(low..span.end_offset.min(offsets.end), |batch| {
                    match batch.max_timestamp() >= timestamp {
                        true => Break((batch.to_bytes(), batch.last_offset() + 1)),
                        false => Continue(()),
                    }
                });
                if let Some(found) = found.await? {
                    return Ok(Some(found));
                }
            }
            low = span.end_offset.max(low + 1);
        }
        Ok(None)
    }

    /// Returns the highest batch timestamp from offset `from` onward, or -1 if there is none.
    pub(super) async fn max_timestamp(
        &self,
        from: i64,
        limit: &SearchLimit<'_>,
    ) -> Result<Timestamp, Error> {
        let (start, dirty, end) = {
            let state = self.state();
            let dirty = state.dirty_start().offset.max(from);
            if state.spans.open.newest_offset >= dirty {
                return Ok(state.spans.open.newest_timestamp);
            }
            (state.start.offset.max(from), dirty, state.end.offset)
        };

        // The newest record may have been removed. Index entries up to the first dirty span still
        // reflect removed records, so scan that range.
        limit.check_client()?;
        let mut newest = -1;
        let span = if dirty < end { Some(self.span_at(dirty).await?) } else { None };
        let mut next = span.as_ref().map_or(end, |span| span.end_offset);
        let only_span = span.as_ref().filter(|_| start == dirty);
        let permit = limit.acquire_bytes(self.scan_bytes(only_span)).await;
        limit.check_client()?;
        let first_spans = self.scan(start..next, |batch| {
            if batch.records_count() != Some(0) {
                newest = newest.max(batch.max_timestamp());
            }
            limit.check_client().map_or_else(Break, Continue)
        });
        first_spans.await?.map_or(Ok(()), Err)?;
        drop(permit);
        while next < end {
            limit.check_client()?;
            let span = self.span_at(next).await?;
            newest = newest.max(span.max_timestamp);
            next = span.end_offset.max(next + 1);
        }
        Ok(newest)
    }

    /// Returns the byte position of `offset`, which must be within the log.
    pub(crate) async fn locate_offset(&self, offset: i64) -> Result<LogOffset, Error> {
        self.locate_limited(offset, &SearchLimit::new(&self.storage)).await
    }

    /// Same as [`locate_offset`](Self::locate_offset), for one of several concurrent searches.
    pub(crate) async fn locate_limited(
        &self,
        offset: i64,
        limit: &SearchLimit<'_>,
    ) -> Result<LogOffset, Error> {
        let (start, dirty, end) = {
            let state = self.state();
            (state.start, state.dirty_start(), state.end)
        };
        if offset >= end.offset {
            return Ok(end);
        }

        // Index positions are stale in the compacted range.
        let span = self.span_at(offset).await?;
        let _permit = limit.acquire_bytes(self.scan_bytes(Some(&span))).await;
        let span = span.start();
        let LogOffset { offset: from, mut position } = match offset < dirty.offset {
            true => start,
            false if span.offset > dirty.offset => span,
            false => dirty,
        };
        let before = self.measure::<()>(from..offset, |batch| {
            position += if batch.last_offset() < offset { bytes(batch.size()) } else { 0 };
            Continue(())
        });
        before.await?;
        Ok(LogOffset { offset, position })
    }

    /// Returns the first batch boundary at least `size` bytes after the log start, or the log end
    /// if there is none.
    pub(crate) async fn boundary_after(&self, size: usize) -> Result<LogOffset, Error> {
        let (start, end) = {
            let state = self.state();
            (state.start, state.end)
        };
        let mut position = start.position;
        let found = self.measure(start.offset..end.offset, |batch| {
            position += bytes(batch.size());
            match position - start.position >= bytes(size) {
                true => Break(LogOffset { offset: batch.last_offset() + 1, position }),
                false => Continue(()),
            }
        });
        Ok(found.await?.unwrap_or(end))
    }

    /// Estimates how many bytes a scan reads at a time. A read can pass the end of a small span. If
    /// the scan stays within one `span`, its size also reveals large batches, unless compaction has
    /// made its positions stale.
    fn scan_bytes(&self, span: Option<&Span>) -> i64 {
        let state = self.state();
        let (start, size) = match span.filter(|span| span.start_offset >= state.clean.offset) {
            Some(span) => (span.start_position, span.end_position - span.start_position),
            None => (state.start.position, 0),
        };
        size.max(bytes(self.storage.tuning.span_bytes)).min(state.end.position - start)
    }
}
