//! Reads arrays of structs.

use alloc::vec::Vec;

use super::{FieldReader, NO_FIELD, Null};
use crate::codec::{Codec, MethodsOf, Reader, struct_of};
use crate::error::DecodeError;
use crate::schema::{StructSchema, largest_min_size, min_size};

/// The schema and sizes of an array's element type. This struct is not generic, so the code that
/// checks an array's count is compiled only once.
struct Element {
    schema: &'static StructSchema,
    /// Conservative element sizes for validating an array count, as `[non-flexible, flexible]`. An
    /// element's minimum size depends on the version, and each entry is an upper bound over all
    /// versions of its kind. If the elements fit in the input at this size, no per-version check is
    /// needed.
    sizes: [u32; 2],
    memory: usize,
}

impl Element {
    const fn of<'de, T: Codec<'de>>() -> Self {
        let schema = struct_of::<T>();
        let sizes = [largest_min_size(schema, false).0, largest_min_size(schema, true).0];
        Self { schema, sizes, memory: T::MEMORY }
    }

    /// Returns the bytes per element to assume when validating `count`. Tries the precomputed size
    /// first, and computes this version's exact minimum only if the input is too short for that.
    #[inline(always)]
    fn size(&self, reader: &Reader<'_>, count: usize) -> usize {
        let [old, flexible] = self.sizes;
        let size = if reader.is_flexible() { flexible } else { old };
        match count as u64 * u64::from(size) <= reader.remaining() as u64 {
            true => size as usize,
            false => min_size(self.schema, reader.version(), reader.is_flexible()),
        }
    }
}

/// Reads field `index` as an array of structs.
#[inline(always)]
pub(in crate::codec) fn read_array<'de, T: Codec<'de>>(
    value: &mut Vec<T>,
    fields: &mut FieldReader<'de>,
    index: u16,
) {
    if let Some(count @ 1..) = fields.count(const { &Element::of::<T>() }, index, Null::Never) {
        read_elements(value, count, fields, index);
    }
}

/// Same as [`read_array`], for an `Option`.
#[inline(always)]
pub(in crate::codec) fn read_nullable_array<'de, T: Codec<'de>>(
    place: &mut Option<Vec<T>>,
    fields: &mut FieldReader<'de>,
    index: u16,
    null: Null,
) {
    match fields.count(const { &Element::of::<T>() }, index, null) {
        Some(count) => read_elements(place.get_or_insert_default(), count, fields, index),
        None => *place = None,
    }
}

impl FieldReader<'_> {
    /// Reads the element count of the array in field `index`, and charges the elements against the
    /// memory limit. Returns `None` if the array is null, or if there was an error, which is then
    /// stored in `self`. Small counts, the usual case, take a fast path that needs no stack frame.
    #[inline(never)]
    fn count(&mut self, element: &Element, index: u16, null: Null) -> Option<usize> {
        let [old, flexible] = element.sizes;
        let (count, size, rest) = match (self.reader.is_flexible(), self.reader.peek()) {
            (true, [count @ 1..0x80, rest @ ..]) => (*count - 1, flexible, rest),
            (false, [0, 0, 0, count, rest @ ..]) => (*count, old, rest),
            _ => return self.any_count(element, index, null),
        };
        if u64::from(count) * u64::from(size) <= rest.len() as u64
            && self.reader.try_reserve(element.memory.saturating_mul(count.into()))
        {
            self.reader.set_rest(rest);
            return Some(count.into());
        }
        self.any_count(element, index, null)
    }

    /// Slow path of [`count`](Self::count), which handles large counts, null and errors.
    #[inline(never)]
    fn any_count(&mut self, element: &Element, index: u16, null: Null) -> Option<usize> {
        let reader = &mut self.reader;
        let before = reader.remaining();
        let size = |reader: &Reader<'_>, count| element.size(reader, count);
        let error = match reader.nullable_count_by(size, reader.is_flexible()) {
            Ok(None) if null == Null::Never => reader.null_since(before),
            Ok(None) => return None,
            Ok(Some(count)) => match reader.reserve(count.saturating_mul(element.memory)) {
                Ok(()) => return Some(count),
                Err(error) => error,
            },
            Err(error) => error,
        };
        self.fail(error, index);
        None
    }
}

/// Reads `count` structs into an unallocated vector. The caller has checked the count against the
/// input and charged the memory.
#[inline(always)]
fn read_elements<'de, T: Codec<'de>>(
    place: &mut Vec<T>,
    count: usize,
    fields: &mut FieldReader<'de>,
    index: u16,
) {
    let is_whole = kafka_text::fill_defaults(
        place,
        count,
        #[inline(always)]
        |element| {
            T::READ_FIELDS(element, fields);
            fields.error.is_none()
        },
    );
    if !is_whole {
        fields.fail_in_element(const { struct_of::<T>() }, place.len() - 1, index);
    }
}

/// Same as [`read_elements`], for a caller with a `Reader` instead of a `FieldReader`.
#[inline(never)]
pub(in crate::codec) fn read_reserved_elements<'de, T: Codec<'de>>(
    reader: &mut Reader<'de>,
    count: usize,
) -> Result<Vec<T>, DecodeError> {
    let mut elements = Vec::new();
    let mut fields = FieldReader::new(reader.clone());
    read_elements(&mut elements, count, &mut fields, NO_FIELD);
    match fields.error {
        None => reader.restore(&fields.reader),
        Some(error) => return Err(error),
    }
    Ok(elements)
}
