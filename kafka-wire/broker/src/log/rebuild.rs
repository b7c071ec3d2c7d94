//! Reads index entries. A corrupt entry is rebuilt from the records, so no data is lost.

use kafka_coordinator::transactions::PartitionProducers;
use kafka_wire::records::Batches;

use super::corruption::placeholder;
use super::epochs::LeaderEpochCache;
use super::handle::{CorruptRange, ReadOutcome};
use super::span::Span;
use super::{Handles, LogOffset, PartitionLog, bytes};
use crate::error::Error;

impl PartitionLog {
    /// Reads the index entry for the span that contains `offset`.
    pub(super) async fn entry_at(&self, handles: &Handles, offset: i64) -> Result<Span, Error> {
        match handles.index.read(offset..offset + 1, 1).await? {
            ReadOutcome::Blocks(blocks) => Span::decode(&handles.index.name, &blocks),
            ReadOutcome::Damaged(corrupt) => Box::pin(self.rebuild(handles, corrupt)).await,
        }
    }

    async fn rebuild(&self, handles: &Handles, corrupt: CorruptRange) -> Result<Span, Error> {
        let log = &corrupt.log;
        let cause = &corrupt.cause;
        let error = Error::damaged(log, corrupt.offsets.start, cause);
        self.storage.monitor.warn("rebuilding a corrupt index entry", log.as_str(), error);
        let mut producers = PartitionProducers::new(self.storage.limits.max_producers);
        let mut epochs = LeaderEpochCache::new(i32::MAX, self.storage.tuning.epochs);

        let mut span = match self.entry_before(handles, &corrupt).await? {
            Some(before) => {
                before.restore(log, &mut producers, &mut epochs)?;
                before.successor()
            }
            None => {
                let stored = handles.records.offsets().await?;
                let start = self.state().start;
                let offset = start.offset.max(stored.start).min(corrupt.offsets.end);
                Span::starting_at(LogOffset { offset, ..start })
            }
        };

        let mut end = span.start();
        while end.offset < corrupt.offsets.end {
            let offsets = end.offset..corrupt.offsets.end;
            let (blocks, skipped) =
                match self.read_for_replay(&handles.records, offsets.clone()).await? {
                    // The corruption scan will skip these offsets, but it cannot run until the log
                    // is open.
                    ReadOutcome::Damaged(lost) if self.storage.skips_damage => {
                        (vec![placeholder(lost.offsets.clone())?], Some(lost.offsets))
                    }
                    stored => (stored.blocks()?, self.state().next_skipped(end.offset)),
                };

            self.replay_producers(&mut producers, &blocks, skipped, offsets.clone())?;
            let batches = blocks.iter().flat_map(|block| Batches::new(&block.bytes)).flatten();
            for batch in batches.filter(|batch| offsets.contains(&batch.last_offset())) {
                span.note(&batch, &self.storage.clock);
                epochs.note(end.offset, &batch);
                end.offset = batch.last_offset() + 1;
                end.position += bytes(batch.size());
            }
            end.offset =
                blocks.last().map_or(offsets.end, |block| block.offsets.end).min(offsets.end);
        }

        let span = span.closed_at(end, &mut producers, &epochs)?;
        self.state().spans.rebuilt = Some(span.clone());
        Ok(span)
    }

    /// Returns the index entry just before the corrupt range of the index. Returns `None` if that
    /// entry is unavailable, or if the records that follow it have been deleted.
    async fn entry_before(
        &self,
        handles: &Handles,
        corrupt: &CorruptRange,
    ) -> Result<Option<Span>, Error> {
        let start = corrupt.offsets.start;
        if start <= self.state().start.offset.max(0)
            || start < handles.records.offsets().await?.start
        {
            return Ok(None);
        }
        match handles.index.read(start - 1..start, 1).await? {
            ReadOutcome::Blocks(blocks) => {
                // If the corruption was transient, compaction may have merged the two entries.
                let before = Span::decode(&handles.index.name, &blocks)?;
                Ok(Some(before).filter(|before| before.end_offset == start))
            }
            ReadOutcome::Damaged(_) => Ok(None),
        }
    }
}
