//! Compares both coordinators' results for a step, and lists the expected differences. Differences
//! that end a history are in `divergence.rs` and `migration.rs`.

use std::collections::{BTreeMap, BTreeSet};

use base64::prelude::{BASE64_STANDARD, Engine};
use kafka_wire::messages::ConsumerProtocolAssignment;
use kafka_wire::{
    DecodeOptions, ErrorCode, KafkaMessage, MessageKind, MessageSchema, json, messages,
};
use serde_json::{Value, json};

use crate::divergence::group_of;
use crate::history::{Entry, Outcome, text, version};
use crate::{Counts, departures};

/// Kafka drops a waiting request when its member sends another or leaves, and its connection hangs.
const UNANSWERED: &str = "listed: we answer with an error where Kafka never answers";
/// Kafka throws on a JoinGroup with both an instance id and a pending member id.
const KAFKA_FAILS: &str = "listed: we name the error where Kafka answers with its own error -1";
/// For example, it writes a tombstone for a committed offset, and again for each open transaction.
const TWICE: &str = "listed: Kafka repeats a record";
/// The order follows the hash of the member ids, and the records in between follow the order.
const SAME_DEADLINE: &str = "listed: members with one deadline expire in another order";

/// What differs in a step, after the listed differences that do not end a history.
pub struct Difference {
    /// Kafka's answers and ours, by the step of their request.
    pub answers: [BTreeMap<usize, Value>; 2],
    /// Kafka's values and ours, for each key where they differ.
    pub records: BTreeMap<String, [Vec<Value>; 2]>,
}

impl Difference {
    pub fn describe(&self, step: &Value) -> String {
        let mut input = step.clone();
        input.as_object_mut().unwrap().retain(|key, _| key != "answers" && key != "records");
        let [theirs, ours] = self.answers.each_ref().map(|responses| json!(responses));
        let records = json!(self.records);
        format!(
            "input: {input}\n  Kafka: {theirs}\n  ours:  {ours}\n  records of Kafka and ours: {records}"
        )
    }
}

/// `responded` has the steps whose requests Kafka ever answers.
pub fn step(
    steps: &[Value],
    at: usize,
    responded: &BTreeSet<usize>,
    theirs: &Outcome,
    ours: &Outcome,
    counts: &mut Counts,
) -> Result<(), Difference> {
    let has_cleared_id = departures::has_cleared_id(&steps[at]);
    if theirs == ours && !has_cleared_id {
        return Ok(());
    }
    let mut count = |what| *counts.entry(what).or_default() += 1;
    let [mut their_responses, mut our_responses] = [theirs, ours].map(|side| {
        let decode =
            |(&ticket, body): (&usize, &Vec<u8>)| (ticket, decode_response(&steps[ticket], body));
        side.answers.iter().map(decode).collect::<BTreeMap<_, _>>()
    });
    if has_cleared_id && their_responses.get_mut(&at).map_or(0, departures::unfence) > 0 {
        count(departures::CLEARED_ID);
    }
    if let (Some(theirs), Some(ours)) = (their_responses.get(&at), our_responses.get_mut(&at))
        && theirs["errorCode"] == -1
        && steps[at]["request"] == "JoinGroupRequest"
        && steps[at]["json"]["groupInstanceId"].is_string()
        && has_code(ours, &[ErrorCode::UNKNOWN_MEMBER_ID, ErrorCode::FENCED_INSTANCE_ID])
    {
        count(KAFKA_FAILS);
        ours.clone_from(theirs);
    }
    our_responses.retain(|ticket, response| {
        let codes = [
            ErrorCode::REBALANCE_IN_PROGRESS,
            ErrorCode::UNKNOWN_MEMBER_ID,
            ErrorCode::GROUP_MAX_SIZE_REACHED,
        ];
        let extra = !responded.contains(ticket) && *ticket != at && has_code(response, &codes);
        if extra {
            count(UNANSWERED);
        }
        !extra
    });

    let [their_records, our_records] =
        [theirs, ours].map(|side| Vec::from_iter(side.entries.iter().map(record)));
    let (mut their_values, our_values) = (by_key(&their_records), by_key(&our_records));
    for (key, values) in &mut their_values {
        if our_values.get(key).is_some_and(|ours| ours.len() < values.len()) {
            values.dedup();
            count(TWICE);
        }
    }

    let values = |side: &BTreeMap<&str, Vec<&Value>>, key| {
        Vec::from_iter(side.get(key).into_iter().flatten().copied().cloned())
    };
    let keys = their_values.keys().chain(our_values.keys());
    let both =
        keys.map(|&key| (key.to_owned(), [values(&their_values, key), values(&our_values, key)]));
    let mut records: BTreeMap<_, _> = both.filter(|(_, [theirs, ours])| theirs != ours).collect();

    if steps[at].get("advance_ms").is_some() && remove_groups_that_end_alike(&mut records) {
        count(SAME_DEADLINE);
    }

    if their_responses == our_responses && records.is_empty() {
        return Ok(());
    }
    Err(Difference { answers: [their_responses, our_responses], records })
}

/// Removes each consumer group whose records differ only in their intermediate values. Returns
/// whether there was one.
fn remove_groups_that_end_alike(records: &mut BTreeMap<String, [Vec<Value>; 2]>) -> bool {
    let ends_alike = |(key, [theirs, ours]): &(&String, &[Vec<Value>; 2])| {
        key.starts_with("ConsumerGroup")
            && (theirs.len(), theirs.last()) == (ours.len(), ours.last())
    };
    let other_records = records.iter().filter(|record| !ends_alike(record));
    let other_groups = Vec::from_iter(other_records.map(|(key, _)| group_of(key)));

    let count = records.len();
    records.retain(|key, _| other_groups.contains(&group_of(key)));
    records.len() < count
}

fn has_code(response: &Value, codes: &[ErrorCode]) -> bool {
    codes.iter().any(|code| response["errorCode"] == code.0)
}

/// The values of each key, in their order.
fn by_key(records: &[(String, Value)]) -> BTreeMap<&str, Vec<&Value>> {
    let mut values = BTreeMap::<_, Vec<_>>::new();
    records.iter().for_each(|(key, value)| values.entry(key.as_str()).or_default().push(value));
    values
}

pub fn decode_response(request: &Value, body: &[u8]) -> Value {
    let name = text(&request["request"]).replace("Request", "Response");
    decode(messages::schema(&name).unwrap(), body, version(request))
}

pub fn record(entry: &Entry) -> (String, Value) {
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

/// Decodes the bytes of a consumer's assignment, in which Kafka orders the topics by hash.
fn embedded_assignment(bytes: &Value) -> Option<Value> {
    let bytes = BASE64_STANDARD.decode(bytes.as_str()?).ok()?;
    let (version, body) = bytes.split_first_chunk()?;
    let (schema, version) = (ConsumerProtocolAssignment::SCHEMA, i16::from_be_bytes(*version));
    Some(
        json!({version.to_string(): json::decode(schema, body, version, &DecodeOptions::new()).ok()?.value}),
    )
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
            for name in ["assignment", "memberAssignment"] {
                if let Some(assignment) = fields.get(name).and_then(embedded_assignment) {
                    fields[name] = assignment;
                }
            }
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

#[test]
fn expiry_order_is_excused_for_each_group_separately() {
    let key =
        |kind: &str, group: &str| format!("ConsumerGroup{kind} {}", json!({"groupId": group}));
    let ending_in = |last: i32| [vec![json!(1), json!(3)], vec![json!(2), json!(last)]];
    let mut records = BTreeMap::from([
        (key("MetadataKey", "g"), ending_in(3)),
        (key("MetadataKey", "h"), ending_in(3)),
        (key("MemberMetadataKey", "h"), ending_in(4)),
    ]);

    assert!(remove_groups_that_end_alike(&mut records));
    assert!(records.keys().map(|key| group_of(key)).eq(["h", "h"]));
    assert!(!remove_groups_that_end_alike(&mut records));
}
