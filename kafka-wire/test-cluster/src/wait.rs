//! Waits for something in the cluster, from async code or from a thread that blocks.

use std::fmt;
use std::pin::Pin;
use std::time::Duration;

use tokio::runtime::Handle;

use crate::sync::block_on;

type Boxed<T> = Pin<Box<dyn Future<Output = T> + Send>>;

/// Waits until something has happened in the cluster. Either `.await` it, on any runtime, or call
/// [`blocking`](Self::blocking).
#[must_use = "write `.await` or `.blocking()` to wait"]
pub struct Wait<T> {
    runtime: Handle,
    until: Boxed<T>,
    /// Says what was expected and what the state is.
    describe: Box<dyn FnOnce() -> String + Send>,
    /// Says what has led there, in several lines.
    details: Box<dyn FnOnce() -> String + Send>,
    timeout: Duration,
}

/// A [`Wait`] has ended before what it waited for. The text says what the state was. `Debug`, which
/// `unwrap` prints, adds the nearest requests.
#[derive(Clone, PartialEq, Eq)]
pub struct TimedOut {
    text: String,
    details: String,
}

impl<T: Send + 'static> Wait<T> {
    pub(crate) fn new(
        runtime: &Handle,
        until: impl Future<Output = T> + Send + 'static,
        describe: impl FnOnce() -> String + Send + 'static,
    ) -> Self {
        Self {
            runtime: runtime.clone(),
            until: Box::pin(until),
            describe: Box::new(describe),
            details: Box::new(String::new),
            timeout: Duration::from_secs(30),
        }
    }

    pub(crate) fn with_details(self, details: impl FnOnce() -> String + Send + 'static) -> Self {
        Self { details: Box::new(details), ..self }
    }

    /// Gives up after this much real time, instead of 30 seconds.
    pub fn timeout(self, timeout: Duration) -> Self {
        Self { timeout, ..self }
    }

    /// Blocks this thread. In an async test, that would stop a client on the same thread too.
    ///
    /// # Errors
    /// If the time is up, or the cluster has been dropped.
    pub fn blocking(self) -> Result<T, TimedOut> {
        block_on(self.into_future())
    }
}

impl<T: Send + 'static> IntoFuture for Wait<T> {
    type Output = Result<T, TimedOut>;
    type IntoFuture = Boxed<Self::Output>;

    fn into_future(self) -> Self::IntoFuture {
        let Self { runtime, until, describe, details, timeout } = self;
        // On the cluster's runtime, because the caller's may have no timers, or a paused clock.
        let task = runtime.spawn(async move { tokio::time::timeout(timeout, until).await });
        Box::pin(async move {
            let text = match task.await {
                Ok(Ok(found)) => return Ok(found),
                Ok(Err(_)) => format!("waited {timeout:?} for {}", describe()),
                Err(_) => format!("the cluster stopped during a wait for {}", describe()),
            };
            Err(TimedOut { text, details: details() })
        })
    }
}

impl<T> fmt::Debug for Wait<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Wait").field("timeout", &self.timeout).finish_non_exhaustive()
    }
}

impl fmt::Display for TimedOut {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

/// Plain text, because that is what `unwrap` prints.
impl fmt::Debug for TimedOut {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(format!("{}\n{}", self.text, self.details).trim_end())
    }
}

impl std::error::Error for TimedOut {}
