//! A log in SlateDB, stored as a sequence of parts. A part is a run of consecutive blocks within
//! one extent, and an extent holds the blocks that all logs wrote during some period.

use std::fmt;
use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::SeqCst};

use futures_util::future::try_join_all;
use kafka_broker::{Block, Log, LogName, StoreError};
use slatedb::WriteBatch;

use super::error::is_checksum_error;
use super::rows::{self, Head, Part, stored_size};
use super::session::{Entry, Session, Turn, Writer};

/// The maximum number of parts per read. A low-traffic log has small parts in many extents.
const PARTS_PER_READ: usize = 32;

/// An open log of a [`SlateStore`](crate::SlateStore).
pub struct SlateLog {
    parts: Parts,
    /// This handle's sequence number, which increases each time the log is opened. Only the log's
    /// newest handle may write.
    handle: u64,
    /// True until the first write or `offsets` call on this handle.
    is_unused: AtomicBool,
}

/// Reads and writes the parts of one log.
pub struct Parts {
    pub session: Arc<Session>,
    pub entry: Arc<Entry>,
}

impl SlateLog {
    pub(super) async fn open(session: Arc<Session>, name: &LogName) -> Result<Self, StoreError> {
        loop {
            let entry = session.entry(name);
            let mut turn = entry.turn().await;
            session.check()?;

            // Otherwise, the log was deleted while we waited for the lock.
            if let Writer::Newest(newest) = &mut *turn {
                *newest += 1;
                let parts = Parts { session, entry };
                return Ok(Self { parts, handle: *newest, is_unused: AtomicBool::new(true) });
            }
        }
    }

    async fn turn(&self) -> Result<(Turn, Head), StoreError> {
        self.is_unused.store(false, SeqCst);
        let turn = self.parts.entry.turn().await;
        self.parts.session.check()?;
        if *turn != Writer::Newest(self.handle) {
            return Err(StoreError::failed("the log was reopened or deleted"));
        }
        Ok((turn, self.parts.entry.head()))
    }
}

impl Log for SlateLog {
    async fn offsets(&self) -> Result<Range<i64>, StoreError> {
        // `open` has just checked ownership. Later calls renew the lease, so they must check again.
        if !self.is_unused.swap(false, SeqCst) {
            self.parts.session.ask_bucket().await?;
        }
        self.parts.session.check()?;
        Ok(self.parts.entry.head().offsets)
    }

    async fn append(&self, blocks: &[Block]) -> Result<(), StoreError> {
        let Parts { session, entry } = &self.parts;
        let (turn, mut head) = self.turn().await?;
        let Some(offsets) = span(blocks) else { return Ok(()) };
        if offsets.start != head.offsets.end {
            let text =
                format!("cannot append {offsets:?} to a log with offsets {:?}", head.offsets);
            return Err(StoreError::failed(text));
        }

        let mut batch = WriteBatch::new();
        let mut part = session.new_part(offsets, stored_size(blocks));
        match head.tail {
            Some(tail) if tail.extent == part.extent => {
                let offsets = tail.offsets.start..part.offsets.end;
                part = Part { offsets, bytes: tail.bytes + part.bytes, ..tail };
            }
            Some(tail) => batch.put_bytes(tail.key(entry.number), tail.value()),
            None => {}
        }
        put_blocks(&mut batch, &part, blocks);

        head.offsets.end = part.offsets.end;
        head.tail = Some(part);
        session.update(entry, turn, batch, head).await
    }

    async fn read(&self, offset: i64, max_bytes: usize) -> Result<Vec<Block>, StoreError> {
        match self.parts.read(offset..i64::MAX, max_bytes).await {
            Err(StoreError::Failed(cause)) if is_checksum_error(&*cause) => {}
            read => return read,
        }

        // Retry with one block, because the error may come from a later block or a corrupted
        // transfer.
        match self.parts.read(offset..i64::MAX, 1).await {
            Err(StoreError::Failed(cause)) if is_checksum_error(&*cause) => {
                Err(StoreError::Damaged(cause))
            }
            read => read,
        }
    }

    async fn trim(&self, offset: i64) -> Result<(), StoreError> {
        let (turn, mut head) = self.turn().await?;

        // The log starts with a whole block, or is empty.
        let first = self.parts.read(offset..i64::MAX, 0).await?;
        let start = first.first().map_or(head.offsets.end, |first| first.offsets.start);
        if start <= head.offsets.start {
            return Ok(());
        }

        head.offsets.start = start;
        head.tail = head.tail.and_then(|tail| tail.within(head.offsets.clone()));
        self.parts.session.update(&self.parts.entry, turn, WriteBatch::new(), head).await
    }

    async fn replace(&self, blocks: &[Block]) -> Result<(), StoreError> {
        let (turn, _) = self.turn().await?;
        self.parts.replace(turn, blocks).await
    }
}

impl fmt::Debug for SlateLog {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("SlateLog").field("name", &self.parts.entry.name).finish_non_exhaustive()
    }
}

impl Parts {
    /// Reads about `max_bytes`, and at least one block, starting at the first stored offset in
    /// `offsets`.
    pub async fn read(
        &self,
        offsets: Range<i64>,
        max_bytes: usize,
    ) -> Result<Vec<Block>, StoreError> {
        let head = self.entry.head();
        let offsets = offsets.start.max(head.offsets.start)..offsets.end;
        if offsets.start >= offsets.end.min(head.offsets.end) {
            return Ok(Vec::new());
        }

        // The tail and the rows are not a consistent snapshot, so a read never combines them.
        let parts = match head.tail.filter(|tail| tail.offsets.contains(&offsets.start)) {
            Some(tail) => vec![tail],
            None => self.stored(offsets.clone(), PARTS_PER_READ).await?,
        };
        let mut reads = Vec::new();
        let mut wanted = (max_bytes as u64).max(1);
        for part in parts.iter().filter_map(|part| part.within(offsets.clone())) {
            let bytes = part.bytes;
            reads.push(self.read_part(part, wanted));
            wanted = wanted.saturating_sub(bytes);
            if wanted == 0 {
                break;
            }
        }

        // Never skip a gap: the read stops before it.
        let mut blocks = Vec::new();
        let mut next = offsets.start;
        for block in try_join_all(reads).await?.into_iter().flatten() {
            if block.offsets.contains(&next) {
                next = block.offsets.end;
                blocks.push(block);
            }
        }
        if blocks.is_empty() {
            return Err(StoreError::failed(format!("no SlateDB table contains offset {next}")));
        }
        Ok(blocks)
    }

    /// Stores blocks as a new part, and removes their offsets from the other parts.
    pub async fn replace(&self, turn: Turn, blocks: &[Block]) -> Result<(), StoreError> {
        let Some(offsets) = span(blocks) else { return Ok(()) };
        let log = self.entry.number;
        let mut head = self.entry.head();
        if offsets.start < head.offsets.start || offsets.end > head.offsets.end {
            let text =
                format!("cannot replace {offsets:?} in a log with offsets {:?}", head.offsets);
            return Err(StoreError::failed(text));
        }

        let mut old = self.stored(offsets.clone(), usize::MAX).await?;
        old.extend(head.tail.take_if(|tail| tail.offsets.start < offsets.end));
        let mut batch = WriteBatch::new();
        let mut parts = Vec::new();
        for part in old {
            batch.delete(part.key(log));
            parts.extend(part.within(head.offsets.start..offsets.start));
            parts.extend(part.within(offsets.end..head.offsets.end));
        }

        let new = self.session.new_part(offsets, stored_size(blocks));
        put_blocks(&mut batch, &new, blocks);
        for part in parts.iter().chain([&new]) {
            batch.put_bytes(part.key(log), part.value());
        }
        self.session.update(&self.entry, turn, batch, head).await
    }

    /// Returns the first `limit` parts that overlap `offsets`. Only parts with their own row are
    /// returned, which excludes the log's tail.
    async fn stored(&self, offsets: Range<i64>, limit: usize) -> Result<Vec<Part>, StoreError> {
        let _permit = self.session.reads.acquire().await?;
        let keys = rows::parts_after(self.entry.number, offsets.start);
        let mut rows = self.session.scan(keys, 0).await?;

        let mut parts = Vec::new();
        while parts.len() < limit
            && let Some(row) = rows.next().await?
        {
            let (_, part) = Part::from_row(row)?;
            if part.offsets.start >= offsets.end {
                break;
            }
            parts.push(part);
        }
        Ok(parts)
    }

    async fn read_part(&self, part: Part, wanted: u64) -> Result<Vec<Block>, StoreError> {
        // A scan reads ahead in every table of the extent, so bound it by the estimated end offset.
        // If the first block extends past that, a second scan finds it without read-ahead.
        let Range { start, end } = part.offsets;
        let expected = (wanted as f64 / part.bytes_per_offset()).ceil() as i64;
        let near = end.min(start.saturating_add(expected));
        let ahead = usize::try_from(2 * wanted.min(8 << 20))?;

        let _permit = self.session.reads.acquire().await?;
        let mut blocks = Vec::new();
        let mut bytes = 0;
        for (end, ahead, wanted) in [(near, ahead, wanted), (end, 0, 1)] {
            let mut rows = self.session.scan(part.block_keys(start, end), ahead).await?;
            while bytes < wanted
                && let Some(row) = rows.next().await?
            {
                bytes += row.value.len() as u64;
                blocks.push(rows::block_from_row(row)?);
            }
            if !blocks.is_empty() {
                break;
            }
        }
        Ok(blocks)
    }
}

fn span(blocks: &[Block]) -> Option<Range<i64>> {
    Some(blocks.first()?.offsets.start..blocks.last()?.offsets.end)
}

fn put_blocks(batch: &mut WriteBatch, part: &Part, blocks: &[Block]) {
    for block in blocks {
        batch.put_bytes(part.block_key(block), block.bytes.clone());
    }
}
