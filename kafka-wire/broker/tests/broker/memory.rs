//! Tests request and response memory budgets and backpressure, on a store with 30 ms latency.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use bytes::Bytes;
use kafka_broker::{Broker, Config, Limits, Record};
use kafka_wire::ErrorCode as E;
use kafka_wire::frame::encode_request;
use kafka_wire::messages::describe_configs::DescribeConfigsResource;
use kafka_wire::messages::fetch::FetchPartition;
use kafka_wire::messages::*;
use kafka_wire::server::Server;
use kafka_wire::{ApiKey, Records, RequestHeader};
use tokio::io::{AsyncWriteExt, DuplexStream, duplex};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, timeout};

use crate::counting::held;
use crate::probe::Probe;
use crate::support::*;

const CALL: Duration = Duration::from_millis(30);
const MIB: usize = 1 << 20;
const PARTITIONS: i32 = 50;

#[tokio::test(start_paused = true)]
async fn pipelined_produce_requests_are_written_concurrently() {
    let probe = Probe::default();
    let broker = Broker::open(probe.clone(), config()).await.unwrap();
    broker.create_topic("wide", 160, &[]).await.unwrap();
    probe.dials().delay = CALL;

    let mut client = Client::of(&broker.server());
    // The first write of a partition opens it.
    for is_open in [false, true] {
        let began = Instant::now();
        (0..160).for_each(|it| {
            client.queue(&produce(("wide", it), NO_PRODUCER_ID, None, 1, &["a"]), 12)
        });
        for index in 0..160 {
            let response = produced(client.receive::<ProduceRequest>(12).await.unwrap());
            assert_eq!((response.index, response.error_code), (index, E::NONE));
        }
        assert!(!is_open || began.elapsed() < 2 * CALL, "{:?}", began.elapsed());
    }
}

fn limited(change: impl FnOnce(&mut Limits)) -> Config {
    let mut limits = Limits::default();
    change(&mut limits);
    config().with_limits(limits)
}

/// A broker with a MiB in each of the first partitions, in batches of `batch` bytes, and its server.
async fn with_backlog(partitions: i32, batch: usize, config: Config) -> (Server, Broker) {
    let probe = Probe::default();
    // A lease also follows the real clock, which goes on while a busy machine copies records.
    let broker = Broker::open(probe.clone(), config.with_lease(Duration::ZERO)).await.unwrap();
    broker.create_topic("wide", PARTITIONS.try_into().unwrap(), &[]).await.unwrap();

    let record = [Record::new(None, Some(vec![7; batch - 100].into()))];
    for partition in 0..partitions {
        for _ in 0..MIB / batch {
            broker.append("wide", partition, &record).await.unwrap();
        }
    }
    probe.dials().read_delays = [CALL; 10_000].into();
    (broker.server(), broker)
}

/// What Java's consumer asks for by default.
fn fetch_all() -> FetchRequest {
    let mut request = fetch(("wide", 0), 0, false);
    let first = request.topics[0].partitions[0].clone();
    let requested = (0..PARTITIONS).map(|partition| FetchPartition { partition, ..first.clone() });
    request.topics[0].partitions = requested.collect();
    FetchRequest { max_bytes: 50 << 20, min_bytes: 1, max_wait_ms: 500, ..request }
}

/// The bytes of the records in an answer without an error.
fn bytes_of(response: &FetchResponse) -> usize {
    let partitions = &response.responses[0].partitions;
    assert!(partitions.iter().all(|data| data.error_code == E::NONE));
    partitions.iter().flat_map(|data| &data.records).map(Records::len).sum()
}

/// Consumers that send a fetch, and read nothing.
pub(crate) async fn stalled(
    server: &Server,
    request: &FetchRequest,
    count: usize,
) -> Vec<DuplexStream> {
    let header = RequestHeader {
        request_api_key: ApiKey::FETCH,
        request_api_version: 12,
        ..Default::default()
    };
    let mut frame = Vec::new();
    encode_request(&header, request, &mut frame).unwrap();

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
async fn consumers_that_do_not_read_do_not_starve_an_active_consumer() {
    let (server, broker) = with_backlog(PARTITIONS, 32 << 10, config()).await;
    let mut reader = Client::of(&server);
    assert!(bytes_of(&reader.send(&fetch_all(), 12).await) > 49 * MIB);

    let mut streams = Vec::new();
    for count in [50, 500] {
        streams.extend(stalled(&server, &fetch_all(), count - streams.len()).await);
        let began = Instant::now();
        let (held, got) =
            (broker.status().response_bytes, bytes_of(&reader.send(&fetch_all(), 12).await));
        println!("{count} consumers hold {} MiB; the next gets {} KiB", held / MIB, got >> 10);
        assert!((100 * MIB..256 * MIB).contains(&held));
        assert!(got >= 32_000 && began.elapsed() <= CALL);
    }

    drop(streams);
    sleep(SECOND).await;
    assert_eq!(broker.status().response_bytes, 0);
}

#[tokio::test(start_paused = true)]
async fn exhausted_budget_gives_empty_fetches_until_stalled_clients_close() {
    let (server, broker) =
        with_backlog(3, MIB, limited(|it| it.server.queued_max_response_bytes = 8 * MIB)).await;
    let _streams = stalled(&server, &fetch_all(), 50).await;
    assert!((8 * MIB..9 * MIB).contains(&broker.status().response_bytes));

    let (mut reader, began) = (Client::of(&server), Instant::now());
    assert_eq!(bytes_of(&reader.send(&fetch_all(), 12).await), 0);
    assert_eq!(began.elapsed(), SECOND / 2);
    while bytes_of(&reader.send(&fetch_all(), 12).await) == 0 {
        assert!(began.elapsed() <= 5 * SECOND);
    }
}

#[tokio::test(start_paused = true)]
async fn waiting_fetches_resume_when_response_memory_is_freed() {
    let (server, _broker) =
        with_backlog(3, MIB, limited(|it| it.server.queued_max_response_bytes = 8 * MIB)).await;
    let streams = stalled(&server, &fetch_all(), 50).await;
    let mut fetches = JoinSet::new();
    for _ in 0..5 {
        let mut reader = Client::of(&server);
        fetches.spawn(async move { bytes_of(&reader.send(&fetch_all(), 12).await) });
    }
    sleep(CALL).await;
    assert!(fetches.try_join_next().is_none());

    drop(streams);
    let began = Instant::now();
    assert!(fetches.join_all().await.iter().all(|bytes| *bytes > 0));
    assert!(began.elapsed() <= 2 * CALL);
}

#[tokio::test(start_paused = true)]
async fn all_consumers_are_served_when_only_one_batch_fits_the_budget() {
    let (server, broker) =
        with_backlog(3, MIB, limited(|it| it.server.queued_max_response_bytes = 1)).await;
    let mut fetches = JoinSet::new();
    for _ in 0..20 {
        let ((mut near, far), server) = (Client::pair_of(4096), server.clone());
        tokio::spawn(async move { server.serve_connection(far, peer()).await });
        // It gets the batch although it asks for more.
        let request = FetchRequest { min_bytes: 10 << 20, max_wait_ms: 9000, ..fetch_all() };
        fetches.spawn(async move { bytes_of(&near.send(&request, 12).await) });
    }

    let began = Instant::now();
    assert!(fetches.join_all().await.iter().all(|bytes| (MIB / 2..=MIB).contains(bytes)));
    assert!(began.elapsed() <= 20 * CALL && broker.status().response_bytes == 0);
}

#[tokio::test(start_paused = true)]
async fn queued_responses_count_toward_the_budget_but_long_polls_do_not() {
    let probe = Probe::default();
    let broker = with_orders(probe.clone(), config()).await;
    broker.append("orders", 0, &[value(&"a".repeat(100_000))]).await.unwrap();
    probe.dials().delay = 3 * SECOND;

    let mut client = Client::of(&broker.server());
    client.queue(&produce(("orders", 1), NO_PRODUCER_ID, None, 1, &["a"]), 12);
    (0..3).for_each(|_| client.queue(&fetch(("orders", 0), 0, false), 12));
    let at_the_end = fetch(("orders", 0), 1, false);
    client.queue(&FetchRequest { min_bytes: 1, max_wait_ms: 9000, ..at_the_end }, 12);

    let counted = async {
        sleep(SECOND).await;
        broker.status().response_bytes
    };
    let (_, counted) = tokio::join!(client.receive::<ProduceRequest>(12), counted);
    assert_eq!((counted / 1000, broker.status().response_bytes), (300, 0));
}

#[tokio::test(start_paused = true)]
async fn small_fetch_response_does_not_pin_a_large_block() {
    let probe = Probe::default();
    let broker = with_orders(probe.clone(), limited(|it| it.max_cached_bytes = 0)).await;
    probe.dials().delay = CALL;
    // The batches that arrive during the first write share a block.
    let mut client = Client::of(&broker.server());
    (0..11).for_each(|_| {
        client.queue(&produce(("orders", 0), NO_PRODUCER_ID, None, 1, &[[0; 20_000]]), 12)
    });
    for _ in 0..11 {
        client.receive::<ProduceRequest>(12).await.unwrap();
    }

    let blocks = Arc::new(Mutex::new(Vec::new()));
    let read = Arc::clone(&blocks);
    probe.dials().damage = Some(Box::new(move |_, blocks| {
        for block in blocks {
            block.bytes = Bytes::copy_from_slice(&block.bytes);
            read.lock().unwrap().push(block.bytes.clone());
        }
    }));

    // The answer waits for a write.
    probe.dials().delay = 2 * SECOND;
    client.queue(&produce(("orders", 1), NO_PRODUCER_ID, None, 1, &["a"]), 12);
    client.queue(&FetchRequest { max_bytes: 1, ..fetch(("orders", 0), 5, false) }, 12);
    assert!(timeout(SECOND, client.receive::<ProduceRequest>(12)).await.is_err());

    assert_eq!(broker.status().response_bytes / 1000, 20);
    let blocks = blocks.lock().unwrap();
    assert!(
        blocks.iter().any(|block| block.len() > 200_000) && blocks.iter().all(Bytes::is_unique)
    );
}

#[tokio::test(start_paused = true)]
async fn cached_block_does_not_pin_the_stores_larger_buffer() {
    for is_shared in [false, true] {
        let probe = Probe::default();
        let broker = with_orders(probe.clone(), config()).await;
        broker.append("orders", 0, &[value("a")]).await.unwrap();
        shut_down(broker).await;
        let broker = Broker::open(probe.clone(), config()).await.unwrap();
        broker.offsets("orders", 0).await.unwrap();

        // The store either drops the rest of its buffer at once, or later.
        let buffers = Arc::new(Mutex::new(Vec::new()));
        let kept = Arc::clone(&buffers);
        probe.dials().read_delays = [CALL].into();
        probe.dials().damage = Some(Box::new(move |_, blocks| {
            let buffer = Bytes::from([&vec![0; MIB], &blocks[0].bytes[..]].concat());
            blocks[0].bytes = buffer.slice(MIB..);
            kept.lock().unwrap().extend(is_shared.then_some(buffer));
        }));

        let cached = broker.status().cached_bytes;
        let heap = held();
        let records = broker.read("orders", 0, 0, MIB).await.unwrap();
        buffers.lock().unwrap().clear();
        assert!(broker.status().cached_bytes > cached && texts(&records) == ["a"]);
        assert!(held() < heap + MIB / 10);
    }
}

#[tokio::test(start_paused = true)]
async fn share_fetch_returns_less_while_other_consumers_do_not_read() {
    let config = limited(|it| it.server.queued_max_response_bytes = 8 * MIB);
    let (server, broker) = with_backlog(5, 256 << 10, config).await;
    let mut client = Client::of(&server);
    client.send(&share_from_the_start("queue"), 1).await;
    let joined = client.send(&share_join("queue", "member", "wide"), 1).await;
    let topic_id = joined.assignment.unwrap().topic_partitions[0].topic_id;

    let partitions = (0..PARTITIONS).map(|partition_index| share_fetch::FetchPartition {
        partition_index,
        ..Default::default()
    });
    let topic = share_fetch::FetchTopic {
        topic_id,
        partitions: partitions.collect(),
        ..Default::default()
    };
    let request = ShareFetchRequest {
        group_id: Some("queue".into()),
        member_id: Some("member".into()),
        max_wait_ms: 500,
        max_bytes: 50 << 20,
        max_records: 500,
        batch_size: 500,
        topics: vec![topic],
        ..Default::default()
    };

    let _streams = stalled(&server, &fetch_all(), 3).await;
    assert!(broker.status().response_bytes > 2 * MIB);
    let response = client.send(&request, 1).await;
    let partitions = &response.responses[0].partitions;
    let bytes: usize = partitions.iter().flat_map(|data| &data.records).map(Records::len).sum();
    assert!(partitions.iter().all(|data| data.error_code == E::NONE));
    assert!((1..MIB).contains(&bytes), "{bytes}");
}

#[tokio::test(start_paused = true)]
async fn share_members_count_toward_the_group_memory_limit_after_restart() {
    let probe = Probe::default();
    let config = || limited(|it| it.max_group_bytes = 256 << 10);
    let topics: Vec<_> = (0..1000).map(|number| format!("t{number}").into()).collect();
    let join = |group, member_epoch| ShareGroupHeartbeatRequest {
        member_epoch,
        subscribed_topic_names: Some(topics.clone()),
        ..share_join(group, "member", "")
    };

    let broker = with_orders(probe.clone(), config()).await;
    let mut client = Client::of(&broker.server());
    for (group, code) in [("a", E::NONE), ("b", E::NONE), ("c", E::GROUP_MAX_SIZE_REACHED)] {
        assert_eq!(client.send(&join(group, 0), 1).await.error_code, code);
    }
    assert_eq!(client.send(&ListGroupsRequest::default(), 5).await.groups.len(), 2);
    shut_down(broker).await;

    let broker = Broker::open(probe, config()).await.unwrap();
    let mut client = Client::of(&broker.server());
    let long_commit = commit(&"g".repeat(30_000), ("orders", 0), 0);
    for has_capacity in [false, true] {
        let committed = client.send(&long_commit, 8).await.topics[0].partitions[0].error_code;
        let joined = client.send(&join("c", 0), 1).await.error_code;
        assert_eq!([committed, joined].map(|code| code == E::NONE), [has_capacity; 2]);
        for group in ["a", "b"] {
            client.send(&join(group, -1), 1).await;
        }
    }
}

#[tokio::test(start_paused = true)]
async fn concurrent_requests_cannot_exceed_the_share_group_limit() {
    use alter_share_group_offsets::{
        AlterShareGroupOffsetsRequestPartition as Partition,
        AlterShareGroupOffsetsRequestTopic as Topic,
    };
    for joins in [true, false] {
        let probe = Probe::default();
        let broker = with_orders(probe.clone(), limited(|it| it.max_groups = 3)).await;
        probe.dials().delay = CALL;

        let mut requests = JoinSet::new();
        for group in (0..10).map(|number| number.to_string()) {
            let mut client = Client::of(&broker.server());
            requests.spawn(async move {
                if joins {
                    return client
                        .send(&share_join(&group, "member", "orders"), 1)
                        .await
                        .error_code;
                }
                let partitions = vec![Partition::default()];
                let topics =
                    vec![Topic { topic_name: "orders".into(), partitions, ..Default::default() }];
                let request = AlterShareGroupOffsetsRequest {
                    group_id: group.into(),
                    topics,
                    ..Default::default()
                };
                client.send(&request, 0).await.error_code
            });
        }
        let mut errors = requests.join_all().await;
        errors.retain(|code| code.is_error());
        assert_eq!(errors, [E::GROUP_MAX_SIZE_REACHED; 7], "joins: {joins}");
    }
}

#[tokio::test(start_paused = true)]
async fn describe_configs_reports_effective_connection_and_request_limits() {
    let others = limited(|it| {
        it.server.max_connections_per_ip = 7;
        it.server.socket_request_max_bytes = 16 * MIB;
        it.server.connections_max_idle = Duration::MAX;
    });
    let configs = others
        .clone()
        .set("max.connections.per.ip", 8)
        .set("message.max.bytes", 20_000_000)
        .set("queued.max.request.bytes", 30_000_000)
        .set("sasl.server.max.receive.size", 1_000_000);
    let names = [
        "connections.max.idle.ms",
        "max.connections",
        "max.connections.per.ip",
        "queued.max.request.bytes",
        "sasl.server.max.receive.size",
        "socket.request.max.bytes",
    ];
    for (config, expected) in [
        (config(), "600000 10000 10000 536870912 524288 104857600"),
        (others.set("queued.max.request.bytes", -1), "-1 10000 7 536870912 524288 16777216"),
        (configs, "-1 10000 8 30000000 524288 20065536"),
    ] {
        let broker = Broker::open(Probe::default(), config).await.unwrap();
        let resources = vec![DescribeConfigsResource {
            resource_type: 4,
            resource_name: "1".into(),
            configuration_keys: Some(names.map(Into::into).into()),
            ..Default::default()
        }];
        let request = DescribeConfigsRequest { resources, ..Default::default() };
        let response = Client::of(&broker.server()).send(&request, 4).await;
        let values = response.results[0].configs.iter().filter_map(|it| it.value.as_deref());
        assert_eq!(Vec::from_iter(values).join(" "), expected);
    }
}

#[tokio::test(start_paused = true)]
async fn fetch_max_bytes_limits_the_response_size() {
    let broker = with_orders(Probe::default(), config().set("fetch.max.bytes", 2500)).await;
    for _ in 0..5 {
        broker.append("orders", 0, &[value(&"a".repeat(1000))]).await.unwrap();
    }
    let data = Client::of(&broker.server()).fetch(&fetch(("orders", 0), 0, false)).await;
    assert_eq!(data.records.unwrap().batches().count(), 2);
}
