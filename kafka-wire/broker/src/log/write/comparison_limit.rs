//! Limits the concurrent comparisons of repeated batches with their originals.
//!
//! A tiny batch can repeat a large one, so the write queue's budget does not bound this work. Each
//! comparison takes a turn of its connection, a turn of its log, and memory from the broker, in
//! that order. A connection has fewer turns than a log, and a log fewer than the broker has memory
//! for, so neither a flood of repeats nor a hung log makes other producers wait.

use std::sync::Arc;
use std::time::Duration;

use kafka_wire::ErrorCode;
use kafka_wire::server::Context;
use tokio::select;
use tokio::sync::{Semaphore, SemaphorePermit};
use tokio::time::{Instant, sleep_until};

use super::job::Origin;
use crate::runtime::clock::duration;

/// The memory that a comparison reserves before it knows the size of its original, in bytes.
pub(super) const USUAL_ORIGINAL_BYTES: u32 = 1 << 20;
pub(in crate::log) const MAX_COMPARISONS_PER_LOG: usize = 16;
const MAX_COMPARISONS_PER_CONNECTION: usize = 8;
/// How long a comparison may wait even if its connection is closing. A client that has only
/// half-closed the connection still reads the response.
const MIN_WAIT: Duration = Duration::from_millis(500);

/// The turns that the comparisons of one connection share.
pub(super) struct ConnectionTurns {
    pub(super) comparing: Semaphore,
    /// Only one comparison queues for a thread, so other connections wait for at most that one.
    pub(super) decompressing: Semaphore,
}

/// The request that waits for a comparison.
pub(super) struct Requester {
    pub(super) context: Context,
    pub(super) turns: Arc<ConnectionTurns>,
    began: Instant,
    timeout: Duration,
}

impl Default for ConnectionTurns {
    fn default() -> Self {
        Self {
            comparing: Semaphore::new(MAX_COMPARISONS_PER_CONNECTION),
            decompressing: Semaphore::new(1),
        }
    }
}

impl Requester {
    pub(super) fn new(origin: &Origin) -> Self {
        let context = origin.connection.to_context();
        let timeout = duration(origin.timeout_ms);
        Self { turns: context.state(), context, began: Instant::now(), timeout }
    }

    /// Acquires `count` permits, unless the request times out or its client leaves first. Only
    /// these waits are cancelled, because a cancelled read can cost the store a connection.
    pub(super) async fn acquire<'a>(
        &self,
        semaphore: &'a Semaphore,
        count: u32,
    ) -> Result<SemaphorePermit<'a>, ErrorCode> {
        let has_left = async {
            self.context.closed().await;
            sleep_until(self.began + MIN_WAIT).await;
        };
        let permit = select! {
            biased;
            permit = semaphore.acquire_many(count) => permit.ok(),
            () = has_left => None,
            () = sleep_until(self.began + self.timeout) => None,
        };
        // A permit that another abandoned comparison has just released starts no more work.
        let waited = self.began.elapsed();
        let has_ended = waited >= self.timeout || (self.context.is_closed() && waited >= MIN_WAIT);
        permit.filter(|_| !has_ended).ok_or(ErrorCode::REQUEST_TIMED_OUT)
    }
}
