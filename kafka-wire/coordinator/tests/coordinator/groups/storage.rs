//! Responses wait until their records are stored, and a failed write acknowledges nothing.

use kafka_coordinator::groups::{Client, GroupRequest, GroupResponse, Groups, Output, Topic};
use kafka_coordinator::{Mark, Record};
use kafka_wire::ErrorCode;
use kafka_wire::messages::{
    ConsumerGroupDescribeRequest, DescribeGroupsRequest, OffsetFetchRequest,
};
use kafka_wire::records::{
    BatchOptions, Batches, ControlRecordType, RecordBatch, RecordBatchBuilder,
};

use super::support::{Broker, START, commit, config, consumer_join, join, topic};

type Responses = Vec<(u8, GroupResponse)>;

fn groups() -> Groups<u8> {
    let mut groups = Groups::new(config(), 1);
    groups.put_topic(topic(0, 2));
    groups
}

fn outputs(groups: &mut Groups<u8>) -> (Vec<Mark>, Responses) {
    let (mut marks, mut responses) = (Vec::new(), Vec::new());
    while let Some(output) = groups.poll() {
        match output {
            Output::Store { mark, .. } => marks.push(mark),
            Output::Answer { ticket, response } => responses.push((ticket, response)),
        }
    }
    (marks, responses)
}

fn send(groups: &mut Groups<u8>, ticket: u8, version: i16, request: impl Into<GroupRequest>) {
    groups.handle(START, ticket, &Client::new("c", "/127.0.0.1"), version, request.into());
}

fn fetch() -> OffsetFetchRequest {
    OffsetFetchRequest { group_id: "g".into(), topics: None, ..Default::default() }
}

fn tickets(groups: &mut Groups<u8>) -> Vec<u8> {
    outputs(groups).1.into_iter().map(|(ticket, _)| ticket).collect()
}

#[test]
fn responses_wait_until_earlier_writes_are_stored() {
    let mut groups = groups();
    send(&mut groups, 1, 9, commit("g", 0, 5, ""));
    send(&mut groups, 2, 7, fetch());
    send(&mut groups, 3, 9, commit("g", 0, 6, ""));
    let (marks, responses) = outputs(&mut groups);
    assert_eq!((marks.len(), responses.len()), (2, 0));
    groups.stored(marks[0]);
    assert_eq!(tickets(&mut groups), [1, 2]);
    groups.stored(marks[1]);
    assert_eq!(tickets(&mut groups), [3]);
}

#[test]
fn all_requests_get_not_coordinator_after_a_failed_write() {
    let mut groups = groups();
    send(&mut groups, 1, 9, commit("g", 0, 5, ""));
    let (failed, _) = outputs(&mut groups);
    send(&mut groups, 2, 7, fetch());
    send(&mut groups, 3, 3, join("classic", 0));
    send(&mut groups, 4, 3, join("classic", 0));
    groups.resign();
    groups.stored(failed[0]);
    send(&mut groups, 5, 1, consumer_join("modern", "m"));

    let (marks, responses) = outputs(&mut groups);
    assert!(marks.is_empty() && groups.has_resigned() && groups.deadline().is_none());
    let codes = responses.into_iter().map(|(ticket, response)| match response {
        GroupResponse::OffsetCommit(r) => (ticket, r.topics[0].partitions[0].error_code),
        GroupResponse::OffsetFetch(r) if r.topics[0].partitions[0].committed_offset == -1 => {
            (ticket, r.error_code)
        }
        GroupResponse::JoinGroup(r) => (ticket, r.error_code),
        GroupResponse::ConsumerGroupHeartbeat(r) => (ticket, r.error_code),
        other => panic!("{other:?}"),
    });
    assert_eq!(Vec::from_iter(codes), [1, 2, 3, 4, 5].map(|n| (n, ErrorCode::NOT_COORDINATOR)));
}

#[test]
fn coordinator_resigns_if_a_record_cannot_be_encoded() {
    let mut broker = Broker::new(config(), &[topic(0, 2)]);
    assert_eq!(broker.commit(commit(&"g".repeat(40_000), 0, 5, "")), ErrorCode::NOT_COORDINATOR);
    assert!(broker.groups.has_resigned() && broker.log.is_empty());
}

#[test]
fn replay_applies_transactional_offsets_only_on_commit() {
    let mut broker = Broker::new(config(), &[topic(0, 2)]);
    for offset in [5, 6, 7] {
        broker.commit(commit("g", 0, offset, ""));
    }
    let mut groups = groups();
    let mut replay = |batch: &[u8]| {
        groups.replay_batch(&RecordBatch::from_slice(batch).unwrap()).unwrap();
        groups.committed("g", "t0", 0)
    };
    let batch = |options: BatchOptions, record: &Record| {
        let mut builder = RecordBatchBuilder::new(options).unwrap();
        builder.append(START, Some(&record.key), record.value.as_deref(), &[]).unwrap();
        builder.build().unwrap()
    };
    let transaction = BatchOptions::new().with_producer(9, 0, 0).with_transactional(true);
    let [plain, aborted, committed] = &broker.log[..] else { panic!() };
    assert_eq!(replay(&batch(BatchOptions::new(), plain)), Some(5));
    for (record, end, after) in
        [(aborted, ControlRecordType::ABORT, 5), (committed, ControlRecordType::COMMIT, 7)]
    {
        assert_eq!(replay(&batch(transaction, record)), Some(5));
        let mut marker = RecordBatchBuilder::new(transaction.with_control(true)).unwrap();
        marker.append_control(START, end, &[0; 6]).unwrap();
        assert_eq!(replay(&marker.build().unwrap()), Some(after));
    }
}

#[test]
fn replay_rejects_malformed_records_and_skips_unknown_ones() {
    let mut broker = Broker::new(config(), &[topic(0, 2)]);
    broker.commit(commit("g", 0, 5, ""));
    let Record { key, value } = broker.log.remove(0);
    let mut groups = groups();
    assert!(
        groups.replay(&Record { key, value: value.map(|value| value.slice(..9)) }, None).is_err()
    );
    groups.replay(&Record { key: vec![0x7f, 0, 1].into(), value: None }, None).unwrap();
    assert_eq!((groups.summary("g"), groups.memory()), (None, 0));
}

#[test]
fn loads_records_written_by_release_0_1_1() {
    let mut broker = Broker::new(config(), &[topic(0, 4), topic(1, 2)]);
    for batch in Batches::new(&bytes::Bytes::from_static(include_bytes!("written_by_0.1.1.log"))) {
        broker.groups.replay_batch(&batch.unwrap()).unwrap();
    }

    let request = DescribeGroupsRequest { groups: vec!["classic".into()], ..Default::default() };
    let classic = broker.send(6, request).groups.remove(0);
    assert_eq!([&*classic.group_state, &*classic.protocol_data], ["Stable", "range"]);
    let [member] = &classic.members[..] else { panic!() };
    assert_eq!(
        [&member.member_metadata[..], &member.member_assignment[..]],
        [&[0; 3][..], b"share"]
    );

    let group_ids = vec!["consumer".into()];
    let request = ConsumerGroupDescribeRequest { group_ids, ..Default::default() };
    let consumer = broker.send(1, request).groups.remove(0);
    let [matching, named] = &consumer.members[..] else { panic!() };
    assert_eq!((consumer.group_epoch, matching.member_epoch, named.member_epoch), (3, 3, 2));
    assert_eq!(matching.subscribed_topic_regex.as_deref(), Some("t[1-9]"));
    assert_eq!(matching.assignment.topic_partitions[0].partitions, [0, 1]);
    assert_eq!(
        [named.instance_id.as_deref(), named.rack_id.as_deref()],
        [Some("static"), Some("rack")]
    );
    assert_eq!(named.assignment.topic_partitions[0].partitions, [0, 1, 2, 3]);

    // The transaction on partition 1 is aborted, that on 2 committed, and that on 3 open.
    let offsets =
        |broker: &Broker| [0, 1, 2, 3].map(|n| broker.groups.committed("offsets", "t0", n));
    assert_eq!(offsets(&broker), [Some(10), Some(11), Some(22), None]);
    (1..=3).for_each(|producer_id| broker.groups.end_transaction(producer_id, true));
    assert_eq!(offsets(&broker), [Some(10), Some(11), Some(22), Some(23)]);
    let fetched = broker.send(7, OffsetFetchRequest { group_id: "offsets".into(), ..fetch() });
    assert_eq!(fetched.topics[0].partitions[0].metadata.as_deref(), Some("note"));
    assert_eq!(broker.groups.summary("deleted"), None);
}

#[test]
fn delete_stale_offsets_drops_offsets_of_deleted_or_recreated_topics() {
    let mut first = Broker::new(config(), &[topic(0, 2)]);
    first.commit(commit("g", 0, 5, ""));
    first.commit(commit("g", 1, 6, ""));
    let created_again = Topic { id: topic(1, 2).id, ..topic(0, 2) };

    for (topic, kept) in [(topic(0, 2), true), (topic(1, 2), false), (created_again, false)] {
        let mut broker = Broker::new(config(), &[topic]);
        broker.groups.replay(&first.log[0], None).unwrap();
        broker.groups.replay(&first.log[1], Some(9)).unwrap();
        broker.groups.delete_stale_offsets();
        broker.groups.end_transaction(9, true);
        broker.drain();

        let offsets = [0, 1].map(|index| broker.groups.committed("g", "t0", index));
        assert_eq!(offsets, [kept.then_some(5), kept.then_some(6)]);
        assert_eq!(broker.log.len(), if kept { 0 } else { 2 });
    }
}
