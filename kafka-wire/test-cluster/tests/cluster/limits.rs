//! Tests each limit by reaching it.

use kafka_test_cluster::Limits;
use kafka_wire::ErrorCode;
use kafka_wire::messages::create_topics::CreatableTopic;
use kafka_wire::messages::join_group::JoinGroupRequestProtocol;
use kafka_wire::messages::offset_commit::{OffsetCommitRequestPartition, OffsetCommitRequestTopic};
use kafka_wire::messages::*;
use kafka_wire::records::{BatchOptions, Compression};

use crate::support::*;

fn cluster_with(change: impl FnOnce(&mut Limits)) -> Cluster {
    let mut limits = Limits::default();
    change(&mut limits);
    Cluster::builder().limits(limits).start().unwrap()
}

/// Commits partitions 0 to `count` of `orders`, as a client that is not a group member. Returns the
/// error.
async fn commit(client: &mut Client, group: &str, count: i32, metadata: &str) -> ErrorCode {
    let partitions = (0..count).map(|partition_index| OffsetCommitRequestPartition {
        partition_index,
        committed_metadata: Some(metadata.into()),
        ..Default::default()
    });
    let request = OffsetCommitRequest {
        group_id: group.into(),
        topics: vec![OffsetCommitRequestTopic {
            name: "orders".into(),
            partitions: partitions.collect(),
            ..Default::default()
        }],
        ..Default::default()
    };
    let response = client.send_at(&request, 9).await.unwrap();
    response.topics[0].partitions[0].error_code
}

/// A member that joins at once, with metadata of this many bytes.
fn join_request(group: &str, metadata: usize) -> JoinGroupRequest {
    let protocol = JoinGroupRequestProtocol {
        name: "range".into(),
        metadata: vec![0; metadata].into(),
        ..Default::default()
    };
    JoinGroupRequest {
        group_id: group.into(),
        session_timeout_ms: 10_000,
        rebalance_timeout_ms: 10_000,
        protocol_type: "consumer".into(),
        protocols: vec![protocol],
        ..Default::default()
    }
}

async fn join(client: &mut Client, group: &str, metadata: usize) -> ErrorCode {
    client.send_at(&join_request(group, metadata), 3).await.unwrap().error_code
}

fn heartbeat_request(group: &str, member: &str, topics: &[&str]) -> ConsumerGroupHeartbeatRequest {
    ConsumerGroupHeartbeatRequest {
        group_id: group.into(),
        member_id: member.into(),
        rebalance_timeout_ms: 10_000,
        subscribed_topic_names: Some(topics.iter().map(|topic| (*topic).into()).collect()),
        topic_partitions: Some(Vec::new()),
        ..Default::default()
    }
}

async fn heartbeat(client: &mut Client, group: &str, member: &str, topics: &[&str]) -> ErrorCode {
    client.send(&heartbeat_request(group, member, topics)).await.unwrap().error_code
}

async fn create(client: &mut Client, name: &str, num_partitions: i32) -> ErrorCode {
    let topic = CreatableTopic {
        name: name.into(),
        num_partitions,
        replication_factor: 1,
        ..Default::default()
    };
    let request = CreateTopicsRequest { topics: vec![topic], ..Default::default() };
    client.send(&request).await.unwrap().topics[0].error_code
}

#[tokio::test]
async fn create_topics_enforces_max_partitions_across_all_topics() {
    let cluster = cluster_with(|limits| limits.max_partitions = 5);
    let mut client = client(&cluster).await;
    assert_eq!(create(&mut client, "orders", 3).await, ErrorCode::NONE);
    assert_eq!(create(&mut client, "returns", 3).await, ErrorCode::POLICY_VIOLATION);
    assert_eq!(create(&mut client, "returns", 2).await, ErrorCode::NONE);
    assert_eq!(create(&mut client, "more", 1).await, ErrorCode::POLICY_VIOLATION);
    let delete = DeleteTopicsRequest { topic_names: vec!["orders".into()], ..Default::default() };
    client.send_at(&delete, 5).await.unwrap();
    assert_eq!(create(&mut client, "more", 3).await, ErrorCode::NONE);
}

#[tokio::test]
async fn max_log_bytes_evicts_from_the_largest_partition_first() {
    let limit = 4 << 20;
    let cluster = cluster_with(|limits| limits.max_log_bytes = limit);
    let mut client = client(&cluster).await;
    let (small, large) = (topic(&mut client, "small").await, topic(&mut client, "large").await);
    let few = batch(BatchOptions::new(), &["few"]);
    produced(&mut client, &produce("", small, few)).await;
    let many = batch(BatchOptions::new(), &[&"x".repeat(100 << 10)]);
    for _ in 0..100 {
        let appended = produced(&mut client, &produce("", large, many.clone())).await;
        assert_eq!(appended.error_code, ErrorCode::NONE);
    }
    let kept = cluster.records("large", 0).len() * many.len();
    assert!((limit / 2..limit).contains(&kept), "{kept} bytes");
    // The partition that takes the most memory loses its records first.
    let response = client.send(&fetch(small, 0)).await.unwrap();
    assert_eq!(values(partition(&response)), [(0, "few".to_owned())]);
    let response = client.send(&fetch(large, 0)).await.unwrap();
    assert_eq!(partition(&response).error_code, ErrorCode::OFFSET_OUT_OF_RANGE);
}

#[tokio::test]
async fn max_groups_counts_all_group_types() {
    let cluster = cluster_with(|limits| limits.max_groups = 3);
    let mut client = client(&cluster).await;
    topic(&mut client, "orders").await;
    assert_eq!(commit(&mut client, "offsets", 1, "").await, ErrorCode::NONE);
    assert_eq!(join(&mut client, "classic", 10).await, ErrorCode::NONE);
    assert_eq!(heartbeat(&mut client, "consumer", "a", &["orders"]).await, ErrorCode::NONE);
    let full = ErrorCode::GROUP_MAX_SIZE_REACHED;
    let rejected = commit(&mut client, "fourth", 1, "").await;
    assert_eq!(rejected, ErrorCode::INVALID_COMMIT_OFFSET_SIZE);
    assert_eq!(join(&mut client, "fourth", 10).await, full);
    assert_eq!(heartbeat(&mut client, "fourth", "a", &["orders"]).await, full);
    // Existing groups still work.
    assert_eq!(commit(&mut client, "offsets", 1, "more").await, ErrorCode::NONE);
    assert_eq!(heartbeat(&mut client, "consumer", "b", &["orders"]).await, ErrorCode::NONE);
    // Describing a missing group does not create it.
    let describe = DescribeGroupsRequest { groups: vec!["x".into()], ..Default::default() };
    client.send(&describe).await.unwrap();
    assert_eq!(cluster.group("x"), None);
}

#[tokio::test]
async fn request_over_the_frame_or_decoded_size_limit_fails() {
    let cluster = cluster_with(|limits| limits.server.socket_request_max_bytes = 1000);
    let mut small = client(&cluster).await;
    assert_eq!(create(&mut small, &"n".repeat(249), 1).await, ErrorCode::NONE);
    let request =
        DescribeGroupsRequest { groups: vec!["g".repeat(1000).into()], ..Default::default() };
    assert!(small.send(&request).await.is_err());

    // A few bytes can encode many elements.
    let cluster = cluster_with(|limits| limits.server.request_memory = Some(1 << 20));
    let mut many = client(&cluster).await;
    let groups = |count| DescribeGroupsRequest {
        groups: vec![Default::default(); count],
        ..Default::default()
    };
    assert!(many.send(&groups(10_000)).await.is_ok());
    assert!(many.send(&groups(100_000)).await.is_err());
}

#[tokio::test]
async fn produce_rejects_a_batch_over_the_decompressed_size_limit() {
    let cluster = cluster_with(|limits| limits.max_batch_bytes = 1 << 20);
    let mut client = client(&cluster).await;
    let id = topic(&mut client, "orders").await;
    let options = BatchOptions::new().with_compression(Compression::GZIP);
    for (size, expected) in [(1 << 19, ErrorCode::NONE), (2 << 20, ErrorCode::MESSAGE_TOO_LARGE)] {
        let records = batch(options, &[&"x".repeat(size)]);
        assert!(records.len() < 1 << 16);
        let appended = produced(&mut client, &produce("", id, records)).await;
        assert_eq!(appended.error_code, expected);
    }
}

#[tokio::test]
async fn join_group_is_rejected_at_the_memory_limit_shared_by_all_groups() {
    let cluster = cluster_with(|limits| limits.max_group_bytes = 256 << 10);
    let mut client = client(&cluster).await;
    assert_eq!(join(&mut client, "first", 200 << 10).await, ErrorCode::NONE);
    assert_eq!(join(&mut client, "second", 200 << 10).await, ErrorCode::GROUP_MAX_SIZE_REACHED);
}

#[tokio::test]
async fn request_recording_keeps_only_the_latest_requests() {
    let cluster = cluster_with(|limits| limits.max_recorded_bytes = 1000);
    let mut client = client(&cluster).await;
    for number in 0..50 {
        create(&mut client, &format!("topic-{number}"), 1).await;
    }
    let kept = cluster.requests::<CreateTopicsRequest>();
    assert!(kept.len() < 10 && kept.last().unwrap().request.topics[0].name == "topic-49");
}
