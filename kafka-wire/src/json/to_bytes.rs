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
            let parsed = parse(schema, input, version, ToBytes(&mut out, Null::Never));
            is_encoded = parsed.map(|()| !out.has_failed);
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

/// Encodes one value, whose null has the given encoding.
struct ToBytes<'o, 'w>(&'o mut Output<'w>, Null);

impl Target for ToBytes<'_, '_> {
    type Output = ();

    #[inline(always)]
    fn scalar(self, ty: &FieldType, value: Scalar<'_>) {
        let Self(out, null) = self;
        out.has_failed |= out.writer.put_scalar(ty, null, value).is_err();
    }

    fn array<'de, A: SeqAccess<'de>>(self, mut elements: Elements<'_, A>) -> Result<(), A::Error> {
        let Self(out, _) = self;
        let start = out.writer.begin_array();
        while elements.next(ToBytes(out, Null::Never))?.is_some() {}
        out.has_failed |= out.writer.end_array(start, elements.count).is_err();
        Ok(())
    }

    fn object<'de, A: MapAccess<'de>>(self, mut entries: Entries<'_, A>) -> Result<(), A::Error> {
        let Self(out, null) = self;
        out.writer.put_presence(null);
        let (version, flexible) = (out.writer.version(), out.writer.is_flexible());
        let first = out.misplaced.len();
        // Tagged fields and the fields of other versions must be compared with their defaults.
        let mut others = None;
        while let Some(entry @ Entry { field, index, is_in_place }) = entries.next_key()? {
            if !is_in_place && !field.is_positional(version) {
                let others = others.get_or_insert_with(|| StructValue::new(entries.schema));
                read_field(&mut entries, entry, others)?;
                continue;
            }
            let before = out.writer.encoded();
            out.writer.set_version(version, field.is_compact(version, flexible));
            entries.value(field, ToBytes(out, field.null(version)))?;
            out.writer.set_version(version, flexible);
            if !is_in_place {
                out.misplaced.push((index, before..out.writer.encoded()));
            }
        }
        if out.misplaced.len() > first {
            out.sort_fields(first);
        }
        match others {
            Some(others) => {
                out.has_failed |= inspect::write_tag_section(out.writer, &others).is_err()
            }
            None if flexible => out.writer.put_uvarint(0),
            None => {}
        }
        Ok(())
    }
}
