//! Tests the status and errors that the broker reports to the application.

use std::error::Error as _;
use std::panic::{RefUnwindSafe, UnwindSafe};
use std::{fmt, io};

use kafka_broker::{
    Block, Broker, Error, ErrorKind, Log, LogKind, LogName, MemoryLog, MemoryStore, Store,
    StoreError,
};
use kafka_wire::messages::*;
use kafka_wire::records::{BatchOptions, RecordBatchBuilder};
use kafka_wire::{ApiKey, ErrorCode as E};
use tokio::time::sleep;

use crate::probe::{Broken, Probe};
use crate::support::*;

const FIRST: (&str, i32) = ("orders", 0);
const MISSING: (&str, i32) = ("orders", 9);

#[tokio::test(start_paused = true)]
async fn status_counts_requests_and_top_level_and_partition_errors_per_api() {
    let broker = with_orders(MemoryStore::new(), config()).await;
    let (mut client, mut other) = (Client::of(&broker.server()), Client::of(&broker.server()));
    client.send(&ApiVersionsRequest::default(), 0).await;
    // A size and a header without a client id; a size, a correlation id, a code and an array.
    let status = broker.status();
    let listed = broker.server().apis().count() as u64;
    assert_eq!((status.bytes_in, status.bytes_out), (14, 14 + 6 * listed));

    for partition in [FIRST, MISSING] {
        client.produce(&produce(partition, NO_PRODUCER_ID, None, 1, &["a"])).await;
        other.fetch(&fetch(partition, 0, false)).await;
        client.send(&list_offsets(partition, -1), 7).await;
        other.send(&commit("g", partition, 1), 2).await;
    }
    client.send(&HeartbeatRequest { group_id: "g".into(), ..Default::default() }, 4).await;

    let apis = broker.status().apis;
    let counts = |key| (apis[&key].requests, Vec::from_iter(apis[&key].errors.clone()));
    for key in [ApiKey::PRODUCE, ApiKey::FETCH, ApiKey::LIST_OFFSETS, ApiKey::OFFSET_COMMIT] {
        assert_eq!(counts(key), (2, vec![(E::UNKNOWN_TOPIC_OR_PARTITION, 1)]), "{key}");
    }
    assert_eq!(counts(ApiKey::HEARTBEAT), (1, vec![(E::UNKNOWN_MEMBER_ID, 1)]));
    assert_eq!((counts(ApiKey::API_VERSIONS), apis.len()), ((1, vec![]), 6));
}

#[tokio::test(start_paused = true)]
async fn offsets_and_lag_are_unknown_until_a_partition_opens() {
    let probe = Probe::default();
    let broker = with_orders(probe.clone(), config()).await;
    broker.append("orders", 0, &[value("a"), value("b"), value("c")]).await.unwrap();
    broker
        .commit_position("g", &broker.topic("orders").await.unwrap(), 0, at_offset(1))
        .await
        .unwrap();
    shut_down(broker.clone()).await;
    assert!(!broker.status().has_lease);

    let broker = Broker::open(probe.clone(), config()).await.unwrap();
    let seen = || {
        probe.fail(|method, _| panic!("the status calls {method}"));
        let status = broker.status();
        probe.fail(|_, _| false);
        let orders = status.partitions.iter().find(|it| it.topic == "orders").unwrap();
        let [group] = &status.group_offsets[..] else { panic!("{status:?}") };
        assert!(status.has_lease && status.store.values().all(|it| it.failures == 0));
        (orders.offsets.clone(), group.offset, group.lag)
    };
    assert_eq!(seen(), (None, 1, None));
    broker.offsets("orders", 0).await.unwrap();
    assert_eq!(seen(), (Some(0..3), 1, Some(2)));
}

#[tokio::test(start_paused = true)]
async fn reports_the_age_of_the_oldest_open_transaction() {
    let broker = with_orders(MemoryStore::new(), Clock::new().config(1, 1 << 20)).await;
    let mut client = Client::of(&broker.server());
    let mut writers = Vec::new();
    for id in ["old", "young"] {
        let writer = transactional(&mut client, id).await;
        client.produce(&produce(FIRST, writer, Some(id), 1, &["a"])).await;
        writers.push((id, writer));
        sleep(10 * SECOND).await;
    }

    for ((id, writer), age) in writers.into_iter().zip([20, 11]) {
        assert_eq!(broker.status().oldest_transaction.map(|it| it.as_secs()), Some(age));
        end_transaction(&mut client, id, writer, true).await;
        sleep(SECOND).await;
    }
    assert_eq!(broker.status().oldest_transaction, None);
}

#[tokio::test(start_paused = true)]
async fn broker_epoch_increases_on_failover_even_if_the_clock_is_behind() {
    let store = MemoryStore::new();
    let first = Broker::open(store.clone(), config()).await.unwrap();
    let second = Broker::open(store, Clock::new().set_to(1).config(1, 1 << 20)).await.unwrap();
    assert!(second.epoch() > first.epoch());
}

#[tokio::test(start_paused = true)]
async fn produced_bytes_count_as_waiting_until_stored_then_as_cached() {
    let probe = Probe::default();
    let broker = with_orders(probe.clone(), config()).await;
    let (mut client, before) = (Client::of(&broker.server()), broker.status());
    probe.dials().delay = 2 * SECOND;

    let request = produce(FIRST, NO_PRODUCER_ID, None, 1, &[[0; 50_000]]);
    let meanwhile = async {
        sleep(SECOND).await;
        broker.status()
    };
    let (_, meanwhile) = tokio::join!(client.produce(&request), meanwhile);
    assert!((50_000..51_000).contains(&meanwhile.waiting_bytes), "{meanwhile:?}");
    assert_eq!(meanwhile.cached_bytes, before.cached_bytes);

    let after = broker.status();
    assert_eq!(after.waiting_bytes, 0);
    assert!((50_000..51_000).contains(&(after.cached_bytes - before.cached_bytes)), "{after:?}");
    let [before, after] = [before, after].map(|status| status.store["append"]);
    assert_eq!((after.calls - before.calls, after.time - before.time), (1, 2 * SECOND));
}

#[tokio::test(start_paused = true)]
async fn log_is_listed_as_failing_until_it_recovers_or_a_minute_passes() {
    let probe = Probe::default();
    let broker = with_orders(probe.clone(), config()).await;
    let topic_id = broker.topic("orders").await.unwrap().id;
    let failing = || Vec::from_iter(broker.status().failing_logs.keys().map(LogName::kind));
    let records = |partition| LogKind::Records { topic_id, partition };

    probe.dials().broken = Some(("", Broken::Fails));
    for partition in [0, 1] {
        broker.append("orders", partition, &[value("a")]).await.unwrap_err();
    }
    // Both have opened again by then, which proves nothing of their appends.
    sleep(10 * SECOND).await;
    assert_eq!(failing(), [records(0), records(1)]);
    assert_eq!(broker.status().store["append"].failures, 2);

    probe.dials().broken = None;
    broker.append("orders", 0, &[value("a")]).await.unwrap();
    assert_eq!(failing(), [records(1)]);
    sleep(MINUTE).await;
    assert_eq!(failing(), []);
}

#[derive(Debug)]
struct DbError(io::Error);

impl fmt::Display for DbError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("db error")
    }
}

impl std::error::Error for DbError {
    fn source(&self) -> Option<&(dyn std::error::Error + 'static)> {
        Some(&self.0)
    }
}

/// Opens no partition's records, with an error that has a cause.
pub(crate) struct Constrained(pub(crate) MemoryStore);

impl Store for Constrained {
    type Log = MemoryLog;

    async fn open(&self, name: &LogName, epoch: u64) -> Result<MemoryLog, StoreError> {
        if matches!(name.kind(), LogKind::Records { .. }) {
            return Err(DbError(io::Error::other("violates a constraint\nDETAIL: a row")).into());
        }
        self.0.open(name, epoch).await
    }

    async fn delete(&self, name: &LogName) -> Result<(), StoreError> {
        self.0.delete(name).await
    }
}

#[tokio::test(start_paused = true)]
async fn store_error_keeps_its_source_chain_and_names_the_partition() {
    fn source(error: &(impl std::error::Error + UnwindSafe + RefUnwindSafe)) -> &DbError {
        error.source().unwrap().downcast_ref().unwrap()
    }
    let broker = with_orders(Constrained(MemoryStore::new()), config()).await;
    let error: Error = broker.append("orders", 1, &[value("a")]).await.unwrap_err();

    assert!(source(&error).source().unwrap().is::<io::Error>());
    let end = r"of the partition orders-1: db error: violates a constraint\nDETAIL: a row";
    assert!(error.to_string().ends_with(end), "{error}");
}

#[tokio::test(start_paused = true)]
async fn unrecognized_metadata_is_reported_as_corrupt_not_as_newer() {
    let store = MemoryStore::new();
    let mut builder = RecordBatchBuilder::new(BatchOptions::new()).unwrap();
    builder.append(0, None, Some(b"{\"of\": \"another log\"}"), &[]).unwrap();
    let block = Block { offsets: 0..1, bytes: builder.build().unwrap().into() };
    store
        .open(&LogName::new("metadata").unwrap(), 1)
        .await
        .unwrap()
        .append(&[block])
        .await
        .unwrap();

    let error = Broker::open(store, config()).await.unwrap_err();
    assert!(error.kind() == ErrorKind::Damaged && !error.to_string().contains("newer"), "{error}");
}
