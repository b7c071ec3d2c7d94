//! Dynamically typed request and response values, which let one check cover all versions.

use std::fmt;
use std::time::Duration;

use kafka_wire::inspect::{self, StructValue};
use kafka_wire::{ErrorCode, FieldType, StructSchema};
use uuid::Uuid;

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Value {
    /// A field that the response's version lacks.
    Absent,
    Null,
    Bool(bool),
    Int(i64),
    Code(i16),
    Uuid(Uuid),
    Text(String),
    Bytes(Vec<u8>),
    Array(Vec<Self>),
    Struct(Vec<(&'static str, Self)>),
}

/// Builds a struct value, as in `fields! { name: topic, partitions: [0, 1] }`. Field names match
/// `kafka_wire::messages`, and omitted fields keep their defaults.
macro_rules! fields {
    (@value $name:ident) => { $crate::value::ToValue::to_value(&$name) };
    (@value $name:ident $value:expr) => { $crate::value::ToValue::to_value(&$value) };
    ($($name:ident $(: $value:expr)?),* $(,)?) => {
        $crate::value::Value::Struct(Vec::from([
            $((stringify!($name), $crate::value::fields!(@value $name $($value)?))),*
        ]))
    };
}
pub(crate) use fields;

pub(crate) trait ToValue {
    fn to_value(&self) -> Value;
}

macro_rules! to_value {
    ($($type:ty: |$value:ident| $body:expr;)*) => {$(
        impl ToValue for $type {
            fn to_value(&self) -> Value {
                let $value = self;
                $body
            }
        }
    )*};
}

to_value! {
    Value: |value| value.clone();
    bool: |value| Value::Bool(*value);
    i16: |value| Value::Int((*value).into());
    i32: |value| Value::Int((*value).into());
    i64: |value| Value::Int(*value);
    usize: |value| Value::Int(i64::try_from(*value).unwrap_or(i64::MAX));
    Duration: |time| Value::Int(i64::try_from(time.as_millis()).unwrap_or(i64::MAX));
    ErrorCode: |code| Value::Code(code.0);
    Uuid: |id| Value::Uuid(*id);
    str: |text| Value::Text(text.to_owned());
    String: |text| Value::Text(text.clone());
    [u8]: |bytes| Value::Bytes(bytes.to_vec());
    Vec<u8>: |bytes| Value::Bytes(bytes.clone());
    Vec<Value>: |elements| Value::Array(elements.clone());
}

impl<T: ToValue + ?Sized> ToValue for &T {
    fn to_value(&self) -> Value {
        (**self).to_value()
    }
}

impl<T: ToValue> ToValue for Option<T> {
    fn to_value(&self) -> Value {
        self.as_ref().map_or(Value::Null, T::to_value)
    }
}

impl<T: ToValue, const N: usize> ToValue for [T; N] {
    fn to_value(&self) -> Value {
        let mut elements = Vec::new();
        for element in self {
            elements.push(element.to_value());
        }
        Value::Array(elements)
    }
}

pub(crate) const NULL: Value = Value::Null;
pub(crate) const EMPTY: Value = Value::Array(Vec::new());

impl Value {
    /// Converts a struct decoded by `kafka_wire::inspect` to a `Value`. Fields that `version` does
    /// not have become `Absent`.
    pub(crate) fn decoded(value: &StructValue, version: i16) -> Self {
        let fields = value.fields().map(|(field, value)| match value {
            _ if !field.versions.contains(version) => (field.name, Self::Absent),
            inspect::Value::Int(code) if field.name.ends_with("error_code") => {
                (field.name, Self::Code(i16::try_from(*code).unwrap_or(-1)))
            }
            _ => (field.name, Self::decoded_field(value, version)),
        });
        Self::Struct(fields.collect())
    }

    fn decoded_field(value: &inspect::Value, version: i16) -> Self {
        match value {
            inspect::Value::Bool(value) => Self::Bool(*value),
            inspect::Value::Int(value) => Self::Int(*value),
            inspect::Value::Float(value) => Self::Text(value.to_string()),
            inspect::Value::Uuid(id) => Self::Uuid(*id),
            inspect::Value::Text(text) => Self::Text(text.clone()),
            inspect::Value::Bytes(bytes) => Self::Bytes(bytes.clone()),
            inspect::Value::Array(elements) => Self::Array(
                elements.iter().map(|each| Self::decoded_field(each, version)).collect(),
            ),
            inspect::Value::Struct(value) => Self::decoded(value, version),
            _ => Self::Null,
        }
    }

    /// Converts this struct value to the form that `kafka_wire::inspect` encodes. Fields that
    /// `version` does not have are ignored.
    pub(crate) fn to_encode(&self, schema: &'static StructSchema, version: i16) -> StructValue {
        let Self::Struct(fields) = self else {
            panic!("expected a struct value for {}", schema.name)
        };

        let mut result = StructValue::new(schema);
        for (name, value) in fields {
            let found = result.fields_mut().find(|(field, _)| field.name == *name);
            let (field, slot) =
                found.unwrap_or_else(|| panic!("{} has no field {name}", schema.name));
            if field.versions.contains(version) && *value != Self::Absent {
                *slot = value.field_to_encode(&field.ty, version);
            }
        }
        result
    }

    fn field_to_encode(&self, ty: &FieldType, version: i16) -> inspect::Value {
        match (self, ty) {
            (Self::Absent | Self::Null, _) => inspect::Value::Null,
            (Self::Bool(value), _) => inspect::Value::Bool(*value),
            (Self::Int(value), _) => inspect::Value::Int(*value),
            (Self::Code(code), _) => inspect::Value::Int((*code).into()),
            (Self::Uuid(id), _) => inspect::Value::Uuid(*id),
            (Self::Text(text), _) => inspect::Value::Text(text.clone()),
            (Self::Bytes(bytes), _) => inspect::Value::Bytes(bytes.clone()),
            (Self::Array(elements), FieldType::Array(ty)) => inspect::Value::Array(
                elements.iter().map(|each| each.field_to_encode(ty, version)).collect(),
            ),
            (_, FieldType::Struct(schema)) => {
                inspect::Value::Struct(self.to_encode(schema, version))
            }
            _ => panic!("value {self} does not match the field's type"),
        }
    }

    /// Sets every field called `name` to `new`, at any depth. Returns whether any field was found.
    pub(crate) fn replace(&mut self, name: &str, new: &Self) -> bool {
        let mut found = false;
        match self {
            Self::Array(elements) => {
                elements.iter_mut().for_each(|each| found |= each.replace(name, new))
            }
            Self::Struct(fields) => {
                for (field, value) in fields {
                    if *field == name {
                        *value = new.clone();
                        found = true;
                    } else {
                        found |= value.replace(name, new);
                    }
                }
            }
            _ => {}
        }
        found
    }

    /// Searches this value recursively, and returns the first error code that is in `codes`.
    pub(crate) fn error_among(&self, codes: &[ErrorCode]) -> Option<ErrorCode> {
        match self {
            Self::Code(code) => codes.iter().copied().find(|each| each.0 == *code),
            Self::Array(elements) => elements.iter().find_map(|each| each.error_among(codes)),
            Self::Struct(fields) => fields.iter().find_map(|(_, value)| value.error_among(codes)),
            _ => None,
        }
    }
}

impl fmt::Display for Value {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        /// The maximum number of bytes or array elements shown in a failure message.
        const SHOWN: usize = 40;

        match self {
            Self::Absent => f.write_str("nothing"),
            Self::Null => f.write_str("null"),
            Self::Bool(value) => write!(f, "{value}"),
            Self::Int(value) => write!(f, "{value}"),
            Self::Code(code) => match ErrorCode(*code).name() {
                Some(name) => f.write_str(name),
                None => write!(f, "error {code}"),
            },
            Self::Uuid(id) => write!(f, "{id}"),
            Self::Text(text) => write!(f, "{text:?}"),
            Self::Bytes(bytes) if bytes.len() > SHOWN => write!(f, "{} bytes", bytes.len()),
            Self::Bytes(bytes) => write!(f, "b\"{}\"", bytes.escape_ascii()),
            Self::Array(elements) => {
                let shown: Vec<_> = elements.iter().take(SHOWN).map(Self::to_string).collect();
                write!(
                    f,
                    "[{}{}]",
                    shown.join(", "),
                    if elements.len() > SHOWN { ", …" } else { "" }
                )
            }
            Self::Struct(fields) => {
                let present = fields.iter().filter(|(_, value)| *value != Self::Absent);
                let shown: Vec<_> =
                    present.map(|(name, value)| format!("{name}: {value}")).collect();
                write!(f, "{{{}}}", shown.join(", "))
            }
        }
    }
}
