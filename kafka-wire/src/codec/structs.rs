//! The trait that the derive implements for structs.

use core::fmt;

use super::{
    Block, BlockMut, Codec, FieldPairs, FieldReader, FieldWriter, Reader, WireLayout, Writer,
};
use crate::error::{DecodeError, EncodeError};
use crate::schema::{self, StructSchema};

/// Field-level operations of a derived struct. The derive always generates `read` and `write`, and
/// overrides the other methods where they apply.
pub trait Struct<'de>: Codec<'de> {
    /// The struct's compile-time wire layout.
    const LAYOUT: WireLayout = WireLayout::WALKED;

    /// Decodes the fields in place, in any version; `self` already holds the defaults.
    fn read(&mut self, fields: &mut FieldReader<'de>);

    /// Writes the fields, in any version.
    fn write(&self, fields: &mut FieldWriter);

    /// Reads a non-empty tag section. Generated for structs that declare tagged fields.
    fn read_tags(&mut self, _: &mut FieldReader<'de>) {}

    /// Writes the tag section. Generated for structs that declare tagged fields.
    fn write_tags(&self, _: &mut FieldWriter) {}

    /// Whether the tag section may be non-empty. Generated for structs that declare tagged fields
    /// or have a fixed size.
    fn has_tagged_fields(&self) -> bool {
        false
    }

    /// Decodes in a flexible version. Generated for structs with straight-line code. A nested
    /// struct that declares tagged fields stops before its tag section, as its layout says.
    #[inline(always)]
    fn decode(reader: &mut Reader<'de>) -> Result<Self, DecodeError> {
        Codec::decode(reader)
    }

    /// Encodes in a flexible version. Generated for structs with straight-line code.
    #[inline(always)]
    fn encode(&self, writer: &mut Writer) -> Result<(), EncodeError> {
        Codec::encode(self, writer)
    }

    /// Reads the fields from a block of bytes whose length is already checked. Generated for
    /// fixed-size structs.
    fn from_block(_: &mut Block<'_>) -> Self {
        Self::default()
    }

    /// Writes the fields to a block of bytes that is already reserved. Generated for fixed-size
    /// structs.
    fn to_block(&self, _: &mut BlockMut<'_>) {}

    /// Visits the corresponding fields of two values, for `Debug` and `PartialEq`. Generated for
    /// structs with the `std_traits` attribute.
    fn pair(&self, _: &Self, _: &mut FieldPairs<'_>) {}

    /// Compares two values field by field, using `pair`.
    #[inline(never)]
    fn eq(&self, other: &Self) -> bool {
        FieldPairs::compare(|pairs| self.pair(other, pairs))
    }

    /// Compares the struct with its default, using `pair`.
    #[inline(never)]
    fn is_default(&self) -> bool {
        self.eq(&Self::default())
    }

    /// Formats the struct like `#[derive(Debug)]`, using `pair`. `others` holds the space-separated
    /// names of fields that are not in the schema.
    #[inline(never)]
    fn fmt(&self, name: &str, others: &str, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (schema, list) =
            (struct_of::<Self>(), &|pairs: &mut FieldPairs<'_>| self.pair(self, pairs));
        // The condition is a constant, so that only a config entry links the list of config names.
        if const { struct_of::<Self>().marks.has(schema::Marks::CONFIG_ENTRY) } {
            return FieldPairs::print(f.debug_struct(name), schema, others, &|pairs| {
                pairs.hide_config(schema, list);
            });
        }
        FieldPairs::print(f.debug_struct(name), schema, others, list)
    }
}

/// The schema of `T`, which must be a struct.
#[must_use]
#[inline(always)]
pub const fn struct_of<'de, T: Codec<'de>>() -> &'static StructSchema {
    schema::struct_of(&T::TYPE)
}
