//! Messages embedded in `bytes` fields.

use core::fmt;

use super::catalogue::Catalogue;
use super::form::Form;
use crate::api_key::ApiKey;
use crate::debug::Length;
use crate::inspect::Tree;
use crate::message::KafkaMessage;
use crate::messages::{
    ConsumerProtocolAssignment, ConsumerProtocolSubscription, DefaultPrincipalData,
};
use crate::options::DecodeOptions;
use crate::schema::MessageSchema;
use crate::version::ApiVersion;

/// An encoded message that is embedded in a `bytes` field of another message, or in a record's key
/// or value.
#[derive(Clone, Copy)]
#[non_exhaustive]
pub struct Embedded<'a> {
    /// The schema of the embedded message.
    pub schema: &'static MessageSchema,
    /// The message's version.
    pub version: ApiVersion,
    /// The framing around the message in `bytes`.
    pub form: Form,
    /// The encoded message, including its framing.
    pub bytes: &'a [u8],
}

/// Omits the bytes, which may contain a secret.
impl fmt::Debug for Embedded<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Embedded")
            .field("schema", &self.schema.name())
            .field("version", &self.version)
            .field("form", &self.form)
            .field("bytes", &Length(self.bytes.len()))
            .finish()
    }
}

impl<'a> Embedded<'a> {
    pub(super) fn new(
        schema: &'static MessageSchema,
        version: ApiVersion,
        form: Form,
        bytes: &'a [u8],
    ) -> Self {
        Self { schema, version, form, bytes }
    }

    /// Decodes the message into a tree. The tree's offsets are relative to the end of the
    /// [`prefix`](Self::prefix).
    #[must_use]
    pub fn tree(&self, options: &DecodeOptions) -> Tree<'a> {
        self.form.tree(self.schema, self.version, self.bytes, options)
    }

    /// The length in bytes of the prefix before the message, such as a version or a record type.
    #[must_use]
    pub fn prefix(&self) -> usize {
        self.form.prefix(self.bytes)
    }

    /// Identifies a version-prefixed message, such as a subscription or principal. A version newer
    /// than `schema` supports is read as the newest supported version.
    fn versioned(schema: &'static MessageSchema, bytes: &'a [u8]) -> Option<Self> {
        let version = i16::from_be_bytes(*bytes.first_chunk()?).min(schema.versions.max());
        schema.versions.contains(version).then(|| Self::new(schema, version, Form::Prefixed, bytes))
    }

    /// Identifies an Envelope's inner request from its header. Returns `None` for a nested
    /// Envelope, which Kafka forbids.
    fn request(catalogue: Catalogue, bytes: &'a [u8]) -> Option<Self> {
        let int16 = |at| bytes.get(at..)?.first_chunk().copied().map(i16::from_be_bytes);
        let key = ApiKey(int16(0)?);
        let version = int16(2)?;
        let schema = catalogue.request(key).filter(|_| key != ApiKey::ENVELOPE)?;
        Some(Self::new(schema, version, Form::WithoutSize, bytes))
    }
}

/// A group's protocol type, which determines the format of its members' metadata.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum ProtocolType {
    /// The protocol type is unknown, because this version of the message has no field for it.
    Absent,
    Consumer,
    Other,
}

impl ProtocolType {
    pub(super) fn of(text: &str) -> Self {
        if text == "consumer" { Self::Consumer } else { Self::Other }
    }
}

/// Identifies the message embedded in `bytes`, given the names of the enclosing message and field.
pub(super) fn embedded<'a>(
    catalogue: Catalogue,
    message: &str,
    field: &str,
    bytes: &'a [u8],
    protocol_type: ProtocolType,
    enveloped: Option<(ApiKey, ApiVersion)>,
    options: &DecodeOptions,
) -> Option<Embedded<'a>> {
    let schema = match (message, field) {
        ("EnvelopeRequest", "RequestData") => return Embedded::request(catalogue, bytes),
        ("EnvelopeResponse", "ResponseData") => {
            let (key, version) = enveloped?;
            let schema = catalogue.response(key).filter(|_| key != ApiKey::ENVELOPE)?;
            return Some(Embedded::new(schema, version, Form::WithoutSize, bytes));
        }
        ("EnvelopeRequest", "RequestPrincipal") => {
            return Embedded::versioned(catalogue.current(DefaultPrincipalData::SCHEMA), bytes);
        }
        ("JoinGroupRequest" | "JoinGroupResponse", "Metadata")
        | ("DescribeGroupsResponse", "MemberMetadata")
        | ("GroupMetadataValue", "subscription") => ConsumerProtocolSubscription::SCHEMA,
        ("SyncGroupRequest" | "SyncGroupResponse", "Assignment")
        | ("DescribeGroupsResponse", "MemberAssignment")
        | ("GroupMetadataValue", "assignment") => ConsumerProtocolAssignment::SCHEMA,
        _ => return None,
    };
    let embedded = Embedded::versioned(catalogue.current(schema), bytes)?;
    match protocol_type {
        ProtocolType::Consumer => Some(embedded),
        ProtocolType::Other => None,
        // Assume the consumer protocol if the bytes decode, because another protocol's metadata
        // rarely does so by chance.
        ProtocolType::Absent => {
            Some(embedded).filter(|embedded| embedded.tree(options).error().is_none())
        }
    }
}
