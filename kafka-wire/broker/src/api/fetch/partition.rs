//! One partition of a fetch.

use std::sync::Arc;

use kafka_wire::ErrorCode;
use kafka_wire::messages::fetch::{AbortedTransaction, EpochEndOffset, PartitionData};
use kafka_wire::records::{Batches, Compression};

use crate::error::Error;
use crate::log::batches::exact;
use crate::log::{AppendedBytes, LogState, PartitionLog, ReadBatches};

/// How many offsets after its records a fetch lists aborted transactions for. Kafka lists them up to
/// the next entry of its index, which has one for every 4 KiB: that is 60 of the smallest batches.
const ABORTED_BEYOND: i64 = 60;

#[derive(Debug, Clone, Copy)]
pub(super) struct Wanted {
    pub(super) offset: i64,
    pub(super) last_fetched_epoch: i32,
    pub(super) only_committed: bool,
    pub(super) max_bytes: usize,
    /// What the fetch still lacks of its minimum.
    pub(super) min_bytes: usize,
    /// The partition's own limit, whatever other partitions have taken.
    pub(super) partition_max_bytes: usize,
    pub(super) at_least_one: bool,
    pub(super) knows_zstd: bool,
    /// The follower that the client is to read from instead.
    pub(super) preferred: Option<i32>,
}

pub(super) struct FetchedPartition {
    pub(super) data: PartitionData,
    /// The bytes that count towards the fetch's minimum. As in Kafka, a partition that has more than
    /// was taken counts with its limit.
    pub(super) available: usize,
    /// Whether waiting adds nothing, because the client diverges.
    pub(super) is_final: bool,
}

/// Reads a log that this node has led in `epoch`, and lets `fetch` count what is appended afterwards.
pub(super) async fn read(
    (log, epoch): (Arc<PartitionLog>, i32),
    wanted: Wanted,
    fetch: Arc<AppendedBytes>,
) -> Result<FetchedPartition, ErrorCode> {
    let code = |error: Error| error.code();
    log.load().await.map_err(code)?;

    let (mut data, end) = {
        let mut state = log.state();
        let data = empty_answer(Some(&state), &wanted);
        if let Some(diverging_epoch) = divergence(&state, &wanted)? {
            let data = PartitionData { diverging_epoch, ..data };
            return Ok(FetchedPartition { data, available: 0, is_final: true });
        }
        if let Some(preferred_read_replica) = wanted.preferred {
            let data = PartitionData { preferred_read_replica, ..data };
            return Ok(FetchedPartition { data, available: 0, is_final: true });
        }

        // If the leader has moved or the topic has gone since the check, the fetch must not sleep.
        match state.epochs.present() == epoch && !state.is_closed() {
            true => state.fetches.push(&fetch),
            false => fetch.close(),
        }
        // An answer ends with offsets that are given up, which may have had a transaction's marker.
        let skipped = state.next_skipped(wanted.offset).map_or(i64::MAX, |skipped| skipped.end);
        (data, state.visible_end(wanted.only_committed).min(skipped))
    };

    let mut read =
        log.read(wanted.offset..end, wanted.max_bytes, wanted.at_least_one).await.map_err(code)?;
    if read.next < end && read.bytes.len() < wanted.min_bytes.min(wanted.max_bytes) {
        read = Box::pin(read_on(&log, read, end, &wanted)).await;
    }
    if !wanted.knows_zstd
        && Batches::new(&read.bytes).flatten().any(|it| it.compression() == Compression::ZSTD)
    {
        return Err(ErrorCode::UNSUPPORTED_COMPRESSION_TYPE);
    }
    if wanted.only_committed && !read.bytes.is_empty() {
        // Boxed, so that other fetches have a small future.
        data.aborted_transactions =
            Some(Box::pin(aborted(&log, wanted.offset, &read)).await.map_err(code)?);
    }

    let available =
        read.bytes.len().max(if read.next < end { wanted.partition_max_bytes } else { 0 });
    data.records = Some(read.bytes.into());
    Ok(FetchedPartition { data, available, is_final: false })
}

/// The answer for a partition whose read is given up.
pub(super) fn without_records(log: &PartitionLog, wanted: &Wanted) -> FetchedPartition {
    let data = empty_answer(log.loaded().ok().as_deref(), wanted);
    FetchedPartition { data, available: 0, is_final: false }
}

/// The offsets of a log that is still opening are -1, which clients ignore.
fn empty_answer(log: Option<&LogState>, wanted: &Wanted) -> PartitionData {
    PartitionData {
        high_watermark: log.map_or(-1, |log| log.end.offset),
        last_stable_offset: log.map_or(-1, LogState::last_stable_offset),
        log_start_offset: log.map_or(-1, |log| log.start.offset),
        aborted_transactions: wanted.only_committed.then(Vec::new),
        records: Some(Default::default()),
        ..Default::default()
    }
}

/// A store may return less than it has. This reads on until the fetch has its minimum, or nothing fits.
async fn read_on(log: &PartitionLog, first: ReadBatches, end: i64, wanted: &Wanted) -> ReadBatches {
    let mut bytes = first.bytes.to_vec();
    let mut next = first.next;
    while bytes.len() < wanted.min_bytes {
        // The next fetch meets the error, so that the records before it are delivered.
        let more = log.read(next..end, wanted.max_bytes.saturating_sub(bytes.len()), false).await;
        let Some(more) = more.ok().filter(|more| !more.bytes.is_empty()) else { break };
        bytes.extend_from_slice(&more.bytes);
        next = more.next;
    }
    ReadBatches { bytes: exact(bytes), next }
}

async fn aborted(
    log: &PartitionLog,
    offset: i64,
    read: &ReadBatches,
) -> Result<Vec<AbortedTransaction>, Error> {
    // Records outside transactions need no list, which saves a read of the index.
    let is_indexed = log.state().is_indexed(offset);
    if is_indexed && !Batches::new(&read.bytes).flatten().any(|batch| batch.is_transactional()) {
        return Ok(Vec::new());
    }
    log.aborted(offset..read.next + ABORTED_BEYOND).await
}

/// Checks the client's position. If the log has lost records that the client has read, returns where
/// the two part (KIP-595).
fn divergence(log: &LogState, wanted: &Wanted) -> Result<Option<EpochEndOffset>, ErrorCode> {
    if wanted.last_fetched_epoch >= 0 && wanted.offset >= log.start.offset {
        let end = log.epochs.end_of(wanted.last_fetched_epoch, log.end.offset);
        let (epoch, end_offset) = end.ok_or(ErrorCode::OFFSET_OUT_OF_RANGE)?;
        if epoch < wanted.last_fetched_epoch || end_offset < wanted.offset {
            return Ok(Some(EpochEndOffset { epoch, end_offset, ..Default::default() }));
        }
    }
    match (log.start.offset..=log.end.offset).contains(&wanted.offset) {
        true => Ok(None),
        false => Err(ErrorCode::OFFSET_OUT_OF_RANGE),
    }
}
