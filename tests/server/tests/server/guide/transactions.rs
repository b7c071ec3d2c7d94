//! The code of `docs/coordinators.md` for groups and transactions.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::atomic::{AtomicI64, Ordering};
use std::sync::{Mutex, MutexGuard};

use kafka_coordinator::transactions::{
    Arrival, Checked, PartitionProducers, Verification, is_retry,
};
use kafka_wire::messages::{InitProducerIdRequest, fetch::*, list_offsets::*, produce::*};
use kafka_wire::records::{BatchIndex, Decompressor, ValidatedBatch, ValidationOptions};
use kafka_wire::server::{Answer, Context, Handle, Reply, Server};
use kafka_wire::{ErrorCode, KafkaMessage, KafkaString};
use tokio::net::TcpListener;
use tokio::sync::Notify;

use std::sync::Arc;

use kafka_coordinator::groups::{
    GroupConfig, GroupHost, GroupRequest, GroupService, Groups, Topic,
};
use kafka_coordinator::{Producer, Record, Write, transactions::Marker};
use kafka_wire::{DecodeError, server::Include, uuid::Uuid};

use std::ops::Range;

use kafka_coordinator::transactions::{
    self, OFFSETS_TOPIC, Protocol, TransactionConfig, TransactionHost, TransactionService,
    Transactions,
};
use kafka_wire::messages::txn_offset_commit::*;
use kafka_wire::messages::{AddOffsetsToTxnRequest, AddPartitionsToTxnRequest, EndTxnRequest};
use kafka_wire::records::RecordBatch;

mod tests;

impl Include<GroupRequest> for Broker {
    type Handler = GroupService;

    fn handler(&self) -> &GroupService {
        &self.groups
    }
}

/// Stands for `__consumer_offsets` in your storage.
#[derive(Clone, Default)]
struct OffsetsLog(Arc<Mutex<Vec<Entry>>>);

/// Without the producer ids and markers, a replay would commit the offsets of aborted transactions.
enum Entry {
    Record(Record, Option<i64>),
    Marker(Marker),
}

impl GroupHost for OffsetsLog {
    fn store(&self, records: Vec<Record>, producer: Option<Producer>) -> Write {
        let producer_id = producer.map(|producer| producer.id);
        let entries = records.into_iter().map(|record| Entry::Record(record, producer_id));
        self.0.lock().unwrap().extend(entries);
        Write::done()
    }
}

/// `topics` are the topics that your storage already has.
fn start_groups(log: OffsetsLog, topics: &[Topic], seed: u64) -> Result<GroupService, DecodeError> {
    let mut groups = Groups::new(GroupConfig::default(), seed);
    topics.iter().for_each(|topic| groups.put_topic(topic.clone()));
    for entry in log.0.lock().unwrap().iter() {
        match entry {
            Entry::Record(record, producer_id) => groups.replay(record, *producer_id)?,
            Entry::Marker(marker) => groups.apply_marker(marker),
        }
    }
    let service = GroupService::new(groups, log);
    let running = service.clone();
    tokio::spawn(async move { running.run().await });
    Ok(service)
}

struct Host {
    broker: Arc<Broker>,
    offsets: OffsetsLog,
    /// Stands for `__transaction_state` in your storage.
    state: Arc<Mutex<Vec<Record>>>,
}

impl TransactionHost for Host {
    fn store(&self, _: &str, record: Record) -> Write {
        self.state.lock().unwrap().push(record);
        Write::done()
    }

    fn write_marker(&self, topic: &str, index: i32, marker: &Marker) -> Write {
        if topic == OFFSETS_TOPIC {
            // Write inside the closure, so that markers and offset commits are logged in order.
            return self.broker.groups.with(|groups, _| {
                // A reload may already have read the log. Fail, so that the service retries.
                if groups.has_resigned() {
                    return Write::later(async { Err(std::io::Error::other("reloading groups")) });
                }
                self.offsets.0.lock().unwrap().push(Entry::Marker(*marker));
                groups.apply_marker(marker);
                Write::done()
            });
        }
        if let Ok(partition) = find(&mut self.broker.topics(), topic, index) {
            // A marker that the partition rejects is outdated, and counts as written.
            let (offset, now) = (partition.end(), self.now());
            if partition.producers.check_marker(marker, offset, now).is_ok() {
                let batch = marker.to_batch(offset, 0, now).unwrap();
                partition.index.push_stored(&RecordBatch::from_slice(&batch).unwrap());
                partition.bytes.extend(batch);
                partition.producers.commit(partition.end());
                self.broker.appended.notify_waiters();
            }
        }
        Write::done()
    }

    fn has_partition(&self, topic: &str, index: i32) -> bool {
        index == 0 && (topic == OFFSETS_TOPIC || self.broker.topics().contains_key(topic))
    }

    fn producer_ids(&self) -> Range<i64> {
        let first = self.broker.next_producer_id.fetch_add(1000, Ordering::Relaxed);
        first..first + 1000
    }
}

struct Node {
    broker: Arc<Broker>,
    transactions: TransactionService,
}

impl Handle<ProduceRequest> for Node {
    async fn handle(&self, request: ProduceRequest, context: &Context) -> Reply<ProduceResponse> {
        let id = request.transactional_id.unwrap_or_default();
        let mut response = ProduceResponse::default();
        for topic in request.topic_data {
            let mut results = TopicProduceResponse { name: topic.name, ..Default::default() };
            for data in topic.partition_data {
                let index = data.index;
                let result = self.produce(&id, &results.name, data, context).await;
                results.partition_responses.push(PartitionProduceResponse {
                    index,
                    error_code: ErrorCode::of(&result),
                    base_offset: result.unwrap_or(-1),
                    ..Default::default()
                });
            }
            response.responses.push(results);
        }

        self.broker.appended.notify_waiters();
        Ok(Answer::now(response))
    }
}

impl Node {
    /// Returns the offset of the batch's first record.
    async fn produce(
        &self,
        transactional_id: &str,
        topic: &str,
        data: PartitionProduceData,
        context: &Context,
    ) -> Result<i64, ErrorCode> {
        let version = context.version();
        let records = data.records.unwrap_or_default();
        let batch = ValidationOptions::kafka_defaults()
            .validate(&records, version, now_ms(), &mut Decompressor::default())
            .map_err(|invalid| invalid.code())?;

        // Only the batch that opens the transaction in this partition waits for the coordinator.
        let protocol = Protocol::of_produce(version);
        let verification = find(&mut self.broker.topics(), topic, data.index)
            .and_then(|partition| partition.producers.verification(&batch, protocol, now_ms()))?;
        if verification.is_some() {
            let producer = Producer { id: batch.producer_id(), epoch: batch.producer_epoch() };
            let partition = data.index;
            let write =
                transactions::Write { transactional_id, producer, topic, partition, protocol };
            let verified = self.transactions.verify(&[write]).await.remove(0);
            verified.map_err(|code| transactions::produce_error(code, version))?;
        }

        find(&mut self.broker.topics(), topic, data.index)?.append(batch, verification, context)
    }
}

impl Handle<TxnOffsetCommitRequest> for Node {
    async fn handle(
        &self,
        request: TxnOffsetCommitRequest,
        context: &Context,
    ) -> Reply<TxnOffsetCommitResponse> {
        let transactional_id = request.transactional_id.clone();
        let write = transactions::Write {
            transactional_id: &transactional_id,
            producer: Producer { id: request.producer_id, epoch: request.producer_epoch },
            topic: OFFSETS_TOPIC,
            partition: 0,
            protocol: Protocol::of_txn_offset_commit(context.version()),
        };
        let verify = async {
            let verified = self.transactions.verify(&[write]).await.remove(0);
            verified.map_err(|code| transactions::txn_offset_commit_error(code, context.version()))
        };
        self.broker.groups.commit_offsets(request, context, verify).await
    }
}

#[derive(KafkaMessage)]
#[kafka(requests)]
enum CoordinatorApi {
    InitProducerId(InitProducerIdRequest),
    AddPartitionsToTxn(AddPartitionsToTxnRequest),
    AddOffsetsToTxn(AddOffsetsToTxnRequest),
    EndTxn(EndTxnRequest),
}

#[derive(KafkaMessage)]
#[kafka(requests)]
enum NodeApi {
    #[kafka(versions = "3-12")]
    Produce(ProduceRequest),
    TxnOffsetCommit(TxnOffsetCommitRequest),
}

/// The APIs that this adds replace those of `server`. If your logs outlive the process, raise
/// `epoch` at every startup.
fn add_transactions(server: Server, host: Host, epoch: i32) -> std::io::Result<Server> {
    let mut config = TransactionConfig::default();
    config.offsets_partitions = 1; // all groups share one `OffsetsLog`
    let mut coordinator = Transactions::new(config, epoch, 0..0);
    for record in host.state.lock().unwrap().iter() {
        coordinator.replay(record).map_err(std::io::Error::other)?;
    }

    let broker = Arc::clone(&host.broker);
    let transactions = TransactionService::new(coordinator, host);
    let running = transactions.clone();
    tokio::spawn(async move { running.run().await });

    let server = server.with_apis::<CoordinatorApi, _>(Arc::new(transactions.clone()));
    Ok(server.with_apis::<NodeApi, _>(Arc::new(Node { broker, transactions })))
}

/// Runs the group coordinator until it needs a reload.
async fn run_until_resigned(service: &GroupService) -> std::io::Error {
    let resigned = service.wait_until(|groups| groups.has_resigned().then_some(()));
    tokio::select! {
        biased;
        error = service.run() => error,
        () = resigned => std::io::Error::other("the group coordinator resigned"),
    }
}

// The rest stands in for `examples/small_broker`, with the lines that the guide inserts into it.

#[derive(KafkaMessage)]
#[kafka(requests)]
enum Api {
    Groups(GroupRequest),
}

struct Broker {
    topics: Mutex<Topics>,
    appended: Notify,
    next_producer_id: AtomicI64,
    groups: GroupService,
}

type Topics = BTreeMap<KafkaString, Partition>;

struct Partition {
    /// All batches, one after the other.
    bytes: Vec<u8>,
    index: BatchIndex,
    producers: PartitionProducers,
}

const LATEST: i64 = -1;

impl Broker {
    fn new(_: SocketAddr, groups: GroupService) -> Self {
        Self {
            topics: Mutex::default(),
            appended: Notify::new(),
            next_producer_id: 0.into(),
            groups,
        }
    }

    fn topics(&self) -> MutexGuard<'_, Topics> {
        self.topics.lock().unwrap()
    }

    fn create(&self, name: &str) {
        let (mut topics, name) = (self.topics(), KafkaString::from(name));
        if !topics.contains_key(&name) {
            topics.insert(name.clone(), Partition::new());
            // The count is a unique id, because this broker never deletes a topic.
            let id = Uuid::from_u64_pair(1, topics.len() as u64);
            let topic = Topic { name: name.clone(), id, partitions: 1 };
            self.groups.with(|groups, _| groups.put_topic(topic));
        }
    }

    fn fetch(&self, request: &FetchRequest, requested: &FetchPartition) -> PartitionData {
        let (max_bytes, used) = (usize::MAX, 0);
        match find(&mut self.topics(), "orders", 0) {
            Ok(partition) if request.isolation_level == 1 => {
                let stable = partition.producers.last_stable_offset(partition.end());
                let position = |offset| partition.index.read(offset, 0, false).start;
                let size = position(stable).saturating_sub(position(requested.fetch_offset));
                let aborted = partition.producers.aborted(requested.fetch_offset..stable);

                let mut data = partition.read(requested, max_bytes, used);
                let all = data.records.unwrap_or_default();
                data.records = Some(all.as_bytes().slice(..size.min(all.len())).into());
                data.last_stable_offset = stable;
                data.aborted_transactions = Some(aborted);
                data
            }
            _ => unreachable!(),
        }
    }

    fn list_offset(&self, request: &ListOffsetsRequest) -> Result<i64, ErrorCode> {
        let requested = ListOffsetsPartition { timestamp: LATEST, ..Default::default() };
        match find(&mut self.topics(), "orders", 0) {
            Ok(partition) if requested.timestamp == LATEST && request.isolation_level == 1 => {
                Ok(partition.producers.last_stable_offset(partition.end()))
            }
            other => other.map(|partition| partition.end()),
        }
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

    fn read(&self, requested: &FetchPartition, max_bytes: usize, used: usize) -> PartitionData {
        let range = self.index.read(requested.fetch_offset, max_bytes, used == 0);
        PartitionData { records: Some(self.bytes[range].to_vec().into()), ..Default::default() }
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
    0
}

#[expect(dead_code, reason = "the tests use in-memory streams")]
async fn main(listener: TcpListener) -> std::io::Result<()> {
    let offsets = OffsetsLog::default();
    let groups = start_groups(offsets.clone(), &[], now_ms().unsigned_abs())?;
    let broker = Broker::new(listener.local_addr()?, groups);
    let shutdown = std::future::pending();
    let broker = Arc::new(broker);
    let server = Server::from_arc::<Api, _>(Arc::clone(&broker));
    let host = Host { broker, offsets, state: Arc::default() };
    add_transactions(server, host, 0)?.serve(listener, shutdown).await;
    Ok(())
}
