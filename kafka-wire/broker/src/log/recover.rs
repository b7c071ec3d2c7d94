//! Opens a log on first use and after each failure, and brings its in-memory state up to date.

use std::ops::Range;
use std::time::Duration;

use bytes::Bytes;

use super::corruption::placeholder;
use super::handle::{Handle, ReadOutcome};
use super::{Handles, Health, PartitionLog};
use crate::error::{Error, ErrorKind};
use crate::runtime::sync::with_timeout;
use crate::store::{Block, LogName};

/// The open record and index logs, with their offset ranges.
pub(super) struct OpenedLogs {
    pub(super) handles: Handles,
    pub(super) stored: Range<i64>,
    pub(super) indexed: Range<i64>,
}

impl PartitionLog {
    /// Asks the store whether this log has a newer owner or has lost records. Bypasses the write
    /// queue.
    pub(crate) async fn check_owner(&self, limit: Duration) -> Result<(), Error> {
        let records = self.handles()?.records;
        let known_end = self.end_offset();
        let timed_out = || Err(Error::new(ErrorKind::Store, format!("timed out after {limit:?}")));
        match with_timeout(limit, records.offsets()).await.unwrap_or_else(timed_out) {
            Ok(stored) => self.check_end(&records, known_end, stored.end),
            Err(error) => {
                self.reopen(&records);
                Err(error)
            }
        }
    }

    /// Reopens the log after a failed read, unless the read used a stale handle.
    pub(super) fn reopen(&self, failed: &Handle) {
        {
            let mut state = self.state();
            let is_newest =
                |handles: &Handles| handles.records.is(failed) || handles.index.is(failed);
            // An unopened log may also need a driver, if a runtime has dropped the last one.
            if state.is_closed() || !state.handles.as_ref().is_some_and(is_newest) {
                return;
            }
            state.health = Health::Unopened;
        }
        if let Some(log) = self.this.upgrade() {
            log.drive();
        }
    }

    pub(super) async fn recover(&self) -> Result<(), Error> {
        let opened = self.open().await?;
        let (known_end, known_index) = {
            let state = self.state();
            (state.end.offset, state.spans.stored_end())
        };

        if self.loaded().is_ok() {
            self.check_end(&opened.handles.records, known_end, opened.stored.end)?;
            self.check_end(&opened.handles.index, known_index, opened.indexed.end)?;
        }
        // Only the first load needs the last index entry. After a failure, the state in memory is
        // newer.
        if known_end < opened.indexed.end {
            self.restore(&opened.handles, opened.indexed.end).await?;
        }
        self.resume(opened).await
    }

    pub(super) async fn open(&self) -> Result<OpenedLogs, Error> {
        let [records, index] = Self::parts(&self.name);
        let (records, index) = tokio::join!(
            self.open_part(records, |handles| &mut handles.records),
            self.open_part(index, |handles| &mut handles.index),
        );
        let (records, stored) = records?;
        let (index, indexed) = index?;
        Ok(OpenedLogs { handles: Handles { records, index }, stored, indexed })
    }

    /// Opens the record log or the index. Readers switch to the new handle immediately, because the
    /// old one may no longer work.
    async fn open_part(
        &self,
        name: LogName,
        part: fn(&mut Handles) -> &mut Handle,
    ) -> Result<(Handle, Range<i64>), Error> {
        let (handle, offsets) = Handle::open(&self.storage, name).await?;
        if let Some(handles) = &mut self.state().handles {
            *part(handles) = handle.clone();
        }
        Ok((handle, offsets))
    }

    /// Stops the broker if the store has lost an acknowledged write.
    fn check_end(&self, part: &Handle, known_end: i64, stored: i64) -> Result<(), Error> {
        if stored < known_end && !self.is_closed() {
            self.storage.stop(Error::lost_writes(&part.name, known_end, stored));
        }
        self.storage.check_running()
    }

    /// Restores the log state from the last index entry.
    pub(super) async fn restore(&self, handles: &Handles, end: i64) -> Result<(), Error> {
        let span = self.entry_at(handles, end - 1).await?;

        let state = &mut *self.state();
        span.restore(&handles.index.name, &mut state.producers, &mut state.epochs)?;
        state.end = span.end();
        state.spans.open = span.successor();
        Ok(())
    }

    /// Replays the records after the in-memory end offset, and makes the log writable.
    pub(super) async fn resume(&self, opened: OpenedLogs) -> Result<(), Error> {
        self.state().spans.stored(opened.indexed.end);
        let end = self.fill_lost_end(&opened.handles.records, opened.stored.end).await?;
        while self.end_offset() < end {
            self.replay(&opened.handles.records, self.end_offset()..end).await?;
        }

        let state = &mut *self.state();
        state.producers.set_log_start(state.start.offset);
        // The index is trimmed after the records.
        state.trimmed = state.trimmed.max(opened.indexed.start);
        state.handles = Some(opened.handles);
        state.readers.wake();
        if state.health == Health::Unopened {
            state.health = Health::Writable;
        }
        Ok(())
    }

    /// Checks whether the store has lost the end of the log, and returns the log's end offset.
    /// `stored` is the end offset that the store reports.
    ///
    /// Records were lost if the index or the metadata refers to later offsets. This is an error
    /// unless the broker is configured to skip corruption. In that case, the gap is filled with a
    /// deliberately corrupt block, which is then skipped like any other corrupt block.
    async fn fill_lost_end(&self, records: &Handle, stored: i64) -> Result<i64, Error> {
        let known_end = {
            let state = self.state();
            state.end.offset.max(state.dirty_start().offset)
        };
        if stored >= known_end {
            return Ok(stored);
        } else if !self.storage.skips_damage {
            return Err(Error::skippable(
                &self.name,
                stored,
                "the store has lost its last records",
            ));
        }

        let lost = Block { offsets: stored..known_end, bytes: Bytes::from_static(b"lost") };
        records.append_uncached(&[lost]).await?;
        Ok(known_end)
    }

    /// Reads the next blocks in `offsets` and applies them to the in-memory state. The state can be
    /// behind the store for two reasons: the records come after the last index entry, or a write
    /// was stored even though it returned an error.
    async fn replay(&self, records: &Handle, offsets: Range<i64>) -> Result<(), Error> {
        let stored = self.read_for_replay(records, offsets.clone()).await?;

        let state = &mut *self.state();
        let skipped = state.next_skipped(offsets.start);
        let blocks = match stored {
            ReadOutcome::Blocks(blocks) => blocks,
            ReadOutcome::Damaged(corrupt) => {
                let blocks = vec![placeholder(corrupt.offsets.clone())?];
                state.note_unindexed(corrupt);
                blocks
            }
        };

        self.replay_producers(&mut state.producers, &blocks, skipped, offsets)?;
        state.extend(&self.storage, &blocks)
    }

    pub(crate) fn end_offset(&self) -> i64 {
        self.state().end.offset
    }
}
