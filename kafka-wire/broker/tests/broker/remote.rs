//! An in-memory store with 30 ms latency that counts its calls.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use kafka_broker::{Block, Log, LogName, MemoryLog, MemoryStore, Store, StoreError};
use tokio::time::{Instant, sleep};

pub(crate) const TRIP: Duration = Duration::from_millis(30);

#[derive(Clone, Default)]
pub(crate) struct Remote {
    pub(crate) store: MemoryStore,
    counts: Arc<Mutex<Counts>>,
    delay: Arc<Mutex<Option<Delay>>>,
    /// How long each response takes after its call has taken effect.
    response_delay: Arc<Mutex<Duration>>,
    /// Changes the blocks of each read. Without it, a read returns whole appends, as an object store does.
    edit_read: Option<fn(&mut Vec<Block>)>,
    logs: Arc<Mutex<BTreeMap<LogName, Arc<MemoryLog>>>>,
    /// Where each append of each log has ended.
    appends: Arc<Mutex<BTreeSet<(LogName, i64)>>>,
}

/// How long a call of this method takes on the log with this name.
type Delay = Box<dyn FnMut(&str, &str) -> Duration + Send>;

#[derive(Debug, Default)]
pub(crate) struct Counts {
    pub(crate) calls: BTreeMap<&'static str, usize>,
    pub(crate) read_blocks: usize,
    pub(crate) read_bytes: usize,
    reading: usize,
    pub(crate) most_reading: usize,
    /// The most bytes that one trim has freed.
    pub(crate) largest_trim: usize,
}

pub(crate) struct RemoteLog {
    remote: Remote,
    name: LogName,
    log: Arc<MemoryLog>,
}

/// The round trips since `began`.
pub(crate) fn trips(began: Instant) -> u128 {
    began.elapsed().as_millis().div_ceil(TRIP.as_millis())
}

impl Remote {
    /// Such a store keeps no history.
    pub(crate) fn with_reads(edit: fn(&mut Vec<Block>)) -> Self {
        Self { edit_read: Some(edit), ..Self::default() }
    }

    /// The same storage, for another process.
    pub(crate) fn for_other_process(&self) -> Self {
        Self { store: self.store.clone(), edit_read: self.edit_read, ..Self::default() }
    }

    /// The bytes of each log.
    pub(crate) async fn sizes(&self) -> Vec<(LogName, usize)> {
        let logs = self.logs.lock().unwrap().clone();
        let mut sizes = Vec::new();
        for (name, log) in logs {
            let blocks = log.read(0, usize::MAX).await.unwrap();
            sizes.push((name, blocks.iter().map(|block| block.bytes.len()).sum()));
        }
        sizes
    }

    pub(crate) fn counts(&self) -> MutexGuard<'_, Counts> {
        self.counts.lock().unwrap()
    }

    /// Returns the counts, and starts them again.
    pub(crate) fn take_counts(&self) -> Counts {
        let mut counts = self.counts();
        let next = Counts { reading: counts.reading, ..Counts::default() };
        std::mem::replace(&mut counts, next)
    }

    pub(crate) fn set_delay(&self, delay: impl FnMut(&str, &str) -> Duration + Send + 'static) {
        *self.delay.lock().unwrap() = Some(Box::new(delay));
    }

    pub(crate) fn set_response_delay(&self, delay: Duration) {
        *self.response_delay.lock().unwrap() = delay;
    }

    async fn call<T>(
        &self,
        method: &'static str,
        log: &LogName,
        call: impl Future<Output = T>,
    ) -> T {
        *self.counts().calls.entry(method).or_default() += 1;
        let delay = self.delay.lock().unwrap().as_mut().map_or(TRIP, |it| it(method, log.as_str()));
        let response_delay = *self.response_delay.lock().unwrap();
        sleep(delay).await;
        let result = call.await;
        if !response_delay.is_zero() {
            sleep(response_delay).await;
        }
        result
    }
}

impl Counts {
    pub(crate) fn all(&self) -> usize {
        self.calls.values().sum()
    }

    pub(crate) fn of(&self, method: &str) -> usize {
        self.calls.get(method).copied().unwrap_or(0)
    }
}

impl Store for Remote {
    type Log = RemoteLog;

    async fn open(&self, name: &LogName, epoch: u64) -> Result<RemoteLog, StoreError> {
        let log = Arc::new(self.call("open", name, self.store.open(name, epoch)).await?);
        self.logs.lock().unwrap().insert(name.clone(), Arc::clone(&log));
        Ok(RemoteLog { remote: self.clone(), name: name.clone(), log })
    }

    async fn delete(&self, name: &LogName) -> Result<(), StoreError> {
        self.logs.lock().unwrap().remove(name);
        self.call("delete", name, self.store.delete(name)).await
    }
}

impl Log for RemoteLog {
    async fn offsets(&self) -> Result<Range<i64>, StoreError> {
        self.remote.call("offsets", &self.name, self.log.offsets()).await
    }

    async fn append(&self, blocks: &[Block]) -> Result<(), StoreError> {
        let append = async {
            if self.remote.edit_read.is_none() {
                let end = blocks.last().unwrap().offsets.end;
                self.remote.appends.lock().unwrap().insert((self.name.clone(), end));
            }
            self.log.append(blocks).await
        };
        self.remote.call("append", &self.name, append).await
    }

    /// Returns the blocks that were stored when the call started.
    async fn read(&self, offset: i64, max_bytes: usize) -> Result<Vec<Block>, StoreError> {
        let mut blocks = self.log.read(offset, max_bytes).await?;
        self.remote.edit_read.inspect(|edit| edit(&mut blocks));
        while self.remote.edit_read.is_none()
            && let Some(end) = blocks.last().map(|last| last.offsets.end)
            && !self.remote.appends.lock().unwrap().contains(&(self.name.clone(), end))
            && let Some(next) = self.log.read(end, 1).await?.pop()
        {
            blocks.push(next);
        }

        {
            let mut counts = self.remote.counts();
            counts.read_blocks += blocks.len();
            counts.read_bytes += blocks.iter().map(|block| block.bytes.len()).sum::<usize>();
            counts.reading += 1;
            counts.most_reading = counts.most_reading.max(counts.reading);
        }
        self.remote.call("read", &self.name, async {}).await;
        self.remote.counts().reading -= 1;
        Ok(blocks)
    }

    async fn trim(&self, offset: i64) -> Result<(), StoreError> {
        self.remote.call("trim", &self.name, async {}).await;
        let before = self.remote.store.size();
        self.log.trim(offset).await?;
        let mut counts = self.remote.counts();
        counts.largest_trim = counts.largest_trim.max(before - self.remote.store.size());
        Ok(())
    }

    async fn replace(&self, blocks: &[Block]) -> Result<(), StoreError> {
        self.remote.call("replace", &self.name, self.log.replace(blocks)).await
    }
}
