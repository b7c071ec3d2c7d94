//! Tests the fast paths that write and read a record, at each size where a varint gets longer.
#![allow(clippy::indexing_slicing, reason = "tests fail by panicking")]

use kafka_wire::records::{
    BatchOptions, Compression, Decompressor, Record, RecordBatch, RecordBatchBuilder,
};

use crate::batch_bytes::batch;
use crate::batch_checksum::set_checksum;

const BATCH_HEADER: usize = 61;
const BASE_OFFSET: i64 = 1000;
const BASE_TIMESTAMP: i64 = 1_700_000_000_000;
const OPTIONS: BatchOptions = BatchOptions::new().with_base_offset(BASE_OFFSET);

/// The numbers on both sides of each step in the size of a varint, up to four bytes.
const STEPS: [i64; 6] = [63, 64, 8191, 8192, (1 << 20) - 1, 1 << 20];

fn record<'a>(
    offset_delta: i64,
    timestamp_delta: i64,
    key: Option<&'a [u8]>,
    value: Option<&'a [u8]>,
) -> Record<'a> {
    let offset = BASE_OFFSET + offset_delta;
    let timestamp = BASE_TIMESTAMP + timestamp_delta;
    Record { offset, timestamp, key, value, ..Record::default() }
}

fn varint(value: i64) -> Vec<u8> {
    let mut rest = ((value << 1) ^ (value >> 63)).cast_unsigned();
    let mut bytes = Vec::new();
    while rest >= 0x80 {
        bytes.push(rest.to_le_bytes()[0] | 0x80);
        rest >>= 7;
    }
    bytes.push(rest.to_le_bytes()[0]);
    bytes
}

fn prefixed(bytes: Option<&[u8]>) -> Vec<u8> {
    let length = bytes.map_or(-1, |bytes| bytes.len().try_into().expect("a length"));
    [&varint(length), bytes.unwrap_or_default()].concat()
}

/// Encodes a record without headers, as Kafka's protocol guide describes it.
fn encoded(record: &Record<'_>) -> Vec<u8> {
    let fields = [
        vec![0],
        varint(record.timestamp - BASE_TIMESTAMP),
        varint(record.offset - BASE_OFFSET),
        prefixed(record.key),
        prefixed(record.value),
        vec![0],
    ];
    prefixed(Some(&fields.concat()))
}

/// Builds a batch of a first record and `others` in `buf`, checks its bytes, and reads it back.
#[track_caller]
fn check_in(buf: Vec<u8>, others: &[Record<'_>]) {
    let records = [&[record(0, 0, None, None)], others].concat();
    let start = buf.len();
    let mut builder = RecordBatchBuilder::with_buffer(OPTIONS, buf).expect("options");
    for record in &records {
        builder.append_record(record).expect("a valid record");
    }
    let built = builder.build().expect("a batch");
    let expected: Vec<_> = records.iter().map(encoded).collect();
    assert!(built[start + BATCH_HEADER..] == expected.concat(), "{others:?}");

    let batch = RecordBatch::from_slice(&built[start..]).expect("a batch");
    assert_eq!(Some(batch.last_offset()), records.last().map(|record| record.offset));
    assert_eq!(Some(batch.max_timestamp()), records.iter().map(|record| record.timestamp).max());
    let mut decompressor = Decompressor::default();
    let read = batch.records(&mut decompressor).expect("records");
    assert_eq!(read.iter().collect::<Result<Vec<_>, _>>().expect("records"), records);
}

/// Checks `record` in a buffer that has enough spare space for the fast path.
#[track_caller]
fn check(record: Record<'_>) {
    // The builder doubles the length of the buffer that it is given.
    check_in(vec![0; encoded(&record).len() + 100], &[record]);
}

#[test]
fn deltas_of_every_size_round_trip() {
    let long = [7; 8192];
    let timestamps = STEPS.into_iter().flat_map(|delta| [delta, -delta - 1]);
    for timestamp in timestamps.chain([0, -BASE_TIMESTAMP - 1, i64::MAX - BASE_TIMESTAMP]) {
        for offset in STEPS.into_iter().chain([1, i32::MAX.into()]) {
            for key in [None, Some(&long[..0]), Some(&long[..64]), Some(&long[..])] {
                check(record(offset, timestamp, key, Some(b"value")));
            }
        }
    }
}

#[test]
fn keys_and_values_of_every_size_round_trip() {
    let bytes: Vec<u8> = (1..=u8::MAX).cycle().take(1 << 20).collect();
    // A record is a few bytes longer than its key or value, so its length reaches each step first.
    let near = |step: usize| step - 12..=step;
    for length in (0..=64).chain(near(8192)).chain(near(1 << 20)) {
        let bytes = Some(&bytes[..length]);
        check(record(1, 1, None, bytes));
        check(record(1, 1, bytes, Some(b"")));
        check(record(1, 1, bytes, None));
    }
}

#[test]
fn records_encode_the_same_at_any_buffer_capacity() {
    for key in [None, Some(&[0xff; 20][..])] {
        let records = [record(1, 1, key, Some(&[0xff; 30])), record(2, 2, None, Some(b""))];
        for spare in 0..100 {
            check_in(Vec::with_capacity(BATCH_HEADER + spare), &records);
        }
    }
}

#[test]
fn failed_append_record_leaves_the_batch_unchanged() {
    let valid = record(5, 0, None, Some(b"value"));
    let mut builder = RecordBatchBuilder::new(OPTIONS).expect("options");
    builder.append_record(&Record { timestamp: -1, ..valid }).expect("a valid record");
    let before = builder.clone().build().expect("a batch");

    for (offset, timestamp, error) in [
        (BASE_OFFSET + 5, 0, "is not greater than the previous one"),
        (BASE_OFFSET - 1, 0, "is out of range"),
        (BASE_OFFSET + (1 << 32) + 6, 0, "is out of range"),
        (i64::MIN, 0, "is out of range"),
        (BASE_OFFSET + 6, -2, "negative timestamp"),
        (BASE_OFFSET + 6, i64::MAX, "is too far from the base timestamp"),
    ] {
        let found = builder.append_record(&Record { offset, timestamp, ..valid });
        let found = found.expect_err(error).to_string();
        assert!(found.contains(error), "{found}");
        assert_eq!(builder.clone().build().expect("a batch"), before);
    }
}

#[test]
fn reads_varints_that_are_padded_with_zeros() {
    // A null key, a null value and a header count of 0, in two bytes each.
    let mut bytes = batch(Compression::NONE, 1, &[18, 0, 0, 0, 0x81, 0, 0x81, 0, 0x80, 0]);
    set_checksum(&mut bytes);
    let mut decompressor = Decompressor::default();
    let batch = RecordBatch::from_slice(&bytes).expect("a batch");
    let read = batch.records(&mut decompressor).expect("records");
    assert_eq!(read.iter().collect::<Result<Vec<_>, _>>().expect("records"), [Record::default()]);
}
