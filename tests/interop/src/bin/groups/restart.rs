//! Checks that a coordinator rebuilt from the log has lost nothing that was acknowledged.

use kafka_coordinator::groups::{Client, GroupRequest, GroupResponse, GroupState, Groups, Output};
use kafka_wire::messages::{
    ConsumerGroupDescribeRequest, DescribeGroupsRequest, OffsetFetchRequest,
};
use serde_json::json;

use crate::compare::decode_response;
use crate::history::{Broker, Entry};

/// The group ids in the histories.
const GROUPS: [&str; 4] = ["g", "h", "nobody", ""];

/// Rebuilds from our log, from its compacted form, and from the log that Kafka wrote.
pub fn check(
    broker: &Broker,
    live: &mut Groups<usize>,
    log: &[Entry],
    kafka_log: &[Entry],
) -> Result<(), String> {
    let mut broker = broker.clone();
    let mut queries: Vec<(i16, GroupRequest)> = Vec::new();
    for id in GROUPS {
        for require_stable in [false, true] {
            let (group_id, topics) = (id.into(), None);
            let fetch =
                OffsetFetchRequest { group_id, topics, require_stable, ..Default::default() };
            queries.push((7, fetch.into()));
        }
        let group_ids = vec![id.into()];
        queries.push((1, ConsumerGroupDescribeRequest { group_ids, ..Default::default() }.into()));
        // A classic rebalance is stored only when it ends; members that were in one join again.
        if let Some(group) = live.summary(id).filter(|group| group.state == GroupState::Stable) {
            // As in Kafka, absent static members can push a group beyond `group.max.size`. Loading it
            // with that limit would start a rebalance, which hides the metadata that we compare.
            let members = i32::try_from(group.members).unwrap();
            broker.config.group_max_size = broker.config.group_max_size.max(members);

            let groups = vec![id.into()];
            queries.push((6, DescribeGroupsRequest { groups, ..Default::default() }.into()));
        }
    }
    let run_queries = |groups: &mut Groups<usize>| {
        for (version, request) in queries.clone() {
            groups.handle(broker.now, 0, &Client::new("", ""), version, request);
        }
        Vec::from_iter(std::iter::from_fn(|| match groups.poll()? {
            Output::Answer { response, .. } => Some(response),
            Output::Store { .. } => panic!("a question changed the state"),
        }))
    };
    let before = run_queries(live);
    for (name, log) in [("our", log), ("the compacted", &compact(log)), ("Kafka's", kafka_log)] {
        let after = run_queries(&mut broker.load(log));
        if let Some((before, after)) = before.iter().zip(&after).find(|(a, b)| !is_same(a, b)) {
            return Err(format!(
                "restart from {name} log\n  before: {before:?}\n  after:  {after:?}"
            ));
        }
    }
    Ok(())
}

/// In the assignments of a downgraded group, Kafka has the topics in another order.
fn is_same(before: &GroupResponse, after: &GroupResponse) -> bool {
    let request = json!({"request": "DescribeGroupsRequest", "version": 6});
    let decode =
        |response: &GroupResponse| decode_response(&request, &response.to_body(6).unwrap());
    before == after
        || matches!(before, GroupResponse::DescribeGroups(_)) && decode(before) == decode(after)
}

/// Drops each record whose key has a later one outside a transaction. Like Kafka's cleaner, it stops
/// at the first open transaction.
fn compact(log: &[Entry]) -> Vec<Entry> {
    let is_open = |at: &usize| match log[*at] {
        Entry::Record(_, Some(id)) => !log[*at..]
            .iter()
            .any(|later| matches!(later, Entry::Marker { producer_id, .. } if *producer_id == id)),
        _ => false,
    };
    let (log, open) = log.split_at((0..log.len()).find(is_open).unwrap_or(log.len()));
    let mut later = std::collections::HashSet::new();
    let kept = log.iter().rev().filter(|entry| match entry {
        Entry::Record(record, None) => later.insert(&record.key[..]),
        Entry::Record(record, Some(_)) => !later.contains(&record.key[..]),
        Entry::Marker { .. } => true,
    });
    Vec::from_iter(kept.cloned()).into_iter().rev().chain(open.to_vec()).collect()
}

#[test]
fn loads_consumer_offsets_records_of_real_kafka_broker() {
    use kafka_coordinator::Record;
    use kafka_coordinator::groups::GroupConfig;

    let mut groups = Groups::<()>::new(GroupConfig::default(), 0);
    for line in include_str!("../../../../data/logs.jsonl").lines() {
        let line: serde_json::Value = serde_json::from_str(line).unwrap();
        if line["log"] == "__consumer_offsets" {
            let bytes = |name: &str| Some(hex::decode(line[name].as_str()?).unwrap().into());
            let record = Record { key: bytes("key").unwrap(), value: bytes("value") };
            // The file is a sample, not a whole log, so its tombstones do not add up.
            if record.value.is_some() {
                groups.replay(&record, None).unwrap();
            }
        }
    }
    groups.resume(0);
    assert_eq!(groups.committed("txg", "t", 0), Some(1));
    assert_eq!(groups.committed("g-consumer", "t", 1), Some(9));
    let group = |id| groups.summary(id).map(|one| (one.members, one.epoch));
    assert_eq!([group("g-classic"), group("g-consumer")], [Some((1, 1)), Some((1, 3))]);
}
