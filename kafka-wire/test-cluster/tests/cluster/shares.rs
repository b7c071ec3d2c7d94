//! Tests share groups.

use std::time::Duration;

use kafka_wire::ErrorCode;
use kafka_wire::messages::incremental_alter_configs::{AlterConfigsResource, AlterableConfig};
use kafka_wire::messages::share_fetch::{
    AcknowledgementBatch, FetchPartition, FetchTopic, PartitionData,
};
use kafka_wire::messages::*;
use kafka_wire::records::BatchOptions;
use uuid::Uuid;

use crate::support::{
    Client, Cluster, batch, client, client_of, cluster, produce, produced, topic, watch,
};

mod topics;

const ACCEPT: i8 = 1;
const RELEASE: i8 = 2;
const REJECT: i8 = 3;
const RENEW: i8 = 4;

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
        assert!(joined.assignment.unwrap().topic_partitions[0].partitions.contains(&0));

        let client = client_of(cluster, cluster.leader("jobs", 0).unwrap()).await;
        let mut worker = Self { client, id, topic_id, epoch: 0 };
        assert_eq!(worker.send(0, 0, &[]).await.error_code, ErrorCode::NONE);
        worker
    }

    /// The next fetch of its session.
    fn request(
        &self,
        max_records: i32,
        max_wait_ms: i32,
        acknowledged: &[(i64, i64, i8)],
    ) -> ShareFetchRequest {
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
        ShareFetchRequest {
            group_id: Some("workers".into()),
            member_id: Some(self.id.into()),
            share_session_epoch: self.epoch,
            max_wait_ms,
            max_records,
            batch_size: 100,
            topics: vec![FetchTopic { topic_id: self.topic_id, partitions, ..Default::default() }],
            ..Default::default()
        }
    }

    async fn send_request(&mut self, request: &ShareFetchRequest) -> PartitionData {
        self.epoch += 1;
        let mut response = self.client.send(request).await.unwrap();
        assert_eq!(response.error_code, ErrorCode::NONE);
        response.responses.remove(0).partitions.remove(0)
    }

    async fn send(
        &mut self,
        max_records: i32,
        max_wait_ms: i32,
        acknowledged: &[(i64, i64, i8)],
    ) -> PartitionData {
        self.send_request(&self.request(max_records, max_wait_ms, acknowledged)).await
    }

    /// The first and last offset of each acquired range, and its delivery count.
    async fn take(&mut self, max_wait_ms: i32) -> Vec<(i64, i64, i16)> {
        let acquired = self.send(100, max_wait_ms, &[]).await.acquired_records;
        acquired.iter().map(|it| (it.first_offset, it.last_offset, it.delivery_count)).collect()
    }

    async fn acknowledge(&mut self, batches: &[(i64, i64, i8)]) -> ErrorCode {
        self.send(0, 0, batches).await.acknowledge_error_code
    }

    /// Accepts one record with a ShareAcknowledge.
    async fn accept(&mut self, offset: i64) -> ErrorCode {
        use share_acknowledge::{AcknowledgePartition, AcknowledgeTopic, AcknowledgementBatch};

        let acknowledgement_batches = vec![AcknowledgementBatch {
            first_offset: offset,
            last_offset: offset,
            acknowledge_types: vec![ACCEPT],
            ..Default::default()
        }];
        let partitions =
            vec![AcknowledgePartition { acknowledgement_batches, ..Default::default() }];
        let request = ShareAcknowledgeRequest {
            group_id: Some("workers".into()),
            member_id: Some(self.id.into()),
            share_session_epoch: self.epoch,
            topics: vec![AcknowledgeTopic {
                topic_id: self.topic_id,
                partitions,
                ..Default::default()
            }],
            ..Default::default()
        };
        self.epoch += 1;
        self.client.send(&request).await.unwrap().responses[0].partitions[0].error_code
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

/// Changes a setting of the group.
async fn configure(cluster: &Cluster, name: &str, value: &str) {
    let config =
        AlterableConfig { name: name.into(), value: Some(value.into()), ..Default::default() };
    let resources = vec![AlterConfigsResource {
        resource_type: 32,
        resource_name: "workers".into(),
        configs: vec![config],
        ..Default::default()
    }];
    let request = IncrementalAlterConfigsRequest { resources, ..Default::default() };
    let response = client(cluster).await.send(&request).await.unwrap();
    assert_eq!(response.responses[0].error_code, ErrorCode::NONE);
}

/// Makes the coordinators load their logs again, as a new leader epoch does.
fn reload(cluster: &Cluster) {
    for partition in 0..50 {
        cluster.move_leader("__share_group_state", partition, 1);
    }
    cluster.move_group_coordinator("workers", 1);
}

fn progress(cluster: &Cluster) -> (i64, i64, i64) {
    let progress = cluster.share_progress("workers", "jobs", 0).unwrap();
    (progress.start_offset, progress.finished, progress.acquired)
}

#[tokio::test]
async fn only_released_records_are_redelivered() {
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
async fn expired_locks_redeliver_a_record_up_to_the_delivery_limit() {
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
async fn changed_delivery_limit_applies_to_in_flight_records() {
    let cluster = cluster();
    configure(&cluster, "share.delivery.count.limit", "2").await;
    let mut worker = Worker::join(&cluster, "a").await;
    add_jobs(&cluster, 1).await;
    worker.take(0).await;
    worker.acknowledge(&[(0, 0, RELEASE)]).await;
    assert_eq!(worker.take(0).await, [(0, 0, 2)]);

    configure(&cluster, "share.delivery.count.limit", "3").await;
    worker.acknowledge(&[(0, 0, RELEASE)]).await;
    assert_eq!(worker.take(0).await, [(0, 0, 3)]);

    // No request of the member comes between the change and the end of the lock.
    configure(&cluster, "share.delivery.count.limit", "10").await;
    cluster.advance(Duration::from_secs(30));
    assert_eq!(worker.take(0).await, [(0, 0, 4)]);
    configure(&cluster, "share.delivery.count.limit", "4").await;
    cluster.advance(Duration::from_secs(30));
    assert_eq!(progress(&cluster), (1, 0, 0));
}

#[tokio::test]
async fn records_over_a_lowered_delivery_limit_are_redelivered_several_at_a_time() {
    let cluster = cluster();
    let mut worker = Worker::join(&cluster, "a").await;
    add_jobs(&cluster, 12).await;
    for delivery in 1..=3 {
        assert_eq!(worker.take(0).await, [(0, 11, delivery)]);
        worker.acknowledge(&[(0, 11, RELEASE)]).await;
    }

    configure(&cluster, "share.delivery.count.limit", "3").await;
    assert_eq!(worker.take(0).await, [(0, 2, 4)]);
}

#[tokio::test]
async fn share_fetch_with_non_positive_max_bytes_acquires_no_records() {
    let cluster = cluster();
    let mut worker = Worker::join(&cluster, "a").await;
    add_jobs(&cluster, 1).await;
    for (max_bytes, ranges) in [(0, 0), (-1, 0), (1, 1)] {
        let request = ShareFetchRequest { max_bytes, ..worker.request(100, 0, &[]) };
        assert_eq!(worker.send_request(&request).await.acquired_records.len(), ranges);
    }
}

#[tokio::test]
async fn closing_a_connection_redelivers_its_acquired_records_to_another_member() {
    let cluster = cluster();
    let (mut one, mut other) =
        (Worker::join(&cluster, "a").await, Worker::join(&cluster, "b").await);
    let (taken, ()) = tokio::join!(one.take(60_000), add_jobs(&cluster, 2));
    assert_eq!(taken, [(0, 1, 1)]);

    drop(one);
    assert_eq!(other.take(20_000).await, [(0, 1, 2)]);
}

#[tokio::test]
async fn acknowledgements_survive_a_coordinator_reload() {
    let cluster = cluster();
    let mut worker = Worker::join(&cluster, "a").await;
    add_jobs(&cluster, 5).await;
    worker.take(0).await;
    let batches = [(0, 0, ACCEPT), (1, 1, RELEASE), (3, 3, ACCEPT)];
    assert_eq!(worker.acknowledge(&batches).await, ErrorCode::NONE);

    reload(&cluster);
    assert_eq!(cluster.share_group_members("workers"), Some(1));
    assert_eq!(progress(&cluster), (1, 1, 0));
    assert_eq!(worker.take(0).await, [(1, 1, 2), (2, 2, 1), (4, 4, 1)]);
}

#[tokio::test]
async fn list_groups_and_delete_groups_include_share_groups() {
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

#[tokio::test]
async fn lock_expiry_wakes_a_waiting_fetch_unless_the_lock_is_renewed() {
    let cluster = cluster();
    configure(&cluster, "share.record.lock.duration.ms", "60000").await;
    let (mut one, mut other) =
        (Worker::join(&cluster, "a").await, Worker::join(&cluster, "b").await);
    add_jobs(&cluster, 2).await;
    assert_eq!(one.take(0).await, [(0, 1, 1)]);

    cluster.advance(Duration::from_secs(31));
    let renewal = ShareFetchRequest {
        is_renew_ack: true,
        max_bytes: 0,
        ..one.request(0, 0, &[(0, 0, RENEW)])
    };
    assert_eq!(one.send_request(&renewal).await.acknowledge_error_code, ErrorCode::NONE);
    assert_eq!(progress(&cluster), (0, 0, 2));

    let arrival = watch::<ShareFetchRequest>(&cluster);
    let (taken, ()) = tokio::join!(other.take(60_000), async {
        arrival.wait(1).await.unwrap();
        cluster.advance(Duration::from_secs(29));
    });
    assert_eq!(taken, [(1, 1, 2)]);
    assert_eq!(one.acknowledge(&[(1, 1, ACCEPT)]).await, ErrorCode::INVALID_RECORD_STATE);
    assert_eq!(one.acknowledge(&[(0, 0, ACCEPT)]).await, ErrorCode::NONE);
}

#[tokio::test]
async fn closing_a_session_on_a_former_leader_releases_no_records() {
    let cluster = Cluster::builder().nodes(2).topic("jobs", 1).start().unwrap();
    cluster.move_leader("jobs", 0, 1);
    let mut before = Worker::join(&cluster, "a").await;
    cluster.move_leader("jobs", 0, 2);
    let moved = before.send(100, 0, &[]).await;
    assert_eq!(
        (moved.error_code, moved.current_leader.leader_id),
        (ErrorCode::NOT_LEADER_OR_FOLLOWER, 2)
    );

    let mut after = Worker::join(&cluster, "a").await;
    add_jobs(&cluster, 2).await;
    assert_eq!(after.take(0).await, [(0, 1, 1)]);
    before.epoch = -1;
    before.send(0, 0, &[]).await;
    assert_eq!(after.acknowledge(&[(0, 1, ACCEPT)]).await, ErrorCode::NONE);
}

#[tokio::test]
async fn full_group_rejects_new_members_but_allows_rejoins() {
    let builder = Cluster::builder().config("group.share.max.size", 2);
    let cluster = builder.start().unwrap();
    let mut client = client(&cluster).await;
    for (member, epoch, code) in [
        ("a", 0, ErrorCode::NONE),
        ("b", 0, ErrorCode::NONE),
        ("c", 0, ErrorCode::GROUP_MAX_SIZE_REACHED),
        ("a", 0, ErrorCode::NONE),
        ("b", -1, ErrorCode::NONE),
        ("c", 0, ErrorCode::NONE),
    ] {
        assert_eq!(client.send(&heartbeat(member, epoch)).await.unwrap().error_code, code);
    }
}

#[tokio::test]
async fn session_limit_rejects_a_new_member_but_lets_a_member_reopen_its_session() {
    let builder = Cluster::builder().config("group.share.max.share.sessions", 1);
    let cluster = builder.start().unwrap();
    let mut worker = Worker::join(&cluster, "a").await;
    for (member, epoch, code) in [
        ("b", 0, ErrorCode::SHARE_SESSION_LIMIT_REACHED),
        ("a", 0, ErrorCode::NONE),
        ("a", -1, ErrorCode::NONE),
        ("b", 0, ErrorCode::NONE),
    ] {
        (worker.id, worker.epoch) = (member, epoch);
        let request = worker.request(0, 0, &[]);
        assert_eq!(worker.client.send(&request).await.unwrap().error_code, code);
    }
}

#[tokio::test]
async fn in_flight_window_starts_at_the_oldest_unacknowledged_record() {
    let cluster = cluster();
    configure(&cluster, "share.partition.max.record.locks", "100").await;
    let mut worker = Worker::join(&cluster, "a").await;
    for _ in 0..3 {
        add_jobs(&cluster, 50).await;
    }
    assert_eq!(worker.take(0).await, [(0, 99, 1)]);

    // Only a record that comes back leaves a full window.
    worker.acknowledge(&[(0, 0, RELEASE), (1, 99, ACCEPT)]).await;
    assert_eq!(worker.take(0).await, [(0, 0, 2)]);
    assert_eq!(worker.take(0).await, []);
    worker.acknowledge(&[(0, 0, ACCEPT)]).await;
    assert_eq!(worker.take(0).await, [(100, 149, 1)]);
}

#[tokio::test]
async fn start_offset_follows_share_auto_offset_reset() {
    for (reset, start) in [("latest", 3), ("earliest", 0), ("by_duration:PT1H", 2)] {
        let cluster = Cluster::builder().topic("jobs", 1).start().unwrap();
        configure(&cluster, "share.auto.offset.reset", reset).await;
        cluster.append("jobs", 0, ["old", "old"]);
        cluster.advance(Duration::from_secs(7200));
        cluster.append("jobs", 0, ["new"]);

        Worker::join(&cluster, "a").await;
        assert_eq!(progress(&cluster), (start, 0, 0), "{reset}");
    }
}

#[tokio::test]
async fn injected_error_is_partition_level_and_keeps_the_session() {
    const CODE: ErrorCode = ErrorCode::NOT_LEADER_OR_FOLLOWER;
    let cluster = cluster();
    let mut worker = Worker::join(&cluster, "a").await;
    let fault = || cluster.fault::<ShareFetchRequest>().group("workers").topic("jobs").partition(0);
    add_jobs(&cluster, 3).await;

    fault().error(CODE);
    let data = worker.send(100, 0, &[]).await;
    assert_eq!((data.error_code, data.acknowledge_error_code), (CODE, ErrorCode::NONE));

    // This code waits for a request that acknowledges.
    fault().error(ErrorCode::INVALID_RECORD_STATE);
    assert_eq!(worker.take(0).await, [(0, 2, 1)]);
    assert_eq!(worker.acknowledge(&[(0, 0, ACCEPT)]).await, ErrorCode::INVALID_RECORD_STATE);
    assert_eq!(progress(&cluster), (0, 0, 3));

    fault().after_effect().error(CODE);
    assert_eq!(worker.acknowledge(&[(0, 0, ACCEPT)]).await, CODE);
    assert_eq!(progress(&cluster), (1, 0, 2));

    cluster.fault::<ShareAcknowledgeRequest>().topic("jobs").error(CODE);
    assert_eq!((worker.accept(1).await, progress(&cluster)), (CODE, (1, 0, 2)));
    assert_eq!((worker.accept(1).await, progress(&cluster)), (ErrorCode::NONE, (2, 0, 1)));

    fault().error(ErrorCode::SHARE_SESSION_NOT_FOUND);
    let response = worker.client.send(&worker.request(0, 0, &[])).await.unwrap();
    assert_eq!(response.error_code, ErrorCode::SHARE_SESSION_NOT_FOUND);
}

#[tokio::test]
async fn transcript_shows_group_topic_and_error_code_of_share_requests() {
    let cluster = cluster();
    let mut worker = Worker::join(&cluster, "a").await;
    worker.acknowledge(&[(0, 0, ACCEPT)]).await;
    cluster
        .fault::<ShareGroupHeartbeatRequest>()
        .group("workers")
        .error(ErrorCode::NOT_COORDINATOR);
    worker.client.send(&heartbeat("a", 0)).await.unwrap();

    let transcript = cluster.transcript();
    for line in [
        "ShareFetch v2 group=workers topic=jobs -> ok",
        "ShareFetch v2 group=workers topic=jobs -> INVALID_RECORD_STATE",
        "ShareGroupHeartbeat v1 group=workers topic=jobs -> NOT_COORDINATOR",
    ] {
        assert!(transcript.contains(line), "{line} is not in\n{transcript}");
    }
}

#[tokio::test]
async fn read_committed_share_fetch_omits_open_and_aborted_transactions() {
    let cluster = cluster();
    configure(&cluster, "share.isolation.level", "read_committed").await;
    let mut worker = Worker::join(&cluster, "a").await;

    let (mut client, transactional_id) = (client(&cluster).await, Some("copy".into()));
    let init = InitProducerIdRequest {
        transactional_id,
        transaction_timeout_ms: 600_000,
        ..Default::default()
    };
    let producer = client.send(&init).await.unwrap();
    let options =
        BatchOptions::new().with_producer(producer.producer_id, producer.producer_epoch, 0);
    let request =
        produce("jobs", worker.topic_id, batch(options.with_transactional(true), &["job"; 2]));
    let request = ProduceRequest { transactional_id: init.transactional_id.clone(), ..request };
    assert_eq!(produced(&mut client, &request).await.error_code, ErrorCode::NONE);
    add_jobs(&cluster, 1).await;
    assert_eq!(worker.take(0).await, []);

    // A new epoch aborts the transaction. As in Kafka, the member also gets the marker.
    client.send(&init).await.unwrap();
    assert_eq!(worker.take(60_000).await, [(2, 3, 1)]);
    assert_eq!(progress(&cluster), (2, 0, 2));
}
