//! The trait through which generated code reads and writes a struct's tag section.

use super::{FieldReader, FieldWriter, OpenSection, Reader, Writer};
use crate::error::{DecodeError, EncodeError};
use crate::schema::StructSchema;
use crate::tagged::TaggedFields;

/// Storage for a struct's unknown tagged fields. Generated code accesses the storage only through
/// this trait, as it does with [`Field`](super::Field) for other fields. It cannot rely on the
/// concrete type, because a type named `TaggedFields` may be the user's own.
#[diagnostic::on_unimplemented(
    message = "this `{Self}` is not `kafka_wire::TaggedFields`, so it cannot store unknown tagged fields; write `kafka_wire::TaggedFields`",
    label = "cannot store unknown tagged fields",
    note = "to use your own type named `TaggedFields` as an ordinary field, write `self::TaggedFields`"
)]
pub trait TagSection: Sized {
    /// Creates empty storage.
    fn default() -> Self;

    /// The unknown tagged fields, if they are kept.
    fn kept(&self) -> Option<&TaggedFields>;

    /// The mutable version of [`kept`](Self::kept).
    fn kept_mut(&mut self) -> Option<&mut TaggedFields>;

    /// Decodes the tag section of a struct that declares no tagged fields. The version must be
    /// flexible.
    fn decode(reader: &mut Reader<'_>) -> Result<Self, DecodeError>;

    /// Encodes the tag section of a struct that declares no tagged fields. The version must be
    /// flexible.
    fn encode(&self, writer: &mut Writer) -> Result<(), EncodeError>;

    /// Whether there are no unknown tagged fields.
    #[inline(always)]
    fn is_default(&self) -> bool {
        !matches!(self.kept(), Some(kept) if !kept.is_empty())
    }

    /// Reads the tag section of a struct that declares no tagged fields, if the version is
    /// flexible.
    #[inline(never)]
    fn read(&mut self, fields: &mut FieldReader<'_>) {
        if fields.has_tagged_fields() {
            fields.unknown_section(self.kept_mut());
        }
    }

    /// Writes the tag section of a struct that declares no tagged fields, if the version is
    /// flexible.
    fn write(&self, fields: &mut FieldWriter);

    /// Reads a non-empty tag section, calling `known` with the index of each field that `schema`
    /// declares.
    #[inline(always)]
    fn read_tags<'de>(
        &mut self,
        fields: &mut FieldReader<'de>,
        schema: &'static StructSchema,
        known: &mut dyn FnMut(u16, &mut FieldReader<'de>),
    ) {
        fields.section(schema, self.kept_mut(), known);
    }

    /// Writes the tag section if the version is flexible. `known` must write the fields that
    /// `schema` declares, in tag order.
    #[inline(always)]
    fn write_tags(
        &self,
        fields: &mut FieldWriter,
        schema: &'static StructSchema,
        known: impl FnOnce(&mut OpenSection<'_>, &mut FieldWriter),
    ) {
        if let Some(mut section) = fields.begin_tags(schema, self.kept()) {
            known(&mut section, fields);
            fields.end_tags(section);
        }
    }
}

impl TagSection for TaggedFields {
    #[inline(always)]
    fn default() -> Self {
        Self::new()
    }

    #[inline(always)]
    fn kept(&self) -> Option<&TaggedFields> {
        Some(self)
    }

    #[inline(always)]
    fn kept_mut(&mut self) -> Option<&mut TaggedFields> {
        Some(self)
    }

    #[inline(always)]
    fn decode(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.unknown_tagged_fields()
    }

    #[inline(always)]
    fn encode(&self, writer: &mut Writer) -> Result<(), EncodeError> {
        writer.unknown_tagged_fields(self)
    }

    #[inline]
    fn write(&self, fields: &mut FieldWriter) {
        match self.is_empty() {
            true => fields.no_tagged_fields(),
            false => fields.unknown_section(self),
        }
    }
}

/// The stand-in for structs that discard unknown tagged fields.
#[diagnostic::do_not_recommend]
impl TagSection for () {
    #[inline(always)]
    fn default() -> Self {}

    #[inline(always)]
    fn kept(&self) -> Option<&TaggedFields> {
        None
    }

    #[inline(always)]
    fn kept_mut(&mut self) -> Option<&mut TaggedFields> {
        None
    }

    #[inline(always)]
    fn decode(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.skip_tagged_fields()
    }

    #[inline(always)]
    fn encode(&self, writer: &mut Writer) -> Result<(), EncodeError> {
        writer.no_tagged_fields();
        Ok(())
    }

    #[inline(always)]
    fn write(&self, fields: &mut FieldWriter) {
        fields.no_tagged_fields();
    }
}
