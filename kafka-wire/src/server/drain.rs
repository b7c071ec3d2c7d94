//! Lingering close: drains a stream's input before closing it.

use std::time::Duration;

use ::tokio::io::{AsyncRead, AsyncReadExt};
use ::tokio::task::yield_now;
use ::tokio::time::{Instant, timeout_at};

use super::gate::Gate;
use super::timer::after;
use crate::api_key::ApiKey;

/// A peer that is silent for this long is assumed to have no more requests in transit.
const QUIET: Duration = Duration::from_secs(1);
/// How long a closing connection may accept input that could be records with `acks = 0`.
pub(super) const SHORT_LINGER: Duration = Duration::from_secs(1);

impl Gate {
    /// Reads and discards remaining input (a lingering close). Call it after shutting a socket down
    /// and before dropping it. Closing with unread input resets the connection, and the peer would
    /// lose responses still in transit.
    ///
    /// It returns when the stream ends, when the peer is quiet for a second, or after
    /// [`half_close_timeout`](super::Limits::half_close_timeout).
    ///
    /// **Draining silently discards the records of a producer with `acks = 0`.** Such a producer may
    /// never read, so it keeps sending until a write fails. If the peer may be one, skip this call
    /// or give it a short timeout, as [`Server`](super::Server) does.
    pub async fn drain<S: AsyncRead + Unpin>(&self, stream: &mut S) {
        drain(stream, Instant::now(), self.limits().half_close_timeout).await;
    }
}

/// Decides from a connection's requests how long to [drain](Gate::drain) it.
#[derive(Debug, Default)]
pub struct Linger {
    pub(super) has_acks_0: bool,
    /// Whether the peer has sent a request that a producer with `acks = 0` does not need.
    has_other_requests: bool,
}

impl Linger {
    /// Records a request of the connection.
    #[inline]
    pub fn record(&mut self, api_key: ApiKey, expects_response: bool) {
        match api_key {
            ApiKey::API_VERSIONS
            | ApiKey::METADATA
            | ApiKey::SASL_HANDSHAKE
            | ApiKey::SASL_AUTHENTICATE => {}
            _ if expects_response => self.has_other_requests = true,
            _ => self.has_acks_0 = true,
        }
    }

    /// Drains the connection's stream, which has been quiet since `active_at`.
    pub async fn drain<S>(&self, gate: &Gate, stream: &mut S, active_at: Instant)
    where
        S: AsyncRead + Unpin,
    {
        let longest = gate.limits().half_close_timeout;
        let limit = match (self.has_acks_0, self.has_other_requests) {
            (true, false) => return,
            (false, true) => longest,
            // The peer may both read and produce. If it has sent neither kind of request, it may be
            // waiting for an authentication error, or about to send its first Produce.
            _ => longest.min(SHORT_LINGER),
        };
        drain(stream, active_at, limit).await;
    }
}

/// Drains a stream that has been quiet since `active_at`, for at most `limit`.
async fn drain<S: AsyncRead + Unpin>(stream: &mut S, mut active_at: Instant, limit: Duration) {
    let end = after(Instant::now(), limit);
    let mut discarded = vec![0; 8 << 10];

    while active_at < end {
        // Yield first, so that the runtime notices input that has just arrived.
        yield_now().await;
        let read = timeout_at(end.min(active_at + QUIET), stream.read(&mut discarded)).await;
        let Ok(Ok(1..)) = read else { return };
        active_at = Instant::now();
    }
}
