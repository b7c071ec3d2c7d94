//! A store that keeps its contract, and does the worst that the contract allows.

use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

use kafka_broker::{Block, Log, LogName, MemoryLog, Store, StoreError};

use super::world::World;

/// One process's view of the storage.
#[derive(Clone)]
pub(super) struct Faulty {
    pub(super) world: Arc<World>,
    pub(super) has_crashed: Arc<AtomicBool>,
}

pub(super) struct FaultyLog {
    store: Faulty,
    log: Arc<MemoryLog>,
}

#[derive(PartialEq)]
enum Fault {
    None,
    /// The call does not arrive.
    Refused,
    /// The call takes effect, and its answer is lost.
    Unanswered,
    /// The call fails, and takes effect later.
    Late,
    /// The call takes longer than any timeout.
    Stuck,
}

impl Faulty {
    /// Sends a call on its way. It arrives even if its caller drops it or crashes.
    async fn call<T: Send + 'static>(
        &self,
        call: impl Future<Output = Result<T, StoreError>> + Send + 'static,
    ) -> Result<T, StoreError> {
        if self.has_crashed.load(Relaxed) {
            return std::future::pending().await;
        }
        let fault = self.choose_fault();
        let world = Arc::clone(&self.world);
        // Some calls are ready at once, and some are slow.
        if fault == Fault::None && world.once_in(5) {
            return call.await;
        }
        let longest = match fault {
            Fault::Refused => return Err(StoreError::failed("refused")),
            Fault::Stuck => 20_000,
            _ if world.has_trouble() && world.once_in(30) => 900,
            _ => world.latency,
        };

        let arrived = tokio::spawn(async move {
            world.pause(0..longest).await;
            let result = call.await;
            world.pause(0..world.latency).await;
            result
        });
        if fault == Fault::Late {
            return Err(StoreError::failed("timed out"));
        }
        let result = arrived.await.unwrap();
        if fault == Fault::Unanswered { Err(StoreError::failed("no answer")) } else { result }
    }

    fn choose_fault(&self) -> Fault {
        if !self.world.has_trouble() || self.world.pick(0..1000) >= self.world.failures {
            return Fault::None;
        }
        self.world.history().faults += 1;
        match self.world.pick(0..13) {
            0..4 => Fault::Refused,
            4..8 => Fault::Unanswered,
            8..12 => Fault::Late,
            _ => Fault::Stuck,
        }
    }
}

impl Store for Faulty {
    type Log = FaultyLog;

    async fn open(&self, name: &LogName, epoch: u64) -> Result<FaultyLog, StoreError> {
        let (disk, name) = (self.world.disk.clone(), name.clone());
        let log = self.call(async move { disk.open(&name, epoch).await }).await?;
        Ok(FaultyLog { store: self.clone(), log: Arc::new(log) })
    }

    async fn delete(&self, name: &LogName) -> Result<(), StoreError> {
        let (disk, name) = (self.world.disk.clone(), name.clone());
        self.call(async move { disk.delete(&name).await }).await
    }
}

impl Log for FaultyLog {
    async fn offsets(&self) -> Result<Range<i64>, StoreError> {
        let log = Arc::clone(&self.log);
        self.store.call(async move { log.offsets().await }).await
    }

    async fn append(&self, blocks: &[Block]) -> Result<(), StoreError> {
        let (log, blocks) = (Arc::clone(&self.log), blocks.to_vec());
        let append = async move {
            let end = log.offsets().await?.end;
            assert_eq!(blocks[0].offsets.start, end, "an append does not start at the log's end");
            log.append(&blocks).await
        };
        self.store.call(append).await
    }

    async fn read(&self, offset: i64, max_bytes: usize) -> Result<Vec<Block>, StoreError> {
        let log = Arc::clone(&self.log);
        let max_bytes = self.store.world.one_of(&[1, max_bytes, max_bytes, max_bytes]);
        self.store.call(async move { log.read(offset, max_bytes).await }).await
    }

    async fn trim(&self, offset: i64) -> Result<(), StoreError> {
        let log = Arc::clone(&self.log);
        self.store.call(async move { log.trim(offset).await }).await
    }

    async fn replace(&self, blocks: &[Block]) -> Result<(), StoreError> {
        let (log, blocks) = (Arc::clone(&self.log), blocks.to_vec());
        self.store.call(async move { log.replace(&blocks).await }).await
    }
}
