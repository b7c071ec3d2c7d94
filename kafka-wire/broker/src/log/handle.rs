//! An open log of the store, whose reads are checked.

use std::ops::{Deref, Range};
use std::pin::pin;
use std::sync::Arc;

use kafka_wire::records::Batches;

use super::batches::exact;
use super::cache::LogId;
use super::storage::Storage;
use crate::error::{Error, one_line};
use crate::runtime::locks::Lock;
use crate::runtime::sync::poll_once;
use crate::store::erased::{AnyLog, Read};
use crate::store::{Block, LogName};

mod withheld;

#[derive(Clone)]
pub(crate) struct Handle {
    open: Arc<OpenLog>,
    /// Whether its reads let those go first that a write waits for.
    pub(super) yields: bool,
}

/// What the clones of a handle share.
pub(crate) struct OpenLog {
    storage: Arc<Storage>,
    pub(crate) name: LogName,
    log: Arc<dyn AnyLog>,
    id: LogId,
    reads: Lock<Reads>,
}

/// What a read of the store needs to know of other calls.
#[derive(Default, Clone, Copy)]
struct Reads {
    /// Counts the log's replacements. A read that overlaps the end of one may have the old blocks.
    replacements: u64,
    /// The size of the last block that was read.
    block_size: usize,
}

/// What the store has at an offset.
#[derive(Debug, Clone)]
pub(crate) enum Stored {
    /// At least one block. They end before any damage.
    Blocks(Vec<Block>),
    Damaged(Damage),
}

/// A block that is not what was written, or offsets without a block.
#[derive(Debug, Clone)]
pub(crate) struct Damage {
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
        let open = Arc::new(OpenLog { storage, name, log, id, reads: Lock::default() });
        Ok((Self { open, yields: false }, offsets))
    }

    /// Whether both come from the same `open`.
    pub(super) fn is(&self, other: &Self) -> bool {
        self.id == other.id
    }

    pub(crate) async fn offsets(&self) -> Result<Range<i64>, Error> {
        self.storage.call("offsets", &self.name, self.log.offsets()).await
    }

    /// Stores blocks, and caches them. Without blocks, this is a no-op.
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

    /// Returns whether the store has this method.
    pub(crate) async fn replace(&self, blocks: &[Block]) -> Result<bool, Error> {
        assert_consecutive(blocks);
        let replaced = self.storage.call("replace", &self.name, self.log.replace(blocks)).await;
        // One that has failed can still land, but only until the log has a new handle.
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

    /// Reads at least the first block of `offsets`, which must be durable, and none after them. If the
    /// cache has that block, this returns only cached blocks.
    pub(crate) async fn read(
        &self,
        offsets: Range<i64>,
        max_bytes: usize,
    ) -> Result<Stored, Error> {
        let cached = self.storage.cache.lock().get(self.id, &offsets, max_bytes);
        if !cached.is_empty() {
            return Ok(Stored::Blocks(cached));
        }
        // Boxed, so that a read of the cache has a small future.
        Box::pin(self.read_and_cache(offsets, max_bytes)).await
    }

    async fn read_and_cache(&self, offsets: Range<i64>, max_bytes: usize) -> Result<Stored, Error> {
        let before = *self.reads.lock();
        // A store ends with the block that passes the limit. The reader would leave that block, and in
        // a full cache it would be gone before the reader returns.
        let max_bytes = max_bytes.saturating_sub(before.block_size).max(1);

        // A store that answers at once is as good as the cache.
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
        if let Stored::Blocks(blocks) = &stored
            && reads.replacements == before.replacements
        {
            reads.block_size = blocks.last().map_or(0, |last| last.bytes.len());
            self.storage.cache.lock().insert(self.id, blocks);
        }
        Ok(stored)
    }

    async fn read_store(&self, offsets: Range<i64>, max_bytes: usize) -> Result<Stored, Error> {
        let _turn = self.storage.turn_to_read(&self.name, self.yields).await;
        let mut read = self.call_read(offsets.start, max_bytes).await?;
        if read.is_err() {
            // The damage may be in a later block.
            read = self.call_read(offsets.start, 1).await?;
        }
        let mut blocks = match read {
            Ok(blocks) => blocks,
            Err(cause) => {
                let offsets = Box::pin(self.withheld_at(offsets.start)).await?;
                return Ok(Stored::Damaged(self.damage(offsets, one_line(cause))));
            }
        };
        blocks.retain(|block| block.offsets.end > offsets.start);

        let Some(first) = blocks.first().filter(|first| first.offsets.start <= offsets.start)
        else {
            let end = blocks.first().map_or(offsets.end, |next| next.offsets.start);
            let cause = "the store has no block for it".into();
            return Ok(Stored::Damaged(self.damage(offsets.start..end, cause)));
        };
        if let Err(cause) = self.verify(first) {
            return Ok(Stored::Damaged(self.damage(first.offsets.clone(), cause)));
        }

        // The store may also show an append that is in flight.
        let good = blocks.iter().zip(blocks.iter().skip(1)).take_while(|(before, block)| {
            let start = block.offsets.start;
            start == before.offsets.end && start < offsets.end && self.verify(block).is_ok()
        });
        blocks.truncate(1 + good.count());

        // Whoever keeps a block counts only its length. This copies the bytes if they share their buffer,
        // and otherwise frees the rest of it.
        if self.storage.tuning.store_lends_slices {
            for block in &mut blocks {
                block.bytes = exact(std::mem::take(&mut block.bytes).into());
            }
        }
        Ok(Stored::Blocks(blocks))
    }

    async fn call_read(&self, offset: i64, max_bytes: usize) -> Result<Read, Error> {
        self.storage.call("read", &self.name, self.log.read(offset, max_bytes)).await
    }

    /// A block has whole batches in the order of their offsets, and the last one ends with it. A
    /// batch's checksum does not cover its offset, so this checks the offsets too.
    fn verify(&self, block: &Block) -> Result<(), String> {
        let mut next = block.offsets.start;
        for batch in Batches::new(&block.bytes).whole() {
            let batch = batch.map_err(|error| error.to_string())?;
            if self.storage.tuning.verifies_checksums {
                batch.verify_crc().map_err(|error| error.to_string())?;
            }
            if batch.base_offset() < next || batch.last_offset() >= block.offsets.end {
                return Err(format!("found a batch with the offset {}", batch.base_offset()));
            }
            next = batch.last_offset() + 1;
        }

        if next != block.offsets.end || block.offsets.is_empty() {
            return Err("its block ends too early".into());
        }
        Ok(())
    }

    fn damage(&self, offsets: Range<i64>, cause: String) -> Damage {
        Damage { log: self.name.clone(), offsets, cause }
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

impl Stored {
    pub(crate) fn blocks(self) -> Result<Vec<Block>, Error> {
        match self {
            Self::Blocks(blocks) => Ok(blocks),
            Self::Damaged(damage) => Err(damage.error()),
        }
    }
}

impl Damage {
    pub(crate) fn error(&self) -> Error {
        Error::skippable(&self.log, self.offsets.start, &self.cause)
    }
}

fn assert_consecutive(blocks: &[Block]) {
    let mut pairs = blocks.iter().zip(blocks.iter().skip(1));
    let are_consecutive = pairs.all(|(before, block)| before.offsets.end == block.offsets.start);
    assert!(are_consecutive, "the blocks of a write do not follow each other: {blocks:?}");
}
