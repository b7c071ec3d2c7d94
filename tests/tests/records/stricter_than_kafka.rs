//! Tests what Kafka's classes read and this crate refuses; the README lists it. Kafka 4.4 reads all
//! of these batches, as `Batches read` of `tests/interop` shows.

use kafka_wire::records::{BatchOptions, Batches, Compression, Decompressor, RecordBatchBuilder};

use crate::batch_bytes::batch;
use crate::batch_checksum::set_checksum;
use crate::compressed_record::compressed;

/// A record of magic 2: its length, attributes, deltas of timestamp and offset, and the rest.
fn record(rest: &[u8]) -> Vec<u8> {
    let length = u8::try_from(rest.len() + 3).expect("small") << 1;
    [&[length, 0, 0, 0], rest].concat()
}

#[track_caller]
fn assert_rejected(mut bytes: Vec<u8>, error: &str) {
    set_checksum(&mut bytes);
    let mut decompressor = Decompressor::default();
    let mut read = || {
        for batch in Batches::new(&bytes).whole() {
            for record in batch?.records(&mut decompressor)? {
                record?;
            }
        }
        Ok::<_, kafka_wire::DecodeError>(())
    };
    let found = read().expect_err(&hex::encode(&bytes)).to_string();
    assert_eq!(found, error, "{}", hex::encode(&bytes));
}

#[test]
fn rejects_trailing_bytes_in_a_magic_0_or_1_message() {
    for (magic, end) in [(0, 31), (1, 39)] {
        let options = BatchOptions::new().with_magic(magic);
        let mut builder = RecordBatchBuilder::new(options).expect("options");
        builder.append(0, None, Some(b"value"), &[]).expect("a record");
        let mut bytes = builder.build().expect("a message");
        bytes.extend([1, 2, 3]);
        bytes[11] += 3;
        let error = format!("batches[0].records[0].length: 3 trailing bytes (offset {end})");
        assert_rejected(bytes, &error);
    }
}

#[test]
fn rejects_record_data_in_a_batch_whose_record_count_is_0() {
    let bytes = batch(Compression::NONE, 0, &record(&[1, 1, 0]));
    assert_rejected(bytes, "batches[0].records_count: 7 trailing bytes (offset 61)");
    let bytes = batch(Compression::GZIP, 0, b"not gzip data");
    assert_rejected(
        bytes,
        "batches[0].records: invalid gzip data: corrupt header, block or checksum (offset 61)",
    );
}

#[test]
fn rejects_corrupt_compressed_data_after_the_last_record() {
    let mut records = compressed(Compression::SNAPPY, 0, b"value");
    records.extend([0, 0, 0]);
    assert_rejected(
        batch(Compression::SNAPPY, 1, &records),
        "batches[0].records: invalid snappy data: truncated block length (offset 61)",
    );
    // Another member, which Java ignores unless more than 18 bytes follow, and whose flags lack
    // their field.
    let mut records = compressed(Compression::GZIP, 0, b"value");
    records.extend([0x1f, 0x8b, 8, 1 << 2]);
    records.extend([0xff; 30]);
    assert_rejected(
        batch(Compression::GZIP, 1, &records),
        "batches[0].records: invalid gzip data: truncated member (offset 61)",
    );
}

#[test]
fn rejects_a_record_key_length_below_minus_one() {
    // The length of a key is -2.
    let bytes = batch(Compression::NONE, 1, &record(&[3, 1, 0]));
    assert_rejected(
        bytes,
        "batches[0].records[0].key: negative length -2; only -1 (null) is allowed (offset 65)",
    );
}

#[test]
fn rejects_an_overflowing_varint() {
    // The length is -1, with more than 32 bits.
    let key = [0x81, 0x80, 0x80, 0x80, 0x70];
    let bytes = batch(Compression::NONE, 1, &record(&[&key[..], &[1, 0]].concat()));
    assert_rejected(
        bytes,
        "batches[0].records[0].key: varint is too long or too large (offset 65)",
    );
}
