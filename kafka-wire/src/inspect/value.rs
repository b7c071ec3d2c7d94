//! Dynamically typed message values.

use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

use uuid::Uuid;

use crate::codec::Codec;
use crate::codec::by_schema::Scalar;
use crate::debug::Brief;
use crate::schema::{DefaultValue, FieldSchema, FieldType, StructSchema};
use crate::secret::fields::{CONFIG_NAME, CONFIG_VALUE, is_config, is_named, is_secret};
use crate::secret::{HIDDEN, is_secret_config};
use crate::tagged::TaggedFields;

/// A value of any [`FieldType`].
#[derive(Clone, PartialEq)]
#[non_exhaustive]
pub enum Value {
    /// A null string, bytes, records, array or struct.
    Null,
    /// A bool.
    Bool(bool),
    /// A value of an integer type.
    Int(i64),
    /// A float64.
    Float(f64),
    /// A UUID.
    Uuid(Uuid),
    /// A string.
    Text(String),
    /// Bytes or records.
    Bytes(Vec<u8>),
    /// An array.
    Array(Vec<Self>),
    /// A struct.
    Struct(StructValue),
}

/// A dynamically typed struct. It holds a value for every field in the schema, regardless of
/// version.
#[derive(Clone)]
pub struct StructValue {
    schema: &'static StructSchema,
    /// One value for each field of the schema. After them come the indexes of the fields that are
    /// [present with their default](Self::keep_present), in ascending order. A separate list would
    /// enlarge every [`Value`].
    pub(super) fields: Vec<Value>,
    /// The unknown tagged fields.
    pub unknown_tagged_fields: TaggedFields,
}

impl StructValue {
    /// Creates a value with the defaults of the struct's fields.
    #[must_use]
    pub fn new(schema: &'static StructSchema) -> Self {
        Self {
            schema,
            fields: schema.fields.iter().map(Value::default_of).collect(),
            unknown_tagged_fields: TaggedFields::new(),
        }
    }

    /// The struct's schema.
    #[must_use]
    pub fn schema(&self) -> &'static StructSchema {
        self.schema
    }

    /// The fields and their values, in schema order.
    pub fn fields(&self) -> impl Iterator<Item = (&'static FieldSchema, &Value)> {
        self.schema.fields.iter().zip(&self.fields)
    }

    /// The mutable version of [`fields`](Self::fields).
    pub fn fields_mut(&mut self) -> impl Iterator<Item = (&'static FieldSchema, &mut Value)> {
        self.schema.fields.iter().zip(&mut self.fields)
    }

    /// Looks up a field's value by schema name, falling back to its Rust name.
    #[must_use]
    pub fn get(&self, name: &str) -> Option<&Value> {
        self.fields.get(self.place(name)?)
    }

    /// The mutable version of [`get`](Self::get).
    pub fn get_mut(&mut self, name: &str) -> Option<&mut Value> {
        let place = self.place(name)?;
        self.fields.get_mut(place)
    }

    /// The value of field `index`.
    pub(crate) fn at_mut(&mut self, index: usize) -> Option<&mut Value> {
        self.fields.get_mut(index)
    }

    /// Records that field `index` was in the input. An `optional` field then keeps its tag even if
    /// it holds its default, because it is not `None`. So does a field with a placeholder.
    pub(crate) fn keep_present(&mut self, index: usize) {
        let is_marked = |(field, value): (&FieldSchema, &Value)| {
            field.sends_default() && value.is_default_of(field)
        };
        if self.schema.fields.get(index).zip(self.fields.get(index)).is_some_and(is_marked)
            && let Err(earlier) = self.find_mark(index)
        {
            self.fields.reserve_exact(1);
            self.fields.insert(self.schema.fields.len() + earlier, mark(index));
        }
    }

    /// Whether field `index` needs its tag in `version`, whatever its value.
    pub(crate) fn keeps_tag(&self, index: usize, version: i16) -> bool {
        self.is_kept(index)
            && self.schema.fields.get(index).is_some_and(|field| field.is_tagged(version))
    }

    fn is_kept(&self, index: usize) -> bool {
        self.find_mark(index).is_ok()
    }

    /// The position of `index` among the marks, or else the position at which to insert it.
    fn find_mark(&self, index: usize) -> Result<usize, usize> {
        let marks = self.fields.get(self.schema.fields.len()..).unwrap_or_default();
        marks.binary_search_by_key(&Some(index), |mark| match mark {
            Value::Int(index) => usize::try_from(*index).ok(),
            _ => None,
        })
    }

    pub(super) fn place(&self, name: &str) -> Option<usize> {
        let fields = self.schema.fields;
        let by_schema = fields.iter().position(|field| field.schema_name == name);
        by_schema.or_else(|| fields.iter().position(|field| field.name == name))
    }
}

fn mark(index: usize) -> Value {
    Value::Int(index.try_into().unwrap_or(i64::MAX))
}

impl fmt::Debug for StructValue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut debug = f.debug_struct(self.schema.name);
        let has_secret_name = is_config(self.schema)
            && self.fields().any(|(field, value)| {
                is_named(field, CONFIG_NAME)
                    && matches!(value, Value::Text(name) if is_secret_config(name))
            });
        for (field, value) in self.fields() {
            let is_hidden = is_secret(field) || has_secret_name && is_named(field, CONFIG_VALUE);
            match is_hidden && *value != Value::Null {
                true => debug.field(field.schema_name, &format_args!("{HIDDEN}")),
                false => debug.field(field.schema_name, value),
            };
        }
        if !self.unknown_tagged_fields.is_empty() {
            debug.field("unknown_tagged_fields", &self.unknown_tagged_fields);
        }
        debug.finish()
    }
}

impl fmt::Debug for Value {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Null => f.write_str("Null"),
            Self::Bool(value) => f.debug_tuple("Bool").field(value).finish(),
            Self::Int(value) => f.debug_tuple("Int").field(value).finish(),
            Self::Float(value) => f.debug_tuple("Float").field(value).finish(),
            Self::Uuid(value) => f.debug_tuple("Uuid").field(value).finish(),
            Self::Text(text) => f.debug_tuple("Text").field(text).finish(),
            Self::Bytes(bytes) => f.debug_tuple("Bytes").field(&Brief(bytes)).finish(),
            Self::Array(elements) => f.debug_tuple("Array").field(elements).finish(),
            Self::Struct(value) => f.debug_tuple("Struct").field(value).finish(),
        }
    }
}

/// Compares the field values and unknown tagged fields. The schemas are assumed to be the same, and
/// are not compared.
impl PartialEq for StructValue {
    fn eq(&self, other: &Self) -> bool {
        self.fields == other.fields && self.unknown_tagged_fields == other.unknown_tagged_fields
    }
}

impl Value {
    /// The field's default.
    #[must_use]
    pub fn default_of(field: &FieldSchema) -> Self {
        match (field.default, &field.ty) {
            (DefaultValue::Null, _) => Self::Null,
            (DefaultValue::Unset, _) if !field.nullable_versions.is_empty() => Self::Null,
            (default, FieldType::Float64) => Self::Float(f64::from_default(default)),
            (default, FieldType::Uuid) => Self::Uuid(Uuid::from_default(default)),
            (DefaultValue::Bool(value), _) => Self::Bool(value),
            (DefaultValue::Int(value), _) => Self::Int(value),
            (DefaultValue::Text(text), _) => Self::Text(text.into()),
            (_, ty) => Self::zero(ty),
        }
    }

    /// Returns the zero or empty value of `ty`. For a struct, every field has its default.
    #[must_use]
    pub fn zero(ty: &FieldType) -> Self {
        match ty {
            FieldType::Bool => Self::Bool(false),
            FieldType::Float64 => Self::Float(0.0),
            FieldType::Uuid => Self::Uuid(Uuid::nil()),
            FieldType::String => Self::Text(String::new()),
            FieldType::Bytes | FieldType::Records => Self::Bytes(Vec::new()),
            FieldType::Array(_) => Self::Array(Vec::new()),
            FieldType::Struct(schema) => Self::Struct(StructValue::new(schema)),
            _integer => Self::Int(0),
        }
    }

    #[inline]
    pub(crate) fn from_scalar(scalar: Scalar<'_>) -> Self {
        match scalar {
            Scalar::Null => Self::Null,
            Scalar::Bool(value) => Self::Bool(value),
            Scalar::Int(value) => Self::Int(value),
            Scalar::Float(value) => Self::Float(value),
            Scalar::Uuid(value) => Self::Uuid(value),
            Scalar::Text(text) => Self::Text(text.into()),
            Scalar::Bytes(bytes) => Self::Bytes(bytes.into()),
        }
    }

    /// Returns `None` for a struct or an array.
    pub(super) fn as_scalar(&self) -> Option<Scalar<'_>> {
        Some(match self {
            Self::Null => Scalar::Null,
            Self::Bool(value) => Scalar::Bool(*value),
            Self::Int(value) => Scalar::Int(*value),
            Self::Float(value) => Scalar::Float(*value),
            Self::Uuid(value) => Scalar::Uuid(*value),
            Self::Text(text) => Scalar::Text(text),
            Self::Bytes(bytes) => Scalar::Bytes(bytes),
            Self::Array(_) | Self::Struct(_) => return None,
        })
    }

    /// Whether this value equals the field's default. As in Kafka, a NaN value does not equal a NaN
    /// default. The exception is a field that uses NaN to encode `None`.
    pub(crate) fn is_default_of(&self, field: &FieldSchema) -> bool {
        match (self, Self::default_of(field)) {
            (Self::Float(value), Self::Float(default)) if default.is_nan() => {
                value.is_nan() && (field.optional || field.rust.has_sentinel)
            }
            (Self::Struct(value), Self::Struct(default)) => {
                value.unknown_tagged_fields.is_empty()
                    && value.fields.len() == default.fields.len()
                    && value
                        .fields
                        .iter()
                        .zip(default.schema.fields)
                        .all(|(value, field)| value.is_default_of(field))
            }
            (_, default) => *self == default,
        }
    }
}
