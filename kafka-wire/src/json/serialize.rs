//! Passes an encoded message to a serializer, straight from its bytes.

use alloc::string::String;
use alloc::vec::Vec;
use core::cell::{Cell, RefCell};
use core::ops::Range;

use serde::ser::{Error, Serialize, SerializeMap, SerializeSeq, Serializer};

use super::scalar::{serialize_scalar, write_key};
use super::tagged_fields::tagged_fields;
use crate::codec::by_schema::Scalar;
use crate::codec::{Null, Reader};
use crate::error::DecodeError;
use crate::schema::{FieldSchema, FieldType, StructSchema};
use crate::secret::HIDDEN;

/// Says which values to replace with a placeholder.
pub(crate) trait Redaction: Sync {
    /// Whether any of these input bytes is secret.
    fn hides_any(&self, range: Range<usize>) -> bool;
}

/// Departures from the lossless form, for logs.
#[derive(Clone, Copy, Default)]
pub(super) struct Style<'a> {
    pub(super) redaction: Option<&'a dyn Redaction>,
    pub(super) records_as_sizes: bool,
}

/// Serializes the struct that makes up the rest of `reader`.
pub(super) fn serialize<S: Serializer>(
    schema: &'static StructSchema,
    mut reader: Reader<'_>,
    style: Style<'_>,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    let pass = Pass { style, key: RefCell::new(String::with_capacity(64)) };
    let layout = Layout::of(schema, reader.version());
    let output = pass.object(&mut reader, layout, serializer)?;
    reader.finish().map_err(malformed)?;
    Ok(output)
}

struct Pass<'s> {
    style: Style<'s>,
    /// A reused buffer for the current key.
    key: RefCell<String>,
}

/// What a struct consists of in one version. An array computes it once for all elements.
#[derive(Clone, Copy)]
struct Layout {
    schema: &'static StructSchema,
    inline_fields: usize,
    has_tagged_fields: bool,
}

impl Layout {
    fn of(schema: &'static StructSchema, version: i16) -> Self {
        let mut layout = Self { schema, inline_fields: 0, has_tagged_fields: false };
        for field in schema.fields {
            match field.is_tagged(version) {
                true => layout.has_tagged_fields = true,
                false => layout.inline_fields += usize::from(field.is_positional(version)),
            }
        }
        layout
    }
}

/// The type of a value that holds other values.
#[derive(Clone, Copy)]
enum Container {
    Struct(Layout),
    /// An array with this element type.
    Array(&'static FieldType),
}

impl Container {
    #[inline(always)]
    fn of(ty: &FieldType, version: i16) -> Option<Self> {
        match *ty {
            FieldType::Struct(schema) => Some(Self::Struct(Layout::of(schema, version))),
            FieldType::Array(element) => Some(Self::Array(element)),
            _ => None,
        }
    }

    fn ty(self) -> FieldType {
        match self {
            Self::Struct(layout) => FieldType::Struct(layout.schema),
            Self::Array(element) => FieldType::Array(element),
        }
    }
}

impl Pass<'_> {
    fn object<S: Serializer>(
        &self,
        reader: &mut Reader<'_>,
        Layout { schema, inline_fields, has_tagged_fields }: Layout,
        serializer: S,
    ) -> Result<S::Ok, S::Error> {
        let version = reader.version();
        // Keys are in schema order, so a tagged field can be needed before the inline fields.
        let mut tagged = match has_tagged_fields {
            true => tagged_fields(reader.clone(), schema).map_err(malformed)?,
            false => Vec::new(),
        };
        let mut map = serializer.serialize_map(Some(inline_fields + tagged.len()))?;
        for (index, field) in (0..).zip(schema.fields) {
            if field.is_positional(version) && field.flexible_versions.is_none() {
                self.entry(reader, field, &mut map)?;
            } else if field.is_positional(version) {
                self.rare_entry(reader, field, &mut map)?;
            } else if let Some((_, mut value)) = tagged.pop_if(|(next, _)| *next == index) {
                self.rare_entry(&mut value, field, &mut map)?;
            }
        }
        if reader.is_flexible() && !reader.no_tagged_fields() {
            reader.read_unknown_tagged_fields(None).map_err(malformed)?;
        }
        map.end()
    }

    /// Same as [`entry`](Self::entry), but not inlined, and for a field with any length encoding.
    #[inline(never)]
    fn rare_entry<M: SerializeMap>(
        &self,
        reader: &mut Reader<'_>,
        field: &FieldSchema,
        map: &mut M,
    ) -> Result<(), M::Error> {
        reader.with_length_encoding_of(field, |value| self.entry(value, field, map))
    }

    #[inline(always)]
    fn entry<M: SerializeMap>(
        &self,
        reader: &mut Reader<'_>,
        field: &FieldSchema,
        map: &mut M,
    ) -> Result<(), M::Error> {
        let null = field.null(reader.version());
        let mut key = self.key.borrow_mut();
        key.clear();
        write_key(field, &mut key);
        if self.style.records_as_sizes && matches!(field.ty, FieldType::Records) {
            key.push_str("SizeInBytes");
            let records = reader.nullable_bytes().map_err(malformed)?;
            return map.serialize_entry(key.as_str(), &records.map(<[u8]>::len));
        }
        map.serialize_key(key.as_str())?;
        drop(key);
        match Container::of(&field.ty, reader.version()) {
            Some(container) => {
                self.nested(reader, container, null, |value| map.serialize_value(value))
            }
            None => map.serialize_value(&self.leaf(reader, &field.ty, null).map_err(malformed)?),
        }
    }

    fn array<S: Serializer>(
        &self,
        reader: &mut Reader<'_>,
        element: &FieldType,
        count: usize,
        serializer: S,
    ) -> Result<S::Ok, S::Error> {
        let mut seq = serializer.serialize_seq(Some(count))?;
        if count == 0 {
            return seq.end();
        }
        match Container::of(element, reader.version()) {
            Some(container) => (0..count).try_for_each(|_| {
                self.nested(reader, container, Null::Never, |value| seq.serialize_element(value))
            }),
            None => (0..count).try_for_each(|_| {
                seq.serialize_element(&self.leaf(reader, element, Null::Never).map_err(malformed)?)
            }),
        }?;
        seq.end()
    }

    #[inline(always)]
    fn leaf<'de>(
        &self,
        reader: &mut Reader<'de>,
        ty: &FieldType,
        null: Null,
    ) -> Result<Leaf<'de>, DecodeError> {
        let scalar = reader.scalar(ty, null)?;
        let Some(redaction) = self.style.redaction else { return Ok(Leaf(scalar)) };
        let length = match scalar {
            Scalar::Text(text) => text.len(),
            Scalar::Bytes(bytes) => bytes.len(),
            _ => ty.width(),
        };
        let is_secret = redaction.hides_any(reader.offset() - length..reader.offset());
        Ok(Leaf(if is_secret { Scalar::Text(HIDDEN) } else { scalar }))
    }

    /// Passes a struct or an array to `put`, and advances `reader` past it.
    #[inline(always)]
    fn nested<'de, E: Error>(
        &self,
        reader: &mut Reader<'de>,
        container: Container,
        null: Null,
        put: impl FnOnce(&Nested<'_, 'de>) -> Result<(), E>,
    ) -> Result<(), E> {
        let nested = Nested { pass: self, start: reader, container, null, rest: Cell::new(None) };
        put(&nested)?;
        match nested.rest.get() {
            Some(rest) => reader.set_rest(rest),
            None => reader.skip(&container.ty(), null).map_err(malformed)?,
        }
        Ok(())
    }
}

#[cold]
#[inline(never)]
fn malformed<E: Error>(error: DecodeError) -> E {
    E::custom(error)
}

struct Leaf<'de>(Scalar<'de>);

impl Serialize for Leaf<'_> {
    #[inline(always)]
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serialize_scalar(self.0, serializer)
    }
}

/// An encoded struct or array. It does not advance a shared cursor, because a serializer may visit
/// a value twice, or not at all.
struct Nested<'p, 'de> {
    pass: &'p Pass<'p>,
    start: &'p Reader<'de>,
    container: Container,
    null: Null,
    /// The input after the value, once it has been serialized.
    rest: Cell<Option<&'de [u8]>>,
}

impl Serialize for Nested<'_, '_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let Self { pass, container, null, .. } = *self;
        let reader = &mut self.start.clone();
        let output = match container {
            Container::Array(element) => match reader.count_of(element, null).map_err(malformed)? {
                Some(count) => pass.array(reader, element, count, serializer),
                None => serializer.serialize_none(),
            },
            Container::Struct(layout) => match reader.is_present(null).map_err(malformed)? {
                true => pass.object(reader, layout, serializer),
                false => serializer.serialize_none(),
            },
        }?;
        self.rest.set(Some(reader.peek()));
        Ok(output)
    }
}
