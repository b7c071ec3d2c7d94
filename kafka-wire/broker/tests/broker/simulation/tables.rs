//! Producers with shared keys on compacted topics, and a reader. What they see is compared with
//! everything ever written to storage.

use std::collections::BTreeMap;
use std::sync::Arc;

use kafka_broker::Broker;
use kafka_wire::ErrorCode;
use kafka_wire::messages::ProduceRequest;
use kafka_wire::records::{Batches, ControlRecordType, Decompressor, ReadCommitted, RecordBatch};

use super::history::{Keyed, Place, TableRead};
use super::link::Link;
use super::retention::offset;
use super::state::log_of;
use super::world::{SKEW, World};
use crate::support::{
    NO_PRODUCER_ID, Writer, end, fetch, fetched, init, produce_keyed, produced, record_offsets,
    result,
};

/// The second one also deletes what is beyond [`BYTES`].
const TABLES: [Place; 2] = [("table", 0), ("bounded", 0)];
const BYTES: usize = 4000;
/// How long a tombstone stays, in milliseconds.
const TOMBSTONES: i64 = 6000;

/// How a reader finds its next fetch offset.
#[derive(Clone, Copy)]
enum Advance {
    /// Past the last batch, like Java's consumer.
    ByBatches,
    /// Past the last record, like rskafka. A response without a new record means the end to it.
    ByRecords,
}

pub(super) async fn create_topics(broker: &Broker) {
    let (tombstones, bytes) = (TOMBSTONES.to_string(), BYTES.to_string());
    for ((name, _), policy) in TABLES.into_iter().zip(["compact", "compact,delete"]) {
        let configs = [
            ("cleanup.policy", policy),
            ("segment.ms", "1"),
            ("min.cleanable.dirty.ratio", "0"),
            ("delete.retention.ms", &tombstones),
            ("retention.bytes", &bytes),
        ];
        broker.create_topic(name, 1, &configs).await.unwrap();
    }
}

/// Changes a few keys. All writers but the first do so in transactions, which stay open for a while.
pub(super) async fn write(world: Arc<World>, number: usize) {
    let id = (number > 0).then(|| format!("table-{number}"));
    let mut link = Link::new(&world);
    let mut writer = new_writer(&mut link, id.as_deref()).await;
    let (mut count, mut last_steps) = (world.history().first_number(), 0);
    while world.should_continue(&mut last_steps) {
        count += 1;
        let timestamp = world.now();
        let change = |n| Keyed {
            // Some keys are rare, so that they stay in the compacted part.
            key: world.pick(0..world.one_of(&[4, 4, 30])).to_string(),
            value: (!world.once_in(4)).then(|| format!("{number}-{count}-{n}")),
            timestamp,
        };
        let records: Vec<_> = (0..world.pick(1..4)).map(change).collect();

        let mut commits = !world.once_in(3);
        for place in TABLES {
            let request = keyed(place, writer, id.as_deref(), &records);
            let written =
                link.send_with_retries(&request, 12, |it| result(produced(it).error_code, ()));
            commits &= written.await.is_ok();
        }
        world.pause(2..world.one_of(&[300, 300, 3000])).await;

        if let Some(id) = &id {
            let request = end(id, writer, commits);
            let ended = link.send_with_retries(&request, 5, |it| {
                result(it.error_code, (it.producer_id, it.producer_epoch))
            });
            writer = match ended.await {
                Ok((id, epoch)) => Writer { id, epoch, ..writer },
                Err(_) => new_writer(&mut link, Some(id)).await,
            };
        }
    }
}

/// Reads the tables beside their compaction.
pub(super) async fn read(world: Arc<World>) {
    let (mut link, mut last_steps) = (Link::new(&world), 0);
    while world.should_continue(&mut last_steps) {
        world.pause(0..2500).await;
        let advance = world.one_of(&[Advance::ByBatches, Advance::ByRecords]);
        read_all(&mut link, world.one_of(&TABLES), advance).await;
    }
}

pub(super) async fn check(world: &Arc<World>) {
    let mut link = Link::new(world);
    for place in TABLES {
        // A later record ends the last segment.
        world.pause(100..101).await;
        let last = Keyed { key: "end".into(), value: Some(String::new()), timestamp: world.now() };
        let request = keyed(place, NO_PRODUCER_ID, None, &[last]);
        link.send_with_retries(&request, 12, |it| result(produced(it).error_code, ()))
            .await
            .unwrap();
    }
    if world.is_paused {
        world.until_idle().await;
    }

    for place in TABLES {
        read_all(&mut link, place, Advance::ByRecords).await;
        let table = read_all(&mut link, place, Advance::ByBatches).await;
        let start = offset(&mut link, place, -2).await;
        let name = log_of(&mut link, place).await;
        let stored = world.disk().logs[&name].clone();
        assert!(
            start == 0 || place == TABLES[1] && stored.peak >= BYTES,
            "{place:?} starts at {start}"
        );

        let committed =
            committed_of(stored.appended.iter().flat_map(|it| Batches::new(&it.bytes).flatten()));
        for read in world.history().table_reads.iter().filter(|read| read.place == place) {
            check_read(read, &committed);
        }

        // No key is left that has a later record, so no tombstone has gone before what it deletes.
        let latest: BTreeMap<_, _> =
            committed.iter().map(|(offset, it)| (&it.key, offset)).collect();
        for (offset, record) in table.iter().filter(|_| world.is_paused) {
            assert_eq!(latest[&record.key], offset, "{place:?} still has {record:?}");
        }

        // A lookup by time passes no record, however the index has been shrunk.
        for (at, record) in table.iter().filter(|_| world.is_paused) {
            let found = offset(&mut link, place, record.timestamp).await;
            assert!(
                (start..=*at).contains(&found),
                "{place:?} finds {found} for {record:?} at {at}"
            );
        }
    }
}

/// A reader sees only what was committed, and misses only what compaction may remove.
fn check_read(read: &TableRead, committed: &BTreeMap<i64, Keyed>) {
    let place = read.place;
    for (offset, record) in &read.records {
        assert_eq!(committed.get(offset), Some(record), "{place:?} shows this at {offset}");
    }
    for (offset, record) in committed.range(read.offsets.clone()) {
        let is_replaced = committed.range(offset + 1..).any(|(_, later)| later.key == record.key);
        let is_old = read.time - record.timestamp >= TOMBSTONES - SKEW.cast_signed();
        let may_be_missing = is_replaced || record.value.is_none() && is_old;
        assert!(
            may_be_missing || read.records.contains_key(offset),
            "{place:?} lacks {record:?} at {offset}"
        );
    }
}

/// The records outside transactions, and those that a commit marker follows.
fn committed_of<'a>(batches: impl Iterator<Item = RecordBatch<'a>>) -> BTreeMap<i64, Keyed> {
    let (mut committed, mut open) = (BTreeMap::new(), BTreeMap::<i64, Vec<_>>::new());
    for batch in batches {
        if batch.is_control() {
            let mut decompressor = Decompressor::default();
            let marker = batch.records(&mut decompressor).unwrap().next().unwrap().unwrap();
            let is_commit = ControlRecordType::of(&marker).unwrap() == ControlRecordType::COMMIT;
            committed.extend(
                open.remove(&batch.producer_id()).filter(|_| is_commit).unwrap_or_default(),
            );
        } else if batch.is_transactional() {
            open.entry(batch.producer_id()).or_default().extend(records_of(&batch));
        } else {
            committed.extend(records_of(&batch));
        }
    }
    committed
}

fn records_of(batch: &RecordBatch<'_>) -> Vec<(i64, Keyed)> {
    let text = |bytes: &[u8]| String::from_utf8(bytes.into()).unwrap();
    let mut decompressor = Decompressor::default();
    let records = batch.records(&mut decompressor).unwrap().map(Result::unwrap).map(|it| {
        let (key, value) = (text(it.key.unwrap()), it.value.map(text));
        (it.offset, Keyed { key, value, timestamp: it.timestamp })
    });
    records.collect()
}

/// All records that `read_committed` sees. Each fetch goes into the history.
async fn read_all(link: &mut Link, place: Place, advance: Advance) -> BTreeMap<i64, Keyed> {
    let (mut visible, mut next) = (BTreeMap::new(), offset(link, place, -2).await);
    let mut end = None;
    while end.is_none_or(|end| next < end) {
        let read = |it| Some(fetched(it)).map(|it| result(it.error_code, it)).unwrap();
        let mut request = fetch(place, next, true);
        request.max_bytes = link.world.one_of(&[1, 300, 1 << 20]);
        let data = match link.send_with_retries(&request, 12, read).await {
            Ok(data) => data,
            Err(ErrorCode::OFFSET_OUT_OF_RANGE) if offset(link, place, -2).await > next => break,
            Err(code) => panic!("{place:?} at {next}: {code}"),
        };
        end.get_or_insert(data.last_stable_offset);

        let aborted = data.aborted_transactions.iter().flatten();
        let mut filter = ReadCommitted::new(aborted.map(|it| (it.producer_id, it.first_offset)));
        let (first, mut records) = (next, BTreeMap::new());
        for batch in data.records.as_ref().unwrap().batches().flatten() {
            if filter.reads(&batch, &mut Decompressor::default()).unwrap() {
                records.extend(records_of(&batch));
            }
            next = batch.last_offset() + 1;
        }
        if let Advance::ByRecords = advance {
            let last = record_offsets(&data).pop().filter(|last| *last >= first);
            next = last.map_or(data.last_stable_offset, |last| last + 1).max(first);
        }
        assert!(
            next > first || first >= data.last_stable_offset,
            "{place:?} gives nothing at {next}"
        );

        visible.extend(records.clone());
        let read = TableRead { place, offsets: first..next, records, time: link.world.now() };
        link.world.history().table_reads.push(read);
    }
    visible
}

async fn new_writer(link: &mut Link, id: Option<&str>) -> Writer {
    if id.is_none() {
        return NO_PRODUCER_ID;
    }
    let read = |it: kafka_wire::messages::InitProducerIdResponse| {
        result(it.error_code, Writer { id: it.producer_id, epoch: it.producer_epoch, sequence: 0 })
    };
    link.send_with_retries(&init(id), 5, read).await.unwrap()
}

/// The records of a batch have one timestamp.
fn keyed(place: Place, writer: Writer, id: Option<&str>, records: &[Keyed]) -> ProduceRequest {
    let pairs: Vec<_> = records.iter().map(|it| (&*it.key, it.value.as_deref())).collect();
    produce_keyed(place, writer, id, records[0].timestamp, &pairs)
}
