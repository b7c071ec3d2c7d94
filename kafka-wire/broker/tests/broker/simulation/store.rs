//! One process's store handle. Calls can be delayed, fail, take effect late, or hit a long outage.

use std::ops::Range;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use kafka_broker::{Block, Log, LogName, Store, StoreError};
use tokio::sync::Semaphore;
use tokio::time::sleep;

use super::disk::{Disk, Handle};
use super::world::{Stage, World};

#[derive(Clone)]
pub(super) struct Faulty {
    world: Arc<World>,
    outage: Arc<Mutex<Option<Outage>>>,
    lag: Arc<Mutex<Option<Lag>>>,
    /// How often the storage has dropped all connections. A handle does not outlive its connection.
    resets: Arc<AtomicU64>,
    /// One permit for each read that `max_store_reads` allows.
    reads: Arc<Semaphore>,
}

pub(super) struct FaultyLog {
    store: Faulty,
    handle: Handle,
    resets: u64,
    /// The offsets at the `open`, from which the first call of `offsets` is answered.
    remembered: Mutex<Option<Range<i64>>>,
}

/// A fault that lasts.
#[derive(Debug, Clone, Copy)]
pub(super) struct Outage {
    /// It hits the methods whose names start so, on the logs whose names end so.
    pub(super) method: &'static str,
    pub(super) log: &'static str,
    pub(super) hangs: bool,
}

/// A delay of the calls on the metadata's log, on which the leases rest.
#[derive(Debug, Clone, Copy)]
pub(super) enum Lag {
    /// Each check arrives as usual, and its answer takes so long.
    Answers(Duration),
    /// The next `open` takes so long to arrive.
    Fence(Duration),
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
    pub(super) fn new(world: &Arc<World>) -> Self {
        Self {
            world: Arc::clone(world),
            outage: Arc::default(),
            lag: Arc::default(),
            resets: Arc::default(),
            reads: Arc::new(Semaphore::new(world.limits.max_store_reads)),
        }
    }

    pub(super) fn set_outage(&self, outage: Option<Outage>) {
        *self.outage.lock().unwrap() = outage;
    }

    pub(super) fn set_lag(&self, lag: Option<Lag>) {
        *self.lag.lock().unwrap() = lag;
    }

    /// How much longer a call takes on its way there, and on its way back.
    fn lag_of(&self, method: &str, log: &LogName) -> [Duration; 2] {
        let mut lag = self.lag.lock().unwrap();
        match (*lag, method, log.as_str()) {
            (Some(Lag::Answers(time)), "offsets", "metadata") => [Duration::ZERO, time],
            (Some(Lag::Fence(time)), "open", "metadata") => {
                *lag = None;
                [time, Duration::ZERO]
            }
            _ => [Duration::ZERO; 2],
        }
    }

    pub(super) fn reset_connections(&self) {
        self.resets.fetch_add(1, Relaxed);
    }

    /// Sends a call on its way. It arrives even if its caller drops it or crashes.
    async fn call<T: Send + 'static>(
        &self,
        method: &str,
        log: &LogName,
        call: impl FnOnce(&mut Disk) -> Result<T, StoreError> + Send + 'static,
    ) -> Result<T, StoreError> {
        self.world.calls.fetch_add((method != "offsets").into(), Relaxed);
        let outage = *self.outage.lock().unwrap();
        match outage.filter(|it| method.starts_with(it.method) && log.as_str().ends_with(it.log)) {
            Some(Outage { hangs: true, .. }) => return std::future::pending().await,
            Some(_) => return Err(StoreError::failed("unreachable")),
            None => {}
        }

        let (fault, world) = (self.choose_fault(), Arc::clone(&self.world));
        let [request_delay, response_delay] = self.lag_of(method, log);
        // Some calls are ready at once, and some are slow.
        if fault == Fault::None && (request_delay + response_delay).is_zero() && world.once_in(5) {
            return arrive(&world, call);
        }
        let longest = match fault {
            Fault::Refused => return Err(StoreError::failed("refused")),
            Fault::Stuck => 20_000,
            _ if world.has_trouble() && world.once_in(30) => 900,
            _ => world.latency,
        };

        let arrived = tokio::spawn(async move {
            sleep(request_delay + world.time(0..longest)).await;
            let result = arrive(&world, call);
            sleep(response_delay + world.time(0..world.latency)).await;
            world.check_leases();
            result
        });
        if fault == Fault::Late {
            return Err(StoreError::failed("timed out"));
        }
        let result = arrived.await?;
        if fault == Fault::Unanswered { Err(StoreError::failed("no answer")) } else { result }
    }

    fn choose_fault(&self) -> Fault {
        if self.world.stage() == Stage::Calm || self.world.pick(0..1000) >= self.world.failures {
            return Fault::None;
        }
        self.world.history().faults += 1;
        match self.world.pick(0..13) {
            0..4 => Fault::Refused,
            4..8 => Fault::Unanswered,
            12 if self.world.has_trouble() && self.world.is_paused => Fault::Stuck,
            _ => Fault::Late,
        }
    }
}

/// The broker would take a failed assertion of the disk for a failed call, so the world counts it.
fn arrive<T>(
    world: &World,
    call: impl FnOnce(&mut Disk) -> Result<T, StoreError>,
) -> Result<T, StoreError> {
    let mut disk = world.disk();
    catch_unwind(AssertUnwindSafe(|| call(&mut disk))).unwrap_or_else(|_| {
        world.broken_contracts.fetch_add(1, Relaxed);
        Err(StoreError::failed("the broker has broken the contract"))
    })
}

impl Store for Faulty {
    type Log = FaultyLog;

    async fn open(&self, name: &LogName, epoch: u64) -> Result<FaultyLog, StoreError> {
        let (owned_name, resets) = (name.clone(), self.resets.load(Relaxed));
        let open = move |disk: &mut Disk| {
            let handle = disk.open(&owned_name, epoch)?;
            Ok((disk.offsets(&handle)?, handle))
        };
        let (offsets, handle) = self.call("open", name, open).await?;
        Ok(FaultyLog { store: self.clone(), handle, resets, remembered: Mutex::new(Some(offsets)) })
    }

    async fn delete(&self, name: &LogName) -> Result<(), StoreError> {
        let (owned_name, is_whole) =
            (name.clone(), !self.world.has_trouble() || !self.world.once_in(10));
        self.call("delete", name, move |disk| disk.delete(&owned_name, is_whole)).await
    }
}

impl FaultyLog {
    async fn call<T: Send + 'static>(
        &self,
        method: &str,
        call: impl FnOnce(&mut Disk, &Handle) -> Result<T, StoreError> + Send + 'static,
    ) -> Result<T, StoreError> {
        if self.resets != self.store.resets.load(Relaxed) {
            return Err(StoreError::failed("connection reset"));
        }
        let handle = self.handle.clone();
        self.store.call(method, &self.handle.name, move |disk| call(disk, &handle)).await
    }
}

impl Log for FaultyLog {
    async fn offsets(&self) -> Result<Range<i64>, StoreError> {
        let remembered = self.remembered.lock().unwrap().take();
        match remembered {
            Some(offsets) => Ok(offsets),
            None => self.call("offsets", Disk::offsets).await,
        }
    }

    async fn append(&self, blocks: &[Block]) -> Result<(), StoreError> {
        let blocks = blocks.to_vec();
        self.call("append", move |disk, handle| disk.append(handle, &blocks)).await
    }

    async fn read(&self, offset: i64, max_bytes: usize) -> Result<Vec<Block>, StoreError> {
        let is_limited = !self.handle.name.as_str().starts_with("metadata");
        let permit = is_limited.then(|| self.store.reads.try_acquire());
        self.store.world.excess_reads.fetch_add(matches!(permit, Some(Err(_))).into(), Relaxed);

        let max_bytes = self.store.world.one_of(&[1, max_bytes, max_bytes, max_bytes * 3]);
        self.call("read", move |disk, handle| disk.read(handle, offset, max_bytes)).await
    }

    async fn trim(&self, offset: i64) -> Result<(), StoreError> {
        let kept = self.store.world.one_of(&[0, 0, 2]);
        let trim = move |disk: &mut Disk, handle: &Handle| {
            disk.trim(handle, offset, kept);
            Ok(())
        };
        self.call("trim", trim).await
    }

    async fn replace(&self, blocks: &[Block]) -> Result<(), StoreError> {
        let blocks = blocks.to_vec();
        self.call("replace", move |disk, handle| disk.replace(handle, &blocks)).await
    }
}
