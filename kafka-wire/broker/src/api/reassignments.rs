//! AlterPartitionReassignments and ListPartitionReassignments. All replicas of a partition share
//! one log, so reassignments complete immediately.

use kafka_wire::ErrorCode;
use kafka_wire::messages::alter_partition_reassignments::*;
use kafka_wire::messages::list_partition_reassignments::*;
use kafka_wire::server::{Context, Refused};

use super::error_of;
use crate::access::authorizer::{Operation, Target};
use crate::metadata::draft::Draft;
use crate::metadata::state::State;

changes!(AlterPartitionReassignmentsRequest => alter);
reads!(ListPartitionReassignmentsRequest => list);

fn alter(
    state: &mut Draft<'_>,
    request: AlterPartitionReassignmentsRequest,
    context: &Context,
) -> Result<AlterPartitionReassignmentsResponse, Refused> {
    state.permissions.check(context, Operation::Alter, Target::Cluster)?;
    let may_resize = request.allow_replication_factor_change;
    let responses = request.topics.iter().map(|topic| {
        let partitions = topic.partitions.iter().map(|partition| {
            let Refused { code: error_code, message: error_message } =
                error_of(reassign(state, &topic.name, partition, may_resize));
            ReassignablePartitionResponse {
                partition_index: partition.partition_index,
                error_code,
                error_message,
                ..Default::default()
            }
        });
        ReassignableTopicResponse {
            name: topic.name.clone(),
            partitions: partitions.collect(),
            ..Default::default()
        }
    });
    Ok(AlterPartitionReassignmentsResponse {
        allow_replication_factor_change: may_resize,
        error_message: None,
        responses: responses.collect(),
        ..Default::default()
    })
}

fn reassign(
    state: &mut Draft<'_>,
    topic: &str,
    requested: &ReassignablePartition,
    may_resize: bool,
) -> Result<(), Refused> {
    let partition = state.topics.partition(topic, requested.partition_index)?;
    let replicas = requested.replicas.as_ref().ok_or(ErrorCode::NO_REASSIGNMENT_IN_PROGRESS)?;
    state.nodes.check_replicas(replicas)?;
    if !may_resize && replicas.len() != partition.replicas.len() {
        let text = "the request does not allow the replication factor to change";
        return Err(Refused::new(ErrorCode::INVALID_REPLICATION_FACTOR, text));
    }

    let record = match replicas.contains(&partition.leader) {
        true => partition.record(),
        false => partition.led_by(state.nodes.leader_among(replicas)),
    };
    state.reassign(record, replicas.clone());
    Ok(())
}

fn list(
    state: &State,
    _: ListPartitionReassignmentsRequest,
    context: &Context,
) -> Result<ListPartitionReassignmentsResponse, Refused> {
    state.permissions.check(context, Operation::Describe, Target::Cluster)?;
    Ok(ListPartitionReassignmentsResponse { error_message: None, ..Default::default() })
}
