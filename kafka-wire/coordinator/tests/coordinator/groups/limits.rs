//! Limits on memory and work, the embedder's checks, and settings.

use kafka_coordinator::Usage;
use kafka_coordinator::groups::{Client, GroupConfig, Groups, Resource};
use kafka_wire::ErrorCode;
use kafka_wire::messages::offset_fetch::OffsetFetchRequestTopic;
use kafka_wire::messages::{DescribeGroupsRequest, ListGroupsRequest, OffsetFetchRequest};

use super::support::{Broker, commit, config, consumer_join, join, topic};

const FULL: ErrorCode = ErrorCode::GROUP_MAX_SIZE_REACHED;

#[test]
fn rejects_new_groups_beyond_max_groups() {
    let mut config = config();
    config.max_groups = 1;
    let mut broker = Broker::new(config, &[topic(0, 1)]);
    assert_eq!(broker.commit(commit("g", 0, 1, "")), ErrorCode::NONE);
    assert_eq!(broker.commit(commit("h", 0, 1, "")), ErrorCode::INVALID_COMMIT_OFFSET_SIZE);
    assert_eq!(broker.send(3, join("h", 0)).error_code, FULL);
    assert_eq!(broker.send(1, consumer_join("h", "m")).error_code, FULL);
    assert_eq!(broker.send(1, consumer_join("g", "m")).error_code, ErrorCode::NONE);
}

#[test]
fn memory_is_bounded_and_fully_released_on_expiry() {
    let mut config = config();
    config.max_bytes = 50_000;
    let metadata = "m".repeat(1000);
    type Fill<'a> = &'a dyn Fn(&mut Broker, i32) -> ErrorCode;
    let fills: [Fill<'_>; 4] = [
        &|broker, n| broker.commit(commit("g", n, 1, &metadata)),
        &|broker, _| broker.send(9, join("g", 0)).error_code,
        &|broker, n| broker.send(3, join(&format!("g{n}"), 1000)).error_code,
        &|broker, n| broker.send(1, consumer_join("g", &format!("m{n}"))).error_code,
    ];
    for fill in fills {
        let mut broker = Broker::new(config.clone(), &[topic(0, 100)]);
        let is_rejected = |code| code == FULL || code == ErrorCode::INVALID_COMMIT_OFFSET_SIZE;
        let admitted = (0..100).take_while(|&n| !is_rejected(fill(&mut broker, n))).count();
        assert!((10..100).contains(&admitted), "{admitted}");
        assert!(broker.groups.memory() <= 50_000);
        broker.wait(8 * 24 * 3_600_000);
        assert_eq!(broker.groups.memory(), 0);
        assert!(!is_rejected(fill(&mut broker, 0)));
    }
}

#[test]
fn existing_offsets_can_be_overwritten_at_the_memory_limit() {
    let mut config = config();
    config.max_bytes = 5000;
    let mut broker = Broker::new(config, &[topic(0, 100)]);
    assert!((0..100).any(|n| broker.commit(commit("g", n, 1, "")).is_error()));
    assert_eq!(broker.commit(commit("g", 0, 2, "")), ErrorCode::NONE);
    assert_eq!(broker.groups.committed("g", "t0", 0), Some(2));
}

#[test]
fn offset_fetch_rejects_a_partition_repeated_too_often() {
    let mut broker = Broker::new(config(), &[topic(0, 1)]);
    broker.commit(commit("g", 0, 1, &"m".repeat(4000)));
    for (repeats, code) in [(2, ErrorCode::NONE), (1000, ErrorCode::INVALID_REQUEST)] {
        let (name, partition_indexes) = ("t0".into(), vec![0; repeats]);
        let topics =
            Some(vec![OffsetFetchRequestTopic { name, partition_indexes, ..Default::default() }]);
        let request = OffsetFetchRequest { group_id: "g".into(), topics, ..Default::default() };
        assert_eq!(broker.send(7, request).error_code, code);
    }
}

#[test]
fn join_group_omits_a_max_length_client_id_from_the_member_id() {
    let mut broker = Broker::new(config(), &[]);
    let id = "c".repeat(32_767);
    let response = broker.send_as(&Client::new(&id, ""), 3, join("g", 0));
    assert_eq!((response.error_code, response.member_id.len()), (ErrorCode::NONE, 37));
}

#[test]
fn backward_clock_jump_keeps_members_and_maximum_jump_expires_everything() {
    let mut broker = Broker::new(config(), &[topic(0, 1)]);
    broker.commit(commit("g", 0, 1, ""));
    broker.send(3, join("h", 0));
    broker.wait(-1_000_000);
    assert_eq!(broker.groups.summary("h").unwrap().members, 1);
    broker.wait(i64::MAX - broker.now);
    assert_eq!(broker.groups.memory(), 0);
}

#[test]
fn admit_callback_rejects_individual_groups_and_topics() {
    let mut broker = Broker::new(config(), &[topic(0, 1)]);
    broker.commit(commit("here", 0, 1, ""));
    broker.commit(commit("moved", 0, 1, ""));
    let client = Client::new("c", "").with_admit(&|resource| match resource {
        Resource::Group("moved") => Err(ErrorCode::NOT_COORDINATOR),
        Resource::Topic(_) => Err(ErrorCode::TOPIC_AUTHORIZATION_FAILED),
        _ => Ok(()),
    });
    let listed = broker.send_as(&client, 5, ListGroupsRequest::default()).groups;
    assert_eq!(Vec::from_iter(listed.iter().map(|group| &*group.group_id)), ["here"]);
    let describe =
        DescribeGroupsRequest { groups: vec!["here".into(), "moved".into()], ..Default::default() };
    let described = broker.send_as(&client, 6, describe).groups;
    assert_eq!(
        [described[0].error_code, described[1].error_code],
        [ErrorCode::NONE, ErrorCode::NOT_COORDINATOR]
    );

    let forbidden = ErrorCode::TOPIC_AUTHORIZATION_FAILED;
    assert_eq!(broker.send_as(&client, 1, consumer_join("here", "m")).error_code, forbidden);
    assert_eq!(
        broker.send_as(&client, 9, commit("here", 0, 2, "")).topics[0].partitions[0].error_code,
        forbidden
    );
    let fetch = OffsetFetchRequest { group_id: "here".into(), topics: None, ..Default::default() };
    assert_eq!(broker.send_as(&client, 7, fetch).topics, []);
    assert_eq!(broker.groups.committed("here", "t0", 0), Some(1));
}

#[test]
fn config_is_set_and_validated_by_kafka_property_name() {
    let mut config = GroupConfig::default();
    for (name, value) in config.entries() {
        assert_eq!(config.set(name, &value), Ok(true));
    }
    assert_eq!(config.set("num.partitions", "3"), Ok(false));
    assert_eq!(
        config.set("group.max.size", "0").unwrap_err().to_string(),
        "group.max.size: expected a number from 1 to 2147483647, found \"0\""
    );
    assert!(config.set("group.consumer.migration.policy", "sideways").is_err());
    assert_eq!(config.set("group.consumer.migration.policy", "UPGRADE"), Ok(true));
    assert!(config.entries().contains(&("group.consumer.migration.policy", "upgrade".into())));
    assert!(config.set("group.consumer.assignors", "range,sticky").is_err());
    config.set("group.consumer.assignors", "range").unwrap();
    let mut request = consumer_join("g", "m");
    request.server_assignor = Some("uniform".into());
    assert_eq!(
        Broker::new(config, &[]).send(1, request).error_code,
        ErrorCode::UNSUPPORTED_ASSIGNOR
    );
}

#[test]
fn group_and_memory_limits_span_coordinators_but_do_not_apply_to_replay() {
    for (max_groups, max_bytes) in [(1, usize::MAX), (100, 2000)] {
        let (usage, mut config) = (Usage::default(), config());
        config.max_groups = max_groups;
        config.max_bytes = max_bytes;
        let [mut first, mut second, mut loaded] = [(); 3].map(|()| {
            let mut groups = Groups::with_usage(config.clone(), 1, &usage);
            groups.put_topic(topic(0, 1));
            Broker { groups, ..Broker::new(config.clone(), &[]) }
        });
        assert_eq!(first.commit(commit("g", 0, 1, "")), ErrorCode::NONE);
        assert_eq!(second.commit(commit("h", 0, 1, "")), ErrorCode::INVALID_COMMIT_OFFSET_SIZE);

        loaded.groups.replay(&first.log[0], None).unwrap();
        assert_eq!((usage.groups(), usage.bytes()), (2, 2 * first.groups.memory()));

        drop((first, loaded));
        assert_eq!((usage.groups(), usage.bytes()), (0, 0));
        assert_eq!(second.commit(commit("h", 0, 1, "")), ErrorCode::NONE);
    }
}

#[cfg(feature = "regex")]
#[test]
fn unauthorized_topics_are_hidden_from_regex_matches_and_describe() {
    use kafka_wire::messages::ConsumerGroupDescribeRequest;

    let forbidden = ErrorCode::TOPIC_AUTHORIZATION_FAILED;
    let admit = |resource: Resource<'_>| match resource {
        Resource::Topic("t0") => Err(forbidden),
        _ => Ok(()),
    };
    let client = Client::new("c", "").with_admit(&admit);
    let mut broker = Broker::new(config(), &[topic(0, 1), topic(1, 1)]);
    let mut request = consumer_join("matching", "m");
    request.subscribed_topic_names = None;
    request.subscribed_topic_regex = Some(".*".into());
    broker.send_as(&client, 1, request.clone());
    let assigned = broker.send_as(&client, 1, request).assignment.unwrap().topic_partitions;
    assert_eq!(Vec::from_iter(assigned.iter().map(|one| one.topic_id)), [topic(1, 1).id]);

    broker.send(1, consumer_join("named", "m"));
    let group_ids = vec!["matching".into(), "named".into()];
    let describe = ConsumerGroupDescribeRequest { group_ids, ..Default::default() };
    let groups = broker.send_as(&client, 1, describe).groups;
    let seen = Vec::from_iter(groups.iter().map(|one| (one.error_code, one.members.len())));
    assert_eq!(seen, [(ErrorCode::NONE, 1), (forbidden, 0)]);
}
