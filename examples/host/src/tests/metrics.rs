//! Tests the `/metrics` endpoint.

use std::future::pending;
use std::sync::Arc;
use std::time::Duration;

use kafka_broker::internal::with_counters;
use kafka_broker::kafka_wire::messages::delete_topics::DeleteTopicState;
use kafka_broker::kafka_wire::messages::fetch::{FetchPartition, FetchTopic};
use kafka_broker::kafka_wire::messages::produce::{PartitionProduceData, TopicProduceData};
use kafka_broker::kafka_wire::messages::{DeleteTopicsRequest, FetchRequest, ProduceRequest};
use kafka_broker::kafka_wire::records::RecordBatchBuilder;
use kafka_broker::kafka_wire::server::{Context, Peer};
use kafka_broker::kafka_wire::tokio::Client;
use kafka_broker::kafka_wire::{ErrorCode, Records};
use kafka_broker::{
    BatchError, Broker, Caller, Config, MemoryStore, Position, ProducedBatch, Record, TopicInfo,
    Validator,
};
use tokio::io::{AsyncReadExt, AsyncWriteExt, DuplexStream, duplex};
use tokio::time::{Instant, sleep};

use crate::http::Routes;
use crate::state::{Probes, Role, Served, State};
use crate::traffic::Traffic;

const SECOND: Duration = Duration::from_secs(1);
const LAST_CHUNK: &str = "\r\n0\r\n\r\n";

/// A broker with its routes, and one client.
struct Bench {
    broker: Broker,
    routes: Routes,
    client: Client<DuplexStream>,
}

/// Takes two seconds for the topic `slow`, and hangs for `hung`.
struct Registry;

impl Validator for Registry {
    async fn validate(&self, batch: &ProducedBatch, _: &Context) -> Result<(), BatchError> {
        match batch.topic().name.as_str() {
            "slow" => sleep(2 * SECOND).await,
            "hung" => pending().await,
            _ => {}
        }
        Ok(())
    }
}

impl Bench {
    async fn new() -> Self {
        let config = Config::new("localhost:9092").with_validator(Registry);
        let broker = Broker::open(MemoryStore::new(), config).await.unwrap();
        let traffic = Traffic::default();

        let (ours, theirs) = duplex(1 << 16);
        let server = broker.server().with_outer_hook(traffic.clone());
        let peer = Peer::new(([127, 0, 0, 1], 1).into());
        tokio::spawn(async move { server.serve_connection(theirs, peer).await });

        let served = Served {
            broker: broker.clone(),
            traffic: Some(traffic.clone()),
            expiries: Vec::new(),
            probes: Probes::default(),
        };
        let state = State::new(5 * SECOND);
        state.set(Role::Serving, Some(&Arc::new(served)));
        let followed = broker.clone();
        tokio::spawn(async move { traffic.follow_topics(&followed).await });
        Self { broker, routes: Routes::new(state), client: Client::new(ours, None) }
    }

    async fn create(&self, name: &str, partitions: usize) -> TopicInfo {
        self.broker.create_topic(name, partitions, &[]).await.unwrap();
        self.broker.topic(name).await.unwrap()
    }

    /// Gives `group` a lag of `lag` records in a previously empty partition.
    async fn fall_behind(&self, group: &str, topic: &TopicInfo, partition: i32, lag: usize) {
        let records = vec![Record::new(None, None); lag];
        self.broker.append(&topic.name, partition, &records).await.unwrap();
        let position = Position { offset: 0, leader_epoch: -1 };
        self.broker.commit_position(group, topic, partition, position).await.unwrap();
    }

    /// Version 13 identifies the topic by id, and earlier versions by name.
    async fn produce(&mut self, topic: &TopicInfo, index: i32, version: i16) -> ErrorCode {
        let data = PartitionProduceData { index, records: Some(batch()), ..Default::default() };
        let data = TopicProduceData {
            name: topic.name.clone(),
            topic_id: topic.id,
            partition_data: vec![data],
            ..Default::default()
        };
        let request = ProduceRequest {
            acks: -1,
            timeout_ms: 30_000,
            topic_data: vec![data],
            ..Default::default()
        };
        let response = self.client.send_at(&request, version).await.unwrap();
        response.responses[0].partition_responses[0].error_code
    }

    /// Sends a request, and reads nothing.
    async fn send_get(&self, path: &str, version: &str) -> DuplexStream {
        let (mut ours, theirs) = duplex(1024);
        tokio::spawn(self.routes.clone().serve(theirs));
        let request = format!("GET {path} HTTP/{version}\r\nConnection: close\r\n\r\n");
        ours.write_all(request.as_bytes()).await.unwrap();
        ours
    }

    /// The series whose names start with `kafka_broker_{name}`, with that prefix removed.
    async fn series(&self, path: &str, name: &str) -> Vec<String> {
        let response = read(self.send_get(path, "1.0").await).await;
        let name = format!("kafka_broker_{name}");
        response.lines().filter_map(|line| line.strip_prefix(&name)).map(String::from).collect()
    }
}

fn batch() -> Records {
    let mut builder = RecordBatchBuilder::default();
    builder.append(1, None, Some(b"value"), &[]).unwrap();
    builder.build().unwrap().into()
}

async fn read(mut stream: DuplexStream) -> String {
    let mut response = String::new();
    stream.read_to_string(&mut response).await.unwrap();
    response
}

#[tokio::test(start_paused = true)]
async fn reports_consumer_lag_per_partition_and_summed_per_topic() {
    let bench = Bench::new().await;
    let first = bench.create("shard-1", 11).await;
    let eleventh = bench.create("shard-11", 1).await;
    bench.fall_behind("g", &first, 9, 20).await;
    bench.fall_behind("g", &first, 10, 500).await;
    bench.fall_behind("g", &eleventh, 0, 3).await;
    bench.fall_behind("h\"\\\n", &first, 0, 1).await;

    let lags = [
        r#"{group="g",partition="9",topic="shard-1"} 20"#,
        r#"{group="g",partition="10",topic="shard-1"} 500"#,
        r#"{group="g",partition="0",topic="shard-11"} 3"#,
        r#"{group="h\"\\\n",partition="0",topic="shard-1"} 1"#,
    ];
    assert_eq!(bench.series("/metrics", "group_lag").await, lags);

    let short = "/metrics?partitions=false";
    let sums = [
        r#"{group="g",topic="shard-1"} 520"#,
        r#"{group="g",topic="shard-11"} 3"#,
        r#"{group="h\"\\\n",topic="shard-1"} 1"#,
    ];
    assert_eq!(bench.series(short, "group_topic_lag").await, sums);
    assert!(!bench.series(short, "").await.concat().contains("partition="));
    assert!(read(bench.send_get("/metrics?partitions=no", "1.0").await).await.contains(" 400 "));
}

#[tokio::test(start_paused = true)]
async fn counts_topic_bytes_in_and_out_until_topic_is_deleted() {
    let mut bench = Bench::new().await;
    let topic = bench.create("orders", 1).await;
    assert_eq!(bench.produce(&topic, 0, 12).await, ErrorCode::NONE);
    assert_eq!(bench.produce(&topic, 0, 13).await, ErrorCode::NONE);
    assert_eq!(bench.produce(&topic, 7, 13).await, ErrorCode::UNKNOWN_TOPIC_OR_PARTITION);

    let wanted = FetchPartition { fetch_offset: 1, partition_max_bytes: 999, ..Default::default() };
    let wanted = FetchTopic { topic_id: topic.id, partitions: vec![wanted], ..Default::default() };
    let fetch = FetchRequest { topics: vec![wanted], ..Default::default() };
    bench.client.send_at(&fetch, 13).await.unwrap();

    let expected = |produced, fetched| {
        [("in", produced), ("out", fetched)].map(|(direction, batches): (_, usize)| {
            format!(r#"{{direction="{direction}",topic="orders"}} {}"#, batches * batch().len())
        })
    };
    assert_eq!(bench.series("/metrics", "topic_bytes_total").await, expected(2, 1));

    let deleted = DeleteTopicState { topic_id: topic.id, name: None, ..Default::default() };
    let delete = DeleteTopicsRequest { topics: vec![deleted], ..Default::default() };
    bench.client.send_at(&delete, 6).await.unwrap();
    sleep(SECOND).await;
    assert!(bench.series("/metrics", "topic_bytes_total").await.is_empty());
    bench.create("orders", 1).await;
    assert_eq!(bench.series("/metrics", "topic_bytes_total").await, expected(0, 0));
}

#[tokio::test(start_paused = true)]
async fn reports_slow_validator_as_latency_and_hung_validator_by_topic() {
    let mut bench = Bench::new().await;
    for name in ["quick", "slow", "hung"] {
        let topic = bench.create(name, 1).await;
        bench.produce(&topic, 0, 12).await;
    }

    let latency = bench.series("/metrics", "request_duration_seconds").await;
    for (bound, count) in [("1", 1), ("5", 2), ("30", 3), ("+Inf", 3)] {
        let bucket = format!(r#"_bucket{{api="Produce",le="{bound}"}} {count}"#);
        assert!(latency.contains(&bucket), "{latency:#?}");
    }
    assert_eq!(bench.series("/metrics", "validator_hangs").await, [r#"{topic="hung"} 1"#]);
}

#[tokio::test(start_paused = true)]
async fn stalled_scrape_times_out_with_truncated_body_and_frees_its_slot() {
    let bench = Bench::new().await;
    let topic = bench.create(&"t".repeat(249), 300).await;
    for partition in 0..300 {
        bench.fall_behind(&"g".repeat(999), &topic, partition, 1).await;
    }
    let began = Instant::now();
    let scrape = async || read(bench.send_get("/metrics", "1.1").await).await;

    let first = bench.send_get("/metrics", "1.1").await;
    assert!(scrape().await.ends_with(LAST_CHUNK));
    assert!(began.elapsed() < SECOND);

    let _second = bench.send_get("/metrics", "1.1").await;
    sleep(SECOND).await;
    assert!(scrape().await.ends_with(LAST_CHUNK));
    assert_eq!(began.elapsed().as_secs(), 30);
    assert!(!read(first).await.ends_with(LAST_CHUNK));
}

#[tokio::test(start_paused = true)]
async fn counters_continue_on_standby_and_after_reopening() {
    let (state, store) = (State::new(5 * SECOND), MemoryStore::new());
    let config = with_counters(Config::new("localhost:9092"), &state.counters);
    let bench = Bench { routes: Routes::new(state), ..Bench::new().await };

    let mut appends = 0;
    for dropped in [" 1", " 2"] {
        let broker = Broker::open(store.clone(), config.clone()).await.unwrap();
        assert!(std::mem::replace(&mut appends, broker.status().store["append"].calls) < appends);

        // The default is `acks=0`, and the topic does not exist.
        let partition_data = vec![PartitionProduceData::default()];
        let topic_data = vec![TopicProduceData { partition_data, ..Default::default() }];
        let request = ProduceRequest { topic_data, ..Default::default() };
        broker.call(Caller::Host, request, 12).await.unwrap();
        broker.run(async {}).await.unwrap();
        assert_eq!(bench.series("/metrics", "dropped_batches_total").await, [dropped]);
    }
}
