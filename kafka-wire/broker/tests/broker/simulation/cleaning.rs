//! Writers to topics that retention and compaction work on, and the checks of what is left.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use kafka_broker::Broker;
use kafka_wire::ErrorCode;
use kafka_wire::messages::ProduceRequest;
use kafka_wire::records::{BatchOptions, Decompressor, ReadCommitted, RecordBatchBuilder};

use super::history::Place;
use super::link::Link;
use super::world::World;
use crate::support::{
    ANYBODY, Writer, end, fetch, fetched, init, list_offsets, produce, produced, result,
};

/// Each transaction writes the same records to both, and only the first is compacted.
const TABLE: Place = ("table", 0);
const TWIN: Place = ("twin", 0);
/// These keep their records for [`TIME`] milliseconds, and at least [`BYTES`] of them.
const BRIEF: Place = ("brief", 0);
const SMALL: Place = ("small", 0);
const TIME: i64 = 2000;
const BYTES: i64 = 300;

/// Keys, with `None` for a tombstone.
type Records = Vec<(String, Option<String>)>;

pub(super) async fn create_topics(broker: &Broker) {
    let table = [
        ("cleanup.policy", "compact"),
        ("segment.ms", "1"),
        ("min.cleanable.dirty.ratio", "0"),
        ("delete.retention.ms", "1000"),
    ];
    broker.create_topic(TABLE.0, 1, &table).await.unwrap();
    broker.create_topic(TWIN.0, 1, &[]).await.unwrap();
    for (name, limit, value) in
        [(BRIEF.0, "retention.ms", TIME), (SMALL.0, "retention.bytes", BYTES)]
    {
        let value = value.to_string();
        let configs = [("segment.ms", "1"), (limit, value.as_str())];
        broker.create_topic(name, 1, &configs).await.unwrap();
    }
}

/// Commits and aborts changes of a few keys, and reads the table beside its compaction.
pub(super) async fn compaction(world: Arc<World>) {
    let mut link = Link::new(&world);
    let (mut writer, mut count, mut calm_steps) = (new_writer(&mut link).await, 0, 0);
    let mut aborted = BTreeSet::new();
    while world.goes_on(&mut calm_steps) || count < 10 {
        count += 1;
        let change = |n| {
            let value = (!world.once_in(3)).then(|| format!("{count}-{n}"));
            (world.pick(0..5).to_string(), value)
        };
        let records: Records = (0..world.pick(1..4)).map(change).collect();

        let mut commits = !world.once_in(3);
        for place in [TABLE, TWIN] {
            let request = keyed(place, writer, world.now(), &records);
            commits &=
                link.insist(&request, 12, |it| result(produced(it).error_code, ())).await.is_ok();
        }
        aborted.extend(records.into_iter().filter_map(|it| it.1).filter(|_| !commits));
        let request = end(TABLE.0, writer, commits);
        let ended = link.insist(&request, 5, |it| result(it.error_code, it.producer_epoch));
        writer = match ended.await {
            Ok(epoch) => Writer { epoch, ..writer },
            Err(_) => new_writer(&mut link).await,
        };

        for value in read(&mut link, TABLE).await.into_iter().filter_map(|it| it.1) {
            assert!(!aborted.contains(&value), "read_committed sees {value}");
        }
        world.pause(2..200).await;
    }

    // This ends the last segment, once all markers are written.
    world.pause(5000..6000).await;
    let request = keyed(TABLE, ANYBODY, world.now(), &vec![("end".into(), None)]);
    link.insist(&request, 12, |it| result(produced(it).error_code, ())).await.unwrap();
}

/// Writes to the topics with a retention, and checks that no record goes too early.
pub(super) async fn retention(world: Arc<World>) {
    let mut link = Link::new(&world);
    let (mut timestamps, mut calm_steps) = (BTreeMap::new(), 0);
    while world.goes_on(&mut calm_steps) || timestamps.len() < 10 {
        let timestamp = world.now();
        for place in [BRIEF, SMALL] {
            let request = produce(place, ANYBODY, None, timestamp, &["value"]);
            let read =
                |it| Some(produced(it)).map(|it| result(it.error_code, it.base_offset)).unwrap();
            let offset = link.insist(&request, 12, read).await.unwrap();
            timestamps.extend((place == BRIEF).then_some((offset, timestamp)));
        }

        let start = offset(&mut link, BRIEF, -2).await;
        if let Some((offset, timestamp)) = timestamps.range(..start).next_back() {
            assert!(world.now() - timestamp > TIME, "retention has deleted {offset} too early");
        }
        world.pause(2..400).await;
    }
}

/// Without faults, both have done all their work, and no more.
pub(super) async fn check(world: &Arc<World>) {
    let mut link = Link::to_newest(world);
    let (mut table, twin) = (read(&mut link, TABLE).await, read(&mut link, TWIN).await);
    assert_eq!(table.pop(), Some(("end".into(), None)));
    let keys: BTreeSet<_> = table.iter().map(|(key, _)| key).collect();
    assert_eq!(keys.len(), table.len(), "a key is there twice in {table:?}");
    assert_eq!(latest(table), latest(twin), "compaction has changed the table");

    let (start, end) = (offset(&mut link, BRIEF, -2).await, offset(&mut link, BRIEF, -1).await);
    assert_eq!(start, end, "old records are left");

    // The oldest segment stays only if the others are too few. A repeated batch is in its segment.
    let start = offset(&mut link, SMALL, -2).await;
    let (mut next, end) = (start, offset(&mut link, SMALL, -1).await);
    let mut segments = Vec::<(i64, i64)>::new();
    while next < end {
        let data = link.insist(&fetch(SMALL, next, false), 12, |it| Ok(fetched(it))).await.unwrap();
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

fn latest(records: Records) -> BTreeMap<String, Option<String>> {
    let mut table = BTreeMap::from_iter(records);
    table.retain(|_, value| value.is_some());
    table
}

async fn new_writer(link: &mut Link) -> Writer {
    let read = |it: kafka_wire::messages::InitProducerIdResponse| {
        result(it.error_code, Writer { id: it.producer_id, epoch: it.producer_epoch, sequence: 0 })
    };
    link.insist(&init(Some(TABLE.0)), 5, read).await.unwrap()
}

fn keyed(place: Place, writer: Writer, timestamp: i64, records: &Records) -> ProduceRequest {
    let id = (writer != ANYBODY).then_some(TABLE.0);
    let options = BatchOptions::new().with_producer(writer.id, writer.epoch, writer.sequence);
    let mut builder = RecordBatchBuilder::new(options.with_transactional(id.is_some())).unwrap();
    for (key, value) in records {
        let value = value.as_ref().map(String::as_bytes);
        builder.append(timestamp, Some(key.as_bytes()), value, &[]).unwrap();
    }

    let mut request = produce(place, writer, id, timestamp, &[""]);
    request.topic_data[0].partition_data[0].records = Some(builder.build().unwrap().into());
    request
}

async fn offset(link: &mut Link, place: Place, timestamp: i64) -> i64 {
    let request = list_offsets(place, timestamp);
    let found = link.insist(&request, 7, |it| {
        result(it.topics[0].partitions[0].error_code, it.topics[0].partitions[0].offset)
    });
    found.await.unwrap()
}

/// All records that `read_committed` sees.
async fn read(link: &mut Link, place: Place) -> Records {
    let (mut records, mut next) = (Records::new(), 0);
    let text = |bytes: &[u8]| String::from_utf8(bytes.into()).unwrap();
    loop {
        let request = fetch(place, next, true);
        let data = link.insist(&request, 12, |it| {
            Some(fetched(it)).map(|it| result(it.error_code, it)).unwrap()
        });
        let data = match data.await {
            Ok(data) if next < data.last_stable_offset => data,
            // A process that has been replaced lacks the newest records.
            Ok(_) | Err(ErrorCode::OFFSET_OUT_OF_RANGE) => return records,
            Err(code) => panic!("{place:?} at {next}: {code}"),
        };

        let aborted = data.aborted_transactions.iter().flatten();
        let mut filter = ReadCommitted::new(aborted.map(|it| (it.producer_id, it.first_offset)));
        let mut decompressor = Decompressor::default();
        for batch in data.records.as_ref().unwrap().batches().flatten() {
            if filter.reads(&batch, &mut decompressor).unwrap() {
                let all = batch.records(&mut decompressor).unwrap().map(Result::unwrap);
                records.extend(all.map(|it| (text(it.key.unwrap()), it.value.map(text))));
            }
            next = batch.last_offset() + 1;
        }
    }
}
