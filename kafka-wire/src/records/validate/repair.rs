//! Re-encodes an accepted batch that has irregular offset deltas, or that this crate's strict
//! readers would reject.
//!
//! Unlike [`Rebuild`](super::rebuild::Rebuild), a repair has no counterpart in Kafka. It therefore
//! checks nothing, and keeps the header and the records as Kafka reads them, except that it
//! renumbers the records.

use alloc::vec::Vec;

use bytes::Bytes;

use super::batch::ValidatedBatch;
use super::rebuild::{put_length, put_nullable, put_uvarint};
use super::record::{Source, headers};
use crate::codec::varint::zigzag64;
use crate::records::batch_options::seal;
use crate::records::header::{Header, LOG_OVERHEAD, at};
use crate::records::in_place::put;

/// Returns `batch` with a well-formed encoding of the records in `source`, or `None` if the codec
/// is not built in or the result would reach 2 GiB.
#[cold]
#[inline(never)]
pub(super) fn repair(batch: &ValidatedBatch, mut source: Source<'_>) -> Option<ValidatedBatch> {
    let Header { records_count, base_timestamp, .. } = Header::read(&batch.header);

    // Kafka lets a timestamp wrap around. No delta can overflow a base of zero.
    let mut scan = source.clone();
    let mut records = (0..records_count).map_while(|_| scan.next_lax().ok());
    let wraps = records.any(|fields| base_timestamp.checked_add(fields.timestamp_delta).is_none());
    let shift = if wraps { base_timestamp } else { 0 };

    let mut plain = Vec::new();
    for offset_delta in 0..records_count {
        let fields = source.next_lax().ok()?;
        // The first byte holds the record's attributes, which are unused.
        let mut record = Vec::from([0]);
        put_uvarint(zigzag64(fields.timestamp_delta.wrapping_add(shift)), &mut record);
        put_uvarint(zigzag64(offset_delta.into()), &mut record);
        put_nullable(fields.key, &mut record);
        put_nullable(fields.value, &mut record);
        put_length(fields.headers_count, &mut record);
        for (key, value) in headers(&fields) {
            put_nullable(Some(key), &mut record);
            put_nullable(value, &mut record);
        }
        put_nullable(Some(&record), &mut plain);
    }

    let mut bytes = [&batch.header[..], &batch.compression().compress(&plain, None).ok()?].concat();
    let length = i32::try_from(bytes.len() - LOG_OVERHEAD).ok()?;
    put(&mut bytes, at::BATCH_LENGTH, length.to_be_bytes());
    put(&mut bytes, at::BASE_TIMESTAMP, (base_timestamp - shift).to_be_bytes());
    seal(&mut bytes);
    let header = *bytes.first_chunk()?;
    Some(ValidatedBatch { header, records: Bytes::from(bytes).slice(at::RECORDS..), rebuilt: true })
}
