//! What cursors have read and not yet returned.
//!
//! A rest only saves work: a cursor without one reads again from its position. So all rests share one
//! bound, the oldest makes room, and no cursor waits for another.

use std::collections::{BTreeMap, VecDeque};

use bytes::{Buf, Bytes};
use kafka_wire::DecodeError;
use kafka_wire::records::{Batches, Decompressor, ReadCommitted};

use crate::record::Record;

/// The rest of one read.
pub(super) struct Rest {
    /// The rest of the last batch that was decoded.
    decoded: VecDeque<Record>,
    /// The offset after that batch.
    offset: i64,
    batches: Bytes,
    filter: ReadCommitted,
    /// The memory of `decoded` and of `batches` when they were whole.
    decoded_bytes: usize,
    read_bytes: usize,
}

/// The rests of all cursors of a broker, by the order of their arrival.
pub(crate) struct Rests {
    by_ticket: BTreeMap<Ticket, Rest>,
    last_ticket: Ticket,
    bytes: usize,
    max_bytes: usize,
}

pub(super) type Ticket = u64;

impl Rest {
    /// The records of `batches` from `offset` on that `filter` lets through.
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

    /// Takes records up to `max_bytes`. What lies before a damaged batch is returned first, and the next
    /// call fails.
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

    /// Decodes the next batch. After an error, the offset has not moved.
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

impl Rests {
    pub(crate) fn new(max_bytes: usize) -> Self {
        Self { by_ticket: BTreeMap::new(), last_ticket: 0, bytes: 0, max_bytes }
    }

    /// Keeps a rest at least until the next one arrives. So a cursor decodes even a batch above the
    /// bound only once, if it is alone.
    pub(super) fn keep(&mut self, rest: Rest) -> Ticket {
        self.bytes += rest.bytes();
        while self.bytes > self.max_bytes
            && let Some((_, oldest)) = self.by_ticket.pop_first()
        {
            self.bytes -= oldest.bytes();
        }
        self.last_ticket += 1;
        self.by_ticket.insert(self.last_ticket, rest);
        self.last_ticket
    }

    pub(super) fn take(&mut self, ticket: Ticket) -> Option<Rest> {
        self.by_ticket.remove(&ticket).inspect(|rest| self.bytes -= rest.bytes())
    }
}

/// A record without content counts too, so that a chunk cannot have any number of them.
fn size(record: &Record) -> usize {
    let length = |bytes: &Option<Bytes>| bytes.as_ref().map_or(0, Bytes::len);
    let headers = record.headers.iter().map(|(key, value)| key.len() + length(value));
    (length(&record.key) + length(&record.value) + headers.sum::<usize>()).max(1)
}

/// What a record has allocated.
fn memory(record: &Record) -> usize {
    size(record) + size_of_val(record.headers.as_slice())
}
