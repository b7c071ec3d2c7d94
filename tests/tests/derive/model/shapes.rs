//! Describes types and values, without any code of the library.

use std::ops::RangeInclusive;

pub(super) type Versions = RangeInclusive<i16>;

pub(super) struct Message {
    pub(super) versions: Versions,
    /// The first flexible version, which may be above `versions`.
    pub(super) flexible: i16,
    pub(super) root: Struct,
    /// The next release of `root`, with one change in each field.
    pub(super) mutant: Struct,
    pub(super) source: String,
}

/// A struct, or an enum with data, which has a tagged field for each variant.
#[derive(Clone)]
pub(super) struct Struct {
    pub(super) fields: Vec<Field>,
    pub(super) is_enum: bool,
    pub(super) keeps_unknown_tags: bool,
}

#[derive(Clone)]
pub(super) struct Field {
    /// The schema name, in lower case.
    pub(super) name: String,
    pub(super) ty: Type,
    pub(super) versions: Versions,
    /// The tag, and the first version in which the field is tagged.
    pub(super) tag: Option<(u32, i16)>,
    pub(super) null: Null,
    pub(super) outer: Outer,
    /// The default on the wire, whether it is written or implied.
    pub(super) default: Value,
    pub(super) ignorable: bool,
    pub(super) skip: bool,
    pub(super) is_never_compact: bool,
    /// The attributes, except `with`.
    pub(super) keys: Vec<String>,
}

/// A field's type. A newtype, a `Box` and an adapter change how it is written, but not its values.
#[derive(Clone)]
pub(super) struct Type {
    pub(super) rust: String,
    pub(super) with: Option<String>,
    pub(super) wire: Wire,
    /// The `default` of a newtype.
    pub(super) declared: Option<Value>,
    /// Whether a newtype has the adapter, and not the field.
    pub(super) is_newtype: bool,
    /// Whether the type implements `Ord` and `Hash`.
    pub(super) is_key: bool,
    /// The first version in which a field can have this type.
    pub(super) first: i16,
}

#[derive(Clone)]
pub(super) enum Wire {
    Scalar(Scalar),
    Array(Box<Type>, Keys),
    Struct(Struct),
}

#[derive(Clone)]
pub(super) struct Scalar {
    pub(super) kind: Kind,
    /// Whether the Rust type can hold this value.
    pub(super) accepts: fn(&Value) -> bool,
    pub(super) placeholder: Option<Value>,
}

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Kind {
    Bool,
    /// An integer of so many bytes.
    Int(usize),
    Unsigned(usize),
    Float,
    Uuid,
    Text,
    Bytes,
}

/// What a set or map requires of its elements, or of their first fields.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Keys {
    None,
    Distinct,
    Sorted,
}

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Null {
    Never,
    /// An `Option` that can be null from this version on.
    From(i16),
    AsEmpty,
}

/// The attribute that gives the field an `Option` around all else.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Outer {
    Neither,
    Optional,
    None,
}

/// A Rust value, in which each scalar is given by its value on the wire.
#[derive(Debug, Clone, PartialEq, PartialOrd)]
pub(super) enum Value {
    /// An integer, or a bool as 0 or 1.
    Int(i64),
    /// A float64, or milliseconds with a fraction.
    Float(f64),
    Text(String),
    /// Bytes, or a UUID.
    Bytes(Vec<u8>),
    Array(Vec<Self>),
    /// The fields, and the unknown tagged fields.
    Struct(Vec<Self>, Vec<(u32, Vec<u8>)>),
    None,
    Some(Box<Self>),
}

impl Value {
    pub(super) fn some(self) -> Self {
        Self::Some(Box::new(self))
    }

    /// The value inside all `Some`s.
    pub(super) fn unwrapped(&self) -> &Self {
        if let Self::Some(value) = self { value.unwrapped() } else { self }
    }

    /// The elements of an array, or the fields of a struct.
    pub(super) fn parts(&self) -> &[Self] {
        if let Self::Array(parts) | Self::Struct(parts, _) = self { parts } else { &[] }
    }

    /// The key of a map's entry, or else the value itself.
    pub(super) fn key(&self) -> &Self {
        self.parts().first().unwrap_or(self)
    }

    /// The indexes of an enum's variants that are present.
    pub(super) fn variants(&self) -> impl Iterator<Item = usize> {
        (0..self.parts().len()).filter(|at| !matches!(self.parts()[*at], Self::None | Self::Int(0)))
    }
}

impl Type {
    pub(super) fn new(rust: String, wire: Wire, first: i16) -> Self {
        Self { rust, with: None, wire, declared: None, is_newtype: false, is_key: false, first }
    }

    pub(super) fn kind(&self) -> Option<Kind> {
        if let Wire::Scalar(scalar) = &self.wire { Some(scalar.kind) } else { None }
    }

    pub(super) fn has_struct(&self) -> bool {
        match &self.wire {
            Wire::Array(element, _) => element.has_struct(),
            wire => matches!(wire, Wire::Struct(_)),
        }
    }
}

impl Kind {
    /// The values that fields and defaults of this type take. The first one is zero or empty.
    pub(super) fn samples(self) -> Vec<Value> {
        let texts =
            ["", "0.0.0.0", "0.0.0.0:0", "10.0.0.1", "10.0.0.1:9092", "3", "7", "null", "é"];
        match self {
            Self::Bool => [0, 1].map(Value::Int).into(),
            Self::Int(_) | Self::Unsigned(_) => {
                [0, -2, -1, 1, 2, 3, 300, i32::MAX.into(), 1 << 31].map(Value::Int).into()
            }
            Self::Float => [0.0, -1.0, 0.5].map(Value::Float).into(),
            Self::Uuid => [0, 0xff].map(|byte| Value::Bytes(vec![byte; 16])).into(),
            Self::Text => texts.map(|text| Value::Text(text.to_owned())).into(),
            Self::Bytes => {
                [&[][..], &[0, 0], &[1, 2], &[7; 130]].map(Vec::from).map(Value::Bytes).into()
            }
        }
    }

    pub(super) fn fits(self, value: &Value) -> bool {
        match (self, value) {
            (Self::Int(bytes), Value::Int(number)) => matches!(number >> (bytes * 8 - 1), -1 | 0),
            (Self::Unsigned(bytes), Value::Int(number)) => number >> (bytes * 8) == 0,
            _ => true,
        }
    }
}
