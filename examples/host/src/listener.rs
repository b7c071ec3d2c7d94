//! A listener for Kafka clients. A standby process binds the listener's port, but does not accept
//! connections.

use std::io;
use std::net::{Ipv4Addr, Ipv6Addr, SocketAddr};

use examples_support::address::HostPort;
use examples_support::settings;
use kafka_broker::kafka_wire::server::Server;
use kafka_broker::{Broker, Config};
use socket2::SockRef;
use tokio::net::{TcpListener, TcpSocket, lookup_host};
use tokio::sync::watch;
use tokio_util::sync::CancellationToken;
use tracing::{info, warn};

use crate::security::ListenerSecurity;

const BACKLOG: u32 = 1024;

pub(crate) struct Listener {
    /// The listener name; empty if only an address was given.
    pub(crate) name: String,
    pub(crate) advertised: HostPort,
    address: SocketAddr,
    /// A bound socket that reserves the port while the broker is not listening.
    held: Option<TcpSocket>,
    security: ListenerSecurity,
}

impl Listener {
    pub(crate) async fn bind(
        spec: settings::Listener,
        security: ListenerSecurity,
    ) -> Result<Self, String> {
        let settings::Listener { name, address: configured, advertised, .. } = spec;
        let bound =
            bind_first(&configured).await.and_then(|socket| Ok((socket.local_addr()?, socket)));
        let (address, socket) = bound.map_err(|error| format!("{configured}: {error}"))?;

        let default_host = match (address.ip().is_unspecified(), name.is_empty()) {
            (true, _) => String::new(),
            (false, true) => address.ip().to_string(),
            (false, false) => configured.host,
        };
        let mut advertised = advertised.unwrap_or(HostPort { host: default_host, port: 0 });
        if advertised.port == 0 {
            advertised.port = address.port();
        }
        if advertised.host.is_empty() {
            advertised.host = "localhost".into();
            warn!(
                "advertising {advertised} for {address}, which only clients on this machine can reach; \
                 set advertised.listeners or --advertise"
            );
        }
        Ok(Self { name, advertised, address, held: reserve(socket), security })
    }

    /// Reserves the port again after the socket from [`listen`](Self::listen) has been dropped.
    pub(crate) fn hold(&mut self) -> Result<(), String> {
        if self.held.is_none() {
            self.held = reserve(bind(self.address).map_err(|error| self.describe_error(&error))?);
        }
        Ok(())
    }

    pub(crate) fn listen(&mut self) -> Result<TcpListener, String> {
        let socket = self.held.take().map_or_else(|| bind(self.address), Ok);
        socket
            .and_then(|socket| socket.listen(BACKLOG))
            .map_err(|error| self.describe_error(&error))
    }

    pub(crate) fn uses_tls(&self) -> bool {
        self.security.tls.is_some()
    }

    /// Returns the listener's name and a watch channel with its certificate's expiry time. Returns
    /// `None` if the listener does not use TLS.
    pub(crate) fn expiry(&self) -> Option<(String, watch::Receiver<Option<i64>>)> {
        Some((self.name.clone(), self.security.tls.as_ref()?.expiry()))
    }

    /// Returns a future that serves clients on `socket` until `stop` is cancelled. It uses a clone
    /// of `server`, so all listeners share the same limits.
    pub(crate) fn serve(
        &self,
        socket: TcpListener,
        broker: &Broker,
        server: &Server,
        stop: &CancellationToken,
    ) -> impl Future<Output = ()> + Send + use<> {
        let mut server = server.clone().with_listener_name(self.name.as_str());
        if let Some(sasl) = &self.security.sasl {
            server = sasl.require(server, broker);
            if !sasl.has_users(broker) {
                warn!(
                    "listener {} has no users, so no client can authenticate; add one with --first-user",
                    self.name
                );
            }
        }

        match self.name.as_str() {
            "" => info!("listens on {}", self.address),
            name => info!("listens on {} as {name}", self.address),
        }
        let tls = self.security.tls.clone();
        let stop = stop.clone();
        async move {
            match &tls {
                None => server.serve(socket, stop.cancelled()).await,
                Some(tls) => {
                    // The certificates may have changed while this process was the standby.
                    tls.refresh().await;
                    let wrap = |stream, peer| tls.accept(stream, peer);
                    let serving = server.serve_with_peer(socket, stop.cancelled(), wrap);
                    tokio::join!(serving, stop.run_until_cancelled(tls.watch_files()));
                }
            }
        }
    }

    fn describe_error(&self, error: &io::Error) -> String {
        format!("{}: {error}", self.address)
    }
}

/// Adds the active listeners to `config`, so that DescribeConfigs reports them.
pub(crate) fn describe(listeners: &[Listener], config: Config) -> Config {
    let mut addresses = Vec::new();
    let mut protocols = Vec::new();
    for Listener { name, address, security, .. } in listeners {
        let name = if name.is_empty() { "PLAINTEXT" } else { name };
        addresses.push(format!("{name}://{address}"));
        protocols.push(format!("{name}:{}", security.protocol));
    }
    config
        .with_described("listeners", addresses.join(","))
        .with_described("listener.security.protocol.map", protocols.join(","))
}

/// Binds the first available address of `host`. As in Kafka, an empty host means all interfaces,
/// including IPv6 if available.
async fn bind_first(HostPort { host, port }: &HostPort) -> io::Result<TcpSocket> {
    if host.is_empty() {
        return match bind((Ipv6Addr::UNSPECIFIED, *port).into()) {
            Err(error) if error.kind() != io::ErrorKind::AddrInUse => {
                bind((Ipv4Addr::UNSPECIFIED, *port).into())
            }
            bound => bound,
        };
    }

    let mut result = Err(io::ErrorKind::AddrNotAvailable.into());
    for address in lookup_host((host.as_str(), *port)).await? {
        result = result.or_else(|_| bind(address));
    }
    result
}

/// Keeps a bound socket, to reserve its port. On Apple's systems it closes the socket, because a
/// connection to a socket that is bound but not listening hangs there instead of being refused.
fn reserve(socket: TcpSocket) -> Option<TcpSocket> {
    (!cfg!(target_vendor = "apple")).then_some(socket)
}

fn bind(address: SocketAddr) -> io::Result<TcpSocket> {
    let socket = if address.is_ipv4() { TcpSocket::new_v4() } else { TcpSocket::new_v6() }?;
    // Set SO_REUSEADDR, because connections from a previous run may be in TIME_WAIT. Skip it on
    // Windows, where it would let other processes share the port.
    socket.set_reuseaddr(cfg!(unix))?;
    if address.ip() == Ipv6Addr::UNSPECIFIED {
        // The default for dual-stack sockets varies between operating systems.
        SockRef::from(&socket).set_only_v6(false)?;
    }
    socket.bind(address)?;
    Ok(socket)
}
