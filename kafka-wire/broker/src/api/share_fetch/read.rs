//! Reads a partition's next records, and locks them for a member.

use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use kafka_coordinator::shares::{Offer, Wish};
use kafka_wire::ErrorCode;
use kafka_wire::messages::share_fetch::AcquiredRecords;
use kafka_wire::records::Batches;

use super::member::{Led, Member, NOT_STORED};
use crate::coordinators::share_settings;
use crate::error::Error;
use crate::log::{AppendedBytes, PATIENCE, PartitionLog, ReadBatches, part_of};
use crate::runtime::sync::within;

/// The most bytes to read from a partition at once, since a member may get only a few of them.
pub(super) const READ: usize = 1 << 20;
/// How long a round waits for a read that an earlier one has given up.
const RECHECK: Duration = Duration::from_millis(20);

#[derive(Default)]
pub(super) struct Found {
    /// The batches from the first acquired record to the last.
    pub(super) bytes: Bytes,
    pub(super) acquired: Vec<AcquiredRecords>,
    /// The offset up to which the partition has records for this group.
    pub(super) end: i64,
    /// Whether the store has just been found too slow, which has taken all of the fetch's patience.
    pub(super) is_late: bool,
}

/// Acquires what the partition has now, and lets `appended` count what comes afterwards.
pub(super) async fn acquire(
    member: &Member<'_>,
    led: &Led,
    wish: &Wish,
    max_bytes: usize,
    appended: &Arc<AppendedBytes>,
) -> Result<Found, ErrorCode> {
    let group = member.group();
    let settings = &member.settings;
    let end = {
        // If the leader has moved or the topic has gone since the check, the fetch must not sleep.
        let mut state = led.log.state();
        match state.epochs.present() == led.epoch && !state.is_closed() {
            true => state.fetches.push(appended),
            false => appended.close(),
        }
        state.visible_end(member.only_committed)
    };
    let next = member.locks.with(|locks, _| {
        member.follow(locks, led);
        locks.next_offset(group, led.id, settings)
    });
    let is_wanted = |from: &i64| *from < end && wish.max_records > 0 && max_bytes > 0;
    let Some(from) = next.map_err(|_| NOT_STORED)?.filter(is_wanted) else {
        return Ok(Found { end, ..Found::default() });
    };

    // A read that is given up goes on, and a later round joins it or finds it in the cache.
    let is_fresh = !led.log.is_overdue(from);
    let read = offer(&led.log, from..end, max_bytes, member.only_committed);
    let Some(read) = within(if is_fresh { PATIENCE } else { RECHECK }, read).await else {
        led.log.set_overdue(from);
        return Ok(Found { end, is_late: is_fresh, ..Found::default() });
    };
    let (offer, bytes) = match read {
        Ok(read) => read,
        // The records have just been deleted. The next round starts after them.
        Err(error) if error.code() == ErrorCode::OFFSET_OUT_OF_RANGE => {
            return Ok(Found { end, ..Found::default() });
        }
        Err(error) => return Err(error.code()),
    };
    if offer.batches.is_empty() {
        return Ok(Found { end: from, ..Found::default() });
    }

    // The settings may have changed while the fetch waited.
    let acquired = member.locks.call(|locks, _| {
        let settings = share_settings(&member.broker.state(), group);
        locks.acquire(group, led.id, wish, &offer, &settings)
    });
    let acquired = acquired.await.map_err(|_| NOT_STORED)?;
    Ok(Found { bytes: batches_of(&bytes, &acquired), acquired, end, is_late: false })
}

async fn offer(
    log: &PartitionLog,
    offsets: Range<i64>,
    max_bytes: usize,
    only_committed: bool,
) -> Result<(Offer, Bytes), Error> {
    let mut offer = Offer::default();
    offer.from = offsets.start;
    let read = log.read(offsets, max_bytes.min(READ), true).await?;

    let batches = Batches::new(&read.bytes).flatten();
    offer.batches = batches.map(|batch| batch.base_offset()..batch.last_offset() + 1).collect();
    if only_committed && Batches::new(&read.bytes).flatten().any(|it| it.is_transactional()) {
        offer.hidden = aborted(log, offer.from, &read).await?;
    }
    Ok((offer, read.bytes))
}

/// The offsets of the batches that belong to aborted transactions. Unlike other consumers, the members
/// of a share group leave it to the broker to skip them.
async fn aborted(
    log: &PartitionLog,
    from: i64,
    read: &ReadBatches,
) -> Result<Vec<Range<i64>>, Error> {
    let mut transactions = log.aborted(from..read.next).await?;
    transactions.sort_by_key(|transaction| transaction.first_offset);
    let mut transactions = transactions.into_iter().peekable();

    let mut aborting = BTreeSet::new();
    let mut hidden = Vec::new();
    for batch in Batches::new(&read.bytes).flatten().filter(|batch| batch.is_transactional()) {
        while let Some(begun) = transactions.next_if(|it| it.first_offset <= batch.last_offset()) {
            aborting.insert(begun.producer_id);
        }
        if batch.is_control() {
            aborting.remove(&batch.producer_id());
        } else if aborting.contains(&batch.producer_id()) {
            hidden.push(batch.base_offset()..batch.last_offset() + 1);
        }
    }
    Ok(hidden)
}

/// Cuts off the batches before the first acquired record and after the last.
fn batches_of(bytes: &Bytes, acquired: &[AcquiredRecords]) -> Bytes {
    let (Some(first), Some(last)) = (acquired.first(), acquired.last()) else {
        return Bytes::new();
    };
    let mut from = 0;
    let mut to = 0;
    for batch in Batches::new(bytes).flatten().take_while(|it| it.base_offset() <= last.last_offset)
    {
        to += batch.size();
        if batch.last_offset() < first.first_offset {
            from = to;
        }
    }
    part_of(bytes, from..to)
}
