//! The ownership lease. While it is valid, no other broker can be serving the same store, so this
//! broker may respond to clients.

use std::sync::Arc;
use std::time::Duration;

use kafka_coordinator::Timestamp;
use kafka_wire::internal::Lease;
use tokio::sync::Notify;
use tokio::time::Instant;

use super::clock::{Clock, duration};
use super::locks::{Lock, Rank};
use super::sync::BoxFuture;

pub(crate) struct OwnerLease {
    /// The lease period. Zero disables the lease, which then always counts as valid.
    pub(crate) length: Duration,
    clock: Arc<Clock>,
    term: Lock<LeaseState>,
    renewed: Notify,
    lost: Notify,
}

/// A reading of the monotonic clock and the wall clock. The lease needs both, because the monotonic
/// clock may pause during suspend and the wall clock can be set back.
#[derive(Debug, Clone, Copy)]
pub(crate) struct ClockReading {
    monotonic: Instant,
    wall: Timestamp,
}

#[derive(Debug, Clone, Copy)]
enum LeaseState {
    /// Holds the time at which the last successful ownership check began. The lease is valid for
    /// one lease period from that time. After that, responses wait for the next successful check.
    Since(ClockReading),
    /// No ownership check has succeeded recently. Clients are disconnected until a check succeeds.
    Lost,
    /// The broker has permanently stopped responding.
    Ended,
}

impl OwnerLease {
    pub(crate) fn new(length: Duration, clock: Arc<Clock>) -> Self {
        let term = Lock::new(Rank::Leaf, LeaseState::Lost);
        Self { length, clock, term, renewed: Notify::new(), lost: Notify::new() }
    }

    pub(crate) fn is_off(&self) -> bool {
        self.length.is_zero()
    }

    pub(crate) fn now(&self) -> ClockReading {
        ClockReading { monotonic: Instant::now(), wall: self.clock.wall() }
    }

    /// Renews the lease after a successful ownership check that began at `started_at`. Returns
    /// `true` if the lease had been lost and is now regained.
    pub(crate) fn renew(&self, started_at: ClockReading) -> bool {
        let mut term = self.term.lock();
        let was_lost = match *term {
            LeaseState::Ended => return false,
            LeaseState::Since(last) if last.monotonic > started_at.monotonic => return false,
            LeaseState::Since(_) => false,
            LeaseState::Lost => true,
        };
        *term = LeaseState::Since(started_at);
        self.renewed.notify_waiters();
        was_lost
    }

    /// Marks the lease as lost, which disconnects clients until the lease is renewed. Returns
    /// `true` if the lease was held before this call.
    pub(crate) fn lose(&self) -> bool {
        let mut term = self.term.lock();
        let was_held = matches!(*term, LeaseState::Since(_));
        if was_held {
            *term = LeaseState::Lost;
            self.lost.notify_waiters();
        }
        was_held
    }

    /// Releases the lease permanently.
    pub(crate) fn end(&self) {
        *self.term.lock() = LeaseState::Ended;
        self.lost.notify_waiters();
    }

    /// Waits until the lease is either valid or lost. Returns `true` if it is valid.
    pub(crate) async fn confirm(&self) -> bool {
        self.is_valid()
            || tokio::select! {
                biased;
                () = self.until_valid() => true,
                () = self.until_lost() => false,
            }
    }

    fn is_lost(&self) -> bool {
        !self.is_off() && !matches!(*self.term.lock(), LeaseState::Since(_))
    }
}

impl Lease for OwnerLease {
    fn is_valid(&self) -> bool {
        if self.is_off() {
            return true;
        }
        let LeaseState::Since(started_at) = *self.term.lock() else { return false };
        let now = self.now();
        (now.monotonic - started_at.monotonic)
            .max(duration(now.wall.saturating_sub(started_at.wall)))
            < self.length
    }

    fn until_valid(&self) -> BoxFuture<'_, ()> {
        Box::pin(until(&self.renewed, || self.is_valid()))
    }

    fn until_lost(&self) -> BoxFuture<'_, ()> {
        Box::pin(until(&self.lost, || self.is_lost()))
    }
}

async fn until(changes: &Notify, condition: impl Fn() -> bool) {
    loop {
        let changed = changes.notified();
        if condition() {
            return;
        }
        changed.await;
    }
}
