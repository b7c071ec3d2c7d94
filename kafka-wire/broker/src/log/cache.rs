//! A cache of recently written or read blocks, shared by all logs.
//!
//! Eviction is FIFO, regardless of log or hit count. Logs are read sequentially, so a block is
//! needed either soon after it is cached or not at all.

use std::collections::BTreeMap;
use std::ops::Range;

use crate::store::Block;

/// Memory overhead per block: two map entries and a reference count.
const OVERHEAD: usize = 256;

/// Identifies an open log. A reopened log gets a new id, so it starts with no cached blocks.
pub(super) type LogId = u64;

/// The log id and the block's end offset.
type Key = (LogId, i64);

#[derive(Debug)]
pub(crate) struct Cache {
    /// The cached blocks. Each is stored with its arrival number, which is its key in `arrivals`.
    blocks: BTreeMap<Key, (u64, Block)>,
    arrivals: BTreeMap<u64, Key>,
    next_number: u64,
    bytes: usize,
    max_bytes: usize,
}

impl Cache {
    pub(super) fn new(max_bytes: usize) -> Self {
        let (blocks, arrivals) = Default::default();
        Self { blocks, arrivals, next_number: 0, bytes: 0, max_bytes }
    }

    /// The memory used by cached blocks.
    pub(crate) fn bytes(&self) -> usize {
        self.bytes
    }

    /// Allocates a unique id for a block or a log.
    pub(super) fn new_number(&mut self) -> u64 {
        self.next_number += 1;
        self.next_number
    }

    /// Returns consecutive cached blocks, starting with the block that contains the start of
    /// `offsets`. The last block returned may exceed `max_bytes`. The bytes are not copied.
    pub(super) fn get(&self, log: LogId, offsets: &Range<i64>, max_bytes: usize) -> Vec<Block> {
        let mut found: Vec<Block> = Vec::new();
        let mut bytes = 0;
        for (_, (_, block)) in self.blocks.range((log, offsets.start + 1)..=(log, i64::MAX)) {
            let start = block.offsets.start;
            match found.last() {
                // Do not count the first block, because the reader may need only its last offset.
                None if start <= offsets.start => {}
                Some(last) if start == last.offsets.end && start < offsets.end => {
                    bytes += block.bytes.len();
                }
                _ => break,
            }
            found.push(block.clone());
            if bytes >= max_bytes {
                break;
            }
        }
        found
    }

    pub(super) fn insert(&mut self, log: LogId, blocks: &[Block]) {
        for block in blocks {
            if size(block) > self.max_bytes {
                continue;
            }
            let key = (log, block.offsets.end);
            let number = self.new_number();
            let same = self.blocks.insert(key, (number, block.clone()));
            self.release(same);
            self.arrivals.insert(number, key);
            self.bytes += size(block);

            while self.bytes > self.max_bytes
                && let Some((_, oldest)) = self.arrivals.pop_first()
            {
                let oldest = self.blocks.remove(&oldest);
                self.release(oldest);
            }
        }
    }

    /// Drops the blocks that end at `offset` or before.
    pub(super) fn remove(&mut self, log: LogId, offset: i64) {
        while let Some((&key, _)) = self.blocks.range((log, i64::MIN)..=(log, offset)).next() {
            let removed = self.blocks.remove(&key);
            self.release(removed);
        }
    }

    fn release(&mut self, removed: Option<(u64, Block)>) {
        if let Some((number, block)) = removed {
            self.arrivals.remove(&number);
            self.bytes -= size(&block);
        }
    }
}

fn size(block: &Block) -> usize {
    block.bytes.len() + OVERHEAD
}
