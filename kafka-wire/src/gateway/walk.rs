//! Walks over encoded values by their schema, without decoding them.

use alloc::vec;
use alloc::vec::Vec;

use crate::codec::by_schema::{Member, Scalar};
use crate::codec::{Null, Reader};
use crate::error::{DecodeError, DecodeErrorKind};
use crate::schema::{FieldSchema, FieldType, StructSchema};

/// The fields of an encoded struct and their positions.
#[derive(Debug)]
pub(crate) struct Fields<'a> {
    pub(super) schema: &'static StructSchema,
    /// A reader positioned at each field, in schema order; `None` if the field is absent.
    starts: Vec<Option<Reader<'a>>>,
}

/// An encoded value, with a cursor at its start.
#[derive(Debug, Clone)]
pub(crate) struct Encoded<'a> {
    pub(crate) ty: FieldType,
    pub(crate) null: Null,
    pub(crate) reader: Reader<'a>,
}

impl<'a> Fields<'a> {
    /// Finds the fields of a struct and advances `reader` past it.
    pub(crate) fn read(
        reader: &mut Reader<'a>,
        schema: &'static StructSchema,
    ) -> Result<Self, DecodeError> {
        let mut starts = vec![None; schema.fields.len()];
        reader.for_each_member(schema, |reader, member| {
            if let Member::Field(index, _) = member
                && let Some(place) = starts.get_mut(usize::from(index))
            {
                *place = Some(reader.clone());
            }
            reader.skip_member(member)
        })?;
        Ok(Self { schema, starts })
    }

    /// The value of the field with this schema name.
    pub(crate) fn get(&self, name: &str) -> Option<Encoded<'a>> {
        let found = |(field, _): &(&FieldSchema, _)| field.schema_name == name;
        self.iter().find(found).map(|(_, value)| value)
    }

    /// Iterates over the fields that are present in the encoded struct.
    pub(crate) fn iter(&self) -> impl Iterator<Item = (&'static FieldSchema, Encoded<'a>)> {
        self.schema.fields.iter().zip(&self.starts).filter_map(|(field, start)| {
            let reader = start.clone()?;
            Some((field, Encoded { ty: field.ty, null: field.null(reader.version()), reader }))
        })
    }
}

impl<'a> Encoded<'a> {
    /// Whether the value is a null string or null bytes.
    pub(super) fn is_null(&self) -> bool {
        self.null != Null::Never
            && matches!(self.ty, FieldType::String | FieldType::Bytes | FieldType::Records)
            && matches!(self.reader.clone().scalar(&self.ty, self.null), Ok(Scalar::Null))
    }

    /// Calls `each` for every array element. Does nothing for null or a value that is not an array.
    pub(crate) fn elements<E: From<DecodeError>>(
        mut self,
        mut each: impl FnMut(Self) -> Result<(), E>,
    ) -> Result<(), E> {
        let FieldType::Array(element) = self.ty else { return Ok(()) };
        let count = self.reader.count_of(element, self.null)?;
        for index in 0..count.unwrap_or_default() {
            each(Self { ty: *element, null: Null::Never, reader: self.reader.clone() })?;
            self.reader.skip(element, Null::Never).map_err(|error| error.at_index(index))?;
        }
        Ok(())
    }
}

/// Returns an `UnsupportedVersion` error unless `schema` supports `version`.
pub(super) fn check_version(
    reader: &Reader<'_>,
    schema: &'static crate::schema::MessageSchema,
    version: i16,
) -> Result<(), DecodeError> {
    if schema.versions.contains(version) {
        return Ok(());
    }
    let kind = DecodeErrorKind::UnsupportedVersion { versions: schema.versions };
    Err(reader.error(kind).in_message(schema, version))
}
