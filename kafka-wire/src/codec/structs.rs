//! What the derive implements for a struct.

use core::fmt;

use super::{
    Block, BlockMut, Codec, FieldPairs, FieldReader, FieldWriter, Reader, WireLayout, Writer,
};
use crate::error::{DecodeError, EncodeError};
use crate::schema::{self, StructSchema};

/// The fields of a derived struct. Every struct has the walk, `read` and `write`. The derive adds the
/// other methods where they apply.
pub trait Struct<'de>: Codec<'de> {
    /// The struct's compile-time wire layout.
    const LAYOUT: WireLayout = WireLayout::WALKED;

    /// Decodes the fields in place, in any version; `self` already holds the defaults.
    fn read(&mut self, fields: &mut FieldReader<'de>);

    /// Writes the fields, in any version.
    fn write(&self, fields: &mut FieldWriter);

    /// With known tags: reads a tag section that is not empty.
    fn read_tags(&mut self, _: &mut FieldReader<'de>) {}

    /// With known tags: writes a possibly non-empty tag section.
    fn write_tags(&self, _: &mut FieldWriter) {}

    /// With known tags or a fixed size: whether the tag section may have fields.
    fn has_tagged_fields(&self) -> bool {
        false
    }

    /// With straight-line code: decodes in a flexible version.
    #[inline(always)]
    fn decode(reader: &mut Reader<'de>) -> Result<Self, DecodeError> {
        Codec::decode(reader)
    }

    /// With straight-line code: encodes in a flexible version.
    #[inline(always)]
    fn encode(&self, writer: &mut Writer) -> Result<(), EncodeError> {
        Codec::encode(self, writer)
    }

    /// With a fixed size: reads the fields from a block.
    fn from_block(_: &mut Block<'_>) -> Self {
        Self::default()
    }

    /// With a fixed size: writes the fields to a block.
    fn to_block(&self, _: &mut BlockMut<'_>) {}

    /// With `std_traits`: lists the fields of two structs, for `Debug` and `PartialEq`.
    fn pair(&self, _: &Self, _: &mut FieldPairs<'_>) {}

    /// Whether two structs have equal fields, by `pair`.
    #[inline(never)]
    fn eq(&self, other: &Self) -> bool {
        FieldPairs::compare(|pairs| self.pair(other, pairs))
    }

    /// Whether the struct equals its default, by `pair`.
    #[inline(never)]
    fn is_default(&self) -> bool {
        self.eq(&Self::default())
    }

    /// Prints the struct as `#[derive(Debug)]` does, by `pair`. `others` names the fields outside the schema.
    #[inline(never)]
    fn fmt(&self, name: &str, others: &str, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        FieldPairs::print(f.debug_struct(name), struct_of::<Self>(), others, &|pairs| {
            self.pair(self, pairs)
        })
    }
}

/// The schema of `T`, which must be a struct.
#[must_use]
#[inline(always)]
pub const fn struct_of<'de, T: Codec<'de>>() -> &'static StructSchema {
    schema::struct_of(&T::TYPE)
}
