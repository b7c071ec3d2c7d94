//! Counts what coordinators hold, each alone and all together.

use std::sync::Arc;
use std::sync::atomic::AtomicUsize;
use std::sync::atomic::Ordering::Relaxed;

/// A count that several coordinators share, so that their limits hold for all of them together.
///
/// Give one to [`Groups::with_usage`](crate::groups::Groups::with_usage) for all partitions of
/// `__consumer_offsets`, the same one to
/// [`ShareGroups::with_usage`](crate::shares::ShareGroups::with_usage), and another to
/// [`Transactions::with_usage`](crate::transactions::Transactions::with_usage). Clones share the
/// count. A coordinator returns its share when it is dropped. Coordinators that run in parallel may
/// each pass a limit by one request.
#[derive(Debug, Clone, Default)]
pub struct Usage(Arc<Counts>);

#[derive(Debug, Default)]
struct Counts {
    bytes: AtomicUsize,
    groups: AtomicUsize,
}

impl Usage {
    /// The estimated bytes that count against `max_bytes`.
    #[must_use]
    pub fn bytes(&self) -> usize {
        self.0.bytes.load(Relaxed)
    }

    /// The groups that count against `max_groups`.
    #[must_use]
    pub fn groups(&self) -> usize {
        self.0.groups.load(Relaxed)
    }
}

/// One coordinator's part of a [`Usage`].
#[derive(Debug, Clone)]
pub(crate) struct Account(Arc<Part>);

#[derive(Debug)]
struct Part {
    bytes: AtomicUsize,
    all: Usage,
}

impl Account {
    pub(crate) fn new(all: &Usage) -> Self {
        Self(Arc::new(Part { bytes: AtomicUsize::new(0), all: all.clone() }))
    }

    pub(crate) fn own_bytes(&self) -> usize {
        self.0.bytes.load(Relaxed)
    }

    pub(crate) fn all(&self) -> &Usage {
        &self.0.all
    }

    /// Whether all coordinators together stay within `limit` with `more` bytes. Nothing always fits.
    pub(crate) fn fits(&self, more: usize, limit: usize) -> bool {
        more <= limit.saturating_sub(self.all().bytes())
    }

    pub(crate) fn take(&self, bytes: usize) -> Charge {
        let mut charge = Charge { account: self.clone(), bytes: 0 };
        charge.resize(bytes);
        charge
    }

    pub(crate) fn take_seat(&self) -> Seat {
        self.all().0.groups.fetch_add(1, Relaxed);
        Seat(self.all().clone())
    }
}

/// Bytes that count until this is dropped.
#[derive(Debug)]
pub(crate) struct Charge {
    account: Account,
    bytes: usize,
}

impl Charge {
    pub(crate) fn bytes(&self) -> usize {
        self.bytes
    }

    pub(crate) fn resize(&mut self, bytes: usize) {
        // Atomic addition wraps, so it also subtracts.
        let change = bytes.wrapping_sub(self.bytes);
        self.account.0.bytes.fetch_add(change, Relaxed);
        self.account.all().0.bytes.fetch_add(change, Relaxed);
        self.bytes = bytes;
    }
}

impl Drop for Charge {
    fn drop(&mut self) {
        self.resize(0);
    }
}

/// A group that counts until this is dropped.
#[derive(Debug)]
pub(crate) struct Seat(Usage);

impl Drop for Seat {
    fn drop(&mut self) {
        self.0.0.groups.fetch_sub(1, Relaxed);
    }
}
