//! Counts group conversions, and lists the related Kafka bugs. As in `divergence.rs`, each bug excuses
//! only one specific difference, in the affected group.

use std::collections::{BTreeMap, BTreeSet};

use kafka_coordinator::groups::{GroupState, Summary, Topic};
use kafka_wire::{Base64Uuid, ErrorCode};
use serde_json::Value;

use crate::Counts;
use crate::compare::{Difference, record};
use crate::divergence::{CURRENT, EPOCH, PROFILE, TARGET, TARGET_EPOCH, group_of, is};
use crate::history::{Entry, kafka};

/// Kafka looks for each member's subscription under the protocol of the last generation.
const THROWS: &str =
    "listed: Kafka answers -1 to an upgrade before a protocol is chosen (ends the history)";
/// Its assignor throws, for example after a topic was created again with fewer partitions.
const NO_SUCH_PARTITION: &str = "listed: Kafka answers -1 if an upgraded member has a partition that is gone (ends the history)";
/// Kafka sends the waiting members away before it checks the new one.
const INTERRUPTED: &str =
    "listed: Kafka interrupts a rebalance for an upgrade that it refuses (ends the history)";
/// Only the requests of the new protocol and JoinGroup start Kafka's assignor.
const IDLE: &str =
    "listed: Kafka does not assign in a consumer group of classic members (ends the history)";
/// The order follows a hash, and those that come after the downgrade get a new session.
const SAME_DEADLINE: &str = "listed: loaded or upgraded members expire in another order around a downgrade (ends the history)";
/// A classic member returns with its old id and the new protocol. Kafka still awaits its SyncGroup.
const STALE_TIMER: &str =
    "listed: Kafka expires an upgraded member by its classic timer (ends the history)";
/// A JoinGroup does not cancel Kafka's revocation timer, which removes the member if its epoch is unchanged.
const ALREADY_REVOKED: &str =
    "listed: Kafka expires a member that revoked its partitions by JoinGroup (ends the history)";

const UPGRADES: &str = "upgrades";
const DOWNGRADES: &str = "downgrades";

const CLASSIC: &str = "GroupMetadataKey";
/// `group.consumer.session.timeout.ms`.
const SESSION_MS: i64 = 45_000;
/// The stored state of a member that must revoke partitions.
const UNREVOKED_PARTITIONS: i64 = 1;

/// Counts the groups with members that change their protocol in Kafka's records of one step.
pub fn count(entries: &[Entry], counts: &mut Counts) {
    for what in entries.windows(2).filter_map(conversion) {
        *counts.entry(what).or_default() += 1;
    }
}

/// The change of protocol that two records in a row show, if any.
fn conversion(pair: &[Entry]) -> Option<&'static str> {
    let written = |entry: &Entry| match entry {
        Entry::Record(record, _) => Some((record.key[1], record.value.is_some())),
        Entry::Marker { .. } => None,
    };
    match (written(&pair[0])?, written(&pair[1])?) {
        // The tombstone of a classic group, and the profile of a member.
        ((2, false), (5, true)) if is_classic(&record(&pair[1]).1) => Some(UPGRADES),
        // The tombstone of a consumer group, and a classic group.
        ((3, false), (2, true)) if has_members(&record(&pair[1]).1) => Some(DOWNGRADES),
        _ => None,
    }
}

/// Accepts what Kafka does to a heartbeat that would upgrade a group in the state `before`.
pub fn explain_upgrade(
    step: &Value,
    before: Option<Summary>,
    difference: &Difference,
) -> Option<&'static str> {
    let [theirs, ours] = &difference.answers;
    let at = usize::try_from(step["ticket"].as_u64()?).ok()?;
    let is_told_to_rejoin = |(ticket, response): (&usize, &Value)| {
        *ticket == at || response["errorCode"] == ErrorCode::REBALANCE_IN_PROGRESS.0
    };
    if step["request"] != "ConsumerGroupHeartbeatRequest"
        || step["json"]["memberEpoch"] != 0
        || !step["records"].as_array()?.is_empty()
        || !theirs.iter().all(is_told_to_rejoin)
    {
        return None;
    }

    let has_same_error = ours.len() == 1 && theirs.get(&at) == ours.get(&at);
    match before?.state {
        GroupState::PreparingRebalance if theirs.get(&at)?["errorCode"] == -1 => Some(THROWS),
        GroupState::PreparingRebalance | GroupState::CompletingRebalance => {
            (has_same_error && difference.records.is_empty()).then_some(INTERRUPTED)
        }
        _ => None,
    }
}

/// Accepts Kafka's error -1 if a target of the group in our `log` has a partition that its topic lacks.
pub fn explain_assignor(
    step: &Value,
    difference: &Difference,
    log: &[Entry],
    topics: &[Topic],
) -> Option<&'static str> {
    let (group, at) = (step["json"]["groupId"].as_str()?, step["ticket"].as_u64()? as usize);
    let throws = difference.answers[0].get(&at)?["errorCode"] == -1;
    let has_gone_partition = |(key, value): (String, Value)| {
        let mut targets = value[0][1]["topicPartitions"].as_array().into_iter().flatten();
        is(&key, TARGET, group) && targets.any(|one| topics.iter().any(|topic| exceeds(one, topic)))
    };
    (throws && log.iter().map(record).any(has_gone_partition)).then_some(NO_SUCH_PARTITION)
}

/// Accepts the target that we compute at a Heartbeat, if the group has only classic members.
pub fn explain_target(
    step: &Value,
    difference: &Difference,
    kafka_log: &[Entry],
) -> Option<&'static str> {
    let group =
        step["json"]["groupId"].as_str().filter(|_| step["request"] == "HeartbeatRequest")?;
    let profiles = kafka_log.iter().map(record).filter(|(key, _)| is(key, PROFILE, group));
    let profiles = BTreeMap::from_iter(profiles);
    let is_our_target = |(key, [theirs, _]): (&String, &[Vec<Value>; 2])| {
        theirs.is_empty() && [EPOCH, TARGET_EPOCH, TARGET].iter().any(|kind| is(key, kind, group))
    };

    let all_classic = profiles.values().all(|value| value[0].is_null() || is_classic(value));
    let records = &difference.records;
    (all_classic && !records.is_empty() && records.iter().all(is_our_target)).then_some(IDLE)
}

/// Accepts another order of the sessions that end in the last of `steps`, if that explains every group
/// whose records differ.
pub fn explain_timers(steps: &[Value], difference: &Difference) -> Option<&'static str> {
    let records = &difference.records;
    let is_explained = |key: &String| {
        group_of(key).as_str().is_some_and(|group| downgrades_at_deadline(steps, difference, group))
    };
    (!records.is_empty() && records.keys().all(is_explained)).then_some(SAME_DEADLINE)
}

/// Whether the downgrade of `group` differs, in a step in which several of its sessions end at once.
fn downgrades_at_deadline(steps: &[Value], difference: &Difference, group: &str) -> bool {
    // A reload or an upgrade starts the sessions of all members at once.
    let is_upgrade = |pair: &[Entry]| {
        conversion(pair) == Some(UPGRADES) && is(&record(&pair[0]).0, CLASSIC, group)
    };
    let start = steps
        .iter()
        .rposition(|step| step["reload"] == true || kafka(step).entries.windows(2).any(is_upgrade));
    let downgrades = difference
        .records
        .iter()
        .any(|(key, sides)| is(key, CLASSIC, group) && sides.iter().flatten().any(has_members));
    let is_due = |start: usize| {
        let mut timeouts = shared_classic_timeouts(&steps[start], group);
        timeouts.push(SESSION_MS);
        timeouts.into_iter().any(|ms| ends_in_last_step(&steps[start..], ms))
    };
    downgrades && start.is_some_and(is_due)
}

/// The session timeouts that at least two classic members have, if `step` upgrades their group.
/// Unlike a reload, an upgrade starts each session with the member's own timeout.
fn shared_classic_timeouts(step: &Value, group: &str) -> Vec<i64> {
    let profiles = BTreeMap::from_iter(records_of(step).filter(|(key, _)| is(key, PROFILE, group)));
    let timeout =
        |profile: &Value| profile[0][1]["classicMemberMetadata"]["sessionTimeoutMs"].as_i64();
    let mut seen = BTreeSet::new();
    profiles.values().filter_map(timeout).filter(|ms| !seen.insert(*ms)).collect()
}

/// Accepts that only Kafka expires a member of the new protocol, just when the time runs out that a
/// JoinGroup of that member had left for its SyncGroup.
pub fn explain_expiry(steps: &[Value], difference: &Difference) -> Option<&'static str> {
    let key = removed_only_by_kafka(difference).next()?;
    let (_, earlier) = steps.split_last()?;
    let (_, profile) =
        earlier.iter().flat_map(records_of).filter(|(other, _)| other == key).last()?;
    let is_due = earlier.iter().enumerate().any(|(at, step)| {
        let is_named = key.contains(&step["json"]["memberId"].to_string());
        let timeout_ms = step["json"]["rebalanceTimeoutMs"].as_i64();
        step["request"] == "JoinGroupRequest"
            && step["json"]["groupId"] == group_of(key)
            && (is_named || records_of(step).any(|(other, _)| other == *key))
            && timeout_ms.is_some_and(|ms| ends_in_last_step(&steps[at..], ms))
    });
    (is_confined(difference, key) && is_due && !is_classic(&profile)).then_some(STALE_TIMER)
}

/// Accepts that only Kafka expires a member, exactly at the deadline of a revocation that it has completed.
pub fn explain_revocation(steps: &[Value], difference: &Difference) -> Option<&'static str> {
    let key =
        removed_only_by_kafka(difference).find(|key| stale_revocation_timer_fires(steps, key))?;
    is_confined(difference, key).then_some(ALREADY_REVOKED)
}

/// Whether Kafka's revocation timer for a member fires in the last step, although nothing is left to revoke.
fn stale_revocation_timer_fires(steps: &[Value], profile_key: &str) -> bool {
    let current_key = profile_key.replacen(PROFILE, CURRENT, 1);
    let is_revoking = |current: &Value| current[0][1]["state"] == UNREVOKED_PARTITIONS;
    let epoch = |current: &Value| current[0][1]["memberEpoch"].as_i64();

    let mut profile = Value::Null;
    let mut current = Value::Null;
    let mut timer = None;
    for (at, step) in steps[..steps.len() - 1].iter().enumerate() {
        let mut written = BTreeMap::from_iter(records_of(step));
        let is_reconciled = written.contains_key(&current_key);
        profile = written.remove(profile_key).unwrap_or(profile);
        current = written.remove(&current_key).unwrap_or(current);

        // For a classic member, only a reload starts or cancels the timer.
        if step["reload"] == true || is_reconciled && !is_classic(&profile) {
            let timeout_ms = profile[0][1]["rebalanceTimeoutMs"].as_i64();
            timer =
                timeout_ms.filter(|_| is_revoking(&current)).map(|ms| (at, ms, epoch(&current)));
        }
    }
    timer.is_some_and(|(start, timeout_ms, start_epoch)| {
        !is_revoking(&current)
            && epoch(&current) == start_epoch
            && ends_in_last_step(&steps[start..], timeout_ms)
    })
}

/// Whether the responses are equal, and only records in the group of `key` differ.
fn is_confined(difference: &Difference, key: &str) -> bool {
    difference.answers[0] == difference.answers[1]
        && difference.records.keys().all(|other| group_of(other) == group_of(key))
}

/// The profile keys of the members that only Kafka removes.
fn removed_only_by_kafka(difference: &Difference) -> impl Iterator<Item = &String> {
    difference.records.iter().filter_map(|(key, [theirs, ours])| {
        let is_removed = key.starts_with(PROFILE) && theirs.len() == 1 && theirs[0][0].is_null();
        (is_removed && ours.is_empty()).then_some(key)
    })
}

/// Whether a timer that starts in the first of `steps` runs out in the last.
fn ends_in_last_step(steps: &[Value], timeout_ms: i64) -> bool {
    let duration = |step: &Value| step["advance_ms"].as_i64().unwrap_or(0);
    let end: i64 = steps.iter().map(duration).sum();
    let before = end - steps.last().map_or(0, duration);
    (before + 1..=end).contains(&timeout_ms)
}

/// The keys and values that Kafka wrote in a step.
fn records_of(step: &Value) -> impl Iterator<Item = (String, Value)> {
    kafka(step).entries.into_iter().map(|entry| record(&entry))
}

/// Whether a target has a partition that the topic lacks.
fn exceeds(target: &Value, topic: &Topic) -> bool {
    let mut indexes = target["partitions"].as_array().into_iter().flatten();
    target["topicId"] == Base64Uuid(topic.id).to_string()
        && indexes.any(|index| index.as_i64() >= Some(topic.partitions.into()))
}

fn is_classic(profile: &Value) -> bool {
    profile[0][1]["classicMemberMetadata"].is_object()
}

fn has_members(group: &Value) -> bool {
    group[0][1]["members"].as_array().is_some_and(|members| !members.is_empty())
}

#[test]
fn expiry_order_excuses_only_groups_that_downgrade_at_the_deadline() {
    use serde_json::json;

    let classic = vec![json!([[3, {"members": [{}]}], null])];
    let downgrade = |group| (format!("{CLASSIC} {}", json!({"group": group})), classic.clone());
    let epoch = |group| (format!("{EPOCH} {}", json!({"groupId": group})), vec![Value::Null]);
    for (ours, advance_ms, is_excused) in [
        (vec![downgrade("g"), downgrade("h"), epoch("h")], SESSION_MS, true),
        (vec![downgrade("g"), downgrade("h")], SESSION_MS - 1, false),
        (vec![downgrade("g"), epoch("h")], SESSION_MS, false),
        (vec![], SESSION_MS, false),
    ] {
        let steps = [
            json!({"reload": true, "answers": [], "records": []}),
            json!({"advance_ms": advance_ms, "answers": [], "records": []}),
        ];
        let records = ours.into_iter().map(|(key, values)| (key, [Vec::new(), values])).collect();
        let difference = Difference { answers: Default::default(), records };
        assert_eq!(explain_timers(&steps, &difference).is_some(), is_excused);
    }
}

#[test]
fn expiry_order_after_an_upgrade_needs_two_members_with_one_deadline() {
    use kafka_wire::{json, messages};
    use serde_json::json;

    let encode = |prefix: &str, name: &str, fields: Value| {
        let body = json::encode(messages::schema(name).unwrap(), &fields.into(), 0).unwrap();
        format!("{prefix}{}", hex::encode(body))
    };
    let profile = |member: &str, timeout_ms: i64| {
        let key = json!({"groupId": "g", "memberId": member});
        let value = json!({
            "instanceId": null,
            "rackId": null,
            "clientId": "",
            "clientHost": "",
            "subscribedTopicNames": [],
            "subscribedTopicRegex": null,
            "rebalanceTimeoutMs": 60_000,
            "serverAssignor": null,
            "classicMemberMetadata": {"sessionTimeoutMs": timeout_ms, "supportedProtocols": []},
        });
        json!({
            "key": encode("0005", PROFILE, key),
            "value": encode("0000", "ConsumerGroupMemberMetadataValue", value),
        })
    };
    let group = json!({"group": "g"});
    let tombstone = json!({"key": encode("0002", CLASSIC, group.clone()), "value": null});
    let downgrade = [Vec::new(), vec![json!([[3, {"members": [{}]}], null])]];
    let records = [(format!("{CLASSIC} {group}"), downgrade)].into();
    let difference = Difference { answers: Default::default(), records };

    for (second_timeout_ms, advance_ms, is_excused) in
        [(10_000, 10_000, true), (10_000, 9_999, false), (9_999, 10_000, false)]
    {
        let upgrade = json!([tombstone, profile("a", 10_000), profile("b", second_timeout_ms)]);
        let steps = [
            json!({"answers": [], "records": upgrade}),
            json!({"advance_ms": advance_ms, "answers": [], "records": []}),
        ];
        assert_eq!(explain_timers(&steps, &difference).is_some(), is_excused);
    }
}

#[test]
fn revocation_timer_excuses_only_a_completed_revocation_at_its_deadline() {
    let key = format!(r#"{PROFILE} {{"groupId":"g","memberId":"m"}}"#);
    let tombstone = [vec![Value::Null], Vec::new()];
    let removal = Difference { answers: Default::default(), records: [(key, tombstone)].into() };

    let mut excused = Vec::new();
    for line in include_str!("../../../../data/revocations.jsonl").lines() {
        let mut counts = Counts::new();
        crate::history::play(line, true, &mut counts).unwrap();
        let has_kafka_bug = counts.contains_key(ALREADY_REVOKED);

        // The last step of each history is the final millisecond of the rebalance timeout.
        let history: Value = serde_json::from_str(line).unwrap();
        let name = &history["seed"];
        let steps = history["steps"].as_array().unwrap();
        assert_eq!(explain_revocation(steps, &removal).is_some(), has_kafka_bug, "{name}");
        assert_eq!(explain_revocation(&steps[..steps.len() - 1], &removal), None, "{name}");
        if has_kafka_bug {
            excused.push(name.clone());
        }
    }
    assert_eq!(excused, ["revokes by JoinGroup", "classic member revokes after a reload"]);
}
