//! In-process mock cluster nodes for tests.

use std::future::Future;
use std::io;

use bytes::Bytes;
use kafka_wire::DecodeOptions;
use kafka_wire::frame::SendBuffer;
use kafka_wire::tokio::Connection;
use tokio::net::{TcpListener, TcpStream};

/// Nodes that are bound to free loopback ports but not yet serving.
#[derive(Debug)]
pub struct Nodes<const N: usize> {
    /// The port of each node.
    pub ports: [u16; N],
    listeners: Vec<TcpListener>,
}

impl<const N: usize> Nodes<N> {
    /// Binds the nodes' ports.
    ///
    /// # Errors
    /// If no port is free.
    pub async fn bind() -> io::Result<Self> {
        let mut listeners = Vec::new();
        let mut ports = [0; N];
        for port in &mut ports {
            let listener = TcpListener::bind("127.0.0.1:0").await?;
            *port = listener.local_addr()?.port();
            listeners.push(listener);
        }
        Ok(Self { ports, listeners })
    }

    /// Starts accepting connections on all nodes, and spawns a task that runs `serve` for each
    /// connection. `serve` receives the zero-based node index and the connection.
    pub fn serve<S>(self, serve: impl Fn(usize, TcpStream) -> S + Clone + Send + 'static)
    where
        S: Future<Output = io::Result<()>> + Send + 'static,
    {
        for (number, listener) in self.listeners.into_iter().enumerate() {
            let serve = serve.clone();
            tokio::spawn(async move {
                while let Ok((stream, _)) = listener.accept().await {
                    tokio::spawn(serve(number, stream));
                }
            });
        }
    }
}

/// Responds to each frame in order, until the peer closes the connection.
///
/// # Errors
/// If the connection fails, or if the `respond` callback returns an error.
pub async fn answer_frames(
    stream: TcpStream,
    mut respond: impl FnMut(&Bytes, &mut SendBuffer) -> io::Result<()>,
) -> io::Result<()> {
    let mut connection = Connection::new(stream, DecodeOptions::new());
    while let Some(frame) = connection.next_frame().await? {
        respond(&frame, &mut connection.out)?;
        connection.flush().await?;
    }
    Ok(())
}
