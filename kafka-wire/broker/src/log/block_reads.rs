//! Reads the blocks of a log, from the cache or from the store.

use std::ops::{ControlFlow, Range};

use kafka_wire::ErrorCode;
use kafka_wire::messages::fetch::AbortedTransaction;
use kafka_wire::records::{Batches, RecordBatch};

use super::corruption::placeholder;
use super::handle::{Handle, ReadOutcome};
use super::{Handles, PartitionLog};
use crate::error::{Error, ErrorKind};
use crate::store::Block;

/// The index read size, in bytes, when more than one entry is needed.
const INDEX_READ_BYTES: usize = 64 << 10;

impl PartitionLog {
    /// Calls `visit` on each batch that overlaps `offsets`. If `visit` returns `Break`, stops and
    /// returns the break value.
    pub(crate) async fn scan<T>(
        &self,
        offsets: Range<i64>,
        visit: impl FnMut(&RecordBatch<'_>) -> ControlFlow<T>,
    ) -> Result<Option<T>, Error> {
        self.scan_with(ReadOutcome::blocks, offsets, visit).await
    }

    /// Like `scan`, but treats corrupt blocks as empty. For callers that only measure the log.
    pub(super) async fn measure<T>(
        &self,
        offsets: Range<i64>,
        visit: impl FnMut(&RecordBatch<'_>) -> ControlFlow<T>,
    ) -> Result<Option<T>, Error> {
        let blocks = |stored| match stored {
            ReadOutcome::Blocks(blocks) => Ok(blocks),
            ReadOutcome::Damaged(corrupt) => Ok(vec![placeholder(corrupt.offsets)?]),
        };
        self.scan_with(blocks, offsets, visit).await
    }

    async fn scan_with<T>(
        &self,
        blocks: fn(ReadOutcome) -> Result<Vec<Block>, Error>,
        offsets: Range<i64>,
        mut visit: impl FnMut(&RecordBatch<'_>) -> ControlFlow<T>,
    ) -> Result<Option<T>, Error> {
        let mut next = offsets.start;
        while next < offsets.end {
            for block in blocks(self.next_stored(next..offsets.end).await?)? {
                let batches = Batches::shared(&block.bytes).flatten();
                let batches = batches.skip_while(|batch| batch.last_offset() < next);
                for batch in batches.take_while(|batch| batch.base_offset() < offsets.end) {
                    if let ControlFlow::Break(found) = visit(&batch.without_crc_check()) {
                        return Ok(Some(found));
                    }
                }
                next = block.offsets.end;
            }
        }
        Ok(None)
    }

    /// Returns the aborted transactions that overlap `offsets`, in the order of their abort
    /// markers.
    pub(crate) async fn aborted(
        &self,
        offsets: Range<i64>,
    ) -> Result<Vec<AbortedTransaction>, Error> {
        let mut aborted = Vec::new();
        let mut next = offsets.start;
        let mut max_bytes = 1;
        loop {
            {
                // Transactions that ended in the open span are still in the producer state.
                let state = self.state();
                if next >= state.spans.open.start_offset {
                    // The producer state drops transactions before the log start offset.
                    if offsets.start < state.start.offset {
                        return Err(ErrorCode::OFFSET_OUT_OF_RANGE.into());
                    }
                    aborted.extend(state.producers.aborted(offsets));
                    return Ok(aborted);
                }
            }

            for span in self.spans_from(next, max_bytes).await? {
                // The span starts before `next` if it was just merged with its predecessor.
                let ended =
                    span.aborted.iter().filter(|transaction| transaction.marker_offset >= next);
                aborted.extend(
                    ended.filter(|transaction| transaction.first_offset < offsets.end).map(
                        |transaction| {
                            let producer_id = transaction.producer_id;
                            let first_offset = transaction.first_offset;
                            AbortedTransaction { producer_id, first_offset, ..Default::default() }
                        },
                    ),
                );
                if span.stable_offset >= offsets.end {
                    return Ok(aborted);
                }
                next = span.end_offset;
            }
            max_bytes = self.storage.tuning.scale(INDEX_READ_BYTES);
        }
    }

    /// Reads durable blocks, starting with the one that contains `offset`. `offset` must be below
    /// the log end offset.
    pub(crate) async fn blocks(&self, offset: i64, max_bytes: usize) -> Result<Vec<Block>, Error> {
        let blocks = self.stored(offset, max_bytes).await?.blocks();
        if let Err(error) = &blocks {
            self.storage.monitor.failed(&self.name, error);
        }
        blocks
    }

    /// Reads the next blocks of a long scan, retrying a few times on failure.
    pub(super) async fn next_stored(&self, offsets: Range<i64>) -> Result<ReadOutcome, Error> {
        let is_last = offsets.end - offsets.start == 1;
        let max_bytes = if is_last { 1 } else { self.storage.tuning.span_bytes };
        self.storage.retry(|| self.stored(offsets.start, max_bytes)).await
    }

    async fn stored(&self, offset: i64, max_bytes: usize) -> Result<ReadOutcome, Error> {
        let end = self.end_offset();
        let records = self.handles()?.records;
        let stored = self.read_stored(&records, offset..end, max_bytes).await;
        let stored = stored.map_err(|error| self.failed_read(&records, offset, error))?;
        if let ReadOutcome::Damaged(corrupt) = &stored {
            self.check_readable(offset)?;
            // If the last records are missing, the store may have been rolled back.
            if corrupt.offsets.end == end {
                self.reopen(&records);
            }
        }
        Ok(stored)
    }

    /// Reads records from the store, stopping before the next range that was skipped because of
    /// corruption. If the read starts in a skipped range, returns an empty placeholder block for
    /// that range.
    async fn read_stored(
        &self,
        records: &Handle,
        mut offsets: Range<i64>,
        max_bytes: usize,
    ) -> Result<ReadOutcome, Error> {
        let skipped = self.state().next_skipped(offsets.start);
        match skipped {
            Some(skipped) if skipped.start <= offsets.start => {
                return Ok(ReadOutcome::Blocks(vec![placeholder(skipped)?]));
            }
            Some(skipped) => offsets.end = offsets.end.min(skipped.start),
            None => {}
        }

        let mut stored = records.read(offsets.clone(), max_bytes).await?;
        if let ReadOutcome::Damaged(corrupt) = &mut stored {
            corrupt.offsets.end = corrupt.offsets.end.min(offsets.end);
        }
        Ok(stored)
    }

    /// Like `read_stored`, but retries once if it finds corruption. Replay uses this so that one
    /// bad read does not invalidate the producer state.
    pub(super) async fn read_for_replay(
        &self,
        records: &Handle,
        offsets: Range<i64>,
    ) -> Result<ReadOutcome, Error> {
        let read = || self.read_stored(records, offsets.clone(), self.storage.tuning.span_bytes);
        match read().await? {
            ReadOutcome::Damaged(_) => read().await,
            stored => Ok(stored),
        }
    }

    /// Whether the block that contains `offset` is cached.
    pub(crate) fn is_cached(&self, offset: i64) -> bool {
        self.state().handles.as_ref().is_some_and(|handles| handles.records.is_cached(offset))
    }

    /// Returns the store handles for consumer and background reads. Reads through these handles
    /// have lower priority than reads that a pending write depends on.
    pub(super) fn handles(&self) -> Result<Handles, Error> {
        let mut handles = self.state().handles.clone().ok_or(ErrorCode::NOT_LEADER_OR_FOLLOWER)?;
        (handles.records.is_low_priority, handles.index.is_low_priority) = (true, true);
        Ok(handles)
    }

    /// Reports a failed read, and reopens the log if the store caused the failure.
    pub(super) fn failed_read(&self, handle: &Handle, offset: i64, error: Error) -> Error {
        if let Err(code) = self.check_readable(offset) {
            return code.into();
        }
        self.storage.monitor.failed(&self.name, &error);
        if matches!(error.kind(), ErrorKind::Store | ErrorKind::Fenced) {
            self.reopen(handle);
        }
        error
    }

    /// Fails if `offset` is no longer in the log. After a failed read, this tells whether the
    /// records were deleted concurrently or the store really failed.
    fn check_readable(&self, offset: i64) -> Result<(), ErrorCode> {
        let state = self.state();
        if state.is_closed() {
            Err(ErrorCode::UNKNOWN_TOPIC_OR_PARTITION)
        } else if !(state.start.offset..state.end.offset).contains(&offset) {
            Err(ErrorCode::OFFSET_OUT_OF_RANGE)
        } else {
            Ok(())
        }
    }
}
