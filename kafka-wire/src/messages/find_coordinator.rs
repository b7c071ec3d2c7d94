//! FindCoordinator: finds the broker that coordinates a group, a transactional id or a
//! share-partition. API key 10; KIP-98, KIP-699.

use alloc::vec::Vec;

use crate::{ErrorCode, KafkaMessage, KafkaString, TaggedFields};

/// Sent by a client to any broker, before requests that only a coordinator handles.
#[derive(Clone, KafkaMessage)]
#[kafka(optimize_for = code_size, inline, std_traits)]
#[kafka(request, api_key = 10, versions = "0-6", flexible = "3+")]
#[kafka(listeners(broker), response = FindCoordinatorResponse)]
pub struct FindCoordinatorRequest {
    /// Group id or transactional id to find the coordinator of, up to version 3.
    #[cfg_attr(doc, doc = "Only in versions 0-3.")]
    #[kafka(versions = "0-3")]
    pub key: KafkaString,
    /// What the keys are: 0 group ids, 1 transactional ids, 2 share-partitions (KIP-932).
    #[cfg_attr(doc, doc = "Only in versions 1+.")]
    #[kafka(versions = "1+")]
    pub key_type: i8,
    /// Keys to find coordinators of, from version 4 (KIP-699); a share-partition is written
    /// `group:topic id:partition`.
    #[cfg_attr(doc, doc = "Only in versions 4+.")]
    #[kafka(versions = "4+")]
    pub coordinator_keys: Vec<KafkaString>,
    /// Tagged fields that this struct does not declare, kept so that encoding writes them back.
    pub unknown_tagged_fields: TaggedFields,
}

/// Coordinator of each key of the request, which has a single key up to version 3.
#[derive(Clone, KafkaMessage)]
#[kafka(optimize_for = code_size, inline, std_traits)]
#[kafka(response, api_key = 10, versions = "0-6", flexible = "3+")]
pub struct FindCoordinatorResponse {
    /// Quota throttle time in milliseconds; 0 if the client is not throttled.
    #[cfg_attr(doc, doc = "Only in versions 1+.")]
    #[kafka(versions = "1+", ignorable)]
    pub throttle_time_ms: i32,
    /// Error code for the lookup, up to version 3; COORDINATOR_NOT_AVAILABLE means that the client
    /// should try again.
    #[cfg_attr(doc, doc = "Only in versions 0-3.")]
    #[kafka(versions = "0-3")]
    pub error_code: ErrorCode,
    /// Human-readable error message, up to version 3; null if there is none.
    #[cfg_attr(doc, doc = "Only in versions 1-3.")]
    #[kafka(versions = "1-3", default = empty, ignorable)]
    pub error_message: Option<KafkaString>,
    /// Node id of the coordinator, up to version 3; -1 on error.
    #[cfg_attr(doc, doc = "Only in versions 0-3.")]
    #[kafka(versions = "0-3", entity = "brokerId")]
    pub node_id: i32,
    /// Host name or IP address of the coordinator, up to version 3.
    #[cfg_attr(doc, doc = "Only in versions 0-3.")]
    #[kafka(versions = "0-3")]
    pub host: KafkaString,
    /// TCP port of the coordinator, up to version 3; -1 on error.
    #[cfg_attr(doc, doc = "Only in versions 0-3.")]
    #[kafka(versions = "0-3")]
    pub port: i32,
    /// One element for each key of the request, from version 4 (KIP-699).
    #[cfg_attr(doc, doc = "Only in versions 4+.")]
    #[kafka(versions = "4+")]
    pub coordinators: Vec<Coordinator>,
    /// Tagged fields that this struct does not declare, kept so that encoding writes them back.
    pub unknown_tagged_fields: TaggedFields,
}

/// Coordinator of one key.
#[derive(Clone, KafkaMessage)]
#[kafka(optimize_for = code_size, inline, std_traits)]
#[kafka(versions = "4+")]
pub struct Coordinator {
    /// Group id, transactional id or share-partition from the request.
    #[cfg_attr(doc, doc = "Only in versions 4+.")]
    pub key: KafkaString,
    /// Node id of the key's coordinator; -1 on error.
    #[cfg_attr(doc, doc = "Only in versions 4+.")]
    #[kafka(entity = "brokerId")]
    pub node_id: i32,
    /// Host name or IP address.
    #[cfg_attr(doc, doc = "Only in versions 4+.")]
    pub host: KafkaString,
    /// TCP port.
    #[cfg_attr(doc, doc = "Only in versions 4+.")]
    pub port: i32,
    /// Error code for this key, such as COORDINATOR_NOT_AVAILABLE; 0 for none.
    #[cfg_attr(doc, doc = "Only in versions 4+.")]
    pub error_code: ErrorCode,
    /// Human-readable error message; null if there is none.
    #[cfg_attr(doc, doc = "Only in versions 4+.")]
    #[kafka(default = empty, ignorable)]
    pub error_message: Option<KafkaString>,
    /// Tagged fields that this struct does not declare, kept so that encoding writes them back.
    pub unknown_tagged_fields: TaggedFields,
}
