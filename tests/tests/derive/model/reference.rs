//! What `ATTRIBUTES.md` says of values and bytes, without any code of the library. A result of
//! `None` means that the value or the bytes are rejected.

use serde_json::json;

use super::shapes::{Field, Keys, Kind, Null, Outer, Struct, Type, Value, Versions, Wire};

#[derive(Clone, Copy)]
pub(super) struct At {
    pub(super) version: i16,
    pub(super) is_flexible: bool,
    /// Whether the Rust type has its say: decoding rejects a scalar that it cannot hold and applies
    /// `nullable = empty`, and encoding rejects a duplicate key.
    pub(super) validates: bool,
}

// Defaults.

pub(super) fn empty(ty: &Type) -> Value {
    match &ty.wire {
        Wire::Scalar(scalar) => scalar.kind.samples().swap_remove(0),
        Wire::Array(..) => Value::Array(Vec::new()),
        Wire::Struct(shape) => Value::Struct(shape.fields.iter().map(absent).collect(), Vec::new()),
    }
}

pub(super) fn accepts(ty: &Type, value: &Value) -> bool {
    !matches!(&ty.wire, Wire::Scalar(scalar) if *value != Value::None && !(scalar.accepts)(value))
}

/// The value that takes the place of an implicit default that the type rejects.
pub(super) fn placeholder(field: &Field) -> Option<&Value> {
    let Wire::Scalar(scalar) = &field.ty.wire else { return None };
    let is_needed = field.outer == Outer::Neither && !accepts(&field.ty, &field.default);
    scalar.placeholder.as_ref().filter(|_| is_needed)
}

/// The value of a field that the bytes do not contain.
pub(super) fn absent(field: &Field) -> Value {
    match field.outer {
        Outer::Neither => in_options(field, placeholder(field).unwrap_or(&field.default).clone()),
        _ => Value::None,
    }
}

/// Same as [`absent`], but `Some` of the default if the field has an outer `Option`.
pub(super) fn present_default(field: &Field) -> Value {
    match accepts(&field.ty, &field.default) {
        true => in_options(field, field.default.clone()),
        false => absent(field),
    }
}

fn in_options(field: &Field, wire: Value) -> Value {
    let is_in_option = matches!(field.null, Null::From(_)) && wire != Value::None;
    let value = if is_in_option { wire.some() } else { wire };
    if field.outer == Outer::Neither { value } else { value.some() }
}

/// Whether a placeholder passes for the default. It does, except that it needs its tag.
#[derive(Clone, Copy, PartialEq)]
enum Placeholders {
    Pass,
    Differ,
}

fn is_default(field: &Field, wire: &Value, placeholders: Placeholders) -> bool {
    match (&field.ty.wire, wire) {
        (Wire::Struct(shape), Value::Struct(values, unknown)) if field.default != Value::None => {
            let mut fields = shape.fields.iter().zip(values);
            unknown.is_empty() && fields.all(|(field, value)| is_unset(field, value, placeholders))
        }
        _ => {
            *wire == field.default
                || placeholders == Placeholders::Pass && placeholder(field) == Some(wire)
        }
    }
}

/// Whether the value needs no tag, and leaves its struct at the default.
fn is_unset(field: &Field, value: &Value, placeholders: Placeholders) -> bool {
    match (field.outer, value) {
        _ if field.skip => true,
        (Outer::Optional | Outer::None, Value::None) => true,
        (Outer::Optional, _) if field.tag.is_some() => false,
        _ => to_wire(field, value).is_some_and(|wire| is_default(field, wire, placeholders)),
    }
}

fn to_wire<'v>(field: &'v Field, value: &'v Value) -> Option<&'v Value> {
    match (field.outer, value) {
        (Outer::Optional | Outer::None, Value::None) => Some(&field.default),
        (Outer::None, _) if is_default(field, value.unwrapped(), Placeholders::Pass) => None,
        _ => Some(value.unwrapped()),
    }
}

/// What a reader of the schema sees in a value: each field of `versions`, by name. A placeholder
/// that no `default` can state is `{"unstated": …}`.
pub(super) fn view(shape: &Struct, value: &Value, versions: &Versions) -> serde_json::Value {
    let fields = shape.fields.iter().zip(value.parts()).filter_map(|(field, value)| {
        let first = *field.versions.start().max(versions.start());
        let versions = first..=*field.versions.end().min(versions.end());
        let wire = to_wire(field, value).unwrap_or_else(|| value.unwrapped());
        let seen = view_of_type(&field.ty, wire, &versions);
        let is_unstated = placeholder(field) == Some(wire)
            && (field.ty.kind() == Some(Kind::Bytes) || seen == "null");
        let seen = if is_unstated { json!({ "unstated": seen }) } else { seen };
        (!field.skip && !versions.is_empty()).then(|| (field.name.clone(), seen))
    });
    fields.collect()
}

fn view_of_type(ty: &Type, wire: &Value, versions: &Versions) -> serde_json::Value {
    match (&ty.wire, wire) {
        (_, Value::None) => json!(null),
        (Wire::Struct(shape), _) => view(shape, wire, versions),
        (Wire::Array(element, _), _) => {
            wire.parts().iter().map(|it| view_of_type(element, it, versions)).collect()
        }
        (_, Value::Int(number)) if ty.kind() == Some(Kind::Bool) => json!(*number != 0),
        (_, Value::Int(number)) => json!(number),
        (_, Value::Float(number)) => json!(number),
        (_, Value::Text(text)) => json!(text),
        (_, Value::Bytes(bytes)) => json!(hex::encode(bytes)),
        _ => unreachable!("{wire:?} is no scalar"),
    }
}

// Where a field is.

impl Field {
    fn tag_in(&self, at: At) -> Option<u32> {
        self.tag.filter(|(_, from)| at.version >= *from).map(|(tag, _)| tag)
    }

    fn is_inline(&self, at: At) -> bool {
        !self.skip && self.versions.contains(&at.version) && self.tag_in(at).is_none()
    }

    fn is_nullable(&self, at: At) -> bool {
        matches!(self.null, Null::From(from) if at.version >= from)
    }

    fn lengths(&self, at: At) -> At {
        At { is_flexible: at.is_flexible && !self.is_never_compact, ..at }
    }
}

fn length_width(ty: &Type) -> usize {
    if ty.kind() == Some(Kind::Text) { 2 } else { 4 }
}

fn has_duplicates(keys: Keys, elements: &[Value]) -> bool {
    let on_the_wire = |element: &Value| match element.key() {
        Value::Float(_) => Value::Int(0),
        key => key.clone(),
    };
    let seen: Vec<_> = elements.iter().map(on_the_wire).collect();
    keys != Keys::None && (1..seen.len()).any(|at| seen[..at].contains(&seen[at]))
}

// Encoding.

pub(super) fn encode(shape: &Struct, value: &Value, at: At) -> Option<Vec<u8>> {
    let Value::Struct(values, unknown) = value else { panic!("{value:?} is no struct") };
    let (mut bytes, mut tagged) = (Vec::new(), unknown.clone());
    for (field, value) in shape.fields.iter().zip(values) {
        if field.is_inline(at) {
            bytes.extend(encode_field(field, value, at)?);
        } else if let Some(tag) = field.tag_in(at) {
            // Another program may send the zero that the type rejects.
            if !is_unset(field, value, Placeholders::Differ) || placeholder(field).is_some() {
                tagged.push((tag, encode_field(field, value, at)?));
            }
        } else if !field.skip
            && !field.ignorable
            && !is_default(field, to_wire(field, value)?, Placeholders::Pass)
        {
            return None;
        }
    }

    if at.is_flexible {
        tagged.sort();
        bytes.extend(varint(tagged.len()));
        for (tag, body) in tagged {
            bytes.extend([varint(tag.try_into().unwrap()), varint(body.len()), body].concat());
        }
    }
    Some(bytes)
}

fn encode_field(field: &Field, value: &Value, at: At) -> Option<Vec<u8>> {
    let wire = to_wire(field, value)?;
    match (&field.ty.wire, wire) {
        (_, Value::None) if !field.is_nullable(at) && field.null != Null::AsEmpty => None,
        (Wire::Struct(_), Value::None) => {
            Some(vec![if field.tag_in(at).is_some() { 0 } else { 0xff }])
        }
        (Wire::Struct(shape), _) if field.is_nullable(at) => {
            Some([vec![1], encode(shape, wire, at)?].concat())
        }
        _ => encode_value(&field.ty, wire, field.lengths(at)),
    }
}

fn encode_value(ty: &Type, wire: &Value, at: At) -> Option<Vec<u8>> {
    let integer = |number: i64, width: usize| number.to_be_bytes()[8 - width..].to_vec();
    let length = |length: Option<usize>| match at.is_flexible {
        true => varint(length.map_or(0, |length| length + 1)),
        false => integer(length.map_or(-1, |length| length.try_into().unwrap()), length_width(ty)),
    };
    Some(match (&ty.wire, wire) {
        (Wire::Struct(shape), _) => encode(shape, wire, at)?,
        (Wire::Array(element, keys), Value::Array(items)) => {
            if at.validates && has_duplicates(*keys, items) {
                return None;
            }
            let elements: Option<Vec<_>> =
                items.iter().map(|it| encode_value(element, it, at)).collect();
            [length(Some(items.len())), elements?.concat()].concat()
        }
        (_, Value::Int(number)) => match ty.kind().filter(|kind| kind.fits(wire))? {
            Kind::Int(width) | Kind::Unsigned(width) => integer(*number, width),
            _ => integer(*number, 1),
        },
        (_, Value::Float(number)) => number.to_be_bytes().to_vec(),
        (_, Value::Bytes(bytes)) if ty.kind() == Some(Kind::Uuid) => bytes.clone(),
        (_, Value::Bytes(bytes)) => [&length(Some(bytes.len())), &bytes[..]].concat(),
        (_, Value::Text(text)) => [&length(Some(text.len())), text.as_bytes()].concat(),
        _ => length(None),
    })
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
    let (mut values, mut unknown) = (Vec::new(), Vec::new());
    for field in &shape.fields {
        values.push(if field.is_inline(at) {
            decode_field(field, bytes, at)?
        } else {
            absent(field)
        });
    }

    let count = if at.is_flexible { take_varint(bytes)? } else { 0 };
    let mut previous = None;
    for _ in 0..count {
        let tag = u32::try_from(take_varint(bytes)?).ok().filter(|tag| Some(*tag) > previous)?;
        previous = Some(tag);
        let size = take_varint(bytes)?;
        let mut body = bytes.split_off(..size)?;
        match shape.fields.iter().position(|field| field.tag.is_some_and(|(own, _)| own == tag)) {
            Some(index) => {
                // A known tag is an error in a version where its field is not tagged.
                shape.fields[index].tag_in(at)?;
                values[index] = decode_field(&shape.fields[index], &mut body, at)
                    .filter(|_| body.is_empty())?;
            }
            None if shape.keeps_unknown_tags => unknown.push((tag, body.to_vec())),
            None if shape.is_enum => return None,
            None => {}
        }
    }
    let unknown_count = unknown.len();
    Some(Value::Struct(values, unknown))
        .filter(|it| !shape.is_enum || it.variants().count() + unknown_count < 2)
}

fn decode_field(field: &Field, bytes: &mut &[u8], at: At) -> Option<Value> {
    let is_null_struct = match field.ty.wire {
        Wire::Struct(_) if field.is_nullable(at) && field.tag_in(at).is_some() => {
            take_varint(bytes)? == 0
        }
        Wire::Struct(_) if field.is_nullable(at) => take_integer(bytes, 1)? < 0,
        _ => false,
    };
    let wire = if is_null_struct {
        Value::None
    } else {
        decode_value(&field.ty, bytes, field.lengths(at))?
    };
    let wire = match wire {
        Value::None if field.null == Null::AsEmpty && at.validates => empty(&field.ty),
        Value::None if field.null != Null::AsEmpty && !field.is_nullable(at) => return None,
        wire => wire,
    };
    // A newtype rejects a zero that no attribute has declared as the default.
    let has_default = field.keys.iter().any(|key| key.starts_with("default"));
    match (field.outer, accepts(&field.ty, &wire)) {
        (Outer::Optional, false) if field.ty.is_newtype && !has_default && at.validates => None,
        (Outer::None, _) | (Outer::Optional, false)
            if is_default(field, &wire, Placeholders::Pass) =>
        {
            Some(Value::None)
        }
        (_, is_accepted) => (is_accepted || !at.validates).then(|| in_options(field, wire)),
    }
}

fn decode_value(ty: &Type, bytes: &mut &[u8], at: At) -> Option<Value> {
    let length = match (&ty.wire, ty.kind()) {
        (Wire::Struct(shape), _) => return decode_struct(shape, bytes, at),
        (_, Some(Kind::Bool)) => return Some(Value::Int((take_integer(bytes, 1)? != 0).into())),
        (_, Some(Kind::Int(width))) => return take_integer(bytes, width).map(Value::Int),
        (_, Some(Kind::Unsigned(width))) => {
            return Some(Value::Int(take_integer(bytes, width)? & ((1 << (8 * width)) - 1)));
        }
        (_, Some(Kind::Float)) => {
            return Some(Value::Float(f64::from_bits(take_integer(bytes, 8)?.cast_unsigned())));
        }
        (_, Some(Kind::Uuid)) => return Some(Value::Bytes(bytes.split_off(..16)?.to_vec())),
        _ if at.is_flexible => i64::try_from(take_varint(bytes)?).ok()? - 1,
        _ => take_integer(bytes, length_width(ty))?,
    };
    if length == -1 {
        return Some(Value::None);
    }

    let length = usize::try_from(length).ok()?;
    let Wire::Array(element, keys) = &ty.wire else {
        let taken = bytes.split_off(..length)?.to_vec();
        return if ty.kind() == Some(Kind::Text) {
            String::from_utf8(taken).ok().map(Value::Text)
        } else {
            Some(Value::Bytes(taken))
        };
    };
    let is_valid = |it: &Value| *it != Value::None && (accepts(element, it) || !at.validates);
    let elements: Vec<_> = (0..length)
        .map(|_| decode_value(element, bytes, at).filter(is_valid))
        .collect::<Option<_>>()?;
    (!has_duplicates(*keys, &elements)).then_some(Value::Array(elements))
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
