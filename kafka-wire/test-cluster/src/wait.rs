//! Waits for a condition in the cluster, from async or blocking code.

use std::fmt;
use std::pin::Pin;
use std::time::Duration;

use tokio::runtime::Handle;

use crate::sync::block_on;

type Boxed<T> = Pin<Box<dyn Future<Output = T> + Send>>;

/// A wait for a condition in the cluster. Either `.await` it on any runtime, or call
/// [`blocking`](Self::blocking).
#[must_use = "write `.await` or `.blocking()` to wait"]
pub struct Wait<T> {
    runtime: Handle,
    until: Boxed<T>,
    /// Describes the expected condition and the current state.
    describe: Box<dyn FnOnce() -> String + Send>,
    /// Returns a multi-line description of the events that led up to a timeout.
    details: Box<dyn FnOnce() -> String + Send>,
    timeout: Duration,
}

/// The error returned when a [`Wait`] ends before its condition is met. The message describes the
/// last state. The `Debug` output, which `unwrap` prints, adds the most relevant requests.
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

    /// Sets the timeout, in real time. The default is 30 seconds.
    pub fn timeout(self, timeout: Duration) -> Self {
        Self { timeout, ..self }
    }

    /// Blocks the current thread until the condition is met. In an async test, this also blocks any
    /// client on the same thread, so use `.await` there.
    ///
    /// # Errors
    /// Fails if the timeout expires or the cluster is dropped.
    pub fn blocking(self) -> Result<T, TimedOut> {
        block_on(self.into_future())
    }
}

impl<T: Send + 'static> IntoFuture for Wait<T> {
    type Output = Result<T, TimedOut>;
    type IntoFuture = Boxed<Self::Output>;

    fn into_future(self) -> Self::IntoFuture {
        let Self { runtime, until, describe, details, timeout } = self;
        // Use the cluster's runtime, because the caller's may have timers disabled or a paused
        // clock.
        let task = runtime.spawn(async move { tokio::time::timeout(timeout, until).await });
        Box::pin(async move {
            let text = match task.await {
                Ok(Ok(found)) => return Ok(found),
                Ok(Err(_)) => format!("waited {timeout:?} for {}", describe()),
                Err(_) => format!("the cluster stopped while waiting for {}", describe()),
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

/// Writes the message and its details as plain text, so that the output of `unwrap` is readable.
impl fmt::Debug for TimedOut {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(format!("{}\n{}", self.text, self.details).trim_end())
    }
}

impl std::error::Error for TimedOut {}
