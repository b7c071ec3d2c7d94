//! Handlers for the `/requests` and `/transcript` routes.

use hyper::StatusCode;
use kafka_wire::explain::Secrets;
use kafka_wire::inspect::{Role, Tree};
use kafka_wire::{DecodeOptions, json};
use serde_json::{Value, json};

use super::input::{Input, api};
use super::reply::{Answer, Problem, Reply};
use super::state::State;
use crate::frames::Pair;
use crate::transcript::{ENTRIES, Entry, Event, Exchange, Subject, api_name};

pub(super) fn transcript(state: &State, _: &str, _: &Input) -> Answer {
    Ok(Reply::Text(state.cluster.transcript()))
}

pub(super) fn list(state: &State, _: &str, input: &Input) -> Answer {
    let api = input.optional("api", api)?;
    let only_failed = input.is_on("failed")?;
    let is_wanted = |exchange: &Exchange| {
        api.is_none_or(|api| api == exchange.api) && (!only_failed || exchange.has_failed())
    };
    let entries =
        state.cluster.events().last(ENTRIES, |entry| entry.exchange().is_some_and(is_wanted));
    Ok(Reply::Json(entries.iter().filter_map(shown).collect()))
}

/// Returns the request and response in Kafka's JSON format, with null for a frame that was not
/// retained.
pub(super) fn show(state: &State, id: &str, _: &Input) -> Answer {
    let pair = find(state, id)?;
    let [request, response] = trees(&pair).map(|tree| {
        let tree = tree?;
        let body = tree.nodes().iter().find(|node| matches!(node.role(), Role::Body(_)))?;
        let bytes = tree.bytes().get(body.offset()..body.offset() + body.size())?;

        let options = DecodeOptions::new();
        let tree = Tree::body(tree.schema(), bytes, pair.version, &options);
        let mut message = json::decode(tree.schema(), bytes, pair.version, &options).ok()?.value;
        Secrets::in_tree(&tree, None, None).hide_json(&tree, &mut message);
        Some(message)
    });
    Ok(Reply::Json(json!({ "request": request, "response": response })))
}

pub(super) fn find(state: &State, id: &str) -> Result<Pair, Problem> {
    let pair = id.parse().ok().and_then(|id| state.cluster.frames()?.get(id));
    let text = "the frames of this request are not kept";
    pair.ok_or_else(|| Problem::new(StatusCode::NOT_FOUND, text))
}

/// Decodes the request and response frames into field trees. Secrets are not redacted.
pub(super) fn trees(pair: &Pair) -> [Option<Tree<'_>>; 2] {
    let Pair { api, version, request, response, .. } = pair;
    let options = DecodeOptions::new();
    [
        (!request.is_empty()).then(|| Tree::request_frame(api.schema, request, &options)),
        (!response.is_empty())
            .then(|| Tree::response_frame(api.response, response, *version, &options)),
    ]
}

fn shown(entry: &Entry) -> Option<Value> {
    let Event::Request(connection, exchange) = &entry.event else { return None };
    let names = |kind: Subject| -> Value {
        exchange
            .subjects
            .iter()
            .filter(|subject| subject.0 == kind)
            .map(|subject| subject.1.as_str())
            .collect()
    };
    let errors = exchange.errors.iter().flatten();
    let errors = errors.map(|code| code.name().map_or_else(|| code.0.to_string(), Into::into));

    Some(json!({
        "id": entry.number,
        "time_ms": u64::try_from(entry.time.as_millis()).ok(),
        "node": connection.node,
        "client_id": connection.client_id.as_str(),
        "client_address": connection.peer.to_string(),
        "api": api_name(exchange.api),
        "version": exchange.version,
        "topics": names(Subject::Topic),
        "groups": names(Subject::Group),
        "transactional_ids": names(Subject::TransactionalId),
        "answered": exchange.errors.is_some(),
        "errors": errors.collect::<Value>(),
        "faults": exchange.faults.iter().map(|name| &**name).collect::<Value>(),
    }))
}
