//! Runs the authorizer of `docs/server-reference.md`.

use std::time::Duration;

use kafka_broker::{Broker, Config, MemoryStore};
use kafka_wire::ErrorCode;
use kafka_wire::messages::*;
use kafka_wire::tokio::Client;
use tokio::io::DuplexStream;
use tokio::time::sleep;

use super::private_topics::PrivateTopics;
use crate::support::stream;

const DENIED: ErrorCode = ErrorCode::TOPIC_AUTHORIZATION_FAILED;

async fn start() -> (Broker, Client<DuplexStream>) {
    let config = Config::new("localhost:9092").with_authorizer(PrivateTopics);
    let broker = Broker::open(MemoryStore::new(), config).await.unwrap();
    for name in ["a", "private.b", "z"] {
        broker.create_topic(name, 1, &[]).await.unwrap();
    }
    let client = Client::new(stream(&broker.server()).0, None);
    (broker, client)
}

#[tokio::test(start_paused = true)]
async fn private_topic_is_neither_listed_nor_created() {
    let (broker, mut client) = start().await;
    let all = MetadataRequest { topics: None, ..Default::default() };
    let topics = client.send_at(&all, 12).await.unwrap().topics;
    assert_eq!(Vec::from_iter(topics.iter().filter_map(|it| it.name.as_deref())), ["a", "z"]);

    let name = Some("private.new".into());
    let topics = Some(vec![metadata::MetadataRequestTopic { name, ..Default::default() }]);
    let response = client.send_at(&MetadataRequest { topics, ..all }, 12).await.unwrap();
    assert_eq!((response.brokers.len(), response.topics[0].error_code), (1, DENIED));
    assert!(broker.offsets("private.new", 0).await.is_err());
}

#[tokio::test(start_paused = true)]
async fn cursor_skips_a_private_topic() {
    let (_broker, mut client) = start().await;
    let request =
        DescribeTopicPartitionsRequest { response_partition_limit: 1, ..Default::default() };
    let response = client.send_at(&request, 0).await.unwrap();
    assert_eq!(response.next_cursor.unwrap().topic_name, "z");
}

#[tokio::test(start_paused = true)]
async fn pattern_does_not_match_a_private_topic() {
    let (_broker, mut client) = start().await;
    let find = FindCoordinatorRequest { key: "g".into(), ..Default::default() };
    client.send_at(&find, 3).await.unwrap();

    let mut request = ConsumerGroupHeartbeatRequest {
        group_id: "g".into(),
        member_id: "m".into(),
        rebalance_timeout_ms: 30_000,
        subscribed_topic_regex: Some("a|private.*".into()),
        topic_partitions: Some(Vec::new()),
        ..Default::default()
    };
    let mut assigned = Vec::new();
    for _ in 0..10 {
        let response = client.send_at(&request, 1).await.unwrap();
        assert_eq!(response.error_code, ErrorCode::NONE);
        request.member_epoch = response.member_epoch;
        assigned = response.assignment.map_or(assigned, |it| it.topic_partitions);
        sleep(Duration::from_secs(3)).await;
    }

    let all = MetadataRequest { topics: None, ..Default::default() };
    let topics = client.send_at(&all, 12).await.unwrap().topics;
    let public = topics.iter().find(|topic| topic.name.as_deref() == Some("a")).unwrap();
    assert_eq!(Vec::from_iter(assigned.iter().map(|topic| topic.topic_id)), [public.topic_id]);
}
