//! Share group membership and share group offsets (KIP-932).

use super::prelude::*;

rules!(
    /// A member that joins keeps the id that it chose, and gets a heartbeat interval.
    #[api(SHARE_GROUP_HEARTBEAT)]
    fn member_keeps_its_own_id(t: &Session) {
        let worker = t.applicant();
        let joined = if_shares_are_on(t.send(worker.join())).ok();
        joined.is("member_id", worker.id).at_least("heartbeat_interval_ms", 1);
    }

    /// A join without a subscription gets INVALID_REQUEST.
    #[api(SHARE_GROUP_HEARTBEAT)]
    fn join_needs_a_subscription(t: &Session) {
        let join = t.applicant().join().with("subscribed_topic_names", NULL);
        if_shares_are_on(t.send(join)).error(E::INVALID_REQUEST);
    }

    /// A join with the id of a classic group gets GROUP_ID_NOT_FOUND.
    #[api(SHARE_GROUP_HEARTBEAT)]
    fn classic_group_is_not_joined(t: &Session) {
        let worker = Worker { group: t.member().group, ..t.applicant() };
        if_shares_are_on(t.send(worker.join())).error(E::GROUP_ID_NOT_FOUND);
    }

    /// If a topic has only one partition, both members of a share group are assigned that
    /// partition.
    #[api(SHARE_GROUP_HEARTBEAT)]
    fn members_share_a_partition(t: &Session) {
        let first = t.applicant();
        for worker in [&first, &first.colleague(), &first] {
            t.enlist(worker).at(0).is("topic_id", &first.partition.topic_id).is("partitions", [0]);
        }
    }

    /// A heartbeat with a future epoch gets FENCED_MEMBER_EPOCH.
    #[api(SHARE_GROUP_HEARTBEAT)]
    fn future_epoch_is_fenced(t: &Session) {
        let worker = member(t);
        t.send(worker.heartbeat().with("member_epoch", worker.epoch.get() + 9))
            .error(E::FENCED_MEMBER_EPOCH);
    }

    /// A heartbeat with member epoch -1 removes the member from the share group.
    #[api(SHARE_GROUP_HEARTBEAT)]
    fn member_leaves_with_minus_one(t: &Session) {
        let worker = member(t);
        t.send(worker.heartbeat().with("member_epoch", -1)).ok().is("member_epoch", -1);
        t.send(worker.heartbeat()).error(E::UNKNOWN_MEMBER_ID);
    }

    /// ShareGroupDescribe reports a member's epoch, subscription and assignment.
    #[api(SHARE_GROUP_DESCRIBE)]
    fn member_is_described(t: &Session) {
        let worker = member(t);
        let describe = request!(SHARE_GROUP_DESCRIBE { group_ids: [&worker.group] });
        let group = t.send(describe.to(worker.coordinator())).one("groups").ok();
        group
            .one("members")
            .is("member_id", &worker.id)
            .is("member_epoch", worker.epoch.get())
            .is("subscribed_topic_names", [&worker.partition.topic])
            .get("assignment")
            .one("topic_partitions")
            .is("topic_name", &worker.partition.topic)
            .is("partitions", [0]);
    }

    /// ListGroups reports a share group with the type `share`.
    #[api(LIST_GROUPS, "5+")]
    fn group_is_listed_with_its_type(t: &Session) {
        let worker = member(t);
        let groups = t.send(request!(LIST_GROUPS {}).to(worker.coordinator())).get("groups");
        groups.find("group_id", worker.group).is("group_type", "share");
    }

    /// Delivery begins at the start offset set by AlterShareGroupOffsets.
    #[api(ALTER_SHARE_GROUP_OFFSETS)]
    fn group_starts_at_the_altered_offset(t: &Session) {
        let worker = t.applicant_at(2);
        t.progress(&worker).is("start_offset", 2);
        t.enlist(&worker);
        t.delivery(&worker, &|fetch| fetch).one("acquired_records").is("first_offset", 2);
    }

    /// Altering the offsets of a group with members gets NON_EMPTY_GROUP.
    #[api(ALTER_SHARE_GROUP_OFFSETS)]
    fn only_an_empty_group_is_altered(t: &Session) {
        t.send(member(t).alter_offset(0)).error(E::NON_EMPTY_GROUP);
    }

    /// A share group's lag includes released records but not accepted records (KIP-1226).
    #[api(DESCRIBE_SHARE_GROUP_OFFSETS, "1+")]
    fn lag_leaves_out_accepted_records(t: &Session) {
        let worker = t.holder();
        t.in_turn(&worker, worker.acknowledge(&[ACCEPT, RELEASE, ACCEPT])).ok();
        t.progress(&worker).is("lag", 1);
    }

    /// After DeleteShareGroupOffsets, the group's start offset for the topic's partitions is -1.
    #[api(DELETE_SHARE_GROUP_OFFSETS)]
    fn deleted_offset_is_gone(t: &Session) {
        let worker = t.applicant_at(2);
        let topics = [fields! { topic_name: worker.partition.topic }];
        let delete = request!(DELETE_SHARE_GROUP_OFFSETS { group_id: worker.group, topics });
        t.send(delete.to(worker.coordinator())).ok().one("responses").ok();
        t.progress(&worker).is("start_offset", -1);
    }
);

/// Creates a share group and returns its only member, after it has received its assignment.
fn member(t: &Session<'_>) -> Worker {
    let _step = t.step("joining a share group");
    let worker = t.applicant();
    t.enlist(&worker);
    worker
}
