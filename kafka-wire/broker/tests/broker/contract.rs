//! The store conformance test accepts correct stores, and reports the rules that faulty ones
//! violate.

use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

use kafka_broker::{
    Block, CheckOptions, Log, LogName, MemoryLog, MemoryStore, Store, StoreError, check_store,
    check_store_with,
};
use tokio::task::yield_now;

#[derive(Clone, Copy, PartialEq)]
enum Quirk {
    /// This one keeps the contract.
    HasOneFence,
    IgnoresEpochs,
    ReadsFromTheNextBlock,
    LosesItsEndWithItsBlocks,
    /// Each block is a statement of its own, after one that begins the append.
    AppendsBlockByBlock,
    /// A replacement deletes and inserts in two statements.
    ReplacesInTwoSteps,
    /// An open reads the epoch in one statement, and writes its own in the next.
    OpensInTwoSteps,
    /// Only the sibling with options finds these two.
    AppendsAnywhere,
    HangsInATrim,
}

#[derive(Clone)]
struct QuirkyStore {
    store: MemoryStore,
    quirk: Quirk,
    fence: Arc<AtomicU64>,
    replacing: Arc<AtomicU64>,
}

struct QuirkyLog {
    odd: QuirkyStore,
    log: MemoryLog,
    epoch: u64,
}

fn odd(quirk: Quirk) -> QuirkyStore {
    QuirkyStore {
        store: MemoryStore::new(),
        quirk,
        fence: Arc::default(),
        replacing: Arc::default(),
    }
}

impl Store for QuirkyStore {
    type Log = QuirkyLog;

    async fn open(&self, name: &LogName, epoch: u64) -> Result<QuirkyLog, StoreError> {
        let has_fence = matches!(self.quirk, Quirk::HasOneFence | Quirk::OpensInTwoSteps);
        if has_fence && epoch < self.fence.load(Relaxed) {
            return Err(StoreError::Fenced);
        } else if self.quirk == Quirk::OpensInTwoSteps {
            yield_now().await;
        }
        self.fence.store(epoch, Relaxed);

        let own = if has_fence || self.quirk == Quirk::IgnoresEpochs { 1 } else { epoch };
        Ok(QuirkyLog { odd: self.clone(), log: self.store.open(name, own).await?, epoch })
    }

    async fn delete(&self, name: &LogName) -> Result<(), StoreError> {
        self.store.delete(name).await
    }
}

impl QuirkyLog {
    fn own(&self) -> Result<&MemoryLog, StoreError> {
        let is_fenced =
            self.odd.quirk == Quirk::HasOneFence && self.epoch < self.odd.fence.load(Relaxed);
        if is_fenced { Err(StoreError::Fenced) } else { Ok(&self.log) }
    }
}

impl Log for QuirkyLog {
    async fn offsets(&self) -> Result<Range<i64>, StoreError> {
        let offsets = self.own()?.offsets().await?;
        let is_lost = offsets.is_empty() && self.odd.quirk == Quirk::LosesItsEndWithItsBlocks;
        Ok(if is_lost { 0..0 } else { offsets })
    }

    async fn append(&self, blocks: &[Block]) -> Result<(), StoreError> {
        match self.odd.quirk {
            Quirk::AppendsBlockByBlock => {
                for block in blocks.chunks(1) {
                    yield_now().await;
                    self.log.append(block).await?;
                }
                Ok(())
            }
            Quirk::AppendsAnywhere if blocks[0].offsets.start != self.offsets().await?.end => {
                Ok(())
            }
            _ => self.own()?.append(blocks).await,
        }
    }

    async fn read(&self, offset: i64, max_bytes: usize) -> Result<Vec<Block>, StoreError> {
        let mut blocks = self.own()?.read(offset, max_bytes).await?;
        blocks.retain(|it| {
            self.odd.quirk != Quirk::ReadsFromTheNextBlock || it.offsets.start >= offset
        });
        Ok(if self.odd.replacing.load(Relaxed) > 0 { Vec::new() } else { blocks })
    }

    async fn trim(&self, offset: i64) -> Result<(), StoreError> {
        if self.odd.quirk == Quirk::HangsInATrim {
            return std::future::pending().await;
        }
        self.own()?.trim(offset).await
    }

    async fn replace(&self, blocks: &[Block]) -> Result<(), StoreError> {
        if self.odd.quirk == Quirk::ReplacesInTwoSteps {
            self.odd.replacing.fetch_add(1, Relaxed);
            yield_now().await;
            self.odd.replacing.fetch_sub(1, Relaxed);
        }
        self.own()?.replace(blocks).await
    }
}

#[tokio::test]
async fn memory_store_passes_the_conformance_check_and_is_left_empty() {
    let store = MemoryStore::new();
    assert_eq!(check_store_with(&store, &store, &CheckOptions::default()).await, []);
    assert_eq!(store.size(), 0);
}

#[tokio::test]
async fn check_store_accepts_global_fencing() {
    let store = odd(Quirk::HasOneFence);
    check_store(&store, &store).await.unwrap();
}

#[tokio::test]
async fn check_store_reports_the_rule_that_a_faulty_store_violates() {
    for (quirk, text) in [
        (
            Quirk::IgnoresEpochs,
            "lower epoch than it has seen: an open in epoch 4: expected Fenced, but it succeeded",
        ),
        (
            Quirk::ReadsFromTheNextBlock,
            "from the one that has the offset: the blocks from 2 on: expected [Block(0..3,",
        ),
        (Quirk::LosesItsEndWithItsBlocks, "and the log's end: the end: expected 10, found 0"),
        (Quirk::AppendsAnywhere, "unless it starts at the log's end"),
        (Quirk::AppendsBlockByBlock, "a dropped append stores all blocks or none"),
        (Quirk::ReplacesInTwoSteps, "sees only the old blocks or only the new ones"),
        (Quirk::OpensInTwoSteps, "the one with the higher epoch wins"),
    ] {
        let store = odd(quirk);
        let violation = check_store(&store, &store).await.unwrap_err();
        assert!(violation.to_string().contains(text), "{violation}");
    }
}

#[tokio::test]
async fn append_at_the_wrong_offset_violates_only_one_rule() {
    let store = odd(Quirk::AppendsAnywhere);
    let violations = check_store_with(&store, &store, &CheckOptions::default()).await;
    assert!(
        violations[0].rule().ends_with("unless it starts at the log's end")
            && violations.len() == 1
    );
}

#[tokio::test(start_paused = true)]
async fn check_times_out_a_hung_store_call_and_continues() {
    let store = odd(Quirk::HangsInATrim);
    let violations = check_store_with(&store, &store, &CheckOptions::default()).await;
    assert!(violations[0].to_string().ends_with("the log's end: the test timed out after 60s"));
    assert!(violations[1].rule().ends_with("after the log was trimmed"));

    let store = odd(Quirk::HangsInATrim);
    assert_eq!(check_store(&store, &store).await.as_ref(), Err(&violations[0]));
}
