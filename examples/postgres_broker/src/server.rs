//! Connects to one of the hosts in the URL.

use std::error::Error as _;
use std::io;

use rustls::AlertDescription;
use tokio_postgres::config::{Host, SslMode};
use tokio_postgres::{Client, Config};

use crate::tls::Tls;
use crate::with_causes;

/// The settings for every PostgreSQL session.
///
/// Synchronous commit makes each commit durable before it returns. `read committed` lets a write
/// see the latest version of a log's row after waiting for its lock, where stricter isolation
/// levels would fail. The statement timeout equals the broker's default store timeout, and ends a
/// statement if the request to cancel it is lost.
const OPTIONS: &str = r"-c synchronous_commit=on -c default_transaction_isolation=read\ committed -c statement_timeout=30s";

pub(crate) struct Server {
    pub(crate) name: String,
    config: Config,
    attempts: &'static [SslMode],
}

impl Server {
    /// Creates a separate `Server` for each host in the connection string, so that each host gets
    /// its own timeout. If the driver were given all hosts, it would wait forever for an
    /// unresponsive host.
    pub(crate) fn list(
        explicit: &Config,
        common: &Config,
        tls: &Tls,
    ) -> Result<Vec<Self>, &'static str> {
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

    /// Returns a client, and the connection that the caller must drive.
    pub(crate) async fn connect(
        &self,
        tls: &Tls,
        options: &str,
    ) -> Result<(Client, impl Future<Output = Result<(), tokio_postgres::Error>> + use<>), String>
    {
        let mut config = self.config.clone();
        config.options(format!("{OPTIONS} {options} {}", config.get_options().unwrap_or_default()));

        let connector = tls.connector().await.map_err(|error| with_causes(&*error))?;
        let mut errors = Vec::new();
        for mode in self.attempts {
            match config.ssl_mode(*mode).connect(connector.clone()).await {
                Ok(connected) => return Ok(connected),
                Err(error) => errors.push(error),
            }
        }
        let mut causes = Vec::from_iter(errors.iter().map(|error| with_causes(error)));
        causes.dedup();
        let hint = errors.last().and_then(|error| self.tls_hint(error));
        Err(causes.join(", and then ") + hint.unwrap_or_default())
    }

    /// Explains the errors after which `psql` would still connect.
    fn tls_hint(&self, error: &tokio_postgres::Error) -> Option<&'static str> {
        let io_error = error.source().and_then(|source| source.downcast_ref::<io::Error>());
        match io_error.and_then(io::Error::get_ref).and_then(|inner| inner.downcast_ref()) {
            // The server sends this alert before its certificate, and does not say what is missing.
            Some(rustls::Error::AlertReceived(AlertDescription::HandshakeFailure)) => Some(
                "; the server offers no TLS algorithm that the broker supports, so check that its \
                 ssl_groups or ssl_ecdh_curve has X25519, prime256v1 or secp384r1, and that its key \
                 is RSA, P-256, P-384 or Ed25519",
            ),
            _ if self.attempts != [SslMode::Prefer] => None,
            Some(_) => Some(
                "; give the server an X.509 version 3 certificate with CA:FALSE and an RSA, P-256, P-384 \
                 or Ed25519 key, signed by a CA in sslrootcert if that is set, or set sslmode=disable to \
                 accept plaintext",
            ),
            None => error
                .as_db_error()
                .filter(|error| error.message().contains("pg_hba.conf"))
                .map(|_| "; if pg_hba.conf allows only hostnossl connections, set sslmode=disable"),
        }
    }
}
