//! Committed offsets: OffsetCommit, OffsetFetch and OffsetDelete.

use super::prelude::*;

rules!(
    /// A member can commit an offset using its member id and generation.
    #[api(OFFSET_COMMIT)]
    fn member_can_commit(t: &Session) {
        let partition = t.partition();
        let member = t.member();
        t.result(member.commit(&partition, 1 << 40)).ok().is("partition_index", partition.index);
        t.committed(&member, &partition).is("committed_offset", 1_i64 << 40);
    }

    /// A client outside any group can commit, and its last commit wins, even with a lower offset.
    #[api(OFFSET_COMMIT)]
    fn offset_can_move_back(t: &Session) {
        let (client, partition) = t.group_with_offset();
        t.result(client.commit(&partition, 2)).ok();
        t.committed(&client, &partition).is("committed_offset", 2);
    }

    /// A commit's metadata is stored with its offset.
    #[api(OFFSET_FETCH)]
    fn metadata_is_stored(t: &Session) {
        t.needs("offset.metadata.max.bytes", 7);
        commit_with(t, "committed_metadata", "größe").is("metadata", "größe");
    }

    /// Null metadata comes back as an empty string.
    #[api(OFFSET_FETCH)]
    fn null_metadata_becomes_empty(t: &Session) {
        commit_with(t, "committed_metadata", NULL).is("metadata", "");
    }

    /// A commit's leader epoch is stored with its offset (KIP-320).
    #[api(OFFSET_COMMIT, "6+")]
    fn leader_epoch_is_stored(t: &Session) {
        commit_with(t, "committed_leader_epoch", 0).is("committed_leader_epoch", 0);
    }

    /// Metadata above offset.metadata.max.bytes gets OFFSET_METADATA_TOO_LARGE.
    #[api(OFFSET_COMMIT)]
    fn large_metadata_is_refused(t: &Session) {
        let limit = usize::try_from(t.numeric_setting("offset.metadata.max.bytes"))
            .ok()
            .filter(|limit| *limit < 32_000);
        let metadata = "x".repeat(
            limit.unwrap_or_else(|| {
                skip("offset.metadata.max.bytes is set too high to test the limit")
            }) + 1,
        );
        t.result(t.outsider().commit(&t.partition(), 1).with("committed_metadata", metadata))
            .error(E::OFFSET_METADATA_TOO_LARGE);
    }

    /// A commit for an unknown topic gets UNKNOWN_TOPIC_OR_PARTITION, or UNKNOWN_TOPIC_ID for an id.
    #[api(OFFSET_COMMIT)]
    fn commit_needs_a_known_topic(t: &Session) {
        t.result(t.outsider().commit(&t.missing_partition(), 1)).error(t.unknown_topic(10));
    }

    /// An unknown partition gets UNKNOWN_TOPIC_OR_PARTITION, and the other partitions are committed.
    #[api(OFFSET_COMMIT)]
    fn errors_are_for_each_partition(t: &Session) {
        let client = t.outsider();
        let partition = t.partition();
        let both = [9999, 0].map(|index| fields! { partition_index: index, committed_offset: 4 });
        let results = t
            .send(client.commit(&partition, 4).with("partitions", both))
            .all("topics", "partitions");
        results.find("partition_index", 9999).error(E::UNKNOWN_TOPIC_OR_PARTITION);
        t.committed(&client, &partition).is("committed_offset", 4);
    }

    /// A commit with the wrong generation gets ILLEGAL_GENERATION, and is not stored.
    #[api(OFFSET_COMMIT)]
    fn commit_needs_the_generation(t: &Session) {
        let partition = t.partition();
        let member = t.member();
        let commit = member
            .commit(&partition, 1)
            .with("generation_id_or_member_epoch", member.generation + 1);
        t.result(commit).error(E::ILLEGAL_GENERATION);
        t.committed(&member, &partition).is("committed_offset", -1);
    }

    /// A commit from an unknown member gets UNKNOWN_MEMBER_ID.
    #[api(OFFSET_COMMIT)]
    fn commit_needs_a_known_member(t: &Session) {
        t.result(t.member().stranger().commit(&t.partition(), 1)).error(E::UNKNOWN_MEMBER_ID);
    }

    /// An offset commit from a non-member gets UNKNOWN_MEMBER_ID while the group has members.
    #[api(OFFSET_COMMIT)]
    fn outsider_cannot_commit_to_an_active_group(t: &Session) {
        let partition = t.partition();
        t.result(t.member().outsider().commit(&partition, 1)).error(E::UNKNOWN_MEMBER_ID);
    }

    /// A member can still commit after a rebalance has begun, before it joins again.
    #[api(OFFSET_COMMIT)]
    fn member_can_commit_before_it_rejoins(t: &Session) {
        let partition = t.partition();
        let (first, _second) = t.rebalancing();
        t.result(first.commit(&partition, 1)).ok();
    }

    /// A commit between JoinGroup and SyncGroup gets REBALANCE_IN_PROGRESS.
    #[api(OFFSET_COMMIT)]
    fn commit_before_the_assignment_is_refused(t: &Session) {
        let partition = t.partition();
        t.result(t.joined().commit(&partition, 1)).error(E::REBALANCE_IN_PROGRESS);
    }

    /// A group keeps its committed offsets after its last member leaves.
    #[api(OFFSET_FETCH)]
    fn offsets_outlive_the_members(t: &Session) {
        let partition = t.partition();
        let member = t.member();
        t.result(member.commit(&partition, 3)).ok();
        t.left(member.leave()).ok();
        t.committed(&member, &partition).is("committed_offset", 3);
    }

    /// OffsetFetch returns offset -1, without an error, for a partition that has no committed
    /// offset.
    #[api(OFFSET_FETCH)]
    fn missing_offset_is_minus_one(t: &Session) {
        let (client, _) = t.group_with_offset();
        t.committed(&client, &t.partition())
            .is("committed_offset", -1)
            .is("committed_leader_epoch", -1);
    }

    /// OffsetFetch returns offset -1 for an unknown group, even if other groups have committed
    /// offsets.
    #[api(OFFSET_FETCH)]
    fn groups_have_their_own_offsets(t: &Session) {
        let (_, partition) = t.group_with_offset();
        t.committed(&t.outsider(), &partition).is("committed_offset", -1);
    }

    /// An OffsetFetch with a null topic list returns all offsets of the group (KIP-88).
    #[api(OFFSET_FETCH, "2+")]
    fn null_list_means_all_offsets(t: &Session) {
        let (client, partition) = t.group_with_offset();
        let topic =
            t.offsets(client.fetch_offset(&partition).with("topics", NULL)).ok().one("topics");
        topic.is("name", partition.topic).one("partitions").is("committed_offset", 7);
    }

    /// An OffsetFetch with an empty topic list returns no offsets.
    #[api(OFFSET_FETCH)]
    fn empty_list_means_no_offsets(t: &Session) {
        let (client, partition) = t.group_with_offset();
        t.offsets(client.fetch_offset(&partition).with("topics", EMPTY))
            .ok()
            .get("topics")
            .has_len(0);
    }

    /// Each group of a batched request gets a result (KIP-709).
    #[api(OFFSET_FETCH, "8+")]
    fn each_group_gets_a_result(t: &Session) {
        let (client, partition) = t.group_with_offset();
        let other = t.outsider();
        let groups =
            [&other.group, &client.group].map(|group| fields! { group_id: group, topics: NULL });
        // The other group may have a different coordinator, so do not retry on its error.
        let results =
            t.send_once(&client.fetch_offset(&partition).with("groups", groups)).get("groups");
        results.find("group_id", other.group).get("topics").has_len(0);
        results
            .find("group_id", client.group)
            .ok()
            .one("topics.partitions")
            .is("committed_offset", 7);
    }

    /// Deleting a topic deletes its committed offsets.
    #[api(OFFSET_FETCH, "1-9")]
    fn offsets_go_with_their_topic(t: &Session) {
        let (client, partition) = t.group_with_offset();
        t.send(delete_topic(&partition.topic)).one("responses").ok();
        t.eventually(&|| {
            t.offsets(client.fetch_offset(&partition))
                .one("topics.partitions")
                .is("committed_offset", -1)
        });
    }

    /// OffsetDelete removes an offset (KIP-496).
    #[api(OFFSET_DELETE)]
    fn offset_can_be_deleted(t: &Session) {
        let (client, partition) = t.group_with_offset();
        t.send(client.delete_offset(&partition)).ok().one("topics.partitions").ok();
        t.committed(&client, &partition).is("committed_offset", -1);
    }

    /// OffsetDelete for an unknown group gets GROUP_ID_NOT_FOUND.
    #[api(OFFSET_DELETE)]
    fn deletion_needs_a_known_group(t: &Session) {
        t.send(t.outsider().delete_offset(&t.partition())).error(E::GROUP_ID_NOT_FOUND);
    }

    /// A non-empty group allows deleting the offsets of a topic that no member subscribes to.
    #[api(OFFSET_DELETE)]
    fn unsubscribed_offset_can_be_deleted(t: &Session) {
        let partition = t.partition();
        let member = t.member();
        t.result(member.commit(&partition, 3)).ok();
        t.send(member.delete_offset(&partition)).ok().one("topics.partitions").ok();
    }

    /// OffsetDelete for a topic that a member subscribes to gets GROUP_SUBSCRIBED_TO_TOPIC.
    #[api(OFFSET_DELETE)]
    fn subscribed_offset_stays(t: &Session) {
        let partition = t.partition();
        let protocols = [fields! { name: "range", metadata: subscription(&partition.topic) }];
        let member = t.member_with(&|join| join.with("protocols", &protocols));
        t.result(member.commit(&partition, 3)).ok();

        t.result(member.delete_offset(&partition)).error(E::GROUP_SUBSCRIBED_TO_TOPIC);
        t.committed(&member, &partition).is("committed_offset", 3);
    }

    /// OffsetDelete for a group whose members are not consumers gets NON_EMPTY_GROUP.
    #[api(OFFSET_DELETE)]
    fn other_protocol_keeps_its_offsets(t: &Session) {
        let (client, partition) = t.group_with_offset();
        t.join(client.join().with("protocol_type", "connect")).ok();

        t.send(client.delete_offset(&partition)).error(E::NON_EMPTY_GROUP);
        t.committed(&client, &partition).is("committed_offset", 7);
    }
);

/// Commits an offset, overriding the request field `name`. Returns the stored offset entry.
fn commit_with(t: &Session<'_>, name: &'static str, value: impl ToValue) -> Field {
    let client = t.outsider();
    let partition = t.partition();
    t.result(client.commit(&partition, 1).with(name, value)).ok();
    t.committed(&client, &partition)
}

/// Encodes a version 0 consumer subscription with one topic and null user data.
fn subscription(topic: &str) -> Vec<u8> {
    let length = u16::try_from(topic.len())
        .expect("the topic name length should fit in a u16")
        .to_be_bytes();
    [&[0, 0, 0, 0, 0, 1], length.as_slice(), topic.as_bytes(), &[0xff; 4]].concat()
}
