//! Produces to topics with retention limits, and checks which records remain.

use std::collections::BTreeMap;
use std::sync::Arc;

use kafka_broker::Broker;

use super::history::Place;
use super::link::Link;
use super::world::World;
use crate::support::{NO_PRODUCER_ID, fetch, fetched, list_offsets, produce, produced, result};

/// These keep their records for [`TIME`] milliseconds, and at least [`BYTES`] of them.
const BRIEF: Place = ("brief", 0);
const SMALL: Place = ("small", 0);
const TIME: i64 = 4000;
const BYTES: i64 = 300;

pub(super) async fn create_topics(broker: &Broker) {
    let (time, bytes) = (TIME.to_string(), BYTES.to_string());
    let brief = [("segment.ms", "6000"), ("retention.ms", time.as_str())];
    broker.create_topic(BRIEF.0, 1, &brief).await.unwrap();
    let small = [("segment.ms", "1"), ("retention.bytes", bytes.as_str())];
    broker.create_topic(SMALL.0, 1, &small).await.unwrap();
}

/// Writes to the topics with a retention, and checks that no record goes too early.
pub(super) async fn run(world: Arc<World>) {
    let mut link = Link::new(&world);
    let (mut timestamps, mut last_steps) = (BTreeMap::new(), 0);
    while world.should_continue(&mut last_steps) || timestamps.len() < 10 {
        let timestamp = world.now();
        for place in [BRIEF, SMALL] {
            let request = produce(place, NO_PRODUCER_ID, None, timestamp, &["value"]);
            let read =
                |it| Some(produced(it)).map(|it| result(it.error_code, it.base_offset)).unwrap();
            let offset = link.send_with_retries(&request, 12, read).await.unwrap();
            timestamps.extend((place == BRIEF).then_some((offset, timestamp)));
        }

        let start = offset(&mut link, BRIEF, -2).await;
        if let Some((offset, timestamp)) = timestamps.range(..start).next_back() {
            assert!(world.now() - timestamp > TIME, "retention has deleted {offset} too early");
        }
        world.pause(40..400).await;
    }
}

/// Without faults, retention has done all its work, and no more.
pub(super) async fn check(world: &Arc<World>) {
    let mut link = Link::new(world);
    let (start, end) = (offset(&mut link, BRIEF, -2).await, offset(&mut link, BRIEF, -1).await);
    assert_eq!(start, end, "old records are left");

    // The oldest segment stays only if the others are too few. A repeated batch is in its segment.
    let start = offset(&mut link, SMALL, -2).await;
    let (mut next, end) = (start, offset(&mut link, SMALL, -1).await);
    let mut segments = Vec::<(i64, i64)>::new();
    while next < end {
        let data = link
            .send_with_retries(&fetch(SMALL, next, false), 12, |it| Ok(fetched(it)))
            .await
            .unwrap();
        for batch in data.records.as_ref().unwrap().batches().flatten() {
            if segments.last().is_none_or(|(first, _)| batch.max_timestamp() > first + 1) {
                segments.push((batch.max_timestamp(), 0));
            }
            segments.last_mut().unwrap().1 += i64::try_from(batch.size()).unwrap();
            next = batch.last_offset() + 1;
        }
    }
    let size: i64 = segments.iter().map(|(_, size)| size).sum();
    assert!((BYTES..BYTES + segments[0].1).contains(&size), "{size} bytes are left from {start}");
}

pub(super) async fn offset(link: &mut Link, place: Place, timestamp: i64) -> i64 {
    let request = list_offsets(place, timestamp);
    let found = link.send_with_retries(&request, 7, |it| {
        result(it.topics[0].partitions[0].error_code, it.topics[0].partitions[0].offset)
    });
    found.await.unwrap()
}
