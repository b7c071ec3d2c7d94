//! Tests failovers in which one store call's request or response is delayed.

use std::ops::Range;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use kafka_broker::{Block, Broker, Log, LogName, MemoryLog, MemoryStore, Store, StoreError};
use tokio::time::sleep;

use crate::support::*;

const NO_DELAY: Duration = Duration::ZERO;

/// How long a call on the log with this name takes to arrive, and how long its answer takes.
type Delays = Box<dyn FnMut(&str) -> (Duration, Duration) + Send>;

/// One process's way to a storage.
#[derive(Clone)]
struct Slow {
    store: MemoryStore,
    delays: Arc<Mutex<Delays>>,
}

struct SlowLog {
    way: Slow,
    name: LogName,
    log: MemoryLog,
}

impl Slow {
    fn to(store: &MemoryStore) -> Self {
        Self {
            store: store.clone(),
            delays: Arc::new(Mutex::new(Box::new(|_| (NO_DELAY, NO_DELAY)))),
        }
    }

    fn set(&self, delays: impl FnMut(&str) -> (Duration, Duration) + Send + 'static) {
        *self.delays.lock().unwrap() = Box::new(delays);
    }

    async fn call<T>(&self, log: &LogName, call: impl Future<Output = T>) -> T {
        let (request_delay, response_delay) = (self.delays.lock().unwrap())(log.as_str());
        sleep(request_delay + Duration::from_millis(1)).await;
        let result = call.await;
        sleep(response_delay).await;
        result
    }
}

impl Store for Slow {
    type Log = SlowLog;

    async fn open(&self, name: &LogName, epoch: u64) -> Result<SlowLog, StoreError> {
        let log = self.call(name, self.store.open(name, epoch)).await?;
        Ok(SlowLog { way: self.clone(), name: name.clone(), log })
    }

    async fn delete(&self, name: &LogName) -> Result<(), StoreError> {
        self.store.delete(name).await
    }
}

impl Log for SlowLog {
    async fn offsets(&self) -> Result<Range<i64>, StoreError> {
        self.way.call(&self.name, self.log.offsets()).await
    }

    async fn append(&self, blocks: &[Block]) -> Result<(), StoreError> {
        self.way.call(&self.name, self.log.append(blocks)).await
    }

    /// One block at a time.
    async fn read(&self, offset: i64, _: usize) -> Result<Vec<Block>, StoreError> {
        self.way.call(&self.name, self.log.read(offset, 1)).await
    }

    async fn trim(&self, offset: i64) -> Result<(), StoreError> {
        self.log.trim(offset).await
    }

    async fn replace(&self, blocks: &[Block]) -> Result<(), StoreError> {
        self.way.call(&self.name, self.log.replace(blocks)).await
    }
}

/// A broker with a topic, and its way to a new storage.
async fn owner(clock: Clock) -> (Broker, Slow) {
    let way = Slow::to(&MemoryStore::new());
    (with_orders(way.clone(), clock.config(1, 1 << 20)).await, way)
}

async fn successor(way: Slow, clock: Clock) -> Broker {
    Broker::open(way, clock.config(2, 1 << 20)).await.unwrap()
}

#[tokio::test(start_paused = true)]
async fn late_lease_check_response_does_not_extend_the_lease() {
    let clock = Clock::new();
    let (old, way) = owner(clock).await;
    way.set(|_| (NO_DELAY, 4 * SECOND));
    sleep(2 * SECOND).await;
    way.set(|_| (HOUR, NO_DELAY));

    let new = successor(Slow::to(&way.store), clock).await;
    assert!(new.has_lease() && !old.has_lease());
}

#[tokio::test(start_paused = true)]
async fn broker_has_no_lease_while_shutdown_waits_for_the_store() {
    let clock = Clock::new();
    let (old, way) = owner(clock).await;
    old.append("orders", 0, &[value("a")]).await.unwrap();
    way.set(|log| (if log.ends_with("-0-index") { HOUR } else { NO_DELAY }, NO_DELAY));
    tokio::spawn(shut_down(old.clone()));
    sleep(SECOND / 10).await;

    let new = successor(Slow::to(&way.store), clock).await;
    assert!(new.has_lease() && !old.has_lease());
}

#[tokio::test(start_paused = true)]
async fn wait_for_the_old_lease_starts_when_fencing_completes() {
    let clock = Clock::new();
    let (old, way) = owner(clock).await;
    let second = Slow::to(&way.store);
    let mut first_call = 9 * SECOND;
    second.set(move |_| (std::mem::take(&mut first_call), NO_DELAY));

    let cut_off = async {
        sleep(9 * SECOND - SECOND / 10).await;
        way.set(|_| (HOUR, NO_DELAY));
    };
    let (new, ()) = tokio::join!(successor(second, clock), cut_off);
    assert!(new.has_lease() && !old.has_lease());
}

#[tokio::test(start_paused = true)]
async fn read_after_failover_does_not_skip_uncached_records() {
    let clock = Clock::new();
    let (old, way) = owner(clock).await;
    for text in ["a", "b"] {
        old.append("orders", 0, &[value(text)]).await.unwrap();
    }
    shut_down(old).await;

    // The cache gets the first record and the last one.
    let new = successor(way, clock).await;
    new.append("orders", 0, &[value("c")]).await.unwrap();
    new.read("orders", 0, 0, 1).await.unwrap();
    assert_eq!(texts(&new.read("orders", 0, 0, 1 << 20).await.unwrap()), ["a", "b", "c"]);
}
