//! Tests retention and compaction across restarts, and on stores that fail or cannot replace.

use std::time::Duration;

use bytes::Bytes;
use kafka_broker::__testing::simulate;
use kafka_broker::{Broker, MemoryStore, Record, Store};
use tokio::time::{Instant, sleep};

use crate::probe::{Broken, Probe};
use crate::support::*;

const MINUTE: Duration = Duration::from_secs(60);
const COMPACTED: [(&str, &str); 2] = [("cleanup.policy", "compact"), ("segment.bytes", "1048576")];

/// A broker whose clock is the paused one.
async fn open(store: &(impl Store + Clone), began: Instant, seed: u64) -> Broker {
    let mut config = config();
    let now = move || 1_700_000_000_000 + i64::try_from(began.elapsed().as_millis()).unwrap();
    simulate(&mut config, now, seed, 1 << 20);
    Broker::open(store.clone(), config).await.unwrap()
}

/// Appends records of 100 KB, of which ten fill a segment of a MiB.
async fn fill(broker: &Broker, keys: impl IntoIterator<Item = u8>) {
    for key in keys {
        let record = Record::new(Some(vec![key].into()), Some(Bytes::from_static(&[0; 100_000])));
        broker.append("table", 0, &[record]).await.unwrap();
    }
}

async fn offsets(broker: &Broker) -> Vec<i64> {
    let start = broker.offsets("table", 0).await.unwrap().start;
    let records = broker.read("table", 0, start, usize::MAX).await.unwrap();
    records.iter().map(|record| record.offset).collect()
}

#[tokio::test(start_paused = true)]
async fn retention_frees_a_log_that_nobody_has_opened() {
    let (store, began) = (MemoryStore::new(), Instant::now());
    let first = open(&store, began, 1).await;
    let configs = [("retention.bytes", "1200000"), ("segment.bytes", "1048576")];
    first.create_topic("table", 1, &configs).await.unwrap();
    fill(&first, 0..45).await;
    drop(first);

    let second = open(&store, began, 2).await;
    sleep(MINUTE).await;
    assert!((1_500_000..1_600_000).contains(&store.size()), "{}", store.size());
    drop(second);
    assert_eq!(offsets(&open(&store, began, 3).await).await, Vec::from_iter(30..45));
}

#[tokio::test(start_paused = true)]
async fn retention_deletes_nothing_until_the_start_is_stored() {
    let probe = Probe::default();
    let broker = open(&probe, Instant::now(), 1).await;
    broker.create_topic("table", 1, &[("retention.ms", "1000")]).await.unwrap();
    fill(&broker, 0..2).await;

    probe.dials().broken = Some(("metadata", Broken::Fails));
    sleep(MINUTE).await;
    assert_eq!(offsets(&broker).await, [0, 1]);

    probe.dials().broken = None;
    sleep(5 * MINUTE).await;
    assert_eq!(broker.offsets("table", 0).await.unwrap(), 2..2);
    assert!(probe.store.size() < 100_000);
}

#[tokio::test(start_paused = true)]
async fn a_restart_knows_how_far_a_log_is_compacted() {
    let (store, began) = (MemoryStore::new(), Instant::now());
    let first = open(&store, began, 1).await;
    first.create_topic("table", 1, &COMPACTED).await.unwrap();
    fill(&first, (0..61).map(|n| n % 15)).await;
    sleep(MINUTE).await;
    assert_eq!(offsets(&first).await, Vec::from_iter(45..61));
    assert!(store.size() < 1_700_000);
    drop(first);

    // One dirty segment is less than the 15 clean records, and two are more.
    let second = open(&store, began, 2).await;
    fill(&second, [0; 10]).await;
    sleep(MINUTE).await;
    assert_eq!(offsets(&second).await, Vec::from_iter(45..71));
    fill(&second, [0; 10]).await;
    sleep(MINUTE).await;
    assert_eq!(offsets(&second).await, Vec::from_iter((46..60).chain([79, 80])));
}

#[tokio::test(start_paused = true)]
async fn a_store_that_cannot_replace_keeps_all_records() {
    let probe = Probe::default();
    let broker = open(&probe, Instant::now(), 1).await;
    broker.create_topic("table", 1, &COMPACTED).await.unwrap();
    fill(&broker, [0; 21]).await;
    sleep(MINUTE).await;

    fill(&broker, [0]).await;
    assert_eq!(offsets(&broker).await, Vec::from_iter(0..22));
}
