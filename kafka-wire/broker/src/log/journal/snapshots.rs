//! The log that stores a journal's snapshots. A snapshot is valid only once its footer block is
//! written.

use std::ops::Range;
use std::sync::Arc;

use kafka_wire::KafkaMessage;

use super::latest::LiveRecords;
use crate::error::Error;
use crate::log::LogOffset;
use crate::log::batches::{block_of, encode_batch, message_of};
use crate::log::handle::{CorruptRange, Handle, ReadOutcome};
use crate::log::storage::Storage;
use crate::store::{Block, LogName};

/// The maximum size of a snapshot block in bytes, unless a single record is larger.
const MAX_BLOCK_BYTES: usize = 256 << 10;
/// The maximum size of a snapshot append in bytes, unless a single record is larger.
const MAX_APPEND_BYTES: usize = 4 << 20;

pub(super) struct Snapshots {
    storage: Arc<Storage>,
    handle: Handle,
    offsets: Range<i64>,
}

#[derive(Default)]
pub(super) struct Snapshot {
    pub(super) blocks: Vec<Block>,
    pub(super) damage: Vec<CorruptRange>,
    /// The snapshot covers the journal up to this offset.
    pub(super) covered: LogOffset,
    /// The journal's log start offset. It is `None` if the journal is trimmed up to the snapshot,
    /// and set if the journal keeps records that the snapshot covers.
    pub(super) log_start: Option<LogOffset>,
}

/// The footer block of a snapshot. Part of the storage format.
#[derive(Debug, KafkaMessage)]
#[kafka(data, versions = "0", flexible = "0+")]
struct SnapshotEnd {
    /// The snapshot's first offset in the snapshot log.
    first_offset: i64,
    /// The snapshot covers the journal up to this offset.
    end_offset: i64,
    end_position: i64,
    /// The journal's log start offset, or -1 if the journal is trimmed up to this snapshot.
    #[kafka(tagged = 0, default = -1)]
    start_offset: i64,
    #[kafka(tagged = 1)]
    start_position: i64,
}

impl Snapshots {
    pub(super) async fn open(storage: &Arc<Storage>, name: LogName) -> Result<Self, Error> {
        let (handle, offsets) = storage.retry(|| Handle::open(storage, name.clone())).await?;
        Ok(Self { storage: Arc::clone(storage), handle, offsets })
    }

    pub(super) fn name(&self) -> &LogName {
        &self.handle.name
    }

    /// Reads the latest complete snapshot. The snapshot log may still contain older snapshots that
    /// have not been trimmed yet. Corruption in any other snapshot is ignored.
    pub(super) async fn last(&mut self) -> Result<Snapshot, Error> {
        let mut last = None;
        let mut since = Snapshot::default();
        let mut next = self.offsets.start;
        while next < self.offsets.end {
            let blocks = match self.read(next).await? {
                ReadOutcome::Blocks(blocks) => blocks,
                ReadOutcome::Damaged(corrupt) => {
                    next = corrupt.offsets.end;
                    since.damage.push(corrupt);
                    continue;
                }
            };

            for block in blocks {
                let end = message_of::<SnapshotEnd>(&block);
                let end = end.map_err(|error| Error::undecodable(self.name(), next, error))?;
                next = block.offsets.end;
                match end {
                    None => since.blocks.push(block),
                    Some(end) => last = Some(std::mem::take(&mut since).ended_by(&end)),
                }
            }
        }

        // If the only snapshot ends in a corrupt block, that block may have been its footer.
        let is_end_corrupt = since.damage.last().is_some_and(|last| last.offsets.end >= next);
        Ok(last.or_else(|| is_end_corrupt.then_some(since)).unwrap_or_default())
    }

    /// Stores a snapshot of the journal up to `covered`, and returns its size.
    pub(super) async fn append(
        &self,
        latest: &LiveRecords,
        covered: LogOffset,
        log_start: Option<LogOffset>,
    ) -> Result<usize, Error> {
        let [max_block, max_append] =
            [MAX_BLOCK_BYTES, MAX_APPEND_BYTES].map(|bytes| self.storage.tuning.scale(bytes));
        let mut next = self.offsets.end;
        let mut blocks = Vec::new();
        let mut waiting = 0;
        let mut total = 0;
        for (producer, records) in latest.runs(max_block) {
            let bytes = encode_batch(next, 0, producer, records.iter().copied())?;
            if waiting + bytes.len() > max_append {
                self.handle.append_uncached(&std::mem::take(&mut blocks)).await?;
                waiting = 0;
            }
            waiting += bytes.len();
            total += bytes.len();
            let offsets = next..next + i64::try_from(records.len()).unwrap_or(i64::MAX);
            next = offsets.end;
            blocks.push(Block { offsets, bytes: bytes.into() });
        }
        self.handle.append_uncached(&blocks).await?;

        let LogOffset { offset: end_offset, position: end_position } = covered;
        let last = SnapshotEnd {
            first_offset: self.offsets.end,
            end_offset,
            end_position,
            start_offset: log_start.map_or(-1, |start| start.offset),
            start_position: log_start.map_or(0, |start| start.position),
        };
        self.handle.append_uncached(&[block_of(next..next + 1, &last)?]).await?;
        Ok(total)
    }

    /// Trims everything that the snapshot log contained when it was opened.
    pub(super) async fn trim(&self) -> Result<(), Error> {
        self.handle.trim(self.offsets.end).await
    }

    /// Reads from `offset`. On failure, reopens the log and retries at the same offset.
    async fn read(&mut self, offset: i64) -> Result<ReadOutcome, Error> {
        let offsets = offset..self.offsets.end;
        let size = self.storage.tuning.scale(MAX_APPEND_BYTES);
        if let Ok(stored) = self.handle.read(offsets.clone(), size).await {
            return Ok(stored);
        }

        let reopen_and_read = || async {
            let (handle, _) = Handle::open(&self.storage, self.name().clone()).await?;
            Ok((handle.read(offsets.clone(), size).await?, handle))
        };
        let stored;
        (stored, self.handle) = self.storage.retry(reopen_and_read).await?;
        Ok(stored)
    }
}

impl Snapshot {
    fn ended_by(mut self, end: &SnapshotEnd) -> Self {
        // Earlier blocks belong to a snapshot that was never completed.
        self.blocks.retain(|block| block.offsets.start >= end.first_offset);
        self.damage.retain(|corrupt| corrupt.offsets.end > end.first_offset);
        let covered = LogOffset { offset: end.end_offset, position: end.end_position };
        let start = LogOffset { offset: end.start_offset, position: end.start_position };
        Self { covered, log_start: (start.offset >= 0).then_some(start), ..self }
    }
}
