//! FindCoordinator.

use kafka_coordinator::transactions::OFFSETS_TOPIC;
use kafka_wire::messages::find_coordinator::*;
use kafka_wire::server::{Context, Refused};
use kafka_wire::{ErrorCode, KafkaString};

use super::{explained, invalid_request};
use crate::acls::{Operation, Target};
use crate::broker::State;
use crate::distinct::distinct;
use crate::topics::TRANSACTIONS_TOPIC;

answers!(FindCoordinatorRequest => answer);

fn answer(
    state: &mut State,
    request: FindCoordinatorRequest,
    context: &Context,
) -> Result<FindCoordinatorResponse, Refused> {
    let request = request.batched(context.version());
    let coordinators = distinct(&request.coordinator_keys, |key| key).map(|key| {
        let found = find(state, context, key, request.key_type).unwrap_or_else(|refused| {
            let Refused { code: error_code, message: error_message } = explained(refused);
            Coordinator { node_id: -1, port: -1, error_code, error_message, ..Default::default() }
        });
        Coordinator { key: key.clone(), ..found }
    });
    let response =
        FindCoordinatorResponse { coordinators: coordinators.collect(), ..Default::default() };
    Ok(response.for_version(context.version()))
}

fn find(
    state: &mut State,
    context: &Context,
    key: &KafkaString,
    key_type: i8,
) -> Result<Coordinator, Refused> {
    let (topic, target) = match key_type {
        0 => (OFFSETS_TOPIC, Target::Group(key)),
        1 => (TRANSACTIONS_TOPIC, Target::Transaction(key)),
        _ => return Err(invalid_request("this cluster coordinates only groups and transactions")),
    };
    state.acls.check(context, Operation::Describe, target)?;
    state.need_topic(topic);
    let node = state.nodes.get(state.topics.coordinator(topic, key)?);
    let node = node.ok_or(ErrorCode::COORDINATOR_NOT_AVAILABLE)?;
    Ok(Coordinator {
        node_id: node.id,
        host: node.host.clone(),
        port: node.port.into(),
        ..Default::default()
    })
}
