//! Replaces log blocks with their compacted versions.
//!
//! A block is replaced only after an index entry covers it, so a restart never replays a compacted
//! block. Index entries keep the sizes from before compaction. Byte positions in the compacted
//! range are instead counted backward from the end of that range.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

use kafka_wire::ErrorCode;
use tracing::warn;

use super::handle::ReadOutcome;
use super::span::Span;
use super::{Handles, LogOffset, PartitionLog};
use crate::error::Error;
use crate::log::batches::block_of;
use crate::store::Block;

/// New blocks that replace stored blocks.
#[derive(Debug, Clone, Default)]
pub(crate) struct Replacement {
    pub(crate) blocks: Vec<Block>,
    /// The sorted offsets of the transaction markers that this replacement removes.
    pub(crate) markers: Vec<i64>,
}

/// The log state when a rewrite began, used to detect concurrent trims and truncations.
#[derive(Debug, Clone, Copy)]
pub(crate) struct RewriteBase {
    pub(crate) start: LogOffset,
    truncations: u64,
}

impl PartitionLog {
    /// Sets the end of the compacted range. The caller must have persisted it.
    pub(crate) fn set_clean(&self, clean: LogOffset) {
        self.state().clean = clean;
    }

    /// Sets the end of the range that compaction will rewrite. The caller must have persisted it.
    pub(crate) fn set_rewritten(&self, end: LogOffset) {
        self.state().rewritten = end;
    }

    /// Whether the store supports `Log::replace`.
    pub(crate) async fn can_replace(self: &Arc<Self>) -> Result<bool, Error> {
        if let Some(cached) = self.storage.can_replace.get() {
            return Ok(*cached);
        }
        let is_supported =
            self.run_queued(|_, handles| async move { handles.records.replace(&[]).await }).await?;
        if self.storage.can_replace.set(is_supported).is_ok() && !is_supported {
            warn!(
                "the store does not support Log::replace, so compacted topics keep all records \
                 and internal topics keep only their newest records"
            );
        }
        Ok(is_supported)
    }

    /// Prepares to replace the blocks that start before `end`.
    pub(crate) async fn begin_rewrite(self: &Arc<Self>, end: i64) -> Result<RewriteBase, Error> {
        let index = move |log: Arc<Self>, handles: Handles| async move {
            log.index_up_to(end, &handles).await.map(drop)
        };
        self.run_maintenance(Box::new(move |log, handles| Box::pin(index(log, handles)))).await?;

        let state = self.state();
        state.corruption.check_writable()?;
        Ok(RewriteBase { start: state.start, truncations: state.truncations })
    }

    /// Replaces stored blocks with their compacted versions. The call is idempotent. It fails if
    /// the blocks have been trimmed or truncated since `original` was captured.
    pub(crate) async fn replace(
        self: &Arc<Self>,
        original: RewriteBase,
        Replacement { blocks, markers }: Replacement,
    ) -> Result<(), Error> {
        let Some(start) = blocks.first().map(|first| first.offsets.start) else { return Ok(()) };
        let replace = move |log: Arc<Self>, handles: Handles| async move {
            log.forget_aborted(&markers, &handles).await?;
            let replaced = handles.records.replace(&blocks).await;
            log.state().readers.forget_reads();
            replaced
        };
        self.rewrite_from(original, start, replace).await
    }

    /// Runs `replace` on the write queue, unless the block at `start` was trimmed or truncated.
    pub(super) async fn rewrite_from<F: Future<Output = Result<bool, Error>> + Send + 'static>(
        self: &Arc<Self>,
        original: RewriteBase,
        start: i64,
        replace: impl FnOnce(Arc<Self>, Handles) -> F + Send + 'static,
    ) -> Result<(), Error> {
        let replace = move |log: Arc<Self>, handles| async move {
            {
                let state = log.state();
                let is_trimmed = state.start.offset > start.max(original.start.offset);
                if is_trimmed || state.truncations != original.truncations {
                    return Ok(false);
                }
            }
            replace(log, handles).await
        };
        match self.run_queued(replace).await? {
            true => Ok(()),
            false => Err(ErrorCode::OFFSET_OUT_OF_RANGE.into()),
        }
    }

    /// Removes aborted transactions from the index when compaction removes their abort markers.
    /// `markers` holds the offsets of those markers. If a transaction stayed in the index, a
    /// consumer would learn of it, never see its marker, and skip all later transactions from that
    /// producer.
    async fn forget_aborted(&self, markers: &[i64], handles: &Handles) -> Result<(), Error> {
        let mut next = 0;
        for &marker in markers {
            if marker < next {
                continue;
            }
            let index = &handles.index;
            // A corrupt entry is always rebuilt from the records, so it lists only markers that
            // still exist.
            let ReadOutcome::Blocks(entry) = index.read(marker..marker + 1, 1).await? else {
                continue;
            };
            let mut span = Span::decode(&index.name, &entry)?;
            next = span.end_offset;

            if span.forget_aborted(markers) {
                index.replace(&[block_of(span.start_offset..span.end_offset, &span)?]).await?;
            }
        }
        self.state().spans.forget_aborted(markers);
        Ok(())
    }

    /// Runs `operation` through the log's write queue, so that it never overlaps a
    /// write, and returns its result.
    async fn run_queued<F: Future<Output = Result<bool, Error>> + Send + 'static>(
        self: &Arc<Self>,
        operation: impl FnOnce(Arc<Self>, Handles) -> F + Send + 'static,
    ) -> Result<bool, Error> {
        let result = Arc::new(AtomicBool::new(false));
        let shared = Arc::clone(&result);
        let work = move |log, handles| async move {
            operation(log, handles).await.map(|value| shared.store(value, Relaxed))
        };
        self.run_maintenance(Box::new(move |log, handles| Box::pin(work(log, handles)))).await?;
        Ok(result.load(Relaxed))
    }
}
