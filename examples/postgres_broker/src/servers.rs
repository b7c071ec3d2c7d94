//! Finds the current primary among the hosts in the URL, and connects to it.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::Relaxed};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use deadpool_postgres::ClientWrapper;
use tokio::task::JoinSet;
use tokio::time::timeout;
use tokio_postgres::Client;
use tokio_postgres::config::TargetSessionAttrs;

use crate::identity::Origin;
use crate::parameters::Parameters;
use crate::server::Server;
use crate::timelines::Timelines;
use crate::tls::Tls;
use crate::{Failure, with_causes};

/// The default `connect_timeout`. It applies per server, and includes TLS and authentication.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);
/// How long reopening the store waits for the servers' timelines. It is short because a dead server
/// must not prolong a failover.
const REOPEN_TIMEOUT: Duration = Duration::from_secs(1);

/// What this process has learned about each list of servers. It is global because it must outlive
/// the `Database`, which is created anew each time the broker reopens its store.
static KNOWN: Mutex<BTreeMap<Vec<String>, Arc<Known>>> = Mutex::new(BTreeMap::new());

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
    timelines: Timelines,
    /// Whether each server has had the full timeout to report its timeline.
    is_surveyed: AtomicBool,
    has_connected: AtomicBool,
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
        let names = servers.iter().map(|server| server.name.clone()).collect();
        let mut known = KNOWN.lock().unwrap_or_else(PoisonError::into_inner);
        let known = Arc::clone(known.entry(names).or_default());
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
                    self.known.has_connected.store(true, Relaxed);
                    return Ok(connected);
                }
                Ok(Err(error)) => error,
                Err(_) => format!("no response within {:?}", self.timeout),
            };
            errors.push(format!("{}: {error}", server.name));
        }
        Err(errors.join("; "))
    }

    /// Fails unless `origin` is writable, and no server is known to have a higher timeline.
    pub(crate) fn check_primary(&self, origin: &Origin) -> Result<(), String> {
        if !origin.is_writable {
            return Err("the database does not allow writes".into());
        }
        self.known.timelines.check(origin.history)
    }

    /// Compares the servers before the first connection, because an old primary may be listed first.
    pub(crate) async fn prepare(self: &Arc<Self>) -> Result<(), String> {
        if self.servers.len() == 1 {
            return Ok(());
        }
        let is_surveyed = self.known.is_surveyed.load(Relaxed);
        // With a long `connect_timeout`, a silent replica would use up the whole startup timeout.
        let origins = self.survey(if is_surveyed { REOPEN_TIMEOUT } else { CONNECT_TIMEOUT }).await;
        if self.known.has_connected.load(Relaxed) {
            return Ok(());
        }

        let writable = origins.iter().filter(|(_, origin)| origin.is_writable);
        let (usable, outdated): (Vec<_>, Vec<_>) =
            writable.partition(|(_, origin)| self.check_primary(origin).is_ok());
        let Some(&&(primary, _)) = usable.first() else { return Ok(()) };
        self.known.current.store(primary, Relaxed);
        for &(old, _) in outdated {
            self.check_not_used_since(old, primary).await?;
        }
        Ok(())
    }

    /// Records the timeline of every server that responds within `limit`. Returns these servers'
    /// indexes and origins, in the order of the URL.
    pub(crate) async fn survey(self: &Arc<Self>, limit: Duration) -> Vec<(usize, Origin)> {
        let ask = |index| {
            let servers = Arc::clone(self);
            async move {
                let origin = servers.origin_of(servers.servers.get(index)?);
                Some((index, timeout(servers.timeout.min(limit), origin).await.ok()??))
            }
        };
        let origins = JoinSet::from_iter((0..self.servers.len()).map(ask)).join_all().await;
        self.known.is_surveyed.store(true, Relaxed);

        let mut origins: Vec<_> = origins.into_iter().flatten().collect();
        origins.sort_by_key(|(index, _)| *index);
        origins
    }

    /// Fails if a broker has started on the `old` primary more recently than on the current one.
    /// Each of them may then have records that the other is missing, so the operator must choose.
    async fn check_not_used_since(&self, old: usize, primary: usize) -> Result<(), String> {
        let Some((old, primary)) = self.servers.get(old).zip(self.servers.get(primary)) else {
            return Ok(());
        };
        let limit = self.timeout.min(CONNECT_TIMEOUT);
        let epoch = async |server| timeout(limit, self.ask(server, last_epoch)).await.ok()?;
        match tokio::join!(epoch(old), epoch(primary)) {
            (Some(on_old), Some(on_primary)) if on_old > on_primary => Err(format!(
                "{} has the newest timeline, but a broker has used {} more recently, so each may \
                 have records that the other is missing; list only the server that you want to keep",
                primary.name, old.name
            )),
            _ => Ok(()),
        }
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

        let origin = Origin::of(&client).await?;
        self.known.timelines.record(origin.history, &server.name);
        self.check_primary(&origin)?;
        Ok((client, origin))
    }

    async fn origin_of(&self, server: &Server) -> Option<Origin> {
        let ask = |client: Client| async move {
            let origin = Origin::of(&client).await.ok()?;
            self.known.timelines.record(origin.history, &server.name);
            Some(origin)
        };
        self.ask(server, ask).await
    }

    /// Asks `server` on a connection that then closes cleanly, so that the server logs no error.
    async fn ask<T, F: Future<Output = Option<T>>>(
        &self,
        server: &Server,
        question: impl FnOnce(Client) -> F,
    ) -> Option<T> {
        let (client, connection) = server.connect(&self.tls, "").await.ok()?;
        tokio::join!(question(client), connection).0
    }
}

/// The epoch of the last broker that has started on the server.
async fn last_epoch(client: Client) -> Option<i64> {
    let row = client.query_typed_one("SELECT max(epoch) FROM kafka.logs", &[]).await;
    row.ok()?.try_get(0).ok()
}

impl fmt::Debug for Servers {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(self.servers.iter().map(|server| &server.name)).finish()
    }
}
