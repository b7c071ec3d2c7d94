//! Future combinators that avoid spawning a task or creating a timer when a store call completes
//! immediately.

use std::future::poll_fn;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::pin::{Pin, pin};
use std::sync::atomic::{AtomicBool, Ordering};
use std::task::{Context, Poll, Waker};
use std::time::Duration;

use tokio::sync::Notify;
use tokio::task::{JoinHandle, unconstrained};
use tokio::time::timeout;

/// The number of partitions that a housekeeping job or a request processes concurrently. This is
/// half of the default `max_store_reads`, which leaves the other half of the concurrent store reads
/// for other clients.
pub(crate) const MAX_CONCURRENT_JOBS: usize = 32;

/// A boxed future, used to reduce compile time. Each crate that awaits an `async fn` recompiles
/// that function and everything it awaits or spawns. A function that returns this type is compiled
/// only once.
pub(crate) type BoxFuture<'a, T> = Pin<Box<dyn Future<Output = T> + Send + 'a>>;

/// A running or completed future. Dropping this handle does not cancel it.
pub(crate) enum Started<T> {
    Done(T),
    Running(JoinHandle<T>),
}

/// Polls a future once on this thread, and spawns it if it is still pending.
pub(crate) fn start<T: Send + 'static>(
    future: impl Future<Output = T> + Send + 'static,
) -> Started<T> {
    let mut future = Box::pin(future);
    match poll_once(future.as_mut()) {
        Some(output) => Started::Done(output),
        None => Started::Running(tokio::spawn(future)),
    }
}

/// Polls a future once with a no-op waker. If it is pending, the caller must poll it again.
pub(crate) fn poll_once<F: Future>(future: Pin<&mut F>) -> Option<F::Output> {
    // Opt out of tokio's cooperative budget, which could make a ready future yield.
    match pin!(unconstrained(future)).poll(&mut Context::from_waker(Waker::noop())) {
        Poll::Ready(output) => Some(output),
        Poll::Pending => None,
    }
}

impl<T> Started<T> {
    /// Waits for the output. Returns `None` if the task panicked.
    pub(crate) async fn finish(self) -> Option<T> {
        match self {
            Self::Done(output) => Some(output),
            Self::Running(task) => task.await.ok(),
        }
    }
}

/// Runs a future with a timeout. No timer is created if the future is immediately ready.
pub(crate) async fn with_timeout<T>(limit: Duration, future: impl Future<Output = T>) -> Option<T> {
    let mut future = pin!(future);
    match poll_fn(|task| Poll::Ready(future.as_mut().poll(task))).await {
        Poll::Ready(output) => Some(output),
        Poll::Pending => Box::pin(timeout(limit, future)).await.ok(),
    }
}

/// Runs `job` for each item in the current task, with bounded concurrency. After a failure, starts
/// no new jobs, waits for the running ones and returns the first error.
pub(crate) async fn run_concurrently<T, E, F: Future<Output = Result<(), E>>>(
    items: Vec<T>,
    job: impl Fn(T) -> F,
) -> Result<(), E> {
    run_limited(MAX_CONCURRENT_JOBS, items, job).await
}

/// Runs `job` for each item in the current task, up to `limit` at a time. Returns the outputs in the
/// order of the items.
pub(crate) async fn map_concurrently<T, F: Future>(
    limit: usize,
    items: Vec<T>,
    job: impl Fn(T) -> F,
) -> Vec<F::Output> {
    let mut outputs: Vec<_> = items.iter().map(|_| None).collect();
    let job = &job;
    let all =
        run_limited(limit, items.into_iter().zip(&mut outputs), |(item, output)| async move {
            *output = Some(job(item).await);
            Ok::<_, !>(())
        });
    let Ok(()) = all.await;
    outputs.into_iter().flatten().collect()
}

async fn run_limited<T, E, F: Future<Output = Result<(), E>>>(
    limit: usize,
    items: impl IntoIterator<Item = T>,
    job: impl Fn(T) -> F,
) -> Result<(), E> {
    let mut items = items.into_iter();
    let mut running = Vec::<Pin<Box<F>>>::new();
    let mut error = None;
    poll_fn(|task| {
        let mut is_pending = |job: &mut Pin<Box<F>>, error: &mut Option<E>| {
            let Poll::Ready(result) = job.as_mut().poll(task) else { return true };
            *error = error.take().or_else(|| result.err());
            false
        };
        running.retain_mut(|job| is_pending(job, &mut error));
        while running.len() < limit
            && error.is_none()
            && let Some(item) = items.next()
        {
            let mut job = Box::pin(job(item));
            if is_pending(&mut job, &mut error) {
                running.push(job);
            }
        }
        if running.is_empty() {
            Poll::Ready(error.take().map_or(Ok(()), Err))
        } else {
            Poll::Pending
        }
    })
    .await
}

/// Catches a panic in a future and returns the panic message as an error.
pub(crate) async fn catch_panic_async<T>(future: impl Future<Output = T>) -> Result<T, String> {
    let mut future = pin!(future);
    poll_fn(|task| match catch_panic(|| future.as_mut().poll(task)) {
        Ok(polled) => polled.map(Ok),
        Err(message) => Poll::Ready(Err(message)),
    })
    .await
}

/// Catches a panic in a closure and returns the panic message as an error.
pub(crate) fn catch_panic<T>(work: impl FnOnce() -> T) -> Result<T, String> {
    catch_unwind(AssertUnwindSafe(work)).map_err(|panic| {
        let text = panic.downcast_ref::<String>().map(String::as_str);
        text.or_else(|| panic.downcast_ref().copied()).unwrap_or("no message").to_owned()
    })
}

/// Returns the delay before the next retry, given the number of consecutive failures. The delay is
/// zero after the first failure, and then grows exponentially up to two seconds.
pub(crate) fn back_off(failures: u32) -> Duration {
    match failures {
        0 | 1 => Duration::ZERO,
        _ => Duration::from_millis(2000.min(5 << failures.min(10))),
    }
}

/// An async lock that runs one future at a time.
///
/// Unlike tokio's mutex, this lock is unfair: releasing it never hands it directly to a waiting
/// future. This matters in the test cluster, where a thread can block on the lock. With a fair
/// lock, that thread could deadlock with a future that is waiting on the same thread.
#[derive(Debug, Default)]
pub(crate) struct AsyncLock {
    is_taken: AtomicBool,
    freed: Notify,
}

/// Releases the lock when dropped.
struct AsyncLockGuard<'a>(&'a AsyncLock);

impl Drop for AsyncLockGuard<'_> {
    fn drop(&mut self) {
        self.0.is_taken.store(false, Ordering::SeqCst);
        self.0.freed.notify_waiters();
    }
}

impl AsyncLock {
    pub(crate) async fn run<T>(&self, future: impl Future<Output = T>) -> T {
        while self.is_taken.swap(true, Ordering::SeqCst) {
            self.until_free().await;
        }
        let _taken = AsyncLockGuard(self);
        unconstrained(future).await
    }

    /// Runs a future, or returns `None` if the lock is held.
    pub(crate) async fn try_run<T>(&self, future: impl Future<Output = T>) -> Option<T> {
        if self.is_taken.swap(true, Ordering::SeqCst) {
            return None;
        }
        let _taken = AsyncLockGuard(self);
        Some(unconstrained(future).await)
    }

    pub(crate) fn is_taken(&self) -> bool {
        self.is_taken.load(Ordering::SeqCst)
    }

    pub(crate) async fn until_free(&self) {
        let freed = self.freed.notified();
        if self.is_taken() {
            freed.await;
        }
    }
}
