//! Encodes JSON while it is parsed.

use alloc::borrow::ToOwned;
use alloc::vec::Vec;
use core::ops::Range;

use serde::de::{MapAccess, SeqAccess};

use super::error::Error;
use super::parse::{Elements, Entries, Entry, Input, Target, parse};
use super::to_value::{read_field, to_value};
use super::unknown_tagged_fields::UnknownTaggedField;
use crate::codec::by_schema::Scalar;
use crate::codec::{Null, Writer};
use crate::inspect::{self, StructValue};
use crate::schema::{FieldType, MessageSchema};
use crate::version::ApiVersion;

/// Parses a message, and encodes it with the `unknown` tagged fields.
pub(super) fn to_bytes(
    schema: &'static MessageSchema,
    input: Input<'_>,
    unknown: &[UnknownTaggedField],
    version: ApiVersion,
) -> Result<Vec<u8>, Error> {
    if unknown.is_empty() {
        let mut bytes = Vec::with_capacity(256);
        let mut is_encoded = Ok(false);
        Writer::append(&mut bytes, |writer| {
            writer.set_version(version, schema.is_flexible(version));
            let mut out =
                Output { writer, misplaced: Vec::new(), unsorted: Vec::new(), has_failed: false };
            let parsed = parse(schema, input, version, &mut out);
            is_encoded =
                parsed.map(|((), unknown_variants)| !out.has_failed && unknown_variants == 0);
            Ok(())
        })?;
        if is_encoded? {
            return Ok(bytes);
        }
    }
    // A value has a place for unknown tagged fields. It also gives an encoding error its path, and
    // makes the error independent of the key order.
    Ok(inspect::write(schema, &to_value(schema, input, unknown, version)?, version)?)
}

struct Output<'w> {
    writer: &'w mut Writer,
    /// The index and position of each inline field that is not in place, for each open struct,
    /// outermost first.
    misplaced: Vec<(usize, Range<usize>)>,
    /// A reused buffer for sorting them.
    unsorted: Vec<u8>,
    /// Whether a value could not be encoded.
    has_failed: bool,
}

impl Output<'_> {
    /// Reads a field in any place and with any length encoding. Tagged fields and the fields of other
    /// versions go to `others`, because they must be compared with their defaults.
    #[inline]
    fn any_field<'de, A: MapAccess<'de>>(
        &mut self,
        entries: &mut Entries<'_, A>,
        Entry { field, is_in_place }: Entry,
        others: &mut Option<StructValue>,
    ) -> Result<(), A::Error> {
        let (version, flexible) = (self.writer.version(), self.writer.is_flexible());
        if !field.is_positional(version) {
            let others = others.get_or_insert_with(|| StructValue::new(entries.schema()));
            return read_field(entries, field, others);
        }
        let before = self.writer.encoded();
        self.writer.set_version(version, field.is_compact(version, flexible));
        entries.value(field, &mut *self)?;
        self.writer.set_version(version, flexible);
        if !is_in_place {
            self.misplaced.push((entries.index_of(field), before..self.writer.encoded()));
        }
        Ok(())
    }

    /// Moves the misplaced fields from `first` on into schema order. They are the end of the
    /// output, so a byte moves at most once for each struct that encloses it.
    fn sort_fields(&mut self, first: usize) {
        let fields = self.misplaced.get_mut(first..).unwrap_or_default();
        let Some(start) = fields.first().map(|(_, field)| field.start) else { return };
        fields.sort_unstable_by_key(|(index, _)| *index);
        self.writer.encoded_since(start).clone_into(&mut self.unsorted);
        let mut at = start;
        for (_, field) in self.misplaced.drain(first..) {
            let bytes = self.unsorted.get(field.start - start..field.end - start);
            self.writer.patch(at, bytes.unwrap_or_default());
            at += field.len();
        }
    }
}

impl Target for &mut Output<'_> {
    type Output = ();

    #[inline(always)]
    fn scalar(self, ty: &FieldType, null: Null, value: Scalar<'_>) {
        if self.writer.put_scalar(ty, null, value).is_err() {
            self.has_failed = true;
        }
    }

    fn array<'de, A: SeqAccess<'de>>(self, mut elements: Elements<'_, A>) -> Result<(), A::Error> {
        let start = self.writer.begin_array();
        while elements.next(&mut *self)?.is_some() {}
        self.has_failed |= self.writer.end_array(start, elements.count).is_err();
        Ok(())
    }

    fn object<'de, A: MapAccess<'de>>(
        self,
        null: Null,
        mut entries: Entries<'_, A>,
    ) -> Result<(), A::Error> {
        self.writer.put_presence(null);
        let first = self.misplaced.len();
        let mut others = None;
        while let Some(entry @ Entry { field, is_in_place }) = entries.next_key()? {
            match is_in_place && field.flexible_versions.is_none() {
                true => entries.value(field, &mut *self)?,
                false => self.any_field(&mut entries, entry, &mut others)?,
            }
        }
        if self.misplaced.len() > first {
            self.sort_fields(first);
        }
        match others {
            Some(others) => {
                self.has_failed |= inspect::write_tag_section(self.writer, &others).is_err()
            }
            None if self.writer.is_flexible() => self.writer.put_uvarint(0),
            None => {}
        }
        Ok(())
    }
}
