//! Pauses a call at a chosen point, without using runtime timers.

use std::future::poll_fn;
use std::pin::{Pin, pin};
use std::task::Poll;
use std::thread;
use std::time::Duration;

use tokio::sync::oneshot;

/// Caps each wait, to keep the tests short on slow stores.
const MAX_SLEEP: Duration = Duration::from_millis(500);

#[derive(Debug, Clone, Copy)]
pub(super) enum PausePoint {
    /// Pauses after the call has returned `Pending` this many times. A SQL store, for example,
    /// returns `Pending` once per statement.
    Waits(u32),
    /// Pauses after this much time. This can interrupt a call in the middle of a single step, such
    /// as a SQL statement.
    After(Duration),
}

/// Returns pause points spread across a call that takes about `time`.
pub(super) fn pause_points(rounds: u32, time: Duration) -> impl Iterator<Item = PausePoint> {
    (0..rounds).map(move |round| match round % 2 {
        0 => PausePoint::Waits(1 + round / 2),
        _ => PausePoint::After(time * round / rounds),
    })
}

impl PausePoint {
    /// Polls `call` up to this point. Returns its output if it completes first.
    pub(super) async fn run<F: Future>(self, mut call: Pin<&mut F>) -> Option<F::Output> {
        let (mut waits, mut timer) = match self {
            Self::Waits(waits) => (waits, None),
            Self::After(time) => (u32::MAX, Some(sleep(time))),
        };
        poll_fn(|task| {
            if let Poll::Ready(output) = call.as_mut().poll(task) {
                return Poll::Ready(Some(output));
            }
            waits -= 1;
            let is_time = timer.as_mut().is_some_and(|timer| Pin::new(timer).poll(task).is_ready());
            if waits == 0 || is_time { Poll::Ready(None) } else { Poll::Pending }
        })
        .await
    }

    /// Starts `second` when `first` reaches this point, and waits for both.
    pub(super) async fn race<A, B>(
        self,
        first: impl Future<Output = A>,
        second: impl Future<Output = B>,
    ) -> (A, B) {
        let mut first = pin!(first);
        match self.run(first.as_mut()).await {
            Some(output) => (output, second.await),
            None => {
                let (second, first) = tokio::join!(second, first);
                (first, second)
            }
        }
    }
}

/// Resolves after `time`, capped at [`MAX_SLEEP`].
pub(super) fn sleep(time: Duration) -> oneshot::Receiver<()> {
    let (sender, receiver) = oneshot::channel();
    // If spawning fails, the sender is dropped and the receiver resolves immediately.
    let _ = thread::Builder::new().spawn(move || {
        thread::sleep(time.min(MAX_SLEEP));
        let _ = sender.send(());
    });
    receiver
}
