//! One pass of compaction. It learns the latest offset of each key in the dirty part, and then rewrites
//! the log from its start.
//!
//! Replacements are stored in the order of their offsets, so a key's older records are gone before its
//! tombstone can go. Each step outlasts a few failures of the store. After a crash, the next pass
//! rewrites the same part again.

use std::ops::Range;
use std::sync::Arc;

use kafka_wire::ErrorCode;
use kafka_wire::records::ReadCommitted;
use tokio::task::{spawn_blocking, yield_now};

use super::filter::RecordFilter;
use super::merge::Merger;
use super::policy::Compaction;
use crate::error::{Error, Unreadable};
use crate::log::{LogOffset, Original, PartitionLog, Replacement};
use crate::runtime::work::is_light;
use crate::store::Block;

/// The bytes of one read.
const READ: usize = 1 << 20;

/// Blocks of the log, and which of their batches are aborted.
struct Chunk {
    blocks: Vec<Block>,
    committed: ReadCommitted,
    /// The offsets that were asked for and that the blocks have.
    offsets: Range<i64>,
}

/// A pass that knows its keys, and has not changed the log yet.
pub(super) struct Pass<'a> {
    log: &'a Arc<PartitionLog>,
    original: Original,
    filter: RecordFilter,
    pub(super) end: LogOffset,
}

impl<'a> Pass<'a> {
    /// Learns the keys up to `end`, or as many as fit into memory.
    pub(super) async fn plan(
        log: &'a Arc<PartitionLog>,
        settings: &Compaction,
        mut end: LogOffset,
    ) -> Result<Self, Error> {
        let original = log.storage.retry(|| log.begin_rewrite(end.offset)).await?;
        let (mut next, producers) = {
            let state = log.state();
            (state.dirty_start().offset, state.producers.snapshot())
        };
        let now = log.storage.clock.wall();
        let decompressor = log.storage.limits.decompressor();
        let mut filter = RecordFilter::new(settings, now, &producers, decompressor);

        while next < end.offset && !filter.is_full() {
            let learn = |filter: &mut RecordFilter, mut chunk: Chunk| {
                filter.learn(&chunk.blocks, chunk.offsets, &mut chunk.committed)
            };
            (filter, next) = visit(log, next..end.offset, filter, learn).await?;
        }
        if next < end.offset {
            end = log.storage.retry(|| log.place_of(next)).await?;
        }
        Ok(Self { log, original, filter, end })
    }

    /// Rewrites the log, and returns its start with the position that it has now.
    pub(super) async fn rewrite(self) -> Result<LogOffset, Error> {
        let Self { log, original, mut filter, end } = self;
        let store = async |complete: Option<Replacement>| match complete {
            Some(complete) => log.storage.retry(|| log.replace(original, complete.clone())).await,
            None => Ok(()),
        };

        let mut merger = Merger::new(log.storage.tuning);
        let mut next = original.start.offset;
        while next < end.offset {
            // Offsets that are given up have no block that could be replaced.
            let skipped = log.state().next_skipped(next);
            if let Some(skipped) = skipped.filter(|skipped| skipped.contains(&next)) {
                store(merger.finish()).await?;
                next = skipped.end;
                continue;
            }

            let apply = move |filter: &mut RecordFilter, mut chunk: Chunk| {
                let offsets = chunk.offsets.start..end.offset;
                let apply = |block| filter.apply(block, &offsets, &mut chunk.committed);
                chunk.blocks.into_iter().map(apply).collect::<Result<Vec<_>, _>>()
            };
            let blocks;
            (filter, blocks) = visit(log, next..end.offset, filter, apply).await?;
            for block in blocks {
                // Only the first block may start earlier. No checksum covers the offsets of a block.
                if block.original.offsets.start != next && next != original.start.offset {
                    return Err(Error::damaged(&log.name, next, "its block starts too early"));
                }
                next = block.original.offsets.end;
                store(merger.push(block)).await?;
            }
        }
        store(merger.finish()).await?;

        let position = end.position - i64::try_from(merger.size()).unwrap_or(0);
        Ok(LogOffset { position, ..original.start })
    }
}

/// Reads the first blocks of `offsets`, and runs `work` on them without holding up the runtime.
async fn visit<T: Send + 'static>(
    log: &PartitionLog,
    offsets: Range<i64>,
    mut filter: RecordFilter,
    work: impl FnOnce(&mut RecordFilter, Chunk) -> Result<T, Unreadable> + Send + 'static,
) -> Result<(RecordFilter, T), Error> {
    let storage = &log.storage;
    let start = offsets.start;
    let mut blocks = storage.retry(|| log.blocks(start, storage.tuning.scale(READ))).await?;
    blocks.retain(|block| block.offsets.start < offsets.end);
    let offsets = start..blocks.last().map_or(start, |last| last.offsets.end).min(offsets.end);
    let aborted = storage.retry(|| log.aborted(offsets.clone())).await?;
    let committed = ReadCommitted::new(aborted.iter().map(|it| (it.producer_id, it.first_offset)));

    let is_light = blocks.iter().all(|block| is_light(&block.bytes));
    let work =
        move || work(&mut filter, Chunk { blocks, committed, offsets }).map(|it| (filter, it));
    let done = if log.storage.tuning.compacts_inline {
        work()
    } else if is_light {
        yield_now().await;
        work()
    } else {
        spawn_blocking(work).await.map_err(|_| ErrorCode::UNKNOWN_SERVER_ERROR)?
    };
    done.map_err(|error| Error::damaged(&log.name, start, error))
}
