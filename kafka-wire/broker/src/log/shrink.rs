//! Shrinks the index of a compacted range by merging entries until each covers about 1 MiB again.
//!
//! A merged entry has the same format and meaning as the entries it replaces, so any mix of old and
//! new entries is a valid index. A merged entry still lists aborted transactions whose records were
//! removed, because a fetch may have read those records just before compaction replaced them.

use std::ops::Range;
use std::sync::Arc;

use super::batches::block_of;
use super::handle::ReadOutcome;
use super::span::Span;
use super::{Handles, LogOffset, PartitionLog, RewriteBase, bytes};
use crate::error::Error;
use crate::store::{Block, LogName};

/// The number of index bytes read and replaced per step.
const STEP_BYTES: usize = 2 << 20;

/// The end offset and cumulative size of each block in a compacted range.
#[derive(Debug, Default)]
pub(crate) struct BlockSizes(Vec<LogOffset>);

impl BlockSizes {
    /// Adds the next block.
    pub(crate) fn push(&mut self, end_offset: i64, size: usize) {
        self.0.push(LogOffset { offset: end_offset, position: self.total() + bytes(size) });
    }

    pub(crate) fn total(&self) -> i64 {
        self.up_to(i64::MAX)
    }

    /// The total size of the blocks that end at or before `offset`.
    fn up_to(&self, offset: i64) -> i64 {
        let count = self.0.partition_point(|end| end.offset <= offset);
        self.0.iter().take(count).next_back().map_or(0, |end| end.position)
    }
}

impl PartitionLog {
    /// Reads the blocks in `offsets` to measure them. Corrupt blocks count as zero bytes.
    pub(crate) async fn sizes(&self, offsets: Range<i64>) -> Result<BlockSizes, Error> {
        let mut sizes = BlockSizes::default();
        let mut next = offsets.start;
        while next < offsets.end {
            match self.next_stored(next..offsets.end).await? {
                ReadOutcome::Damaged(corrupt) => next = corrupt.offsets.end,
                ReadOutcome::Blocks(blocks) => {
                    for block in blocks {
                        next = block.offsets.end;
                        sizes.push(next, block.bytes.len());
                    }
                }
            }
        }
        Ok(sizes)
    }

    /// Merges the index entries up to `end`. `sizes` gives the block sizes after compaction.
    pub(crate) async fn shrink_index(
        self: &Arc<Self>,
        original: RewriteBase,
        end: i64,
        sizes: &BlockSizes,
    ) -> Result<(), Error> {
        let storage = &self.storage;
        let mut next = original.start.offset;
        let end = end.min(storage.retry(|| self.start_of_last_entries(next)).await?);
        let [_, index] = Self::parts(&self.name);

        // Carry over the last entry of each step, because it may merge with the entries that
        // follow.
        let mut carried = None;
        while next < end {
            let read = || self.entries(next..end, storage.tuning.scale(STEP_BYTES));
            let mut entries = match storage.retry(read).await? {
                ReadOutcome::Blocks(entries) => entries,
                // Leave a corrupt entry alone, because a store can replace only blocks that exist.
                ReadOutcome::Damaged(corrupt) => {
                    next = corrupt.offsets.end;
                    carried = None;
                    continue;
                }
            };
            next = entries.last().map_or(end, |last| last.offsets.end);
            entries.retain(|entry| entry.offsets.end <= end);
            entries.splice(..0, carried);

            let mut joined = join(&index, &entries, sizes, bytes(storage.tuning.span_bytes))?;
            if joined != entries {
                storage.retry(|| self.replace_entries(original, joined.clone())).await?;
            }
            carried = joined.pop();
        }
        Ok(())
    }

    /// Returns the offset at which the second-to-last stored index entry starts, or `start` if that
    /// is higher. The last two entries must not be merged, because they need the full producer
    /// state. A restart loads that state from the last entry, or from the previous entry if the
    /// last is corrupt.
    async fn start_of_last_entries(&self, start: i64) -> Result<i64, Error> {
        let mut offset = self.state().spans.stored_end();
        for _ in 0..2 {
            if offset > start {
                offset = self.span_at(offset - 1).await?.start_offset;
            }
        }
        Ok(offset.max(start))
    }

    async fn replace_entries(
        self: &Arc<Self>,
        original: RewriteBase,
        entries: Vec<Block>,
    ) -> Result<(), Error> {
        let Some(start) = entries.first().map(|first| first.offsets.start) else { return Ok(()) };
        let replace = |_, handles: Handles| async move { handles.index.replace(&entries).await };
        self.rewrite_from(original, start, replace).await
    }
}

/// Merges adjacent index entries, as long as each merged entry covers at most `max_bytes` of
/// records. Also removes the producers that have no open transaction from each entry.
fn join(
    index: &LogName,
    entries: &[Block],
    sizes: &BlockSizes,
    max_bytes: i64,
) -> Result<Vec<Block>, Error> {
    let mut spans: Vec<Span> = Vec::new();
    for entry in entries.chunks(1) {
        let next = Span::decode(index, entry)?;
        let has_capacity = |last: &mut Span| {
            sizes.up_to(next.end_offset) - sizes.up_to(last.start_offset) <= max_bytes
        };
        let span = match spans.pop_if(has_capacity) {
            Some(last) => last.joined_with(next),
            None => next,
        };
        spans.push(span);
    }

    let encode = |mut span: Span| {
        span.forget_idle_producers(index)?;
        block_of(span.start_offset..span.end_offset, &span)
    };
    spans.into_iter().map(encode).collect()
}
