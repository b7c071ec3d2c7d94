//! Reads the parts of a request that its error response echoes.

use super::error_fields::{can_echo, has_null_default};
use crate::codec::Reader;
use crate::error::DecodeError;
use crate::gateway::GatewayError;
use crate::gateway::walk::{Encoded, Fields};
use crate::schema::{FieldSchema, FieldType, StructSchema};

/// The part of the request that corresponds to a response struct.
pub(super) enum Asked<'a> {
    /// The whole request, which is decoded when needed.
    Request { schema: &'static StructSchema, body: Reader<'a> },
    /// A struct element of a request array.
    Struct(Fields<'a>),
    /// A number or string element of a request array.
    Scalar(Encoded<'a>),
}

/// How an error response treats a null request array, which usually asks for everything.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum NullArray {
    /// Like an empty array, as Kafka does for Metadata.
    Empty,
    /// Like a missing array, because an empty response would look like a success.
    Missing,
}

impl<'a> Asked<'a> {
    fn fields(&mut self) -> Result<Option<&Fields<'a>>, DecodeError> {
        if let Self::Request { schema, body } = self {
            *self = Self::Struct(Fields::read(&mut body.clone(), schema)?);
        }
        match self {
            Self::Struct(fields) => Ok(Some(fields)),
            _ => Ok(None),
        }
    }

    pub(super) fn field(&mut self, name: &str) -> Result<Option<Encoded<'a>>, DecodeError> {
        Ok(self.fields()?.and_then(|fields| fields.get(name)))
    }

    /// Finds the request array whose entries a response array should echo. Prefers an array with
    /// the same name, and falls back to the first array whose elements have a value that the
    /// response can copy, preferring one that is not empty.
    pub(super) fn array_like(
        &mut self,
        field: &FieldSchema,
        element: &FieldType,
        version: i16,
    ) -> Result<Option<&'static str>, DecodeError> {
        let Some(fields) = self.fields()? else { return Ok(None) };
        let has_name = |array: &&FieldSchema| {
            matches!(array.ty, FieldType::Array(_)) && array.schema_name == field.schema_name
        };
        let is_similar = |array: &&FieldSchema| can_echo(array, element, version);
        let is_filled =
            |array: &&FieldSchema| fields.get(array.schema_name).is_some_and(has_elements);
        let present = || fields.iter().map(|(array, _)| array);
        // An empty tagged array is not encoded.
        let tagged = || fields.schema.fields.iter().filter(|array| array.is_tagged(version));
        let found = present()
            .find(has_name)
            .or_else(|| present().filter(is_similar).find(is_filled))
            .or_else(|| present().find(is_similar))
            .or_else(|| tagged().find(has_name))
            .or_else(|| tagged().find(is_similar));
        Ok(found.map(|array| array.schema_name))
    }

    /// Whether the request has the outer arrays that `names` selects.
    pub(super) fn has_arrays(&mut self, names: &str, null: NullArray) -> Result<bool, DecodeError> {
        let Some(fields) = self.fields()? else { return Ok(false) };
        for name in names.split('+').filter_map(|name| name.split('.').next()) {
            let field = fields.schema.fields.iter().find(|field| field.schema_name == name);
            let Some(field @ FieldSchema { ty: FieldType::Array(element), .. }) = field else {
                return Ok(false);
            };
            let is_null = match fields.get(name) {
                Some(mut array) => array.reader.count_of(element, array.null)?.is_none(),
                None => has_null_default(field),
            };
            if is_null && null == NullArray::Missing && !field.null_as_empty {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Calls `each` for every element of the arrays selected by `names`. `A+B` selects arrays `A`
    /// and `B`; `A.B` selects array `B` within each element of `A`.
    pub(super) fn elements(
        &mut self,
        names: &str,
        each: &mut dyn FnMut(Encoded<'a>) -> Result<(), GatewayError>,
    ) -> Result<(), GatewayError> {
        for name in names.split('+') {
            let (outer, inner) = match name.split_once('.') {
                Some((outer, inner)) => (outer, Some(inner)),
                None => (name, None),
            };
            let Some(array) = self.field(outer)? else { continue };
            array.elements(|mut value| match (inner, value.ty) {
                (Some(inner), FieldType::Struct(schema)) => {
                    let fields = Fields::read(&mut value.reader, schema)?;
                    Self::Struct(fields).elements(inner, each)
                }
                _ => each(value),
            })?;
        }
        Ok(())
    }
}

/// Whether `value` is an array with at least one element.
pub(super) fn has_elements(mut value: Encoded<'_>) -> bool {
    let FieldType::Array(element) = value.ty else { return false };
    matches!(value.reader.count_of(element, value.null), Ok(Some(1..)))
}
