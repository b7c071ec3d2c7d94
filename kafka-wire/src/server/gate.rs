//! Accepts connections within the limits, and ends them at shutdown.

use std::collections::HashMap;
use std::future::poll_fn;
use std::io;
use std::net::{IpAddr, SocketAddr};
use std::pin::pin;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::{Arc, Mutex};
use std::task::{Poll, ready};
use std::time::Duration;

use ::tokio::net::{TcpListener, TcpStream};
use ::tokio::task::JoinSet;
use ::tokio::time::{Instant, timeout};
use socket2::SockRef;
use tracing::{debug, info, warn};

use super::budget::{Budget, Charge, Share};
use super::lease::LeaseLost;
use super::limits::{Limit, Limits};
use super::log_limit::{LogLimit, truncated, truncated_to};
use super::peer::{Peer, network_of};
use super::responses::Pool;
use super::sync::{Signal, lock};
use super::timer::Timer;
use crate::sasl::SaslError;

/// Initial backoff after a failed `accept`. It doubles with each consecutive failure.
const FIRST_PAUSE: Duration = Duration::from_millis(5);
const LONGEST_PAUSE: Duration = Duration::from_secs(1);
/// Receive buffer size when small buffers are enabled. For comparison, Kafka uses 100 KiB, and
/// Linux can grow a buffer to 32 MiB.
const SMALL_RECEIVE_BUFFER: usize = 128 << 10;

/// Admission control: tracks connections and memory against [`Limits`]. Clones share the counts.
///
/// Every [`Server`](super::Server) has a gate. An application that forwards frames, such as a
/// proxy, can use one directly.
#[derive(Debug, Clone)]
pub struct Gate(Arc<Usage>);

#[derive(Debug)]
struct Usage {
    limits: Limits,
    connections: Mutex<Connections>,
    budget: Arc<Budget>,
    responses: Arc<Pool>,
    has_small_buffers: AtomicBool,
    /// The rate limit for logging authentication failures. It is separate from the limit for other
    /// errors, so that they cannot crowd out these failures.
    login_lines: LogLimit,
    closing_lines: LogLimit,
}

#[derive(Debug, Default)]
struct Connections {
    all: usize,
    by_network: HashMap<IpAddr, usize>,
}

impl Default for Gate {
    fn default() -> Self {
        Self::new(Limits::default())
    }
}

impl Gate {
    /// Creates a gate that enforces `limits`.
    #[must_use]
    pub fn new(limits: Limits) -> Self {
        let budget = Arc::new(Budget::new(limits.queued_max_request_bytes));
        let responses = Arc::new(Pool::new(limits.queued_max_response_bytes));
        Self(Arc::new(Usage {
            limits,
            connections: Mutex::default(),
            budget,
            responses,
            has_small_buffers: AtomicBool::new(false),
            login_lines: LogLimit::default(),
            closing_lines: LogLimit::default(),
        }))
    }

    /// The limits that this gate enforces.
    #[must_use]
    pub fn limits(&self) -> &Limits {
        &self.0.limits
    }

    /// The number of open connections counted against [`Limits::max_connections`].
    #[must_use]
    pub fn connections(&self) -> usize {
        lock(&self.0.connections).all
    }

    /// The bytes that count against [`Limits::queued_max_request_bytes`] now.
    #[must_use]
    pub fn queued_request_bytes(&self) -> usize {
        self.0.budget.used()
    }

    /// The bytes that count against [`Limits::queued_max_response_bytes`] now.
    #[must_use]
    pub fn queued_response_bytes(&self) -> usize {
        self.0.responses.used()
    }

    /// Runs the accept loop. For each connection, it sets `TCP_NODELAY`, calls `serve`, and spawns
    /// the returned future as a task. If the task fails, its error is logged. Connections over the
    /// limits are closed immediately. If accepting fails, for example because file descriptors have
    /// run out, the loop backs off.
    ///
    /// Logging is rate-limited. Each minute, it logs at most 10 identical errors per address, 100
    /// errors per address, and 1,000 errors in total. The next logged line reports the number of
    /// suppressed lines in its `skipped` field. Authentication failures are counted separately. A
    /// plain disconnect, such as a TCP probe, is logged only at DEBUG level.
    ///
    /// When `shutdown` resolves, this closes the listener and [notifies the connection
    /// tasks](Peer::stopping). It aborts any tasks that are still running after
    /// [`Limits::shutdown_grace`], and returns. Dropping the future aborts all tasks.
    pub async fn accept<F>(
        &self,
        listener: TcpListener,
        shutdown: impl Future<Output = ()>,
        mut serve: impl FnMut(TcpStream, Peer) -> F,
    ) where
        F: Future<Output = io::Result<()>> + Send + 'static,
    {
        let mut tasks = JoinSet::new();
        let stop = Arc::<Signal>::default();
        let mut shutdown = pin!(shutdown);

        let mut timer = Timer::default();
        let mut pause = FIRST_PAUSE;
        let mut paused_until = None;
        poll_fn(|cx| {
            while shutdown.as_mut().poll(cx).is_pending() {
                while let Poll::Ready(Some(_)) = tasks.poll_join_next(cx) {}
                if let Some(until) = paused_until {
                    ready!(timer.poll(until, cx));
                    paused_until = None;
                }

                match ready!(listener.poll_accept(cx)) {
                    Ok((stream, address)) => {
                        pause = FIRST_PAUSE;
                        let peer = Peer::accepted(address, Arc::clone(&stop));
                        self.spawn(&mut tasks, stream, peer, &mut serve);
                    }
                    Err(error) => {
                        warn!(%error, "cannot accept a connection");
                        paused_until = Some(Instant::now() + pause);
                        pause = LONGEST_PAUSE.min(pause * 2);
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
            warn!(
                connections = tasks.len(),
                "shutdown timed out; aborting requests (shutdown_grace)"
            );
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
        let address = peer.address();
        let counted = match self.count(address.ip()) {
            Ok(counted) => counted,
            Err(error) => {
                if let Some(line) = self.0.closing_lines.admit(address.ip(), error.to_string()) {
                    warn!(peer = %address, %error, skipped = line.skipped, "closed");
                }
                return;
            }
        };

        debug!(peer = %address, "client connected");
        // A failure here only increases latency.
        let _ = stream.set_nodelay(true);
        if self.0.has_small_buffers.load(Relaxed) {
            let _ = SockRef::from(&stream).set_recv_buffer_size(SMALL_RECEIVE_BUFFER);
        }

        // Boxed, because the async block would otherwise reserve space for the future twice.
        let served = Box::pin(serve(stream, peer));
        tasks.spawn(async move {
            if let Err(error) = served.await
                && !error.get_ref().is_some_and(|cause| cause.is::<LeaseLost>())
            {
                counted.gate.log_error(address, &error);
            }
            drop(counted);
        });
    }

    fn log_error(&self, peer: SocketAddr, error: &io::Error) {
        // An error may quote text from the peer.
        let text = || truncated_to(1000, &error.to_string()).replace(char::is_control, " ");
        if is_hangup(error) {
            debug!(%peer, cause = %error.kind(), "client disconnected");
        } else if let Some(SaslError::Rejected(rejected)) =
            error.get_ref().and_then(|inner| inner.downcast_ref())
        {
            let user = rejected.user().map(truncated);
            if let Some(line) = self.0.login_lines.admit(peer.ip(), &user) {
                info!(%peer, user, error = %text(), skipped = line.skipped, "closed");
            }
        } else if let Some(line) = self.0.closing_lines.admit(peer.ip(), error.to_string()) {
            info!(%peer, error = %text(), skipped = line.skipped, "closed");
        }
    }

    fn count(&self, address: IpAddr) -> Result<ConnectionGuard, Limit> {
        let (network, limit) = match self.limits().max_connections_per_ip_overrides.get(&address) {
            Some(limit) => (address, *limit),
            None => (network_of(address), self.limits().max_connections_per_ip),
        };

        let mut connections = lock(&self.0.connections);
        let from_network = connections.by_network.get(&network).copied().unwrap_or(0);
        if connections.all >= self.limits().max_connections {
            return Err(Limit::MaxConnections);
        }
        if from_network >= limit {
            return Err(Limit::MaxConnectionsPerIp);
        }

        connections.all += 1;
        connections.by_network.insert(network, from_network + 1);
        Ok(ConnectionGuard { gate: self.clone(), network })
    }

    /// Creates a zero-byte memory reservation for one frame.
    pub(super) fn charge(&self, share: Share) -> Charge {
        Charge::new(Arc::clone(&self.0.budget), share)
    }

    pub(super) fn responses(&self) -> &Arc<Pool> {
        &self.0.responses
    }
}

/// Sets whether the new sockets of `gate` get a small receive buffer. With a large buffer, a
/// throttled producer's requests queue up in the socket until the producer times out and resends
/// them.
pub fn set_small_buffers(gate: &Gate, are_small: bool) {
    gate.0.has_small_buffers.store(are_small, Relaxed);
}

fn is_hangup(error: &io::Error) -> bool {
    use io::ErrorKind::{BrokenPipe, ConnectionReset, NotConnected, UnexpectedEof};
    matches!(error.kind(), BrokenPipe | ConnectionReset | NotConnected | UnexpectedEof)
}

/// RAII guard that counts a connection against the connection limits.
struct ConnectionGuard {
    gate: Gate,
    network: IpAddr,
}

impl Drop for ConnectionGuard {
    fn drop(&mut self) {
        let mut connections = lock(&self.gate.0.connections);
        connections.all -= 1;
        if let Some(count @ 2..) = connections.by_network.remove(&self.network) {
            connections.by_network.insert(self.network, count - 1);
        }
    }
}
