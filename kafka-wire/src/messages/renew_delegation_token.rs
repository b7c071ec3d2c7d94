//! RenewDelegationToken extends the life of a delegation token. API key 39; KIP-48.

use crate::{ErrorCode, KafkaMessage, SecretBytes, TaggedFields};

/// The owner or a renewer of a delegation token extends its life, up to the maximum set at
/// creation.
#[derive(Clone, KafkaMessage)]
#[kafka(optimize_for = code_size, inline, std_traits)]
#[kafka(request, api_key = 39, versions = "1-2", flexible = "2+")]
#[kafka(listeners(broker, controller), response = RenewDelegationTokenResponse)]
pub struct RenewDelegationTokenRequest {
    /// HMAC of the token, which identifies it and serves as its password.
    pub hmac: SecretBytes,
    /// Renewal period in milliseconds from now, capped at the broker's
    /// `delegation.token.expiry.time.ms`; 0 or less uses that setting.
    pub renew_period_ms: i64,
    /// Tagged fields that this struct does not declare, kept so that encoding writes them back.
    pub unknown_tagged_fields: TaggedFields,
}

/// The renewed token's new expiry time.
#[derive(Clone, KafkaMessage)]
#[kafka(optimize_for = code_size, inline, std_traits)]
#[kafka(response, api_key = 39, versions = "1-2", flexible = "2+")]
pub struct RenewDelegationTokenResponse {
    /// Top-level error code; 0 for none.
    pub error_code: ErrorCode,
    /// New end of the token's validity, in milliseconds since the Unix epoch.
    pub expiry_timestamp_ms: i64,
    /// Quota throttle time in milliseconds; 0 if the client is not throttled.
    pub throttle_time_ms: i32,
    /// Tagged fields that this struct does not declare, kept so that encoding writes them back.
    pub unknown_tagged_fields: TaggedFields,
}
