//! What a process is doing, for its probes and for the other process.

use std::fmt;
use std::str::FromStr;
use std::sync::Arc;
use std::time::Duration;

use kafka_broker::Broker;
use tokio::sync::watch;
use tokio::time::{Instant, sleep_until};

use crate::traffic::Traffic;

/// How long a start may show no progress. It is two of the store's timeouts.
const LEAST_START_PATIENCE: Duration = Duration::from_secs(60);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Role {
    Standby,
    Starting,
    /// Its start shows no progress, and has blocked the thread that would give it up.
    Stalled,
    Serving,
    /// It has a broker, but that has lost its lease.
    CutOff,
    /// It waits for the last requests and for its tasks, and then gives up its lease.
    Stopping,
    Stopped,
}

/// What one process tells the other. As text, it is a word for each field.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Report {
    pub(crate) role: Role,
    pub(crate) id: u64,
    /// The cluster that the process serves, or has served last.
    pub(crate) cluster_id: Option<String>,
}

/// The broker of a process that owns the store, with what else its probes and metrics show.
pub(crate) struct Served {
    pub(crate) broker: Broker,
    /// `None` without `--http`.
    pub(crate) traffic: Option<Traffic>,
    /// The name of each listener with TLS, and the Unix time at which its certificate expires.
    pub(crate) expiries: Vec<(String, watch::Receiver<Option<i64>>)>,
    pub(crate) probes: Probes,
}

/// What the program adds to `/metrics` and to `/ready`.
#[derive(Default)]
pub(crate) struct Probes {
    pub(crate) metrics: Vec<Probe<String>>,
    pub(crate) conditions: Vec<Probe<Result<(), String>>>,
}

type Probe<T> = Box<dyn Fn() -> T + Send + Sync>;

/// Clones share it.
#[derive(Clone)]
pub(crate) struct State {
    /// Random. Of two standbys, the one with the lower id starts.
    pub(crate) id: u64,
    pub(crate) start_patience: Duration,
    now: watch::Sender<Now>,
}

#[derive(Clone)]
struct Now {
    role: Role,
    served: Option<Arc<Served>>,
    cluster_id: Option<String>,
    /// When the role has changed, or a call of the store has ended.
    progressed: Instant,
}

impl Role {
    pub(crate) const ALL: [Self; 7] = [
        Self::Standby,
        Self::Starting,
        Self::Stalled,
        Self::Serving,
        Self::CutOff,
        Self::Stopping,
        Self::Stopped,
    ];

    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Standby => "standby",
            Self::Starting => "starting",
            Self::Stalled => "stalled",
            Self::Serving => "serving",
            Self::CutOff => "cut-off",
            Self::Stopping => "stopping",
            Self::Stopped => "stopped",
        }
    }
}

impl State {
    pub(crate) fn new(lease: Duration) -> Self {
        // While a start waits for its predecessor, it only checks its own lease.
        let start_patience = LEAST_START_PATIENCE.max(lease);
        let now =
            Now { role: Role::Standby, served: None, cluster_id: None, progressed: Instant::now() };
        Self { id: fastrand::u64(..), start_patience, now: watch::Sender::new(now) }
    }

    pub(crate) fn set(&self, role: Role, served: Option<&Arc<Served>>) {
        let cluster_id = served.map(|it| it.broker.cluster_id().replace(char::is_whitespace, "_"));
        let cluster_id = cluster_id.or_else(|| self.now.borrow().cluster_id.clone());
        self.now.send_replace(Now {
            role,
            served: served.cloned(),
            cluster_id,
            progressed: Instant::now(),
        });
    }

    pub(crate) fn note_progress(&self) {
        if self.now.borrow().role == Role::Starting {
            self.now.send_modify(|now| now.progressed = Instant::now());
        }
    }

    /// Resolves when a start has shown no progress for too long.
    pub(crate) async fn until_stalled(&self) {
        while Instant::now() < self.deadline() {
            sleep_until(self.deadline()).await;
        }
    }

    fn deadline(&self) -> Instant {
        self.now.borrow().progressed + self.start_patience
    }

    pub(crate) fn served(&self) -> Option<Arc<Served>> {
        self.now.borrow().served.clone()
    }

    pub(crate) fn report(&self) -> Report {
        let Now { role, served, cluster_id, .. } = self.now.borrow().clone();
        let role = match (role, served) {
            (Role::Starting, _) if Instant::now() > self.deadline() => Role::Stalled,
            (Role::Serving, Some(served)) if !served.broker.has_lease() => Role::CutOff,
            (role, _) => role,
        };
        Report { role, id: self.id, cluster_id }
    }
}

impl Report {
    /// Whether the process shows that the cluster exists. Release 0.1.3 does not tell its id.
    pub(crate) fn has_served(&self) -> bool {
        self.cluster_id.is_some()
            || matches!(self.role, Role::Serving | Role::CutOff | Role::Stopping)
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.role.name(), self.id)?;
        self.cluster_id.iter().try_for_each(|id| write!(f, " {id}"))
    }
}

impl FromStr for Report {
    type Err = ();

    /// Skips further words, which a later version may add.
    fn from_str(text: &str) -> Result<Self, ()> {
        let mut words = text.split_whitespace();
        let name = words.next();
        let role = Role::ALL.into_iter().find(|role| Some(role.name()) == name).ok_or(())?;
        let id = words.next().and_then(|id| id.parse().ok()).ok_or(())?;
        Ok(Self { role, id, cluster_id: words.next().map(String::from) })
    }
}
