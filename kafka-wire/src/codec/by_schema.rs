//! Schema-driven encoding and decoding, for code that has no Rust type for a value.
//!
//! Each function here implements one rule of Kafka's wire format. They are shared by the byte trees
//! and values of the `inspect` feature, JSON, and the gateway.

use uuid::Uuid;

use super::{Known, Null, Reader, Writer};
use crate::error::{DecodeError, DecodeErrorKind, PathSegment};
use crate::schema::{FieldSchema, FieldType, StructSchema};

#[cfg(feature = "inspect")]
mod write;

/// A decoded value other than a struct or an array.
#[derive(Debug, Clone, Copy)]
#[cfg_attr(
    not(feature = "inspect"),
    allow(dead_code, reason = "the gateway names no bools and floats")
)]
pub(crate) enum Scalar<'a> {
    Null,
    Bool(bool),
    Int(i64),
    Float(f64),
    Uuid(Uuid),
    Text(&'a str),
    /// Bytes or records.
    Bytes(&'a [u8]),
}

/// A part of an encoded struct.
#[derive(Debug, Clone, Copy)]
#[cfg_attr(not(feature = "inspect"), allow(dead_code, reason = "the gateway skips unknown tags"))]
pub(crate) enum Member<'a> {
    /// A field of the schema, inline or tagged, and its index.
    Field(u16, &'static FieldSchema),
    /// An unknown tag and its value.
    Unknown(u32, &'a [u8]),
}

impl FieldSchema {
    /// Whether and how the field can be null in `version`.
    #[inline]
    pub(crate) fn null(&self, version: i16) -> Null {
        match (self.is_nullable(version), self.is_tagged(version)) {
            (false, _) => Null::Never,
            (true, false) => Null::Here,
            (true, true) => Null::Tagged,
        }
    }
}

impl<'de> Reader<'de> {
    /// Checks the version, calls `read` for the message's fields, and rejects trailing bytes.
    #[cfg(any(feature = "inspect", feature = "server"))]
    pub(crate) fn whole_message<T>(
        &mut self,
        schema: &'static crate::schema::MessageSchema,
        version: i16,
        read: impl FnOnce(&mut Self) -> Result<T, DecodeError>,
    ) -> Result<T, DecodeError> {
        self.set_version(version, schema.is_flexible(version));
        let versions = schema.versions;
        let value = match versions.contains(version) {
            true => read(self).and_then(|value| self.finish().map(|()| value)),
            false => Err(self.error(DecodeErrorKind::UnsupportedVersion { versions })),
        };
        value.map_err(|error| error.in_message(schema, version))
    }

    /// Reads a struct, calling `read` for each member in wire order. `read` must consume the value
    /// of a known field, and only that.
    #[inline]
    pub(crate) fn for_each_member(
        &mut self,
        schema: &'static StructSchema,
        mut read: impl FnMut(&mut Self, Member<'de>) -> Result<(), DecodeError>,
    ) -> Result<(), DecodeError> {
        let version = self.version();
        for (index, field) in (0..).zip(schema.fields) {
            if field.is_positional(version) {
                self.with_length_encoding_of(field, |value| {
                    read(value, Member::Field(index, field))
                })
                .map_err(|error| error.in_field(schema, index))?;
            }
        }
        if !self.is_flexible() || self.no_tagged_fields() {
            return Ok(());
        }
        self.for_each_tag(schema, &mut read)
    }

    fn for_each_tag(
        &mut self,
        schema: &'static StructSchema,
        read: &mut dyn FnMut(&mut Self, Member<'de>) -> Result<(), DecodeError>,
    ) -> Result<(), DecodeError> {
        let mut tags = self.tags()?;
        while let Some(tag) = self.next_tag(&mut tags, schema)? {
            let mut value = self.part(tag.value);
            match tag.known {
                Known::Field(index, field) => value
                    .with_length_encoding_of(field, |value| {
                        read(value, Member::Field(index, field))
                    })
                    .and_then(|()| self.rejoin(&value))
                    .map_err(|error| error.in_field(schema, index))?,
                Known::Misplaced(offset) => return Err(tag.misplaced(offset)),
                Known::Unknown => {
                    read(&mut value, Member::Unknown(tag.tag, tag.value))
                        .map_err(|error| error.inside(PathSegment::UnknownTag(tag.tag)))?;
                    value.set_rest(&[]);
                    self.rejoin(&value)?;
                }
            }
        }
        Ok(())
    }

    /// Calls `read` with the length encoding (compact or not) that `field` uses. A field can
    /// override its message's flexible versions.
    #[inline(always)]
    pub(crate) fn with_length_encoding_of<T, E>(
        &mut self,
        field: &FieldSchema,
        read: impl FnOnce(&mut Self) -> Result<T, E>,
    ) -> Result<T, E> {
        let version = self.version();
        let flexible = self.is_flexible();
        self.set_version(version, field.is_compact(version, flexible));
        let value = read(self)?;
        self.set_version(version, flexible);
        Ok(value)
    }

    /// Reads the count of an array whose element type is `element`. Returns `None` for null.
    #[inline]
    pub(crate) fn count_of(
        &mut self,
        element: &FieldType,
        null: Null,
    ) -> Result<Option<usize>, DecodeError> {
        // A struct's size takes a loop over its fields, which an empty array does not need.
        self.count_by(null, |reader, count| match count {
            0 => 1,
            _ => element.min_size(reader.version(), reader.is_flexible()),
        })
    }

    /// Reads the count of an array. Given the count, `smallest` returns an element's minimum size.
    #[inline(always)]
    pub(crate) fn count_by(
        &mut self,
        null: Null,
        smallest: impl FnOnce(&Self, usize) -> usize,
    ) -> Result<Option<usize>, DecodeError> {
        let before = self.remaining();
        match self.nullable_count_by(smallest, self.is_flexible())? {
            None if null == Null::Never => Err(self.null_since(before)),
            count => Ok(count),
        }
    }

    /// Reads a value of type `ty`, which must not be a struct or an array.
    // Inlined, so that LLVM merges this `match` with the caller's.
    #[cfg_attr(not(debug_assertions), inline(always))]
    pub(crate) fn scalar(
        &mut self,
        ty: &FieldType,
        null: Null,
    ) -> Result<Scalar<'de>, DecodeError> {
        Ok(match (ty, null) {
            (FieldType::Bool, _) => Scalar::Bool(self.take_array()? != [0]),
            (FieldType::Int8, _) => Scalar::Int(i8::from_be_bytes(self.take_array()?).into()),
            (FieldType::Int16, _) => Scalar::Int(i16::from_be_bytes(self.take_array()?).into()),
            (FieldType::Int32, _) => Scalar::Int(i32::from_be_bytes(self.take_array()?).into()),
            (FieldType::Int64, _) => Scalar::Int(i64::from_be_bytes(self.take_array()?)),
            (FieldType::String, Null::Never) => Scalar::Text(self.str()?),
            (FieldType::String, _) => self.nullable_str()?.map_or(Scalar::Null, Scalar::Text),
            _ => self.rare_scalar(ty, null)?,
        })
    }

    /// The part of [`scalar`](Self::scalar) that is not inlined.
    fn rare_scalar(&mut self, ty: &FieldType, null: Null) -> Result<Scalar<'de>, DecodeError> {
        Ok(match (ty, null) {
            (FieldType::Float64, _) => Scalar::Float(f64::from_be_bytes(self.take_array()?)),
            (FieldType::Uuid, _) => Scalar::Uuid(Uuid::from_bytes(self.take_array()?)),
            (FieldType::Bytes | FieldType::Records, Null::Never) => Scalar::Bytes(self.bytes()?),
            (FieldType::Bytes | FieldType::Records, _) => {
                self.nullable_bytes()?.map_or(Scalar::Null, Scalar::Bytes)
            }
            (integer, _) => match integer.primitive().range() {
                Some((min, _)) => Scalar::Int(self.int(integer.width(), min < 0)?),
                None => return Err(self.error(DecodeErrorKind::Other("expected a scalar type"))),
            },
        })
    }

    /// Reads an integer of `width` bytes.
    fn int(&mut self, width: usize, signed: bool) -> Result<i64, DecodeError> {
        let bytes = self.take(width)?;
        // Sign-extend to 64 bits.
        let sign = match bytes.first() {
            Some(128..) if signed => -1,
            _ => 0,
        };
        Ok(bytes.iter().fold(sign, |value, byte| value << 8 | i64::from(*byte)))
    }
}

/// The size of the struct's inline fields in `version`, if all of them have a fixed width.
pub(crate) fn inline_size(schema: &StructSchema, version: i16) -> Option<usize> {
    let inline = schema.fields.iter().filter(|field| field.is_positional(version));
    inline.map(|field| Some(field.ty.width()).filter(|width| *width > 0)).sum()
}

impl<'de> Reader<'de> {
    /// Skips a value of type `ty`, and checks that it is well-formed.
    #[inline]
    pub(crate) fn skip(&mut self, ty: &FieldType, null: Null) -> Result<(), DecodeError> {
        match ty.width() {
            0 => self.skip_variable_width(ty, null),
            width => self.take(width).map(drop),
        }
    }

    fn skip_variable_width(&mut self, ty: &FieldType, null: Null) -> Result<(), DecodeError> {
        match ty {
            FieldType::Struct(schema) => match self.is_present(null)? {
                true => self.for_each_member(schema, Self::skip_member),
                false => Ok(()),
            },
            FieldType::Array(element) => {
                let count = self.count_of(element, null)?.unwrap_or_default();
                if element.width() > 0 {
                    return self.take(count.saturating_mul(element.width())).map(drop);
                }
                let size = match element {
                    FieldType::Struct(schema) if count > 2 => inline_size(schema, self.version()),
                    _ => None,
                };
                (0..count).try_for_each(|index| {
                    if size.is_some_and(|size| self.skip_untagged(size)) {
                        return Ok(());
                    }
                    self.skip(element, Null::Never).map_err(|error| error.at_index(index))
                })
            }
            scalar => self.scalar(scalar, null).map(drop),
        }
    }

    /// Skips a struct whose inline fields take `size` bytes. Returns `false` and skips nothing if
    /// the struct is truncated or has tagged fields.
    #[inline]
    fn skip_untagged(&mut self, size: usize) -> bool {
        match (self.peek().get(size..), self.is_flexible()) {
            (Some([0, rest @ ..]), true) | (Some(rest), false) => self.set_rest(rest),
            _ => return false,
        }
        true
    }

    /// Skips a member, for [`for_each_member`](Self::for_each_member).
    #[inline]
    pub(crate) fn skip_member(&mut self, member: Member<'de>) -> Result<(), DecodeError> {
        match member {
            Member::Field(_, field) => self.skip(&field.ty, field.null(self.version())),
            Member::Unknown(..) => Ok(()),
        }
    }
}

impl Writer {
    /// Writes `value` as the integer type `ty`. Returns `false` and writes nothing if `value` is
    /// out of range, or if `ty` is not an integer type.
    #[must_use]
    #[inline(always)]
    pub(crate) fn put_int(&mut self, ty: &FieldType, value: i64) -> bool {
        let fits = ty.range().is_some_and(|range| range.contains(&value));
        if fits {
            // In big-endian, the low bytes come last.
            let bytes = value.to_be_bytes();
            let start = bytes.len().saturating_sub(ty.width());
            self.put_slice(bytes.get(start..).unwrap_or_default());
        }
        fits
    }
}
