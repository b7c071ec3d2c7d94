//! The code of `docs/coordinators.md` for transactions, and a producer that uses it.

use std::ops::Range;
use std::sync::atomic::{AtomicI64, Ordering};
use std::sync::{Arc, Mutex};

use kafka_coordinator::groups::{GroupConfig, GroupHost, GroupService, Groups, Topic};
use kafka_coordinator::transactions::{
    self, Checked, Marker, OFFSETS_TOPIC, PartitionProducers, Protocol, TransactionConfig,
    TransactionHost, TransactionService, Transactions,
};
use kafka_coordinator::{Producer, Record, Write};
use kafka_wire::messages::txn_offset_commit::*;
use kafka_wire::messages::{AddOffsetsToTxnRequest, AddPartitionsToTxnRequest};
use kafka_wire::messages::{EndTxnRequest, InitProducerIdRequest};
use kafka_wire::records::{BatchOptions, Decompressor, RecordBatchBuilder};
use kafka_wire::records::{ValidatedBatch, ValidationOptions};
use kafka_wire::server::{Context, Handle, Reply, Server};
use kafka_wire::tokio::Client;
use kafka_wire::{ErrorCode, KafkaMessage};

use crate::support::stream;

/// Stands for your storage. It has one topic, `orders`, with one partition.
struct Storage {
    orders: Mutex<Partition>,
    transaction_state: Mutex<Vec<Record>>,
    next_producer_id: AtomicI64,
    groups: GroupService,
}

struct Partition {
    bytes: Vec<u8>,
    end: i64,
    producers: PartitionProducers,
}

struct Host(Arc<Storage>);

impl TransactionHost for Host {
    fn store(&self, _: &str, record: Record) -> Write {
        self.0.transaction_state.lock().unwrap().push(record);
        Write::done()
    }

    fn write_marker(&self, topic: &str, _: i32, marker: &Marker) -> Write {
        if topic == OFFSETS_TOPIC {
            // On a disk, also start the marker's write to `__consumer_offsets` in this closure.
            self.0.groups.with(|groups, _| groups.apply_marker(marker));
            return Write::done();
        }

        // A marker that the partition refuses is outdated, and counts as written.
        let mut partition = self.0.orders.lock().unwrap();
        let offset = partition.end;
        let now = self.now();
        if partition.producers.check_marker(marker, offset, now).is_ok() {
            partition.bytes.extend(marker.to_batch(offset, 0, now).unwrap());
            partition.end = offset + 1;
            partition.producers.commit(offset + 1);
        }
        Write::done()
    }

    fn has_partition(&self, topic: &str, partition: i32) -> bool {
        (topic == "orders" || topic == OFFSETS_TOPIC) && partition == 0
    }

    fn producer_ids(&self) -> Range<i64> {
        let first = self.0.next_producer_id.fetch_add(1000, Ordering::Relaxed);
        first..first + 1000
    }
}

struct Node {
    storage: Arc<Storage>,
    transactions: TransactionService,
}

impl Node {
    /// Appends a batch of a Produce request, and returns its offset.
    async fn produce(
        &self,
        transactional_id: &str,
        mut batch: ValidatedBatch,
        version: i16,
        now: i64,
    ) -> Result<i64, ErrorCode> {
        let orders = &self.storage.orders;
        let protocol = Protocol::of_produce(version);
        let verification = orders.lock().unwrap().producers.verification(&batch, protocol, now)?;

        // Only the batch that opens the transaction in this partition waits for the coordinator.
        if verification.is_some() {
            let producer = Producer { id: batch.producer_id(), epoch: batch.producer_epoch() };
            let topic = "orders";
            let partition = 0;
            let write =
                transactions::Write { transactional_id, producer, topic, partition, protocol };
            let verified = self.transactions.verify(&[write]).await.remove(0);
            verified.map_err(|code| transactions::produce_error(code, version))?;
        }

        let mut partition = orders.lock().unwrap();
        let offset = partition.end;
        let checked = partition.producers.check(&batch, offset, verification)?;
        if let Checked::Repeated { base_offset, .. } = checked {
            return Ok(base_offset);
        }

        batch.set_base_offset(offset);
        batch.put(&mut partition.bytes);
        partition.end = batch.last_offset() + 1;
        partition.producers.commit(batch.last_offset() + 1);
        Ok(offset)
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
        self.storage.groups.commit_offsets(request, context, verify).await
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
enum OffsetsApi {
    TxnOffsetCommit(TxnOffsetCommitRequest),
}

/// `epoch` is higher at each start. The APIs that this adds replace those of `server`.
fn add_transactions(server: Server, storage: Arc<Storage>, epoch: i32) -> (Server, Arc<Node>) {
    let mut coordinator = Transactions::new(TransactionConfig::default(), epoch, 0..0);
    for record in storage.transaction_state.lock().unwrap().iter() {
        coordinator.replay(record).unwrap();
    }

    let transactions = TransactionService::new(coordinator, Host(Arc::clone(&storage)));
    let running = transactions.clone();
    tokio::spawn(async move { running.run().await });

    let server = server.with_apis::<CoordinatorApi, _>(Arc::new(transactions.clone()));
    let node = Arc::new(Node { storage, transactions });
    (server.with_apis::<OffsetsApi, _>(Arc::clone(&node)), node)
}

struct Forgetful;

impl GroupHost for Forgetful {
    fn store(&self, _: Vec<Record>, _: Option<Producer>) -> Write {
        Write::done()
    }
}

fn storage() -> Arc<Storage> {
    let mut groups = Groups::new(GroupConfig::default(), 1);
    groups.put_topic(Topic {
        id: kafka_wire::uuid::Uuid::from_u128(1),
        name: "orders".into(),
        partitions: 1,
    });
    let producers = PartitionProducers::new(10);
    Arc::new(Storage {
        orders: Mutex::new(Partition { bytes: Vec::new(), end: 0, producers }),
        transaction_state: Mutex::default(),
        next_producer_id: AtomicI64::new(0),
        groups: GroupService::new(groups, Forgetful),
    })
}

fn batch(producer_id: i64, epoch: i16) -> ValidatedBatch {
    let options = BatchOptions::new().with_producer(producer_id, epoch, 0).with_transactional(true);
    let mut builder = RecordBatchBuilder::new(options).unwrap();
    builder.append(0, None, Some(b"value"), &[]).unwrap();
    let records = builder.build().unwrap().into();
    ValidationOptions::new().validate(&records, 12, 0, &mut Decompressor::default()).unwrap()
}

#[tokio::test]
async fn records_and_offsets_become_visible_on_commit() {
    let storage = storage();
    let (server, node) = add_transactions(crate::support::server().0, storage.clone(), 1);
    let mut client = Client::new(stream(&server).0, None);
    let visible = || {
        let orders = storage.orders.lock().unwrap();
        let offset = storage.groups.with(|groups, _| groups.committed("g", "orders", 0));
        (orders.producers.last_stable_offset(orders.end), offset)
    };

    let init = InitProducerIdRequest {
        transactional_id: Some("t".into()),
        transaction_timeout_ms: 60_000,
        ..Default::default()
    };
    let producer = client.send_at(&init, 4).await.unwrap();
    let producer_id = producer.producer_id;
    let producer_epoch = producer.producer_epoch;

    // In the first protocol, the producer must add the partition itself.
    let batch = || batch(producer_id, producer_epoch);
    assert_eq!(node.produce("t", batch(), 10, 0).await, Err(ErrorCode::INVALID_TXN_STATE));
    assert_eq!(node.produce("t", batch(), 12, 0).await, Ok(0));
    assert_eq!(node.produce("t", batch(), 12, 0).await, Ok(0));

    let partitions =
        vec![TxnOffsetCommitRequestPartition { committed_offset: 7, ..Default::default() }];
    let topic =
        TxnOffsetCommitRequestTopic { name: "orders".into(), partitions, ..Default::default() };
    let commit = TxnOffsetCommitRequest {
        transactional_id: "t".into(),
        group_id: "g".into(),
        producer_id,
        producer_epoch,
        topics: vec![topic],
        ..Default::default()
    };
    let response = client.send_at(&commit, 5).await.unwrap();
    assert_eq!(response.topics[0].partitions[0].error_code, ErrorCode::NONE);
    assert_eq!(visible(), (0, None));

    let end = EndTxnRequest {
        transactional_id: "t".into(),
        producer_id,
        producer_epoch,
        committed: true,
        ..Default::default()
    };
    assert_eq!(client.send_at(&end, 5).await.unwrap().error_code, ErrorCode::NONE);
    assert_eq!(visible(), (2, Some(7)));

    // Without a coordinator, the producer gets errors that it retries.
    node.transactions.with(|transactions, _| transactions.resign());
    let next = self::batch(producer_id, producer_epoch + 1);
    assert_eq!(node.produce("t", next, 12, 0).await, Err(ErrorCode::NOT_ENOUGH_REPLICAS));
    let code = client.send_at(&commit, 5).await.unwrap().topics[0].partitions[0].error_code;
    assert_eq!(code, ErrorCode::COORDINATOR_LOAD_IN_PROGRESS);
}
