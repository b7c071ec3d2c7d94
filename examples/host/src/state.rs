//! The process state that is reported to health probes and to the peer.

use std::fmt;
use std::str::FromStr;
use std::sync::Arc;
use std::time::Duration;

use kafka_broker::Broker;
use kafka_broker::internal::Counters;
use tokio::sync::watch;
use tokio::time::{Instant, sleep_until};

use crate::traffic::Traffic;

/// Startup aborts if it makes no progress for this long, or for one lease period if that is longer.
/// This is twice the timeout for store calls.
const MIN_STARTUP_TIMEOUT: Duration = Duration::from_secs(60);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Role {
    Standby,
    Starting,
    /// Startup has hung in a blocking call, so the startup timeout cannot cancel it.
    Stalled,
    Serving,
    /// The broker is running but has lost its lease.
    CutOff,
    /// The process is waiting for in-flight requests and tasks before it releases its lease.
    Stopping,
    Stopped,
}

/// The status that a process reports to its peer in an active/standby pair. It is serialized as
/// space-separated words, one per field.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Report {
    pub(crate) role: Role,
    pub(crate) id: u64,
    /// The id of the cluster that the process is serving, or served most recently.
    pub(crate) cluster_id: Option<String>,
}

/// The running broker, and the other data sources for probes and metrics.
pub(crate) struct Served {
    pub(crate) broker: Broker,
    /// Request latency and per-topic byte counters; `None` without `--http`.
    pub(crate) traffic: Option<Traffic>,
    /// The name of each TLS listener, and its certificate's expiry as a Unix timestamp.
    pub(crate) expiries: Vec<(String, watch::Receiver<Option<i64>>)>,
    pub(crate) probes: Probes,
}

/// The application's additions to `/metrics` and `/ready`.
#[derive(Default)]
pub(crate) struct Probes {
    pub(crate) metrics: Vec<Probe<String>>,
    pub(crate) conditions: Vec<Probe<Result<(), String>>>,
}

type Probe<T> = Box<dyn Fn() -> T + Send + Sync>;

/// A shared handle to the process state.
#[derive(Clone)]
pub(crate) struct State {
    /// A random process id that breaks ties: if both processes are on standby, the one with the
    /// lower id takes over the store.
    pub(crate) id: u64,
    pub(crate) startup_timeout: Duration,
    /// The counters of all brokers of this process. A broker drops batches when it stops, so its own
    /// counter would never be scraped.
    pub(crate) counters: Arc<Counters>,
    now: watch::Sender<Now>,
}

#[derive(Clone)]
struct Now {
    role: Role,
    served: Option<Arc<Served>>,
    cluster_id: Option<String>,
    /// The time of the last role change or completed store call.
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
        // While startup waits for the previous broker's lease, its only store calls are lease
        // checks.
        let startup_timeout = MIN_STARTUP_TIMEOUT.max(lease);
        let now =
            Now { role: Role::Standby, served: None, cluster_id: None, progressed: Instant::now() };
        Self {
            id: fastrand::u64(..),
            startup_timeout,
            counters: Arc::default(),
            now: watch::Sender::new(now),
        }
    }

    pub(crate) fn set(&self, role: Role, served: Option<&Arc<Served>>) {
        let cluster_id = served.map(|served| as_reported(&served.broker.cluster_id()));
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

    /// Resolves when startup has made no progress for `startup_timeout`.
    pub(crate) async fn until_stalled(&self) {
        while Instant::now() < self.deadline() {
            sleep_until(self.deadline()).await;
        }
    }

    fn deadline(&self) -> Instant {
        self.now.borrow().progressed + self.startup_timeout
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

/// Converts a cluster id to the single word that a [`Report`] contains.
pub(crate) fn as_reported(cluster_id: &str) -> String {
    cluster_id.replace(char::is_whitespace, "_")
}

impl Report {
    /// Whether the reporting process has served clients.
    pub(crate) fn has_served(&self) -> bool {
        self.cluster_id.is_some()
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

    /// Parses a status line. Extra words at the end are ignored, because a later release may add
    /// fields.
    fn from_str(text: &str) -> Result<Self, ()> {
        let mut words = text.split_whitespace();
        let name = words.next();
        let role = Role::ALL.into_iter().find(|role| Some(role.name()) == name).ok_or(())?;
        let id = words.next().and_then(|id| id.parse().ok()).ok_or(())?;
        Ok(Self { role, id, cluster_id: words.next().map(String::from) })
    }
}
