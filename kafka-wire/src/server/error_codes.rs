//! Finds the error codes in an encoded response.

use crate::codec::Reader;
use crate::error::DecodeError;
use crate::error_code::ErrorCode;
use crate::gateway::walk::{Encoded, Fields};
use crate::roles::Roles;
use crate::schema::{FieldSchema, FieldType, StructSchema};

/// Searches an encoded message for error codes.
pub(super) struct Codes<'r> {
    pub(super) roles: &'r Roles<'r>,
    /// Selects the code to find.
    pub(super) wanted: fn(ErrorCode) -> bool,
}

impl Codes<'_> {
    /// Returns the first wanted code in an encoded struct, at any depth.
    pub(super) fn first(
        &self,
        mut reader: Reader<'_>,
        schema: &'static StructSchema,
    ) -> Option<ErrorCode> {
        let fields = Fields::read(&mut reader, schema).ok()?;
        let may_have_code = |(field, _): &(&FieldSchema, _)| {
            field.ty.nested().is_some() || self.roles.is_error_code(field)
        };
        fields.iter().filter(may_have_code).find_map(|(_, value)| self.first_in(value))
    }

    /// Same as [`first`](Self::first), for an error code, a struct, or an array of either.
    fn first_in(&self, mut value: Encoded<'_>) -> Option<ErrorCode> {
        match value.ty {
            FieldType::Struct(schema) => value
                .reader
                .is_present(value.null)
                .ok()?
                .then(|| self.first(value.reader, schema))?,
            FieldType::Array(_) => {
                let mut found = None;
                let search = value.elements::<DecodeError>(|value| {
                    found = found.or_else(|| self.first_in(value));
                    Ok(())
                });
                search.ok().and(found)
            }
            _ => {
                let code = i16::from_be_bytes(value.reader.take_array().ok()?);
                Some(ErrorCode(code)).filter(|code| (self.wanted)(*code))
            }
        }
    }
}
