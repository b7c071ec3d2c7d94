//! Slow paths, which inlined code calls through [`Writer::with_moved`].

use super::{SPARE_CAPACITY, Target, Writer};
use crate::codec::varint::uvarint_bytes;
use crate::error::{EncodeError, EncodeErrorKind};

/// Reserves capacity for `length` more bytes. A counting writer first counts and clears its scratch
/// buffer.
#[cold]
#[inline(never)]
pub(super) fn grow(writer: &mut Writer, length: usize) {
    let needed = match &mut writer.target {
        Target::Counter(counted) => {
            *counted += writer.buf.len();
            writer.buf.truncate(0);
            length
        }
        Target::Buffer => length.saturating_add(SPARE_CAPACITY),
        Target::Segments(segments) => {
            let rest = segments.expected.saturating_sub(writer.buf.len());
            length.max(rest).saturating_add(SPARE_CAPACITY)
        }
    };
    writer.buf.with_vec(|buf| buf.reserve(needed));
}

#[cold]
#[inline(never)]
fn put_any(writer: &mut Writer, bytes: &[u8]) {
    writer.put_slice(bytes);
}

#[cold]
#[inline(never)]
pub(super) fn put_any_uvarint(writer: &mut Writer, value: u64) {
    let (bytes, length) = uvarint_bytes(value);
    put_any(writer, bytes.get(..length).unwrap_or_default());
}

/// Writes a length of any size, compact in flexible versions.
#[cold]
#[inline(never)]
pub(in crate::codec) fn put_any_length(
    writer: &mut Writer,
    length: usize,
) -> Result<(), EncodeError> {
    match i32::try_from(length) {
        Ok(length) if writer.flexible => {
            put_any_uvarint(writer, u64::from(length.cast_unsigned()) + 1);
        }
        Ok(length) => put_any(writer, &length.to_be_bytes()),
        Err(_) => return Err(too_large(length)),
    }
    Ok(())
}

#[cold]
#[inline(never)]
pub(super) fn put_any_str(writer: &mut Writer, text: &str) -> Result<(), EncodeError> {
    let Ok(length) = i16::try_from(text.len()) else {
        return Err(string_too_long(text.len()));
    };
    if !writer.flexible {
        writer.put_array(length.to_be_bytes());
    } else if !writer.put_short_uvarint(text.len() + 1) {
        put_any_uvarint(writer, text.len() as u64 + 1);
    }
    writer.put_bytes(text.as_bytes());
    Ok(())
}

#[cold]
#[inline(never)]
pub(super) fn too_large(length: usize) -> EncodeError {
    EncodeError::new(EncodeErrorKind::TooLarge { length })
}

#[cold]
#[inline(never)]
pub(super) fn string_too_long(length: usize) -> EncodeError {
    EncodeError::new(EncodeErrorKind::StringTooLong { length })
}
