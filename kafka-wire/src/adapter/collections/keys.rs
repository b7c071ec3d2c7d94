//! Checks that the keys of a set or map are still distinct on the wire.
//!
//! A key can lose detail in an adapter, in a custom codec, or in a version without one of its
//! fields. Only its bytes show all of these.

use alloc::vec::Vec;

use crate::codec::Writer;
use crate::error::{EncodeError, Rejection};

/// Fails with `problem` if two `keys` have the same bytes in the version of `writer`. A key that
/// cannot be encoded ends the check, because writing the collection then fails with a full path.
pub(super) fn check_distinct<K>(
    keys: impl ExactSizeIterator<Item = K>,
    writer: &Writer,
    problem: &'static str,
    mut encode: impl FnMut(K, &mut Writer) -> Result<(), EncodeError>,
) -> Result<(), EncodeError> {
    if keys.len() < 2 {
        return Ok(());
    }
    let mut bytes = Vec::new();
    let mut ranges = Vec::with_capacity(keys.len());
    let encoded = Writer::append(&mut bytes, |scratch| {
        scratch.set_version(writer.version(), writer.is_flexible());
        for key in keys {
            let start = scratch.written();
            encode(key, scratch)?;
            ranges.push(start..scratch.written());
        }
        Ok(())
    });
    if encoded.is_err() {
        return Ok(());
    }
    let mut keys: Vec<&[u8]> = ranges.into_iter().filter_map(|range| bytes.get(range)).collect();
    keys.sort_unstable();
    match keys.array_windows().any(|[a, b]| a == b) {
        true => Err(EncodeError::rejected(Rejection::from(problem))),
        false => Ok(()),
    }
}
