//! Rules for defaults, which must fit the field's type.

use alloc::string::String;

use crate::facts::{Fact, Field, Parent, Value};
use crate::rule::{FieldRule, Group, Subject, Verdict, never_null, rules};
use crate::text::Part;
use crate::{Key, Primitive, Syntax, Text, uuid};

/// The maximum length of a string on the wire, in bytes.
const MAX_STRING: usize = i16::MAX as usize;

/// Rules for a field's default.
pub(crate) const OF_FIELD: Group<FieldRule> = Group {
    subject: Subject::Default,
    rules: rules! {
        a_default_null_is_legal_everywhere:
            "null as the default although some version does not allow null",
        a_default_is_of_its_type: "a default of the wrong type, or one that does not fit",
    },
};

/// Checks that a field with a null default is nullable in all of its versions. This is required
/// because the default applies to new messages and to messages decoded from a version without the
/// field.
#[must_use]
#[inline]
pub const fn a_default_null_is_legal_everywhere(
    field: &Field<'_>,
    parent: &Parent<'_>,
) -> Option<Verdict> {
    let key = match (field.default, parent.syntax) {
        (Fact::Is(Value::Null), _) => Key::Default,
        // An `Option` in Rust defaults to `None`; a nullable field in Kafka's JSON defaults to empty.
        (Fact::Absent, Syntax::Attribute) if field.is_nullable && field.nullable.is_given() => {
            Key::Nullable
        }
        _ => return None,
    };
    if let Some(outer) = field.ty.outer()
        && !outer.can_be_null()
    {
        return None;
    }
    let (Some(versions), Some(nullable)) = (field.versions, field.nullable_in()) else {
        return None;
    };
    // An `Option` that is never null is a separate mistake.
    if nullable.contains_range(versions) || (nullable.is_empty() && matches!(key, Key::Nullable)) {
        return None;
    }
    let text = Text::new("the default is null, but the field is nullable ");
    let legal = versions.intersect(nullable);
    let text = match legal.is_empty() {
        true => text.push("in none of its versions ").range(versions),
        false => text.push("only in ").range(legal).push(" of its versions ").range(versions),
    };
    // A field without `versions` covers all versions, even those that the message does not have. If
    // the field is nullable in all versions that can occur, suggest narrowing its `versions`.
    if let (Some(reached), Syntax::Attribute) = (parent.versions, parent.syntax)
        && !reached.is_empty()
        && nullable.contains_range(reached.intersect(versions))
        && !legal.is_empty()
    {
        let text = text.fix("write ").setting(parent.syntax, Key::Versions, legal);
        return Some(Verdict::range(key, text, Key::Versions, legal));
    }
    Some(Verdict::value(
        key,
        match (parent.syntax, key) {
            (Syntax::Json, _) => text
                .fix("remove ")
                .removed(Syntax::Json, Key::Default)
                .or("make the field nullable in all of its versions"),
            (Syntax::Attribute, Key::Default) => {
                let text = set_empty(text.fix("write ")).or("remove ");
                text.removed(Syntax::Attribute, Key::Nullable)
                    .push(" to allow null in all versions")
            }
            (Syntax::Attribute, _) => set_empty(text.fix("add ")),
        },
    ))
}

#[inline]
const fn set_empty(text: Text) -> Text {
    let text = text.push("`default = ");
    text.push("empty")
        .mark_since(text.end(), Part::Value(Key::Default))
        .push("` if the schema states no default")
        .or("write `default = <value>` if it does")
}

/// A default must be a value of its field's type.
#[must_use]
#[inline]
pub const fn a_default_is_of_its_type(field: &Field<'_>, parent: &Parent<'_>) -> Option<Verdict> {
    let (Fact::Is(value), Some(ty)) = (field.default, field.ty.outer()) else { return None };
    let text = match value {
        // An `Option` of a type that cannot be null is a separate mistake.
        Value::Null if ty.can_be_null() || field.is_nullable => return None,
        Value::Null => {
            let text = never_null(ty).fix("write ");
            text.push(example(ty, parent.syntax))
        }
        value => match misfit(ty, &value, parent.syntax) {
            Some(text) => text,
            None => return None,
        },
    };
    Some(Verdict::value(Key::Default, text))
}

/// Checks that the non-null default `value` is valid for the type `ty`. Returns an error message if
/// it is not.
#[must_use]
#[inline]
pub const fn misfit(ty: Primitive, value: &Value<'_>, syntax: Syntax) -> Option<Text> {
    use Primitive::{Array, Bool, Bytes, Float64, Records, String, Struct, Uuid};
    match (ty, value) {
        (Bool, Value::Bool(_)) | (Float64, Value::Float(_) | Value::Int(_)) => None,
        (String | Bytes | Records | Array | Struct, Value::Empty) => None,
        (String, Value::Text(text)) if text.len() <= MAX_STRING => None,
        (String, Value::Text(text)) => Some(
            Text::new("a string can have at most ")
                .number(MAX_STRING as i128)
                .push(" bytes, but this one has ")
                .number(text.len() as i128)
                .fix("write a shorter one"),
        ),
        (Uuid, Value::Text(text)) => uuid::misspelled(text, syntax),
        (ty, Value::Int(value)) => match ty.range() {
            Some((low, high)) => out_of_range(ty, *value, low, high),
            None => Some(mismatch(ty, &Value::Int(*value), syntax).push(example(ty, syntax))),
        },
        (ty, value) => Some(mismatch(ty, value, syntax).push(example(ty, syntax))),
    }
}

#[inline]
const fn out_of_range(ty: Primitive, value: i128, low: i64, high: i64) -> Option<Text> {
    if value >= low as i128 && value <= high as i128 {
        return None;
    }
    let text = Text::new("").number(value).push(" does not fit ");
    let text = text.push(ty.article()).push(ty.name()).fix("write a number from ");
    Some(text.number(low as i128).push(" to ").number(high as i128).or("choose another type"))
}

/// Starts an error such as `the default of an int8 cannot be text; write `. The caller appends the
/// suggestion.
#[must_use]
#[inline]
pub const fn mismatch(ty: Primitive, value: &Value<'_>, syntax: Syntax) -> Text {
    match (syntax, value) {
        // In Kafka's JSON, every default is a string.
        (Syntax::Json, Value::Text(text)) => {
            let text = Text::new("").quoted(text).push(" is not a valid default for ");
            text.push(ty.article()).push(ty.name()).fix("write ")
        }
        _ => {
            let text = Text::new("the default of ").push(ty.article()).push(ty.name());
            text.push(" cannot be ").push(found(value)).fix("write ")
        }
    }
}

/// Names the kind of `value` for an error message, such as "a bool" or "text".
#[inline]
const fn found(value: &Value<'_>) -> &'static str {
    match value {
        Value::Null => "null",
        Value::Empty => "empty",
        Value::Bool(_) => "a bool",
        Value::Int(_) => "a number",
        Value::Float(_) => "a fraction",
        Value::Text(_) => "text",
    }
}

/// Describes how to write a valid default for the type `ty`, for use in an error's suggested fix.
#[must_use]
#[inline]
pub const fn example(ty: Primitive, syntax: Syntax) -> &'static str {
    use Primitive::{Array, Bool, Bytes, Float64, Records, String, Struct, Uuid};
    match (ty, syntax) {
        (Bool, Syntax::Attribute) => "`default = true` or `default = false`",
        (Bool, Syntax::Json) => "\"true\" or \"false\"",
        (Float64, Syntax::Attribute) => "`default = <number>` with the schema's default",
        (Float64, Syntax::Json) => "a number, \"NaN\" or \"Infinity\"",
        (Uuid, _) => "16 bytes in Kafka's base64, or \"AAAAAAAAAAAAAAAAAAAAAA\" for zeros",
        (String, Syntax::Attribute) => "`default = <text>` with the schema's default in quotes",
        (String, Syntax::Json) => "text",
        (Bytes | Records | Array | Struct, Syntax::Attribute) => {
            "`default = empty`, or remove `default` (an `Option` then defaults to null)"
        }
        (Bytes | Records | Array | Struct, Syntax::Json) => {
            "\"null\", or remove `default` for empty"
        }
        (_, Syntax::Attribute) => "`default = <integer>` with the schema's default",
        (_, Syntax::Json) => "a whole number",
    }
}

/// Converts an error message to a `String`, for use outside const evaluation.
impl From<Text> for String {
    #[inline]
    fn from(text: Text) -> Self {
        text.as_str().into()
    }
}
