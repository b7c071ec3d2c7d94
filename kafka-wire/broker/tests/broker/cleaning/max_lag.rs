//! Tests that `max.compaction.lag.ms` holds although no append rolls the active segment.

use kafka_broker::{Broker, MemoryStore};
use kafka_wire::ErrorCode;
use tokio::time::sleep;

use super::{configure, offsets, open};
use crate::support::*;

const TABLE: (&str, i32) = ("table", 0);

/// A broker whose topic must be compacted within ten minutes.
async fn with_deadline(store: &MemoryStore, clock: Clock) -> Broker {
    let broker = open(store, clock, 1).await;
    let configs = [("cleanup.policy", "compact"), ("max.compaction.lag.ms", "600000")];
    broker.create_topic("table", 1, &configs).await.unwrap();
    broker
}

async fn put(broker: &Broker, timestamp: i64, value: Option<&str>) {
    let request = produce_keyed(TABLE, NO_PRODUCER_ID, None, timestamp, &[("user", value)]);
    assert_eq!(Client::of(&broker.server()).produce(&request).await.error_code, ErrorCode::NONE);
}

#[tokio::test(start_paused = true)]
async fn deleted_value_in_an_idle_topic_is_erased_at_the_deadline() {
    for has_timestamps in [true, false] {
        let (store, clock) = (MemoryStore::new(), Clock::new());
        let broker = with_deadline(&store, clock).await;
        for value in [Some("address"), None] {
            put(&broker, if has_timestamps { clock.now() } else { -1 }, value).await;
        }
        sleep(9 * MINUTE).await;
        assert_eq!(offsets(&broker).await, [0, 1]);
        shut_down(broker).await;

        let broker = open(&store, clock, 2).await;
        sleep(2 * MINUTE).await;
        assert_eq!(offsets(&broker).await, [1]);
        let replacements = broker.status().store["replace"].calls;
        sleep(HOUR).await;
        assert_eq!(broker.status().store["replace"].calls, replacements);

        let broker = open(&store, clock, 3).await;
        put(&broker, clock.now(), Some("new")).await;
        assert_eq!(offsets(&broker).await, [1, 2]);
    }
}

#[tokio::test(start_paused = true)]
async fn deadline_waits_for_the_minimum_lag_and_for_open_transactions() {
    let clock = Clock::new();
    let broker = with_deadline(&MemoryStore::new(), clock).await;
    configure(&broker, "min.compaction.lag.ms", "300000").await;
    put(&broker, clock.now(), Some("first")).await;
    sleep(9 * MINUTE).await;
    put(&broker, clock.now(), Some("second")).await;

    let mut client = Client::of(&broker.server());
    let mut request = init(Some("app"));
    request.transaction_timeout_ms = 900_000;
    let ids = client.send(&request, 5).await;
    let writer = Writer { id: ids.producer_id, epoch: ids.producer_epoch, sequence: 0 };
    let open = produce_keyed(TABLE, writer, Some("app"), clock.now(), &[("user", None)]);
    assert_eq!(client.produce(&open).await.error_code, ErrorCode::NONE);

    sleep(4 * MINUTE).await;
    assert_eq!(offsets(&broker).await, [0, 1, 2]);
    sleep(2 * MINUTE).await;
    assert_eq!(offsets(&broker).await, [1, 2]);
    end_transaction(&mut client, "app", writer, true).await;
    sleep(11 * MINUTE).await;
    assert_eq!(offsets(&broker).await, [2]);
}

#[tokio::test(start_paused = true)]
async fn old_timestamps_force_one_pass_per_lag() {
    let broker = with_deadline(&MemoryStore::new(), Clock::new()).await;
    for _ in 0..8 {
        put(&broker, 1000, Some("value")).await;
        sleep(MINUTE).await;
    }
    assert_eq!(offsets(&broker).await, Vec::from_iter(0..8));
    sleep(3 * MINUTE).await;
    assert_eq!(offsets(&broker).await, [7]);
}

#[tokio::test(start_paused = true)]
async fn last_batch_of_the_log_never_becomes_empty() {
    let clock = Clock::new();
    let broker = with_deadline(&MemoryStore::new(), clock).await;
    configure(&broker, "cleanup.policy", "delete").await;
    for text in ["keyless", "last"] {
        broker.append("table", 0, &[value(text)]).await.unwrap();
    }
    configure(&broker, "cleanup.policy", "compact").await;
    sleep(11 * MINUTE).await;
    assert_eq!(offsets(&broker).await, [1]);

    put(&broker, clock.now(), Some("value")).await;
    sleep(11 * MINUTE).await;
    assert_eq!(offsets(&broker).await, [2]);
}
