//! Fails to decode or encode a struct if a field's type cannot hold the field's explicit default.
//! Otherwise another value would silently take the default's place.

use super::{FieldReader, FieldWriter, Reader, Writer};
use crate::error::{DecodeError, DecodeErrorKind, EncodeError, EncodeErrorKind};
use crate::schema::StructSchema;

pub(super) const UNUSABLE: &str = "the type cannot hold its `default` or `none` value; if an adapter rejects the default, write an `Option` with `none` in place of `default`; in a hand-written `Codec`, implement `from_default` and `is_default`";

/// A reader or writer of generated code.
pub trait Cursor {
    /// The result of a step: nothing if the cursor stores errors, or else a `Result`.
    type Outcome;

    /// Fails in field `index` of `schema`, unless its default `is_usable`.
    fn require(
        &mut self,
        is_usable: bool,
        schema: &'static StructSchema,
        index: u16,
    ) -> Self::Outcome;
}

#[doc(hidden)]
impl StructSchema {
    #[inline(always)]
    pub fn require_default<C: Cursor>(
        &'static self,
        index: u16,
        is_usable: bool,
        cursor: &mut C,
    ) -> C::Outcome {
        cursor.require(is_usable, self, index)
    }
}

impl Cursor for FieldReader<'_> {
    type Outcome = ();

    #[inline(always)]
    fn require(&mut self, is_usable: bool, _: &'static StructSchema, index: u16) {
        if !is_usable {
            self.fail(self.reader.error(DecodeErrorKind::Other(UNUSABLE)), index);
        }
    }
}

impl Cursor for FieldWriter {
    type Outcome = ();

    #[inline(always)]
    fn require(&mut self, is_usable: bool, _: &'static StructSchema, index: u16) {
        if !is_usable {
            self.fail(EncodeError::new(EncodeErrorKind::Other(UNUSABLE)), index);
        }
    }
}

impl Cursor for Reader<'_> {
    type Outcome = Result<(), DecodeError>;

    #[inline(always)]
    fn require(
        &mut self,
        is_usable: bool,
        schema: &'static StructSchema,
        index: u16,
    ) -> Self::Outcome {
        match is_usable {
            true => Ok(()),
            false => Err(self.error(DecodeErrorKind::Other(UNUSABLE)).in_field(schema, index)),
        }
    }
}

impl Cursor for Writer {
    type Outcome = Result<(), EncodeError>;

    #[inline(always)]
    fn require(
        &mut self,
        is_usable: bool,
        schema: &'static StructSchema,
        index: u16,
    ) -> Self::Outcome {
        match is_usable {
            true => Ok(()),
            false => {
                Err(EncodeError::new(EncodeErrorKind::Other(UNUSABLE)).in_field(schema, index))
            }
        }
    }
}
