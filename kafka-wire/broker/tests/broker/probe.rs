//! An in-memory store that tests can observe, slow down, pause and corrupt.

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

/// Whether a call of this method fails on the log with this name.
type Fails = Box<dyn FnMut(&str, &str) -> bool + Send>;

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
    /// Whether the store finds damage itself: a read fails if `damage` would change any of its blocks.
    pub(crate) has_checksums: bool,
    /// Whether such a failure reports the end of the first corrupt block.
    pub(crate) reports_corrupt_end: bool,
    pub(crate) can_replace: bool,
    pub(crate) fails: Option<Fails>,
    /// Each append that has landed.
    pub(crate) appended: Vec<(LogName, Vec<Block>)>,
    pub(crate) is_closed: bool,
    pub(crate) identity: &'static str,
    /// Whether calls fail as restored until the identity is read.
    pub(crate) is_restored: bool,
}

#[derive(Clone, Copy)]
pub(crate) enum Broken {
    Fails,
    /// Stores the blocks, and then reports a failure.
    InDoubt,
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

    /// The same storage, for another process.
    pub(crate) fn for_other_process(&self) -> Self {
        Self { store: self.store.clone(), dials: Arc::default() }
    }

    pub(crate) fn fail(&self, fails: impl FnMut(&str, &str) -> bool + Send + 'static) {
        self.dials().fails = Some(Box::new(fails));
    }

    /// Restores the storage as it was after so many appends.
    pub(crate) async fn roll_back(&self, appends: usize) {
        self.dials().appended.truncate(appends);
        let (names, appended) = {
            let dials = self.dials();
            (dials.names.clone(), dials.appended.clone())
        };
        for name in &names {
            self.store.delete(name).await.unwrap();
        }
        for (name, blocks) in &appended {
            self.store.open(name, 0).await.unwrap().append(blocks).await.unwrap();
        }
    }

    fn reach(&self, method: &str, name: &LogName) -> Result<(), StoreError> {
        if self.dials().is_restored {
            return Err(StoreError::Restored);
        }
        let fails = self.dials().fails.as_mut().is_some_and(|fails| fails(method, name.as_str()));
        if fails { Err(StoreError::failed("unreachable")) } else { Ok(()) }
    }
}

impl Store for Probe {
    type Log = ProbeLog;

    async fn open(&self, name: &LogName, epoch: u64) -> Result<ProbeLog, StoreError> {
        self.reach("open", name)?;
        self.dials().names.insert(name.clone());
        Ok(ProbeLog {
            probe: self.clone(),
            name: name.clone(),
            log: self.store.open(name, epoch).await?,
        })
    }

    async fn delete(&self, name: &LogName) -> Result<(), StoreError> {
        self.reach("delete", name)?;
        self.dials().names.remove(name);
        self.store.delete(name).await
    }

    async fn identity(&self) -> Result<String, StoreError> {
        let mut dials = self.dials();
        dials.is_restored = false;
        Ok(dials.identity.into())
    }

    async fn close(&self) {
        self.dials().is_closed = true;
    }
}

impl Log for ProbeLog {
    async fn offsets(&self) -> Result<Range<i64>, StoreError> {
        self.probe.reach("offsets", &self.name)?;
        self.log.offsets().await
    }

    async fn append(&self, blocks: &[Block]) -> Result<(), StoreError> {
        self.probe.reach("append", &self.name)?;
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
            Some((_, Broken::InDoubt)) => {
                self.log.append(blocks).await?;
                Err(StoreError::failed("the connection was cut"))
            }
            Some((_, Broken::Hangs)) => std::future::pending().await,
            Some((_, Broken::Panics)) => panic!("a mistake in the store"),
            None => {
                self.log.append(blocks).await?;
                self.probe.dials().appended.push((self.name.clone(), blocks.to_vec()));
                Ok(())
            }
        }
    }

    async fn read(&self, offset: i64, max_bytes: usize) -> Result<Vec<Block>, StoreError> {
        self.probe.reach("read", &self.name)?;
        let delay = self.probe.dials().read_delays.pop_front();
        if let Some(delay) = delay {
            tokio::time::sleep(delay).await;
        }
        let mut blocks = self.log.read(offset, max_bytes).await?;
        let mut dials = self.probe.dials();
        dials.read_bytes += blocks.iter().map(|block| block.bytes.len()).sum::<usize>();
        let stored = dials.has_checksums.then(|| blocks.clone());
        dials.damage.iter().for_each(|damage| damage(self.name.as_str(), &mut blocks));
        if let Some(corrupt) = stored.iter().flatten().find(|block| !blocks.contains(block)) {
            let cause = "checksum mismatch".into();
            return Err(match dials.reports_corrupt_end {
                true => StoreError::DamagedUntil { end: corrupt.offsets.end, cause },
                false => StoreError::Damaged(cause),
            });
        }
        Ok(blocks)
    }

    async fn trim(&self, offset: i64) -> Result<(), StoreError> {
        self.probe.reach("trim", &self.name)?;
        self.log.trim(offset).await
    }

    async fn replace(&self, blocks: &[Block]) -> Result<(), StoreError> {
        if !self.probe.dials().can_replace {
            return Err(StoreError::Unsupported);
        }
        self.probe.reach("replace", &self.name)?;
        self.log.replace(blocks).await
    }
}
