//! Locks.

use std::sync::{Mutex, MutexGuard, PoisonError};

/// Ignores poisoning: a panic in one request must not end all others.
pub(crate) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
