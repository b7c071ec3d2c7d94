//! Finds the current primary among the hosts in the URL, and connects to it.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::Relaxed};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use deadpool_postgres::ClientWrapper;
use tokio::task::JoinSet;
use tokio::time::timeout;
use tokio_postgres::config::TargetSessionAttrs;

use crate::identity::{Hidden, Origin};
use crate::parameters::Parameters;
use crate::primary::{Choice, Report, Writes};
use crate::server::Server;
use crate::tls::Tls;
use crate::{Failure, with_causes};

/// The default `connect_timeout`. It applies per server, and includes TLS and authentication.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);
/// How long reopening the store waits for the servers' reports. It is short because a dead server
/// must not prolong a failover.
const REOPEN_TIMEOUT: Duration = Duration::from_secs(1);

/// What this process has learned about the servers of each URL. It is global because it must outlive
/// the `Database`, which is created anew each time the broker reopens its store.
static KNOWN: Mutex<BTreeMap<String, Arc<Known>>> = Mutex::new(BTreeMap::new());

pub(crate) struct Servers {
    servers: Vec<Server>,
    known: Arc<Known>,
    timeout: Duration,
    pub(crate) tls: Tls,
}

#[derive(Default)]
struct Known {
    /// The index of the server that accepted the last connection. That server is tried first, so a
    /// dead server delays only one connection attempt.
    current: AtomicUsize,
    choice: Mutex<Choice>,
    hidden: Hidden,
    /// Whether each server has had the full timeout to respond.
    is_surveyed: AtomicBool,
}

impl Servers {
    /// Parses `url` without connecting.
    pub(crate) fn new(url: &str) -> Result<Self, Failure> {
        let parameters = Parameters::new(url)?;
        let tls = Tls::new(&parameters)?;

        let mut common = parameters.common()?;
        let timeout = common.get_connect_timeout().copied().unwrap_or(CONNECT_TIMEOUT);
        // `Origin::of` finds a read-only server, which saves the driver's round trip.
        common.target_session_attrs(TargetSessionAttrs::Any);
        // The driver's timeout covers only the TCP connect. Halving it leaves time to try a host's
        // second address.
        common.connect_timeout(timeout / 2);

        let servers = Server::list(&parameters.explicit, &common, &tls)?;
        let mut known = KNOWN.lock().unwrap_or_else(PoisonError::into_inner);
        let known = Arc::clone(known.entry(url.into()).or_default());
        Ok(Self { servers, known, timeout, tls })
    }

    /// Connects with the additional session settings in `options`. The error lists each server's
    /// failure.
    pub(crate) async fn connect(&self, options: &str) -> Result<(ClientWrapper, Origin), String> {
        let current = &self.known.current;
        let in_turn = self.servers.iter().enumerate().cycle().skip(current.load(Relaxed));
        let mut errors = Vec::new();
        for (index, server) in in_turn.take(self.servers.len()) {
            let error = match timeout(self.timeout, self.connect_to(server, options)).await {
                Ok(Ok(connected)) => {
                    current.store(index, Relaxed);
                    return Ok(connected);
                }
                Ok(Err(error)) => error,
                Err(_) => format!("no response within {:?}", self.timeout),
            };
            errors.push(format!("{}: {error}", server.name));
        }
        Err(errors.join("; "))
    }

    /// Fails unless `origin` is writable, and the last survey has not excluded it.
    pub(crate) fn check_primary(&self, origin: &Origin) -> Result<(), String> {
        if !origin.is_writable {
            return Err("the database does not allow writes".into());
        }
        self.choice().check_excluded(origin)
    }

    /// Records that a broker of this process starts on `origin`, which rules out lower timelines.
    pub(crate) fn record_startup(&self, origin: &Origin) {
        self.choice().record(origin, i64::MAX);
    }

    /// Compares the servers before the store is opened, because several may be writable.
    pub(crate) async fn prepare(self: &Arc<Self>) -> Result<(), String> {
        if self.servers.len() == 1 {
            return Ok(());
        }
        // A slow response must not end a conflict.
        let is_urgent = self.known.is_surveyed.load(Relaxed) && self.choice().conflict.is_none();
        // With a long `connect_timeout`, a silent replica would use up the whole startup timeout.
        self.survey(if is_urgent { REOPEN_TIMEOUT } else { CONNECT_TIMEOUT }).await
    }

    /// Chooses the primary among the servers that respond within `limit`. Fails if several are
    /// writable, and none of them supersedes the others.
    pub(crate) async fn survey(self: &Arc<Self>, limit: Duration) -> Result<(), String> {
        let ask = |index| {
            let servers = Arc::clone(self);
            async move {
                let report = servers.report_of(servers.servers.get(index)?);
                timeout(servers.timeout.min(limit), report).await.ok()?
            }
        };
        let reports = JoinSet::from_iter((0..self.servers.len()).map(ask)).join_all().await;
        self.known.is_surveyed.store(true, Relaxed);

        let index = |it: &Report| self.servers.iter().position(|s| s.name == it.origin.server);
        let mut reports = Vec::from_iter(reports.into_iter().flatten());
        reports.sort_by_key(index);
        let mut choice = self.choice();
        if let Some(primary) = choice.update(&reports).and_then(index) {
            self.known.current.store(primary, Relaxed);
        }
        choice.conflict.clone().map_or(Ok(()), Err)
    }

    async fn connect_to(
        &self,
        server: &Server,
        options: &str,
    ) -> Result<(ClientWrapper, Origin), String> {
        let (client, connection) = server.connect(&self.tls, options).await?;
        let task = tokio::spawn(async {
            if let Err(error) = connection.await {
                tracing::warn!("PostgreSQL connection lost: {}", with_causes(&error));
            }
        });
        let client = ClientWrapper::new(client, task);

        let origin = Origin::of(&client, &server.name, &self.known.hidden).await?;
        self.check_primary(&origin)?;
        // Reading the epoch takes a round trip, and matters only if a higher timeline is known.
        if self.choice().check_age(&origin, None).is_err() {
            let writes = Writes::of(&client, &origin).await;
            self.choice().check_age(&origin, writes)?;
        }
        Ok((client, origin))
    }

    /// Asks `server` on a connection that then closes cleanly, so that the server logs no error.
    async fn report_of(&self, server: &Server) -> Option<Report> {
        let (client, connection) = server.connect(&self.tls, "-c lock_timeout=500ms").await.ok()?;
        let ask = async move {
            let origin = Origin::of(&client, &server.name, &self.known.hidden).await.ok()?;
            Some(Report::of(&client, origin).await)
        };
        tokio::join!(ask, connection).0
    }

    fn choice(&self) -> MutexGuard<'_, Choice> {
        self.known.choice.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl fmt::Debug for Servers {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(self.servers.iter().map(|server| &server.name)).finish()
    }
}
