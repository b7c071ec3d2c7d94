//! The test of a store's contract passes a right store, and names the rule that a wrong one breaks.

use std::ops::Range;

use kafka_broker::{Block, Log, LogName, MemoryLog, MemoryStore, Store, StoreError, check_store};

#[derive(Clone, Copy, PartialEq)]
enum Mistake {
    IgnoresEpochs,
    ReadsFromTheNextBlock,
    LosesItsEndWithItsBlocks,
}

#[derive(Clone)]
struct Wrong(MemoryStore, Mistake);

struct WrongLog(MemoryLog, Mistake);

impl Store for Wrong {
    type Log = WrongLog;

    async fn open(&self, name: &LogName, epoch: u64) -> Result<WrongLog, StoreError> {
        let epoch = if self.1 == Mistake::IgnoresEpochs { 1 } else { epoch };
        Ok(WrongLog(self.0.open(name, epoch).await?, self.1))
    }

    async fn delete(&self, name: &LogName) -> Result<(), StoreError> {
        self.0.delete(name).await
    }
}

impl Log for WrongLog {
    async fn offsets(&self) -> Result<Range<i64>, StoreError> {
        let offsets = self.0.offsets().await?;
        Ok(if offsets.is_empty() && self.1 == Mistake::LosesItsEndWithItsBlocks {
            0..0
        } else {
            offsets
        })
    }

    async fn append(&self, blocks: &[Block]) -> Result<(), StoreError> {
        self.0.append(blocks).await
    }

    async fn read(&self, offset: i64, max_bytes: usize) -> Result<Vec<Block>, StoreError> {
        let mut blocks = self.0.read(offset, max_bytes).await?;
        blocks.retain(|block| {
            self.1 != Mistake::ReadsFromTheNextBlock || block.offsets.start >= offset
        });
        Ok(blocks)
    }

    async fn trim(&self, offset: i64) -> Result<(), StoreError> {
        self.0.trim(offset).await
    }
}

#[tokio::test]
async fn the_memory_store_keeps_the_contract_and_is_left_empty() {
    let store = MemoryStore::new();
    check_store(&store, &store).await.unwrap();
    assert_eq!(store.size(), 0);
}

#[tokio::test]
async fn a_wrong_store_is_told_its_rule() {
    for (mistake, text) in [
        (
            Mistake::IgnoresEpochs,
            "lower epoch than it has seen: an open in epoch 4: expected Fenced, but it succeeded",
        ),
        (
            Mistake::ReadsFromTheNextBlock,
            "from the one that has the offset: the blocks from 2 on: expected [Block(0..3,",
        ),
        (Mistake::LosesItsEndWithItsBlocks, "and the log's end: the end: expected 10, found 0"),
    ] {
        let store = Wrong(MemoryStore::new(), mistake);
        let broken = check_store(&store, &store).await.unwrap_err();
        assert!(broken.to_string().contains(text), "{broken}");
    }
}
