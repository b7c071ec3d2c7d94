//! A consumer read: opens the log, reads batches and lists aborted transactions.
//!
//! Compaction can leave batches with nothing to read. KafkaJS and rskafka advance only past records,
//! so a read must not start with such a batch, and kafka-go cannot parse two empty batches in a row.
//! The last visible batch is never omitted, because other clients need it to reach the end offset.

use std::net::Ipv4Addr;
use std::ops::Range;
use std::sync::Arc;

use bytes::Bytes;
use kafka_wire::messages::fetch::AbortedTransaction;
use kafka_wire::records::{Batches, ReadCommitted, RecordBatch};
use kafka_wire::{ErrorCode, Records};

use super::PartitionLog;
use crate::error::Error;
use crate::runtime::work::is_light;

/// How many offsets past the returned records a read searches for aborted transactions. This
/// approximates Kafka, which searches up to its next index entry. Kafka's index entries are 4 KiB
/// apart, which is 60 batches of the minimum size.
const ABORTED_LOOKAHEAD: i64 = 60;
/// The minimum store read size, in bytes, while a read passes blocks that compaction has emptied.
/// This covers over 1,000 such blocks.
const EMPTIED_READ_BYTES: usize = 64 << 10;

#[derive(Debug, Clone, Copy)]
pub(crate) struct ReadRequest {
    pub(crate) offset: i64,
    pub(crate) only_committed: bool,
    /// The size limit. The first batch is returned even if it is larger (KIP-74).
    pub(crate) max_bytes: usize,
    /// The read continues until it has this many bytes, because stores may return short reads.
    pub(crate) min_bytes: usize,
    /// Whether to omit a first batch whose remaining records all come before `offset`.
    pub(crate) omits_exhausted: bool,
}

/// The whole batches returned by a read.
#[derive(Debug, Clone)]
pub(crate) struct ReadBatches {
    /// The bytes of the batches, with one buffer for each block that was read. A block that is
    /// returned whole is not copied.
    parts: Vec<Bytes>,
    size: usize,
    /// Whether the first batch is known to have a record at or after the requested offset. A
    /// transaction marker counts as a record.
    pub(crate) has_records: bool,
    /// The offset after the batches, including any that were omitted.
    pub(crate) next: i64,
    /// The aborted transactions that overlap the batches. The list may also include later
    /// transactions. It is empty unless the read had `only_committed` set.
    pub(crate) aborted: Vec<AbortedTransaction>,
}

impl ReadRequest {
    /// A request that opens the log without reading any records. It uses an offset that no log
    /// contains.
    pub(crate) const OPEN: Self = Self::new(i64::MAX, false, 0);

    /// A request for a reader that advances past whole batches, and accepts a short read.
    pub(crate) const fn new(offset: i64, only_committed: bool, max_bytes: usize) -> Self {
        Self { offset, only_committed, max_bytes, min_bytes: 0, omits_exhausted: false }
    }
}

impl PartitionLog {
    pub(super) async fn read_batches(
        self: Arc<Self>,
        read_request: ReadRequest,
    ) -> Result<ReadBatches, Error> {
        let ReadRequest { offset, only_committed, max_bytes, omits_exhausted, .. } = read_request;
        self.load().await?;
        let end = {
            let state = self.state();
            if offset < state.start.offset {
                return Err(ErrorCode::OFFSET_OUT_OF_RANGE.into());
            }
            state.visible_end(only_committed)
        };

        let mut read = self.read_range(offset..end, read_request).await?;
        if omits_exhausted
            && !read.has_records
            && let Some(first) = read.first().filter(|first| may_be_exhausted(first, offset))
        {
            let next = first.last_offset() + 1;
            // Boxed to keep the future small for other reads.
            read.has_records = Box::pin(self.has_record_from(first.to_bytes(), offset)).await?;
            if !read.has_records && next < end {
                read = self.read_range(next..end, read_request).await?;
            }
        }

        if read.size > max_bytes
            && let Some(first) = read.first()
        {
            self.state().readers.record_oversized(offset..first.last_offset() + 1, read.size);
        }
        if only_committed && let Some(first) = read.first() {
            // Do not list a transaction that ended in a skipped range before the first batch.
            let offset = offset.max(first.base_offset());
            // Skip the index read if there are no transactional records.
            let is_indexed = self.state().is_indexed(offset);
            if !is_indexed || read.batches().any(|batch| batch.is_transactional()) {
                // Boxed to keep the future small for other reads.
                read.aborted =
                    Box::pin(self.aborted(offset..read.next + ABORTED_LOOKAHEAD)).await?;
            }
        }
        Ok(read)
    }

    /// Reads the first batches of `offsets`, within the size limits of the request.
    async fn read_range(
        &self,
        offsets: Range<i64>,
        ReadRequest { max_bytes, min_bytes, .. }: ReadRequest,
    ) -> Result<ReadBatches, Error> {
        let mut read = ReadBatches::none(offsets.start);
        let mut read_bytes = max_bytes;
        while read.next < offsets.end {
            let blocks = match self.blocks(read.next, read_bytes).await {
                Ok(blocks) => blocks,
                // Deliver the records read so far. The next read reports the error.
                Err(_) if read.size > 0 => break,
                Err(error) => return Err(error),
            };
            let size_before = read.size;
            let has_capacity =
                blocks.iter().all(|block| read.push(&block.bytes, offsets.end, max_bytes));

            // Stop at a skipped range, because it may have contained a transaction marker.
            let is_done = !has_capacity
                || read.size >= min_bytes.min(max_bytes)
                || self.state().next_skipped(read.next).is_some_and(|it| it.contains(&read.next));
            if read.size > 0 && is_done {
                break;
            }

            read_bytes = max_bytes.saturating_sub(read.size);
            if read.size == size_before {
                read_bytes = read_bytes.max(EMPTIED_READ_BYTES);
            }
        }
        Ok(read)
    }

    /// Whether `batch` has a record at or after `offset`. A batch that cannot be decoded counts as
    /// having one, so that the consumer gets it.
    async fn has_record_from(&self, batch: Bytes, offset: i64) -> Result<bool, Error> {
        let light = is_light(&batch) || self.storage.tuning.compacts_inline;
        let mut decompressor = self.storage.limits.decompressor();
        let last_record = move || {
            let batch = RecordBatch::from_bytes(&batch).ok()?.without_crc_check();
            Some(batch.records(&mut decompressor).ok()?.iter().last()?.ok()?.offset)
        };
        // Clients share reads, so all reads count as one address.
        let last = self.storage.read_work.run(Ipv4Addr::UNSPECIFIED.into(), light, last_record);
        Ok(last.await?.is_none_or(|last| last >= offset))
    }
}

/// Whether the batch has records, but so few that all of them could come before `offset`. This is
/// possible only if compaction has removed some.
fn may_be_exhausted(batch: &RecordBatch<'_>, offset: i64) -> bool {
    let count = i64::from(batch.records_count().unwrap_or(0));
    (1..=offset - batch.base_offset()).contains(&count)
}

impl ReadBatches {
    /// An empty result at `offset`.
    pub(crate) fn none(offset: i64) -> Self {
        Self { parts: Vec::new(), size: 0, has_records: false, next: offset, aborted: Vec::new() }
    }

    /// The total size of the batches, in bytes.
    pub(crate) fn size(&self) -> usize {
        self.size
    }

    pub(crate) fn batches(&self) -> impl Iterator<Item = RecordBatch<'_>> {
        self.parts.iter().flat_map(|part| Batches::shared(part).flatten())
    }

    fn first(&self) -> Option<RecordBatch<'_>> {
        self.batches().next()
    }

    /// Whether this read found no record in `visible`, but did not search that whole range.
    pub(crate) fn is_behind(&self, visible: Range<i64>) -> bool {
        let is_unsearched = self.next < visible.end || self.next == ReadRequest::OPEN.offset;
        !self.has_records && !visible.is_empty() && is_unsearched
    }

    /// Returns the `read_committed` filter for these batches.
    pub(crate) fn filter(&self) -> ReadCommitted {
        ReadCommitted::new(
            self.aborted
                .iter()
                .map(|transaction| (transaction.producer_id, transaction.first_offset)),
        )
    }

    /// Keeps the batches that fit into `max_bytes`, and at least one.
    pub(crate) fn limited_to(self, max_bytes: usize) -> Self {
        if self.size <= max_bytes {
            return self;
        }
        let mut kept = Self { aborted: self.aborted, ..Self::none(0) };
        for part in &self.parts {
            if !kept.push(part, self.next, max_bytes) {
                break;
            }
        }
        kept.has_records = self.has_records;
        kept.aborted.retain(|transaction| transaction.first_offset < kept.next + ABORTED_LOOKAHEAD);
        kept
    }

    /// Converts to `Records`. The parts are copied only if a caller needs a contiguous buffer.
    pub(crate) fn into_records(self) -> Records {
        Records::from_parts(self.parts)
    }

    /// Adds the batches of `block` that lie between the offsets `self.next` and `end`, as long as
    /// the total size stays within `max_bytes`. The first batch of a read is always added. Returns
    /// whether the whole block was consumed.
    ///
    /// An empty batch is added only if it reaches `end`, or if records precede it in the read and
    /// follow it in the block. Omitting it there would split the block.
    fn push(&mut self, block: &Bytes, end: i64, max_bytes: usize) -> bool {
        let mut from = 0;
        let mut to = 0;
        let is_empty = |batch: &RecordBatch<'_>| batch.records_count() == Some(0);
        let mut batches = Batches::new(block).flatten();
        while let Some(batch) = batches.next() {
            if batch.last_offset() < self.next {
                from += batch.size();
            } else if batch.base_offset() >= end {
                // Compaction may have left no batch for the last offsets.
                self.next = self.next.max(end);
                break;
            } else if is_empty(&batch)
                && batch.last_offset() + 1 < end
                && (self.size == 0 || batches.clone().next().as_ref().is_none_or(is_empty))
            {
                self.parts.extend((from < to).then(|| detached_slice(block, from..to)));
                from = to + batch.size();
                self.next = batch.last_offset() + 1;
            } else if self.size == 0 || self.size + batch.size() <= max_bytes {
                if self.size == 0 {
                    self.has_records = !is_empty(&batch) && !may_be_exhausted(&batch, self.next);
                }
                self.size += batch.size();
                self.next = batch.last_offset() + 1;
            } else {
                break;
            }
            to += batch.size();
        }
        self.parts.extend((from < to).then(|| detached_slice(block, from..to)));
        to == block.len()
    }
}

/// Returns a range of `bytes`. A shared slice keeps the whole buffer alive, so a response could
/// hold more memory than it has reserved. The range is therefore copied unless it is nearly the
/// whole buffer, such as a compacted block without its final empty batch.
pub(crate) fn detached_slice(bytes: &Bytes, range: Range<usize>) -> Bytes {
    let part = bytes.slice(range);
    if bytes.len() - part.len() > bytes.len() / 64 { Bytes::copy_from_slice(&part) } else { part }
}
