//! DeleteTopics.

use kafka_wire::messages::delete_topics::*;
use kafka_wire::server::{Context, Refused};
use kafka_wire::{ErrorCode, KafkaString};
use uuid::Uuid;

use super::{error_of, explained, invalid_request, not_stored, twice};
use crate::authorizer::{Operation, Target};
use crate::broker::Broker;
use crate::distinct::{distinct, repeated};
use crate::draft::Draft;

answers!(DeleteTopicsRequest => delete_all);

async fn delete_all(
    broker: &Broker,
    request: DeleteTopicsRequest,
    context: &Context,
) -> Result<DeleteTopicsResponse, Refused> {
    let response = broker.0.metadata.change(|draft| answer(draft, request, context)).await;
    broker.0.housekeeping.delete_logs();
    response.map_err(not_stored)?
}

fn answer(
    state: &mut Draft<'_>,
    request: DeleteTopicsRequest,
    context: &Context,
) -> Result<DeleteTopicsResponse, Refused> {
    if !state.configs.is_on("delete.topic.enable") {
        return Err(explained(ErrorCode::TOPIC_DELETION_DISABLED));
    }
    let request = request.batched();
    let repeated = repeated(request.topics.iter().map(|topic| (&topic.name, topic.topic_id)));
    let responses = distinct(&request.topics, |topic| (&topic.name, topic.topic_id)).map(|asked| {
        let deleted = match repeated.contains(&(&asked.name, asked.topic_id)) {
            true => Err(twice()),
            false => delete(state, context, asked),
        };
        let (name, topic_id) =
            deleted.clone().unwrap_or_else(|_| (asked.name.clone(), asked.topic_id));
        let Refused { code: error_code, message: error_message } = error_of(deleted);
        DeletableTopicResult { name, topic_id, error_code, error_message, ..Default::default() }
    });
    Ok(DeleteTopicsResponse { responses: responses.collect(), ..Default::default() })
}

fn delete(
    state: &mut Draft<'_>,
    context: &Context,
    asked: &DeleteTopicState,
) -> Result<(Option<KafkaString>, Uuid), Refused> {
    if asked.name.is_some() != asked.topic_id.is_nil() {
        return Err(invalid_request("give either the topic's name or its id"));
    }
    let name = asked.name.clone().unwrap_or_default();
    let name = state.topics.name(&name, asked.topic_id)?.clone();
    state.rights.check(context, Operation::Delete, Target::Topic(&name))?;
    let id = state.delete_topic(&name)?;
    Ok((Some(name), id))
}
