//! Tracks the corrupt record blocks of a log, and the offsets skipped because of them.
//!
//! A skipped block is read as an empty batch. A single read never returns records from both sides
//! of a skipped block, because the block may have contained a transaction marker, and the consumer
//! would wait for that marker forever.

use std::ops::Range;

use kafka_coordinator::transactions::{Marker, PartitionProducers, Protocol};
use kafka_wire::records::{BatchOptions, Batches};

use super::batches::encode_error;
use super::handle::{CorruptRange, ReadOutcome};
use super::{LogState, PartitionLog};
use crate::error::Error;
use crate::store::Block;

#[derive(Debug, Default)]
pub(super) struct CorruptionState {
    /// The offset ranges skipped because of corruption.
    skipped: Vec<Range<i64>>,
    /// The corrupt ranges found after the last index entry. Their records cannot be replayed, so
    /// the producer state is unreliable. The log rejects writes until these ranges are skipped or
    /// deleted.
    unindexed: Vec<UnindexedCorruption>,
}

#[derive(Debug)]
struct UnindexedCorruption {
    damage: CorruptRange,
    /// The first offset of the oldest transaction that may have ended in the corrupt range.
    first_in_doubt: Option<i64>,
}

impl CorruptionState {
    /// Fails if the log must reject writes because there are corrupt records after its last index
    /// entry.
    pub(super) fn check_writable(&self) -> Result<(), Error> {
        self.unindexed.first().map_or(Ok(()), |first| Err(first.damage.error()))
    }

    /// Returns an upper bound on the last stable offset. The bound is the start of the oldest
    /// transaction whose outcome is unknown because of corruption.
    pub(super) fn stable_offset(&self) -> i64 {
        self.unindexed
            .iter()
            .filter_map(|unindexed| unindexed.first_in_doubt)
            .min()
            .unwrap_or(i64::MAX)
    }

    /// Stops tracking corruption that has been skipped or is before `start`.
    pub(super) fn prune_resolved(&mut self, start: i64) {
        self.skipped.retain(|skipped| skipped.end > start);
        self.unindexed.retain(|UnindexedCorruption { damage, .. }| {
            let last = damage.offsets.end - 1;
            last >= start && !self.skipped.iter().any(|skipped| skipped.contains(&last))
        });
    }
}

impl LogState {
    /// Returns the first skipped range that ends after `offset`.
    pub(crate) fn next_skipped(&self, offset: i64) -> Option<Range<i64>> {
        let later = self.corruption.skipped.iter().filter(|skipped| skipped.end > offset);
        later.min_by_key(|skipped| skipped.start).cloned()
    }

    /// Records corruption found during replay.
    pub(super) fn note_unindexed(&mut self, corrupt: CorruptRange) {
        let first_in_doubt = abort_open_transactions(&mut self.producers, &corrupt.offsets);
        self.corruption.unindexed.push(UnindexedCorruption { damage: corrupt, first_in_doubt });
        self.corruption.prune_resolved(self.start.offset);
    }
}

impl PartitionLog {
    /// Marks offsets as skipped. The caller must persist the change.
    pub(crate) fn skip(&self, offsets: impl IntoIterator<Item = Range<i64>>) {
        let state = &mut *self.state();
        state.corruption.skipped.extend(offsets);
        state.corruption.prune_resolved(state.start.offset);
        state.readers.wake();
    }

    /// Scans `offsets` and returns the corrupt ranges that have not been skipped yet.
    pub(crate) async fn find_corrupt_ranges(
        &self,
        offsets: Range<i64>,
    ) -> Result<Vec<CorruptRange>, Error> {
        let mut found = Vec::new();
        let mut next = offsets.start;
        while next < offsets.end {
            match self.next_stored(next..offsets.end).await? {
                ReadOutcome::Blocks(blocks) => {
                    next = blocks.last().map_or(offsets.end, |block| block.offsets.end)
                }
                ReadOutcome::Damaged(corrupt) => {
                    next = corrupt.offsets.end;
                    found.push(corrupt);
                }
            }
        }
        Ok(found)
    }

    /// Applies the batches of `blocks` that lie within `offsets` to the producer state,
    /// `producers`.
    ///
    /// If `offsets` starts in the corrupt range `skipped`, all open transactions are aborted first.
    /// In that case, `blocks` may be an empty placeholder for the corrupt range.
    pub(super) fn replay_producers(
        &self,
        producers: &mut PartitionProducers,
        blocks: &[Block],
        skipped: Option<Range<i64>>,
        offsets: Range<i64>,
    ) -> Result<(), Error> {
        if let Some(skipped) = skipped.filter(|skipped| skipped.contains(&offsets.start)) {
            abort_open_transactions(producers, &skipped);
        }

        // Compaction may have merged these batches into a block with others.
        let batches = blocks.iter().flat_map(|block| Batches::new(&block.bytes));
        for batch in batches.flatten().filter(|batch| offsets.contains(&batch.last_offset())) {
            let replayed = producers.replay(&batch);
            replayed.map_err(|error| Error::undecodable(&self.name, batch.base_offset(), error))?;
        }
        Ok(())
    }
}

/// Builds a block that covers `offsets` and contains no records.
pub(super) fn placeholder(offsets: Range<i64>) -> Result<Block, Error> {
    let last = offsets.end - 1;
    let batch = BatchOptions::new().with_base_offset(last).empty_batch(last, -1);
    Ok(Block { offsets, bytes: batch.map_err(encode_error)?.to_vec().into() })
}

/// Aborts all open transactions, as if their abort markers were in the corrupt range `lost`.
/// Otherwise, a producer's next commit could expose records whose abort marker was lost. Returns
/// the first offset of the oldest transaction that was aborted.
fn abort_open_transactions(producers: &mut PartitionProducers, lost: &Range<i64>) -> Option<i64> {
    let mut open = producers.describe();
    open.retain(|producer| producer.current_txn_start_offset >= 0);
    for (producer, offset) in open.iter().zip(lost.start..) {
        let marker = Marker {
            producer_id: producer.producer_id,
            producer_epoch: producer.producer_epoch.try_into().unwrap_or(i16::MAX),
            committed: false,
            coordinator_epoch: producer.coordinator_epoch,
            protocol: Protocol::V1,
        };
        // Cannot fail, because the marker uses the producer's current epochs.
        let _ = producers.append_marker(&marker, offset.min(lost.end - 1), producer.last_timestamp);
    }
    open.iter().map(|producer| producer.current_txn_start_offset).min()
}
