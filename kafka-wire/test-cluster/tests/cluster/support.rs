//! Creates clusters, clients and requests for the tests.

use std::time::Duration;

use bytes::Bytes;
pub(crate) use kafka_test_cluster::Cluster;
use kafka_test_cluster::Fault;
use kafka_wire::messages::fetch::{FetchPartition, FetchTopic, PartitionData};
use kafka_wire::messages::produce::{
    PartitionProduceData, PartitionProduceResponse, TopicProduceData,
};
use kafka_wire::messages::*;
use kafka_wire::records::{BatchOptions, Decompressor, RecordBatchBuilder};
use kafka_wire::{Records, Request};
use tokio::net::TcpStream;
use uuid::Uuid;

pub(crate) type Client = kafka_wire::tokio::Client<TcpStream>;

pub(crate) fn cluster() -> Cluster {
    Cluster::start().unwrap()
}

pub(crate) async fn stream(cluster: &Cluster, node: i32) -> TcpStream {
    let stream = TcpStream::connect(cluster.address(node)).await.unwrap();
    stream.set_nodelay(true).unwrap();
    stream
}

pub(crate) fn hello() -> ApiVersionsRequest {
    ApiVersionsRequest {
        client_software_name: "tests".into(),
        client_software_version: "1".into(),
        ..Default::default()
    }
}

/// A client of node 1 that knows its versions.
pub(crate) async fn client(cluster: &Cluster) -> Client {
    client_of(cluster, 1).await
}

pub(crate) async fn client_of(cluster: &Cluster, node: i32) -> Client {
    let mut client = Client::new(stream(cluster, node).await, Some("tests".into()));
    client.negotiate(&hello()).await.unwrap();
    client
}

/// A fault that does nothing but tell when the next request of this type has arrived.
pub(crate) fn watch<M: Request + 'static>(cluster: &Cluster) -> Fault {
    cluster.fault::<M>().delay(Duration::ZERO)
}

/// Requests a topic's metadata, which creates the topic, and returns its id.
pub(crate) async fn topic(client: &mut Client, name: &str) -> Uuid {
    use kafka_wire::messages::metadata::MetadataRequestTopic;
    let topic = MetadataRequestTopic { name: Some(name.into()), ..Default::default() };
    let request = MetadataRequest { topics: Some(vec![topic]), ..Default::default() };
    client.send(&request).await.unwrap().topics[0].topic_id
}

/// A batch with these values and timestamps that count up from 1000.
pub(crate) fn batch(options: BatchOptions, values: &[&str]) -> Bytes {
    let mut builder = RecordBatchBuilder::new(options).unwrap();
    for (value, timestamp) in values.iter().zip(1000..) {
        builder.append(timestamp, None, Some(value.as_bytes()), &[]).unwrap();
    }
    builder.build().unwrap().into()
}

/// A request to produce to partition 0 of a topic. Version 13 names the topic by id, older versions
/// by name.
pub(crate) fn produce(name: &str, topic_id: Uuid, records: impl Into<Records>) -> ProduceRequest {
    let partition = PartitionProduceData { records: Some(records.into()), ..Default::default() };
    ProduceRequest {
        acks: -1,
        topic_data: vec![TopicProduceData {
            name: name.into(),
            topic_id,
            partition_data: vec![partition],
            ..Default::default()
        }],
        ..Default::default()
    }
}

pub(crate) async fn produced(
    client: &mut Client,
    request: &ProduceRequest,
) -> PartitionProduceResponse {
    let response = client.send(request).await.unwrap();
    response.responses.into_iter().next().unwrap().partition_responses.remove(0)
}

pub(crate) fn fetch(topic_id: Uuid, fetch_offset: i64) -> FetchRequest {
    let partition =
        FetchPartition { fetch_offset, partition_max_bytes: 1 << 20, ..Default::default() };
    let topic = FetchTopic { topic_id, partitions: vec![partition], ..Default::default() };
    FetchRequest { session_epoch: -1, topics: vec![topic], ..Default::default() }
}

pub(crate) fn partition(response: &FetchResponse) -> &PartitionData {
    &response.responses[0].partitions[0]
}

/// Returns the records' offsets and values.
pub(crate) fn values(data: &PartitionData) -> Vec<(i64, String)> {
    let mut decompressor = Decompressor::default();
    let mut values = Vec::new();
    for batch in data.records.as_ref().unwrap().batches().whole() {
        for record in batch.unwrap().records(&mut decompressor).unwrap() {
            let record = record.unwrap();
            values.push((record.offset, String::from_utf8(record.value.unwrap().into()).unwrap()));
        }
    }
    values
}
