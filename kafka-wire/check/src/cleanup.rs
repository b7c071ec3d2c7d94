//! Deletes the resources that a check created, whether it passed or failed.

use kafka_wire::{ApiKey, ErrorCode};

use crate::request::{Request, Route, request};
use crate::session::{Kind, Session};
use crate::steps::groups::{delete_group, describe_group};
use crate::steps::topics::{delete_topic, metadata};
use crate::stop::{self, Stop, fail};
use crate::value::fields;

/// Deletes the check's topics and groups, and returns the names of any that could not be deleted. A
/// topic or group is not reported if the broker has no API to delete it.
pub(crate) fn clean_up(t: &Session<'_>) -> Vec<String> {
    t.is_cleaning.set(true);
    let names = t.names.take();

    // End transactions first, because an open transaction keeps its group alive.
    let mut left = Vec::new();
    for kind in [Kind::Transaction, Kind::Group, Kind::Topic] {
        for (_, name) in names.iter().filter(|(each, _)| *each == kind) {
            let removed = stop::catch(&mut || match kind {
                // Bumping the producer epoch aborts any open transaction.
                Kind::Transaction => drop(t.send(t.init(name))),
                Kind::Group => remove_group(t, name),
                Kind::Topic => remove_topic(t, name),
            });
            let is_left = match (kind, removed) {
                (Kind::Transaction, _) | (_, Ok(())) => false,
                (Kind::Topic, Err(Stop::Skip(_))) => {
                    t.supports(ApiKey::DELETE_TOPICS) && topic_exists(t, name)
                }
                (Kind::Group, Err(Stop::Skip(_))) => {
                    t.supports(ApiKey::DELETE_GROUPS) && group_exists(t, name)
                }
                (_, Err(stop)) => matches!(stop, Stop::Wrong(..) | Stop::Late(..)),
            };
            if is_left {
                left.push(name.clone());
            }
        }
    }
    left
}

fn remove_topic(t: &Session<'_>, name: &str) {
    t.send(delete_topic(name).setup()).one("responses").error_in(&[
        ErrorCode::NONE,
        ErrorCode::UNKNOWN_TOPIC_OR_PARTITION,
        ErrorCode::INVALID_TOPIC_EXCEPTION,
    ]);
}

/// Checks whether a topic was left behind, which happens if the broker allows creating topics but
/// not deleting them.
fn topic_exists(t: &Session<'_>, name: &str) -> bool {
    stop::catch(&mut || drop(t.send(metadata(name).since(4).setup()).one("topics").ok())).is_ok()
}

/// Same as [`topic_exists`], for a group. Unlike DescribeGroups, ListGroups covers all group types.
fn group_exists(t: &Session<'_>, group: &str) -> bool {
    let list = || request!(LIST_GROUPS {}).to(Route::Group(group.to_owned())).setup();
    stop::catch(&mut || drop(t.send(list()).get("groups").find("group_id", group))).is_ok()
}

fn remove_group(t: &Session<'_>, group: &str) {
    // Retry, because a pending join can add a member after the others have been removed.
    for _ in 0..3 {
        let result = t.send(delete_group(group).setup()).one("results");
        if result.code() != ErrorCode::NON_EMPTY_GROUP {
            result.error_in(&[ErrorCode::NONE, ErrorCode::GROUP_ID_NOT_FOUND]);
            return;
        }
        remove_members(t, group);
    }
    fail(format!("group {group} still has members"));
}

fn remove_members(t: &Session<'_>, group: &str) {
    for member in t.send(describe_group(group).setup()).one("groups").get("members").elements() {
        let member = t.client_of(group.to_owned()).named(&member.text("member_id"));
        t.send(member.leave().setup());
    }

    // Consumer groups and share groups differ only in their APIs.
    let route = Route::Group(group.to_owned());
    for (describe, heartbeat) in [
        (ApiKey::CONSUMER_GROUP_DESCRIBE, ApiKey::CONSUMER_GROUP_HEARTBEAT),
        (ApiKey::SHARE_GROUP_DESCRIBE, ApiKey::SHARE_GROUP_HEARTBEAT),
    ] {
        if !t.supports(describe) {
            continue;
        }
        let describe = Request::new(describe, fields! { group_ids: [group] }).to(route.clone());
        for member in t.send(describe).one("groups").get("members").elements() {
            let member_id = member.get("member_id");
            let leave = fields! { group_id: group, member_id, member_epoch: -1 };
            t.send(Request::new(heartbeat, leave).to(route.clone()));
        }
    }
}
