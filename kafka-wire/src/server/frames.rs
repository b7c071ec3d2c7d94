//! Reads the frames of one connection within the limits on size, time and memory.

use std::cell::Cell;
use std::future::poll_fn;
use std::mem::{self, MaybeUninit};
use std::pin::Pin;
use std::task::{Context, Poll, ready};
use std::time::Duration;
use std::{fmt, io};

use ::tokio::io::{AsyncRead, ReadBuf};
use ::tokio::time::Instant;
use bytes::{BufMut, Bytes, BytesMut};
use tokio_util::io::poll_read_buf;

use super::budget::{Charge, Share};
use super::gate::Gate;
use super::limits::{Limit, Limits};
use super::timer::{Timer, after};
use crate::api_key::ApiKey;
use crate::debug::Length;
use crate::error::{DecodeError, DecodeErrorKind};
use crate::frame::{SIZE_LENGTH, Split, end_of_stream, split};
use crate::options::DecodeOptions;
use crate::sasl::UNAUTHENTICATED_FRAME_LIMIT;

/// Maximum read-ahead in bytes.
const READ_AHEAD: usize = 64 << 10;
/// A frame up to this size does not count against the memory budget.
const UNCOUNTED: usize = 8 << 10;
/// A frame buffer grows by a factor of 16 until it reaches this size, so that a typical batch is
/// not copied repeatedly. Above this size, or when memory is scarce, the buffer doubles instead.
const FAST_GROWTH: usize = 2 << 20;

thread_local! {
    /// A buffer of [`READ_AHEAD`] bytes. On the stack, every read would probe each of its pages.
    static SCRATCH: Cell<Option<Box<[MaybeUninit<u8>]>>> = const { Cell::new(None) };
}

/// Reads the frames of one connection; [`Gate::frames`] creates it.
///
/// It holds no buffer between frames, and does not preallocate from the size prefix. The buffer
/// grows as bytes arrive, and counts against [`queued_max_request_bytes`] until the frame is
/// returned.
///
/// Its futures are cancel safe. Pass the same stream to every call.
///
/// [`queued_max_request_bytes`]: super::Limits::queued_max_request_bytes
pub struct Frames {
    gate: Gate,
    options: DecodeOptions,
    buffer: BytesMut,
    is_authenticated: bool,
    /// The budget reservation of the first buffered frame. Boxed, because most frames have none.
    charge: Option<Box<Charge>>,
    /// A frame that is waiting for enough memory to be decoded, and the number of bytes it needs.
    put_back: Option<Box<(Bytes, usize)>>,
    /// The progress and deadline of a partially received frame. Set only while the reader waits for
    /// the rest of that frame.
    pace: Option<Pace>,
    /// When a part of an unfinished frame last arrived.
    last_arrival: Option<Instant>,
    timer: Timer,
    /// How the stream ended, or `None` if it is still open. The result is reported only after all
    /// buffered frames have been returned.
    end: Option<io::Result<()>>,
}

/// Tracks an incomplete frame's progress against [`Limits::min_frame_rate`].
#[derive(Clone, Copy)]
struct Pace {
    /// Bytes of the frame received so far.
    bytes: usize,
    deadline: Instant,
}

impl Gate {
    /// Creates the reader for the frames of one connection.
    #[must_use]
    pub fn frames(&self) -> Frames {
        Frames {
            gate: self.clone(),
            options: self.limits().decode_options(),
            buffer: BytesMut::new(),
            is_authenticated: true,
            charge: None,
            put_back: None,
            pace: None,
            last_arrival: None,
            timer: Timer::default(),
            end: None,
        }
    }
}

impl Frames {
    /// Sets whether the peer is authenticated (default: `true`). An unauthenticated peer's frames
    /// are limited to [`sasl_server_max_receive_size`] and to a small share of the memory budget.
    ///
    /// [`sasl_server_max_receive_size`]: super::Limits::sasl_server_max_receive_size
    pub fn set_authenticated(&mut self, is_authenticated: bool) {
        let limits = self.gate.limits();
        let max_size = match is_authenticated {
            true => usize::MAX,
            false => limits.sasl_server_max_receive_size.min(UNAUTHENTICATED_FRAME_LIMIT),
        };
        self.options = self.options.with_frame_limit(limits.socket_request_max_bytes.min(max_size));
        self.is_authenticated = is_authenticated;
    }

    /// Reads the next frame, including its size prefix. Returns `None` if the stream ended after
    /// the last frame. There is no timeout while waiting for a frame to start or for memory to
    /// become available.
    ///
    /// # Errors
    /// Returns a [`Limit`] if the frame is too large or arrives too slowly. Also fails if the size
    /// is malformed, the stream ends mid-frame, or reading fails. Close the connection after an
    /// error.
    pub async fn next<S>(&mut self, stream: &mut S) -> io::Result<Option<Bytes>>
    where
        S: AsyncRead + Unpin,
    {
        let wait_guard = WaitGuard(self);
        let frame = poll_fn(|cx| wait_guard.0.poll_next(stream, cx, |_| Share::Whole)).await;
        wait_guard.0.charge = None;
        frame
    }

    /// Resolves when the stream ends or fails; [`next`](Self::next) still returns any buffered
    /// frames.
    ///
    /// This method reads at most 64 KiB ahead. If the peer has sent more unread data than that, it
    /// cannot see the end of the stream and never resolves.
    pub async fn closed<S: AsyncRead + Unpin>(&mut self, stream: &mut S) {
        poll_fn(|cx| self.poll_closed(stream, cx)).await;
    }

    /// Polls for the next frame. Call [`take_charge`](Self::take_charge) to take over the frame's
    /// memory reservation before polling again. `share` receives the first bytes of a large frame
    /// and selects the budget share to reserve from.
    pub(super) fn poll_next<S: AsyncRead + Unpin>(
        &mut self,
        stream: &mut S,
        cx: &mut Context<'_>,
        share: impl Fn(&[u8]) -> Share,
    ) -> Poll<io::Result<Option<Bytes>>> {
        if self.put_back.is_some() {
            return self.poll_put_back(cx).map(Ok);
        }
        loop {
            let size = match split(&self.buffer, &self.options) {
                Ok(Split::Frame { frame, .. }) => {
                    let size = frame.len();
                    if size > UNCOUNTED {
                        ready!(self.poll_reserve(size, cx, &share))?;
                    }
                    return Poll::Ready(Ok(Some(self.take(size))));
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

            if self.buffer.len() >= UNCOUNTED {
                ready!(self.poll_reserve(size, cx, &share))?;
            }
            if self.poll_read(stream, cx, size).is_pending() {
                if self.buffer.is_empty() {
                    return Poll::Pending;
                }
                ready!(self.poll_too_slow(cx));
                return Poll::Ready(Err(Limit::FrameTimeout.into()));
            }
        }
    }

    pub(super) fn take_charge(&mut self) -> Option<Box<Charge>> {
        self.charge.take()
    }

    /// Puts `frame` back, to be returned again once `charge` has grown to at least `bytes`.
    pub(super) fn put_back(&mut self, frame: Bytes, charge: Box<Charge>, bytes: usize) {
        self.charge = Some(charge);
        self.put_back = Some(Box::new((frame, bytes)));
    }

    #[cold]
    fn poll_put_back(&mut self, cx: &Context<'_>) -> Poll<Option<Bytes>> {
        if let (Some(charge), Some((_, bytes))) = (&mut self.charge, self.put_back.as_deref()) {
            // `bytes` is a lower bound, so a surplus saves further attempts to decode.
            ready!(charge.poll_raise(*bytes, bytes.saturating_mul(8), cx));
        }
        Poll::Ready(self.put_back.take().map(|put_back| put_back.0))
    }

    pub(super) fn poll_closed<S: AsyncRead + Unpin>(
        &mut self,
        stream: &mut S,
        cx: &mut Context<'_>,
    ) -> Poll<()> {
        // Suspend the rate check: the peer cannot finish a frame that we are not reading.
        self.pace = None;
        self.stop_waiting();

        while self.end.is_none() {
            if self.buffer.len() >= self.read_ahead() {
                return Poll::Pending;
            }
            ready!(self.poll_read(stream, cx, 0));
        }
        Poll::Ready(())
    }

    pub(super) fn last_arrival(&self) -> Option<Instant> {
        self.last_arrival
    }

    pub(super) fn is_waiting_for_budget(&self) -> bool {
        self.charge.as_ref().is_some_and(|charge| charge.is_waiting())
    }

    fn stop_waiting(&mut self) {
        if let Some(charge) = &mut self.charge {
            charge.stop_waiting();
        }
    }

    /// Reserves budget for the buffer that is receiving a large frame of `size` bytes, and grows
    /// the buffer if it is full.
    fn poll_reserve(
        &mut self,
        size: usize,
        cx: &Context<'_>,
        share: &dyn Fn(&[u8]) -> Share,
    ) -> Poll<Result<(), Limit>> {
        if size > self.gate.limits().queued_max_request_bytes {
            return Poll::Ready(Err(Limit::QueuedMaxRequestBytes));
        }

        let capacity = self.buffer.capacity();
        let (needed, wanted) = match self.spare_capacity() {
            0 => (2 * capacity, (2 * capacity).max(FAST_GROWTH.min(capacity.saturating_mul(16)))),
            _ => (capacity, capacity),
        };
        let charge = self.charge.get_or_insert_with(|| {
            let share = if self.is_authenticated { share(&self.buffer) } else { Share::Login };
            Box::new(self.gate.charge(share))
        });
        let Poll::Ready(granted) = charge.poll_raise(needed.min(size), wanted.min(size), cx) else {
            // This wait is not the peer's fault.
            self.pace = None;
            return Poll::Pending;
        };

        if granted > capacity {
            self.reallocate(granted);
        }
        Poll::Ready(Ok(()))
    }

    /// Returns `Ready` when the incomplete frame has fallen too far behind the minimum rate.
    fn poll_too_slow(&mut self, cx: &mut Context<'_>) -> Poll<()> {
        let limits = self.gate.limits();
        let bytes = self.buffer.len();
        let pace = match self.pace {
            Some(pace) if pace.bytes == bytes => pace,
            earlier => {
                let now = Instant::now();
                self.last_arrival = Some(now);
                let latest = after(now, limits.frame_timeout);
                let earned = earlier.map_or(latest, |pace| pace.deadline_with(bytes, limits));
                *self.pace.insert(Pace { bytes, deadline: earned.min(latest) })
            }
        };
        self.timer.poll(pace.deadline, cx)
    }

    /// The read-ahead limit in bytes. It is smaller before authentication, because read-ahead bytes
    /// do not count against any memory budget.
    fn read_ahead(&self) -> usize {
        if self.is_authenticated { READ_AHEAD } else { UNCOUNTED }
    }

    /// Performs one read from `stream`, which fills the buffer up to `frame_size` bytes or the
    /// read-ahead limit, whichever is greater. The buffer must hold less than that.
    ///
    /// If the buffer is already large and has spare capacity, this reads directly into it.
    /// Otherwise, it reads into the thread's scratch buffer and copies the bytes.
    fn poll_read<S: AsyncRead + Unpin>(
        &mut self,
        stream: &mut S,
        cx: &mut Context<'_>,
        frame_size: usize,
    ) -> Poll<()> {
        let read = match self.buffer.len() >= UNCOUNTED && self.spare_capacity() > 0 {
            true => {
                let wanted = frame_size.max(self.read_ahead()) - self.buffer.len();
                poll_read_buf(Pin::new(stream), cx, &mut (&mut self.buffer).limit(wanted))
            }
            false => SCRATCH.with(|cell| {
                // The buffer is taken out, because the stream may itself read from a `Frames`.
                let mut scratch = cell.take().unwrap_or_else(|| Box::new_uninit_slice(READ_AHEAD));
                let read = self.poll_copy(stream, cx, &mut scratch);
                cell.set(Some(scratch));
                read
            }),
        };

        match ready!(read) {
            Ok(0) => self.end = Some(Ok(())),
            Ok(_) => {}
            Err(error) => self.end = Some(Err(error)),
        }
        Poll::Ready(())
    }

    /// Reads through `scratch`, so that an idle connection holds no buffer.
    fn poll_copy<S: AsyncRead + Unpin>(
        &mut self,
        stream: &mut S,
        cx: &mut Context<'_>,
        scratch: &mut [MaybeUninit<u8>],
    ) -> Poll<io::Result<usize>> {
        let limit = self.read_ahead();
        let (spare, _) = scratch.split_at_mut(limit - self.buffer.len().min(limit - 1));
        let mut read_buf = ReadBuf::uninit(spare);
        ready!(Pin::new(stream).poll_read(cx, &mut read_buf))?;

        let bytes = read_buf.filled();
        // Usually there is no buffer yet, and so nothing to copy over.
        if self.buffer.capacity() == 0 {
            self.buffer = BytesMut::from(bytes);
            return Poll::Ready(Ok(bytes.len()));
        }
        if bytes.len() > self.spare_capacity() {
            // The capacity may exceed `limit`. Otherwise, refilling the read-ahead would reallocate
            // after every frame, and each in-flight request would keep a whole buffer alive.
            let have = self.buffer.len();
            self.reallocate((have + bytes.len()).max(2 * have));
        }
        self.buffer.extend_from_slice(bytes);
        Poll::Ready(Ok(bytes.len()))
    }

    fn spare_capacity(&self) -> usize {
        self.buffer.capacity() - self.buffer.len()
    }

    /// Grows the buffer to exactly `capacity` bytes, whereas `reserve` may over-allocate.
    fn reallocate(&mut self, capacity: usize) {
        let old = mem::replace(&mut self.buffer, BytesMut::with_capacity(capacity));
        self.buffer.extend_from_slice(&old);
    }

    #[inline]
    fn take(&mut self, length: usize) -> Bytes {
        self.pace = None;
        match length == self.buffer.len() {
            true => mem::take(&mut self.buffer).freeze(),
            false => self.buffer.split_to(length).freeze(),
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

impl Pace {
    /// Returns the frame's deadline now that `bytes` bytes have arrived in total. Each new byte
    /// extends the deadline by `1 / min_frame_rate` seconds.
    fn deadline_with(self, bytes: usize, limits: &Limits) -> Instant {
        let time_for = |bytes: usize| bytes as u64 * 1000 / limits.min_frame_rate.max(1) as u64;
        after(self.deadline, Duration::from_millis(time_for(bytes) - time_for(self.bytes)))
    }
}

/// Drop guard for [`Frames::next`] that leaves the budget's wait queue on cancellation.
struct WaitGuard<'a>(&'a mut Frames);

impl Drop for WaitGuard<'_> {
    fn drop(&mut self) {
        self.0.stop_waiting();
    }
}

/// The API key of the request that begins with `start`.
pub(super) fn api_key_of(start: &[u8]) -> Option<ApiKey> {
    let key = start.get(SIZE_LENGTH..)?.first_chunk()?;
    Some(ApiKey(i16::from_be_bytes(*key)))
}

/// Omits the bytes, which may contain a secret.
impl fmt::Debug for Frames {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Frames").field("buffer", &Length(self.buffer.len())).finish_non_exhaustive()
    }
}
