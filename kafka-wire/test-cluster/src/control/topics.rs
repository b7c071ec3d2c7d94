//! Handlers for the `/topics` routes.

use std::ops::Range;
use std::sync::Arc;
use std::{io, vec};

use serde_json::{Value, json};

use super::input::{self, Input, bytes, bytes_json, number, text};
use super::reply::{Answer, Problem, Reply};
use super::state::State;
use crate::cluster::{Cluster, Part, Record};

/// Approximate number of log bytes that a `Reader` loads at a time.
const PAGE_BYTES: usize = 64 << 10;

/// The records of one partition, read page by page.
struct Reader {
    cluster: Arc<Cluster>,
    topic: String,
    index: i32,
    only_committed: bool,
    /// The offsets that remain to be read.
    offsets: Range<i64>,
    page: vec::IntoIter<Record>,
}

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

/// A partition's offset range, which is empty if a client has just deleted the topic.
pub(super) fn offsets(state: &State, topic: &str, index: i32) -> Range<i64> {
    state.cluster.call(state.controls().broker.offsets(topic, index)).unwrap_or_default()
}

pub(super) fn create(state: &State, _: &str, input: &Input) -> Answer {
    let name = input.required("name", text)?;
    let partitions = input.optional("partitions", number)?.unwrap_or(1);
    let configs = input.optional("configs", input::configs)?.unwrap_or_default();
    let configs = configs.iter().filter_map(|(name, value)| Some((&**name, value.as_deref()?)));
    let configs: Vec<_> = configs.collect();

    let created = state.controls().broker.create_topic(&name, partitions, &configs);
    state.cluster.call(created).map_err(Problem::bad)?;
    Ok(Reply::done())
}

pub(super) fn records(state: &State, topic: &str, input: &Input) -> Answer {
    let first = input.optional("offset", number)?;
    let indexes = match input.optional("partition", number)? {
        Some(index) => state.partition(topic, index)?..index + 1,
        None if first.is_some() => return Err(Problem::bad("offset needs a partition")),
        None => 0..state.partitions(topic)?,
    };
    let limit = input.optional("limit", number)?.unwrap_or(usize::MAX);
    let only_committed = input.is_on("committed")?;

    // Capture the end offsets now, so that the response is finite even if the partitions keep
    // growing.
    let readers = indexes.map(|index| Reader {
        cluster: Arc::clone(&state.cluster),
        topic: topic.into(),
        index,
        only_committed,
        offsets: first.unwrap_or(0)..offsets(state, topic, index).end,
        page: Vec::new().into_iter(),
    });
    Ok(Reply::List(Box::new(Vec::from_iter(readers).into_iter().flatten().take(limit))))
}

pub(super) fn compact(state: &State, topic: &str, _: &Input) -> Answer {
    state.partitions(topic)?;
    state.cluster.call(state.controls().compact(topic)).map_err(Problem::bad)?;
    Ok(Reply::done())
}

pub(super) fn clean(state: &State, _: &str, _: &Input) -> Answer {
    state.cluster.clean_logs();
    Ok(Reply::done())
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
    input.wait(wait, |records| {
        Reply::List(Box::new(records.into_iter().map(|record| Ok(shown(None, &record)))))
    })
}

impl Iterator for Reader {
    type Item = io::Result<Value>;

    fn next(&mut self) -> Option<Self::Item> {
        if self.page.len() == 0 {
            let part = Part { offset: self.offsets.start, max_bytes: PAGE_BYTES };
            match self.cluster.try_read(&self.topic, self.index, self.only_committed, part) {
                Ok(page) => self.page = page.into_iter(),
                Err(error) => return Some(Err(io::Error::other(error))),
            }
        }

        let record = self.page.next().filter(|record| record.offset < self.offsets.end)?;
        self.offsets.start = record.offset + 1;
        Some(Ok(shown(Some(self.index), &record)))
    }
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
