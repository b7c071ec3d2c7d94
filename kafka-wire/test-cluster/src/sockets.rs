//! The cluster's thread, and the listeners of its nodes.

use std::future::pending;
use std::io;
use std::net::SocketAddr;
use std::thread::{self, JoinHandle};

use kafka_wire::server::{Gate, Limit, Peer, Server};
use tokio::net::{TcpSocket, TcpStream};
use tokio::runtime::{self, Handle};
use tokio::sync::oneshot;
use tokio::task;
use tokio::time::timeout;

use crate::sync::block_on;
use crate::tls::Tls;
use crate::transcript::Transcript;

/// A runtime on a dedicated thread. Dropping it cancels its tasks and closes their sockets.
#[derive(Debug)]
pub(crate) struct Runtime {
    pub(crate) handle: Handle,
    running: Option<(oneshot::Sender<()>, JoinHandle<()>)>,
}

/// Serves a node's connections.
#[derive(Debug, Clone)]
pub(crate) struct Node {
    pub(crate) id: i32,
    pub(crate) server: Server,
    /// Accepts connections and enforces the connection limits. Shared by all nodes.
    pub(crate) gate: Gate,
    pub(crate) tls: Option<Tls>,
    pub(crate) transcript: Transcript,
}

/// A node's port, which stays the same when the node restarts.
#[derive(Debug)]
pub(crate) struct Port {
    pub(crate) node: Node,
    pub(crate) address: SocketAddr,
    /// A socket that is bound but not listening. While the node is stopped, it keeps the port
    /// reserved, and connections are refused.
    reserved: Option<TcpSocket>,
    serving: Option<task::JoinHandle<()>>,
}

impl Runtime {
    pub(crate) fn start() -> io::Result<Self> {
        let runtime = runtime::Builder::new_current_thread().enable_io().enable_time().build()?;
        let handle = runtime.handle().clone();
        let (stop, stopped) = oneshot::channel();
        let thread = thread::Builder::new().name("kafka-test-cluster".into());
        let thread = thread.spawn(move || drop(runtime.block_on(stopped)))?;
        Ok(Self { handle, running: Some((stop, thread)) })
    }

    /// Returns a non-owning handle, which does not stop the runtime when dropped.
    #[cfg(feature = "control")]
    pub(crate) fn borrowed(&self) -> Self {
        Self { handle: self.handle.clone(), running: None }
    }
}

impl Drop for Runtime {
    fn drop(&mut self) {
        if let Some((stop, thread)) = self.running.take() {
            drop(stop);
            // A fault's closure may hold the last reference, and a thread cannot join itself.
            if thread.thread().id() != thread::current().id() {
                drop(thread.join());
            }
        }
    }
}

pub(crate) fn bind(address: SocketAddr) -> io::Result<TcpSocket> {
    let socket = if address.is_ipv4() { TcpSocket::new_v4() } else { TcpSocket::new_v6() }?;
    // Connections in `TIME_WAIT` must not block the port. On Windows, they never do.
    socket.set_reuseaddr(cfg!(unix))?;
    socket.bind(address)?;
    Ok(socket)
}

impl Node {
    /// Serves a connection, and records in the transcript why it closed.
    async fn serve(self, stream: TcpStream, peer: Peer) -> io::Result<()> {
        let address = peer.address();
        let result = match &self.tls {
            // Boxed so that plaintext connections do not pay for the size of the TLS future.
            Some(tls) => Box::pin(self.serve_tls(tls, stream, peer)).await,
            None => self.server.serve_connection(stream, peer).await,
        };

        let reason = match &result {
            Ok(()) => "the client has left".into(),
            Err(error) => error.to_string().replace("closed by the hook", "a fault has fired"),
        };
        self.transcript.closed(self.id, address, reason);
        result
    }

    async fn serve_tls(&self, tls: &Tls, stream: TcpStream, peer: Peer) -> io::Result<()> {
        let handshake = timeout(self.gate.limits().authentication_timeout, tls.accept(stream));
        let stream = handshake.await.map_err(|_| Limit::AuthenticationTimeout)??;
        self.server.serve_connection(stream, peer).await
    }
}

impl Port {
    pub(crate) fn new(node: Node, socket: TcpSocket) -> io::Result<Self> {
        Ok(Self { node, address: socket.local_addr()?, reserved: Some(socket), serving: None })
    }

    pub(crate) fn is_open(&self) -> bool {
        self.serving.is_some()
    }

    /// Starts listening. Clients can connect as soon as this returns.
    pub(crate) fn open(&mut self, runtime: &Handle) -> io::Result<()> {
        if self.is_open() {
            return Ok(());
        }
        let _inside = runtime.enter();
        let listener = self.reserved.take().map_or_else(|| bind(self.address), Ok)?.listen(1024)?;
        let node = self.node.clone();
        self.serving = Some(runtime.spawn(async move {
            let serve = |stream, peer| node.clone().serve(stream, peer);
            node.gate.accept(listener, pending(), serve).await;
        }));
        Ok(())
    }

    /// Closes the listener and all connections, as a crash does.
    pub(crate) fn close(&mut self) {
        let Some(serving) = self.serving.take() else { return };
        serving.abort();
        drop(block_on(serving));
        // On Apple's systems, a connection to a reserved port would hang instead of being refused.
        if !cfg!(target_vendor = "apple") {
            self.reserved = bind(self.address).ok();
        }
    }
}
