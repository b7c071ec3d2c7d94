//! Tests topics and their descriptions.

use kafka_wire::ErrorCode;
use kafka_wire::messages::create_partitions::CreatePartitionsTopic;
use kafka_wire::messages::create_topics::{
    CreatableReplicaAssignment, CreatableTopic, CreatableTopicConfig,
};
use kafka_wire::messages::delete_topics::DeleteTopicState;
use kafka_wire::messages::metadata::{MetadataRequestTopic, MetadataResponseTopic};
use kafka_wire::messages::{
    CreatePartitionsRequest, CreateTopicsRequest, DeleteTopicsRequest,
    DescribeTopicPartitionsRequest, MetadataRequest,
};
use uuid::Uuid;

use crate::support::*;

async fn described(
    client: &mut Client,
    name: Option<&str>,
    topic_id: Uuid,
    create: bool,
) -> MetadataResponseTopic {
    let name = name.map(Into::into);
    let request = MetadataRequest {
        topics: Some(vec![MetadataRequestTopic { name, topic_id, ..Default::default() }]),
        allow_auto_topic_creation: create,
        ..Default::default()
    };
    client.send(&request).await.unwrap().topics.remove(0)
}

#[tokio::test]
async fn metadata_auto_creates_a_topic_only_if_allowed_and_validly_named() {
    let cluster = cluster();
    let mut client = client(&cluster).await;
    let unknown = described(&mut client, Some("orders"), Uuid::nil(), false).await;
    assert_eq!(unknown.error_code, ErrorCode::UNKNOWN_TOPIC_OR_PARTITION);
    assert_eq!(unknown.name.as_deref(), Some("orders"));
    let created = described(&mut client, Some("orders"), Uuid::nil(), true).await;
    assert_eq!((created.error_code, created.partitions.len()), (ErrorCode::NONE, 1));
    let by_id = described(&mut client, None, created.topic_id, false).await;
    assert_eq!(by_id, created);
    let unknown = described(&mut client, None, Uuid::from_u128(1), true).await;
    assert_eq!((unknown.error_code, unknown.name), (ErrorCode::UNKNOWN_TOPIC_ID, None));
    for name in ["", ".", "..", "a/b", "ä", &"x".repeat(250)] {
        let rejected = described(&mut client, Some(name), Uuid::nil(), true).await;
        assert_eq!(rejected.error_code, ErrorCode::INVALID_TOPIC_EXCEPTION, "{name}");
    }
}

#[tokio::test]
async fn create_topics_validates_names_partitions_assignments_and_configs() {
    let cluster = cluster();
    let mut client = client(&cluster).await;
    topic(&mut client, "there").await;
    let plain = |name: &str| CreatableTopic {
        name: name.into(),
        num_partitions: 3,
        replication_factor: -1,
        ..Default::default()
    };
    let assigned = |brokers: &[(i32, i32)]| {
        let assignments = brokers.iter().map(|(partition_index, broker)| {
            let broker_ids = vec![*broker];
            CreatableReplicaAssignment {
                partition_index: *partition_index,
                broker_ids,
                ..Default::default()
            }
        });
        let assignments = assignments.collect();
        CreatableTopic { assignments, num_partitions: -1, ..plain("assigned") }
    };
    let config = |name: &str, value: Option<&str>| CreatableTopic {
        configs: vec![CreatableTopicConfig {
            name: name.into(),
            value: value.map(Into::into),
            ..Default::default()
        }],
        ..plain("c")
    };
    for (topic, expected) in [
        (plain("a"), Ok(3)),
        (plain("a"), Err(ErrorCode::TOPIC_ALREADY_EXISTS)),
        (plain("there"), Err(ErrorCode::TOPIC_ALREADY_EXISTS)),
        (plain("x.y"), Ok(3)),
        (plain("x_y"), Err(ErrorCode::INVALID_TOPIC_EXCEPTION)),
        (
            CreatableTopic { num_partitions: 1, ..assigned(&[(0, 1)]) },
            Err(ErrorCode::INVALID_REQUEST),
        ),
        (plain("a b"), Err(ErrorCode::INVALID_TOPIC_EXCEPTION)),
        (CreatableTopic { num_partitions: -1, ..plain("b") }, Ok(1)),
        (CreatableTopic { num_partitions: 0, ..plain("c") }, Err(ErrorCode::INVALID_PARTITIONS)),
        (CreatableTopic { num_partitions: -2, ..plain("c") }, Err(ErrorCode::INVALID_PARTITIONS)),
        (
            CreatableTopic { num_partitions: i32::MAX, ..plain("c") },
            Err(ErrorCode::POLICY_VIOLATION),
        ),
        (
            CreatableTopic { replication_factor: 3, ..plain("c") },
            Err(ErrorCode::INVALID_REPLICATION_FACTOR),
        ),
        (
            CreatableTopic { num_partitions: 0, replication_factor: 3, ..plain("c") },
            Err(ErrorCode::INVALID_PARTITIONS),
        ),
        (
            CreatableTopic { num_partitions: 0, replication_factor: 0, ..plain("c") },
            Err(ErrorCode::INVALID_REPLICATION_FACTOR),
        ),
        (
            CreatableTopic {
                configs: config("colour", Some("red")).configs,
                ..assigned(&[(2, 1)])
            },
            Err(ErrorCode::INVALID_CONFIG),
        ),
        (config("cleanup.policy", None), Err(ErrorCode::INVALID_CONFIG)),
        (config("cleanup.policy", Some("keep")), Err(ErrorCode::INVALID_CONFIG)),
        (config("retention.ms", Some("-2")), Err(ErrorCode::INVALID_CONFIG)),
        (config("colour", Some("blue")), Err(ErrorCode::INVALID_CONFIG)),
        (config("cleanup.policy", Some("compact,delete")), Ok(3)),
        (assigned(&[(0, 1), (2, 1)]), Err(ErrorCode::INVALID_REPLICA_ASSIGNMENT)),
        (assigned(&[(0, 1), (1, 2)]), Err(ErrorCode::INVALID_REPLICA_ASSIGNMENT)),
        (assigned(&[(1, 1), (0, 1)]), Ok(2)),
    ] {
        let name = topic.name.clone();
        let mut request = CreateTopicsRequest { topics: vec![topic], ..Default::default() };
        // The first request only validates.
        for validate_only in [true, false] {
            request.validate_only = validate_only;
            let created = client.send(&request).await.unwrap().topics.remove(0);
            assert_eq!(created.error_message.is_some(), created.error_code.is_error(), "{name}");
            let created = match created.error_code {
                ErrorCode::NONE => Ok(created.num_partitions),
                error => Err(error),
            };
            assert_eq!(created, expected, "{name}");
        }
    }
    let twice = CreateTopicsRequest { topics: vec![plain("d"), plain("d")], ..Default::default() };
    let errors = client.send(&twice).await.unwrap().topics;
    assert!(errors.iter().all(|topic| topic.error_code == ErrorCode::INVALID_REQUEST));
}

#[tokio::test]
async fn partitions_can_be_added_and_topics_deleted() {
    let cluster = cluster();
    let mut client = client(&cluster).await;
    let id = topic(&mut client, "orders").await;
    for (count, expected) in [
        (1, ErrorCode::INVALID_PARTITIONS),
        (-1, ErrorCode::INVALID_PARTITIONS),
        (200_000, ErrorCode::POLICY_VIOLATION),
        (4, ErrorCode::NONE),
        (4, ErrorCode::INVALID_PARTITIONS),
    ] {
        let topic = CreatePartitionsTopic {
            name: "orders".into(),
            count,
            assignments: None,
            ..Default::default()
        };
        let request = CreatePartitionsRequest { topics: vec![topic], ..Default::default() };
        let results = client.send(&request).await.unwrap().results;
        assert_eq!(results[0].error_code, expected, "{count}");
    }
    let grown = described(&mut client, None, id, false).await;
    assert_eq!(grown.partitions.len(), 4);

    let by_id = DeleteTopicState { topic_id: id, ..Default::default() };
    let by_name = DeleteTopicState { name: Some("orders".into()), ..Default::default() };
    for (state, expected) in [
        (by_id.clone(), ErrorCode::NONE),
        (by_id, ErrorCode::UNKNOWN_TOPIC_ID),
        (by_name, ErrorCode::UNKNOWN_TOPIC_OR_PARTITION),
    ] {
        let request = DeleteTopicsRequest { topics: vec![state], ..Default::default() };
        let responses = client.send(&request).await.unwrap().responses;
        assert_eq!(responses[0].error_code, expected);
    }
    // A new topic of the same name has another id.
    assert_ne!(topic(&mut client, "orders").await, id);
    let request = DeleteTopicsRequest { topic_names: vec!["orders".into()], ..Default::default() };
    let responses = client.send_at(&request, 5).await.unwrap().responses;
    assert_eq!(responses[0].error_code, ErrorCode::NONE);
}

#[tokio::test]
async fn describe_topic_partitions_paginates_with_a_cursor() {
    let cluster = Cluster::builder().topic("a", 3).topic("b", 1).topic("c", 2).start().unwrap();
    let mut client = client(&cluster).await;
    let mut request =
        DescribeTopicPartitionsRequest { response_partition_limit: 2, ..Default::default() };
    let mut pages = Vec::new();
    loop {
        let response = client.send(&request).await.unwrap();
        let page = response.topics.iter().flat_map(|topic| {
            topic
                .partitions
                .iter()
                .map(|of| format!("{}{}", topic.name.as_ref().unwrap(), of.partition_index))
        });
        pages.push(page.collect::<String>());
        let Some(next) = response.next_cursor else { break };
        let cursor = request.cursor.insert(Default::default());
        (cursor.topic_name, cursor.partition_index) = (next.topic_name, next.partition_index);
    }
    assert_eq!(pages, ["a0a1", "a2b0", "c0c1"]);
}

#[tokio::test]
async fn late_topics_option_returns_a_new_topic_only_on_metadata_retry() {
    let cluster = Cluster::builder().late_topics().start().unwrap();
    let mut client = client(&cluster).await;
    assert!(topic(&mut client, "orders").await.is_nil());
    assert!(!topic(&mut client, "orders").await.is_nil());
}
