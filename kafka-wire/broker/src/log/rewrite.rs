//! Replaces blocks of a log by compacted ones.
//!
//! Only blocks that the index covers are replaced, so a restart never replays one. Their entries keep
//! the old sizes; positions in the compacted part count back from its end.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

use kafka_wire::ErrorCode;
use tracing::warn;

use super::handle::Stored;
use super::span::Span;
use super::{Handles, LogOffset, PartitionLog};
use crate::error::Error;
use crate::log::batches::block_of;
use crate::store::Block;

/// Blocks that take the place of stored ones.
#[derive(Debug, Clone, Default)]
pub(crate) struct Replacement {
    pub(crate) blocks: Vec<Block>,
    /// The offsets of the markers that they no longer have, in order.
    pub(crate) markers: Vec<i64>,
}

/// The log that replacements are made from.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Original {
    pub(crate) start: LogOffset,
    truncations: u64,
}

impl PartitionLog {
    /// Notes where the compacted part ends. The caller has stored that.
    pub(crate) fn set_clean(&self, clean: LogOffset) {
        self.state().clean = clean;
    }

    /// Notes how far a compaction is going to rewrite the log. The caller has stored that.
    pub(crate) fn set_rewritten(&self, end: LogOffset) {
        self.state().rewritten = end;
    }

    /// Whether the store has the optional method.
    pub(crate) async fn can_replace(self: &Arc<Self>) -> Result<bool, Error> {
        if let Some(known) = self.storage.can_replace.get() {
            return Ok(*known);
        }
        let answer =
            self.ask(|_, handles| async move { handles.records.replace(&[]).await }).await?;
        if self.storage.can_replace.set(answer).is_ok() && !answer {
            warn!(
                "the store lacks Log::replace, so compacted topics keep all their records, and the \
                 internal ones only their newest"
            );
        }
        Ok(answer)
    }

    /// Prepares the replacement of the blocks that start before `end`.
    pub(crate) async fn begin_rewrite(self: &Arc<Self>, end: i64) -> Result<Original, Error> {
        let index = move |log: Arc<Self>, handles: Handles| async move {
            log.index_up_to(end, &handles).await.map(drop)
        };
        self.work(Box::new(move |log, handles| Box::pin(index(log, handles)))).await?;

        let state = self.state();
        state.damages.check_writable()?;
        Ok(Original { start: state.start, truncations: state.truncations })
    }

    /// Stores a replacement. It can be repeated, and is refused if the log has lost its blocks meanwhile.
    pub(crate) async fn replace(
        self: &Arc<Self>,
        original: Original,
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

    /// Runs `replace` in the place of a write, unless the log has lost the block at `start`.
    pub(super) async fn rewrite_from<F: Future<Output = Result<bool, Error>> + Send + 'static>(
        self: &Arc<Self>,
        original: Original,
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
        match self.ask(replace).await? {
            true => Ok(()),
            false => Err(ErrorCode::OFFSET_OUT_OF_RANGE.into()),
        }
    }

    /// Removes the aborted transactions with these markers from the index. A consumer that is told of
    /// one and never meets its marker would skip all later transactions of that producer.
    async fn forget_aborted(&self, markers: &[i64], handles: &Handles) -> Result<(), Error> {
        let mut next = 0;
        for &marker in markers {
            if marker < next {
                continue;
            }
            let index = &handles.index;
            // A damaged entry is made from the records each time, so it has only their markers.
            let Stored::Blocks(entry) = index.read(marker..marker + 1, 1).await? else { continue };
            let mut span = Span::decode(&index.name, &entry)?;
            next = span.end_offset;

            if span.forget_aborted(markers) {
                index.replace(&[block_of(span.start_offset..span.end_offset, &span)?]).await?;
            }
        }
        self.state().spans.forget_aborted(markers);
        Ok(())
    }

    /// Runs work with an answer in the place of a write.
    async fn ask<F: Future<Output = Result<bool, Error>> + Send + 'static>(
        self: &Arc<Self>,
        question: impl FnOnce(Arc<Self>, Handles) -> F + Send + 'static,
    ) -> Result<bool, Error> {
        let answer = Arc::new(AtomicBool::new(false));
        let shared = Arc::clone(&answer);
        let work = move |log, handles| async move {
            question(log, handles).await.map(|yes| shared.store(yes, Relaxed))
        };
        self.work(Box::new(move |log, handles| Box::pin(work(log, handles)))).await?;
        Ok(answer.load(Relaxed))
    }
}
