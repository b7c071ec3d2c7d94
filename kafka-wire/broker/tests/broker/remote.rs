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
    /// Where each append of each log has ended.
    appends: Arc<Mutex<BTreeSet<(LogName, i64)>>>,
}

/// How long a call of this method takes on the log with this name.
type Delay = Box<dyn Fn(&str, &str) -> Duration + Send>;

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
    log: MemoryLog,
}

/// The round trips since `began`.
pub(crate) fn trips(began: Instant) -> u128 {
    began.elapsed().as_millis().div_ceil(TRIP.as_millis())
}

impl Remote {
    pub(crate) fn counts(&self) -> MutexGuard<'_, Counts> {
        self.counts.lock().unwrap()
    }

    /// Returns the counts, and starts them again.
    pub(crate) fn take_counts(&self) -> Counts {
        let mut counts = self.counts();
        let next = Counts { reading: counts.reading, ..Counts::default() };
        std::mem::replace(&mut counts, next)
    }

    pub(crate) fn set_delay(&self, delay: impl Fn(&str, &str) -> Duration + Send + 'static) {
        *self.delay.lock().unwrap() = Some(Box::new(delay));
    }

    async fn simulate_call(&self, method: &'static str, log: &LogName) {
        *self.counts().calls.entry(method).or_default() += 1;
        let delay = self.delay.lock().unwrap().as_ref().map_or(TRIP, |it| it(method, log.as_str()));
        sleep(delay).await;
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
        self.simulate_call("open", name).await;
        let log = self.store.open(name, epoch).await?;
        Ok(RemoteLog { remote: self.clone(), name: name.clone(), log })
    }

    async fn delete(&self, name: &LogName) -> Result<(), StoreError> {
        self.simulate_call("delete", name).await;
        self.store.delete(name).await
    }
}

impl Log for RemoteLog {
    async fn offsets(&self) -> Result<Range<i64>, StoreError> {
        self.remote.simulate_call("offsets", &self.name).await;
        self.log.offsets().await
    }

    async fn append(&self, blocks: &[Block]) -> Result<(), StoreError> {
        self.remote.simulate_call("append", &self.name).await;
        let end = blocks.last().unwrap().offsets.end;
        self.remote.appends.lock().unwrap().insert((self.name.clone(), end));
        self.log.append(blocks).await
    }

    /// Returns whole appends, as a store of objects does. The blocks are those of the call's start.
    async fn read(&self, offset: i64, max_bytes: usize) -> Result<Vec<Block>, StoreError> {
        let mut blocks = self.log.read(offset, max_bytes).await?;
        while let Some(end) = blocks.last().map(|last| last.offsets.end)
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
        self.remote.simulate_call("read", &self.name).await;
        self.remote.counts().reading -= 1;
        Ok(blocks)
    }

    async fn trim(&self, offset: i64) -> Result<(), StoreError> {
        self.remote.simulate_call("trim", &self.name).await;
        let before = self.remote.store.size();
        self.log.trim(offset).await?;
        let mut counts = self.remote.counts();
        counts.largest_trim = counts.largest_trim.max(before - self.remote.store.size());
        Ok(())
    }

    async fn replace(&self, blocks: &[Block]) -> Result<(), StoreError> {
        self.remote.simulate_call("replace", &self.name).await;
        self.log.replace(blocks).await
    }
}
