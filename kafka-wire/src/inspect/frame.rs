//! Selects the header schema and version for a message.

use crate::KafkaMessage;
use crate::header::{RequestHeader, ResponseHeader};
use crate::schema::{MessageKind, MessageSchema, header_layout};
use crate::version::ApiVersion;

/// Returns the header version for a request or response in `version`. This also works for custom
/// APIs. Returns `None` for other kinds of message, which have no header.
#[must_use]
pub fn header_version(schema: &MessageSchema, version: ApiVersion) -> Option<ApiVersion> {
    schema.header_version(version)
}

/// Returns the schema and version with which to encode or decode a message's header. Returns `None`
/// if the message is neither a request nor a response.
pub(super) fn header(
    schema: &MessageSchema,
    version: ApiVersion,
) -> Option<(&'static MessageSchema, ApiVersion)> {
    let version = schema.header_version(version)?;
    match schema.kind {
        MessageKind::Request => Some((RequestHeader::SCHEMA, header_layout(version))),
        MessageKind::Response => Some((ResponseHeader::SCHEMA, version)),
        _ => None,
    }
}
