//! ListPartitionReassignments: lists ongoing partition reassignments. API key 46; KIP-455.

use alloc::vec::Vec;

use crate::{ErrorCode, KafkaMessage, KafkaString, TaggedFields};

/// Sent by an administrator to see which partitions are being moved to other brokers.
#[derive(Clone, KafkaMessage)]
#[kafka(optimize_for = code_size, inline, std_traits)]
#[kafka(request, api_key = 46, versions = "0", flexible = "0+")]
#[kafka(listeners(broker, controller), response = ListPartitionReassignmentsResponse)]
pub struct ListPartitionReassignmentsRequest {
    /// Milliseconds to wait for the response.
    #[kafka(default = 60000)]
    pub timeout_ms: i32,
    /// Topics whose reassignments are listed; null for all.
    #[kafka(default = null)]
    pub topics: Option<Vec<ListPartitionReassignmentsTopics>>,
    /// Tagged fields that this struct does not declare, kept so that encoding writes them back.
    pub unknown_tagged_fields: TaggedFields,
}

/// Partitions of one topic whose reassignments are listed.
#[derive(Clone, KafkaMessage)]
#[kafka(optimize_for = code_size, inline, std_traits)]
pub struct ListPartitionReassignmentsTopics {
    /// Topic name.
    #[kafka(entity = "topicName")]
    pub name: KafkaString,
    /// Indexes of the partitions whose reassignments are listed.
    pub partition_indexes: Vec<i32>,
    /// Tagged fields that this struct does not declare, kept so that encoding writes them back.
    pub unknown_tagged_fields: TaggedFields,
}

/// Ongoing reassignments; other partitions are omitted.
#[derive(Clone, KafkaMessage)]
#[kafka(optimize_for = code_size, inline, std_traits)]
#[kafka(response, api_key = 46, versions = "0", flexible = "0+")]
pub struct ListPartitionReassignmentsResponse {
    /// Quota throttle time in milliseconds; 0 if the client is not throttled.
    pub throttle_time_ms: i32,
    /// Top-level error code; 0 for none.
    pub error_code: ErrorCode,
    /// Human-readable error message; null if there is none.
    #[kafka(default = empty)]
    pub error_message: Option<KafkaString>,
    /// Topics with partitions being reassigned.
    pub topics: Vec<OngoingTopicReassignment>,
    /// Tagged fields that this struct does not declare, kept so that encoding writes them back.
    pub unknown_tagged_fields: TaggedFields,
}

/// Ongoing reassignments of one topic.
#[derive(Clone, KafkaMessage)]
#[kafka(optimize_for = code_size, inline, std_traits)]
pub struct OngoingTopicReassignment {
    /// Topic name.
    #[kafka(entity = "topicName")]
    pub name: KafkaString,
    /// Partitions of the topic that are being reassigned.
    pub partitions: Vec<OngoingPartitionReassignment>,
    /// Tagged fields that this struct does not declare, kept so that encoding writes them back.
    pub unknown_tagged_fields: TaggedFields,
}

/// One partition that is being reassigned.
#[derive(Clone, KafkaMessage)]
#[kafka(optimize_for = code_size, inline, std_traits)]
pub struct OngoingPartitionReassignment {
    /// Partition index.
    pub partition_index: i32,
    /// Node ids of all current replicas, including those being added or removed.
    #[kafka(entity = "brokerId")]
    pub replicas: Vec<i32>,
    /// Node ids of the replicas being added.
    #[kafka(entity = "brokerId")]
    pub adding_replicas: Vec<i32>,
    /// Node ids of the replicas being removed.
    #[kafka(entity = "brokerId")]
    pub removing_replicas: Vec<i32>,
    /// Tagged fields that this struct does not declare, kept so that encoding writes them back.
    pub unknown_tagged_fields: TaggedFields,
}
