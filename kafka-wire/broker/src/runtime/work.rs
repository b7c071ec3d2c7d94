//! Runs CPU-intensive work, such as decompression, on blocking threads with bounded concurrency.

use std::collections::HashMap;
use std::net::IpAddr;
use std::sync::{Arc, Weak};
use std::thread::available_parallelism;

use bytes::Bytes;
use kafka_wire::ErrorCode;
use kafka_wire::records::{Batches, Compression};
use tokio::sync::Semaphore;
use tokio::task::spawn_blocking;

use super::locks::Lock;

/// The maximum number of bytes to process on a runtime worker thread.
pub(crate) const MAX_INLINE_BYTES: usize = 1 << 20;

/// A pool for CPU-intensive work. Each client IP address can use at most half of the threads, so it
/// cannot starve other clients.
#[derive(Debug)]
pub struct Work {
    threads: Arc<Semaphore>,
    turns: Lock<HashMap<IpAddr, Weak<Semaphore>>>,
    threads_per_address: usize,
}

impl Work {
    pub(crate) fn new() -> Self {
        Self::with_threads(available_parallelism().map_or(2, usize::from).max(2))
    }

    /// Creates a pool that uses up to `count` threads.
    #[must_use]
    pub fn with_threads(count: usize) -> Self {
        Self {
            threads: Arc::new(Semaphore::new(count)),
            turns: Lock::default(),
            threads_per_address: count / 2,
        }
    }

    /// Runs `work` within the thread limit for `address`, or inline if `light` is set. Once
    /// started, the work occupies its thread even if the caller is cancelled.
    ///
    /// # Errors
    /// Fails if `work` panics on a pool thread.
    pub async fn run<T: Send + 'static>(
        &self,
        address: IpAddr,
        light: bool,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> Result<T, ErrorCode> {
        if light {
            return Ok(work());
        }
        let address_permit = self.permits_for(address).acquire_owned().await;
        let thread = Arc::clone(&self.threads).acquire_owned().await;
        let work = move || {
            let _held = (address_permit, thread);
            work()
        };
        spawn_blocking(work).await.map_err(|_| ErrorCode::UNKNOWN_SERVER_ERROR)
    }

    fn permits_for(&self, address: IpAddr) -> Arc<Semaphore> {
        let mut by_address = self.turns.lock();
        by_address.retain(|_, turns| turns.strong_count() > 0);
        let entry = by_address.entry(address).or_default();
        let turns =
            entry.upgrade().unwrap_or_else(|| Arc::new(Semaphore::new(self.threads_per_address)));
        *entry = Arc::downgrade(&turns);
        turns
    }
}

/// Whether the records are small and uncompressed, and therefore cheap to process inline.
pub(crate) fn is_light(records: &Bytes) -> bool {
    records.len() <= MAX_INLINE_BYTES
        && Batches::new(records)
            .all(|batch| batch.is_ok_and(|b| b.compression() == Compression::NONE))
}
