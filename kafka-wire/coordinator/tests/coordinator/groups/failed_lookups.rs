//! Which partitions an OffsetFetch response lists if the whole lookup fails.

use kafka_coordinator::groups::{Client, Resource};
use kafka_wire::ErrorCode as E;
use kafka_wire::messages::offset_fetch::{
    OffsetFetchRequestGroup, OffsetFetchRequestTopic, OffsetFetchRequestTopics,
};
use kafka_wire::messages::{OffsetFetchRequest, OffsetFetchResponse};

use super::support::{Broker, commit, config, topic};

/// The group `g` has committed offset 5 in partition 0 of `t0`.
fn broker() -> Broker {
    let mut broker = Broker::new(config(), &[topic(0, 2), topic(1, 2)]);
    assert_eq!(broker.commit(commit("g", 0, 5, "")), E::NONE);
    broker
}

fn lookup() -> OffsetFetchRequest {
    let topic = |(name, indexes): (&str, &[i32])| OffsetFetchRequestTopic {
        name: name.into(),
        partition_indexes: indexes.into(),
        ..Default::default()
    };
    let topics = Some([("t0", &[0, 1][..]), ("t1", &[1])].map(topic).into());
    OffsetFetchRequest { group_id: "g".into(), topics, ..Default::default() }
}

fn rejected(code: E, version: i16, request: OffsetFetchRequest) -> OffsetFetchResponse {
    let admit = |_: Resource<'_>| Err(code);
    broker().send_as(&Client::new("c", "").with_admit(&admit), version, request)
}

#[track_caller]
fn assert_each_partition_has(code: E, response: &OffsetFetchResponse) {
    let listed = response.topics.iter().flat_map(|topic| {
        let partitions = topic.partitions.iter();
        partitions.map(|it| (&*topic.name, it.partition_index, it.committed_offset, it.error_code))
    });
    let expected = [("t0", 0, -1, code), ("t0", 1, -1, code), ("t1", 1, -1, code)];
    assert_eq!((response.error_code, Vec::from_iter(listed)), (code, expected.into()));
}

/// aiokafka reads only the partitions' codes.
#[test]
fn retriable_code_is_repeated_for_each_partition_below_version_8() {
    for version in 1..8 {
        for code in [E::NOT_COORDINATOR, E::COORDINATOR_LOAD_IN_PROGRESS] {
            assert_each_partition_has(code, &rejected(code, version, lookup()));
        }

        let mut broker = broker();
        broker.groups.resign();
        assert_each_partition_has(E::NOT_COORDINATOR, &broker.send(version, lookup()));
    }
}

#[test]
fn denied_lookup_lists_no_partitions() {
    let code = E::GROUP_AUTHORIZATION_FAILED;
    for version in 2..8 {
        let response = rejected(code, version, lookup());
        assert_eq!((response.error_code, response.topics), (code, vec![]));
    }
    // Version 1 has no other place for the code.
    assert_each_partition_has(code, &rejected(code, 1, lookup()));
}

#[test]
fn failed_lookup_of_all_topics_or_of_several_groups_lists_no_partitions() {
    let code = E::NOT_COORDINATOR;
    let response = rejected(code, 7, OffsetFetchRequest { topics: None, ..lookup() });
    assert_eq!((response.error_code, response.topics), (code, vec![]));

    let topic = OffsetFetchRequestTopics {
        name: "t0".into(),
        partition_indexes: vec![0],
        ..Default::default()
    };
    let topics = Some(vec![topic]);
    let groups =
        vec![OffsetFetchRequestGroup { group_id: "g".into(), topics, ..Default::default() }];
    let request = OffsetFetchRequest { groups, ..Default::default() };
    let group = rejected(code, 8, request).groups.remove(0);
    assert_eq!((group.error_code, group.topics), (code, vec![]));
}
