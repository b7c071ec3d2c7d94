//! State shared within one run: the random generator, clock, storage, processes and history.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use kafka_broker::__testing::simulate;
use kafka_broker::{BatchError, Broker, Config, Limits, ProducedBatch, Validator};
use kafka_wire::server::Context;
use tokio::io::DuplexStream;
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep};

use super::disk::Disk;
use super::history::History;
use crate::seeded::Random;
use crate::support::{Client, config, with_acls};

/// How many milliseconds the clock of a process may be behind.
pub(super) const SKEW: u64 = 3000;

pub(super) struct World {
    random: Mutex<Random>,
    began: Instant,
    /// Whether the clock is paused. The real one runs on several threads, with shorter waits.
    pub(super) is_paused: bool,
    disk: Mutex<Disk>,
    pub(super) broken_contracts: AtomicU64,
    /// How often a process has started a read beyond `max_store_reads`.
    pub(super) excess_reads: AtomicU64,
    /// The calls of the store so far, without the checks of the lease.
    pub(super) calls: AtomicU64,
    /// Of a thousand calls of the store, how many fail; and the longest usual delay, in milliseconds.
    pub(super) failures: u64,
    pub(super) latency: u64,
    span_bytes: usize,
    pub(super) limits: Limits,
    stage: Mutex<Stage>,
    /// The listeners of the processes that have not crashed, the newest last.
    pub(super) listeners: Mutex<Vec<mpsc::UnboundedSender<DuplexStream>>>,
    /// The brokers of those processes, in the order in which their starts have ended.
    pub(super) brokers: Mutex<BTreeMap<u64, Broker>>,
    /// How often a broker has had a valid lease although a later one had started.
    pub(super) stale_leases: AtomicU64,
    history: Mutex<History>,
}

/// A validator that waits, and that asks for a retry now and then.
struct FlakyValidator(Arc<World>);

#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) enum Stage {
    /// Processes crash, are cut off and are replaced.
    Trouble,
    /// Only single calls of the store fail. Each client must finish its work in this stage.
    Flaky,
    Calm,
}

impl World {
    /// Each seed has its own kind of store, and its own limits.
    pub(super) fn new(seed: u64, is_paused: bool) -> Arc<Self> {
        let random = Mutex::new(Random(seed << 32));
        let next = || random.lock().unwrap().next();
        let choose = |values: [u64; 3]| values[usize::try_from(next() % 3).unwrap()];
        let size = |values| usize::try_from(choose(values)).unwrap();
        let mut limits = Limits::default();
        limits.max_cached_bytes = size([0, 2000, 1 << 20]);
        limits.max_waiting_bytes_per_log = size([1400, 1 << 20, 1 << 20]);
        limits.store_timeout = Duration::from_secs(choose([1, 8, 8]));
        limits.max_store_reads = size([1, 2, 64]);
        limits.max_waiting_bytes = size([300, 30_000, 1 << 20]);
        limits.server.queued_max_response_bytes = size([1, 2 << 20, 256 << 20]);
        limits.start_timeout = Duration::from_secs(600);

        let mut disk = Disk::default();
        disk.one_fence = (choose([0, 0, 1]) == 1).then_some(0);
        Arc::new(Self {
            failures: choose([5, 30, 100]),
            latency: choose([2, 20, 100]),
            span_bytes: size([200, 1000, 4000]),
            limits,
            random,
            began: Instant::now(),
            is_paused,
            disk: Mutex::new(disk),
            broken_contracts: AtomicU64::new(0),
            excess_reads: AtomicU64::new(0),
            calls: AtomicU64::new(0),
            stage: Mutex::new(Stage::Calm),
            listeners: Mutex::default(),
            brokers: Mutex::default(),
            stale_leases: AtomicU64::new(0),
            history: Mutex::default(),
        })
    }

    pub(super) fn pick(&self, range: Range<u64>) -> u64 {
        range.start + self.random.lock().unwrap().next() % (range.end - range.start)
    }

    pub(super) fn one_of<T: Copy>(&self, values: &[T]) -> T {
        values[usize::try_from(self.pick(0..values.len() as u64)).unwrap()]
    }

    /// True once in so many times.
    pub(super) fn once_in(&self, times: u64) -> bool {
        self.pick(0..times) == 0
    }

    pub(super) fn time(&self, milliseconds: Range<u64>) -> Duration {
        Duration::from_millis(self.pick(milliseconds)) / if self.is_paused { 1 } else { 20 }
    }

    pub(super) async fn pause(&self, milliseconds: Range<u64>) {
        sleep(self.time(milliseconds)).await;
    }

    /// Waits until the broker has no work left. With little memory for keys, compaction takes many passes.
    pub(super) async fn until_idle(&self) {
        let mut before = None;
        while before.replace(self.calls.load(Relaxed)) != before {
            self.pause(6000..6001).await;
        }
    }

    pub(super) fn now(&self) -> i64 {
        1_700_000_000_000 + i64::try_from(self.began.elapsed().as_millis()).unwrap()
    }

    pub(super) fn stage(&self) -> Stage {
        *self.stage.lock().unwrap()
    }

    pub(super) fn set_stage(&self, stage: Stage) {
        *self.stage.lock().unwrap() = stage;
    }

    pub(super) fn has_trouble(&self) -> bool {
        self.stage() == Stage::Trouble
    }

    /// Whether a client takes another step. Each takes a few after the trouble, which must succeed.
    pub(super) fn should_continue(&self, last_steps: &mut u32) -> bool {
        *last_steps += u32::from(!self.has_trouble());
        *last_steps <= 2
    }

    pub(super) fn history(&self) -> MutexGuard<'_, History> {
        self.history.lock().unwrap()
    }

    pub(super) fn disk(&self) -> MutexGuard<'_, Disk> {
        self.disk.lock().unwrap()
    }

    /// At most one lease is valid: that of the newest broker. This runs after each start, each answer to
    /// a client and each answer of the storage that has waited. A panic there could pass for a failed call.
    pub(super) fn check_leases(&self) {
        let brokers = self.brokers.lock().unwrap();
        let stale = brokers.values().rev().skip(1).filter(|broker| broker.has_lease());
        self.stale_leases.fetch_add(stale.count() as u64, Relaxed);
    }

    /// Connects to the newest process, or sometimes to any other. Each answer is judged alike.
    pub(super) fn connect(&self) -> Option<Client> {
        let listeners = self.listeners.lock().unwrap();
        let open: Vec<_> = listeners.iter().filter(|it| !it.is_closed()).collect();
        let listener =
            if !open.is_empty() && self.once_in(3) { self.one_of(&open) } else { open.last()? };
        let (client, stream) = Client::pair();
        listener.send(stream).ok().map(|()| client)
    }

    /// The settings of a new process.
    pub(super) fn config(self: &Arc<Self>) -> Config {
        let lease = self.one_of(&[1500, 1500, 5000, 9000]);
        let mut config = with_acls(config())
            .set("offsets.topic.num.partitions", 2)
            .set("transaction.state.log.num.partitions", 2)
            .set("share.coordinator.state.topic.num.partitions", 2)
            .set("auto.create.topics.enable", false)
            .set("producer.id.expiration.check.interval.ms", 2000)
            .set("log.cleaner.backoff.ms", 700)
            .set("log.cleaner.dedupe.buffer.size", self.one_of(&[300, 1 << 20]))
            .set("log.retention.check.interval.ms", 1400)
            .with_limits(self.limits.clone())
            .with_validator(FlakyValidator(Arc::clone(self)))
            .with_lease(self.time(lease..lease + 1));
        // The clocks of two machines differ.
        let (world, skew) = (Arc::clone(self), self.pick(0..SKEW).cast_signed());
        simulate(&mut config, move || world.now() - skew, self.pick(0..1 << 62), self.span_bytes);
        config
    }
}

impl Validator for FlakyValidator {
    async fn validate(&self, _: &ProducedBatch, _: &Context) -> Result<(), BatchError> {
        let world = &self.0;
        if world.has_trouble() && world.once_in(3) {
            world.pause(0..200).await;
        }
        match world.has_trouble() && world.once_in(10) {
            true => Err(BatchError::retriable("later")),
            false => Ok(()),
        }
    }
}
