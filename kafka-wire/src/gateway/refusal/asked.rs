//! Reads the parts of a request that its error response echoes.

use super::error_fields::can_echo;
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
    /// response can copy.
    pub(super) fn array_like(
        &mut self,
        field: &FieldSchema,
        element: &FieldType,
        version: i16,
    ) -> Result<Option<&'static str>, DecodeError> {
        let Some(fields) = self.fields()? else { return Ok(None) };
        let arrays = || fields.iter().filter(|(_, value)| matches!(value.ty, FieldType::Array(_)));
        let mut same_name =
            arrays().filter(|(request_field, _)| request_field.schema_name == field.schema_name);
        let mut matching =
            arrays().filter(|(request_field, _)| can_echo(request_field, element, version));
        let found = same_name.next().or_else(|| matching.next());
        Ok(found.map(|(request_field, _)| request_field.schema_name))
    }

    /// Whether the request has the outer arrays that `names` selects.
    pub(super) fn has_arrays(&mut self, names: &str) -> Result<bool, DecodeError> {
        let Some(fields) = self.fields()? else { return Ok(false) };
        let mut outer = names.split('+').filter_map(|name| name.split('.').next());
        Ok(outer.all(|name| fields.get(name).is_some()))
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
