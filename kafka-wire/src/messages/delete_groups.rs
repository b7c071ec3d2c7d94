//! DeleteGroups: removes groups that have no members. API key 42; KIP-229.

use alloc::vec::Vec;

use crate::{ErrorCode, KafkaMessage, KafkaString, TaggedFields};

/// Sent by an administrator to the coordinator of groups without members, to remove them and their
/// offsets.
#[derive(Clone, KafkaMessage)]
#[kafka(optimize_for = code_size, inline, std_traits)]
#[kafka(request, api_key = 42, versions = "0-3", flexible = "2+")]
#[kafka(listeners(broker), response = DeleteGroupsResponse)]
pub struct DeleteGroupsRequest {
    /// Ids of the groups to remove.
    #[kafka(entity = "groupId")]
    pub groups_names: Vec<KafkaString>,
    /// Tagged fields that this struct does not declare, kept so that encoding writes them back.
    pub unknown_tagged_fields: TaggedFields,
}

/// Outcome for each group to remove.
#[derive(Clone, KafkaMessage)]
#[kafka(optimize_for = code_size, inline, std_traits)]
#[kafka(response, api_key = 42, versions = "0-3", flexible = "2+")]
pub struct DeleteGroupsResponse {
    /// Quota throttle time in milliseconds; 0 if the client is not throttled.
    pub throttle_time_ms: i32,
    /// One outcome for each group of the request.
    pub results: Vec<DeletableGroupResult>,
    /// Tagged fields that this struct does not declare, kept so that encoding writes them back.
    pub unknown_tagged_fields: TaggedFields,
}

/// Whether one group was removed.
#[derive(Clone, KafkaMessage)]
#[kafka(optimize_for = code_size, inline, std_traits)]
pub struct DeletableGroupResult {
    /// Group that was to be removed.
    #[kafka(map_key, entity = "groupId")]
    pub group_id: KafkaString,
    /// Error code from removing this group, such as NON_EMPTY_GROUP; 0 for none.
    pub error_code: ErrorCode,
    /// Human-readable error message; null if there is none.
    #[cfg_attr(doc, doc = "Only in versions 3+.")]
    #[kafka(versions = "3+", default = null, ignorable)]
    pub error_message: Option<KafkaString>,
    /// Tagged fields that this struct does not declare, kept so that encoding writes them back.
    pub unknown_tagged_fields: TaggedFields,
}
