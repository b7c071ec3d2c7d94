//! Compares the CRC-32C of batches with its definition. CI runs this with and without the feature
//! `crc-fast`, so that both implementations agree.
#![allow(clippy::indexing_slicing, clippy::unwrap_used, reason = "tests fail by panicking")]

use kafka_wire::records::{
    BatchOptions, Decompressor, RecordBatch, RecordBatchBuilder, TimestampType, ValidationOptions,
};

/// Where the checksum is in a batch, and where the bytes start that it covers.
const CRC: usize = 17;
const COVERED: usize = 21;
const HEADER: usize = 61;

/// Adds bytes to the state of a CRC-32C, bit by bit (RFC 3720).
fn update(state: u32, bytes: &[u8]) -> u32 {
    bytes.iter().fold(state, |state, byte| {
        (0..8).fold(state ^ u32::from(*byte), |state, _| (state >> 1) ^ ((state & 1) * 0x82f6_3b78))
    })
}

fn batch(value: &[u8]) -> Vec<u8> {
    let mut builder = RecordBatchBuilder::new(BatchOptions::new()).unwrap();
    builder.append(1000, None, Some(value), &[]).unwrap();
    builder.build().unwrap()
}

fn noise(length: usize) -> Vec<u8> {
    (0_u32..)
        .map(|at| at.wrapping_mul(at).wrapping_mul(0x9e37_79b1).to_be_bytes()[0])
        .take(length)
        .collect()
}

/// The implementations switch between loops up to 1 KiB, and at 24 KiB.
#[test]
fn crc32c_is_correct_for_any_length_and_alignment() {
    assert_eq!(!update(!0, b"123456789"), 0xe306_9283);
    let whole = batch(&noise(50_000));
    let mut state = update(!0, &whole[COVERED..HEADER]);
    let mut memory = vec![0; whole.len() + 64];
    for length in HEADER..whole.len() {
        if length < 1200 || length % 4093 == 0 {
            for start in 0..64 {
                let bytes = &mut memory[start..start + length];
                bytes.copy_from_slice(&whole[..length]);
                bytes[8..12].copy_from_slice(&u32::try_from(length - 12).unwrap().to_be_bytes());
                bytes[CRC..COVERED].copy_from_slice(&(!state).to_be_bytes());
                let verified = RecordBatch::from_slice(bytes).and_then(|batch| batch.verify_crc());
                assert_eq!(verified, Ok(()), "{length} bytes at {start}");
                // The library leaves long batches to `crc32c` on some CPUs.
                #[cfg(feature = "crc-fast")]
                assert_eq!(crc_fast::crc32_iscsi(&bytes[COVERED..]), !state, "{length} at {start}");
            }
        }
        state = update(state, &whole[length..=length]);
    }
}

/// A broker's timestamp changes the header, which is then summed apart from the records.
#[test]
fn crc32c_is_correct_after_setting_log_append_time() {
    let options = ValidationOptions::new().with_timestamp_type(TimestampType::LogAppendTime);
    for length in (0..300).chain([1000, 5000, 30_000]) {
        let records = batch(&noise(length)).into();
        let stored = options.validate(&records, 9, 2000, &mut Decompressor::default());
        let stored = stored.unwrap().to_bytes();
        assert_eq!(
            stored[CRC..COVERED],
            (!update(!0, &stored[COVERED..])).to_be_bytes(),
            "{length}"
        );
    }
}
