//! DescribeGroups, ListGroups and DeleteGroups.

use super::prelude::*;

rules!(
    /// DescribeGroups reports a stable group's state, protocol type and protocol.
    #[api(DESCRIBE_GROUPS)]
    fn stable_group_is_described(t: &Session) {
        let group = t.member().group;
        let described =
            described(t, &group).ok().is("group_id", &group).is("group_state", "Stable");
        described.is("protocol_type", "consumer").is("protocol_data", "range");
    }

    /// DescribeGroups reports a member's client id, metadata and assignment.
    #[api(DESCRIBE_GROUPS)]
    fn member_is_described(t: &Session) {
        let member = t.member();
        let described = described(t, &member.group)
            .one("members")
            .is("member_id", &member.id)
            .is("client_id", &t.prefix);
        described
            .is("member_metadata", user_data("range"))
            .is("member_assignment", user_data(&member.id));
    }

    /// A group that is waiting for its leader's assignment is in the state CompletingRebalance.
    #[api(DESCRIBE_GROUPS)]
    fn group_completes_its_rebalance(t: &Session) {
        // Kafka describes only replicated group state, and only SyncGroup waits for replication.
        let leader = t.member();
        t.send(leader.join()).ok();
        described(t, &leader.group).ok().is("group_state", "CompletingRebalance");
    }

    /// A group that is waiting for its members to rejoin is in the state PreparingRebalance.
    #[api(DESCRIBE_GROUPS)]
    fn group_prepares_its_rebalance(t: &Session) {
        let (first, _second) = t.rebalancing();
        described(t, &first.group).ok().is("group_state", "PreparingRebalance");
    }

    /// A group that has committed offsets but no members is in the state Empty.
    #[api(DESCRIBE_GROUPS)]
    fn group_without_members_is_empty(t: &Session) {
        described(t, &t.group_with_offset().0.group)
            .ok()
            .is("group_state", "Empty")
            .get("members")
            .has_len(0);
    }

    /// Before version 6, an unknown group is reported in the state Dead, without an error.
    #[api(DESCRIBE_GROUPS, "0-5")]
    fn unknown_group_is_dead(t: &Session) {
        described(t, &t.outsider().group).ok().is("group_state", "Dead");
    }

    /// From version 6, an unknown group gets GROUP_ID_NOT_FOUND (KIP-1043).
    #[api(DESCRIBE_GROUPS, "6+")]
    fn unknown_group_is_not_found(t: &Session) {
        described(t, &t.outsider().group).error(E::GROUP_ID_NOT_FOUND);
    }

    /// A coordinator lists its groups with their protocol type, state and type.
    #[api(LIST_GROUPS)]
    fn group_is_listed(t: &Session) {
        listed_after_sync(t, &t.member())
            .is("protocol_type", "consumer")
            .is("group_state", "Stable")
            .is("group_type", "classic");
    }

    /// ListGroups can filter by state (KIP-518).
    #[api(LIST_GROUPS, "4+")]
    fn states_select_groups(t: &Session) {
        let member = t.member();
        listed_after_sync(t, &member);
        listed(t, &member, "states_filter", "Stable").find("group_id", &member.group);
        listed(t, &member, "states_filter", "Empty").has_none_with("group_id", &member.group);
    }

    /// ListGroups can filter by type (KIP-848).
    #[api(LIST_GROUPS, "5+")]
    fn types_select_groups(t: &Session) {
        let member = t.member();
        listed(t, &member, "types_filter", "Classic").find("group_id", &member.group);
        listed(t, &member, "types_filter", "Consumer").has_none_with("group_id", &member.group);
    }

    /// Deleting a group deletes its offsets (KIP-229).
    #[api(DELETE_GROUPS)]
    fn deleted_group_loses_its_offsets(t: &Session) {
        let (client, partition) = t.group_with_offset();
        t.send(delete_group(&client.group)).one("results").ok().is("group_id", &client.group);
        t.committed(&client, &partition).is("committed_offset", -1);
    }

    /// Deleting a group with members gets NON_EMPTY_GROUP.
    #[api(DELETE_GROUPS)]
    fn active_group_cannot_be_deleted(t: &Session) {
        t.send(delete_group(&t.member().group)).one("results").error(E::NON_EMPTY_GROUP);
    }

    /// A group can be deleted after its last member has left, and a second deletion fails.
    #[api(DELETE_GROUPS)]
    fn abandoned_group_is_deleted_once(t: &Session) {
        // Kafka may drop a group without offsets by itself.
        let partition = t.partition();
        let member = t.member();
        t.result(member.commit(&partition, 3)).ok();
        t.left(member.leave()).ok();

        for code in [E::NONE, E::GROUP_ID_NOT_FOUND] {
            t.send(delete_group(&member.group)).one("results").error(code);
        }
    }

    /// Deleting an unknown group gets GROUP_ID_NOT_FOUND.
    #[api(DELETE_GROUPS)]
    fn unknown_group_cannot_be_deleted(t: &Session) {
        t.send(delete_group(&t.outsider().group)).one("results").error(E::GROUP_ID_NOT_FOUND);
    }
);

#[track_caller]
fn described(t: &Session<'_>, group: &str) -> Field {
    t.send(describe_group(group)).one("groups")
}

/// Returns the group's ListGroups entry once it has left the state CompletingRebalance. Kafka before
/// 4.0 responds to SyncGroup just before it changes the state. DescribeGroups waits for the group's
/// lock, but ListGroups does not.
#[track_caller]
fn listed_after_sync(t: &Session<'_>, member: &Member) -> Field {
    let mut backoff = t.backoff();
    loop {
        let groups = t.send(request!(LIST_GROUPS {}).to(member.route())).ok().get("groups");
        let group = groups.find("group_id", &member.group);
        let is_early =
            group.has("group_state") && group.text("group_state") == "CompletingRebalance";
        if !is_early || !backoff.pause() {
            return group;
        }
    }
}

/// Sends ListGroups with a single-value filter to the member's coordinator, and returns the groups.
#[track_caller]
fn listed(t: &Session<'_>, member: &Member, filter: &'static str, value: &str) -> Field {
    t.send(request!(LIST_GROUPS {}).with(filter, [value]).to(member.route())).ok().get("groups")
}
