//! Clients without sockets, and the requests that the tests share.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use kafka_broker::__testing::simulate;
use kafka_broker::{Broker, Config, Position, Record, Store};
use kafka_wire::frame::decode_response;
use kafka_wire::messages::fetch::{FetchPartition, FetchTopic, PartitionData};
use kafka_wire::messages::incremental_alter_configs::{AlterConfigsResource, AlterableConfig};
use kafka_wire::messages::list_offsets::{ListOffsetsPartition, ListOffsetsTopic};
use kafka_wire::messages::metadata::MetadataRequestTopic;
use kafka_wire::messages::offset_commit::{OffsetCommitRequestPartition, OffsetCommitRequestTopic};
use kafka_wire::messages::offset_fetch::OffsetFetchRequestTopic;
use kafka_wire::messages::produce::{
    PartitionProduceData, PartitionProduceResponse, TopicProduceData,
};
use kafka_wire::messages::txn_offset_commit::{
    TxnOffsetCommitRequestPartition, TxnOffsetCommitRequestTopic,
};
use kafka_wire::messages::*;
use kafka_wire::records::{BatchOptions, Decompressor, RecordBatchBuilder};
use kafka_wire::server::{Peer, Server};
use kafka_wire::tokio::Connection;
use kafka_wire::{ApiVersion, Codec, DecodeOptions, ErrorCode, Records, Request, RequestHeader};
use tokio::io::{AsyncWriteExt, DuplexStream};
use tokio::time::Instant;

pub(crate) const SECOND: Duration = Duration::from_secs(1);
pub(crate) const MINUTE: Duration = Duration::from_secs(60);
pub(crate) const HOUR: Duration = Duration::from_hours(1);

/// A request that a [`Client`] can send.
pub(crate) trait Sendable:
    Request<Response: for<'de> Codec<'de> + 'static> + for<'de> Codec<'de> + 'static
{
}

impl<M> Sendable for M where
    M: Request<Response: for<'de> Codec<'de> + 'static> + for<'de> Codec<'de> + 'static
{
}

pub(crate) struct Client(Connection<DuplexStream>);

pub(crate) fn config() -> Config {
    Config::new("localhost:9092").set("group.initial.rebalance.delay.ms", 0)
}

/// The clock of a test, which follows the paused one.
#[derive(Clone, Copy)]
pub(crate) struct Clock {
    began: Instant,
    /// What it showed when it began.
    first: i64,
}

impl Clock {
    pub(crate) fn new() -> Self {
        Self { began: Instant::now(), first: 1_700_000_000_000 }
    }

    pub(crate) fn set_to(self, first: i64) -> Self {
        Self { first, ..self }
    }

    pub(crate) fn now(self) -> i64 {
        self.first + i64::try_from(self.began.elapsed().as_millis()).unwrap()
    }

    /// The settings of a broker on this clock. Each start needs a `seed` of its own.
    pub(crate) fn config(self, seed: u64, span_bytes: usize) -> Config {
        let mut config = config();
        simulate(&mut config, move || self.now(), seed, span_bytes);
        config
    }
}

/// Shuts a broker down cleanly.
pub(crate) async fn shut_down(broker: Broker) {
    broker.run(async {}).await.unwrap();
}

/// A broker with the topic `orders`, of two partitions.
pub(crate) async fn with_orders(store: impl Store, config: Config) -> Broker {
    let broker = Broker::open(store, config).await.unwrap();
    broker.create_topic("orders", 2, &[]).await.unwrap();
    broker
}

pub(crate) fn value(text: &str) -> Record {
    Record::new(None, Some(Bytes::copy_from_slice(text.as_bytes())))
}

pub(crate) fn texts(records: &[Record]) -> Vec<String> {
    records.iter().map(|it| String::from_utf8(it.value.clone().unwrap().into()).unwrap()).collect()
}

/// A position without a leader epoch.
pub(crate) fn at_offset(offset: i64) -> Position {
    Position { offset, leader_epoch: -1 }
}

pub(crate) fn peer() -> Peer {
    Peer::new(([127, 0, 0, 1], 1).into())
}

impl Client {
    /// A client, and the server's end of its stream.
    pub(crate) fn pair() -> (Self, DuplexStream) {
        Self::pair_of(1 << 20)
    }

    /// The same with a stream that buffers so many bytes.
    pub(crate) fn pair_of(bytes: usize) -> (Self, DuplexStream) {
        let (near, far) = tokio::io::duplex(bytes);
        (Self(Connection::new(near, DecodeOptions::new())), far)
    }

    pub(crate) fn of(server: &Server) -> Self {
        let ((client, far), server) = (Self::pair(), Arc::new(server.clone()));
        tokio::spawn(async move { server.serve_connection(far, peer()).await });
        client
    }

    pub(crate) fn queue<M: Sendable>(&mut self, request: &M, version: ApiVersion) {
        let header = RequestHeader {
            request_api_key: M::API_KEY,
            request_api_version: version,
            ..Default::default()
        };
        self.0.out.put_request(&header, request).unwrap();
    }

    /// Sends what is queued, and returns the next response; `None` if the connection has ended.
    pub(crate) async fn receive<M: Sendable>(
        &mut self,
        version: ApiVersion,
    ) -> Option<M::Response> {
        let frame = self.0.exchange().await.ok()??;
        Some(decode_response(&frame, version, &DecodeOptions::new()).unwrap().1)
    }

    pub(crate) async fn send<M: Sendable>(
        &mut self,
        request: &M,
        version: ApiVersion,
    ) -> M::Response {
        self.queue(request, version);
        self.receive::<M>(version).await.unwrap()
    }

    /// Closes the client's side of the stream. The client can still read responses.
    pub(crate) async fn half_close(self) -> Self {
        let mut stream = self.0.into_stream();
        stream.shutdown().await.unwrap();
        Self(Connection::new(stream, DecodeOptions::new()))
    }

    /// Sends a whole frame, and returns the response; `None` if the connection has ended.
    pub(crate) async fn send_frame(&mut self, frame: Vec<u8>) -> Option<Bytes> {
        self.0.out.put_bytes(&frame.into());
        self.0.exchange().await.ok()?
    }

    pub(crate) async fn produce(&mut self, request: &ProduceRequest) -> PartitionProduceResponse {
        produced(self.send(request, 12).await)
    }

    pub(crate) async fn fetch(&mut self, request: &FetchRequest) -> PartitionData {
        fetched(self.send(request, 12).await)
    }
}

/// A producer and the sequence number of its next record.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Writer {
    pub(crate) id: i64,
    pub(crate) epoch: i16,
    pub(crate) sequence: i32,
}

pub(crate) const NO_PRODUCER_ID: Writer = Writer { id: -1, epoch: -1, sequence: -1 };

/// A Produce request for versions up to 12, with one batch.
pub(crate) fn produce_batch(
    (topic, index): (&str, i32),
    batch: impl Into<Records>,
) -> ProduceRequest {
    let data = PartitionProduceData { index, records: Some(batch.into()), ..Default::default() };
    let topic =
        TopicProduceData { name: topic.into(), partition_data: vec![data], ..Default::default() };
    ProduceRequest { acks: -1, timeout_ms: 10_000, topic_data: vec![topic], ..Default::default() }
}

/// The same with a batch of these values.
pub(crate) fn produce(
    place: (&str, i32),
    writer: Writer,
    transactional_id: Option<&str>,
    timestamp: i64,
    values: &[impl AsRef<[u8]>],
) -> ProduceRequest {
    let records = values.iter().map(|value| (None, Some(value.as_ref())));
    produce_records(place, writer, transactional_id, timestamp, records)
}

/// The same with keys. A record without a value is a tombstone.
pub(crate) fn produce_keyed(
    place: (&str, i32),
    writer: Writer,
    transactional_id: Option<&str>,
    timestamp: i64,
    records: &[(&str, Option<&str>)],
) -> ProduceRequest {
    let records =
        records.iter().map(|(key, value)| (Some(key.as_bytes()), value.map(str::as_bytes)));
    produce_records(place, writer, transactional_id, timestamp, records)
}

fn produce_records<'a>(
    place: (&str, i32),
    writer: Writer,
    transactional_id: Option<&str>,
    timestamp: i64,
    records: impl Iterator<Item = (Option<&'a [u8]>, Option<&'a [u8]>)>,
) -> ProduceRequest {
    let options = BatchOptions::new().with_producer(writer.id, writer.epoch, writer.sequence);
    let mut builder =
        RecordBatchBuilder::new(options.with_transactional(transactional_id.is_some())).unwrap();
    for (key, value) in records {
        builder.append(timestamp, key, value, &[]).unwrap();
    }
    let transactional_id = transactional_id.map(Into::into);
    ProduceRequest { transactional_id, ..produce_batch(place, builder.build().unwrap()) }
}

pub(crate) fn produced(mut response: ProduceResponse) -> PartitionProduceResponse {
    response.responses.remove(0).partition_responses.remove(0)
}

/// A Fetch request for versions up to 12.
pub(crate) fn fetch(
    (topic, partition): (&str, i32),
    fetch_offset: i64,
    only_committed: bool,
) -> FetchRequest {
    let partition = FetchPartition {
        partition,
        fetch_offset,
        partition_max_bytes: 1 << 20,
        ..Default::default()
    };
    let topic =
        FetchTopic { topic: topic.into(), partitions: vec![partition], ..Default::default() };
    FetchRequest {
        isolation_level: only_committed.into(),
        session_epoch: -1,
        topics: vec![topic],
        ..Default::default()
    }
}

/// The first partition of the answer. A throttled fetch has none, and counts as an error that is retried.
pub(crate) fn fetched(mut response: FetchResponse) -> PartitionData {
    if response.responses.is_empty() && response.throttle_time_ms > 0 {
        let error_code = ErrorCode::THROTTLING_QUOTA_EXCEEDED;
        return PartitionData { error_code, ..Default::default() };
    }
    response.responses.remove(0).partitions.remove(0)
}

/// The offsets of all records in a Fetch response, including aborted records and markers.
pub(crate) fn record_offsets(data: &PartitionData) -> Vec<i64> {
    let mut offsets = Vec::new();
    for batch in data.records.as_ref().unwrap().batches().flatten() {
        let mut decompressor = Decompressor::default();
        offsets.extend(batch.records(&mut decompressor).unwrap().map(|it| it.unwrap().offset));
    }
    offsets
}

pub(crate) fn list_offsets(
    (topic, partition_index): (&str, i32),
    timestamp: i64,
) -> ListOffsetsRequest {
    let partitions =
        vec![ListOffsetsPartition { partition_index, timestamp, ..Default::default() }];
    let topics = vec![ListOffsetsTopic { name: topic.into(), partitions, ..Default::default() }];
    ListOffsetsRequest { replica_id: -1, topics, ..Default::default() }
}

pub(crate) fn metadata(topic: &str) -> MetadataRequest {
    let topic = MetadataRequestTopic { name: Some(topic.into()), ..Default::default() };
    MetadataRequest { topics: Some(vec![topic]), ..Default::default() }
}

/// Makes a share group read the records that are older than the group.
pub(crate) fn share_from_the_start(group: &str) -> IncrementalAlterConfigsRequest {
    set_config((32, group), "share.auto.offset.reset", "earliest")
}

pub(crate) fn share_join(group: &str, member: &str, topic: &str) -> ShareGroupHeartbeatRequest {
    ShareGroupHeartbeatRequest {
        group_id: group.into(),
        member_id: member.into(),
        subscribed_topic_names: Some(vec![topic.into()]),
        ..Default::default()
    }
}

/// Enables ACLs, with anonymous clients as super users.
pub(crate) fn with_acls(config: Config) -> Config {
    config.set("authorizer.class.name", "acls").set("super.users", "User:ANONYMOUS")
}

/// Lets alice read a topic.
pub(crate) fn create_acl(topic: &str) -> CreateAclsRequest {
    let acl = create_acls::AclCreation {
        resource_type: 2,
        resource_name: topic.into(),
        principal: "User:alice".into(),
        host: "*".into(),
        operation: 3,
        permission_type: 3,
        ..Default::default()
    };
    CreateAclsRequest { creations: vec![acl], ..Default::default() }
}

pub(crate) fn all_acls() -> DescribeAclsRequest {
    DescribeAclsRequest {
        resource_type_filter: 1,
        resource_name_filter: None,
        pattern_type_filter: 1,
        principal_filter: None,
        host_filter: None,
        operation: 1,
        permission_type: 1,
        ..Default::default()
    }
}

pub(crate) fn delete_records(
    (topic, partition_index): (&str, i32),
    offset: i64,
) -> DeleteRecordsRequest {
    let partition =
        delete_records::DeleteRecordsPartition { partition_index, offset, ..Default::default() };
    let topic = delete_records::DeleteRecordsTopic {
        name: topic.into(),
        partitions: vec![partition],
        ..Default::default()
    };
    DeleteRecordsRequest { topics: vec![topic], ..Default::default() }
}

pub(crate) fn init(transactional_id: Option<&str>) -> InitProducerIdRequest {
    InitProducerIdRequest {
        transactional_id: transactional_id.map(Into::into),
        transaction_timeout_ms: 60_000,
        ..Default::default()
    }
}

pub(crate) fn end(transactional_id: &str, writer: Writer, committed: bool) -> EndTxnRequest {
    EndTxnRequest {
        transactional_id: transactional_id.into(),
        producer_id: writer.id,
        producer_epoch: writer.epoch,
        committed,
        ..Default::default()
    }
}

/// An OffsetCommit request from outside the group.
pub(crate) fn commit(
    group: &str,
    (topic, partition_index): (&str, i32),
    committed_offset: i64,
) -> OffsetCommitRequest {
    let partitions = vec![OffsetCommitRequestPartition {
        partition_index,
        committed_offset,
        ..Default::default()
    }];
    let topics =
        vec![OffsetCommitRequestTopic { name: topic.into(), partitions, ..Default::default() }];
    OffsetCommitRequest { group_id: group.into(), topics, ..Default::default() }
}

pub(crate) fn txn_offset_commit(
    transactional_id: &str,
    writer: Writer,
    group: &str,
    (topic, partition_index): (&str, i32),
    committed_offset: i64,
) -> TxnOffsetCommitRequest {
    let partitions = vec![TxnOffsetCommitRequestPartition {
        partition_index,
        committed_offset,
        ..Default::default()
    }];
    TxnOffsetCommitRequest {
        transactional_id: transactional_id.into(),
        group_id: group.into(),
        producer_id: writer.id,
        producer_epoch: writer.epoch,
        topics: vec![TxnOffsetCommitRequestTopic {
            name: topic.into(),
            partitions,
            ..Default::default()
        }],
        ..Default::default()
    }
}

/// An OffsetFetch request for version 7, which waits for open transactions.
pub(crate) fn offset_fetch(group: &str, (topic, index): (&str, i32)) -> OffsetFetchRequest {
    let topic = OffsetFetchRequestTopic {
        name: topic.into(),
        partition_indexes: vec![index],
        ..Default::default()
    };
    OffsetFetchRequest {
        group_id: group.into(),
        topics: Some(vec![topic]),
        require_stable: true,
        ..Default::default()
    }
}

pub(crate) fn fetched_offset(response: &OffsetFetchResponse) -> Result<i64, ErrorCode> {
    result(response.error_code, ())?;
    let partition = &response.topics[0].partitions[0];
    result(partition.error_code, partition.committed_offset)
}

pub(crate) fn result<T>(code: ErrorCode, value: T) -> Result<T, ErrorCode> {
    if code.is_error() { Err(code) } else { Ok(value) }
}

/// The producer of a transactional id, in a new epoch.
pub(crate) async fn transactional(client: &mut Client, id: &str) -> Writer {
    let response = client.send(&init(Some(id)), 5).await;
    assert_eq!(response.error_code, ErrorCode::NONE);
    Writer { id: response.producer_id, epoch: response.producer_epoch, sequence: 0 }
}

/// Ends a transaction, and returns the producer of the next one.
pub(crate) async fn end_transaction(
    client: &mut Client,
    id: &str,
    writer: Writer,
    commits: bool,
) -> Writer {
    let response = client.send(&end(id, writer, commits), 5).await;
    assert_eq!(response.error_code, ErrorCode::NONE);
    Writer { id: response.producer_id, epoch: response.producer_epoch, sequence: 0 }
}

/// Sets a config of a resource, which has Kafka's number for its type and a name.
pub(crate) fn set_config(
    (resource_type, resource): (i8, &str),
    name: &str,
    value: &str,
) -> IncrementalAlterConfigsRequest {
    let config =
        AlterableConfig { name: name.into(), value: Some(value.into()), ..Default::default() };
    let resource = AlterConfigsResource {
        resource_type,
        resource_name: resource.into(),
        configs: vec![config],
        ..Default::default()
    };
    IncrementalAlterConfigsRequest { resources: vec![resource], ..Default::default() }
}

pub(crate) fn add_partitions(topic: &str, count: i32) -> CreatePartitionsRequest {
    let topic = create_partitions::CreatePartitionsTopic {
        name: topic.into(),
        count,
        assignments: None,
        ..Default::default()
    };
    CreatePartitionsRequest { topics: vec![topic], ..Default::default() }
}

/// A DeleteTopics request for versions up to 5.
pub(crate) fn delete_topic(topic: &str) -> DeleteTopicsRequest {
    DeleteTopicsRequest { topic_names: vec![topic.into()], ..Default::default() }
}

pub(crate) fn consumer_join(
    group: &str,
    member: &str,
    topic: &str,
) -> ConsumerGroupHeartbeatRequest {
    ConsumerGroupHeartbeatRequest {
        group_id: group.into(),
        member_id: member.into(),
        rebalance_timeout_ms: 60_000,
        subscribed_topic_names: Some(vec![topic.into()]),
        topic_partitions: Some(Vec::new()),
        ..Default::default()
    }
}
