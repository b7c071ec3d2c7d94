//! DeleteTopics.

use std::collections::HashSet;

use kafka_wire::messages::delete_topics::*;
use kafka_wire::server::{Context, Refused};
use kafka_wire::{ApiVersion, ErrorCode, KafkaString};

use super::{duplicate_error, error_of, invalid_request, metadata_write_error};
use crate::access::authorizer::{Operation, Target};
use crate::broker::Broker;
use crate::metadata::draft::Draft;
use crate::metadata::state::State;
use crate::runtime::distinct::{distinct, repeated};

/// The first DeleteTopics version that supports the `TOPIC_DELETION_DISABLED` error code.
const DISABLED: ApiVersion = 3;

handles!(DeleteTopicsRequest => delete_all);

async fn delete_all(
    broker: &Broker,
    request: DeleteTopicsRequest,
    context: &Context,
) -> Result<DeleteTopicsResponse, Refused> {
    let response =
        broker.0.metadata.change_for(context, |draft| respond(draft, request, context)).await;
    broker.0.housekeeping.delete_logs();
    response.map_err(metadata_write_error)?
}

fn respond(
    state: &mut Draft<'_>,
    request: DeleteTopicsRequest,
    context: &Context,
) -> Result<DeleteTopicsResponse, Refused> {
    if !state.configs.is_on("delete.topic.enable") {
        let code = match context.version() {
            ..DISABLED => ErrorCode::INVALID_REQUEST,
            _ => ErrorCode::TOPIC_DELETION_DISABLED,
        };
        return Err(Refused::new(
            code,
            "topic deletion is disabled because delete.topic.enable is false",
        ));
    }

    let request = request.batched();
    let named_twice = repeated(request.topics.iter().map(|topic| (&topic.name, topic.topic_id)));
    let results = distinct(&request.topics, |topic| (&topic.name, topic.topic_id)).map(|topic| {
        let mut result = DeletableTopicResult {
            name: topic.name.clone(),
            topic_id: topic.topic_id,
            ..Default::default()
        };
        let found = match named_twice.contains(&(&topic.name, topic.topic_id)) {
            true => Err(duplicate_error()),
            false => find(state, context, &mut result),
        };
        (result, found)
    });
    let results: Vec<_> = results.collect();

    // A topic requested both by name and by id gets a single error and is not deleted.
    let found = results.iter().filter(|(_, found)| found.is_ok());
    let found_twice = repeated(found.map(|(result, _)| result.topic_id));
    let mut seen_ids = HashSet::new();
    let mut responses = Vec::new();
    for (result, found) in results {
        let deleted = match found {
            Ok(_) if !seen_ids.insert(result.topic_id) => continue,
            Ok(_) if found_twice.contains(&result.topic_id) => Err(duplicate_error()),
            found => found.and_then(|name| Ok(state.delete_topic(&name)?)),
        };
        let Refused { code: error_code, message: error_message } = error_of(deleted);
        responses.push(DeletableTopicResult { error_code, error_message, ..result });
    }
    Ok(DeleteTopicsResponse { responses, ..Default::default() })
}

/// Resolves a topic and checks that the client may delete it. On entry, `result` contains either
/// the topic name or the topic id. The missing field is filled in if the client is authorized to
/// see it.
fn find(
    state: &State,
    context: &Context,
    result: &mut DeletableTopicResult,
) -> Result<KafkaString, Refused> {
    let is_by_name = result.topic_id.is_nil();
    if result.name.is_some() != is_by_name {
        return Err(invalid_request("specify exactly one of the topic name and the topic id"));
    }
    let name = result.name.clone().unwrap_or_default();
    let name = state.topics.name(&name, result.topic_id)?.clone();

    // Delete permission on the cluster implies Describe and Delete on every topic.
    let authorize =
        |operation| match state.permissions.allows(context, Operation::Delete, Target::Cluster) {
            true => Ok(()),
            false => state.permissions.check(context, operation, Target::Topic(&name)),
        };
    match authorize(Operation::Describe) {
        Ok(()) => result.name = Some(name.clone()),
        Err(code) if is_by_name => return Err(code.into()),
        Err(_) => {}
    }
    let id = state.topics.get(&name)?.id;
    authorize(Operation::Delete)?;

    result.name = Some(name.clone());
    result.topic_id = id;
    Ok(name)
}
