//! A store in memory that a test can watch, slow down, stop and damage.

use std::ops::Range;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use kafka_broker::{Block, Log, LogName, MemoryLog, MemoryStore, Store, StoreError};

#[derive(Clone, Default)]
pub(crate) struct Probe {
    pub(crate) store: MemoryStore,
    dials: Arc<Mutex<Dials>>,
}

/// Changes the blocks that a log with this name returns.
type Damage = Box<dyn Fn(&str, &mut Vec<Block>) + Send>;

#[derive(Default)]
pub(crate) struct Dials {
    /// The logs that were opened and not deleted.
    pub(crate) names: std::collections::BTreeSet<LogName>,
    pub(crate) read_bytes: usize,
    pub(crate) appends: usize,
    pub(crate) delay: Duration,
    /// How long each of the next reads waits before it starts.
    pub(crate) read_delays: std::collections::VecDeque<Duration>,
    /// What the appends to the logs whose names end so do instead.
    pub(crate) broken: Option<(&'static str, Broken)>,
    pub(crate) damage: Option<Damage>,
    pub(crate) can_replace: bool,
}

#[derive(Clone, Copy)]
pub(crate) enum Broken {
    Fails,
    Hangs,
    Panics,
}

pub(crate) struct ProbeLog {
    probe: Probe,
    name: LogName,
    log: MemoryLog,
}

impl Probe {
    pub(crate) fn dials(&self) -> MutexGuard<'_, Dials> {
        self.dials.lock().unwrap()
    }
}

impl Store for Probe {
    type Log = ProbeLog;

    async fn open(&self, name: &LogName, epoch: u64) -> Result<ProbeLog, StoreError> {
        self.dials().names.insert(name.clone());
        Ok(ProbeLog {
            probe: self.clone(),
            name: name.clone(),
            log: self.store.open(name, epoch).await?,
        })
    }

    async fn delete(&self, name: &LogName) -> Result<(), StoreError> {
        self.dials().names.remove(name);
        self.store.delete(name).await
    }
}

impl Log for ProbeLog {
    async fn offsets(&self) -> Result<Range<i64>, StoreError> {
        self.log.offsets().await
    }

    async fn append(&self, blocks: &[Block]) -> Result<(), StoreError> {
        let (delay, broken) = {
            let mut dials = self.probe.dials();
            dials.appends += 1;
            (dials.delay, dials.broken.filter(|(end, _)| self.name.as_str().ends_with(end)))
        };
        if !delay.is_zero() {
            tokio::time::sleep(delay).await;
        }
        match broken {
            Some((_, Broken::Fails)) => Err(StoreError::failed("the disk is full")),
            Some((_, Broken::Hangs)) => std::future::pending().await,
            Some((_, Broken::Panics)) => panic!("a mistake in the store"),
            None => self.log.append(blocks).await,
        }
    }

    async fn read(&self, offset: i64, max_bytes: usize) -> Result<Vec<Block>, StoreError> {
        let delay = self.probe.dials().read_delays.pop_front();
        if let Some(delay) = delay {
            tokio::time::sleep(delay).await;
        }
        let mut blocks = self.log.read(offset, max_bytes).await?;
        let mut dials = self.probe.dials();
        dials.read_bytes += blocks.iter().map(|block| block.bytes.len()).sum::<usize>();
        dials.damage.iter().for_each(|damage| damage(self.name.as_str(), &mut blocks));
        Ok(blocks)
    }

    async fn trim(&self, offset: i64) -> Result<(), StoreError> {
        self.log.trim(offset).await
    }

    async fn replace(&self, blocks: &[Block]) -> Result<(), StoreError> {
        if !self.probe.dials().can_replace {
            return Err(StoreError::Unsupported);
        }
        self.log.replace(blocks).await
    }
}
