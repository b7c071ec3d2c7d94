//! Checks that a default is a value of its field's type.

use core::num::ParseIntError;
use core::ops::RangeInclusive;

use kafka_rules::facts::Value;
use kafka_rules::{Primitive, Syntax, Text, defaults};

use super::{kafka_type, panic};
use crate::schema::{DefaultValue, FieldSchema, StructSchema};

/// Checks that the default of field `index` fits its type. If the check fails, `also` is appended
/// to the suggested fix in the error message.
#[track_caller]
#[inline]
pub const fn check_default(schema: &StructSchema, index: usize, also: &str) {
    let mut fields = schema.fields;
    let mut skip = index;
    while let [field, rest @ ..] = fields {
        if skip == 0 {
            let value = match field.default {
                // The derive's other checks cover null.
                DefaultValue::Unset | DefaultValue::Null => return,
                DefaultValue::Bool(value) => Value::Bool(value),
                DefaultValue::Int(value) => Value::Int(value as i128),
                DefaultValue::Float(value) => Value::Float(value),
                DefaultValue::Text(text) => Value::Text(text),
                DefaultValue::Empty => Value::Empty,
            };
            let Some(ty) = kafka_type(field.ty).outer() else { return };
            // A nullable struct needs a marker byte, which this field would not encode.
            if field.null_as_empty && (matches!(ty, Primitive::Struct) || !ty.can_be_null()) {
                panic(&Text::new(
                    "only arrays, strings, bytes and records can decode null as empty; remove `nullable`",
                ));
            }
            // If only the quotes are wrong, suggest the same number without them.
            if let Value::Text(quoted) = value
                && let Ok(number) = parse_json_integer(quoted)
                && defaults::misfit(ty, &Value::Int(number), Syntax::Attribute).is_none()
            {
                let text = defaults::mismatch(ty, &value, Syntax::Attribute);
                panic(&text.push("`default = ").number(number).push("`").push(also));
            }
            if let Some(text) = defaults::misfit(ty, &value, Syntax::Attribute) {
                panic(&text.push(also));
            }
            return;
        }
        skip -= 1;
        fields = rest;
    }
}

#[doc(hidden)]
impl FieldSchema {
    /// Checks that an integer default is among the numbers that the field's adapter accepts.
    #[track_caller]
    #[inline]
    pub const fn check_range(&self, accepted: &RangeInclusive<i64>) {
        let DefaultValue::Int(default) = self.default else { return };
        if default < *accepted.start() || default > *accepted.end() {
            let text = Text::new("the adapter rejects the default ").number(default as i128);
            let text = text.push("; write `none = ").number(default as i128);
            panic(&text.push(
                "` on an `Option` field in place of `default` if that value means `None`, or write a default that the adapter accepts",
            ));
        }
    }
}

/// Parses an integer default as in Kafka's JSON schemas: `0x` means hexadecimal and a leading 0
/// means octal.
#[inline]
const fn parse_json_integer(text: &str) -> Result<i128, ParseIntError> {
    match text.as_bytes() {
        [b'0', b'x', ..] => i128::from_str_radix(text.split_at(2).1, 16),
        [b'0', ..] | [b'-' | b'+', b'0', ..] => i128::from_str_radix(text, 8),
        _ => i128::from_str_radix(text, 10),
    }
}
