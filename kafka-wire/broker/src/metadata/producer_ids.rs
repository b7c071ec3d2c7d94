//! The pool of producer ids that this process has reserved but not yet assigned.

use std::ops::Range;

use super::Metadata;
use super::ownership::{IDS_PER_RESERVATION, reserve_producer_ids};
use crate::error::Error;
use crate::runtime::locks::{Lock, Rank};

pub(crate) struct ProducerIds(Lock<Range<i64>>);

impl ProducerIds {
    pub(crate) fn new(reserved: Range<i64>) -> Self {
        Self(Lock::new(Rank::Leaf, reserved))
    }

    /// Takes up to `count` ids from the pool. Returns an empty range if the pool is exhausted, in
    /// which case the client retries.
    pub(crate) fn take(&self, count: i64) -> Range<i64> {
        let mut left = self.0.lock();
        let taken = left.start..left.end.min(left.start + count);
        left.start = taken.end;
        taken
    }

    /// Reserves more ids once half are used, so that producers never wait for a metadata write.
    pub(crate) async fn refill(&self, metadata: &Metadata) -> Result<(), Error> {
        let left = self.0.lock().clone();
        if left.end - left.start < IDS_PER_RESERVATION / 2 {
            *self.0.lock() = metadata.change(|draft| reserve_producer_ids(draft, 0)).await?;
        }
        Ok(())
    }
}
