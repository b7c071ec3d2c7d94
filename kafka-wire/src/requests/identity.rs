//! Validates the client software and the expected node identity in an ApiVersions request.

use crate::codec::KafkaString;
use crate::error_code::ErrorCode;
use crate::messages::{ApiVersionsRequest, ApiVersionsResponse};
use crate::version::ApiVersion;

/// A server's cluster id and node id. A client can send the ids that it expects in an ApiVersions
/// request, to check that an address from its cached metadata still belongs to the same node
/// (KIP-1242).
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct NodeIdentity {
    /// The cluster id, as in Metadata responses.
    pub cluster_id: KafkaString,
    /// The node id, as in Metadata responses.
    pub node_id: i32,
}

impl NodeIdentity {
    /// Creates the identity of a node in a cluster.
    #[must_use]
    pub fn new(cluster_id: impl Into<KafkaString>, node_id: i32) -> Self {
        Self { cluster_id: cluster_id.into(), node_id }
    }
}

/// Validates an ApiVersions request as Kafka's broker does. If `identity` is `None`, any expected
/// cluster id and node id are accepted.
///
/// # Errors
/// - `INVALID_REQUEST` (42) if the client software name or version is malformed (KIP-511), or if
///   the request has a cluster id without a node id, or the reverse.
/// - `REBOOTSTRAP_REQUIRED` (129) if the client expects a different cluster or node (KIP-1242).
pub fn check_api_versions(
    request: &ApiVersionsRequest,
    version: ApiVersion,
    identity: Option<&NodeIdentity>,
) -> Result<(), ErrorCode> {
    let names = [&request.client_software_name, &request.client_software_version];
    if version >= 3 && !names.into_iter().all(|name| is_software_name(name)) {
        return Err(ErrorCode::INVALID_REQUEST);
    }
    if version < 5 {
        return Ok(());
    }
    match (&request.cluster_id, request.node_id, identity) {
        (None, -1, _) => Ok(()),
        (None, _, _) | (_, -1, _) => Err(ErrorCode::INVALID_REQUEST),
        (Some(cluster_id), node_id, Some(own))
            if *cluster_id != own.cluster_id || node_id != own.node_id =>
        {
            Err(ErrorCode::REBOOTSTRAP_REQUIRED)
        }
        _ => Ok(()),
    }
}

/// Builds an ApiVersions error response, with an empty API list.
pub(super) fn refusal(error_code: ErrorCode) -> ApiVersionsResponse {
    ApiVersionsResponse { error_code, ..ApiVersionsResponse::default() }
}

/// Whether `text` is alphanumeric, with `-` and `.` allowed except at either end.
fn is_software_name(text: &str) -> bool {
    let inner = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'.');
    let outer = [text.as_bytes().first(), text.as_bytes().last()];
    outer.into_iter().all(|byte| byte.is_some_and(u8::is_ascii_alphanumeric))
        && text.bytes().all(inner)
}
