//! Parses JSON by a schema, and passes each value to a [`Target`].

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::{fmt, ptr};

use serde::de::value::MapAccessDeserializer;
use serde::de::{
    self, Deserialize, DeserializeSeed, Deserializer, IgnoredAny, MapAccess, SeqAccess, Visitor,
};
use serde_json::Value as Json;

use super::error::{Error, ErrorKind};
use super::index_set::IndexSet;
use super::key_index::KeyIndex;
use super::scalar::{expected, fits, found_text, is_key, key, keys, parse_text};
use super::unknown_tagged_fields::{UNKNOWN_VARIANT, UNKNOWN_VARIANT_KEY};
use crate::codec::Null;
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

    fn scalar(self, ty: &FieldType, null: Null, value: Scalar<'_>) -> Self::Output;

    fn array<'de, A: SeqAccess<'de>>(
        self,
        elements: Elements<'_, A>,
    ) -> Result<Self::Output, A::Error>;

    fn object<'de, A: MapAccess<'de>>(
        self,
        null: Null,
        entries: Entries<'_, A>,
    ) -> Result<Self::Output, A::Error>;
}

/// Parses `input` as a message in `version`. Also returns the number of unknown variants in it.
pub(super) fn parse<T: Target>(
    schema: &'static MessageSchema,
    input: Input<'_>,
    version: ApiVersion,
    target: T,
) -> Result<(T::Output, usize), Error> {
    if !schema.versions.contains(version) {
        let kind = EncodeErrorKind::UnsupportedVersion { versions: schema.versions };
        return Err(Error::from(EncodeError::new(kind)).in_message(schema, version));
    }
    let mut parser = Parser {
        version,
        ty: FieldType::Struct(&schema.root),
        field: None,
        keys: KeyIndex::default(),
        unknown_variants: 0,
        rejected: None,
        path: Path::default(),
    };
    let seed = Seed { parser: &mut parser, target };
    let output = match input {
        Input::Value(value) => seed.deserialize(value),
        Input::Text(text) => {
            let mut text = serde_json::Deserializer::from_str(text);
            seed.deserialize(&mut text).and_then(|output| text.end().map(|()| output))
        }
    };
    output.map(|output| (output, parser.unknown_variants)).map_err(|error| {
        let kind = parser.rejected.unwrap_or_else(|| ErrorKind::Syntax(error.to_string()));
        Error::new(kind, parser.path).in_message(schema, version)
    })
}

struct Parser {
    version: ApiVersion,
    /// The type of the next value. It is here, so that a [`Seed`] fits in two registers.
    ty: FieldType,
    /// The field of the next value; `None` for an array element or the message.
    field: Option<&'static FieldSchema>,
    keys: KeyIndex,
    unknown_variants: usize,
    /// Why the input was rejected, unless the deserializer did that. Its errors hold only text.
    rejected: Option<ErrorKind>,
    /// The path of the error, which grows as the error propagates.
    path: Path,
}

impl Parser {
    /// Prepares to read a value of type `ty` into `target`.
    #[inline(always)]
    fn seed<T>(
        &mut self,
        ty: FieldType,
        field: Option<&'static FieldSchema>,
        target: T,
    ) -> Seed<'_, T> {
        (self.ty, self.field) = (ty, field);
        Seed { parser: self, target }
    }

    /// The encoding of null for the next value.
    #[inline(always)]
    fn null(&self) -> Null {
        self.field.map_or(Null::Never, |field| field.null(self.version))
    }

    /// Describes the next value, for an error message.
    fn expected(&self) -> String {
        expected(&self.ty, self.field.is_some_and(is_ever_nullable))
    }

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
        let seed = self.parser.seed(*self.ty, None, target);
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
    position: Position,
    /// The fields whose key was not in place.
    seen: IndexSet,
    /// Whether every inline field so far was in place.
    is_in_order: bool,
}

/// How far the keys of an object have followed the schema order.
struct Position {
    schema: &'static StructSchema,
    /// The fields from the first inline field whose key was not in place.
    rest: &'static [FieldSchema],
}

/// A key of an object.
#[derive(Clone, Copy)]
pub(super) struct Entry {
    pub(super) field: &'static FieldSchema,
    /// Whether the field is inline, and the inline fields up to it came in schema order.
    pub(super) is_in_place: bool,
}

impl<'de, A: MapAccess<'de>> Entries<'_, A> {
    pub(super) fn version(&self) -> ApiVersion {
        self.parser.version
    }

    pub(super) fn schema(&self) -> &'static StructSchema {
        self.position.schema
    }

    /// The index of one of the object's fields. An unknown variant comes after all of them.
    pub(super) fn index_of(&self, field: &FieldSchema) -> usize {
        let fields = self.schema().fields;
        fields.element_offset(field).unwrap_or(fields.len())
    }

    /// The index of the first inline field whose key was not in place, or the number of fields.
    fn next_index(&self) -> usize {
        self.schema().fields.len() - self.position.rest.len()
    }

    /// Reads the next key. Returns `None` at the end of the object. Rejects unknown, duplicate and
    /// missing keys.
    #[inline(always)]
    pub(super) fn next_key(&mut self) -> Result<Option<Entry>, A::Error> {
        while let [field, rest @ ..] = self.position.rest
            && !field.is_positional(self.version())
        {
            self.position.rest = rest;
        }
        let key = Key { parser: self.parser, position: &self.position };
        let Some(field) = self.map.next_key_seed(key)? else {
            if !self.position.rest.is_empty() {
                self.check_complete()?;
            }
            return Ok(None);
        };
        if let [next, rest @ ..] = self.position.rest
            && ptr::eq(next, field)
            && self.is_in_order
        {
            self.position.rest = rest;
            return Ok(Some(Entry { field, is_in_place: true }));
        }
        self.remember(field)?;
        Ok(Some(Entry { field, is_in_place: false }))
    }

    /// Passes the value of the key just read to `target`.
    #[inline(always)]
    pub(super) fn value<T: Target>(
        &mut self,
        field: &'static FieldSchema,
        target: T,
    ) -> Result<T::Output, A::Error> {
        let seed = self.parser.seed(field.ty, Some(field), target);
        let value = self.map.next_value_seed(seed);
        value.inspect_err(|_| self.parser.path.push_outer(PathSegment::Field(field)))
    }

    /// Records a key that is not in place, and rejects it if it is a duplicate.
    #[inline]
    fn remember(&mut self, field: &FieldSchema) -> Result<(), A::Error> {
        let index = self.index_of(field);
        let is_inline = field.is_positional(self.version());
        if is_inline && index < self.next_index() || self.seen.contains(index) {
            return Err(self.parser.reject_duplicate(field));
        }
        self.seen.insert(index);
        self.is_in_order &= !is_inline;
        Ok(())
    }

    /// Checks that every inline field had a key.
    fn check_complete(&mut self) -> Result<(), A::Error> {
        let mut rest = (self.next_index()..).zip(self.position.rest);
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

/// Looks a key up. It tries the next field first, because keys are usually in schema order.
struct Key<'p> {
    parser: &'p mut Parser,
    position: &'p Position,
}

impl<'de> DeserializeSeed<'de> for Key<'_> {
    type Value = &'static FieldSchema;

    #[inline]
    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<Self::Value, D::Error> {
        deserializer.deserialize_str(self)
    }
}

impl Visitor<'_> for Key<'_> {
    type Value = &'static FieldSchema;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&keys(self.position.schema.fields))
    }

    #[inline(always)]
    fn visit_str<E: de::Error>(self, name: &str) -> Result<Self::Value, E> {
        match self.position.rest.first() {
            Some(field) if is_key(field, name) => Ok(field),
            _ => self.search(name),
        }
    }
}

impl Key<'_> {
    #[inline(never)]
    fn search<E: de::Error>(self, name: &str) -> Result<&'static FieldSchema, E> {
        let schema = self.position.schema;
        let found = self.parser.keys.find(schema, name).and_then(|index| schema.fields.get(index));
        if found.is_none() && schema.is_enum() && name == UNKNOWN_VARIANT_KEY {
            self.parser.unknown_variants += 1;
            return Ok(&UNKNOWN_VARIANT);
        }
        found.ok_or_else(|| self.parser.reject(keys(schema.fields), found_text(name)))
    }
}

/// Checks one JSON value against the type that the parser expects, and passes it to `target`.
struct Seed<'p, T> {
    parser: &'p mut Parser,
    target: T,
}

impl<T: Target> Seed<'_, T> {
    #[inline(always)]
    fn accept<E>(self, value: Scalar<'_>) -> Result<T::Output, E> {
        let ty = self.parser.ty;
        self.accept_as(&ty, value)
    }

    /// Same as [`accept`](Self::accept), for a caller that knows the type at compile time.
    #[inline(always)]
    fn accept_as<E>(self, ty: &FieldType, value: Scalar<'_>) -> Result<T::Output, E> {
        Ok(self.target.scalar(ty, self.parser.null(), value))
    }

    #[inline(always)]
    fn integer<E: de::Error>(self, ty: &FieldType, value: i64) -> Result<T::Output, E> {
        match fits(ty, value) {
            true => self.accept_as(ty, Scalar::Int(value)),
            false => self.reject(value),
        }
    }

    /// Same as [`integer`](Self::integer), but not inlined.
    #[inline(never)]
    fn rare_integer<E: de::Error>(self, ty: &FieldType, value: i64) -> Result<T::Output, E> {
        self.integer(ty, value)
    }

    /// Reads a JSON string for a type other than a string.
    #[inline(never)]
    fn encoded_text<E: de::Error>(self, text: &str) -> Result<T::Output, E> {
        match parse_text(&self.parser.ty, text, &mut Vec::new()) {
            Some(value) => self.accept(value),
            None => self.reject(found_text(text)),
        }
    }

    #[cold]
    #[inline(never)]
    fn reject<E: de::Error>(self, found: impl fmt::Display) -> Result<T::Output, E> {
        Err(self.parser.reject(self.parser.expected(), found.to_string()))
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
        f.write_str(&self.parser.expected())
    }

    fn visit_unit<E: de::Error>(self) -> Result<T::Output, E> {
        match self.parser.field.is_some_and(is_ever_nullable) {
            true => self.accept(Scalar::Null),
            false => self.reject("null"),
        }
    }

    fn visit_bool<E: de::Error>(self, value: bool) -> Result<T::Output, E> {
        match self.parser.ty {
            FieldType::Bool => self.accept_as(&FieldType::Bool, Scalar::Bool(value)),
            _ => self.reject(value),
        }
    }

    #[inline(always)]
    fn visit_i64<E: de::Error>(self, value: i64) -> Result<T::Output, E> {
        // With a constant type, LLVM folds the width and the range.
        match self.parser.ty {
            FieldType::Int8 => self.integer(&FieldType::Int8, value),
            FieldType::Int16 => self.integer(&FieldType::Int16, value),
            FieldType::Int32 => self.integer(&FieldType::Int32, value),
            FieldType::Int64 => self.integer(&FieldType::Int64, value),
            ty => self.rare_integer(&ty, value),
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
        match self.parser.ty {
            FieldType::Float64 => self.accept(Scalar::Float(value)),
            _ => self.reject(Json::from(value)),
        }
    }

    #[inline]
    fn visit_str<E: de::Error>(self, text: &str) -> Result<T::Output, E> {
        if matches!(self.parser.ty, FieldType::String) {
            return self.accept_as(&FieldType::String, Scalar::Text(text));
        }
        self.encoded_text(text)
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut seq: A) -> Result<T::Output, A::Error> {
        if let FieldType::Array(ty) = self.parser.ty {
            return self.target.array(Elements { parser: self.parser, seq, ty, count: 0 });
        }
        let mut length = 0_usize;
        while seq.next_element::<IgnoredAny>()?.is_some() {
            length += 1;
        }
        self.reject(format_args!("an array of length {length}"))
    }

    fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<T::Output, A::Error> {
        match self.parser.ty {
            FieldType::Struct(schema) => {
                let Self { parser, target } = self;
                let position = Position { schema, rest: schema.fields };
                let seen = IndexSet::default();
                target.object(
                    parser.null(),
                    Entries { parser, map, position, seen, is_in_order: true },
                )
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
