//! CreatePartitions.

use kafka_wire::ErrorCode;
use kafka_wire::messages::create_partitions::*;
use kafka_wire::server::{Context, Refused};

use super::{duplicate_error, error_of};
use crate::access::authorizer::{Operation, Target};
use crate::metadata::draft::Draft;
use crate::metadata::draft::ReplicaPlacement;
use crate::metadata::topics::is_internal;
use crate::runtime::distinct::{distinct, repeated};

changes!(CreatePartitionsRequest => respond);

fn respond(
    state: &mut Draft<'_>,
    request: CreatePartitionsRequest,
    context: &Context,
) -> Result<CreatePartitionsResponse, Refused> {
    let repeated = repeated(request.topics.iter().map(|topic| &topic.name));
    let results = distinct(&request.topics, |topic| &topic.name).map(|topic| {
        let Refused { code: error_code, message: error_message } =
            match repeated.contains(&topic.name) {
                true => duplicate_error(),
                false => error_of(grow(state, context, topic, request.validate_only)),
            };
        CreatePartitionsTopicResult {
            name: topic.name.clone(),
            error_code,
            error_message,
            ..Default::default()
        }
    });
    Ok(CreatePartitionsResponse { results: results.collect(), ..Default::default() })
}

fn grow(
    state: &mut Draft<'_>,
    context: &Context,
    requested: &CreatePartitionsTopic,
    validate_only: bool,
) -> Result<(), Refused> {
    state.permissions.check(context, Operation::Alter, Target::Topic(&requested.name))?;
    let current_count = state.topics.get(&requested.name)?.partitions.len();
    let replicas = state.topics.partition(&requested.name, 0)?.replicas.len();
    let partitions = usize::try_from(requested.count).unwrap_or(0).saturating_sub(current_count);
    if is_internal(&requested.name) {
        return Err(Refused::new(
            ErrorCode::INVALID_TOPIC_EXCEPTION,
            "cannot add partitions to an internal topic",
        ));
    } else if partitions == 0 {
        let text =
            format!("the topic has {current_count} partitions; the new count must be higher");
        return Err(Refused::new(ErrorCode::INVALID_PARTITIONS, text));
    }
    let layout = match &requested.assignments {
        None => ReplicaPlacement::Count { partitions, replicas },
        Some(assignments) => ReplicaPlacement::Assigned(
            assignments.iter().map(|assignment| assignment.broker_ids.clone()).collect(),
        ),
    };
    if layout.size() != (partitions, replicas) {
        let text = format!(
            "expected assignments for {partitions} new partitions, with {replicas} replicas each"
        );
        return Err(Refused::new(ErrorCode::INVALID_REPLICA_ASSIGNMENT, text));
    }
    state.check_layout(&requested.name, &layout)?;
    if !validate_only {
        state.grow_topic(&requested.name, layout);
    }
    Ok(())
}
