//! Makes an error response decodable by a client that has the same struct.
//!
//! An error response fills most fields with their defaults. If a field's adapter rejects its
//! default, the placeholder is sent instead. For example, an IP address cannot be an empty string.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;
use core::ops::Range;
use core::ptr;

use bytes::Bytes;

use crate::codec::by_schema::Scalar;
use crate::codec::{Reader, wire_default};
use crate::error::DecodeError;
use crate::gateway::walk::{Encoded, Fields};
use crate::options::DecodeOptions;
use crate::schema::{FieldSchema, FieldType, Marks, MessageSchema, StructSchema};
use crate::version::ApiVersion;

#[derive(Default)]
struct Found {
    /// The position of each rejected default in the body, and the bytes that replace it.
    replacements: Vec<(Range<usize>, Bytes)>,
    /// The placeholder by field and flexibility, so that each entry does not build it again.
    placeholders: BTreeMap<(*const FieldSchema, bool), Option<Bytes>>,
}

impl Found {
    fn placeholder(&mut self, field: &FieldSchema, reader: &Reader<'_>) -> Option<Bytes> {
        if !may_have_one(field) {
            return None;
        }
        let version = reader.version();
        let is_flexible = reader.is_flexible();
        let build = || {
            let placeholder = field.encoded_placeholder(version, is_flexible);
            #[cfg(feature = "schemas")]
            let placeholder =
                placeholder.or_else(|| field.listed_placeholder(version).filter(|_| is_flexible));
            placeholder.map(Bytes::from)
        };
        self.placeholders.entry((ptr::from_ref(field), is_flexible)).or_insert_with(build).clone()
    }
}

/// Replaces each rejected default among the untagged fields of `body`.
pub(super) fn insert(
    body: Bytes,
    response: &'static MessageSchema,
    version: ApiVersion,
) -> Result<Bytes, DecodeError> {
    if !may_need_any(&response.root) {
        return Ok(body);
    }
    let reader = Reader::new(&body, &DecodeOptions::new());
    let mut found = Found::default();
    in_struct(
        reader.at_version(version, response.is_flexible(version)),
        &response.root,
        &mut found,
    )?;

    let mut replaced = Vec::with_capacity(body.len());
    let mut copied = 0;
    for (default, placeholder) in found.replacements {
        replaced.extend_from_slice(body.get(copied..default.start).unwrap_or_default());
        replaced.extend_from_slice(&placeholder);
        copied = default.end;
    }
    replaced.extend_from_slice(body.get(copied..).unwrap_or_default());
    Ok(replaced.into())
}

fn may_need_any(schema: &StructSchema) -> bool {
    let mut fields = schema.fields.iter();
    fields.any(|field| may_have_one(field) || field.ty.nested().is_some_and(may_need_any))
}

fn may_have_one(field: &FieldSchema) -> bool {
    field.placeholder.0.is_some() || field.marks.has(Marks::PLACEHOLDER)
}

fn in_struct(
    mut reader: Reader<'_>,
    schema: &'static StructSchema,
    found: &mut Found,
) -> Result<(), DecodeError> {
    let version = reader.version();
    let fields = Fields::read(&mut reader, schema)?;
    for (field, mut value) in fields.iter().filter(|(field, _)| field.is_positional(version)) {
        let start = value.reader.offset();
        if let Some(placeholder) = found.placeholder(field, &value.reader)
            && take_default(field, &mut value)?
        {
            found.replacements.push((start..value.reader.offset(), placeholder));
        } else if field.ty.nested().is_some() {
            in_value(value, found)?;
        }
    }
    Ok(())
}

/// Consumes the value of `field` unless it comes from the request. Returns whether it did.
fn take_default(field: &FieldSchema, value: &mut Encoded<'_>) -> Result<bool, DecodeError> {
    match field.ty {
        FieldType::Struct(schema) if is_blank(field, value.clone())? => {
            Fields::read(&mut value.reader, schema).map(|_| true)
        }
        FieldType::Struct(_) => Ok(false),
        ty => Ok(wire_default::take(ty, field.default, &mut value.reader)),
    }
}

/// Whether a value inside a struct says nothing. A response with Kafka's layout has Kafka's values
/// for that, such as -1 for a node, which need not be the defaults of the custom struct.
fn is_blank(field: &FieldSchema, mut value: Encoded<'_>) -> Result<bool, DecodeError> {
    let reader = &mut value.reader;
    Ok(match value.ty {
        FieldType::Struct(_) if !reader.is_present(value.null)? => true,
        FieldType::Struct(schema) => {
            let fields = Fields::read(reader, schema)?;
            fields
                .iter()
                .try_fold(true, |all, (field, value)| Ok(all && is_blank(field, value)?))?
        }
        FieldType::Array(element) => reader.count_of(element, value.null)?.unwrap_or(0) == 0,
        ty => {
            wire_default::take(ty, field.default, reader)
                || matches!(
                    reader.scalar(&ty, value.null)?,
                    Scalar::Null | Scalar::Int(-1 | 0) | Scalar::Text("") | Scalar::Bytes([])
                )
        }
    })
}

fn in_value(mut value: Encoded<'_>, found: &mut Found) -> Result<(), DecodeError> {
    match value.ty {
        FieldType::Struct(schema) => match value.reader.is_present(value.null)? {
            true => in_struct(value.reader, schema, found),
            false => Ok(()),
        },
        _ => value.elements(|element| in_value(element, found)),
    }
}
