//! Runs a share group state machine on tokio.

use std::sync::Arc;
use std::time::Duration;
use std::{fmt, io};

use kafka_wire::ErrorCode;
use tokio::sync::oneshot;

use super::state::{Exhausted, ShareState};
use crate::driver::{Driver, Job, Machine, Write, monotonic_now, size};
use crate::outbox::Outbox;
use crate::{Mark, Record, Timestamp};

/// The default write timeout, equal to Kafka's default for `share.coordinator.write.timeout.ms`.
const WRITE_TIMEOUT: Duration = Duration::from_secs(5);

/// The storage and clock that your broker provides to a [`ShareService`].
///
/// These methods are called under the service's lock. They must not block or call back into the
/// service.
pub trait ShareHost: Send + Sync + 'static {
    /// Starts an atomic append, ordered after all earlier appends.
    fn store(&self, records: Vec<Record>) -> Write;

    /// Returns the current time. The default starts from the system time and then advances
    /// monotonically.
    fn now(&self) -> Timestamp {
        monotonic_now()
    }

    /// How long a write may take before it counts as failed. By default, five seconds.
    fn write_timeout(&self) -> Duration {
        WRITE_TIMEOUT
    }

    /// Receives each event from [`ShareState::take_exhausted`], before the change is durable. The
    /// default discards it.
    fn report_exhausted(&self, event: Exhausted) {
        let _ = event;
    }
}

/// Drives a share state machine by storing its records and firing its timers. Clones refer to the
/// same service.
///
/// Spawn [`run`](Self::run), which fires the timers and completes the writes.
pub struct ShareService<S>(Arc<Driver<Hosted<S>>>);

struct Hosted<S> {
    /// The state machine, or `None` if the service has resigned as coordinator.
    state: Option<S>,
    outbox: Outbox<Output>,
    host: Box<dyn ShareHost>,
}

enum Output {
    Store(Mark, Vec<Record>),
    /// Signals a caller that it may respond to its client.
    Release(oneshot::Sender<()>),
}

impl<S: ShareState> ShareService<S> {
    /// Creates an inactive service, which behaves as if it had resigned as coordinator. Activate it
    /// with [`replace`](Self::replace).
    pub fn new(host: impl ShareHost) -> Self {
        let hosted = Hosted { state: None, outbox: Outbox::default(), host: Box::new(host) };
        Self(Arc::new(Driver::new(hosted)))
    }

    /// Installs a state machine that you have loaded from the log, or resigns as coordinator if
    /// `state` is `None`. Do not call this from within the future of a `Write`.
    ///
    /// Call [`ShareGroups::resume`](super::ShareGroups::resume) on loaded groups first. Otherwise,
    /// a loaded member that sends no more heartbeats never times out, and keeps its partitions.
    pub fn replace(&self, state: Option<S>) {
        self.0.replace(|hosted| hosted.state = state);
    }

    /// Advances the state to the host's time, calls `change` with the state and that time, and
    /// starts writing the resulting records. The result may depend on changes that are not durable
    /// yet.
    ///
    /// # Errors
    /// `NOT_COORDINATOR` if the service has resigned.
    pub fn with<R>(&self, change: impl FnOnce(&mut S, Timestamp) -> R) -> Result<R, ErrorCode> {
        let result = self.0.with(|hosted, now| hosted.change(now, change));
        self.0.flush();
        result
    }

    /// Same as [`with`](Self::with), but returns when this change and all earlier ones are durable.
    ///
    /// # Errors
    /// Returns `NOT_COORDINATOR` if the service resigns first. The change may still have been
    /// stored.
    pub async fn call<R>(
        &self,
        change: impl FnOnce(&mut S, Timestamp) -> R,
    ) -> Result<R, ErrorCode> {
        let (sender, mut released) = oneshot::channel();
        let result = self.0.with(|hosted, now| {
            let result = hosted.change(now, change);
            hosted.outbox.after_stored(Output::Release(sender));
            result
        })?;
        self.0.flush();

        match released.try_recv() {
            Ok(()) => {}
            Err(oneshot::error::TryRecvError::Closed) => return Err(ErrorCode::NOT_COORDINATOR),
            Err(_) => released.await.map_err(|_| ErrorCode::NOT_COORDINATOR)?,
        }
        Ok(result)
    }

    /// Waits until `check` returns `true` or the service resigns. `check` runs immediately and
    /// after every change.
    pub async fn wait_until(&self, mut check: impl FnMut(&S) -> bool) {
        self.0
            .wait_until(|hosted| hosted.state.as_ref().is_none_or(&mut check).then_some(()))
            .await;
    }

    /// Fires timers and completes writes until a write fails, and returns its error. The service has
    /// then resigned.
    pub async fn run(&self) -> io::Error {
        self.0.run().await
    }
}

impl<S> Clone for ShareService<S> {
    fn clone(&self) -> Self {
        Self(Arc::clone(&self.0))
    }
}

impl<S> fmt::Debug for ShareService<S> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("ShareService").finish_non_exhaustive()
    }
}

impl<S: ShareState> Hosted<S> {
    fn change<R>(
        &mut self,
        now: Timestamp,
        change: impl FnOnce(&mut S, Timestamp) -> R,
    ) -> Result<R, ErrorCode> {
        let state = self.state.as_mut().ok_or(ErrorCode::NOT_COORDINATOR)?;
        let result = change(state, now);

        let records = state.take_records();
        if !records.is_empty() {
            self.outbox.store(|mark| Output::Store(mark, records));
        }
        for event in state.take_exhausted() {
            self.host.report_exhausted(event);
        }
        Ok(result)
    }
}

impl<S: ShareState> Machine for Hosted<S> {
    fn now(&self) -> Timestamp {
        self.host.now()
    }

    fn advance(&mut self, now: Timestamp) {
        let _ = self.change(now, S::advance);
    }

    fn deadline(&self) -> Option<Timestamp> {
        self.state.as_ref()?.deadline()
    }

    fn write_timeout(&self) -> Duration {
        self.host.write_timeout()
    }

    fn next_job(&mut self) -> Option<Job<Self>> {
        loop {
            match self.outbox.poll()? {
                Output::Store(mark, records) => {
                    let size = records.iter().map(size).sum();
                    return Some(Job::Store(mark, size, Write::start(|| self.host.store(records))));
                }
                // The caller may be gone.
                Output::Release(caller) => _ = caller.send(()),
            }
        }
    }

    fn stored(&mut self, mark: Mark) {
        self.outbox.stored(mark);
    }

    fn resign(&mut self) {
        self.state = None;
        self.outbox.fail();
    }

    fn has_resigned(&self) -> bool {
        self.state.is_none()
    }
}
