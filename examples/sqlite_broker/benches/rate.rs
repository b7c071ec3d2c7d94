//! Measures broker throughput relative to the bare store, with the same batches on the same disk.
//!
//! Each producer has its own partition or log, and one batch in flight. Broker and store rounds
//! alternate.
#![allow(clippy::indexing_slicing, clippy::unwrap_used, reason = "a benchmark fails by panicking")]

use std::future::pending;
use std::net::SocketAddr;
use std::time::Instant;

use bytes::Bytes;
use kafka_broker::{Block, Broker, Config, Log, LogName, Store};
use kafka_wire::ErrorCode;
use kafka_wire::messages::produce::*;
use kafka_wire::records::RecordBatchBuilder;
use kafka_wire::tokio::Client;
use sqlite_broker::SqliteStore;
use tokio::net::{TcpListener, TcpStream};
use tokio::task::JoinSet;

const RECORDS_PER_BATCH: i64 = 16;
const BATCHES_PER_ROUND: i32 = 1024;
const ROUNDS: usize = 15;

#[tokio::main]
async fn main() {
    let mut builder = RecordBatchBuilder::default();
    for _ in 0..RECORDS_PER_BATCH {
        builder.append(0, None, Some(&[7; 1000]), &[]).unwrap();
    }
    let batch = Bytes::from(builder.build().unwrap());

    for producers in [1, 64] {
        compare(producers, &batch).await;
    }
}

async fn compare(producers: i32, batch: &Bytes) {
    let directory = tempfile::tempdir_in(env!("CARGO_TARGET_TMPDIR")).unwrap();
    let alone = SqliteStore::new(directory.path().join("alone.db")).await.unwrap();
    let store = SqliteStore::new(directory.path().join("broker.db")).await.unwrap();

    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    let broker = Broker::open(store, Config::new(address.to_string())).await.unwrap();
    broker.create_topic("rate", producers.try_into().unwrap(), &[]).await.unwrap();
    let serving = tokio::spawn(async move { broker.serve(listener, pending()).await });

    let batches = BATCHES_PER_ROUND / producers;
    let mut logs = Vec::new();
    for number in 0..producers {
        logs.push(alone.open(&LogName::new(&number.to_string()).unwrap(), 1).await.unwrap());
    }

    let mut ratios = Vec::new();
    let mut rates = Vec::new();
    for _ in 0..ROUNDS {
        let start = Instant::now();
        let appends = logs.into_iter().map(|log| append(log, batch.clone(), batches));
        logs = appends.collect::<JoinSet<_>>().join_all().await;
        let store_time = start.elapsed();

        let start = Instant::now();
        let sends = (0..producers).map(|index| produce(address, index, batch.clone(), batches));
        sends.collect::<JoinSet<_>>().join_all().await;
        ratios.push(store_time.div_duration_f64(start.elapsed()));
        rates.push(f64::from(BATCHES_PER_ROUND) / start.elapsed().as_secs_f64());
    }
    serving.abort();

    ratios.sort_by(f64::total_cmp);
    rates.sort_by(f64::total_cmp);
    let [low, median, high] = [1, 2, 3].map(|quarter| ratios[ROUNDS * quarter / 4]);
    let rate = rates[ROUNDS / 2];
    println!("{producers} producers: {median:.2} of the store's rate");
    println!("  quartiles {low:.2} and {high:.2}; the broker takes {rate:.0} batches a second");
}

async fn append<L: Log>(log: L, bytes: Bytes, batches: i32) -> L {
    let mut end = log.offsets().await.unwrap().end;
    for _ in 0..batches {
        let block = Block { offsets: end..end + RECORDS_PER_BATCH, bytes: bytes.clone() };
        log.append(&[block]).await.unwrap();
        end += RECORDS_PER_BATCH;
    }
    log
}

async fn produce(address: SocketAddr, index: i32, batch: Bytes, batches: i32) {
    let data = PartitionProduceData { index, records: Some(batch.into()), ..Default::default() };
    let topic =
        TopicProduceData { name: "rate".into(), partition_data: vec![data], ..Default::default() };
    let request = ProduceRequest {
        acks: -1,
        timeout_ms: 30_000,
        topic_data: vec![topic],
        ..Default::default()
    };

    let stream = TcpStream::connect(address).await.unwrap();
    stream.set_nodelay(true).unwrap();
    let mut client = Client::new(stream, None);
    for _ in 0..batches {
        let response = client.send_at(&request, 12).await.unwrap();
        assert_eq!(response.responses[0].partition_responses[0].error_code, ErrorCode::NONE);
    }
}
