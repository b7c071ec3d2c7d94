//! Counts the memory that clients make the coordinator hold.

use std::sync::Arc;
use std::sync::atomic::AtomicUsize;
use std::sync::atomic::Ordering::Relaxed;

use kafka_wire::ErrorCode;

/// The estimated size of a group or a member with its timers and index entries, without its texts.
pub(super) const ENTRY: usize = 1024;
/// The estimated size of an offset, a protocol or a subscribed topic, without its texts.
pub(super) const ITEM: usize = 192;

#[derive(Debug)]
pub(super) struct Memory {
    used: Arc<AtomicUsize>,
    limit: usize,
}

/// A share of the memory, which returns when it is dropped.
#[derive(Debug)]
pub(super) struct Lease {
    used: Arc<AtomicUsize>,
    bytes: usize,
}

impl Memory {
    pub(super) fn new(limit: usize) -> Self {
        Self { used: Arc::default(), limit }
    }

    pub(super) fn used(&self) -> usize {
        self.used.load(Relaxed)
    }

    /// Checks that `bytes` may take the place of `old`. What does not grow always may.
    pub(super) fn check(&self, bytes: usize, old: Option<&Lease>) -> Result<(), ErrorCode> {
        let growth = bytes.saturating_sub(old.map_or(0, |old| old.bytes));
        if growth > 0 && self.used().saturating_add(growth) > self.limit {
            return Err(ErrorCode::GROUP_MAX_SIZE_REACHED);
        }
        Ok(())
    }

    pub(super) fn take(&self, bytes: usize) -> Lease {
        self.used.fetch_add(bytes, Relaxed);
        Lease { used: self.used.clone(), bytes }
    }
}

impl Drop for Lease {
    fn drop(&mut self) {
        self.used.fetch_sub(self.bytes, Relaxed);
    }
}
