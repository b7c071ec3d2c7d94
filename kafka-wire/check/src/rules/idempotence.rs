//! Producer ids, epochs and sequences (KIP-98).

use super::prelude::*;

rules!(
    /// Each idempotent producer gets a unique id, with epoch 0.
    #[api(INIT_PRODUCER_ID)]
    fn each_producer_gets_a_new_id(t: &Session) {
        let first = t.idempotent();
        let second = t.send(request!(INIT_PRODUCER_ID { transactional_id: NULL })).ok();
        second.at_least("producer_id", 0).is_not("producer_id", first.id).is("producer_epoch", 0);
    }

    /// A duplicate batch gets its original offset, and is stored once.
    #[api(PRODUCE)]
    fn retry_is_stored_once(t: &Session) {
        let (partition, producer) = started(t);
        let batch = producer.batch(3, 2);
        t.append(&partition, batch.clone());
        t.append(&partition, batch).is("base_offset", 3);
        t.ends_at(&partition, 5);
    }

    /// A duplicate of any of the last five batches is detected.
    #[api(PRODUCE)]
    fn five_batches_are_remembered(t: &Session) {
        let (partition, producer) = started(t);
        let batches = [3, 4, 5, 6, 7].map(|sequence| (sequence, producer.batch(sequence, 1)));
        for (offset, batch) in batches.iter().chain(&batches) {
            t.append(&partition, batch.clone()).is("base_offset", offset);
        }
    }

    /// A duplicate batch that is older than the last five is not stored again.
    #[api(PRODUCE)]
    fn forgotten_batch_is_not_stored_again(t: &Session) {
        let (partition, producer) = started(t);
        for sequence in 3..8 {
            t.append(&partition, producer.batch(sequence, 1));
        }

        let choices = [E::OUT_OF_ORDER_SEQUENCE_NUMBER, E::DUPLICATE_SEQUENCE_NUMBER, E::NONE];
        t.produced(partition.produce(producer.batch(0, 3))).error_in(&choices);
        t.ends_at(&partition, 8);
    }

    /// A duplicate batch is detected even after its records were deleted (KIP-360).
    #[api(PRODUCE)]
    fn deleted_batch_is_remembered(t: &Session) {
        let (partition, producer) = started(t);
        t.append(&partition, producer.batch(3, 2));
        t.result(partition.delete_records(4)).ok();
        t.append(&partition, producer.batch(0, 3)).is("base_offset", 0);
    }

    /// A batch that skips a sequence number gets OUT_OF_ORDER_SEQUENCE_NUMBER, and does not change
    /// the expected sequence.
    #[api(PRODUCE)]
    fn gap_is_refused(t: &Session) {
        let (partition, producer) = started(t);
        t.produced(partition.produce(producer.batch(4, 1))).error(E::OUT_OF_ORDER_SEQUENCE_NUMBER);
        t.append(&partition, producer.batch(3, 1)).is("base_offset", 3);
    }

    /// A batch whose sequence numbers partly overlap the previous batch gets
    /// OUT_OF_ORDER_SEQUENCE_NUMBER.
    #[api(PRODUCE)]
    fn overlap_is_refused(t: &Session) {
        let (partition, producer) = started(t);
        t.produced(partition.produce(producer.batch(2, 3))).error(E::OUT_OF_ORDER_SEQUENCE_NUMBER);
    }

    /// A batch with a producer id and a negative sequence number is rejected.
    #[api(PRODUCE)]
    fn negative_sequence_is_refused(t: &Session) {
        let batch = patched(t.idempotent().batch(0, 1), BASE_SEQUENCE, &(-1_i32).to_be_bytes());
        t.produced(t.partition().produce(batch)).any_error();
    }

    /// A non-empty partition accepts any sequence number from an unknown producer, because the
    /// producer's state may have expired (KIP-360).
    #[api(PRODUCE)]
    fn unknown_producer_may_go_on(t: &Session) {
        t.append(&t.filled(1), t.idempotent().batch(7, 1)).is("base_offset", 1);
    }

    /// The sequence wraps around to 0 after the largest int32.
    #[api(PRODUCE)]
    fn sequence_wraps_around(t: &Session) {
        let partition = t.filled(1);
        let producer = t.idempotent();
        t.append(&partition, producer.batch(i32::MAX - 1, 2));
        t.append(&partition, producer.batch(0, 1)).is("base_offset", 3);
    }

    /// A producer may bump its epoch and restart at sequence 0 (KIP-360).
    #[api(PRODUCE)]
    fn new_epoch_starts_at_zero(t: &Session) {
        let (partition, producer) = started(t);
        // The second batch is a retry.
        for _ in 0..2 {
            t.append(&partition, producer.next_epoch().batch(0, 3)).is("base_offset", 3);
        }
    }

    /// A batch that starts a new epoch without resetting its sequence gets
    /// OUT_OF_ORDER_SEQUENCE_NUMBER.
    #[api(PRODUCE)]
    fn new_epoch_cannot_continue(t: &Session) {
        let (partition, producer) = started(t);
        t.produced(partition.produce(producer.next_epoch().batch(3, 1)))
            .error(E::OUT_OF_ORDER_SEQUENCE_NUMBER);
    }

    /// A batch of an older epoch gets INVALID_PRODUCER_EPOCH.
    #[api(PRODUCE)]
    fn old_epoch_is_refused(t: &Session) {
        let (partition, producer) = started(t);
        t.append(&partition, producer.next_epoch().batch(0, 1));
        t.produced(partition.produce(producer.batch(3, 1))).error(E::INVALID_PRODUCER_EPOCH);
    }

    /// Each producer has its own sequence in a partition.
    #[api(PRODUCE)]
    fn producers_count_separately(t: &Session) {
        let (partition, _) = started(t);
        t.append(&partition, t.idempotent().batch(0, 3)).is("base_offset", 3);
    }

    /// A producer has its own sequence in each partition.
    #[api(PRODUCE)]
    fn partitions_count_separately(t: &Session) {
        let producer = t.idempotent();
        let (first, second) = t.neighbors();
        t.append(&first, producer.batch(0, 2));
        t.append(&second, producer.batch(0, 2));
        t.append(&second, producer.batch(2, 1)).is("base_offset", 2);
    }

    /// A fetched batch has its producer's id, epoch and sequence.
    #[api(FETCH)]
    fn batch_keeps_its_producer(t: &Session) {
        let (partition, producer) = started(t);
        t.log(&partition)
            .at(0)
            .is("producer_id", producer.id)
            .is("producer_epoch", producer.epoch)
            .is("base_sequence", 0);
    }

    /// DescribeProducers reports a producer's last sequence number (KIP-664).
    #[api(DESCRIBE_PRODUCERS)]
    fn producer_is_described(t: &Session) {
        let (partition, producer) = started(t);
        let topics = [fields! { name: partition.topic, partition_indexes: [partition.index] }];
        let result = t.result(request!(DESCRIBE_PRODUCERS { topics }).to(partition.route)).ok();
        result
            .one("active_producers")
            .is("producer_id", producer.id)
            .is("last_sequence", 2)
            .is("current_txn_start_offset", -1);
    }
);

/// Creates a partition and an idempotent producer, and writes records with sequence numbers 0 to 2.
fn started(t: &Session<'_>) -> (Partition, Producer) {
    let _step = t.step("writing records");
    let producer = t.idempotent();
    let partition = t.partition();
    t.append(&partition, producer.batch(0, 3));
    (partition, producer)
}
