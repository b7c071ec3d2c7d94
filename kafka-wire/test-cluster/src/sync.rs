//! Helpers for locking, and for making blocking calls to the cluster from any thread.

use std::pin::pin;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::task::{Context, Poll, Wake, Waker};
use std::thread::{self, Thread};

use tokio::runtime::Handle;
use tokio::task::unconstrained;

/// Locks `mutex`, ignoring poisoning, so that a panic in one request does not fail all others.
pub(crate) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Runs a broker call to completion on the current thread, which may be the cluster's own thread.
/// This works because the in-memory store never waits. The cluster's runtime is needed only for
/// tasks that the call spawns.
pub(crate) fn call<F: Future>(runtime: &Handle, future: F) -> F::Output {
    let _inside = runtime.enter();
    block_on(future)
}

/// Blocks the current thread until `future` completes. Unlike tokio's `block_on`, this can be
/// called inside a runtime.
pub(crate) fn block_on<F: Future>(future: F) -> F::Output {
    struct Unpark(Thread);

    impl Wake for Unpark {
        fn wake(self: Arc<Self>) {
            self.0.unpark();
        }
    }

    let waker = Waker::from(Arc::new(Unpark(thread::current())));
    // Inside a runtime, tokio's budget would make the future wait for a yield that never comes.
    let mut future = pin!(unconstrained(future));
    loop {
        match future.as_mut().poll(&mut Context::from_waker(&waker)) {
            Poll::Ready(output) => return output,
            Poll::Pending => thread::park(),
        }
    }
}
