//! A compaction pass. It maps each key in the dirty range to its latest offset, rewrites the log
//! from the start, and shrinks the index. The next chunk is prefetched while the current one is
//! processed.
//!
//! Blocks are rewritten in offset order, so a key's older records are always removed before its
//! tombstone. Each step is retried a few times if the store fails. After a crash, the next pass
//! rewrites the same range. Until then, that range does not count toward `retention.bytes`.

use std::ops::Range;
use std::sync::Arc;

use kafka_wire::ErrorCode;
use kafka_wire::records::{Batches, ReadCommitted};
use tokio::join;
use tokio::task::{spawn_blocking, yield_now};

use super::filter::RecordFilter;
use super::merge::{FilteredBlock, Merger};
use super::policy::Compaction;
use crate::error::{BatchReadError, Error, ErrorKind};
use crate::log::{LogOffset, PartitionLog, Replacement, RewriteBase};
use crate::runtime::work::is_light;
use crate::store::Block;

/// How many bytes compaction reads from the log at a time.
const READ_BYTES: usize = 4 << 20;
/// Chunks larger than this many bytes are processed on a blocking thread.
const MAX_INLINE_BYTES: usize = 1 << 20;

/// Consecutive log blocks, with a filter that identifies their aborted batches.
struct Chunk {
    /// The blocks that were read. Empty if the chunk's offsets were skipped because of corruption.
    blocks: Vec<Block>,
    committed: ReadCommitted,
    /// The part of the requested range that the blocks cover.
    offsets: Range<i64>,
}

/// A compaction pass that has built its key map but has not modified the log yet.
pub(super) struct Pass<'a> {
    log: &'a Arc<PartitionLog>,
    original: RewriteBase,
    filter: RecordFilter,
    pub(super) end: LogOffset,
}

impl<'a> Pass<'a> {
    /// Prepares a compaction pass by mapping each key to its latest offset. The pass ends at `end`,
    /// or earlier if the map fills up.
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
        let mut filter = RecordFilter::new(settings, next, now, &producers, decompressor);
        // A test that compacts the active segment expects the result of a rolled segment.
        if !log.storage.tuning.emulates_kafka {
            filter.keep_last_batch(log.end_offset());
        }

        let mut prefetched = read(log, next..end.offset).await;
        while !filter.is_full()
            && let Some(chunk) = prefetched?
        {
            let rest = chunk.offsets.end..end.offset;
            let index_keys = |filter: &mut RecordFilter, mut chunk: Chunk| {
                filter.index_keys(&chunk.blocks, chunk.offsets, &mut chunk.committed)
            };
            let learned;
            (prefetched, learned) = join!(read(log, rest), visit(log, chunk, filter, index_keys));
            (filter, next) = learned?;
        }
        if next < end.offset {
            end = log.storage.retry(|| log.locate_offset(next)).await?;
        }
        Ok(Self { log, original, filter, end })
    }

    /// Rewrites the log. Returns the log start offset with its new byte position.
    pub(super) async fn rewrite(self) -> Result<LogOffset, Error> {
        let Self { log, original, mut filter, end } = self;
        let writer = loop {
            let merger = Merger::new(log.storage.tuning);
            let mut writer = Writer { log, original, end: end.offset, merger };
            filter = writer.write_all(filter).await?;
            if !filter.begin_second_rewrite() {
                break writer;
            }
        };
        drop(filter);

        let sizes = writer.merger.sizes();
        log.shrink_index(original, end.offset, sizes).await?;
        Ok(LogOffset { position: end.position - sizes.total(), ..original.start })
    }
}

/// Writes the records that survive compaction back to the log, one chunk at a time.
struct Writer<'a> {
    log: &'a Arc<PartitionLog>,
    original: RewriteBase,
    /// The offset at which this compaction pass stops.
    end: i64,
    merger: Merger,
}

impl Writer<'_> {
    async fn write_all(&mut self, mut filter: RecordFilter) -> Result<RecordFilter, Error> {
        let log = self.log;
        let mut prefetched = read(log, self.original.start.offset..self.end).await;
        while let Some(chunk) = prefetched? {
            let rest = chunk.offsets.end..self.end;
            let written;
            (prefetched, written) = join!(read(log, rest), self.write(chunk, filter));
            filter = written?;
        }
        self.finish().await?;
        Ok(filter)
    }

    async fn write(&mut self, chunk: Chunk, filter: RecordFilter) -> Result<RecordFilter, Error> {
        // Skipped offsets have no block to replace.
        if chunk.blocks.is_empty() {
            self.finish().await?;
            return Ok(filter);
        }

        let mut next = chunk.offsets.start;
        let offsets = next..self.end;
        let apply = move |filter: &mut RecordFilter, mut chunk: Chunk| {
            let apply = |block| filter.apply(block, &offsets, &mut chunk.committed);
            chunk.blocks.into_iter().map(apply).collect::<Result<Vec<FilteredBlock>, _>>()
        };
        let (filter, blocks) = visit(self.log, chunk, filter, apply).await?;

        for block in blocks {
            // Only the first block may start before `next`. Check this, because block offsets are
            // not covered by a checksum.
            if block.original.offsets.start != next && next != self.original.start.offset {
                return Err(Error::damaged(
                    &self.log.name,
                    next,
                    "the block overlaps the previous block",
                ));
            }
            next = block.original.offsets.end;
            let complete = self.merger.push(block);
            self.store(complete).await?;
        }
        Ok(filter)
    }

    /// Writes the blocks that are still buffered in the merger to the log.
    async fn finish(&mut self) -> Result<(), Error> {
        let rest = self.merger.finish();
        self.store(rest).await
    }

    async fn store(&self, complete: Option<Replacement>) -> Result<(), Error> {
        let Some(complete) = complete else { return Ok(()) };
        self.log.storage.retry(|| self.log.replace(self.original, complete.clone())).await
    }
}

/// Reads the first blocks of `offsets`. Returns `None` if the range is empty.
async fn read(log: &PartitionLog, offsets: Range<i64>) -> Result<Option<Chunk>, Error> {
    let Range { start, end } = offsets;
    if start >= end {
        return Ok(None);
    }
    let skipped = log.state().next_skipped(start);
    if let Some(skipped) = skipped.filter(|skipped| skipped.contains(&start)) {
        let offsets = start..skipped.end.min(end);
        return Ok(Some(Chunk { blocks: Vec::new(), committed: ReadCommitted::new([]), offsets }));
    }

    let storage = &log.storage;
    let max_bytes = storage.tuning.scale(READ_BYTES);
    let mut blocks = storage.retry(|| log.blocks(start, max_bytes)).await?;
    blocks.retain(|block| block.offsets.start < end);
    let offsets = start..blocks.last().map_or(end, |last| last.offsets.end).min(end);

    // Only transactional records require an index read.
    let aborted = match blocks.iter().any(has_transactions) {
        true => storage.retry(|| log.aborted(offsets.clone())).await?,
        false => Vec::new(),
    };
    let committed = ReadCommitted::new(
        aborted.iter().map(|transaction| (transaction.producer_id, transaction.first_offset)),
    );
    Ok(Some(Chunk { blocks, committed, offsets }))
}

fn has_transactions(block: &Block) -> bool {
    Batches::new(&block.bytes).flatten().any(|batch| batch.is_transactional())
}

/// Runs `work` on a chunk without blocking the runtime.
async fn visit<T: Send + 'static>(
    log: &PartitionLog,
    chunk: Chunk,
    mut filter: RecordFilter,
    work: impl FnOnce(&mut RecordFilter, Chunk) -> Result<T, BatchReadError> + Send + 'static,
) -> Result<(RecordFilter, T), Error> {
    let start = chunk.offsets.start;
    let size: usize = chunk.blocks.iter().map(|block| block.bytes.len()).sum();
    let is_light =
        size <= MAX_INLINE_BYTES && chunk.blocks.iter().all(|block| is_light(&block.bytes));

    let work = move || work(&mut filter, chunk).map(|output| (filter, output));
    let done = if log.storage.tuning.compacts_inline {
        work()
    } else if is_light {
        yield_now().await;
        work()
    } else {
        spawn_blocking(work).await.map_err(|_| ErrorCode::UNKNOWN_SERVER_ERROR)?
    };
    done.map_err(|error| malformed(log, start, &error))
}

/// Creates the error for a batch that has a valid checksum, but that compaction cannot process.
fn malformed(log: &PartitionLog, offset: i64, cause: &BatchReadError) -> Error {
    let text = format!(
        "the log {} has a malformed batch at or after offset {offset}: {cause}; its checksum is \
         valid, so --skip-damaged does not remove it; see \"Batches that cannot be decoded\" in the \
         manual",
        log.name
    );
    Error::new(ErrorKind::Damaged, text)
}
