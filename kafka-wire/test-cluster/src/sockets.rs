//! The cluster's thread, and the listeners of its nodes.

use std::future::pending;
use std::io;
use std::net::SocketAddr;
use std::thread::{self, JoinHandle};

use kafka_wire::server::Server;
use tokio::net::TcpSocket;
use tokio::runtime::{self, Handle};
use tokio::sync::oneshot;
use tokio::task;

use crate::sync::block_on;
use crate::tls::Tls;

/// A runtime on a thread of its own. Dropping it ends all its tasks and closes their sockets.
#[derive(Debug)]
pub(crate) struct Runtime {
    pub(crate) handle: Handle,
    running: Option<(oneshot::Sender<()>, JoinHandle<()>)>,
}

/// The address of a node, whether it runs or not.
#[derive(Debug)]
pub(crate) struct Port {
    server: Server,
    pub(crate) tls: Option<Tls>,
    pub(crate) address: SocketAddr,
    /// While the node is stopped: keeps the port from others, and refuses connections.
    reserved: Option<TcpSocket>,
    serving: Option<task::JoinHandle<()>>,
}

impl Runtime {
    pub(crate) fn start() -> io::Result<Self> {
        let runtime = runtime::Builder::new_current_thread().enable_io().enable_time().build()?;
        let (handle, (stop, stopped)) = (runtime.handle().clone(), oneshot::channel());
        let thread = thread::Builder::new().name("kafka-test-cluster".into());
        let thread = thread.spawn(move || drop(runtime.block_on(stopped)))?;
        Ok(Self { handle, running: Some((stop, thread)) })
    }
}

impl Drop for Runtime {
    fn drop(&mut self) {
        if let Some((stop, thread)) = self.running.take() {
            drop(stop);
            // A fault's closure may hold the last reference, and a thread cannot wait for itself.
            if thread.thread().id() != thread::current().id() {
                drop(thread.join());
            }
        }
    }
}

pub(crate) fn bind(address: SocketAddr) -> io::Result<TcpSocket> {
    let socket = if address.is_ipv4() { TcpSocket::new_v4() } else { TcpSocket::new_v6() }?;
    // Connections that have just ended must not block the port. On Windows, they never do.
    socket.set_reuseaddr(cfg!(unix))?;
    socket.bind(address)?;
    Ok(socket)
}

impl Port {
    pub(crate) fn new(server: Server, tls: Option<Tls>, socket: TcpSocket) -> io::Result<Self> {
        Ok(Self {
            server,
            tls,
            address: socket.local_addr()?,
            reserved: Some(socket),
            serving: None,
        })
    }

    /// Accepts connections from the return on.
    pub(crate) fn open(&mut self, runtime: &Handle) -> io::Result<()> {
        if self.serving.is_some() {
            return Ok(());
        }
        let _inside = runtime.enter();
        let listener = self.reserved.take().map_or_else(|| bind(self.address), Ok)?.listen(1024)?;
        let server = self.server.clone();
        self.serving = Some(match self.tls.clone() {
            Some(tls) => runtime.spawn(tls.serve(server, listener)),
            None => runtime.spawn(async move { server.serve(listener, pending()).await }),
        });
        Ok(())
    }

    /// Closes the listener and all connections, as a crash does.
    pub(crate) fn close(&mut self) {
        let Some(serving) = self.serving.take() else { return };
        serving.abort();
        drop(block_on(serving));
        self.reserved = bind(self.address).ok();
    }
}
