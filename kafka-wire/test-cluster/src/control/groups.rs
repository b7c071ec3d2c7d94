//! Handlers for the `/groups` routes.

use kafka_wire::ApiVersion;
use kafka_wire::messages::offset_fetch::OffsetFetchRequestGroup;
use kafka_wire::messages::{
    ListGroupsRequest, ListGroupsResponse, OffsetFetchRequest, OffsetFetchResponse,
};
use serde_json::{Value, json};

use super::input::{Input, number, text};
use super::reply::{Answer, Problem, Reply};
use super::state::State;
use super::topics::offsets;

pub(super) const WAIT_KEYS: &[&str] = &["members", "topic", "partition", "offset", "timeout_ms"];

/// An OffsetFetch version that takes a list of groups and identifies topics by name.
const WITH_NAMES: ApiVersion = 8;

/// The offset that a group has committed for a partition.
pub(super) struct Position {
    pub(super) topic: String,
    pub(super) partition: i32,
    pub(super) offset: i64,
    pub(super) lag: i64,
}

pub(super) fn list(state: &State, _: &str, _: &Input) -> Answer {
    Ok(Reply::Json(names(state).iter().filter_map(|group| shown(state, group)).collect()))
}

pub(super) fn show(state: &State, group: &str, _: &Input) -> Answer {
    shown(state, group)
        .map(Reply::Json)
        .ok_or_else(|| Problem::unknown("group", group, names(state)))
}

pub(super) fn wait(state: &State, group: &str, input: &Input) -> Answer {
    match (input.optional("members", number)?, input.optional("offset", number)?) {
        (Some(members), None) => {
            input.wait(state.cluster.wait_until_stable(group, members), |()| Reply::done())
        }
        (None, Some(offset)) => {
            let topic = input.required("topic", text)?;
            let partition = input.optional("partition", number)?.unwrap_or(0);
            let wait = state.cluster.wait_until_committed(group, &topic, partition, offset);
            input.wait(wait, |offset| Reply::Json(json!({ "offset": offset })))
        }
        _ => Err(Problem::bad("give either members, or topic and offset")),
    }
}

pub(super) fn names(state: &State) -> Vec<String> {
    let mut names = Vec::new();
    for service in state.cluster.call(state.controls().all_groups()) {
        let listed =
            state.cluster.call(service.ask_as_host(0, ListGroupsRequest::default().into()));
        let listed = listed.and_then(ListGroupsResponse::try_from);
        names.extend(
            listed
                .iter()
                .flat_map(|response| &response.groups)
                .map(|group| group.group_id.to_string()),
        );
    }
    names.sort();
    names
}

/// Returns a group's committed offset and lag for each partition. If an assigned partition has no
/// committed offset, all its records count as lag.
pub(super) fn positions(state: &State, group: &str) -> Vec<Position> {
    let requested =
        OffsetFetchRequestGroup { group_id: group.into(), topics: None, ..Default::default() };
    let request = OffsetFetchRequest { groups: vec![requested], ..Default::default() };
    let response: Option<OffsetFetchResponse> =
        state.cluster.query_group(group, WITH_NAMES, request);

    let assigned = state.cluster.assignment(group).into_iter().flat_map(|member| member.partitions);
    let mut committed: std::collections::BTreeMap<_, _> =
        assigned.map(|partition| (partition, -1)).collect();
    for topic in
        response.iter().flat_map(|response| &response.groups).flat_map(|topic| &topic.topics)
    {
        for partition in &topic.partitions {
            let key = (topic.name.to_string(), partition.partition_index);
            committed.insert(key, partition.committed_offset);
        }
    }

    let positions = committed.into_iter().map(|((topic, partition), offset)| {
        let log = offsets(state, &topic, partition);
        let lag = (log.end - offset.max(log.start)).max(0);
        Position { topic, partition, offset, lag }
    });
    positions.collect()
}

fn shown(state: &State, group: &str) -> Option<Value> {
    let summary = state.cluster.group(group)?;
    let members = state.cluster.assignment(group).into_iter().map(|member| {
        let partitions = member.partitions.iter();
        let partitions =
            partitions.map(|(topic, index)| json!({ "topic": topic, "partition": index }));
        let partitions: Value = partitions.collect();
        json!({ "id": member.id, "client_id": member.client_id, "partitions": partitions })
    });
    let offsets = positions(state, group).into_iter().map(|position| {
        json!({
            "topic": position.topic,
            "partition": position.partition,
            "offset": position.offset,
            "lag": position.lag,
        })
    });

    Some(json!({
        "name": group,
        "state": summary.state.to_string(),
        "epoch": summary.epoch,
        "members": members.collect::<Value>(),
        "offsets": offsets.collect::<Value>(),
    }))
}
