//! Dispatch: the requests that a server supports, as an enum.
//!
//! An enum with `#[kafka(requests)]` lists one request per variant, and the derive implements
//! [`Requests`] for it. The trait decodes a frame into the variant for its API key and provides the
//! versions to advertise. Each decoded request comes with a responder that accepts only the
//! matching response type.
//!
//! ```
//! use kafka_wire::KafkaMessage;
//! use kafka_wire::bytes::{Buf, Bytes};
//! use kafka_wire::frame::SendBuffer;
//! use kafka_wire::messages::{EndQuorumEpochRequest, EndQuorumEpochResponse};
//! use kafka_wire::requests::{Received, Requests};
//!
//! #[derive(KafkaMessage)]
//! #[kafka(requests)]
//! enum Request {
//!     EndQuorumEpoch(EndQuorumEpochRequest),
//! }
//!
//! let frame = Bytes::from_static(b"\0\0\0\x10\0\x36\0\x01\0\0\0\x07\0\x01c\0\0\x01\x01\0");
//! let mut out = SendBuffer::new();
//! let Received { header, request, responder, .. } = Request::from_frame(&frame)?;
//! assert_eq!(header.client_id.as_deref(), Some("c"));
//! match request {
//!     Request::EndQuorumEpoch(request) => {
//!         // Accepts only an EndQuorumEpochResponse; any other type does not compile.
//!         responder.for_request(&request).encode(&EndQuorumEpochResponse::default(), &mut out)?;
//!     }
//! }
//! assert_eq!(out.chunk(), b"\0\0\0\x09\0\0\0\x07\0\0\0\x01\0");
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! A server must follow these rules. The first three are built in:
//!
//! - The ApiVersions response header is always version 0. An ApiVersions request in an unsupported
//!   version gets a version 0 response with error 35 and the supported versions of ApiVersions
//!   (KIP-511); see [`RequestError::answer`]. Any other unknown API or version is reported as an
//!   error, for which Kafka closes the connection.
//! - A client may send any request before ApiVersions, with any client id or none.
//! - A Produce request with `acks = 0` has no response: encoding one writes nothing.
//!   The exception is [`RequestError::responder`], which does not know `acks`.
//! - Responses must be sent in request order. Handling one request per connection at a time, as
//!   Kafka does, guarantees this.

use bytes::Bytes;

use crate::api_key::ApiKey;
use crate::codec::Reader;
use crate::error::{EncodeError, EncodeErrorKind};
use crate::frame::{self, RequestFrame};
use crate::header::RequestHeader;
#[cfg(feature = "messages")]
use crate::messages::{ApiVersionsRequest, ApiVersionsResponse};
use crate::options::DecodeOptions;
#[cfg(feature = "messages")]
use crate::version::ApiVersion;

mod api;
#[cfg(feature = "messages")]
mod batched;
mod error;
#[cfg(feature = "messages")]
mod identity;
mod included;
mod request_codec;
mod responder;
pub(crate) mod variant;

pub use api::RequestApi;
pub use error::{RequestError, RequestErrorKind};
#[cfg(feature = "messages")]
pub use identity::{NodeIdentity, check_api_versions};
#[doc(hidden)]
pub use included::Included;
#[doc(hidden)]
pub use request_codec::RequestCodec;
pub use responder::{Responder, ResponseTo};
pub use variant::{FallbackVisitor, Variant, VisitVariants, Visitor};

/// An enum of the requests that a server supports. Derive it with `#[kafka(requests)]`.
///
/// Each variant holds one message of kind `request`, or a `Box` of one. A variant with
/// `#[kafka(fallback)]` holds a [`RequestFrame`], and receives every other request undecoded.
///
/// A variant can also hold another request enum. The outer enum then includes all APIs of the inner
/// enum, but not its fallback. The inner enum's type cannot depend on a type or const parameter. To
/// override an API of an included enum, add a variant for that API with `#[kafka(replaces)]`.
#[diagnostic::on_unimplemented(
    message = "`{Self}` is not an enum of requests; derive `KafkaMessage` with `#[kafka(requests)]`",
    label = "not an enum of requests"
)]
pub trait Requests<'de>: Sized {
    /// The APIs in variant order, with the versions to advertise. Unless a variant declares its
    /// versions, these are the stable versions common to the request and its response.
    const APIS: &'static [RequestApi];

    /// Always `Self`. rustc checks the bounds on an associated type only if the trait is
    /// implemented. Placing further bounds on this type therefore makes a missing derive cause one
    /// error instead of several.
    #[doc(hidden)]
    type Enum;

    /// The position of this key in [`APIS`](Self::APIS).
    #[doc(hidden)]
    fn position(api_key: ApiKey) -> Option<usize>;

    /// Decodes the request body for the API in `header`, which must belong to this enum.
    #[doc(hidden)]
    fn read_variant(
        header: RequestHeader,
        reader: &mut Reader<'de>,
    ) -> Result<Received<Self>, RequestError>;

    /// Wraps an unmatched request in the fallback variant. Returns `None` if the enum has none.
    #[doc(hidden)]
    #[must_use]
    fn fallback(_: RequestFrame) -> Option<Self> {
        None
    }

    /// Builds a successful ApiVersions response with the [advertised](RequestApi::advertised)
    /// versions of [`APIS`](Self::APIS).
    #[cfg(feature = "messages")]
    #[must_use]
    fn api_versions() -> ApiVersionsResponse {
        let api_keys = (&api::advertised(Self::APIS)).into();
        ApiVersionsResponse { api_keys, ..ApiVersionsResponse::default() }
    }

    /// The response to an ApiVersions request: [`api_versions`](Self::api_versions), or
    /// `INVALID_REQUEST` if [`check_api_versions`] finds the request malformed.
    #[cfg(feature = "messages")]
    #[must_use]
    fn answer_api_versions(
        request: &ApiVersionsRequest,
        version: ApiVersion,
    ) -> ApiVersionsResponse {
        check_api_versions(request, version, None)
            .map_or_else(identity::refusal, |()| Self::api_versions())
    }

    /// Same as [`answer_api_versions`](Self::answer_api_versions), but responds with
    /// `REBOOTSTRAP_REQUIRED` if the client's expected cluster or node differs from `node`
    /// (KIP-1242).
    #[cfg(feature = "messages")]
    #[must_use]
    fn answer_api_versions_as(
        request: &ApiVersionsRequest,
        version: ApiVersion,
        node: &NodeIdentity,
    ) -> ApiVersionsResponse {
        check_api_versions(request, version, Some(node))
            .map_or_else(identity::refusal, |()| Self::api_versions())
    }

    /// Decodes a whole frame, including its size.
    ///
    /// # Errors
    /// If the size does not match the bytes, if the header or message is malformed, or if the API
    /// or version is not in [`APIS`](Self::APIS) and there is no fallback. Trailing bytes are
    /// [tolerated](Received::trailing_bytes).
    ///
    /// An unsupported version of ApiVersions is an error even if the enum has a fallback. The
    /// protocol defines a response for that case, which `RequestError::answer` writes.
    #[inline(always)]
    fn from_frame(frame: &'de Bytes) -> Result<Received<Self>, RequestError> {
        Self::from_frame_with(frame, &DecodeOptions::new())
    }

    /// Same as [`from_frame`](Self::from_frame), within the limits of `options`.
    ///
    /// # Errors
    /// Same as `from_frame`. Also fails if a limit is exceeded.
    #[inline(always)]
    fn from_frame_with(
        frame: &'de Bytes,
        options: &DecodeOptions,
    ) -> Result<Received<Self>, RequestError> {
        match frame::reader(frame, options) {
            Ok(mut reader) => Self::read(&mut reader),
            Err(error) => Err(RequestError::broken(error, None)),
        }
    }

    /// Decodes a request that has no size prefix, consuming the rest of `reader`. Use it for the
    /// `request_data` of an `Envelope` request (KIP-590).
    ///
    /// # Errors
    /// Same as [`from_frame`](Self::from_frame), except that there is no size to check.
    fn read(reader: &mut Reader<'de>) -> Result<Received<Self>, RequestError> {
        // If the input is too short to contain an API key, reading the header fails.
        let (api_key, version) = frame::peek_api(reader).unwrap_or((ApiKey(-1), -1));
        let api = Self::position(api_key).and_then(|at| Self::APIS.get(at));
        // Check the version first, because the schema's header layout may be wrong outside its range.
        let Some(api) = api.filter(|api| api.versions.contains(version)) else {
            return unknown(reader, api);
        };
        match frame::read_request_header(reader, api.header_layout(version)) {
            Ok(header) => Self::read_variant(header, reader),
            Err(error) => Err(RequestError::broken(error, None)),
        }
    }
}

/// Re-encodes a request enum as a frame, so that a proxy can forward a request it has modified.
///
/// The frame uses `header`, with its API key replaced by the request's API key. The request is
/// encoded in the version given in `header`.
///
/// An undecoded (fallback) request keeps its original version. If its API is also unknown to
/// [`ApiKey`], only the correlation id is taken from `header`.
///
/// ```
/// use kafka_wire::KafkaMessage;
/// use kafka_wire::bytes::Bytes;
/// use kafka_wire::messages::EndQuorumEpochRequest;
/// use kafka_wire::requests::{self, Received, Requests};
///
/// #[derive(KafkaMessage)]
/// #[kafka(requests)]
/// enum Request {
///     EndQuorumEpoch(EndQuorumEpochRequest),
/// }
///
/// let frame = Bytes::from_static(b"\0\0\0\x10\0\x36\0\x01\0\0\0\x07\0\x01c\0\0\x01\x01\0");
/// let Received { header, request, .. } = Request::from_frame(&frame)?;
/// assert_eq!(requests::to_frame(&request, header)?.to_bytes()?, frame);
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
///
/// # Errors
/// If the request does not support the version, or a value cannot be encoded in it. Also fails for
/// a variant marked `#[expect(dead_code)]`, because the generated code must not read that variant.
pub fn to_frame<'de, R: Variant<'de>>(
    request: &R,
    header: RequestHeader,
) -> Result<RequestFrame, EncodeError> {
    R::write_variant(request, header).unwrap_or_else(|| {
        let reason = "cannot encode this variant; remove its `#[expect(dead_code)]`";
        Err(EncodeError::new(EncodeErrorKind::Other(reason)))
    })
}

/// A decoded request with its header and responder.
#[derive(Debug)]
#[non_exhaustive]
pub struct Received<R> {
    /// The request's header.
    pub header: RequestHeader,
    /// The request.
    pub request: R,
    /// Encodes the response.
    pub responder: Responder,
    /// The number of extra bytes in the frame after the request. This should be zero, but Kafka
    /// does not check it, and librdkafka 2.16 sends 3 extra bytes in a Metadata request for all
    /// topics. Ignore trailing bytes to stay compatible with real clients.
    pub trailing_bytes: usize,
}

impl<R> Received<R> {
    /// Maps the request with `convert`, leaving the other fields unchanged.
    #[inline]
    pub fn map<T>(self, convert: impl FnOnce(R) -> T) -> Received<T> {
        let Self { header, request, responder, trailing_bytes } = self;
        Received { header, request: convert(request), responder, trailing_bytes }
    }
}

/// Handles a request whose API or version matches no variant: returns the fallback variant or an
/// error.
#[cold]
fn unknown<'de, R: Requests<'de>>(
    reader: &mut Reader<'de>,
    api: Option<&'static RequestApi>,
) -> Result<Received<R>, RequestError> {
    let frame = match RequestFrame::read(reader) {
        Ok(frame) => frame,
        Err(error) => return Err(RequestError::broken(error, None)),
    };
    let header = frame.header.clone();
    if !(api.is_some() && header.request_api_key == ApiKey::API_VERSIONS) {
        let body = Reader::shared(&frame.body, &DecodeOptions::new());
        let responder = Responder::new(header.request_api_key, &header, &body);
        if let Some(request) = R::fallback(frame) {
            return Ok(Received { header, request, responder, trailing_bytes: 0 });
        }
    }
    Err(RequestError::not_served(header, api, R::APIS))
}
