//! The log of a partition, in memory: its batches, and what it knows of their producers.

use std::collections::VecDeque;
use std::mem;
use std::ops::Range;

use bytes::{Bytes, BytesMut};
use kafka_coordinator::transactions::{Marker, PartitionProducers, Verification};
use kafka_wire::ErrorCode;
use kafka_wire::records::{BatchIndex, Batches, RecordBatch, Sequence, ValidatedBatch};

use crate::memory::Share;

/// The largest chunk.
const CHUNK: usize = 1 << 20;
/// The least memory to reserve at a time for appended batches.
const ROOM: usize = 4 << 10;
/// The most bytes that a read copies to return more than one chunk.
const COPIED: usize = 64 << 10;
/// The memory of a batch and of a producer, besides the records. Vectors and maps grow by doubling.
const BATCH: usize = 2 * BatchIndex::ENTRY_SIZE;
const PRODUCER: usize = 512;

/// Consecutive batches, with their positions.
///
/// A fetch gets a part of a chunk by reference count. Batches are appended to the open chunk, which
/// is sealed when it is full or when a fetch reads it. Sealed chunks of similar size are joined, so
/// that fetches at the end of the log do not leave many small ones.
#[derive(Debug)]
pub(crate) struct Log {
    sealed: VecDeque<Chunk<Bytes>>,
    open: Chunk<BytesMut>,
    /// The offset of the oldest record.
    pub(crate) start: i64,
    /// The offset of the next record. It is the high watermark too, as all nodes share the log.
    pub(crate) end: i64,
    /// The bytes of the batches, and their number.
    pub(crate) bytes: usize,
    batches: usize,
    retention: usize,
    pub(crate) producers: PartitionProducers,
    max_producers: usize,
    pub(crate) memory: Share,
}

#[derive(Debug, Default)]
struct Chunk<B> {
    bytes: B,
    index: BatchIndex,
}

impl Log {
    /// An empty log that keeps about `retention` bytes.
    pub(crate) fn new(retention: usize, max_producers: usize, memory: Share) -> Self {
        Self {
            sealed: VecDeque::new(),
            open: Chunk::default(),
            start: 0,
            end: 0,
            bytes: 0,
            batches: 0,
            retention,
            producers: PartitionProducers::new(max_producers),
            max_producers,
            memory,
        }
    }

    pub(crate) fn set_retention(&mut self, bytes: usize) {
        self.retention = bytes;
        self.forget(Self::is_too_large);
    }

    pub(crate) fn last_stable_offset(&self) -> i64 {
        self.producers.last_stable_offset(self.end)
    }

    /// Where a consumer stops: at the last stable offset for `read_committed`, else at the end.
    pub(crate) fn visible_end(&self, isolation_level: i8) -> i64 {
        if isolation_level == 1 { self.last_stable_offset() } else { self.end }
    }

    /// Appends a client's batch and returns the offset of its first record. For a batch that its
    /// producer repeats, that is its original offset.
    pub(crate) fn append(
        &mut self,
        batch: &mut ValidatedBatch,
        verification: Option<Verification>,
    ) -> Result<i64, ErrorCode> {
        let base_offset = self.end;
        if let Sequence::Repeated { base_offset } =
            self.producers.append(batch, base_offset, verification)?
        {
            return Ok(base_offset);
        }
        let end = batch.set_base_offset(base_offset);
        self.push(batch.size(), end, |open| {
            batch.put(&mut open.bytes);
            open.index.push(batch);
        });
        Ok(base_offset)
    }

    pub(crate) fn append_marker(
        &mut self,
        marker: &Marker,
        epoch: i32,
        now: i64,
    ) -> Result<(), ErrorCode> {
        let bytes =
            marker.to_batch(self.end, epoch, now).map_err(|_| ErrorCode::INVALID_REQUEST)?;
        let batch = RecordBatch::from_bytes(&bytes).map_err(|_| ErrorCode::INVALID_REQUEST)?;
        self.producers.append_marker(marker, self.end, now)?;
        self.push_stored(&batch);
        Ok(())
    }

    /// Appends batches that have their offsets and need no checks, as far as they end before `end`.
    pub(crate) fn append_trusted(&mut self, batches: &Bytes, end: i64) {
        for batch in Batches::new(batches).flatten().take_while(|batch| batch.last_offset() < end) {
            // This fails only for a damaged marker, and the cluster writes all markers itself.
            let _ = self.producers.replay(&batch);
            self.push_stored(&batch);
        }
    }

    /// Drops the batches that have `offset` or later ones. The producers are rebuilt from the rest.
    pub(crate) fn truncate(&mut self, offset: i64) {
        self.seal();
        let empty = Self::new(self.retention, self.max_producers, self.memory.memory.share());
        let old = mem::replace(self, empty);
        self.end = old.start.min(offset);
        old.sealed.iter().for_each(|chunk| self.append_trusted(&chunk.bytes, offset));
        self.start = old.start.min(self.end);
        self.forget(|_| false);
    }

    /// Returns whole batches of `offsets`, up to `max_bytes`, and whether there are more. With `one`,
    /// the first batch is returned whatever its size.
    pub(crate) fn read(
        &mut self,
        offsets: Range<i64>,
        max_bytes: usize,
        one: bool,
    ) -> (Bytes, bool) {
        if offsets.is_empty() {
            return (Bytes::new(), false);
        }
        self.seal();
        let mut read = Bytes::new();
        for chunk in self.sealed.range(self.position(offsets.start)..) {
            let room = max_bytes.saturating_sub(read.len());
            let range = chunk.index.read(offsets.start, room, one && read.is_empty());
            let visible = chunk.index.read(offsets.end, 0, false).start;
            let part = chunk.bytes.slice(range.start.min(visible)..range.end.min(visible));
            if read.is_empty() {
                read = part;
            } else if read.len() + part.len() <= COPIED {
                read = [read, part].concat().into();
            } else {
                return (read, !part.is_empty());
            }
            if range.end.min(visible) < chunk.bytes.len() {
                return (read, range.end < visible);
            }
        }
        (read, false)
    }

    /// Returns the first batch from the one with `offset` on that has a record as new as
    /// `timestamp`, and its last offset. Nothing is decompressed.
    pub(crate) fn batch_since(&mut self, timestamp: i64, offset: i64) -> Option<(Bytes, i64)> {
        self.seal();
        self.sealed.range(self.position(offset)..).find_map(|chunk| {
            let (range, last_offset) = chunk.index.since(timestamp, offset)?;
            Some((chunk.bytes.slice(range), last_offset))
        })
    }

    /// The highest timestamp.
    pub(crate) fn max_timestamp(&mut self) -> Option<i64> {
        self.seal();
        let newest = self.sealed.iter().filter_map(|chunk| chunk.index.max_timestamp()).max();
        newest.filter(|timestamp| *timestamp >= 0)
    }

    /// Deletes the records before `offset`; -1 means all. Returns the new start.
    pub(crate) fn delete_before(&mut self, offset: i64) -> Result<i64, ErrorCode> {
        let offset = if offset == -1 { self.end } else { offset };
        if !(0..=self.end).contains(&offset) {
            return Err(ErrorCode::OFFSET_OUT_OF_RANGE);
        }
        self.seal();
        self.start = self.start.max(offset);
        let goes = |chunk: &Chunk<_>| chunk.index.last_offset() < Some(offset);
        self.forget(|log| log.sealed.front().is_some_and(goes));
        Ok(self.start)
    }

    /// Drops the oldest chunk. Returns whether there was one.
    pub(crate) fn forget_oldest(&mut self) -> bool {
        self.seal();
        let count = self.sealed.len();
        self.forget(|log| log.sealed.len() == count);
        count > 0
    }

    /// Forgets the producers that have been silent since `timestamp`.
    pub(crate) fn expire_producers(&mut self, timestamp: i64) {
        self.producers.expire(timestamp);
        self.forget(|_| false);
    }

    fn push_stored(&mut self, batch: &RecordBatch<'_>) {
        self.push(batch.size(), batch.last_offset() + 1, |open| {
            open.bytes.extend_from_slice(batch.as_bytes());
            open.index.push_stored(batch);
        });
    }

    /// Makes room for a batch of `size` bytes that ends before `end`, and has `put` write it.
    fn push(&mut self, size: usize, end: i64, put: impl FnOnce(&mut Chunk<BytesMut>)) {
        if self.open.bytes.len() + size > self.chunk_limit() {
            self.seal();
        }
        if self.open.bytes.capacity() - self.open.bytes.len() < size {
            // A long log gets a whole chunk at once, which saves the copies of growing it.
            let rest = self.chunk_limit().saturating_sub(self.open.bytes.len());
            self.open.bytes.reserve(size.max(ROOM).max(rest.min(self.bytes / 4)));
        }
        put(&mut self.open);
        (self.end, self.bytes, self.batches) = (end, self.bytes + size, self.batches + 1);
        self.forget(Self::is_too_large);
    }

    fn size(&self) -> usize {
        self.bytes + self.batches * BATCH
    }

    fn is_too_large(&self) -> bool {
        self.size() > self.retention
    }

    /// Small enough that dropping a chunk leaves most of the log.
    fn chunk_limit(&self) -> usize {
        CHUNK.min(self.retention / 4)
    }

    /// The sealed chunk that has `offset`.
    fn position(&self, offset: i64) -> usize {
        self.sealed.partition_point(|chunk| chunk.index.last_offset() < Some(offset))
    }

    fn seal(&mut self) {
        let Chunk { bytes, index } = &mut self.open;
        if index.is_empty() {
            return;
        }
        let (mut bytes, mut index) = (bytes.split().freeze(), mem::take(index));
        let limit = self.chunk_limit();
        // Chunks that are much larger are left alone, so that each byte is copied only a few times.
        while let Some(before) = self.sealed.back_mut()
            && before.bytes.len() <= bytes.len().saturating_mul(2)
            && before.bytes.len() + bytes.len() <= limit
        {
            bytes = [&*before.bytes, &bytes].concat().into();
            before.index.append(&index);
            index = mem::take(&mut before.index);
            self.sealed.pop_back();
        }
        self.sealed.push_back(Chunk { bytes, index });
    }

    /// Drops the oldest chunks as long as `is_needed`, and counts the memory again.
    fn forget(&mut self, is_needed: impl Fn(&Self) -> bool) {
        while is_needed(self)
            && let Some(Chunk { bytes, index }) = self.sealed.pop_front()
        {
            self.start = self.start.max(index.last_offset().map_or(0, |last| last + 1));
            self.bytes -= bytes.len();
            self.batches -= index.len();
        }
        self.producers.set_log_start(self.start);
        self.memory.set(self.size() + self.producers.len() * PRODUCER);
    }
}
