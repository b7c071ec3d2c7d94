//! Synchronization helpers: a one-shot signal, a lock that ignores poisoning, and a yield.

use std::pin::pin;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::task::Context;

use ::tokio::sync::Notify;
use ::tokio::task::yield_now;

/// A flag that is set once, and that tasks can wait for or read without a lock.
#[derive(Debug, Default)]
pub(super) struct Signal {
    is_set: AtomicBool,
    notify: Notify,
}

impl Signal {
    pub(super) fn set(&self) {
        if !self.is_set.swap(true, Ordering::SeqCst) {
            self.notify.notify_waiters();
        }
    }

    #[inline]
    pub(super) fn is_set(&self) -> bool {
        self.is_set.load(Ordering::SeqCst)
    }

    pub(super) async fn wait(&self) {
        // Created before the check, so that a concurrent `set` is not missed.
        let notified = self.notify.notified();
        if !self.is_set() {
            notified.await;
        }
    }
}

/// Locks `mutex`, ignoring poisoning, so that a panic in one request does not fail all others.
pub(super) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Schedules the task to run again after the runtime has polled for I/O. If the task woke itself
/// directly, it would run dozens of times before other sockets are checked.
#[cold]
pub(super) fn wake_after_others(cx: &mut Context<'_>) {
    if pin!(yield_now()).poll(cx).is_ready() {
        cx.waker().wake_by_ref();
    }
}
