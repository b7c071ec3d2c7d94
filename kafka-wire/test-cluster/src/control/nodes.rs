//! Handlers for `/nodes`, `/clock`, `/reset` and the coordinator routes.

use std::time::Duration;

use kafka_broker::__testing::TRANSACTIONS_TOPIC;
use kafka_coordinator::transactions::OFFSETS_TOPIC;
use serde_json::json;

use super::input::{Input, number, time};
use super::reply::{Answer, Problem, Reply};
use super::state::State;
use crate::sync::lock;

/// How long a crashed node stays in the metadata by default. Matches Kafka's default
/// `broker.session.timeout.ms`.
const LISTED: Duration = Duration::from_secs(9);

pub(super) fn list(state: &State, _: &str, _: &Input) -> Answer {
    let nodes = addresses(state).into_iter().map(|(id, address)| {
        json!({ "id": id, "address": address, "running": state.cluster.is_running(id) })
    });
    Ok(Reply::Json(nodes.collect()))
}

/// The id and advertised address of each node.
pub(super) fn addresses(state: &State) -> Vec<(i32, String)> {
    let servers = state.cluster.bootstrap_servers();
    state.cluster.cluster_state().nodes.clone().zip(servers.split(',').map(Into::into)).collect()
}

pub(super) fn stop(state: &State, node: &str, _: &Input) -> Answer {
    state.cluster.stop_node(state.node(node)?);
    Ok(Reply::done())
}

pub(super) fn crash(state: &State, node: &str, input: &Input) -> Answer {
    let listed_for = input.optional("listed_ms", time)?.unwrap_or(LISTED);
    state.cluster.crash_node(state.node(node)?, listed_for);
    Ok(Reply::done())
}

pub(super) fn start(state: &State, node: &str, _: &Input) -> Answer {
    state.cluster.try_start_node(state.node(node)?).map_err(Problem::bad)?;
    Ok(Reply::done())
}

pub(super) fn advance(state: &State, _: &str, input: &Input) -> Answer {
    state.cluster.advance(input.required("advance_ms", time)?);
    Ok(Reply::done())
}

pub(super) fn reset(state: &State, _: &str, _: &Input) -> Answer {
    lock(&state.faults).clear();
    state.cluster.reset().map_err(Problem::bad)?;
    Ok(Reply::done())
}

pub(super) fn group_coordinator(state: &State, group: &str, input: &Input) -> Answer {
    coordinator(state, OFFSETS_TOPIC, group, input)
}

pub(super) fn transaction_coordinator(state: &State, id: &str, input: &Input) -> Answer {
    coordinator(state, TRANSACTIONS_TOPIC, id, input)
}

/// Returns the node that coordinates `id`. If the request specifies a node, moves the coordinator
/// there first.
fn coordinator(state: &State, topic: &str, id: &str, input: &Input) -> Answer {
    let index =
        state.cluster.call(state.controls().partition_of(topic, id)).map_err(Problem::bad)?;
    if let Some(node) = input.optional::<i32>("node", number)? {
        let node = state.node(&node.to_string())?;
        state.cluster.elect(topic, index, node, None).map_err(Problem::bad)?;
    }

    let node = state.controls().leader(topic, index).map_err(Problem::bad)?;
    Ok(Reply::Json(json!({ "node": node })))
}
