//! Tests groups on several nodes, using the clock and the wait helpers.

use std::time::Duration;

use kafka_wire::ErrorCode as E;
use kafka_wire::messages::join_group::JoinGroupRequestProtocol;
use kafka_wire::messages::offset_commit::{OffsetCommitRequestPartition, OffsetCommitRequestTopic};
use kafka_wire::messages::*;

use crate::support::*;

fn join() -> JoinGroupRequest {
    JoinGroupRequest {
        group_id: "group".into(),
        session_timeout_ms: 200_000,
        rebalance_timeout_ms: 900_000,
        protocol_type: "test".into(),
        protocols: vec![JoinGroupRequestProtocol { name: "range".into(), ..Default::default() }],
        ..Default::default()
    }
}

async fn sync(client: &mut Client, joined: JoinGroupResponse) {
    let (generation_id, member_id) = (joined.generation_id, joined.member_id);
    let request = SyncGroupRequest {
        group_id: "group".into(),
        generation_id,
        member_id,
        ..Default::default()
    };
    assert_eq!(client.send_at(&request, 4).await.unwrap().error_code, E::NONE);
}

#[tokio::test]
async fn advancing_the_clock_expires_a_session_and_ends_the_rebalance() {
    let cluster = cluster();
    let (mut silent, mut other) = (client(&cluster).await, client(&cluster).await);
    let joined = silent.send_at(&join(), 3).await.unwrap();
    let (stable, ()) =
        tokio::join!(cluster.wait_until_stable("group", 1), sync(&mut silent, joined));
    stable.unwrap();

    let request = join();
    let (joined, ()) = tokio::join!(other.send_at(&request, 3), async {
        while cluster.group("group").unwrap().members < 2 {
            tokio::task::yield_now().await;
        }
        let error =
            cluster.wait_until_stable("group", 2).timeout(Duration::ZERO).await.unwrap_err();
        let text = "waited 0ns for group group to be stable with 2 members; it is PreparingRebalance with 2 members in epoch 1";
        assert_eq!(error.to_string(), text);
        cluster.advance(Duration::from_secs(100));
        assert_eq!(cluster.group("group").unwrap().members, 2);
        cluster.advance(Duration::from_secs(101));
    });
    let joined = joined.unwrap();
    assert_eq!((joined.generation_id, joined.members.len()), (2, 1));
}

#[tokio::test]
async fn rebalance_timer_fires_without_advancing_the_clock_manually() {
    let cluster =
        Cluster::builder().config("group.initial.rebalance.delay.ms", 20).start().unwrap();
    let joined = client(&cluster).await.send_at(&join(), 3).await.unwrap();
    assert_eq!((joined.error_code, joined.generation_id), (E::NONE, 1));
}

#[tokio::test]
async fn only_the_coordinator_accepts_an_offset_commit() {
    let cluster = Cluster::builder().nodes(2).topic("orders", 1).start().unwrap();
    let mut client = client(&cluster).await;
    let partitions =
        vec![OffsetCommitRequestPartition { committed_offset: 5, ..Default::default() }];
    let topics =
        vec![OffsetCommitRequestTopic { name: "orders".into(), partitions, ..Default::default() }];
    let commit =
        OffsetCommitRequest { group_id: "test-group".into(), topics, ..Default::default() };
    let find = FindCoordinatorRequest {
        coordinator_keys: vec!["test-group".into()],
        ..Default::default()
    };
    let committed = cluster.wait_until_committed("test-group", "orders", 0, 4).into_future();
    for (node, code, groups) in
        [(2, E::NOT_COORDINATOR, 0), (1, E::NONE, 1), (2, E::NOT_COORDINATOR, 0)]
    {
        cluster.move_group_coordinator("test-group", node);
        assert_eq!(client.send(&find).await.unwrap().coordinators[0].node_id, node);
        assert_eq!(
            client.send_at(&commit, 9).await.unwrap().topics[0].partitions[0].error_code,
            code
        );
        assert_eq!(client.send(&ListGroupsRequest::default()).await.unwrap().groups.len(), groups);
    }
    assert_eq!(committed.await, Ok(5));

    // The commit is in the group's partition of the internal topic.
    assert!(!cluster.records("__consumer_offsets", 12).is_empty());
    let metadata =
        client.send(&MetadataRequest { topics: None, ..Default::default() }).await.unwrap();
    assert_eq!((metadata.topics[0].is_internal, metadata.topics[0].partitions.len()), (true, 50));
}

#[tokio::test]
async fn consumer_heartbeat_assigns_partitions_and_a_silent_member_expires() {
    let cluster = Cluster::builder().topic("orders", 2).start().unwrap();
    let request = ConsumerGroupHeartbeatRequest {
        group_id: "group".into(),
        member_id: "a".into(),
        rebalance_timeout_ms: 10_000,
        subscribed_topic_names: Some(vec!["orders".into()]),
        topic_partitions: Some(Vec::new()),
        ..Default::default()
    };
    let response = client(&cluster).await.send(&request).await.unwrap();
    assert_eq!(response.assignment.unwrap().topic_partitions[0].partitions, [0, 1]);
    cluster.advance(Duration::from_secs(46));
    assert_eq!(cluster.group("group").unwrap().members, 0);
}
