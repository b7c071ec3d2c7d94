//! Tests a partition's producer validation, last stable offset and aborted transactions.

use std::assert_matches;

use kafka_coordinator::Producer;
use kafka_coordinator::transactions::Checked::Next;
use kafka_coordinator::transactions::Protocol::{V1, V2};
use kafka_coordinator::transactions::{
    Aborted, Checked, Marker, PartitionProducers, Protocol, Verification,
};
use kafka_wire::ErrorCode as E;
use kafka_wire::messages::producer_snapshot::{ProducerEntry, ProducerSnapshot};

use super::support::{ARRIVAL, START, batch, bumped};

const A: Producer = Producer { id: 1, epoch: 3 };
const B: Producer = Producer { id: 2, epoch: 0 };
const OUT_OF_ORDER: Result<Checked, E> = Err(E::OUT_OF_ORDER_SEQUENCE_NUMBER);

struct Partition {
    producers: PartitionProducers,
    end: i64,
}

impl Partition {
    fn new(limit: usize) -> Self {
        Self { producers: PartitionProducers::new(limit), end: 0 }
    }

    /// With a protocol, the batch is transactional and the coordinator agrees to it.
    fn send(
        &mut self,
        by: Producer,
        sequence: i32,
        protocol: Option<Protocol>,
    ) -> Result<Checked, E> {
        let batch = batch(by, sequence, protocol.is_some());
        let verification = self.producers.verification(&batch, protocol.unwrap_or(V1), START)?;
        let appended = self.producers.append(&batch, self.end, verification, ARRIVAL)?;
        self.end += i64::from(appended == Next);
        Ok(appended)
    }

    /// Starts a verification. Without an `append`, that is a batch that the coordinator refuses.
    fn start_verification(
        &mut self,
        by: Producer,
        sequence: i32,
        protocol: Protocol,
    ) -> Option<Verification> {
        self.producers.verification(&batch(by, sequence, true), protocol, START).unwrap()
    }

    fn mark(&mut self, marker: Marker) -> Result<(), E> {
        self.producers.append_marker(&marker, self.end, START)?;
        self.end += 1;
        Ok(())
    }

    fn aborted(&self, from: i64, to: i64) -> Vec<(i64, i64)> {
        let aborted = self.producers.aborted(from..to);
        aborted.iter().map(|aborted| (aborted.producer_id, aborted.first_offset)).collect()
    }
}

fn repeated(base_offset: i64) -> Checked {
    Checked::Repeated {
        base_offset,
        max_timestamp: START,
        is_durable: true,
        needs_comparison: false,
    }
}

fn marker(of: Producer, committed: bool) -> Marker {
    Marker {
        producer_id: of.id,
        producer_epoch: of.epoch,
        committed,
        coordinator_epoch: 5,
        protocol: V1,
    }
}

#[test]
fn enforces_sequence_order_and_deduplicates_the_last_five_batches() {
    let mut p = Partition::new(10);
    for sequence in [i32::MAX, 0, 1, 2, 3, 4] {
        assert_eq!(p.send(A, sequence, None), Ok(Next));
    }
    p.producers.set_log_start(6);
    assert_eq!(p.send(A, 0, None), Ok(repeated(1)));
    assert_eq!(p.send(A, i32::MAX, None), OUT_OF_ORDER);
    assert_eq!(p.send(A, 6, None), OUT_OF_ORDER);
    assert_eq!(p.send(bumped(A, 1), 5, None), OUT_OF_ORDER);
    assert_eq!(p.send(bumped(A, 1), 0, None), Ok(Next));
    assert_eq!(p.send(A, 5, None), Err(E::INVALID_PRODUCER_EPOCH));
}

#[test]
fn rejects_the_sequence_numbers_of_a_transaction_as_soon_as_its_marker_is_in_flight() {
    let mut p = Partition::new(10);
    p.send(A, 0, Some(V1)).unwrap();
    assert_eq!(p.send(A, 0, Some(V1)), Ok(repeated(0)));

    p.producers.check_marker(&marker(A, false), 1, START).unwrap();
    assert_eq!(p.send(A, 0, Some(V1)), Err(E::UNKNOWN_PRODUCER_ID));
    p.producers.roll_back(START);
    assert_eq!(p.send(A, 0, Some(V1)), Ok(repeated(0)));

    p.mark(marker(A, false)).unwrap();
    assert_eq!(p.send(A, 1, Some(V1)), Ok(Next));
    assert_eq!(p.send(A, 0, Some(V1)), Err(E::UNKNOWN_PRODUCER_ID));
    assert_eq!(p.send(A, 1, Some(V1)), Ok(repeated(2)));
}

#[test]
fn opening_a_transaction_needs_verification_since_the_last_marker() {
    let mut p = Partition::new(10);
    let late = batch(A, 0, true);
    assert_eq!(p.producers.append(&late, 0, None, ARRIVAL), Err(E::INVALID_TXN_STATE));
    let of_other = p.start_verification(B, 0, V1);
    assert_eq!(p.producers.append(&late, 0, of_other, ARRIVAL), Err(E::INVALID_TXN_STATE));
    let verification = p.start_verification(A, 0, V1);
    p.mark(marker(A, false)).unwrap();
    assert_eq!(p.producers.append(&late, 1, verification, ARRIVAL), Err(E::INVALID_TXN_STATE));

    assert_eq!(p.send(A, 0, Some(V1)), Ok(Next));
    assert_eq!(p.start_verification(A, 1, V1), None);
    assert_eq!(p.send(A, 1, None), Err(E::INVALID_TXN_STATE));
}

#[test]
fn batch_cannot_overtake_a_lower_sequence_awaiting_verification() {
    let mut p = Partition::new(10);
    for (by, sequence) in [(A, 5), (A, 3), (A, 4), (bumped(A, -1), 0)] {
        p.start_verification(by, sequence, V1);
    }
    assert_eq!(p.send(A, 4, Some(V1)), OUT_OF_ORDER);
    assert_eq!(p.send(A, 4, None), OUT_OF_ORDER);
    // A batch outside a transaction leaves the lowest sequence number in force.
    assert_eq!(p.send(A, 3, None), Ok(Next));
    assert_eq!(p.send(A, 4, Some(V1)), OUT_OF_ORDER);
    p.mark(marker(A, false)).unwrap();
    assert_eq!(p.send(A, 4, Some(V1)), Ok(Next));
    assert_eq!(p.send(A, 5, Some(V1)), Ok(Next));

    p.start_verification(B, 0, V1);
    assert_eq!(p.send(bumped(B, 1), 7, Some(V1)), Ok(Next));
}

#[test]
fn producer_first_seen_in_txn_protocol_v2_must_start_at_sequence_0() {
    let mut p = Partition::new(10);
    assert_eq!(p.send(A, 7, Some(V2)), OUT_OF_ORDER);
    assert_eq!(p.send(A, 7, Some(V1)), OUT_OF_ORDER);
    assert_eq!(p.send(A, 7, None), OUT_OF_ORDER);
    p.start_verification(B, 7, V1);
    assert_eq!(p.send(B, 7, Some(V2)), Ok(Next));
}

#[test]
fn txn_protocol_v2_verification_survives_the_previous_end_marker() {
    let mut p = Partition::new(10);
    let next = bumped(A, 1);
    p.send(A, 0, Some(V2)).unwrap();
    let verification = p.start_verification(next, 0, V2);
    p.mark(Marker { protocol: V2, ..marker(next, true) }).unwrap();
    assert_eq!(p.producers.append(&batch(next, 0, true), 2, verification, ARRIVAL), Ok(Next));
}

#[test]
fn pending_verifications_are_evicted_at_the_limit_and_expire() {
    let mut p = Partition::new(2);
    let oldest = p.start_verification(A, 0, V1);
    for id in [10, 11, B.id] {
        p.start_verification(Producer { id, epoch: 0 }, 0, V1);
    }
    assert_eq!((p.producers.len(), p.producers.describe()), (2, vec![]));
    assert_eq!(
        p.producers.append(&batch(A, 0, true), 0, oldest, ARRIVAL),
        Err(E::INVALID_TXN_STATE)
    );
    p.producers.expire(START - 1);
    assert_eq!(p.send(B, 1, Some(V1)), OUT_OF_ORDER);
    p.producers.expire(START);
    assert!(p.producers.is_empty());
    assert_eq!(p.send(B, 1, Some(V1)), Ok(Next));
    assert_eq!(Partition::new(0).send(A, 0, Some(V1)), Ok(Next));
}

#[test]
fn marker_fences_older_producer_and_coordinator_epochs() {
    let mut p = Partition::new(10);
    let next = bumped(A, 1);
    let commit = Marker { protocol: V2, ..marker(next, true) };
    p.send(A, 0, Some(V2)).unwrap();
    p.mark(commit).unwrap();
    assert_eq!(p.mark(commit), Ok(()));
    assert_eq!(p.send(A, 1, Some(V2)), Err(E::INVALID_PRODUCER_EPOCH));
    assert_eq!(p.mark(marker(A, true)), Err(E::INVALID_PRODUCER_EPOCH));
    assert_eq!(
        p.mark(Marker { coordinator_epoch: 4, ..commit }),
        Err(E::TRANSACTION_COORDINATOR_FENCED)
    );
    p.send(next, 0, Some(V2)).unwrap();
    assert_eq!(p.mark(commit), Err(E::INVALID_PRODUCER_EPOCH));

    let state = &p.producers.describe()[0];
    assert_eq!((state.producer_epoch, state.last_sequence, state.last_timestamp), (4, 0, START));
    assert_eq!((state.coordinator_epoch, state.current_txn_start_offset), (5, 3));
}

#[test]
fn last_stable_offset_advances_once_the_marker_is_replicated() {
    let mut p = Partition::new(10);
    p.send(A, 0, Some(V1)).unwrap();
    p.send(B, 0, Some(V1)).unwrap();
    p.mark(marker(A, true)).unwrap();
    p.mark(marker(B, false)).unwrap();
    p.send(A, 1, Some(V1)).unwrap();
    p.send(A, 2, Some(V1)).unwrap();
    assert_eq!(
        [0, 1, 2, 3, 4, 5, 6].map(|end| p.producers.last_stable_offset(end)),
        [0, 0, 0, 1, 4, 4, 4]
    );
    assert_eq!([p.aborted(0, 1), p.aborted(4, 6)], [[], []]);
    assert_eq!([p.aborted(0, 2), p.aborted(3, 4)], [[(B.id, 1)], [(B.id, 1)]]);
    p.producers.set_log_start(5);
    assert_eq!((p.producers.last_stable_offset(6), p.aborted(0, 6)), (5, vec![]));
}

#[test]
fn only_producers_without_an_open_transaction_are_evicted() {
    let mut p = Partition::new(2);
    p.send(A, 0, Some(V1)).unwrap();
    for id in 10..15 {
        p.send(Producer { id, epoch: 0 }, 0, None).unwrap();
    }
    let ids = |p: &Partition| {
        p.producers.describe().iter().map(|state| state.producer_id).collect::<Vec<_>>()
    };
    p.producers.expire(START - 1);
    assert_eq!(ids(&p), [A.id, 13, 14]);
    p.producers.expire(START);
    assert_eq!(ids(&p), [A.id]);
}

#[test]
fn rolled_back_batches_can_be_retried_in_order() {
    let mut producers = PartitionProducers::new(10);
    let [first, second] = [0, 1].map(|sequence| batch(A, sequence, false));
    assert_eq!(producers.check(&first, 0, None, ARRIVAL), Ok(Next));
    assert_eq!(producers.check(&second, 1, None, ARRIVAL), Ok(Next));
    producers.roll_back(START);

    // The partition does not know the producer, and yet the second batch cannot overtake the first.
    assert_eq!(producers.check(&second, 0, None, ARRIVAL), Err(E::NOT_LEADER_OR_FOLLOWER));
    assert_eq!(producers.check(&second, 0, None, ARRIVAL), Err(E::OUT_OF_ORDER_SEQUENCE_NUMBER));
    assert_eq!(producers.check(&first, 0, None, ARRIVAL), Ok(Next));
    assert_eq!(producers.check(&second, 1, None, ARRIVAL), Ok(Next));
}

#[test]
fn duplicate_batch_reports_whether_the_original_is_durable() {
    let mut producers = PartitionProducers::new(10);
    let batches = [0, 1].map(|sequence| batch(A, sequence, false));
    for (offset, batch) in (40..).zip(&batches) {
        producers.check(batch, offset, None, ARRIVAL).unwrap();
    }
    producers.commit(41);

    for (batch, base_offset, is_durable) in [(&batches[0], 40, true), (&batches[1], 41, false)] {
        let max_timestamp = batch.max_timestamp();
        let repeated =
            Checked::Repeated { base_offset, max_timestamp, is_durable, needs_comparison: false };
        assert_eq!(producers.check(batch, 42, None, ARRIVAL), Ok(repeated));
    }
}

#[test]
fn a_marker_ends_its_transaction_only_when_it_is_durable() {
    let mut p = Partition::new(10);
    p.send(A, 0, Some(V1)).unwrap();
    p.producers.check_marker(&marker(A, false), 1, START).unwrap();
    assert_eq!(p.producers.last_stable_offset(1), 0);

    // A batch after the marker in flight would open the next transaction.
    assert_eq!(p.producers.check(&batch(A, 1, true), 2, None, ARRIVAL), Err(E::INVALID_TXN_STATE));
    p.producers.roll_back(START);
    assert_eq!((p.producers.last_stable_offset(1), p.aborted(0, 1)), (0, vec![]));

    p.mark(marker(A, false)).unwrap();
    assert_eq!((p.producers.last_stable_offset(2), p.aborted(0, 2)), (2, vec![(A.id, 0)]));
}

#[test]
fn a_snapshot_keeps_open_transactions_and_all_recent_batches() {
    let mut p = Partition::new(10);
    for sequence in [i32::MAX, 0, 1] {
        p.send(A, sequence, Some(V1)).unwrap();
    }
    p.send(B, 0, Some(V1)).unwrap();
    p.mark(marker(B, false)).unwrap();
    let aborted = Aborted { producer_id: B.id, first_offset: 3, marker_offset: 4 };
    assert_eq!(p.producers.take_aborted(5), [aborted]);

    let mut loaded = Partition { end: p.end, ..Partition::new(10) };
    loaded.producers.restore(&p.producers.snapshot());
    assert_eq!(loaded.producers.describe(), p.producers.describe());
    assert_eq!(loaded.producers.last_stable_offset(5), 0);
    // A snapshot has no checksums.
    assert_matches!(
        loaded.send(A, i32::MAX, Some(V1)),
        Ok(Checked::Repeated { base_offset: 0, needs_comparison: true, .. })
    );
    assert_eq!(loaded.send(B, 0, Some(V1)), Err(E::UNKNOWN_PRODUCER_ID));
    assert_eq!(loaded.send(A, 2, Some(V1)), Ok(Next));
}

/// Kafka stores a last offset of -1 for a producer without a batch in its current epoch.
#[test]
fn restored_producers_without_an_offset_are_evicted_and_expire() {
    let entries = (100..120).map(|producer_id| ProducerEntry {
        producer_id,
        last_sequence: -1,
        last_offset: -1,
        timestamp: START,
        current_txn_first_offset: -1,
        ..Default::default()
    });
    let snapshot = ProducerSnapshot { producer_entries: entries.collect(), ..Default::default() };
    let mut p = Partition::new(10);
    p.producers.restore(&snapshot);
    p.send(A, 0, None).unwrap();
    assert_eq!(p.producers.len(), 10);
    assert_eq!(p.send(A, 0, None), Ok(repeated(0)));

    p.producers.expire(START);
    assert!(p.producers.is_empty());
}
