//! Tools for gateways, proxies and brokers that work with any request and response.
//!
//! Everything here is schema-driven and sans-I/O. It needs no per-API code, and also works with
//! custom messages.
//!
//! - [`Refusal`] builds an error response for any request.
//! - [`rename`] visits every name, id and address in a message, and changes them in place.
//! - [`rename_record`] does the same in a record of Kafka's internal logs.
//! - [`TopicNames`] maps topic ids to names. To avoid ids entirely, a gateway can advertise only
//!   [`versions_with_topic_names`] in its ApiVersions response.
//! - Each function that looks up built-in schemas has a `_by` variant that takes the schemas as
//!   arguments. Use these variants for custom messages, a fork or a newer Kafka.
//! - The features `any-request` and `any-response` add enums of all requests and all responses.

#[cfg(feature = "any-request")]
mod any_request;
#[cfg(feature = "any-response")]
mod any_response;
mod error;
mod named_versions;
#[cfg(feature = "messages")]
mod narrow_versions;
mod refusal;
mod rename;
mod topics;
pub(crate) mod walk;

#[cfg(feature = "any-request")]
pub use any_request::AnyRequest;
#[cfg(feature = "any-response")]
pub use any_response::AnyResponse;
pub use error::GatewayError;
pub use named_versions::{versions_with_topic_names, versions_with_topic_names_by};
pub use refusal::Refusal;
#[cfg(feature = "messages")]
pub use rename::rename_log_record;
pub use rename::{NameValue, Named, is_renamed, rename, rename_message, rename_record};
pub use topics::TopicNames;
