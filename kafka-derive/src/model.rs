//! The result of validation, with all defaults of the attribute language filled in.

use kafka_rules::HeaderVersion;
use kafka_rules::facts::Value;
pub(crate) use kafka_rules::{
    EntityType as Entity, Listener, MessageKind as Kind, VersionRange as Versions,
};
use proc_macro2::{Span, TokenStream};
use syn::{Generics, Ident, Path, Type, Visibility};

use crate::diagnostic::Reported;
use crate::types::Int;

/// The input to code generation.
pub(crate) struct Analysis {
    /// The path in `crate = …`.
    pub(crate) re_export: Option<Path>,
    pub(crate) output: Output,
    pub(crate) assertions: Vec<Assertion>,
    /// Separate from `output`, so that a type with errors still gets its setters.
    pub(crate) setters: Vec<Setter>,
}

/// A field that gets a method `with_…`.
pub(crate) struct Setter {
    pub(crate) vis: Visibility,
    pub(crate) ident: Ident,
    pub(crate) ty: Type,
}

#[expect(clippy::large_enum_variant, reason = "there is one of it")]
pub(crate) enum Output {
    Impls(Model),
    /// Stub impls. They cannot encode or decode, so they require proof of an error.
    Stubs(Stubs, Reported),
    /// The type is unsized, so it can have no impl at all.
    Nothing(Reported),
}

/// No-op impls for a type with errors. They prevent follow-on errors where the type is used.
pub(crate) struct Stubs {
    pub(crate) role: Role,
    /// The valid parts of the type, for rustc's cross-type checks.
    pub(crate) known: Option<Model>,
    pub(crate) response: Option<Type>,
    pub(crate) std_traits: bool,
}

/// How other code uses a type.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Role {
    /// As the type of a field.
    Field,
    /// As a field that is encoded as this integer.
    Integer(Int),
    Message(Kind),
    /// As a field, or as a message of any kind.
    AnyMessage,
    Requests,
    Records,
    /// As a field, or as an enum of requests or records.
    AnyEnum,
}

/// A nullability attribute on a type that is not spelled `Option`. Only rustc knows whether the
/// type is an alias for an `Option`, which determines the error to report.
pub(crate) struct Assertion {
    pub(crate) ty: Type,
    pub(crate) key: &'static str,
    /// Text appended to the suggestion to use an `Option`.
    pub(crate) also: &'static str,
    /// The tokens that the error points at.
    pub(crate) on: TokenStream,
}

/// The whole input.
pub(crate) struct Model {
    pub(crate) ident: Ident,
    pub(crate) generics: Generics,
    pub(crate) docs: String,
    pub(crate) optimize_for: Goal,
    /// Whether the codec is compiled only in the crates that use it.
    pub(crate) inline: bool,
    /// Whether to implement `Debug` and `PartialEq`.
    pub(crate) std_traits: bool,
    pub(crate) shape: Shape,
}

/// What a struct's generated code is optimized for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Goal {
    /// Straight-line code for flexible versions, in addition to the field walk.
    Speed,
    /// Only the field walk, which makes one runtime call per field.
    CodeSize,
    /// `CodeSize` in a crate with debug assertions, and `Speed` in any other.
    SpeedInRelease,
}

#[expect(clippy::large_enum_variant, reason = "there is one of it")]
pub(crate) enum Shape {
    Struct(Struct),
    Newtype(Newtype),
    Enum(Enum),
    Requests(Requests),
    Records(Records),
}

/// A struct with named fields, or a unit struct.
pub(crate) struct Struct {
    /// The name in the schema.
    pub(crate) name: String,
    /// The `versions` of a nested struct, or a message's valid versions.
    pub(crate) versions: Versions,
    /// Whether the versions are known, so that the fields can be checked.
    pub(crate) has_versions: bool,
    /// The message's attributes; `None` for a nested struct.
    pub(crate) message: Option<Message>,
    /// The fields of the schema, in order.
    pub(crate) fields: Vec<Field>,
    /// The fields with `skip`.
    pub(crate) skipped: Vec<(Ident, Type)>,
    pub(crate) private_tags: bool,
    /// The field that keeps unknown tagged fields.
    pub(crate) unknown_tagged_fields: Option<(Ident, Type)>,
}

pub(crate) struct Message {
    pub(crate) kind: Kind,
    pub(crate) api_key: Option<i16>,
    pub(crate) flexible: Versions,
    pub(crate) response: Option<Type>,
    pub(crate) listeners: Vec<Listener>,
    pub(crate) latest_version_unstable: bool,
    pub(crate) log: Option<String>,
    /// Empty if they follow from the flexible versions.
    pub(crate) header_versions: Vec<HeaderVersion>,
}

pub(crate) struct Field {
    pub(crate) ident: Ident,
    /// The name in the schema.
    pub(crate) name: String,
    /// The wire type: the declared type without its `Option`s, or the adapter's `Wire` type.
    pub(crate) inner: Type,
    pub(crate) is_nullable: bool,
    /// Whether the field has `nullable = empty`.
    pub(crate) null_as_empty: bool,
    /// What the outermost `Option` means, if not null.
    pub(crate) absence: Option<Absence>,
    pub(crate) adapter: Option<Adapter>,
    pub(crate) versions: Versions,
    pub(crate) tag: Option<u32>,
    /// Empty if the field has no tag.
    pub(crate) tagged_versions: Versions,
    /// Whether `tagged_versions` is written out.
    pub(crate) has_tagged_versions: bool,
    /// Empty unless `is_nullable` or `null_as_empty` is set.
    pub(crate) nullable_versions: Versions,
    pub(crate) flexible_versions: Option<Versions>,
    pub(crate) default: Option<FieldDefault>,
    pub(crate) ignorable: bool,
    pub(crate) map_key: bool,
    pub(crate) entity: Option<Entity>,
    pub(crate) docs: String,
}

impl Field {
    /// Whether the Rust value is not the value on the wire.
    pub(crate) fn is_converted(&self) -> bool {
        self.absence.is_some() || self.adapter.is_some()
    }
}

/// The meaning of a `None` that is not null.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Absence {
    /// `optional`: the bytes do not contain the field.
    Optional,
    /// `none = …`: the field has its default, or the bytes do not contain it.
    Sentinel,
}

/// `with = by` on a field whose type, without its `Option`s, is `of`.
pub(crate) struct Adapter {
    pub(crate) by: Type,
    pub(crate) of: Type,
}

/// `default = …` or `none = …`, with the span of its value.
pub(crate) struct FieldDefault {
    pub(crate) value: DefaultLiteral,
    pub(crate) span: Span,
}

#[derive(Clone)]
pub(crate) enum DefaultLiteral {
    Null,
    Empty,
    Bool(bool),
    Int(i128),
    Float(f64),
    Text(String),
    /// `ErrorCode::NONE` or `State::Stable`. Only rustc knows its number.
    Named(Path),
}

impl DefaultLiteral {
    /// Converts the literal for `kafka-rules`; `None` for a constant, which only rustc can
    /// evaluate.
    pub(crate) fn value(&self) -> Option<Value<'_>> {
        Some(match self {
            Self::Null => Value::Null,
            Self::Empty => Value::Empty,
            Self::Bool(value) => Value::Bool(*value),
            Self::Int(value) => Value::Int(*value),
            Self::Float(value) => Value::Float(*value),
            Self::Text(text) => Value::Text(text),
            Self::Named(_) => return None,
        })
    }
}

/// `struct BrokerId(i32);`
pub(crate) struct Newtype {
    pub(crate) ty: Type,
}

/// `#[repr(i8)] enum State { Empty = 0, #[kafka(fallback)] Other(i8) }`
pub(crate) struct Enum {
    /// The integer type in `repr`, which Kafka must support.
    pub(crate) repr: Ident,
    pub(crate) variants: Vec<(Ident, i128)>,
    pub(crate) fallback: Ident,
}

/// `#[kafka(requests)] enum Request { Fetch(FetchRequest), #[kafka(fallback)] Other(RequestFrame) }`
pub(crate) struct Requests {
    pub(crate) variants: Vec<RequestVariant>,
    pub(crate) fallback: Option<Ident>,
    /// Same as [`RequestVariant::expects_dead_code`].
    pub(crate) fallback_expects_dead_code: bool,
}

pub(crate) struct RequestVariant {
    pub(crate) ident: Ident,
    /// The request type, without its box.
    pub(crate) request: Type,
    /// The supported versions, with the span of their literal; `None` for all.
    pub(crate) versions: Option<(Versions, Span)>,
    /// Whether this variant overrides the same API in an included enum.
    pub(crate) replaces: bool,
    /// Whether an `#[expect(dead_code)]` covers this variant, so that generated code must not read
    /// it.
    pub(crate) expects_dead_code: bool,
}

/// `#[kafka(records)] enum Record { Topic(TopicRecord), #[kafka(fallback)] Other(MetadataRecord) }`,
/// or with a key and a value in each variant.
pub(crate) struct Records {
    pub(crate) framing: Framing,
    pub(crate) variants: Vec<RecordVariant>,
    pub(crate) fallback: Option<Ident>,
    /// Whether variants are missing because of reported mistakes.
    pub(crate) is_partial: bool,
}

/// Where a log stores each record's type number.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Framing {
    /// In the record's value, before the message.
    Metadata,
    /// In the record's key, which is a message too.
    Coordinator,
}

pub(crate) struct RecordVariant {
    pub(crate) ident: Ident,
    /// The key type, without its box.
    pub(crate) key: Option<Type>,
    /// The value type, without its `Option` and box.
    pub(crate) value: Type,
}
