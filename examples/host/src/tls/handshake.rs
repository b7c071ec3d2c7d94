//! Runs TLS handshakes on a limited number of blocking threads. On the runtime's workers, the
//! signatures for a burst of reconnects would delay the health probes and the lease renewal.

use std::io;
use std::sync::{Arc, LazyLock};
use std::task::{Context, Poll, Wake, Waker};
use std::thread::available_parallelism;

use futures_util::FutureExt;
use tokio::io::Interest;
use tokio::net::TcpStream;
use tokio::sync::{Mutex, Notify, OwnedSemaphorePermit, Semaphore};
use tokio::task::spawn_blocking;
use tokio_rustls::TlsAcceptor;
use tokio_rustls::server::TlsStream;

#[cfg(test)]
mod tests;

/// The limit that all listeners share: one permit per core.
pub(super) static HANDSHAKES: LazyLock<Handshakes> =
    LazyLock::new(|| Handshakes::new(available_parallelism().map_or(1, usize::from)));

#[derive(Debug)]
pub(super) struct Handshakes {
    /// A handshake holds a permit while it computes, but never while it waits for its client.
    permits: Arc<Semaphore>,
    /// Lets only one new handshake wait for a permit. Otherwise, a handshake in progress would
    /// queue behind the whole burst again, and time out after its signature has been computed.
    admission: Mutex<()>,
}

impl Handshakes {
    fn new(permits: usize) -> Self {
        Self { permits: Arc::new(Semaphore::new(permits)), admission: Mutex::new(()) }
    }

    /// Same as [`TlsAcceptor::accept`], but polls the handshake on blocking threads. Any poll can be
    /// expensive, because of a HelloRetryRequest, a fragmented ClientHello or a client certificate.
    pub(super) async fn accept(
        &self,
        acceptor: TlsAcceptor,
        stream: TcpStream,
    ) -> io::Result<TlsStream<TcpStream>> {
        let mut permit = self.admit(&stream).await?;
        let mut handshake = acceptor.accept(stream);
        let socket_ready = Arc::new(SocketReady(Notify::new()));
        loop {
            let waker = Waker::from(Arc::clone(&socket_ready));
            let step = spawn_blocking(move || {
                // A timeout cannot cancel the blocking task, so that task owns the permit.
                let _permit = permit;
                (handshake.poll_unpin(&mut Context::from_waker(&waker)), handshake)
            });
            handshake = match step.await? {
                (Poll::Ready(result), _) => return result,
                (Poll::Pending, handshake) => handshake,
            };

            socket_ready.0.notified().await;
            permit = self.permit().await?;
        }
    }

    /// Waits for the client's first byte, and then for the handshake's first permit.
    async fn admit(&self, stream: &TcpStream) -> io::Result<OwnedSemaphorePermit> {
        stream.peek(&mut [0]).await?;
        let is_busy = self.permits.available_permits() == 0 || self.admission.try_lock().is_err();
        let _turn = self.admission.lock().await;
        let permit = self.permit().await?;

        // Signing for clients that have timed out would make the waiting ones time out too. Without
        // a queue, rustls sees every connection, so that its errors are logged.
        if is_busy
            && let Some(ready) = stream.ready(Interest::READABLE).now_or_never()
            && ready?.is_read_closed()
        {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
        Ok(permit)
    }

    async fn permit(&self) -> io::Result<OwnedSemaphorePermit> {
        Arc::clone(&self.permits).acquire_owned().await.map_err(io::Error::other)
    }
}

/// Tells a handshake's task that its socket has become readable or writable.
struct SocketReady(Notify);

impl Wake for SocketReady {
    fn wake(self: Arc<Self>) {
        self.0.notify_one();
    }
}
