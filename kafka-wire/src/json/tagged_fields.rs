//! Finds the tagged fields of an encoded struct that get a JSON key.

use alloc::vec::Vec;

use crate::codec::Reader;
use crate::codec::by_schema::Member;
use crate::error::DecodeError;
use crate::inspect::Value;
use crate::schema::{FieldSchema, FieldType, StructSchema};

/// Returns the indexes of the tagged fields that do not hold their default, in descending order,
/// each with a cursor at its value.
pub(super) fn tagged_fields<'de>(
    mut reader: Reader<'de>,
    schema: &'static StructSchema,
) -> Result<Vec<(u16, Reader<'de>)>, DecodeError> {
    let mut tagged = Vec::new();
    reader.for_each_member(schema, |reader, member| {
        if let Member::Field(index, field) = member
            && field.is_tagged(reader.version())
            && !is_default(reader.clone(), field)?
        {
            tagged.push((index, reader.clone()));
        }
        reader.skip_member(member)
    })?;
    tagged.sort_unstable_by_key(|(index, _)| core::cmp::Reverse(*index));
    Ok(tagged)
}

/// Returns the tag of an enum's unknown variant, if it holds one.
pub(super) fn unknown_variant(
    mut reader: Reader<'_>,
    schema: &'static StructSchema,
) -> Result<Option<u32>, DecodeError> {
    let mut unknown = None;
    reader.for_each_member(schema, |reader, member| {
        if let Member::Unknown(tag, _) = member {
            unknown = Some(tag);
        }
        reader.skip_member(member)
    })?;
    Ok(unknown)
}

/// Whether an encoded field holds its default. A tagged `optional` field never does, because its
/// tag says that it is not `None`. Neither does a field whose absence means a placeholder.
fn is_default(mut reader: Reader<'_>, field: &FieldSchema) -> Result<bool, DecodeError> {
    if field.sends_default() {
        return Ok(false);
    }
    let null = field.null(reader.version());
    let value = match field.ty {
        FieldType::Struct(_) if !reader.is_present(null)? => Value::Null,
        FieldType::Struct(schema) => {
            let mut all = !Value::Null.is_default_of(field);
            reader.for_each_member(schema, |reader, member| {
                all = match member {
                    Member::Field(_, field) => all && is_default(reader.clone(), field)?,
                    Member::Unknown(..) => false,
                };
                reader.skip_member(member)
            })?;
            return Ok(all);
        }
        FieldType::Array(element) => match reader.count_of(element, null)? {
            None => Value::Null,
            Some(0) => Value::Array(Vec::new()),
            Some(_) => return Ok(false),
        },
        _ => Value::from_scalar(reader.scalar(&field.ty, null)?),
    };
    Ok(value.is_default_of(field))
}
