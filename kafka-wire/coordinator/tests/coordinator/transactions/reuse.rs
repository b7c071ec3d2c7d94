//! Tests how new records under used sequence numbers are told from retries.

use kafka_coordinator::transactions::{Arrival, Checked, PartitionProducers, is_retry};
use kafka_wire::ErrorCode as E;
use kafka_wire::records::{
    BatchOptions, Decompressor, RecordBatchBuilder, RecordHeader, ValidatedBatch, ValidationOptions,
};

use super::support::START;

/// A log in which each batch has one record.
struct Partition {
    producers: PartitionProducers,
    batches: Vec<ValidatedBatch>,
    comparisons: usize,
}

impl Partition {
    fn new() -> Self {
        Self { producers: PartitionProducers::new(10), batches: Vec::new(), comparisons: 0 }
    }

    fn send(&mut self, mut batch: ValidatedBatch) -> Result<i64, E> {
        let offset = self.batches.len().try_into().unwrap();
        let mut arrival = Arrival::new(0);
        while let Checked::Repeated { base_offset, needs_comparison, .. } =
            self.producers.append(&batch, offset, None, &arrival)?
        {
            self.comparisons += usize::from(needs_comparison);
            let original = self.batches[usize::try_from(base_offset).unwrap()].to_bytes();
            if !needs_comparison || is_retry(&batch, base_offset, &original, Decompressor::default)
            {
                return Ok(base_offset);
            }
            arrival.differs_from(base_offset);
        }
        batch.set_base_offset(offset);
        self.batches.push(batch);
        Ok(offset)
    }
}

/// A batch with a timestamp `later` milliseconds after `START`.
fn batch(sequence: i32, later: i64, value: &str) -> ValidatedBatch {
    with_header(sequence, later, Some(value), "none")
}

fn with_header(sequence: i32, later: i64, value: Option<&str>, header: &str) -> ValidatedBatch {
    let options = BatchOptions::new().with_producer(7, 0, sequence);
    let mut builder = RecordBatchBuilder::new(options).unwrap();
    let headers = [RecordHeader::new("trace", Some(header.as_bytes()))];
    builder.append(START + later, None, value.map(str::as_bytes), &headers).unwrap();
    let records = builder.build().unwrap().into();
    ValidationOptions::new().validate(&records, 12, START, &mut Decompressor::default()).unwrap()
}

#[test]
fn new_records_are_stored_and_each_retry_gets_its_own_offset() {
    let mut partition = Partition::new();
    for (offset, value) in (0..).zip(["a", "b", "c"]) {
        assert_eq!(partition.send(batch(0, offset, value)), Ok(offset));
    }
    for (offset, value) in (0..).zip(["a", "b", "c"]) {
        assert_eq!(partition.send(batch(0, 9, value)), Ok(offset));
    }
    assert_eq!(partition.send(batch(1, 9, "d")), Ok(3));
    assert_eq!(partition.send(batch(0, 9, "e")), Err(E::UNKNOWN_PRODUCER_ID));
}

#[test]
fn identical_retry_needs_no_comparison() {
    let mut partition = Partition::new();
    assert_eq!([0, 0].map(|later| partition.send(batch(0, later, "a"))), [Ok(0), Ok(0)]);
    assert_eq!(partition.comparisons, 0);
}

#[test]
fn batch_is_rejected_if_its_originals_keep_changing() {
    let mut partition = Partition::new();
    let mut arrival = Arrival::new(0);
    let waiting = batch(0, 100, "waiting");
    let mut results = Vec::new();
    for offset in 0..7 {
        assert_eq!(partition.send(batch(0, offset, &offset.to_string())), Ok(offset));
        results.push(partition.producers.check(&waiting, offset + 1, None, &arrival).map(drop));
        arrival.differs_from(offset);
    }
    assert_eq!(results, [[Ok(()); 6].as_slice(), &[Err(E::UNKNOWN_PRODUCER_ID)]].concat());
}

#[test]
fn delayed_copy_is_not_stored_after_many_reuses_of_its_sequence_numbers() {
    let mut partition = Partition::new();
    // Comparisons can reorder the batches, so the timestamps are not sorted.
    let sent = [(4, "a"), (1, "b"), (0, "c"), (3, "d"), (2, "e"), (5, "f"), (6, "g")];
    for (offset, (later, value)) in (0..).zip(sent) {
        assert_eq!(partition.send(batch(0, later, value)), Ok(offset));
    }

    let copies = sent.map(|(later, value)| partition.send(batch(0, later, value)));
    let rejected = Err(E::UNKNOWN_PRODUCER_ID);
    assert_eq!(copies, [rejected, rejected, Ok(2), Ok(3), Ok(4), Ok(5), Ok(6)]);

    // Only a later timestamp shows that the records are new.
    assert_eq!(partition.send(batch(0, 6, "longer")), rejected);
    assert_eq!(partition.send(batch(0, 7, "longer")), Ok(7));
}

#[test]
fn any_batch_is_a_retry_of_a_deleted_original() {
    assert!(is_retry(&batch(0, 0, "a"), 0, &[], Decompressor::default));
}

#[test]
fn headers_distinguish_only_records_without_a_key_and_a_value() {
    for (value, offset) in [(Some("order"), 0), (Some(""), 1), (None, 1)] {
        let mut partition = Partition::new();
        assert_eq!(partition.send(with_header(0, 0, value, "first")), Ok(0));
        assert_eq!(partition.send(with_header(0, 5, value, "first")), Ok(0));
        assert_eq!(partition.send(with_header(0, 5, value, "second")), Ok(offset), "{value:?}");
    }
}
