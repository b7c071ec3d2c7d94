//! A small broker: `cargo run -p small_broker -- --listen 127.0.0.1:9092`.
//!
//! It creates a topic with one partition on first use, and keeps all records in memory without a limit.
//! Clients produce to it and read an assigned partition. It has no groups and no idempotent producers.
//! `docs/brokers.md` explains it step by step.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::time::{Duration, UNIX_EPOCH};

use examples::service::{Signals, trace_to_stderr};
use kafka_wire::messages::{fetch::*, list_offsets::*, metadata::*, produce::*};
use kafka_wire::records::{Decompressor, ValidationOptions};
use kafka_wire::server::{Answer, Context, Handle, Reply, Server};
use kafka_wire::{ErrorCode, KafkaMessage, KafkaString, Records};
use tokio::{net::TcpListener, sync::watch, time::timeout};

/// The ranges end before the versions that name topics by id.
#[derive(KafkaMessage)]
#[kafka(requests)]
enum Api {
    #[kafka(versions = "1-9")]
    Metadata(MetadataRequest),
    #[kafka(versions = "3-12")]
    Produce(ProduceRequest),
    #[kafka(versions = "4-12")]
    Fetch(FetchRequest),
    ListOffsets(ListOffsetsRequest),
}

/// The batches of a partition, each under its last offset.
type Log = BTreeMap<i64, Records>;
type Topics = BTreeMap<KafkaString, Log>;

/// The topics, and the address for clients. The channel is a lock that also wakes waiting fetches.
struct Broker(watch::Sender<Topics>, SocketAddr);

/// The offset of a partition's next record.
fn end(topics: &Topics, name: &KafkaString, partition: i32) -> Result<i64, ErrorCode> {
    let log = topics.get(name).filter(|_| partition == 0);
    let log = log.ok_or(ErrorCode::UNKNOWN_TOPIC_OR_PARTITION)?;
    Ok(log.keys().next_back().map_or(0, |last| last + 1))
}

impl Handle<MetadataRequest> for Broker {
    async fn handle(&self, request: MetadataRequest, _: &Context) -> Reply<MetadataResponse> {
        let names: Vec<_> = match request.topics {
            Some(topics) => topics.into_iter().filter_map(|topic| topic.name).collect(),
            None => self.0.borrow().keys().cloned().collect(),
        };
        let (host, port) = (self.1.ip().to_string().into(), self.1.port().into());
        let brokers = vec![MetadataResponseBroker { host, port, ..Default::default() }];
        let topics = names.into_iter().map(|name| {
            self.0.send_modify(|topics| _ = topics.entry(name.clone()).or_default());
            let (replica_nodes, isr_nodes) = (vec![0], vec![0]);
            let only = MetadataResponsePartition { replica_nodes, isr_nodes, ..Default::default() };
            MetadataResponseTopic { name: Some(name), partitions: vec![only], ..Default::default() }
        });
        Ok(MetadataResponse { brokers, topics: topics.collect(), ..Default::default() }.into())
    }
}

impl Handle<ProduceRequest> for Broker {
    async fn handle(&self, request: ProduceRequest, context: &Context) -> Reply<ProduceResponse> {
        let now = UNIX_EPOCH.elapsed().map_or(0, |time| time.as_millis().try_into().unwrap_or(0));
        let (rules, mut codecs) = (ValidationOptions::kafka_defaults(), Decompressor::default());
        let mut append = |name: &KafkaString, data: PartitionProduceData| {
            end(&self.0.borrow(), name, data.index)?;
            let records = data.records.unwrap_or_default();
            let batch = rules.validate(&records, context.version(), now, &mut codecs);
            let mut batch = batch.map_err(|invalid| invalid.code())?;
            self.0.send_modify(|topics| {
                batch.set_base_offset(end(topics, name, 0).unwrap_or_default());
                let log = topics.entry(name.clone()).or_default();
                log.insert(batch.last_offset(), batch.to_bytes().into());
            });
            Ok(batch.base_offset())
        };
        let responses = request.topic_data.into_iter().map(|topic| {
            let partitions = topic.partition_data.into_iter().map(|data| {
                let (index, result) = (data.index, append(&topic.name, data));
                let (error_code, base_offset) = (ErrorCode::of(&result), result.unwrap_or(-1));
                PartitionProduceResponse { index, error_code, base_offset, ..Default::default() }
            });
            let partition_responses = partitions.collect();
            TopicProduceResponse { name: topic.name, partition_responses, ..Default::default() }
        });
        Ok(Answer::now(ProduceResponse { responses: responses.collect(), ..Default::default() }))
    }
}

/// Reads the one batch with the requested offset; the client asks again for the next.
fn read(topics: &Topics, name: &KafkaString, asked: &FetchPartition) -> PartitionData {
    let mut data = PartitionData { partition_index: asked.partition, ..Default::default() };
    let mut batch = None;
    match end(topics, name, asked.partition) {
        Ok(end) if (0..=end).contains(&asked.fetch_offset) => {
            (data.high_watermark, data.last_stable_offset, data.log_start_offset) = (end, end, 0);
            batch = topics.get(name).and_then(|log| log.range(asked.fetch_offset..).next());
        }
        result => data.error_code = result.err().unwrap_or(ErrorCode::OFFSET_OUT_OF_RANGE),
    }
    data.records = Some(batch.map(|(_, batch)| batch.clone()).unwrap_or_default());
    data
}

impl Handle<FetchRequest> for Broker {
    async fn handle(&self, request: FetchRequest, context: &Context) -> Reply<FetchResponse> {
        let has_news = |topics: &Topics| {
            request.topics.iter().any(|FetchTopic { topic, partitions, .. }| {
                partitions.iter().any(|p| end(topics, topic, p.partition) != Ok(p.fetch_offset))
            })
        };
        let wait = Duration::from_millis(request.max_wait_ms.try_into().unwrap_or(0));
        let mut changes = self.0.subscribe();
        tokio::select! {
            _ = timeout(wait, changes.wait_for(has_news)) => {}
            () = context.closed() => {}
        }
        let responses =
            request.topics.into_iter().map(|FetchTopic { topic, partitions, .. }| {
                let partitions =
                    partitions.iter().map(|p| read(&self.0.borrow(), &topic, p)).collect();
                FetchableTopicResponse { topic, partitions, ..Default::default() }
            });
        Ok(Answer::now(FetchResponse { responses: responses.collect(), ..Default::default() }))
    }
}

impl Handle<ListOffsetsRequest> for Broker {
    async fn handle(&self, request: ListOffsetsRequest, _: &Context) -> Reply<ListOffsetsResponse> {
        let topics =
            request.topics.into_iter().map(|ListOffsetsTopic { name, partitions, .. }| {
                let one = |ListOffsetsPartition { partition_index, timestamp, .. }| {
                    let mut found =
                        ListOffsetsPartitionResponse { partition_index, ..Default::default() };
                    // -2 asks for the first offset and -1 for the next one. There is no search by time.
                    match (end(&self.0.borrow(), &name, partition_index), timestamp) {
                        (Ok(_), -2) => found.offset = 0,
                        (Ok(end), -1) => found.offset = end,
                        (end, _) => {
                            found.error_code = end.err().unwrap_or(ErrorCode::INVALID_REQUEST)
                        }
                    }
                    found
                };
                let partitions = partitions.into_iter().map(one).collect();
                ListOffsetsTopicResponse { name, partitions, ..Default::default() }
            });
        Ok(Answer::now(ListOffsetsResponse { topics: topics.collect(), ..Default::default() }))
    }
}

/// A small broker that keeps its records in memory.
#[derive(clap::Parser)]
struct Args {
    /// The address to listen on, which clients also connect to.
    #[arg(long, value_name = "HOST:PORT", default_value = "127.0.0.1:9092")]
    listen: String,
}

#[tokio::main]
async fn main() -> std::io::Result<()> {
    let listener = TcpListener::bind(examples::program::parse::<Args>().listen).await?;
    let (log, mut signals) = (trace_to_stderr(tracing::Level::INFO), Signals::new()?);
    let broker = Broker(watch::Sender::default(), listener.local_addr()?);
    log.line(format_args!("listens on {}", broker.1));
    Server::new::<Api, _>(broker).serve(listener, signals.next()).await;
    log.finish()
}
