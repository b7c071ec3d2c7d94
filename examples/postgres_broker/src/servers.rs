//! Finds the writable primary among the hosts in the URL, and connects to it.

use std::error::Error as _;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::time::Duration;
use std::{fmt, io};

use deadpool_postgres::ClientWrapper;
use tokio::time::timeout;
use tokio_postgres::Config;
use tokio_postgres::config::{Host, SslMode, TargetSessionAttrs};

use crate::identity::Origin;
use crate::parameters::Parameters;
use crate::tls::Tls;
use crate::{Failure, with_causes};

/// The settings for every PostgreSQL session.
///
/// Synchronous commit makes each commit durable before it returns. `read committed` lets a write
/// see the latest version of a log's row after waiting for its lock, where stricter isolation
/// levels would fail. The statement timeout equals the broker's default store timeout, and ends a
/// statement if the request to cancel it is lost.
const OPTIONS: &str = r"-c synchronous_commit=on -c default_transaction_isolation=read\ committed -c statement_timeout=30s";
/// The default `connect_timeout`. It applies per server, and includes TLS and authentication.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);

pub(crate) struct Servers {
    servers: Vec<Server>,
    /// The index of the server that accepted the last connection. That server is tried first, so a
    /// dead server delays only one connection attempt.
    current: AtomicUsize,
    timeout: Duration,
    pub(crate) tls: Tls,
}

struct Server {
    name: String,
    config: Config,
    attempts: &'static [SslMode],
}

impl Servers {
    /// Parses `url` without connecting.
    pub(crate) fn new(url: &str) -> Result<Self, Failure> {
        let parameters = Parameters::new(url)?;
        let tls = Tls::new(&parameters)?;

        let mut common = parameters.common()?;
        let timeout = common.get_connect_timeout().copied().unwrap_or(CONNECT_TIMEOUT);
        // `Origin::of` rejects a read-only server, which saves the driver's round trip.
        common.target_session_attrs(TargetSessionAttrs::Any);
        // The driver's timeout covers only the TCP connect. Halving it leaves time to try a host's
        // second address.
        common.connect_timeout(timeout / 2);

        let servers = Server::list(&parameters.explicit, &common, &tls)?;
        Ok(Self { servers, current: AtomicUsize::new(0), timeout, tls })
    }

    /// Connects with the additional session settings in `options`. The error lists each server's
    /// failure.
    pub(crate) async fn connect(&self, options: &str) -> Result<(ClientWrapper, Origin), String> {
        let in_turn = self.servers.iter().enumerate().cycle().skip(self.current.load(Relaxed));
        let mut errors = Vec::new();
        for (index, server) in in_turn.take(self.servers.len()) {
            let connect = async {
                let client = server.connect(&self.tls, options).await?;
                Origin::of(&client).await.map(|origin| (client, origin))
            };
            let error = match timeout(self.timeout, connect).await {
                Ok(Ok(connected)) => {
                    self.current.store(index, Relaxed);
                    return Ok(connected);
                }
                Ok(Err(error)) => error,
                Err(_) => format!("no response within {:?}", self.timeout),
            };
            errors.push(format!("{}: {error}", server.name));
        }
        Err(errors.join("; "))
    }
}

impl Server {
    /// Creates a separate `Server` for each host in the connection string, so that each host gets
    /// its own timeout. If the driver were given all hosts, it would wait forever for an
    /// unresponsive host.
    fn list(explicit: &Config, common: &Config, tls: &Tls) -> Result<Vec<Self>, &'static str> {
        let addresses = explicit.get_hostaddrs();
        let hosts = match explicit.get_hosts() {
            // TLS requires a server name.
            [] => addresses.iter().map(|address| Host::Tcp(address.to_string())).collect(),
            hosts => hosts.to_vec(),
        };
        let ports = match explicit.get_ports() {
            [] => vec![5432; hosts.len()],
            [port] => vec![*port; hosts.len()],
            ports => ports.to_vec(),
        };
        if hosts.is_empty() {
            return Err("the URL has no host; write postgres://USER@HOST:PORT/DATABASE");
        }
        if ports.len() != hosts.len() || ![0, hosts.len()].contains(&addresses.len()) {
            return Err("the URL must list the same number of hosts, ports and addresses");
        }

        let server = |(index, (host, port)): (usize, (Host, u16))| {
            let mut config = common.clone();
            config.port(port);
            if let Some(address) = addresses.get(index) {
                config.hostaddr(*address);
            }
            let (name, attempts) = match host {
                Host::Tcp(host) => {
                    config.host(&host);
                    (format!("{host}:{port}"), tls.attempts)
                }
                #[cfg(unix)]
                Host::Unix(directory) => {
                    config.host_path(&directory);
                    // Unix sockets never use TLS, regardless of `sslmode`.
                    let attempts =
                        if addresses.is_empty() { &[SslMode::Disable] } else { tls.attempts };
                    (directory.display().to_string(), attempts)
                }
            };
            Self { name, config, attempts }
        };
        Ok(hosts.into_iter().zip(ports).enumerate().map(server).collect())
    }

    async fn connect(&self, tls: &Tls, options: &str) -> Result<ClientWrapper, String> {
        let mut config = self.config.clone();
        config.options(format!("{OPTIONS} {options} {}", config.get_options().unwrap_or_default()));

        let connector = tls.connector().await.map_err(|error| with_causes(&*error))?;
        let mut errors = Vec::new();
        for mode in self.attempts {
            match config.ssl_mode(*mode).connect(connector.clone()).await {
                Ok((client, connection)) => {
                    let task = tokio::spawn(async {
                        if let Err(error) = connection.await {
                            tracing::warn!("PostgreSQL connection lost: {}", with_causes(&error));
                        }
                    });
                    return Ok(ClientWrapper::new(client, task));
                }
                Err(error) => errors.push(error),
            }
        }
        let mut causes = Vec::from_iter(errors.iter().map(|error| with_causes(error)));
        causes.dedup();
        let hint = errors.last().filter(|_| self.attempts == [SslMode::Prefer]).and_then(tls_hint);
        Err(causes.join(", and then ") + hint.unwrap_or_default())
    }
}

/// Explains the errors with `sslmode=prefer` after which `psql` would still connect.
fn tls_hint(error: &tokio_postgres::Error) -> Option<&'static str> {
    let io_error = error.source().and_then(|source| source.downcast_ref::<io::Error>());
    if io_error.and_then(io::Error::get_ref).is_some_and(|inner| inner.is::<rustls::Error>()) {
        Some(
            "; give the server an X.509 version 3 certificate with CA:FALSE and an RSA, P-256, P-384 \
             or Ed25519 key, signed by a CA in sslrootcert if that is set, or set sslmode=disable to \
             accept plaintext",
        )
    } else if error.as_db_error().is_some_and(|error| error.message().contains("pg_hba.conf")) {
        Some("; if pg_hba.conf allows only hostnossl connections, set sslmode=disable")
    } else {
        None
    }
}

impl fmt::Debug for Servers {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(self.servers.iter().map(|server| &server.name)).finish()
    }
}
