//! The inputs to the rules: the properties of a message or field. If a property has an invalid
//! value that was already reported, it is marked `Unknown`, and the rules skip it.

use crate::header::HeaderVersion;
use crate::{EntityType, MessageKind, Syntax, Type, VersionRange};

/// The state of a schema property: absent, invalid, or set to a value.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Fact<T> {
    /// The property is not set.
    Absent,
    /// The property is set, but its value is invalid or unavailable.
    Unknown,
    /// The property is set to this value.
    Is(T),
}

impl<T: Copy> Fact<T> {
    /// Whether the property is set, even to an invalid value.
    #[must_use]
    #[inline]
    pub const fn is_given(&self) -> bool {
        !matches!(self, Self::Absent)
    }

    /// Converts the value to another type.
    #[inline]
    pub fn map<U>(self, convert: impl FnOnce(T) -> U) -> Fact<U> {
        match self {
            Self::Absent => Fact::Absent,
            Self::Unknown => Fact::Unknown,
            Self::Is(value) => Fact::Is(convert(value)),
        }
    }

    /// The value, if it is known.
    #[must_use]
    #[inline]
    pub const fn known(&self) -> Option<T> {
        match self {
            Self::Is(value) => Some(*value),
            _ => None,
        }
    }
}

/// The names of a field and its struct. An error includes them when it cannot point at the field
/// itself.
pub type Place<'a> = Option<(&'a str, &'a str)>;

/// What the field rules need to know about the enclosing message or struct.
#[derive(Debug, Clone, Copy)]
pub struct Parent<'a> {
    /// The schema syntax to use in error messages.
    pub syntax: Syntax,
    /// Whether the parent is a message rather than a nested struct.
    pub is_message: bool,
    /// The versions in which the parent can occur.
    pub versions: Option<VersionRange>,
    /// The flexible versions of the message, if they are known. They are unknown when the derive
    /// checks a nested struct, because it cannot see the enclosing message.
    pub flexible: Option<VersionRange>,
    /// Whether the message is a coordinator key, which can never be flexible.
    pub is_never_flexible: bool,
    /// The first version in which any field of the parent is tagged.
    pub first_tagged: Option<i16>,
    /// The lowest tag number that no field of the parent uses.
    pub next_tag: u32,
    /// The field and struct names to include in an error that cannot point at the field itself.
    pub place: Place<'a>,
}

/// The properties of a field that the rules check.
#[derive(Debug, Clone, Copy)]
pub struct Field<'a> {
    /// The field's wire type.
    pub ty: Type,
    /// The versions in which the field exists.
    pub versions: Option<VersionRange>,
    /// The field's versions, as written.
    pub written_versions: Fact<VersionRange>,
    /// The field's tag number.
    pub tag: Fact<i64>,
    /// The tagged versions, as written.
    pub tagged_versions: Fact<VersionRange>,
    /// Whether the field is an `Option` or has `nullableVersions`.
    pub is_nullable: bool,
    /// The nullable versions, as written.
    pub nullable: Fact<VersionRange>,
    /// The field's `flexible` attribute, as written. It overrides the message's flexible versions
    /// for this field.
    pub flexible: Fact<VersionRange>,
    /// The default, as written.
    pub default: Fact<Value<'a>>,
    /// Whether the field has `map_key`, which makes it the key, or part of the key, of the
    /// enclosing array's elements.
    pub map_key: bool,
    /// The field's entity type, which says what its value identifies, such as a topic or a broker.
    pub entity: Option<EntityType>,
}

impl Field<'_> {
    /// Creates a field of type `ty` that exists in all versions and has no other properties.
    #[must_use]
    #[inline]
    pub const fn new(ty: Type) -> Self {
        Self {
            ty,
            versions: Some(VersionRange::ALL),
            written_versions: Fact::Absent,
            tag: Fact::Absent,
            tagged_versions: Fact::Absent,
            is_nullable: false,
            nullable: Fact::Absent,
            flexible: Fact::Absent,
            default: Fact::Absent,
            map_key: false,
            entity: None,
        }
    }

    /// Returns the versions in which the field is tagged, or `None` if they are unknown. A field
    /// with a tag but no `tagged_versions` is tagged in all of its versions.
    #[must_use]
    #[inline]
    pub const fn tagged_in(&self) -> Option<VersionRange> {
        match (self.tag, self.tagged_versions) {
            (Fact::Absent, Fact::Absent) => Some(VersionRange::NONE),
            (_, Fact::Absent) => self.versions,
            (_, versions) => versions.known(),
        }
    }

    /// Returns the versions in which the field can be null, or `None` if they are unknown. A
    /// nullable field without an explicit range can be null in all of its versions.
    #[must_use]
    #[inline]
    pub const fn nullable_in(&self) -> Option<VersionRange> {
        match self.nullable {
            _ if !self.is_nullable => Some(VersionRange::NONE),
            Fact::Absent => self.versions,
            versions => versions.known(),
        }
    }
}

/// A default value.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Value<'a> {
    /// Null.
    Null,
    /// An empty string, bytes or array, or a struct with its defaults.
    Empty,
    /// `true` or `false`.
    Bool(bool),
    /// An integer.
    Int(i128),
    /// A float64.
    Float(f64),
    /// A string, or the text of a UUID.
    Text(&'a str),
}

/// The properties of a message that the rules check.
#[derive(Debug, Clone, Copy)]
pub struct Message<'a> {
    /// The schema syntax to use in error messages.
    pub syntax: Syntax,
    /// The message kind.
    pub kind: MessageKind,
    /// The schema name; `None` if it is invalid.
    pub name: Option<&'a str>,
    /// The API key.
    pub api_key: Fact<i64>,
    /// The valid versions.
    pub versions: Fact<VersionRange>,
    /// The flexible versions.
    pub flexible: Fact<VersionRange>,
    /// The highest version mentioned by the message's flexible range or by its fields.
    pub newest: Option<i16>,
    /// The first version in which any field of the message is tagged.
    pub first_tagged: Option<i16>,
    /// Whether the message names a response type.
    pub response: bool,
    /// Whether the message declares listeners.
    pub listeners: bool,
    /// Whether the message's highest version is unstable, which means that it may still change.
    pub latest_version_unstable: bool,
    /// The topic whose records contain the message.
    pub log: Fact<&'a str>,
    /// The header versions, in ascending order of message version. Never empty.
    pub header_versions: Fact<&'a [HeaderVersion]>,
}
