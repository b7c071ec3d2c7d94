//! Tracks the upstream brokers, and runs a proxy listener for each.

use std::collections::HashMap;
use std::io;
use std::net::SocketAddr;
use std::sync::{Arc, Mutex};

use kafka_wire::internal::Linger;
use kafka_wire::server::{Gate, Limits, Peer};
use tokio::io::AsyncWriteExt;
use tokio::net::{TcpListener, TcpStream};
use tokio::time::{Instant, timeout};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

use crate::proxy::rewrite::{Rewriter, Rules};
use crate::proxy::{Result, connection, lock, say};

/// The proxy's shared state: the upstream brokers, and the proxy addresses at which clients reach
/// them.
#[derive(Debug)]
pub(crate) struct Cluster {
    listen: SocketAddr,
    /// The host that clients are told to connect to.
    pub(crate) host: String,
    pub(crate) rules: Rules,
    /// Limits client connections and partially received frames across all listeners.
    pub(crate) clients: Gate,
    /// A separate budget for partially received broker frames, so that clients cannot exhaust it.
    pub(crate) brokers: Gate,
    pub(crate) stop: CancellationToken,
    /// The tasks of the listeners.
    pub(crate) tasks: TaskTracker,
    known: Mutex<HashMap<Name, Broker>>,
}

/// Identifies an upstream broker, by node id or by address.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub(crate) enum Name {
    /// A broker with a node id. Its address can change.
    Node(i32),
    /// A broker known only by its address, or a node with several addresses.
    Address(String),
}

#[derive(Debug)]
struct Broker {
    port: u16,
    upstream: Upstream,
}

/// The broker that a listener forwards to.
#[derive(Debug, Clone)]
pub(crate) struct Upstream {
    /// The broker's address. It is updated when a response reports a new one.
    address: Arc<Mutex<String>>,
    /// Whether the upstream node is a KRaft controller. A controller's responses list other
    /// controllers instead of brokers.
    is_controller: bool,
}

impl Upstream {
    pub(crate) fn new(address: String, is_controller: bool) -> Self {
        Self { address: Arc::new(Mutex::new(address)), is_controller }
    }

    /// The address as `HOST:PORT`.
    pub(crate) fn address(&self) -> String {
        lock(&self.address).clone()
    }
}

impl Cluster {
    pub(crate) fn new(listen: SocketAddr, host: String, rules: Rules, limits: Limits) -> Self {
        let clients = Gate::new(limits.clone());
        let brokers = Gate::new(limits);
        let (stop, tasks, known) = Default::default();
        Self { listen, host, rules, clients, brokers, stop, tasks, known }
    }

    /// Returns the proxy port on which clients reach the upstream broker at `address`. The first
    /// call for a broker starts its listener; if that fails, the next call tries again.
    pub(crate) fn port(
        self: &Arc<Self>,
        name: Name,
        address: String,
        is_controller: bool,
    ) -> io::Result<u16> {
        let mut known = lock(&self.known);
        if let Some(broker) = known.get(&name) {
            *lock(&broker.upstream.address) = address;
            return Ok(broker.port);
        }

        let listener = self.bind(&name, &address).map_err(|error| {
            io::Error::new(
                error.kind(),
                format!("cannot open a listener for broker {address}: {error}"),
            )
        })?;
        let port = listener.local_addr()?.port();
        let upstream = Upstream::new(address, is_controller);
        known.insert(name, Broker { port, upstream: upstream.clone() });
        drop(known);
        self.serve(listener, upstream);
        Ok(port)
    }

    /// Binds a listener for an upstream broker. The preferred port is the `--listen` port plus 1
    /// plus the node id. Uses any free port if the preferred port is taken or the broker has no
    /// node id.
    fn bind(&self, name: &Name, address: &str) -> io::Result<TcpListener> {
        let ip = self.listen.ip();
        let preferred_port = match name {
            Name::Node(id) => {
                u16::try_from(i32::from(self.listen.port()).saturating_add(id.saturating_add(1)))
                    .ok()
            }
            Name::Address(_) => None,
        };

        let bound = preferred_port.map(|port| std::net::TcpListener::bind((ip, port)));
        let listener = match bound {
            Some(Ok(listener)) => listener,
            failed => {
                let listener = std::net::TcpListener::bind((ip, 0))?;
                if let (Some(Err(error)), Some(port)) = (failed, preferred_port) {
                    let other = listener.local_addr()?.port();
                    say(format_args!(
                        "cannot bind port {port}: {error}; using port {other} for broker {address}"
                    ));
                }
                listener
            }
        };

        listener.set_nonblocking(true)?;
        TcpListener::from_std(listener)
    }

    /// Accepts clients and connects each to `upstream`, until the proxy stops.
    pub(crate) fn serve(self: &Arc<Self>, listener: TcpListener, upstream: Upstream) {
        let cluster = Arc::clone(self);
        self.tasks.spawn(async move {
            let serve = |mut client: TcpStream, peer: Peer| {
                let cluster = Arc::clone(&cluster);
                let is_controller = upstream.is_controller;
                let address = upstream.address();
                let peer = peer.address();
                async move {
                    let rewriter = Rewriter { cluster, is_controller };
                    let mut linger = None;
                    let served = serve_client(&rewriter, &mut client, &mut linger, peer, &address);
                    if let Err(error) = served.await {
                        say(format_args!("{peer}: {error}"));
                    }

                    // This fails only if the client has disconnected, which is harmless.
                    if client.shutdown().await.is_ok()
                        && let Some(linger) = linger
                    {
                        linger.drain(&rewriter.cluster.clients, &mut client, Instant::now()).await;
                    }
                    Ok(())
                }
            };
            cluster.clients.accept(listener, cluster.stop.cancelled(), serve).await;
        });
    }
}

/// Sets `linger` once the broker is connected. Until then, no response can be in transit.
async fn serve_client(
    rewriter: &Rewriter,
    client: &mut TcpStream,
    linger: &mut Option<Linger>,
    peer: SocketAddr,
    address: &str,
) -> Result<()> {
    let connect_timeout = rewriter.cluster.brokers.limits().authentication_timeout;
    let connected = timeout(connect_timeout, TcpStream::connect(address)).await;
    let broker = connected.unwrap_or_else(|elapsed| Err(elapsed.into()));
    let broker = broker.map_err(|error| format!("cannot connect to {address}: {error}"))?;
    connection::pass(rewriter, client, linger.insert(Linger::default()), peer, broker).await
}
