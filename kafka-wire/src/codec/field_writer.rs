//! Writes the fields of structs in any version. The derive generates one call for each field.
//!
//! Works like [`FieldReader`](super::FieldReader), in the other direction.

use super::Writer;
use super::writer::{free_on_panic, put_any_length};
use crate::error::EncodeError;
use crate::schema::StructSchema;

mod runs;
mod structs;
mod tags;
mod values;
mod variants;

pub(crate) use structs::{WriteFields, write_each};
pub(super) use structs::{
    walk, write_array, write_nullable_array, write_nullable_struct, write_root, write_struct,
    write_walked_elements,
};
pub(super) use tags::OpenSection;
pub(super) use values::{write_nullable, write_value, write_values};

/// Writes the fields of structs, one after another.
#[derive(Debug)]
pub struct FieldWriter {
    pub(crate) writer: Writer,
    /// The first error and the failing field's index. As the error propagates, the index becomes
    /// the enclosing field's. Output written after an error is meaningless.
    pub(crate) failed: Option<(EncodeError, u16)>,
}

impl FieldWriter {
    #[inline(always)]
    pub(super) fn new(writer: Writer) -> Self {
        Self { writer, failed: None }
    }

    /// Calls `write`, and frees the writer if that panics.
    #[inline(always)]
    fn guarded(&mut self, write: impl FnOnce(&mut Self)) {
        free_on_panic(self, |fields| &mut fields.writer, write);
    }

    /// The version being written.
    #[inline(always)]
    #[must_use]
    pub fn version(&self) -> i16 {
        self.writer.version()
    }

    /// Writes one byte.
    #[inline(always)]
    fn put_byte(&mut self, byte: u8) {
        if !self.writer.put_in_room(&[byte]) {
            self.put_any_byte(byte);
        }
    }

    /// Slow path for writing a byte when the buffer is full. Takes the byte by value, because
    /// passing a slice would force every caller to set up a stack frame.
    #[cold]
    #[inline(never)]
    fn put_any_byte(&mut self, byte: u8) {
        self.writer.put_array([byte]);
    }

    /// Slow path for writing `bytes` when the buffer is full. Out of line, so that callers need no
    /// stack frame.
    #[cold]
    #[inline(never)]
    fn put_any(&mut self, bytes: &[u8]) {
        self.writer.put_slice(bytes);
    }

    /// Writes the count of an array.
    #[inline(always)]
    pub(crate) fn put_count(&mut self, count: usize, index: u16) {
        if !self.writer.put_short_length(count) {
            self.put_any_count(count, index);
        }
    }

    #[inline(never)]
    fn put_any_count(&mut self, count: usize, index: u16) {
        if let Err(error) = put_any_length(&mut self.writer, count) {
            self.fail(error, index);
        }
    }

    /// Records an error in field `index` of the current struct, unless an error is already stored.
    #[cold]
    #[inline(never)]
    pub(crate) fn fail(&mut self, error: EncodeError, index: u16) {
        self.failed.get_or_insert((error, index));
    }

    /// Propagates the stored error to the parent struct, adding the failed field of `schema` to its
    /// path. `index` is this struct's field index in the parent.
    #[cold]
    #[inline(never)]
    pub(crate) fn fail_in_struct(&mut self, schema: &'static StructSchema, index: u16) {
        if let Some((error, field)) = self.failed.take() {
            self.failed = Some((error.in_field(schema, field), index));
        }
    }

    /// Same as [`fail_in_struct`](Self::fail_in_struct), for an array element.
    #[cold]
    #[inline(never)]
    fn fail_in_element(&mut self, schema: &'static StructSchema, element: usize, index: u16) {
        self.fail_in_struct(schema, index);
        self.failed = self.failed.take().map(|(error, index)| (error.at_index(element), index));
    }

    /// Skips field `index`, which this version does not have. Records an error if `is_default` is
    /// false, because the value would be lost.
    #[inline(always)]
    pub fn absent(&mut self, is_default: bool, index: u16) {
        if !is_default {
            self.fail_absent(index);
        }
    }

    #[cold]
    #[inline(never)]
    fn fail_absent(&mut self, index: u16) {
        self.fail(EncodeError::not_in_version(), index);
    }

    /// Records an error: field `index` is null but is not nullable in this version.
    #[cold]
    #[inline(never)]
    pub(crate) fn fail_null(&mut self, index: u16) {
        self.fail(EncodeError::unexpected_null(), index);
    }

    /// Returns the writer, and the error if there is one. `schema` is the schema of the outermost
    /// struct.
    #[inline(always)]
    fn finish(self, schema: &'static StructSchema) -> (Writer, Result<(), EncodeError>) {
        let result = match self.failed {
            None => Ok(()),
            Some((error, field)) => Err(error.in_field(schema, field)),
        };
        (self.writer, result)
    }

    /// Writes a field that overrides its message's flexible versions. `compact` selects compact
    /// length prefixes.
    pub fn in_own_lengths(&mut self, compact: bool, write: impl FnOnce(&mut Self)) {
        let version = self.writer.version();
        let flexible = self.writer.is_flexible();
        self.writer.set_version(version, compact);
        write(self);
        self.writer.set_version(version, flexible);
    }
}
