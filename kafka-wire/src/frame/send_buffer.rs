//! A queue of outgoing frames that references large byte fields instead of copying them.

use core::fmt;
use core::mem::DropGuard;

use bytes::{Buf, Bytes};

use super::header::start_plain_response;
use super::request::{write_header, write_request};
use super::response::write_response;
use super::{expects_response, patch_size, write_sized};
use crate::codec::{Codec, Reader, Writer};
use crate::debug::Length;
use crate::error::{EncodeError, EncodeErrorKind};
use crate::header::{RequestHeader, ResponseHeader};
use crate::message::{Request, Response};
use crate::options::DecodeOptions;
use crate::version::ApiVersion;

/// Maximum capacity, in bytes, that a drained buffer retains for reuse. It applies separately to
/// the encoded bytes and to the segment list.
const KEPT: usize = 64 << 10;
/// Minimum number of bytes that a compaction reclaims.
const MIN_RECLAIMED: usize = KEPT / 2;
/// The size of an entry in the segment list.
const ENTRY_SIZE: usize = size_of::<(usize, Bytes)>();

/// A queue of outgoing frames. `Bytes` and `Records` of 1024 bytes or more are zero-copy.
///
/// It implements [`Buf`], so you can pass it to tokio's `AsyncWriteExt::write_all_buf`, which uses
/// vectored writes if the socket supports them. Any other code that calls `chunks_vectored` can do
/// the same.
///
/// You can reuse one buffer for the lifetime of a connection, even if it never drains. It drops
/// each zero-copy value as soon as that value is written. It reclaims other written bytes when you
/// append, so its memory stays proportional to the unsent data. An empty buffer keeps at most
/// 128 KiB of capacity.
///
/// ```
/// use kafka_wire::bytes::Buf;
/// use kafka_wire::frame::SendBuffer;
/// use kafka_wire::messages::EndQuorumEpochResponse;
/// use kafka_wire::ResponseHeader;
///
/// let mut buffer = SendBuffer::new();
/// let header = ResponseHeader { correlation_id: 7, ..Default::default() };
/// buffer.put_response(&header, &EndQuorumEpochResponse::default(), 1)?;
/// assert_eq!(buffer.chunk(), b"\0\0\0\x09\0\0\0\x07\0\0\0\x01\0");
/// buffer.advance(13); // as many as the socket took
/// assert!(!buffer.has_remaining());
/// # Ok::<(), kafka_wire::EncodeError>(())
/// ```
///
/// # Panics
/// If encoding panics, for example in a custom [`Codec`], the buffer discards all unsent bytes,
/// including the rest of a partially written frame. If you catch the panic, close the connection.
pub struct SendBuffer {
    /// Holds the encoded bytes, the zero-copy segments between them, and the remaining length of
    /// those segments.
    ///
    /// The writer is kept here instead of being created for each frame. Moving a buffer into a
    /// writer and back causes a store-forwarding stall that costs as much as writing a small frame.
    writer: Writer,
    /// How many of the writer's own bytes have been consumed, excluding shared segments.
    written: usize,
    /// Index of the first shared segment that has not been fully consumed.
    next: usize,
}

/// Omits the bytes, which may contain a secret.
impl fmt::Debug for SendBuffer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("SendBuffer").field("remaining", &Length(self.remaining())).finish()
    }
}

impl SendBuffer {
    /// Creates an empty buffer without allocating.
    #[must_use]
    pub const fn new() -> Self {
        Self { writer: Writer::empty(), written: 0, next: 0 }
    }

    /// Appends a request with its size and header, in the version that the header names.
    ///
    /// # Errors
    /// Same as [`encode_request`](super::encode_request). After an error, the buffer is unchanged.
    pub fn put_request<'de, M: Request + Codec<'de>>(
        &mut self,
        header: &RequestHeader,
        message: &M,
    ) -> Result<(), EncodeError> {
        self.put_frame(|writer| write_request(header, message, writer))
    }

    /// Same as [`put_request`](Self::put_request). `expected` says whether the caller will wait for
    /// a response.
    ///
    /// # Errors
    /// Same as `put_request`. Also fails if `expected` is wrong for this request: it must be
    /// `false` for Produce with `acks = 0`, and `true` for all others.
    pub(crate) fn put_request_if<'de, M: Request + Codec<'de>>(
        &mut self,
        header: &RequestHeader,
        message: &M,
        expected: bool,
    ) -> Result<(), EncodeError> {
        self.put_frame(|writer| {
            write_header::<M>(header, writer)?;
            let body = writer.encoded();
            let version = header.request_api_version;
            message.write(writer, version)?;
            let body = Reader::new(writer.encoded_since(body), &DecodeOptions::new());
            if expects_response(M::API_KEY, version, &body) == expected {
                return Ok(());
            }
            let kind = EncodeErrorKind::Other(match expected {
                true => "a request with acks = 0 has no response",
                false => "only Produce with acks = 0 can be sent one-way",
            });
            Err(EncodeError::new(kind).in_message(M::SCHEMA, version))
        })
    }

    /// Appends a response with its size and header.
    ///
    /// # Errors
    /// Same as [`encode_response`](super::encode_response). After an error, the buffer is
    /// unchanged.
    pub fn put_response<'de, M: Response + Codec<'de>>(
        &mut self,
        header: &ResponseHeader,
        message: &M,
        version: ApiVersion,
    ) -> Result<(), EncodeError> {
        self.put_frame(|writer| write_response(header, message, version, writer))
    }

    /// Same as [`put_response`](Self::put_response), for a header without tagged fields.
    #[inline]
    pub(crate) fn put_plain_response<'de, M: Response + Codec<'de>>(
        &mut self,
        correlation_id: i32,
        message: &M,
        version: ApiVersion,
    ) -> Result<(), EncodeError> {
        let write = |writer: &mut Writer| {
            start_plain_response(
                correlation_id,
                M::SCHEMA.response_header_version(version),
                writer,
            )?;
            message.write(writer, version)
        };
        self.append(|writer| patch_size(writer, write))
    }

    /// Appends a frame: the size, followed by what `write` writes. To forward a
    /// [`RequestFrame`](super::RequestFrame) or [`ResponseFrame`](super::ResponseFrame), call
    /// `buffer.put_frame(|writer| frame.write(writer))`.
    ///
    /// # Errors
    /// Same as `write`. Also fails if the frame has 2^31 bytes or more. The buffer is then
    /// unchanged.
    #[inline(always)]
    pub fn put_frame(
        &mut self,
        write: impl FnOnce(&mut Writer) -> Result<(), EncodeError>,
    ) -> Result<(), EncodeError> {
        self.append(|writer| write_sized(writer, write))
    }

    /// Appends bytes unchanged, for example an encoded frame or one from another connection.
    pub fn put_bytes(&mut self, bytes: &Bytes) {
        let put = |writer: &mut Writer| {
            writer.put_shared(bytes);
            Ok(())
        };
        // This cannot fail.
        let _ = self.append(put);
    }

    #[inline(always)]
    fn append(
        &mut self,
        write: impl FnOnce(&mut Writer) -> Result<(), EncodeError>,
    ) -> Result<(), EncodeError> {
        // Compacting here instead of in `advance` saves the copy for a buffer that only drains.
        if self.written > 0 || self.next > 0 {
            self.compact();
        }
        self.writer.keep_segments();
        let at = self.writer.encoded();
        // If `write` panics, no partial frame may remain.
        let mut guard = DropGuard::new(self, Self::clear);
        let result = write(&mut guard.writer);
        if result.is_err() {
            guard.roll_back(at);
        }
        DropGuard::dismiss(guard);
        result
    }

    /// Discards the frame that starts at `at`, and frees its memory.
    #[cold]
    fn roll_back(&mut self, at: usize) {
        self.writer.rewind(at);
        self.writer.shrink(KEPT);
    }

    /// The unsent shared segments, each with its insertion offset in the encoded bytes.
    #[cfg(feature = "std")]
    #[inline]
    fn shared(&self) -> &[(usize, Bytes)] {
        let shared = self.writer.shared().map_or(&[][..], |segments| &segments.shared);
        shared.get(self.next..).unwrap_or_default()
    }

    /// The encoded bytes from `start` up to the `next` shared segment, or to the end if there is
    /// none.
    #[inline]
    fn encoded(&self, start: usize, next: Option<&(usize, Bytes)>) -> &[u8] {
        let end = next.map_or_else(|| self.writer.encoded(), |(at, _)| *at);
        self.writer.between(start, end)
    }

    /// Advances by `count` bytes or to the end of the current chunk, whichever comes first, and
    /// returns the distance. At least `count` bytes must remain in the buffer.
    fn skip(&mut self, mut count: usize) -> usize {
        if let Some(segments) = self.writer.shared_mut()
            && let Some((at, bytes)) = segments.shared.get_mut(self.next)
        {
            if *at == self.written {
                count = count.min(bytes.len());
                segments.length -= count;
                bytes.advance(count);
                if bytes.is_empty() {
                    self.next += 1;
                }
                return count;
            }
            count = count.min(*at - self.written);
        }
        self.written += count;
        count
    }

    /// Consumes `count` bytes. `advance` calls this after a partial write, when data remains in the
    /// buffer.
    fn advance_within(&mut self, count: usize) {
        assert!(count <= self.remaining(), "cannot advance past the end of the send buffer");
        let first = self.next;
        let mut left = count;
        while left > 0 {
            left -= self.skip(left);
        }
        if self.next > first {
            self.drop_segments(first);
        }
    }

    /// Drops the consumed segments from index `first`. Even an empty `Bytes` keeps its allocation.
    // Not inlined, so that `advance_within` need not save registers.
    #[inline(never)]
    fn drop_segments(&mut self, first: usize) {
        let Some(segments) = self.writer.shared_mut() else { return };
        for (_, bytes) in segments.shared.get_mut(first..self.next).unwrap_or_default() {
            *bytes = Bytes::new();
        }
    }

    /// Reclaims the consumed parts of the encoded bytes and the segment list. It never moves more
    /// than it reclaims, which keeps the total time linear.
    #[cold]
    #[inline(never)]
    fn compact(&mut self) {
        let entries = self.writer.shared().map_or(0, |segments| segments.shared.len());
        let stored = self.writer.encoded() + entries * ENTRY_SIZE;
        let consumed = self.written + self.next * ENTRY_SIZE;
        if consumed < MIN_RECLAIMED || consumed < stored - consumed {
            return;
        }
        self.writer.remove_front(self.written, self.next);
        self.writer.shrink(KEPT);
        self.written = 0;
        self.next = 0;
    }

    /// Releases memory after everything is written.
    #[inline]
    fn clear(&mut self) {
        self.writer.clear(KEPT);
        self.written = 0;
        self.next = 0;
    }
}

impl Default for SendBuffer {
    fn default() -> Self {
        Self::new()
    }
}

/// Frees the writer's buffers. `Writer` itself has no destructor, so that it can live in registers.
impl Drop for SendBuffer {
    fn drop(&mut self) {
        self.writer.free();
    }
}

// Most frames are a single chunk and go out in one write.
impl Buf for SendBuffer {
    #[inline]
    fn remaining(&self) -> usize {
        let shared = self.writer.shared().map_or(0, |segments| segments.length);
        self.writer.encoded() - self.written + shared
    }

    #[inline]
    fn chunk(&self) -> &[u8] {
        let next = self.writer.shared().and_then(|segments| segments.shared.get(self.next));
        match next {
            Some((at, bytes)) if *at == self.written => bytes,
            next => self.encoded(self.written, next),
        }
    }

    #[cfg(feature = "std")]
    fn chunks_vectored<'a>(&'a self, slices: &mut [std::io::IoSlice<'a>]) -> usize {
        let mut shared = self.shared();
        let mut start = self.written;
        let mut count = 0;
        for slice in slices {
            let chunk = match shared {
                [(at, bytes), rest @ ..] if *at == start => {
                    shared = rest;
                    bytes
                }
                _ => {
                    let chunk = self.encoded(start, shared.first());
                    start += chunk.len();
                    chunk
                }
            };
            if chunk.is_empty() {
                break;
            }
            *slice = std::io::IoSlice::new(chunk);
            count += 1;
        }
        count
    }

    /// # Panics
    /// If fewer bytes remain, like every `Buf`.
    #[inline]
    fn advance(&mut self, count: usize) {
        if count == self.remaining() {
            return self.clear();
        }
        self.advance_within(count);
    }
}
