//! Tests what clients see when the store fails, hangs or returns corrupt data.

use std::time::Duration;

use kafka_broker::__testing::simulate;
use kafka_broker::{Broker, ErrorKind, Limits};
use kafka_wire::ErrorCode as E;
use kafka_wire::messages::*;
use tokio::time::{Instant, sleep};

use crate::probe::{Broken, Probe};
use crate::support::*;

const FIRST: (&str, i32) = ("orders", 0);
const OTHER: (&str, i32) = ("orders", 1);

#[tokio::test(start_paused = true)]
async fn failed_write_returns_an_error_and_its_retry_is_stored_once() {
    for (broken, code) in [
        (Broken::Fails, E::KAFKA_STORAGE_ERROR),
        (Broken::Panics, E::KAFKA_STORAGE_ERROR),
        (Broken::Hangs, E::REQUEST_TIMED_OUT),
    ] {
        let probe = Probe::default();
        let broker = with_orders(probe.clone(), config()).await;
        let mut client = Client::of(&broker.server());
        let request = produce(FIRST, Writer { id: 7, epoch: 0, sequence: 0 }, None, 1, &["a"]);

        probe.dials().broken = Some(("-0", broken));
        assert_eq!(client.produce(&request).await.error_code, code);
        assert_eq!(client.fetch(&fetch(FIRST, 0, false)).await.high_watermark, 0);

        // No other log waits for this one.
        let began = Instant::now();
        assert_eq!(
            client.produce(&produce(OTHER, NO_PRODUCER_ID, None, 1, &["b"])).await.error_code,
            E::NONE
        );
        assert_eq!(began.elapsed(), Duration::ZERO);

        probe.dials().broken = None;
        sleep(Duration::from_secs(60)).await;
        for _ in 0..2 {
            let response = client.produce(&request).await;
            assert_eq!((response.error_code, response.base_offset), (E::NONE, 0));
        }
        assert_eq!(texts(&broker.read("orders", 0, 0, 1000).await.unwrap()), ["a"]);
    }
}

#[tokio::test(start_paused = true)]
async fn old_produce_version_gets_not_leader_for_a_storage_error() {
    let probe = Probe::default();
    let broker = with_orders(probe.clone(), config()).await;
    probe.dials().broken = Some(("-0", Broken::Fails));
    let response = Client::of(&broker.server())
        .send(&produce(FIRST, NO_PRODUCER_ID, None, 1, &["a"]), 3)
        .await;
    assert_eq!(produced(response).error_code, E::NOT_LEADER_OR_FOLLOWER);
}

#[tokio::test(start_paused = true)]
async fn create_topic_succeeds_when_a_snapshot_trims_metadata_mid_read() {
    let (probe, mut limits) = (Probe::default(), Limits::default());
    limits.max_cached_bytes = 0;
    let mut config = config().with_limits(limits);
    simulate(&mut config, || 0, 0, 1000);
    let broker = Broker::open(probe.clone(), config).await.unwrap();

    // Both read the log from the same offset. The first is large enough for a snapshot.
    probe.dials().read_delays = [1, 2].map(Duration::from_secs).into();
    let (large, small) =
        tokio::join!(broker.create_topic("large", 100, &[]), broker.create_topic("small", 1, &[]));
    large.unwrap();
    small.unwrap();
    assert_eq!(broker.offsets("small", 0).await.unwrap(), 0..0);
}

#[tokio::test(start_paused = true)]
async fn produce_to_a_slow_store_times_out_and_queues_only_up_to_the_byte_limit() {
    let (probe, mut limits) = (Probe::default(), Limits::default());
    limits.max_waiting_bytes_per_log = 4000;
    let broker = with_orders(probe.clone(), config().with_limits(limits)).await;
    probe.dials().delay = Duration::from_secs(12);

    let mut producers = tokio::task::JoinSet::new();
    for id in 0..10 {
        let mut client = Client::of(&broker.server());
        let request = produce(FIRST, Writer { id, epoch: 0, sequence: 0 }, None, 1, &[[0; 1000]]);
        producers.spawn(async move { client.produce(&request).await.error_code });
    }
    assert_eq!(producers.join_all().await, [E::REQUEST_TIMED_OUT; 10]);

    // Only two had room, and they land as in Kafka.
    sleep(Duration::from_secs(60)).await;
    assert_eq!(broker.offsets("orders", 0).await.unwrap(), 0..2);
}

#[tokio::test(start_paused = true)]
async fn timed_out_batch_without_a_producer_id_is_discarded_unless_its_write_has_begun() {
    let probe = Probe::default();
    let broker = with_orders(probe.clone(), config()).await;
    let mut client = Client::of(&broker.server());
    let request = |text: &str| produce(FIRST, NO_PRODUCER_ID, None, 1, &[text]);

    probe.dials().delay = 28 * SECOND;
    for (text, seconds) in [("begun", 15), ("retried", 10)] {
        let began = Instant::now();
        let code = client.produce(&request(text)).await.error_code;
        assert_eq!((code, began.elapsed().as_secs()), (E::REQUEST_TIMED_OUT, seconds));
    }
    probe.dials().delay = Duration::ZERO;
    assert_eq!(client.produce(&request("retried")).await.error_code, E::NONE);
    assert_eq!(texts(&broker.read("orders", 0, 0, 1000).await.unwrap()), ["begun", "retried"]);
}

#[tokio::test(start_paused = true)]
async fn write_that_ends_just_after_the_timeout_is_acknowledged_if_a_retry_would_duplicate_it() {
    let idempotent = Writer { id: 7, epoch: 0, sequence: 0 };
    for (writer, code) in [(NO_PRODUCER_ID, E::NONE), (idempotent, E::REQUEST_TIMED_OUT)] {
        let probe = Probe::default();
        let broker = with_orders(probe.clone(), config()).await;
        probe.dials().delay = 12 * SECOND;
        let request = produce(FIRST, writer, None, 1, &["a"]);
        assert_eq!(Client::of(&broker.server()).produce(&request).await.error_code, code);
    }
}

#[tokio::test(start_paused = true)]
async fn waiting_trim_does_not_make_a_begun_write_time_out() {
    let probe = Probe::default();
    let broker = with_orders(probe.clone(), config()).await;
    let [mut producer, mut admin] = [(); 2].map(|()| Client::of(&broker.server()));
    let request = produce(FIRST, NO_PRODUCER_ID, None, 1, &["a"]);
    producer.produce(&request).await;

    // The trim is queued after 12 seconds, during the write and before its timeout.
    probe.dials().delay = 12 * SECOND;
    admin.queue(&delete_records(FIRST, 1), 2);
    let write = async {
        sleep(6 * SECOND).await;
        producer.produce(&request).await.error_code
    };
    let (_, code) = tokio::join!(admin.receive::<DeleteRecordsRequest>(2), write);
    assert_eq!(code, E::NONE);
}

#[tokio::test(start_paused = true)]
async fn queued_batch_is_stored_although_its_client_has_disconnected() {
    let probe = Probe::default();
    let broker = with_orders(probe.clone(), config()).await;
    probe.dials().delay = 2 * SECOND;

    let mut client = Client::of(&broker.server());
    client.queue(&metadata("orders"), 12);
    for text in ["a", "b"] {
        client.queue(&produce(FIRST, NO_PRODUCER_ID, None, 1, &[text]), 12);
    }
    client.receive::<MetadataRequest>(12).await.unwrap();
    drop(client);
    sleep(MINUTE).await;
    assert_eq!(texts(&broker.read("orders", 0, 0, 1000).await.unwrap()), ["a", "b"]);
}

fn unacknowledged(text: &str) -> ProduceRequest {
    ProduceRequest { acks: 0, ..produce(FIRST, NO_PRODUCER_ID, None, 1, &[text]) }
}

#[tokio::test(start_paused = true)]
async fn store_stall_beyond_the_request_timeout_keeps_an_acks_0_connection_open() {
    let probe = Probe::default();
    let broker = with_orders(probe.clone(), config()).await;
    probe.dials().delay = 12 * SECOND;

    let mut client = Client::of(&broker.server());
    for text in ["a", "b", "c"] {
        client.queue(&unacknowledged(text), 12);
        client.send(&metadata("orders"), 12).await;
    }
    sleep(MINUTE).await;
    assert_eq!(texts(&broker.read("orders", 0, 0, 1000).await.unwrap()), ["a", "b", "c"]);
}

#[tokio::test(start_paused = true)]
async fn full_queue_blocks_an_acks_0_connection_only_for_the_request_timeout() {
    let (probe, mut limits) = (Probe::default(), Limits::default());
    limits.max_waiting_bytes_per_log = 1;
    let broker = with_orders(probe.clone(), config().with_limits(limits)).await;
    probe.dials().delay = 25 * SECOND;

    let began = Instant::now();
    let mut client = Client::of(&broker.server());
    client.queue(&unacknowledged("queued"), 12);
    client.queue(&unacknowledged("blocked"), 12);
    assert!(client.receive::<ProduceRequest>(12).await.is_none());
    assert_eq!(began.elapsed().as_secs(), 10);

    sleep(MINUTE).await;
    assert_eq!(texts(&broker.read("orders", 0, 0, 1000).await.unwrap()), ["queued"]);
    assert_eq!(broker.status().dropped_batches, 1);
}

#[tokio::test(start_paused = true)]
async fn hung_acks_0_batch_delays_later_requests_only_for_its_timeout() {
    for (timeout_ms, seconds) in [(5000, 5), (i32::MAX, 120)] {
        let (probe, mut limits) = (Probe::default(), Limits::default());
        limits.store_timeout = HOUR;
        let broker = with_orders(probe.clone(), config().with_limits(limits)).await;
        probe.dials().broken = Some(("-0", Broken::Hangs));

        let began = Instant::now();
        let mut client = Client::of(&broker.server());
        client.queue(&ProduceRequest { timeout_ms, ..unacknowledged("a") }, 12);
        let response = client.produce(&produce(OTHER, NO_PRODUCER_ID, None, 1, &["b"])).await;
        assert_eq!((response.error_code, began.elapsed().as_secs()), (E::NONE, seconds));
    }
}

#[tokio::test(start_paused = true)]
async fn hung_acks_0_batch_does_not_keep_a_closing_connection_open() {
    let probe = Probe::default();
    let broker = with_orders(probe.clone(), config()).await;
    probe.dials().broken = Some(("-0", Broken::Hangs));

    let began = Instant::now();
    let mut client = Client::of(&broker.server());
    client.queue(&unacknowledged("a"), 12);
    let malformed_frame = vec![0; 4];
    assert_eq!(client.send_frame(malformed_frame).await, None);
    assert_eq!(began.elapsed().as_secs(), 1);
}

#[tokio::test(start_paused = true)]
async fn topic_is_not_visible_if_its_metadata_write_fails() {
    let probe = Probe::default();
    let broker = with_orders(probe.clone(), config()).await;
    probe.dials().broken = Some(("metadata", Broken::Fails));
    assert_eq!(broker.create_topic("new", 1, &[]).await.unwrap_err().kind(), ErrorKind::Store);
    let unknown = ErrorKind::Refused(E::UNKNOWN_TOPIC_OR_PARTITION);
    assert_eq!(broker.offsets("new", 0).await.unwrap_err().kind(), unknown);

    probe.dials().broken = None;
    broker.create_topic("new", 1, &[]).await.unwrap();
}

#[tokio::test(start_paused = true)]
async fn fetch_reopens_the_log_after_a_failed_store_read() {
    let (probe, mut limits) = (Probe::default(), Limits::default());
    limits.max_cached_bytes = 0;
    let broker = with_orders(probe.clone(), config().with_limits(limits)).await;
    broker.append("orders", 0, &[value("a")]).await.unwrap();

    // Each handle has a connection, and the store has restarted.
    let mut is_open = false;
    probe.fail(move |method, name| {
        is_open |= method == "open" && name.ends_with("-0");
        method == "read" && !is_open
    });
    let mut client = Client::of(&broker.server());
    assert_eq!(client.fetch(&fetch(FIRST, 0, false)).await.error_code, E::KAFKA_STORAGE_ERROR);
    assert_eq!(client.fetch(&fetch(FIRST, 0, false)).await.records.unwrap().batches().count(), 1);
}

#[tokio::test(start_paused = true)]
async fn delete_topics_removes_the_topics_logs_from_the_store() {
    let probe = Probe::default();
    let broker = with_orders(probe.clone(), config()).await;
    let before = probe.dials().names.clone();
    broker.append("orders", 1, &[value("a")]).await.unwrap();
    assert_eq!(probe.dials().names.len(), before.len() + 2);

    let request = DeleteTopicsRequest { topic_names: vec!["orders".into()], ..Default::default() };
    assert_eq!(
        Client::of(&broker.server()).send(&request, 5).await.responses[0].error_code,
        E::NONE
    );
    assert_eq!(probe.dials().names, before);
}
