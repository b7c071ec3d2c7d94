//! Passes an encoded message to a serializer, straight from its bytes.

use alloc::vec::Vec;
use core::cell::{Cell, RefCell};
use core::ops::Range;

use serde::ser::{Error, Serialize, SerializeMap, SerializeSeq, Serializer};

use super::layout::{Kind, Layout, Layouts};
use super::scalar::serialize_scalar;
use super::tagged_fields::{tagged_fields, unknown_variant};
use super::unknown_tagged_fields::UNKNOWN_VARIANT_KEY;
use crate::codec::by_schema::Scalar;
use crate::codec::{Null, Reader};
use crate::error::DecodeError;
use crate::schema::{FieldSchema, FieldType, StructSchema};
use crate::secret::HIDDEN;

/// Says which values to redact.
pub(crate) trait Redaction: Sync {
    /// Whether any of these input bytes is secret.
    fn hides_any(&self, range: Range<usize>) -> bool;
}

/// Departures from the default form.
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
    let mut layouts = Layouts::new(reader.version(), style.records_as_sizes);
    let layout = layouts.add(schema);
    let pass = Pass { style, layouts: RefCell::new(layouts) };
    let output = pass.object(&mut reader, schema, layout, serializer)?;
    reader.finish().map_err(malformed)?;
    Ok(output)
}

struct Pass<'s> {
    style: Style<'s>,
    layouts: RefCell<Layouts>,
}

impl Pass<'_> {
    fn object<S: Serializer>(
        &self,
        reader: &mut Reader<'_>,
        schema: &'static StructSchema,
        layout: Layout,
        serializer: S,
    ) -> Result<S::Ok, S::Error> {
        // Keys are in schema order, so a tagged field can be needed before the inline fields.
        let mut tagged = match layout.may_have_tags(reader.peek()) {
            true => tagged_fields(reader.clone(), schema).map_err(malformed)?,
            false => Vec::new(),
        };
        let unknown = match schema.is_enum() && tagged.is_empty() {
            true => unknown_variant(reader.clone(), schema).map_err(malformed)?,
            false => None,
        };
        let keys =
            usize::from(layout.inline_fields) + tagged.len() + usize::from(unknown.is_some());
        let mut map = serializer.serialize_map(Some(keys))?;
        if let Some(tag) = unknown {
            map.serialize_entry(UNKNOWN_VARIANT_KEY, &tag)?;
        }
        let mut rest = layout.slots();
        while let Some((at, field, kind)) = self.scalars(reader, &mut rest, &tagged, &mut map)? {
            if kind == Kind::Container {
                let null = field.null(reader.version());
                self.nested(reader, &field.ty, null, at, |value| map.serialize_value(value))?;
            } else if let Some((_, mut value)) = tagged.pop_if(|_| kind == Kind::Tagged) {
                self.rare_value(&mut value, field, at, &mut map)?;
            } else {
                self.rare_value(reader, field, at, &mut map)?;
            }
        }
        if reader.is_flexible() && !reader.no_tagged_fields() {
            reader.read_unknown_tagged_fields(None).map_err(malformed)?;
        }
        map.end()
    }

    /// Writes the slots in `rest`, up to and including the key of the first one that is not an inline
    /// scalar. The caller writes that slot's value, which may have to add to the layouts.
    #[inline(always)]
    fn scalars<M: SerializeMap>(
        &self,
        reader: &mut Reader<'_>,
        rest: &mut Range<usize>,
        tagged: &[(u16, Reader<'_>)],
        map: &mut M,
    ) -> Result<Option<(usize, &'static FieldSchema, Kind)>, M::Error> {
        let layouts = self.layouts.borrow();
        for (at, (slot, key)) in (rest.start..).zip(layouts.slots(rest.clone())) {
            if slot.kind == Kind::Scalar {
                map.serialize_key(key)?;
                self.scalar(reader, &slot.field.ty, slot.null, map)?;
            } else if slot.kind != Kind::Tagged
                || tagged.last().is_some_and(|(next, _)| *next == slot.index)
            {
                map.serialize_key(key)?;
                rest.start = at + 1;
                return Ok(Some((at, slot.field, slot.kind)));
            }
        }
        Ok(None)
    }

    /// Writes the value of a slot of any kind.
    #[inline(never)]
    fn rare_value<M: SerializeMap>(
        &self,
        reader: &mut Reader<'_>,
        field: &FieldSchema,
        slot: usize,
        map: &mut M,
    ) -> Result<(), M::Error> {
        reader.with_length_encoding_of(field, |value| {
            if self.style.records_as_sizes && matches!(field.ty, FieldType::Records) {
                let records = value.nullable_bytes().map_err(malformed)?;
                return map.serialize_value(&records.map(<[u8]>::len));
            }
            let (ty, null) = (&field.ty, field.null(value.version()));
            match is_container(ty) {
                true => self.nested(value, ty, null, slot, |value| map.serialize_value(value)),
                false => self.scalar(value, ty, null, map),
            }
        })
    }

    #[inline(always)]
    fn scalar<M: SerializeMap>(
        &self,
        reader: &mut Reader<'_>,
        ty: &FieldType,
        null: Null,
        map: &mut M,
    ) -> Result<(), M::Error> {
        // Matching here lets LLVM go straight from reading the common types to writing them.
        match self.leaf(reader, ty, null).map_err(malformed)? {
            Leaf(Scalar::Int(value)) => map.serialize_value(&value),
            Leaf(Scalar::Bool(value)) => map.serialize_value(&value),
            Leaf(Scalar::Text(text)) => map.serialize_value(text),
            leaf => map.serialize_value(&leaf),
        }
    }

    #[inline(always)]
    fn array<S: Serializer>(
        &self,
        reader: &mut Reader<'_>,
        element: &FieldType,
        slot: usize,
        count: usize,
        serializer: S,
    ) -> Result<S::Ok, S::Error> {
        let mut seq = serializer.serialize_seq(Some(count))?;
        if is_container(element) {
            for _ in 0..count {
                self.nested(reader, element, Null::Never, slot, |value| {
                    seq.serialize_element(value)
                })?;
            }
            return seq.end();
        }
        for _ in 0..count {
            match self.leaf(reader, element, Null::Never).map_err(malformed)? {
                Leaf(Scalar::Int(value)) => seq.serialize_element(&value)?,
                leaf => seq.serialize_element(&leaf)?,
            }
        }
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
        ty: &FieldType,
        null: Null,
        slot: usize,
        put: impl FnOnce(&Nested<'_, 'de>) -> Result<(), E>,
    ) -> Result<(), E> {
        let nested = Nested { pass: self, start: reader, ty, null, slot, rest: Cell::new(None) };
        put(&nested)?;
        match nested.rest.get() {
            Some(rest) => reader.set_rest(rest),
            None => reader.skip(ty, null).map_err(malformed)?,
        }
        Ok(())
    }
}

fn is_container(ty: &FieldType) -> bool {
    matches!(ty, FieldType::Struct(_) | FieldType::Array(_))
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
    ty: &'p FieldType,
    null: Null,
    /// The position of the field in [`Layouts`].
    slot: usize,
    /// The input after the value, once it has been serialized.
    rest: Cell<Option<&'de [u8]>>,
}

impl Serialize for Nested<'_, '_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let Self { pass, ty, null, slot, .. } = *self;
        let reader = &mut self.start.clone();
        let output = match *ty {
            // Nothing is allocated for the count, so one byte for each element bounds it well enough.
            FieldType::Array(element) => {
                match reader.count_by(null, |_, _| 1).map_err(malformed)? {
                    Some(count) => pass.array(reader, element, slot, count, serializer),
                    None => serializer.serialize_none(),
                }
            }
            FieldType::Struct(schema) if reader.is_present(null).map_err(malformed)? => {
                let layout = pass.layouts.borrow_mut().nested(slot, schema);
                pass.object(reader, schema, layout, serializer)
            }
            _ => serializer.serialize_none(),
        }?;
        self.rest.set(Some(reader.peek()));
        Ok(output)
    }
}
