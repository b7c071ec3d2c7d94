//! Produces to the program and reads from it. `tests/interop` does so with other clients.
#![allow(clippy::indexing_slicing, clippy::unwrap_used, reason = "tests fail by panicking")]

use std::io::{BufRead, BufReader};
use std::process::{Child, Command, Stdio};

use kafka_wire::ErrorCode;
use kafka_wire::messages::{
    fetch::*, init_producer_id::*, list_offsets::*, metadata::*, produce::*,
};
use kafka_wire::records::{BatchOptions, RecordBatchBuilder};
use kafka_wire::tokio::Client;
use tokio::net::TcpStream;

struct Running(Child);

impl Drop for Running {
    fn drop(&mut self) {
        let _ = self.0.kill().and_then(|()| self.0.wait());
    }
}

/// Sends two records to the topic `a`.
async fn produce(client: &mut Client<TcpStream>, id: i64, sequence: i32) -> (ErrorCode, i64) {
    let options = BatchOptions::new().with_producer(id, 0, sequence);
    let mut batch = RecordBatchBuilder::new(options).unwrap();
    (0..2).for_each(|_| _ = batch.append(0, None, Some(b"value"), &[]).unwrap());
    let records = Some(batch.build().unwrap().into());
    let partition_data = vec![PartitionProduceData { records, ..Default::default() }];
    let topic_data =
        vec![TopicProduceData { name: "a".into(), partition_data, ..Default::default() }];
    let request = ProduceRequest { acks: -1, topic_data, ..Default::default() };
    let response = client.send_at(&request, 12).await.unwrap();
    let partition = &response.responses[0].partition_responses[0];
    (partition.error_code, partition.base_offset)
}

/// Returns the error and the base offsets of the batches.
async fn fetch(client: &mut Client<TcpStream>, fetch_offset: i64) -> (ErrorCode, Vec<i64>) {
    let partitions = vec![FetchPartition { fetch_offset, ..Default::default() }];
    let topics = vec![FetchTopic { topic: "a".into(), partitions, ..Default::default() }];
    let request =
        FetchRequest { max_wait_ms: i32::MAX, min_bytes: 1, topics, ..Default::default() };
    let response = client.send_at(&request, 12).await.unwrap();
    let partition = &response.responses[0].partitions[0];
    let batches = partition.records.as_ref().unwrap().batches();
    (partition.error_code, batches.map(|batch| batch.unwrap().base_offset()).collect())
}

#[tokio::test]
async fn serves_idempotent_produce_long_poll_fetch_and_list_offsets() {
    let mut command = Command::new(env!("CARGO_BIN_EXE_small_broker"));
    let mut broker =
        Running(command.arg("--listen=127.0.0.1:0").stderr(Stdio::piped()).spawn().unwrap());
    let line = BufReader::new(broker.0.stderr.take().unwrap()).lines().next().unwrap().unwrap();
    let address = line.strip_prefix("listens on ").unwrap();
    let connect = async || Client::new(TcpStream::connect(address).await.unwrap(), None);
    let (mut producer, mut consumer) = (connect().await, connect().await);

    let init = InitProducerIdRequest { transactional_id: None, ..Default::default() };
    let id = producer.send_at(&init, 4).await.unwrap().producer_id;
    assert_eq!(produce(&mut producer, id, 0).await, (ErrorCode::UNKNOWN_TOPIC_OR_PARTITION, -1));
    let topics = Some(vec![MetadataRequestTopic { name: Some("a".into()), ..Default::default() }]);
    producer.send_at(&MetadataRequest { topics, ..Default::default() }, 9).await.unwrap();
    assert_eq!(produce(&mut producer, id, 0).await, (ErrorCode::NONE, 0));
    assert_eq!(produce(&mut producer, id, 0).await, (ErrorCode::NONE, 0), "a repeated batch");
    assert_eq!(produce(&mut producer, id, 9).await, (ErrorCode::OUT_OF_ORDER_SEQUENCE_NUMBER, -1));

    assert_eq!(fetch(&mut consumer, 1).await, (ErrorCode::NONE, vec![0]));
    assert_eq!(fetch(&mut consumer, 3).await, (ErrorCode::OFFSET_OUT_OF_RANGE, vec![]));
    let (fetched, _) = tokio::join!(fetch(&mut consumer, 2), produce(&mut producer, id, 2));
    assert_eq!(fetched, (ErrorCode::NONE, vec![2]));

    let partitions =
        [-2, -1].map(|timestamp| ListOffsetsPartition { timestamp, ..Default::default() });
    let topics = vec![ListOffsetsTopic {
        name: "a".into(),
        partitions: partitions.into(),
        ..Default::default()
    }];
    let response =
        consumer.send_at(&ListOffsetsRequest { topics, ..Default::default() }, 6).await.unwrap();
    assert!(response.topics[0].partitions.iter().map(|partition| partition.offset).eq([0, 4]));
}
