//! Listen addresses and advertised addresses.

use std::io;
use std::net::{SocketAddr, ToSocketAddrs};

use tokio::net::TcpSocket;
use tracing::{info, warn};

use crate::sockets::bind;

/// The settings of a listener that every node opens. Unstable, for the `broker` binary only.
#[derive(Debug, Clone)]
pub struct Listener {
    /// The listener name. If empty, the security protocol's name is used.
    pub name: String,
    /// The first node's `HOST:PORT`. The other nodes use consecutive ports.
    pub listen: String,
    /// The first node's advertised address; the others use consecutive ports. Port 0 means the port
    /// that the node listens on.
    pub advertise: Option<(String, u16)>,
    /// Whether clients must authenticate.
    pub has_sasl: bool,
    /// Whether clients must use TLS.
    pub has_tls: bool,
}

/// A listener with a socket for each node.
pub(crate) struct Bound {
    pub(crate) listener: Listener,
    pub(crate) sockets: Vec<Socket>,
}

pub(crate) struct Socket {
    pub(crate) socket: TcpSocket,
    pub(crate) address: SocketAddr,
    /// The advertised host and port.
    pub(crate) advertised: (String, u16),
}

/// Binds the listeners. A failure is an error only for the first listener; any other listener that
/// fails is skipped with a warning. This is because configs written for containers often have an
/// extra listener on a hostname that does not exist locally.
pub(crate) fn bind_all(listeners: Vec<Listener>, nodes: usize) -> io::Result<Vec<Bound>> {
    let mut bound_listeners: Vec<Bound> = Vec::new();
    for listener in listeners {
        if let Some((_, port)) = listener.advertise {
            after(port, u16::try_from(nodes - 1).unwrap_or(u16::MAX))?;
        }

        let sockets = listener
            .sockets(nodes, &bound_listeners)
            .map_err(|error| listener.cannot_listen(&error));
        let sockets = match sockets {
            Ok(sockets) => sockets,
            Err(error) if bound_listeners.is_empty() => return Err(error),
            Err(error) => {
                warn!("skipping listener {}: {error}", listener.name());
                continue;
            }
        };

        let bound = Bound { listener, sockets };
        if !bound_listeners.is_empty() {
            let Listener { name, listen, .. } = &bound.listener;
            info!(
                "started listener {name} on {listen}, advertised as {}",
                bound.bootstrap_servers()
            );
        }
        bound_listeners.push(bound);
    }
    Ok(bound_listeners)
}

impl Listener {
    pub(crate) fn name(&self) -> &str {
        match (self.name.as_str(), self.has_sasl, self.has_tls) {
            ("", false, false) => "PLAINTEXT",
            ("", false, true) => "SSL",
            ("", true, false) => "SASL_PLAINTEXT",
            ("", true, true) => "SASL_SSL",
            (name, ..) => name,
        }
    }

    pub(crate) fn cannot_listen(&self, error: &io::Error) -> io::Error {
        io::Error::new(error.kind(), format!("cannot listen on {}: {error}", self.listen))
    }

    fn sockets(&self, nodes: usize, others: &[Bound]) -> io::Result<Vec<Socket>> {
        let mut first = Err(invalid("the hostname did not resolve"));
        let mut addresses = self.listen.to_socket_addrs()?;
        while first.is_err()
            && let Some(address) = addresses.next()
        {
            first = self.socket(address, 0, others).map(|socket| (address, socket));
        }

        let (address, socket) = first?;
        let rest = (1..).take(nodes - 1).map(|number| self.socket(address, number, others));
        [Ok(socket)].into_iter().chain(rest).collect()
    }

    /// Binds the socket for the node with zero-based index `number`.
    fn socket(&self, first: SocketAddr, number: u16, others: &[Bound]) -> io::Result<Socket> {
        let socket = bind(SocketAddr::new(first.ip(), after(first.port(), number)?))?;
        let address = socket.local_addr()?;

        // Two sockets can bind one port as long as neither listens.
        let overlaps = |other: &Socket| {
            let hosts = [address.ip(), other.address.ip()];
            let shares_host =
                hosts[0] == hosts[1] || hosts.iter().any(|host| host.is_unspecified());
            shares_host && other.address.port() == address.port()
        };
        if others.iter().flat_map(|bound| &bound.sockets).any(overlaps) {
            return Err(invalid("another listener already uses that port"));
        }

        let advertised = match &self.advertise {
            Some((host, 0)) => (host.clone(), address.port()),
            Some((host, port)) => (host.clone(), after(*port, number)?),
            None if address.ip().is_unspecified() => ("localhost".into(), address.port()),
            None => (address.ip().to_string(), address.port()),
        };
        Ok(Socket { socket, address, advertised })
    }
}

impl Bound {
    pub(crate) fn host(&self) -> &str {
        self.sockets.first().map_or("", |socket| &socket.advertised.0)
    }

    pub(crate) fn bootstrap_servers(&self) -> String {
        Vec::from_iter(self.sockets.iter().map(Socket::advertised)).join(",")
    }
}

impl Socket {
    /// Formats the advertised address as `host:port`, with brackets around an IPv6 address.
    pub(crate) fn advertised(&self) -> String {
        let (host, port) = &self.advertised;
        if host.contains(':') { format!("[{host}]:{port}") } else { format!("{host}:{port}") }
    }
}

/// Adds `number` to `port`. Port 0 is unchanged, so that each node picks a free port.
fn after(port: u16, number: u16) -> io::Result<u16> {
    let later = if port == 0 { Some(0) } else { port.checked_add(number) };
    later.ok_or_else(|| invalid("the nodes need ports above 65535"))
}

pub(crate) fn invalid(error: impl Into<Box<dyn std::error::Error + Send + Sync>>) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidInput, error)
}
