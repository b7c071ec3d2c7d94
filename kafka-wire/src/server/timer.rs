//! A timer for a deadline that moves with every request.

use std::pin::{Pin, pin};
use std::task::{Context, Poll, Waker, ready};
use std::time::Duration;

use ::tokio::task::coop::unconstrained;
use ::tokio::time::{Instant, Sleep, sleep_until};

/// A timer whose deadline is cheap to extend. Moving the deadline earlier resets the underlying
/// tokio timer immediately. Moving it later does not: the tokio timer is reset only when it fires
/// at the old deadline. The tokio timer is
/// polled again only if it has fired or the waker has changed.
#[derive(Debug, Default)]
pub(super) struct Timer(Option<(Pin<Box<Sleep>>, Waker)>);

impl Timer {
    #[inline]
    pub(super) fn poll(&mut self, deadline: Instant, cx: &mut Context<'_>) -> Poll<()> {
        match &self.0 {
            // The tokio timer already has this waker, and fires in time.
            Some((sleep, waker))
                if waker.will_wake(cx.waker())
                    && sleep.deadline() <= deadline
                    && !sleep.is_elapsed() =>
            {
                Poll::Pending
            }
            _ => self.register(deadline, cx),
        }
    }

    fn register(&mut self, deadline: Instant, cx: &mut Context<'_>) -> Poll<()> {
        let new = || (Box::pin(sleep_until(deadline)), cx.waker().clone());
        let (sleep, waker) = self.0.get_or_insert_with(new);
        waker.clone_from(cx.waker());
        if deadline < sleep.deadline() {
            sleep.as_mut().reset(deadline);
        }
        loop {
            // If the task's cooperative budget is exhausted, a plain poll does not store the waker.
            ready!(pin!(unconstrained(sleep.as_mut())).poll(cx));
            if sleep.deadline() >= deadline {
                return Poll::Ready(());
            }
            sleep.as_mut().reset(deadline);
        }
    }
}

/// Returns `start + time`, capping `time` at ten years so that `Duration::MAX` cannot overflow.
#[inline]
pub(super) fn after(start: Instant, time: Duration) -> Instant {
    const DECADE: Duration = Duration::from_hours(10 * 365 * 24);
    start + time.min(DECADE)
}
