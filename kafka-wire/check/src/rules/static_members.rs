//! Static members of classic groups (KIP-345).

use super::prelude::*;

rules!(
    /// A static member joins in one step, and the leader sees its instance id.
    #[api(JOIN_GROUP, "5+")]
    fn joins_in_one_step(t: &Session) {
        t.send(as_instance(t.outsider().join()))
            .ok()
            .one("members")
            .is("group_instance_id", INSTANCE);
    }

    /// A restarted static member gets a new id in the same generation.
    #[api(JOIN_GROUP, "5+")]
    fn restart_causes_no_rebalance(t: &Session) {
        let (old, joined) = restarted(t);
        joined.is("generation_id", old.generation).is_not("member_id", old.id);
    }

    /// A restarted static leader is told to skip the assignment (KIP-814).
    #[api(JOIN_GROUP, "9+")]
    fn restarted_leader_skips_the_assignment(t: &Session) {
        let (_, joined) = restarted(t);
        joined.is("skip_assignment", true).is("leader", joined.get("member_id"));
    }

    /// A restarted static member gets its old assignment.
    #[api(SYNC_GROUP, "3+")]
    fn restart_keeps_the_assignment(t: &Session) {
        let (old, joined) = restarted(t);
        t.send(as_instance(old.after(&joined).sync(&[]))).ok().is("assignment", user_data(&old.id));
    }

    /// The heartbeat of a replaced static member gets FENCED_INSTANCE_ID.
    #[api(HEARTBEAT, "3+")]
    fn replaced_member_cannot_heartbeat(t: &Session) {
        t.send(as_instance(restarted(t).0.heartbeat())).error(E::FENCED_INSTANCE_ID);
    }

    /// The join of a replaced static member gets FENCED_INSTANCE_ID.
    #[api(JOIN_GROUP, "5+")]
    fn replaced_member_cannot_join(t: &Session) {
        t.send(as_instance(restarted(t).0.join())).error(E::FENCED_INSTANCE_ID);
    }

    /// The commit of a replaced static member gets FENCED_INSTANCE_ID.
    #[api(OFFSET_COMMIT, "7+")]
    fn replaced_member_cannot_commit(t: &Session) {
        let partition = t.partition();
        t.result(as_instance(restarted(t).0.commit(&partition, 1))).error(E::FENCED_INSTANCE_ID);
    }

    /// An operator can remove a static member by its instance id alone.
    #[api(LEAVE_GROUP, "3+")]
    fn is_removed_by_instance_id(t: &Session) {
        let member = t.member_with(&as_instance);
        t.left(as_instance(member.outsider().leave())).ok().is("group_instance_id", INSTANCE);
        t.send(member.heartbeat()).error(E::UNKNOWN_MEMBER_ID);
    }

    /// DescribeGroups reports a static member's instance id.
    #[api(DESCRIBE_GROUPS, "4+")]
    fn instance_id_is_described(t: &Session) {
        t.send(describe_group(&t.member_with(&as_instance).group))
            .one("groups.members")
            .is("group_instance_id", INSTANCE);
    }
);

const INSTANCE: &str = "instance";

fn as_instance(request: Request) -> Request {
    let first_version = match request.api {
        ApiKey::JOIN_GROUP => 5,
        ApiKey::OFFSET_COMMIT => 7,
        _ => 3,
    };
    request.with("group_instance_id", INSTANCE).since(first_version)
}

/// Creates a group with one static member, then restarts the member. Returns the old member and the
/// new member's JoinGroup response.
fn restarted(t: &Session<'_>) -> (Member, Field) {
    let old = t.member_with(&as_instance);
    let joined = t.send(as_instance(old.newcomer())).ok();
    (old, joined)
}
