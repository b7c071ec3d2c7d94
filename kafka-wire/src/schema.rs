//! Static schemas, which expose a message's attributes as data.
//!
//! The derive generates one [`MessageSchema`] for each message. Tools off the hot path (trees,
//! samples, JSON, schema export) need only the schema and the bytes.

use core::ops::RangeInclusive;

#[doc(inline)]
pub use kafka_rules::{EntityType, HeaderVersion, Listener, MessageKind};
use kafka_rules::{Primitive, header, kafka_types};

use crate::version::{ApiVersion, VersionRange};

#[cfg(any(feature = "inspect", feature = "schemas"))]
pub(crate) mod about;
mod build;
mod check;
mod constant;
mod declared;
mod display;
mod lookup;
mod marks;
mod origin;
mod placeholder;
mod rust_field;
mod size;
mod variants;

pub(crate) use check::is_same_name;
pub use check::{
    check_api_key, check_default, check_field, check_option, check_pair, check_record, check_served,
};
pub(crate) use constant::{FloatConstant, IntegerConstant};
pub(crate) use declared::{Declared, Variants};
pub(crate) use lookup::struct_of;
pub(crate) use marks::Marks;
pub(crate) use origin::Origin;
#[cfg(any(feature = "inspect", feature = "schemas"))]
pub(crate) use placeholder::Stated;
pub(crate) use placeholder::{EncodePlaceholder, Placeholder};
pub(crate) use size::{largest_min_size, min_size};

/// A message's schema: kind, versions and fields.
#[derive(Debug, Clone, Copy, PartialEq)]
#[non_exhaustive]
pub struct MessageSchema {
    /// The kind of message.
    pub kind: MessageKind,
    /// Kafka's number for the API or record type; `None` for `header` and `data`.
    pub api_key: Option<i16>,
    /// The versions that can be decoded and encoded.
    pub versions: VersionRange,
    /// The versions with compact lengths and tagged fields. They may extend beyond `versions`.
    pub flexible: VersionRange,
    /// The listeners that serve this request; empty for other kinds.
    pub listeners: &'static [Listener],
    /// Whether the highest version of this request may still change.
    pub latest_version_unstable: bool,
    /// The topic that stores this record type; `None` if unspecified or if the message is not a
    /// record.
    pub log: Option<&'static str>,
    /// The header versions that the schema explicitly assigns to message versions. If this list is
    /// empty, the header versions are derived from `flexible`.
    /// [`header_version`](Self::header_version) handles both cases.
    pub header_versions: &'static [HeaderVersion],
    /// The message's name and fields.
    pub root: StructSchema,
    pub(crate) origin: Origin,
}

/// A struct's schema: the message itself, or a struct nested in it.
#[derive(Debug, Clone, Copy, PartialEq)]
#[non_exhaustive]
pub struct StructSchema {
    /// The name in the schema.
    pub name: &'static str,
    /// The versions in which the struct exists.
    pub versions: VersionRange,
    /// The fields, in wire order.
    pub fields: &'static [FieldSchema],
    /// The struct's doc comment; empty without the `inspect` feature.
    pub docs: &'static str,
    pub(crate) marks: Marks,
    /// For an enum with data, the name of the variant that has no tag.
    #[cfg(any(feature = "inspect", feature = "schemas"))]
    pub(crate) default_variant: &'static str,
}

/// A field's schema.
#[derive(Debug, Clone, Copy, PartialEq)]
#[non_exhaustive]
pub struct FieldSchema {
    /// The name in Rust, without `r#`.
    pub name: &'static str,
    /// The name in the schema.
    pub schema_name: &'static str,
    /// The field's type.
    pub ty: FieldType,
    /// The versions in which the field exists. They may extend beyond the message's versions.
    pub versions: VersionRange,
    /// The tag, if the field is tagged in some version.
    pub tag: Option<u32>,
    /// The versions in which the field is tagged; empty if it has no tag.
    pub tagged_versions: VersionRange,
    pub(crate) marks: Marks,
    /// Whether the field has the `optional` attribute, which encodes `None` as the default value.
    pub(crate) optional: bool,
    /// Whether the field has `nullable = empty`: null is decoded as an empty value, and the encoder
    /// never writes null.
    pub(crate) null_as_empty: bool,
    /// Properties of the Rust field that are not part of the wire format. The test assertions use
    /// them.
    #[cfg(feature = "inspect")]
    pub(crate) rust: rust_field::RustField,
    #[cfg(any(feature = "gateway", feature = "inspect", feature = "schemas"))]
    pub(crate) placeholder: Placeholder,
    /// The versions in which the field can be null. They may extend beyond `versions`.
    pub nullable_versions: VersionRange,
    /// Overrides the versions in which this string or bytes field has a compact length. `None` uses
    /// the message's flexible versions.
    pub flexible_versions: Option<VersionRange>,
    /// The value to use when the field is absent from the encoded message.
    pub default: DefaultValue,
    /// Whether encoding silently drops the value in versions without the field, instead of failing.
    pub ignorable: bool,
    /// Whether the field is part of the key that identifies its struct within an array (Kafka's
    /// `mapKey`).
    pub map_key: bool,
    /// The kind of entity that the value identifies, such as a topic or broker.
    pub entity_type: Option<EntityType>,
    /// The field's doc comment; empty without the `inspect` feature.
    pub docs: &'static str,
}

macro_rules! field_type {
    ($($name:ident $word:literal $facts:tt $doc:literal)+) => {
        /// A field's type and encoding (Kafka's protocol guide, "Protocol Primitive Types").
        ///
        /// Lengths and counts are uvarints in flexible versions (KIP-482).
        #[derive(Debug, Clone, Copy, PartialEq)]
        #[non_exhaustive]
        pub enum FieldType {
            $(#[doc = $doc] $name,)+
            /// The fields one after another, followed by a tag section in flexible versions.
            Struct(&'static StructSchema),
            /// An element count followed by the elements. The count is an int32, or in flexible
            /// versions a uvarint holding the count plus 1.
            Array(&'static Self),
        }

        impl FieldType {
            /// The wire type category, ignoring struct fields and array element types.
            pub(crate) const fn primitive(&self) -> Primitive {
                match self {
                    $(Self::$name => Primitive::$name,)+
                    Self::Struct(_) => Primitive::Struct,
                    Self::Array(_) => Primitive::Array,
                }
            }
        }
    };
}

kafka_types!(field_type);

/// A field's default in the schema.
#[derive(Debug, Clone, Copy)]
#[non_exhaustive]
pub enum DefaultValue {
    /// No explicit default. The field defaults to zero, `false` or empty, or to null if it is an
    /// `Option`.
    Unset,
    /// `true` or `false`.
    Bool(bool),
    /// An integer.
    Int(i64),
    /// A float64 number.
    Float(f64),
    /// The text of a string field, or a UUID in Kafka's base64.
    Text(&'static str),
    /// Null.
    Null,
    /// An empty string, byte string or array, or a struct whose fields all have their defaults.
    Empty,
}

/// Schema equality: NaN equals itself, and -0.0 differs from 0.0.
impl PartialEq for DefaultValue {
    fn eq(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Unset, Self::Unset) | (Self::Null, Self::Null) | (Self::Empty, Self::Empty) => {
                true
            }
            (Self::Bool(a), Self::Bool(b)) => a == b,
            (Self::Int(a), Self::Int(b)) => a == b,
            (Self::Float(a), Self::Float(b)) => a.to_bits() == b.to_bits(),
            (Self::Text(a), Self::Text(b)) => a == b,
            _ => false,
        }
    }
}

/// Maps a request header `version` to the [`RequestHeader`](crate::RequestHeader) version with the
/// same layout. Version 3 only adds a tagged field to version 2 (KIP-1313), which is kept as an
/// unknown field.
#[inline]
pub(crate) const fn header_layout(version: ApiVersion) -> ApiVersion {
    if version > 2 { 2 } else { version }
}

impl MessageSchema {
    /// The message's name.
    #[must_use]
    pub const fn name(&self) -> &'static str {
        self.root.name
    }

    /// Returns the header version for this message `version`, or `None` if the message is not a
    /// request or response.
    ///
    /// Uses the schema's explicit header versions if it has any. Otherwise, derives the header
    /// version from the API key and the flexible versions.
    #[must_use]
    pub const fn header_version(&self, version: ApiVersion) -> Option<ApiVersion> {
        match self.kind {
            MessageKind::Request => Some(self.request_header_version(version)),
            MessageKind::Response => Some(self.response_header_version(version)),
            _ => None,
        }
    }

    #[inline]
    const fn request_header_version(&self, version: ApiVersion) -> ApiVersion {
        match header::listed(self.header_versions, version) {
            Some(header) => header,
            None => header::request_version(self.number(), version, self.flexible),
        }
    }

    /// The [`RequestHeader`](crate::RequestHeader) layout version for a request in `version`.
    #[inline]
    pub(crate) const fn request_header_layout(&self, version: ApiVersion) -> ApiVersion {
        header_layout(self.request_header_version(version))
    }

    #[inline]
    pub(crate) const fn response_header_version(&self, version: ApiVersion) -> ApiVersion {
        match header::listed(self.header_versions, version) {
            Some(header) => header,
            None => header::response_version(self.number(), version, self.flexible),
        }
    }

    const fn number(&self) -> i16 {
        match self.api_key {
            Some(api_key) => api_key,
            None => -1,
        }
    }

    /// Whether `version` has compact lengths and tag sections.
    #[must_use]
    pub const fn is_flexible(&self, version: i16) -> bool {
        self.flexible.contains(version)
    }
}

impl StructSchema {
    /// A struct without fields.
    pub(crate) const EMPTY: Self = Self::new("", &[]);

    /// Returns the field with this tag, regardless of the versions in which it is tagged.
    #[must_use]
    pub fn tagged(&self, tag: u32) -> Option<&'static FieldSchema> {
        self.fields.iter().find(|field| field.tag == Some(tag))
    }
}

impl FieldSchema {
    /// Whether the field is tagged in `version`.
    #[must_use]
    pub const fn is_tagged(&self, version: i16) -> bool {
        self.tagged_versions.contains(version)
    }

    /// Whether the field is encoded inline in `version`.
    #[must_use]
    pub const fn is_positional(&self, version: i16) -> bool {
        self.versions.contains(version) && !self.is_tagged(version)
    }

    /// Whether the field can be null in `version`.
    #[must_use]
    pub const fn is_nullable(&self, version: i16) -> bool {
        self.nullable_versions.contains(version)
    }

    /// Whether the field's length is compact in `version` of a message. `flexible` says whether
    /// that version is flexible.
    #[must_use]
    pub const fn is_compact(&self, version: i16, flexible: bool) -> bool {
        match self.flexible_versions {
            Some(versions) => versions.contains(version),
            None => flexible,
        }
    }
}

impl FieldType {
    /// The size of a number, bool or UUID in bytes; 0 for types without a fixed width.
    #[must_use]
    pub const fn width(&self) -> usize {
        self.primitive().width()
    }

    /// The smallest and the largest value of an integer type.
    #[must_use]
    pub const fn range(&self) -> Option<RangeInclusive<i64>> {
        match self.primitive().range() {
            Some((min, max)) => Some(RangeInclusive::new(min, max)),
            None => None,
        }
    }

    /// The struct's schema, if this type is a struct or an array of structs.
    #[must_use]
    pub const fn nested(&self) -> Option<&'static StructSchema> {
        match self {
            Self::Struct(schema) => Some(schema),
            Self::Array(element) => element.nested(),
            _ => None,
        }
    }
}
