//! Accepts connections within the limits, and ends them at shutdown.

use std::collections::HashMap;
use std::future::poll_fn;
use std::io;
use std::net::{IpAddr, Ipv6Addr, SocketAddr};
use std::pin::pin;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::task::{Poll, ready};
use std::time::Duration;

use ::tokio::net::{TcpListener, TcpStream};
use ::tokio::sync::Notify;
use ::tokio::task::JoinSet;
use ::tokio::time::{Instant, timeout};
use tracing::{debug, info, warn};

use super::timer::Timer;
use super::{Limit, Limits};
use crate::codec::KafkaString;

/// The pause after a failed `accept` doubles from the first time to the second.
const BACK_OFF: (Duration, Duration) = (Duration::from_millis(5), Duration::from_secs(1));

/// [`Limits`], and the connections and memory that count against them. Clones count together.
///
/// A [`Server`](super::Server) has one. A program that passes frames on instead of answering them,
/// such as a proxy, uses it directly.
#[derive(Debug, Clone, Default)]
pub struct Gate(Arc<Usage>);

#[derive(Debug, Default)]
struct Usage {
    limits: Limits,
    connections: Mutex<Connections>,
    frame_memory: AtomicUsize,
}

#[derive(Debug, Default)]
struct Connections {
    all: usize,
    by_network: HashMap<IpAddr, usize>,
}

impl Gate {
    /// Creates a gate without connections.
    #[must_use]
    pub fn new(limits: Limits) -> Self {
        Self(Arc::new(Usage { limits, ..Usage::default() }))
    }

    /// The limits.
    #[must_use]
    pub fn limits(&self) -> &Limits {
        &self.0.limits
    }

    /// Runs the future that `serve` returns in a task for each connection, and logs its error. It
    /// sets `TCP_NODELAY`, closes connections beyond the limits at once, and backs off if accepting
    /// fails, for example for lack of file descriptors.
    ///
    /// When `shutdown` resolves, it closes the listener and [tells the tasks](Peer::stopping). It
    /// aborts those that remain after [`Limits::shutdown_grace`], and returns. Dropping the future
    /// aborts all tasks.
    pub async fn accept<F>(
        &self,
        listener: TcpListener,
        shutdown: impl Future<Output = ()>,
        mut serve: impl FnMut(TcpStream, Peer) -> F,
    ) where
        F: Future<Output = io::Result<()>> + Send + 'static,
    {
        let (mut tasks, stop) = (JoinSet::new(), Arc::<Signal>::default());
        let mut shutdown = pin!(shutdown);
        let (mut timer, mut pause, mut paused_until) = (Timer::default(), BACK_OFF.0, None);
        poll_fn(|cx| {
            while shutdown.as_mut().poll(cx).is_pending() {
                while let Poll::Ready(Some(_)) = tasks.poll_join_next(cx) {}
                if let Some(until) = paused_until {
                    ready!(timer.poll(until, cx));
                    paused_until = None;
                }
                match ready!(listener.poll_accept(cx)) {
                    Ok((stream, address)) => {
                        pause = BACK_OFF.0;
                        let peer = Peer { address, principal: None, stop: Arc::clone(&stop) };
                        self.spawn(&mut tasks, stream, peer, &mut serve);
                    }
                    Err(error) => {
                        warn!(%error, "cannot accept a connection");
                        paused_until = Some(Instant::now() + pause);
                        pause = BACK_OFF.1.min(pause * 2);
                    }
                }
            }
            Poll::Ready(())
        })
        .await;
        drop(listener);
        stop.set();
        let finished = async { while tasks.join_next().await.is_some() {} };
        if timeout(self.limits().shutdown_grace, finished).await.is_err() {
            warn!(connections = tasks.len(), "requests did not finish in time (shutdown_grace)");
            tasks.shutdown().await;
        }
    }

    fn spawn<F>(
        &self,
        tasks: &mut JoinSet<()>,
        stream: TcpStream,
        peer: Peer,
        serve: &mut impl FnMut(TcpStream, Peer) -> F,
    ) where
        F: Future<Output = io::Result<()>> + Send + 'static,
    {
        let address = peer.address;
        let counted = match self.count(network_of(address.ip())) {
            Ok(counted) => counted,
            Err(error) => return warn!(peer = %address, %error, "closed"),
        };
        debug!(peer = %address, "connected");
        // A failure only makes answers slower.
        let _ = stream.set_nodelay(true);
        // Boxed, because an async block would have room for it twice.
        let served = Box::pin(serve(stream, peer));
        tasks.spawn(async move {
            if let Err(error) = served.await {
                info!(peer = %address, %error, "closed");
            }
            drop(counted);
        });
    }

    fn count(&self, network: IpAddr) -> Result<Counted, Limit> {
        let mut connections = lock(&self.0.connections);
        let from_network = connections.by_network.get(&network).copied().unwrap_or(0);
        if connections.all >= self.limits().max_connections {
            return Err(Limit::MaxConnections);
        }
        if from_network >= self.limits().max_connections_per_ip {
            return Err(Limit::MaxConnectionsPerIp);
        }
        connections.all += 1;
        connections.by_network.insert(network, from_network + 1);
        Ok(Counted { gate: self.clone(), network })
    }

    /// Changes one connection's share of the memory for unfinished frames.
    pub(super) fn charge(&self, from: usize, to: usize) -> Result<(), Limit> {
        let limit = self.limits().queued_max_request_bytes;
        let change = |used: usize| Some(used - from + to).filter(|&new| new <= limit);
        let changed =
            self.0.frame_memory.fetch_update(Ordering::Relaxed, Ordering::Relaxed, change);
        changed.map(drop).map_err(|_| Limit::QueuedMaxRequestBytes)
    }
}

/// Counts a connection until it is dropped.
struct Counted {
    gate: Gate,
    network: IpAddr,
}

impl Drop for Counted {
    fn drop(&mut self) {
        let mut connections = lock(&self.gate.0.connections);
        connections.all -= 1;
        if let Some(count @ 2..) = connections.by_network.remove(&self.network) {
            connections.by_network.insert(self.network, count - 1);
        }
    }
}

/// What counts as one address in a limit: an IPv4 address, or the /64 network of an IPv6 address,
/// because a host picks any address of that network.
#[must_use]
pub fn network_of(address: IpAddr) -> IpAddr {
    match address.to_canonical() {
        IpAddr::V6(address) => Ipv6Addr::from_bits(address.to_bits() >> 64 << 64).into(),
        address => address,
    }
}

/// The other end of a connection.
#[derive(Debug, Clone)]
pub struct Peer {
    address: SocketAddr,
    pub(super) principal: Option<KafkaString>,
    pub(super) stop: Arc<Signal>,
}

impl Peer {
    /// Creates the peer for a stream that does not come from [`Gate::accept`].
    #[must_use]
    pub fn new(address: SocketAddr) -> Self {
        Self { address, principal: None, stop: Arc::default() }
    }

    /// Sets the principal that the stream has established, for example from a client certificate.
    #[must_use]
    pub fn with_principal(self, principal: impl Into<KafkaString>) -> Self {
        Self { principal: Some(principal.into()), ..self }
    }

    /// The peer's address.
    #[must_use]
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// Resolves when the listener that accepted the connection shuts down.
    pub async fn stopping(&self) {
        self.stop.wait().await;
    }
}

/// A flag that is set once, and that tasks can wait for or read without a lock.
#[derive(Debug, Default)]
pub(super) struct Signal {
    is_set: AtomicBool,
    notify: Notify,
}

impl Signal {
    pub(super) fn set(&self) {
        if !self.is_set.swap(true, Ordering::SeqCst) {
            self.notify.notify_waiters();
        }
    }

    pub(super) fn is_set(&self) -> bool {
        self.is_set.load(Ordering::SeqCst)
    }

    pub(super) async fn wait(&self) {
        // Created first, so that it hears a `set` that follows the check.
        let notified = self.notify.notified();
        if !self.is_set() {
            notified.await;
        }
    }
}

/// Locks `mutex` even if a holder panicked: the server's own state stays consistent.
pub(super) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
