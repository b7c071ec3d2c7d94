//! A set of field indexes.

use alloc::collections::BTreeSet;

/// A set that needs no allocation for the first 64 indexes.
#[derive(Default)]
pub(super) struct IndexSet {
    /// One bit for each index below 64.
    low: u64,
    high: Option<BTreeSet<usize>>,
}

impl IndexSet {
    #[inline]
    pub(super) fn insert(&mut self, index: usize) {
        match index {
            ..64 => self.low |= 1 << index,
            _ => _ = self.high.get_or_insert_default().insert(index),
        }
    }

    #[inline]
    pub(super) fn contains(&self, index: usize) -> bool {
        match index {
            ..64 => self.low & 1 << index != 0,
            _ => self.high.as_ref().is_some_and(|high| high.contains(&index)),
        }
    }
}
