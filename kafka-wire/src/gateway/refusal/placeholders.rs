//! Makes an error response decodable by a client that has the same struct.
//!
//! An error response fills most fields with their defaults. If a field's adapter rejects its
//! default, the placeholder is sent instead. For example, an IP address cannot be an empty string.

use alloc::vec::Vec;
use core::ops::Range;

use bytes::Bytes;

use crate::codec::by_schema::Scalar;
use crate::codec::{Reader, wire_default};
use crate::error::DecodeError;
use crate::gateway::walk::{Encoded, Fields};
use crate::options::DecodeOptions;
use crate::schema::{FieldSchema, FieldType, Marks, MessageSchema, StructSchema};
use crate::version::ApiVersion;

/// The position of a rejected default in the body, and the bytes that replace it.
type Replacement = (Range<usize>, Vec<u8>);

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
    let mut found = Vec::new();
    in_struct(
        reader.at_version(version, response.is_flexible(version)),
        &response.root,
        &mut found,
    )?;

    let mut replaced = Vec::with_capacity(body.len());
    let mut copied = 0;
    for (default, placeholder) in found {
        replaced.extend_from_slice(body.get(copied..default.start).unwrap_or_default());
        replaced.extend(placeholder);
        copied = default.end;
    }
    replaced.extend_from_slice(body.get(copied..).unwrap_or_default());
    Ok(replaced.into())
}

fn may_need_any(schema: &StructSchema) -> bool {
    let mut fields = schema.fields.iter();
    fields.any(|field| {
        field.placeholder.0.is_some()
            || field.marks.has(Marks::PLACEHOLDER)
            || field.ty.nested().is_some_and(may_need_any)
    })
}

fn in_struct(
    mut reader: Reader<'_>,
    schema: &'static StructSchema,
    found: &mut Vec<Replacement>,
) -> Result<(), DecodeError> {
    let version = reader.version();
    let fields = Fields::read(&mut reader, schema)?;
    for (field, mut value) in fields.iter().filter(|(field, _)| field.is_positional(version)) {
        let start = value.reader.offset();
        let is_flexible = value.reader.is_flexible();
        let placeholder = field.encoded_placeholder(version, is_flexible);
        #[cfg(feature = "schemas")]
        let placeholder =
            placeholder.or_else(|| field.listed_placeholder(version).filter(|_| is_flexible));
        if let Some(placeholder) = placeholder
            && take_default(field, &mut value)?
        {
            found.push((start..value.reader.offset(), placeholder));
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

fn in_value(mut value: Encoded<'_>, found: &mut Vec<Replacement>) -> Result<(), DecodeError> {
    match value.ty {
        FieldType::Struct(schema) => match value.reader.is_present(value.null)? {
            true => in_struct(value.reader, schema, found),
            false => Ok(()),
        },
        _ => value.elements(|element| in_value(element, found)),
    }
}
