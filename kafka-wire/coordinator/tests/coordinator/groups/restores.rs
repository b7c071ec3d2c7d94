//! After a restore, every member rejoins, and none can commit its old position first.

use kafka_coordinator::groups::{Client, GroupResponse, GroupState, Groups};
use kafka_coordinator::internal::uncommitted_partitions;
use kafka_wire::ErrorCode as E;
use kafka_wire::messages::*;

use super::support::{Broker, commit, config, consumer_join, join, topic};

const DELAY_MS: i32 = 3000;

fn reload(broker: &mut Broker) {
    let mut config = config();
    config.group_initial_rebalance_delay_ms = DELAY_MS;
    broker.groups = Groups::new(config, broker.log.len() as u64 + 2);
    broker.groups.put_topic(topic(0, 2));
    broker.log.iter().for_each(|record| broker.groups.replay(record, None).unwrap());
}

/// A coordinator in which the group `g` has committed offset 20.
fn with_offset() -> Broker {
    let mut broker = Broker::new(config(), &[]);
    reload(&mut broker);
    assert_eq!(broker.commit(commit("g", 0, 20, "")), E::NONE);
    broker
}

fn restore(broker: &mut Broker) {
    reload(broker);
    assert!(!broker.groups.fence_all(broker.now));
    broker.drain();
    assert!(broker.groups.fence_all(broker.now));
}

/// Sends the JoinGroup of a static member, and returns all responses that are then ready.
fn begin_join(broker: &mut Broker, instance: &str) -> Vec<GroupResponse> {
    let request = JoinGroupRequest { group_instance_id: Some(instance.into()), ..join("g", 0) };
    broker.groups.handle(broker.now, (), &Client::new("c", "/127.0.0.1"), 5, request.into());
    broker.drain()
}

/// Restores a stable classic group with the members `a` and `b`, and returns a commit of `a`.
fn restored_classic_group() -> (Broker, OffsetCommitRequest) {
    let mut broker = with_offset();
    begin_join(&mut broker, "a");
    begin_join(&mut broker, "b");
    broker.now += 2 * i64::from(DELAY_MS);
    broker.groups.advance(broker.now);
    let joined: JoinGroupResponse = broker.drain().remove(0).try_into().unwrap();
    let a = joined.members.iter().find(|it| it.group_instance_id.as_deref() == Some("a")).unwrap();

    let sync = SyncGroupRequest {
        group_id: "g".into(),
        generation_id: joined.generation_id,
        member_id: joined.leader.clone(),
        ..Default::default()
    };
    assert_eq!(broker.send(3, sync).error_code, E::NONE);
    restore(&mut broker);

    let commit = OffsetCommitRequest {
        generation_id_or_member_epoch: joined.generation_id,
        member_id: a.member_id.clone(),
        group_instance_id: a.group_instance_id.clone(),
        ..commit("g", 0, 40, "")
    };
    (broker, commit)
}

fn state(broker: &Broker) -> (GroupState, usize) {
    let summary = broker.groups.summary("g").unwrap();
    (summary.state, summary.members)
}

#[test]
fn classic_members_cannot_commit_and_resume_once_all_have_rejoined() {
    let (mut broker, old) = restored_classic_group();
    assert_eq!(broker.commit(old), E::UNKNOWN_MEMBER_ID);
    assert_eq!(broker.commit(commit("g", 0, 40, "")), E::UNKNOWN_MEMBER_ID);

    assert_eq!(begin_join(&mut broker, "a").len(), 0);
    assert_eq!(begin_join(&mut broker, "b").len(), 2);
    assert_eq!(state(&broker), (GroupState::CompletingRebalance, 2));
    assert_eq!(broker.groups.committed("g", "t0", 0), Some(20));
}

#[test]
fn classic_group_waits_only_briefly_for_a_member_that_is_gone() {
    let (mut broker, _) = restored_classic_group();
    begin_join(&mut broker, "a");
    broker.wait(DELAY_MS.into());
    assert_eq!(state(&broker), (GroupState::CompletingRebalance, 1));
}

#[test]
fn classic_group_is_empty_after_a_session_timeout_or_a_reload() {
    for is_reloaded in [false, true] {
        let (mut broker, old) = restored_classic_group();
        if is_reloaded {
            reload(&mut broker)
        } else {
            broker.wait(10_000)
        }
        assert_eq!(state(&broker), (GroupState::Empty, 0));
        assert_eq!(broker.commit(commit("g", 0, 5, "")), E::NONE);
        assert_eq!(broker.commit(old), E::UNKNOWN_MEMBER_ID);
    }
}

#[test]
fn static_member_of_a_consumer_group_rejoins_even_with_a_newer_id() {
    let member = |id, member_epoch| ConsumerGroupHeartbeatRequest {
        instance_id: Some("a".into()),
        member_epoch,
        ..consumer_join("g", id)
    };
    for id in ["in the backup", "restarted since"] {
        let mut broker = with_offset();
        let epoch = broker.send(1, member("in the backup", 0)).member_epoch;
        restore(&mut broker);
        assert_eq!(broker.send(1, member(id, epoch)).error_code, E::UNKNOWN_MEMBER_ID);

        let assignment = broker.send(1, member(id, 0)).assignment.unwrap();
        assert_eq!(assignment.topic_partitions[0].partitions, [0, 1]);
        assert_eq!(broker.groups.committed("g", "t0", 0), Some(20));
    }
}

#[test]
fn member_of_a_group_that_is_not_in_the_backup_rejoins_without_committing() {
    for (first_request, is_classic) in
        [("heartbeat", true), ("commit", true), ("heartbeat", false), ("commit", false)]
    {
        let mut broker = Broker::new(config(), &[topic(0, 2)]);
        assert!(broker.groups.fence_all(broker.now));

        let code = match (first_request, is_classic) {
            ("commit", _) => broker.commit(OffsetCommitRequest {
                member_id: "old".into(),
                generation_id_or_member_epoch: 1,
                ..commit("g", 0, 40, "")
            }),
            (_, true) => {
                let (group_id, member_id) = ("g".into(), "old".into());
                broker
                    .send(
                        3,
                        HeartbeatRequest {
                            group_id,
                            member_id,
                            generation_id: 1,
                            ..Default::default()
                        },
                    )
                    .error_code
            }
            (_, false) => {
                let request =
                    ConsumerGroupHeartbeatRequest { member_epoch: 1, ..consumer_join("g", "old") };
                broker.send(1, request).error_code
            }
        };
        assert_eq!(code, E::UNKNOWN_MEMBER_ID);

        if is_classic {
            assert_eq!(broker.commit(commit("g", 0, 40, "")), E::UNKNOWN_MEMBER_ID);
            assert_eq!(broker.send(3, join("g", 0)).error_code, E::NONE);
        } else {
            assert_eq!(broker.send(1, consumer_join("g", "old")).error_code, E::NONE);
        }
        assert_eq!(broker.commit(commit("without members", 0, 5, "")), E::NONE);
    }
}

/// The partitions whose producers would wait for a group, if a second topic exists.
fn uncommitted(broker: &mut Broker) -> Vec<String> {
    broker.groups.put_topic(topic(1, 1));
    let found = uncommitted_partitions(&broker.groups);
    found.iter().map(|(_, topic, index)| format!("{topic}-{index}")).collect()
}

#[test]
fn only_subscribed_partitions_count_as_uncommitted() {
    let mut broker = with_offset();
    assert_eq!(broker.send(1, consumer_join("g", "a")).error_code, E::NONE);
    assert_eq!(uncommitted(&mut broker), ["t0-1"]);
}

#[test]
fn every_topic_counts_if_a_subscription_cannot_be_decoded() {
    let mut broker = with_offset();
    begin_join(&mut broker, "a");
    broker.now += 2 * i64::from(DELAY_MS);
    broker.groups.advance(broker.now);

    assert_eq!(state(&broker), (GroupState::CompletingRebalance, 1));
    assert_eq!(uncommitted(&mut broker), ["t0-1", "t1-0"]);
}
