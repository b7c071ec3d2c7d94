//! Runs TLS handshakes on a separate runtime. On the broker's runtime, a burst of reconnects would
//! delay the health probes and the lease renewal, and requests would delay the handshakes.

use std::future::poll_fn;
use std::sync::Arc;
use std::task::Poll;
use std::{io, thread};

use futures_util::FutureExt;
use tokio::io::Interest;
use tokio::net::TcpStream;
use tokio::runtime::{Builder, Handle, Runtime};
use tokio::sync::Semaphore;
use tokio::task::{JoinSet, yield_now};
use tokio_rustls::TlsAcceptor;
use tokio_rustls::server::TlsStream;

#[cfg(test)]
mod tests;

/// The handshake threads and queue that a broker's listeners share. Dropping it stops the threads.
#[derive(Debug)]
pub(crate) struct Handshakes {
    /// `None` only while dropping.
    runtime: Option<Runtime>,
    /// New handshakes wait here instead of in the runtime's queue. Otherwise, a handshake in progress
    /// would queue behind the whole burst again, and time out after its signature has been computed.
    admission: Arc<Semaphore>,
}

impl Handshakes {
    /// Starts one thread for each worker of the current runtime.
    pub(super) fn start() -> Result<Self, String> {
        let threads = Handle::current().metrics().num_workers();
        let mut builder = Builder::new_multi_thread();
        builder.worker_threads(threads).thread_name("tls-handshake");
        let runtime = build(builder).map_err(|error| {
            format!(
                "cannot start the TLS handshake threads ({threads} needed): {error}; raise the \
                 process's thread or memory limit, or lower TOKIO_WORKER_THREADS"
            )
        })?;
        Ok(Self { runtime: Some(runtime), admission: Arc::new(Semaphore::new(threads)) })
    }

    /// Same as [`TlsAcceptor::accept`]. Dropping the future cancels the handshake.
    pub(super) async fn accept(
        &self,
        acceptor: TlsAcceptor,
        stream: TcpStream,
    ) -> io::Result<TlsStream<TcpStream>> {
        let runtime = self.runtime.as_ref().expect("only `drop` takes the runtime");
        // Unlike a `JoinHandle`, a `JoinSet` aborts its task when it is dropped.
        let mut task = JoinSet::new();
        task.spawn_on(handshake(Arc::clone(&self.admission), acceptor, stream), runtime.handle());
        task.join_next().await.expect("the set has one task")?
    }
}

impl Drop for Handshakes {
    fn drop(&mut self) {
        // Dropping a runtime waits for its threads, which panics in async code.
        if let Some(runtime) = self.runtime.take() {
            runtime.shutdown_background();
        }
    }
}

/// Builds a runtime on a temporary thread, because a failed build panics in async code.
fn build(mut builder: Builder) -> io::Result<Runtime> {
    let building = thread::Builder::new().spawn(move || builder.build())?;
    // Before 1.55, tokio panics instead of returning an error.
    building.join().unwrap_or_else(|_| Err(io::Error::other("cannot spawn a thread")))
}

/// Waits for the client's first byte and for a permit, and then performs the handshake.
async fn handshake(
    admission: Arc<Semaphore>,
    acceptor: TlsAcceptor,
    stream: TcpStream,
) -> io::Result<TlsStream<TcpStream>> {
    stream.peek(&mut [0]).await?;
    let is_busy = admission.available_permits() == 0;
    let permit = admission.acquire().await.map_err(io::Error::other)?;
    // Lets handshakes in progress run first, and lets new ones reach the semaphore. Without this,
    // only running tasks would hold permits, so the burst would stay in the runtime's queue.
    yield_now().await;

    // Signing for clients that have timed out would make the waiting ones time out too. Without a
    // queue, rustls sees every connection, so that its errors are logged.
    if is_busy
        && let Some(ready) = stream.ready(Interest::READABLE).now_or_never()
        && ready?.is_read_closed()
    {
        return Err(io::ErrorKind::UnexpectedEof.into());
    }

    // The permit covers only the first poll, so a slow client cannot hold it. Tokio's cooperative
    // budget ends a poll even if the client keeps sending.
    let mut accept = acceptor.accept(stream);
    let first = poll_fn(|context| Poll::Ready(accept.poll_unpin(context))).await;
    drop(permit);
    match first {
        Poll::Ready(result) => result,
        Poll::Pending => accept.await,
    }
}
