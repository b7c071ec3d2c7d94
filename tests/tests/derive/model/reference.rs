//! What `ATTRIBUTES.md` says of values and bytes, without any code of the library. A result of `None` is a refusal.

use super::shapes::{Field, Literal, Null, Outer, Struct, Wire};

/// A value in Rust, or on the wire. On the wire, `None` is null, and a struct still has its Rust values.
#[derive(Clone, PartialEq)]
pub(super) enum Value {
    /// An integer, or the milliseconds of a `Duration`.
    Int(i64),
    Text(String),
    Array(Vec<Self>),
    Struct(Vec<Self>),
    None,
    Some(Box<Self>),
}

#[derive(Clone, Copy)]
pub(super) struct At {
    pub(super) version: i16,
    pub(super) is_flexible: bool,
}

impl Value {
    pub(super) fn some(self) -> Self {
        Self::Some(Box::new(self))
    }

    /// The value as the compiled program reads it.
    pub(super) fn numbers(&self) -> String {
        let concatenate = |values: &[Self]| values.iter().map(Self::numbers).collect::<String>();
        match self {
            Self::Int(number) => format!("{number} "),
            Self::Text(text) => format!("{} {}", text.len(), super::numbers(text.as_bytes())),
            Self::Array(elements) => format!("{} {}", elements.len(), concatenate(elements)),
            Self::Struct(fields) => concatenate(fields),
            Self::None => "0 ".to_owned(),
            Self::Some(value) => format!("1 {}", value.numbers()),
        }
    }

    /// The content of a `Some`; any other value stays.
    fn unwrapped(&self) -> &Self {
        if let Self::Some(value) = self { value } else { self }
    }
}

// Defaults.

fn empty(wire: &Wire) -> Value {
    match wire {
        Wire::Int(_) => Value::Int(0),
        Wire::Text => Value::Text(String::new()),
        Wire::Array(_) => Value::Array(Vec::new()),
        Wire::Struct(nested) => Value::Struct(nested.fields.iter().map(absent).collect()),
    }
}

fn wire_default(field: &Field) -> Value {
    match field.default {
        Literal::Null => Value::None,
        Literal::Empty => empty(&field.wire),
        Literal::Int(number) => Value::Int(number),
        Literal::Text(text) => Value::Text(text.to_owned()),
    }
}

/// The value of a field that the bytes do not contain.
pub(super) fn absent(field: &Field) -> Value {
    if field.outer == Outer::Neither { default_or_placeholder(field) } else { Value::None }
}

pub(super) fn some_of_the_default(field: &Field) -> Value {
    let value = default_or_placeholder(field);
    if field.outer == Outer::Neither { value } else { value.some() }
}

fn default_or_placeholder(field: &Field) -> Value {
    inner_value(field, wire_default(field)).unwrap_or_else(|| match (&field.wire, field.null) {
        (Wire::Text, Null::From(_)) => Value::Text("?".to_owned()).some(),
        (Wire::Text, _) => Value::Text("?".to_owned()),
        _ => Value::Int(0),
    })
}

fn is_wire_default(field: &Field, wire: &Value) -> bool {
    match (&field.wire, wire) {
        (Wire::Struct(nested), Value::Struct(values)) if field.default != Literal::Null => {
            nested.fields.iter().zip(values).all(|(field, value)| counts_as_default(field, value))
        }
        _ => *wire == wire_default(field),
    }
}

/// Whether the value needs no tag, and leaves its struct at the default.
fn counts_as_default(field: &Field, value: &Value) -> bool {
    match field.outer {
        _ if field.skip => true,
        Outer::Optional if field.tag.is_some() => *value == Value::None,
        _ => to_wire(field, value).is_some_and(|wire| is_wire_default(field, &wire)),
    }
}

// Conversions.

/// What the adapters make of a value. Each of them is its own inverse, and refuses the same values on the wire.
fn adapted(value: &Value) -> Value {
    match value {
        Value::Text(text) => Value::Text(text.chars().rev().collect()),
        other => other.clone(),
    }
}

fn adapter_accepts(ty: &Wire, wire: &Value) -> bool {
    match (ty, wire) {
        (Wire::Int(bytes), Value::Int(millis)) => *millis >= 0 && millis >> (bytes * 8 - 1) == 0,
        (Wire::Array(element), Value::Array(items)) => {
            items.iter().all(|it| adapter_accepts(element, it))
        }
        _ => *wire != Value::Text("no".to_owned()),
    }
}

fn to_wire(field: &Field, mut value: &Value) -> Option<Value> {
    if field.outer != Outer::Neither {
        let Value::Some(present) = value else { return Some(wire_default(field)) };
        value = present;
    }

    let value = value.unwrapped();
    let wire = if field.has_adapter { adapted(value) } else { value.clone() };
    let is_rejected = field.has_adapter && !adapter_accepts(&field.wire, &wire);
    let stands_for_none = field.outer == Outer::None && is_wire_default(field, &wire);
    (!is_rejected && !stands_for_none).then_some(wire)
}

fn from_wire(field: &Field, wire: Value) -> Option<Value> {
    let is_default = is_wire_default(field, &wire);
    match (field.outer, inner_value(field, wire)) {
        (Outer::Neither, value) => value,
        (Outer::None, _) | (Outer::Optional, None) if is_default => Some(Value::None),
        (_, value) => value.map(Value::some),
    }
}

/// The Rust value inside the `Option` of `none` or `optional`.
fn inner_value(field: &Field, wire: Value) -> Option<Value> {
    let value = match field.has_adapter {
        true => adapter_accepts(&field.wire, &wire).then(|| adapted(&wire))?,
        false => wire,
    };
    Some(if matches!(field.null, Null::From(_)) && value != Value::None {
        value.some()
    } else {
        value
    })
}

// Where a field is.

fn tag_in(field: &Field, at: At) -> Option<u8> {
    field.tag.filter(|(_, from)| at.version >= *from).map(|(tag, _)| tag)
}

fn is_inline(field: &Field, at: At) -> bool {
    !field.skip && field.versions.contains(&at.version) && tag_in(field, at).is_none()
}

fn is_nullable(field: &Field, at: At) -> bool {
    matches!(field.null, Null::From(from) if at.version >= from)
}

// Encoding.

pub(super) fn encode(shape: &Struct, value: &Value, at: At) -> Option<Vec<u8>> {
    let Value::Struct(values) = value else { panic!("not a struct") };
    let mut bytes = Vec::new();
    let mut tagged = Vec::new();
    for (field, value) in shape.fields.iter().zip(values) {
        if is_inline(field, at) {
            bytes.extend(encode_field(field, value, at)?);
        } else if let Some(tag) = tag_in(field, at) {
            if !counts_as_default(field, value) {
                let body = encode_field(field, value, at)?;
                tagged.push([vec![tag], varint(body.len()), body].concat());
            }
        } else if !field.skip
            && !field.ignorable
            && !is_wire_default(field, &to_wire(field, value)?)
        {
            return None;
        }
    }

    if at.is_flexible {
        bytes.extend(varint(tagged.len()));
        bytes.extend(tagged.concat());
    }
    Some(bytes)
}

fn encode_field(field: &Field, value: &Value, at: At) -> Option<Vec<u8>> {
    let wire = to_wire(field, value)?;
    match (&field.wire, &wire) {
        (_, Value::None) if !is_nullable(field, at) => None,
        (Wire::Struct(_), Value::None) => {
            Some(vec![if tag_in(field, at).is_some() { 0 } else { 0xff }])
        }
        (Wire::Struct(nested), _) if is_nullable(field, at) => {
            Some([vec![1], encode(nested, &wire, at)?].concat())
        }
        _ => encode_value(&field.wire, &wire, at),
    }
}

fn encode_value(ty: &Wire, wire: &Value, at: At) -> Option<Vec<u8>> {
    let length = |length: Option<usize>| match at.is_flexible {
        true => varint(length.map_or(0, |length| length + 1)),
        false => integer(length.map_or(-1, |length| length.try_into().unwrap()), length_width(ty)),
    };
    match (ty, wire) {
        (Wire::Struct(nested), _) => encode(nested, wire, at),
        (Wire::Int(bytes), Value::Int(number)) => Some(integer(*number, *bytes)),
        (_, Value::Text(text)) => {
            Some([length(Some(text.len())), text.clone().into_bytes()].concat())
        }
        (Wire::Array(element), Value::Array(items)) => {
            let elements: Option<Vec<_>> =
                items.iter().map(|it| encode_value(element, it, at)).collect();
            Some([length(Some(items.len())), elements?.concat()].concat())
        }
        _ => Some(length(None)),
    }
}

fn length_width(ty: &Wire) -> usize {
    if matches!(ty, Wire::Text) { 2 } else { 4 }
}

fn integer(number: i64, bytes: usize) -> Vec<u8> {
    number.to_be_bytes()[8 - bytes..].to_vec()
}

fn varint(number: usize) -> Vec<u8> {
    let low = u8::try_from(number & 0x7f).unwrap();
    if number < 0x80 { vec![low] } else { [vec![low | 0x80], varint(number >> 7)].concat() }
}

// Decoding.

pub(super) fn decode(shape: &Struct, mut bytes: &[u8], at: At) -> Option<Value> {
    decode_struct(shape, &mut bytes, at).filter(|_| bytes.is_empty())
}

fn decode_struct(shape: &Struct, bytes: &mut &[u8], at: At) -> Option<Value> {
    let mut values = Vec::new();
    for field in &shape.fields {
        values.push(if is_inline(field, at) {
            decode_field(field, bytes, at)?
        } else {
            absent(field)
        });
    }

    let count = if at.is_flexible { take_varint(bytes)? } else { 0 };
    let mut previous = None;
    for _ in 0..count {
        let tag = take_varint(bytes).filter(|tag| Some(*tag) > previous)?;
        previous = Some(tag);
        let size = take_varint(bytes)?;
        let mut body = bytes.split_off(..size)?;

        let has_tag = |field: &Field| field.tag.is_some_and(|(own, _)| usize::from(own) == tag);
        let Some(index) = shape.fields.iter().position(has_tag) else { continue };
        // A known tag is an error in a version where its field is not tagged.
        tag_in(&shape.fields[index], at)?;
        values[index] =
            decode_field(&shape.fields[index], &mut body, at).filter(|_| body.is_empty())?;
    }
    Some(Value::Struct(values))
}

fn decode_field(field: &Field, bytes: &mut &[u8], at: At) -> Option<Value> {
    let is_null_struct = match field.wire {
        Wire::Struct(_) if is_nullable(field, at) && tag_in(field, at).is_some() => {
            take_varint(bytes)? == 0
        }
        Wire::Struct(_) if is_nullable(field, at) => take_integer(bytes, 1)? < 0,
        _ => false,
    };
    let wire = if is_null_struct { Value::None } else { decode_value(&field.wire, bytes, at)? };
    match wire {
        Value::None if field.null == Null::AsEmpty => from_wire(field, empty(&field.wire)),
        Value::None if !is_nullable(field, at) => None,
        wire => from_wire(field, wire),
    }
}

fn decode_value(ty: &Wire, bytes: &mut &[u8], at: At) -> Option<Value> {
    let length = match ty {
        Wire::Int(width) => return take_integer(bytes, *width).map(Value::Int),
        Wire::Struct(nested) => return decode_struct(nested, bytes, at),
        _ if at.is_flexible => i64::try_from(take_varint(bytes)?).ok()? - 1,
        _ => take_integer(bytes, length_width(ty))?,
    };
    if length == -1 {
        return Some(Value::None);
    }

    let length = usize::try_from(length).ok()?;
    match ty {
        Wire::Array(element) => (0..length)
            .map(|_| decode_value(element, bytes, at))
            .collect::<Option<_>>()
            .map(Value::Array),
        _ => String::from_utf8(bytes.split_off(..length)?.to_vec()).ok().map(Value::Text),
    }
}

fn take_integer(bytes: &mut &[u8], width: usize) -> Option<i64> {
    let (first, rest) = bytes.split_off(..width)?.split_first()?;
    Some(rest.iter().fold(i64::from(first.cast_signed()), |high, low| high << 8 | i64::from(*low)))
}

fn take_varint(bytes: &mut &[u8]) -> Option<usize> {
    let mut number = 0_u64;
    for shift in [0, 7, 14, 21, 28] {
        let byte = bytes.split_off_first()?;
        number |= u64::from(byte & 0x7f) << shift;
        if *byte < 0x80 {
            return u32::try_from(number).ok()?.try_into().ok();
        }
    }
    None
}
