//! Moves a log's start, and frees the space before it.

use std::sync::Arc;

use super::{Handles, LogOffset, PartitionLog};
use crate::error::Error;

impl PartitionLog {
    /// Hides the records before `start`. The caller has stored that.
    pub(crate) fn set_start(&self, start: LogOffset) {
        let mut state = self.state();
        if start.offset > state.start.offset {
            state.start = start;
            state.damages.heal(start.offset);
            state.producers.set_log_start(start.offset);
            state.fetches.end();
        } else if start.offset == state.start.offset {
            // Compaction has made the log smaller.
            state.start = start;
        }
    }

    /// Lets the store remove what lies before the start.
    pub(crate) async fn trim(self: &Arc<Self>) -> Result<(), Error> {
        let trim = async |log: Arc<Self>, handles: Handles| {
            // A restart replays the records after the last entry, so they can go only after another.
            let start = log.state().start.offset;
            let indexed = log.index_up_to(start, &handles).await?;

            handles.records.trim(start.min(indexed)).await?;
            // The last entry stays, because it has the producers.
            handles.index.trim(start.min(indexed - 1).max(0)).await
        };
        // On a full disk, the appends that wait can succeed only after this.
        self.work_first(Box::new(move |log, handles| Box::pin(trim(log, handles)))).await.map(drop)
    }

    /// Gives all records an entry in the index, so that the next start reads none of them.
    pub(crate) async fn checkpoint(self: &Arc<Self>) -> Result<(), Error> {
        if self.state().handles.is_none() {
            return Ok(());
        }
        let index = async |log: Arc<Self>, handles: Handles| {
            log.index_up_to(i64::MAX, &handles).await.map(drop)
        };
        self.work(Box::new(move |log, handles| Box::pin(index(log, handles)))).await.map(drop)
    }

    /// Stores entries for the records before `offset`, and returns where the index ends.
    pub(super) async fn index_up_to(&self, offset: i64, handles: &Handles) -> Result<i64, Error> {
        let (entries, end) = {
            let mut state = self.state();
            if state.damages.check_writable().is_err() {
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
