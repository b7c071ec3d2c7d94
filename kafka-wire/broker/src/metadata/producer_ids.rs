//! The pool of producer ids that this process has reserved but not yet assigned.

use std::ops::Range;
use std::sync::atomic::AtomicI64;
use std::sync::atomic::Ordering::SeqCst;

use super::Metadata;
use super::ownership::{IDS_PER_RESERVATION, reserve_producer_ids};
use crate::error::Error;
use crate::runtime::locks::{Lock, Rank};

pub(crate) struct ProducerIds {
    left: Lock<Range<i64>>,
    /// The ids that are [new](Self::is_new).
    new: Range<AtomicI64>,
}

impl ProducerIds {
    pub(crate) fn new(reserved: Range<i64>) -> Self {
        let new = reserved.start.into()..reserved.start.into();
        Self { left: Lock::new(Rank::Leaf, reserved), new }
    }

    /// Takes up to `count` ids from the pool. Returns an empty range if the pool is exhausted, in
    /// which case the client retries.
    pub(crate) fn take(&self, count: i64) -> Range<i64> {
        let mut left = self.left.lock();
        let taken = left.start..left.end.min(left.start + count);
        left.start = taken.end;
        self.new.end.store(taken.end, SeqCst);
        taken
    }

    /// Whether `id` was assigned since startup, and is not exempt. An older producer may have
    /// written to a log that no longer exists, or that a restore has shortened.
    pub(crate) fn is_new(&self, id: i64) -> bool {
        (self.new.start.load(SeqCst)..self.new.end.load(SeqCst)).contains(&id)
    }

    /// Stops counting the assigned ids up to `id` as new.
    pub(crate) fn exempt(&self, id: i64) {
        self.new.start.fetch_max(id.saturating_add(1).min(self.new.end.load(SeqCst)), SeqCst);
    }

    /// Reserves more ids once half are used, so that producers never wait for a metadata write.
    pub(crate) async fn refill(&self, metadata: &Metadata) -> Result<(), Error> {
        let left = self.left.lock().clone();
        if left.end - left.start < IDS_PER_RESERVATION / 2 {
            *self.left.lock() = metadata.change(|draft| reserve_producer_ids(draft, 0)).await?;
        }
        Ok(())
    }
}
