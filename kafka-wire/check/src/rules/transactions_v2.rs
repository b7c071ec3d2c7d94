//! Transaction protocol v2: the broker adds partitions implicitly, and each transaction gets a new
//! epoch (KIP-890).

use super::prelude::*;

rules!(
    /// A Produce request implicitly adds its partition to the transaction.
    #[api(PRODUCE, "12+")]
    fn write_adds_its_partition(t: &Session) {
        let (partition, producer) = opened(t);
        t.send(end(&producer, COMMIT)).ok();
        t.stable_at(&partition, 3);
        t.read_committed(&partition, 0).get("aborted_transactions").has_len(0);
    }

    /// A TxnOffsetCommit request implicitly adds its group to the transaction.
    #[api(TXN_OFFSET_COMMIT, "5+")]
    fn offset_adds_its_group(t: &Session) {
        let producer = producer(t);
        let client = t.outsider();
        let partition = t.partition();
        t.result(producer.commit_offset(&client, &partition, 9)).ok();
        t.send(end(&producer, COMMIT)).ok();
        t.stable_offset(&client, &partition).is("committed_offset", 9);
    }

    /// A commit gives the producer its next epoch.
    #[api(END_TXN, "5+")]
    fn commit_raises_the_epoch(t: &Session) {
        let (_, producer) = opened(t);
        t.send(end(&producer, COMMIT))
            .ok()
            .is("producer_id", producer.id)
            .is("producer_epoch", producer.next_epoch().epoch);
    }

    /// A transaction's marker has the bumped producer epoch, which fences late writes.
    #[api(END_TXN, "5+")]
    fn marker_has_the_next_epoch(t: &Session) {
        let (partition, _, next) = ended(t, ABORT);
        t.log(&partition)
            .find("base_offset", 2)
            .is("is_control", true)
            .is("producer_epoch", next.epoch);
    }

    /// Retrying a commit with the old producer epoch returns the same bumped epoch as the first
    /// attempt.
    #[api(END_TXN, "5+")]
    fn commit_can_be_retried(t: &Session) {
        let (_, old, next) = ended(t, COMMIT);
        t.send(end(&old, COMMIT)).ok().is("producer_epoch", next.epoch);
    }

    /// An abort with the epoch of a committed transaction is rejected.
    #[api(END_TXN, "5+")]
    fn commit_cannot_be_undone(t: &Session) {
        t.send(end(&ended(t, COMMIT).1, ABORT))
            .error_in(&[E::INVALID_TXN_STATE, E::PRODUCER_FENCED]);
    }

    /// An abort without an open transaction succeeds and bumps the epoch.
    #[api(END_TXN, "5+")]
    fn empty_abort_raises_the_epoch(t: &Session) {
        let producer = producer(t);
        t.send(end(&producer, ABORT)).ok().is("producer_epoch", producer.next_epoch().epoch);
    }

    /// A commit without an open transaction gets INVALID_TXN_STATE.
    #[api(END_TXN, "5+")]
    fn commit_needs_a_transaction(t: &Session) {
        t.send(end(&producer(t), COMMIT)).error(E::INVALID_TXN_STATE);
    }

    /// A late write for a completed transaction gets INVALID_PRODUCER_EPOCH.
    #[api(PRODUCE, "12+")]
    fn late_write_is_fenced(t: &Session) {
        let (partition, old, _) = ended(t, ABORT);
        t.produced(old.produce(&partition, 2)).error(E::INVALID_PRODUCER_EPOCH);
    }

    /// The next transaction starts at sequence 0.
    #[api(PRODUCE, "12+")]
    fn next_transaction_starts_at_zero(t: &Session) {
        let (partition, _, next) = ended(t, COMMIT);
        t.produced(next.produce(&partition, 0)).ok().is("base_offset", 3);
    }
);

/// Starts a transactional producer. Skips the check unless the cluster has enabled transaction
/// protocol v2.
fn producer(t: &Session<'_>) -> Producer {
    let features = t.send(api_versions().since(3)).get("finalized_features");
    if !features
        .filter("name", &"transaction.version")
        .iter()
        .any(|each| each.int("max_version_level") >= 2)
    {
        skip("transaction.version is below 2");
    }
    t.transactional()
}

fn end(producer: &Producer, committed: bool) -> Request {
    producer.identify(request!(END_TXN { committed })).since(5)
}

/// Creates a partition and a producer, and writes offsets 0 and 1 in a transaction that stays open.
fn opened(t: &Session<'_>) -> (Partition, Producer) {
    let _step = t.step("opening a transaction");
    let producer = producer(t);
    let partition = t.partition();
    t.produced(producer.produce(&partition, 0).since(12)).ok();
    (partition, producer)
}

/// Commits or aborts a transaction in a new partition. Returns the partition, and the producer with
/// its old and new epoch.
fn ended(t: &Session<'_>, committed: bool) -> (Partition, Producer, Producer) {
    let _step = t.step("ending a transaction");
    let (partition, old) = opened(t);
    let next = Producer::of(&old.name, &t.send(end(&old, committed)));
    t.stable_at(&partition, 3);
    (partition, old, next)
}
