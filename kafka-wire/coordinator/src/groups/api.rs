//! The requests that the group coordinator serves, and their responses.

use kafka_wire::messages::{
    ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponse, ConsumerGroupHeartbeatRequest,
    ConsumerGroupHeartbeatResponse, DeleteGroupsRequest, DeleteGroupsResponse,
    DescribeGroupsRequest, DescribeGroupsResponse, HeartbeatRequest, HeartbeatResponse,
    JoinGroupRequest, JoinGroupResponse, LeaveGroupRequest, LeaveGroupResponse, ListGroupsRequest,
    ListGroupsResponse, OffsetCommitRequest, OffsetCommitResponse, OffsetDeleteRequest,
    OffsetDeleteResponse, OffsetFetchRequest, OffsetFetchResponse, SyncGroupRequest,
    SyncGroupResponse, TxnOffsetCommitRequest, TxnOffsetCommitResponse,
};
use kafka_wire::{ApiKey, ApiVersion, DecodeError, EncodeError, ErrorCode, KafkaMessage};

/// The first LeaveGroup version that has a list of members.
pub(super) const BATCHED_LEAVE: ApiVersion = 3;
/// The first JoinGroup version whose response has a nullable protocol name.
const NULLABLE_PROTOCOL: ApiVersion = 7;

macro_rules! apis {
    ($($api:ident: $request:ident => $response:ident,)*) => {
        /// A request for the group coordinator. To support all of these APIs, wrap this enum in one
        /// variant of your `#[kafka(requests)]` enum.
        #[derive(Debug, Clone, PartialEq, KafkaMessage)]
        #[kafka(requests)]
        #[non_exhaustive]
        #[allow(missing_docs, clippy::large_enum_variant)]
        pub enum GroupRequest {
            $($api($request),)*
        }

        /// The response to a [`GroupRequest`]. Each variant has the same name as its request's
        /// variant.
        #[derive(Debug, Clone, PartialEq)]
        #[non_exhaustive]
        #[allow(missing_docs)]
        pub enum GroupResponse {
            $($api($response),)*
        }

        impl GroupRequest {
            /// Decodes the body of a request. Returns `None` if it is not for the group coordinator.
            ///
            /// # Errors
            /// If the body is malformed or the version is not supported.
            pub fn from_body(
                key: ApiKey,
                version: ApiVersion,
                body: &[u8],
            ) -> Result<Option<Self>, DecodeError> {
                $(if $request::SCHEMA.api_key == Some(key.0) {
                    return Ok(Some(Self::$api($request::from_slice(body, version)?)));
                })*
                Ok(None)
            }

            #[cfg(feature = "server")]
            pub(super) fn api_key(&self) -> ApiKey {
                match self {
                    $(Self::$api(_) => <$request as kafka_wire::Request>::API_KEY,)*
                }
            }
        }

        impl GroupResponse {
            /// Encodes the response without a header.
            ///
            /// # Errors
            /// If the response cannot be encoded in `version`. Encoding in the request's version
            /// always succeeds.
            pub fn to_body(&self, version: ApiVersion) -> Result<bytes::Bytes, EncodeError> {
                match self {
                    $(Self::$api(response) => response.to_bytes(version),)*
                }
            }
        }

        $(
            impl From<$request> for GroupRequest {
                fn from(request: $request) -> Self {
                    Self::$api(request)
                }
            }

            impl From<$response> for GroupResponse {
                fn from(response: $response) -> Self {
                    Self::$api(response)
                }
            }

            impl TryFrom<GroupResponse> for $response {
                type Error = ErrorCode;

                /// Fails with `UNKNOWN_SERVER_ERROR` if `response` belongs to a different API.
                fn try_from(response: GroupResponse) -> Result<Self, ErrorCode> {
                    match response {
                        GroupResponse::$api(response) => Ok(response),
                        _ => Err(ErrorCode::UNKNOWN_SERVER_ERROR),
                    }
                }
            }
        )*
    };
}

apis! {
    JoinGroup: JoinGroupRequest => JoinGroupResponse,
    SyncGroup: SyncGroupRequest => SyncGroupResponse,
    Heartbeat: HeartbeatRequest => HeartbeatResponse,
    LeaveGroup: LeaveGroupRequest => LeaveGroupResponse,
    ConsumerGroupHeartbeat: ConsumerGroupHeartbeatRequest => ConsumerGroupHeartbeatResponse,
    ConsumerGroupDescribe: ConsumerGroupDescribeRequest => ConsumerGroupDescribeResponse,
    OffsetCommit: OffsetCommitRequest => OffsetCommitResponse,
    TxnOffsetCommit: TxnOffsetCommitRequest => TxnOffsetCommitResponse,
    OffsetFetch: OffsetFetchRequest => OffsetFetchResponse,
    OffsetDelete: OffsetDeleteRequest => OffsetDeleteResponse,
    ListGroups: ListGroupsRequest => ListGroupsResponse,
    DescribeGroups: DescribeGroupsRequest => DescribeGroupsResponse,
    DeleteGroups: DeleteGroupsRequest => DeleteGroupsResponse,
}

/// Clears a response struct and sets its error code. The `$kept` fields retain their values.
macro_rules! reset {
    ($value:expr, $code:expr $(, $kept:ident)*) => {{
        let _old = std::mem::take($value);
        $value.error_code = $code;
        $($value.$kept = _old.$kept;)*
    }};
}

impl GroupResponse {
    /// Replaces every result in the response with the error `code`.
    pub(super) fn fail(&mut self, code: ErrorCode) {
        match self {
            Self::JoinGroup(response) => reset!(response, code, member_id),
            Self::SyncGroup(response) => reset!(response, code),
            Self::Heartbeat(response) => reset!(response, code),
            Self::LeaveGroup(response) => reset!(response, code),
            Self::ConsumerGroupHeartbeat(response) => reset!(response, code),
            Self::OffsetDelete(response) => reset!(response, code),
            Self::ListGroups(response) => reset!(response, code),
            Self::ConsumerGroupDescribe(response) => {
                response.groups.iter_mut().for_each(|group| reset!(group, code, group_id));
            }
            Self::DescribeGroups(response) => {
                response.groups.iter_mut().for_each(|group| reset!(group, code, group_id));
            }
            Self::DeleteGroups(response) => {
                response.results.iter_mut().for_each(|group| reset!(group, code, group_id));
            }
            Self::OffsetCommit(response) => {
                let partitions = response.topics.iter_mut().flat_map(|t| &mut t.partitions);
                partitions.for_each(|partition| partition.error_code = code);
            }
            Self::TxnOffsetCommit(response) => {
                let partitions = response.topics.iter_mut().flat_map(|t| &mut t.partitions);
                partitions.for_each(|partition| partition.error_code = code);
            }
            Self::OffsetFetch(response) => {
                response.error_code = code;
                response.groups.iter_mut().for_each(|group| reset!(group, code, group_id));
                // Version 1 has only per-partition error codes.
                for partition in response.topics.iter_mut().flat_map(|t| &mut t.partitions) {
                    reset!(partition, code, partition_index);
                    partition.committed_offset = -1;
                }
            }
        }
    }

    /// Adapts the response to `version` by moving or dropping unsupported fields.
    pub(super) fn fit(&mut self, version: ApiVersion) {
        match self {
            Self::JoinGroup(response) => {
                let name = response.protocol_name.take().unwrap_or_default();
                response.protocol_name =
                    (version < NULLABLE_PROTOCOL || !name.is_empty()).then_some(name);
            }
            Self::LeaveGroup(response) if version < BATCHED_LEAVE => {
                if let Some(member) = response.members.pop() {
                    response.error_code = member.error_code;
                }
            }
            _ => {}
        }
    }
}
