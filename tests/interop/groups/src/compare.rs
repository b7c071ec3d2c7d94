//! Compares what both coordinators did in a step, and lists the differences that have a reason.

use std::collections::{BTreeMap, BTreeSet};

use kafka_wire::{DecodeOptions, MessageKind, MessageSchema, json, messages};
use serde_json::{Value, json};

use crate::Counts;
use crate::history::{Entry, Outcome, text, version};

/// Kafka drops a waiting request when its member sends another or leaves, and its connection hangs.
const UNANSWERED: &str = "listed: we answer with an error where Kafka never answers";
/// Kafka throws on a JoinGroup with both an instance id and a pending member id.
const KAFKA_FAILS: &str = "listed: we name the error where Kafka answers with its own error -1";
/// For example, it writes a tombstone for a committed offset, and again for each open transaction.
const TWICE: &str = "listed: Kafka repeats a record";
/// Kafka breaks the tie in two ways, so that it sees a new assignor at every heartbeat.
const TIED: &str =
    "listed: Kafka starts an epoch for a tied vote on the assignor (ends the history)";
/// Kafka removes the group from its memory but not from its log. We keep it.
const FORGOTTEN: &str =
    "listed: Kafka lost an empty consumer group to a JoinGroup that it refused (ends the history)";
/// Kafka adds the group to its memory but not to its log. We create it with its first offset.
const CREATED: &str = "listed: Kafka made a group for a commit that it refused (ends the history)";
const OFFSET_METADATA_TOO_LARGE: &str = r#""errorCode":12,"#;
/// Kafka then looks for the member's target under the wrong id, and takes its partitions away.
const RENAMED: &str =
    "listed: a member of a consumer group changed its instance id (ends the history)";
/// The order follows the hash of the member ids, and the records in between follow the order.
const SAME_DEADLINE: &str = "listed: members with one deadline expire in another order";

/// `answered` has the steps whose requests Kafka ever answers.
pub fn step(
    steps: &[Value],
    at: usize,
    answered: &BTreeSet<usize>,
    theirs: &Outcome,
    ours: &Outcome,
    counts: &mut Counts,
) -> Result<(), String> {
    if theirs == ours {
        return Ok(());
    }
    let mut count = |what| *counts.entry(what).or_default() += 1;
    let [their_answers, mut our_answers] = [theirs, ours].map(|side| {
        let decode = |(&ticket, body): (&usize, &Vec<u8>)| (ticket, answer(&steps[ticket], body));
        side.answers.iter().map(decode).collect::<BTreeMap<_, _>>()
    });
    if let (Some(theirs), Some(ours)) = (their_answers.get(&at), our_answers.get_mut(&at))
        && theirs["errorCode"] == -1
        && ours["errorCode"] != 0
    {
        count(KAFKA_FAILS);
        ours.clone_from(theirs);
    }
    our_answers.retain(|ticket, answer| {
        let extra = !answered.contains(ticket) && *ticket != at && answer["errorCode"] != 0;
        if extra {
            count(UNANSWERED);
        }
        !extra
    });
    let differ = |what, theirs: Value, ours: Value| {
        let mut input = steps[at].clone();
        input.as_object_mut().unwrap().retain(|key, _| key != "answers" && key != "records");
        Err(format!("{what}\n  input: {input}\n  Kafka: {theirs}\n  ours:  {ours}"))
    };
    if their_answers != our_answers {
        return differ("answers", json!(their_answers), json!(our_answers));
    }

    let [their_records, our_records] =
        [theirs, ours].map(|side| Vec::from_iter(side.entries.iter().map(record)));
    let (mut their_values, our_values) = (by_key(&their_records), by_key(&our_records));
    for (key, values) in &mut their_values {
        if our_values.get(key).is_some_and(|ours| ours.len() < values.len()) {
            values.dedup();
            count(TWICE);
        }
    }
    if their_values == our_values {
        return Ok(());
    }
    let last = |records| {
        Vec::from_iter(by_key(records).into_iter().map(|(k, v)| (k, v.len(), v.last().copied())))
    };
    if steps[at].get("advance_ms").is_some() && last(&their_records) == last(&our_records) {
        count(SAME_DEADLINE);
        return Ok(());
    }
    differ("records", json!(their_records), json!(our_records))
}

/// Returns the reason why the two sides go different ways after a step, if it is listed.
pub fn parting(step: &Value, theirs: &Outcome, kafka_log: &[Entry]) -> Option<&'static str> {
    let group = json!({"groupId": step["json"]["groupId"]}).to_string();
    let new_epoch = theirs
        .entries
        .iter()
        .map(record)
        .any(|(key, _)| key == format!("ConsumerGroupMetadataKey {group}"));
    let profile = format!("ConsumerGroupMemberMetadataKey {}", group.trim_end_matches('}'));
    let is_tied = |log: &[Entry]| {
        let members: BTreeMap<_, _> =
            log.iter().map(record).filter(|(key, _)| key.starts_with(&profile)).collect();
        let votes =
            |name| members.values().filter(|value| value[0][1]["serverAssignor"] == name).count();
        votes("range") > 0 && votes("range") == votes("uniform")
    };
    let before = &kafka_log[..kafka_log.len() - theirs.entries.len()];
    let mut instances = BTreeMap::new();
    let mut profiles = kafka_log.iter().map(record).filter(|(key, _)| key.starts_with(&profile));
    let renamed = profiles.any(|(key, value)| {
        let new = value[0][1].get("instanceId").cloned();
        instances.insert(key, new.clone()).flatten().zip(new).is_some_and(|(old, new)| old != new)
    });
    (new_epoch && (is_tied(before) || is_tied(kafka_log)))
        .then_some(TIED)
        .or(renamed.then_some(RENAMED))
}

/// Returns a reason for later differences, if Kafka changes the request's group without a record.
/// `members` is `None` if the group does not exist.
pub fn unlogged_change(
    step: &Value,
    members: Option<usize>,
    log: &[Entry],
) -> Option<&'static str> {
    if members.is_none()
        && text(&step["request"]).contains("Commit")
        && step["records"] == json!([])
    {
        let answer = answer(step, &hex::decode(text(&step["answers"][0]["hex"])).unwrap());
        return answer.to_string().contains(OFFSET_METADATA_TOO_LARGE).then_some(CREATED);
    }
    if members != Some(0) || step["request"] != "JoinGroupRequest" || step["json"]["memberId"] == ""
    {
        return None;
    }
    let wanted =
        format!("ConsumerGroupMetadataKey {}", json!({"groupId": step["json"]["groupId"]}));
    let (_, value) = log.iter().rev().map(record).find(|(key, _)| *key == wanted)?;
    (!value[0].is_null()).then_some(FORGOTTEN)
}

/// The values of each key, in their order.
fn by_key(records: &[(String, Value)]) -> BTreeMap<&str, Vec<&Value>> {
    let mut values = BTreeMap::<_, Vec<_>>::new();
    records.iter().for_each(|(key, value)| values.entry(key.as_str()).or_default().push(value));
    values
}

fn answer(request: &Value, body: &[u8]) -> Value {
    let name = text(&request["request"]).replace("Request", "Response");
    decode(messages::schema(&name).unwrap(), body, version(request))
}

fn record(entry: &Entry) -> (String, Value) {
    let Entry::Record(record, producer_id) = entry else {
        return (format!("{entry:?}"), Value::Null);
    };
    let record = record.split().unwrap();
    let schema = |kind| {
        let mut schemas =
            messages::SCHEMAS.iter().filter(|one| one.log == Some("__consumer_offsets"));
        *schemas
            .find(|one| one.kind == kind && one.api_key == Some(record.key.record_type))
            .unwrap()
    };
    let key = schema(MessageKind::CoordinatorKey);
    let value = record.value.as_ref().map(|value| {
        (value.version, decode(schema(MessageKind::CoordinatorValue), &value.body, value.version))
    });
    (format!("{} {}", key.name(), decode(key, &record.key.body, 0)), json!((value, producer_id)))
}

fn decode(schema: &'static MessageSchema, body: &[u8], version: i16) -> Value {
    let mut value = json::decode(schema, body, version, &DecodeOptions::new()).unwrap().value;
    normalize(&mut value);
    value
}

/// Sorts lists and drops error texts.
fn normalize(value: &mut Value) {
    match value {
        Value::Array(elements) => {
            elements.iter_mut().for_each(normalize);
            elements.sort_by_cached_key(Value::to_string);
        }
        Value::Object(fields) => {
            fields.remove("errorMessage");
            // Two parallel lists must be sorted as one.
            if let Some(Value::Array(epochs)) = fields.remove("assignmentEpochs") {
                let partitions = fields["partitions"].as_array().unwrap().iter().zip(epochs);
                fields["partitions"] =
                    partitions.map(|(p, epoch)| format!("{p}@{epoch}")).collect();
            }
            fields.values_mut().for_each(normalize);
        }
        _ => {}
    }
}
