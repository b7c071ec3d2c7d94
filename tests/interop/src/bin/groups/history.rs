//! Plays the steps of one history on our coordinator.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use kafka_coordinator::Record;
use kafka_coordinator::groups::assignor::{Range, Uniform};
use kafka_coordinator::groups::{Client, GroupConfig, GroupRequest, Groups, Output, Topic};
use kafka_wire::{ApiKey, Base64Uuid, StructSchema, json, messages};
use serde_json::Value;

use crate::divergence::{Unlogged, explain_heartbeat};
use crate::follow::{Follower, Following};
use crate::{Counts, compare, departures, migration, restart};

/// An entry of `__consumer_offsets`.
#[derive(Debug, Clone, PartialEq)]
pub enum Entry {
    Record(Record, Option<i64>),
    Marker { producer_id: i64, commit: bool },
}

/// What one side did in a step.
#[derive(Debug, Default, PartialEq)]
pub struct Outcome {
    /// The bodies of the responses, by the step of their request.
    pub answers: BTreeMap<usize, Vec<u8>>,
    pub entries: Vec<Entry>,
}

/// What surrounds a coordinator, and outlives it.
#[derive(Clone)]
pub struct Broker {
    pub config: GroupConfig,
    follower: Follower,
    topics: Vec<Topic>,
    metadata_offset: i64,
    pub now: i64,
}

impl Broker {
    fn new(reset: &Value) -> Self {
        let (mut config, follower) = (GroupConfig::default(), Follower::default());
        for (name, value) in reset["config"].as_object().unwrap() {
            assert_eq!(config.set(name, text(value)), Ok(true), "{name}");
        }
        config.group_consumer_assignors = vec![
            Arc::new(Following(follower.clone(), Uniform)),
            Arc::new(Following(follower.clone(), Range)),
        ];
        let (topics, now) = (topics(&reset["topics"]), number(&reset["now"]));
        Self { config, follower, topics, metadata_offset: 1, now }
    }

    pub fn load(&self, log: &[Entry]) -> Groups<usize> {
        let mut groups = Groups::with_choices(self.config.clone(), self.follower.clone());
        groups.set_metadata_offset(self.metadata_offset);
        self.topics.iter().for_each(|topic| groups.put_topic(topic.clone()));
        for entry in log {
            match entry {
                Entry::Record(record, producer_id) => groups.replay(record, *producer_id).unwrap(),
                Entry::Marker { producer_id, commit } => {
                    groups.end_transaction(*producer_id, *commit)
                }
            }
        }
        groups.resume(self.now);
        groups
    }

    /// Sends a step's request to a separate coordinator, which is loaded from `log`.
    pub fn handle_on_copy(&self, log: &[Entry], step: &Value) -> Outcome {
        let (mut groups, mut outcome) = (self.load(log), Outcome::default());
        self.handle(&mut groups, 0, step);
        drain(&mut groups, std::slice::from_ref(step), &mut outcome);
        outcome
    }

    fn handle(&self, groups: &mut Groups<usize>, ticket: usize, step: &Value) {
        let client = Client::new(text(&step["client_id"]), text(&step["host"]));
        groups.handle(self.now, ticket, &client, version(step), request(step));
    }

    fn change_topics(&mut self, groups: &mut Groups<usize>, new: Vec<Topic>) {
        self.metadata_offset += 1;
        groups.set_metadata_offset(self.metadata_offset);
        for gone in self.topics.iter().filter(|old| new.iter().all(|topic| topic.name != old.name))
        {
            groups.delete_topic(&gone.name);
        }
        new.iter().for_each(|topic| groups.put_topic(topic.clone()));
        self.topics = new;
    }
}

/// Returns the first difference that is not listed.
pub fn play(line: &str, restarts: bool, counts: &mut Counts) -> Result<(), String> {
    let history: Value = serde_json::from_str(line).expect("a history is a line of JSON");
    let steps = history["steps"].as_array().unwrap();
    let responded: BTreeSet<_> =
        steps.iter().flat_map(|step| kafka(step).answers.into_keys()).collect();
    let mut broker = Broker::new(&steps[0]["reset"]);
    let mut groups = broker.load(&[]);
    let (mut log, mut kafka_log) = (Vec::new(), Vec::new());
    let mut unlogged = Unlogged::default();
    *counts.entry("histories").or_default() += 1;
    *counts.entry("steps").or_default() += steps.len() - 1;

    for (at, step) in steps.iter().enumerate().skip(1) {
        let (theirs, mut ours) = (kafka(step), Outcome::default());
        let uuid = step["uuid"].as_str().map_or_default(|uuid| uuid.parse().unwrap());
        let records = theirs.entries.iter().filter_map(|entry| match entry {
            Entry::Record(record, _) => Some(record),
            Entry::Marker { .. } => None,
        });
        broker.follower.prepare(uuid, &Vec::from_iter(records));
        unlogged.note(step, &groups, &log);
        let summary = step["json"]["groupId"].as_str().and_then(|id| groups.summary(id));

        let failed = |what| format!("history {}, step {at}: {what}", history["seed"]);
        if departures::is_repeated_join(step, at, &theirs, &kafka_log) {
            departures::check_repeated_join(&broker, &log, step).map_err(failed)?;
            *counts.entry(departures::REPEATED_JOIN).or_default() += 1;
            continue;
        }

        if step.get("request").is_some() {
            broker.handle(&mut groups, at, step);
        } else if let Some(ms) = step["advance_ms"].as_i64() {
            broker.now += ms;
            groups.advance(broker.now);
        } else if let Some(listed) = step.get("topics") {
            broker.change_topics(&mut groups, topics(listed));
        } else if let Some(end) = step.get("end_transaction") {
            let (producer_id, commit) = (number(&end["producer_id"]), end["commit"] == true);
            groups.end_transaction(producer_id, commit);
            ours.entries.push(Entry::Marker { producer_id, commit });
        } else {
            groups.resign();
            drain(&mut groups, steps, &mut ours);
            groups = broker.load(&log);
        }
        drain(&mut groups, steps, &mut ours);
        log.extend(ours.entries.clone());
        kafka_log.extend(theirs.entries.clone());

        if let Err(difference) = compare::step(steps, at, &responded, &theirs, &ours, counts) {
            let before = kafka_log.len() - theirs.entries.len();
            let reason = explain_heartbeat(step, &difference, &kafka_log, before)
                .or_else(|| unlogged.explain(steps, &difference))
                .or_else(|| migration::explain_upgrade(step, summary, &difference))
                .or_else(|| migration::explain_assignor(step, &difference, &log, &broker.topics))
                .or_else(|| migration::explain_target(step, &difference, &kafka_log))
                .or_else(|| migration::explain_timers(&steps[..=at], &difference))
                .or_else(|| migration::explain_expiry(&steps[..=at], &difference))
                .or_else(|| migration::explain_revocation(&steps[..=at], &difference))
                .ok_or_else(|| failed(difference.describe(step)))?;
            *counts.entry(reason).or_default() += 1;
            return Ok(());
        }
        if let Some(verdict) = broker.follower.chosen().verdict.take() {
            *counts.entry(verdict.map_err(failed)?).or_default() += 1;
        }
        *counts.entry("steps compared").or_default() += 1;
        migration::count(&theirs.entries, counts);
        if restarts {
            restart::check(&broker, &mut groups, &log, &kafka_log).map_err(failed)?;
            *counts.entry("steps followed by a restart").or_default() += 1;
        }
    }
    Ok(())
}

fn drain(groups: &mut Groups<usize>, steps: &[Value], ours: &mut Outcome) {
    while let Some(output) = groups.poll() {
        match output {
            Output::Store { records, producer, mark } => {
                let producer_id = producer.map(|producer| producer.id);
                ours.entries.extend(records.into_iter().map(|one| Entry::Record(one, producer_id)));
                groups.stored(mark);
            }
            Output::Answer { ticket, response } => {
                let body = response.to_body(version(&steps[ticket])).expect("fits its version");
                assert_eq!(ours.answers.insert(ticket, body.to_vec()), None, "a second answer");
            }
        }
    }
}

/// What Kafka did in a step.
pub fn kafka(step: &Value) -> Outcome {
    let bytes = |value: &Value| hex::decode(text(value)).unwrap();
    let response = |one: &Value| (number(&one["ticket"]) as usize, bytes(&one["hex"]));
    let entry = |one: &Value| {
        let (key, producer_id) = (bytes(&one["key"]), one["producer_id"].as_i64());
        if one["control"] == true {
            return Entry::Marker { producer_id: producer_id.unwrap(), commit: key[3] == 1 };
        }
        let value = one["value"].is_string().then(|| bytes(&one["value"]).into());
        Entry::Record(Record { key: key.into(), value }, producer_id)
    };
    Outcome {
        answers: step["answers"].as_array().unwrap().iter().map(response).collect(),
        entries: step["records"].as_array().unwrap().iter().map(entry).collect(),
    }
}

fn request(step: &Value) -> GroupRequest {
    let (schema, version) = (messages::schema(text(&step["request"])).unwrap(), version(step));
    let mut value = step["json"].clone();
    prune(&mut value, &schema.root, version);
    let body = json::encode(schema, &value.into(), version).unwrap();
    GroupRequest::from_body(ApiKey(schema.api_key.unwrap()), version, &body).unwrap().unwrap()
}

/// Drops the fields that the version lacks. The generator sends them, and Kafka ignores them.
fn prune(value: &mut Value, schema: &StructSchema, version: i16) {
    match value {
        Value::Array(elements) => elements.iter_mut().for_each(|one| prune(one, schema, version)),
        Value::Object(fields) => fields.retain(|key, value| {
            let field = schema.fields.iter().find(|one| one.schema_name.eq_ignore_ascii_case(key));
            let Some(field) = field.filter(|one| one.versions.contains(version)) else {
                return false;
            };
            if let Some(nested) = field.ty.nested() {
                prune(value, nested, version);
            }
            true
        }),
        _ => {}
    }
}

fn topics(listed: &Value) -> Vec<Topic> {
    let topic = |one: &Value| Topic {
        name: text(&one["name"]).into(),
        id: text(&one["id"]).parse::<Base64Uuid>().unwrap().0,
        partitions: number(&one["partitions"]) as i32,
    };
    listed.as_array().unwrap().iter().map(topic).collect()
}

pub fn version(step: &Value) -> i16 {
    number(&step["version"]) as i16
}

pub fn text(value: &Value) -> &str {
    value.as_str().expect("a string")
}

fn number(value: &Value) -> i64 {
    value.as_i64().expect("a number")
}
