//! A reader of `__consumer_offsets`, as a tool for lags is. It must find what OffsetFetch would answer.

use std::sync::Arc;

use kafka_coordinator::transactions::{OFFSETS_TOPIC, partition_for};
use kafka_wire::ErrorCode;
use kafka_wire::coordinator_record::CoordinatorRecord;
use kafka_wire::messages::{OffsetCommitKey, OffsetCommitValue};
use kafka_wire::records::{Decompressor, ReadCommitted};

use super::history::ORDERS;
use super::link::Link;
use super::retention::offset;
use super::world::World;
use crate::support::{Writer, commit, commit_in, end, fetch, fetched, init, result};

const GROUP: &str = "mirror";
const COMMITTED: i64 = 1;
const ABORTED: i64 = 2;

/// Commits an offset, and aborts another one for the same key after the topic may have been compacted.
pub(super) async fn run(world: Arc<World>) {
    let mut link = Link::new(&world);
    let request = commit(GROUP, ORDERS[0], COMMITTED);
    link.insist(&request, 9, |it| result(it.topics[0].partitions[0].error_code, ())).await.unwrap();

    let request = init(Some(GROUP));
    let ids =
        link.insist(&request, 5, |it| result(it.error_code, (it.producer_id, it.producer_epoch)));
    let (id, epoch) = ids.await.unwrap();
    let writer = Writer { id, epoch, sequence: 0 };
    // A late InitProducerId may fence this transaction, which aborts it too.
    let request = commit_in(GROUP, writer, GROUP, ORDERS[0], ABORTED);
    let _ = link.insist(&request, 5, |it| result(it.topics[0].partitions[0].error_code, ())).await;
    world.pause(0..15_000).await;
    let _ = link.insist(&end(GROUP, writer, false), 5, |it| result(it.error_code, ())).await;

    assert_eq!(last_offset(&mut link).await, Some(COMMITTED), "{OFFSETS_TOPIC} lacks a commit");
}

/// The group's last committed offset in the topic.
async fn last_offset(link: &mut Link) -> Option<i64> {
    let place = (OFFSETS_TOPIC, partition_for(GROUP, 2));
    let end = offset(link, place, -1).await;
    let mut decompressor = Decompressor::default();
    let mut last = None;
    let mut next = 0;
    while next < end {
        let read = |it| Some(fetched(it)).map(|it| result(it.error_code, it)).unwrap();
        let data = link.insist(&fetch(place, next, true), 12, read).await;
        let data = data.unwrap_or_else(|code: ErrorCode| panic!("{place:?} at {next}: {code}"));

        let aborted = data.aborted_transactions.iter().flatten();
        let mut filter = ReadCommitted::new(aborted.map(|it| (it.producer_id, it.first_offset)));
        let batches = data.records.unwrap();
        for batch in batches.batches().flatten() {
            next = batch.last_offset() + 1;
            if filter.reads(&batch, &mut decompressor).unwrap() {
                let records = batch.records(&mut decompressor).unwrap().flatten();
                last = records.filter_map(|it| offset_in(it.key?, it.value?)).last().or(last);
            }
        }
        link.world.pause(1..if batches.is_empty() { 2000 } else { 10 }).await;
    }
    last
}

fn offset_in(key: &[u8], value: &[u8]) -> Option<i64> {
    let record =
        CoordinatorRecord::from_bytes(&key.to_vec().into(), Some(&value.to_vec().into())).unwrap();
    record.decode_key::<OffsetCommitKey>().ok().filter(|key| key.group == GROUP)?;
    Some(record.decode_value::<OffsetCommitValue>().unwrap()?.offset)
}
