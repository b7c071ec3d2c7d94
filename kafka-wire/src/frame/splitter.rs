//! Splits a stream into frames, with bounded memory for an incomplete frame.

use bytes::{BufMut, Bytes, BytesMut};
use core::fmt;

use super::{SIZE_LENGTH, Split, in_size, split, take};
use crate::debug::Length;
use crate::error::{DecodeError, DecodeErrorKind};
use crate::options::DecodeOptions;

/// Minimum amount by which the buffer grows.
const GROWTH: usize = 8 << 10;
/// Minimum spare capacity for a read.
const ROOM: usize = 1 << 10;

/// Splits a byte stream into frames, regardless of how the bytes are chunked. It performs no I/O.
///
/// ```
/// use kafka_wire::DecodeOptions;
/// use kafka_wire::frame::Splitter;
///
/// let mut splitter = Splitter::new(DecodeOptions::new());
/// splitter.push(b"\0\0\0\x04\0\0");
/// assert_eq!(splitter.next_frame()?, None);
/// splitter.push(b"\0\x07\0");
/// assert_eq!(splitter.next_frame()?.unwrap(), &b"\0\0\0\x04\0\0\0\x07"[..]);
///
/// let error = splitter.finish().unwrap_err(); // the stream ends here, one byte into a frame
/// assert_eq!(error.to_string(), "frame_size: needed 4 bytes, 1 remain (offset 0)");
/// # Ok::<(), kafka_wire::DecodeError>(())
/// ```
///
/// # Memory
/// The size prefix is validated as soon as it arrives, but no memory is allocated for the size that
/// it claims. The buffer grows only as data arrives. A peer that announces 100 MiB and then sends
/// one byte per minute uses memory only for the bytes that it has sent.
///
/// The buffer is reused, so its size stays proportional to the largest frame so far, even while the
/// stream is idle. Drop the splitter to free it.
///
/// Frames share the buffer's allocation. The allocation is not freed while any frame, or any
/// zero-copy field decoded from a frame, is still alive.
pub struct Splitter {
    buffer: BytesMut,
    options: DecodeOptions,
}

/// Omits the bytes, which may contain a secret.
impl fmt::Debug for Splitter {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Splitter")
            .field("buffer", &Length(self.buffer.len()))
            .field("options", &self.options)
            .finish()
    }
}

impl Splitter {
    /// Creates a splitter for frames up to [`DecodeOptions::frame_limit`].
    #[must_use]
    pub fn new(options: DecodeOptions) -> Self {
        Self { buffer: BytesMut::new(), options }
    }

    /// Adds bytes that have arrived.
    pub fn push(&mut self, bytes: &[u8]) {
        self.buffer.put_slice(bytes);
    }

    /// The buffer to read into, with at least 1 KiB of spare capacity. You can pass it to tokio's
    /// `AsyncReadExt::read_buf`.
    pub fn room(&mut self) -> &mut BytesMut {
        if self.buffer.capacity() - self.buffer.len() < ROOM {
            let more = self.buffer.len().max(GROWTH);
            self.buffer.reserve(more);
        }
        &mut self.buffer
    }

    /// Returns the next frame, including its size; `None` if it is incomplete.
    ///
    /// # Errors
    /// If the size prefix is negative, exceeds the limit, or looks like the start of HTTP or TLS
    /// traffic. The error is permanent: close the connection.
    #[inline(always)]
    pub fn next_frame(&mut self) -> Result<Option<Bytes>, DecodeError> {
        take(&mut self.buffer, &self.options)
    }

    /// Whether `next_frame` would return a frame or an error without needing more input.
    #[must_use]
    pub fn is_ready(&self) -> bool {
        !matches!(split(&self.buffer, &self.options), Ok(Split::Incomplete { .. }))
    }

    /// The number of bytes that the next frame still needs, as far as they are known.
    #[cfg(feature = "std")]
    pub(crate) fn missing(&self) -> usize {
        match split(&self.buffer, &self.options) {
            Ok(Split::Incomplete { missing }) => missing,
            _ => 0,
        }
    }

    /// Checks that no partial frame remains. Call this when the stream has ended.
    ///
    /// # Errors
    /// If the stream ended inside a frame.
    pub fn finish(&self) -> Result<(), DecodeError> {
        end_of_stream(&self.buffer, &self.options)
    }
}

/// Checks the bytes left at the end of a stream, and fails if they are a partial frame.
pub(crate) fn end_of_stream(rest: &[u8], options: &DecodeOptions) -> Result<(), DecodeError> {
    let Split::Incomplete { missing } = split(rest, options)? else { return Ok(()) };
    let remaining = rest.len().checked_sub(SIZE_LENGTH).unwrap_or(rest.len());
    match rest.is_empty() {
        true => Ok(()),
        false => Err(in_size(DecodeError::new(
            DecodeErrorKind::UnexpectedEnd { needed: remaining + missing, remaining },
            0,
        ))),
    }
}
