//! Deprecated aliases, hidden from the docs.

use bytes::Bytes;

use crate::client::{Call, Client, ClientError};
use crate::codec::Codec;
use crate::frame::{RequestFrame, ResponseFrame, SendBuffer};
use crate::message::Request;
#[cfg(feature = "messages")]
use crate::messages::{ApiVersionsRequest, ApiVersionsResponse};
use crate::pairing::PairingError;
use crate::requests::{Responder, ResponseTo};
use crate::version::ApiVersion;

impl Client {
    #[doc(hidden)]
    #[deprecated = "use `enqueue`"]
    pub fn put<'de, M: Request + Codec<'de>>(
        &mut self,
        request: &M,
        out: &mut SendBuffer,
    ) -> Result<Call<M>, ClientError> {
        self.enqueue(request, out)
    }

    #[doc(hidden)]
    #[deprecated = "use `enqueue_at`"]
    pub fn put_at<'de, M: Request + Codec<'de>>(
        &mut self,
        request: &M,
        version: ApiVersion,
        out: &mut SendBuffer,
    ) -> Result<Call<M>, ClientError> {
        self.enqueue_at(request, version, out)
    }

    #[doc(hidden)]
    #[deprecated = "use `put_one_way`"]
    pub fn put_unanswered<'de, M: Request + Codec<'de>>(
        &mut self,
        request: &M,
        out: &mut SendBuffer,
    ) -> Result<(), ClientError> {
        self.put_one_way(request, out)
    }

    #[cfg(feature = "messages")]
    #[doc(hidden)]
    #[deprecated = "use `enqueue_api_versions`"]
    #[inline]
    pub fn put_api_versions(
        &mut self,
        request: &ApiVersionsRequest,
        version: Option<ApiVersion>,
        out: &mut SendBuffer,
    ) -> Result<Call<ApiVersionsRequest>, ClientError> {
        self.enqueue_api_versions(request, version, out)
    }

    #[cfg(feature = "messages")]
    #[doc(hidden)]
    #[deprecated = "use `handle_api_versions`"]
    #[inline]
    pub fn take_api_versions(
        &mut self,
        request_version: ApiVersion,
        response: &ApiVersionsResponse,
    ) -> Result<Option<ApiVersion>, ClientError> {
        self.handle_api_versions(request_version, response)
    }

    #[doc(hidden)]
    #[deprecated = "use `handle_frame`"]
    pub fn accept(&mut self, frame: &Bytes) -> Result<ResponseFrame, ClientError> {
        self.handle_frame(frame)
    }
}

impl ClientError {
    /// Deprecated alias for the unsolicited response error. It cannot be used in a pattern, because
    /// `ClientError` does not implement `PartialEq`.
    #[doc(hidden)]
    #[deprecated = "use `ClientError::Pairing(PairingError::UnsolicitedResponse)`"]
    #[allow(non_upper_case_globals, reason = "it stands for a variant")]
    pub const NothingAsked: Self = Self::Pairing(PairingError::UnsolicitedResponse);
}

#[cfg(feature = "tokio")]
impl<S: tokio::io::AsyncRead + tokio::io::AsyncWrite + Unpin> crate::tokio::Client<S> {
    #[doc(hidden)]
    #[deprecated = "use `inner`"]
    pub fn core(&mut self) -> &mut Client {
        self.inner()
    }

    #[doc(hidden)]
    #[deprecated = "use `send_one_way`"]
    pub async fn send_unanswered<M>(&mut self, request: &M) -> Result<(), ClientError>
    where
        M: Request + for<'de> Codec<'de>,
    {
        self.send_one_way(request).await
    }
}

impl Responder {
    #[doc(hidden)]
    #[deprecated = "use `for_request`"]
    pub fn to<M: Request>(self, request: &M) -> ResponseTo<M> {
        self.for_request(request)
    }

    #[doc(hidden)]
    #[deprecated = "use `expects_response`"]
    #[must_use]
    pub fn is_awaited(&self) -> bool {
        self.expects_response()
    }
}

impl<M: Request> ResponseTo<M> {
    #[doc(hidden)]
    #[deprecated = "use `expects_response`"]
    #[must_use]
    pub fn is_awaited(&self) -> bool {
        self.expects_response()
    }
}

impl RequestFrame {
    #[doc(hidden)]
    #[deprecated = "use `expects_response`"]
    #[must_use]
    pub fn awaits_response(&self) -> bool {
        self.expects_response()
    }
}
