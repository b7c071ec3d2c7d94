//! Commits records and offsets on the server of `docs/coordinators.md`.

use kafka_wire::messages::offset_commit::*;
use kafka_wire::messages::offset_fetch::*;
use kafka_wire::records::{BatchOptions, RecordBatchBuilder};
use kafka_wire::tokio::Client;
use tokio::io::DuplexStream;

use super::*;
use crate::support::stream;

fn start() -> (Server, Arc<Broker>, OffsetsLog) {
    let offsets = OffsetsLog::default();
    let groups = start_groups(offsets.clone(), &[], 1).unwrap();
    let broker = Arc::new(Broker::new(([127, 0, 0, 1], 0).into(), groups));
    broker.create("orders");
    let server = Server::from_arc::<Api, _>(broker.clone());
    let host = Host { broker: broker.clone(), offsets: offsets.clone(), state: Arc::default() };
    (add_transactions(server, host, 0).unwrap(), broker, offsets)
}

/// The group's offset in the running coordinator, and in a coordinator loaded from the log.
fn committed(broker: &Broker, offsets: &OffsetsLog) -> [Option<i64>; 2] {
    let topic = Topic { name: "orders".into(), id: Uuid::from_u64_pair(1, 1), partitions: 1 };
    let reloaded = start_groups(offsets.clone(), &[topic], 2).unwrap();
    [&broker.groups, &reloaded].map(|it| it.with(|groups, _| groups.committed("g", "orders", 0)))
}

/// The last stable offset, and the first offsets of the aborted transactions.
fn read_committed(broker: &Broker) -> (i64, Vec<i64>) {
    let request = FetchRequest { isolation_level: 1, ..Default::default() };
    let data = broker.fetch(&request, &FetchPartition::default());
    let end = data.records.unwrap().batches().last().map_or(0, |it| it.unwrap().last_offset() + 1);
    let request = ListOffsetsRequest { isolation_level: 1, ..Default::default() };
    assert_eq!((data.last_stable_offset, broker.list_offset(&request)), (end, Ok(end)));
    (end, data.aborted_transactions.unwrap().iter().map(|it| it.first_offset).collect())
}

fn init_request() -> InitProducerIdRequest {
    InitProducerIdRequest {
        transactional_id: Some("t".into()),
        transaction_timeout_ms: 60_000,
        ..Default::default()
    }
}

async fn init_producer(client: &mut Client<DuplexStream>) -> Producer {
    let response = client.send_at(&init_request(), 4).await.unwrap();
    Producer { id: response.producer_id, epoch: response.producer_epoch }
}

async fn produce(
    client: &mut Client<DuplexStream>,
    producer: Producer,
    version: i16,
) -> (ErrorCode, i64) {
    let options = BatchOptions::new().with_producer(producer.id, producer.epoch, 0);
    let mut builder = RecordBatchBuilder::new(options.with_transactional(true)).unwrap();
    builder.append(0, None, Some(b"value"), &[]).unwrap();
    let records = Some(builder.build().unwrap().into());
    let partition_data = vec![PartitionProduceData { records, ..Default::default() }];
    let topic = TopicProduceData { name: "orders".into(), partition_data, ..Default::default() };
    let request = ProduceRequest {
        transactional_id: Some("t".into()),
        acks: -1,
        topic_data: vec![topic],
        ..Default::default()
    };
    let response = client.send_at(&request, version).await.unwrap();
    let result = &response.responses[0].partition_responses[0];
    (result.error_code, result.base_offset)
}

async fn commit_offset(
    client: &mut Client<DuplexStream>,
    producer: Producer,
    committed_offset: i64,
    version: i16,
) -> ErrorCode {
    let partitions =
        vec![TxnOffsetCommitRequestPartition { committed_offset, ..Default::default() }];
    let topic =
        TxnOffsetCommitRequestTopic { name: "orders".into(), partitions, ..Default::default() };
    let request = TxnOffsetCommitRequest {
        transactional_id: "t".into(),
        group_id: "g".into(),
        producer_id: producer.id,
        producer_epoch: producer.epoch,
        topics: vec![topic],
        ..Default::default()
    };
    client.send_at(&request, version).await.unwrap().topics[0].partitions[0].error_code
}

#[tokio::test]
async fn offset_for_an_auto_created_topic_survives_a_reload() {
    let (server, broker, offsets) = start();
    let partitions =
        vec![OffsetCommitRequestPartition { committed_offset: 5, ..Default::default() }];
    let topics =
        vec![OffsetCommitRequestTopic { name: "orders".into(), partitions, ..Default::default() }];
    let request = OffsetCommitRequest { group_id: "g".into(), topics, ..Default::default() };
    Client::new(stream(&server).0, None).send_at(&request, 9).await.unwrap();

    broker.create("payments");
    broker.create("orders");
    assert_eq!(committed(&broker, &offsets), [Some(5); 2]);
}

#[tokio::test]
async fn records_and_offsets_become_visible_only_on_commit() {
    let (server, broker, offsets) = start();
    let mut client = Client::new(stream(&server).0, None);

    for (commits, first, before, aborted) in [(true, 0, None, vec![]), (false, 2, Some(7), vec![2])]
    {
        let producer = init_producer(&mut client).await;
        let Producer { id: producer_id, epoch: producer_epoch } = producer;

        // In the first protocol, the producer must add the partition itself.
        assert_eq!(produce(&mut client, producer, 10).await.0, ErrorCode::INVALID_TXN_STATE);
        assert_eq!(produce(&mut client, producer, 12).await, (ErrorCode::NONE, first));
        assert_eq!(produce(&mut client, producer, 12).await, (ErrorCode::NONE, first));

        // With Kafka's 50 offsets partitions, this group would not be in partition 0.
        let add = AddOffsetsToTxnRequest {
            transactional_id: "t".into(),
            group_id: "g".into(),
            producer_id,
            producer_epoch,
            ..Default::default()
        };
        assert_eq!(client.send_at(&add, 3).await.unwrap().error_code, ErrorCode::NONE);
        assert_eq!(commit_offset(&mut client, producer, 7 + first, 3).await, ErrorCode::NONE);
        assert_eq!(read_committed(&broker), (first, vec![]));
        assert_eq!(committed(&broker, &offsets), [before; 2]);

        let end = EndTxnRequest {
            transactional_id: "t".into(),
            producer_id,
            producer_epoch,
            committed: commits,
            ..Default::default()
        };
        assert_eq!(client.send_at(&end, 5).await.unwrap().error_code, ErrorCode::NONE);
        assert_eq!(read_committed(&broker), (first + 2, aborted));
        assert_eq!(committed(&broker, &offsets), [Some(7); 2]);
    }
}

#[tokio::test]
async fn batch_that_reuses_aborted_sequence_numbers_is_rejected() {
    let mut client = Client::new(stream(&start().0).0, None);
    let producer = init_producer(&mut client).await;
    assert_eq!(produce(&mut client, producer, 12).await, (ErrorCode::NONE, 0));

    // An abort below version 5 keeps the producer's epoch.
    let abort = EndTxnRequest {
        transactional_id: "t".into(),
        producer_id: producer.id,
        producer_epoch: producer.epoch,
        committed: false,
        ..Default::default()
    };
    assert_eq!(client.send_at(&abort, 3).await.unwrap().error_code, ErrorCode::NONE);
    assert_eq!(produce(&mut client, producer, 12).await, (ErrorCode::UNKNOWN_PRODUCER_ID, -1));
}

#[tokio::test]
async fn offset_fetch_before_the_first_load_lists_each_partition() {
    #[derive(KafkaMessage)]
    #[kafka(requests)]
    enum LoadingApi {
        OffsetFetch(OffsetFetchRequest),
    }
    struct Loading;
    impl Handle<OffsetFetchRequest> for Loading {
        async fn handle(&self, _: OffsetFetchRequest, _: &Context) -> Reply<OffsetFetchResponse> {
            Err(ErrorCode::COORDINATOR_LOAD_IN_PROGRESS.into())
        }
    }
    let mut client = Client::new(stream(&Server::new::<LoadingApi, _>(Loading)).0, None);

    let topic = OffsetFetchRequestTopic { partition_indexes: vec![0], ..Default::default() };
    let request = OffsetFetchRequest { topics: Some(vec![topic]), ..Default::default() };
    for version in 1..8 {
        let response = client.send_at(&request, version).await.unwrap();
        let code = response.topics[0].partitions[0].error_code;
        assert_eq!(code, ErrorCode::COORDINATOR_LOAD_IN_PROGRESS);
    }
}

#[tokio::test]
async fn producer_gets_retriable_errors_without_a_coordinator() {
    let (_, broker, offsets) = start();
    let host = Host { broker: broker.clone(), offsets, state: Arc::default() };
    let coordinator = Transactions::new(TransactionConfig::default(), 0, 0..0);
    let transactions = TransactionService::new(coordinator, host);
    transactions.with(|transactions, _| transactions.resign());
    let server = Server::new::<NodeApi, _>(Node { broker, transactions });
    let mut client = Client::new(stream(&server).0, None);

    let producer = Producer { id: 0, epoch: 0 };
    assert_eq!(produce(&mut client, producer, 12).await.0, ErrorCode::NOT_ENOUGH_REPLICAS);
    let code = commit_offset(&mut client, producer, 7, 5).await;
    assert_eq!(code, ErrorCode::COORDINATOR_LOAD_IN_PROGRESS);
}

#[tokio::test(start_paused = true)]
async fn abort_marker_during_a_group_reload_reaches_the_new_coordinator() {
    let (server, broker, offsets) = start();
    let mut client = Client::new(stream(&server).0, None);
    let producer = init_producer(&mut client).await;
    assert_eq!(commit_offset(&mut client, producer, 50, 5).await, ErrorCode::NONE);

    broker.groups.with(|groups, _| groups.resign());
    run_until_resigned(&broker.groups).await;
    let mut loaded = Groups::new(GroupConfig::default(), 2);
    for entry in offsets.0.lock().unwrap().iter() {
        let Entry::Record(record, producer_id) = entry else { panic!("unexpected marker") };
        loaded.replay(record, *producer_id).unwrap();
    }

    // InitProducerId aborts the open transaction, and succeeds once its marker is written.
    client.send_at(&init_request(), 4).await.unwrap();
    broker.groups.replace(loaded);
    tokio::time::sleep(std::time::Duration::from_secs(10)).await;
    assert_eq!(client.send_at(&init_request(), 4).await.unwrap().error_code, ErrorCode::NONE);

    // The producer's next commit finds no pending offset.
    broker.groups.with(|groups, _| groups.end_transaction(producer.id, true));
    assert_eq!(committed(&broker, &offsets), [None; 2]);
}
