//! The broker keeps `acks=0` batches while their log fails, within limits.

use std::time::Duration;

use kafka_broker::{Broker, Limits};
use kafka_wire::ErrorCode as E;
use kafka_wire::messages::ProduceRequest;
use tokio::time::{Instant, sleep};

use crate::counting::held;
use crate::events::lines;
use crate::forgetful::forgetful_server;
use crate::probe::{Broken, Probe};
use crate::support::*;

const FIRST: (&str, i32) = ("orders", 0);
const OTHER: (&str, i32) = ("orders", 1);

async fn start(limits: Limits) -> (Probe, Broker, Client) {
    let probe = Probe::default();
    let broker = with_orders(probe.clone(), config().with_limits(limits)).await;
    let client = Client::of(&broker.server());
    (probe, broker, client)
}

fn request(place: (&str, i32), text: &str) -> ProduceRequest {
    ProduceRequest { acks: 0, ..produce(place, NO_PRODUCER_ID, None, 1, &[text]) }
}

/// Sends a batch for each text, and checks that the connection stays open.
async fn send(client: &mut Client, texts: &[&str]) {
    texts.iter().for_each(|text| client.queue(&request(FIRST, text), 12));
    client.send(&metadata("orders"), 12).await;
}

/// Repairs the store, and returns the records and the number of dropped batches.
async fn outcome(probe: &Probe, broker: &Broker) -> (String, u64) {
    probe.dials().broken = None;
    probe.dials().fails = None;
    sleep(MINUTE).await;
    let status = broker.status();
    assert_eq!(status.waiting_bytes, 0);
    (texts(&broker.read("orders", 0, 0, 1 << 20).await.unwrap()).concat(), status.dropped_batches)
}

#[tokio::test(start_paused = true)]
async fn batches_are_stored_once_and_in_order_after_failed_writes() {
    for broken in [Broken::Fails, Broken::InDoubt, Broken::Hangs, Broken::Panics] {
        let (probe, broker, mut client) = start(Limits::default()).await;
        probe.dials().delay = SECOND;
        probe.dials().broken = Some(("-0", broken));
        send(&mut client, &["a", "b", "c"]).await;
        sleep(10 * SECOND).await;
        send(&mut client, &["d", "e"]).await;

        probe.dials().broken = None;
        send(&mut client, &["f"]).await;
        assert_eq!(outcome(&probe, &broker).await, ("abcdef".into(), 0));
    }
}

#[tokio::test(start_paused = true)]
async fn batches_wait_for_a_log_that_has_never_opened() {
    let (probe, broker, mut client) = start(Limits::default()).await;
    probe.fail(|method, _| method == "open");
    send(&mut client, &["a", "b"]).await;
    sleep(MINUTE).await;
    probe.dials().fails = None;
    sleep(MINUTE).await;
    assert_eq!(broker.status().waiting_bytes, 0);
    assert_eq!(outcome(&probe, &broker).await, ("ab".into(), 0));
}

#[tokio::test(start_paused = true)]
async fn batches_are_dropped_after_two_minutes() {
    let (probe, broker, mut client) = start(Limits::default()).await;
    probe.dials().broken = Some(("-0", Broken::Fails));
    send(&mut client, &["a"]).await;
    sleep(MINUTE).await;
    send(&mut client, &["b"]).await;
    sleep(MINUTE + 5 * SECOND).await;
    assert_eq!(outcome(&probe, &broker).await, ("b".into(), 1));
}

#[tokio::test(start_paused = true)]
async fn a_failing_log_keeps_a_limited_backlog_and_delays_no_other_log() {
    let (probe, broker, mut client) = start(Limits::default()).await;
    probe.dials().broken = Some(("-0", Broken::Fails));
    send(&mut client, &["a"]).await;
    let size = broker.status().waiting_bytes;

    for (per_log, total) in [(2, 100), (100, 2)] {
        let mut limits = Limits::default();
        (limits.max_waiting_bytes_per_log, limits.max_waiting_bytes) =
            (per_log * size, total * size);
        let (probe, broker, mut client) = start(limits).await;
        probe.dials().broken = Some(("-0", Broken::Fails));
        send(&mut client, &["a", "b", "c", "d", "e"]).await;
        assert_eq!(broker.status().waiting_bytes, 2 * size);

        let began = Instant::now();
        let response = client.produce(&ProduceRequest { acks: -1, ..request(OTHER, "x") }).await;
        assert_eq!((response.error_code, began.elapsed()), (E::NONE, Duration::ZERO));
        assert_eq!(outcome(&probe, &broker).await, ("ab".into(), 3));
    }
}

#[tokio::test(start_paused = true)]
async fn a_backlog_does_not_keep_a_trim_from_freeing_the_disk() {
    let (probe, broker, mut client) = start(Limits::default()).await;
    broker.append("orders", 0, &[value("old")]).await.unwrap();
    let mut is_full = true;
    probe.fail(move |method, log| {
        is_full &= method != "trim";
        is_full && method == "append" && log.ends_with("-0")
    });
    send(&mut client, &["a"]).await;
    client.send(&delete_records(FIRST, 1), 2).await;
    sleep(10 * SECOND).await;
    assert_eq!(texts(&broker.read("orders", 0, 1, 1000).await.unwrap()), ["a"]);
}

#[tokio::test(start_paused = true)]
async fn a_backlog_does_not_block_shutdown() {
    let (probe, broker, mut client) = start(Limits::default()).await;
    probe.dials().broken = Some(("-0", Broken::Fails));
    send(&mut client, &["a"]).await;

    let began = Instant::now();
    shut_down(broker.clone()).await;
    assert!(began.elapsed() < SECOND);
    assert_eq!(broker.status().dropped_batches, 1);
    sleep(MINUTE).await;
    assert_eq!(broker.status().dropped_batches, 1);
}

#[tokio::test(start_paused = true)]
async fn a_backlog_is_written_only_under_the_lease() {
    let (probe, broker, mut client) = start(Limits::default()).await;
    broker.offsets("orders", 0).await.unwrap();
    probe.dials().broken = Some(("-0", Broken::Fails));
    send(&mut client, &["a"]).await;
    probe.fail(|_, log| log == "metadata");
    sleep(MINUTE / 2).await;

    probe.dials().broken = None;
    let appends = probe.dials().appends;
    sleep(MINUTE / 2).await;
    assert_eq!(probe.dials().appends, appends);
    assert_eq!(outcome(&probe, &broker).await, ("a".into(), 0));
}

#[tokio::test(start_paused = true)]
async fn rejected_batches_count_as_dropped_only_with_acks_0() {
    let (_, broker, mut client) = start(Limits::default()).await;
    let missing = request(("missing", 0), "a");
    client.produce(&ProduceRequest { acks: 1, ..missing.clone() }).await;
    client.queue(&missing, 12);
    assert!(client.receive::<ProduceRequest>(12).await.is_none());
    assert_eq!(broker.status().dropped_batches, 1);
}

#[tokio::test(start_paused = true)]
async fn queued_batch_does_not_keep_its_request_in_memory() {
    for is_forgotten in [false, true] {
        let (probe, broker, mut client) = start(Limits::default()).await;
        if is_forgotten {
            client = Client::of(&forgetful_server(&broker, -1));
        }
        probe.dials().broken = Some(("-0", Broken::Hangs));
        // The padding is an unknown tagged field.
        let mut padded = ProduceRequest { timeout_ms: 1000, ..request(FIRST, "a") };
        padded.unknown_tagged_fields.insert(99, vec![0; 500_000]);

        let before = held();
        (0..20).for_each(|_| client.queue(&padded, 12));
        client.send(&metadata("orders"), 12).await;
        drop(client);
        sleep(5 * SECOND).await;
        assert!(broker.status().waiting_bytes > 0);
        assert!(held().saturating_sub(before) < 500_000, "{}", held() - before);
    }
}

#[tokio::test(start_paused = true)]
async fn tiny_batches_use_no_more_memory_than_they_are_charged() {
    for broken in [Broken::Hangs, Broken::Fails] {
        let (probe, broker, mut client) = start(Limits::default()).await;
        send(&mut client, &["opens the log"]).await;
        probe.dials().broken = Some(("-0", broken));

        let before = held();
        // One more than a power of two leaves the most spare capacity in a queue.
        let tiny = ProduceRequest { timeout_ms: 1000, ..request(FIRST, "a") };
        (0..2050).for_each(|_| client.queue(&tiny, 12));
        client.send(&metadata("orders"), 12).await;
        drop(client);
        sleep(5 * SECOND).await;
        let [used, charged] = [held() - before, broker.status().waiting_bytes];
        assert!((charged / 2..=charged).contains(&used), "{used} bytes for {charged}");
    }
}

#[tokio::test(start_paused = true)]
async fn drops_are_logged_with_their_cause_and_rate_limited() {
    let (probe, broker, mut client) = start(Limits::default()).await;
    let drops = || Vec::from_iter(lines().into_iter().filter(|line| line.contains("acks=0")));
    drops();
    probe.dials().broken = Some(("-0", Broken::Fails));
    send(&mut client, &["a", "b"]).await;
    sleep(3 * MINUTE).await;
    let expired = drops().concat();
    assert!(
        expired.contains("topic=\"orders\" partition=0 batches=2 cause=writes have"),
        "{expired}"
    );

    sleep(MINUTE).await;
    for _ in 0..20 {
        let mut client = Client::of(&broker.server());
        client.queue(&request(("missing", 3), "a"), 12);
        assert!(client.receive::<ProduceRequest>(12).await.is_none());
    }
    let rejected = drops();
    assert_eq!((rejected.len(), broker.status().dropped_batches), (5, 22));
    assert!(rejected[0].contains("topic=\"missing\" partition=3 batches=1"), "{rejected:?}");
}
