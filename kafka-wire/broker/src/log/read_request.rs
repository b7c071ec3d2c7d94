//! A consumer read: opens the log, reads batches and lists aborted transactions.

use std::ops::Range;
use std::sync::Arc;

use bytes::Bytes;
use kafka_wire::messages::fetch::AbortedTransaction;
use kafka_wire::records::{Batches, ReadCommitted, RecordBatch};
use kafka_wire::{ErrorCode, Records};

use super::PartitionLog;
use crate::error::Error;

/// How many offsets past the returned records a read searches for aborted transactions. This
/// approximates Kafka, which searches up to its next index entry. Kafka's index entries are 4 KiB
/// apart, which is 60 batches of the minimum size.
const ABORTED_LOOKAHEAD: i64 = 60;

#[derive(Debug, Clone, Copy)]
pub(crate) struct ReadRequest {
    pub(crate) offset: i64,
    pub(crate) only_committed: bool,
    /// The size limit. The first batch is returned even if it is larger (KIP-74).
    pub(crate) max_bytes: usize,
    /// The read continues until it has this many bytes, because stores may return short reads.
    pub(crate) min_bytes: usize,
}

/// The whole batches returned by a read.
#[derive(Debug, Clone)]
pub(crate) struct ReadBatches {
    /// The bytes of the batches, with one buffer for each block that was read. A block that is
    /// returned whole is not copied.
    parts: Vec<Bytes>,
    size: usize,
    /// The offset after the batches.
    pub(crate) next: i64,
    /// The aborted transactions that overlap the batches. The list may also include later
    /// transactions. It is empty unless the read had `only_committed` set.
    pub(crate) aborted: Vec<AbortedTransaction>,
}

impl ReadRequest {
    /// A request that opens the log without reading any records. It uses an offset that no log
    /// contains.
    pub(crate) const OPEN: Self =
        Self { offset: i64::MAX, only_committed: false, max_bytes: 0, min_bytes: 0 };
}

impl PartitionLog {
    pub(super) async fn read_batches(
        self: Arc<Self>,
        read_request: ReadRequest,
    ) -> Result<ReadBatches, Error> {
        let ReadRequest { offset, only_committed, max_bytes, min_bytes } = read_request;
        self.load().await?;
        let end = {
            let state = self.state();
            if offset < state.start.offset {
                return Err(ErrorCode::OFFSET_OUT_OF_RANGE.into());
            }
            // Stop after a skipped range, because it may have contained a transaction marker.
            let skipped = state.next_skipped(offset).map_or(i64::MAX, |skipped| skipped.end);
            state.visible_end(only_committed).min(skipped)
        };

        let mut read = ReadBatches::none(offset);
        while read.next < end {
            let blocks = match self.blocks(read.next, max_bytes.saturating_sub(read.size)).await {
                Ok(blocks) => blocks,
                // Deliver the records read so far. The next read reports the error.
                Err(_) if read.size > 0 => break,
                Err(error) => return Err(error),
            };
            let has_capacity = blocks.iter().all(|block| read.push(&block.bytes, end, max_bytes));
            if !has_capacity || read.size >= min_bytes.min(max_bytes) {
                break;
            }
        }

        if read.size > max_bytes {
            self.state().readers.record_oversized(offset..read.next, read.size);
        }
        if only_committed && read.size > 0 {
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
}

impl ReadBatches {
    /// An empty result at `offset`.
    pub(crate) fn none(offset: i64) -> Self {
        Self { parts: Vec::new(), size: 0, next: offset, aborted: Vec::new() }
    }

    /// The total size of the batches, in bytes.
    pub(crate) fn size(&self) -> usize {
        self.size
    }

    pub(crate) fn batches(&self) -> impl Iterator<Item = RecordBatch<'_>> {
        self.parts.iter().flat_map(|part| Batches::new(part).flatten())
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
            if !kept.push(part, i64::MAX, max_bytes) {
                break;
            }
        }
        kept.aborted.retain(|transaction| transaction.first_offset < kept.next + ABORTED_LOOKAHEAD);
        kept
    }

    /// Converts to `Records`. The parts are copied only if a caller needs a contiguous buffer.
    pub(crate) fn into_records(self) -> Records {
        Records::__from_parts(self.parts)
    }

    /// Adds the batches of `block` that lie between the offsets `self.next` and `end`, as long as
    /// the total size stays within `max_bytes`. The first batch of a read is always added. Returns
    /// whether the whole block was consumed.
    fn push(&mut self, block: &Bytes, end: i64, max_bytes: usize) -> bool {
        let mut from = 0;
        let mut to = 0;
        for batch in Batches::new(block).flatten() {
            if batch.last_offset() < self.next {
                from += batch.size();
            } else if batch.base_offset() >= end {
                // Compaction may have left no batch for the last offsets.
                self.next = self.next.max(end);
                break;
            } else if self.size == 0 || self.size + batch.size() <= max_bytes {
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

/// Returns a range of `bytes`. If the range is only part of the buffer, it is copied. A shared
/// slice would keep the whole buffer alive, so a response could hold more memory than it has
/// reserved.
pub(crate) fn detached_slice(bytes: &Bytes, range: Range<usize>) -> Bytes {
    let part = bytes.slice(range);
    if part.len() < bytes.len() { Bytes::copy_from_slice(&part) } else { part }
}
