//! Encodes the response to a request.

use core::fmt;
use core::marker::PhantomData;

use crate::api_key::ApiKey;
use crate::codec::{Codec, Reader};
use crate::error::{EncodeError, EncodeErrorKind};
use crate::frame::{SendBuffer, expects_response};
use crate::header::RequestHeader;
#[cfg(feature = "gateway")]
use crate::header::ResponseHeader;
use crate::message::{KafkaMessage, Request, Response};
use crate::version::ApiVersion;

/// Encodes the response to a request. It holds the API, version and correlation id, and knows
/// whether a response is expected.
///
/// A responder is single-use. It does not borrow the request, so you can store it or move it to
/// another task.
#[derive(Debug)]
#[must_use = "the client is waiting for a response"]
pub struct Responder {
    api_key: ApiKey,
    version: ApiVersion,
    correlation_id: i32,
    expects_response: bool,
}

impl Responder {
    /// Creates the responder for a request. `body` must be positioned after the header.
    #[inline(always)]
    pub(super) fn new(api_key: ApiKey, header: &RequestHeader, body: &Reader<'_>) -> Self {
        let expects_response = expects_response(api_key, header.request_api_version, body);
        Self { api_key, expects_response, ..Self::of(header) }
    }

    pub(super) fn of(header: &RequestHeader) -> Self {
        Self {
            api_key: header.request_api_key,
            version: header.request_api_version,
            correlation_id: header.correlation_id,
            expects_response: true,
        }
    }

    /// The API version of the request. The response uses the same version.
    #[must_use]
    pub fn version(&self) -> ApiVersion {
        self.version
    }

    /// Whether the client expects a response. This is false only for Produce with `acks = 0`.
    /// It is always true for a responder from `RequestError::responder`, which does not know `acks`.
    #[must_use]
    pub fn expects_response(&self) -> bool {
        self.expects_response
    }

    /// Converts this into a typed responder for request type `M`. The argument is used only to
    /// infer `M`.
    #[inline]
    pub fn for_request<M: Request>(self, _: &M) -> ResponseTo<M> {
        ResponseTo { responder: self, request: PhantomData }
    }

    /// Appends a response frame for any response type, such as a borrowing or custom struct.
    /// Appends nothing if no response [is expected](Self::expects_response).
    ///
    /// # Errors
    /// If the response belongs to another API, does not have the request's version, or has a value
    /// that this version cannot carry. The buffer is then unchanged.
    #[inline]
    pub fn encode_untyped<'de, R: Response + Codec<'de>>(
        self,
        response: &R,
        out: &mut SendBuffer,
    ) -> Result<(), EncodeError> {
        if self.api_key != R::API_KEY {
            return Err(wrong_api_error::<R>(self.version));
        }
        if !self.expects_response {
            return Ok(());
        }
        out.put_plain_response(self.correlation_id, response, self.version)
    }
}

#[cold]
fn wrong_api_error<R: KafkaMessage>(version: ApiVersion) -> EncodeError {
    EncodeError::new(EncodeErrorKind::Other(
        "the response belongs to a different API than the request",
    ))
    .in_message(R::SCHEMA, version)
}

/// A typed responder that accepts only the response type of request `M`.
#[must_use = "the client is waiting for a response"]
pub struct ResponseTo<M> {
    responder: Responder,
    request: PhantomData<fn(&M)>,
}

impl<M: Request> ResponseTo<M> {
    /// Appends the response with its size and header, in the request's version. Appends nothing if
    /// none [is expected](Responder::expects_response).
    ///
    /// # Errors
    /// If the response has a value that cannot be encoded in this version. The buffer is then
    /// unchanged. The version itself is always supported, because
    /// [`Requests::APIS`](super::Requests::APIS) lists only versions common to the request and its
    /// response.
    #[inline]
    pub fn encode<'de>(
        self,
        response: &M::Response,
        out: &mut SendBuffer,
    ) -> Result<(), EncodeError>
    where
        M::Response: Codec<'de>,
    {
        self.responder.encode_untyped(response, out)
    }

    /// The response's header.
    #[cfg(feature = "gateway")]
    pub(crate) fn header(&self) -> ResponseHeader {
        let correlation_id = self.responder.correlation_id;
        ResponseHeader { correlation_id, ..ResponseHeader::default() }
    }

    /// The API version of the request. The response uses the same version.
    #[must_use]
    pub fn version(&self) -> ApiVersion {
        self.responder.version
    }

    /// Whether the client expects a response. This is false only for Produce with `acks = 0`.
    /// It is always true for a responder from `RequestError::responder`, which does not know `acks`.
    #[must_use]
    pub fn expects_response(&self) -> bool {
        self.responder.expects_response
    }
}

impl<M> fmt::Debug for ResponseTo<M> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("ResponseTo").field(&self.responder).finish()
    }
}
