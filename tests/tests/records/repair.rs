//! Tests that the strict readers can read every batch that validation accepts.
#![allow(clippy::indexing_slicing, clippy::unwrap_used, reason = "tests fail by panicking")]

use kafka_wire::records::{
    BatchOptions, Compression, Decompressor, RecordBatchBuilder, RecordHeader, RecordsOptions,
    TimestampType, ValidatedBatch, ValidationError, ValidationErrorKind, ValidationOptions,
};
use kafka_wire::{ErrorCode, Records};
use serde_json::{Value, json};

use crate::batch_bytes::batch;
use crate::batch_checksum::set_checksum;
use crate::batch_json::batches_json;
use crate::seeded::Random;

const CODECS: [Compression; 4] =
    [Compression::GZIP, Compression::SNAPPY, Compression::LZ4, Compression::ZSTD];

/// Encodes `count` records, each with a key, `value` and a header.
fn plain_records(count: i32, value: &[u8]) -> Vec<u8> {
    let mut builder = RecordBatchBuilder::new(BatchOptions::new()).unwrap();
    for index in 0..count {
        let headers = [RecordHeader { key: b"name", value: None }];
        builder
            .append(index.into(), Some(&index.to_be_bytes()), Some(value), &headers[..])
            .unwrap();
    }
    builder.build().unwrap().split_off(61)
}

/// Builds a batch with a valid header around `payload`.
fn produced(codec: Compression, count: i32, payload: &[u8]) -> Vec<u8> {
    let mut bytes = batch(codec, count, payload);
    bytes[23..27].copy_from_slice(&(count - 1).to_be_bytes());
    bytes[35..43].copy_from_slice(&i64::from(count - 1).to_be_bytes());
    set_checksum(&mut bytes);
    bytes
}

fn validate(options: ValidationOptions, bytes: &[u8]) -> Result<ValidatedBatch, ValidationError> {
    options.validate(&Records::from(bytes.to_vec()), 13, 0, &mut Decompressor::default())
}

fn read(bytes: &[u8]) -> Option<Value> {
    Some(batches_json(bytes).ok()?[0]["records"].take())
}

fn corrupt(bytes: &mut Vec<u8>, random: &mut Random) {
    let at = random.below(bytes.len());
    match random.below(5) {
        0 => bytes[at % 12] ^= 1 << random.below(8),
        1 => bytes[at] ^= 1 << random.below(8),
        2 => bytes.truncate(bytes.len() - 1 - random.below(8)),
        3 => bytes.extend_from_within(..=random.below(12)),
        _ => bytes.extend(&random.next().to_be_bytes()[random.below(8)..]),
    }
}

#[test]
fn accepted_batch_is_readable_and_is_repaired_only_if_necessary() {
    let mut random = Random(1);
    for codec in CODECS {
        let mut repaired = 0;
        for _ in 0..500 {
            let count = random.pick(&[1, 2, 5]);
            let mut plain = plain_records(count, &b"a value, a value"[random.below(16)..]);
            let original = read(&produced(Compression::NONE, count, &plain));
            let in_records = random.one_in(3);
            if in_records {
                corrupt(&mut plain, &mut random);
            }
            let mut payload = codec.compress(&plain, None).unwrap();
            if !in_records {
                corrupt(&mut payload, &mut random);
            }

            let bytes = produced(codec, count, &payload);
            let Ok(accepted) = validate(ValidationOptions::new(), &bytes) else { continue };
            let context = format!("{codec}: {}", hex::encode(&bytes));
            let stored = read(&accepted.to_bytes());
            assert!(stored.is_some(), "{context}");
            assert_eq!(accepted.is_rebuilt(), read(&bytes).is_none(), "{context}");
            assert_eq!(accepted.compression(), codec);
            if !accepted.is_rebuilt() {
                assert_eq!(accepted.records(), &payload, "{context}");
            } else if codec == Compression::GZIP && !in_records {
                // gzip's checksum shows that the corruption has missed the records.
                assert_eq!(stored, original, "{context}");
            }
            repaired += usize::from(accepted.is_rebuilt());
        }
        assert!(repaired > 0, "{codec}");
    }
}

#[test]
fn malformed_record_is_stored_as_kafka_reads_it() {
    // The key length is -2, and the value length is 1 with more than 32 bits.
    let record = [22, 0, 0, 0, 3, 0x82, 0x80, 0x80, 0x80, 0x70, 0xab, 0];
    for codec in CODECS.into_iter().chain([Compression::NONE]) {
        let bytes = produced(codec, 1, &codec.compress(&record, None).unwrap());
        let stored = validate(ValidationOptions::new(), &bytes).unwrap().to_bytes();
        let expected = json!([{ "offset": 0, "timestamp": 0, "key": null, "value": "ab" }]);
        assert_eq!(read(&stored), Some(expected), "{codec}");
    }
}

#[test]
fn irregular_offset_deltas_are_renumbered() {
    let with_deltas = |codec: Compression, base_offset: i64, deltas: [i8; 3]| {
        let record = |(value, delta): (u8, i8)| {
            [14, 0, 0, ((delta << 1) ^ (delta >> 7)).cast_unsigned(), 1, 2, value, 0]
        };
        let plain: Vec<u8> = (0..).zip(deltas).flat_map(record).collect();
        let mut bytes = produced(codec, 3, &codec.compress(&plain, None).unwrap());
        bytes[..8].copy_from_slice(&base_offset.to_be_bytes());
        validate(ValidationOptions::new(), &bytes)
    };
    // Kafka accepts a compressed batch only if base offset plus delta counts from 0.
    for (codec, base_offset, deltas) in [
        (Compression::NONE, 0, [0, 0, 0]),
        (Compression::NONE, 0, [0, 1, 50]),
        (Compression::NONE, 0, [2, 1, 0]),
        (Compression::NONE, 1, [-1, 1, 2]),
        (Compression::NONE, 5, [-5, -4, -3]),
        (Compression::GZIP, 5, [-5, -4, -3]),
    ] {
        let mut batch = with_deltas(codec, base_offset, deltas).unwrap();
        assert_eq!(batch.set_base_offset(10), 13);
        let mut regular = with_deltas(codec, 0, [0, 1, 2]).unwrap();
        regular.set_base_offset(10);
        assert_eq!(read(&batch.to_bytes()).unwrap(), read(&regular.to_bytes()).unwrap());
        assert!(batch.is_rebuilt() && !regular.is_rebuilt(), "{deltas:?}");
    }

    assert!(!with_deltas(Compression::NONE, 5, [0, 1, 2]).unwrap().is_rebuilt());
    let error = with_deltas(Compression::GZIP, 0, [0, 1, 1]).unwrap_err();
    assert_eq!(error.kind(), ValidationErrorKind::OffsetGap { index: 2, offset: 1 });
}

#[test]
fn overflowing_timestamp_is_stored_as_kafka_reads_it() {
    // The second record's timestamp delta is 1.
    let mut bytes = produced(Compression::NONE, 2, &plain_records(2, b""));
    bytes[27..35].copy_from_slice(&i64::MAX.to_be_bytes());
    set_checksum(&mut bytes);
    let records = read(&validate(ValidationOptions::new(), &bytes).unwrap().to_bytes()).unwrap();
    assert_eq!([&records[0]["timestamp"], &records[1]["timestamp"]], [i64::MAX, i64::MIN]);

    let topic = ValidationOptions::new().with_timestamp_type(TimestampType::LogAppendTime);
    let accepted = validate(topic, &bytes).unwrap();
    assert!(!accepted.is_rebuilt() && read(&accepted.to_bytes()).is_some());
}

#[test]
fn size_limit_applies_to_the_repaired_batch() {
    // A raw snappy block lacks the stream header, which the repair adds. The key length is -2.
    let bytes = produced(Compression::SNAPPY, 1, &[7, 6 << 2, 12, 0, 0, 0, 3, 1, 0]);
    let size = validate(ValidationOptions::new(), &bytes).unwrap().size();
    assert!(size > bytes.len());

    let within = |limit| validate(ValidationOptions::new().with_max_batch_size(limit), &bytes);
    assert_eq!(within(size).unwrap().size(), size);
    assert_eq!(within(size - 1).unwrap_err().code(), ErrorCode::MESSAGE_TOO_LARGE);
}

#[test]
fn record_of_exactly_the_max_size_is_not_repaired() {
    let plain = plain_records(1, b"value");
    let bytes = produced(Compression::LZ4, 1, &Compression::LZ4.compress(&plain, None).unwrap());
    let options = ValidationOptions::new().with_max_record_size(plain.len() - 1);
    assert_eq!(validate(options, &bytes).unwrap().to_bytes(), bytes);
}

#[test]
fn decompression_limit_applies_to_corrupt_data_that_kafka_tolerates() {
    let plain = plain_records(1, &[0; 5000]);
    for codec in CODECS {
        let mut payload = codec.compress(&plain, None).unwrap();
        match codec {
            // A reserved flag.
            Compression::GZIP => payload[3] |= 0x80,
            _ => payload.extend_from_within(..3),
        }
        let records = Records::from(produced(codec, 1, &payload));
        let with_limit = |limit| {
            let mut decompressor = Decompressor::new(RecordsOptions::new().with_batch_limit(limit));
            let validated = ValidationOptions::new().validate(&records, 13, 0, &mut decompressor);
            validated.map(drop).map_err(|error| error.kind())
        };
        assert_eq!(with_limit(plain.len()), Ok(()), "{codec}");
        let limit = plain.len() - 1;
        let too_large = ValidationErrorKind::DecompressedTooLarge { limit };
        assert_eq!(with_limit(limit), Err(too_large), "{codec}");
    }
}
