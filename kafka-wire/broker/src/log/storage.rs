//! Wraps the store for one run of the broker (one epoch). The wrapper adds timeouts and retries to
//! store calls, and stops the broker after a fatal error.

use std::fmt::Display;
use std::future::poll_fn;
use std::ops::Range;
use std::pin::{Pin, pin};
use std::sync::atomic::{AtomicBool, AtomicI64, AtomicUsize, Ordering::Relaxed};
use std::sync::{Arc, OnceLock};
use std::task::Poll;
use std::time::Duration;

use tokio::sync::{Notify, Semaphore};
use tokio::time::{Instant, sleep};
use tracing::error;

use super::cache::Cache;
use super::counters::Counters;
use super::monitor::Monitor;
use super::read_limit::ReadLimit;
use crate::error::{Error, ErrorKind};
use crate::limits::Limits;
use crate::runtime::clock::Clock;
use crate::runtime::home::HomeRuntime;
use crate::runtime::lease::OwnerLease;
use crate::runtime::locks::{Lock, Rank};
use crate::runtime::sync::{MAX_CONCURRENT_JOBS, back_off, catch_panic_async, start, with_timeout};
use crate::runtime::work::Work;
use crate::store::erased::{AnyLog, AnyStore, Call};
use crate::store::{LogName, METADATA, StoreError};

/// The maximum number of store logs being opened concurrently. One request can name thousands.
const MAX_CONCURRENT_OPENS: usize = 256;
/// The maximum number of partitions being opened concurrently for readers. Each partition opens two
/// store logs, so this value leaves part of `MAX_CONCURRENT_OPENS` for writers.
const MAX_CONCURRENT_LOADS: usize = 96;
/// The record bytes that the searches of all requests may read at a time. More would fill a slow
/// link or a store's connection pool, and so delay writes.
pub(super) const MAX_SEARCH_BYTES: u32 = 8 << 20;
/// The memory for the originals that repeated batches are compared with, in bytes.
pub(super) const MAX_COMPARED_BYTES: u32 = 64 << 20;
/// The maximum number of attempts for each step of a long-running job, such as a log scan. With
/// backoff, the attempts take about two seconds in total.
const MAX_ATTEMPTS: u32 = 8;
/// How long a store call may still take effect after it has failed or its process has exited. The
/// broker assumes that it cannot take effect later.
const IN_DOUBT_WINDOW: Duration = Duration::from_secs(60);
const SPAN: usize = 1 << 20;
const SPAN_BLOCKS: usize = 256;
const MAX_LEADER_EPOCHS: usize = 100;

/// A callback invoked whenever a store call completes.
pub(crate) type Progress = Arc<dyn Fn() + Send + Sync>;

/// The store as used by one run of the broker (one epoch), together with the state that all logs
/// share.
pub(crate) struct Storage {
    store: Arc<dyn AnyStore>,
    /// The runtime that opened the broker.
    pub(super) home: Arc<HomeRuntime>,
    pub(crate) epoch: u64,
    pub(crate) clock: Arc<Clock>,
    pub(crate) limits: Limits,
    pub(crate) tuning: Tuning,
    pub(crate) skips_damage: bool,
    pub(crate) lease: Arc<OwnerLease>,
    pub(crate) monitor: Monitor,
    progress: Option<Progress>,
    /// Write queue capacity across all logs, with one permit per byte.
    pub(crate) queue_capacity: Arc<Semaphore>,
    /// The budget for re-encoded batches that are not queued yet, with one permit per byte.
    pub(crate) rebuilt_capacity: Arc<Semaphore>,
    /// The budget for `acks=0` batches that are kept after a failure, with one permit per byte.
    pub(super) backlog_capacity: Arc<Semaphore>,
    /// The budget for the originals that repeated batches are compared with, with one permit per
    /// byte.
    pub(super) compared_bytes: Semaphore,
    pub(crate) cache: Lock<Cache>,
    /// Decompresses batches for reads, which must not wait behind the validation of writes.
    pub(super) read_work: Work,
    /// The total number of producers tracked by all logs.
    pub(crate) producers: AtomicUsize,
    /// An upper bound on the append times that older releases left out of the index.
    pub(crate) append_times_since: AtomicI64,
    /// Whether the store can replace blocks, once that is known.
    pub(super) can_replace: OnceLock<bool>,
    /// Wakes the cleaner when a snapshot makes more journal records eligible for compaction.
    pub(crate) snapshot_taken: Notify,
    openings: Semaphore,
    pub(super) loads: Arc<Semaphore>,
    pub(super) reads: ReadLimit,
    /// The searches and the bytes that all [`SearchLimit`](super::SearchLimit)s share. The searches
    /// are three quarters of `reads`, so that fetches get the rest.
    pub(super) searches: Semaphore,
    pub(super) search_bytes: Semaphore,
    /// Limits the background trims of all requests, because a store may serve trims and appends
    /// from one connection pool.
    pub(super) trims: Semaphore,
    /// The last time that a store `open` call ended with an unknown outcome. Such a call may still
    /// take effect later.
    open_in_doubt: Lock<Option<Instant>>,
    stopped: OnceLock<Error>,
    on_stop: Notify,
    is_closed: AtomicBool,
}

#[derive(Clone)]
pub(crate) struct StorageSettings {
    pub(crate) limits: Limits,
    pub(crate) tuning: Tuning,
    pub(crate) lease: Duration,
    pub(crate) skips_damage: bool,
    pub(crate) progress: Option<Progress>,
    pub(crate) counters: Arc<Counters>,
}

/// Internal log parameters. Only tests override the defaults.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Tuning {
    /// The number of appended bytes that triggers an index entry or a journal snapshot.
    pub(crate) span_bytes: usize,
    /// The number of appended blocks that triggers an index entry or a journal snapshot. Blocks are
    /// limited as well as bytes, because reading each block can cost one store request.
    pub(crate) span_blocks: usize,
    /// The number of leader epochs that a log tracks. Each broker run that writes to the log adds
    /// one.
    pub(crate) epochs: usize,
    /// Whether a block that is read may be a slice of a larger buffer.
    pub(crate) store_lends_slices: bool,
    /// Whether reads verify checksums, which dominates fetch time in debug builds.
    pub(crate) verifies_checksums: bool,
    /// Whether compaction, and reads of compacted batches, run on the calling thread instead of a
    /// background thread. This is needed if the caller blocks the async runtime.
    pub(crate) compacts_inline: bool,
    /// Whether the broker serves a test cluster, which keeps Kafka's behavior where a real broker
    /// is safer. An application's tests must reveal the records that it would lose on Kafka.
    pub(crate) emulates_kafka: bool,
}

impl Default for Tuning {
    fn default() -> Self {
        Self {
            span_bytes: SPAN,
            span_blocks: SPAN_BLOCKS,
            epochs: MAX_LEADER_EPOCHS,
            store_lends_slices: true,
            verifies_checksums: true,
            compacts_inline: false,
            emulates_kafka: false,
        }
    }
}

impl Tuning {
    /// Sets `span_bytes` to `bytes` and scales `span_blocks` to match.
    pub(crate) fn set_span(&mut self, bytes: usize) {
        (self.span_bytes, self.span_blocks) = (bytes, (bytes / 256).clamp(4, SPAN_BLOCKS));
    }

    /// Scales a byte limit in proportion to the span size, so that simulations reach every limit.
    pub(crate) fn scale(&self, bytes: usize) -> usize {
        (bytes / 1024).saturating_mul(self.span_bytes) / (SPAN / 1024)
    }
}

impl Storage {
    pub(crate) fn new(
        store: Arc<dyn AnyStore>,
        epoch: u64,
        clock: Arc<Clock>,
        settings: StorageSettings,
    ) -> Self {
        let StorageSettings { limits, tuning, lease, skips_damage, progress, counters } = settings;
        let waiting_bytes = limits.max_waiting_bytes.min(Semaphore::MAX_PERMITS);
        let reads = limits.max_store_reads.clamp(1, Semaphore::MAX_PERMITS);
        Self {
            store,
            home: HomeRuntime::current(),
            epoch,
            lease: Arc::new(OwnerLease::new(lease, Arc::clone(&clock))),
            clock,
            monitor: Monitor::new(counters),
            progress,
            tuning,
            skips_damage,
            queue_capacity: Arc::new(Semaphore::new(waiting_bytes)),
            rebuilt_capacity: Arc::new(Semaphore::new(waiting_bytes)),
            backlog_capacity: Arc::new(Semaphore::new(waiting_bytes)),
            compared_bytes: Semaphore::new(MAX_COMPARED_BYTES as usize),
            cache: Lock::new(Rank::Cache, Cache::new(limits.max_cached_bytes)),
            read_work: Work::new(),
            limits,
            producers: AtomicUsize::new(0),
            append_times_since: AtomicI64::new(0),
            can_replace: OnceLock::new(),
            snapshot_taken: Notify::new(),
            openings: Semaphore::new(MAX_CONCURRENT_OPENS),
            loads: Arc::new(Semaphore::new(MAX_CONCURRENT_LOADS)),
            reads: ReadLimit::new(reads),
            searches: Semaphore::new(reads - reads.div_ceil(4)),
            search_bytes: Semaphore::new(MAX_SEARCH_BYTES as usize),
            trims: Semaphore::new(MAX_CONCURRENT_JOBS),
            open_in_doubt: Lock::default(),
            stopped: OnceLock::new(),
            on_stop: Notify::new(),
            is_closed: AtomicBool::new(false),
        }
    }

    /// Opens a log in this epoch, and returns it with its offsets.
    ///
    /// If this call returns `Fenced`, the broker stops. Other store calls can also be fenced
    /// because this broker reopened the log itself. They therefore only trigger a reopen, which
    /// shows whether the store has a new owner.
    pub(super) async fn open(
        &self,
        name: &LogName,
    ) -> Result<(Arc<dyn AnyLog>, Range<i64>), Error> {
        // Metadata logs bypass the concurrency limit, because the lease depends on them. Other logs
        // require the lease, or this could recreate a log that a new owner has deleted.
        let mut _opening = None;
        if !name.is_metadata() {
            _opening = Some(self.openings.acquire().await);
            self.confirm_lease().await?;
        }

        let log = self.call("open", name, self.store.open(name, self.epoch)).await;
        match &log {
            Err(error) if error.kind() == ErrorKind::Fenced => self.stop(error.clone()),
            Err(_) if !name.is_metadata() => self.mark_open_in_doubt(),
            _ => {}
        }

        // Keep holding the permit, or thousands of these calls could queue ahead of a lease
        // renewal.
        let log = log?;
        let offsets = self.call("offsets", name, log.offsets()).await?;
        Ok((log, offsets))
    }

    pub(crate) async fn identity(&self) -> Result<String, Error> {
        self.call("identity", &LogName::new_unchecked(METADATA), self.store.identity()).await
    }

    pub(crate) async fn delete(&self, name: &LogName) -> Result<(), Error> {
        self.call("delete", name, self.store.delete(name)).await
    }

    /// The memory held by the batches in the write queues and backlogs of all logs.
    pub(crate) fn waiting_bytes(&self) -> usize {
        let limit = self.limits.max_waiting_bytes.min(Semaphore::MAX_PERMITS);
        let used = |capacity: &Semaphore| limit - capacity.available_permits();
        used(&self.queue_capacity) + used(&self.backlog_capacity)
    }

    /// Records that an `open` call with an unknown outcome may be in flight.
    pub(crate) fn mark_open_in_doubt(&self) {
        *self.open_in_doubt.lock() = Some(Instant::now());
    }

    /// Whether a recent `open` call with an unknown outcome could still take effect, and so
    /// recreate a log that has been deleted.
    pub(crate) fn may_open_late(&self) -> bool {
        self.open_in_doubt.lock().is_some_and(|since| since.elapsed() < IN_DOUBT_WINDOW)
    }

    /// Checks that the broker holds a valid lease on the store. While it does, no new owner can
    /// have responded to a client.
    pub(crate) async fn confirm_lease(&self) -> Result<(), Error> {
        if self.lease.confirm().await {
            return Ok(());
        }
        self.check_running()?;
        let text = "the broker has no lease, because it cannot check that it still owns the store";
        Err(Error::new(ErrorKind::Store, text))
    }

    /// Retries a step a few times, so that one store failure does not abort a long job.
    pub(crate) async fn retry<T, F: Future<Output = Result<T, Error>>>(
        &self,
        step: impl FnMut() -> F,
    ) -> Result<T, Error> {
        self.retry_within(MAX_ATTEMPTS, self.limits.store_timeout, step).await
    }

    /// Retries a step with backoff on store failures, until `tries` or `time` is exhausted.
    pub(crate) async fn retry_within<T, F: Future<Output = Result<T, Error>>>(
        &self,
        tries: u32,
        time: Duration,
        mut step: impl FnMut() -> F,
    ) -> Result<T, Error> {
        let started_at = Instant::now();
        let mut failures = 0;
        loop {
            match step().await {
                Err(error) if matches!(error.kind(), ErrorKind::Store | ErrorKind::Fenced) => {
                    self.check_running()?;
                    failures += 1;
                    if failures >= tries || started_at.elapsed() >= time {
                        return Err(error);
                    }
                }
                result => return result,
            }
            // Always sleep, because the failure has triggered a reopen of the log.
            Box::pin(sleep(back_off(failures + 1))).await;
        }
    }

    /// Retries a step indefinitely on store failures, and cancels it when the broker stops.
    pub(crate) async fn retry_until_stopped<T, F: Future<Output = Result<T, Error>>>(
        &self,
        step: impl FnMut() -> F,
    ) -> Result<T, Error> {
        tokio::select! {
            biased;
            error = self.until_stopped() => Err(error),
            result = self.retry_within(u32::MAX, Duration::MAX, step) => result,
        }
    }

    /// Makes all later calls fail with `error`, and ends the lease and the broker's tasks.
    pub(crate) fn stop(&self, error: Error) {
        self.stopped.get_or_init(|| error);
        self.lease.end();
        self.on_stop.notify_waiters();
    }

    /// Stops the broker after a panic. Restarting from the logs is safe; continuing is not.
    pub(crate) fn stop_after_panic(&self, task: impl Display, message: &str) -> Error {
        let error = Error::new(ErrorKind::Panicked, format!("{task} has panicked: {message}"));
        error!("{error}");
        self.stop(error.clone());
        error
    }

    /// Closes the store, at most once.
    pub(crate) async fn close(&self) {
        if !self.is_closed.swap(true, Relaxed) {
            with_timeout(self.limits.server.shutdown_grace, catch_panic_async(self.store.close()))
                .await;
        }
    }

    pub(crate) fn check_running(&self) -> Result<(), Error> {
        self.stopped.get().map_or(Ok(()), |error| Err(error.clone()))
    }

    pub(crate) async fn until_stopped(&self) -> Error {
        loop {
            let stop = self.on_stop.notified();
            match self.check_running() {
                Ok(()) => stop.await,
                Err(error) => return error,
            }
        }
    }

    /// Runs `call`, and cancels it if it has to wait after the broker has stopped.
    pub(crate) async fn cancel_on_stop<T>(
        &self,
        mut call: Pin<&mut impl Future<Output = Result<T, Error>>>,
    ) -> Result<T, Error> {
        // `select!` would yield once the task's cooperative budget is spent, even if `call` is ready.
        // That would hang a task that blocks on the call.
        let mut stopped = pin!(self.until_stopped());
        poll_fn(|cx| match call.as_mut().poll(cx) {
            Poll::Pending => stopped.as_mut().poll(cx).map(Err),
            ready => ready,
        })
        .await
    }

    /// Spawns a background task that runs until the broker stops.
    pub(crate) fn spawn(
        self: &Arc<Self>,
        name: &'static str,
        task: impl Future<Output = ()> + Send + 'static,
    ) {
        tokio::spawn(Arc::clone(self).supervise(name, task));
    }

    /// Like `spawn`, but polls the task on the current thread first.
    pub(crate) fn start(
        self: &Arc<Self>,
        name: &'static str,
        task: impl Future<Output = ()> + Send + 'static,
    ) {
        start(Arc::clone(self).supervise(name, task));
    }

    /// Calls `restart` on the runtime that opened the broker, to replace a task that another runtime
    /// dropped when it shut down. Does nothing if the broker has stopped.
    ///
    /// The opening runtime may be gone, or blocked on a call to the broker. Tasks therefore start on
    /// their caller's runtime, and the next caller must also be able to restart them.
    pub(crate) fn restart_task(self: &Arc<Self>, restart: impl FnOnce() + Send + 'static) {
        if self.check_running().is_ok() {
            let task = Arc::clone(self).supervise("a task restart", async { restart() });
            self.home.handle.spawn(task);
        }
    }

    /// Cancels a task when the broker stops, and stops the broker if the task panics.
    pub(crate) async fn supervise(self: Arc<Self>, name: &str, task: impl Future<Output = ()>) {
        tokio::select! {
            biased;
            _ = self.until_stopped() => {}
            ended = catch_panic_async(task) => {
                if let Err(message) = ended {
                    self.stop_after_panic(name, &message);
                }
            }
        }
    }

    pub(super) async fn call<T>(
        &self,
        method: &'static str,
        name: &LogName,
        call: Call<'_, T>,
    ) -> Result<T, Error> {
        self.check_running()?;
        let limit = self.limits.store_timeout;
        let started_at = Instant::now();
        let result = match with_timeout(limit, catch_panic_async(call)).await {
            Some(Ok(result)) => result,
            Some(Err(_)) => Err(StoreError::failed("the store call panicked")),
            None => Err(StoreError::failed(format!("timed out after {limit:?}"))),
        };
        let result = result.map_err(|error| self.failure(name, error));
        self.monitor.record_call(method, name, started_at.elapsed(), result.as_ref().err());
        if let Some(note) = &self.progress {
            note();
        }
        result
    }

    /// Converts the error of a store call, and stops the broker if the store was restored.
    fn failure(&self, name: &LogName, error: StoreError) -> Error {
        let error = Error::of_store(name, self.monitor.owner(name), error);
        if error.kind() == ErrorKind::WentBack {
            self.stop(error.clone());
        }
        error
    }
}
