//! The classic group protocol: JoinGroup, SyncGroup, Heartbeat and LeaveGroup.

use super::prelude::*;

rules!(
    /// The first member to join becomes the group's leader, and finds its own metadata in the
    /// member list.
    #[api(JOIN_GROUP)]
    fn first_member_leads(t: &Session) {
        let joined =
            t.join(t.outsider().join()).ok().is_not("member_id", "").at_least("generation_id", 1);
        joined.is("leader", joined.get("member_id"));
        joined
            .one("members")
            .is("member_id", joined.get("member_id"))
            .is("metadata", user_data("range"));
    }

    /// The response names the chosen protocol and, from version 7, its type (KIP-559).
    #[api(JOIN_GROUP)]
    fn first_protocol_is_preferred(t: &Session) {
        let join = t.outsider().join().with("protocols", protocols(&["sticky", "range"]));
        t.join(join).ok().is("protocol_name", "sticky").is("protocol_type", "consumer");
    }

    /// From version 4, a new member first gets MEMBER_ID_REQUIRED with its id (KIP-394).
    #[api(JOIN_GROUP, "4+")]
    fn new_member_first_gets_its_id(t: &Session) {
        t.send(t.outsider().join()).error(E::MEMBER_ID_REQUIRED).is_not("member_id", "");
    }

    /// Before version 4, a new member joins in one step.
    #[api(JOIN_GROUP, "0-3")]
    fn old_client_joins_in_one_step(t: &Session) {
        t.send(t.outsider().join()).ok().is_not("member_id", "");
    }

    /// A join with a member id that the group did not issue gets UNKNOWN_MEMBER_ID.
    #[api(JOIN_GROUP)]
    fn join_needs_a_known_id(t: &Session) {
        t.send(t.member().stranger().join()).error(E::UNKNOWN_MEMBER_ID);
    }

    /// A session timeout below group.min.session.timeout.ms gets INVALID_SESSION_TIMEOUT.
    #[api(JOIN_GROUP)]
    fn short_session_is_refused(t: &Session) {
        let timeout = t.numeric_setting("group.min.session.timeout.ms") - 1;
        let join = t.outsider().join().with("session_timeout_ms", timeout);
        t.send(join.provoking(E::INVALID_SESSION_TIMEOUT)).error(E::INVALID_SESSION_TIMEOUT);
    }

    /// A join without protocols gets INCONSISTENT_GROUP_PROTOCOL.
    #[api(JOIN_GROUP)]
    fn join_needs_a_protocol(t: &Session) {
        t.join(t.outsider().join().with("protocols", EMPTY)).error(E::INCONSISTENT_GROUP_PROTOCOL);
    }

    /// A member whose protocol type differs from the group's gets INCONSISTENT_GROUP_PROTOCOL.
    #[api(JOIN_GROUP)]
    fn protocol_type_must_match(t: &Session) {
        t.join(t.member().newcomer().with("protocol_type", "connect"))
            .error(E::INCONSISTENT_GROUP_PROTOCOL);
    }

    /// A member that shares no protocol with the group gets INCONSISTENT_GROUP_PROTOCOL.
    #[api(JOIN_GROUP)]
    fn members_need_a_common_protocol(t: &Session) {
        t.join(t.member().newcomer().with("protocols", protocols(&["sticky"])))
            .error(E::INCONSISTENT_GROUP_PROTOCOL);
    }

    /// The group chooses a protocol that all members support.
    #[api(JOIN_GROUP)]
    fn common_protocol_is_chosen(t: &Session) {
        let first = t.member();
        let second = t
            .rebalance(&first, first.newcomer().with("protocols", protocols(&["sticky", "range"])));
        t.send(first.join().with("protocols", protocols(&["roundrobin", "range"])))
            .ok()
            .is("protocol_name", "range");
        second.finish().ok().is("protocol_name", "range");
    }

    /// A rebalance puts all members into the next generation.
    #[api(JOIN_GROUP)]
    fn rebalance_raises_the_generation(t: &Session) {
        let (first, second) = t.rebalancing();
        t.send(first.join())
            .ok()
            .is("generation_id", first.generation + 1)
            .is("member_id", &first.id);
        second.finish().ok().is("generation_id", first.generation + 1);
    }

    /// Only the leader gets the list of members.
    #[api(JOIN_GROUP)]
    fn only_the_leader_sees_the_members(t: &Session) {
        let [(leader, led), (follower, followed)] = t.pair();
        led.get("members").each("member_id").equals_unordered([&leader.id, &follower.id]);
        followed.is("leader", &leader.id).get("members").has_len(0);
    }

    /// A follower that rejoins unchanged gets the current generation, without a rebalance.
    #[api(JOIN_GROUP)]
    fn unchanged_follower_causes_no_rebalance(t: &Session) {
        let (leader, follower) = t.stable_pair();
        t.send(follower.join()).ok().is("generation_id", follower.generation);
        t.send(leader.heartbeat()).ok();
    }

    /// A leader that rejoins starts a new generation, so that it can reassign partitions.
    #[api(JOIN_GROUP)]
    fn leader_can_start_a_rebalance(t: &Session) {
        let leader = t.member();
        t.send(leader.join()).ok().is("generation_id", leader.generation + 1);
    }

    /// A member that does not rejoin within the rebalance timeout is removed (KIP-62).
    #[api(JOIN_GROUP, "1+")]
    fn slow_member_is_left_out(t: &Session) {
        let client = t.outsider();
        let join = client.join().with("rebalance_timeout_ms", 500);
        let slow = client.after(&t.join(join.clone()));
        // The timeout also bounds the wait for this request, so a busy broker may refuse it.
        t.send(slow.sync(&[]));

        let joined = t.join(join).ok();
        joined.one("members").is_not("member_id", slow.id);
    }

    /// The leader gets the assignment that it gave itself.
    #[api(SYNC_GROUP)]
    fn leader_gets_its_assignment(t: &Session) {
        let leader = t.joined();
        let synced = t.send(leader.sync(&[&leader])).ok().is("assignment", user_data(&leader.id));
        synced.is("protocol_type", "consumer").is("protocol_name", "range");
    }

    /// A follower's SyncGroup waits for the leader's assignment.
    #[api(SYNC_GROUP)]
    fn follower_waits_for_the_leader(t: &Session) {
        let [(leader, _), (follower, _)] = t.pair();
        let waiting = t.start(follower.sync(&[]));
        waiting.connection.responds_within(Duration::from_millis(30));
        t.send(leader.sync(&[&leader, &follower])).ok();
        waiting.finish().ok().is("assignment", user_data(&follower.id));
    }

    /// A follower that syncs after the leader gets its assignment too.
    #[api(SYNC_GROUP)]
    fn late_follower_gets_its_assignment(t: &Session) {
        let [(leader, _), (follower, _)] = t.pair();
        t.send(leader.sync(&[&leader, &follower])).ok();
        t.send(follower.sync(&[])).ok().is("assignment", user_data(&follower.id));
    }

    /// A member that is missing from the leader's SyncGroup request gets an empty assignment.
    #[api(SYNC_GROUP)]
    fn omitted_member_gets_nothing(t: &Session) {
        t.send(t.joined().sync(&[])).ok().is("assignment", bytes(""));
    }

    /// A SyncGroup with the wrong generation gets ILLEGAL_GENERATION.
    #[api(SYNC_GROUP)]
    fn sync_needs_the_generation(t: &Session) {
        let member = t.joined();
        t.send(member.sync(&[]).with("generation_id", member.generation + 1))
            .error(E::ILLEGAL_GENERATION);
    }

    /// A SyncGroup from an unknown member gets UNKNOWN_MEMBER_ID.
    #[api(SYNC_GROUP)]
    fn sync_needs_a_known_member(t: &Session) {
        t.send(t.member().stranger().sync(&[])).error(E::UNKNOWN_MEMBER_ID);
    }

    /// A SyncGroup that names a protocol other than the group's gets INCONSISTENT_GROUP_PROTOCOL
    /// (KIP-559).
    #[api(SYNC_GROUP, "5+")]
    fn sync_needs_the_protocol(t: &Session) {
        t.send(t.joined().sync(&[]).with("protocol_name", "sticky"))
            .error(E::INCONSISTENT_GROUP_PROTOCOL);
    }

    /// A SyncGroup during a rebalance gets REBALANCE_IN_PROGRESS.
    #[api(SYNC_GROUP)]
    fn sync_during_a_rebalance_is_refused(t: &Session) {
        let (first, _second) = t.rebalancing();
        t.send(first.sync(&[])).error(E::REBALANCE_IN_PROGRESS);
    }

    /// The heartbeat of a stable group's member succeeds.
    #[api(HEARTBEAT)]
    fn stable_member_is_alive(t: &Session) {
        t.send(t.member().heartbeat()).ok();
    }

    /// A member's heartbeat gets REBALANCE_IN_PROGRESS while another member is waiting to join.
    #[api(HEARTBEAT)]
    fn heartbeat_announces_a_rebalance(t: &Session) {
        let (first, _second) = t.rebalancing();
        t.send(first.heartbeat()).error(E::REBALANCE_IN_PROGRESS);
    }

    /// A heartbeat with the wrong generation gets ILLEGAL_GENERATION.
    #[api(HEARTBEAT)]
    fn heartbeat_needs_the_generation(t: &Session) {
        let member = t.member();
        t.send(member.heartbeat().with("generation_id", member.generation + 1))
            .error(E::ILLEGAL_GENERATION);
    }

    /// A heartbeat from an unknown member gets UNKNOWN_MEMBER_ID.
    #[api(HEARTBEAT)]
    fn heartbeat_needs_a_known_member(t: &Session) {
        t.send(t.member().stranger().heartbeat()).error(E::UNKNOWN_MEMBER_ID);
    }

    /// A heartbeat for an unknown group gets UNKNOWN_MEMBER_ID, so that the client joins again.
    #[api(HEARTBEAT)]
    fn heartbeat_needs_a_known_group(t: &Session) {
        t.send(t.outsider().stranger().heartbeat()).error(E::UNKNOWN_MEMBER_ID);
    }

    /// After LeaveGroup, the coordinator no longer recognizes the member's id.
    #[api(LEAVE_GROUP)]
    fn member_is_gone_after_leaving(t: &Session) {
        let member = t.member();
        t.left(member.leave()).ok();
        t.send(member.heartbeat()).error(E::UNKNOWN_MEMBER_ID);
    }

    /// When the leader leaves, the group rebalances and the remaining member becomes the leader.
    #[api(LEAVE_GROUP)]
    fn leaving_starts_a_rebalance(t: &Session) {
        let (leader, follower) = t.stable_pair();
        t.left(leader.leave()).ok();
        t.send(follower.heartbeat()).error(E::REBALANCE_IN_PROGRESS);
        t.send(follower.join()).ok().is("leader", &follower.id);
    }

    /// A LeaveGroup from an unknown member gets UNKNOWN_MEMBER_ID.
    #[api(LEAVE_GROUP)]
    fn leaving_needs_a_known_member(t: &Session) {
        t.left(t.member().stranger().leave()).error(E::UNKNOWN_MEMBER_ID);
    }

    /// Each member of a batched LeaveGroup gets its own result (KIP-345).
    #[api(LEAVE_GROUP, "3+")]
    fn each_leaver_gets_a_result(t: &Session) {
        let member = t.member();
        let both = [fields! { member_id: "stranger" }, fields! { member_id: member.id }];
        let results = t.send(member.leave().with("members", both)).ok().get("members");
        results.find("member_id", "stranger").error(E::UNKNOWN_MEMBER_ID);
        results.find("member_id", member.id).ok();
    }
);
