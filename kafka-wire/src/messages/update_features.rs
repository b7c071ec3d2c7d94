//! UpdateFeatures raises, lowers or disables features of the cluster. API key 57; KIP-584.

use alloc::vec::Vec;

use crate::{ErrorCode, KafkaMessage, KafkaString, TaggedFields};

/// Sent by an admin client to the active controller to set cluster-wide feature levels, such as
/// `metadata.version`.
#[derive(Clone, KafkaMessage)]
#[kafka(optimize_for = code_size, inline, std_traits)]
#[kafka(request, api_key = 57, versions = "0-2", flexible = "0+")]
#[kafka(listeners(broker, controller), response = UpdateFeaturesResponse)]
pub struct UpdateFeaturesRequest {
    /// Milliseconds that the controller may take.
    #[kafka(name = "timeoutMs", default = 60000)]
    pub timeout_ms: i32,
    /// Features to change, each at most once.
    pub feature_updates: Vec<FeatureUpdateKey>,
    /// True to check the changes without applying them (KIP-778).
    #[cfg_attr(doc, doc = "Only in versions 1+.")]
    #[kafka(versions = "1+")]
    pub validate_only: bool,
    /// Tagged fields that this struct does not declare, kept so that encoding writes them back.
    pub unknown_tagged_fields: TaggedFields,
}

/// New level of one feature.
#[derive(Clone, KafkaMessage)]
#[kafka(optimize_for = code_size, inline, std_traits)]
pub struct FeatureUpdateKey {
    /// Feature name, such as `metadata.version` or `group.version`.
    #[kafka(map_key)]
    pub feature: KafkaString,
    /// Level to set; below 1 to disable the feature.
    pub max_version_level: i16,
    /// True to permit lowering the level. Version 1 has `upgrade_type` instead.
    #[cfg_attr(doc, doc = "Only in version 0.")]
    #[kafka(versions = "0")]
    pub allow_downgrade: bool,
    /// 1 upgrade, 2 safe downgrade (no metadata is lost), 3 unsafe downgrade (KIP-778).
    #[cfg_attr(doc, doc = "Only in versions 1+.")]
    #[kafka(versions = "1+", default = 1)]
    pub upgrade_type: i8,
    /// Tagged fields that this struct does not declare, kept so that encoding writes them back.
    pub unknown_tagged_fields: TaggedFields,
}

/// Whether all levels were set. From version 2, only the top-level error is returned.
#[derive(Clone, KafkaMessage)]
#[kafka(optimize_for = code_size, inline, std_traits)]
#[kafka(response, api_key = 57, versions = "0-2", flexible = "0+")]
pub struct UpdateFeaturesResponse {
    /// Quota throttle time in milliseconds; 0 if the client is not throttled.
    pub throttle_time_ms: i32,
    /// Top-level error code; 0 for none.
    pub error_code: ErrorCode,
    /// Human-readable error message; null if there is none.
    #[kafka(default = empty)]
    pub error_message: Option<KafkaString>,
    /// Results, one for each feature; replaced by the top-level error in version 2.
    #[cfg_attr(doc, doc = "Only in versions 0-1.")]
    #[kafka(versions = "0-1", ignorable)]
    pub results: Vec<UpdatableFeatureResult>,
    /// Tagged fields that this struct does not declare, kept so that encoding writes them back.
    pub unknown_tagged_fields: TaggedFields,
}

/// Whether the level of one feature was set.
#[derive(Clone, KafkaMessage)]
#[kafka(optimize_for = code_size, inline, std_traits)]
#[kafka(versions = "0-1")]
pub struct UpdatableFeatureResult {
    /// Feature name from the request.
    #[cfg_attr(doc, doc = "Only in versions 0-1.")]
    #[kafka(map_key)]
    pub feature: KafkaString,
    /// Error code for this feature; INVALID_UPDATE_VERSION if the level is not supported, 0 for
    /// none.
    #[cfg_attr(doc, doc = "Only in versions 0-1.")]
    pub error_code: ErrorCode,
    /// Human-readable error message; null if there is none.
    #[cfg_attr(doc, doc = "Only in versions 0-1.")]
    #[kafka(default = empty)]
    pub error_message: Option<KafkaString>,
    /// Tagged fields that this struct does not declare, kept so that encoding writes them back.
    pub unknown_tagged_fields: TaggedFields,
}
