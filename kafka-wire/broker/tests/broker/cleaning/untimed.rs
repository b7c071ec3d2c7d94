//! Tests retention and compaction of records without a timestamp.

use std::time::Duration;

use kafka_broker::{Broker, MemoryStore};
use tokio::time::sleep;

use super::unusual_batches::{encode, send};
use super::{configure, offsets, open};
use crate::support::*;

const DAY_MS: i64 = 86_400_000;
/// Enough for a retention check.
const CHECK: Duration = Duration::from_mins(6);

/// Creates the topic `table`, which keeps its records for four hours.
async fn create(broker: &Broker, config: (&str, &str)) {
    broker.create_topic("table", 1, &[("retention.ms", "14400000"), config]).await.unwrap();
}

async fn put(broker: &Broker, timestamp: i64, key: &str, value: &str) {
    send(broker, None, encode(&[(0, timestamp, key, Some(value))], 0, NO_PRODUCER_ID)).await;
}

async fn start(broker: &Broker) -> i64 {
    broker.offsets("table", 0).await.unwrap().start
}

#[tokio::test(start_paused = true)]
async fn segments_expire_together_despite_restarts() {
    for (timestamp, crashes) in [(-1, false), (-DAY_MS, true)] {
        let (store, clock) = (MemoryStore::new(), Clock::new());
        let mut broker = open(&store, clock, 1).await;
        create(&broker, ("segment.bytes", "1048576")).await;
        // The records must not count as old as the store.
        sleep(HOUR).await;
        for _ in 0..5 {
            put(&broker, timestamp, "key", &"x".repeat(600_000)).await;
        }

        for seed in [2, 3] {
            sleep(2 * HOUR - MINUTE).await;
            assert_eq!(start(&broker).await, 0);
            if !crashes {
                shut_down(broker).await;
            }
            broker = open(&store, clock, seed).await;
        }
        sleep(2 * CHECK).await;
        assert_eq!(start(&broker).await, 5);
    }
}

#[tokio::test(start_paused = true)]
async fn slow_log_rolls_by_time_and_loses_no_record_early() {
    let broker = open(&MemoryStore::new(), Clock::new(), 1).await;
    create(&broker, ("segment.ms", "1200000")).await;
    for offset in 0..48 {
        put(&broker, -1, "key", "value").await;
        // Four hours have 24 records, and a segment covers at most two spans of three.
        let kept = offset + 1 - start(&broker).await;
        assert!((24.min(offset + 1)..=31).contains(&kept), "{kept} records at {offset}");
        sleep(10 * MINUTE).await;
    }
}

#[tokio::test(start_paused = true)]
async fn records_are_compacted_and_keep_their_age() {
    let broker = open(&MemoryStore::new(), Clock::new(), 1).await;
    create(&broker, ("cleanup.policy", "compact,delete")).await;
    configure(&broker, "segment.ms", "60000").await;
    for key in ["a", "b", "a", "c"] {
        put(&broker, -1, key, "value").await;
        sleep(CHECK).await;
    }
    configure(&broker, "min.cleanable.dirty.ratio", "0").await;
    sleep(3 * HOUR).await;
    assert_eq!(offsets(&broker).await, [1, 2, 3]);

    sleep(HOUR).await;
    assert_eq!(start(&broker).await, 4);
}

#[tokio::test(start_paused = true)]
async fn old_timestamp_does_not_expire_an_earlier_record_without_one() {
    let clock = Clock::new();
    let broker = open(&MemoryStore::new(), clock, 1).await;
    create(&broker, ("segment.ms", "60000")).await;
    for timestamp in [-1, clock.now() - 30 * DAY_MS] {
        put(&broker, timestamp, "key", "value").await;
    }
    sleep(4 * HOUR - MINUTE).await;
    assert_eq!(start(&broker).await, 0);
    sleep(2 * CHECK).await;
    assert_eq!(start(&broker).await, 2);
}
