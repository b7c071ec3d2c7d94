//! Each transition and error code of KIP-98, KIP-360 and KIP-890.

use kafka_coordinator::Producer;
use kafka_coordinator::transactions::Protocol::{V1, V2};
use kafka_coordinator::transactions::{Marker, OFFSETS_TOPIC, TransactionConfig};
use kafka_wire::ErrorCode as E;
use kafka_wire::messages::add_partitions_to_txn::AddPartitionsToTxnTransaction;
use kafka_wire::messages::*;

use super::support::{Coordinator, ID, START, TIMEOUT_MS, TOPIC, add, bumped, end, init, topics};

#[test]
fn idempotent_producers_get_new_ids_without_a_log_write() {
    let mut c = Coordinator::new();
    let request = InitProducerIdRequest { transactional_id: None, ..init("", None) };
    *c.inner.producer_ids() = 7..9;
    let mut init_producer = || {
        let response: InitProducerIdResponse = c.send(5, request.clone());
        (response.error_code, response.producer_id, response.producer_epoch)
    };
    assert_eq!(
        [init_producer(), init_producer(), init_producer()],
        [(E::NONE, 7, 0), (E::NONE, 8, 0), (E::COORDINATOR_LOAD_IN_PROGRESS, -1, -1)]
    );
    assert_eq!(c.log, []);
}

#[test]
fn invalid_init_producer_id_is_rejected_without_a_log_write() {
    let mut c = Coordinator::new();
    let mut code = |change: fn(&mut InitProducerIdRequest)| {
        let mut request = init(ID, None);
        change(&mut request);
        c.send::<InitProducerIdResponse>(6, request).error_code
    };
    assert_eq!(code(|r| r.transactional_id = Some("".into())), E::INVALID_REQUEST);
    assert_eq!(code(|r| r.transactional_id = Some("x".repeat(40_000).into())), E::INVALID_REQUEST);
    assert_eq!(code(|r| r.producer_id = 3), E::INVALID_REQUEST);
    assert_eq!(code(|r| r.producer_epoch = 3), E::INVALID_REQUEST);
    assert_eq!(code(|r| r.transaction_timeout_ms = 0), E::INVALID_TRANSACTION_TIMEOUT);
    assert_eq!(code(|r| r.transaction_timeout_ms = 900_001), E::INVALID_TRANSACTION_TIMEOUT);
    assert_eq!(code(|r| r.enable2_pc = true), E::TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
    assert_eq!(code(|r| r.keep_prepared_txn = true), E::UNSUPPORTED_VERSION);
    assert_eq!(c.log, []);
}

#[test]
fn init_producer_id_bumps_the_epoch_idempotently_and_fences_others() {
    let mut c = Coordinator::new();
    let first = c.init(ID, None).unwrap();
    assert_eq!(c.init(ID, Some(first)), Ok(bumped(first, 1)));
    assert_eq!(c.init(ID, Some(first)), Ok(bumped(first, 1)));
    assert_eq!(c.init(ID, Some(bumped(first, 2))), Err(E::PRODUCER_FENCED));
    assert_eq!(c.init(ID, Some(Producer { id: 99, epoch: 1 })), Err(E::PRODUCER_FENCED));
    // After a new producer, the one before cannot come back.
    assert_eq!(c.init(ID, None), Ok(bumped(first, 2)));
    assert_eq!(c.init(ID, Some(bumped(first, 1))), Err(E::PRODUCER_FENCED));
}

#[test]
fn init_producer_id_aborts_the_open_transaction_and_fences_its_producer() {
    for protocol in [V1, V2] {
        let mut c = Coordinator::with(|config| config.protocol = protocol);
        let old = c.init(ID, None).unwrap();
        c.add(ID, old, &[0]);
        assert_eq!(c.init(ID, None), Err(E::CONCURRENT_TRANSACTIONS));
        assert_eq!(c.init(ID, None), Err(E::CONCURRENT_TRANSACTIONS));
        let abort = Marker {
            producer_id: old.id,
            producer_epoch: 1,
            committed: false,
            coordinator_epoch: 0,
            protocol,
        };
        assert_eq!(c.write_markers(), [abort]);
        assert_eq!(c.init(ID, None), Ok(bumped(old, 2)));
        assert_eq!(c.add(ID, old, &[0]), [E::PRODUCER_FENCED]);
        assert_eq!(c.end(ID, old, true, protocol), Err(E::PRODUCER_FENCED));
        assert_eq!(c.verify(ID, old, 0, protocol), Err(E::INVALID_PRODUCER_EPOCH));
    }
}

#[test]
fn old_api_versions_get_invalid_producer_epoch_instead_of_fenced() {
    let (mut c, producer) = Coordinator::ongoing();
    let stale = bumped(producer, 5);
    let offsets = AddOffsetsToTxnRequest {
        transactional_id: ID.into(),
        producer_id: stale.id,
        producer_epoch: stale.epoch,
        ..Default::default()
    };
    for (version, code) in [(1, E::INVALID_PRODUCER_EPOCH), (2, E::PRODUCER_FENCED)] {
        assert_eq!(c.send::<EndTxnResponse>(version, end(ID, stale, true)).error_code, code);
        assert_eq!(c.send::<AddOffsetsToTxnResponse>(version, offsets.clone()).error_code, code);
        let added: AddPartitionsToTxnResponse = c.send(version, add(ID, stale, &[0]));
        assert_eq!(
            added.results_by_topic_v3_and_below[0].results_by_partition[0].partition_error_code,
            code
        );
        let request = init(ID, Some(Producer { id: 99, epoch: 0 }));
        assert_eq!(c.send::<InitProducerIdResponse>(version + 2, request).error_code, code);
    }
}

#[test]
fn add_partitions_to_txn_is_atomic_and_idempotent() {
    let mut c = Coordinator::new();
    let producer = c.init(ID, None).unwrap();
    assert_eq!(
        c.add(ID, producer, &[0, 9]),
        [E::OPERATION_NOT_ATTEMPTED, E::UNKNOWN_TOPIC_OR_PARTITION]
    );
    assert_eq!(c.add("", producer, &[0]), [E::INVALID_REQUEST]);
    assert_eq!(c.add("other", producer, &[0]), [E::INVALID_PRODUCER_ID_MAPPING]);
    assert_eq!(c.add(ID, Producer { id: 99, ..producer }, &[0]), [E::INVALID_PRODUCER_ID_MAPPING]);
    assert_eq!(c.status(), "Empty");

    c.advance(5);
    c.add(ID, producer, &[1]);
    c.advance(5);
    assert_eq!(c.add(ID, producer, &[0, 1]), [E::NONE; 2]);
    let records = c.log.len();
    assert_eq!(c.add(ID, producer, &[0]), [E::NONE]);
    assert_eq!(c.log.len(), records);
    let state = c.describe(ID);
    assert_eq!(
        (state.transaction_state.as_str(), state.transaction_start_time_ms),
        ("Ongoing", START + 5)
    );
    assert_eq!(state.topics[0].partitions, [0, 1]);
}

#[test]
fn add_offsets_to_txn_adds_the_groups_offsets_partition() {
    let (mut c, producer) = Coordinator::ongoing();
    let request = AddOffsetsToTxnRequest {
        transactional_id: ID.into(),
        producer_id: producer.id,
        group_id: "test-group".into(),
        ..Default::default()
    };
    assert_eq!(c.send::<AddOffsetsToTxnResponse>(4, request).error_code, E::NONE);
    c.end(ID, producer, true, V1).unwrap();
    assert_eq!(c.markers[0].partitions, [(OFFSETS_TOPIC.into(), 12), (TOPIC.into(), 0)]);
}

#[test]
fn verify_adds_a_missing_partition_only_in_transaction_protocol_v2() {
    let (mut c, producer) = Coordinator::ongoing();
    assert_eq!(c.verify(ID, producer, 0, V1), Ok(()));
    assert_eq!(c.verify(ID, producer, 1, V1), Err(E::TRANSACTION_ABORTABLE));
    assert_eq!(c.verify("other", producer, 1, V2), Err(E::INVALID_PRODUCER_ID_MAPPING));
    assert_eq!(c.verify(ID, producer, 1, V2), Ok(()));
    assert_eq!(c.verify(ID, producer, 1, V1), Ok(()));
    c.end(ID, producer, true, V1).unwrap();
    assert_eq!(c.verify(ID, producer, 0, V1), Err(E::CONCURRENT_TRANSACTIONS));
    c.write_markers();
    assert_eq!(c.verify(ID, producer, 0, V1), Err(E::TRANSACTION_ABORTABLE));
}

#[test]
fn batched_add_partitions_mixes_verify_only_and_add_entries() {
    let (mut c, producer) = Coordinator::ongoing();
    let transaction = |verify_only, partitions: &[i32]| AddPartitionsToTxnTransaction {
        transactional_id: ID.into(),
        producer_id: producer.id,
        verify_only,
        topics: topics(partitions),
        ..Default::default()
    };
    let transactions =
        vec![transaction(true, &[0, 1]), transaction(false, &[1]), transaction(true, &[1])];
    let response: AddPartitionsToTxnResponse =
        c.send(5, AddPartitionsToTxnRequest { transactions, ..Default::default() });
    let results = response
        .results_by_transaction
        .iter()
        .flat_map(|t| &t.topic_results[0].results_by_partition);
    let codes: Vec<_> = results.map(|result| result.partition_error_code).collect();
    assert_eq!(codes, [E::NONE, E::TRANSACTION_ABORTABLE, E::NONE, E::NONE]);
}

#[test]
fn end_txn_can_be_retried_but_not_with_the_opposite_result() {
    for (protocol, bump) in [(V1, 0), (V2, 1)] {
        for (commit, word) in [(true, "Commit"), (false, "Abort")] {
            let (mut c, producer) = Coordinator::ongoing();
            let next = bumped(producer, bump);
            let conflict = match (protocol, commit) {
                (V2, false) => E::PRODUCER_FENCED,
                _ => E::INVALID_TXN_STATE,
            };
            assert_eq!(c.end(ID, producer, commit, protocol), Ok(next));
            assert_eq!(c.status(), format!("Prepare{word}"));
            assert_eq!(c.end(ID, producer, commit, protocol), Err(E::CONCURRENT_TRANSACTIONS));
            assert_eq!(c.end(ID, producer, !commit, protocol), Err(conflict));
            assert_eq!(c.add(ID, next, &[0]), [E::CONCURRENT_TRANSACTIONS]);

            let written = c.write_markers();
            assert_eq!((written[0].committed, written[0].producer_epoch), (commit, next.epoch));
            assert_eq!(c.status(), format!("Complete{word}"));
            assert_eq!(c.end(ID, producer, commit, protocol), Ok(next));
            assert_eq!(c.end(ID, producer, !commit, protocol), Err(conflict));
            assert_eq!(c.write_markers(), []);
            assert_eq!(c.add(ID, next, &[1]), [E::NONE]);
            assert_eq!(c.describe(ID).topics[0].partitions, [1]);
        }
    }
}

#[test]
fn end_txn_rejects_a_wrong_id_or_epoch() {
    for protocol in [V1, V2] {
        let (mut c, producer) = Coordinator::ongoing();
        let stranger = Producer { id: 99, ..producer };
        assert_eq!(c.end("", producer, true, protocol), Err(E::INVALID_REQUEST));
        assert_eq!(c.end("other", producer, true, protocol), Err(E::INVALID_PRODUCER_ID_MAPPING));
        assert_eq!(c.end(ID, stranger, true, protocol), Err(E::INVALID_PRODUCER_ID_MAPPING));
        for by in [-1, 1] {
            assert_eq!(c.end(ID, bumped(producer, by), true, protocol), Err(E::PRODUCER_FENCED));
        }
        assert_eq!(c.status(), "Ongoing");
    }
}

#[test]
fn abort_without_an_open_transaction_needs_transaction_protocol_v2() {
    let mut c = Coordinator::new();
    let mut producer = c.init(ID, None).unwrap();
    assert_eq!(c.end(ID, producer, false, V1), Err(E::INVALID_TXN_STATE));
    // First from `Empty`, then from `CompleteAbort`.
    for _ in 0..2 {
        assert_eq!(c.end(ID, producer, true, V2), Err(E::INVALID_TXN_STATE));
        assert_eq!(c.end(ID, producer, false, V2), Ok(bumped(producer, 1)));
        assert_eq!((c.status().as_str(), c.markers.len()), ("CompleteAbort", 0));
        producer = bumped(producer, 1);
    }
}

#[test]
fn transaction_timeout_starts_when_the_first_partition_is_added() {
    for (protocol, can_resume) in [(V1, false), (V2, true)] {
        let mut c = Coordinator::with(|config| config.protocol = protocol);
        let producer = c.init(ID, None).unwrap();
        c.add(ID, producer, &[0]);
        c.advance(TIMEOUT_MS);
        c.add(ID, producer, &[1]);
        assert_eq!((c.status().as_str(), c.inner.deadline()), ("Ongoing", Some(c.now + 1)));
        c.advance(1);
        assert!(!c.write_markers()[0].committed);
        assert_eq!(c.add(ID, producer, &[0]), [E::PRODUCER_FENCED]);
        assert_eq!(c.init(ID, Some(producer)).ok(), can_resume.then(|| bumped(producer, 1)));
    }
}

/// `INVALID_TXN_STATE` would end Kafka Streams. A store outage also reloads the coordinator, which
/// can renew the producer id.
#[test]
fn commit_after_the_transaction_timeout_is_fenced_and_stores_nothing() {
    let late_commit = |c: &mut Coordinator, producer, status| {
        let stored = c.log.len();
        assert_eq!(c.end(ID, producer, true, V2), Err(E::PRODUCER_FENCED));
        assert_eq!((c.status().as_str(), c.log.len()), (status, stored));
    };
    for (renews, restarts) in [(false, 0), (false, 1), (true, 0), (true, 1), (true, 3)] {
        let mut c = Coordinator::with(|config| config.renews_producer_ids = renews);
        let producer = c.init(ID, None).unwrap();
        c.add(ID, producer, &[0]);
        (0..restarts).for_each(|_| c.restart());
        c.advance(TIMEOUT_MS + 1);
        (0..restarts).for_each(|_| c.restart());
        late_commit(&mut c, producer, "PrepareAbort");

        assert!(!c.write_markers()[0].committed);
        (0..restarts).for_each(|_| c.restart());
        late_commit(&mut c, producer, "CompleteAbort");
        assert!(c.end(ID, producer, false, V2).is_ok());
    }
}

#[test]
fn idle_transactional_id_expires_with_a_tombstone() {
    let mut c = Coordinator::with(|config| config.id_expiration_ms = 1000);
    let old = c.init(ID, None).unwrap();
    c.advance(999);
    assert_eq!(c.status(), "Empty");
    c.advance(1);
    assert_eq!((&c.log[1].key, &c.log[1].value), (&c.log[0].key, &None));
    c.restart();
    assert_eq!(c.describe(ID).error_code, E::TRANSACTIONAL_ID_NOT_FOUND);
    assert_eq!(c.inner.deadline(), None);
    assert_ne!(c.init(ID, Some(old)).unwrap().id, old.id);
}

/// A coordinator whose producer has the last epoch.
fn at_last_epoch() -> (Coordinator, Producer) {
    let mut c = Coordinator::new();
    let producer = Producer { epoch: i16::MAX - 1, ..c.init(ID, None).unwrap() };
    // The epoch follows the value's version and the producer id.
    let mut value = c.log[0].value.as_ref().unwrap().to_vec();
    value[10..12].copy_from_slice(&producer.epoch.to_be_bytes());
    c.log[0].value = Some(value.into());
    c.restart();
    (c, producer)
}

#[test]
fn init_producer_id_returns_a_new_id_on_epoch_exhaustion() {
    let (mut c, old) = at_last_epoch();
    let new = Producer { id: 1000, epoch: 0 };
    assert_eq!(c.init(ID, Some(old)), Ok(new));
    assert_eq!(c.init(ID, Some(old)), Ok(new));
}

#[test]
fn end_txn_returns_a_new_producer_id_on_epoch_exhaustion() {
    let (mut c, old) = at_last_epoch();
    let new = Producer { id: 1000, epoch: 0 };
    c.verify(ID, old, 0, V2).unwrap();
    assert_eq!(c.end(ID, old, true, V2), Ok(new));
    assert_eq!(c.verify(ID, new, 0, V2), Err(E::CONCURRENT_TRANSACTIONS));
    c.restart();
    let marker = c.write_markers()[0];
    assert_eq!((marker.producer_id, marker.producer_epoch), (old.id, i16::MAX));
    assert_eq!(c.end(ID, old, true, V2), Ok(new));
    assert_eq!(c.verify(ID, new, 0, V2), Ok(()));
}

#[test]
fn timeout_abort_at_the_max_epoch_waits_for_a_free_producer_id() {
    let (mut c, old) = at_last_epoch();
    c.add(ID, old, &[0]);
    *c.inner.producer_ids() = 0..0;
    c.advance(TIMEOUT_MS + 1);
    assert_eq!(c.status(), "Ongoing");
    *c.inner.producer_ids() = 50..60;
    c.advance(1000);
    assert_eq!(c.end(ID, old, true, V2), Err(E::PRODUCER_FENCED));
    c.write_markers();
    assert_eq!(c.end(ID, old, true, V2), Err(E::PRODUCER_FENCED));
    assert_eq!(c.init(ID, Some(old)), Ok(Producer { id: 50, epoch: 0 }));
}

#[test]
fn list_transactions_applies_its_filters() {
    let (mut c, producer) = Coordinator::ongoing();
    c.advance(100);
    let second = c.init("second", None).unwrap();
    c.add("second", second, &[0]);
    c.init("third", None).unwrap();
    let mut list = |change: &dyn Fn(&mut ListTransactionsRequest)| {
        let mut request = ListTransactionsRequest::default();
        change(&mut request);
        let response: ListTransactionsResponse = c.send(2, request);
        let ids = response.transaction_states.iter().map(|state| state.transactional_id.as_str());
        let unknown = response.unknown_state_filters.iter().map(|name| name.as_str());
        (response.error_code, ids.chain(unknown).collect::<Vec<_>>().join(" "))
    };
    assert_eq!(list(&|_| {}).1, "copy second third");
    assert_eq!(
        list(&|r| r.state_filters = vec!["Empty".into(), "Dead".into(), "Odd".into()]).1,
        "third Odd"
    );
    assert_eq!(list(&|r| r.producer_id_filters = vec![producer.id]).1, "copy");
    assert_eq!(
        list(&|r| (r.state_filters, r.duration_filter) = (vec!["Ongoing".into()], 50)).1,
        "copy"
    );
    if cfg!(feature = "regex") {
        assert_eq!(
            list(&|r| r.transactional_id_pattern = Some("cop|.*d".into())).1,
            "second third"
        );
        assert_eq!(
            list(&|r| r.transactional_id_pattern = Some("(".into())).0,
            E::INVALID_REGULAR_EXPRESSION
        );
    }
}

#[test]
fn memory_is_bounded_and_released_when_transactions_end() {
    let mut c = Coordinator::with(|config| config.max_bytes = 8000);
    let ids = Vec::from_iter((10..30).map(|n| format!("id{n}")));
    let known = Vec::from_iter(ids.iter().map_while(|id| Some((&**id, c.init(id, None).ok()?))));
    assert_eq!(known.len(), 14);
    assert_eq!(c.init("new", None), Err(E::POLICY_VIOLATION));

    // Large transactions share the last quarter, and small ones are never refused.
    let [first, second, rest @ ..] = &known[..] else { panic!() };
    assert_eq!(c.verify_all(first.0, first.1, 0..150), [Ok(()); 150]);
    assert_eq!(c.verify_all(second.0, second.1, 0..150), [Err(E::POLICY_VIOLATION); 150]);
    for (id, producer) in rest {
        assert_eq!(c.add(id, *producer, &[0, 1, 2]), [E::NONE; 3]);
    }
    for (id, producer) in rest.iter().chain([first]) {
        c.end(id, *producer, true, V1).unwrap();
    }
    c.write_markers();
    assert_eq!(c.verify_all(second.0, second.1, 0..150), [Ok(()); 150]);
}

#[test]
fn verifying_many_partitions_adds_them_with_one_log_record() {
    let (mut c, producer) = Coordinator::ongoing();
    let records = c.log.len();
    assert_eq!(c.verify_all(ID, producer, 0..100), [Ok(()); 100]);
    assert_eq!((c.log.len(), c.describe(ID).topics[0].partitions.len()), (records + 1, 100));
    assert_eq!(c.verify_all(ID, bumped(producer, 1), 0..2), [Err(E::INVALID_PRODUCER_EPOCH); 2]);
}

#[test]
fn batched_add_partitions_rejects_a_second_add_to_the_same_transaction() {
    let (mut c, producer) = Coordinator::ongoing();
    let records = c.log.len();
    let transactions = [1, 2].map(|partition| AddPartitionsToTxnTransaction {
        transactional_id: ID.into(),
        producer_id: producer.id,
        topics: topics(&[partition]),
        ..Default::default()
    });
    let request =
        AddPartitionsToTxnRequest { transactions: transactions.into(), ..Default::default() };

    let results = c.send::<AddPartitionsToTxnResponse>(4, request).results_by_transaction;
    let codes =
        results.iter().map(|one| one.topic_results[0].results_by_partition[0].partition_error_code);
    assert_eq!(Vec::from_iter(codes), [E::NONE, E::CONCURRENT_TRANSACTIONS]);
    assert_eq!(c.log.len(), records + 1);
}

#[test]
fn config_is_set_and_validated_by_kafka_property_name() {
    let mut config = TransactionConfig::default();
    assert_eq!(config.set("transaction.max.timeout.ms", "5"), Ok(true));
    assert_eq!(config.set("transaction.version", "1"), Ok(true));
    assert_eq!(config.set("num.partitions", "1"), Ok(false));
    assert!(config.set("transactional.id.expiration.ms", "0").is_err());
    assert_eq!((config.max_timeout_ms, config.protocol), (5, V1));
}
