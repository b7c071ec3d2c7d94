//! A handle to an open log in the store. The handle verifies and caches the blocks that it reads.

use std::ops::{Deref, Range};
use std::pin::pin;
use std::sync::Arc;

use kafka_wire::records::Batches;

use super::batches::into_exact_bytes;
use super::cache::LogId;
use super::read_limit::{ReadPermit, ReadShare};
use super::storage::Storage;
use crate::error::{Error, escape_control_chars};
use crate::runtime::locks::Lock;
use crate::runtime::sync::poll_once;
use crate::store::erased::{AnyLog, Corruption, Read};
use crate::store::{Block, LogName};

mod probe;

#[derive(Clone)]
pub(crate) struct Handle {
    open: Arc<OpenLog>,
    /// Whether this handle's reads have lower priority than reads that a pending write depends on.
    pub(super) is_low_priority: bool,
}

/// State shared by all clones of a handle.
pub(crate) struct OpenLog {
    storage: Arc<Storage>,
    pub(crate) name: LogName,
    log: Arc<dyn AnyLog>,
    id: LogId,
    reads: Lock<ReadState>,
    share: ReadShare,
}

/// State that store reads use for cache invalidation and read sizing.
#[derive(Default, Clone, Copy)]
struct ReadState {
    /// The number of `replace` calls that have finished. If it changes during a read, the blocks
    /// from that read may be stale and are not cached.
    replacements: u64,
    /// The size of the last block that was read.
    block_size: usize,
}

/// The result of reading the store at an offset.
#[derive(Debug, Clone)]
pub(crate) enum ReadOutcome {
    /// One or more valid blocks, ending before any corruption.
    Blocks(Vec<Block>),
    Damaged(CorruptRange),
}

/// A corrupt or missing block.
#[derive(Debug, Clone)]
pub(crate) struct CorruptRange {
    pub(crate) log: LogName,
    pub(crate) offsets: Range<i64>,
    pub(crate) cause: String,
}

impl Handle {
    /// Opens a log, and returns it with its offsets.
    pub(crate) async fn open(
        storage: &Arc<Storage>,
        name: LogName,
    ) -> Result<(Self, Range<i64>), Error> {
        let (log, offsets) = storage.open(&name).await?;
        let id = storage.cache.lock().new_number();
        let storage = Arc::clone(storage);
        let share = ReadShare::default();
        let open = Arc::new(OpenLog { storage, name, log, id, reads: Lock::default(), share });
        Ok((Self { open, is_low_priority: false }, offsets))
    }

    /// Whether both handles come from the same `open` call.
    pub(super) fn is(&self, other: &Self) -> bool {
        self.id == other.id
    }

    pub(crate) async fn offsets(&self) -> Result<Range<i64>, Error> {
        self.storage.call("offsets", &self.name, self.log.offsets()).await
    }

    /// Appends and caches blocks. A no-op if `blocks` is empty.
    pub(crate) async fn append(&self, blocks: &[Block]) -> Result<(), Error> {
        self.append_uncached(blocks).await?;
        self.storage.cache.lock().insert(self.id, blocks);
        Ok(())
    }

    pub(crate) async fn append_uncached(&self, blocks: &[Block]) -> Result<(), Error> {
        if blocks.is_empty() {
            return Ok(());
        }
        assert_consecutive(blocks);
        self.storage.call("append", &self.name, self.log.append(blocks)).await
    }

    pub(crate) async fn trim(&self, offset: i64) -> Result<(), Error> {
        self.storage.cache.lock().remove(self.id, offset);
        self.storage.call("trim", &self.name, self.log.trim(offset)).await
    }

    /// Replaces stored blocks. Returns `false` if the store does not support replacement.
    pub(crate) async fn replace(&self, blocks: &[Block]) -> Result<bool, Error> {
        assert_consecutive(blocks);
        let replaced = self.storage.call("replace", &self.name, self.log.replace(blocks)).await;
        // Invalidate on failure too: a failed replacement can take effect until the log is
        // reopened.
        if let Some(last) = blocks.last() {
            let mut reads = self.reads.lock();
            reads.replacements += 1;
            self.storage.cache.lock().remove(self.id, last.offsets.end);
        }
        replaced
    }

    pub(super) fn is_cached(&self, offset: i64) -> bool {
        offset < i64::MAX
            && !self.storage.cache.lock().get(self.id, &(offset..offset + 1), 0).is_empty()
    }

    /// Reads one or more consecutive blocks from the start of `offsets`. The range must be durable,
    /// and no block after it is returned. If the first block is cached, this returns only cached
    /// blocks and does not call the store.
    pub(crate) async fn read(
        &self,
        offsets: Range<i64>,
        max_bytes: usize,
    ) -> Result<ReadOutcome, Error> {
        let cached = self.storage.cache.lock().get(self.id, &offsets, max_bytes);
        if !cached.is_empty() {
            return Ok(ReadOutcome::Blocks(cached));
        }
        // Boxed to keep the future small for cache hits.
        Box::pin(self.read_and_cache(offsets, max_bytes)).await
    }

    async fn read_and_cache(
        &self,
        offsets: Range<i64>,
        max_bytes: usize,
    ) -> Result<ReadOutcome, Error> {
        let before = *self.reads.lock();
        // Ask for one block less, because stores include the block that crosses the limit. The
        // reader would not use that block, and a full cache would evict it before the next read.
        let max_bytes = max_bytes.saturating_sub(before.block_size).max(1);

        // Caching gains nothing if the store returns immediately.
        let mut read = pin!(self.read_store(offsets, max_bytes));
        if let Some(stored) = poll_once(read.as_mut()) {
            return stored;
        }
        let stored = tokio::select! {
            biased;
            stored = read => stored?,
            why = self.storage.until_stopped() => return Err(why),
        };

        let mut reads = self.reads.lock();
        if let ReadOutcome::Blocks(blocks) = &stored
            && reads.replacements == before.replacements
        {
            reads.block_size = blocks.last().map_or(0, |last| last.bytes.len());
            self.storage.cache.lock().insert(self.id, blocks);
        }
        Ok(stored)
    }

    async fn read_store(
        &self,
        offsets: Range<i64>,
        max_bytes: usize,
    ) -> Result<ReadOutcome, Error> {
        let _turn = self.read_permit().await;
        let mut read = self.call_read(offsets.start, max_bytes).await?;
        if read.is_err() {
            // The corruption may be in a later block, so retry with only the first.
            read = self.call_read(offsets.start, 1).await?;
        }
        let mut blocks = match read {
            Ok(blocks) => blocks,
            Err(Corruption { cause, end }) => {
                let offsets = Box::pin(self.corrupt_range_at(offsets.start, end)).await?;
                return Ok(ReadOutcome::Damaged(
                    self.corrupt_range(offsets, escape_control_chars(cause)),
                ));
            }
        };
        blocks.retain(|block| block.offsets.end > offsets.start);

        let Some(first) = blocks.first().filter(|first| first.offsets.start <= offsets.start)
        else {
            let end = blocks.first().map_or(offsets.end, |next| next.offsets.start);
            let cause = "the store has no block at this offset".into();
            return Ok(ReadOutcome::Damaged(self.corrupt_range(offsets.start..end, cause)));
        };
        if let Err(cause) = self.verify(first) {
            return Ok(ReadOutcome::Damaged(self.corrupt_range(first.offsets.clone(), cause)));
        }

        // The store may also return blocks from an in-flight append.
        let consecutive = blocks.iter().zip(blocks.iter().skip(1)).take_while(|(before, block)| {
            let start = block.offsets.start;
            start == before.offsets.end && start < offsets.end && self.verify(block).is_ok()
        });
        blocks.truncate(1 + consecutive.count());

        // Memory accounting uses only a block's length. Copy the bytes if the buffer is shared;
        // otherwise release its spare capacity.
        if self.storage.tuning.store_lends_slices {
            for block in &mut blocks {
                block.bytes = into_exact_bytes(std::mem::take(&mut block.bytes).into());
            }
        }
        Ok(ReadOutcome::Blocks(blocks))
    }

    /// Waits for a turn to read. The metadata logs need none, because the lease depends on them.
    async fn read_permit(&self) -> Option<ReadPermit<'_>> {
        match (self.name.is_metadata(), self.is_low_priority) {
            (true, _) => None,
            (_, true) => Some(self.storage.reads.acquire_low_priority(&self.share).await),
            (_, false) => Some(self.storage.reads.acquire().await),
        }
    }

    async fn call_read(&self, offset: i64, max_bytes: usize) -> Result<Read, Error> {
        self.storage.call("read", &self.name, self.log.read(offset, max_bytes)).await
    }

    /// Checks that a block contains whole batches in offset order, and that the last batch ends
    /// where the block does. Offsets need this check because batch checksums do not cover them.
    fn verify(&self, block: &Block) -> Result<(), String> {
        let mut next = block.offsets.start;
        for batch in Batches::new(&block.bytes).whole() {
            let batch = batch.map_err(|error| error.to_string())?;
            if self.storage.tuning.verifies_checksums {
                batch.verify_crc().map_err(|error| error.to_string())?;
            }
            if batch.base_offset() < next || batch.last_offset() >= block.offsets.end {
                return Err(format!(
                    "found a batch with unexpected offset {}",
                    batch.base_offset()
                ));
            }
            next = batch.last_offset() + 1;
        }

        if next != block.offsets.end || block.offsets.is_empty() {
            return Err("the block is truncated".into());
        }
        Ok(())
    }

    fn corrupt_range(&self, offsets: Range<i64>, cause: String) -> CorruptRange {
        CorruptRange { log: self.name.clone(), offsets, cause }
    }
}

impl Deref for Handle {
    type Target = OpenLog;

    fn deref(&self) -> &OpenLog {
        &self.open
    }
}

impl Drop for OpenLog {
    fn drop(&mut self) {
        self.storage.cache.lock().remove(self.id, i64::MAX);
    }
}

impl ReadOutcome {
    pub(crate) fn blocks(self) -> Result<Vec<Block>, Error> {
        match self {
            Self::Blocks(blocks) => Ok(blocks),
            Self::Damaged(corrupt) => Err(corrupt.error()),
        }
    }
}

impl CorruptRange {
    pub(crate) fn error(&self) -> Error {
        Error::skippable(&self.log, self.offsets.start, &self.cause)
    }
}

fn assert_consecutive(blocks: &[Block]) {
    let mut pairs = blocks.iter().zip(blocks.iter().skip(1));
    let are_consecutive = pairs.all(|(before, block)| before.offsets.end == block.offsets.start);
    assert!(are_consecutive, "the blocks of a write are not consecutive: {blocks:?}");
}
