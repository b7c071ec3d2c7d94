//! Tests requests that only newer versions batch, through one form for all versions.

use kafka_wire::messages::find_coordinator::Coordinator;
use kafka_wire::messages::offset_fetch::{
    OffsetFetchRequestTopic, OffsetFetchResponseGroup, OffsetFetchResponsePartitions,
    OffsetFetchResponseTopics,
};
use kafka_wire::messages::*;
use kafka_wire::{ErrorCode, KafkaMessage};

/// In each version, both forms are read the same way, and the answer can be encoded in that
/// version.
#[test]
fn offset_fetch_converts_between_single_and_batched_groups() {
    let topic = OffsetFetchRequestTopic {
        name: "orders".into(),
        partition_indexes: vec![2, 0],
        ..Default::default()
    };
    for topics in [None, Some(vec![topic])] {
        let request =
            OffsetFetchRequest { group_id: "g".into(), topics, ..OffsetFetchRequest::default() };
        let batched = request.batched(7);
        let [group] = &batched.groups[..] else { panic!("{batched:?}") };
        assert_eq!((&*group.group_id, group.member_epoch), ("g", -1));
        let name_and_partitions =
            |topic: &kafka_wire::messages::offset_fetch::OffsetFetchRequestTopics| {
                (topic.name.clone(), topic.partition_indexes.clone())
            };
        let expected = request.topics.as_ref().map(|_| vec![("orders".into(), vec![2, 0])]);
        assert_eq!(
            group.topics.as_ref().map(|t| t.iter().map(name_and_partitions).collect()),
            expected
        );
        // A request that is already batched is unchanged.
        assert_eq!(*batched.batched(8), *batched);
    }
    let partition = OffsetFetchResponsePartitions {
        partition_index: 2,
        committed_offset: 7,
        committed_leader_epoch: 3,
        metadata: Some("m".into()),
        error_code: ErrorCode::UNSTABLE_OFFSET_COMMIT,
        ..Default::default()
    };
    let topic = OffsetFetchResponseTopics {
        name: "orders".into(),
        partitions: vec![partition],
        ..Default::default()
    };
    let group = OffsetFetchResponseGroup {
        group_id: "g".into(),
        topics: vec![topic],
        error_code: ErrorCode::COORDINATOR_LOAD_IN_PROGRESS,
        ..Default::default()
    };
    let response = OffsetFetchResponse { groups: vec![group], ..Default::default() };
    for version in OffsetFetchResponse::SCHEMA.versions.iter() {
        let converted = response.clone().for_version(version);
        converted.to_bytes(version).unwrap();
        if version >= 8 {
            assert_eq!(converted, response);
            continue;
        }
        assert_eq!(converted.error_code, ErrorCode::COORDINATOR_LOAD_IN_PROGRESS);
        let [topic] = &converted.topics[..] else { panic!("{converted:?}") };
        let [partition] = &topic.partitions[..] else { panic!("{converted:?}") };
        assert_eq!((&*topic.name, partition.partition_index), ("orders", 2));
        assert_eq!((partition.committed_offset, partition.committed_leader_epoch), (7, 3));
        assert_eq!(partition.metadata.as_deref(), Some("m"));
        // Version 1 can report the group's error only in the partitions.
        let expected = match version {
            2.. => ErrorCode::UNSTABLE_OFFSET_COMMIT,
            _ => ErrorCode::COORDINATOR_LOAD_IN_PROGRESS,
        };
        assert_eq!(partition.error_code, expected);
    }

    let mut without_group_error = response;
    without_group_error.groups[0].error_code = ErrorCode::NONE;
    let converted = without_group_error.for_version(1);
    assert_eq!(converted.topics[0].partitions[0].error_code, ErrorCode::UNSTABLE_OFFSET_COMMIT);
}

#[test]
fn find_coordinator_converts_between_single_and_batched_keys() {
    let request = FindCoordinatorRequest { key: "g".into(), key_type: 1, ..Default::default() };
    let batched = request.batched(3);
    assert_eq!((&batched.coordinator_keys[..], batched.key_type), (&["g".into()][..], 1));
    let newer = FindCoordinatorRequest { coordinator_keys: vec![], ..Default::default() };
    assert!(newer.batched(4).coordinator_keys.is_empty());

    let found = Coordinator {
        key: "g".into(),
        node_id: 3,
        host: "broker.example".into(),
        port: 9092,
        error_code: ErrorCode::INVALID_REQUEST,
        error_message: Some("why".into()),
        ..Default::default()
    };
    let response = FindCoordinatorResponse { coordinators: vec![found], ..Default::default() };
    for version in FindCoordinatorResponse::SCHEMA.versions.iter() {
        let converted = response.clone().for_version(version);
        converted.to_bytes(version).unwrap();
        match version {
            4.. => assert_eq!(converted, response),
            _ => {
                let node = (converted.node_id, &*converted.host, converted.port);
                assert_eq!(node, (3, "broker.example", 9092));
                assert_eq!(converted.error_code, ErrorCode::INVALID_REQUEST);
                assert_eq!(converted.error_message.as_deref(), Some("why"));
            }
        }
    }
}

#[test]
fn delete_topics_converts_legacy_names_to_topic_entries() {
    let request = DeleteTopicsRequest { topic_names: vec!["a".into()], ..Default::default() };
    let batched = request.batched();
    assert_eq!(batched.topics[0].name.as_deref(), Some("a"));
    assert!(batched.topic_names.is_empty());
    assert_eq!(*batched.batched(), *batched);
}
