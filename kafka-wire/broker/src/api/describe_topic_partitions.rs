//! DescribeTopicPartitions: metadata in pages (KIP-966).

use std::collections::BTreeSet;

use kafka_wire::messages::describe_topic_partitions::*;
use kafka_wire::server::{Context, Refused};
use kafka_wire::{ErrorCode, KafkaString};

use super::invalid_request;
use crate::access::authorizer::{Operation, Target};
use crate::metadata::state::State;
use crate::metadata::topics::{Topic, check_name, is_internal};

/// The maximum number of partitions in one response, like Kafka's
/// `max.request.partition.size.limit`.
const PAGE: usize = 2000;

reads!(DescribeTopicPartitionsRequest => respond);

fn respond(
    state: &State,
    request: DescribeTopicPartitionsRequest,
    context: &Context,
) -> Result<DescribeTopicPartitionsResponse, Refused> {
    let mut names: BTreeSet<&KafkaString> =
        request.topics.iter().map(|topic| &topic.name).collect();
    let cursor = request.cursor.clone().unwrap_or_default();
    let is_elsewhere =
        request.cursor.is_some() && !names.is_empty() && !names.contains(&cursor.topic_name);
    if is_elsewhere || cursor.partition_index < 0 {
        return Err(invalid_request(
            "the cursor's topic is not in the request, or its partition index is negative",
        ));
    }
    if names.is_empty() {
        let may_see = |name: &str| {
            state.permissions.allows(context, Operation::Describe, Target::Topic(name))
        };
        names.extend(state.topics.by_name.keys().filter(|name| may_see(name)));
    }
    let mut remaining =
        usize::try_from(request.response_partition_limit).unwrap_or(0).clamp(1, PAGE);
    let mut response = DescribeTopicPartitionsResponse::default();
    for name in names.into_iter().filter(|name| **name >= cursor.topic_name) {
        let mut first = if *name == cursor.topic_name { cursor.partition_index } else { 0 };
        if remaining > 0 {
            let allowed =
                state.permissions.check(context, Operation::Describe, Target::Topic(name));
            let topic = allowed.and_then(|()| {
                check_name(name).map_err(|refused| refused.code)?;
                state.topics.get(name)
            });
            let partitions = topic.map_or_default(|topic| page(state, topic, first, remaining));
            remaining -= partitions.len();
            first = partitions.last().map_or(first, |last| last.partition_index + 1);
            response.topics.push(DescribeTopicPartitionsResponseTopic {
                error_code: ErrorCode::of(&topic),
                name: Some(name.clone()),
                topic_id: topic.map_or_default(|topic| topic.id),
                is_internal: is_internal(name),
                partitions,
                topic_authorized_operations: state.permissions.operations(
                    context,
                    Target::Topic(name),
                    allowed.is_ok(),
                ),
                ..Default::default()
            });
            if remaining > 0 || state.topics.partition(name, first).is_err() {
                continue;
            }
        }
        let next = ResponseCursor {
            topic_name: name.clone(),
            partition_index: first,
            ..Default::default()
        };
        response.next_cursor = Some(next);
        break;
    }
    Ok(response)
}

fn page(
    state: &State,
    topic: &Topic,
    first: i32,
    remaining: usize,
) -> Vec<DescribeTopicPartitionsResponsePartition> {
    let partitions =
        (0..).zip(&topic.partitions).skip_while(|(index, _)| *index < first).take(remaining);
    let partitions = partitions.map(|(partition_index, partition)| {
        let (isr_nodes, offline_replicas) = state.nodes.in_sync(&partition.replicas);
        DescribeTopicPartitionsResponsePartition {
            partition_index,
            leader_id: partition.leader,
            leader_epoch: partition.epoch,
            replica_nodes: partition.replicas.clone(),
            isr_nodes,
            eligible_leader_replicas: Some(Vec::new()),
            last_known_elr: Some(Vec::new()),
            offline_replicas,
            ..Default::default()
        }
    });
    partitions.collect()
}
