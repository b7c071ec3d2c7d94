//! When a standby takes over.
//!
//! This is a guess, and no consensus. Only the store's fence decides who owns it, so a wrong guess costs
//! a takeover and nothing else.

use std::convert::Infallible;
use std::io;
use std::time::Duration;

use tokio::time::{Instant, sleep, timeout};
use tracing::{error, info, warn};

use crate::state::{Report, Role, State};

/// The pause between two questions to the other process.
pub(crate) const PAUSE: Duration = Duration::from_millis(200);
/// The same while this process owns the store.
const OWNERS_PAUSE: Duration = Duration::from_secs(2);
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
    /// Whether the other process is known to have served, and the id of its cluster if it has told that.
    pub(crate) has_other_served: bool,
    others_cluster: Option<String>,
    /// The two different cluster ids that were logged last.
    logged: Option<[String; 2]>,
}

impl<A: AsyncFn() -> io::Result<Report>> Election<A> {
    pub(crate) fn new(lease: Duration, ask: A) -> Self {
        let patience = lease.max(LEAST_PATIENCE);
        Self {
            ask,
            usual_patience: patience,
            patience,
            has_other_served: false,
            others_cluster: None,
            logged: None,
        }
    }

    /// Waits until the process with this `state` should take the store.
    pub(crate) async fn until_turn(&mut self, state: &State) -> Result<(), &'static str> {
        let id = state.id;
        let mut waited = Duration::ZERO;
        loop {
            let began = Instant::now();
            let answer = self.hear(state).await;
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
                Ok(Report { role: Role::Standby, id: other, .. }) if id < *other => true,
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

    /// Goes on asking while this process owns the store, because the other one may own another store.
    pub(crate) async fn watch(&mut self, state: &State) -> Infallible {
        loop {
            sleep(OWNERS_PAUSE).await;
            let _ = self.hear(state).await;
        }
    }

    /// Asks the other process, and compares its cluster with that of this one.
    async fn hear(&mut self, state: &State) -> io::Result<Report> {
        let answer = timeout(ANSWER_TIME, (self.ask)()).await;
        let answer = answer.unwrap_or_else(|_| Err(io::ErrorKind::TimedOut.into()));
        if let Some(other) = answer.as_ref().ok().filter(|other| other.has_served()) {
            self.has_other_served = true;
            self.others_cluster.clone_from(&other.cluster_id);
        }

        let ids = state.report().cluster_id.zip(self.others_cluster.clone()).map(<[_; 2]>::from);
        if let Some([own, other]) = &ids
            && own != other
            && ids != self.logged
        {
            error!(
                own,
                other, "the two processes have different cluster ids; give both the same store"
            );
            self.logged = ids;
        }
        answer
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
