//! Builds dynamic values from parsed JSON.

use alloc::vec::Vec;
use core::ptr;

use bytes::Bytes;
use serde::de::{MapAccess, SeqAccess};

use super::error::Error;
use super::parse::{Elements, Entries, Input, Target, parse};
use super::unknown_tagged_fields::{self, UNKNOWN_VARIANT, UnknownTaggedField};
use crate::codec::Null;
use crate::codec::by_schema::Scalar;
use crate::inspect::{StructValue, Value};
use crate::schema::{FieldSchema, FieldType, MessageSchema};
use crate::version::ApiVersion;

/// Parses a message into a value, and adds the `unknown` tagged fields to it.
pub(super) fn to_value(
    schema: &'static MessageSchema,
    input: Input<'_>,
    unknown: &[UnknownTaggedField],
    version: ApiVersion,
) -> Result<StructValue, Error> {
    let (Value::Struct(mut value), variants) = parse(schema, input, version, ToValue)? else {
        unreachable!("the parser accepts only an object as a message")
    };
    unknown_tagged_fields::put(unknown, variants, &mut value)
        .map_err(|error| error.in_message(schema, version))?;
    Ok(value)
}

/// Reads the value of the key just read into its field of `parent`.
pub(super) fn read_field<'de, A: MapAccess<'de>>(
    entries: &mut Entries<'_, A>,
    field: &'static FieldSchema,
    parent: &mut StructValue,
) -> Result<(), A::Error> {
    let index = entries.index_of(field);
    let value = entries.value(field, ToValue)?;
    if ptr::eq(field, &UNKNOWN_VARIANT)
        && let Value::Int(tag) = value
    {
        // `to_value` replaces the empty bytes, or fails.
        parent.unknown_tagged_fields.insert(tag.try_into().unwrap_or_default(), Bytes::new());
        return Ok(());
    }
    if let Some(place) = parent.at_mut(index) {
        *place = value;
    }
    parent.keep_present(index);
    Ok(())
}

struct ToValue;

impl Target for ToValue {
    type Output = Value;

    fn scalar(self, _: &FieldType, _: Null, value: Scalar<'_>) -> Value {
        Value::from_scalar(value)
    }

    fn array<'de, A: SeqAccess<'de>>(
        self,
        mut elements: Elements<'_, A>,
    ) -> Result<Value, A::Error> {
        let mut array = Vec::new();
        while let Some(element) = elements.next(Self)? {
            array.push(element);
        }
        Ok(Value::Array(array))
    }

    fn object<'de, A: MapAccess<'de>>(
        self,
        _: Null,
        mut entries: Entries<'_, A>,
    ) -> Result<Value, A::Error> {
        let mut value = StructValue::new(entries.schema());
        while let Some(entry) = entries.next_key()? {
            read_field(&mut entries, entry.field, &mut value)?;
        }
        Ok(Value::Struct(value))
    }
}
