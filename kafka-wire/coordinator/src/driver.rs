//! Drives a sans-I/O coordinator on tokio, handling its timers, writes and write failures.

use std::collections::VecDeque;
use std::future::{pending, poll_fn};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::pin::Pin;
use std::sync::{LazyLock, Mutex, MutexGuard, PoisonError, TryLockError};
use std::task::{Context, Poll, Waker};
use std::time::{Duration, SystemTime};
use std::{fmt, io};

use tokio::sync::Notify;
use tokio::time::{Instant, sleep_until};

use crate::outbox::Mark;
use crate::record::Record;
use crate::timers::Timestamp;

/// Wakeup times that differ by less than this are treated as equal. The host clock has millisecond
/// resolution, so the same deadline can map to slightly different instants.
const CLOCK_ROUNDING: Duration = Duration::from_millis(2);

/// The memory limit for writes that are not durable yet. If they exceed it, the coordinator
/// resigns.
const MAX_WAITING_BYTES: usize = 256 << 20;
/// The number of bytes that each pending write counts toward `MAX_WAITING_BYTES`, in addition to
/// the size of its records.
const WRITE_OVERHEAD: usize = 512;
/// Longer write timeouts are capped at about 30 years, so that a deadline cannot overflow.
const MAX_WRITE_TIMEOUT: Duration = Duration::from_secs(30 * 365 * 24 * 60 * 60);

pub(crate) type BoxFuture<T> = Pin<Box<dyn Future<Output = T> + Send>>;

/// A log write that your broker has started, which may not be durable yet.
pub struct Write(Option<BoxFuture<io::Result<()>>>);

impl Write {
    /// Creates a write that is already durable.
    #[must_use]
    pub fn done() -> Self {
        Self(None)
    }

    /// Creates a write that becomes durable when `stored` succeeds.
    ///
    /// The service awaits writes in order, without holding its lock. It drops `stored` if an
    /// earlier write fails, if this write times out, or if the coordinator resigns or is replaced.
    /// So start the write before you call this, and only wait for its result in `stored`.
    pub fn later(stored: impl Future<Output = io::Result<()>> + Send + 'static) -> Self {
        Self(Some(Box::pin(stored)))
    }

    /// Calls `start`, which asks the application to begin a write. A panic is treated as a failed
    /// write.
    pub(crate) fn start(start: impl FnOnce() -> Self) -> Self {
        let started = catch_unwind(AssertUnwindSafe(start));
        started.unwrap_or_else(|_| Self::later(async { Err(panicked()) }))
    }

    pub(crate) fn poll(&mut self, task: &mut Context<'_>) -> Poll<io::Result<()>> {
        let Some(stored) = &mut self.0 else { return Poll::Ready(Ok(())) };
        let polled = catch_unwind(AssertUnwindSafe(|| stored.as_mut().poll(task)));
        polled.unwrap_or_else(|_| Poll::Ready(Err(panicked())))
    }
}

impl fmt::Debug for Write {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(if self.0.is_some() { "Write::later(..)" } else { "Write::done()" })
    }
}

fn panicked() -> io::Error {
    io::Error::other("a write to the coordinator log panicked")
}

/// Returns the current time, computed as one initial reading of the system clock plus the monotonic
/// time elapsed since then. This keeps system clock adjustments from expiring or extending
/// sessions.
pub(crate) fn monotonic_now() -> Timestamp {
    static START: LazyLock<(Duration, std::time::Instant)> = LazyLock::new(|| {
        (SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default(), std::time::Instant::now())
    });
    (START.0 + START.1.elapsed()).as_millis().try_into().unwrap_or(Timestamp::MAX)
}

/// The state machine that the driver runs: a coordinator plus the application's storage and clock.
pub(crate) trait Machine: Sized + Send + 'static {
    fn now(&self) -> Timestamp;
    fn advance(&mut self, now: Timestamp);
    fn deadline(&self) -> Option<Timestamp>;
    fn write_timeout(&self) -> Duration;
    /// Processes the coordinator's outputs until an output needs asynchronous work, and returns
    /// that work as a job. Returns `None` when no outputs are left.
    fn next_job(&mut self) -> Option<Job<Self>>;
    fn stored(&mut self, mark: Mark);
    fn resign(&mut self);
    fn has_resigned(&self) -> bool;
    /// Takes the error that made the coordinator resign without a call to `resign`.
    fn take_failure(&mut self) -> Option<io::Error> {
        None
    }
}

/// An asynchronous operation that a coordinator is waiting for.
pub(crate) enum Job<M> {
    /// A write to the coordinator's log. The `usize` is the size of its records in bytes.
    Store(Mark, usize, Write),
    /// An operation other than a write to the coordinator's log, such as writing transaction
    /// markers. The future resolves to a callback that reports the result to the coordinator.
    Task(BoxFuture<Report<M>>),
}

pub(crate) type Report<M> = Box<dyn FnOnce(&mut M) + Send>;

pub(crate) fn size(record: &Record) -> usize {
    record.key.len() + record.value.as_ref().map_or(0, bytes::Bytes::len)
}

pub(crate) struct Driver<M> {
    state: Mutex<State<M>>,
    /// The jobs in progress. This lock is held while they are polled. Always acquire it before
    /// `state`, so that jobs can lock `state`.
    running: Mutex<RunningJobs<M>>,
    /// Wakes the `run` loop when it has new jobs, a failure or an earlier deadline to handle.
    work: Notify,
    /// Wakes the callers of `wait_until` after every state change.
    changed: Notify,
}

struct State<M> {
    machine: M,
    /// Jobs that have not been polled yet.
    started: Vec<Job<M>>,
    /// The deadline and size in bytes of each pending write, oldest first. `waiting_bytes` is the
    /// sum of these sizes.
    waiting: VecDeque<(Instant, usize)>,
    waiting_bytes: usize,
    /// The next scheduled wakeup of `run`. Uses tokio's clock because the host clock may jump.
    alarm: Option<Instant>,
    /// The error that made the coordinator resign, kept until `run` returns it.
    failure: Option<io::Error>,
}

struct RunningJobs<M> {
    writes: VecDeque<(Mark, Write)>,
    tasks: Vec<BoxFuture<Report<M>>>,
}

impl<M> Default for RunningJobs<M> {
    fn default() -> Self {
        Self { writes: VecDeque::new(), tasks: Vec::new() }
    }
}

impl<M: Machine> Driver<M> {
    pub(crate) fn new(machine: M) -> Self {
        let state = State {
            machine,
            started: Vec::new(),
            waiting: VecDeque::new(),
            waiting_bytes: 0,
            alarm: None,
            failure: None,
        };
        Self {
            state: Mutex::new(state),
            running: Mutex::default(),
            work: Notify::new(),
            changed: Notify::new(),
        }
    }

    /// Fires due timers, calls `change`, and processes the outputs.
    pub(crate) fn with<R>(&self, change: impl FnOnce(&mut M, Timestamp) -> R) -> R {
        self.change(|state| {
            let now = state.machine.now();
            state.machine.advance(now);
            // If `change` writes to the log itself, the timers' records must come first.
            state.start_jobs();
            change(&mut state.machine, now)
        })
    }

    /// Resigns the coordinator, drops its jobs, and calls `install` to replace it.
    pub(crate) fn replace(&self, install: impl FnOnce(&mut M)) {
        let mut running = lock(&self.running);
        let _never_polled = self.change(|state| {
            state.machine.resign();
            state.start_jobs();
            install(&mut state.machine);

            state.waiting.clear();
            state.waiting_bytes = 0;
            state.failure = None;
            std::mem::take(&mut state.started)
        });
        *running = RunningJobs::default();
        drop(running);
        self.work.notify_one();
    }

    pub(crate) async fn wait_until<R>(&self, mut check: impl FnMut(&M) -> Option<R>) -> R {
        loop {
            let changed = self.changed.notified();
            let found = check(&lock(&self.state).machine);
            match found {
                Some(found) => return found,
                None => changed.await,
            }
        }
    }

    /// Polls the pending jobs on the calling thread, and completes the jobs that are ready.
    pub(crate) fn flush(&self) {
        if self.poll_jobs(&mut Context::from_waker(Waker::noop())) {
            // Polling replaced the jobs' waker with a no-op, so `run` must poll them again.
            self.work.notify_one();
        }
    }

    pub(crate) async fn run(&self) -> io::Error {
        loop {
            self.with(|_, _| ());
            let alarm = {
                let mut state = lock(&self.state);
                state.alarm = state.next_alarm();
                state.alarm
            };
            let alarm = async {
                match alarm {
                    Some(alarm) => sleep_until(alarm).await,
                    None => pending().await,
                }
            };
            let failure = poll_fn(|task| {
                self.poll_jobs(task);
                lock(&self.state).failure.take().map_or(Poll::Pending, Poll::Ready)
            });

            // Poll the jobs first, so that a completed write never times out.
            tokio::select! {
                biased;
                error = failure => return error,
                () = alarm => self.change(State::check_timeout),
                () = self.work.notified() => {}
            }
        }
    }

    /// Modifies the state, starts any resulting jobs, and notifies waiters.
    fn change<R>(&self, change: impl FnOnce(&mut State<M>) -> R) -> R {
        let mut state = lock(&self.state);
        let result = change(&mut state);
        state.start_jobs();

        let is_late = |next| state.alarm.is_none_or(|alarm| next + CLOCK_ROUNDING < alarm);
        let has_work = !state.started.is_empty() || state.failure.is_some();
        if has_work || state.next_alarm().is_some_and(is_late) {
            self.work.notify_one();
        }
        self.changed.notify_waiters();
        result
    }

    /// Polls the jobs, unless another thread is already doing so. Returns `true` if this call
    /// polled them and some are still pending.
    fn poll_jobs(&self, task: &mut Context<'_>) -> bool {
        loop {
            let mut running = match self.running.try_lock() {
                Ok(running) => running,
                Err(TryLockError::Poisoned(running)) => running.into_inner(),
                Err(TryLockError::WouldBlock) => return false,
            };
            self.take_jobs(&mut running);
            self.poll_writes(&mut running.writes, task);
            running.tasks.retain_mut(|job| match job.as_mut().poll(task) {
                Poll::Ready(report) => {
                    self.change(|state| report(&mut state.machine));
                    false
                }
                Poll::Pending => true,
            });

            let has_pending = !running.writes.is_empty() || !running.tasks.is_empty();
            // Unlock before checking, so that a concurrently started job is polled by one of the
            // two threads.
            drop(running);
            if lock(&self.state).started.is_empty() {
                return has_pending;
            }
        }
    }

    fn take_jobs(&self, running: &mut RunningJobs<M>) {
        let (started, has_resigned) = {
            let mut state = lock(&self.state);
            (std::mem::take(&mut state.started), state.machine.has_resigned())
        };
        for job in started {
            match job {
                Job::Store(mark, _, write) => running.writes.push_back((mark, write)),
                Job::Task(task) => running.tasks.push(task),
            }
        }
        if has_resigned {
            *running = RunningJobs::default();
        }
    }

    /// Completes the writes that are ready, in order.
    fn poll_writes(&self, writes: &mut VecDeque<(Mark, Write)>, task: &mut Context<'_>) {
        while let Some((mark, write)) = writes.front_mut()
            && let Poll::Ready(result) = write.poll(task)
        {
            let mark = *mark;
            writes.pop_front();
            match result {
                Ok(()) => self.change(|state| state.stored(mark)),
                Err(error) => {
                    self.change(|state| state.fail(error));
                    writes.clear();
                }
            }
        }
    }
}

impl<M: Machine> State<M> {
    fn start_jobs(&mut self) {
        while let Some(job) = self.machine.next_job() {
            match job {
                // The write is already durable and no earlier write is pending, so complete it
                // without polling.
                Job::Store(mark, _, Write(None)) if self.waiting.is_empty() => {
                    self.machine.stored(mark);
                }
                Job::Store(_, size, _) => {
                    self.started.push(job);
                    self.wait_for(size + WRITE_OVERHEAD);
                }
                Job::Task(_) => self.started.push(job),
            }
        }
        if self.machine.has_resigned() {
            if let Some(error) = self.machine.take_failure() {
                self.failure.get_or_insert(error);
            }
            self.waiting.clear();
            self.waiting_bytes = 0;
        }
    }

    fn wait_for(&mut self, size: usize) {
        let timeout = self.machine.write_timeout().min(MAX_WRITE_TIMEOUT);
        self.waiting.push_back((Instant::now() + timeout, size));
        self.waiting_bytes += size;
        if self.waiting_bytes > MAX_WAITING_BYTES && self.waiting.len() > 1 {
            self.fail(io::Error::other("more than 256 MiB of records are waiting to be stored"));
        }
    }

    fn stored(&mut self, mark: Mark) {
        self.waiting_bytes -= self.waiting.pop_front().map_or(0, |(_, size)| size);
        self.machine.stored(mark);
    }

    fn check_timeout(&mut self) {
        if self.waiting.front().is_some_and(|(deadline, _)| *deadline <= Instant::now()) {
            let text = format!(
                "a write to the coordinator log timed out after {:?}",
                self.machine.write_timeout()
            );
            self.fail(io::Error::new(io::ErrorKind::TimedOut, text));
        }
    }

    /// Resigns the coordinator after a failed write. Its in-memory state may contain changes that
    /// are not in the log, so it must stop serving requests.
    fn fail(&mut self, error: io::Error) {
        self.machine.resign();
        self.failure.get_or_insert(error);
    }

    fn next_alarm(&self) -> Option<Instant> {
        let timer = self.machine.deadline().and_then(|deadline| {
            let ms = deadline.saturating_sub(self.machine.now());
            Instant::now().checked_add(Duration::from_millis(ms.try_into().unwrap_or(0)))
        });
        timer.into_iter().chain(self.waiting.front().map(|(deadline, _)| *deadline)).min()
    }
}

/// Locks `mutex`, ignoring poisoning, so that a panic in one request does not fail all others.
fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
