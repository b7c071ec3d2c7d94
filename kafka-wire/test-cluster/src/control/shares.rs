//! Handlers for the `/share-groups` routes.

use kafka_coordinator::shares::Progress;
use kafka_wire::KafkaString;
use serde_json::{Value, json};

use super::input::Input;
use super::reply::{Answer, Problem, Reply};
use super::state::State;
use super::topics::offsets;

/// A share group's progress in a partition that it has started consuming.
pub(super) struct Position {
    topic: String,
    partition: i32,
    progress: Progress,
    /// The number of records that the share group has not finished processing.
    pub(super) lag: i64,
}

pub(super) fn list(state: &State, _: &str, _: &Input) -> Answer {
    let groups = all(state).into_iter().map(|(name, members)| shown(state, &name, members));
    Ok(Reply::Json(groups.collect()))
}

pub(super) fn show(state: &State, group: &str, _: &Input) -> Answer {
    let names = || all(state).into_iter().map(|(name, _)| name.to_string());
    let members = state.cluster.share_group_members(group);
    let members = members.ok_or_else(|| Problem::unknown("share group", group, names()))?;
    Ok(Reply::Json(shown(state, group, members)))
}

/// The name and member count of each share group.
pub(super) fn all(state: &State) -> Vec<(KafkaString, usize)> {
    state.cluster.call(state.controls().share_groups())
}

pub(super) fn positions(state: &State, group: &str) -> Vec<Position> {
    let mut positions = Vec::new();
    for (topic, count) in state.cluster.topics() {
        for partition in 0..count {
            if let Some(progress) = state.cluster.share_progress(group, &topic, partition) {
                let log = offsets(state, &topic, partition);
                let lag =
                    (log.end - progress.start_offset.max(log.start) - progress.finished).max(0);
                positions.push(Position { topic: topic.clone(), partition, progress, lag });
            }
        }
    }
    positions
}

fn shown(state: &State, group: &str, members: usize) -> Value {
    let partitions = positions(state, group).into_iter().map(|position| {
        json!({
            "topic": position.topic,
            "partition": position.partition,
            "start_offset": position.progress.start_offset,
            "finished": position.progress.finished,
            "acquired": position.progress.acquired,
            "lag": position.lag,
        })
    });
    json!({ "name": group, "members": members, "partitions": partitions.collect::<Value>() })
}
