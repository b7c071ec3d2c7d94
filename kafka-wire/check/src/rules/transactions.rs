//! Transactions in which the client adds each partition (KIP-98), and what consumers see of them.

use super::prelude::*;

rules!(
    /// A restarted producer keeps its id and gets a higher epoch.
    #[api(INIT_PRODUCER_ID)]
    fn restart_raises_the_epoch(t: &Session) {
        let old = t.transactional();
        t.send(t.init(&old.name))
            .ok()
            .is("producer_id", old.id)
            .at_least("producer_epoch", i64::from(old.epoch) + 1);
    }

    /// A timeout above transaction.max.timeout.ms gets INVALID_TRANSACTION_TIMEOUT.
    #[api(INIT_PRODUCER_ID)]
    fn long_timeout_is_refused(t: &Session) {
        let timeout = t.numeric_setting("transaction.max.timeout.ms") + 1;
        if timeout > i64::from(i32::MAX) {
            skip("transaction.max.timeout.ms is set too high to test the limit");
        }
        expect_invalid_timeout(t, timeout);
    }

    /// A timeout of 0 gets INVALID_TRANSACTION_TIMEOUT.
    #[api(INIT_PRODUCER_ID)]
    fn zero_timeout_is_refused(t: &Session) {
        expect_invalid_timeout(t, 0);
    }

    /// A producer can bump its own epoch, and a retry gets the same new epoch (KIP-360).
    #[api(INIT_PRODUCER_ID, "3+")]
    fn epoch_bump_can_be_retried(t: &Session) {
        let producer = t.transactional();
        for _ in 0..2 {
            t.send(producer.identify(t.init(&producer.name)))
                .ok()
                .is("producer_epoch", producer.next_epoch().epoch);
        }
    }

    /// A fenced producer cannot bump its epoch (KIP-360).
    #[api(INIT_PRODUCER_ID, "3+")]
    fn replaced_producer_cannot_bump(t: &Session) {
        let old = replaced(t);
        t.send(old.identify(t.init(&old.name))).error(fenced(t, 4));
    }

    /// A restart aborts the transaction that the previous producer left open.
    #[api(INIT_PRODUCER_ID)]
    fn restart_aborts_the_open_transaction(t: &Session) {
        let (partition, old) = t.open_transaction();
        t.restart(&old.name);
        t.stable_at(&partition, 3);
        t.read_committed(&partition, 0).one("aborted_transactions").is("producer_id", old.id);
    }

    /// Adding a partition twice is harmless.
    #[api(ADD_PARTITIONS_TO_TXN, "0-3")]
    fn partition_can_be_added_twice(t: &Session) {
        let (partition, producer) = t.open_transaction();
        t.added(producer.add(&partition)).is(CODE, E::NONE).is("partition_index", partition.index);
    }

    /// If a partition is unknown, the other partitions get OPERATION_NOT_ATTEMPTED.
    #[api(ADD_PARTITIONS_TO_TXN, "0-3")]
    fn partitions_are_added_all_or_none(t: &Session) {
        let response = t.send(t.transactional().add(&t.partition()).with("partitions", [0, 9999]));
        let results = response.one("results_by_topic_v3_and_below").get("results_by_partition");
        results.find("partition_index", 9999).is(CODE, E::UNKNOWN_TOPIC_OR_PARTITION);
        results.find("partition_index", 0).is(CODE, E::OPERATION_NOT_ATTEMPTED);
    }

    /// A producer id that does not match the transactional id gets INVALID_PRODUCER_ID_MAPPING.
    #[api(ADD_PARTITIONS_TO_TXN, "0-3")]
    fn producer_id_must_match(t: &Session) {
        let impostor = Producer { id: t.idempotent().id, ..t.transactional() };
        t.added(impostor.add(&t.partition())).is(CODE, E::INVALID_PRODUCER_ID_MAPPING);
    }

    /// A fenced producer cannot add partitions; from version 2 it gets PRODUCER_FENCED (KIP-588).
    #[api(ADD_PARTITIONS_TO_TXN, "0-3")]
    fn replaced_producer_cannot_add_partitions(t: &Session) {
        t.added(replaced(t).add(&t.partition())).is(CODE, fenced(t, 2));
    }

    /// A fenced producer cannot add offsets; from version 2 it gets PRODUCER_FENCED (KIP-588).
    #[api(ADD_OFFSETS_TO_TXN)]
    fn replaced_producer_cannot_add_offsets(t: &Session) {
        t.send(replaced(t).add_offsets(&t.prefix)).error(fenced(t, 2));
    }

    /// A fenced producer cannot commit; from version 2 it gets PRODUCER_FENCED (KIP-588).
    #[api(END_TXN, "0-4")]
    fn replaced_producer_cannot_commit(t: &Session) {
        let (_, old) = t.open_transaction();
        t.restart(&old.name);
        t.send(old.end(COMMIT)).error(fenced(t, 2));
    }

    /// A fenced producer's write gets INVALID_PRODUCER_EPOCH.
    #[api(PRODUCE, "3-11")]
    fn replaced_producer_cannot_write(t: &Session) {
        let (partition, old) = t.open_transaction();
        t.restart(&old.name);
        t.stable_at(&partition, 3);
        t.produced(old.produce(&partition, 2)).error(E::INVALID_PRODUCER_EPOCH);
    }

    /// A write to a partition that was not added is rejected, to prevent hanging transactions (KIP-890).
    #[api(PRODUCE, "3-11")]
    #[since(3, 6)]
    fn write_needs_an_added_partition(t: &Session) {
        if t.reported_setting("transaction.partition.verification.enable") == Some("false") {
            skip("transaction.partition.verification.enable is off");
        }
        t.produced(t.transactional().produce(&t.partition(), 0))
            .error_in(&[E::INVALID_TXN_STATE, E::TRANSACTION_ABORTABLE]);
    }

    /// A producer with an open transaction cannot write outside it.
    #[api(PRODUCE)]
    fn plain_write_inside_a_transaction_is_refused(t: &Session) {
        let (partition, producer) = t.open_transaction();
        let plain = Producer { name: String::new(), ..producer };
        t.produced(partition.produce(plain.batch(2, 1))).error(E::INVALID_TXN_STATE);
    }

    /// A transactional batch in a request without a transactional id gets TRANSACTIONAL_ID_AUTHORIZATION_FAILED.
    #[api(PRODUCE, "3-11")]
    fn write_needs_the_transactional_id(t: &Session) {
        let (partition, producer) = t.open_transaction();
        let code = E::TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
        t.produced(partition.produce(producer.batch(2, 1)).provoking(code)).error(code);
    }

    /// Ending a transaction writes a COMMIT or ABORT marker, which occupies one offset.
    #[api(END_TXN, "0-4")]
    fn end_writes_a_marker(t: &Session) {
        for committed in [COMMIT, ABORT] {
            let (partition, producer) = ended(t, committed);
            let marker = t.log(&partition).find("base_offset", 2).is("producer_id", producer.id);
            marker.is("is_control", true).is("is_transactional", true);
            marker.one("records").is("key", vec![0, 0, 0, u8::from(committed)]);
        }
    }

    /// A commit reaches every partition of the transaction.
    #[api(END_TXN, "0-4")]
    fn commit_reaches_every_partition(t: &Session) {
        let (first, producer) = t.open_transaction();
        let second = t.partition();
        t.write(&producer, &second, 0);
        t.send(producer.end(COMMIT)).ok();
        t.stable_at(&first, 3);
        t.stable_at(&second, 3);
    }

    /// A repeated commit succeeds, and writes no second marker.
    #[api(END_TXN, "0-4")]
    fn commit_can_be_retried(t: &Session) {
        let (partition, producer) = ended(t, COMMIT);
        t.send(producer.end(COMMIT)).ok();
        t.ends_at(&partition, 3);
    }

    /// An abort after a commit gets INVALID_TXN_STATE.
    #[api(END_TXN, "0-4")]
    fn commit_cannot_be_undone(t: &Session) {
        t.send(ended(t, COMMIT).1.end(ABORT)).error(E::INVALID_TXN_STATE);
    }

    /// A commit without an open transaction gets INVALID_TXN_STATE.
    #[api(END_TXN, "0-4")]
    fn commit_needs_a_transaction(t: &Session) {
        t.send(t.transactional().end(COMMIT)).error(E::INVALID_TXN_STATE);
    }

    /// An unknown transactional id gets INVALID_PRODUCER_ID_MAPPING.
    #[api(END_TXN, "0-4")]
    fn commit_needs_a_known_id(t: &Session) {
        t.send(Producer { name: t.prefix.clone(), ..t.idempotent() }.end(COMMIT))
            .error(E::INVALID_PRODUCER_ID_MAPPING);
    }

    /// A producer's sequence continues in its next transaction.
    #[api(PRODUCE, "3-11")]
    fn sequence_spans_transactions(t: &Session) {
        let (partition, producer) = ended(t, COMMIT);
        t.added(producer.add(&partition)).is(CODE, E::NONE);
        t.produced(producer.produce(&partition, 2)).ok().is("base_offset", 3);
    }

    /// With read_uncommitted, a fetch gets the records of an open transaction.
    #[api(FETCH)]
    fn read_uncommitted_sees_open_records(t: &Session) {
        let result = t
            .polled(t.open_transaction().0.fetch(0))
            .is("high_watermark", 2)
            .is("last_stable_offset", 0);
        result.batches().at(0).is("is_transactional", true);
    }

    /// With read_committed, an open transaction hides its records and all later records.
    #[api(FETCH)]
    fn read_committed_stops_at_an_open_transaction(t: &Session) {
        let (partition, _) = t.open_transaction();
        t.append(&partition, batch(1));
        let result = t.fetched(partition.fetch(0).with("isolation_level", READ_COMMITTED)).ok();
        result.is("high_watermark", 3).is("last_stable_offset", 0).batches().has_len(0);
    }

    /// With read_committed, committed records are returned and not listed as aborted.
    #[api(FETCH)]
    fn read_committed_sees_committed_records(t: &Session) {
        let result = t.read_committed(&ended(t, COMMIT).0, 0).is("last_stable_offset", 3);
        result.get("aborted_transactions").has_len(0);
        result.batches().at(0).get("records").each("value").equals(values(2));
    }

    /// A read_committed fetch lists an aborted transaction with its first offset, even if the fetch
    /// starts inside the transaction.
    #[api(FETCH)]
    fn aborted_transaction_is_listed(t: &Session) {
        let (partition, producer) = ended(t, ABORT);
        t.read_committed(&partition, 1)
            .one("aborted_transactions")
            .is("producer_id", producer.id)
            .is("first_offset", 0);
    }

    /// Fetch does not list a transaction that was aborted before the fetch offset, because the
    /// client would then drop the producer's later records.
    #[api(FETCH)]
    fn earlier_abort_is_not_listed(t: &Session) {
        let (partition, producer) = ended(t, ABORT);
        t.write(&producer, &partition, 2);
        t.send(producer.end(COMMIT)).ok();
        t.stable_at(&partition, 6);
        t.read_committed(&partition, 3).get("aborted_transactions").has_len(0);
    }

    /// The last stable offset is the start of the oldest open transaction.
    #[api(LIST_OFFSETS, "2+")]
    fn oldest_open_transaction_holds_the_stable_offset(t: &Session) {
        let (partition, first) = t.open_transaction();
        let second = t.transactional();
        t.write(&second, &partition, 0);
        let stable = partition.list_offsets(LATEST).with("isolation_level", READ_COMMITTED);
        t.result(stable).ok().is("offset", 0);

        t.send(first.end(COMMIT)).ok();
        t.stable_at(&partition, 2);
    }

    /// With read_committed, a timestamp lookup does not find the records of an open transaction.
    #[api(LIST_OFFSETS, "2+")]
    fn search_stops_at_an_open_transaction(t: &Session) {
        let search = t.open_transaction().0.list_offsets(0);
        t.result(search.clone()).ok().is("offset", 0);
        t.result(search.with("isolation_level", READ_COMMITTED)).ok().is("offset", -1);
    }

    /// An offset sent with TxnOffsetCommit becomes visible only when the transaction commits.
    #[api(TXN_OFFSET_COMMIT, "0-4")]
    fn offset_appears_with_the_commit(t: &Session) {
        let (client, partition, producer) = pending_offset(t);
        t.committed(&client, &partition).is("committed_offset", 7);
        t.send(producer.end(COMMIT)).ok();
        t.stable_offset(&client, &partition).is("committed_offset", 9);
    }

    /// An abort discards the transaction's offsets.
    #[api(TXN_OFFSET_COMMIT, "0-4")]
    fn abort_discards_the_offset(t: &Session) {
        let (client, partition, producer) = pending_offset(t);
        t.send(producer.end(ABORT)).ok();
        t.stable_offset(&client, &partition).is("committed_offset", 7);
    }

    /// With require_stable, a pending offset gets UNSTABLE_OFFSET_COMMIT (KIP-447).
    #[api(OFFSET_FETCH, "7+")]
    fn pending_offset_is_unstable(t: &Session) {
        let (client, partition, _) = pending_offset(t);
        let fetch = client.fetch_offset(&partition).with("require_stable", true);
        t.offsets(fetch).one("topics.partitions").error(E::UNSTABLE_OFFSET_COMMIT);
    }

    /// A TxnOffsetCommit with the wrong group generation gets ILLEGAL_GENERATION (KIP-447).
    #[api(TXN_OFFSET_COMMIT, "3-4")]
    fn offset_needs_the_generation(t: &Session) {
        let partition = t.partition();
        let producer = t.transactional();
        let member = t.member();
        t.send(producer.add_offsets(&member.group)).ok();
        let zombie = Member { generation: member.generation + 1, ..member };
        t.result(producer.commit_offset(&zombie, &partition, 1)).error(E::ILLEGAL_GENERATION);
    }

    /// An open transaction is described with its producer, timeout and partitions (KIP-664).
    #[api(DESCRIBE_TRANSACTIONS)]
    fn open_transaction_is_described(t: &Session) {
        let (partition, producer) = t.open_transaction();
        let state = describe(t, &producer.name).ok().is("transaction_state", "Ongoing");
        state
            .is("producer_id", producer.id)
            .is("transaction_timeout_ms", t.transaction_timeout_ms());
        state.one("topics").is("topic", partition.topic).is("partitions", [partition.index]);
    }

    /// Describing an unknown transactional id gets TRANSACTIONAL_ID_NOT_FOUND.
    #[api(DESCRIBE_TRANSACTIONS)]
    fn unknown_id_is_not_found(t: &Session) {
        describe(t, &t.prefix).error(E::TRANSACTIONAL_ID_NOT_FOUND);
    }

    /// ListTransactions can filter by producer id and by state (KIP-664).
    #[api(LIST_TRANSACTIONS)]
    fn filters_select_transactions(t: &Session) {
        let (_, producer) = t.open_transaction();
        let list =
            request!(LIST_TRANSACTIONS { producer_id_filters: [producer.id] }).to(producer.route());
        t.send(list.clone()).ok().one("transaction_states").is("transactional_id", &producer.name);
        t.send(list.with("state_filters", ["Empty"])).ok().get("transaction_states").has_len(0);
    }
);

const CODE: &str = "partition_error_code";

fn expect_invalid_timeout(t: &Session<'_>, timeout: i64) {
    let init = t.init(&t.name(Kind::Transaction)).with("transaction_timeout_ms", timeout);
    t.send(init.provoking(E::INVALID_TRANSACTION_TIMEOUT)).error(E::INVALID_TRANSACTION_TIMEOUT);
}

/// Returns the error expected for a fenced producer. `first` is the first API version that supports
/// `PRODUCER_FENCED`.
fn fenced(t: &Session<'_>, first: i16) -> E {
    if t.version >= first { E::PRODUCER_FENCED } else { E::INVALID_PRODUCER_EPOCH }
}

/// Returns a producer that has been fenced by a newer producer with the same transactional id.
fn replaced(t: &Session<'_>) -> Producer {
    let _step = t.step("starting a producer");
    let old = t.transactional();
    t.restart(&old.name);
    old
}

/// Creates a partition, writes two records in a transaction, and commits or aborts the transaction.
fn ended(t: &Session<'_>, committed: bool) -> (Partition, Producer) {
    let _step = t.step("ending a transaction");
    let (partition, producer) = t.open_transaction();
    t.send(producer.end(committed)).ok();
    t.stable_at(&partition, 3);
    (partition, producer)
}

/// Creates a group with committed offset 7, and a producer that commits offset 9 for the group in a
/// transaction that stays open.
fn pending_offset(t: &Session<'_>) -> (Member, Partition, Producer) {
    let _step = t.step("adding an offset to a transaction");
    let producer = t.transactional();
    let (client, partition) = t.group_with_offset();
    t.send(producer.add_offsets(&client.group)).ok();
    t.result(producer.commit_offset(&client, &partition, 9).up_to(4)).ok();
    (client, partition, producer)
}

fn describe(t: &Session<'_>, name: &str) -> Field {
    t.send(
        request!(DESCRIBE_TRANSACTIONS { transactional_ids: [name] })
            .to(Route::Transaction(name.to_owned())),
    )
    .one("transaction_states")
}
