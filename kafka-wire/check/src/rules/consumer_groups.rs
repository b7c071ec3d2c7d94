//! The consumer group protocol, in which the broker assigns the partitions (KIP-848).

use super::prelude::*;

rules!(
    /// A member that joins gets an id, an epoch and a heartbeat interval.
    #[api(CONSUMER_GROUP_HEARTBEAT)]
    fn member_gets_an_epoch(t: &Session) {
        let joined = first_heartbeat(t, join(&new_member(t), &t.prefix)).ok();
        joined
            .at_least("member_epoch", 1)
            .at_least("heartbeat_interval_ms", 1)
            .is_not("member_id", NULL);
    }

    /// From version 1, a member keeps the id that it chose (KIP-1082).
    #[api(CONSUMER_GROUP_HEARTBEAT, "1+")]
    fn member_keeps_its_own_id(t: &Session) {
        let member = new_member(t);
        first_heartbeat(t, join(&member, &t.prefix)).ok().is("member_id", member.id);
    }

    /// From version 1, a join without a member id gets INVALID_REQUEST (KIP-1082).
    #[api(CONSUMER_GROUP_HEARTBEAT, "1+")]
    fn join_needs_a_member_id(t: &Session) {
        join_with(t, "member_id", "").error(E::INVALID_REQUEST);
    }

    /// A join without a subscription gets INVALID_REQUEST.
    #[api(CONSUMER_GROUP_HEARTBEAT)]
    fn join_needs_a_subscription(t: &Session) {
        join_with(t, "subscribed_topic_names", NULL).error(E::INVALID_REQUEST);
    }

    /// A join without a rebalance timeout gets INVALID_REQUEST.
    #[api(CONSUMER_GROUP_HEARTBEAT)]
    fn join_needs_a_rebalance_timeout(t: &Session) {
        join_with(t, "rebalance_timeout_ms", -1).error(E::INVALID_REQUEST);
    }

    /// An unknown assignor gets UNSUPPORTED_ASSIGNOR.
    #[api(CONSUMER_GROUP_HEARTBEAT)]
    fn unknown_assignor_is_refused(t: &Session) {
        join_with(t, "server_assignor", "no-such-assignor").error(E::UNSUPPORTED_ASSIGNOR);
    }

    /// A malformed pattern gets INVALID_REGULAR_EXPRESSION.
    #[api(CONSUMER_GROUP_HEARTBEAT, "1+")]
    fn malformed_pattern_is_refused(t: &Session) {
        join_with(t, "subscribed_topic_regex", "(").error(E::INVALID_REGULAR_EXPRESSION);
    }

    /// A group's only member is assigned all partitions of its topic, which is identified by topic
    /// id.
    #[api(CONSUMER_GROUP_HEARTBEAT)]
    fn only_member_gets_everything(t: &Session) {
        let partition = t.first_of(2);
        let mut member = new_member(t);
        let joined = first_heartbeat(t, join(&member, &partition.topic));
        let topic = assignment(t, &mut member, joined, 2).at(0);
        topic.is("topic_id", partition.topic_id).get("partitions").equals_unordered([0, 1]);
    }

    /// A member that subscribes with a regular expression is assigned the topics that match it.
    #[api(CONSUMER_GROUP_HEARTBEAT, "1+")]
    fn pattern_selects_topics(t: &Session) {
        let partition = t.first_of(2);
        let mut member = new_member(t);
        let join = join(&member, "")
            .with("subscribed_topic_names", EMPTY)
            .with("subscribed_topic_regex", format!("{}-.*", t.prefix));
        assignment(t, &mut member, first_heartbeat(t, join), 2)
            .at(0)
            .is("topic_id", partition.topic_id);
    }

    /// A partition is assigned to a second member only after the first member has revoked it.
    #[api(CONSUMER_GROUP_HEARTBEAT)]
    fn partition_is_revoked_before_it_moves(t: &Session) {
        let (mut first, partition) = consumer(t);
        let mut second = first.named("second");
        let joined = t.send(join(&second, &partition.topic)).ok();
        owned(&joined).each("partitions").flatten().has_len(0);

        let response = t.send(heartbeat(&first));
        let kept = assignment(t, &mut first, response, 1);
        t.send(heartbeat(&first).with("topic_partitions", &kept)).ok();
        assignment(t, &mut second, joined, 1)
            .at(0)
            .is_not("partitions", kept.at(0).get("partitions"));
    }

    /// A heartbeat without changes succeeds, and never lowers the member's epoch.
    #[api(CONSUMER_GROUP_HEARTBEAT)]
    fn steady_member_stays(t: &Session) {
        let (member, _) = consumer(t);
        t.send(heartbeat(&member)).ok().at_least("member_epoch", member.generation);
    }

    /// A heartbeat with a future epoch gets FENCED_MEMBER_EPOCH.
    #[api(CONSUMER_GROUP_HEARTBEAT)]
    fn future_epoch_is_fenced(t: &Session) {
        let (member, _) = consumer(t);
        t.send(heartbeat(&member).with("member_epoch", member.generation + 9))
            .error(E::FENCED_MEMBER_EPOCH);
    }

    /// A heartbeat from an unknown member gets UNKNOWN_MEMBER_ID.
    #[api(CONSUMER_GROUP_HEARTBEAT)]
    fn heartbeat_needs_a_known_member(t: &Session) {
        t.send(heartbeat(&consumer(t).0.stranger())).error(E::UNKNOWN_MEMBER_ID);
    }

    /// A heartbeat with member epoch -1 removes the member from the group.
    #[api(CONSUMER_GROUP_HEARTBEAT)]
    fn member_leaves_with_minus_one(t: &Session) {
        let (member, _) = consumer(t);
        t.send(heartbeat(&member).with("member_epoch", -1)).ok().is("member_epoch", -1);
        t.send(heartbeat(&member)).error(E::UNKNOWN_MEMBER_ID);
    }

    /// A join with an instance id that another member is using gets UNRELEASED_INSTANCE_ID.
    #[api(CONSUMER_GROUP_HEARTBEAT)]
    fn instance_id_is_exclusive(t: &Session) {
        let join = join(&new_member(t), &t.prefix).with("instance_id", "instance");
        first_heartbeat(t, join.clone()).ok();
        t.send(join.with("member_id", "second")).error(E::UNRELEASED_INSTANCE_ID);
    }

    /// A static member that leaves with the epoch -2 frees its instance id for its successor.
    #[api(CONSUMER_GROUP_HEARTBEAT)]
    fn static_member_can_be_replaced(t: &Session) {
        let member = new_member(t);
        let join = join(&member, &t.prefix).with("instance_id", "instance");
        first_heartbeat(t, join.clone()).ok();
        t.send(heartbeat(&member).with("instance_id", "instance").with("member_epoch", -2))
            .ok()
            .is("member_epoch", -2);
        t.send(join.with("member_id", "second")).ok();
    }

    /// A member can commit offsets using its current member epoch.
    #[api(OFFSET_COMMIT, "9+")]
    fn member_can_commit(t: &Session) {
        let (member, partition) = consumer(t);
        t.result(member.commit(&partition, 5)).ok();
        t.committed(&member, &partition).is("committed_offset", 5);
    }

    /// A commit with a future epoch gets STALE_MEMBER_EPOCH or FENCED_MEMBER_EPOCH.
    #[api(OFFSET_COMMIT, "9+")]
    fn commit_needs_the_epoch(t: &Session) {
        let (member, partition) = consumer(t);
        let commit = member
            .commit(&partition, 5)
            .with("generation_id_or_member_epoch", member.generation + 9);
        t.result(commit).error_in(&[E::STALE_MEMBER_EPOCH, E::FENCED_MEMBER_EPOCH]);
    }

    /// An OffsetFetch from an unknown member gets UNKNOWN_MEMBER_ID.
    #[api(OFFSET_FETCH, "9+")]
    fn offset_fetch_needs_a_known_member(t: &Session) {
        let (member, partition) = consumer(t);
        let fetch = member
            .fetch_offset(&partition)
            .with("member_id", "stranger")
            .with("member_epoch", member.generation);
        t.offsets(fetch).error(E::UNKNOWN_MEMBER_ID);
    }

    /// OffsetDelete removes an offset unless a member subscribes to its topic.
    #[api(OFFSET_DELETE)]
    fn only_unsubscribed_offsets_are_deleted(t: &Session) {
        let other = t.partition();
        let (member, subscribed) = consumer(t);
        for (partition, code, left) in
            [(subscribed, E::GROUP_SUBSCRIBED_TO_TOPIC, 5), (other, E::NONE, -1)]
        {
            t.result(member.commit(&partition, 5).since(9)).ok();
            t.result(member.delete_offset(&partition)).error(code);
            t.committed(&member, &partition).is("committed_offset", left);
        }
    }

    /// ConsumerGroupDescribe reports a member's epoch, subscription and assignment.
    #[api(CONSUMER_GROUP_DESCRIBE)]
    fn member_is_described(t: &Session) {
        let (member, partition) = consumer(t);
        let described = describe(t, &member).ok().one("members");
        described
            .is("member_epoch", member.generation)
            .is("subscribed_topic_names", [&partition.topic]);
        described
            .get("assignment")
            .one("topic_partitions")
            .is("topic_name", partition.topic)
            .get("partitions")
            .equals_unordered([0, 1]);
    }

    /// ConsumerGroupDescribe returns GROUP_ID_NOT_FOUND for a classic group, so that tools fall
    /// back to DescribeGroups.
    #[api(CONSUMER_GROUP_DESCRIBE)]
    fn classic_group_is_not_found(t: &Session) {
        describe(t, &t.member()).error(E::GROUP_ID_NOT_FOUND);
    }

    /// ListGroups reports a consumer group with the type `consumer`.
    #[api(LIST_GROUPS, "5+")]
    fn group_is_listed_with_its_type(t: &Session) {
        let (member, _) = consumer(t);
        t.send(request!(LIST_GROUPS {}).to(member.route()))
            .get("groups")
            .find("group_id", member.group)
            .is("group_type", "consumer");
    }
);

/// Returns a client with a self-generated member id and a fresh group id.
fn new_member(t: &Session<'_>) -> Member {
    t.outsider().named(&Uuid::new_v4().to_string())
}

fn heartbeat(member: &Member) -> Request {
    request!(CONSUMER_GROUP_HEARTBEAT {
        group_id: member.group,
        member_id: member.id,
        member_epoch: member.generation
    })
    .to(member.route())
}

fn join(member: &Member, topic: &str) -> Request {
    let join = heartbeat(member).with("member_epoch", 0).with("rebalance_timeout_ms", 45_000);
    join.with("subscribed_topic_names", [topic]).with("topic_partitions", EMPTY)
}

/// Returns `response`, or skips the check if the consumer protocol is disabled. Kafka advertises
/// the API either way.
fn enabled(response: Field) -> Field {
    if response.code() == E::UNSUPPORTED_VERSION {
        skip("the consumer group protocol is off")
    } else {
        response
    }
}

fn first_heartbeat(t: &Session<'_>, join: Request) -> Field {
    enabled(t.send(join))
}

/// Joins a new group, overriding the request field `name`.
fn join_with(t: &Session<'_>, name: &'static str, value: impl ToValue) -> Field {
    first_heartbeat(t, join(&new_member(t), &t.prefix).with(name, value))
}

fn describe(t: &Session<'_>, member: &Member) -> Field {
    enabled(
        t.send(request!(CONSUMER_GROUP_DESCRIBE { group_ids: [&member.group] }).to(member.route()))
            .one("groups"),
    )
}

/// Returns the topics assigned in a heartbeat response, or null if the assignment has not changed.
fn owned(response: &Field) -> Field {
    let assignment = response.get("assignment");
    if assignment.value == NULL { assignment } else { assignment.get("topic_partitions") }
}

/// Sends heartbeats until the member is assigned `count` partitions, and returns the assigned
/// topics. `response` is the latest heartbeat response.
fn assignment(t: &Session<'_>, member: &mut Member, mut response: Field, count: usize) -> Field {
    let mut backoff = t.backoff();
    loop {
        member.generation = response.ok().int("member_epoch");
        let partitions = owned(&response).each("partitions").flatten();
        if partitions.elements().len() == count || !backoff.pause() {
            partitions.has_len(count);
            return owned(&response);
        }
        response = t.send(heartbeat(member));
    }
}

/// Creates a two-partition topic and a group whose only member owns both partitions. Returns the
/// member and the first partition.
fn consumer(t: &Session<'_>) -> (Member, Partition) {
    let _step = t.step("joining a consumer group");
    let partition = t.first_of(2);
    let mut member = new_member(t);
    let joined = first_heartbeat(t, join(&member, &partition.topic));
    let topics = assignment(t, &mut member, joined, 2);
    member.generation =
        t.send(heartbeat(&member).with("topic_partitions", topics)).ok().int("member_epoch");
    (member, partition)
}
