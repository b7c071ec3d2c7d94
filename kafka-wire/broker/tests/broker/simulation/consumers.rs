//! Consumers that tail a log or read at random offsets, and look up offsets by timestamp.

use std::future::pending;
use std::sync::Arc;

use kafka_broker::{Broker, ErrorKind};
use kafka_wire::messages::FetchRequest;
use kafka_wire::messages::fetch::PartitionData;
use kafka_wire::records::{Decompressor, ReadCommitted};
use tokio::time::timeout;

use super::history::{Fate, ORDERS, Read};
use super::link::{Link, is_retried};
use super::world::{Stage, World};
use crate::support::{fetch, fetched, list_offsets, result, texts};

pub(super) async fn run(world: Arc<World>, only_committed: bool) {
    let mut link = Link::new(&world);
    let (mut ends, mut last_steps) = ([0; 2], 0);
    while world.should_continue(&mut last_steps) {
        let number = world.one_of(&[0, 1]);
        let (place, end) = (ORDERS[number], ends[number]);
        let offset = if world.once_in(3) { world.pick(0..end + 1) } else { end }.cast_signed();
        let mut request =
            FetchRequest { max_wait_ms: 300, min_bytes: 1, ..fetch(place, offset, only_committed) };
        request.topics[0].partitions[0].partition_max_bytes = world.one_of(&[1, 500, 5000]);

        let acknowledged = world.history().acknowledged_end(place);
        let read = |it| Some(fetched(it)).map(|it| result(it.error_code, it)).unwrap();
        let data = link.send_with_retries(&request, 12, read).await.unwrap();
        assert!(data.high_watermark >= acknowledged, "an answer lacks acknowledged records");

        let (records, next) = records_of(&data, offset, only_committed);
        ends[number] = end.max(next.cast_unsigned());
        record_read(&world, &data, Read { place, offsets: offset..next, only_committed, records });

        if world.once_in(4) {
            let timestamp = world.now() - world.pick(0..15_000).cast_signed();
            let request = list_offsets(place, timestamp);
            let found = link.send_with_retries(&request, 7, |it| {
                result(it.topics[0].partitions[0].error_code, it.topics[0].partitions[0].offset)
            });
            let found = found.await.unwrap();
            world.history().lookups.extend((found >= 0).then_some((place, timestamp, found)));
        }
        world.pause(0..400).await;
    }
}

/// Fetches both partitions in one request, with less room than they want.
pub(super) async fn run_wide(world: Arc<World>) {
    let mut link = Link::new(&world);
    let mut offsets = [0; 2];
    let mut last_steps = 0;
    while world.should_continue(&mut last_steps) {
        let only_committed = world.once_in(2);
        let [mut request, mut second] =
            [0, 1].map(|it| fetch(ORDERS[it], offsets[it], only_committed));
        request.topics[0].partitions.append(&mut second.topics[0].partitions);
        request.topics[0].partitions.rotate_left(world.one_of(&[0, 1]));
        request.max_bytes = world.one_of(&[1, 500, 5000]);
        request.min_bytes = world.one_of(&[1, 1000]);
        request.max_wait_ms = 300;

        // The answer to a throttled fetch has no topic.
        let topics = link.send_with_retries(&request, 12, |it| Ok(it.responses)).await.unwrap();
        for data in topics.into_iter().flat_map(|topic| topic.partitions) {
            assert!(!data.error_code.is_error() || is_retried(data.error_code), "{data:?}");
            if !data.error_code.is_error() {
                let number = usize::try_from(data.partition_index).unwrap();
                let (records, next) = records_of(&data, offsets[number], only_committed);
                let read = std::mem::replace(&mut offsets[number], next)..next;
                record_read(
                    &world,
                    &data,
                    Read { place: ORDERS[number], offsets: read, only_committed, records },
                );
            }
        }
        world.pause(1..600).await;
    }
}

/// The host's own reader, which gives its calls up now and then.
pub(super) async fn follow(world: Arc<World>, broker: Broker) -> ! {
    let place = ORDERS[0];
    let Ok(topic) = broker.topic(place.0).await else {
        loop {
            pending::<()>().await;
        }
    };
    let mut cursor = broker.cursor_at(&topic, place.1, Some(crate::support::at_offset(0)));
    let mut from = 0;
    while world.stage() != Stage::Calm {
        let next = timeout(world.time(100..3000), cursor.next(world.one_of(&[1, 30, 5000])));
        let chunk = match next.await {
            Err(_) => continue,
            Ok(Ok(chunk)) => chunk.unwrap(),
            Ok(Err(error)) if matches!(error.kind(), ErrorKind::Fenced | ErrorKind::Closed) => {
                break;
            }
            Ok(Err(error)) => panic!("a cursor fails: {error}"),
        };
        let records = chunk.records.iter().map(|it| it.offset).zip(texts(&chunk.records)).collect();
        let offsets = std::mem::replace(&mut from, chunk.next_offset)..chunk.next_offset;
        world.history().reads.push(Read { place, offsets, only_committed: true, records });
    }
    pending().await
}

fn record_read(world: &World, data: &PartitionData, read: Read) {
    let mut history = world.history();
    for (_, value) in read.records.iter().filter(|_| read.only_committed) {
        let fate = history.transaction_of(value).map(|it| it.fate);
        assert_ne!(fate, Some(Fate::NotCommitted), "read_committed sees {value}");
    }

    if let Some((offset, value)) = read.records.last() {
        let mut batches = data.records.as_ref().unwrap().batches().flatten();
        let epoch =
            batches.find(|it| it.last_offset() >= *offset).unwrap().partition_leader_epoch();
        history.remembered.positions.insert((read.place, *offset, epoch, value.clone()));
    }
    history.reads.push(read);
}

/// The records from `offset` on that a consumer hands to its application, and its next offset.
pub(super) fn records_of(
    data: &PartitionData,
    offset: i64,
    only_committed: bool,
) -> (Vec<(i64, String)>, i64) {
    let aborted = data.aborted_transactions.iter().flatten().filter(|_| only_committed);
    let mut filter = ReadCommitted::new(aborted.map(|it| (it.producer_id, it.first_offset)));
    let mut decompressor = Decompressor::default();

    let (mut records, mut next) = (Vec::new(), offset);
    for batch in data.records.as_ref().unwrap().batches().whole() {
        let batch = batch.unwrap();
        next = batch.last_offset() + 1;
        if filter.reads(&batch, &mut decompressor).unwrap() {
            for record in batch.records(&mut decompressor).unwrap() {
                let record = record.unwrap();
                let value = String::from_utf8(record.value.unwrap().into()).unwrap();
                records.extend((record.offset >= offset).then_some((record.offset, value)));
            }
        }
    }
    (records, next)
}
