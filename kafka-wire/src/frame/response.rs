//! Response frames.

use alloc::vec::Vec;
use core::fmt;

use bytes::Bytes;

use super::header::{append_response, read_response_header, write_response_header};
use super::{encode_into, reader, segments, whole_frame};
use crate::api_key::ApiKey;
use crate::codec::{Codec, Reader, Writer};
use crate::debug::Length;
use crate::error::{DecodeError, DecodeErrorKind, EncodeError};
use crate::header::ResponseHeader;
use crate::message::{Response, whole};
use crate::options::DecodeOptions;
use crate::schema::MessageSchema;
use crate::version::ApiVersion;

/// A response with a decoded header and an undecoded message.
///
/// A response does not contain its API key or version; they come from the request with the same
/// correlation id. Re-encoding reproduces the original bytes for any message. For an API unknown to
/// [`ApiKey`], only the first 4 bytes are decoded as the header, and any tagged fields remain in
/// the body.
///
/// ```
/// use kafka_wire::ApiKey;
/// use kafka_wire::bytes::Bytes;
/// use kafka_wire::frame::ResponseFrame;
/// use kafka_wire::messages::EndQuorumEpochResponse;
///
/// let bytes = Bytes::from_static(b"\0\0\0\x09\0\0\0\x07\0\0\x4a\x01\0");
/// let frame = ResponseFrame::from_bytes(&bytes, ApiKey::END_QUORUM_EPOCH, 1)?;
/// assert_eq!(frame.header.correlation_id, 7);
/// assert_eq!(frame.body, &b"\0\x4a\x01\0"[..]);
/// assert_eq!(frame.message::<EndQuorumEpochResponse>()?.error_code.0, 74);
/// # Ok::<(), kafka_wire::DecodeError>(())
/// ```
#[derive(Clone, PartialEq, Eq)]
pub struct ResponseFrame {
    /// The request's API.
    pub api_key: ApiKey,
    /// The API version in which the body is encoded. This is normally the request's version. The
    /// exception is an `ApiVersions` response with `UNSUPPORTED_VERSION` (35), which is always in
    /// version 0 (KIP-511). Decoding detects that case automatically.
    pub version: ApiVersion,
    /// The header.
    pub header: ResponseHeader,
    /// The bytes after the header, shared with the frame.
    pub body: Bytes,
    /// Offset of the body in the original input, for error reporting.
    body_offset: usize,
}

/// Omits the bytes of the body, which may contain a secret.
impl fmt::Debug for ResponseFrame {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("ResponseFrame")
            .field("api_key", &self.api_key)
            .field("version", &self.version)
            .field("header", &self.header)
            .field("body", &Length(self.body.len()))
            .finish_non_exhaustive()
    }
}

impl ResponseFrame {
    /// Creates a frame from a `message` that is already encoded with `schema` in `version`.
    #[cfg(feature = "gateway")]
    pub(crate) fn new(
        schema: &MessageSchema,
        version: ApiVersion,
        header: ResponseHeader,
        message: Bytes,
    ) -> Self {
        let api_key = ApiKey(schema.api_key.unwrap_or(-1));
        // For an unknown API, the body starts with the rest of the header.
        let written = header_version(api_key, version);
        let body = match written < schema.response_header_version(version) {
            true => [&[0], &*message].concat().into(),
            false => message,
        };
        Self { api_key, version, header, body, body_offset: 0 }
    }

    /// Decodes a frame's header and leaves the body undecoded. `api_key` and `version` come from
    /// the request. `frame` includes its size prefix; use [`take`](super::take) to get it from a
    /// stream.
    ///
    /// # Errors
    /// If the size does not match the bytes, or if the header is malformed.
    pub fn from_bytes(
        frame: &Bytes,
        api_key: ApiKey,
        version: ApiVersion,
    ) -> Result<Self, DecodeError> {
        Self::from_bytes_with(frame, api_key, version, &DecodeOptions::new())
    }

    /// Same as [`from_bytes`](Self::from_bytes), within the limits of `options`.
    ///
    /// # Errors
    /// Same as `from_bytes`. Also fails if a limit is exceeded.
    pub fn from_bytes_with(
        frame: &Bytes,
        api_key: ApiKey,
        version: ApiVersion,
        options: &DecodeOptions,
    ) -> Result<Self, DecodeError> {
        Self::read(&mut reader(frame, options)?, api_key, version)
    }

    /// Splits a response that has no size prefix, consuming the rest of `reader`. Use it for the
    /// `response_data` of an `Envelope` response (KIP-590).
    ///
    /// # Errors
    /// If the header is malformed.
    pub fn read(
        reader: &mut Reader<'_>,
        api_key: ApiKey,
        version: ApiVersion,
    ) -> Result<Self, DecodeError> {
        let header = read_response_header(reader, header_version(api_key, version))?;
        let version = response_body_version(api_key, version, reader.peek());
        let body_offset = reader.offset();
        let body = reader.take(reader.remaining())?;
        Ok(Self { api_key, version, header, body: reader.share(body)?, body_offset })
    }

    /// Decodes the body.
    ///
    /// # Errors
    /// If [`api_key`](Self::api_key) does not match `M`, if `M` does not support
    /// [`version`](Self::version), or if the body is malformed or has trailing bytes. Error offsets
    /// are relative to the start of the frame.
    pub fn message<'de, M: Response + Codec<'de>>(&'de self) -> Result<M, DecodeError> {
        self.message_with(&DecodeOptions::new())
    }

    /// Same as [`message`](Self::message), within the limits of `options`.
    ///
    /// # Errors
    /// Same as `message`. Also fails if a limit is exceeded.
    pub fn message_with<'de, M: Response + Codec<'de>>(
        &'de self,
        options: &DecodeOptions,
    ) -> Result<M, DecodeError> {
        let mut reader = Reader::shared(&self.body, options);
        self.read_message(&mut reader).map_err(|error| error.shifted(self.body_offset))
    }

    fn read_message<'de, M: Response + Codec<'de>>(
        &self,
        reader: &mut Reader<'de>,
    ) -> Result<M, DecodeError> {
        if self.api_key != M::API_KEY {
            let kind = DecodeErrorKind::UnexpectedApiKey { api_key: self.api_key.0 };
            return Err(reader.error(kind).in_message(M::SCHEMA, self.version));
        }
        self.skip_rest_of_header(M::SCHEMA, reader)?;
        whole(reader, self.version)
    }

    /// Returns the encoded message without any header bytes. For an unknown API, `body` may start
    /// with the header's tagged fields; returns `None` if those are malformed.
    pub(crate) fn message_bytes(&self, schema: &MessageSchema) -> Option<&[u8]> {
        let mut reader = Reader::new(&self.body, &DecodeOptions::new());
        self.skip_rest_of_header(schema, &mut reader).ok().map(|()| reader.peek())
    }

    /// Skips the header's tagged fields if they were left in the body, as happens for an unknown
    /// API.
    #[inline(always)]
    fn skip_rest_of_header(
        &self,
        schema: &MessageSchema,
        reader: &mut Reader<'_>,
    ) -> Result<(), DecodeError> {
        let read = header_version(self.api_key, self.version);
        if read < schema.response_header_version(self.version) {
            reader.skip_tagged_fields()?;
        }
        Ok(())
    }

    whole_frame!();

    #[inline(always)]
    fn append_plain(&self, buf: &mut Vec<u8>) -> bool {
        let version = header_version(self.api_key, self.version);
        append_response(&self.header, version, &self.body, buf)
    }

    /// Encodes header and body without a size.
    ///
    /// # Errors
    /// Same as [`to_bytes`](Self::to_bytes). After an error, the writer may contain partial output.
    pub fn write(&self, writer: &mut Writer) -> Result<(), EncodeError> {
        write_response_header(&self.header, header_version(self.api_key, self.version), writer)?;
        writer.put_shared(&self.body);
        Ok(())
    }
}

/// Decodes a whole frame, including its size prefix, as a response of type `M` in `version`.
///
/// Unlike [`ResponseFrame`], this function takes the header version from the schema of `M` instead
/// of the built-in API table, so it can also decode APIs that are not in that table.
///
/// A server that does not support the requested `ApiVersions` version responds with an error in
/// version 0 (KIP-511). This function detects that case automatically.
///
/// ```
/// use kafka_wire::bytes::Bytes;
/// use kafka_wire::messages::EndQuorumEpochResponse;
/// use kafka_wire::{DecodeOptions, ErrorCode, frame};
///
/// let bytes = Bytes::from_static(b"\0\0\0\x09\0\0\0\x07\0\0\x4a\x01\0");
/// let options = DecodeOptions::new();
/// let (header, response) = frame::decode_response::<EndQuorumEpochResponse>(&bytes, 1, &options)?;
/// assert_eq!(header.correlation_id, 7);
/// assert_eq!(response.error_code, ErrorCode::FENCED_LEADER_EPOCH);
/// # Ok::<(), kafka_wire::DecodeError>(())
/// ```
///
/// # Errors
/// If the size prefix is wrong, the header or body is malformed, there are trailing bytes, or `M`
/// does not support `version`.
// Inlined to save one move of the message. A move loads 16 bytes at a time, so it stalls until all
// fields have left the store buffer.
#[inline(always)]
pub fn decode_response<'de, M: Response + Codec<'de>>(
    frame: &'de Bytes,
    version: ApiVersion,
    options: &DecodeOptions,
) -> Result<(ResponseHeader, M), DecodeError> {
    let mut reader = reader(frame, options)?;
    let header_version = M::SCHEMA.response_header_version(version);
    let header = read_response_header(&mut reader, header_version)?;
    let version = response_body_version(M::API_KEY, version, reader.peek());
    Ok((header, whole(&mut reader, version)?))
}

/// Appends a response frame to `buf`: the size prefix, `header` and `message`. The message is
/// encoded in `version`.
///
/// ```
/// use kafka_wire::messages::EndQuorumEpochResponse;
/// use kafka_wire::{ResponseHeader, frame};
///
/// let header = ResponseHeader { correlation_id: 7, ..Default::default() };
/// let mut buf = Vec::new();
/// frame::encode_response(&header, &EndQuorumEpochResponse::default(), 1, &mut buf)?;
/// assert_eq!(buf, b"\0\0\0\x09\0\0\0\x07\0\0\0\x01\0");
/// # Ok::<(), kafka_wire::EncodeError>(())
/// ```
///
/// # Errors
/// If `M` does not have `version`, if a value cannot be encoded in it, or if the frame has 2^31
/// bytes or more. `buf` is then unchanged.
pub fn encode_response<'de, M: Response + Codec<'de>>(
    header: &ResponseHeader,
    message: &M,
    version: ApiVersion,
    buf: &mut Vec<u8>,
) -> Result<(), EncodeError> {
    encode_into(buf, |writer| write_response(header, message, version, writer))
}

/// Same as [`encode_response`], but returns segments for a vectored write. `Bytes`, `Records` and
/// unknown tagged fields of at least 1024 bytes become separate, zero-copy segments.
///
/// # Errors
/// Same as `encode_response`.
pub fn response_segments<'de, M: Response + Codec<'de>>(
    header: &ResponseHeader,
    message: &M,
    version: ApiVersion,
) -> Result<Vec<Bytes>, EncodeError> {
    segments(|writer| write_response(header, message, version, writer))
}

#[inline(always)]
pub(super) fn write_response<'de, M: Response + Codec<'de>>(
    header: &ResponseHeader,
    message: &M,
    version: ApiVersion,
    writer: &mut Writer,
) -> Result<(), EncodeError> {
    write_response_header(header, M::SCHEMA.response_header_version(version), writer)?;
    message.write(writer, version)
}

/// The version of the response `body`. This is the request's `version`, unless the server rejected
/// that version of ApiVersions. The rejection is in version 0: an int16 error code (35), an int32
/// count, and 6 bytes per API.
#[inline]
fn response_body_version(key: ApiKey, version: ApiVersion, body: &[u8]) -> ApiVersion {
    match (key, body) {
        (ApiKey::API_VERSIONS, [0, 35, a, b, c, d, apis @ ..]) => {
            let count = u32::from_be_bytes([*a, *b, *c, *d]) as usize;
            if count.checked_mul(6) == Some(apis.len()) { 0 } else { version }
        }
        _ => version,
    }
}

/// The response header version for an API key and version. Returns 0 for an unknown API, because
/// every header version starts with the fields of version 0.
fn header_version(key: ApiKey, version: ApiVersion) -> i16 {
    key.response_header_version(version).unwrap_or(0)
}
