//! The validated model of the derive input. Omitted attributes are replaced by their default
//! values.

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
    /// The setters to generate. They are separate from `output` so that a type with errors still
    /// gets them.
    pub(crate) setters: Vec<Setter>,
}

/// A field that gets a `with_…` setter.
pub(crate) struct Setter {
    pub(crate) vis: Visibility,
    pub(crate) ident: Ident,
    pub(crate) ty: Type,
}

#[expect(clippy::large_enum_variant, reason = "only one instance exists per derive")]
pub(crate) enum Output {
    Impls(Model),
    /// Placeholder impls that cannot encode or decode. `Reported` guarantees that they are only
    /// emitted together with a compile error.
    Stubs(Stubs, Reported),
    /// No impls are generated, not even stubs, because the type is unsized.
    Nothing(Reported),
}

/// No-op impls for a type with errors. They prevent follow-on errors where the type is used.
pub(crate) struct Stubs {
    pub(crate) role: Role,
    /// The parts of the type that passed validation. Const checks are still generated for them, so
    /// that rustc can report mismatches with other types.
    pub(crate) known: Option<Model>,
    pub(crate) response: Option<Type>,
    pub(crate) std_traits: bool,
}

/// How other code may use a type, which determines the stub impls that it needs.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Role {
    /// A field type.
    Field,
    /// The type is used as a field and encoded as the given integer type.
    Integer(Int),
    Message(Kind),
    /// The type's role is unknown because of an error. It may be a field type or any kind of
    /// message.
    AnyMessage,
    Requests,
    Records,
    /// The enum's role is unknown because of an error. It may be a field type, a request enum or a
    /// record enum.
    AnyEnum,
}

/// A compile-time check for a field that has a nullability attribute but is not written as
/// `Option<T>`. The right error message depends on whether the type is an alias for `Option`, which
/// only rustc can determine.
pub(crate) struct Assertion {
    pub(crate) ty: Type,
    pub(crate) key: &'static str,
    /// Extra advice for the error message. It follows the suggestion to wrap the type in an
    /// `Option`.
    pub(crate) also: &'static str,
    /// The tokens that the error points at.
    pub(crate) on: TokenStream,
}

/// The validated struct or enum.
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
    /// Generates the same code as `CodeSize`, plus straight-line code for flexible versions.
    Speed,
    /// Generates only compact code that makes one runtime call per field.
    CodeSize,
    /// `CodeSize` if debug assertions are enabled, and `Speed` otherwise.
    SpeedInRelease,
}

#[allow(clippy::large_enum_variant, reason = "only one instance exists per derive")]
pub(crate) enum Shape {
    Struct(Struct),
    Newtype(Newtype),
    Enum(Enum),
    DataEnum(DataEnum),
    Requests(Requests),
    Records(Records),
}

/// A struct with named fields, or a unit struct.
pub(crate) struct Struct {
    /// The name in the schema.
    pub(crate) name: String,
    /// The `versions` of a nested struct, or a message's valid versions.
    pub(crate) versions: Versions,
    /// Whether `versions` is valid. If it is missing or invalid, the const checks of the fields are
    /// skipped.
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
    /// The key and the value, if the struct has `map_entry`.
    pub(crate) map_entry: Option<[(Ident, Type); 2]>,
}

impl Struct {
    /// A nested struct with only this field.
    pub(crate) fn of(field: Field) -> Self {
        Self {
            name: field.name.clone(),
            versions: Versions::ALL,
            has_versions: true,
            message: None,
            fields: vec![field],
            skipped: Vec::new(),
            private_tags: false,
            unknown_tagged_fields: None,
            map_entry: None,
        }
    }
}

pub(crate) struct Message {
    pub(crate) kind: Kind,
    pub(crate) api_key: Option<i16>,
    pub(crate) flexible: Versions,
    pub(crate) response: Option<Type>,
    pub(crate) listeners: Vec<Listener>,
    pub(crate) latest_version_unstable: bool,
    pub(crate) log: Option<String>,
    /// Explicit header versions; empty if they are derived from the flexible versions.
    pub(crate) header_versions: Vec<HeaderVersion>,
}

pub(crate) struct Field {
    pub(crate) ident: Ident,
    /// The name in the schema.
    pub(crate) name: String,
    /// The field's wire type. This is the declared type without its `Option` wrappers, or the
    /// adapter's `Wire` type if the field has an adapter.
    pub(crate) inner: Type,
    pub(crate) is_nullable: bool,
    /// Whether the field has `nullable = empty`.
    pub(crate) null_as_empty: bool,
    /// What a `None` value means for this field. Set only if the field has the `optional` or `none`
    /// attribute.
    pub(crate) absence: Option<Absence>,
    pub(crate) adapter: Option<Adapter>,
    pub(crate) versions: Versions,
    pub(crate) tag: Option<u32>,
    /// The versions in which the field is tagged; empty if it has no tag.
    pub(crate) tagged_versions: Versions,
    /// Whether the `tagged_versions` attribute was given explicitly.
    pub(crate) has_tagged_versions: bool,
    /// The versions that allow null; empty unless `is_nullable` or `null_as_empty` is set.
    pub(crate) nullable_versions: Versions,
    pub(crate) flexible_versions: Option<Versions>,
    pub(crate) default: Option<FieldDefault>,
    pub(crate) ignorable: bool,
    pub(crate) map_key: bool,
    pub(crate) entity: Option<Entity>,
    pub(crate) docs: String,
}

impl Field {
    /// Whether the field needs a conversion between its Rust value and its wire value.
    pub(crate) fn is_converted(&self) -> bool {
        self.absence.is_some() || self.adapter.is_some()
    }
}

/// What `None` means in a field with `optional` or `none`.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Absence {
    /// With `optional`, `None` means that the field is absent from the encoded message.
    Optional,
    /// With `none = …`, `None` means that the field has the sentinel value or is absent.
    Sentinel,
}

/// A field's `with = …` attribute. `by` is the adapter, and `of` is the field's type without its
/// `Option`s.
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
    /// A constant or variant, such as `ErrorCode::NONE`, which only rustc can evaluate.
    Named(Path),
}

impl DefaultLiteral {
    /// Converts the default to the value type of `kafka-rules`. Returns `None` for a named
    /// constant, because only rustc can evaluate it.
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

/// A newtype, such as `struct BrokerId(i32);`.
pub(crate) struct Newtype {
    pub(crate) ty: Type,
    /// The newtype's `default`, `entity` and `with`, if any, as the only field of a struct.
    pub(crate) declared: Option<Struct>,
    /// Whether the adapter converts the newtype itself instead of its field.
    pub(crate) adapts_itself: bool,
}

/// An integer enum, such as `#[repr(i8)] enum State { Empty = 0, #[kafka(fallback)] Other(i8) }`.
pub(crate) struct Enum {
    /// The integer type in `repr`, which Kafka must support.
    pub(crate) repr: Ident,
    pub(crate) variants: Vec<(Ident, i128)>,
    pub(crate) fallback: Ident,
}

/// An enum with data, lowered to a struct with one tagged field for each variant.
pub(crate) struct DataEnum {
    /// The struct in which each tagged variant is a bool.
    pub(crate) tags: Struct,
    /// The fields of each tagged variant, in the same order; `None` for a unit variant.
    pub(crate) payloads: Vec<Option<Payload>>,
    /// The variant without a tag, and its name in the schema. If there is none, the default is the
    /// fallback without tags.
    pub(crate) default: Option<(Ident, String)>,
    pub(crate) fallback: Option<Ident>,
}

/// The fields of a variant.
pub(crate) struct Payload {
    pub(crate) shape: Struct,
    /// Whether the variant has one unnamed field, which `shape` calls `value`.
    pub(crate) is_tuple: bool,
}

/// A `#[kafka(requests)]` enum, with variants such as `Fetch(FetchRequest)`.
pub(crate) struct Requests {
    pub(crate) variants: Vec<RequestVariant>,
    pub(crate) fallback: Option<Ident>,
    /// Whether an `#[expect(dead_code)]` covers the fallback variant. See
    /// [`RequestVariant::expects_dead_code`].
    pub(crate) fallback_expects_dead_code: bool,
}

pub(crate) struct RequestVariant {
    pub(crate) ident: Ident,
    /// The request type, with any `Box` removed.
    pub(crate) request: Type,
    /// The range in the variant's `versions` attribute, and the span of its literal. `None` means
    /// that all versions of the request are supported.
    pub(crate) versions: Option<(Versions, Span)>,
    /// Whether this variant overrides the same API in an included enum.
    pub(crate) replaces: bool,
    /// Whether an `#[expect(dead_code)]` covers this variant. If so, generated code must not read
    /// the variant, because that would leave the expectation unfulfilled.
    pub(crate) expects_dead_code: bool,
}

/// A `#[kafka(records)]` enum. Its variants hold either a metadata record, as in
/// `Topic(TopicRecord)`, or a coordinator key and value.
pub(crate) struct Records {
    pub(crate) framing: Framing,
    pub(crate) variants: Vec<RecordVariant>,
    pub(crate) fallback: Option<Ident>,
    /// Whether variants may have been omitted because of errors.
    pub(crate) is_partial: bool,
}

/// Where a log stores each record's type number.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Framing {
    /// The type number is in the record's value, before the message.
    Metadata,
    /// The type number is in the record's key. Both the key and the value are messages.
    Coordinator,
}

pub(crate) struct RecordVariant {
    pub(crate) ident: Ident,
    /// The key type, with any `Box` removed. `None` for a metadata record.
    pub(crate) key: Option<Type>,
    /// The value type, with any `Option` and `Box` removed.
    pub(crate) value: Type,
}
