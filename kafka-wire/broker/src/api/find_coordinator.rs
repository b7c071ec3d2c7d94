//! FindCoordinator.

use kafka_coordinator::transactions::OFFSETS_TOPIC;
use kafka_wire::messages::find_coordinator::*;
use kafka_wire::server::{Context, Refused};
use kafka_wire::{ApiKey, ApiVersion, ErrorCode, KafkaString};

use super::delegation::check_form;
use super::{invalid_request, with_default_message};
use crate::access::authorizer::{Operation, Target};
use crate::broker::Broker;
use crate::metadata::state::State;
use crate::metadata::topics::TRANSACTIONS_TOPIC;
use crate::runtime::distinct::distinct;

/// The coordinator key type of a group id.
const GROUP: i8 = 0;
/// The coordinator key type of a transactional id.
const TRANSACTION: i8 = 1;

/// The first FindCoordinator version that can look up several keys in one request.
const SEVERAL_KEYS: ApiVersion = 4;

handles!(FindCoordinatorRequest => respond);

async fn respond(
    broker: &Broker,
    mut request: FindCoordinatorRequest,
    context: &Context,
) -> Result<FindCoordinatorResponse, Refused> {
    // A custom FindCoordinator handler may have moved an older client's key into the list.
    if context.header().request_api_key == ApiKey::FIND_COORDINATOR
        && context.version() < SEVERAL_KEYS
        && request.key.is_empty()
    {
        request.key = request.coordinator_keys.first().cloned().unwrap_or_default();
    }

    let key = ("key", !request.key.is_empty());
    let keys = ("coordinator_keys", request.coordinator_keys.iter().any(|key| !key.is_empty()));
    check_form(context, key, keys, SEVERAL_KEYS)?;

    let request = request.batched(context.version());
    let is_allowed =
        |key: &KafkaString| admit(&broker.state(), context, key, request.key_type).is_ok();
    if request.coordinator_keys.iter().any(is_allowed) {
        // If the topic cannot be created, the error is reported per key below.
        let _ = match request.key_type {
            GROUP => broker.0.groups.ensure_topic().await,
            _ => broker.0.transactions.ensure_topic().await,
        };
    }

    let state = &broker.state();
    let coordinators = distinct(&request.coordinator_keys, |key| key).map(|key| {
        let found = find(state, context, key, request.key_type).unwrap_or_else(|refused| {
            let Refused { code: error_code, message: error_message } =
                with_default_message(refused);
            Coordinator { node_id: -1, port: -1, error_code, error_message, ..Default::default() }
        });
        Coordinator { key: key.clone(), ..found }
    });
    let response =
        FindCoordinatorResponse { coordinators: coordinators.collect(), ..Default::default() };

    let mut response = response.for_version(context.version());
    if context.version() < SEVERAL_KEYS && !response.error_code.is_error() {
        // Kafka sends this message on success.
        response.error_message = Some("NONE".into());
    }
    Ok(response)
}

/// Checks that the client may look up the coordinator for `key`. Returns the internal topic that
/// stores the state for this key type.
fn admit(
    state: &State,
    context: &Context,
    key: &str,
    key_type: i8,
) -> Result<&'static str, Refused> {
    let (topic, target) = match key_type {
        GROUP => (OFFSETS_TOPIC, Target::Group(key)),
        TRANSACTION => (TRANSACTIONS_TOPIC, Target::Transaction(key)),
        _ => {
            return Err(invalid_request(
                "unsupported coordinator key type; expected group or transaction",
            ));
        }
    };
    state.permissions.check(context, Operation::Describe, target)?;
    Ok(topic)
}

fn find(
    state: &State,
    context: &Context,
    key: &KafkaString,
    key_type: i8,
) -> Result<Coordinator, Refused> {
    let topic = admit(state, context, key, key_type)?;
    let node = state.nodes.get(state.topics.coordinator(topic, key)?);
    let node = node.ok_or(ErrorCode::COORDINATOR_NOT_AVAILABLE)?;
    Ok(Coordinator {
        node_id: node.id,
        host: node.endpoint(context).host.clone(),
        port: node.endpoint(context).port.into(),
        ..Default::default()
    })
}
