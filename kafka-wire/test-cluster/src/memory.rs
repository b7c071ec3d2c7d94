//! Counts the memory of all logs.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

/// The memory of all logs.
#[derive(Debug, Clone, Default)]
pub(crate) struct Memory(Arc<AtomicUsize>);

/// One log's part of the memory, which is returned when it is dropped.
#[derive(Debug)]
pub(crate) struct Share {
    pub(crate) memory: Memory,
    pub(crate) size: usize,
}

impl Memory {
    pub(crate) fn used(&self) -> usize {
        self.0.load(Ordering::Relaxed)
    }

    pub(crate) fn share(&self) -> Share {
        Share { memory: self.clone(), size: 0 }
    }
}

impl Share {
    pub(crate) fn set(&mut self, size: usize) {
        // For less memory, this wraps around and so subtracts.
        self.memory.0.fetch_add(size.wrapping_sub(self.size), Ordering::Relaxed);
        self.size = size;
    }
}

impl Drop for Share {
    fn drop(&mut self) {
        self.set(0);
    }
}
