//! Schedules the rounds of a cleaner task and detects when it is overdue.

use std::future::pending;
use std::sync::Arc;
use std::sync::atomic::{AtomicI64, Ordering::Relaxed};
use std::time::Duration;

use tokio::sync::Notify;
use tokio::time::{Instant, sleep};
use tracing::{info, warn};

use crate::metadata::Metadata;
use crate::runtime::clock::duration;
use crate::runtime::locks::Lock;
use crate::runtime::sync::AsyncLock;

/// The maximum delay from startup to the first round, in milliseconds. Matches Kafka's initial
/// retention delay.
const MAX_INITIAL_DELAY_MS: i64 = 30_000;
/// The shortest pause between two rounds.
const MIN_PAUSE_MS: i64 = 10;
/// How many intervals late a cleaner round must be to count as overdue. For this purpose, intervals
/// shorter than one second are rounded up to one second.
const OVERDUE_INTERVALS: u32 = 3;
/// The interval between repeated warnings about an overdue task.
const OVERDUE_WARNING_INTERVAL: Duration = Duration::from_secs(300);

pub(super) struct Schedule {
    /// The task name used in log messages and in the broker status.
    pub(super) task: &'static str,
    /// The name of the config that sets the interval between the starts of two rounds.
    interval: &'static str,
    metadata: Arc<Metadata>,
    next: AtomicI64,
    /// When the running round started, or `None` between rounds. Used to detect an overdue task.
    began: Lock<Option<Instant>>,
    /// The lock that is held during each round, so that rounds never overlap.
    pub(super) turn: AsyncLock,
}

impl Schedule {
    pub(super) fn new(
        metadata: &Arc<Metadata>,
        task: &'static str,
        interval: &'static str,
    ) -> Self {
        let first = metadata.state().configs.number::<i64>(interval).min(MAX_INITIAL_DELAY_MS);
        Self {
            task,
            interval,
            metadata: Arc::clone(metadata),
            next: AtomicI64::new(metadata.storage.clock.monotonic() + first),
            began: Lock::default(),
            turn: AsyncLock::default(),
        }
    }

    /// Runs a round whenever the timer expires or `wake` is notified.
    pub(super) async fn repeat<F: Future<Output = ()>>(
        &self,
        wake: Option<&Notify>,
        round: impl Fn() -> F,
    ) {
        loop {
            let is_woken = self.wait(wake).await;
            let round = self.turn.run(async {
                if self.is_due() || is_woken {
                    round().await;
                }
            });

            *self.began.lock() = Some(Instant::now());
            tokio::select! {
                biased;
                () = round => {}
                () = self.warn_while_overdue() => {}
            }
            if !self.overdue().is_zero() {
                info!(task = self.task, "overdue housekeeping round finished");
            }
            *self.began.lock() = None;
        }
    }

    /// Returns whether the timer has expired, and restarts it if so.
    pub(super) fn is_due(&self) -> bool {
        let now = self.metadata.storage.clock.monotonic();
        let is_due = now >= self.next.load(Relaxed);
        if is_due {
            self.next.store(now.saturating_add(self.interval()), Relaxed);
        }
        is_due
    }

    /// How late the next round is, if it is overdue; otherwise zero.
    pub(super) fn overdue(&self) -> Duration {
        let started_at = *self.began.lock();
        let running = started_at.map_or(Duration::ZERO, |started_at| started_at.elapsed());
        if running < self.longest_round() {
            return Duration::ZERO;
        }
        running.saturating_sub(duration(self.interval()))
    }

    /// Waits for the timer or for `wake`. Returns `true` if `wake` was notified.
    async fn wait(&self, wake: Option<&Notify>) -> bool {
        let left = self.next.load(Relaxed) - self.metadata.storage.clock.monotonic();
        let woken = async {
            match wake {
                Some(wake) => wake.notified().await,
                None => pending().await,
            }
        };
        tokio::select! {
            biased;
            () = sleep(duration(left.max(MIN_PAUSE_MS))) => false,
            () = woken => true,
        }
    }

    async fn warn_while_overdue(&self) {
        sleep(self.longest_round()).await;
        loop {
            warn!(
                task = self.task,
                late = ?self.overdue(),
                "housekeeping is overdue because a round is still running; the store may grow"
            );
            sleep(OVERDUE_WARNING_INTERVAL).await;
        }
    }

    fn longest_round(&self) -> Duration {
        duration(self.interval().max(1000)).saturating_mul(1 + OVERDUE_INTERVALS)
    }

    fn interval(&self) -> i64 {
        self.metadata.state().configs.number(self.interval)
    }
}
