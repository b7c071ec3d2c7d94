//! Tests transactions end to end, from producer to consumer.

use std::time::Duration;

use kafka_wire::ErrorCode as E;
use kafka_wire::messages::describe_producers::TopicRequest;
use kafka_wire::messages::txn_offset_commit::{
    TxnOffsetCommitRequestPartition, TxnOffsetCommitRequestTopic,
};
use kafka_wire::messages::write_txn_markers::{WritableTxnMarker, WritableTxnMarkerTopic};
use kafka_wire::messages::*;
use kafka_wire::records::BatchOptions;

use crate::support::*;

struct Producer {
    client: Client,
    name: &'static str,
    id: i64,
    epoch: i16,
}

impl Producer {
    async fn new(cluster: &Cluster) -> Self {
        Self::named(cluster, "copy").await
    }

    async fn named(cluster: &Cluster, name: &'static str) -> Self {
        let mut client = client(cluster).await;
        let request = InitProducerIdRequest {
            transactional_id: Some(name.into()),
            transaction_timeout_ms: 600_000,
            ..Default::default()
        };
        let response = client.send(&request).await.unwrap();
        Self { client, name, id: response.producer_id, epoch: response.producer_epoch }
    }

    async fn write(&mut self, version: i16, value: &str) -> E {
        let options =
            BatchOptions::new().with_producer(self.id, self.epoch, 0).with_transactional(true);
        let request = produce("orders", Default::default(), batch(options, &[value]));
        let request = ProduceRequest { transactional_id: Some(self.name.into()), ..request };
        self.client.send_at(&request, version).await.unwrap().responses[0].partition_responses[0]
            .error_code
    }

    async fn commit_offset(&mut self, version: i16, committed_offset: i64) -> E {
        let partitions =
            vec![TxnOffsetCommitRequestPartition { committed_offset, ..Default::default() }];
        let request = TxnOffsetCommitRequest {
            transactional_id: self.name.into(),
            group_id: "group".into(),
            producer_id: self.id,
            producer_epoch: self.epoch,
            topics: vec![TxnOffsetCommitRequestTopic {
                name: "orders".into(),
                partitions,
                ..Default::default()
            }],
            ..Default::default()
        };
        self.client.send_at(&request, version).await.unwrap().topics[0].partitions[0].error_code
    }

    async fn end(&mut self, committed: bool) -> E {
        let (producer_id, producer_epoch) = (self.id, self.epoch);
        let request = EndTxnRequest {
            transactional_id: self.name.into(),
            producer_id,
            producer_epoch,
            committed,
            ..Default::default()
        };
        let response = self.client.send(&request).await.unwrap();
        self.epoch = self.epoch.max(response.producer_epoch);
        response.error_code
    }
}

fn orders(nodes: usize) -> Cluster {
    Cluster::builder().nodes(nodes).topic("orders", 1).start().unwrap()
}

fn committed(cluster: &Cluster) -> Vec<i64> {
    cluster.committed_records("orders", 0).iter().map(|record| record.offset).collect()
}

#[tokio::test]
async fn records_and_offsets_become_visible_only_on_commit() {
    let cluster = orders(1);
    let mut producer = Producer::new(&cluster).await;
    for (offset, commit) in [(1, false), (2, true), (3, false)] {
        let before = (committed(&cluster), cluster.committed_offset("group", "orders", 0));
        assert_eq!(
            (producer.write(12, "a").await, producer.commit_offset(5, offset).await),
            (E::NONE, E::NONE)
        );
        assert_eq!((committed(&cluster), cluster.committed_offset("group", "orders", 0)), before);
        assert_eq!(producer.end(commit).await, E::NONE);
    }
    assert_eq!(
        (committed(&cluster), cluster.committed_offset("group", "orders", 0)),
        (vec![2], Some(2))
    );
    assert_eq!(cluster.records("orders", 0).len(), 3);
}

#[tokio::test]
async fn transaction_timeout_unblocks_a_read_committed_fetch() {
    let cluster = orders(1);
    let (mut producer, mut consumer) = (Producer::new(&cluster).await, client(&cluster).await);
    producer.write(12, "open").await;
    cluster.append("orders", 0, ["behind"]);
    let id = topic(&mut consumer, "orders").await;
    let request =
        FetchRequest { isolation_level: 1, max_wait_ms: i32::MAX, min_bytes: 1, ..fetch(id, 0) };
    let arrived = watch::<FetchRequest>(&cluster);
    let (response, ()) = tokio::join!(consumer.send(&request), async {
        arrived.wait(1).await.unwrap();
        cluster.advance(Duration::from_secs(601));
    });
    let response = response.unwrap();
    let aborted = &partition(&response).aborted_transactions.as_ref().unwrap()[0];
    assert_eq!(
        (partition(&response).last_stable_offset, aborted.producer_id, aborted.first_offset),
        (3, producer.id, 0)
    );
    assert_eq!(
        (committed(&cluster), producer.write(12, "late").await),
        (vec![1], E::INVALID_PRODUCER_EPOCH)
    );
}

#[tokio::test]
async fn fetch_lists_an_aborted_transaction_beyond_the_last_stable_offset() {
    let cluster = orders(1);
    let mut open = Producer::new(&cluster).await;
    let mut aborting = Producer::named(&cluster, "other").await;
    cluster.append("orders", 0, ["stable"]);
    open.write(12, "open").await;
    aborting.write(12, "aborted").await;
    aborting.end(false).await;
    let id = topic(&mut open.client, "orders").await;
    let request = FetchRequest { isolation_level: 1, ..fetch(id, 0) };
    let response = open.client.send(&request).await.unwrap();
    let aborted = &partition(&response).aborted_transactions.as_ref().unwrap()[0];
    assert_eq!(values(partition(&response)), [(0, "stable".into())]);
    assert_eq!((aborted.producer_id, aborted.first_offset), (aborting.id, 2));
}

#[tokio::test]
async fn txn_protocol_v1_rejects_writes_to_partitions_not_in_the_transaction() {
    let cluster = orders(1);
    let mut producer = Producer::new(&cluster).await;
    assert_eq!(producer.write(10, "a").await, E::INVALID_TXN_STATE);
    assert_eq!(producer.write(11, "a").await, E::TRANSACTION_ABORTABLE);
    assert_eq!(producer.commit_offset(3, 1).await, E::INVALID_TXN_STATE);
    assert_eq!(producer.commit_offset(4, 1).await, E::TRANSACTION_ABORTABLE);
}

#[tokio::test]
async fn transaction_continues_after_its_coordinator_moves() {
    let cluster = orders(2);
    cluster.move_transaction_coordinator("copy", 1);
    let mut producer = Producer::new(&cluster).await;
    producer.write(12, "a").await;
    cluster.move_transaction_coordinator("copy", 2);
    assert_eq!(producer.end(true).await, E::NOT_COORDINATOR);
    let list = ListTransactionsRequest::default();
    assert_eq!(producer.client.send(&list).await.unwrap().transaction_states, []);
    producer.client = client_of(&cluster, 2).await;
    assert_eq!(
        producer.client.send(&list).await.unwrap().transaction_states[0].transaction_state,
        "Ongoing"
    );
    assert_eq!((producer.end(true).await, committed(&cluster)), (E::NONE, vec![0]));
}

#[tokio::test]
async fn write_txn_markers_aborts_a_transaction_shown_by_describe_producers() {
    let cluster = orders(1);
    let mut producer = Producer::new(&cluster).await;
    producer.write(12, "a").await;
    let topics = vec![TopicRequest {
        name: "orders".into(),
        partition_indexes: vec![0],
        ..Default::default()
    }];
    let describe = DescribeProducersRequest { topics, ..Default::default() };
    let topics = vec![WritableTxnMarkerTopic {
        name: "orders".into(),
        partition_indexes: vec![0],
        ..Default::default()
    }];
    let markers =
        vec![WritableTxnMarker { producer_id: producer.id, topics, ..Default::default() }];
    let abort = WriteTxnMarkersRequest { markers, ..Default::default() };
    for open_since in [0, -1] {
        let response = producer.client.send(&describe).await.unwrap();
        assert_eq!(
            response.topics[0].partitions[0].active_producers[0].current_txn_start_offset,
            open_since
        );
        producer.client.send(&abort).await.unwrap();
    }
}

#[tokio::test]
async fn acknowledges_and_drops_a_batch_that_reuses_an_aborted_sequence_like_kafka() {
    let cluster = orders(1);
    let mut producer = Producer::new(&cluster).await;
    for committed in [false, true] {
        assert_eq!(producer.write(12, "a").await, E::NONE);
        // Version 3 keeps the producer's epoch.
        let request = EndTxnRequest {
            transactional_id: producer.name.into(),
            producer_id: producer.id,
            producer_epoch: producer.epoch,
            committed,
            ..Default::default()
        };
        assert_eq!(producer.client.send_at(&request, 3).await.unwrap().error_code, E::NONE);
    }
    assert_eq!((cluster.records("orders", 0).len(), committed(&cluster)), (1, vec![]));
}

#[tokio::test]
async fn acknowledges_and_drops_other_records_under_a_used_sequence_like_kafka() {
    let cluster = orders(1);
    let mut producer = Producer::new(&cluster).await;
    for value in ["first", "second"] {
        assert_eq!(producer.write(12, value).await, E::NONE);
    }
    assert_eq!(cluster.records("orders", 0).len(), 1);
}
