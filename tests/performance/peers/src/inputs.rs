//! Messages whose size is proportional to a scale.

use ours::messages::describe_configs::*;
use ours::messages::end_quorum_epoch::*;
use ours::messages::fetch::*;
use ours::messages::join_group::*;
use ours::messages::list_offsets::*;
use ours::messages::metadata::*;
use ours::messages::offset_commit::*;
use ours::messages::produce::*;
use ours::{KafkaString, Records};
use uuid::Uuid;

const MEMBER_ID: &str = "consumer-billing-1-2f1c9a8e-5a9f-4a0e-8a71-0c3b6d9e1f23";

/// Spreads `count` partitions over topics of up to eight, and calls `topic` for each topic.
fn topics<P, T>(
    count: usize,
    partition: impl Fn(i32) -> P,
    topic: impl Fn(KafkaString, Uuid, Vec<P>) -> T,
) -> Vec<T> {
    let numbered = |first: usize| {
        let partitions = (0..(count - first).min(8) as i32).map(&partition).collect();
        topic(format!("billing.{first}").into(), Uuid::from_u128(first as u128 + 2), partitions)
    };
    (0..count).step_by(8).map(numbered).collect()
}

/// A message's codec does not look into its records, so any bytes will do.
fn records(length: usize) -> Option<Records> {
    Some(vec![7; length].into())
}

pub fn produce(partitions: usize, length: usize) -> ProduceRequest {
    let topic_data = topics(
        partitions,
        |index| PartitionProduceData { index, records: records(length), ..Default::default() },
        |name, topic_id, partition_data| TopicProduceData {
            name,
            topic_id,
            partition_data,
            ..Default::default()
        },
    );
    ProduceRequest { acks: -1, timeout_ms: 30_000, topic_data, ..Default::default() }
}

pub fn produce_response(partitions: usize) -> ProduceResponse {
    let responses = topics(
        partitions,
        |index| PartitionProduceResponse { index, base_offset: 81_234, ..Default::default() },
        |name, topic_id, partition_responses| TopicProduceResponse {
            name,
            topic_id,
            partition_responses,
            ..Default::default()
        },
    );
    ProduceResponse { responses, ..Default::default() }
}

pub fn fetch(partitions: usize) -> FetchRequest {
    let topics = topics(
        partitions,
        |partition| FetchPartition { partition, fetch_offset: 81_234, ..Default::default() },
        |topic, topic_id, partitions| FetchTopic {
            topic,
            topic_id,
            partitions,
            ..Default::default()
        },
    );
    FetchRequest { max_wait_ms: 500, topics, ..Default::default() }
}

pub fn fetch_response(partitions: usize, length: usize) -> FetchResponse {
    let responses = topics(
        partitions,
        |partition_index| PartitionData {
            partition_index,
            high_watermark: 81_234,
            records: records(length),
            ..Default::default()
        },
        |topic, topic_id, partitions| FetchableTopicResponse {
            topic,
            topic_id,
            partitions,
            ..Default::default()
        },
    );
    FetchResponse { responses, ..Default::default() }
}

pub fn metadata_response(partitions: usize) -> MetadataResponse {
    let broker = |node_id| MetadataResponseBroker {
        node_id,
        host: format!("kafka-{node_id}.prod.example.internal").into(),
        port: 9092,
        ..Default::default()
    };
    let topics = topics(
        partitions,
        |partition_index| MetadataResponsePartition {
            partition_index,
            leader_id: 1,
            replica_nodes: vec![1, 2, 3],
            isr_nodes: vec![1, 3],
            ..Default::default()
        },
        |name, topic_id, partitions| MetadataResponseTopic {
            name: Some(name),
            topic_id,
            partitions,
            ..Default::default()
        },
    );
    MetadataResponse { brokers: (1..=3).map(broker).collect(), topics, ..Default::default() }
}

pub fn offset_commit(partitions: usize) -> OffsetCommitRequest {
    let topics = topics(
        partitions,
        |partition_index| OffsetCommitRequestPartition {
            partition_index,
            committed_offset: 81_234,
            ..Default::default()
        },
        |name, _, partitions| OffsetCommitRequestTopic { name, partitions, ..Default::default() },
    );
    OffsetCommitRequest {
        group_id: "billing".into(),
        member_id: MEMBER_ID.into(),
        topics,
        ..Default::default()
    }
}

pub fn end_quorum_epoch(partitions: usize) -> EndQuorumEpochRequest {
    let candidate = |candidate_id| ReplicaInfo { candidate_id, ..Default::default() };
    let topics = topics(
        partitions,
        |partition_index| RequestPartitionData {
            partition_index,
            leader_epoch: 17,
            preferred_candidates: vec![candidate(2), candidate(3)],
            ..Default::default()
        },
        |topic_name, _, partitions| RequestTopicData {
            topic_name,
            partitions,
            ..Default::default()
        },
    );
    EndQuorumEpochRequest { topics, ..Default::default() }
}

pub fn list_offsets(partitions: usize) -> ListOffsetsRequest {
    let topics = topics(
        partitions,
        |partition_index| ListOffsetsPartition {
            partition_index,
            timestamp: -1,
            ..Default::default()
        },
        |name, _, partitions| ListOffsetsTopic { name, partitions, ..Default::default() },
    );
    ListOffsetsRequest { replica_id: -1, topics, ..Default::default() }
}

pub fn list_offsets_response(partitions: usize) -> ListOffsetsResponse {
    let topics = topics(
        partitions,
        |partition_index| ListOffsetsPartitionResponse {
            partition_index,
            offset: 81_234,
            ..Default::default()
        },
        |name, _, partitions| ListOffsetsTopicResponse { name, partitions, ..Default::default() },
    );
    ListOffsetsResponse { topics, ..Default::default() }
}

/// The response to a group's leader, which lists every member.
pub fn join_group_response(members: usize) -> JoinGroupResponse {
    let member = |_| JoinGroupResponseMember {
        member_id: MEMBER_ID.into(),
        metadata: vec![7; 180].into(),
        ..Default::default()
    };
    JoinGroupResponse {
        protocol_name: Some("range".into()),
        leader: MEMBER_ID.into(),
        member_id: MEMBER_ID.into(),
        members: (0..members).map(member).collect(),
        ..Default::default()
    }
}

pub fn describe_configs_response(resources: usize) -> DescribeConfigsResponse {
    let config = |name: &str| DescribeConfigsResourceResult {
        name: name.into(),
        value: Some("604800000".into()),
        ..Default::default()
    };
    let names = ["retention.ms", "segment.bytes", "message.timestamp.before.max.ms"];
    let result = |number| DescribeConfigsResult {
        resource_type: 2,
        resource_name: format!("billing.{number}").into(),
        configs: names.into_iter().cycle().take(30).map(config).collect(),
        ..Default::default()
    };
    DescribeConfigsResponse { results: (0..resources).map(result).collect(), ..Default::default() }
}
