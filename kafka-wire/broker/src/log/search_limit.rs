//! Limits the searches that requests run concurrently.

use std::time::Duration;

use kafka_wire::ErrorCode;
use kafka_wire::server::Context;
use tokio::sync::{Semaphore, SemaphorePermit};
use tokio::time::Instant;

use super::storage::{MAX_SEARCH_BYTES, Storage};
use crate::runtime::sync::AsyncLock;

/// How long a request may search even if its connection is closing. A client that has only
/// half-closed the connection still reads the response.
const MIN_SEARCH_TIME: Duration = Duration::from_millis(500);

/// Limits one request's concurrent searches for timestamps or offsets, by their number and by the
/// record bytes that they read.
///
/// A request can always run one search, so it makes progress even if other requests' searches hang.
/// Each further search needs the permits that all requests share.
pub(crate) struct SearchLimit<'a> {
    storage: &'a Storage,
    reserved_search: Semaphore,
    reserved_scan: Semaphore,
    /// Held while a batch is decoded. Produce validates batches on the same threads, and must not
    /// queue behind all of the request's searches.
    pub(super) decoding: AsyncLock,
    /// The request and its start time, if the searches are needed only for its response.
    pub(super) request: Option<(&'a Context, Instant)>,
}

impl<'a> SearchLimit<'a> {
    pub(crate) fn new(storage: &'a Storage) -> Self {
        Self {
            storage,
            reserved_search: Semaphore::new(1),
            reserved_scan: Semaphore::new(1),
            decoding: AsyncLock::default(),
            request: None,
        }
    }

    /// Fails if the client has left. Searches call this between reads instead of being cancelled,
    /// because a cancelled read can cost the store a connection.
    pub(super) fn check_client(&self) -> Result<(), ErrorCode> {
        match self.request {
            Some((context, began)) if context.is_closed() && began.elapsed() >= MIN_SEARCH_TIME => {
                Err(ErrorCode::OFFSET_NOT_AVAILABLE)
            }
            _ => Ok(()),
        }
    }

    /// Waits until another search may start. Hold the permit until the search has dropped its
    /// blocks.
    pub(crate) async fn acquire(&self) -> Option<SemaphorePermit<'_>> {
        either(&self.reserved_search, &self.storage.searches, 1).await
    }

    /// Waits until a running search may read `bytes` of records. Index reads are small, and need no
    /// such permit.
    pub(super) async fn acquire_bytes(&self, bytes: i64) -> Option<SemaphorePermit<'_>> {
        let bytes = u32::try_from(bytes).unwrap_or(u32::MAX).min(MAX_SEARCH_BYTES);
        either(&self.reserved_scan, &self.storage.search_bytes, bytes).await
    }
}

/// Acquires the `reserved` permit or `count` of the `shared` ones, whichever is available first.
async fn either<'a>(
    reserved: &'a Semaphore,
    shared: &'a Semaphore,
    count: u32,
) -> Option<SemaphorePermit<'a>> {
    tokio::select! {
        biased;
        permit = reserved.acquire() => permit.ok(),
        permit = shared.acquire_many(count) => permit.ok(),
    }
}
