//! Read-ahead buffers: records that cursors have read but not yet returned.
//!
//! A buffer is only an optimization, because a cursor can always reread from its position. All
//! buffers therefore share one memory limit, the oldest is evicted first, and no cursor waits for
//! another.

use std::collections::{BTreeMap, VecDeque};

use bytes::{Buf, Bytes};
use kafka_wire::DecodeError;
use kafka_wire::records::{Batches, Decompressor, ReadCommitted};

use crate::record::Record;

/// The records from one log read that a cursor has not returned yet.
pub(super) struct ReadAheadBuffer {
    /// The remaining records of the last decoded batch.
    decoded: VecDeque<Record>,
    /// The offset after the last decoded batch.
    offset: i64,
    batches: Bytes,
    filter: ReadCommitted,
    /// The memory used by `decoded` when it was filled, in bytes. This value does not decrease as
    /// records are consumed, and neither does `read_bytes`.
    decoded_bytes: usize,
    read_bytes: usize,
}

/// The read-ahead buffers of all cursors, oldest first.
pub(crate) struct ReadAhead {
    by_id: BTreeMap<BufferId, ReadAheadBuffer>,
    last_id: BufferId,
    bytes: usize,
    max_bytes: usize,
}

pub(super) type BufferId = u64;

impl ReadAheadBuffer {
    /// Buffers the records in `batches` that pass `filter`, starting at `offset`.
    pub(super) fn new(offset: i64, batches: Bytes, filter: ReadCommitted) -> Self {
        let read_bytes = batches.len();
        Self { decoded: VecDeque::new(), offset, batches, filter, decoded_bytes: 0, read_bytes }
    }

    pub(super) fn offset(&self) -> i64 {
        self.decoded.front().map_or(self.offset, |record| record.offset)
    }

    pub(super) fn is_empty(&self) -> bool {
        self.decoded.is_empty() && self.batches.is_empty()
    }

    /// Takes up to `max_bytes` of records. On reaching a corrupt batch, returns the records before
    /// it and fails on the next call.
    pub(super) fn take(
        &mut self,
        max_bytes: usize,
        decompressor: &mut Decompressor,
    ) -> Result<Vec<Record>, DecodeError> {
        let mut records = Vec::new();
        let mut bytes = 0;
        let first = self.offset();
        while !self.is_empty() {
            if let Some(record) = self.decoded.front() {
                bytes += size(record);
                if bytes > max_bytes && !records.is_empty() {
                    break;
                }
                records.extend(self.decoded.pop_front());
            } else if let Err(error) = self.decode_batch(decompressor) {
                if self.offset() > first {
                    break;
                }
                return Err(error);
            }
        }
        Ok(records)
    }

    /// Decodes the next batch. The offset does not advance on error.
    fn decode_batch(&mut self, decompressor: &mut Decompressor) -> Result<(), DecodeError> {
        let batches = self.batches.clone();
        let Some(batch) = Batches::new(&batches).next().transpose()? else {
            self.batches.clear();
            return Ok(());
        };

        let records = Record::all_of(&batch, self.offset, &mut self.filter, decompressor)?;
        self.decoded_bytes =
            records.capacity() * size_of::<Record>() + records.iter().map(memory).sum::<usize>();
        self.decoded = records.into();
        self.offset = batch.last_offset() + 1;
        self.batches.advance(batch.size());
        Ok(())
    }

    fn bytes(&self) -> usize {
        self.decoded_bytes + self.read_bytes
    }
}

impl ReadAhead {
    pub(crate) fn new(max_bytes: usize) -> Self {
        Self { by_id: BTreeMap::new(), last_id: 0, bytes: 0, max_bytes }
    }

    /// Stores a buffer, evicting older ones as needed. The newest buffer is kept even if it exceeds
    /// the memory limit, so a lone cursor never decodes a batch twice.
    pub(super) fn keep(&mut self, buffer: ReadAheadBuffer) -> BufferId {
        self.bytes += buffer.bytes();
        while self.bytes > self.max_bytes
            && let Some((_, oldest)) = self.by_id.pop_first()
        {
            self.bytes -= oldest.bytes();
        }
        self.last_id += 1;
        self.by_id.insert(self.last_id, buffer);
        self.last_id
    }

    pub(super) fn take(&mut self, buffer_id: BufferId) -> Option<ReadAheadBuffer> {
        self.by_id.remove(&buffer_id).inspect(|buffer| self.bytes -= buffer.bytes())
    }
}

/// The payload size of a record. At least 1, to bound the number of empty records in a chunk.
fn size(record: &Record) -> usize {
    let length = |bytes: &Option<Bytes>| bytes.as_ref().map_or(0, Bytes::len);
    let headers = record.headers.iter().map(|(key, value)| key.len() + length(value));
    (length(&record.key) + length(&record.value) + headers.sum::<usize>()).max(1)
}

/// The heap memory used by a record.
fn memory(record: &Record) -> usize {
    size(record) + size_of_val(record.headers.as_slice())
}
