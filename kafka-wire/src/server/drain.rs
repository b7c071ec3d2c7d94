//! Reads a stream to its end before it is closed.

use std::time::Duration;

use ::tokio::io::{AsyncRead, AsyncReadExt};
use ::tokio::task::yield_now;
use ::tokio::time::{Instant, timeout_at};

use super::gate::Gate;
use super::timer::after;

/// A peer that has sent nothing for this long has no more requests under way.
const QUIET: Duration = Duration::from_secs(1);

impl Gate {
    /// Discards what the peer still sends. Call it between shutting a socket down and dropping it:
    /// closing with unread input resets the connection, and the peer loses answers that are under way.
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
            // First, so that the runtime learns of input that has just arrived.
            yield_now().await;
            let read = timeout_at(end.min(active_at + QUIET), stream.read(&mut discarded)).await;
            let Ok(Ok(1..)) = read else { return };
            active_at = Instant::now();
        }
    }
}
