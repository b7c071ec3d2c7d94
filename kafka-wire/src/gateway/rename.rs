//! Visits every name, id and address in a message.

use alloc::borrow::Cow;

use bytes::Bytes;
use uuid::Uuid;

use super::GatewayError;
use super::walk::check_version;
use crate::codec::{Codec, Reader};
use crate::error::{EncodeError, EncodeErrorKind};
use crate::frame::{RequestFrame, ResponseFrame};
use crate::message::KafkaMessage;
use crate::options::DecodeOptions;
use crate::pairing::RequestInfo;
use crate::roles::any_counterpart;
use crate::roles::entities::{Class, class, has_table};
use crate::roles::twin::Twin;
use crate::schema::{EntityType, FieldSchema, MessageSchema, StructSchema};
use crate::version::ApiVersion;

mod copy;
mod embedded;
mod keys;
mod log_record;
mod lookup;
mod visit;

use copy::Copy;
#[cfg(feature = "messages")]
pub use log_record::rename_log_record;
pub use log_record::rename_record;
use lookup::Lookup;
use visit::Visit;

/// A name, id or address that identifies a topic, group, node or host in a message.
///
/// [`rename`] passes each of these values to the visitor, in wire order. To replace a value, set
/// [`value`](Self::value).
#[derive(Debug)]
#[non_exhaustive]
pub struct Named<'a> {
    /// The kind of thing that the value identifies.
    pub entity: EntityType,
    /// The field that has the value.
    pub field: &'static FieldSchema,
    /// For a broker's host or port, the id of that broker, if the id appears earlier in the same
    /// struct or in an enclosing struct. This is the original id, before any renaming. It is `None`
    /// for the leader endpoints in BeginQuorumEpoch and EndQuorumEpoch requests.
    pub node_id: Option<i32>,
    /// The value. Change it to replace the original.
    pub value: NameValue<'a>,
}

/// The value of a name, id or address. A replacement must use the same variant.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub enum NameValue<'a> {
    /// A string, such as a name, host or principal.
    Text(Cow<'a, str>),
    /// An integer, such as a node id, producer id or port.
    Int(i64),
    /// A topic id.
    Uuid(Uuid),
    /// A host address of four or sixteen bytes.
    Address(Cow<'a, [u8]>),
}

/// Calls `visitor` with every name, id and address in an encoded message, and returns the message
/// with the visitor's changes applied.
///
/// These values are found in all versions, including in tagged fields, in the request or response
/// inside an Envelope, in consumer subscriptions and assignments, and in share partition keys.
/// Values that identify nothing are skipped: null, an empty string, a negative id and the zero
/// UUID. All other bytes stay the same. Returns `None` if nothing was changed.
///
/// For Kafka's own messages, a built-in table says what each field identifies. The table also covers
/// a custom message with Kafka's API key and layout, whatever its names; a record also needs Kafka's
/// name or `log`. In any other message or version, mark the fields with the `entity` attribute,
/// including hosts, ports and topic ids.
///
/// ```
/// use kafka_wire::gateway::{NameValue, rename};
/// use kafka_wire::messages::HeartbeatRequest;
/// use kafka_wire::{DecodeOptions, EntityType, KafkaMessage};
///
/// let request = HeartbeatRequest { group_id: "billing".into(), ..Default::default() };
/// let body = request.to_bytes(4)?;
/// let options = DecodeOptions::new();
/// let renamed = rename(HeartbeatRequest::SCHEMA, 4, &body, &options, &mut |name| {
///     if let (EntityType::GroupId, NameValue::Text(group)) = (name.entity, &mut name.value) {
///         group.to_mut().insert_str(0, "tenant-7.");
///     }
/// })?;
/// let renamed = HeartbeatRequest::from_bytes(&renamed.expect("the group has a prefix"), 4)?;
/// assert_eq!(renamed.group_id, "tenant-7.billing");
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
///
/// This function does not inspect records, SASL tokens or assignor user data. It also skips free
/// text that may contain names, such as error messages and the `advertised.listeners` config value.
/// For an Envelope response, use [`ResponseFrame::rename`], which takes the inner request. For the
/// records of Kafka's internal logs, use `rename_log_record` or [`rename_record`].
///
/// # Errors
/// If `body` is not a message of `schema` in `version`, or if a changed value cannot be encoded.
pub fn rename(
    schema: &'static MessageSchema,
    version: ApiVersion,
    body: &[u8],
    options: &DecodeOptions,
    visitor: &mut dyn FnMut(&mut Named<'_>),
) -> Result<Option<Bytes>, GatewayError> {
    rename_body(schema, version, body, options, Lookup::default(), visitor)
}

fn rename_body(
    schema: &'static MessageSchema,
    version: ApiVersion,
    body: &[u8],
    options: &DecodeOptions,
    lookup: Lookup<'_>,
    visitor: &mut dyn FnMut(&mut Named<'_>),
) -> Result<Option<Bytes>, GatewayError> {
    let mut reader = Reader::new(body, options);
    check_version(&reader, schema, version)?;
    reader.set_version(version, schema.is_flexible(version));
    let mut copy = Copy::new(body, 0);
    let twin = twin_of(schema, version);
    let message = twin.as_ref().map_or(schema, |twin| twin.kafka);
    let has_table = has_table(message);
    let mut visit = Visit {
        message,
        twin,
        has_table,
        options,
        lookup,
        node_id: None,
        last_type: None,
        classes: Default::default(),
        visitor,
    };
    visit.structure(&mut reader, &message.root, &mut copy).map_err(|error| match error {
        GatewayError::Decode(error) => GatewayError::Decode(error.in_message(schema, version)),
        GatewayError::Encode(error) => GatewayError::Encode(error.in_message(schema, version)),
        error => error,
    })?;
    // Trailing bytes stay: Kafka's brokers ignore them, and some clients send them.
    Ok(copy.finish(body.len()).map(Bytes::from))
}

/// Whether [`rename`] visits this field, or a message embedded in it.
#[must_use]
pub fn is_renamed(message: &MessageSchema, structure: &StructSchema, field: &FieldSchema) -> bool {
    let has_table = has_table(message);
    let is_renamed_by_twin = |version| {
        twin_of(message, version).is_some_and(|twin| {
            twin.in_place_of_named(structure.name, field)
                .any(|kafka| class(twin.kafka, true, kafka.owner, kafka.field) != Class::Nothing)
        })
    };
    class(message, has_table, structure, field) != Class::Nothing
        || any_counterpart(message).is_some_and(|kafka| {
            let versions = kafka.versions.intersect(message.versions);
            (versions.min()..=versions.max()).any(is_renamed_by_twin)
        })
}

/// The built-in message whose schema can walk the bytes of a custom `message`, including its tags.
fn twin_of(message: &MessageSchema, version: ApiVersion) -> Option<Twin<'_>> {
    Twin::new(message, any_counterpart(message)?, version).filter(|twin| twin.has_kafkas_tags)
}

/// Same as [`rename`] for a decoded message: encodes it in `version`, renames, and decodes again.
/// Returns whether something was changed.
///
/// If anything is renamed, the decoded copy replaces the message, and takes over its `skip` fields.
///
/// # Errors
/// If the message cannot be encoded in `version`, or if a changed value cannot be encoded. Also fails
/// if a value changes and a nested struct has a `skip` field, which the copy would lose; use
/// [`rename`] on the encoded message instead. After an error, the message is unchanged.
pub fn rename_message<M>(
    message: &mut M,
    version: ApiVersion,
    visitor: &mut dyn FnMut(&mut Named<'_>),
) -> Result<bool, GatewayError>
where
    M: KafkaMessage + for<'de> Codec<'de>,
{
    let options = DecodeOptions::new();
    let body = message.to_bytes(version)?;
    let Some(renamed) = rename(M::SCHEMA, version, &body, &options, visitor)? else {
        return Ok(false);
    };
    if M::SCHEMA.root.has_nested_skipped() {
        return Err(loses_skipped(M::SCHEMA, version));
    }
    let mut renamed = M::from_bytes(&renamed, version)?;
    if let Some(swap) = const { <M as Codec<'_>>::METHODS.swap_skipped } {
        swap(&mut renamed, message);
    }
    *message = renamed;
    Ok(true)
}

#[cold]
fn loses_skipped(schema: &'static MessageSchema, version: ApiVersion) -> GatewayError {
    let text = "renaming would reset a `skip` field; use `rename` on the encoded message instead";
    EncodeError::new(EncodeErrorKind::Other(text)).in_message(schema, version).into()
}

impl RequestFrame {
    /// Applies [`rename`](crate::gateway::rename) to the request body. Returns whether anything
    /// changed.
    ///
    /// # Errors
    /// Same as `rename`. Also fails if the API has no built-in schema. The frame is then unchanged.
    pub fn rename(
        &mut self,
        visitor: &mut dyn FnMut(&mut Named<'_>),
    ) -> Result<bool, GatewayError> {
        self.rename_by(&[], visitor)
    }

    /// Same as [`rename`](Self::rename), but `schemas` take precedence over the built-in schemas.
    /// This also applies to the request inside an Envelope.
    ///
    /// # Errors
    /// Same as `rename`.
    pub fn rename_by(
        &mut self,
        schemas: &[&'static MessageSchema],
        visitor: &mut dyn FnMut(&mut Named<'_>),
    ) -> Result<bool, GatewayError> {
        Lookup { schemas, enveloped: None }.request(self, &DecodeOptions::new(), visitor)
    }
}

impl ResponseFrame {
    /// Applies [`rename`](crate::gateway::rename) to the response body. Returns whether anything
    /// changed. For an Envelope response, pass the inner request from
    /// [`Paired`](crate::pairing::Paired) as `enveloped`.
    ///
    /// # Errors
    /// Same as `rename`. Also fails if the API has no built-in schema. The frame is then unchanged.
    pub fn rename(
        &mut self,
        enveloped: Option<&RequestInfo>,
        visitor: &mut dyn FnMut(&mut Named<'_>),
    ) -> Result<bool, GatewayError> {
        self.rename_by(&[], enveloped, visitor)
    }

    /// Same as [`rename`](Self::rename), but `schemas` take precedence over the built-in schemas.
    /// This also applies to the response inside an Envelope.
    ///
    /// # Errors
    /// Same as `rename`.
    pub fn rename_by(
        &mut self,
        schemas: &[&'static MessageSchema],
        enveloped: Option<&RequestInfo>,
        visitor: &mut dyn FnMut(&mut Named<'_>),
    ) -> Result<bool, GatewayError> {
        Lookup { schemas, enveloped }.response(self, &DecodeOptions::new(), visitor)
    }
}
