//! Tests quotas on a slow store. The test cluster's tests cover the rate accounting.

use std::time::Duration;

use kafka_broker::Broker;
use kafka_wire::ErrorCode;
use kafka_wire::messages::alter_client_quotas::{OpData, RequestEntityData, RequestEntryData};
use kafka_wire::messages::{AlterClientQuotasRequest, ProduceRequest};
use tokio::net::{TcpListener, TcpSocket, TcpStream};
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, timeout};

use crate::reading::{fill, share_members, share_poll};
use crate::remote::Remote;
use crate::support::*;

/// The bytes of a batch, and the quota for a second. So a client may be ten batches ahead.
const BATCH: u16 = 10_000;
const SECOND: Duration = Duration::from_secs(1);

/// A broker with the topic `orders`, whose clients all share one quota.
pub(crate) async fn with_quota(key: &str, partitions: i32) -> Broker {
    let config = Clock::new().config(1, 1 << 20).set("log.retention.ms", -1);
    let broker = Broker::open(Remote::default(), config).await.unwrap();
    broker.create_topic("orders", partitions.try_into().unwrap(), &[]).await.unwrap();

    let any_user =
        RequestEntityData { entity_type: "user".into(), entity_name: None, ..Default::default() };
    let ops = vec![OpData { key: key.into(), value: BATCH.into(), ..Default::default() }];
    let entries = vec![RequestEntryData { entity: vec![any_user], ops, ..Default::default() }];
    let request = AlterClientQuotasRequest { entries, ..Default::default() };
    let response = Client::of(&broker.server()).send(&request, 1).await;
    assert_eq!(response.entries[0].error_code, ErrorCode::NONE);
    broker
}

#[tokio::test(start_paused = true)]
async fn quota_limits_a_producer_that_ignores_throttle_time() {
    for (acks, partitions) in [(-1, 1), (-1, 100), (0, 1), (0, 100)] {
        let broker = with_quota("producer_byte_rate", partitions).await;
        let mut client = Client::of(&broker.server());
        for number in 0..300 {
            let place = ("orders", number % partitions);
            let mut request = produce(place, NO_PRODUCER_ID, None, 0, &[vec![0; BATCH.into()]]);
            request.acks = acks;
            client.queue(&request, 9);
        }
        let receive_all = async { while client.receive::<ProduceRequest>(9).await.is_some() {} };
        assert!(timeout(150 * SECOND, receive_all).await.is_err());

        let offsets = broker.status().partitions.into_iter().filter_map(|it| it.offsets);
        let stored: i64 = offsets.map(|offsets| offsets.end).sum();
        assert!((155..=161).contains(&stored), "{stored} with acks={acks} on {partitions}");
    }
}

#[tokio::test(start_paused = true)]
async fn busy_consumers_do_not_starve_a_light_one_sharing_their_quota() {
    let broker = with_quota("consumer_byte_rate", 3).await;
    fill(&broker, "orders", (3, 10), BATCH.into()).await;
    broker.create_topic("small", 1, &[]).await.unwrap();
    broker.append("small", 0, &[value("x")]).await.unwrap();

    for partition in 0..3 {
        let mut client = Client::of(&broker.server());
        tokio::spawn(async move {
            loop {
                client.fetch(&fetch(("orders", partition), 0, false)).await;
            }
        });
    }

    let mut client = Client::of(&broker.server());
    for _ in 0..40 {
        sleep(SECOND).await;
        let began = Instant::now();
        while client.fetch(&fetch(("small", 0), 0, false)).await.error_code.is_error() {}
        assert!(began.elapsed() <= SECOND / 2, "{:?}", began.elapsed());
    }
    let served = broker.status().bytes_out / u64::from(BATCH);
    assert!((44..=51).contains(&served), "{served}");
}

#[tokio::test(start_paused = true)]
async fn share_consumers_are_throttled_jointly_and_get_each_record_once() {
    for (partitions, has_backlog) in [(1, false), (3, true)] {
        let broker = with_quota("consumer_byte_rate", partitions).await;
        let shape = (partitions, (48 / partitions).try_into().unwrap());
        if has_backlog {
            fill(&broker, "orders", shape, BATCH.into()).await;
        }

        let (counts, mut received) = mpsc::unbounded_channel();
        let mut workers = JoinSet::new();
        for mut member in share_members(&broker, 12).await {
            member.1.max_wait_ms = 20_000;
            member.1.max_bytes = i32::MAX;
            member.1.max_records = 500;
            let counts = counts.clone();
            workers.spawn(async move {
                while counts.send(share_poll(&mut member).await.values().sum::<i64>()).is_ok() {}
            });
        }
        if !has_backlog {
            sleep(SECOND).await;
            fill(&broker, "orders", shape, BATCH.into()).await;
        }

        // The quota allows a burst of ten records, and then about one per second.
        let mut total = 0;
        for (seconds, expected) in [(5, 10..=16), (45, 48..=48), (40, 48..=48)] {
            sleep(seconds * SECOND).await;
            total += std::iter::from_fn(|| received.try_recv().ok()).sum::<i64>();
            assert!(expected.contains(&total), "{total} on {partitions}, backlog: {has_backlog}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn alter_client_quotas_response_lists_client_id_before_user() {
    let broker = Broker::open(Remote::default(), config()).await.unwrap();
    for types in [["user", "client-id"], ["client-id", "user"]] {
        let parts =
            types.map(|it| RequestEntityData { entity_type: it.into(), ..Default::default() });
        let entries = vec![RequestEntryData { entity: parts.into(), ..Default::default() }];
        let request = AlterClientQuotasRequest { entries, ..Default::default() };
        let response = Client::of(&broker.server()).send(&request, 1).await;
        let types = response.entries[0].entity.iter().map(|it| it.entity_type.as_str());
        assert_eq!(Vec::from_iter(types), ["client-id", "user"]);
    }
}

#[tokio::test]
async fn only_a_producer_quota_shrinks_socket_receive_buffers() {
    let size_with = async |key| {
        let server = with_quota(key, 1).await.server();
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let _client = TcpStream::connect(listener.local_addr().unwrap()).await.unwrap();

        let (sizes, mut accepted) = mpsc::unbounded_channel();
        let serving = server.serve_with_peer(listener, std::future::pending(), |stream, peer| {
            let socket = TcpSocket::from_std_stream(stream.into_std().unwrap());
            sizes.send(socket.recv_buffer_size().unwrap()).unwrap();
            async { Ok((tokio::io::empty(), peer)) }
        });
        tokio::select! {
            size = accepted.recv() => size.unwrap(),
            () = serving => unreachable!(),
        }
    };

    // Linux reports twice the size that was set.
    let socket = TcpSocket::new_v4().unwrap();
    let default = socket.recv_buffer_size().unwrap();
    socket.set_recv_buffer_size(128 << 10).unwrap();
    let small = socket.recv_buffer_size().unwrap();
    assert_eq!(size_with("producer_byte_rate").await, small);
    assert!(size_with("consumer_byte_rate").await != small || default == small);
}
