//! A small broker: `cargo run -p small_broker -- --listen 127.0.0.1:9092`.
//!
//! It creates a topic with one partition on first use, and keeps all records in memory without a limit.
//! It supports producers, including idempotent ones, and consumers with manual assignment, but not groups
//! or transactions. `docs/servers.md` explains it step by step.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::atomic::{AtomicI64, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, UNIX_EPOCH};

use examples_support::service::{Signals, trace_to_stderr};
use kafka_coordinator::transactions::{
    Arrival, Checked, PartitionProducers, Verification, is_retry,
};
use kafka_wire::messages::{
    fetch::*, init_producer_id::*, list_offsets::*, metadata::*, produce::*,
};
use kafka_wire::records::{BatchIndex, Decompressor, ValidatedBatch, ValidationOptions};
use kafka_wire::server::{Answer, Context, Handle, Reply, Server};
use kafka_wire::{ErrorCode, KafkaMessage, KafkaString};
use tokio::net::TcpListener;
use tokio::sync::Notify;
use tokio::time::{Instant, sleep_until};

/// The version ranges exclude the versions that identify topics by id.
#[derive(KafkaMessage)]
#[kafka(requests)]
enum Api {
    #[kafka(versions = "1-9")]
    Metadata(MetadataRequest),
    InitProducerId(InitProducerIdRequest),
    #[kafka(versions = "3-12")]
    Produce(ProduceRequest),
    #[kafka(versions = "4-12")]
    Fetch(FetchRequest),
    ListOffsets(ListOffsetsRequest),
}

struct Broker {
    /// Where clients connect.
    address: SocketAddr,
    topics: Mutex<Topics>,
    /// Wakes the fetches that wait for records.
    appended: Notify,
    next_producer_id: AtomicI64,
}

type Topics = BTreeMap<KafkaString, Partition>;

struct Partition {
    /// All batches, one after the other.
    bytes: Vec<u8>,
    index: BatchIndex,
    producers: PartitionProducers,
}

impl Broker {
    fn new(address: SocketAddr) -> Self {
        // Producers outlive a restart, so producer ids must not be reused.
        let next_producer_id = AtomicI64::new(now_ms() * 1000);
        Self { address, topics: Mutex::default(), appended: Notify::new(), next_producer_id }
    }

    fn topics(&self) -> MutexGuard<'_, Topics> {
        self.topics.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Partition {
    fn new() -> Self {
        let producers = PartitionProducers::new(10_000);
        Self { bytes: Vec::new(), index: BatchIndex::new(), producers }
    }

    /// The offset of the next record.
    fn end(&self) -> i64 {
        self.index.last_offset().map_or(0, |last| last + 1)
    }
}

fn find<'a>(
    topics: &'a mut Topics,
    topic: &str,
    index: i32,
) -> Result<&'a mut Partition, ErrorCode> {
    match topics.get_mut(topic) {
        Some(partition) if index == 0 => Ok(partition),
        _ => Err(ErrorCode::UNKNOWN_TOPIC_OR_PARTITION),
    }
}

fn now_ms() -> i64 {
    let since_1970 = UNIX_EPOCH.elapsed().unwrap_or_default();
    since_1970.as_millis().try_into().unwrap_or_default()
}

impl Handle<MetadataRequest> for Broker {
    async fn handle(&self, request: MetadataRequest, _: &Context) -> Reply<MetadataResponse> {
        // KafkaJS asks the controller for its producer id.
        let mut response = MetadataResponse { controller_id: 0, ..Default::default() };
        response.brokers.push(MetadataResponseBroker {
            node_id: 0,
            host: self.address.ip().to_string().into(),
            port: self.address.port().into(),
            ..Default::default()
        });

        // A request without a list asks for all topics.
        let mut topics = self.topics();
        let names: Vec<KafkaString> = match request.topics {
            Some(requested) => requested.into_iter().filter_map(|topic| topic.name).collect(),
            None => topics.keys().cloned().collect(),
        };

        for name in names {
            if request.allow_auto_topic_creation {
                topics.entry(name.clone()).or_insert_with(Partition::new);
            }

            let mut topic = MetadataResponseTopic::default();
            match find(&mut topics, &name, 0) {
                Ok(_) => topic.partitions.push(MetadataResponsePartition {
                    leader_id: 0,
                    replica_nodes: vec![0],
                    isr_nodes: vec![0],
                    ..Default::default()
                }),
                Err(code) => topic.error_code = code,
            }
            topic.name = Some(name);
            response.topics.push(topic);
        }
        Ok(Answer::now(response))
    }
}

impl Handle<InitProducerIdRequest> for Broker {
    async fn handle(&self, _: InitProducerIdRequest, _: &Context) -> Reply<InitProducerIdResponse> {
        let producer_id = self.next_producer_id.fetch_add(1, Ordering::Relaxed);
        Ok(Answer::now(InitProducerIdResponse { producer_id, ..Default::default() }))
    }
}

impl Handle<ProduceRequest> for Broker {
    async fn handle(&self, request: ProduceRequest, context: &Context) -> Reply<ProduceResponse> {
        let mut response = ProduceResponse::default();
        for topic in request.topic_data {
            let mut results = TopicProduceResponse { name: topic.name, ..Default::default() };
            for data in topic.partition_data {
                let index = data.index;
                let result = self.append(&results.name, data, context);
                results.partition_responses.push(PartitionProduceResponse {
                    index,
                    error_code: ErrorCode::of(&result),
                    base_offset: result.unwrap_or(-1),
                    ..Default::default()
                });
            }
            response.responses.push(results);
        }

        self.appended.notify_waiters();
        Ok(Answer::now(response))
    }
}

impl Broker {
    fn append(
        &self,
        topic: &str,
        data: PartitionProduceData,
        context: &Context,
    ) -> Result<i64, ErrorCode> {
        // Validation decompresses, so do it before taking the lock.
        let records = data.records.unwrap_or_default();
        let batch = ValidationOptions::kafka_defaults()
            .validate(&records, context.version(), now_ms(), &mut Decompressor::default())
            .map_err(|invalid| invalid.code())?;
        find(&mut self.topics(), topic, data.index)?.append(batch, None, context)
    }
}

impl Partition {
    /// Returns the offset of the batch's first record. A retry gets its original's offset.
    fn append(
        &mut self,
        mut batch: ValidatedBatch,
        verification: Option<Verification>,
        context: &Context,
    ) -> Result<i64, ErrorCode> {
        let offset = self.end();
        let mut arrival = Arrival::new(context.peer().port());
        while let Checked::Repeated { base_offset, needs_comparison, .. } =
            self.producers.check(&batch, offset, verification, &arrival)?
        {
            // Some clients send new records under the sequence numbers of a stored batch.
            let stored = self.bytes.get(self.index.read(base_offset, 0, true)).unwrap_or_default();
            if !needs_comparison || is_retry(&batch, base_offset, stored, Decompressor::default) {
                return Ok(base_offset);
            }
            arrival.differs_from(base_offset);
        }

        batch.set_base_offset(offset);
        batch.put(&mut self.bytes);
        self.index.push(&batch);

        // With persistent storage, commit once the write is durable, and call `roll_back` if it fails.
        self.producers.commit(self.end());
        Ok(offset)
    }
}

impl Handle<FetchRequest> for Broker {
    async fn handle(&self, request: FetchRequest, context: &Context) -> Reply<FetchResponse> {
        let max_wait = Duration::from_millis(request.max_wait_ms.try_into().unwrap_or(0));
        let deadline = Instant::now() + max_wait;
        loop {
            // Subscribe first, so that no append is missed between the read and the wait.
            let appended = self.appended.notified();
            let (response, is_ready) = self.fetch(&request);
            if is_ready {
                return Ok(Answer::now(response));
            }

            tokio::select! {
                () = appended => {}
                () = sleep_until(deadline) => return Ok(Answer::now(response)),
                () = context.closed() => return Ok(Answer::now(response)),
            }
        }
    }
}

impl Broker {
    /// Returns the response, and whether it has a record or an error.
    fn fetch(&self, request: &FetchRequest) -> (FetchResponse, bool) {
        // As in Kafka, a response has at most 55 MiB of records, whatever the client asks for.
        let max_bytes = usize::try_from(request.max_bytes).unwrap_or(0).min(55 << 20);
        let mut used = 0;
        let mut has_error = false;

        let mut topics = self.topics();
        let mut response = FetchResponse::default();
        for FetchTopic { topic, partitions, .. } in &request.topics {
            let mut results = FetchableTopicResponse { topic: topic.clone(), ..Default::default() };
            for requested in partitions {
                let mut data = match find(&mut topics, topic, requested.partition) {
                    Ok(partition) => partition.read(requested, max_bytes, used),
                    Err(error_code) => PartitionData { error_code, ..Default::default() },
                };
                data.partition_index = requested.partition;
                used += data.records.get_or_insert_default().len();
                has_error |= data.error_code != ErrorCode::NONE;
                results.partitions.push(data);
            }
            response.responses.push(results);
        }
        (response, used > 0 || has_error)
    }
}

impl Partition {
    /// Reads records for a response that is limited to `max_bytes` and already holds `used` bytes.
    fn read(&self, requested: &FetchPartition, max_bytes: usize, used: usize) -> PartitionData {
        if requested.fetch_offset < 0 || requested.fetch_offset > self.end() {
            let error_code = ErrorCode::OFFSET_OUT_OF_RANGE;
            return PartitionData { error_code, ..Default::default() };
        }

        // The first batch of a response may exceed the limits, so that no consumer is stuck (KIP-74).
        let budget = max_bytes.saturating_sub(used);
        let budget = budget.min(requested.partition_max_bytes.try_into().unwrap_or(0));
        let range = self.index.read(requested.fetch_offset, budget, used == 0);

        PartitionData {
            high_watermark: self.end(),
            last_stable_offset: self.end(),
            log_start_offset: 0,
            records: self.bytes.get(range).map(|batches| batches.to_vec().into()),
            ..Default::default()
        }
    }
}

/// Special timestamps that request the log start offset and the log end offset.
const EARLIEST: i64 = -2;
const LATEST: i64 = -1;

impl Handle<ListOffsetsRequest> for Broker {
    async fn handle(&self, request: ListOffsetsRequest, _: &Context) -> Reply<ListOffsetsResponse> {
        let mut topics = self.topics();
        let mut response = ListOffsetsResponse::default();
        for topic in request.topics {
            let mut results = ListOffsetsTopicResponse { name: topic.name, ..Default::default() };
            for requested in topic.partitions {
                let offset = match find(&mut topics, &results.name, requested.partition_index) {
                    Ok(_) if requested.timestamp == EARLIEST => Ok(0),
                    Ok(partition) if requested.timestamp == LATEST => Ok(partition.end()),
                    // This broker does not support lookups by timestamp.
                    Ok(_) => Err(ErrorCode::INVALID_REQUEST),
                    Err(code) => Err(code),
                };
                results.partitions.push(ListOffsetsPartitionResponse {
                    partition_index: requested.partition_index,
                    error_code: ErrorCode::of(&offset),
                    offset: offset.unwrap_or(-1),
                    ..Default::default()
                });
            }
            response.topics.push(results);
        }
        Ok(Answer::now(response))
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
    let args: Args = examples_support::program::parse();
    let log = trace_to_stderr(tracing::Level::INFO);
    let mut signals = Signals::new()?;

    let listener = TcpListener::bind(args.listen).await?;
    let broker = Broker::new(listener.local_addr()?);
    log.line(format_args!("listens on {}", broker.address));
    Server::new::<Api, _>(broker).serve(listener, signals.next()).await;
    log.finish()
}
