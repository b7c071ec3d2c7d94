//! Checks an encoded message before any JSON is written, and collects its unknown tagged fields.

use alloc::string::ToString;
use alloc::vec::Vec;

use bytes::Bytes;

use super::cost;
use super::unknown_tagged_fields::{Path, UNKNOWN_VARIANT, UnknownTaggedField};
use crate::codec::by_schema::Member;
use crate::codec::{Null, Reader};
use crate::error::DecodeError;
use crate::schema::{FieldType, MessageSchema, StructSchema};
use crate::version::ApiVersion;

/// What the JSON is needed as.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Purpose {
    /// Calls to a serializer.
    Stream,
    /// A `serde_json::Value`, which counts against the memory limit.
    Value,
}

/// Checks that `reader` holds exactly one message, and returns its unknown tagged fields. A
/// struct's own tags come first, and then its nested structs' tags in schema order.
pub(super) fn check(
    schema: &'static MessageSchema,
    mut reader: Reader<'_>,
    version: ApiVersion,
    purpose: Purpose,
) -> Result<Vec<UnknownTaggedField>, DecodeError> {
    let mut check = Check { purpose, unknown: Vec::new() };
    reader.whole_message(schema, version, |reader| {
        check.structure(reader, &schema.root, Path::Message)
    })?;
    Ok(check.unknown.into_iter().map(|(_, field)| field).collect())
}

/// An unknown tagged field, and the index of the field that contains it in the struct being read.
/// The index is `None` for that struct's own tags.
type Found = (Option<u16>, UnknownTaggedField);

struct Check {
    purpose: Purpose,
    unknown: Vec<Found>,
}

impl Check {
    fn structure(
        &mut self,
        reader: &mut Reader<'_>,
        schema: &'static StructSchema,
        path: Path<'_>,
    ) -> Result<(), DecodeError> {
        let version = reader.version();
        let first = self.unknown.len();
        self.charge(reader, || cost::object(schema, version))?;
        let variants = schema.is_enum().then(|| reader.clone());
        reader.for_each_member(schema, |reader, member| match member {
            Member::Field(index, field) => {
                if field.is_tagged(version) {
                    self.charge(reader, || cost::tagged_field(field))?;
                }
                let before = self.unknown.len();
                self.value(reader, &field.ty, field.null(version), Path::Field(&path, field))?;
                self.unknown.iter_mut().skip(before).for_each(|found| found.0 = Some(index));
                Ok(())
            }
            Member::Unknown(tag, value) => {
                if schema.is_enum() {
                    self.charge(reader, || cost::tagged_field(&UNKNOWN_VARIANT))?;
                }
                let path = path.to_string();
                // Allow for the `Vec` doubling its capacity, and for sorting it.
                reader.reserve(4 * size_of::<Found>() + path.capacity() + value.len())?;
                let value = Bytes::copy_from_slice(value);
                self.unknown.push((None, UnknownTaggedField { path, tag, value }));
                Ok(())
            }
        })?;
        self.unknown.get_mut(first..).unwrap_or_default().sort_by_key(|found| found.0);
        variants.map_or(Ok(()), |start| schema.check_variant(start))
    }

    #[inline]
    fn value(
        &mut self,
        reader: &mut Reader<'_>,
        ty: &FieldType,
        null: Null,
        path: Path<'_>,
    ) -> Result<(), DecodeError> {
        match ty {
            FieldType::Struct(schema) => match reader.is_present(null)? {
                true => self.structure(reader, schema, path),
                false => Ok(()),
            },
            FieldType::Array(element) => self.array(reader, element, null, path),
            _ => {
                let scalar = reader.scalar(ty, null)?;
                self.charge(reader, || cost::scalar(scalar))
            }
        }
    }

    fn array(
        &mut self,
        reader: &mut Reader<'_>,
        element: &FieldType,
        null: Null,
        path: Path<'_>,
    ) -> Result<(), DecodeError> {
        let count = reader.count_of(element, null)?.unwrap_or_default();
        self.charge(reader, || cost::array(count))?;
        (0..count).try_for_each(|index| {
            self.value(reader, element, Null::Never, Path::Element(&path, index))
                .map_err(|error| error.at_index(index))
        })
    }

    /// Counts a part of the `Value` against the memory limit, if one will be built.
    fn charge(
        &self,
        reader: &mut Reader<'_>,
        cost: impl FnOnce() -> usize,
    ) -> Result<(), DecodeError> {
        match self.purpose {
            Purpose::Stream => Ok(()),
            Purpose::Value => reader.reserve(cost()),
        }
    }
}
