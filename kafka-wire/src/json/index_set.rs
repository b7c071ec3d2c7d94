//! A set of field indexes.

use alloc::vec::Vec;

/// A set that needs no allocation for the first 64 indexes.
#[derive(Default)]
pub(super) struct IndexSet {
    /// One bit for each index below 64.
    low: u64,
    high: Vec<usize>,
}

impl IndexSet {
    #[inline]
    pub(super) fn insert(&mut self, index: usize) {
        match index {
            ..64 => self.low |= 1 << index,
            _ => self.high.push(index),
        }
    }

    #[inline]
    pub(super) fn contains(&self, index: usize) -> bool {
        match index {
            ..64 => self.low & 1 << index != 0,
            _ => self.high.contains(&index),
        }
    }
}
