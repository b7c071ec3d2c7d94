//! The adapter for byte arrays of a fixed length.

use alloc::vec::Vec;

use super::Adapter;

/// The [`Adapter`] for a `[u8; N]`, such as a hash, as Kafka's bytes with their length prefix.
///
/// Decoding rejects any other length. The placeholder is all zeros.
#[derive(Debug)]
pub struct AsBytes;

#[diagnostic::do_not_recommend]
impl<const N: usize> Adapter<[u8; N]> for AsBytes {
    type Wire = Vec<u8>;

    fn to_wire(array: &[u8; N]) -> Result<Vec<u8>, &'static str> {
        Ok(array.into())
    }

    fn from_wire(bytes: Vec<u8>) -> Result<[u8; N], &'static str> {
        bytes.try_into().map_err(|_| "bytes have the wrong length for the field's array")
    }

    fn placeholder() -> [u8; N] {
        [0; N]
    }
}
