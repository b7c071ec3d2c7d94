//! Reader methods that generated code calls for adjacent fixed-width fields and tag sections.

use super::Reader;
use super::errors::short_block;
use crate::codec::Block;
use crate::error::DecodeError;
use crate::schema::StructSchema;
use crate::tagged::TaggedFields;

#[doc(hidden)]
impl<'de> Reader<'de> {
    /// Decodes a field whose length encoding overrides the message's, such as the request header's
    /// client id. `compact` selects varint length prefixes. `schema` and `index` identify the
    /// field.
    #[inline(always)]
    pub fn in_own_lengths<T>(
        &mut self,
        compact: bool,
        schema: &'static StructSchema,
        index: u16,
        decode: impl FnOnce(&mut Self) -> Result<T, DecodeError>,
    ) -> Result<T, DecodeError> {
        let version = self.version;
        self.flexible = compact;
        let result = decode(self);
        self.set_version(version, true);
        result.map_err(|error| error.in_field(schema, index))
    }

    /// Consumes `WIDTH` bytes of adjacent fixed-width fields, starting at field `first` of
    /// `schema`.
    #[inline(always)]
    pub fn block<const WIDTH: usize>(
        &mut self,
        schema: &'static StructSchema,
        first: u16,
    ) -> Result<Block<'de>, DecodeError> {
        match self.rest.split_first_chunk::<WIDTH>() {
            Some((head, rest)) => {
                self.rest = rest;
                Ok(Block::new(head))
            }
            None => Err(short_block(self.rest.len(), self.end, schema, first, self.version)),
        }
    }

    /// Reads the tag section of a struct without known tags.
    #[inline(always)]
    pub(in crate::codec) fn unknown_tagged_fields(&mut self) -> Result<TaggedFields, DecodeError> {
        if self.no_tagged_fields() {
            return Ok(TaggedFields::new());
        }
        self.with_copy(unknown_section)
    }

    /// Same as [`unknown_tagged_fields`](Self::unknown_tagged_fields), but discards the fields.
    #[inline(always)]
    pub(crate) fn skip_tagged_fields(&mut self) -> Result<(), DecodeError> {
        if self.no_tagged_fields() {
            return Ok(());
        }
        self.with_copy(|reader| reader.read_unknown_tagged_fields(None))
    }
}

#[cold]
#[inline(never)]
fn unknown_section(reader: &mut Reader<'_>) -> Result<TaggedFields, DecodeError> {
    let mut fields = TaggedFields::new();
    reader.read_unknown_tagged_fields(Some(&mut fields))?;
    Ok(fields)
}
