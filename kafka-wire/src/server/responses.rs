//! The response memory budget shared by all connections of a gate.
//!
//! A handler that can choose its response size reserves memory first, and is granted less as the
//! pool fills. Other responses are charged only after they are built, so the pool can be overdrawn.

use std::sync::Arc;
use std::sync::atomic::AtomicUsize;
use std::sync::atomic::Ordering::SeqCst;

use ::tokio::sync::Notify;

/// A response up to this size is not charged to the budget.
pub(super) const UNCOUNTED: usize = 8 << 10;
/// The minimum number of bytes that a response is allowed to use, so that a fetch can return a
/// useful amount of data even when memory is scarce.
const LEAST_GRANTED: usize = 64 << 10;
/// The minimum number of bytes to reserve for a response, even if fewer were granted. A fetch
/// always returns its first batch in full, and that batch can be 1 MiB with Kafka's defaults.
const LEAST_RESERVED: usize = 1 << 20;

#[derive(Debug)]
pub(super) struct Pool {
    size: usize,
    used: AtomicUsize,
    /// Signals free capacity to the longest-waiting handler. Each woken handler then wakes the
    /// next.
    has_room: Notify,
}

/// One response's memory reservation, released on drop.
#[derive(Debug)]
pub struct Reservation {
    pool: Arc<Pool>,
    bytes: usize,
}

impl Pool {
    pub(super) fn new(size: usize) -> Self {
        Self { size: size.max(1), used: AtomicUsize::new(0), has_room: Notify::new() }
    }

    pub(super) fn used(&self) -> usize {
        self.used.load(SeqCst)
    }

    pub(super) fn is_full(&self) -> bool {
        self.used() >= self.size
    }

    /// Charges `bytes` that are already allocated.
    pub(super) fn count(self: &Arc<Self>, bytes: usize) -> Reservation {
        self.used.fetch_add(bytes, SeqCst);
        Reservation { pool: Arc::clone(self), bytes }
    }

    /// Waits while the pool is full. Returns how many of the `wanted` bytes were granted.
    pub(super) async fn reserve(self: &Arc<Self>, wanted: usize) -> (usize, Reservation) {
        let mut has_waited = false;
        while self.is_full() {
            self.has_room.notified().await;
            has_waited = true;
        }

        let granted = wanted.min(self.grant());
        let reservation = self.count(granted.max(LEAST_RESERVED));
        if has_waited && !self.is_full() {
            self.has_room.notify_one();
        }
        (granted, reservation)
    }

    /// The maximum number of bytes to grant to one response now: 1/4 of the pool when it is unused,
    /// falling to 1/64 when it is half full. Grants shrink this quickly so that even a thousand
    /// unread responses do not exhaust the pool.
    fn grant(&self) -> usize {
        let size = self.size as u128;
        let free = self.size.saturating_sub(self.used()) as u128;
        let grant = (0..4).fold(size / 4, |bytes, _| bytes * free / size);
        usize::try_from(grant).unwrap_or(usize::MAX).max(LEAST_GRANTED)
    }
}

impl Reservation {
    pub(super) fn bytes(&self) -> usize {
        self.bytes
    }

    /// Resizes the reservation to `bytes`, overdrawing the pool if necessary.
    pub(super) fn resize(&mut self, bytes: usize) {
        let Pool { size, used, has_room } = &*self.pool;
        let before = std::mem::replace(&mut self.bytes, bytes);
        if bytes >= before {
            used.fetch_add(bytes - before, SeqCst);
        } else if used.fetch_sub(before - bytes, SeqCst) >= *size {
            has_room.notify_one();
        }
    }
}

impl Drop for Reservation {
    fn drop(&mut self) {
        self.resize(0);
    }
}
