//! StreamsGroupTargetAssignmentMetadata stores the epoch of a streams group's target assignment, in
//! `__consumer_offsets`. KIP-1071.

use crate::{KafkaMessage, KafkaString, TaggedFields};

/// Key of the record with the epoch of the target tasks of a streams group. A tombstone deletes the
/// target.
#[derive(Clone, KafkaMessage)]
#[kafka(optimize_for = code_size, inline, std_traits)]
#[kafka(coordinator_key, api_key = 20, versions = "0", flexible = "none")]
#[kafka(log = "__consumer_offsets")]
pub struct StreamsGroupTargetAssignmentMetadataKey {
    /// Streams group whose target assignment is complete.
    #[kafka(versions = "0")]
    pub group_id: KafkaString,
}

/// Ends a new target assignment. Written with the changed StreamsGroupTargetAssignmentMember
/// records.
#[derive(Clone, KafkaMessage)]
#[kafka(optimize_for = code_size, inline, std_traits)]
#[kafka(coordinator_value, api_key = 20, versions = "0", flexible = "0+")]
#[kafka(log = "__consumer_offsets")]
pub struct StreamsGroupTargetAssignmentMetadataValue {
    /// Group epoch for which the target tasks were computed. If it is below the group's epoch, they
    /// must be recomputed.
    pub assignment_epoch: i32,
    /// Time in milliseconds since the Unix epoch at which the tasks were computed (KIP-1263); 0 if
    /// not recorded.
    #[kafka(tagged = 0, ignorable)]
    pub assignment_timestamp: i64,
    /// Tagged fields that this struct does not declare, kept so that encoding writes them back.
    pub unknown_tagged_fields: TaggedFields,
}
