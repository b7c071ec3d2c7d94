//! When one of the cleaner's tasks has its rounds, and whether it is overdue.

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

/// As in Kafka, the first check of retention comes this many milliseconds after the start at the latest.
const FIRST_ROUND: i64 = 30_000;
/// The shortest pause between two rounds.
const PAUSE: i64 = 10;
/// A round is overdue when it is late by this many intervals, which count as a second at least.
const INTERVALS: u32 = 3;
/// The time between two warnings of that.
const REMINDER: Duration = Duration::from_secs(300);

pub(super) struct Schedule {
    /// The task's name in the log and in the status.
    pub(super) task: &'static str,
    /// The config with the time from the start of a round to that of the next.
    interval: &'static str,
    metadata: Arc<Metadata>,
    next: AtomicI64,
    /// When the round began that is running. Nothing else can hold the next one up.
    began: Lock<Option<Instant>>,
    /// Whoever runs a round has this.
    pub(super) turn: AsyncLock,
}

impl Schedule {
    pub(super) fn new(
        metadata: &Arc<Metadata>,
        task: &'static str,
        interval: &'static str,
    ) -> Self {
        let first = metadata.state().configs.number::<i64>(interval).min(FIRST_ROUND);
        Self {
            task,
            interval,
            metadata: Arc::clone(metadata),
            next: AtomicI64::new(metadata.storage.clock.steady() + first),
            began: Lock::default(),
            turn: AsyncLock::default(),
        }
    }

    /// Runs a round whenever the timer runs out, or `wake` is notified.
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
                info!(task = self.task, "overdue housekeeping goes on");
            }
            *self.began.lock() = None;
        }
    }

    /// Whether the timer has run out. If so, it starts again.
    pub(super) fn is_due(&self) -> bool {
        let now = self.metadata.storage.clock.steady();
        let is_due = now >= self.next.load(Relaxed);
        if is_due {
            self.next.store(now.saturating_add(self.interval()), Relaxed);
        }
        is_due
    }

    /// How late the next round is, if it is overdue; otherwise zero.
    pub(super) fn overdue(&self) -> Duration {
        let began = *self.began.lock();
        let running = began.map_or(Duration::ZERO, |began| began.elapsed());
        if running < self.longest_round() {
            return Duration::ZERO;
        }
        running.saturating_sub(duration(self.interval()))
    }

    /// Returns whether `wake` has ended the wait.
    async fn wait(&self, wake: Option<&Notify>) -> bool {
        let left = self.next.load(Relaxed) - self.metadata.storage.clock.steady();
        let woken = async {
            match wake {
                Some(wake) => wake.notified().await,
                None => pending().await,
            }
        };
        tokio::select! {
            biased;
            () = sleep(duration(left.max(PAUSE))) => false,
            () = woken => true,
        }
    }

    async fn warn_while_overdue(&self) {
        sleep(self.longest_round()).await;
        loop {
            warn!(
                task = self.task,
                late = ?self.overdue(),
                "housekeeping is overdue, because its last round has not ended; the store may grow"
            );
            sleep(REMINDER).await;
        }
    }

    fn longest_round(&self) -> Duration {
        duration(self.interval().max(1000)).saturating_mul(1 + INTERVALS)
    }

    fn interval(&self) -> i64 {
        self.metadata.state().configs.number(self.interval)
    }
}
