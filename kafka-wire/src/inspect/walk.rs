//! Decodes a message using its schema, and builds a byte tree with one row per value.

use super::cost;
use super::min_rows::min_element_rows;
use super::node::{Content, Part, Role};
use super::row_builder::Walker;
use crate::codec::by_schema::Scalar;
use crate::codec::{Known, Null, Reader, Tags};
use crate::error::{DecodeError, DecodeErrorKind, PathSegment};
use crate::schema::{FieldSchema, FieldType, MessageSchema, StructSchema};

impl<'a> Walker<'a> {
    /// Adds rows for the fields of `message`. If `message` is a header, `header_of` is the request
    /// or response that it belongs to.
    pub(super) fn message(
        &mut self,
        reader: &mut Reader<'a>,
        message: &'static MessageSchema,
        header_of: Option<&'static MessageSchema>,
    ) -> Result<(), DecodeError> {
        self.header_of = header_of;
        self.part = if header_of.is_some() { Part::Header } else { Part::Body };
        let version = reader.version();
        let memory = if header_of.is_none() { cost::struct_value(&message.root) } else { 0 };
        reader
            .reserve(memory)
            .and_then(|()| self.fields(reader, &message.root))
            .map_err(|error| error.in_message(message, version))
    }

    /// Decodes a scalar and adds its row.
    fn scalar(
        &mut self,
        reader: &mut Reader<'a>,
        role: Role,
        ty: &FieldType,
        null: Null,
    ) -> Result<(), DecodeError> {
        self.leaf(reader, role, |reader| {
            let scalar = reader.scalar(ty, null)?;
            reader.reserve(cost::scalar(scalar))?;
            Ok(scalar.into())
        })
        .map(drop)
    }

    fn fields(
        &mut self,
        reader: &mut Reader<'a>,
        schema: &'static StructSchema,
    ) -> Result<(), DecodeError> {
        for (index, field) in (0..).zip(schema.fields) {
            if field.is_positional(reader.version()) {
                self.field(reader, field).map_err(|error| error.in_field(schema, index))?;
            }
        }
        if reader.is_flexible() {
            let part = core::mem::replace(&mut self.part, Part::TaggedFields);
            let variants = schema.is_enum().then(|| reader.clone());
            self.tagged_fields(reader, schema)?;
            variants.map_or(Ok(()), |start| schema.check_variant(start))?;
            self.part = part;
        }
        Ok(())
    }

    fn field(
        &mut self,
        reader: &mut Reader<'a>,
        field: &'static FieldSchema,
    ) -> Result<(), DecodeError> {
        let role = match self.header_of {
            Some(message) => Role::HeaderField(field, message),
            None => Role::Field(field),
        };
        let null = field.null(reader.version());
        reader.with_length_encoding_of(field, |reader| match &field.ty {
            FieldType::Records => self.records_field(reader, role, null),
            ty => self.value(reader, role, ty, null),
        })
    }

    fn value(
        &mut self,
        reader: &mut Reader<'a>,
        role: Role,
        ty: &'static FieldType,
        null: Null,
    ) -> Result<(), DecodeError> {
        match ty {
            FieldType::Struct(schema) => self.structure(reader, role, schema, null),
            FieldType::Array(element) => self.array(reader, role, element, null),
            ty => self.scalar(reader, role, ty, null),
        }
    }

    fn structure(
        &mut self,
        reader: &mut Reader<'a>,
        role: Role,
        schema: &'static StructSchema,
        null: Null,
    ) -> Result<(), DecodeError> {
        self.group(reader, role, Content::Struct, |walker, reader| {
            if null != Null::Never {
                let presence = walker.leaf(reader, Role::Presence, |reader| {
                    reader.is_present(null).map(Content::Bool)
                })?;
                if let Some(node) = walker.nodes.last_mut() {
                    node.compact = null == Null::Tagged;
                }
                if presence == Content::Bool(false) {
                    walker.set_content(Content::Null);
                    return Ok(());
                }
            }
            walker.fields(reader, schema)
        })
    }

    /// Adds a row for a records field, and rows for its batches.
    fn records_field(
        &mut self,
        reader: &mut Reader<'a>,
        role: Role,
        null: Null,
    ) -> Result<(), DecodeError> {
        let mut ahead = reader.clone();
        let (bytes, cut) = match ahead.scalar(&FieldType::Records, null) {
            Ok(Scalar::Bytes(bytes)) => (bytes, None),
            Ok(_) => (&[][..], None),
            // The length prefix is complete, but the records are truncated.
            Err(error) if ahead.offset() > reader.offset() => (ahead.peek(), Some(error)),
            Err(error) => return Err(error),
        };
        if bytes.is_empty() && cut.is_none() {
            return self.scalar(reader, role, &FieldType::Records, null);
        }
        let content = if cut.is_some() { Content::Rows } else { Content::Bytes(bytes) };
        self.group(reader, role, content, |walker, reader| {
            let depth = walker.depth();
            let rows = walker.rows_of_records(reader, bytes);
            let Some(error) = cut else { return rows };
            walker.close_to(depth);
            Err(error)
        })
    }

    fn rows_of_records(
        &mut self,
        reader: &mut Reader<'a>,
        bytes: &'a [u8],
    ) -> Result<(), DecodeError> {
        reader.reserve(bytes.len())?;
        self.leaf(reader, Role::Length, |reader| {
            let length = reader.length()?.unwrap_or_default();
            Ok(Content::Int(length.try_into().unwrap_or(i64::MAX)))
        })?;
        // Keep part of the memory budget for the rest of the message.
        let kept = reader.memory() / 2;
        reader.reserve(kept)?;
        self.batches(reader, bytes)?;
        reader.refund(kept);
        Ok(())
    }

    fn array(
        &mut self,
        reader: &mut Reader<'a>,
        role: Role,
        element: &'static FieldType,
        null: Null,
    ) -> Result<(), DecodeError> {
        self.group(reader, role, Content::Rows, |walker, reader| {
            let mut count = None;
            let mut cut = None;
            walker.leaf(reader, Role::Length, |reader| {
                count = match reader.count_of(element, null) {
                    Err(error) => {
                        let claimed = claimed(&error);
                        cut = Some(error);
                        claimed
                    }
                    Ok(count) => count,
                };
                if let Some(error) = cut.take_if(|_| count.is_none()) {
                    return Err(error);
                }
                Ok(Content::Int(count.map_or(-1, |count| count.try_into().unwrap_or(i64::MAX))))
            })?;
            let Some(count) = count else {
                walker.set_content(Content::Null);
                return Ok(());
            };
            walker.set_content(Content::Array(count));
            if let Some(error) = cut {
                return walker.cut_array(reader, element, count, error);
            }
            reader.reserve(count.saturating_mul(cost::element(element)))?;
            let rows = min_element_rows(element, reader.version(), reader.is_flexible());
            walker.reserve_rows(reader, count.saturating_mul(rows))?;
            for index in 0..count {
                walker.element(reader, element, index).map_err(|error| error.at_index(index))?;
            }
            Ok(())
        })
    }

    fn element(
        &mut self,
        reader: &mut Reader<'a>,
        element: &'static FieldType,
        index: usize,
    ) -> Result<(), DecodeError> {
        self.value(reader, Role::Element(element, index), element, Null::Never)
    }

    /// Adds rows for the complete elements of a truncated array, and then returns `error`.
    fn cut_array(
        &mut self,
        reader: &mut Reader<'a>,
        element: &'static FieldType,
        count: usize,
        error: DecodeError,
    ) -> Result<(), DecodeError> {
        let depth = self.depth();
        // For zero-sized elements, there is no way to tell how many are present.
        let smallest = element.min_size(reader.version(), reader.is_flexible());
        let count = if smallest == 0 { 0 } else { count };
        for index in 0..count {
            if reader.remaining() == 0
                || reader.reserve(cost::element(element)).is_err()
                || self.element(reader, element, index).is_err()
            {
                break;
            }
        }
        self.close_to(depth);
        Err(error)
    }

    fn tagged_fields(
        &mut self,
        reader: &mut Reader<'a>,
        schema: &'static StructSchema,
    ) -> Result<(), DecodeError> {
        let (mut tags, cut) = match reader.clone().tags() {
            Ok(tags) => (tags, None),
            Err(error) => match claimed(&error).and_then(|count| u32::try_from(count).ok()) {
                Some(count) => (Tags::new(count), Some(error)),
                None => return Err(error),
            },
        };
        let count = tags.left();
        let read_count = |reader: &mut Reader<'a>| Ok(Content::Int(reader.uvarint()?.into()));
        if count == 0 {
            return self.leaf(reader, Role::TaggedFields, read_count).map(|_| ());
        }
        let content = Content::Array(count);
        self.group(reader, Role::TaggedFields, content, |walker, reader| {
            walker.leaf(reader, Role::TagCount, read_count)?;
            let depth = walker.depth();
            loop {
                match walker.tagged_field(reader, schema, &mut tags) {
                    Ok(true) => {}
                    Ok(false) => break,
                    Err(error) if cut.is_none() => return Err(error),
                    Err(_) => {
                        walker.close_to(depth);
                        break;
                    }
                }
            }
            cut.map_or(Ok(()), Err)
        })
    }

    /// Adds rows for the next tagged field. Returns `false` if none remains.
    fn tagged_field(
        &mut self,
        reader: &mut Reader<'a>,
        schema: &'static StructSchema,
        tags: &mut Tags,
    ) -> Result<bool, DecodeError> {
        let Some(tag) = reader.clone().next_tag(tags, schema)? else { return Ok(false) };
        // `next_tag` already validated the tag and size, so rereading them cannot fail.
        let uvarint = |reader: &mut Reader<'a>| Ok(Content::Int(reader.uvarint()?.into()));
        self.group(reader, Role::TaggedField(tag.tag), Content::Rows, |walker, reader| {
            walker.leaf(reader, Role::Tag, uvarint)?;
            walker.leaf(reader, Role::TagSize, uvarint)?;
            let mut value = reader.sub(tag.value.len())?;
            match tag.known {
                Known::Field(index, field) => walker
                    .field(&mut value, field)
                    .and_then(|()| reader.rejoin(&value))
                    .map_err(|error| error.in_field(schema, index)),
                Known::Misplaced(offset) => Err(tag.misplaced(offset)),
                Known::Unknown => {
                    let memory = cost::UNKNOWN_TAG + tag.value.len();
                    value
                        .reserve(memory)
                        .map_err(|error| error.inside(PathSegment::UnknownTag(tag.tag)))?;
                    walker.leaf(&mut value, Role::UnknownValue, |value| {
                        value.take(value.remaining()).map(Content::Bytes)
                    })?;
                    reader.rejoin(&value)
                }
            }
        })?;
        Ok(true)
    }
}

/// Returns the declared array length from a `CountTooLarge` error, or `None` for other errors.
fn claimed(error: &DecodeError) -> Option<usize> {
    match error.kind() {
        DecodeErrorKind::CountTooLarge { count, .. } => Some(count),
        _ => None,
    }
}
