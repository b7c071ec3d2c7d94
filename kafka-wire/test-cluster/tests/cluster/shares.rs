//! Tests share groups.

use std::time::Duration;

use kafka_wire::ErrorCode;
use kafka_wire::messages::share_fetch::{
    AcknowledgementBatch, FetchPartition, FetchTopic, PartitionData,
};
use kafka_wire::messages::*;
use kafka_wire::records::BatchOptions;
use uuid::Uuid;

use crate::support::{
    Client, Cluster, batch, client, client_of, cluster, produce, produced, topic,
};

const ACCEPT: i8 = 1;
const RELEASE: i8 = 2;
const REJECT: i8 = 3;

/// A member of the group `workers`, which reads partition 0 of `jobs`.
struct Worker {
    client: Client,
    id: &'static str,
    topic_id: Uuid,
    epoch: i32,
}

impl Worker {
    /// Joins the group, and opens a session.
    async fn join(cluster: &Cluster, id: &'static str) -> Self {
        let mut client = client_of(cluster, cluster.group_coordinator("workers").unwrap()).await;
        let topic_id = topic(&mut client, "jobs").await;
        let joined = client.send(&heartbeat(id, 0)).await.unwrap();
        assert_eq!(joined.assignment.unwrap().topic_partitions[0].partitions, [0]);

        let client = client_of(cluster, cluster.leader("jobs", 0).unwrap()).await;
        let mut worker = Self { client, id, topic_id, epoch: 0 };
        assert_eq!(worker.send(0, 0, &[]).await.error_code, ErrorCode::NONE);
        worker
    }

    async fn send(
        &mut self,
        max_records: i32,
        max_wait_ms: i32,
        acknowledged: &[(i64, i64, i8)],
    ) -> PartitionData {
        let batches =
            acknowledged.iter().map(|&(first_offset, last_offset, kind)| AcknowledgementBatch {
                first_offset,
                last_offset,
                acknowledge_types: vec![kind],
                ..Default::default()
            });
        let partitions = vec![FetchPartition {
            acknowledgement_batches: batches.collect(),
            ..Default::default()
        }];
        let request = ShareFetchRequest {
            group_id: Some("workers".into()),
            member_id: Some(self.id.into()),
            share_session_epoch: self.epoch,
            max_wait_ms,
            max_records,
            batch_size: 100,
            topics: vec![FetchTopic { topic_id: self.topic_id, partitions, ..Default::default() }],
            ..Default::default()
        };
        self.epoch += 1;

        let mut response = self.client.send(&request).await.unwrap();
        assert_eq!(response.error_code, ErrorCode::NONE);
        response.responses.remove(0).partitions.remove(0)
    }

    /// The first and last offset of each acquired range, and its delivery count.
    async fn take(&mut self, max_wait_ms: i32) -> Vec<(i64, i64, i16)> {
        let acquired = self.send(100, max_wait_ms, &[]).await.acquired_records;
        acquired.iter().map(|it| (it.first_offset, it.last_offset, it.delivery_count)).collect()
    }

    async fn acknowledge(&mut self, batches: &[(i64, i64, i8)]) -> ErrorCode {
        self.send(0, 0, batches).await.acknowledge_error_code
    }
}

fn heartbeat(member: &str, member_epoch: i32) -> ShareGroupHeartbeatRequest {
    ShareGroupHeartbeatRequest {
        group_id: "workers".into(),
        member_id: member.into(),
        member_epoch,
        subscribed_topic_names: Some(vec!["jobs".into()]),
        ..Default::default()
    }
}

async fn add_jobs(cluster: &Cluster, count: usize) {
    let mut client = client_of(cluster, cluster.leader("jobs", 0).unwrap()).await;
    let id = topic(&mut client, "jobs").await;
    let request = produce("jobs", id, batch(BatchOptions::new(), &vec!["job"; count]));
    assert_eq!(produced(&mut client, &request).await.error_code, ErrorCode::NONE);
}

fn progress(cluster: &Cluster) -> (i64, i64, i64) {
    let progress = cluster.share_progress("workers", "jobs", 0).unwrap();
    (progress.start_offset, progress.finished, progress.acquired)
}

#[tokio::test]
async fn only_released_records_come_back() {
    let cluster = cluster();
    let (mut one, mut other) =
        (Worker::join(&cluster, "a").await, Worker::join(&cluster, "b").await);
    add_jobs(&cluster, 6).await;
    assert_eq!(one.take(0).await, [(0, 5, 1)]);
    assert_eq!(other.take(0).await, []);
    assert_eq!(other.acknowledge(&[(0, 0, ACCEPT)]).await, ErrorCode::INVALID_RECORD_STATE);

    // One bad batch spoils the others.
    assert_eq!(
        one.acknowledge(&[(0, 1, ACCEPT), (5, 6, ACCEPT)]).await,
        ErrorCode::INVALID_REQUEST
    );
    assert_eq!(progress(&cluster), (0, 0, 6));

    let batches = [(0, 1, ACCEPT), (2, 3, RELEASE), (4, 4, REJECT)];
    let (taken, code) = tokio::join!(other.take(60_000), one.acknowledge(&batches));
    assert_eq!((taken, code), (vec![(2, 3, 2)], ErrorCode::NONE));
    assert_eq!(progress(&cluster), (2, 1, 3));
}

#[tokio::test]
async fn locks_run_out_until_a_record_is_given_up() {
    let cluster = cluster();
    let mut worker = Worker::join(&cluster, "a").await;
    add_jobs(&cluster, 1).await;
    for delivery in 1..=5 {
        assert_eq!(worker.take(0).await, [(0, 0, delivery)]);
        cluster.advance(Duration::from_secs(30));
    }
    assert_eq!(progress(&cluster), (1, 0, 0));
    assert_eq!(cluster.share_group_members("workers"), Some(0));
}

#[tokio::test]
async fn a_closed_connection_releases_its_records() {
    let cluster = cluster();
    let (mut one, mut other) =
        (Worker::join(&cluster, "a").await, Worker::join(&cluster, "b").await);
    let (taken, ()) = tokio::join!(one.take(60_000), add_jobs(&cluster, 2));
    assert_eq!(taken, [(0, 1, 1)]);

    drop(one);
    assert_eq!(other.take(20_000).await, [(0, 1, 2)]);
}

#[tokio::test]
async fn coordinators_load_what_was_acknowledged() {
    let cluster = cluster();
    let mut worker = Worker::join(&cluster, "a").await;
    add_jobs(&cluster, 5).await;
    worker.take(0).await;
    let batches = [(0, 0, ACCEPT), (1, 1, RELEASE), (3, 3, ACCEPT)];
    assert_eq!(worker.acknowledge(&batches).await, ErrorCode::NONE);

    // A new leader epoch makes a coordinator load its log again.
    for partition in 0..50 {
        cluster.move_leader("__share_group_state", partition, 1);
    }
    cluster.move_group_coordinator("workers", 1);
    assert_eq!(cluster.share_group_members("workers"), Some(1));
    assert_eq!(progress(&cluster), (1, 1, 0));
    assert_eq!(worker.take(0).await, [(1, 1, 2), (2, 2, 1), (4, 4, 1)]);
}

#[tokio::test]
async fn share_groups_are_listed_and_deleted_with_the_others() {
    let cluster = cluster();
    let _worker = Worker::join(&cluster, "a").await;
    let mut client = client(&cluster).await;
    let listed = client.send(&ListGroupsRequest::default()).await.unwrap().groups;
    assert_eq!((listed[0].group_id.as_str(), listed[0].group_type.as_str()), ("workers", "share"));

    let join = JoinGroupRequest { group_id: "workers".into(), ..Default::default() };
    assert_eq!(
        client.send(&join).await.unwrap().error_code,
        ErrorCode::INCONSISTENT_GROUP_PROTOCOL
    );

    let delete = DeleteGroupsRequest { groups_names: vec!["workers".into()], ..Default::default() };
    assert_eq!(
        client.send(&delete).await.unwrap().results[0].error_code,
        ErrorCode::NON_EMPTY_GROUP
    );
    assert_eq!(client.send(&heartbeat("a", -1)).await.unwrap().member_epoch, -1);
    assert_eq!(client.send(&delete).await.unwrap().results[0].error_code, ErrorCode::NONE);

    // A new group with the same id inherits nothing.
    client.send(&heartbeat("b", 0)).await.unwrap();
    assert_eq!(cluster.share_progress("workers", "jobs", 0), None);
}
