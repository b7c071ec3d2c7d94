//! When a standby takes over.
//!
//! This is a guess, and no consensus. Only the store's fence decides who owns it, so a wrong guess costs
//! a takeover and nothing else.

use std::io;
use std::time::Duration;

use tokio::time::{Instant, sleep, timeout};
use tracing::{info, warn};

use crate::state::{Report, Role};

/// The pause between two questions to the other process.
pub(crate) const PAUSE: Duration = Duration::from_millis(200);
const ANSWER_TIME: Duration = Duration::from_secs(1);
/// One late answer must not start a takeover.
const LEAST_PATIENCE: Duration = Duration::from_secs(2);
const LONGEST_BACKOFF: Duration = Duration::from_secs(900);

pub(crate) struct Election<A> {
    /// Asks the other process what it is doing.
    ask: A,
    /// How long the other process may give no sign that it owns the store.
    usual_patience: Duration,
    /// The same, but longer after this process was deposed by one that it cannot see.
    patience: Duration,
}

impl<A: AsyncFn() -> io::Result<Report>> Election<A> {
    pub(crate) fn new(lease: Duration, ask: A) -> Self {
        let patience = lease.max(LEAST_PATIENCE);
        Self { ask, usual_patience: patience, patience }
    }

    /// Waits until the process with this `id` should take the store.
    pub(crate) async fn until_turn(&mut self, id: u64) -> Result<(), &'static str> {
        let mut waited = Duration::ZERO;
        loop {
            let began = Instant::now();
            let answer = timeout(ANSWER_TIME, (self.ask)()).await;
            let answer = answer.unwrap_or_else(|_| Err(io::ErrorKind::TimedOut.into()));
            if answer.is_ok() {
                self.patience = self.usual_patience;
            }

            let is_turn = match &answer {
                Ok(other) if other.id == id => {
                    return Err("--standby names this process; give the --http of the other one");
                }
                Ok(Report { role: Role::Starting | Role::Serving | Role::Stopping, .. }) => {
                    waited = Duration::ZERO;
                    false
                }
                Ok(Report { role: Role::Stopped, .. }) => true,
                Ok(Report { role: Role::Standby, id: other }) if id < *other => true,
                _ => waited >= self.patience,
            };
            if is_turn {
                match answer {
                    Ok(other) => info!(other = other.role.name(), "takes the store"),
                    Err(error) => warn!(%error, "takes the store: the other process is silent"),
                }
                return Ok(());
            }

            sleep(PAUSE).await;
            // The time for which this process was frozen says nothing about the other.
            waited += began.elapsed().min(ANSWER_TIME + PAUSE);
        }
    }

    /// Backs off until the other process answers. It has taken the store, so its silence may only mean
    /// that the two cannot see each other.
    pub(crate) fn note_fence(&mut self) {
        self.patience = (self.patience * 4).min(LONGEST_BACKOFF).max(self.usual_patience);
    }

    /// Waits long enough after a failed start for the other process to try.
    pub(crate) async fn give_way(&self) {
        sleep(self.usual_patience * 2).await;
    }
}
