//! Limits the searches that requests run concurrently.

use tokio::sync::{Semaphore, SemaphorePermit};

use super::storage::Storage;
use crate::runtime::sync::AsyncLock;

/// Limits one request's concurrent searches for timestamps or offsets. Each search takes a store
/// read and holds its blocks in memory.
///
/// A request can always run one search, so it makes progress even if other requests' searches hang.
/// Each further search needs one of the permits that all requests share.
pub(crate) struct SearchLimit<'a> {
    reserved: Semaphore,
    shared: &'a Semaphore,
    /// Held while a batch is decoded. Produce validates batches on the same threads, and must not
    /// queue behind all of the request's searches.
    pub(crate) decoding: AsyncLock,
}

impl<'a> SearchLimit<'a> {
    pub(crate) fn new(storage: &'a Storage) -> Self {
        Self {
            reserved: Semaphore::new(1),
            shared: &storage.searches,
            decoding: AsyncLock::default(),
        }
    }

    /// Waits until another search may start. Hold the permit until the search has dropped its
    /// blocks.
    pub(crate) async fn acquire(&self) -> Option<SemaphorePermit<'_>> {
        tokio::select! {
            biased;
            permit = self.reserved.acquire() => permit.ok(),
            permit = self.shared.acquire() => permit.ok(),
        }
    }
}
