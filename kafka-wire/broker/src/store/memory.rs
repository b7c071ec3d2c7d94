//! An in-memory store.

use std::collections::{BTreeMap, VecDeque};
use std::ops::Range;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::sync::{Arc, Mutex, MutexGuard};

use kafka_wire::records::Batches;

use crate::runtime::locks::lock;
use crate::store::{Block, Log, LogName, Store, StoreError};

/// Memory overhead per block: its entry, reference count and allocator metadata.
const OVERHEAD: usize = 128;

/// An unbounded in-memory store. Clones share the same logs, so a test can restart a broker on
/// existing data.
#[derive(Debug, Clone, Default)]
pub struct MemoryStore {
    logs: Arc<Mutex<BTreeMap<LogName, Arc<Mutex<Stored>>>>>,
    used: Arc<AtomicUsize>,
}

/// An open log of a [`MemoryStore`].
#[derive(Debug)]
pub struct MemoryLog {
    stored: Arc<Mutex<Stored>>,
    /// How many times the log had been opened when this handle was created. A later open changes
    /// the log's count, which fences this handle.
    opening: u64,
    used: Arc<AtomicUsize>,
}

#[derive(Debug, Default)]
struct Stored {
    epoch: u64,
    openings: u64,
    blocks: VecDeque<Block>,
    end: i64,
}

impl MemoryStore {
    /// Creates an empty store.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Returns the estimated memory usage of all blocks, in bytes.
    #[must_use]
    pub fn size(&self) -> usize {
        self.used.load(Relaxed)
    }

    /// Removes the batch that contains `offset` and all later batches, to simulate a lagging
    /// replica. Returns the new end offset.
    pub(crate) fn truncate(&self, name: &LogName, offset: i64) -> i64 {
        let Some(stored) = lock(&self.logs).get(name).cloned() else { return 0 };
        let mut stored = lock(&stored);
        let start = stored.offsets().start;
        let kept = stored.position(offset);
        let cut = stored.blocks.split_off(kept);
        self.used.fetch_sub(size(&cut), Relaxed);

        // The first removed block may begin with batches that must be kept.
        if let Some(Block { offsets, bytes }) = cut.front() {
            let batches =
                Batches::new(bytes).flatten().take_while(|batch| batch.last_offset() < offset);
            let (length, end) = batches.fold((0, 0), |(length, _), batch| {
                (length + batch.size(), batch.last_offset() + 1)
            });
            if length > 0 {
                let rest = Block { offsets: offsets.start..end, bytes: bytes.slice(..length) };
                self.used.fetch_add(size([&rest]), Relaxed);
                stored.blocks.push_back(rest);
            }
        }
        stored.end =
            stored.blocks.back().map_or_else(|| start.min(offset), |last| last.offsets.end);
        stored.end
    }
}

impl Store for MemoryStore {
    type Log = MemoryLog;

    async fn open(&self, name: &LogName, epoch: u64) -> Result<MemoryLog, StoreError> {
        let stored = Arc::clone(lock(&self.logs).entry(name.clone()).or_default());
        let opening = {
            let mut stored = lock(&stored);
            if epoch < stored.epoch {
                return Err(StoreError::Fenced);
            }
            stored.epoch = epoch;
            stored.openings += 1;
            stored.openings
        };
        Ok(MemoryLog { stored, opening, used: Arc::clone(&self.used) })
    }

    async fn delete(&self, name: &LogName) -> Result<(), StoreError> {
        if let Some(stored) = lock(&self.logs).remove(name) {
            let mut stored = lock(&stored);
            // Fence the existing handles.
            stored.openings += 1;
            self.used.fetch_sub(size(&std::mem::take(&mut stored.blocks)), Relaxed);
        }
        Ok(())
    }
}

impl MemoryLog {
    /// Locks the log, or returns `Fenced` if it has been reopened.
    fn lock_as_owner(&self) -> Result<MutexGuard<'_, Stored>, StoreError> {
        let stored = lock(&self.stored);
        if stored.openings == self.opening { Ok(stored) } else { Err(StoreError::Fenced) }
    }
}

impl Log for MemoryLog {
    async fn offsets(&self) -> Result<Range<i64>, StoreError> {
        Ok(self.lock_as_owner()?.offsets())
    }

    async fn append(&self, blocks: &[Block]) -> Result<(), StoreError> {
        let mut stored = self.lock_as_owner()?;
        if blocks.first().is_some_and(|first| first.offsets.start != stored.end) {
            return Err(StoreError::failed("the append does not start at the log's end"));
        }
        stored.blocks.extend(blocks.iter().cloned());
        stored.end = blocks.last().map_or(stored.end, |last| last.offsets.end);
        self.used.fetch_add(size(blocks), Relaxed);
        Ok(())
    }

    async fn read(&self, offset: i64, max_bytes: usize) -> Result<Vec<Block>, StoreError> {
        let stored = lock(&self.stored);
        let mut blocks = Vec::new();
        let mut bytes = 0;
        for block in stored.blocks.range(stored.position(offset)..) {
            blocks.push(block.clone());
            bytes += block.bytes.len();
            if bytes >= max_bytes {
                break;
            }
        }
        Ok(blocks)
    }

    async fn trim(&self, offset: i64) -> Result<(), StoreError> {
        let mut stored = self.lock_as_owner()?;
        let removed = stored.position(offset);
        self.used.fetch_sub(size(stored.blocks.range(..removed)), Relaxed);
        stored.blocks.drain(..removed);
        Ok(())
    }

    async fn replace(&self, blocks: &[Block]) -> Result<(), StoreError> {
        let mut stored = self.lock_as_owner()?;
        let (Some(first), Some(last)) = (blocks.first(), blocks.last()) else { return Ok(()) };
        let old = stored.position(first.offsets.start)..stored.position(last.offsets.end);
        self.used.fetch_add(size(blocks), Relaxed);
        self.used.fetch_sub(size(stored.blocks.range(old.clone())), Relaxed);

        let mut later = stored.blocks.split_off(old.end);
        stored.blocks.truncate(old.start);
        stored.blocks.extend(blocks.iter().cloned());
        stored.blocks.append(&mut later);
        Ok(())
    }
}

impl Stored {
    fn offsets(&self) -> Range<i64> {
        self.blocks.front().map_or(self.end, |first| first.offsets.start)..self.end
    }

    /// The number of blocks that end at or before `offset`.
    fn position(&self, offset: i64) -> usize {
        self.blocks.partition_point(|block| block.offsets.end <= offset)
    }
}

fn size<'a>(blocks: impl IntoIterator<Item = &'a Block>) -> usize {
    blocks.into_iter().map(|block| block.bytes.len() + OVERHEAD).sum()
}
