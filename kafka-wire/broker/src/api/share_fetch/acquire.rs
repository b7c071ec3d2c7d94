//! Reads a partition's next records, and locks them for a member.

use std::collections::BTreeSet;
use std::ops::Range;

use bytes::Bytes;
use kafka_coordinator::shares::{Offer, Wish};
use kafka_wire::ErrorCode;
use kafka_wire::messages::share_fetch::AcquiredRecords;

use super::member::{LeaderPartition, Member, NOT_STORED};
use crate::access::quotas::Quota;
use crate::api::fetch_reads::FetchReads;
use crate::coordinators::share_settings;
use crate::log::{ReadBatches, ReadRequest, detached_slice};

/// The maximum read size per partition. Kept small because the member may acquire only a few
/// records.
pub(super) const MAX_READ_BYTES: usize = 1 << 20;

/// A batch's offsets and its size in bytes.
type Batch = (Range<i64>, usize);

pub(super) struct Acquisition {
    /// `None` if no batch was read. If batches were read, the share state may have changed even if
    /// no record was acquired, for example because all of them were aborted.
    pub(super) acquired: Option<Acquired>,
    /// Tells the caller when a retry is worthwhile: a retry can acquire records only if the group's
    /// next offset is below this offset.
    pub(super) end: i64,
}

/// The records that are locked for a response in one partition.
pub(super) struct Acquired {
    /// The encoded batches to send, from the batch with the first acquired record through the batch
    /// with the last.
    pub(super) bytes: Bytes,
    pub(super) ranges: Vec<AcquiredRecords>,
}

impl Acquired {
    pub(super) fn count(&self) -> i64 {
        self.ranges.iter().map(|range| range.last_offset - range.first_offset + 1).sum()
    }
}

/// Acquires the partition's available records. Partitions are read sequentially, because the first
/// may satisfy the whole request. The result may depend on share state that is not durable yet.
pub(super) async fn acquire(
    member: &Member<'_>,
    partition: &LeaderPartition,
    wish: &Wish,
    quota: Option<&Quota<'_>>,
    max_bytes: usize,
    reads: &mut FetchReads,
) -> Result<Acquisition, ErrorCode> {
    let group = member.group();
    let settings = &member.settings;
    let only_committed = member.only_committed;
    let end = partition.log.watch(partition.epoch, only_committed, &reads.appended);
    let next = member.locks.with(|locks, _| {
        member.follow(locks, partition);
        locks.next_offset(group, partition.id, settings)
    });
    let is_wanted = |from: &i64| *from < end && wish.max_records > 0 && max_bytes > 0;
    let Some(from) = next.map_err(|_| NOT_STORED)?.filter(is_wanted) else {
        return Ok(Acquisition { end, acquired: None });
    };

    let max_bytes = max_bytes.min(MAX_READ_BYTES);
    let read = reads.start(&partition.log, ReadRequest::new(from, only_committed, max_bytes));
    reads.wait().await;
    let read = match reads.take(read) {
        Some(Ok(read)) => read.limited_to(max_bytes),
        // The records have just been deleted. The next round starts after them.
        Some(Err(error)) if error.code() == ErrorCode::OFFSET_OUT_OF_RANGE => {
            return Ok(Acquisition { end, acquired: None });
        }
        Some(Err(error)) => return Err(error.code()),
        None => return Ok(Acquisition { end: from, acquired: None }),
    };
    if read.size() == 0 {
        // Either the response budget is exhausted, or compaction left no batch.
        return Ok(Acquisition { end: if read.next < end { end } else { from }, acquired: None });
    }

    let batches: Vec<_> = read
        .batches()
        .map(|batch| (batch.base_offset()..batch.last_offset() + 1, batch.size()))
        .collect();
    let mut offer = Offer::default();
    offer.from = from;
    offer.hidden = aborted(&read);

    // The settings and the remaining quota may have changed during the read.
    let ranges = member.locks.with(|locks, _| {
        let settings = share_settings(&member.broker.state(), group);
        let mut acquire = |allowance| {
            offer.batches = affordable(&batches, allowance);
            let acquired = locks.acquire(group, partition.id, wish, &offer, &settings);
            let bytes = byte_range(&batches, &acquired).len();
            (acquired, bytes)
        };
        match quota {
            Some(quota) => quota.spend(acquire),
            None => acquire(usize::MAX).0,
        }
    });
    let ranges = ranges.map_err(|_| NOT_STORED)?;
    let bytes = detached_slice(read.into_records().as_bytes(), byte_range(&batches, &ranges));
    Ok(Acquisition { acquired: Some(Acquired { bytes, ranges }), end })
}

/// Returns the offset ranges of the first batches that together fit in `allowance` bytes. If
/// `allowance` is not zero, the first batch is always included, so that an oversized batch cannot
/// block the partition.
fn affordable(batches: &[Batch], allowance: usize) -> Vec<Range<i64>> {
    let mut total = 0;
    let fitting = batches.iter().take_while(|(_, size)| {
        let needed = if total == 0 { 1 } else { total + size };
        total += size;
        needed <= allowance
    });
    fitting.map(|(offsets, _)| offsets.clone()).collect()
}

/// Returns the offsets of aborted batches. Unlike regular consumers, share group members rely on
/// the broker to filter these out.
fn aborted(read: &ReadBatches) -> Vec<Range<i64>> {
    let mut transactions = Vec::from_iter(&read.aborted);
    transactions.sort_by_key(|transaction| transaction.first_offset);
    let mut transactions = transactions.into_iter().peekable();

    let mut aborting = BTreeSet::new();
    let mut hidden = Vec::new();
    for batch in read.batches().filter(|batch| batch.is_transactional()) {
        while let Some(transaction) =
            transactions.next_if(|transaction| transaction.first_offset <= batch.last_offset())
        {
            aborting.insert(transaction.producer_id);
        }
        if batch.is_control() {
            aborting.remove(&batch.producer_id());
        } else if aborting.contains(&batch.producer_id()) {
            hidden.push(batch.base_offset()..batch.last_offset() + 1);
        }
    }
    hidden
}

/// Returns the byte range of the batches to send, from the batch with the first acquired record
/// through the batch with the last.
fn byte_range(batches: &[Batch], acquired: &[AcquiredRecords]) -> Range<usize> {
    let (Some(first), Some(last)) = (acquired.first(), acquired.last()) else { return 0..0 };
    let mut from = 0;
    let mut to = 0;
    for (offsets, size) in batches.iter().take_while(|batch| batch.0.start <= last.last_offset) {
        to += size;
        if offsets.end <= first.first_offset {
            from = to;
        }
    }
    from..to
}
