//! Tests which response field carries an injected error.

use std::time::Duration;

use kafka_wire::ErrorCode as E;
use kafka_wire::messages::*;

use crate::support::*;

async fn orders() -> (Cluster, Client) {
    let cluster = Cluster::builder().topic("orders", 1).start().unwrap();
    let client = client(&cluster).await;
    (cluster, client)
}

fn metadata(names: &[&str]) -> MetadataRequest {
    let topic = |name: &&str| metadata::MetadataRequestTopic {
        name: Some((*name).into()),
        ..Default::default()
    };
    MetadataRequest { topics: Some(names.iter().map(topic).collect()), ..Default::default() }
}

#[tokio::test]
async fn injected_fetch_error_is_top_level_only_for_session_errors() {
    let (cluster, mut client) = orders().await;
    let mut request = fetch(topic(&mut client, "orders").await, 0);
    request.topics[0].topic = "orders".into();
    for version in [4, 7, 12, 13, 17] {
        cluster.fault::<FetchRequest>().error(E::OFFSET_OUT_OF_RANGE);
        let response = client.send_at(&request, version).await.unwrap();
        assert_eq!(response.error_code, E::NONE);
        assert_eq!(partition(&response).error_code, E::OFFSET_OUT_OF_RANGE);
    }

    cluster.fault::<FetchRequest>().error(E::FETCH_SESSION_ID_NOT_FOUND);
    assert_eq!(client.send(&request).await.unwrap().error_code, E::FETCH_SESSION_ID_NOT_FOUND);
}

#[tokio::test]
async fn injected_metadata_topic_error_lists_brokers_and_creates_no_topic() {
    let (cluster, mut client) = orders().await;
    let fault = cluster.fault::<MetadataRequest>().error(E::TOPIC_AUTHORIZATION_FAILED);
    client.send(&metadata(&[])).await.unwrap();
    assert_eq!(fault.fired(), 0);

    let response = client.send(&metadata(&["orders", "new"])).await.unwrap();
    assert_eq!((response.error_code, response.brokers.len()), (E::NONE, 1));
    let topics: Vec<_> =
        response.topics.iter().map(|it| (it.error_code, it.partitions.len())).collect();
    assert_eq!(topics, [(E::TOPIC_AUTHORIZATION_FAILED, 0); 2]);
    assert_eq!(cluster.topics(), [("orders".into(), 1)].into());

    cluster.fault::<MetadataRequest>().error(E::REBOOTSTRAP_REQUIRED);
    assert_eq!(client.send(&metadata(&[])).await.unwrap().error_code, E::REBOOTSTRAP_REQUIRED);
}

#[tokio::test]
async fn injected_leave_group_member_error_is_not_top_level() {
    let (cluster, mut client) = orders().await;
    let members = vec![Default::default()];
    let request = LeaveGroupRequest { group_id: "group".into(), members, ..Default::default() };

    cluster.fault::<LeaveGroupRequest>().error(E::UNKNOWN_MEMBER_ID);
    let response = client.send(&request).await.unwrap();
    assert_eq!(
        (response.error_code, response.members[0].error_code),
        (E::NONE, E::UNKNOWN_MEMBER_ID)
    );

    cluster.fault::<LeaveGroupRequest>().error(E::NOT_COORDINATOR);
    assert_eq!(client.send(&request).await.unwrap().error_code, E::NOT_COORDINATOR);
}

#[tokio::test]
async fn permanent_delay_fault_does_not_mask_a_later_error_fault() {
    let (cluster, mut client) = orders().await;
    let delay = cluster.fault_any().always().delay(Duration::from_millis(1));
    let error = cluster.fault::<MetadataRequest>().error(E::LEADER_NOT_AVAILABLE);
    for code in [E::LEADER_NOT_AVAILABLE, E::NONE] {
        assert_eq!(client.send(&metadata(&["orders"])).await.unwrap().topics[0].error_code, code);
    }
    assert_eq!((delay.fired(), error.fired()), (2, 1));
}

#[tokio::test]
async fn injected_retriable_errors_are_kafkas_and_keep_the_connection() {
    let (cluster, mut client) = orders().await;
    cluster.fault::<ProduceRequest>().error(E::NOT_ENOUGH_REPLICAS);
    let partition_data = vec![Default::default()];
    let topic_data = vec![produce::TopicProduceData { partition_data, ..Default::default() }];
    let request = ProduceRequest { acks: -1, topic_data, ..Default::default() };
    let response = client.send_at(&request, 9).await.unwrap();
    assert_eq!(response.responses[0].partition_responses[0].error_code, E::NOT_ENOUGH_REPLICAS);

    cluster.fault::<OffsetFetchRequest>().error(E::NOT_COORDINATOR);
    let partition_indexes = vec![0];
    let topic = offset_fetch::OffsetFetchRequestTopic { partition_indexes, ..Default::default() };
    let request = OffsetFetchRequest { topics: Some(vec![topic]), ..Default::default() };
    let response = client.send_at(&request, 7).await.unwrap();
    assert_eq!((response.error_code, response.topics), (E::NOT_COORDINATOR, vec![]));

    cluster.fault::<DescribeTopicPartitionsRequest>().error(E::REQUEST_TIMED_OUT);
    assert_eq!(client.send(&DescribeTopicPartitionsRequest::default()).await.unwrap().topics, []);
}
