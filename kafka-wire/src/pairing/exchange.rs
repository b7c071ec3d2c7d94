//! Measurements of a request and its response, for metrics and logs.

#[cfg(feature = "inspect")]
use alloc::vec::Vec;

use super::RequestInfo;
use crate::error_code::ErrorCode;
use crate::header::RequestHeader;
#[cfg(feature = "inspect")]
use crate::{
    codec::Reader, error::DecodeError, frame::ResponseFrame, options::DecodeOptions, roles::Roles,
    schema::MessageSchema,
};

/// Sizes, timestamps and outcome of a request and its response, for metrics and logs.
///
/// Store an `Exchange` as the per-request value of a [`Pairing`](super::Pairing). A `Pairing` with
/// another value type has no measurement overhead. `I` is the timestamp type, which can come from
/// any clock.
///
/// ```
/// use kafka_wire::ErrorCode;
/// use kafka_wire::bytes::Bytes;
/// use kafka_wire::frame::RequestFrame;
/// use kafka_wire::messages::EndQuorumEpochResponse;
/// use kafka_wire::pairing::{Exchange, Handling, Pairing};
///
/// let mut pairing = Pairing::new();
/// let bytes = Bytes::from_static(b"\0\0\0\x10\0\x36\0\x01\0\0\0\x07\0\x01c\0\0\x01\x01\0");
/// let frame = RequestFrame::from_bytes(&bytes)?;
/// let exchange = Exchange::start(&frame.header, bytes.len(), 100_u64);
/// if let Some(one_way) = pairing.request(&frame, exchange)? {
///     println!("{one_way:?}"); // Produce with acks = 0: no response will follow
/// }
///
/// let bytes = Bytes::from_static(b"\0\0\0\x09\0\0\0\x07\0\0\x4a\x01\0");
/// let paired = pairing.response(&bytes)?;
/// let error_code = paired.response.message::<EndQuorumEpochResponse>()?.error_code;
/// let mut exchange = paired.value.finish(bytes.len(), 130, Handling::Decoded);
/// exchange.error_code = Some(error_code);
/// assert_eq!((exchange.request_size, exchange.response_size), (20, Some(13)));
/// assert_eq!((exchange.started, exchange.finished), (100, Some(130)));
/// assert_eq!(exchange.error_code, Some(ErrorCode::FENCED_LEADER_EPOCH));
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub struct Exchange<I> {
    /// The request's API, version and correlation id.
    pub request: RequestInfo,
    /// The size of the request's frame in bytes, including its size field.
    pub request_size: usize,
    /// The size of the response's frame in bytes, including its size field; `None` without a
    /// response.
    pub response_size: Option<usize>,
    /// When the request arrived or was sent.
    pub started: I,
    /// When the response arrived or was sent; `None` without a response.
    pub finished: Option<I>,
    /// The response's error code, set by the caller; `None` if it was not checked. With the
    /// `inspect` feature, `pairing::error_codes` finds all errors in an undecoded response.
    pub error_code: Option<ErrorCode>,
    /// Whether the response was decoded; `None` without a response.
    pub handling: Option<Handling>,
}

/// What was done with a response.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Handling {
    /// The response body was decoded.
    Decoded,
    /// The response was forwarded unchanged.
    PassedOn,
}

impl<I> Exchange<I> {
    /// Starts an exchange with a request of `size` bytes at the time `now`.
    #[must_use]
    pub fn start(header: &RequestHeader, size: usize, now: I) -> Self {
        Self {
            request: header.into(),
            request_size: size,
            response_size: None,
            started: now,
            finished: None,
            error_code: None,
            handling: None,
        }
    }

    /// Completes the exchange with a response of `size` bytes at the time `now`.
    #[must_use]
    pub fn finish(self, size: usize, now: I, handling: Handling) -> Self {
        Self { response_size: Some(size), finished: Some(now), handling: Some(handling), ..self }
    }
}

/// Returns all nonzero error codes in a response, in wire order.
///
/// An error code is any value of type [`ErrorCode`], or an int16 field whose schema name ends in
/// `ErrorCode`.
///
/// ```
/// use kafka_wire::bytes::Bytes;
/// use kafka_wire::frame::ResponseFrame;
/// use kafka_wire::messages::EndQuorumEpochResponse;
/// use kafka_wire::pairing::error_codes;
/// use kafka_wire::{ApiKey, ErrorCode, KafkaMessage};
///
/// let bytes = Bytes::from_static(b"\0\0\0\x09\0\0\0\x07\0\0\x4a\x01\0");
/// let response = ResponseFrame::from_bytes(&bytes, ApiKey::END_QUORUM_EPOCH, 1)?;
/// let codes = error_codes(&response, EndQuorumEpochResponse::SCHEMA)?;
/// assert_eq!(codes, [ErrorCode::FENCED_LEADER_EPOCH]);
/// # Ok::<(), kafka_wire::DecodeError>(())
/// ```
///
/// # Errors
/// If the body cannot be decoded with `schema`. Error offsets are relative to the start of the
/// message.
#[cfg(feature = "inspect")]
pub fn error_codes(
    response: &ResponseFrame,
    schema: &'static MessageSchema,
) -> Result<Vec<ErrorCode>, DecodeError> {
    let mut body = Reader::new(&response.body, &DecodeOptions::new());
    // For an API that `ApiKey` does not know, the body starts with the header's tagged fields.
    let header_version = response.api_key.response_header_version(response.version);
    if header_version.is_none() && schema.header_version(response.version) == Some(1) {
        body.skip_tagged_fields()?;
    }
    let mut codes = Vec::new();
    let mut add = |_, code: ErrorCode| codes.extend(code.is_error().then_some(code));
    let version = response.version;
    Roles::new(schema, version).for_each_error_code(body.peek(), version, &mut add)?;
    Ok(codes)
}
