//! Truncates a log to simulate unclean elections in the test cluster. Stores do not need to support
//! truncation.

use std::sync::Arc;

use super::span::Spans;
use super::{LogOffset, PartitionLog, new_producers};
use crate::error::Error;
use crate::store::memory::MemoryStore;

impl PartitionLog {
    /// Removes the batch that contains `offset` and all later batches, then reloads the log.
    pub(crate) async fn truncate(
        self: &Arc<Self>,
        store: MemoryStore,
        offset: i64,
    ) -> Result<(), Error> {
        let cut = move |log: Arc<Self>| async move {
            let [records, index] = Self::parts(&log.name);
            let end = store.truncate(&records, offset);
            store.truncate(&index, end);

            {
                let mut state = log.state();
                state.start.offset = state.start.offset.min(end);
                state.trimmed = state.trimmed.min(end);
                state.generation += 1;
                state.truncations += 1;
                state.readers.forget_reads();
                state.epochs.truncate(end);
                state.clean.offset = state.clean.offset.min(end);
                state.rewritten = LogOffset::default();
                state.end = LogOffset::default();
                state.producers = new_producers(&log.storage);
                state.spans = Spans::default();
            }
            log.reload().await?;

            let mut state = log.state();
            state.start.position = state.start.position.min(state.end.position);
            if state.clean.offset == state.end.offset {
                state.clean = state.end;
            }
            Ok(())
        };
        self.run_maintenance(Box::new(move |log, _| Box::pin(cut(log)))).await.map(drop)
    }

    /// Reloads a log. Its last index entry, or the records after that entry, may have been trimmed.
    async fn reload(&self) -> Result<(), Error> {
        let opened = self.open().await?;
        if opened.indexed.is_empty() {
            let mut state = self.state();
            state.end.offset = opened.indexed.end;
            state.spans.open.start_offset = opened.indexed.end;
        } else {
            self.restore(&opened.handles, opened.indexed.end).await?;
        }

        {
            let mut state = self.state();
            if state.end.offset < opened.stored.start {
                state.end =
                    LogOffset { offset: opened.stored.start, position: state.start.position };
            }
        }
        self.resume(opened).await
    }
}
