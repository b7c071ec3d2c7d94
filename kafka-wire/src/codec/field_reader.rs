//! Reads the fields of structs in any version. The derive generates one call for each field.
//!
//! The generated code only checks whether the current version has a field. The functions in this
//! module do everything else, and are not inlined, to keep the generated code small. They return
//! nothing, so the generated code needs no error checks: the first error is stored, and all later
//! reads fail immediately.

use super::Reader;
use crate::error::DecodeError;
use crate::schema::StructSchema;

mod arrays;
mod runs;
mod structs;
mod tags;
mod values;
mod variants;

pub(super) use arrays::{read_array, read_nullable_array, read_reserved_elements};
pub(super) use structs::{ReadFields, read_nullable_struct, read_root, read_struct, walk};
pub(super) use values::{read_nullable, read_value};

/// The sentinel field index for an error that concerns the struct as a whole.
pub(crate) const NO_FIELD: u16 = u16::MAX;

/// Whether and how the field can be null in the current version.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Null {
    /// The field is not nullable.
    Never,
    /// The field is nullable and encoded inline.
    Here,
    /// The field is nullable and tagged.
    Tagged,
}

/// Reads the fields of structs, one after another.
#[derive(Debug)]
pub struct FieldReader<'de> {
    pub(super) reader: Reader<'de>,
    /// The first error. Setting it also empties the input, so that later reads fail immediately.
    error: Option<DecodeError>,
    /// The index of the field that failed. As the error propagates, this becomes the index of the
    /// enclosing field.
    field: u16,
}

impl<'de> FieldReader<'de> {
    #[inline(always)]
    pub(super) fn new(reader: Reader<'de>) -> Self {
        Self { reader, error: None, field: NO_FIELD }
    }

    /// The version being read.
    #[inline(always)]
    #[must_use]
    pub fn version(&self) -> i16 {
        self.reader.version()
    }

    /// Whether a read has failed.
    #[inline(always)]
    pub(super) fn has_failed(&self) -> bool {
        self.error.is_some()
    }

    /// Records an error in field `index` of the current struct, unless an error is already stored.
    #[cold]
    #[inline(never)]
    pub(super) fn fail(&mut self, error: DecodeError, index: u16) {
        if self.error.is_none() {
            self.error = Some(error);
            self.field = index;
            self.reader.set_rest(&[]);
        }
    }

    /// Charges the `Box` allocation for field `index` against the memory limit.
    #[inline(never)]
    pub(super) fn boxed(&mut self, memory: usize, index: u16) {
        if let Err(error) = self.reader.reserve(memory) {
            self.fail(error, index);
        }
    }

    /// Propagates the stored error to the parent struct, adding the failed field of `schema` to its
    /// path. `index` is this struct's field index in the parent.
    #[cold]
    #[inline(never)]
    fn fail_in_struct(&mut self, schema: &'static StructSchema, index: u16) {
        if let Some(error) = self.error.take() {
            self.error = Some(error.in_field(schema, self.field));
            self.field = index;
        }
    }

    /// Same as [`fail_in_struct`](Self::fail_in_struct), for an array element.
    #[cold]
    #[inline(never)]
    fn fail_in_element(&mut self, schema: &'static StructSchema, element: usize, index: u16) {
        self.fail_in_struct(schema, index);
        self.error = self.error.take().map(|error| error.at_index(element));
    }

    /// Returns the reader, or takes the error. `schema` is the schema of the outermost struct.
    #[inline(always)]
    pub(super) fn finish(
        &mut self,
        schema: &'static StructSchema,
    ) -> Result<&Reader<'de>, DecodeError> {
        match self.error.take() {
            None => Ok(&self.reader),
            Some(error) => Err(error.in_field(schema, self.field)),
        }
    }

    /// Reads a field that overrides its message's flexible versions. `compact` selects compact
    /// length prefixes.
    pub fn in_own_lengths(&mut self, compact: bool, read: impl FnOnce(&mut Self)) {
        let version = self.reader.version();
        let flexible = self.reader.is_flexible();
        self.reader.set_version(version, compact);
        read(self);
        self.reader.set_version(version, flexible);
    }
}
