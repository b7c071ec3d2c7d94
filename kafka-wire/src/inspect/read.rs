//! Decodes values, using only the schema.

use alloc::vec::Vec;

use bytes::Bytes;

use super::cost;
use super::value::{StructValue, Value};
use crate::codec::by_schema::Member;
use crate::codec::{Null, Reader};
use crate::error::DecodeError;
use crate::options::DecodeOptions;
use crate::schema::{FieldType, MessageSchema};
use crate::version::ApiVersion;

/// Decodes all of `bytes` as a message, using only its schema.
///
/// ```
/// use kafka_wire::inspect::{read, write, Value};
/// use kafka_wire::messages::EndQuorumEpochResponse;
/// use kafka_wire::{DecodeOptions, KafkaMessage};
///
/// let schema = EndQuorumEpochResponse::SCHEMA;
/// let mut response = read(schema, b"\x00\x4a\x01\x00", 1, &DecodeOptions::default()).unwrap();
/// assert_eq!(response.get("ErrorCode"), Some(&Value::Int(74)));
///
/// *response.get_mut("ErrorCode").unwrap() = Value::Int(0);
/// assert_eq!(write(schema, &response, 1).unwrap(), b"\x00\x00\x01\x00");
/// ```
///
/// # Errors
/// Same as [`from_slice_with`](crate::KafkaMessage::from_slice_with).
pub fn read(
    schema: &'static MessageSchema,
    bytes: &[u8],
    version: ApiVersion,
    options: &DecodeOptions,
) -> Result<StructValue, DecodeError> {
    Reader::new(bytes, &options.by_schema(schema, bytes.len())).whole_message(
        schema,
        version,
        |reader| {
            reader.reserve(cost::struct_value(&schema.root))?;
            let mut value = StructValue::new(&schema.root);
            read_struct(reader, &mut value)?;
            Ok(value)
        },
    )
}

/// Decodes in place; `value` already holds its defaults.
fn read_struct(reader: &mut Reader<'_>, value: &mut StructValue) -> Result<(), DecodeError> {
    let version = reader.version();
    let schema = value.schema();
    let variants = schema.is_enum().then(|| reader.clone());
    reader.for_each_member(schema, |reader, member| {
        match member {
            Member::Field(index, field) => {
                let Some(place) = value.at_mut(index.into()) else { return Ok(()) };
                read_value(reader, &field.ty, field.null(version), place)?;
                if field.sends_default() {
                    reader.reserve(size_of::<Value>())?;
                    value.keep_present(index.into());
                }
            }
            Member::Unknown(tag, bytes) => {
                reader.reserve(cost::UNKNOWN_TAG + bytes.len())?;
                value.unknown_tagged_fields.push_last(tag, Bytes::copy_from_slice(bytes));
            }
        }
        Ok(())
    })?;
    variants.map_or(Ok(()), |start| schema.check_variant(start))
}

/// Decodes over `place`, which holds null or the field's default.
#[inline(always)]
fn read_value(
    reader: &mut Reader<'_>,
    ty: &FieldType,
    null: Null,
    place: &mut Value,
) -> Result<(), DecodeError> {
    *place = match ty {
        FieldType::Struct(_) if !reader.is_present(null)? => Value::Null,
        FieldType::Struct(schema) => {
            if let Value::Struct(default) = place {
                return read_struct(reader, default);
            }
            // The memory reserved for an enum excludes the fields of its variants.
            if null == Null::Tagged {
                reader.reserve(cost::struct_value(schema))?;
            }
            let mut value = StructValue::new(schema);
            read_struct(reader, &mut value)?;
            Value::Struct(value)
        }
        FieldType::Array(element) => match reader.count_of(element, null)? {
            Some(count) => Value::Array(read_elements(reader, element, count)?),
            None => Value::Null,
        },
        _ => {
            let scalar = reader.scalar(ty, null)?;
            reader.reserve(cost::scalar(scalar))?;
            Value::from_scalar(scalar)
        }
    };
    Ok(())
}

fn read_elements(
    reader: &mut Reader<'_>,
    ty: &FieldType,
    count: usize,
) -> Result<Vec<Value>, DecodeError> {
    reader.reserve(count.saturating_mul(cost::element(ty)))?;
    let mut elements = Vec::with_capacity(count);
    for index in 0..count {
        let place = elements.push_mut(Value::Null);
        read_value(reader, ty, Null::Never, place).map_err(|error| error.at_index(index))?;
    }
    Ok(elements)
}
