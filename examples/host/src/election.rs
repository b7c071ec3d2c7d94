//! Failure detection: decides when a standby takes over.
//!
//! This is a heuristic, not consensus. The store enforces ownership through fencing, so a wrong
//! decision costs only an unnecessary failover.

use std::io;
use std::time::Duration;

use tokio::time::{Instant, sleep, timeout};
use tracing::{error, info, warn};

use crate::state::{Report, Role, State};

/// The interval at which a standby polls its peer.
pub(crate) const POLL_INTERVAL: Duration = Duration::from_millis(200);
/// The interval at which the active process, which owns the store, polls its peer.
const OWNER_POLL_INTERVAL: Duration = Duration::from_secs(2);
const POLL_TIMEOUT: Duration = Duration::from_secs(1);
/// The minimum failover timeout. A single late response must not cause a failover.
const MIN_FAILOVER_TIMEOUT: Duration = Duration::from_secs(2);
const LONGEST_BACKOFF: Duration = Duration::from_secs(900);

pub(crate) struct Election<A> {
    /// Requests the peer's status.
    ask: A,
    /// The initial failover timeout: how long a standby waits for a sign that its peer owns the
    /// store before it takes over.
    base_timeout: Duration,
    /// The current failover timeout. It grows each time the peer fences this process, and returns
    /// to `base_timeout` when the peer responds to a poll.
    failover_timeout: Duration,
    /// The pause after the last startup that found a different cluster.
    wrong_store_pause: Duration,
    /// Whether to take over without waiting, because only this process may know that the store has
    /// lost writes. It is cleared if the peer has already taken over.
    pub(crate) is_urgent: bool,
    /// The cluster that the peer is known to have served.
    pub(crate) others_cluster: Option<String>,
    /// The last pair of mismatched cluster ids that was logged.
    logged: Option<[String; 2]>,
}

impl<A: AsyncFn() -> io::Result<Report>> Election<A> {
    pub(crate) fn new(lease: Duration, ask: A) -> Self {
        let failover_timeout = lease.max(MIN_FAILOVER_TIMEOUT);
        Self {
            ask,
            base_timeout: failover_timeout,
            failover_timeout,
            wrong_store_pause: failover_timeout,
            is_urgent: false,
            others_cluster: None,
            logged: None,
        }
    }

    /// Waits until this process should take over the store.
    pub(crate) async fn until_turn(&mut self, state: &State) -> Result<(), &'static str> {
        let id = state.id;
        let mut waited = Duration::ZERO;
        loop {
            let began = Instant::now();
            let response = self.poll_peer(state).await;
            if response.is_ok() {
                self.failover_timeout = self.base_timeout;
            }

            let is_turn = match &response {
                Ok(other) if other.id == id => {
                    return Err(
                        "--standby names this process; set it to the other process's --http address",
                    );
                }
                Ok(Report { role: Role::Starting | Role::Serving | Role::Stopping, .. }) => {
                    waited = Duration::ZERO;
                    self.is_urgent = false;
                    false
                }
                Ok(Report { role: Role::Stopped, .. }) => true,
                Ok(Report { role: Role::Standby, id: other, .. }) if id < *other => true,
                _ => self.is_urgent || waited >= self.failover_timeout,
            };
            if is_turn {
                match response {
                    Ok(other) => info!(other = other.role.name(), "taking over the store"),
                    Err(error) => warn!(%error, "peer is not responding; taking over the store"),
                }
                return Ok(());
            }

            sleep(POLL_INTERVAL).await;
            // Time during which this process was suspended does not count against the peer.
            waited += began.elapsed().min(POLL_TIMEOUT + POLL_INTERVAL);
        }
    }

    /// Keeps polling the peer while this process owns the store. This detects a peer that is
    /// mistakenly configured with a different store.
    pub(crate) async fn watch(&mut self, state: &State) -> ! {
        loop {
            sleep(OWNER_POLL_INTERVAL).await;
            let _ = self.poll_peer(state).await;
        }
    }

    /// Polls the peer, and logs an error if its cluster id differs from ours.
    async fn poll_peer(&mut self, state: &State) -> io::Result<Report> {
        let response = timeout(POLL_TIMEOUT, (self.ask)()).await;
        let response = response.unwrap_or_else(|_| Err(io::ErrorKind::TimedOut.into()));
        if let Some(other) = response.as_ref().ok().filter(|other| other.has_served()) {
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
        response
    }

    /// Increases the failover timeout after the peer has fenced this process. Fencing proves that
    /// the peer is alive, so failed polls may only mean a network partition. The longer timeout
    /// applies until the peer responds again.
    pub(crate) fn note_fence(&mut self) {
        self.failover_timeout =
            (self.failover_timeout * 4).min(LONGEST_BACKOFF).max(self.base_timeout);
    }

    /// Waits after a startup that found a different cluster. The pause grows, because each attempt
    /// fences any broker that serves that cluster.
    pub(crate) async fn avoid_wrong_store(&mut self) {
        self.wrong_store_pause = (self.wrong_store_pause * 4).min(LONGEST_BACKOFF);
        sleep(self.wrong_store_pause).await;
    }

    /// Waits after a failed startup, to give the peer a chance to take over the store.
    pub(crate) async fn yield_to_peer(&self) {
        sleep(self.base_timeout * 2).await;
    }
}
