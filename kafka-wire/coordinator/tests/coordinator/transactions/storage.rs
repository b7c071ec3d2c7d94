//! Tests durability: pending writes, failed writes and restarts.

use std::assert_matches;

use bytes::Bytes;
use kafka_coordinator::transactions::Protocol::{V1, V2};
use kafka_coordinator::transactions::{
    Output, TransactionConfig, TransactionRequest, TransactionResponse, Transactions, Write,
};
use kafka_coordinator::{Mark, Producer, Record, Usage};
use kafka_wire::ErrorCode as E;
use kafka_wire::messages::TransactionLogValue;
use kafka_wire::records::{Batches, Decompressor};

use super::support::{Coordinator, ID, TIMEOUT_MS, TOPIC, add, end, init};

/// Commits, and returns the write of the decision without storing it.
fn commit(c: &mut Coordinator, producer: Producer) -> Mark {
    start_write(c, 5, end(ID, producer, true))
}

/// Handles a request, and returns its write without storing it.
fn start_write(c: &mut Coordinator, version: i16, request: impl Into<TransactionRequest>) -> Mark {
    c.inner.handle(c.now, (), version, request.into(), |_, _| true);
    let Some(Output::Store { mark, .. }) = c.inner.poll() else { panic!("no write") };
    assert!(c.inner.poll().is_none());
    mark
}

fn start_verification(c: &mut Coordinator, producer: Producer, partition: i32) {
    let write = Write { transactional_id: ID, producer, topic: TOPIC, partition, protocol: V1 };
    c.inner.verify(c.now, (), &write);
}

/// Takes the verification results that are ready, and stores no write.
fn verified(c: &mut Coordinator) -> Vec<Result<(), E>> {
    let results = std::iter::from_fn(|| c.inner.poll()).filter_map(|output| match output {
        Output::Verified { result, .. } => Some(result),
        _ => None,
    });
    results.collect()
}

#[test]
fn verification_does_not_wait_for_the_writes_of_other_ids() {
    for restarts in [false, true] {
        let (mut c, producer) = Coordinator::ongoing();
        if restarts {
            c.restart();
        }
        start_write(&mut c, 5, init("other", None));
        start_verification(&mut c, producer, 0);
        start_verification(&mut c, producer, 1);
        assert_eq!(verified(&mut c), [Ok(()), Err(E::TRANSACTION_ABORTABLE)]);
    }
}

#[test]
fn verifications_wait_for_the_writes_of_their_id_and_keep_their_order() {
    let (mut c, producer) = Coordinator::ongoing();
    let earlier = start_write(&mut c, 5, init("earlier", None));
    let added = start_write(&mut c, 3, add(ID, producer, &[1]));
    let later = start_write(&mut c, 5, init("later", None));
    start_verification(&mut c, producer, 1);
    start_verification(&mut c, producer, 2);
    let committed = commit(&mut c, producer);
    start_verification(&mut c, producer, 1);

    let expected = [
        (earlier, vec![]),
        (added, vec![Ok(()), Err(E::TRANSACTION_ABORTABLE)]),
        (later, vec![]),
        (committed, vec![Err(E::INVALID_PRODUCER_EPOCH)]),
    ];
    for (mark, results) in expected {
        c.inner.stored(mark);
        assert_eq!(verified(&mut c), results);
    }
}

#[test]
fn verification_fails_if_the_write_that_adds_its_partition_fails() {
    let (mut c, producer) = Coordinator::ongoing();
    start_write(&mut c, 3, add(ID, producer, &[1]));
    start_verification(&mut c, producer, 1);
    c.inner.resign();
    assert_eq!(verified(&mut c), [Err(E::NOT_COORDINATOR)]);
}

#[test]
fn verification_waits_until_the_expiry_of_its_id_is_stored() {
    let mut c = Coordinator::new();
    let producer = c.init(ID, None).unwrap();
    c.now = c.inner.deadline().unwrap();
    start_verification(&mut c, producer, 0);
    let Some(Output::Store { mark, .. }) = c.inner.poll() else { panic!("no write") };
    assert_eq!(verified(&mut c), []);
    c.inner.stored(mark);
    assert_eq!(verified(&mut c), [Err(E::INVALID_PRODUCER_ID_MAPPING)]);
}

#[test]
fn markers_and_response_wait_for_the_commit_to_be_stored() {
    let (mut c, producer) = Coordinator::ongoing();
    let mark = commit(&mut c, producer);
    c.inner.stored(mark);
    assert_matches!(c.inner.poll(), Some(Output::WriteMarkers(_)));
    assert_matches!(c.inner.poll(), Some(Output::Answer { .. }));
}

#[test]
fn failed_write_returns_not_coordinator_until_reload() {
    let (mut c, producer) = Coordinator::ongoing();
    commit(&mut c, producer);
    c.inner.resign();
    let Some(Output::Answer { response: TransactionResponse::EndTxn(response), .. }) = c.drain()
    else {
        panic!("no answer")
    };
    assert_eq!((response.error_code, c.markers.len()), (E::NOT_COORDINATOR, 0));
    assert_eq!(c.init("other", None), Err(E::NOT_COORDINATOR));
    assert_eq!(c.add(ID, producer, &[1]), [E::NOT_COORDINATOR]);
    assert_eq!(c.verify(ID, producer, 0, V1), Err(E::NOT_COORDINATOR));
    assert_eq!(c.describe(ID).error_code, E::NOT_COORDINATOR);
    assert_eq!((c.log.len(), c.inner.deadline()), (2, None));
    c.restart();
    assert_eq!(c.status(), "Ongoing");
}

#[test]
fn markers_written_accepts_some_partitions_and_ignores_an_older_transaction() {
    let (mut c, producer) = Coordinator::ongoing();
    c.add(ID, producer, &[1]);
    c.end(ID, producer, true, V1).unwrap();
    let mut part = c.markers[0].clone();
    part.partitions.truncate(1);
    c.inner.markers_written(c.now, &part);
    assert_eq!(c.describe(ID).topics[0].partitions, [1]);
    c.write_markers();

    c.add(ID, producer, &[0]);
    c.end(ID, producer, true, V1).unwrap();
    c.inner.markers_written(c.now, &part);
    assert_eq!(c.status(), "PrepareCommit");
}

#[test]
fn transaction_timeout_and_pending_markers_survive_a_restart() {
    let (mut c, _) = Coordinator::ongoing();
    c.advance(TIMEOUT_MS);
    c.restart();
    c.advance(1);
    assert_eq!(c.status(), "PrepareAbort");
    c.restart();
    let marker = c.write_markers()[0];
    assert_eq!((marker.committed, marker.coordinator_epoch, marker.protocol), (false, 2, V2));
    assert_eq!(c.status(), "CompleteAbort");
}

#[test]
fn replay_rejects_corrupt_records_and_skips_unknown_ones() {
    let (mut c, _) = Coordinator::ongoing();
    let good = c.log[1].clone();
    let mut value = good.value.as_ref().unwrap().to_vec();
    let cut = Record { value: Some(value[..9].to_vec().into()), ..good.clone() };
    assert!(c.inner.replay(&cut).is_err());
    value[16] = 6;
    let error = c.inner.replay(&Record { value: Some(value.into()), ..good }).unwrap_err();
    assert_eq!(error.to_string(), "expected a transaction status from 0 to 5, found 6");
    c.inner.replay(&Record { key: Bytes::from_static(&[0, 9]), value: None }).unwrap();
    assert_eq!(c.status(), "Ongoing");
}

/// The file is the `__transaction_state` of a Kafka 4.4.0 broker after two scripts of the
/// interoperability check `transactions`.
#[test]
fn loads_every_transaction_state_written_by_kafka() {
    let log = Bytes::from_static(include_bytes!("transaction_state.log"));
    let mut c = Coordinator::new();
    let mut seen = [false; 6];
    for batch in Batches::new(&log) {
        for record in &batch.unwrap().records(&mut Decompressor::default()).unwrap() {
            let record = record.unwrap();
            let key = Bytes::copy_from_slice(record.key.unwrap());
            c.log.push(Record { key, value: record.value.map(Bytes::copy_from_slice) });
        }
        let last = c.log.last().unwrap().split().unwrap();
        let id = String::from_utf8(last.key.body[2..].to_vec()).unwrap();
        let stored: TransactionLogValue = last.decode_value().unwrap().unwrap();
        let (status, records) = (usize::try_from(stored.transaction_status).unwrap(), c.log.len());
        seen[status] = true;
        c.now = 0;
        c.restart();
        let state = c.describe(&id);
        let partitions = stored.transaction_partitions.unwrap_or_default();
        // An end without partitions needs no markers, so the restart completes it.
        let status =
            if partitions.is_empty() && matches!(status, 2 | 3) { status + 2 } else { status };
        let names = [
            "Empty",
            "Ongoing",
            "PrepareCommit",
            "PrepareAbort",
            "CompleteCommit",
            "CompleteAbort",
        ];
        assert_eq!(state.transaction_state, names[status]);
        assert_eq!(
            (state.producer_id, state.producer_epoch),
            (stored.producer_id, stored.producer_epoch)
        );
        assert_eq!(state.transaction_start_time_ms, stored.transaction_start_timestamp_ms);
        assert_eq!(state.topics.len(), partitions.len());
        c.log.truncate(records);
    }
    assert_eq!(seen, [true; 6]);
}

/// Each id is the name of its state.
#[test]
fn loads_records_written_by_release_0_1_1() {
    let mut c = Coordinator::new();
    for batch in Batches::new(&Bytes::from_static(include_bytes!("written_by_0.1.1.log"))) {
        for record in &batch.unwrap().records(&mut Decompressor::default()).unwrap() {
            let record = record.unwrap();
            let key = Bytes::copy_from_slice(record.key.unwrap());
            c.log.push(Record { key, value: record.value.map(Bytes::copy_from_slice) });
        }
    }
    c.restart();

    let states = [
        ("CompleteCommit", 1, 0),
        ("CompleteAbort", 0, 0),
        ("PrepareCommit", 0, 2),
        ("PrepareAbort", 1, 2),
        ("Ongoing", 0, 2),
        ("Empty", 0, 0),
    ];
    for ((id, epoch, partitions), producer_id) in states.into_iter().zip(0..) {
        let state = c.describe(id);
        assert_eq!((&*state.transaction_state, state.transaction_timeout_ms), (id, TIMEOUT_MS));
        assert_eq!((state.producer_id, state.producer_epoch), (producer_id, epoch));
        assert_eq!(state.topics.iter().flat_map(|topic| &topic.partitions).count(), partitions);
    }
    let markers = c.write_markers().into_iter().map(|one| (one.committed, one.protocol));
    assert_eq!(Vec::from_iter(markers), [(false, V2), (true, V1)]);
}

#[test]
fn memory_limit_is_shared_by_coordinators_but_not_applied_to_replay() {
    let (usage, mut config) = (Usage::default(), TransactionConfig::default());
    config.max_bytes = 600;
    let [mut first, mut second, mut loaded] = [(); 3].map(|()| {
        let mut c = Coordinator::new();
        c.inner = Transactions::with_usage(config.clone(), 0, 0..10, &usage);
        c
    });
    first.init(ID, None).unwrap();
    assert_eq!(second.init("other", None), Err(E::POLICY_VIOLATION));

    loaded.inner.replay(&first.log[0]).unwrap();
    assert_eq!(loaded.status(), "Empty");

    drop((first, loaded));
    assert_eq!(usage.bytes(), 0);
    second.init("other", None).unwrap();
}
