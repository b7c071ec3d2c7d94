//! A store that simulates latency, counts calls, and keeps no history.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use bytes::BytesMut;
use kafka_broker::{Block, Log, LogName, MemoryLog, MemoryStore, Store, StoreError};
use tokio::time::sleep;

const CALL: Duration = Duration::from_millis(10);
/// More than the broker needs for the whole workload.
pub(super) const BUFFER: usize = 4 << 20;

#[derive(Clone, Default)]
pub(super) struct Metered {
    pub(super) memory: MemoryStore,
    calls: Arc<AtomicUsize>,
    upkeep: Arc<AtomicUsize>,
    logs: Arc<Mutex<BTreeMap<LogName, Arc<MemoryLog>>>>,
}

pub(super) struct MeteredLog {
    store: Metered,
    name: LogName,
    log: Arc<MemoryLog>,
}

impl Metered {
    /// The calls so far, without those of `offsets`, with which the lease is renewed at its own pace.
    pub(super) fn calls(&self) -> usize {
        self.calls.load(Relaxed)
    }

    /// The same without what may happen beside any operation: changes of the metadata, the deletion
    /// of logs, and the snapshots and the compaction of the journals.
    pub(super) fn calls_without_upkeep(&self) -> usize {
        self.calls() - self.upkeep.load(Relaxed)
    }

    pub(super) fn count(&self) -> usize {
        self.logs.lock().unwrap().len()
    }

    /// The bytes of each log.
    pub(super) async fn sizes(&self) -> Vec<(LogName, usize)> {
        let logs = self.logs.lock().unwrap().clone();
        let mut sizes = Vec::new();
        for (name, log) in logs {
            let blocks = log.read(0, usize::MAX).await.unwrap();
            sizes.push((name, blocks.iter().map(|block| block.bytes.len()).sum()));
        }
        sizes
    }

    async fn simulate_call(&self, method: &str, name: &LogName) {
        let owner = name.as_str().trim_end_matches("-index").trim_end_matches("-snapshot");
        let snapshots = LogName::new(&format!("{owner}-snapshot")).unwrap();
        let is_journal = self.logs.lock().unwrap().contains_key(&snapshots);
        let is_write = method == "append" && owner == name.as_str() && owner != "metadata";
        self.upkeep.fetch_add((is_journal && !is_write || method == "delete").into(), Relaxed);
        self.calls.fetch_add(1, Relaxed);
        sleep(CALL).await;
    }
}

impl Store for Metered {
    type Log = MeteredLog;

    async fn open(&self, name: &LogName, epoch: u64) -> Result<MeteredLog, StoreError> {
        self.simulate_call("open", name).await;
        let log = Arc::new(self.memory.open(name, epoch).await?);
        self.logs.lock().unwrap().insert(name.clone(), Arc::clone(&log));
        Ok(MeteredLog { store: self.clone(), name: name.clone(), log })
    }

    async fn delete(&self, name: &LogName) -> Result<(), StoreError> {
        self.simulate_call("delete", name).await;
        self.logs.lock().unwrap().remove(name);
        self.memory.delete(name).await
    }
}

impl Log for MeteredLog {
    async fn offsets(&self) -> Result<Range<i64>, StoreError> {
        self.log.offsets().await
    }

    async fn append(&self, blocks: &[Block]) -> Result<(), StoreError> {
        self.store.simulate_call("append", &self.name).await;
        self.log.append(blocks).await
    }

    /// The blocks are slices of a large buffer, as those from a table of an object store are.
    async fn read(&self, offset: i64, max_bytes: usize) -> Result<Vec<Block>, StoreError> {
        self.store.simulate_call("read", &self.name).await;
        let mut blocks = self.log.read(offset, max_bytes).await?;

        let mut buffer = BytesMut::with_capacity(BUFFER);
        for block in &mut blocks {
            buffer.extend_from_slice(&block.bytes);
            block.bytes = buffer.split().freeze();
        }
        Ok(blocks)
    }

    async fn trim(&self, offset: i64) -> Result<(), StoreError> {
        self.store.simulate_call("trim", &self.name).await;
        self.log.trim(offset).await
    }

    async fn replace(&self, blocks: &[Block]) -> Result<(), StoreError> {
        self.store.simulate_call("replace", &self.name).await;
        self.log.replace(blocks).await
    }
}
