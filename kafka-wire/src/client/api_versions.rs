//! Negotiates versions with ApiVersions, a client's first request.

use super::{Call, Client, ClientError};
use crate::codec::KafkaString;
use crate::error_code::ErrorCode;
use crate::frame::SendBuffer;
use crate::message::KafkaMessage;
use crate::messages::{ApiVersionsRequest, ApiVersionsResponse};
use crate::supported_versions::SupportedVersions;
use crate::version::ApiVersion;

impl Client {
    /// Enqueues ApiVersions in its newest version, or in the `version` that
    /// [`handle_api_versions`](Self::handle_api_versions) returned.
    ///
    /// Kafka requires a client software name and version (KIP-511). If the request omits them,
    /// `"kafka-wire"` and this crate's version are used.
    ///
    /// # Errors
    /// If the request cannot be encoded in that version.
    #[inline]
    pub fn enqueue_api_versions(
        &mut self,
        request: &ApiVersionsRequest,
        version: Option<ApiVersion>,
        out: &mut SendBuffer,
    ) -> Result<Call<ApiVersionsRequest>, ClientError> {
        let newest = ApiVersionsRequest::SCHEMA.versions.max();
        let or = |given: &KafkaString, other: &str| match given.is_empty() {
            true => other.into(),
            false => given.clone(),
        };
        let request = ApiVersionsRequest {
            // Not the package name: it may contain an underscore, which brokers reject.
            client_software_name: or(&request.client_software_name, "kafka-wire"),
            client_software_version: or(
                &request.client_software_version,
                env!("CARGO_PKG_VERSION"),
            ),
            ..request.clone()
        };
        self.enqueue_at(&request, version.unwrap_or(newest), out)
    }

    /// Handles an ApiVersions response. `asked` is the version in which the request was sent.
    ///
    /// On success, stores the server's supported versions and returns `None`. If the server does
    /// not support `asked`, returns the version to retry with, chosen from the response (KIP-511).
    ///
    /// # Errors
    /// If the response has an error other than `UNSUPPORTED_VERSION`, or offers no lower version to
    /// retry with.
    #[inline]
    pub fn handle_api_versions(
        &mut self,
        asked: ApiVersion,
        response: &ApiVersionsResponse,
    ) -> Result<Option<ApiVersion>, ClientError> {
        let supported = SupportedVersions::from(response);
        match response.error_code {
            ErrorCode::NONE => {
                self.supported = supported;
                Ok(None)
            }
            ErrorCode::UNSUPPORTED_VERSION => {
                // A server older than KIP-511 lists no versions, but every server has version 0.
                let version = supported.newest_of::<ApiVersionsRequest>().unwrap_or(0);
                // The version decreases with each retry, so negotiation terminates.
                let lower = (version < asked).then_some(version);
                lower.map(Some).ok_or(ClientError::Refused(response.error_code))
            }
            error => Err(ClientError::Refused(error)),
        }
    }
}
