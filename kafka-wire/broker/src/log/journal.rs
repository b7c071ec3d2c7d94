//! A journal: a log that is replayed to load the metadata or a coordinator's state.
//!
//! Records are keyed, and the latest record for each key wins. Live records are periodically copied
//! to a snapshot and the log is trimmed, so a restart reads roughly the size of the state. The logs
//! of internal topics are an exception, because clients can read them. If the store supports
//! compaction, they are compacted instead of trimmed.

use std::ops::{ControlFlow, Range};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

use kafka_coordinator::{Producer, Record};
use kafka_wire::records::{Batches, RecordBatch};
use tracing::error;

use super::batches::encode_batch;
use super::handle::CorruptRange;
use super::span::span_bytes;
use super::{Appended, Generation, Job, LogOffset, PartitionLog, Receipt};
use crate::error::{BatchReadError, Error};
use crate::runtime::sync::AsyncLock;
use crate::store::LogName;

mod latest;
mod snapshots;

use latest::LiveRecords;
use snapshots::{Snapshot, Snapshots};

pub(crate) struct Journal {
    pub(crate) log: Arc<PartitionLog>,
    /// Held while reading or writing the snapshot.
    snapshotting: AsyncLock,
    snapshot_bytes: AtomicUsize,
}

impl Journal {
    pub(crate) fn new(log: Arc<PartitionLog>) -> Self {
        Self { log, snapshotting: AsyncLock::default(), snapshot_bytes: AtomicUsize::new(0) }
    }

    /// Returns the name of the snapshot log for the journal `name`.
    pub(crate) fn snapshots(name: &LogName) -> LogName {
        LogName::new_unchecked(&format!("{name}-snapshot"))
    }

    /// Loads the journal: waits for the writes in flight, and then calls `apply` on every stored
    /// batch. Returns the log's end offset and generation.
    pub(crate) async fn load(
        &self,
        apply: impl FnMut(&RecordBatch<'_>) -> Result<(), BatchReadError>,
    ) -> Result<Appended, Error> {
        let load = async {
            let end = self.log.settle().await?;
            if self.log.storage.skips_damage {
                Box::pin(self.skip_corrupt_ranges(end.offset)).await?;
            }

            let (snapshots, last) = self.last_snapshot().await?;
            // Use the batch count as an upper bound on the block count.
            let batches = self.replay(&snapshots, last, end.offset, apply).await?;
            self.log.state().uncovered_blocks = batches;
            Ok(end)
        };
        self.snapshotting.run(load).await
    }

    /// Queues `records` for writing as one batch. The write is rejected if the log has failed since
    /// `generation`, because the records may then be based on stale state.
    pub(crate) fn push(
        &self,
        records: &[Record],
        producer: Option<Producer>,
        generation: Generation,
    ) -> Result<Receipt, Error> {
        let batch = encode_batch(0, self.log.storage.clock.wall(), producer, records)?;
        Ok(self.log.push(Job::of_built(batch, generation)))
    }

    /// Starts a background snapshot of the records before `offset`, if a snapshot is due. It is due
    /// once the records after the previous snapshot cost more to replay than the snapshot itself.
    /// Writes continue during the snapshot.
    pub(crate) fn snapshot_if_due(self: &Arc<Self>, offset: i64) {
        // Every snapshot adds an index entry, whose size grows with the number of producers.
        let producers = self.log.state().producers.len();
        let span_bytes = span_bytes(&self.log.storage.tuning, producers);
        let due = self.snapshot_bytes.load(Relaxed).max(span_bytes);
        if self.replay_cost() < due || self.snapshotting.is_taken() {
            return;
        }

        let journal = Arc::clone(self);
        self.log.state().uncovered_blocks = 0;
        self.log.storage.start("the journal snapshot task", async move {
            if let Err(error) = journal.snapshotting.run(journal.compact(offset)).await {
                journal.log.storage.monitor.warn(
                    "cannot take a snapshot",
                    journal.log.name.as_str(),
                    error,
                );
                // Retry only after the log has grown further.
                journal.snapshot_bytes.store(journal.replay_cost() + span_bytes, Relaxed);
            }
        });
    }

    /// Calls `apply` on each batch in `offsets`.
    pub(crate) async fn read(
        &self,
        offsets: Range<i64>,
        mut apply: impl FnMut(&RecordBatch<'_>) -> Result<(), BatchReadError>,
    ) -> Result<(), Error> {
        let failure = self.log.scan(offsets, |batch| match apply(batch) {
            Ok(()) => ControlFlow::Continue(()),
            Err(error) => {
                ControlFlow::Break(Error::undecodable(&self.log.name, batch.base_offset(), error))
            }
        });
        failure.await?.map_or(Ok(()), Err)
    }

    /// Estimates the cost, in bytes, of replaying the log after the snapshot. Each block has a
    /// fixed read overhead, so the estimate is at least `span_bytes / span_blocks` per block.
    fn replay_cost(&self) -> usize {
        let state = self.log.state();
        let tuning = self.log.storage.tuning;
        let bytes = usize::try_from(state.end.position - state.covered.position).unwrap_or(0);
        bytes.max(state.uncovered_blocks.saturating_mul(tuning.span_bytes / tuning.span_blocks))
    }

    /// Updates the log state to reflect a durable snapshot.
    fn cover(&self, covered: LogOffset, log_start: Option<LogOffset>) {
        let start = log_start.unwrap_or(covered);
        // If the offsets are equal, keep the log's byte position, which accounts for compaction.
        if start.offset > self.log.state().start.offset {
            self.log.set_start(start);
        }

        let mut state = self.log.state();
        state.covered = covered;
        // An index entry rebuilt from trimmed or compacted records has no reliable byte position.
        state.end.position = state.end.position.max(covered.position);
    }

    /// Reads the last snapshot.
    async fn last_snapshot(&self) -> Result<(Snapshots, Snapshot), Error> {
        let name = Self::snapshots(&self.log.name);
        let mut snapshots = Snapshots::open(&self.log.storage, name).await?;
        let last = snapshots.last().await?;

        let end = self.log.end_offset();
        if last.covered.offset > end {
            return Err(Error::damaged(
                &self.log.name,
                end,
                "the log ends here, but its snapshot covers later offsets",
            ));
        }
        self.snapshot_bytes.store(last.blocks.iter().map(|block| block.bytes.len()).sum(), Relaxed);
        self.cover(last.covered, last.log_start);
        Ok((snapshots, last))
    }

    /// Calls `apply` on each batch in `snapshot`, and then on the log's later batches up to the
    /// offset `end`. Returns the number of batches that were read from the log.
    async fn replay(
        &self,
        snapshots: &Snapshots,
        snapshot: Snapshot,
        end: i64,
        mut apply: impl FnMut(&RecordBatch<'_>) -> Result<(), BatchReadError>,
    ) -> Result<usize, Error> {
        if let Some(corrupt) = snapshot.damage.first() {
            return Err(corrupt.error());
        }
        for batch in
            snapshot.blocks.iter().flat_map(|block| Batches::shared(&block.bytes)).flatten()
        {
            let offset = batch.base_offset();
            apply(&batch).map_err(|error| Error::undecodable(snapshots.name(), offset, error))?;
        }

        let mut batches = 0;
        let count_and_apply = |batch: &RecordBatch<'_>| {
            batches += 1;
            apply(batch)
        };
        self.read(snapshot.covered.offset..end, count_and_apply).await?;
        Ok(batches)
    }

    async fn compact(&self, offset: i64) -> Result<(), Error> {
        let (snapshots, last) = self.last_snapshot().await?;
        if offset <= last.covered.offset {
            return Ok(());
        }
        let is_kept = !self.log.name.is_metadata() && self.log.can_replace().await?;
        let log_start = is_kept.then(|| self.log.state().start);
        self.replace_snapshot(&snapshots, last, offset, log_start).await
    }

    /// Stores a snapshot of the records before `offset`. Once the new snapshot is durable, trims
    /// the data that it replaces.
    async fn replace_snapshot(
        &self,
        snapshots: &Snapshots,
        last: Snapshot,
        offset: i64,
        log_start: Option<LogOffset>,
    ) -> Result<(), Error> {
        let mut latest = LiveRecords::default();
        self.replay(snapshots, last, offset, |batch| latest.add(batch)).await?;
        let covered = self.log.locate_offset(offset).await?;
        assert_eq!(covered.offset, offset, "the snapshot offset is past the log end");

        let size = snapshots.append(&latest, covered, log_start).await?;
        self.snapshot_bytes.store(size, Relaxed);
        self.cover(covered, log_start);
        let storage = &self.log.storage;
        if log_start.is_some() {
            // Checkpoint so that the next startup reads no record covered by the snapshot,
            // including corrupt ones.
            storage.retry(|| self.log.checkpoint()).await?;
            storage.snapshot_taken.notify_one();
        } else {
            self.log.trim().await?;
        }
        snapshots.trim().await
    }

    /// Skips all corrupt ranges before the offset `end`. To make this permanent, writes a new
    /// snapshot and advances the log start offset to `end`.
    async fn skip_corrupt_ranges(&self, end: i64) -> Result<(), Error> {
        let (snapshots, mut last) = self.last_snapshot().await?;
        let start = self.log.state().start.offset;
        let in_log = self.log.find_corrupt_ranges(start..end).await?;
        let in_snapshot = std::mem::take(&mut last.damage);

        let consequence = match self.log.name.is_metadata() {
            true => {
                "Changes to topics, configs, users and ACLs may be lost; check whether a revoked \
                 permission or password works again"
            }
            false => {
                "Offset commits and transaction outcomes may be lost, so aborted offset commits \
                 may take effect"
            }
        };
        for CorruptRange { log, offsets, cause } in in_snapshot.iter().chain(&in_log) {
            error!("skipping corrupt offsets {offsets:?} of log {log} ({cause}). {consequence}");
        }
        self.log.skip(in_log.into_iter().map(|corrupt| corrupt.offsets));

        // An earlier attempt may have skipped offsets and then failed before writing its snapshot.
        if in_snapshot.is_empty() && self.log.state().next_skipped(0).is_none() {
            return Ok(());
        }
        self.replace_snapshot(&snapshots, last, end, None).await
    }
}
