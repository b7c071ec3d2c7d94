//! The memory for requests and answers, and what waits for it, on a store that takes 30 ms a call.

use std::time::Duration;

use kafka_broker::{Broker, Limits, Record};
use kafka_wire::ErrorCode as E;
use kafka_wire::frame::encode_request;
use kafka_wire::messages::fetch::FetchPartition;
use kafka_wire::messages::{FetchRequest, FetchResponse, ProduceRequest};
use kafka_wire::server::{Gate, Server};
use kafka_wire::{ApiKey, Records, RequestHeader};
use tokio::io::{AsyncWriteExt, DuplexStream, duplex};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep};

use crate::probe::Probe;
use crate::support::*;

const CALL: Duration = Duration::from_millis(30);
const MIB: usize = 1 << 20;
const PARTITIONS: i32 = 50;

#[tokio::test(start_paused = true)]
async fn small_requests_of_one_connection_share_their_round_trips() {
    let probe = Probe::default();
    let broker = Broker::open(probe.clone(), config()).await.unwrap();
    broker.create_topic("wide", 160, &[]).await.unwrap();
    probe.dials().delay = CALL;

    let mut client = Client::of(&broker.server());
    // The first write of a partition opens it.
    for is_open in [false, true] {
        let began = Instant::now();
        (0..160).for_each(|it| client.queue(&produce(("wide", it), ANYBODY, None, 1, &["a"]), 12));
        for index in 0..160 {
            let answer = produced(client.receive::<ProduceRequest>(12).await.unwrap());
            assert_eq!((answer.index, answer.error_code), (index, E::NONE));
        }
        assert!(!is_open || began.elapsed() < 2 * CALL, "{:?}", began.elapsed());
    }
}

/// A broker with a MiB in each partition, in batches of `batch` bytes, and its server's gate.
async fn with_backlog(batch: usize, change: impl FnOnce(&mut Limits)) -> (Server, Gate) {
    let mut limits = Limits::default();
    change(&mut limits);
    let gate = Gate::new(limits.server.clone());
    let broker = Broker::open(Probe::default(), config().with_limits(limits)).await.unwrap();
    broker.create_topic("wide", PARTITIONS.try_into().unwrap(), &[]).await.unwrap();

    let record = [Record::new(None, Some(vec![7; batch - 100].into()))];
    for partition in 0..PARTITIONS {
        for _ in 0..MIB / batch {
            broker.append("wide", partition, &record).await.unwrap();
        }
    }
    (broker.server().with_gate(gate.clone()), gate)
}

/// What Java's consumer asks for by default.
fn fetch_all() -> FetchRequest {
    let mut request = fetch(("wide", 0), 0, false);
    let first = request.topics[0].partitions[0].clone();
    let all = (0..PARTITIONS).map(|partition| FetchPartition { partition, ..first.clone() });
    request.topics[0].partitions = all.collect();
    FetchRequest { max_bytes: 50 << 20, min_bytes: 1, max_wait_ms: 500, ..request }
}

/// The bytes of the records in an answer without an error.
fn bytes_of(response: &FetchResponse) -> usize {
    let partitions = &response.responses[0].partitions;
    assert!(partitions.iter().all(|data| data.error_code == E::NONE));
    partitions.iter().flat_map(|data| &data.records).map(Records::len).sum()
}

/// Consumers that send a fetch, and read nothing.
async fn stalled(server: &Server, count: usize) -> Vec<DuplexStream> {
    let header = RequestHeader {
        request_api_key: ApiKey::FETCH,
        request_api_version: 12,
        ..Default::default()
    };
    let mut frame = Vec::new();
    encode_request(&header, &fetch_all(), &mut frame).unwrap();

    let mut streams = Vec::new();
    for _ in 0..count {
        let ((mut near, far), server) = (duplex(4096), server.clone());
        tokio::spawn(async move { server.serve_connection(far, peer()).await });
        near.write_all(&frame).await.unwrap();
        streams.push(near);
    }
    sleep(SECOND).await;
    streams
}

#[tokio::test(start_paused = true)]
async fn consumers_that_do_not_read_leave_room_for_one_that_does() {
    let (server, gate) = with_backlog(32 << 10, |_| {}).await;
    let mut reader = Client::of(&server);
    assert!(bytes_of(&reader.send(&fetch_all(), 12).await) > 49 * MIB);

    let mut streams = Vec::new();
    for count in [50, 500] {
        streams.extend(stalled(&server, count - streams.len()).await);
        let began = Instant::now();
        let (held, got) =
            (gate.queued_response_bytes(), bytes_of(&reader.send(&fetch_all(), 12).await));
        println!("{count} consumers hold {} MiB; the next gets {} KiB", held / MIB, got >> 10);
        assert!((100 * MIB..256 * MIB).contains(&held));
        assert!(got >= 32_000 && began.elapsed() <= CALL);
    }

    drop(streams);
    sleep(SECOND).await;
    assert_eq!(gate.queued_response_bytes(), 0);
}

#[tokio::test(start_paused = true)]
async fn a_full_budget_gives_empty_answers_until_stalled_consumers_are_closed() {
    let (server, gate) =
        with_backlog(MIB, |it| it.server.queued_max_response_bytes = 8 * MIB).await;
    let _streams = stalled(&server, 50).await;
    assert!((8 * MIB..9 * MIB).contains(&gate.queued_response_bytes()));

    let (mut reader, began) = (Client::of(&server), Instant::now());
    assert_eq!(bytes_of(&reader.send(&fetch_all(), 12).await), 0);
    assert_eq!(began.elapsed(), SECOND / 2);
    while bytes_of(&reader.send(&fetch_all(), 12).await) == 0 {
        assert!(began.elapsed() <= 5 * SECOND);
    }
}

#[tokio::test(start_paused = true)]
async fn consumers_take_turns_with_a_budget_for_one_batch() {
    let (server, gate) = with_backlog(MIB, |it| it.server.queued_max_response_bytes = 1).await;
    let mut all = JoinSet::new();
    for _ in 0..20 {
        let ((mut near, far), server) = (Client::pair_of(4096), server.clone());
        tokio::spawn(async move { server.serve_connection(far, peer()).await });
        // It gets the batch although it asks for more.
        let request = FetchRequest { min_bytes: 10 << 20, ..fetch_all() };
        all.spawn(async move { bytes_of(&near.send(&request, 12).await) });
    }

    let began = Instant::now();
    assert!(all.join_all().await.iter().all(|bytes| (MIB / 2..=MIB).contains(bytes)));
    assert_eq!((began.elapsed(), gate.queued_response_bytes()), (Duration::ZERO, 0));
}

#[tokio::test(start_paused = true)]
async fn answers_count_while_they_wait_for_a_write_and_polls_count_nothing() {
    let (probe, gate) = (Probe::default(), Gate::default());
    let broker = with_orders(probe.clone(), config()).await;
    broker.append("orders", 0, &[value(&"a".repeat(100_000))]).await.unwrap();
    probe.dials().delay = 3 * SECOND;

    let mut client = Client::of(&broker.server().with_gate(gate.clone()));
    client.queue(&produce(("orders", 1), ANYBODY, None, 1, &["a"]), 12);
    (0..3).for_each(|_| client.queue(&fetch(("orders", 0), 0, false), 12));
    let at_the_end = fetch(("orders", 0), 1, false);
    client.queue(&FetchRequest { min_bytes: 1, max_wait_ms: 9000, ..at_the_end }, 12);

    let counted = async {
        sleep(SECOND).await;
        gate.queued_response_bytes()
    };
    let (_, counted) = tokio::join!(client.receive::<ProduceRequest>(12), counted);
    assert_eq!((counted / 1000, gate.queued_response_bytes()), (300, 0));
}
