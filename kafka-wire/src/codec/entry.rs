//! Entry points for encoding and decoding whole messages. Messages without straight-line code
//! share the non-generic functions here, which are compiled only once.

use alloc::vec::Vec;
use core::mem::ManuallyDrop;

use bytes::Bytes;
use kafka_text::lend;

use super::by_version::{decode_inline, encode_inline};
use super::field_reader::{ReadFields, read_root};
use super::field_writer::{WriteFields, write_root};
use super::{Codec, FieldReader, FieldWriter, MethodsOf, Reader, Writer, one_of};
use crate::error::{DecodeError, DecodeErrorKind, EncodeError, EncodeErrorKind};
use crate::message::{KafkaMessage, whole};
use crate::options::DecodeOptions;
use crate::schema::MessageSchema;

/// Decodes all of `bytes`. `shared` is the backing buffer, if zero-copy decoding is possible.
#[inline(always)]
pub(crate) fn from_bytes<'de, M: KafkaMessage + Codec<'de>>(
    bytes: &'de [u8],
    shared: Option<&'de Bytes>,
    version: i16,
    options: &DecodeOptions,
) -> Result<M, DecodeError> {
    let reader = Reader::new(bytes, options).with_shared(shared);
    // No drop is needed: the cursor can own only an error, and `read_whole` takes that.
    let mut fields = ManuallyDrop::new(FieldReader::new(
        reader.at_version(version, M::SCHEMA.is_flexible(version)),
    ));
    // Decode directly into the return value to avoid moving the message.
    let mut result = Ok(M::default());
    if let Ok(message) = &mut result
        && let Err(error) = read_whole(M::SCHEMA, message, &mut fields)
    {
        fail(&mut result, error);
    }
    result
}

/// Same as [`KafkaMessage::read`].
#[inline(always)]
pub(crate) fn read<'de, M: KafkaMessage + Codec<'de>>(
    reader: &mut Reader<'de>,
    version: i16,
) -> Result<M, DecodeError> {
    let mut result = Ok(M::default());
    if let Ok(message) = &mut result
        && let Err(error) = read_message(M::SCHEMA, message, reader, version)
    {
        fail(&mut result, error);
    }
    result
}

/// Same as [`KafkaMessage::read`], for a message whose values are much larger than their bytes.
#[inline(always)]
pub(crate) fn read_with_raised_limit<'de, M: KafkaMessage + Codec<'de>>(
    reader: &mut Reader<'de>,
    version: i16,
) -> Result<M, DecodeError> {
    let read = one_of!(M::STRAIGHT, straight_read::<M>, read::<M>);
    reader.with_raised_limit(|reader| read(reader, version))
}

/// Same as [`KafkaMessage::write`].
#[inline(always)]
pub(crate) fn write<'de, M: KafkaMessage + Codec<'de>>(
    message: &M,
    writer: &mut Writer,
    version: i16,
) -> Result<(), EncodeError> {
    write_message(M::SCHEMA, message, writer, version)
}

/// Same as [`KafkaMessage::to_bytes`].
#[inline(always)]
pub(crate) fn to_bytes<'de, M: KafkaMessage + Codec<'de>>(
    message: &M,
    version: i16,
) -> Result<Bytes, EncodeError> {
    bytes_of(M::SCHEMA, message, version)
}

/// Same as [`KafkaMessage::encode_into`].
#[inline(always)]
pub(crate) fn encode_into<'de, M: KafkaMessage + Codec<'de>>(
    message: &M,
    version: i16,
    buf: &mut Vec<u8>,
) -> Result<(), EncodeError> {
    append_by(
        M::SCHEMA,
        version,
        buf,
        #[inline(always)]
        |fields| M::WRITE_FIELDS(message, fields),
    )
}

/// Same as [`from_bytes`], for a message with straight-line code or a raised memory limit.
#[inline(always)]
pub(crate) fn straight_from_bytes<'de, M: KafkaMessage + Codec<'de>>(
    bytes: &'de [u8],
    shared: Option<&'de Bytes>,
    version: i16,
    options: &DecodeOptions,
) -> Result<M, DecodeError> {
    whole(&mut Reader::new(bytes, options).with_shared(shared), version)
}

/// Implements [`KafkaMessage::read`] for a message with straight-line code.
#[inline(always)]
pub(crate) fn straight_read<'de, M: KafkaMessage + Codec<'de>>(
    reader: &mut Reader<'de>,
    version: i16,
) -> Result<M, DecodeError> {
    let schema = M::SCHEMA;
    if let Err(error) = check_version(schema, reader, version) {
        return Err(error.in_message(schema, version));
    }
    reader.set_version(version, schema.is_flexible(version));
    match decode_inline(reader) {
        Ok(message) => Ok(message),
        Err(error) => Err(error.in_message(schema, version)),
    }
}

/// Implements [`KafkaMessage::write`] for a message with straight-line code.
#[inline(always)]
pub(crate) fn straight_write<'de, M: KafkaMessage + Codec<'de>>(
    message: &M,
    writer: &mut Writer,
    version: i16,
) -> Result<(), EncodeError> {
    let schema = M::SCHEMA;
    if !schema.versions.contains(version) {
        return Err(unsupported(schema, version));
    }
    writer.set_version(version, schema.is_flexible(version));
    match encode_inline(message, writer) {
        Ok(()) => Ok(()),
        Err(error) => Err(error.in_message(schema, version)),
    }
}

/// Implements [`KafkaMessage::to_bytes`] for a message with straight-line code.
#[inline(always)]
pub(crate) fn straight_to_bytes<'de, M: KafkaMessage + Codec<'de>>(
    message: &M,
    version: i16,
) -> Result<Bytes, EncodeError> {
    Writer::bytes(|writer| message.write(writer, version))
}

/// Implements [`KafkaMessage::encode_into`] for a message with straight-line code.
#[inline(always)]
pub(crate) fn straight_encode_into<'de, M: KafkaMessage + Codec<'de>>(
    message: &M,
    version: i16,
    buf: &mut Vec<u8>,
) -> Result<(), EncodeError> {
    // Straight-line code handles only flexible versions. Other versions go directly to the
    // field-by-field encoder, which avoids moving a `Writer` into a `FieldWriter`.
    if !M::SCHEMA.is_flexible(version) {
        return encode_into(message, version, buf);
    }
    Writer::append(buf, |writer| message.write(writer, version))
}

/// Replaces the partially decoded message in `result` with `error`.
///
/// `#[cold]` stops LLVM from copying the message's destructor into each caller. `#[inline]` lets
/// this function share that destructor with the caller's codegen unit.
#[cold]
#[inline]
fn fail<M>(result: &mut Result<M, DecodeError>, error: DecodeError) {
    drop(core::mem::replace(result, Err(error)));
}

/// Decodes into `message` and rejects trailing bytes. `fields` is passed by reference, because
/// copying it would be a large part of the cost of decoding a small message.
#[inline(never)]
fn read_whole<'de>(
    schema: &'static MessageSchema,
    message: &mut dyn ReadFields<'de>,
    fields: &mut FieldReader<'de>,
) -> Result<(), DecodeError> {
    let result = check_version(schema, &fields.reader, fields.version()).and_then(|()| {
        message.read_fields(fields);
        fields.finish(&schema.root)?.finish()
    });
    result.map_err(|error| error.in_message(schema, fields.version()))
}

#[inline(never)]
fn read_message<'de>(
    schema: &'static MessageSchema,
    message: &mut dyn ReadFields<'de>,
    reader: &mut Reader<'de>,
    version: i16,
) -> Result<(), DecodeError> {
    let result = check_version(schema, reader, version).and_then(|()| {
        reader.set_version(version, schema.is_flexible(version));
        read_root(&schema.root, message, reader)
    });
    result.map_err(|error| error.in_message(schema, version))
}

#[inline(always)]
fn check_version(
    schema: &MessageSchema,
    reader: &Reader<'_>,
    version: i16,
) -> Result<(), DecodeError> {
    match schema.versions.contains(version) {
        true => Ok(()),
        false => {
            Err(reader.error(DecodeErrorKind::UnsupportedVersion { versions: schema.versions }))
        }
    }
}

#[inline(never)]
fn write_message<'de>(
    schema: &'static MessageSchema,
    message: &dyn WriteFields<'de>,
    writer: &mut Writer,
    version: i16,
) -> Result<(), EncodeError> {
    if !schema.versions.contains(version) {
        return Err(unsupported(schema, version));
    }
    writer.set_version(version, schema.is_flexible(version));
    write_root(&schema.root, message, writer).map_err(|error| error.in_message(schema, version))
}

/// Appends a message to `buf`, which stays unchanged if there is an error.
#[cfg(feature = "inspect")]
#[inline(never)]
pub(crate) fn append<'de>(
    schema: &'static MessageSchema,
    message: &dyn WriteFields<'de>,
    version: i16,
    buf: &mut Vec<u8>,
) -> Result<(), EncodeError> {
    append_by(schema, version, buf, |fields| message.write_fields(fields))
}

/// Checks the version and appends the fields that `write` produces to `buf`.
///
/// For a small message, setting up the writer here is most of the encoding cost. To keep it cheap,
/// error handling is out of line, and this function is inlined into [`encode_into`], where the
/// schema's version ranges are constants.
#[inline(always)]
fn append_by(
    schema: &'static MessageSchema,
    version: i16,
    buf: &mut Vec<u8>,
    write: impl FnOnce(&mut FieldWriter),
) -> Result<(), EncodeError> {
    if !schema.versions.contains(version) {
        return Err(unsupported(schema, version));
    }
    lend(
        buf,
        #[inline(always)]
        |buf| {
            let mut writer = Writer::over_memory(buf);
            writer.set_version(version, schema.is_flexible(version));
            // Avoid the destructor, which would keep the error's address live across the call
            // below.
            let mut fields = ManuallyDrop::new(FieldWriter::new(writer));
            write(&mut fields);
            let result = match fields.failed {
                None => Ok(()),
                Some(_) => failed(&mut fields, schema),
            };
            (fields.writer.take_buffer(), result)
        },
    )
}

/// Takes the error stored in `fields`, and adds the field and message to its path.
#[cold]
#[inline(never)]
fn failed(fields: &mut FieldWriter, schema: &'static MessageSchema) -> Result<(), EncodeError> {
    // Reads the version back from memory, so that it occupies no register in `append`.
    let version = fields.version();
    match fields.failed.take() {
        None => Ok(()),
        Some((error, field)) => {
            Err(error.in_field(&schema.root, field).in_message(schema, version))
        }
    }
}

#[inline(never)]
fn bytes_of<'de>(
    schema: &'static MessageSchema,
    message: &dyn WriteFields<'de>,
    version: i16,
) -> Result<Bytes, EncodeError> {
    Writer::bytes(|writer| write_message(schema, message, writer, version))
}

#[cold]
#[inline(never)]
fn unsupported(schema: &'static MessageSchema, version: i16) -> EncodeError {
    let versions = schema.versions;
    EncodeError::new(EncodeErrorKind::UnsupportedVersion { versions }).in_message(schema, version)
}
