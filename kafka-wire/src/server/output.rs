//! The sending direction of a connection.

use std::io;
use std::pin::Pin;
use std::task::{Context, Poll, ready};

use ::tokio::io::AsyncWrite;
use bytes::Buf;

use crate::frame::SendBuffer;
use crate::tokio::poll_send;

/// A send buffer that has held more than this is freed when it is empty.
const KEPT: usize = 512;

#[derive(Default)]
pub(super) struct Output {
    pub(super) buffer: SendBuffer,
    pub(super) state: Writing,
    /// Whether the stream has ever taken a byte.
    pub(super) has_written: bool,
    /// The most bytes that the buffer has held since it was created.
    peak: usize,
    /// Whether the stream may hold written bytes in a buffer of its own, as TLS does.
    is_unflushed: bool,
}

#[derive(Clone, Copy, Default, PartialEq)]
pub(super) enum Writing {
    #[default]
    Open,
    /// What is in the buffer is sent, and later responses are discarded.
    Closing,
    /// Everything is written, and the stream is shut down.
    Closed,
    /// The peer has gone or does not read, so all responses are discarded.
    Abandoned,
}

impl Output {
    #[inline]
    pub(super) fn has_work(&self) -> bool {
        self.buffer.has_remaining() || self.is_unflushed || self.state == Writing::Closing
    }

    /// Writes and flushes the buffer, and shuts the stream down if it is closing. Sets `is_active` if
    /// the stream takes a byte.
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
        }
        ready!(sent)?;

        if self.peak > KEPT {
            self.buffer = SendBuffer::new();
            self.peak = 0;
        }
        if self.is_unflushed {
            ready!(Pin::new(&mut *stream).poll_flush(cx))?;
            self.is_unflushed = false;
        }

        if self.state == Writing::Closing {
            // This fails if the peer has gone, which has then missed nothing.
            let _ = ready!(Pin::new(stream).poll_shutdown(cx));
            self.state = Writing::Closed;
        }
        Poll::Ready(Ok(()))
    }

    pub(super) fn abandon(&mut self) {
        *self = Self { state: Writing::Abandoned, ..Self::default() };
    }
}
