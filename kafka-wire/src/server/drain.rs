//! Lingering close: drains a stream's input before closing it.

use std::time::Duration;

use ::tokio::io::{AsyncRead, AsyncReadExt};
use ::tokio::task::yield_now;
use ::tokio::time::{Instant, timeout_at};

use super::gate::Gate;
use super::timer::after;

/// A peer that is silent for this long is assumed to have no more requests in transit.
const QUIET: Duration = Duration::from_secs(1);

impl Gate {
    /// Reads and discards remaining input (a lingering close). Call it after shutting a socket down
    /// and before dropping it. Closing with unread input resets the connection, and the peer would
    /// lose responses still in transit.
    ///
    /// It returns when the stream ends, when the peer is quiet for a second, or after
    /// [`half_close_timeout`](super::Limits::half_close_timeout).
    pub async fn drain<S: AsyncRead + Unpin>(&self, stream: &mut S) {
        self.drain_since(stream, Instant::now()).await;
    }

    /// Same as [`drain`](Self::drain), for a connection that has been quiet since `active_at`.
    pub(super) async fn drain_since<S>(&self, stream: &mut S, mut active_at: Instant)
    where
        S: AsyncRead + Unpin,
    {
        let end = after(Instant::now(), self.limits().half_close_timeout);
        let mut discarded = vec![0; 8 << 10];

        while active_at < end {
            // Yield first, so that the runtime notices input that has just arrived.
            yield_now().await;
            let read = timeout_at(end.min(active_at + QUIET), stream.read(&mut discarded)).await;
            let Ok(Ok(1..)) = read else { return };
            active_at = Instant::now();
        }
    }
}
