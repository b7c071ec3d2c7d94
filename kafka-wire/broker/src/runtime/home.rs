//! The runtime that opened the broker, which adopts the tasks of other runtimes that shut down.

use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::task::{Context, Poll};

use tokio::runtime::{Handle, RuntimeFlavor};

use super::sync::{BoxFuture, poll_once};

pub(crate) struct HomeRuntime {
    pub(crate) handle: Handle,
    /// Whether the runtime is multi-threaded and has not shut down. A current-thread runtime may be
    /// idle, so its timers may never fire.
    can_adopt: AtomicBool,
}

/// A task that moves to the home runtime if it is dropped before it finishes.
struct Adoptable {
    home: Arc<HomeRuntime>,
    task: Option<BoxFuture<'static, ()>>,
}

impl HomeRuntime {
    pub(crate) fn current() -> Arc<Self> {
        let handle = Handle::current();
        let can_adopt = handle.runtime_flavor() != RuntimeFlavor::CurrentThread;
        Arc::new(Self { handle, can_adopt: can_adopt.into() })
    }

    /// Polls `task` once on this thread, and spawns it if it is still pending.
    ///
    /// The task runs on the caller's runtime, because the home runtime's workers may be blocked on
    /// this very call. If the caller's runtime shuts down, the task continues on the home runtime.
    pub(crate) fn start(self: &Arc<Self>, task: impl Future<Output = ()> + Send + 'static) {
        let mut task = Adoptable { home: Arc::clone(self), task: Some(Box::pin(task)) };
        if poll_once(Pin::new(&mut task)).is_none() {
            tokio::spawn(task);
        }
    }

    /// Reports that the runtime may have shut down.
    pub(crate) fn stop_adopting(&self) {
        self.can_adopt.store(false, Relaxed);
    }

    fn for_adoption(&self) -> Option<&Handle> {
        self.can_adopt.load(Relaxed).then_some(&self.handle)
    }
}

impl Future for Adoptable {
    type Output = ();

    fn poll(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<()> {
        let Self { home, task: slot } = self.get_mut();
        let Some(mut task) = slot.take() else { return Poll::Ready(()) };
        // Timers and sockets fail once the runtime in which they were created has shut down.
        let _context = home.for_adoption().map(Handle::enter);
        let polled = task.as_mut().poll(cx);
        if polled.is_pending() {
            *slot = Some(task);
        }
        polled
    }
}

impl Drop for Adoptable {
    fn drop(&mut self) {
        if let Some(task) = self.task.take()
            && let Some(home) = self.home.for_adoption()
        {
            home.spawn(task);
        }
    }
}
