//! Remembers whether a type accepts a default, so that the default is not checked for every value.
//!
//! Each place in generated code has a `static`. All instantiations of a generic type share it, so it
//! holds the address of the function that gave the verdict.

use core::sync::atomic::{AtomicUsize, Ordering::Relaxed};

use super::WireLayout;

impl WireLayout {
    /// Returns the result of `check`, and calls it only if `verdict` does not have that yet.
    #[inline(always)]
    pub fn checked_once(verdict: &AtomicUsize, check: fn() -> bool) -> bool {
        verdict.load(Relaxed) == check as usize || check_again(verdict, check)
    }
}

/// A failed check is stored as the complement of its address.
#[inline(never)]
fn check_again(verdict: &AtomicUsize, check: fn() -> bool) -> bool {
    let key = check as usize;
    unless_failed(verdict, !key, || check().then(|| verdict.store(key, Relaxed))).is_some()
}

/// Calls `attempt`, unless `verdict` says that the attempt with this `key` has failed before.
#[inline(always)]
pub(super) fn unless_failed<T>(
    verdict: &AtomicUsize,
    key: usize,
    attempt: impl FnOnce() -> Option<T>,
) -> Option<T> {
    if verdict.load(Relaxed) == key {
        return None;
    }
    let result = attempt();
    if result.is_none() {
        verdict.store(key, Relaxed);
    }
    result
}
