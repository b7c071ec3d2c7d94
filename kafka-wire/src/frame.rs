//! Size-prefixed request and response frames.
//!
//! A frame consists of a size prefix, a header and a message. The size prefix is an int32 that
//! counts the bytes after it. See "Common Request and Response Structure" in Kafka's protocol
//! guide. For example:
//!
//! ```text
//! 00 00 00 10                       size: 16 bytes follow
//! 00 36 00 01 00 00 00 07 00 01 63  request header: api key 54, version 1, correlation id 7,
//! 00                                client id "c"; from header version 2 on a tag section
//! 00 01 01 00                       the message
//! ```
//!
//! [`Splitter`] splits a stream into frames, and [`split`] and [`take`] split off a single frame.
//! [`SendBuffer`] queues outgoing frames without copying large fields. [`RequestFrame`] and
//! [`ResponseFrame`] separate the header from the undecoded message, for a proxy or broker that
//! checks the API first. Functions such as [`decode_request`] decode both in one step. The whole
//! module is sans-I/O.
//!
//! The size prefix is validated as soon as it arrives, so an invalid size never makes a reader wait
//! or allocate. Error offsets are relative to the start of the size prefix.

mod acks;
mod header;
mod request;
mod response;
mod send_buffer;
mod splitter;

use alloc::vec::Vec;
use core::fmt;

use bytes::{Bytes, BytesMut};

pub use request::{RequestFrame, decode_request, encode_request, request_segments};
pub use response::{ResponseFrame, decode_response, encode_response, response_segments};
pub use send_buffer::SendBuffer;
pub use splitter::Splitter;

pub(crate) use acks::expects_response;
pub(crate) use header::{peek_api, read_request_header};
pub(crate) use request::read_header;
#[cfg(feature = "tokio")]
pub(crate) use splitter::end_of_stream;

use crate::codec::{Reader, Writer};
use crate::debug::Length;
use crate::error::{DecodeError, DecodeErrorKind, EncodeError, EncodeErrorKind};
use crate::error::{PathSegment, Protocol};
use crate::options::DecodeOptions;
use crate::schema::{FieldSchema, FieldType};

/// Length of a frame's size prefix, an int32.
pub const SIZE_LENGTH: usize = 4;

/// The result of [`split`]. The enum is exhaustive: a `match` needs no wildcard arm.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Split<'a> {
    /// A complete frame.
    Frame {
        /// The frame, including its size.
        frame: &'a [u8],
        /// The bytes after the frame.
        rest: &'a [u8],
    },
    /// An incomplete frame.
    Incomplete {
        /// Bytes needed to complete the frame, or to complete the size prefix if that is still
        /// partial.
        missing: usize,
    },
}

/// Omits the bytes, which may contain a secret.
impl fmt::Debug for Split<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Frame { frame, rest } => f
                .debug_struct("Frame")
                .field("frame", &Length(frame.len()))
                .field("rest", &Length(rest.len()))
                .finish(),
            Self::Incomplete { missing } => {
                f.debug_struct("Incomplete").field("missing", missing).finish()
            }
        }
    }
}

/// Splits the first frame off `bytes`, which come from a stream and may end anywhere.
///
/// A frame can be empty apart from its size prefix, for example an empty SASL token.
///
/// ```
/// use kafka_wire::DecodeOptions;
/// use kafka_wire::frame::{Split, split};
///
/// let options = DecodeOptions::new();
/// let stream = b"\0\0\0\x04\0\0\0\x07\0\0\0\x09\0\0";
/// let Split::Frame { frame, rest } = split(stream, &options)? else { panic!("a complete frame") };
/// assert_eq!(frame, b"\0\0\0\x04\0\0\0\x07");
/// assert_eq!(split(rest, &options)?, Split::Incomplete { missing: 7 });
///
/// let error = split(b"GET / HTTP/1.1\r\n", &options).unwrap_err();
/// assert_eq!(
///     error.to_string(),
///     "frame_size: this is HTTP, not Kafka's protocol; is it the right port? (offset 0)"
/// );
/// # Ok::<(), kafka_wire::DecodeError>(())
/// ```
///
/// # Errors
/// If the size prefix is negative, exceeds [`DecodeOptions::frame_limit`], or looks like the start
/// of HTTP or TLS traffic. After an error, the stream cannot be read any further.
#[inline(always)]
pub fn split<'a>(bytes: &'a [u8], options: &DecodeOptions) -> Result<Split<'a>, DecodeError> {
    let Some((size, rest)) = bytes.split_first_chunk() else {
        return Ok(Split::Incomplete { missing: SIZE_LENGTH - bytes.len() });
    };
    let size = check_size(*size, options)?;
    Ok(match bytes.split_at_checked(SIZE_LENGTH + size) {
        Some((frame, rest)) => Split::Frame { frame, rest },
        None => Split::Incomplete { missing: size - rest.len() },
    })
}

/// Takes the first frame, including its size, out of a buffer that is filled from a stream. Returns
/// `None` if the frame is incomplete. The frame shares the buffer's memory.
///
/// ```
/// use kafka_wire::bytes::BytesMut;
/// use kafka_wire::{DecodeOptions, frame};
///
/// let mut buffer = BytesMut::from(&b"\0\0\0\x04\0\0\0\x07\0\0"[..]);
/// let options = DecodeOptions::new();
/// assert_eq!(frame::take(&mut buffer, &options)?.unwrap(), &b"\0\0\0\x04\0\0\0\x07"[..]);
/// assert_eq!(frame::take(&mut buffer, &options)?, None);
/// assert_eq!(buffer, &b"\0\0"[..]);
/// # Ok::<(), kafka_wire::DecodeError>(())
/// ```
///
/// # Errors
/// Same as [`split`]. The buffer is then unchanged.
#[inline(always)]
pub fn take(buffer: &mut BytesMut, options: &DecodeOptions) -> Result<Option<Bytes>, DecodeError> {
    Ok(match split(buffer, options)? {
        Split::Frame { frame, .. } => {
            let length = frame.len();
            Some(buffer.split_to(length).freeze())
        }
        Split::Incomplete { .. } => None,
    })
}

/// Returns a reader positioned after the size prefix. `bytes` must be exactly one frame.
#[inline(always)]
pub(crate) fn reader<'de>(
    bytes: &'de Bytes,
    options: &DecodeOptions,
) -> Result<Reader<'de>, DecodeError> {
    let mut reader = Reader::shared(bytes, options);
    let size = check_size(reader.take_array().map_err(in_size)?, options)?;
    match reader.remaining() {
        remaining if remaining == size => Ok(reader),
        remaining if remaining < size => {
            let kind = DecodeErrorKind::UnexpectedEnd { needed: size, remaining };
            Err(in_size(DecodeError::new(kind, 0)))
        }
        remaining => {
            let kind = DecodeErrorKind::TrailingBytes { remaining: remaining - size };
            Err(DecodeError::new(kind, SIZE_LENGTH + size))
        }
    }
}

#[inline(always)]
fn check_size(bytes: [u8; SIZE_LENGTH], options: &DecodeOptions) -> Result<usize, DecodeError> {
    let size = i32::from_be_bytes(bytes);
    match usize::try_from(size) {
        Ok(size) if size <= options.frame_limit() => Ok(size),
        _ => Err(bad_size(bytes, options)),
    }
}

#[cold]
fn bad_size(bytes: [u8; SIZE_LENGTH], options: &DecodeOptions) -> DecodeError {
    let size = i32::from_be_bytes(bytes);
    let kind = match (other_protocol(bytes), usize::try_from(size)) {
        (Some(protocol), _) => DecodeErrorKind::NotKafka(protocol),
        (None, Ok(size)) => DecodeErrorKind::FrameTooLarge { size, limit: options.frame_limit() },
        (None, Err(_)) => DecodeErrorKind::NegativeFrameSize { size },
    };
    in_size(DecodeError::new(kind, 0))
}

/// Detects HTTP or TLS from the bytes of the size prefix. Call this only after the size has been
/// rejected: with a high enough frame limit, the same bytes are a valid frame size.
fn other_protocol(bytes: [u8; SIZE_LENGTH]) -> Option<Protocol> {
    match &bytes {
        b"HTTP" | b"GET " | b"POST" | b"PUT " | b"HEAD" | b"DELE" | b"OPTI" | b"PATC" | b"CONN"
        | b"TRAC" | b"PRI " => Some(Protocol::Http),
        // A TLS record: its type (an alert or a handshake), version 3.0 to 3.4, and its length.
        [0x15 | 0x16, 3, 0..=4, _] => Some(Protocol::Tls),
        _ => None,
    }
}

/// The pseudo-field that represents the size prefix in error paths.
static SIZE: FieldSchema = FieldSchema::new("frame_size", "FrameSize", FieldType::Int32);

#[cold]
pub(crate) fn in_size(error: DecodeError) -> DecodeError {
    error.inside(PathSegment::Field(&SIZE))
}

/// Defines the encoding methods of a frame type in terms of its `write` method.
macro_rules! whole_frame {
    () => {
        /// Encodes the frame, including its size prefix.
        ///
        /// # Errors
        /// If the header cannot be encoded in the version that the API key and version require, or
        /// if the frame has 2^31 bytes or more.
        pub fn to_bytes(&self) -> Result<Bytes, EncodeError> {
            let mut buf = Vec::new();
            self.encode_into(&mut buf)?;
            Ok(Bytes::from(buf))
        }

        /// Encodes the frame, including its size, and appends it to `buf`.
        ///
        /// # Errors
        /// Same as [`to_bytes`](Self::to_bytes). After an error, `buf` is unchanged.
        pub fn encode_into(&self, buf: &mut Vec<u8>) -> Result<(), EncodeError> {
            if self.append_plain(buf) {
                return Ok(());
            }
            encode_into(buf, |writer| self.write(writer))
        }

        /// Encodes the frame as segments for a vectored write. A large body is not copied.
        ///
        /// # Errors
        /// Same as [`to_bytes`](Self::to_bytes).
        pub fn to_segments(&self) -> Result<Vec<Bytes>, EncodeError> {
            segments(|writer| self.write(writer))
        }
    };
}
use whole_frame;

/// Appends a frame to `buf`; `write` writes everything after the size.
#[inline(always)]
fn encode_into(
    buf: &mut Vec<u8>,
    write: impl FnOnce(&mut Writer) -> Result<(), EncodeError>,
) -> Result<(), EncodeError> {
    Writer::append(buf, |writer| write_sized(writer, write))
}

/// Encodes a frame as segments.
fn segments(
    write: impl FnOnce(&mut Writer) -> Result<(), EncodeError>,
) -> Result<Vec<Bytes>, EncodeError> {
    Writer::segments(|writer| write_sized(writer, write))
}

#[inline(always)]
fn write_sized(
    writer: &mut Writer,
    write: impl FnOnce(&mut Writer) -> Result<(), EncodeError>,
) -> Result<(), EncodeError> {
    patch_size(
        writer,
        #[inline(always)]
        |writer| {
            writer.put_array([0; SIZE_LENGTH]);
            write(writer)
        },
    )
}

/// Calls `write`, which must start with space for the size, and then fills in the size.
#[inline(always)]
fn patch_size(
    writer: &mut Writer,
    write: impl FnOnce(&mut Writer) -> Result<(), EncodeError>,
) -> Result<(), EncodeError> {
    let at = writer.encoded();
    let before = writer.written();
    write(writer)?;
    let size = writer.written() - before - SIZE_LENGTH;
    match i32::try_from(size) {
        Ok(size) => writer.patch(at, &size.to_be_bytes()),
        Err(_) => return Err(EncodeError::new(EncodeErrorKind::TooLarge { length: size })),
    }
    Ok(())
}
