//! Tests compaction of stored batches whose record offsets are out of order or outside the batch.

use kafka_broker::{Broker, Log, Store};
use kafka_wire::records::{RecordBatchMut, TimestampType};
use tokio::time::sleep;

use super::offsets;
use super::unusual_batches::{
    Row, encode, expect_first_batch, open_uncached, overwrite, send, with_table,
};
use crate::batch_checksum::set_checksum;
use crate::probe::Probe;
use crate::support::*;

/// Restarts a broker on a copy of its store, in which `batch` has replaced the first batch of the
/// topic `table`. This stores a batch that Produce would repair or reject.
pub(super) async fn with_first_batch(
    broker: Broker,
    probe: &Probe,
    clock: Clock,
    mut batch: Vec<u8>,
) -> (Broker, Probe) {
    set_checksum(&mut batch);
    let table = format!("{}-0", broker.topic("table").await.unwrap().id.simple());
    shut_down(broker).await;

    let copy = Probe::default();
    copy.dials().can_replace = true;
    let names = probe.dials().names.clone();
    for name in names {
        let log = probe.store.open(&name, 1 << 62).await.unwrap();
        let mut blocks = log.read(0, usize::MAX).await.unwrap();
        if name.as_str() == table {
            let mut bytes = blocks[0].bytes.to_vec();
            let (old, rest) = RecordBatchMut::split_first(&mut bytes).unwrap().unwrap();
            let old = old.as_batch();
            let mut new = RecordBatchMut::from_slice(&mut batch).unwrap();
            new.set_partition_leader_epoch(old.partition_leader_epoch());
            new.set_max_timestamp(TimestampType::CreateTime, old.max_timestamp());
            blocks[0].bytes = [&batch, &*rest].concat().into();
        }
        if !blocks.is_empty() {
            copy.store.open(&name, 0).await.unwrap().append(&blocks).await.unwrap();
        }
    }
    (open_uncached(copy.clone(), clock, 2).await, copy)
}

async fn empty_table() -> (Broker, Probe, Clock) {
    let (probe, clock) = (Probe::default(), Clock::new());
    probe.dials().can_replace = true;
    (with_table(probe.clone(), clock).await, probe, clock)
}

/// Three records with the keys `first`, `b` and `c`. The last is from before 1970.
fn rows(first: &'static str, [a, b, c]: [i64; 3], now: i64) -> [Row<'static>; 3] {
    [(a, now, first, Some("old")), (b, now, "b", Some("1")), (c, -2, "c", Some("2"))]
}

async fn delete(broker: &Broker, clock: Clock, key: &'static str) {
    send(broker, None, encode(&[(0, clock.now(), key, None)], 0, NO_PRODUCER_ID)).await;
}

#[tokio::test(start_paused = true)]
async fn irregular_batch_is_renumbered_and_loses_its_deleted_value() {
    const GZIP: i16 = 1;
    let shapes = [[0, 0, 0], [2, 1, 0], [1, 2, 3], [-2, -1, 0], [1000, 1, 2]];
    for (deltas, codec) in shapes.into_iter().flat_map(|it| [(it, 0), (it, GZIP)]) {
        let (broker, probe, clock) = empty_table().await;
        let writer = Writer { id: 5, epoch: -1, sequence: 0 };
        let regular = rows("a", [0, 1, 2], clock.now());
        let irregular = encode(&rows("a", deltas, clock.now()), codec, writer);
        send(&broker, None, encode(&regular, codec, writer)).await;
        let (broker, _) = with_first_batch(broker, &probe, clock, irregular).await;

        delete(&broker, clock, "a").await;
        overwrite(&broker, "other").await;
        assert_eq!(expect_first_batch(&broker, &regular[1..]).await, writer);
        overwrite(&broker, "other").await;
        assert_eq!(offsets(&broker).await, [1, 2, 6, 7], "{deltas:?}");
        assert_eq!(broker.status().uncleanable_partitions, 0);
    }
}

#[tokio::test(start_paused = true)]
async fn last_record_of_a_key_in_an_irregular_batch_wins() {
    let (broker, probe, clock) = empty_table().await;
    let regular = rows("b", [0, 1, 2], clock.now());
    let irregular = encode(&rows("b", [1, 0, 2], clock.now()), 0, NO_PRODUCER_ID);
    send(&broker, None, encode(&regular, 0, NO_PRODUCER_ID)).await;
    let (broker, _) = with_first_batch(broker, &probe, clock, irregular).await;

    overwrite(&broker, "other").await;
    expect_first_batch(&broker, &regular[1..]).await;
}

/// Release 0.1.15 kept a value whose offset was beyond its tombstone's, and marked both as compacted.
#[tokio::test(start_paused = true)]
async fn value_that_an_older_release_kept_does_not_outlive_its_tombstone() {
    for is_interrupted in [false, true] {
        let (broker, probe, clock) = empty_table().await;
        let regular = rows("x", [0, 1, 2], clock.now());
        let irregular = encode(&rows("a", [60, 1, 2], clock.now()), 0, NO_PRODUCER_ID);
        send(&broker, None, encode(&regular, 0, NO_PRODUCER_ID)).await;
        delete(&broker, clock, "a").await;
        overwrite(&broker, "other").await;
        let (broker, probe) = with_first_batch(broker, &probe, clock, irregular).await;

        if is_interrupted {
            // The first call asks whether the store has the method.
            let mut replacements = 0;
            probe.fail(move |method, _| {
                replacements += u32::from(method == "replace");
                method == "replace" && replacements > 2
            });
        }
        overwrite(&broker, "other").await;
        if is_interrupted {
            assert_eq!(offsets(&broker).await, [60, 1, 2, 3, 6, 7]);
            probe.dials().fails = None;
            sleep(MINUTE).await;
        }
        expect_first_batch(&broker, &regular[1..]).await;
        assert_eq!(offsets(&broker).await, [1, 2, 6, 7]);
    }
}
