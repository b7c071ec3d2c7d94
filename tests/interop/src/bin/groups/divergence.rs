//! Known Kafka bugs after which the two coordinators diverge. Each excuses only one specific
//! difference, in the affected group.

use std::collections::BTreeMap;

use kafka_coordinator::groups::Groups;
use kafka_wire::ErrorCode;
use serde_json::{Value, json};

use crate::compare::{Difference, decode_response, record};
use crate::history::{Entry, text};

/// Kafka breaks the tie in two ways, so that it sees a new assignor at every heartbeat.
const TIED: &str =
    "listed: Kafka starts an epoch for a tied vote on the assignor (ends the history)";
/// Kafka then looks for the member's target under the wrong id, and takes its partitions away.
const RENAMED: &str =
    "listed: a member of a consumer group changed its instance id (ends the history)";
/// Kafka overwrites that member, and loses track of its partitions. We answer `FENCED_INSTANCE_ID`.
const OVERWRITTEN: &str =
    "listed: a static member returns with the id of another member (ends the history)";
/// Kafka removes the group from its memory but not from its log. We keep it.
const FORGOTTEN: &str =
    "listed: Kafka lost an empty consumer group to a JoinGroup that it refused (ends the history)";
/// Kafka adds the group to its memory but not to its log. We create it with its first offset.
const CREATED: &str = "listed: Kafka made a group for a commit that it refused (ends the history)";

pub const EPOCH: &str = "ConsumerGroupMetadataKey";
pub const PROFILE: &str = "ConsumerGroupMemberMetadataKey";
pub const CURRENT: &str = "ConsumerGroupCurrentMemberAssignmentKey";
pub const TARGET: &str = "ConsumerGroupTargetAssignmentMemberKey";
pub const TARGET_EPOCH: &str = "ConsumerGroupTargetAssignmentMetadataKey";

/// The groups that only one side has, each with the reason.
#[derive(Default)]
pub struct Unlogged(BTreeMap<String, &'static str>);

impl Unlogged {
    /// Call this before each step. Notes if Kafka changes the request's group without a record.
    pub fn note(&mut self, step: &Value, groups: &Groups<usize>, log: &[Entry]) {
        let members = |group: &str| groups.summary(group).map(|summary| summary.members);
        self.0.retain(|group, reason| members(group) == (*reason == FORGOTTEN).then_some(0));

        let Some(group) = step["json"]["groupId"].as_str() else { return };
        let reason = match (members(group), text(&step["request"])) {
            (None, "OffsetCommitRequest" | "TxnOffsetCommitRequest")
                if step["records"] == json!([]) =>
            {
                let response =
                    decode_response(step, &hex::decode(text(&step["answers"][0]["hex"])).unwrap());
                let topics = response["topics"].as_array().unwrap().iter();
                let mut partitions = topics.flat_map(|one| one["partitions"].as_array().unwrap());
                let too_large = ErrorCode::OFFSET_METADATA_TOO_LARGE.0;
                partitions.any(|one| one["errorCode"] == too_large).then_some(CREATED)
            }
            (Some(0), "JoinGroupRequest") if step["json"]["memberId"] != "" => {
                let last = log.iter().rev().map(record).find(|(key, _)| is(key, EPOCH, group));
                last.filter(|(_, value)| !value[0].is_null()).map(|_| FORGOTTEN)
            }
            _ => None,
        };
        self.0.extend(reason.map(|reason| (group.to_owned(), reason)));
    }

    /// Accepts a difference that lies wholly in such a group.
    pub fn explain(&self, steps: &[Value], difference: &Difference) -> Option<&'static str> {
        let is_noted = |id: &Value| id.as_str().is_some_and(|id| self.0.contains_key(id));
        let [theirs, ours] = difference.answers.clone().map(|mut responses| {
            responses.retain(|ticket, _| !is_noted(&steps[*ticket]["json"]["groupId"]));
            let lists =
                responses.values_mut().flat_map(|one| one.as_object_mut().unwrap().values_mut());
            for list in lists.filter_map(Value::as_array_mut) {
                list.retain(|entry| !is_noted(&entry["groupId"]));
            }
            responses
        });
        let is_confined =
            theirs == ours && difference.records.keys().all(|key| is_noted(&group_of(key)));
        self.0.values().next().copied().filter(|_| is_confined)
    }
}

/// Accepts what Kafka's faults in consumer groups do to a heartbeat. `before` is the length of
/// Kafka's log before the step.
pub fn explain_heartbeat(
    step: &Value,
    difference: &Difference,
    kafka_log: &[Entry],
    before: usize,
) -> Option<&'static str> {
    let group = step["json"]["groupId"]
        .as_str()
        .filter(|_| step["request"] == "ConsumerGroupHeartbeatRequest")?;
    let profiles = |log: &[Entry]| {
        Vec::from_iter(log.iter().map(record).filter(|(key, _)| is(key, PROFILE, group)))
    };
    let differs_only_in = |fields: &[&str], kinds: &[&str]| {
        let [theirs, ours] = difference.answers.clone().map(|mut responses| {
            for response in responses.values_mut() {
                response
                    .as_object_mut()
                    .unwrap()
                    .retain(|field, _| !fields.contains(&field.as_str()));
            }
            responses
        });
        theirs == ours
            && difference.records.keys().all(|key| kinds.iter().any(|kind| is(key, kind, group)))
    };

    let is_tied = |log: &[Entry]| {
        let members = BTreeMap::from_iter(profiles(log));
        let votes =
            |name| members.values().filter(|value| value[0][1]["serverAssignor"] == name).count();
        votes("range") > 0 && votes("range") == votes("uniform")
    };
    let has_extra_epoch = difference
        .records
        .iter()
        .any(|(key, [theirs, ours])| is(key, EPOCH, group) && theirs.len() == ours.len() + 1);
    if (is_tied(&kafka_log[..before]) || is_tied(kafka_log))
        && has_extra_epoch
        && differs_only_in(&["memberEpoch", "assignment"], &[EPOCH, TARGET_EPOCH, TARGET, CURRENT])
    {
        return Some(TIED);
    }

    let is_another_member = |(key, value): &(String, Value)| {
        key.ends_with(&format!("{}}}", step["json"]["memberId"]))
            && value[0][1].get("instanceId").is_some_and(|id| *id != step["json"]["instanceId"])
    };
    let is_fenced = |response: &Value| response["errorCode"] == ErrorCode::FENCED_INSTANCE_ID.0;
    if step["json"]["memberEpoch"] == 0
        && difference.answers[1].values().any(is_fenced)
        && profiles(kafka_log).iter().any(is_another_member)
    {
        return Some(OVERWRITTEN);
    }

    let mut instances = BTreeMap::new();
    let is_renamed = profiles(kafka_log).into_iter().any(|(key, value)| {
        let new = value[0][1].get("instanceId").cloned();
        instances.insert(key, new.clone()).flatten().zip(new).is_some_and(|(old, new)| old != new)
    });
    (is_renamed && differs_only_in(&["memberEpoch", "assignment"], &[TARGET, CURRENT]))
        .then_some(RENAMED)
}

/// Whether a record's key has this type and group.
pub fn is(key: &str, kind: &str, group: &str) -> bool {
    key.split(' ').next() == Some(kind) && group_of(key) == group
}

pub fn group_of(key: &str) -> Value {
    let fields = key.split_once(' ').and_then(|(_, fields)| serde_json::from_str(fields).ok());
    let fields: Value = fields.unwrap_or_default();
    fields.get("groupId").unwrap_or(&fields["group"]).clone()
}

#[test]
fn known_kafka_bug_excuses_differences_only_in_affected_group() {
    let unlogged = Unlogged([("g".to_owned(), FORGOTTEN)].into());
    for (group, reason) in [("g", Some(FORGOTTEN)), ("h", None)] {
        let steps = [json!({"json": {"groupId": group}})];
        let responses = [69, 0].map(|code| [(0, json!({"errorCode": code}))].into());
        let difference = Difference { answers: responses, records: BTreeMap::new() };
        assert_eq!(unlogged.explain(&steps, &difference), reason);
    }
}
