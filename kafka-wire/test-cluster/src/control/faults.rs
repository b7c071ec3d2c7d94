//! Handlers for the `/faults` routes.

use serde_json::{Value, json};

use super::input::{Input, api, error, number, text, time};
use super::reply::{Answer, Problem, Reply};
use super::state::State;
use crate::faults::{AnyRequest, Fault, FaultBuilder};
use crate::sync::lock;

pub(super) const KEYS: &[&str] = &[
    "api",
    "node",
    "topic",
    "partition",
    "group",
    "transactional_id",
    "times",
    "always",
    "after_effect",
    "error",
    "close",
    "silence",
    "delay_ms",
    "throttle_ms",
];
/// The maximum number of faults set through the control server. A fault counts toward this limit
/// until it is deleted.
const MOST_FAULTS: usize = 10_000;

pub(super) fn set(state: &State, _: &str, input: &Input) -> Answer {
    let mut faults = lock(&state.faults);
    if faults.len() >= MOST_FAULTS {
        return Err(Problem::bad(format!("there are {MOST_FAULTS} faults; delete some, or reset")));
    }

    let builder = choose(state, input)?;
    let actions = (
        input.optional("error", error)?,
        input.is_on("close")?,
        input.is_on("silence")?,
        input.optional("delay_ms", time)?,
        input.optional("throttle_ms", time)?,
    );
    let fault = match actions {
        (Some(code), false, false, None, None) => builder.error(code),
        (None, true, false, None, None) => builder.close(),
        (None, false, true, None, None) => builder.silence(),
        (None, false, false, Some(time), None) => builder.delay(time),
        (None, false, false, None, Some(time)) => builder.throttle(time),
        _ => {
            return Err(Problem::bad(
                "give one of error, close, silence, delay_ms and throttle_ms",
            ));
        }
    };

    let shown = shown(&fault);
    faults.insert(fault.id(), fault);
    Ok(Reply::Json(shown))
}

fn choose(state: &State, input: &Input) -> Result<FaultBuilder<AnyRequest>, Problem> {
    let mut builder = state.cluster.fault_any().api(input.optional("api", api)?);
    if let Some(node) = input.optional("node", number)? {
        builder = builder.node(node);
    }
    if let Some(topic) = input.optional("topic", text)? {
        builder = builder.topic(&topic);
    }
    if let Some(partition) = input.optional("partition", number)? {
        builder = builder.partition(partition);
    }
    if let Some(group) = input.optional("group", text)? {
        builder = builder.group(&group);
    }
    if let Some(id) = input.optional("transactional_id", text)? {
        builder = builder.transactional_id(&id);
    }
    if input.is_on("after_effect")? {
        builder = builder.after_effect();
    }

    match (input.optional("times", number)?, input.is_on("always")?) {
        (Some(_), true) => Err(Problem::bad("give either times or always")),
        (None, true) => Ok(builder.always()),
        (times, false) => Ok(builder.times(times.unwrap_or(1))),
    }
}

pub(super) fn list(state: &State, _: &str, _: &Input) -> Answer {
    Ok(Reply::Json(lock(&state.faults).values().map(shown).collect()))
}

pub(super) fn show(state: &State, id: &str, _: &Input) -> Answer {
    Ok(Reply::Json(shown(&find(state, id)?)))
}

pub(super) fn remove(state: &State, id: &str, _: &Input) -> Answer {
    let fault = find(state, id)?;
    fault.remove();
    lock(&state.faults).remove(&fault.id());
    Ok(Reply::Json(shown(&fault)))
}

pub(super) fn remove_all(state: &State, _: &str, _: &Input) -> Answer {
    std::mem::take(&mut *lock(&state.faults)).values().for_each(Fault::remove);
    Ok(Reply::done())
}

pub(super) fn wait(state: &State, id: &str, input: &Input) -> Answer {
    let fault = find(state, id)?;
    let wait = fault.wait(input.optional("times", number)?.unwrap_or(1));
    input.wait(wait, move |()| Reply::Json(shown(&fault)))
}

fn find(state: &State, id: &str) -> Result<Fault, Problem> {
    let faults = lock(&state.faults);
    let found = id.parse().ok().and_then(|id| faults.get(&id).cloned());
    found.ok_or_else(|| Problem::unknown("fault", id, faults.keys().map(usize::to_string)))
}

fn shown(fault: &Fault) -> Value {
    json!({ "id": fault.id(), "fired": fault.fired(), "warning": fault.warning() })
}
