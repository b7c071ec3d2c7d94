//! Requests to which we respond differently on purpose, because Kafka's response would end a static
//! consumer after a store outage. Our response is required, and the history continues.

use kafka_wire::ErrorCode;
use serde_json::{Value, json};

use crate::compare::{decode_response, record};
use crate::divergence::PROFILE;
use crate::history::{Broker, Entry, Outcome, text};

pub const CLEARED_ID: &str = "listed: Kafka fences a static member that has cleared its id";
pub const REPEATED_JOIN: &str =
    "listed: Kafka rejects a static member's repeated join (compared with a dynamic member's)";

/// Whether a step is a request from a classic member that has an instance id but no member id.
pub fn has_cleared_id(step: &Value) -> bool {
    let requests =
        ["HeartbeatRequest", "SyncGroupRequest", "OffsetCommitRequest", "TxnOffsetCommitRequest"];
    requests.iter().any(|name| step["request"] == *name)
        && step["json"]["memberId"] == ""
        && step["json"]["groupInstanceId"].is_string()
}

/// Turns Kafka's response to a cleared id into ours. Returns how many error codes it replaced.
pub fn unfence(response: &mut Value) -> usize {
    match response {
        Value::Array(elements) => elements.iter_mut().map(unfence).sum(),
        Value::Object(fields) => match fields.get_mut("errorCode") {
            Some(code) if *code == ErrorCode::FENCED_INSTANCE_ID.0 => {
                *code = ErrorCode::UNKNOWN_MEMBER_ID.0.into();
                1
            }
            _ => fields.values_mut().map(unfence).sum(),
        },
        _ => 0,
    }
}

/// Whether Kafka did nothing but reject a join from the member that holds the instance id.
pub fn is_repeated_join(step: &Value, at: usize, theirs: &Outcome, kafka_log: &[Entry]) -> bool {
    let request = &step["json"];
    let is_unreleased = |body: &Vec<u8>| {
        decode_response(step, body)["errorCode"] == ErrorCode::UNRELEASED_INSTANCE_ID.0
    };
    let is_holder = || {
        let member = json!({"groupId": request["groupId"], "memberId": request["memberId"]});
        let key = format!("{PROFILE} {member}");
        let profile = kafka_log.iter().rev().map(record).find(|(found, _)| *found == key);
        profile.is_some_and(|(_, value)| value[0][1]["instanceId"] == text(&request["instanceId"]))
    };
    step["request"] == "ConsumerGroupHeartbeatRequest"
        && theirs.entries.is_empty()
        && theirs.answers.len() == 1
        && theirs.answers.get(&at).is_some_and(is_unreleased)
        && is_holder()
}

/// Checks that a repeated join has the same response and records as without its instance id. Both
/// run on copies, so that our coordinator keeps the same state as Kafka's.
pub fn check_repeated_join(broker: &Broker, log: &[Entry], step: &Value) -> Result<(), String> {
    let mut dynamic = step.clone();
    dynamic["json"]["instanceId"] = Value::Null;
    let [ours, expected] = [step, &dynamic].map(|step| broker.handle_on_copy(log, step));
    if ours == expected {
        return Ok(());
    }
    Err(format!("repeated join: {step}\n  expected: {expected:?}\n  ours:     {ours:?}"))
}
