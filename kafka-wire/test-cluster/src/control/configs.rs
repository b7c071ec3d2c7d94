//! Handlers that read and change topic and group configs.

use serde_json::{Map, Value};

use super::input::{Input, configs};
use super::reply::{Answer, Problem, Reply};
use super::state::State;

/// Kafka's config resource type id for topics.
const TOPIC: i8 = 2;
/// Kafka's config resource type id for groups.
const GROUP: i8 = 32;

pub(super) fn of_topic(state: &State, topic: &str, input: &Input) -> Answer {
    state.partitions(topic)?;
    alter_and_describe(state, TOPIC, topic, input)
}

pub(super) fn of_group(state: &State, group: &str, input: &Input) -> Answer {
    alter_and_describe(state, GROUP, group, input)
}

/// Applies the requested config changes and returns all configs.
fn alter_and_describe(state: &State, resource_type: i8, name: &str, input: &Input) -> Answer {
    if let Some(changes) = input.optional("configs", configs)? {
        let changed = state.controls().set_configs(resource_type, name, &changes);
        state.cluster.call(changed).map_err(Problem::bad)?;
    }

    let configs = state.controls().configs(resource_type, name).into_iter();
    let configs = configs.map(|(name, value)| (name.to_string(), Value::from(value.as_deref())));
    Ok(Reply::Json(configs.collect::<Map<_, _>>().into()))
}
