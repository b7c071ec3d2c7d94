//! Tests the batches that are in flight behind a failed batch.

use kafka_coordinator::Producer;
use kafka_coordinator::transactions::{Arrival, PartitionProducers};
use kafka_wire::ErrorCode as E;

use super::support::{START, batch};

const A: Producer = Producer { id: 1, epoch: 3 };
const OK: E = E::NONE;
const HELD: E = E::NOT_LEADER_OR_FOLLOWER;
const GAP: E = E::OUT_OF_ORDER_SEQUENCE_NUMBER;
const ABANDONED: u16 = 1;
const LIVE: u16 = 2;

struct Partition {
    producers: PartitionProducers,
    end: i64,
}

impl Partition {
    /// A partition that has stored `A`'s batch `stored`, and then postponed its batch `failed`.
    fn new(stored: i32, failed: i32) -> Self {
        let mut partition = Self { producers: PartitionProducers::new(10), end: 0 };
        assert_eq!(partition.send(A, [stored]), [OK]);
        partition.producers.postpone(&batch(A, failed, false), START);
        partition
    }

    fn send<const N: usize>(&mut self, by: Producer, sequences: [i32; N]) -> [E; N] {
        self.send_as(by, 0, sequences)
    }

    fn send_on<const N: usize>(&mut self, connection: u16, sequences: [i32; N]) -> [E; N] {
        self.send_as(A, connection, sequences)
    }

    fn send_as<const N: usize>(&mut self, by: Producer, port: u16, sequences: [i32; N]) -> [E; N] {
        sequences.map(|sequence| {
            self.end += 1;
            let batch = batch(by, sequence, false);
            E::of(&self.producers.append(&batch, self.end, None, &Arrival::new(port)))
        })
    }
}

#[test]
fn later_batches_are_held_until_the_retry() {
    let mut partition = Partition::new(0, 1);
    assert_eq!(partition.send(A, [2, 3, 4, 5]), [HELD; 4]);
    assert_eq!(partition.send(A, [1, 2, 9, 3]), [OK, OK, GAP, OK]);
}

#[test]
fn batches_are_held_where_sequence_numbers_wrap() {
    let mut partition = Partition::new(i32::MAX - 1, i32::MAX);
    assert_eq!(partition.send(A, [0, 1, i32::MAX, 0, 1]), [HELD, HELD, OK, OK, OK]);
    let mut partition = Partition::new(i32::MAX - 1, 0);
    assert_eq!(partition.send(A, [i32::MAX, 0, 1]), [OK; 3]);
}

#[test]
fn retry_of_an_earlier_batch_does_not_release_the_later_ones() {
    let mut partition = Partition::new(0, 2);
    assert_eq!(partition.send(A, [1, 3, 2, 3]), [OK, HELD, OK, OK]);
}

#[test]
fn delayed_copy_of_the_failed_batch_does_not_release_the_later_ones() {
    let mut partition = Partition::new(0, 1);
    assert_eq!(partition.send_on(LIVE, [2]), [HELD]);
    assert_eq!(partition.send_on(ABANDONED, [1]), [OK]);
    assert_eq!(partition.send_on(LIVE, [3, 4, 5]), [HELD; 3]);
    assert_eq!(partition.send_on(LIVE, [1, 2, 3, 9]), [OK, OK, OK, GAP]);
}

#[test]
fn failure_of_delayed_copies_causes_no_gap_for_new_batches() {
    let mut partition = Partition { producers: PartitionProducers::new(10), end: 0 };
    assert_eq!(partition.send_on(LIVE, [0, 1, 2, 3, 4]), [OK; 5]);
    partition.producers.postpone(&batch(A, 0, false), START);
    assert_eq!(partition.send_on(ABANDONED, [1, 2, 3, 4]), [HELD; 4]);

    assert_eq!(partition.send_on(LIVE, [5, 6, 7, 8, 9]), [HELD; 5]);
    assert_eq!(partition.send_on(LIVE, [5, 6, 7, 8, 9]), [OK; 5]);
}

#[test]
fn failure_of_a_delayed_copy_causes_no_gap_behind_a_failed_batch() {
    let mut partition = Partition::new(0, 1);
    partition.producers.postpone(&batch(A, 0, false), START);
    assert_eq!(partition.send_on(LIVE, [2]), [HELD]);

    assert_eq!(partition.send_on(LIVE, [1, 2]), [HELD; 2]);
    assert_eq!(partition.send_on(LIVE, [1, 2]), [OK; 2]);
}

#[test]
fn later_batches_do_not_displace_a_stored_batch_that_awaits_its_retry() {
    let mut partition = Partition::new(0, 0);
    assert_eq!(partition.send(A, [1, 2, 3, 4]), [HELD; 4]);
    assert_eq!(partition.send(A, [0, 1]), [OK; 2]);
}

#[test]
fn producer_that_has_given_up_gets_the_real_result() {
    assert_eq!(Partition::new(0, 1).send(A, [2, 2, 3]), [HELD, GAP, GAP]);
    assert_eq!(Partition::new(0, 1).send(A, [3, 2, 3, 2, 3]), [HELD, HELD, HELD, GAP, GAP]);
    assert_eq!(Partition::new(0, 1).send(A, [2, 3, 4, 5, 6]), [HELD, HELD, HELD, HELD, GAP]);
    assert_eq!(Partition::new(0, 0).send(A, [1, 1, 2]), [HELD, OK, OK]);
    let results = Partition::new(0, 0).send(A, [1, 2, 3, 4, 5, 6]);
    assert_eq!(results, [HELD, HELD, HELD, HELD, HELD, GAP]);
}

#[test]
fn failure_holds_no_batch_of_another_producer_or_epoch() {
    let mut partition = Partition::new(0, 1);
    assert_eq!(partition.send(Producer { id: 2, ..A }, [0, 2, 1]), [OK, GAP, OK]);
    assert_eq!(partition.send(Producer { epoch: 4, ..A }, [2, 0, 1, 2]), [GAP, OK, OK, OK]);
    assert_eq!(partition.send(A, [2]), [E::INVALID_PRODUCER_EPOCH]);
}

#[test]
fn pending_retries_are_limited_and_expire() {
    let mut producers = PartitionProducers::new(10);
    for id in 0..100 {
        producers.postpone(&batch(Producer { id, epoch: 0 }, 0, false), START);
    }
    producers.expire(START - 1);
    // A new producer is tracked twice, because its first batch must not be overtaken either.
    assert_eq!(producers.len(), 20);
    producers.expire(START);
    assert!(producers.is_empty());
}
