//! The per-partition part of a Fetch response.

use kafka_wire::ErrorCode;
use kafka_wire::messages::fetch::{EpochEndOffset, FetchPartition, PartitionData};

use crate::log::{LogState, PartitionLog};

/// Builds the partition response without records. While the log is opening, its offsets are
/// reported as -1, which clients ignore.
pub(super) fn without_records(
    log: &PartitionLog,
    requested: &FetchPartition,
    only_committed: bool,
) -> Result<PartitionData, ErrorCode> {
    let mut data = PartitionData {
        partition_index: requested.partition,
        high_watermark: -1,
        last_stable_offset: -1,
        log_start_offset: -1,
        aborted_transactions: only_committed.then(Vec::new),
        records: Some(Default::default()),
        ..Default::default()
    };
    if let Ok(log) = log.loaded() {
        data.high_watermark = log.end.offset;
        data.last_stable_offset = log.last_stable_offset();
        data.log_start_offset = log.start.offset;
        data.diverging_epoch = divergence(&log, requested)?.unwrap_or_default();
    }
    Ok(data)
}

/// Validates the fetch position. If the log has lost records that the client already read, returns
/// the point of divergence (KIP-595).
fn divergence(
    log: &LogState,
    requested: &FetchPartition,
) -> Result<Option<EpochEndOffset>, ErrorCode> {
    if requested.last_fetched_epoch >= 0 && requested.fetch_offset >= log.start.offset {
        let end = log.epochs.end_of(requested.last_fetched_epoch, log.end.offset);
        let (epoch, end_offset) = end.ok_or(ErrorCode::OFFSET_OUT_OF_RANGE)?;
        if epoch < requested.last_fetched_epoch || end_offset < requested.fetch_offset {
            return Ok(Some(EpochEndOffset { epoch, end_offset, ..Default::default() }));
        }
    }
    match (log.start.offset..=log.end.offset).contains(&requested.fetch_offset) {
        true => Ok(None),
        false => Err(ErrorCode::OFFSET_OUT_OF_RANGE),
    }
}
