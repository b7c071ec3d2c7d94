//! Decides what a field means: whether it is an error code, a throttle time, a topic name and so on.
//!
//! Every feature asks this module, which tries three sources in order:
//!
//! 1. The field's type or attribute, such as `ErrorCode` or `entity`. An export keeps both.
//! 2. Kafka's field in the same position, if the message has the layout of one of Kafka's.
//! 3. The field's schema name.
#![cfg_attr(not(feature = "server"), allow(dead_code, reason = "each feature uses a part"))]

#[cfg(feature = "gateway")]
pub(crate) mod entities;
#[cfg(any(feature = "inspect", feature = "server"))]
mod error_codes;
mod layout;
pub(crate) mod twin;

use core::cell::OnceCell;
use core::ptr;

use self::layout::{Format, MAX_PARTS};
use self::twin::Twin;
use crate::api_key::ApiKey;
use crate::message::{KafkaMessage, Request};
use crate::messages;
use crate::schema::{FieldSchema, FieldType, Marks, MessageKind, MessageSchema};
use crate::version::ApiVersion;

/// What a field means to the features that work on any message.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Role {
    /// The error code that tells whether its struct has succeeded.
    Outcome,
    /// Any other error code, or an array of them.
    ErrorCode,
    /// The text that explains an outcome.
    ErrorMessage,
    /// How long the client must wait, in milliseconds.
    ThrottleTime,
    /// A partition index, or an array of them.
    Partition,
}

/// The roles of a message's fields in one version.
#[allow(missing_debug_implementations, reason = "not public API")]
pub struct Roles<'s> {
    message: &'s MessageSchema,
    twin: Option<Twin<'s>>,
    /// Whether Kafka's names for entities apply to the message, once that is known.
    has_table: OnceCell<bool>,
}

/// Kafka's request and response for the API key of custom messages.
pub(crate) struct Counterpart {
    pub(crate) request: Option<&'static MessageSchema>,
    pub(crate) response: Option<&'static MessageSchema>,
}

/// The field that has Kafka's position for a role, in a custom message.
#[derive(Clone, Copy)]
pub(crate) struct Place {
    /// The names of the field's struct and of the field.
    names: (&'static str, &'static str),
    /// One bit for each version that has Kafka's layout.
    versions: u32,
}

impl Role {
    /// The role that a field has by its type or name. Use [`Roles`] if you know its message.
    #[must_use]
    pub fn of(field: &FieldSchema) -> Option<Self> {
        Self::resolve(field, None)
    }

    /// The role of a field with this name and type, and no other information.
    #[must_use]
    pub fn named(name: &str, ty: &FieldType) -> Option<Self> {
        Some(match (name, ty) {
            ("ErrorCode" | "PartitionErrorCode", FieldType::Int16) => Self::Outcome,
            (_, FieldType::Int16) if name.ends_with("ErrorCode") || name == "errorCode" => {
                Self::ErrorCode
            }
            ("ErrorMessage", FieldType::String) => Self::ErrorMessage,
            ("ThrottleTimeMs", _) => Self::ThrottleTime,
            ("Partition" | "PartitionIndex" | "PartitionId" | "Index", _)
            | ("Partitions" | "PartitionIndexes", FieldType::Array(FieldType::Int32)) => {
                Self::Partition
            }
            _ => return None,
        })
    }

    /// Whether the field holds one or more error codes.
    #[must_use]
    pub fn is_error_code(self) -> bool {
        matches!(self, Self::Outcome | Self::ErrorCode)
    }

    fn resolve(field: &FieldSchema, kafka: Option<&FieldSchema>) -> Option<Self> {
        let named = |field: &FieldSchema| Self::named(field.schema_name, &field.ty);
        let role = kafka.and_then(named).or_else(|| named(field));
        // The type does not say whether a code is the outcome.
        match field.marks.has(Marks::ERROR_CODE) && role != Some(Self::Outcome) {
            true => Some(Self::ErrorCode),
            false => role,
        }
    }
}

impl<'s> Roles<'s> {
    /// Resolves the roles in `message`. This links all built-in schemas into the binary.
    #[must_use]
    pub fn new(message: &'s MessageSchema, version: ApiVersion) -> Self {
        Self::with_counterpart(message, any_counterpart(message), version)
    }

    /// Same as [`new`](Self::new), for a [`counterpart`] that was found at compile time.
    pub(crate) fn with_counterpart(
        message: &'s MessageSchema,
        kafka: Option<&'static MessageSchema>,
        version: ApiVersion,
    ) -> Self {
        let twin = kafka.and_then(|kafka| Twin::new(message, kafka, version));
        Self { message, twin, has_table: OnceCell::new() }
    }

    /// The role of a field, which must be borrowed from this message's schema.
    #[must_use]
    pub fn of(&self, field: &FieldSchema) -> Option<Role> {
        let kafka = self.twin.as_ref().and_then(|twin| twin.in_place_of(field));
        Role::resolve(field, kafka.map(|part| part.field))
    }

    /// The name of Kafka's message with this layout, or else the message's own.
    pub(crate) fn message_name(&self) -> &'static str {
        self.twin.as_ref().map_or(self.message, |twin| twin.kafka).name()
    }

    /// Whether the field holds one or more error codes.
    #[must_use]
    pub fn is_error_code(&self, field: &FieldSchema) -> bool {
        self.of(field).is_some_and(Role::is_error_code)
    }
}

impl Counterpart {
    /// The counterpart of a private API, or of messages that are both built in.
    pub(crate) const NONE: Self = Self { request: None, response: None };

    /// Looks up the counterpart at compile time, so that only the schemas of one API are linked.
    pub(crate) const fn of<M: Request>() -> &'static Self {
        &const { Self::find(M::SCHEMA, <M::Response as KafkaMessage>::SCHEMA) }
    }

    pub(crate) const fn find(request: &MessageSchema, response: &MessageSchema) -> Self {
        match request.api_key {
            Some(key) if !(request.is_built_in() && response.is_built_in()) => Self {
                request: messages::of_api(MessageKind::Request, ApiKey(key)),
                response: messages::of_api(MessageKind::Response, ApiKey(key)),
            },
            _ => Self::NONE,
        }
    }
}

impl Place {
    /// Finds the field in the position of Kafka's throttle time. Call this at compile time, so that
    /// a client does not link Kafka's schema.
    pub(crate) const fn of_throttle_time(custom: &'static MessageSchema) -> Self {
        let mut place = Self { names: ("", ""), versions: 0 };
        let Some(kafka) = counterpart(custom) else { return place };

        let versions = custom.versions.intersect(kafka.versions);
        let mut version = versions.min();
        while version <= versions.max() && version < 32 {
            let (mut ours, mut theirs) = ([None; MAX_PARTS], [None; MAX_PARTS]);
            let format = Format::of(kafka, version);
            format.flatten(&custom.root, &mut ours);
            format.flatten(&kafka.root, &mut theirs);
            if custom.is_flexible(version) == format.is_flexible
                && let Some(part) = layout::in_place_of(&ours, &theirs, "ThrottleTimeMs")
            {
                place.names = (part.owner.name, part.field.name);
                place.versions |= 1 << version;
            }
            version += 1;
        }
        place
    }

    /// The names of the field's struct and of the field, if `version` has Kafka's layout.
    pub(crate) fn in_version(self, version: ApiVersion) -> Option<(&'static str, &'static str)> {
        let bits = self.versions.checked_shr(version.try_into().ok()?)?;
        (bits & 1 == 1).then_some(self.names)
    }
}

/// The field that takes a response's outcome if no top-level field has that role in `version`: the
/// only top-level field of the type `ErrorCode` that never occurs next to an outcome.
pub(crate) fn typed_outcome(
    response: &MessageSchema,
    version: ApiVersion,
) -> Option<&'static FieldSchema> {
    let fields = || response.root.fields.iter();
    let outcomes = || fields().filter(|field| Role::of(field) == Some(Role::Outcome));
    if outcomes().any(|field| field.versions.contains(version)) {
        return None;
    }
    let mut typed = fields().filter(|field| {
        field.ty == FieldType::Int16
            && field.marks.has(Marks::ERROR_CODE)
            && outcomes().all(|outcome| outcome.versions.intersect(field.versions).is_empty())
    });
    typed.next().filter(|_| typed.next().is_none())
}

/// Kafka's request or response with the API key of a `custom` one. In a constant, this links only
/// the schema that it returns.
pub(crate) const fn counterpart(custom: &MessageSchema) -> Option<&'static MessageSchema> {
    match (custom.kind, custom.api_key) {
        (MessageKind::Request | MessageKind::Response, Some(key)) if !custom.is_built_in() => {
            messages::of_api(custom.kind, ApiKey(key))
        }
        _ => None,
    }
}

/// Same as [`counterpart`], but also for a record. Each log numbers its record types separately, so
/// a record needs Kafka's name or log too.
pub(crate) fn any_counterpart(custom: &MessageSchema) -> Option<&'static MessageSchema> {
    if custom.is_built_in() || matches!(custom.kind, MessageKind::Request | MessageKind::Response) {
        return counterpart(custom);
    }
    let kafka = messages::SCHEMAS.iter().copied().find(|kafka| {
        let has_log = custom.log.is_some() && custom.log == kafka.log;
        (kafka.kind, kafka.api_key) == (custom.kind, custom.api_key)
            && (has_log || kafka.name() == custom.name())
    });
    // A built-in record needs no twin, although it would be a correct one for itself.
    kafka.filter(|kafka| !ptr::eq(kafka.root.fields, custom.root.fields))
}
