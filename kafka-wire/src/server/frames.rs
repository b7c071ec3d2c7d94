//! Reads the frames of one connection within the limits on size, time and memory.

use std::future::poll_fn;
use std::mem::{self, MaybeUninit};
use std::pin::Pin;
use std::task::{Context, Poll, ready};
use std::{fmt, io};

use ::tokio::io::{AsyncRead, ReadBuf};
use ::tokio::time::Instant;
use bytes::{Bytes, BytesMut};
use tokio_util::io::poll_read_buf;

use super::timer::{Timer, after};
use super::{Gate, Limit};
use crate::debug::Length;
use crate::error::{DecodeError, DecodeErrorKind};
use crate::frame::{Split, end_of_stream, split};
use crate::options::DecodeOptions;
use crate::sasl::UNAUTHENTICATED_FRAME_LIMIT;

/// The most bytes that are read before their frame's turn.
const READ_AHEAD: usize = 64 << 10;
/// A buffer up to this size does not count against the shared memory.
const UNCOUNTED: usize = 8 << 10;
/// A buffer grows sixteenfold up to this size, which saves copies of a typical batch, and then doubles.
const FAST_GROWTH: usize = 2 << 20;

/// Reads the frames of one connection; [`Gate::frames`] creates it.
///
/// It holds no buffer between frames. A frame's size reserves nothing: the buffer grows with the
/// bytes that arrive, and counts against [`queued_max_request_bytes`].
///
/// Its futures are cancel safe. Pass the same stream to every call.
///
/// [`queued_max_request_bytes`]: super::Limits::queued_max_request_bytes
pub struct Frames {
    gate: Gate,
    options: DecodeOptions,
    buffer: BytesMut,
    /// This connection's share of the gate's memory.
    charged: usize,
    /// When the unfinished frame must be complete.
    deadline: Option<Instant>,
    timer: Timer,
    /// How the stream ended. It is reported after the frames in the buffer.
    end: Option<io::Result<()>>,
}

impl Gate {
    /// Creates the reader for the frames of one connection.
    #[must_use]
    pub fn frames(&self) -> Frames {
        Frames {
            gate: self.clone(),
            options: self.limits().decode_options(),
            buffer: BytesMut::new(),
            charged: 0,
            deadline: None,
            timer: Timer::default(),
            end: None,
        }
    }
}

impl Frames {
    /// With `false`, frames are limited to [`sasl_server_max_receive_size`]. The default is `true`.
    ///
    /// [`sasl_server_max_receive_size`]: super::Limits::sasl_server_max_receive_size
    pub fn set_authenticated(&mut self, is_authenticated: bool) {
        let limits = self.gate.limits();
        let most = match is_authenticated {
            true => usize::MAX,
            false => limits.sasl_server_max_receive_size.min(UNAUTHENTICATED_FRAME_LIMIT),
        };
        self.options = self.options.with_frame_limit(limits.socket_request_max_bytes.min(most));
    }

    /// Reads the next frame, including its size. Returns `None` if the stream ended after the last
    /// frame. It waits for the start of a frame without a time limit.
    ///
    /// # Errors
    /// With a [`Limit`] if the frame is too large or too slow, or if the shared memory is exhausted;
    /// if a size is malformed, the stream ends inside a frame, or reading fails. Then close the
    /// connection.
    pub async fn next<S>(&mut self, stream: &mut S) -> io::Result<Option<Bytes>>
    where
        S: AsyncRead + Unpin,
    {
        poll_fn(|cx| self.poll_next(stream, cx)).await
    }

    /// Resolves when the stream has ended or failed; [`next`](Self::next) still returns the frames
    /// before that. It reads at most 64 KiB ahead, and never resolves if more are waiting.
    pub async fn closed<S: AsyncRead + Unpin>(&mut self, stream: &mut S) {
        poll_fn(|cx| self.poll_closed(stream, cx)).await;
    }

    pub(super) fn poll_next<S: AsyncRead + Unpin>(
        &mut self,
        stream: &mut S,
        cx: &mut Context<'_>,
    ) -> Poll<io::Result<Option<Bytes>>> {
        loop {
            let size = match split(&self.buffer, &self.options) {
                Ok(Split::Frame { frame, .. }) => {
                    return Poll::Ready(Ok(Some(self.take(frame.len()))));
                }
                Ok(Split::Incomplete { missing }) => self.buffer.len() + missing,
                Err(error) => return Poll::Ready(Err(self.bad_size(error))),
            };
            if let Some(end) = &mut self.end {
                mem::replace(end, Ok(()))?;
                let ended = end_of_stream(&self.buffer, &self.options);
                ended.map_err(|error| io::Error::new(io::ErrorKind::UnexpectedEof, error))?;
                return Poll::Ready(Ok(None));
            }
            if self.buffer.len() >= UNCOUNTED && self.buffer.len() == self.buffer.capacity() {
                let have = self.buffer.len();
                let capacity = size.min((2 * have).max(FAST_GROWTH.min(have.saturating_mul(16))));
                self.charge(capacity)?;
                self.reallocate(capacity);
            } else if self.charged == 0 && self.buffer.capacity() > UNCOUNTED {
                self.charge(self.buffer.capacity())?;
            }
            if self.poll_read(stream, cx).is_pending() {
                if !self.buffer.is_empty() {
                    let time = self.gate.limits().frame_timeout;
                    let deadline = self.deadline.get_or_insert_with(|| after(Instant::now(), time));
                    ready!(self.timer.poll(*deadline, cx));
                    return Poll::Ready(Err(Limit::FrameTimeout.into()));
                }
                return Poll::Pending;
            }
        }
    }

    pub(super) fn poll_closed<S: AsyncRead + Unpin>(
        &mut self,
        stream: &mut S,
        cx: &mut Context<'_>,
    ) -> Poll<()> {
        // The peer cannot finish a frame while nobody asks for it.
        self.deadline = None;
        while self.end.is_none() {
            if self.buffer.len() >= READ_AHEAD {
                return Poll::Pending;
            }
            ready!(self.poll_read(stream, cx));
        }
        Poll::Ready(())
    }

    /// Reads once: into the buffer if it has been sized for a large frame, or else through the stack.
    fn poll_read<S: AsyncRead + Unpin>(
        &mut self,
        stream: &mut S,
        cx: &mut Context<'_>,
    ) -> Poll<()> {
        let read = match self.buffer.len() >= UNCOUNTED && self.room() > 0 {
            true => poll_read_buf(Pin::new(stream), cx, &mut self.buffer),
            false => self.poll_copy(stream, cx),
        };
        match ready!(read) {
            Ok(0) => self.end = Some(Ok(())),
            Ok(_) => {}
            Err(error) => self.end = Some(Err(error)),
        }
        Poll::Ready(())
    }

    /// Reads into the stack and keeps what arrived, so that waiting for bytes holds no memory.
    // Not inlined, so that only this call pays for the large stack frame.
    #[inline(never)]
    fn poll_copy<S: AsyncRead + Unpin>(
        &mut self,
        stream: &mut S,
        cx: &mut Context<'_>,
    ) -> Poll<io::Result<usize>> {
        let mut stack = [const { MaybeUninit::uninit() }; READ_AHEAD];
        let (room, _) = stack.split_at_mut(READ_AHEAD - self.buffer.len().min(READ_AHEAD - 1));
        let mut room = ReadBuf::uninit(room);
        ready!(Pin::new(stream).poll_read(cx, &mut room))?;
        let bytes = room.filled();
        if bytes.len() > self.room() {
            let have = self.buffer.len();
            self.reallocate((have + bytes.len()).max(READ_AHEAD.min(2 * have)));
        }
        self.buffer.extend_from_slice(bytes);
        Poll::Ready(Ok(bytes.len()))
    }

    fn room(&self) -> usize {
        self.buffer.capacity() - self.buffer.len()
    }

    /// Unlike `reserve`, this allocates exactly `capacity`.
    fn reallocate(&mut self, capacity: usize) {
        let old = mem::replace(&mut self.buffer, BytesMut::with_capacity(capacity));
        self.buffer.extend_from_slice(&old);
    }

    fn take(&mut self, length: usize) -> Bytes {
        self.deadline = None;
        self.release();
        match length == self.buffer.len() {
            true => mem::take(&mut self.buffer).freeze(),
            false => self.buffer.split_to(length).freeze(),
        }
    }

    fn charge(&mut self, bytes: usize) -> Result<(), Limit> {
        self.gate.charge(self.charged, bytes)?;
        self.charged = bytes;
        Ok(())
    }

    fn release(&mut self) {
        if self.charged > 0 {
            // Less memory never exceeds the limit.
            let _ = self.charge(0);
        }
    }

    #[cold]
    fn bad_size(&self, error: DecodeError) -> io::Error {
        match error.kind() {
            DecodeErrorKind::FrameTooLarge { size, limit } => {
                match limit < self.gate.limits().socket_request_max_bytes {
                    true => Limit::SaslServerMaxReceiveSize { size }.into(),
                    false => Limit::SocketRequestMaxBytes { size }.into(),
                }
            }
            _ => io::Error::new(io::ErrorKind::InvalidData, error),
        }
    }
}

impl Drop for Frames {
    fn drop(&mut self) {
        self.release();
    }
}

/// Leaves out the bytes, which may contain a secret.
impl fmt::Debug for Frames {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Frames").field("buffer", &Length(self.buffer.len())).finish_non_exhaustive()
    }
}
