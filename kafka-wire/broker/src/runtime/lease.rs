//! The time for which this process may answer, because no successor does.

use std::sync::Arc;
use std::time::Duration;

use kafka_coordinator::Timestamp;
use kafka_wire::server::__Lease;
use tokio::sync::Notify;
use tokio::time::Instant;

use super::clock::{Clock, duration};
use super::locks::{Lock, Rank};
use super::sync::Boxed;

pub(crate) struct OwnerLease {
    /// Zero if the lease is turned off. It is always valid then.
    pub(crate) length: Duration,
    clock: Arc<Clock>,
    term: Lock<Term>,
    renewed: Notify,
    lost: Notify,
}

/// A time on two clocks. The steady one may stand while the machine sleeps, and the other can be set back.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Moment {
    steady: Instant,
    wall: Timestamp,
}

#[derive(Debug, Clone, Copy)]
enum Term {
    /// The last successful check began then. If that is a lease ago, answers wait for the next one.
    Since(Moment),
    /// No check has succeeded for a while, so clients are sent away until one does.
    Lost,
    /// The broker answers no more.
    Ended,
}

impl OwnerLease {
    pub(crate) fn new(length: Duration, clock: Arc<Clock>) -> Self {
        let term = Lock::new(Rank::Leaf, Term::Lost);
        Self { length, clock, term, renewed: Notify::new(), lost: Notify::new() }
    }

    pub(crate) fn is_off(&self) -> bool {
        self.length.is_zero()
    }

    pub(crate) fn now(&self) -> Moment {
        Moment { steady: Instant::now(), wall: self.clock.wall() }
    }

    /// Notes the success of a check that `began` then. Returns whether the lease had been lost.
    pub(crate) fn renew(&self, began: Moment) -> bool {
        let mut term = self.term.lock();
        let was_lost = match *term {
            Term::Ended => return false,
            Term::Since(last) if last.steady > began.steady => return false,
            Term::Since(_) => false,
            Term::Lost => true,
        };
        *term = Term::Since(began);
        self.renewed.notify_waiters();
        was_lost
    }

    /// Sends the clients away until the next renewal. Returns whether that is news.
    pub(crate) fn lose(&self) -> bool {
        let mut term = self.term.lock();
        let was_held = matches!(*term, Term::Since(_));
        if was_held {
            *term = Term::Lost;
            self.lost.notify_waiters();
        }
        was_held
    }

    /// Gives the lease up for good.
    pub(crate) fn end(&self) {
        *self.term.lock() = Term::Ended;
        self.lost.notify_waiters();
    }

    /// Whether the lease is valid now, or is renewed before it is lost.
    pub(crate) async fn confirm(&self) -> bool {
        self.is_valid()
            || tokio::select! {
                biased;
                () = self.until_valid() => true,
                () = self.until_lost() => false,
            }
    }

    fn is_lost(&self) -> bool {
        !self.is_off() && !matches!(*self.term.lock(), Term::Since(_))
    }
}

impl __Lease for OwnerLease {
    fn is_valid(&self) -> bool {
        if self.is_off() {
            return true;
        }
        let Term::Since(began) = *self.term.lock() else { return false };
        let now = self.now();
        (now.steady - began.steady).max(duration(now.wall.saturating_sub(began.wall))) < self.length
    }

    fn until_valid(&self) -> Boxed<'_, ()> {
        Box::pin(until(&self.renewed, || self.is_valid()))
    }

    fn until_lost(&self) -> Boxed<'_, ()> {
        Box::pin(until(&self.lost, || self.is_lost()))
    }
}

async fn until(changes: &Notify, holds: impl Fn() -> bool) {
    loop {
        let changed = changes.notified();
        if holds() {
            return;
        }
        changed.await;
    }
}
