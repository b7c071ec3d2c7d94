//! Finds the built-in schemas that can stand in for custom ones, because they have the same layout.

use alloc::vec::Vec;

use kafka_rules::Primitive;

use crate::api_key::ApiKey;
use crate::message::{KafkaMessage, Request};
use crate::messages::of_api;
use crate::schema::{FieldType, MessageKind, MessageSchema, StructSchema};
use crate::version::ApiVersion;

/// Kafka's request and response for the API key of custom messages.
pub(crate) struct Counterpart {
    request: Option<&'static MessageSchema>,
    response: Option<&'static MessageSchema>,
}

impl Counterpart {
    /// The counterpart of a private API, or of messages that are themselves built in.
    pub(crate) const NONE: Self = Self { request: None, response: None };

    /// Looks up the counterpart at compile time, so that only the schemas of one API are linked.
    pub(crate) const fn of<M: Request>() -> &'static Self {
        &const { Self::find(M::SCHEMA, <M::Response as KafkaMessage>::SCHEMA) }
    }

    pub(super) const fn find(request: &MessageSchema, response: &MessageSchema) -> Self {
        match request.api_key {
            Some(key) if !(request.is_built_in() && response.is_built_in()) => Self {
                request: of_api(MessageKind::Request, ApiKey(key)),
                response: of_api(MessageKind::Response, ApiKey(key)),
            },
            _ => Self::NONE,
        }
    }

    /// Kafka's request, if it has the layout of `custom` in `version`.
    pub(super) fn request(
        &self,
        custom: &MessageSchema,
        version: ApiVersion,
    ) -> Option<&'static MessageSchema> {
        self.request.filter(|kafka| has_layout_of(custom, kafka, version))
    }

    /// Kafka's response, if it has the layout of `custom` in `version`.
    pub(crate) fn response(
        &self,
        custom: &MessageSchema,
        version: ApiVersion,
    ) -> Option<&'static MessageSchema> {
        self.response.filter(|kafka| has_layout_of(custom, kafka, version))
    }
}

/// Whether both messages have the same inline values in `version`, whatever their names.
pub(crate) fn has_layout_of(
    custom: &MessageSchema,
    kafka: &MessageSchema,
    version: ApiVersion,
) -> bool {
    if !kafka.versions.contains(version)
        || kafka.is_flexible(version) != custom.is_flexible(version)
    {
        return false;
    }

    let is_request = kafka.kind == MessageKind::Request;
    let is_same = |(custom, kafka): (&Part, &Part)| {
        let has_same_null = match kafka.primitive {
            // A nullable struct has an additional marker byte.
            Primitive::Struct => custom.is_nullable == kafka.is_nullable,
            // The custom response must be able to decode a null in Kafka's error response.
            _ => is_request || custom.is_nullable || !kafka.is_nullable,
        };
        custom.depth == kafka.depth
            && custom.primitive == kafka.primitive
            && custom.is_compact == kafka.is_compact
            && has_same_null
    };
    let custom = Layout::of(custom, version);
    let kafka = Layout::of(kafka, version);
    custom.parts.len() == kafka.parts.len() && custom.parts.iter().zip(&kafka.parts).all(is_same)
}

/// The inline values of one message version, in wire order.
struct Layout {
    version: ApiVersion,
    is_flexible: bool,
    parts: Vec<Part>,
}

/// A value. The content of an array or struct follows it, one level deeper.
struct Part {
    depth: usize,
    primitive: Primitive,
    is_compact: bool,
    is_nullable: bool,
}

impl Layout {
    fn of(message: &MessageSchema, version: ApiVersion) -> Self {
        let mut layout =
            Self { version, is_flexible: message.is_flexible(version), parts: Vec::new() };
        layout.add_fields(&message.root, 0);
        layout
    }

    fn add_fields(&mut self, schema: &StructSchema, depth: usize) {
        let version = self.version;
        for field in schema.fields.iter().filter(|field| field.is_positional(version)) {
            let is_compact = field.is_compact(version, self.is_flexible);
            self.add(&field.ty, depth, is_compact, field.is_nullable(version));
        }
    }

    fn add(&mut self, ty: &FieldType, depth: usize, is_compact: bool, is_nullable: bool) {
        let primitive = match ty {
            // Without a tag section or a null marker, a struct is encoded as just its fields.
            FieldType::Struct(schema) if !self.is_flexible && !is_nullable => {
                return self.add_fields(schema, depth);
            }
            FieldType::Records => Primitive::Bytes,
            _ => ty.primitive(),
        };
        self.parts.push(Part { depth, primitive, is_compact, is_nullable });
        match ty {
            FieldType::Struct(schema) => self.add_fields(schema, depth + 1),
            FieldType::Array(element) => self.add(element, depth + 1, is_compact, false),
            _ => {}
        }
    }
}
