//! Finds the error codes in an encoded message, in one pass and without allocating.

use super::Roles;
use crate::codec::by_schema::Member;
use crate::codec::{Null, Reader};
use crate::error::DecodeError;
use crate::error_code::ErrorCode;
use crate::options::DecodeOptions;
use crate::schema::{FieldSchema, FieldType, StructSchema};
use crate::version::ApiVersion;

type Visit<'v> = &'v mut dyn FnMut(&'static FieldSchema, ErrorCode);

impl Roles<'static> {
    /// Calls `visit` for each error code in the message `body`, in wire order and including `NONE`.
    ///
    /// # Errors
    /// If `body` is malformed. The codes before that point have been visited.
    pub fn for_each_error_code(
        &self,
        body: &[u8],
        version: ApiVersion,
        visit: Visit<'_>,
    ) -> Result<(), DecodeError> {
        let schema = self.message;
        Reader::new(body, &DecodeOptions::new())
            .whole_message(schema, version, |reader| self.in_struct(reader, &schema.root, visit))
    }

    fn in_struct(
        &self,
        reader: &mut Reader<'_>,
        schema: &'static StructSchema,
        visit: Visit<'_>,
    ) -> Result<(), DecodeError> {
        reader.for_each_member(schema, |reader, member| match member {
            Member::Field(_, field) if self.may_hold_code(field) => {
                self.in_value(reader, field, &field.ty, field.null(reader.version()), visit)
            }
            _ => reader.skip_member(member),
        })
    }

    fn may_hold_code(&self, field: &FieldSchema) -> bool {
        match field.ty {
            FieldType::Int16 | FieldType::Array(FieldType::Int16) => self.is_error_code(field),
            _ => field.ty.nested().is_some(),
        }
    }

    /// Reads an error code, a struct, or an array of either.
    fn in_value(
        &self,
        reader: &mut Reader<'_>,
        field: &'static FieldSchema,
        ty: &FieldType,
        null: Null,
        visit: Visit<'_>,
    ) -> Result<(), DecodeError> {
        match ty {
            FieldType::Struct(schema) => {
                if reader.is_present(null)? {
                    self.in_struct(reader, schema, visit)?;
                }
            }
            FieldType::Array(element) => {
                for index in 0..reader.count_of(element, null)?.unwrap_or_default() {
                    self.in_value(reader, field, element, Null::Never, visit)
                        .map_err(|error| error.at_index(index))?;
                }
            }
            _ => visit(field, ErrorCode(i16::from_be_bytes(reader.take_array()?))),
        }
        Ok(())
    }
}
