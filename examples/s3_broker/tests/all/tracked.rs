//! Logs that remember which blocks they must have.

use std::ops::Range;
use std::time::Duration;

use kafka_broker::{Block, Log, LogName, Store};
use s3_broker::{SlateLog, SlateStore};

use crate::network::Network;

/// Long enough for some sweeps, and for SlateDB's collector.
pub const COLLECTED: Duration = Duration::from_mins(40);

/// A log, and the blocks that it must have.
pub struct Tracked {
    pub name: LogName,
    log: SlateLog,
    pub blocks: Vec<Block>,
    end: i64,
}

impl Tracked {
    pub async fn open(store: &SlateStore, name: &str, epoch: u64) -> Self {
        let name = LogName::new(name).unwrap();
        Self { log: store.open(&name, epoch).await.unwrap(), name, blocks: Vec::new(), end: 0 }
    }

    fn block(&self, offsets: Range<i64>, size: usize) -> Block {
        let mut bytes = format!("{} {offsets:?}", self.name).into_bytes();
        bytes.resize(bytes.len() + size, size as u8);
        Block { offsets, bytes: bytes.into() }
    }

    pub async fn append(&mut self, offsets: i64, size: usize) {
        let block = self.block(self.end..self.end + offsets, size);
        self.log.append(std::slice::from_ref(&block)).await.unwrap();
        self.end += offsets;
        self.blocks.push(block);
    }

    pub async fn trim(&mut self, offset: i64) {
        self.log.trim(offset).await.unwrap();
        self.blocks.retain(|block| block.offsets.end > offset);
    }

    /// Replaces the blocks at these indexes by two small ones, or by one for a single offset.
    pub async fn replace(&mut self, indexes: Range<usize>) {
        let start = self.blocks[indexes.start].offsets.start;
        let end = self.blocks[indexes.end - 1].offsets.end;
        let halves = [start..start.midpoint(end), start.midpoint(end)..end];
        let halves = halves.into_iter().filter(|half| !half.is_empty());
        let new: Vec<_> = halves.map(|half| self.block(half, 7)).collect();
        self.log.replace(&new).await.unwrap();
        self.blocks.splice(indexes, new);
    }

    pub async fn assert_intact(&self) {
        let start = self.blocks.first().map_or(self.end, |first| first.offsets.start);
        assert_eq!(self.log.offsets().await.unwrap(), start..self.end, "{}", self.name);

        let mut found: Vec<Block> = Vec::new();
        loop {
            let offset = found.last().map_or(start, |last| last.offsets.end);
            match self.log.read(offset, 200_000).await.unwrap() {
                read if read.is_empty() => break,
                read => found.extend(read),
            }
        }
        assert_eq!(found, self.blocks, "{}", self.name);
    }

    pub async fn reopen(&mut self, store: &SlateStore, epoch: u64) {
        self.log = store.open(&self.name, epoch).await.unwrap();
        self.assert_intact().await;
    }
}

pub async fn stored(network: &Network) -> u64 {
    network.objects("slatedb").await.iter().map(|object| object.size).sum()
}

/// Writes 20 MB to one log and a few bytes to another, so that all 20 extents have both.
pub async fn busy_and_quiet(store: &SlateStore) -> (Tracked, Tracked) {
    let mut busy = Tracked::open(store, "busy", 1).await;
    let mut quiet = Tracked::open(store, "quiet", 1).await;
    for _ in 0..40 {
        tokio::join!(busy.append(3, 500_000), quiet.append(1, 10));
    }
    (busy, quiet)
}
