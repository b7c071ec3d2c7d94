//! Tests compaction of batches that Produce accepts, but that `RecordBatchBuilder` cannot write.

use bytes::BufMut;
use kafka_broker::{Broker, Limits, MemoryStore, Record, Store};
use kafka_wire::ErrorCode;
use kafka_wire::records::{Compression, Decompressor};
use tokio::time::sleep;

use super::{configure, offsets};
use crate::support::*;

const DAY: i64 = 86_400_000;
const TABLE: (&str, i32) = ("table", 0);

/// An offset, a timestamp, a key and a value.
pub(super) type Row<'a> = (i64, i64, &'a str, Option<&'a str>);

/// Encodes a batch without any checks. Timestamp deltas wrap around, as they do in Java.
pub(super) fn encode(rows: &[Row<'_>], attributes: i16, writer: Writer) -> Vec<u8> {
    let base_timestamp = rows[0].1;
    let mut records = Vec::new();
    for (offset, timestamp, key, value) in rows {
        let mut record = vec![0];
        put_varint(timestamp.wrapping_sub(base_timestamp), &mut record);
        put_varint(*offset, &mut record);
        put_nullable(Some(key.as_bytes()), &mut record);
        put_nullable(value.map(str::as_bytes), &mut record);
        put_varint(0, &mut record);
        put_nullable(Some(&record), &mut records);
    }
    let codec = Compression((attributes & 7).try_into().unwrap());
    let records = codec.compress(&records, None).unwrap();
    let count = i32::try_from(rows.len()).unwrap();

    let mut batch = vec![0; 8];
    batch.put_i32((49 + records.len()).try_into().unwrap());
    batch.put_i32(-1);
    batch.put_i8(2);
    batch.put_u32(0);
    batch.put_i16(attributes);
    batch.put_i32(count - 1);
    batch.put_i64(base_timestamp);
    batch.put_i64(-1);
    batch.put_i64(writer.id);
    batch.put_i16(writer.epoch);
    batch.put_i32(writer.sequence);
    batch.put_i32(count);
    batch.put_slice(&records);
    // The broker corrects the maximum timestamp.
    crate::batch_checksum::set_checksum(&mut batch);
    batch
}

fn put_varint(number: i64, out: &mut Vec<u8>) {
    let mut rest = (number << 1 ^ number >> 63).cast_unsigned();
    while rest >= 0x80 {
        out.push(rest.to_le_bytes()[0] | 0x80);
        rest >>= 7;
    }
    out.push(rest.to_le_bytes()[0]);
}

fn put_nullable(bytes: Option<&[u8]>, out: &mut Vec<u8>) {
    put_varint(bytes.map_or(-1, |bytes| bytes.len().try_into().unwrap()), out);
    out.put_slice(bytes.unwrap_or_default());
}

pub(super) async fn open_uncached(store: impl Store, clock: Clock, seed: u64) -> Broker {
    let mut limits = Limits::default();
    limits.max_cached_bytes = 0;
    Broker::open(store, clock.config(seed, 1 << 20).with_limits(limits)).await.unwrap()
}

/// A broker with a topic that is compacted after every write, and that accepts any timestamp.
pub(super) async fn with_table(store: impl Store, clock: Clock) -> Broker {
    let broker = open_uncached(store, clock, 1).await;
    let configs = [
        ("cleanup.policy", "compact"),
        ("segment.ms", "1"),
        ("min.cleanable.dirty.ratio", "0"),
        ("delete.retention.ms", "1000"),
        ("message.timestamp.after.max.ms", "9223372036854775807"),
    ];
    broker.create_topic("table", 1, &configs).await.unwrap();
    broker
}

pub(super) async fn send(broker: &Broker, transactional_id: Option<&str>, batch: Vec<u8>) {
    let mut request = produce_batch(TABLE, batch);
    request.transactional_id = transactional_id.map(Into::into);
    assert_eq!(Client::of(&broker.server()).produce(&request).await.error_code, ErrorCode::NONE);
}

/// Overwrites `key`, rolls the segment, and waits for exactly one compaction pass. This takes two
/// cleaner intervals, so that no pass ever starts between the two writes.
pub(super) async fn overwrite(broker: &Broker, key: &'static str) {
    for _ in 0..2 {
        sleep(SECOND).await;
        let record = Record::new(Some(key.into()), Some("new".into()));
        broker.append("table", 0, &[record]).await.unwrap();
    }
    sleep(28 * SECOND).await;
}

/// Checks that the first batch has exactly these records, and returns its producer fields.
pub(super) async fn expect_first_batch(broker: &Broker, expected: &[Row<'_>]) -> Writer {
    let data = Client::of(&broker.server()).fetch(&fetch(TABLE, 0, true)).await;
    let batch = data.records.as_ref().unwrap().batches().next().unwrap().unwrap();
    let mut decompressor = Decompressor::default();
    let text = |bytes| str::from_utf8(bytes).unwrap();
    let records = batch.records(&mut decompressor).unwrap().map(Result::unwrap);
    let rows =
        records.map(|it| (it.offset, it.timestamp, text(it.key.unwrap()), it.value.map(text)));
    assert_eq!(Vec::from_iter(rows), expected);
    Writer {
        id: batch.producer_id(),
        epoch: batch.producer_epoch(),
        sequence: batch.base_sequence(),
    }
}

#[tokio::test(start_paused = true)]
async fn compaction_keeps_any_timestamp_in_every_codec() {
    let pairs = [(-2, 0), (0, -DAY), (i64::MIN, i64::MAX), (i64::MAX, -2), (i64::MIN, i64::MIN)];
    // The last two codecs are optional.
    let codecs = 0..if cfg!(all(feature = "lz4", feature = "zstd")) { 5 } else { 3 };
    for (codec, (first, second)) in codecs.flat_map(|codec| pairs.map(|pair| (codec, pair))) {
        let clock = Clock::new();
        let broker = with_table(MemoryStore::new(), clock).await;
        let rows = [
            (0, clock.now(), "replaced", Some("old")),
            (1, first, "a", Some("1")),
            (2, second, "b", Some("2")),
        ];
        send(&broker, None, encode(&rows, codec, NO_PRODUCER_ID)).await;
        roll_by_size(&broker, "replaced").await;
        expect_first_batch(&broker, &rows[1..]).await;
    }
}

/// Same as [`overwrite`], for a segment that never rolls by time because it starts in the future.
async fn roll_by_size(broker: &Broker, key: &'static str) {
    configure(broker, "segment.bytes", "1048576").await;
    for _ in 0..2 {
        let record = Record::new(Some(key.into()), Some(vec![0; 600_000].into()));
        broker.append("table", 0, &[record]).await.unwrap();
    }
    sleep(20 * SECOND).await;
}

#[tokio::test(start_paused = true)]
async fn tombstone_from_before_1970_deletes_its_key_and_expires() {
    let clock = Clock::new();
    let broker = with_table(MemoryStore::new(), clock).await;
    send(&broker, None, encode(&[(0, clock.now(), "a", Some("old"))], 0, NO_PRODUCER_ID)).await;
    send(&broker, None, encode(&[(0, -DAY, "a", None)], 0, NO_PRODUCER_ID)).await;

    overwrite(&broker, "other").await;
    expect_first_batch(&broker, &[(1, -DAY, "a", None)]).await;
    overwrite(&broker, "other").await;
    assert_eq!(offsets(&broker).await, [4, 5]);
}

#[tokio::test(start_paused = true)]
async fn tombstone_stays_while_a_timestamp_is_too_far_from_the_delete_horizon() {
    for (timestamp, delete_retention) in [(i64::MIN, 1000), (-2, i64::MAX)] {
        let clock = Clock::new();
        let broker = with_table(MemoryStore::new(), clock).await;
        configure(&broker, "delete.retention.ms", &delete_retention.to_string()).await;
        let rows = [
            (0, clock.now(), "deleted", Some("old")),
            (1, clock.now(), "deleted", None),
            (2, timestamp, "far", Some("1")),
        ];
        send(&broker, None, encode(&rows, 0, NO_PRODUCER_ID)).await;
        for _ in 0..2 {
            overwrite(&broker, "other").await;
            expect_first_batch(&broker, &rows[1..]).await;
        }

        configure(&broker, "delete.retention.ms", "1000").await;
        overwrite(&broker, "far").await;
        expect_first_batch(&broker, &rows[1..2]).await;
        overwrite(&broker, "far").await;
        assert!(!offsets(&broker).await.contains(&1));
    }
}

#[tokio::test(start_paused = true)]
async fn compaction_keeps_any_producer_fields() {
    for (id, epoch, sequence) in [(5, -1, 0), (-2, -1, -1), (-2, 0, -1), (-1, 3, 9)] {
        let (clock, writer) = (Clock::new(), Writer { id, epoch, sequence });
        let broker = with_table(MemoryStore::new(), clock).await;
        let rows = [(0, clock.now(), "a", Some("1")), (1, clock.now(), "b", Some("2"))];
        send(&broker, None, encode(&rows, 0, writer)).await;

        overwrite(&broker, "a").await;
        assert_eq!(expect_first_batch(&broker, &rows[1..]).await, writer);
        overwrite(&broker, "b").await;
        assert_eq!(offsets(&broker).await, [3, 4, 5]);
    }
}

#[tokio::test(start_paused = true)]
async fn transactions_from_before_1970_are_compacted() {
    const TRANSACTIONAL: i16 = 1 << 4;
    let clock = Clock::new();
    let broker = with_table(MemoryStore::new(), clock).await;
    let mut client = Client::of(&broker.server());
    let first = transactional(&mut client, "app").await;
    let rows = [(0, -DAY, "a", Some("1")), (1, -DAY, "b", Some("2"))];
    send(&broker, Some("app"), encode(&rows, TRANSACTIONAL, first)).await;
    let second = end_transaction(&mut client, "app", first, true).await;
    let aborted = [(0, -DAY, "b", None)];
    send(&broker, Some("app"), encode(&aborted, TRANSACTIONAL, second)).await;
    end_transaction(&mut client, "app", second, false).await;

    overwrite(&broker, "a").await;
    assert_eq!(expect_first_batch(&broker, &rows[1..]).await, first);
    assert_eq!(offsets(&broker).await, [1, 5, 6]);
}
