//! Memory and group accounting, per coordinator and in total.

use std::sync::Arc;
use std::sync::atomic::AtomicUsize;
use std::sync::atomic::Ordering::Relaxed;

/// Usage counters that let several coordinators share one set of limits.
///
/// Pass the same `Usage` to [`Groups::with_usage`](crate::groups::Groups::with_usage) and
/// [`ShareGroups::with_usage`](crate::shares::ShareGroups::with_usage) for all partitions of
/// `__consumer_offsets`, and a separate one to
/// [`Transactions::with_usage`](crate::transactions::Transactions::with_usage). Clones share the
/// counters. Dropping a coordinator releases its usage. Coordinators running in parallel may each
/// exceed a limit by one request.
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

    /// The number of groups that count against `max_groups`.
    #[must_use]
    pub fn groups(&self) -> usize {
        self.0.groups.load(Relaxed)
    }
}

/// Tracks one coordinator's memory use, and adds it to the shared [`Usage`] totals.
#[derive(Debug, Clone)]
pub(crate) struct Account(Arc<Part>);

#[derive(Debug)]
struct Part {
    bytes: AtomicUsize,
    all: Usage,
}

impl Account {
    pub(crate) fn new(total: &Usage) -> Self {
        Self(Arc::new(Part { bytes: AtomicUsize::new(0), all: total.clone() }))
    }

    pub(crate) fn own_bytes(&self) -> usize {
        self.0.bytes.load(Relaxed)
    }

    pub(crate) fn all(&self) -> &Usage {
        &self.0.all
    }

    /// Whether total usage stays within `limit` after adding `extra_bytes`. Zero bytes always fit.
    pub(crate) fn fits(&self, extra_bytes: usize, limit: usize) -> bool {
        extra_bytes <= limit.saturating_sub(self.all().bytes())
    }

    pub(crate) fn take(&self, bytes: usize) -> Charge {
        let mut charge = Charge { account: self.clone(), bytes: 0 };
        charge.resize(bytes);
        charge
    }

    pub(crate) fn take_slot(&self) -> GroupSlot {
        self.all().0.groups.fetch_add(1, Relaxed);
        GroupSlot(self.all().clone())
    }
}

/// An RAII guard that counts a number of bytes toward a coordinator's memory use until it is
/// dropped.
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

/// An RAII guard that counts one group toward the `max_groups` limit until it is dropped.
#[derive(Debug)]
pub(crate) struct GroupSlot(Usage);

impl Drop for GroupSlot {
    fn drop(&mut self) {
        self.0.0.groups.fetch_sub(1, Relaxed);
    }
}
