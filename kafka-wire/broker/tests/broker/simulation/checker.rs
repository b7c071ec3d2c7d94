//! Compares the history with what the broker serves after a final crash.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::Arc;

use kafka_wire::ErrorCode;
use kafka_wire::messages::describe_configs::DescribeConfigsResource;
use kafka_wire::messages::offset_for_leader_epoch::{
    OffsetForLeaderPartition, OffsetForLeaderTopic,
};
use kafka_wire::messages::{DescribeConfigsRequest, OffsetForLeaderEpochRequest};

use super::consumers::records_of;
use super::history::{Fate, History, ORDERS, Place, TRIMMED};
use super::world::World;
use super::{fetch_rules, unacknowledged};
use crate::support::{Client, fetch, fetched, fetched_offset, list_offsets, offset_fetch};

/// A partition's records by offset, and the timestamp of each batch, markers included.
#[derive(Default)]
pub(super) struct Partition {
    start: i64,
    pub(super) all: BTreeMap<i64, String>,
    pub(super) committed: BTreeMap<i64, String>,
    timestamps: Vec<(i64, i64)>,
}

/// No request is repeated here: without faults, the broker must answer each one.
pub(super) async fn check(world: &Arc<World>) {
    let mut client = world.connect().unwrap();
    let mut logs = BTreeMap::new();
    for place in [ORDERS[0], ORDERS[1], TRIMMED] {
        logs.insert(place, read(&mut client, place, 0..0).await);
    }

    let history = std::mem::take(&mut *world.history());
    check_records(&history, &logs);
    unacknowledged::check(&history, &logs[&unacknowledged::PLACE].all);
    check_reads(&history, &logs);
    check_positions(&history, &logs, &mut client).await;
    check_transactions(&history, &logs, &mut client).await;
    for ((group, place), possible) in &history.offsets {
        let offset = fetched_offset(&client.send(&offset_fetch(group, *place), 7).await).unwrap();
        assert!(possible.has(offset), "{group} has the offset {offset}, not one of {possible:?}");
    }
    check_topics(&history, &mut client).await;
    *world.history() = history;
}

/// Reads a whole partition. Only the batch that stands for `skipped` offsets may start late.
pub(super) async fn read(client: &mut Client, place: Place, skipped: Range<i64>) -> Partition {
    let start = client.send(&list_offsets(place, -2), 7).await.topics[0].partitions[0].offset;
    let mut partition = Partition { start, ..Partition::default() };
    for only_committed in [false, true] {
        let mut offset = start;
        loop {
            let request = fetch(place, offset, only_committed);
            let response = client.send(&request, 12).await;
            fetch_rules::check(&request, &response);
            let data = fetched(response);
            if data.error_code == ErrorCode::NOT_LEADER_OR_FOLLOWER {
                // A read that rebuilds a corrupt index entry can outlast the fetch.
                continue;
            }
            assert!(!data.error_code.is_error(), "{place:?} at {offset}: {}", data.error_code);
            assert_eq!(
                data.last_stable_offset, data.high_watermark,
                "a transaction hangs in {place:?}"
            );
            if offset == data.high_watermark {
                break;
            }

            let (records, next) = records_of(&data, offset, only_committed);
            if only_committed {
                partition.committed.extend(records);
            } else {
                partition.all.extend(records);
                for batch in data.records.as_ref().unwrap().batches().flatten() {
                    assert!(
                        batch.base_offset() == offset
                            || offset == start
                            || skipped.contains(&offset),
                        "{place:?} has a gap at {offset}"
                    );
                    partition.timestamps.push((batch.base_offset(), batch.max_timestamp()));
                    offset = batch.last_offset() + 1;
                }
            }
            offset = next;
        }
    }
    partition
}

fn check_records(history: &History, logs: &BTreeMap<Place, Partition>) {
    let (least, most) = history.trimmed;
    assert!(
        (least..=most).contains(&logs[&TRIMMED].start),
        "the log starts at {}",
        logs[&TRIMMED].start
    );

    let mut assigned = BTreeSet::new();
    for (place, offset, value) in &history.acknowledged {
        assert!(
            assigned.insert((place, offset)),
            "the offset {offset} of {place:?} is given twice"
        );
        if *offset >= logs[place].start {
            assert_eq!(
                logs[place].all.get(offset),
                Some(value),
                "an acknowledged record of {place:?} is lost"
            );
        }
    }

    for log in logs.values() {
        let mut seen = BTreeSet::new();
        log.all.values().for_each(|value| assert!(seen.insert(value), "{value} is there twice"));

        // Each idempotent producer numbers its records.
        let mut last = BTreeMap::new();
        for (name, number) in
            log.all.values().filter_map(|it| it.strip_prefix('p')?.split_once('-'))
        {
            let number: u64 = number.parse().unwrap();
            let before = last.insert(name, number);
            assert!(
                before.is_none_or(|it| it + 1 == number),
                "p{name}-{number} follows {before:?}"
            );
        }
    }
}

/// What anybody has seen is there for good, and nobody has missed a record.
fn check_reads(history: &History, logs: &BTreeMap<Place, Partition>) {
    for read in &history.reads {
        let log = &logs[&read.place];
        let records = if read.only_committed { &log.committed } else { &log.all };
        let expected: Vec<_> = records
            .range(read.offsets.clone())
            .map(|(offset, value)| (*offset, value.clone()))
            .collect();
        assert_eq!(read.records, expected, "{:?} at {:?}", read.place, read.offsets);
    }
    for (place, timestamp, found) in &history.lookups {
        let first = logs[place].timestamps.iter().find(|(_, newest)| newest >= timestamp);
        assert_eq!(
            first.map(|(offset, _)| offset),
            Some(found),
            "the time {timestamp} in {place:?}"
        );
    }
}

/// A consumer learns exactly whether the log still has the record that it has read last (KIP-320).
async fn check_positions(
    history: &History,
    logs: &BTreeMap<Place, Partition>,
    client: &mut Client,
) {
    for (place @ (topic, partition), offset, leader_epoch, value) in &history.remembered.positions {
        let partitions = vec![OffsetForLeaderPartition {
            partition: *partition,
            leader_epoch: *leader_epoch,
            ..Default::default()
        }];
        let topics =
            vec![OffsetForLeaderTopic { topic: (*topic).into(), partitions, ..Default::default() }];
        let request = OffsetForLeaderEpochRequest { topics, ..Default::default() };
        let end = client.send(&request, 4).await.topics[0].partitions[0].end_offset;

        let is_there = logs[place].all.get(offset) == Some(value);
        assert!(
            end >= 0 && (end > *offset) == is_there,
            "the epoch of {value} at {offset} ends at {end}"
        );
    }
}

/// Each transaction counts whole, with its offset, or not at all.
async fn check_transactions(
    history: &History,
    logs: &BTreeMap<Place, Partition>,
    client: &mut Client,
) {
    let committed: BTreeSet<_> = logs.values().flat_map(|log| log.committed.values()).collect();
    for (name, transaction) in &history.transactions {
        let mut parts: Vec<_> =
            transaction.values.iter().map(|value| committed.contains(value)).collect();
        if transaction.has_offset {
            let offset = fetched_offset(&client.send(&offset_fetch(name, ORDERS[0]), 7).await);
            parts.push(offset.unwrap_or_else(|code| panic!("the offset of {name}: {code}")) == 1);
        }

        let counts = match transaction.fate {
            Fate::NotCommitted => false,
            Fate::Unknown => parts[0],
            Fate::Committed => true,
        };
        assert!(
            parts.iter().all(|part| *part == counts),
            "{name} is {:?}, and its parts count: {parts:?}",
            transaction.fate
        );
    }
}

async fn check_topics(history: &History, client: &mut Client) {
    for (name, segment_ms) in &history.topics {
        let resource = DescribeConfigsResource {
            resource_type: 2,
            resource_name: name.as_str().into(),
            configuration_keys: Some(vec!["segment.ms".into()]),
            ..Default::default()
        };
        let request = DescribeConfigsRequest { resources: vec![resource], ..Default::default() };
        let configs = client.send(&request, 4).await.results.remove(0).configs;
        let found = configs.first().and_then(|config| config.value.as_deref());
        assert_eq!(found, Some(segment_ms.as_str()), "the acknowledged topic {name}");
    }
}
