//! Limits the concurrent store reads, and shares them fairly between logs.

use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

use tokio::sync::{Notify, Semaphore, SemaphorePermit};

/// The number of reads that a log may have running or queued, however busy the store is.
const MIN_SHARE: usize = 2;

/// The limit on the reads of all logs.
pub(super) struct ReadLimit {
    all: Semaphore,
    /// Low-priority reads acquire a permit here before they queue for `all`, so that they cannot
    /// crowd out the reads that a write depends on.
    low_priority: Semaphore,
    has_released: Notify,
}

/// One log's share of the low-priority reads.
///
/// A log starts another read only while it has fewer than remain free. A log that hangs therefore
/// takes at most half of the reads, a second one a quarter, and so on.
pub(super) struct ReadShare {
    reads: AtomicUsize,
    /// Keeps the reads that wait for the share in order.
    line: Semaphore,
}

/// The permission to read, until it is dropped.
pub(super) struct ReadPermit<'a> {
    // Declared first, so that the permits are free when `Slot` wakes the waiting reads.
    _permits: [Option<SemaphorePermit<'a>>; 2],
    _slot: Option<Slot<'a>>,
}

/// Counts a read in its log's share.
struct Slot<'a> {
    limit: &'a ReadLimit,
    share: &'a ReadShare,
}

impl ReadLimit {
    pub(super) fn new(reads: usize) -> Self {
        Self {
            all: Semaphore::new(reads),
            low_priority: Semaphore::new(reads),
            has_released: Notify::new(),
        }
    }

    /// Waits until a read that a write depends on may start.
    pub(super) async fn acquire(&self) -> ReadPermit<'_> {
        ReadPermit { _permits: [None, self.all.acquire().await.ok()], _slot: None }
    }

    /// Waits until any other read of the log with this `share` may start.
    pub(super) async fn acquire_low_priority<'a>(&'a self, share: &'a ReadShare) -> ReadPermit<'a> {
        if share.reads.load(Relaxed) > 0 {
            Box::pin(self.until_within(share)).await;
        }
        share.reads.fetch_add(1, Relaxed);
        let slot = Slot { limit: self, share };
        let permits = [self.low_priority.acquire().await.ok(), self.all.acquire().await.ok()];
        ReadPermit { _permits: permits, _slot: Some(slot) }
    }

    async fn until_within(&self, share: &ReadShare) {
        let _first = share.line.acquire().await;
        loop {
            let released = self.has_released.notified();
            if share.reads.load(Relaxed) < self.low_priority.available_permits().max(MIN_SHARE) {
                return;
            }
            released.await;
        }
    }
}

impl Default for ReadShare {
    fn default() -> Self {
        Self { reads: AtomicUsize::new(0), line: Semaphore::new(1) }
    }
}

impl Drop for Slot<'_> {
    fn drop(&mut self) {
        self.share.reads.fetch_sub(1, Relaxed);
        self.limit.has_released.notify_waiters();
    }
}
