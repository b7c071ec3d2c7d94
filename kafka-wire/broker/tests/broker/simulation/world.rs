//! The storage, the broker's processes on it, and the trouble that befalls them.

use std::ops::Range;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use kafka_broker::__testing::simulate;
use kafka_broker::{Broker, Config, Error, ErrorKind, Limits, MemoryStore};
use tokio::io::DuplexStream;
use tokio::sync::mpsc;
use tokio::task::{JoinHandle, JoinSet};
use tokio::time::{Instant, sleep};

use super::history::History;
use super::store::Faulty;
use crate::support::{Client, config, peer};

pub(super) struct World {
    random: AtomicU64,
    began: Instant,
    pub(super) disk: MemoryStore,
    /// Of a thousand calls of the store, how many fail; and the longest usual delay, in milliseconds.
    pub(super) failures: u64,
    pub(super) latency: u64,
    span_bytes: usize,
    limits: Limits,
    has_trouble: AtomicBool,
    /// The processes that have not crashed, the newest last.
    processes: Mutex<Vec<Process>>,
    history: Mutex<History>,
}

struct Process {
    is_newest: bool,
    connections: mpsc::UnboundedSender<DuplexStream>,
    has_crashed: Arc<AtomicBool>,
    serving: JoinHandle<Result<(), Error>>,
}

/// SplitMix64.
fn next(state: &AtomicU64) -> u64 {
    let mut bits = state.fetch_add(0x9e37_79b9_7f4a_7c15, Relaxed);
    bits = (bits ^ (bits >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    bits = (bits ^ (bits >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    bits ^ (bits >> 31)
}

impl World {
    /// Each seed has its own kind of store, and its own limits.
    pub(super) async fn start(seed: u64) -> Arc<Self> {
        let random = AtomicU64::new(seed << 32);
        let choose = |values: [u64; 3]| values[usize::try_from(next(&random) % 3).unwrap()];
        let size = |values| usize::try_from(choose(values)).unwrap();
        let mut limits = Limits::default();
        limits.max_cached_bytes = size([0, 2000, 1 << 20]);
        limits.max_waiting_bytes_per_log = size([200, 1 << 20, 1 << 20]);
        limits.store_timeout = Duration::from_secs(choose([1, 8, 8]));

        let world = Arc::new(Self {
            failures: choose([5, 30, 100]),
            latency: choose([2, 20, 100]),
            span_bytes: size([200, 1000, 4000]),
            limits,
            random,
            began: Instant::now(),
            disk: MemoryStore::new(),
            has_trouble: AtomicBool::new(false),
            processes: Mutex::default(),
            history: Mutex::default(),
        });
        let broker = world.start_process().await.unwrap();
        broker.create_topic("orders", 2, &[]).await.unwrap();
        broker.create_topic("trimmed", 1, &[]).await.unwrap();
        super::cleaning::create_topics(&broker).await;
        world.has_trouble.store(true, Relaxed);
        world
    }

    pub(super) fn pick(&self, range: Range<u64>) -> u64 {
        range.start + next(&self.random) % (range.end - range.start)
    }

    pub(super) fn one_of<T: Copy>(&self, values: &[T]) -> T {
        values[usize::try_from(self.pick(0..values.len() as u64)).unwrap()]
    }

    /// True once in so many times.
    pub(super) fn once_in(&self, times: u64) -> bool {
        self.pick(0..times) == 0
    }

    pub(super) async fn pause(&self, milliseconds: Range<u64>) {
        sleep(Duration::from_millis(self.pick(milliseconds))).await;
    }

    pub(super) fn now(&self) -> i64 {
        1_700_000_000_000 + i64::try_from(self.began.elapsed().as_millis()).unwrap()
    }

    pub(super) fn has_trouble(&self) -> bool {
        self.has_trouble.load(Relaxed)
    }

    /// Whether a client takes another step. Each takes a few after the trouble, which must succeed.
    pub(super) fn goes_on(&self, calm_steps: &mut u32) -> bool {
        *calm_steps += u32::from(!self.has_trouble());
        *calm_steps <= 2
    }

    pub(super) fn history(&self) -> MutexGuard<'_, History> {
        self.history.lock().unwrap()
    }

    /// Connects to the newest process or, unless `newest`, sometimes to one that it has taken over from.
    pub(super) fn connect(&self, newest: bool) -> Option<Client> {
        let processes = self.processes.lock().unwrap();
        let last = processes.last().filter(|process| process.is_newest);
        let process = if newest || !self.once_in(3) { last } else { processes.first() };
        let (client, stream) = Client::pair();
        process?.connections.send(stream).ok().map(|()| client)
    }

    /// Crashes, restarts and replaces the broker for a while, and then ends all faults.
    pub(super) async fn make_trouble(self: &Arc<Self>) {
        for _ in 0..self.pick(2..7) {
            self.pause(0..self.latency * 30 + 2500).await;
            match self.pick(0..5) {
                0 | 1 => self.crash(),
                // A graceful shutdown, which the next start does not wait for.
                2 => drop(self.processes.lock().unwrap().pop()),
                _ => self.history().takeovers += 1,
            }

            // A start may fail or crash too.
            let _ = tokio::time::timeout(
                Duration::from_millis(self.pick(0..4000)),
                self.start_process(),
            )
            .await;
            if self.once_in(2) {
                let _ = self.start_process().await;
            }
        }
        self.pause(0..2000).await;
        self.has_trouble.store(false, Relaxed);
        while self.start_process().await.is_err() {}

        // An open of a start that was given up may still land, and fence that process.
        sleep(Duration::from_secs(25)).await;
        if self.processes.lock().unwrap().last().unwrap().serving.is_finished() {
            self.start_process().await.unwrap();
        }
    }

    /// Lets open transactions time out, checks that only the newest process still runs, and restarts it.
    pub(super) async fn settle(self: &Arc<Self>) {
        sleep(Duration::from_secs(90)).await;
        let newest = self.processes.lock().unwrap().pop().unwrap();
        let older = std::mem::replace(&mut *self.processes.lock().unwrap(), vec![newest]);
        for process in older {
            assert!(process.serving.is_finished(), "a broker goes on after another has taken over");
            assert_eq!(process.serving.await.unwrap().unwrap_err().kind(), ErrorKind::Fenced);
        }
        self.crash();
        self.start_process().await.unwrap();
    }

    fn crash(&self) {
        if let Some(process) = self.processes.lock().unwrap().pop() {
            process.has_crashed.store(true, Relaxed);
            process.serving.abort();
            self.history().crashes += 1;
        }
    }

    async fn start_process(self: &Arc<Self>) -> Result<Broker, Error> {
        let has_crashed = Arc::new(AtomicBool::new(false));
        let store = Faulty { world: Arc::clone(self), has_crashed: Arc::clone(&has_crashed) };
        let broker = Broker::open(store, self.config()).await.inspect_err(|error| {
            assert!(matches!(error.kind(), ErrorKind::Store | ErrorKind::Fenced), "{error}");
        })?;

        let (connections, mut incoming) = mpsc::unbounded_channel();
        let (server, running) = (broker.server(), broker.clone());
        let serving = tokio::spawn(async move {
            let accept = async {
                let mut all = JoinSet::new();
                while let Some(stream) = incoming.recv().await {
                    let server = server.clone();
                    all.spawn(async move { server.serve_connection(stream, peer()).await });
                }
            };
            running.run(accept).await
        });
        let mut processes = self.processes.lock().unwrap();
        processes.iter_mut().for_each(|process| process.is_newest = false);
        processes.push(Process { is_newest: true, connections, has_crashed, serving });
        Ok(broker)
    }

    fn config(self: &Arc<Self>) -> Config {
        let mut config = config()
            .set("offsets.topic.num.partitions", 2)
            .set("transaction.state.log.num.partitions", 2)
            .set("share.coordinator.state.topic.num.partitions", 2)
            .set("auto.create.topics.enable", false)
            .set("log.cleaner.backoff.ms", 300)
            .set("log.cleaner.dedupe.buffer.size", self.one_of(&[300, 1 << 20]))
            .set("log.retention.check.interval.ms", 700)
            .with_limits(self.limits.clone());
        // The clocks of two machines differ.
        let (world, skew) = (Arc::clone(self), self.pick(0..3000).cast_signed());
        simulate(&mut config, move || world.now() - skew, self.pick(0..1 << 62), self.span_bytes);
        config
    }
}
