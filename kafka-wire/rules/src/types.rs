//! The properties of each of Kafka's types.

use crate::Syntax;

/// How a type encodes null in an untagged field.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Null {
    /// The type is never null.
    Never,
    /// The length or count is -1, or 0 if it is compact.
    Length,
    /// A marker byte precedes the value, and is -1 for null. Decoding treats any negative marker as
    /// null.
    Marker,
}

/// The form of a value in Kafka's JSON.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Json {
    /// `true` or `false`.
    Bool,
    /// An integer.
    Integer,
    /// A number with a fraction, or `"NaN"`, `"Infinity"`, `"-Infinity"`.
    Float,
    /// A string.
    Text,
    /// The URL-safe base64 of 16 bytes, without padding.
    Uuid,
    /// Base64 with padding.
    Base64,
    /// An object.
    Object,
    /// An array.
    Array,
}

macro_rules! types {
    ($($name:ident $word:literal { rust $rust:literal, width $width:literal, prefix $prefix:literal, null $null:ident, json $json:ident } $doc:literal)+) => {
        /// A Kafka wire type. `Struct` and `Array` do not describe their contents.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
        pub enum Primitive {
            $(#[doc = concat!("`", $word, "`: ", $doc)] $name,)+
        }

        impl Primitive {
            /// All types.
            pub const ALL: &[Self] = &[$(Self::$name),+];

            /// The type's name in Kafka, such as `int32`. Schema files do not use the names
            /// `struct` and `array`; they write the struct's name and `[]`.
            #[must_use]
            #[inline]
            pub const fn name(self) -> &'static str {
                match self { $(Self::$name => $word,)+ }
            }

            /// One of the Rust types that represent this type.
            #[must_use]
            #[inline]
            pub const fn rust(self) -> &'static str {
                match self { $(Self::$name => $rust,)+ }
            }

            /// The encoded size in bytes; 0 for a variable-width type.
            #[must_use]
            #[inline]
            pub const fn width(self) -> usize {
                match self { $(Self::$name => $width,)+ }
            }

            /// The size of the non-compact length prefix in bytes; 0 for types without one. A
            /// compact prefix is a uvarint instead.
            #[must_use]
            #[inline]
            pub const fn prefix(self) -> usize {
                match self { $(Self::$name => $prefix,)+ }
            }

            /// How this type encodes null.
            #[must_use]
            #[inline]
            pub const fn null(self) -> Null {
                match self { $(Self::$name => Null::$null,)+ }
            }

            /// How this type is represented in Kafka's JSON.
            #[must_use]
            #[inline]
            pub const fn json(self) -> Json {
                match self { $(Self::$name => Json::$json,)+ }
            }
        }
    };
}

/// Invokes the macro `$then` with the table of Kafka's scalar types. `kafka-wire` generates its
/// type enums from this table.
#[doc(hidden)]
#[macro_export]
#[rustfmt::skip]
macro_rules! kafka_types {
    ($then:ident) => { $then! {
        Bool    "bool"    { rust "bool",        width 1,  prefix 0, null Never,  json Bool }
            "One byte; any value but 0 is true."
        Int8    "int8"    { rust "i8",          width 1,  prefix 0, null Never,  json Integer }
            "One byte."
        Int16   "int16"   { rust "i16",         width 2,  prefix 0, null Never,  json Integer }
            "Two bytes, big-endian like all numbers."
        Int32   "int32"   { rust "i32",         width 4,  prefix 0, null Never,  json Integer }
            "Four bytes."
        Int64   "int64"   { rust "i64",         width 8,  prefix 0, null Never,  json Integer }
            "Eight bytes."
        Uint16  "uint16"  { rust "u16",         width 2,  prefix 0, null Never,  json Integer }
            "Two bytes, unsigned."
        Uint32  "uint32"  { rust "u32",         width 4,  prefix 0, null Never,  json Integer }
            "Four bytes, unsigned."
        Float64 "float64" { rust "f64",         width 8,  prefix 0, null Never,  json Float }
            "Eight bytes, IEEE 754."
        Uuid    "uuid"    { rust "Uuid",        width 16, prefix 0, null Never,  json Uuid }
            "Sixteen bytes."
        String  "string"  { rust "KafkaString", width 0,  prefix 2, null Length, json Text }
            "A length (int16, or uvarint of the length plus 1) and UTF-8; at most 32767 bytes."
        Bytes   "bytes"   { rust "Bytes",       width 0,  prefix 4, null Length, json Base64 }
            "A length (int32, or uvarint of the length plus 1) and bytes."
        Records "records" { rust "Records",     width 0,  prefix 4, null Length, json Base64 }
            "Record batches, encoded like bytes."
    } };
}

macro_rules! with_nested_types {
    ($($rows:tt)+) => {
        types! {
            $($rows)+
            Struct "struct" { rust "struct", width 0, prefix 0, null Marker, json Object }
                "The fields one after another, followed by a tag section in flexible versions."
            Array "array" { rust "Vec", width 0, prefix 4, null Length, json Array }
                "A count (int32, or uvarint of the count plus 1) and elements."
        }
    };
}

kafka_types!(with_nested_types);

impl Primitive {
    /// The minimum encoded size of a non-null value, in bytes. `compact` selects compact length
    /// prefixes. Returns 0 for a struct, whose size depends on its fields.
    #[must_use]
    #[inline]
    pub const fn min_size(self, compact: bool) -> usize {
        match self.prefix() {
            0 => self.width(),
            _ if compact => 1,
            prefix => prefix,
        }
    }

    /// Whether a field of this type can be null.
    #[must_use]
    #[inline]
    pub const fn can_be_null(self) -> bool {
        !matches!(self.null(), Null::Never)
    }

    /// The smallest and the largest value of an integer type.
    #[must_use]
    #[inline]
    pub const fn range(self) -> Option<(i64, i64)> {
        if !matches!(self.json(), Json::Integer) {
            return None;
        }
        let unused_bits = 64 - 8 * self.width();
        // Kafka's name of an unsigned integer starts with a `u`. None of them has 64 bits.
        Some(match self.name().as_bytes() {
            [b'u', ..] => (0, i64::MAX >> (unused_bits - 1)),
            _ => (i64::MIN >> unused_bits, i64::MAX >> unused_bits),
        })
    }

    /// Looks up a scalar type by its name in Kafka's schemas.
    #[must_use]
    #[inline]
    pub fn named(name: &str) -> Option<Self> {
        let mut primitives = Self::ALL.iter().copied();
        primitives.find(|primitive| {
            primitive.name() == name && !matches!(primitive, Self::Struct | Self::Array)
        })
    }

    /// The type's name in `syntax`. A Rust type that may not be in scope is qualified.
    #[inline]
    pub const fn word(self, syntax: Syntax) -> &'static str {
        match (syntax, self) {
            (Syntax::Attribute, Self::String) => "kafka_wire::KafkaString",
            (Syntax::Attribute, Self::Bytes) => "bytes::Bytes",
            (Syntax::Attribute, Self::Uuid) => "uuid::Uuid",
            (Syntax::Attribute, _) => self.rust(),
            (Syntax::Json, _) => self.name(),
        }
    }

    /// The indefinite article for the type's name, with a trailing space: `an ` for `int32`, and
    /// empty for `bytes`.
    #[inline]
    pub const fn article(self) -> &'static str {
        match (self, self.name().as_bytes()) {
            (Self::Bytes | Self::Records, _) => "",
            // The names that start with a `u` are read as "you".
            (_, [b'a' | b'i', ..]) => "an ",
            _ => "a ",
        }
    }
}

/// The wire type of a field. It may be partly unknown, as for an array of a user-defined type.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Type {
    /// The array nesting depth; 0 if the type is not an array.
    pub arrays: usize,
    /// The innermost element type of an array, or the type itself if it is not an array. `None` if
    /// the type is unknown.
    pub element: Option<Primitive>,
}

impl Type {
    /// An unknown type.
    pub const UNKNOWN: Self = Self { arrays: 0, element: None };

    /// Creates a type that is not an array.
    #[must_use]
    #[inline]
    pub const fn of(element: Primitive) -> Self {
        Self { arrays: 0, element: Some(element) }
    }

    /// Returns the outermost type, or `None` if it is unknown. For an array, this is `Array` rather
    /// than the element type.
    #[must_use]
    #[inline]
    pub const fn outer(self) -> Option<Primitive> {
        match self.arrays {
            0 => self.element,
            _ => Some(Primitive::Array),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn min_size_is_fixed_width_or_length_prefix_size() {
        let sizes: alloc::vec::Vec<_> = Primitive::ALL
            .iter()
            .map(|primitive| {
                (primitive.name(), primitive.min_size(false), primitive.min_size(true))
            })
            .collect();
        assert_eq!(
            sizes,
            [
                ("bool", 1, 1),
                ("int8", 1, 1),
                ("int16", 2, 2),
                ("int32", 4, 4),
                ("int64", 8, 8),
                ("uint16", 2, 2),
                ("uint32", 4, 4),
                ("float64", 8, 8),
                ("uuid", 16, 16),
                ("string", 2, 1),
                ("bytes", 4, 1),
                ("records", 4, 1),
                ("struct", 0, 0),
                ("array", 4, 1),
            ]
        );
    }

    #[test]
    fn integer_ranges_match_rust_integer_bounds() {
        let ranges: alloc::vec::Vec<_> = Primitive::ALL
            .iter()
            .filter_map(|primitive| {
                primitive.range().map(|(min, max)| (primitive.name(), min, max))
            })
            .collect();
        assert_eq!(
            ranges,
            [
                ("int8", i8::MIN.into(), i8::MAX.into()),
                ("int16", i16::MIN.into(), i16::MAX.into()),
                ("int32", i32::MIN.into(), i32::MAX.into()),
                ("int64", i64::MIN, i64::MAX),
                ("uint16", 0, u16::MAX.into()),
                ("uint32", 0, u32::MAX.into()),
            ]
        );
    }

    #[test]
    fn only_variable_width_types_are_nullable() {
        for primitive in Primitive::ALL {
            assert_eq!(primitive.can_be_null(), primitive.width() == 0, "{}", primitive.name());
        }
    }
}
