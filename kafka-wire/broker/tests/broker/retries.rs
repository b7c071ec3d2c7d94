//! An idempotent producer that retries its failed batches in order gets no sequence gap.

use std::ops::Range;
use std::sync::Arc;

use kafka_broker::{Broker, Limits};
use kafka_wire::ErrorCode as E;
use kafka_wire::messages::ProduceRequest;
use kafka_wire::server::Peer;
use tokio::time::sleep;

use crate::forgetful::Api;
use crate::probe::{Broken, Probe};
use crate::support::*;

const FIRST: (&str, i32) = ("orders", 0);
const HELD: E = E::NOT_LEADER_OR_FOLLOWER;

/// A broker that has stored the producer's batch 0.
async fn start(limits: Limits) -> (Probe, Broker, Client) {
    let probe = Probe::default();
    let broker = with_orders(probe.clone(), config().with_limits(limits)).await;
    let mut client = Client::of(&broker.server());
    assert_eq!(send(&mut client, 0..1).await, [E::NONE]);
    (probe, broker, client)
}

/// A batch whose only value is its sequence number.
fn batch(sequence: i32) -> ProduceRequest {
    let writer = Writer { id: 7, epoch: 0, sequence };
    ProduceRequest {
        timeout_ms: 60_000,
        ..produce(FIRST, writer, None, 1, &[sequence.to_string()])
    }
}

async fn send(client: &mut Client, sequences: Range<i32>) -> Vec<E> {
    let mut codes = Vec::new();
    for sequence in sequences {
        codes.push(client.produce(&batch(sequence)).await.error_code);
    }
    codes
}

async fn receive(client: &mut Client) -> E {
    produced(client.receive::<ProduceRequest>(12).await.unwrap()).error_code
}

async fn stored(broker: &Broker) -> String {
    texts(&broker.read("orders", 0, 0, 1 << 20).await.unwrap()).concat()
}

#[tokio::test(start_paused = true)]
async fn batches_behind_a_failed_write_are_held_in_every_round() {
    let (probe, broker, mut client) = start(Limits::default()).await;
    for broken in [Broken::Fails, Broken::Hangs, Broken::InDoubt] {
        probe.dials().broken = Some(("-0", broken));
        assert_eq!(send(&mut client, 1..2).await, [E::KAFKA_STORAGE_ERROR]);
        probe.dials().broken = None;
        sleep(MINUTE).await;
        assert_eq!(send(&mut client, 2..6).await, [HELD; 4]);
    }
    assert_eq!(send(&mut client, 1..6).await, [E::NONE; 5]);
    assert_eq!(stored(&broker).await, "012345");
}

fn connect_from(broker: &Broker, port: u16) -> Client {
    let ((client, stream), server) = (Client::pair(), broker.server());
    let peer = Peer::new(([127, 0, 0, 1], port).into());
    tokio::spawn(async move { server.serve_connection(stream, peer).await });
    client
}

/// Fails batch 1, and returns the broker and the connection.
async fn after_a_failed_write() -> (Broker, Client) {
    let (probe, broker, mut client) = start(Limits::default()).await;
    probe.dials().broken = Some(("-0", Broken::Fails));
    assert_eq!(send(&mut client, 1..2).await, [E::KAFKA_STORAGE_ERROR]);
    probe.dials().broken = None;
    (broker, client)
}

#[tokio::test(start_paused = true)]
async fn copies_of_a_batch_are_held_on_each_connection() {
    let (broker, mut old) = after_a_failed_write().await;
    let mut new = connect_from(&broker, 2);
    assert_eq!(send(&mut old, 2..6).await, [HELD; 4]);
    assert_eq!(send(&mut new, 2..6).await, [HELD; 4]);
    assert_eq!(send(&mut new, 1..6).await, [E::NONE; 5]);
    assert_eq!(stored(&broker).await, "012345");
}

#[tokio::test(start_paused = true)]
async fn producer_that_has_given_up_gets_the_gap_even_if_it_reconnects_for_every_retry() {
    for ports in [&[2, 2][..], &[2, 3, 3], &[2, 3, 4, 5]] {
        let (broker, _) = after_a_failed_write().await;
        let mut codes = Vec::new();
        for &port in ports {
            codes.extend(send(&mut connect_from(&broker, port), 2..3).await);
        }
        assert_eq!(codes.pop(), Some(E::OUT_OF_ORDER_SEQUENCE_NUMBER));
        assert!(codes.iter().all(|code| *code == HELD), "{codes:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn batch_behind_one_that_found_the_queue_full_is_held() {
    let mut limits = Limits::default();
    limits.max_waiting_bytes_per_log = 1;
    let (probe, broker, mut client) = start(limits).await;

    probe.dials().delay = 2 * SECOND;
    client.queue(&batch(1), 12);
    client.queue(&ProduceRequest { timeout_ms: 1000, ..batch(2) }, 12);
    client.queue(&batch(3), 12);
    for expected in [E::NONE, E::REQUEST_TIMED_OUT, HELD] {
        assert_eq!(receive(&mut client).await, expected);
    }
    assert_eq!(send(&mut client, 2..4).await, [E::NONE; 2]);
    assert_eq!(stored(&broker).await, "0123");
}

#[tokio::test(start_paused = true)]
async fn retry_is_held_although_its_timed_out_original_is_still_queued() {
    let mut limits = Limits::default();
    limits.max_waiting_bytes_per_log = 1000;
    let (probe, broker, mut client) = start(limits).await;
    let impatient = |request| ProduceRequest { timeout_ms: 1000, ..request };
    let large =
        produce(FIRST, Writer { id: 7, epoch: 0, sequence: 2 }, None, 1, &["x".repeat(999)]);

    // While the write of batch 1 is slow, batch 2 never fits in the queue, but batch 3 does.
    probe.dials().delay = 4 * SECOND;
    for request in [batch(1), large.clone(), batch(3), large.clone()] {
        client.queue(&impatient(request), 12);
    }
    for _ in 0..4 {
        assert_eq!(receive(&mut client).await, E::REQUEST_TIMED_OUT);
    }
    assert_eq!(send(&mut client, 3..4).await, [HELD]);

    probe.dials().delay = Default::default();
    assert_eq!(client.produce(&large).await.error_code, E::NONE);
    assert_eq!(send(&mut client, 3..4).await, [E::NONE]);
    assert_eq!(stored(&broker).await, format!("01{}3", "x".repeat(999)));
}

#[tokio::test(start_paused = true)]
async fn retry_in_a_failed_append_succeeds_only_if_its_original_is_durable() {
    let (probe, broker, mut client) = start(Limits::default()).await;
    probe.dials().delay = SECOND;
    for sequence in [1, 0, 2, 2] {
        client.queue(&batch(sequence), 12);
    }
    // The last three requests share the second append.
    let break_store = async {
        sleep(SECOND / 2).await;
        probe.dials().broken = Some(("-0", Broken::Fails));
    };
    assert_eq!(tokio::join!(receive(&mut client), break_store).0, E::NONE);
    for expected in [E::NONE, E::KAFKA_STORAGE_ERROR, E::KAFKA_STORAGE_ERROR] {
        assert_eq!(receive(&mut client).await, expected);
    }
    assert_eq!(stored(&broker).await, "01");
}

#[tokio::test(start_paused = true)]
async fn batch_behind_a_failed_transaction_verification_is_held() {
    let (probe, broker, mut client) = start(Limits::default()).await;
    let writer = transactional(&mut client, "app").await;
    let mut send = async |sequence: i32| {
        let values = [(sequence + 1).to_string()];
        let request = produce(FIRST, Writer { sequence, ..writer }, Some("app"), 1, &values);
        client.produce(&request).await.error_code
    };

    // The first batch makes the coordinator store the partition.
    let mut is_first = true;
    probe.fail(move |method, _| method == "append" && std::mem::take(&mut is_first));
    assert!(send(0).await.is_retriable());
    sleep(MINUTE / 2).await;
    assert_eq!([send(1).await, send(0).await, send(1).await], [HELD, E::NONE, E::NONE]);

    end_transaction(&mut client, "app", writer, true).await;
    assert_eq!(stored(&broker).await, "012");
}

async fn new_producer(client: &mut Client) -> Writer {
    Writer { id: client.send(&init(None), 5).await.producer_id, epoch: 0, sequence: 0 }
}

async fn send_as(client: &mut Client, writer: Writer, sequence: i32) -> E {
    let request = produce(FIRST, Writer { sequence, ..writer }, None, 1, &[sequence.to_string()]);
    client.produce(&request).await.error_code
}

/// Returns a client whose Produce requests take the same path as requests from a custom handler.
fn delegated(broker: &Broker) -> Client {
    Client::of(&broker.server().with_apis::<Api, _>(Arc::new(broker.clone())))
}

#[tokio::test(start_paused = true)]
async fn new_producer_starts_anywhere_without_a_custom_handler() {
    let (_, _broker, mut client) = start(Limits::default()).await;
    let writer = new_producer(&mut client).await;
    assert_eq!(send_as(&mut client, writer, 7).await, E::NONE);
}

/// The handler may have rejected the first batch.
#[tokio::test(start_paused = true)]
async fn new_producer_must_start_at_sequence_0_behind_a_custom_handler() {
    let (_, broker, _) = start(Limits::default()).await;
    let mut client = delegated(&broker);
    let writer = new_producer(&mut client).await;
    for (sequence, code) in [(1, HELD), (2, HELD), (0, E::NONE), (1, E::NONE), (2, E::NONE)] {
        assert_eq!(send_as(&mut client, writer, sequence).await, code);
    }
    assert_eq!(stored(&broker).await, "0012");

    let writer = new_producer(&mut client).await;
    for code in [HELD, E::OUT_OF_ORDER_SEQUENCE_NUMBER, E::OUT_OF_ORDER_SEQUENCE_NUMBER] {
        assert_eq!(send_as(&mut client, writer, 1).await, code);
    }
}

#[tokio::test(start_paused = true)]
async fn producer_that_may_have_been_forgotten_starts_anywhere() {
    for cause in ["expiry", "eviction", "recreation", "restore", "another cluster"] {
        let mut limits = Limits::default();
        limits.max_producers = 1;
        let (probe, clock) = (Probe::default(), Clock::new());
        let mut broker =
            with_orders(probe.clone(), clock.config(0, 1 << 20).with_limits(limits)).await;
        let mut client = Client::of(&broker.server());
        let backup = probe.dials().appended.len();
        let mut writer = new_producer(&mut client).await;
        assert_eq!(send_as(&mut client, writer, 0).await, E::NONE);

        match cause {
            "expiry" => sleep(HOUR).await,
            "eviction" => assert_eq!(send(&mut client, 0..1).await, [E::NONE]),
            "recreation" => {
                client.send(&delete_topic("orders"), 5).await;
                broker.create_topic("orders", 1, &[]).await.unwrap();
            }
            "restore" => {
                shut_down(broker).await;
                probe.roll_back(backup).await;
                sleep(SECOND).await;
                broker = Broker::open(probe, clock.config(1, 1 << 20)).await.unwrap();
            }
            _ => writer.id += 1 << 30,
        }
        assert_eq!(send_as(&mut delegated(&broker), writer, 9).await, E::NONE, "{cause}");
    }
}

#[tokio::test(start_paused = true)]
async fn forgotten_producer_starts_anywhere_after_the_log_reopens() {
    let mut limits = Limits::default();
    limits.max_producers = 1;
    let (probe, broker, mut client) = start(limits).await;
    let writer = new_producer(&mut client).await;
    assert_eq!(send_as(&mut client, writer, 0).await, E::NONE);
    assert_eq!(send(&mut client, 1..2).await, [E::NONE]);

    probe.dials().broken = Some(("-0", Broken::Fails));
    assert_eq!(send(&mut client, 2..3).await, [E::KAFKA_STORAGE_ERROR]);
    probe.dials().broken = None;
    sleep(MINUTE).await;
    assert_eq!(send_as(&mut delegated(&broker), writer, 9).await, E::NONE);
}

#[tokio::test(start_paused = true)]
async fn new_producer_can_skip_an_invalid_first_batch() {
    let (_, broker, _) = start(Limits::default()).await;
    let mut client = delegated(&broker);
    let writer = new_producer(&mut client).await;
    let large = produce(FIRST, writer, None, 1, &["x".repeat(2 << 20)]);
    assert_eq!(client.produce(&large).await.error_code, E::MESSAGE_TOO_LARGE);
    assert_eq!(send_as(&mut client, writer, 1).await, E::NONE);
}
