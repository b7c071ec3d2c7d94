//! Reads the internal offsets and transaction topics, like a monitoring tool. It must find
//! everything that the coordinators have acknowledged.

use std::sync::Arc;

use kafka_broker::__testing::TRANSACTIONS_TOPIC;
use kafka_coordinator::transactions::{OFFSETS_TOPIC, partition_for};
use kafka_wire::ErrorCode;
use kafka_wire::coordinator_record::CoordinatorRecord;
use kafka_wire::messages::{
    OffsetCommitKey, OffsetCommitValue, TransactionLogKey, TransactionLogValue,
};
use kafka_wire::records::{Decompressor, ReadCommitted};

use super::history::ORDERS;
use super::link::Link;
use super::retention::offset;
use super::world::World;
use crate::support::{Writer, commit, end, fetch, fetched, init, result, txn_offset_commit};

const GROUP: &str = "mirror";
const COMMITTED: i64 = 1;
const ABORTED: i64 = 2;
/// Kafka's number for the status of an open transaction.
const ONGOING: i8 = 1;

/// Commits an offset, and aborts another one for the same key after the topic may have been compacted.
pub(super) async fn run(world: Arc<World>) {
    let mut link = Link::new(&world);
    let request = commit(GROUP, ORDERS[0], COMMITTED);
    link.send_with_retries(&request, 9, |it| result(it.topics[0].partitions[0].error_code, ()))
        .await
        .unwrap();

    let request = init(Some(GROUP));
    let ids = link.send_with_retries(&request, 5, |it| {
        result(it.error_code, (it.producer_id, it.producer_epoch))
    });
    let (id, epoch) = ids.await.unwrap();
    let writer = Writer { id, epoch, sequence: 0 };
    // A late InitProducerId may fence this transaction, which aborts it too.
    let request = txn_offset_commit(GROUP, writer, GROUP, ORDERS[0], ABORTED);
    let _ = link
        .send_with_retries(&request, 5, |it| result(it.topics[0].partitions[0].error_code, ()))
        .await;
    world.pause(0..15_000).await;
    let _ =
        link.send_with_retries(&end(GROUP, writer, false), 5, |it| result(it.error_code, ())).await;

    let offset = last(&mut link, OFFSETS_TOPIC, offset_in).await;
    assert_eq!(offset, Some(COMMITTED), "{OFFSETS_TOPIC} lacks a commit");
    let status = last(&mut link, TRANSACTIONS_TOPIC, status_in).await;
    assert!(
        status.is_some_and(|it| it != ONGOING),
        "{TRANSACTIONS_TOPIC} has the status {status:?}"
    );
}

/// The last value that `find` finds in the committed records of `topic`.
async fn last<T>(
    link: &mut Link,
    topic: &'static str,
    find: fn(&CoordinatorRecord) -> Option<T>,
) -> Option<T> {
    let place = (topic, partition_for(GROUP, 2));
    let mut end = offset(link, place, -1).await;
    let mut decompressor = Decompressor::default();
    let mut last = None;
    let mut next = 0;
    while next < end {
        let read = |it| Some(fetched(it)).map(|it| result(it.error_code, it)).unwrap();
        let data = link.send_with_retries(&fetch(place, next, true), 12, read).await;
        let data = data.unwrap_or_else(|code: ErrorCode| panic!("{place:?} at {next}: {code}"));
        // Compaction may have removed a record for one that is newer than the first end.
        end = end.max(data.last_stable_offset);

        let aborted = data.aborted_transactions.iter().flatten();
        let mut filter = ReadCommitted::new(aborted.map(|it| (it.producer_id, it.first_offset)));
        let batches = data.records.unwrap();
        for batch in batches.batches().flatten() {
            next = batch.last_offset() + 1;
            if filter.reads(&batch, &mut decompressor).unwrap() {
                let records = batch.records(&mut decompressor).unwrap().flatten();
                last = records.filter_map(|it| find(&decoded(it.key?, it.value?))).last().or(last);
            }
        }
        link.world.pause(1..if batches.is_empty() { 2000 } else { 10 }).await;
    }
    last
}

fn decoded(key: &[u8], value: &[u8]) -> CoordinatorRecord {
    CoordinatorRecord::from_bytes(&key.to_vec().into(), Some(&value.to_vec().into())).unwrap()
}

fn offset_in(record: &CoordinatorRecord) -> Option<i64> {
    record.decode_key::<OffsetCommitKey>().ok().filter(|key| key.group == GROUP)?;
    Some(record.decode_value::<OffsetCommitValue>().unwrap()?.offset)
}

fn status_in(record: &CoordinatorRecord) -> Option<i8> {
    record.decode_key::<TransactionLogKey>().ok().filter(|key| key.transactional_id == GROUP)?;
    Some(record.decode_value::<TransactionLogValue>().unwrap()?.transaction_status)
}
