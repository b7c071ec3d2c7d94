//! The attributes inside `#[kafka(…)]`: their names, where they apply, and their rows in
//! `ATTRIBUTES.md`.

use std::fmt;

use kafka_rules::{MessageKind as Kind, Syntax};

/// What an attribute is attached to.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Place {
    Struct,
    Newtype,
    Enum,
    DataEnum,
    Field,
    /// The field that keeps unknown tagged fields.
    TagSection,
    /// A field with `skip`.
    Skipped,
    NewtypeField,
    /// The field of a variant.
    InnerField,
    NumberVariant,
    DataVariant,
    RequestVariant,
    RecordVariant,
}

use Place::{
    DataEnum, DataVariant, Enum, Field, InnerField, Newtype, NewtypeField, NumberVariant,
    RecordVariant, RequestVariant, Skipped, Struct, TagSection,
};

impl fmt::Display for Place {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Struct => "a struct with named fields",
            Newtype => "a tuple struct",
            Enum => "an enum",
            DataEnum => "an enum with data",
            DataVariant => "a variant of an enum with data",
            Field => "a field",
            TagSection => "the field for unknown tagged fields",
            Skipped => "a field that is not on the wire",
            NewtypeField => "the field of a tuple struct",
            InnerField => "the field of a variant",
            NumberVariant => "a variant of an integer enum",
            RequestVariant => "a variant that holds a request",
            RecordVariant => "a variant that holds a record",
        })
    }
}

/// Describes one use of an attribute: where it is allowed, and what it means there. An attribute
/// can have several uses. For example, `versions` has different meanings on a message and on a
/// field.
#[cfg_attr(not(test), expect(dead_code, reason = "a test compares the reference with the rows"))]
struct Use {
    places: &'static [Place],
    /// An example value; empty for a flag.
    example: &'static str,
    /// The "Applies to" column in `ATTRIBUTES.md`.
    on: &'static str,
    meaning: &'static str,
}

macro_rules! keys {
    ($($key:ident $name:literal { $($places:expr, $example:literal, $on:literal, $meaning:literal;)+ })+) => {
        #[derive(Debug, Clone, Copy, PartialEq, Eq)]
        #[expect(clippy::enum_variant_names, reason = "the keys' own names")]
        pub(crate) enum Key {
            /// A message kind, such as `request` or `data`.
            Kind(Kind),
            $($key,)+
        }

        impl Key {
            const WITHOUT_KINDS: &[Self] = &[$(Self::$key),+];

            pub(crate) fn name(self) -> &'static str {
                match self {
                    Self::Kind(kind) => kind.word(Syntax::Attribute),
                    $(Self::$key => $name,)+
                }
            }

            /// Looks up an attribute by name. A bare `response` is the message kind, while
            /// `response = …` names a request's response type.
            pub(crate) fn named(name: &str, has_value: bool) -> Option<Self> {
                match name {
                    "response" if !has_value => Some(Self::Kind(Kind::Response)),
                    $($name => Some(Self::$key),)+
                    _ => Self::kinds().find(|kind| kind.name() == name),
                }
            }

            fn uses(self) -> &'static [Use] {
                match self {
                    Self::Kind(_) => &[KIND],
                    $(Self::$key => &[
                        $(Use { places: &$places, example: $example, on: $on, meaning: $meaning }),+
                    ],)+
                }
            }
        }
    };
}

const KIND: Use = Use {
    places: &[Struct],
    example: "",
    on: "struct",
    meaning: "the kind of message; a struct without a kind is nested in messages",
};

keys! {
    ApiKey "api_key" {
        [Struct], "54", "message", "Kafka's number for the API or record type";
    }
    Versions "versions" {
        [Struct], "\"0-1\"", "message", "the valid versions";
        [Struct], "\"1+\"", "nested struct", "the versions in which it exists";
        [Field], "\"1+\"", "field", "the versions that have the field";
        [DataVariant], "\"1+\"", "variant of an enum with data", "the versions that have the variant";
        [RequestVariant], "\"3-9\"", "variant that holds a request",
            "the versions that the server decodes and advertises";
    }
    Flexible "flexible" {
        [Struct], "\"1+\"", "message", "the versions with compact lengths and tag sections, or `\"none\"`";
        [Field], "\"none\"", "string or bytes field",
            "the versions with a compact length, if not the message's flexible versions";
    }
    Response "response" {
        [Struct], "FooResponse", "request", "the response struct";
    }
    Listeners "listeners" {
        [Struct], "broker, controller", "request", "which of Kafka's servers handle the request; informational only";
    }
    LatestVersionUnstable "latest_version_unstable" {
        [Struct], "", "request", "the highest version may still change";
    }
    HeaderVersions "header_versions" {
        [Struct], "\"0: 1, 1+: 2\"", "request, response",
            "the header version for each version; follows from the flexible versions by default";
    }
    Log "log" {
        [Struct], "\"__cluster_metadata\"", "record",
            "the topic that contains these records; all records in an enum must name the same topic";
    }
    Name "name" {
        [Struct, Field, DataEnum, DataVariant], "\"TopicData\"", "struct, field, enum with data, variant",
            "the name in the schema, if not the Rust name in PascalCase";
    }
    Crate "crate" {
        [Struct, Newtype, Enum, DataEnum], "path::to::wire", "any type", "the path of a re-exported runtime";
    }
    Tagged "tagged" {
        [Field], "0", "field", "the field's tag";
        [DataVariant], "0", "variant of an enum with data", "the variant's tag";
    }
    TaggedVersions "tagged_versions" {
        [Field], "\"3+\"", "field", "the versions in which it is tagged, if not all of its versions";
    }
    PrivateTags "private_tags" {
        [Struct, DataEnum], "", "struct, enum with data", "allows gaps between tags, as in a fork of Kafka";
    }
    Nullable "nullable" {
        [Field], "\"2+\"", "`Option` field", "the versions in which it can be null, if not all of its versions";
        [Field], "empty", "array, string or bytes field", "null decodes as empty, without an `Option`";
    }
    NoneValue "none" {
        [Field], "-1", "`Option` field", "the value on the wire that means `None`";
    }
    Optional "optional" {
        [Field], "", "`Option` field", "`None` means that the field is absent, not that it is null";
    }
    With "with" {
        [Field], "Millis", "field", "the adapter that converts a foreign type to and from a wire type";
        [NewtypeField], "Millis", "field of a newtype", "the adapter for the type inside the newtype";
        [Newtype], "Parsed", "newtype", "the adapter for the newtype itself, which can validate it";
    }
    Default "default" {
        [Field], "-1", "field", "the value if the bytes do not contain the field";
        [Newtype], "-1", "newtype", "the default of each field of this type";
        [DataVariant], "", "variant of an enum with data", "the unit variant that has no tag";
    }
    Skip "skip" {
        [Field, Skipped], "", "field", "the field is not on the wire, and decodes to its type's `Default`";
    }
    Ignorable "ignorable" {
        [Field], "", "field", "versions without the field drop its value instead of failing";
    }
    MapKey "map_key" {
        [Field], "", "nested field",
            "the field is the key, or part of the key, of the array that holds the struct";
    }
    MapEntry "map_entry" {
        [Struct], "", "struct", "the two fields are a key and a value, for the adapter `AsMap`";
    }
    Entity "entity" {
        [Field], "\"brokerId\"", "field", "what the value identifies";
        [Newtype], "\"brokerId\"", "newtype", "the entity of each field of this type";
    }
    UnknownTaggedFields "unknown_tagged_fields" {
        [Field, TagSection], "", "field", "keeps unknown tagged fields; implied by the type `TaggedFields`";
    }
    OptimizeFor "optimize_for" {
        [Struct], "code_size", "struct", "`code_size` or `speed`; the default is `speed` in release builds";
    }
    Inline "inline" {
        [Struct], "", "struct", "compiles the codec in the crates that use the struct, not in the defining crate";
    }
    StdTraits "std_traits" {
        [Struct], "", "struct", "implements `Debug` and `PartialEq`, with less code to compile than `#[derive]`";
    }
    Setters "setters" {
        [Struct], "", "struct", "generates a method `with_…` for each field";
    }
    Requests "requests" {
        [Enum], "", "enum", "lists the requests that a server supports";
    }
    Records "records" {
        [Enum], "", "enum", "lists the records of one log";
    }
    Replaces "replaces" {
        [RequestVariant], "", "variant that holds a request",
            "overrides the same API in an included enum";
    }
    Fallback "fallback" {
        [NumberVariant, DataVariant, RequestVariant, RecordVariant], "", "variant",
            "keeps what no other variant matches: a number, a tag, a frame or a record";
    }
}

impl Key {
    fn kinds() -> impl Iterator<Item = Self> {
        Kind::ALL.iter().map(|kind| Self::Kind(*kind))
    }

    pub(crate) fn all() -> impl Iterator<Item = Self> {
        Self::kinds().chain(Self::WITHOUT_KINDS.iter().copied())
    }

    /// Returns the attribute that corresponds to a `kafka-rules` property. Returns `None` for the
    /// message kind and the field type, which are not set by a single attribute.
    pub(crate) fn from_rule(key: kafka_rules::Key) -> Option<Self> {
        Self::named(key.name(Syntax::Attribute), true)
    }

    /// Returns the places where the attribute is allowed. The same place may be returned more than
    /// once.
    pub(crate) fn places(self) -> impl Iterator<Item = Place> {
        self.uses().iter().flat_map(|usage| usage.places).copied()
    }

    pub(crate) fn belongs_on(self, place: Place) -> bool {
        self.places().any(|allowed| allowed == place)
    }

    pub(crate) fn is_flag(self) -> bool {
        self.uses().iter().all(|usage| usage.example.is_empty())
    }

    /// Whether this attribute is valid only on messages, not on nested structs.
    pub(crate) fn is_for_messages(self) -> bool {
        use Key::{ApiKey, Flexible, HeaderVersions, Log};
        self.is_for_requests() || matches!(self, ApiKey | Flexible | HeaderVersions | Log)
    }

    pub(crate) fn is_for_requests(self) -> bool {
        matches!(self, Self::Response | Self::Listeners | Self::LatestVersionUnstable)
    }

    /// Formats the attribute as it is written in `#[kafka(…)]`, such as `key = value`.
    pub(crate) fn entry(self, value: &str) -> String {
        match self {
            _ if value.is_empty() => self.to_string(),
            Self::Listeners => format!("{self}({value})"),
            _ => format!("{self} = {value}"),
        }
    }
}

impl fmt::Display for Key {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn attributes_md_lists_every_attribute() {
        let row =
            |keys: &str, Use { on, meaning, .. }: &Use| format!("| {keys} | {on} | {meaning} |\n");
        let kinds: Vec<_> = Key::kinds().map(|kind| format!("`{kind}`")).collect();
        let mut table = "| Attribute | Applies to | Meaning |\n|---|---|---|\n".to_owned()
            + &row(&kinds.join(" "), &KIND);
        for key in Key::WITHOUT_KINDS {
            table.extend(
                key.uses()
                    .iter()
                    .map(|usage| row(&format!("`{}`", key.entry(usage.example)), usage)),
            );
        }
        let reference = include_str!("../ATTRIBUTES.md");
        assert!(reference.contains(&format!("\n{table}\n")), "the table is:\n{table}");
    }
}
