//! Request frames.

use alloc::vec::Vec;
use core::fmt;

use bytes::Bytes;

use super::header::{
    append_request, peek_api, read_plain_header, read_request_header, write_request_header,
};
use super::{SIZE_LENGTH, encode_into, expects_response, reader, segments, whole_frame};
use crate::api_key::ApiKey;
use crate::codec::{Codec, Reader, Writer};
use crate::debug::Length;
use crate::error::{DecodeError, DecodeErrorKind, EncodeError, EncodeErrorKind};
use crate::header::RequestHeader;
use crate::message::{KafkaMessage, Request, whole};
use crate::options::DecodeOptions;
#[cfg(feature = "gateway")]
use crate::schema::MessageSchema;
use crate::schema::header_layout;
use crate::version::ApiVersion;

/// A request with a decoded header and an undecoded message.
///
/// Re-encoding reproduces the original bytes for any message, so a proxy can change the header,
/// replace the body, or forward a request it does not understand. For an API unknown to [`ApiKey`],
/// only the first 8 bytes, which all header versions share, are decoded as the header. The client
/// id and tagged fields then remain in the body, because their encoding is unknown.
///
/// ```
/// use kafka_wire::ApiKey;
/// use kafka_wire::bytes::Bytes;
/// use kafka_wire::frame::RequestFrame;
///
/// let bytes = Bytes::from_static(b"\0\0\0\x0e\0\x36\0\x63\0\0\0\x07\0\x01c\0\xaa\xbb");
/// let mut frame = RequestFrame::from_bytes(&bytes)?;
/// assert_eq!(frame.header.request_api_key, ApiKey::END_QUORUM_EPOCH);
/// assert_eq!(frame.header.request_api_version, 99);
/// assert_eq!(frame.header.client_id.as_deref(), Some("c"));
/// assert_eq!(frame.body, &b"\xaa\xbb"[..]);
///
/// frame.header.correlation_id = 8;
/// let again = frame.to_bytes().unwrap();
/// assert_eq!(again, &b"\0\0\0\x0e\0\x36\0\x63\0\0\0\x08\0\x01c\0\xaa\xbb"[..]);
/// # Ok::<(), kafka_wire::DecodeError>(())
/// ```
#[derive(Clone, PartialEq, Eq)]
pub struct RequestFrame {
    /// The header. Its API key and version determine the header version.
    pub header: RequestHeader,
    /// The bytes after the header, shared with the frame.
    pub body: Bytes,
    /// Offset of the header in the original input, for error reporting.
    offset: usize,
    /// Offset of the body in the original input, for error reporting.
    body_offset: usize,
}

/// Omits the bytes of the body, which may contain a secret.
impl fmt::Debug for RequestFrame {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("RequestFrame")
            .field("header", &self.header)
            .field("body", &Length(self.body.len()))
            .finish_non_exhaustive()
    }
}

impl RequestFrame {
    /// Decodes a frame's header and leaves the body undecoded. `frame` includes its size prefix;
    /// use [`take`](super::take) to get it from a stream.
    ///
    /// # Errors
    /// If the size does not match the bytes, or if the header is malformed.
    #[inline]
    pub fn from_bytes(frame: &Bytes) -> Result<Self, DecodeError> {
        Self::from_bytes_with(frame, &DecodeOptions::new())
    }

    /// Same as [`from_bytes`](Self::from_bytes), within the limits of `options`.
    ///
    /// # Errors
    /// Same as `from_bytes`. Also fails if a limit is exceeded.
    pub fn from_bytes_with(frame: &Bytes, options: &DecodeOptions) -> Result<Self, DecodeError> {
        let reader = &mut reader(frame, options)?;
        let version = peek_header_version(reader);
        match read_plain_header(reader, version) {
            Some(header) => Self::with_rest(header, SIZE_LENGTH, reader),
            // A separate call keeps the usual header in registers.
            None => Self::from_any_bytes(frame, options),
        }
    }

    #[cold]
    #[inline(never)]
    fn from_any_bytes(frame: &Bytes, options: &DecodeOptions) -> Result<Self, DecodeError> {
        Self::read(&mut reader(frame, options)?)
    }

    /// Splits a request that has no size prefix, consuming the rest of `reader`. Use it for the
    /// `request_data` of an `Envelope` request (KIP-590).
    ///
    /// # Errors
    /// If the header is malformed.
    pub fn read(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let offset = reader.offset();
        Self::with_rest(read_header(reader)?, offset, reader)
    }

    /// Takes the rest of `reader` as the body. Inlined so that the header is built in place.
    #[inline(always)]
    fn with_rest(
        header: RequestHeader,
        offset: usize,
        reader: &mut Reader<'_>,
    ) -> Result<Self, DecodeError> {
        let body_offset = reader.offset();
        let body = reader.take(reader.remaining())?;
        Ok(Self { header, body: reader.share(body)?, offset, body_offset })
    }

    /// Builds a frame by encoding the request and parsing the result, so that it matches a received
    /// frame. For an unknown API, the header's client id and tagged fields end up in `body`.
    pub(crate) fn of<'de, M: Request + Codec<'de>>(
        header: RequestHeader,
        message: &M,
    ) -> Result<Self, EncodeError> {
        let mut frame = Vec::new();
        encode_request(&header, message, &mut frame)?;

        let frame = Bytes::from(frame);
        let mut reader = Reader::shared(&frame, &DecodeOptions::UNLIMITED);
        reader.take(SIZE_LENGTH).and_then(|_| Self::read(&mut reader)).map_err(|_| {
            EncodeError::new(EncodeErrorKind::Other(
                "the request's header version differs from Kafka's for this API key",
            ))
        })
    }

    /// Rebuilds the undecoded request `frame` with a new `header`, keeping the API key and version
    /// of `frame`. Generated code calls this for the fallback variant of a request enum.
    #[doc(hidden)]
    #[must_use]
    pub fn write_variant(frame: &Self, header: RequestHeader) -> Option<Result<Self, EncodeError>> {
        let RequestHeader { request_api_key, request_api_version, .. } = frame.header;
        let header = RequestHeader { request_api_key, request_api_version, ..header };
        Some(Ok(Self { header, body: frame.body.clone(), ..*frame }))
    }

    /// Decodes the body.
    ///
    /// # Errors
    /// If the header's API key does not match `M`, if `M` does not support the version, or if the
    /// body is malformed or has trailing bytes. Error offsets are relative to the start of the
    /// frame.
    pub fn message<'de, M: Request + Codec<'de>>(&'de self) -> Result<M, DecodeError> {
        self.message_with(&DecodeOptions::new())
    }

    /// Same as [`message`](Self::message), within the limits of `options`.
    ///
    /// # Errors
    /// Same as `message`. Also fails if a limit is exceeded.
    pub fn message_with<'de, M: Request + Codec<'de>>(
        &'de self,
        options: &DecodeOptions,
    ) -> Result<M, DecodeError> {
        check_message::<M>(&self.header, self.offset)?;
        let key = self.header.request_api_key;
        let version = self.header.request_api_version;
        let mut reader = Reader::shared(&self.body, options);
        // For an unknown API, the body starts with the rest of the header.
        let read = header_version(key, version);
        skip_header(&mut reader, read, M::SCHEMA.request_header_layout(version))
            .and_then(|()| whole(&mut reader, version))
            .map_err(|error| error.shifted(self.body_offset))
    }

    /// Returns the encoded message without any header bytes. For an unknown API, `body` starts with
    /// unparsed header fields, which this skips using `schema`.
    #[cfg(feature = "gateway")]
    pub(crate) fn message_bytes(&self, schema: &MessageSchema) -> Result<Bytes, DecodeError> {
        let key = self.header.request_api_key;
        let version = self.header.request_api_version;
        let options = DecodeOptions::new();
        let mut reader = Reader::shared(&self.body, &options);
        let header_version = header_version(key, version);
        skip_header(&mut reader, header_version, schema.request_header_layout(version))
            .map_err(|error| error.shifted(self.body_offset))?;
        Ok(self.body.slice_ref(reader.peek()))
    }

    /// Whether the client expects a response. This is false only for Produce with `acks = 0`.
    #[must_use]
    pub fn expects_response(&self) -> bool {
        let body = Reader::shared(&self.body, &DecodeOptions::new());
        let RequestHeader { request_api_key, request_api_version, .. } = self.header;
        expects_response(request_api_key, request_api_version, &body)
    }

    whole_frame!();

    #[inline(always)]
    fn append_plain(&self, buf: &mut Vec<u8>) -> bool {
        let RequestHeader { request_api_key, request_api_version, .. } = self.header;
        let version = header_version(request_api_key, request_api_version);
        append_request(&self.header, version, &self.body, buf)
    }

    /// Encodes header and body without a size.
    ///
    /// # Errors
    /// Same as [`to_bytes`](Self::to_bytes). After an error, the writer may contain partial output.
    pub fn write(&self, writer: &mut Writer) -> Result<(), EncodeError> {
        let RequestHeader { request_api_key, request_api_version, .. } = self.header;
        let version = header_version(request_api_key, request_api_version);
        write_request_header(&self.header, version, writer)?;
        writer.put_shared(&self.body);
        Ok(())
    }
}

/// Decodes a whole frame, including its size prefix, as a request of type `M`.
///
/// Unlike [`RequestFrame`], this function takes the header version from the schema of `M` instead
/// of the built-in API table, so it can also decode APIs that are not in that table.
///
/// ```
/// use kafka_wire::bytes::Bytes;
/// use kafka_wire::messages::EndQuorumEpochRequest;
/// use kafka_wire::{DecodeOptions, frame};
///
/// let bytes = Bytes::from_static(b"\0\0\0\x10\0\x36\0\x01\0\0\0\x07\0\x01c\0\0\x01\x01\0");
/// let options = DecodeOptions::new();
/// let (header, request) = frame::decode_request::<EndQuorumEpochRequest>(&bytes, &options)?;
/// assert_eq!((header.correlation_id, header.client_id.as_deref()), (7, Some("c")));
/// assert_eq!(request, EndQuorumEpochRequest::default());
/// # Ok::<(), kafka_wire::DecodeError>(())
/// ```
///
/// # Errors
/// If the size prefix is wrong, the header or body is malformed, or there are trailing bytes. Also
/// fails if the header's API key does not match `M`, or `M` does not support the version.
// Inlined to save one move of the message. A move loads 16 bytes at a time, so it stalls until all
// fields have left the store buffer.
#[inline(always)]
pub fn decode_request<'de, M: Request + Codec<'de>>(
    frame: &'de Bytes,
    options: &DecodeOptions,
) -> Result<(RequestHeader, M), DecodeError> {
    let mut reader = reader(frame, options)?;
    // If the input is too short to contain a version, the read below fails.
    let header_version =
        peek_api(&reader).map_or(0, |(_, version)| M::SCHEMA.request_header_layout(version));
    let header = read_request_header(&mut reader, header_version)?;
    check_message::<M>(&header, SIZE_LENGTH)?;
    let version = header.request_api_version;
    Ok((header, whole(&mut reader, version)?))
}

/// Appends a request frame to `buf`: the size prefix, `header` and `message`. The message is
/// encoded in the API version given in `header`.
///
/// ```
/// use kafka_wire::messages::EndQuorumEpochRequest;
/// use kafka_wire::{Request, RequestHeader, frame};
///
/// let header = RequestHeader {
///     request_api_key: EndQuorumEpochRequest::API_KEY,
///     request_api_version: 1,
///     correlation_id: 7,
///     client_id: Some("c".into()),
///     ..Default::default()
/// };
/// let mut buf = Vec::new();
/// frame::encode_request(&header, &EndQuorumEpochRequest::default(), &mut buf)?;
/// assert_eq!(buf, b"\0\0\0\x10\0\x36\0\x01\0\0\0\x07\0\x01c\0\0\x01\x01\0");
/// # Ok::<(), kafka_wire::EncodeError>(())
/// ```
///
/// # Errors
/// If the header's API key does not match `M`, if `M` does not support the version, if a value
/// cannot be encoded in that version, or if the frame has 2^31 bytes or more. `buf` is then
/// unchanged.
pub fn encode_request<'de, M: Request + Codec<'de>>(
    header: &RequestHeader,
    message: &M,
    buf: &mut Vec<u8>,
) -> Result<(), EncodeError> {
    encode_into(buf, |writer| write_request(header, message, writer))
}

/// Same as [`encode_request`], but returns segments for a vectored write. `Bytes`, `Records` and
/// unknown tagged fields of at least 1024 bytes become separate, zero-copy segments.
///
/// # Errors
/// Same as `encode_request`.
pub fn request_segments<'de, M: Request + Codec<'de>>(
    header: &RequestHeader,
    message: &M,
) -> Result<Vec<Bytes>, EncodeError> {
    segments(|writer| write_request(header, message, writer))
}

#[inline(always)]
pub(super) fn write_request<'de, M: Request + Codec<'de>>(
    header: &RequestHeader,
    message: &M,
    writer: &mut Writer,
) -> Result<(), EncodeError> {
    write_header::<M>(header, writer)?;
    message.write(writer, header.request_api_version)
}

#[inline(always)]
pub(super) fn write_header<M: Request>(
    header: &RequestHeader,
    writer: &mut Writer,
) -> Result<(), EncodeError> {
    let version = header.request_api_version;
    let header_version = M::SCHEMA.request_header_layout(version);
    if header.request_api_key != M::API_KEY {
        let kind = EncodeErrorKind::Other("the header's API key does not match the message");
        let schema = RequestHeader::SCHEMA;
        return Err(EncodeError::new(kind)
            .in_field(&schema.root, 0)
            .in_message(schema, header_version));
    }
    write_request_header(header, header_version, writer)
}

/// Reads a request header, deriving the header version from its API key and API version.
#[inline(always)]
pub(crate) fn read_header(reader: &mut Reader<'_>) -> Result<RequestHeader, DecodeError> {
    read_request_header(reader, peek_header_version(reader))
}

/// The version of the header at the start of `reader`. If the input is too short to tell, reading
/// the header fails in any version.
#[inline(always)]
fn peek_header_version(reader: &Reader<'_>) -> i16 {
    peek_api(reader).map_or(0, |(key, version)| header_version(key, version))
}

/// The request header version for an API key and version. Returns 0 for an unknown API, because
/// every header version starts with the fields of version 0.
fn header_version(key: ApiKey, version: ApiVersion) -> i16 {
    key.request_header_version(version).map_or(0, header_layout)
}

/// Skips the header fields that are still unread because the header was parsed as an older version.
/// `read` is the header version that was parsed, and `version` is the actual one.
fn skip_header(reader: &mut Reader<'_>, read: i16, version: i16) -> Result<(), DecodeError> {
    if read < 1 && version >= 1 {
        reader.nullable_str()?;
    }
    if read < 2 && version >= 2 {
        reader.skip_tagged_fields()?;
    }
    Ok(())
}

/// Checks that the header's API key and version match `M`. `offset` locates the header for errors.
fn check_message<M: Request>(header: &RequestHeader, offset: usize) -> Result<(), DecodeError> {
    let RequestHeader { request_api_key, request_api_version: version, .. } = *header;
    let versions = M::SCHEMA.versions;
    let (kind, offset) = if request_api_key != M::API_KEY {
        (DecodeErrorKind::UnexpectedApiKey { api_key: request_api_key.0 }, offset)
    } else if !versions.contains(version) {
        (DecodeErrorKind::UnsupportedVersion { versions }, offset + 2)
    } else {
        return Ok(());
    };
    Err(DecodeError::new(kind, offset).in_message(M::SCHEMA, version))
}
