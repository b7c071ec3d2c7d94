//! Tests the sequence numbers of idempotent producers.

use kafka_wire::ErrorCode;
use kafka_wire::records::{
    BatchOptions, Decompressor, ProducerSequences, RecordBatchBuilder, Sequence, ValidatedBatch,
    ValidationOptions,
};

/// A batch of two records.
fn batch(id: i64, epoch: i16, sequence: i32) -> ValidatedBatch {
    let options = BatchOptions::new().with_producer(id, epoch, sequence);
    let mut builder = RecordBatchBuilder::new(options).unwrap();
    for _ in 0..2 {
        builder.append(1000, None, Some(b"value"), &[]).unwrap();
    }
    let records = builder.build().unwrap().into();
    ValidationOptions::new().validate(&records, 9, 0, &mut Decompressor::default()).unwrap()
}

#[test]
fn sequence_check_detects_duplicates_gaps_and_stale_epochs() {
    let mut producers = ProducerSequences::new(10);
    let mut check = |epoch, sequence, offset| producers.check(&batch(7, epoch, sequence), offset);
    let again = |base_offset| Ok(Sequence::Repeated { base_offset });
    for n in 0..6 {
        assert_eq!(check(0, 2 * n, 100 + i64::from(n)), Ok(Sequence::Next));
    }
    for n in 1..6 {
        assert_eq!(check(0, 2 * n, 200), again(100 + i64::from(n)));
    }
    // The sixth batch from the end is forgotten, so repeating it is a gap.
    let gap = Err(ErrorCode::OUT_OF_ORDER_SEQUENCE_NUMBER);
    assert_eq!(check(0, 0, 200), gap);
    assert_eq!(check(0, 14, 200), gap);
    assert_eq!(check(0, 11, 200), gap);
    // A new epoch starts at 0 and fences the previous one.
    assert_eq!(check(1, 12, 200), gap);
    assert_eq!(check(1, 0, 200), Ok(Sequence::Next));
    assert_eq!(check(0, 12, 300), Err(ErrorCode::INVALID_PRODUCER_EPOCH));
    assert_eq!(check(1, 0, 300), again(200));
    assert_eq!(check(1, 2, 300), Ok(Sequence::Next));
}

#[test]
fn sequence_wraps_to_0_after_i32_max() {
    let mut producers = ProducerSequences::new(10);
    // An unknown producer may start at any sequence number.
    assert_eq!(producers.check(&batch(7, 3, i32::MAX - 1), 0), Ok(Sequence::Next));
    assert_eq!(producers.check(&batch(7, 3, 0), 2), Ok(Sequence::Next));
    assert_eq!(producers.check(&batch(8, 3, i32::MAX), 4), Ok(Sequence::Next));
    assert_eq!(producers.check(&batch(8, 3, 1), 6), Ok(Sequence::Next));
}

#[test]
fn batches_without_a_producer_id_skip_sequence_checks() {
    let mut producers = ProducerSequences::new(10);
    for offset in 0..3 {
        assert_eq!(producers.check(&batch(-1, -1, -1), offset), Ok(Sequence::Next));
    }
    assert!(producers.is_empty());
}

#[test]
fn evicts_the_least_recently_active_producer() {
    let mut producers = ProducerSequences::new(3);
    for (offset, id) in [(0, 1), (2, 2), (4, 3)] {
        producers.check(&batch(id, 0, 0), offset).unwrap();
    }
    producers.check(&batch(1, 0, 2), 6).unwrap();
    producers.check(&batch(4, 0, 0), 8).unwrap();
    assert_eq!(producers.len(), 3);
    let gap = Err(ErrorCode::OUT_OF_ORDER_SEQUENCE_NUMBER);
    assert_eq!(producers.check(&batch(1, 0, 9), 10), gap);
    assert_eq!(producers.check(&batch(3, 0, 9), 10), gap);
    // Adding producer 2 again drops producer 3.
    assert_eq!(producers.check(&batch(2, 0, 9), 10), Ok(Sequence::Next));
    assert_eq!(producers.check(&batch(3, 0, 9), 12), Ok(Sequence::Next));
    assert_eq!(producers.len(), 3);

    producers.forget_before(10);
    assert_eq!(producers.len(), 2);
    producers.forget_before(13);
    assert!(producers.is_empty());
}

#[test]
fn producers_expire_by_time_unless_in_a_transaction() {
    let mut producers = ProducerSequences::new(2);
    for id in [1, 2] {
        producers.check(&batch(id, 0, 0), 2 * id).unwrap();
    }
    producers.forget_expired(1499, 500, |_| false);
    assert_eq!(producers.len(), 2);
    producers.forget_expired(1500, 500, |id| id == 2);
    assert_eq!(producers.check(&batch(2, 0, 0), 6), Ok(Sequence::Repeated { base_offset: 4 }));
    assert_eq!(producers.check(&batch(1, 0, 0), 6), Ok(Sequence::Next));
    // The expired entry is gone from the order too: producer 2 is the oldest.
    producers.check(&batch(3, 0, 0), 8).unwrap();
    assert_eq!(producers.check(&batch(1, 0, 0), 10), Ok(Sequence::Repeated { base_offset: 6 }));
    producers.forget_expired(i64::MAX, 500, |_| false);
    assert!(producers.is_empty());
}
