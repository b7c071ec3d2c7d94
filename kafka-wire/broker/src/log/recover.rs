//! Opens a log, at first and after each failure, and reads what memory lacks.

use std::ops::Range;
use std::time::Duration;

use bytes::Bytes;

use super::damage::placeholder;
use super::handle::{Handle, Stored};
use super::{Handles, Health, PartitionLog};
use crate::error::{Error, ErrorKind};
use crate::runtime::sync::within;
use crate::store::{Block, LogName};

/// Both logs of the store, and the offsets that they have.
pub(super) struct Opened {
    pub(super) handles: Handles,
    pub(super) stored: Range<i64>,
    pub(super) indexed: Range<i64>,
}

impl PartitionLog {
    /// Asks the storage whether this log has a newer owner, or has lost records. This waits for no write.
    pub(crate) async fn check_owner(&self, limit: Duration) -> Result<(), Error> {
        let records = self.handles()?.records;
        let known = self.end_offset();
        let late = || Err(Error::new(ErrorKind::Store, format!("no answer within {limit:?}")));
        match within(limit, records.offsets()).await.unwrap_or_else(late) {
            Ok(stored) => self.check_end(&records, known, stored.end),
            Err(error) => {
                self.reopen(&records);
                Err(error)
            }
        }
    }

    /// Opens the log again after a read has failed, unless that read had an older handle.
    pub(super) fn reopen(&self, failed: &Handle) {
        {
            let mut state = self.state();
            let is_newest = |it: &Handles| it.records.is(failed) || it.index.is(failed);
            if state.health != Health::Writable || !state.handles.as_ref().is_some_and(is_newest) {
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
        let (known, known_index) = {
            let state = self.state();
            (state.end.offset, state.spans.stored_end())
        };

        if self.loaded().is_ok() {
            self.check_end(&opened.handles.records, known, opened.stored.end)?;
            self.check_end(&opened.handles.index, known_index, opened.indexed.end)?;
        }
        // Only a log that knows nothing needs its last entry. After a failure, it has newer state.
        if known < opened.indexed.end {
            self.restore(&opened.handles, opened.indexed.end).await?;
        }
        self.resume(opened).await
    }

    pub(super) async fn open(&self) -> Result<Opened, Error> {
        let [records, index] = Self::parts(&self.name);
        let (records, index) = tokio::join!(
            self.open_part(records, |handles| &mut handles.records),
            self.open_part(index, |handles| &mut handles.index),
        );
        let (records, stored) = records?;
        let (index, indexed) = index?;
        Ok(Opened { handles: Handles { records, index }, stored, indexed })
    }

    /// Readers get the new handle at once, because the old one may have stopped working.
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

    /// Stops the broker if the store has lost a write that it had confirmed.
    fn check_end(&self, part: &Handle, known: i64, stored: i64) -> Result<(), Error> {
        if stored < known && !self.is_closed() {
            self.storage.stop(Error::went_back(&part.name, known, stored));
        }
        self.storage.check_running()
    }

    /// Takes the state at the end of the index from its last entry.
    pub(super) async fn restore(&self, handles: &Handles, end: i64) -> Result<(), Error> {
        let span = self.entry_at(handles, end - 1).await?;

        let state = &mut *self.state();
        span.restore(&handles.index.name, &mut state.producers, &mut state.epochs)?;
        state.end = span.end();
        state.spans.open = span.successor();
        Ok(())
    }

    /// Reads on from the end that memory knows, and makes the log writable.
    pub(super) async fn resume(&self, opened: Opened) -> Result<(), Error> {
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

    /// Returns the end of the records. If the index or the metadata knows of later ones, those are lost.
    /// Their offsets then get a damaged block, which is given up like any other.
    async fn fill_lost_end(&self, records: &Handle, stored: i64) -> Result<i64, Error> {
        let known = {
            let state = self.state();
            state.end.offset.max(state.dirty_start().offset)
        };
        if stored >= known {
            return Ok(stored);
        } else if !self.storage.skips_damage {
            return Err(Error::skippable(
                &self.name,
                stored,
                "the store has lost its last records",
            ));
        }

        let lost = Block { offsets: stored..known, bytes: Bytes::from_static(b"lost") };
        records.append_uncached(&[lost]).await?;
        Ok(known)
    }

    /// Reads the first of the records that memory does not know: those after the last entry, or a write
    /// that has landed although it failed.
    async fn replay(&self, records: &Handle, offsets: Range<i64>) -> Result<(), Error> {
        let stored = self.read_for_replay(records, offsets.clone()).await?;

        let state = &mut *self.state();
        let skipped = state.next_skipped(offsets.start);
        let blocks = match stored {
            Stored::Blocks(blocks) => blocks,
            Stored::Damaged(damage) => {
                let blocks = vec![placeholder(damage.offsets.clone())?];
                state.note_unindexed(damage);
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
