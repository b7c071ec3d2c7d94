//! Parses JSON by a schema, and passes each value to a [`Target`].

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt;

use serde::de::value::MapAccessDeserializer;
use serde::de::{
    self, Deserialize, DeserializeSeed, Deserializer, IgnoredAny, MapAccess, SeqAccess, Visitor,
};
use serde_json::Value as Json;

use super::error::{Error, ErrorKind};
use super::index_set::IndexSet;
use super::scalar::{expected, fits, found_text, is_key, key, keys, parse_text};
use crate::codec::by_schema::Scalar;
use crate::error::{EncodeError, EncodeErrorKind, Path, PathSegment};
use crate::schema::{FieldSchema, FieldType, MessageSchema, StructSchema};
use crate::version::ApiVersion;

/// The JSON to parse.
#[derive(Clone, Copy)]
pub(super) enum Input<'a> {
    Text(&'a str),
    Value(&'a Json),
}

/// What one JSON value becomes. The value has already been checked against its type.
pub(super) trait Target {
    type Output;

    fn scalar(self, ty: &FieldType, value: Scalar<'_>) -> Self::Output;

    fn array<'de, A: SeqAccess<'de>>(
        self,
        elements: Elements<'_, A>,
    ) -> Result<Self::Output, A::Error>;

    fn object<'de, A: MapAccess<'de>>(
        self,
        entries: Entries<'_, A>,
    ) -> Result<Self::Output, A::Error>;
}

/// Parses `input` as a message in `version`.
pub(super) fn parse<T: Target>(
    schema: &'static MessageSchema,
    input: Input<'_>,
    version: ApiVersion,
    target: T,
) -> Result<T::Output, Error> {
    if !schema.versions.contains(version) {
        let kind = EncodeErrorKind::UnsupportedVersion { versions: schema.versions };
        return Err(Error::from(EncodeError::new(kind)).in_message(schema, version));
    }
    let mut parser = Parser { version, rejected: None, path: Path::default() };
    let ty = &FieldType::Struct(&schema.root);
    let seed = Seed { parser: &mut parser, ty, nullable: false, target };
    let output = match input {
        Input::Value(value) => seed.deserialize(value),
        Input::Text(text) => {
            let mut text = serde_json::Deserializer::from_str(text);
            seed.deserialize(&mut text).and_then(|output| text.end().map(|()| output))
        }
    };
    output.map_err(|error| {
        let kind = parser.rejected.unwrap_or_else(|| ErrorKind::Syntax(error.to_string()));
        Error::new(kind, parser.path).in_message(schema, version)
    })
}

struct Parser {
    version: ApiVersion,
    /// Why the input was rejected, unless the deserializer did that. Its errors hold only text.
    rejected: Option<ErrorKind>,
    /// The path of the error, which grows as the error propagates.
    path: Path,
}

impl Parser {
    #[cold]
    fn reject<E: de::Error>(&mut self, expected: String, found: String) -> E {
        self.rejected = Some(ErrorKind::Unexpected { expected, found });
        E::custom("")
    }

    #[cold]
    fn reject_duplicate<E: de::Error>(&mut self, field: &FieldSchema) -> E {
        self.reject("each key once".into(), format!("the duplicate key {:?}", key(field)))
    }
}

/// The elements of a JSON array.
pub(super) struct Elements<'p, A> {
    parser: &'p mut Parser,
    seq: A,
    ty: &'static FieldType,
    /// The number of elements read so far.
    pub(super) count: usize,
}

impl<'de, A: SeqAccess<'de>> Elements<'_, A> {
    /// Passes the next element to `target`. Returns `None` at the end of the array.
    #[inline(always)]
    pub(super) fn next<T: Target>(&mut self, target: T) -> Result<Option<T::Output>, A::Error> {
        let seed = Seed { parser: self.parser, ty: self.ty, nullable: false, target };
        let element = self.seq.next_element_seed(seed);
        let element =
            element.inspect_err(|_| self.parser.path.push_outer(PathSegment::Index(self.count)))?;
        self.count += usize::from(element.is_some());
        Ok(element)
    }
}

/// The entries of a JSON object, in the order of the input.
pub(super) struct Entries<'p, A> {
    parser: &'p mut Parser,
    map: A,
    pub(super) schema: &'static StructSchema,
    /// The fields whose key was not in place.
    seen: IndexSet,
    /// The index of the first inline field whose key was not in place, or the number of fields.
    next: usize,
    /// Whether every inline field so far was in place.
    is_in_order: bool,
}

/// A key of an object.
#[derive(Clone, Copy)]
pub(super) struct Entry {
    pub(super) field: &'static FieldSchema,
    pub(super) index: usize,
    /// Whether the field is inline, and the inline fields up to it came in schema order.
    pub(super) is_in_place: bool,
}

impl<'de, A: MapAccess<'de>> Entries<'_, A> {
    pub(super) fn version(&self) -> ApiVersion {
        self.parser.version
    }

    /// Reads the next key. Returns `None` at the end of the object. Rejects unknown, duplicate and
    /// missing keys.
    #[inline(always)]
    pub(super) fn next_key(&mut self) -> Result<Option<Entry>, A::Error> {
        let fields = self.schema.fields;
        while fields.get(self.next).is_some_and(|field| !field.is_positional(self.version())) {
            self.next += 1;
        }
        let key = Key { parser: self.parser, fields, next: self.next };
        let Some((index, field)) = self.map.next_key_seed(key)? else {
            if self.next < fields.len() {
                self.check_complete()?;
            }
            return Ok(None);
        };
        let is_in_place = index == self.next && self.is_in_order;
        match is_in_place {
            true => self.next += 1,
            false => self.remember(index, field)?,
        }
        Ok(Some(Entry { field, index, is_in_place }))
    }

    /// Passes the value of the key just read to `target`.
    #[inline(always)]
    pub(super) fn value<T: Target>(
        &mut self,
        field: &'static FieldSchema,
        target: T,
    ) -> Result<T::Output, A::Error> {
        let nullable = is_ever_nullable(field);
        let seed = Seed { parser: self.parser, ty: &field.ty, nullable, target };
        let value = self.map.next_value_seed(seed);
        value.inspect_err(|_| self.parser.path.push_outer(PathSegment::Field(field)))
    }

    /// Records a key that is not in place, and rejects it if it is a duplicate.
    #[inline]
    fn remember(&mut self, index: usize, field: &FieldSchema) -> Result<(), A::Error> {
        let is_inline = field.is_positional(self.version());
        if is_inline && index < self.next || self.seen.contains(index) {
            return Err(self.parser.reject_duplicate(field));
        }
        self.seen.insert(index);
        self.is_in_order &= !is_inline;
        Ok(())
    }

    /// Checks that every inline field had a key.
    fn check_complete(&mut self) -> Result<(), A::Error> {
        let mut rest = self.schema.fields.iter().enumerate().skip(self.next);
        let missing = rest.find(|(index, field)| {
            field.is_positional(self.version()) && !self.seen.contains(*index)
        });
        let Some((_, field)) = missing else { return Ok(()) };
        self.parser.path.push_outer(PathSegment::Field(field));
        Err(self.parser.reject(expected(&field.ty, is_ever_nullable(field)), "no such key".into()))
    }
}

/// Whether the field is nullable in any version. The encoder later checks the specific version.
fn is_ever_nullable(field: &FieldSchema) -> bool {
    !field.nullable_versions.is_empty()
}

/// Looks a key up in `fields`. It tries index `next` first, because keys are usually in schema order.
struct Key<'p> {
    parser: &'p mut Parser,
    fields: &'static [FieldSchema],
    next: usize,
}

impl<'de> DeserializeSeed<'de> for Key<'_> {
    type Value = (usize, &'static FieldSchema);

    #[inline]
    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<Self::Value, D::Error> {
        deserializer.deserialize_str(self)
    }
}

impl Visitor<'_> for Key<'_> {
    type Value = (usize, &'static FieldSchema);

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&keys(self.fields))
    }

    #[inline(always)]
    fn visit_str<E: de::Error>(self, name: &str) -> Result<Self::Value, E> {
        match self.fields.get(self.next) {
            Some(field) if is_key(field, name) => Ok((self.next, field)),
            _ => self.search(name),
        }
    }
}

impl Key<'_> {
    #[inline(never)]
    fn search<E: de::Error>(self, name: &str) -> Result<(usize, &'static FieldSchema), E> {
        let found = self.fields.iter().enumerate().find(|(_, field)| is_key(field, name));
        found.ok_or_else(|| self.parser.reject(keys(self.fields), found_text(name)))
    }
}

/// Checks one JSON value against `ty`, and passes it to `target`.
struct Seed<'p, T> {
    parser: &'p mut Parser,
    ty: &'p FieldType,
    nullable: bool,
    target: T,
}

impl<T: Target> Seed<'_, T> {
    #[inline(always)]
    fn accept<E>(self, value: Scalar<'_>) -> Result<T::Output, E> {
        Ok(self.target.scalar(self.ty, value))
    }

    #[inline(always)]
    fn integer<E: de::Error>(self, ty: &FieldType, value: i64) -> Result<T::Output, E> {
        match fits(ty, value) {
            true => Ok(self.target.scalar(ty, Scalar::Int(value))),
            false => self.reject(value),
        }
    }

    #[cold]
    #[inline(never)]
    fn reject<E: de::Error>(self, found: impl fmt::Display) -> Result<T::Output, E> {
        Err(self.parser.reject(expected(self.ty, self.nullable), found.to_string()))
    }
}

impl<'de, T: Target> DeserializeSeed<'de> for Seed<'_, T> {
    type Value = T::Output;

    #[inline]
    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<T::Output, D::Error> {
        deserializer.deserialize_any(self)
    }
}

impl<'de, T: Target> Visitor<'de> for Seed<'_, T> {
    type Value = T::Output;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&expected(self.ty, self.nullable))
    }

    fn visit_unit<E: de::Error>(self) -> Result<T::Output, E> {
        match self.nullable {
            true => self.accept(Scalar::Null),
            false => self.reject("null"),
        }
    }

    fn visit_bool<E: de::Error>(self, value: bool) -> Result<T::Output, E> {
        match self.ty {
            FieldType::Bool => Ok(self.target.scalar(&FieldType::Bool, Scalar::Bool(value))),
            _ => self.reject(value),
        }
    }

    #[inline(always)]
    fn visit_i64<E: de::Error>(self, value: i64) -> Result<T::Output, E> {
        // With a constant type, LLVM folds the width and the range.
        match self.ty {
            FieldType::Int8 => self.integer(&FieldType::Int8, value),
            FieldType::Int16 => self.integer(&FieldType::Int16, value),
            FieldType::Int32 => self.integer(&FieldType::Int32, value),
            FieldType::Int64 => self.integer(&FieldType::Int64, value),
            ty => self.integer(ty, value),
        }
    }

    #[inline(always)]
    fn visit_u64<E: de::Error>(self, value: u64) -> Result<T::Output, E> {
        match value.try_into() {
            Ok(value) => self.visit_i64(value),
            Err(_) => self.reject(value),
        }
    }

    fn visit_f64<E: de::Error>(self, value: f64) -> Result<T::Output, E> {
        match self.ty {
            FieldType::Float64 => self.accept(Scalar::Float(value)),
            _ => self.reject(Json::from(value)),
        }
    }

    #[inline]
    fn visit_str<E: de::Error>(self, text: &str) -> Result<T::Output, E> {
        if matches!(self.ty, FieldType::String) {
            return Ok(self.target.scalar(&FieldType::String, Scalar::Text(text)));
        }
        match parse_text(self.ty, text, &mut Vec::new()) {
            Some(value) => self.accept(value),
            None => self.reject(found_text(text)),
        }
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut seq: A) -> Result<T::Output, A::Error> {
        if let FieldType::Array(ty) = self.ty {
            return self.target.array(Elements { parser: self.parser, seq, ty, count: 0 });
        }
        let mut length = 0_usize;
        while seq.next_element::<IgnoredAny>()?.is_some() {
            length += 1;
        }
        self.reject(format_args!("an array of length {length}"))
    }

    fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<T::Output, A::Error> {
        match *self.ty {
            FieldType::Struct(schema) => {
                let Self { parser, target, .. } = self;
                let seen = IndexSet::default();
                target.object(Entries { parser, map, schema, seen, next: 0, is_in_order: true })
            }
            // With its `arbitrary_precision` feature, `serde_json` presents a float as a map.
            FieldType::Float64 => {
                match serde_json::Number::deserialize(MapAccessDeserializer::new(map)) {
                    Ok(number) => match number.as_f64().filter(|_| number.is_f64()) {
                        Some(value) => self.accept(Scalar::Float(value)),
                        None => self.reject(number),
                    },
                    Err(_) => self.reject("an object"),
                }
            }
            _ => self.reject("an object"),
        }
    }
}
