//! The write side of a connection.

use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};
use std::time::Duration;

use ::tokio::io::AsyncWrite;
use ::tokio::time::Instant;
use bytes::Buf;

use super::responses::{Pool, Reservation, UNCOUNTED};
use crate::frame::SendBuffer;
use crate::tokio::poll_send;

/// A send buffer that has held more than this many bytes is freed once it drains.
const KEPT: usize = 512;
/// The window, in seconds, over which a peer's read rate is measured.
const PERIOD: u8 = 5;

#[derive(Default)]
pub(super) struct Output {
    pub(super) buffer: SendBuffer,
    pub(super) state: Writing,
    /// Whether anything has been written to the stream.
    pub(super) has_written: bool,
    /// The buffer's high-water mark.
    peak: usize,
    /// Whether the stream may hold written bytes in an internal buffer, as TLS does.
    is_unflushed: bool,
    backlog: Option<Box<Backlog>>,
}

/// Tracks responses that are still buffered because the peer has not read them.
struct Backlog {
    /// The memory charged for the unsent bytes. The reservation never shrinks, because the send
    /// buffer may keep written bytes until it is empty.
    reservation: Reservation,
    /// Bytes written in the window that ends at `period_end`.
    written: usize,
    period_end: Instant,
}

#[derive(Clone, Copy, Default, PartialEq)]
pub(super) enum Writing {
    #[default]
    Open,
    /// Buffered responses are still sent, but later ones are discarded.
    Closing,
    /// Everything is written, and the stream is shut down.
    Closed,
    /// The peer disconnected or stopped reading, so all responses are discarded.
    Abandoned,
}

impl Output {
    #[inline]
    pub(super) fn has_work(&self) -> bool {
        self.buffer.has_remaining() || self.is_unflushed || self.state == Writing::Closing
    }

    /// Writes and flushes the buffer, and shuts the stream down if it is closing. Sets `is_active`
    /// if any bytes were written.
    pub(super) fn poll_write<S: AsyncWrite + Unpin>(
        &mut self,
        stream: &mut S,
        cx: &mut Context<'_>,
        is_active: &mut bool,
    ) -> Poll<io::Result<()>> {
        let unsent = self.buffer.remaining();
        self.peak = self.peak.max(unsent);
        let sent = poll_send(stream, cx, &mut self.buffer);
        if self.buffer.remaining() < unsent {
            *is_active = true;
            self.has_written = true;
            self.is_unflushed = true;
            if let Some(backlog) = &mut self.backlog {
                backlog.written += unsent - self.buffer.remaining();
            }
        }
        ready!(sent)?;

        if self.peak > KEPT {
            self.buffer = SendBuffer::new();
            self.peak = 0;
            self.backlog = None;
        }
        if self.is_unflushed {
            ready!(Pin::new(&mut *stream).poll_flush(cx))?;
            self.is_unflushed = false;
        }

        if self.state == Writing::Closing {
            // This fails if the peer has disconnected, which is harmless because everything was
            // written.
            let _ = ready!(Pin::new(stream).poll_shutdown(cx));
            self.state = Writing::Closed;
        }
        Poll::Ready(Ok(()))
    }

    /// Charges the unsent bytes against `pool`. If there is a backlog, returns the end of the
    /// current rate measurement window, at which the caller should call
    /// [`is_slower_than`](Self::is_slower_than).
    #[cold]
    pub(super) fn count_backlog(&mut self, pool: &Arc<Pool>) -> Option<Instant> {
        let unsent = self.buffer.remaining();
        if unsent > UNCOUNTED {
            let backlog = self.backlog.get_or_insert_with(|| {
                let period_end = Instant::now() + Duration::from_secs(PERIOD.into());
                Box::new(Backlog { reservation: pool.count(unsent), written: 0, period_end })
            });
            backlog.reservation.resize(unsent.max(backlog.reservation.bytes()));
        }
        self.backlog.as_ref().map(|backlog| backlog.period_end)
    }

    /// Whether the peer read less than `rate` bytes per second in this window. Starts the next
    /// window.
    pub(super) fn is_slower_than(&mut self, rate: usize) -> bool {
        self.backlog.as_mut().is_some_and(|backlog| {
            backlog.period_end = Instant::now() + Duration::from_secs(PERIOD.into());
            std::mem::take(&mut backlog.written) / usize::from(PERIOD) < rate.max(1)
        })
    }

    pub(super) fn abandon(&mut self) {
        *self = Self { state: Writing::Abandoned, ..Self::default() };
    }
}
