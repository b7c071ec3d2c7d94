//! Encodes values, using only the schema.

use alloc::vec::Vec;

use super::value::{StructValue, Value};
use crate::codec::{FieldWriter, NO_FIELD, Null, WriteFields, entry};
use crate::error::{EncodeError, EncodeErrorKind};
use crate::schema::{FieldSchema, FieldType, MessageSchema, StructSchema};
use crate::version::ApiVersion;

/// Encodes a message, using only its schema. See [`read`](super::read).
///
/// A tagged field that holds its default is omitted, unless it was present in the bytes or JSON
/// that the value was read from, and is `optional` or holds an adapter's placeholder.
///
/// # Errors
/// Same as [`to_bytes`](crate::KafkaMessage::to_bytes). Also fails if the value does not match the
/// schema.
pub fn write(
    schema: &'static MessageSchema,
    value: &StructValue,
    version: ApiVersion,
) -> Result<Vec<u8>, EncodeError> {
    let mut bytes = Vec::new();
    let root = Struct { schema: &schema.root, value, writes_inline_fields: true };
    entry::append(schema, &root, version, &mut bytes)?;
    Ok(bytes)
}

/// Ends a struct whose inline fields are already written: checks the fields of `value` that the
/// version does not have, and writes its tag section.
#[cfg(feature = "json")]
pub(crate) fn write_tag_section(
    writer: &mut crate::codec::Writer,
    value: &StructValue,
) -> Result<(), EncodeError> {
    let schema = value.schema();
    writer.put_struct(schema, &Struct { schema, value, writes_inline_fields: false })
}

/// Adapts a dynamic struct value to the encoder interface that derived structs use.
struct Struct<'v> {
    schema: &'static StructSchema,
    value: &'v StructValue,
    writes_inline_fields: bool,
}

impl WriteFields<'_> for Struct<'_> {
    fn write_fields(&self, fields: &mut FieldWriter) {
        let Self { schema, value, writes_inline_fields } = *self;
        if value.schema().fields.len() != schema.fields.len() {
            return fields.fail(EncodeError::wrong_type(), NO_FIELD);
        }
        let version = fields.version();
        let mut tagged = Vec::new();
        let keeps_tag = |index: u16| value.keeps_tag(index.into(), version);
        for (index, (field, (_, value))) in (0..).zip(schema.fields.iter().zip(value.fields())) {
            if field.is_positional(version) {
                if writes_inline_fields {
                    write_field(fields, field, value, index, Null::Here);
                }
            } else if !value.is_default_of(field) || keeps_tag(index) {
                match field.tag {
                    Some(tag) if field.is_tagged(version) => {
                        tagged.push((tag, index, field, value));
                    }
                    _ => fields.absent(field.ignorable, index),
                }
            }
        }
        if schema.is_enum() && tagged.len() + value.unknown_tagged_fields.len() > 1 {
            let several = EncodeErrorKind::Other("an enum has more than one variant");
            return fields.fail(EncodeError::new(several), NO_FIELD);
        }
        tagged.sort_unstable_by_key(|(tag, ..)| *tag);
        let unknown = Some(&value.unknown_tagged_fields);
        let Some(mut section) = fields.begin_tags(schema, unknown) else { return };
        for (tag, index, field, value) in tagged {
            let size = fields.begin_tag(&mut section, tag);
            write_field(fields, field, value, index, Null::Tagged);
            fields.end_tag(size, index);
        }
        fields.end_tags(section);
    }
}

/// Writes field `index` of a struct. `null` selects the null encoding if the field is nullable in
/// this version.
fn write_field(
    fields: &mut FieldWriter,
    field: &FieldSchema,
    value: &Value,
    index: u16,
    null: Null,
) {
    let nullable = field.is_nullable(fields.version());
    if *value == Value::Null && !nullable {
        return fields.fail_null(index);
    }
    let null = if nullable { null } else { Null::Never };
    match field.flexible_versions {
        None => write_value(fields, &field.ty, value, index, null),
        Some(compact) => fields.in_own_lengths(compact.contains(fields.version()), |fields| {
            write_value(fields, &field.ty, value, index, null);
        }),
    }
}

/// Writes a field value or array element. Errors are attributed to field `index`.
fn write_value(fields: &mut FieldWriter, ty: &FieldType, value: &Value, index: u16, null: Null) {
    if fields.failed.is_some() {
        return;
    }
    match (ty, value) {
        (FieldType::Struct(schema), Value::Struct(value)) => {
            fields.writer.put_presence(null);
            Struct { schema, value, writes_inline_fields: true }.write_fields(fields);
            fields.fail_in_struct(schema, index);
        }
        (FieldType::Array(element), Value::Array(elements)) => {
            fields.put_count(elements.len(), index);
            if fields.failed.is_some() {
                return;
            }
            for (at, value) in elements.iter().enumerate() {
                write_value(fields, element, value, index, Null::Never);
                if let Some((error, index)) = fields.failed.take() {
                    fields.failed = Some((error.at_index(at), index));
                    return;
                }
            }
        }
        (ty, value) => {
            let scalar = value.as_scalar().ok_or_else(EncodeError::wrong_type);
            if let Err(error) = scalar.and_then(|value| fields.writer.put_scalar(ty, null, value)) {
                fields.fail(error, index);
            }
        }
    }
}
