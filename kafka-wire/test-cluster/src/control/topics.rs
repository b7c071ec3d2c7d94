//! `/topics`.

use std::ops::Range;

use serde_json::{Value, json};

use super::input::{self, Input, bytes, bytes_json, number, text};
use super::reply::{Answer, Problem, Reply};
use super::state::State;
use crate::cluster::Record;

pub(super) fn list(state: &State, _: &str, _: &Input) -> Answer {
    let topics = state.cluster.topics().into_iter().map(|(name, count)| {
        let partitions = (0..count).map(|index| {
            let leader = state.controls().leader(&name, index).ok().flatten();
            let Range { start, end } = offsets(state, &name, index);
            json!({ "partition": index, "leader": leader, "start_offset": start, "end_offset": end })
        });
        json!({ "name": name, "partitions": partitions.collect::<Value>() })
    });
    Ok(Reply::Json(topics.collect()))
}

/// Empty if a client has just deleted the topic.
pub(super) fn offsets(state: &State, topic: &str, index: i32) -> Range<i64> {
    state.cluster.call(state.controls().broker.offsets(topic, index)).unwrap_or_default()
}

pub(super) fn create(state: &State, _: &str, input: &Input) -> Answer {
    let name = input.required("name", text)?;
    let partitions = input.optional("partitions", number)?.unwrap_or(1);
    let created = state.controls().broker.create_topic(&name, partitions, &[]);
    state.cluster.call(created).map_err(Problem::bad)?;
    Ok(Reply::done())
}

pub(super) fn records(state: &State, topic: &str, input: &Input) -> Answer {
    let indexes = match input.optional("partition", number)? {
        Some(index) => state.partition(topic, index)?..index + 1,
        None => 0..state.partitions(topic)?,
    };

    let mut all = Vec::new();
    for index in indexes {
        let records = state.cluster.try_read(topic, index, input.is_on("committed")?);
        all.extend(records.map_err(Problem::bad)?.iter().map(|it| shown(Some(index), it)));
    }
    Ok(Reply::Json(all.into()))
}

pub(super) fn append(state: &State, topic: &str, input: &Input) -> Answer {
    let index = state.partition(topic, input.optional("partition", number)?.unwrap_or(0))?;
    let records = input.required("records", input::list)?.into_iter().map(record);
    let records = records.collect::<Result<_, _>>()?;

    let offset = state.cluster.try_append(topic, index, records).map_err(Problem::bad)?;
    Ok(Reply::Json(json!({ "offset": offset })))
}

pub(super) fn move_leader(state: &State, topic: &str, input: &Input) -> Answer {
    let index = state.partition(topic, input.optional("partition", number)?.unwrap_or(0))?;
    let node = state.node(&input.required::<i32>("node", number)?.to_string())?;
    let end_offset = input.optional("end_offset", number)?;

    state.cluster.elect(topic, index, node, end_offset).map_err(Problem::bad)?;
    Ok(Reply::done())
}

pub(super) fn wait(state: &State, topic: &str, input: &Input) -> Answer {
    let wait = state.cluster.wait_for_records(topic, input.required("records", number)?);
    input.wait(wait, |records| records.iter().map(|it| shown(None, it)).collect())
}

fn record(value: Value) -> Result<Record, Problem> {
    let input = Input::new(value, &["key", "value", "headers", "timestamp"])?;
    let headers = input.optional("headers", input::list)?.into_iter().flatten().map(|header| {
        let header = Input::new(header, &["key", "value"])?;
        Ok((header.required("key", bytes)?, header.optional("value", bytes)?))
    });

    Ok(Record {
        offset: -1,
        timestamp: input.optional("timestamp", number)?.unwrap_or(-1),
        key: input.optional("key", bytes)?,
        value: input.optional("value", bytes)?,
        headers: headers.collect::<Result<_, Problem>>()?,
    })
}

fn shown(partition: Option<i32>, record: &Record) -> Value {
    let headers = record.headers.iter().map(
        |(key, value)| json!({ "key": bytes_json(key), "value": value.as_ref().map(bytes_json) }),
    );
    let mut shown = json!({
        "offset": record.offset,
        "timestamp": record.timestamp,
        "key": record.key.as_ref().map(bytes_json),
        "value": record.value.as_ref().map(bytes_json),
        "headers": headers.collect::<Value>(),
    });
    if let (Some(index), Some(object)) = (partition, shown.as_object_mut()) {
        object.insert("partition".into(), index.into());
    }
    shown
}
