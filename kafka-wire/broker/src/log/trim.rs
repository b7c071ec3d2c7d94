//! Advances the log start offset and frees the space before it.

use std::ops::Range;
use std::sync::Arc;

use super::handle::{Handle, ReadOutcome};
use super::{Handles, LogOffset, LogState, PartitionLog};
use crate::error::Error;

/// The maximum number of spans (ranges covered by one index entry) to trim in one step. This limits
/// both the bytes and the number of appends that a step removes.
const SPANS_PER_STEP: usize = 16;
/// The number of index bytes read per step.
const INDEX_READ_BYTES: usize = SPANS_PER_STEP << 10;

impl PartitionLog {
    /// Hides the records before `start`. The caller must have persisted the new start.
    pub(crate) fn set_start(&self, start: LogOffset) {
        let mut state = self.state();
        if start.offset > state.start.offset {
            state.start = start;
            state.corruption.prune_resolved(start.offset);
            state.producers.set_log_start(start.offset);
            state.readers.wake();
        } else if start.offset == state.start.offset {
            // Compaction has made the log smaller.
            state.start = start;
        }
    }

    /// Trims the store up to the log start offset, in steps that interleave with writes.
    pub(crate) async fn trim(self: &Arc<Self>) -> Result<(), Error> {
        // Jump the queue: on a full disk, pending appends can succeed only after a trim.
        let step = || {
            self.run_maintenance_first(Box::new(|log, handles| Box::pin(log.trim_some(handles))))
        };
        loop {
            let before = self.state().trimmed;
            self.storage.retry(step).await?;

            let state = self.state();
            if state.is_trimmed() || state.trimmed == before {
                return Ok(());
            }
        }
    }

    pub(super) async fn trim_with_permit(self: &Arc<Self>) -> Result<(), Error> {
        let _permit = self.storage.trims.acquire().await;
        if self.state().is_trimmed() { Ok(()) } else { self.trim().await }
    }

    async fn trim_some(self: Arc<Self>, handles: Handles) -> Result<(), Error> {
        let (trimmed, start) = {
            let state = self.state();
            (state.trimmed, state.start.offset)
        };
        // A restart replays the records after the last index entry, so index them before trimming.
        let indexed = self.index_up_to(start, &handles).await?;
        let end = end_of_step(&handles.index, trimmed..start.min(indexed)).await?;

        handles.records.trim(end).await?;
        // Keep the last entry, because it contains the producer state.
        handles.index.trim(end.min(indexed - 1).max(0)).await?;
        self.state().trimmed = end.max(trimmed);
        Ok(())
    }

    /// Indexes all records, so that the next startup has nothing to replay.
    pub(crate) async fn checkpoint(self: &Arc<Self>) -> Result<(), Error> {
        if self.state().handles.is_none() {
            return Ok(());
        }
        let index = async |log: Arc<Self>, handles: Handles| {
            log.index_up_to(i64::MAX, &handles).await.map(drop)
        };
        self.run_maintenance(Box::new(move |log, handles| Box::pin(index(log, handles))))
            .await
            .map(drop)
    }

    /// Writes the index entries for the records before `offset`. Returns the index's end offset.
    pub(super) async fn index_up_to(&self, offset: i64, handles: &Handles) -> Result<i64, Error> {
        let (entries, end) = {
            let mut state = self.state();
            if state.corruption.check_writable().is_err() {
                return Ok(state.spans.stored_end());
            } else if offset > state.spans.open.start_offset {
                state.close_span()?;
            }
            (state.spans.unwritten.clone(), state.spans.open.start_offset)
        };
        handles.index.append(&entries).await?;
        self.state().spans.stored(end);
        Ok(end)
    }
}

impl LogState {
    fn is_trimmed(&self) -> bool {
        self.trimmed >= self.start.offset
    }
}

/// Returns the offset up to which the next step should trim. A large range `offsets` is trimmed in
/// several steps.
async fn end_of_step(index: &Handle, offsets: Range<i64>) -> Result<i64, Error> {
    if offsets.is_empty() {
        return Ok(offsets.end);
    }
    let end = match index.read(offsets.clone(), INDEX_READ_BYTES).await? {
        ReadOutcome::Blocks(entries) => {
            entries.iter().take(SPANS_PER_STEP).next_back().map(|entry| entry.offsets.end)
        }
        ReadOutcome::Damaged(corrupt) => Some(corrupt.offsets.end),
    };
    Ok(end.unwrap_or(i64::MAX).min(offsets.end))
}
