//! Builds the partition entries of a Produce response.

use kafka_wire::messages::produce::*;
use kafka_wire::server::Context;
use kafka_wire::{ApiVersion, ErrorCode};

use crate::api::{for_version, with_default_message};
use crate::error::Error;
use crate::log::Appended;
use crate::metadata::state::State;

/// The first Produce version that supports `KAFKA_STORAGE_ERROR`.
const STORAGE_ERROR: ApiVersion = 4;
/// The first version whose responses can carry leader hints (KIP-951).
const NEW_LEADER: ApiVersion = 10;

/// The minimum number of bytes that each per-record error counts against a request's memory budget.
/// This covers the error's message and its encoded form.
const RECORD_ERROR_BYTES: usize = 256;

/// Where a partition is in the arrays of the request and of the response.
#[derive(Clone, Copy)]
pub(super) struct Position {
    pub(super) topic: usize,
    pub(super) partition: usize,
}

pub(super) fn partition_response_at(
    response: &mut ProduceResponse,
    Position { topic, partition }: Position,
) -> Option<&mut PartitionProduceResponse> {
    response.responses.get_mut(topic)?.partition_responses.get_mut(partition)
}

/// Records the result of a partition's write.
pub(super) fn report(
    response: &mut ProduceResponse,
    position: Position,
    result: Result<Appended, Error>,
    has_append_time: bool,
    version: ApiVersion,
) {
    let Some(partition_response) = partition_response_at(response, position) else { return };
    match result {
        Ok(appended) => {
            partition_response.base_offset = appended.offset;
            partition_response.log_start_offset = appended.log_start;
            // For a duplicate, Kafka returns the original timestamp regardless of the timestamp
            // type.
            let has_time = has_append_time || appended.is_duplicate;
            partition_response.log_append_time_ms =
                if has_time { appended.max_timestamp } else { -1 };
        }
        Err(error) => {
            *partition_response = error_response(
                partition_response.index,
                for_version(error.code(), version >= STORAGE_ERROR),
            )
        }
    }
}

/// Drops the per-record errors that do not fit in the `capacity` memory budget.
pub(super) fn limit_record_errors(
    mut partition_response: PartitionProduceResponse,
    capacity: &mut usize,
) -> PartitionProduceResponse {
    partition_response.record_errors.retain(|error| {
        let text = error.batch_index_error_message.as_deref().map_or(0, str::len);
        capacity
            .checked_sub(RECORD_ERROR_BYTES.max(2 * text))
            .map(|left| *capacity = left)
            .is_some()
    });
    partition_response.record_errors.shrink_to_fit();
    partition_response
}

pub(super) fn error_response(index: i32, error_code: ErrorCode) -> PartitionProduceResponse {
    let error_message = with_default_message(error_code).message;
    PartitionProduceResponse {
        index,
        error_code,
        error_message,
        base_offset: -1,
        ..Default::default()
    }
}

/// Builds the response for a partition that was rejected before its records were validated. If
/// another node is the partition's leader, the response includes a leader hint.
pub(super) fn failed(
    state: &State,
    context: &Context,
    error_code: ErrorCode,
    topic: &TopicProduceData,
    index: i32,
    response: &mut ProduceResponse,
) -> PartitionProduceResponse {
    let mut partition_response = error_response(index, error_code);
    let name = state.topics.name(&topic.name, topic.topic_id);
    if error_code == ErrorCode::NOT_LEADER_OR_FOLLOWER
        && context.version() >= NEW_LEADER
        && let Ok(partition) = name.and_then(|name| state.topics.partition(name, index))
        && let Some(leader) = state.nodes.get(partition.leader)
    {
        partition_response.current_leader.leader_id = leader.id;
        partition_response.current_leader.leader_epoch = partition.epoch;
        if response.node_endpoints.iter().all(|known| known.node_id != leader.id) {
            let endpoint = leader.endpoint(context);
            let host = endpoint.host.clone();
            let port = endpoint.port.into();
            response.node_endpoints.push(NodeEndpoint {
                node_id: leader.id,
                host,
                port,
                rack: leader.rack.clone(),
                ..Default::default()
            });
        }
    }
    partition_response
}
