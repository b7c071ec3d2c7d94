//! Reads the batches of a file, one at a time.

use std::io::Read;

use bytes::Bytes;

use crate::dump_log::dump::DumpError;

/// Length of the prefix (base offset and batch size) that starts a batch in every format version.
const HEAD: usize = 12;
/// Maximum batch size. No realistic `message.max.bytes` allows a larger batch, so a larger size is
/// treated as corruption and nothing is allocated for it.
const LARGEST: usize = 1 << 30;

/// A streaming reader for a file of record batches.
#[derive(Debug)]
pub(crate) struct Segment<R> {
    input: R,
    position: u64,
}

/// A batch and the offset of its first byte in the file.
#[derive(Debug)]
pub(crate) struct RawBatch {
    pub(crate) position: u64,
    pub(crate) bytes: Bytes,
}

impl<R: Read> Segment<R> {
    pub(crate) fn new(input: R) -> Self {
        Self { input, position: 0 }
    }

    /// Returns the next batch, or `None` at the end of the file. In a preallocated file
    /// (`log.preallocate`), the trailing zeros count as the end.
    pub(crate) fn next(&mut self) -> Result<Option<RawBatch>, DumpError> {
        let position = self.position;
        let mut bytes = read_up_to(&mut self.input, HEAD)?;
        let Some(head) = bytes.first_chunk::<HEAD>() else {
            let found = bytes.len();
            return if found == 0 { Ok(None) } else { Err(self.truncated(HEAD, found)) };
        };
        if *head == [0; HEAD] {
            return match only_zeros(&mut self.input)? {
                true => Ok(None),
                false => Err(self.broken("unexpected data after zero padding")),
            };
        }
        let [.., a, b, c, d] = *head;
        let size = i32::from_be_bytes([a, b, c, d]);
        let rest = match usize::try_from(size) {
            Ok(rest) if rest <= LARGEST => rest,
            _ => return Err(self.broken(&format!("invalid batch size {size}"))),
        };
        let mut body = read_up_to(&mut self.input, rest)?;
        if body.len() < rest {
            return Err(self.truncated(HEAD + rest, HEAD + body.len()));
        }
        bytes.append(&mut body);
        self.position += bytes.len() as u64;
        Ok(Some(RawBatch { position, bytes: bytes.into() }))
    }

    fn truncated(&self, needed: usize, found: usize) -> DumpError {
        self.broken(&format!("the batch is truncated: needed {needed} bytes, {found} remain"))
    }

    fn broken(&self, text: &str) -> DumpError {
        DumpError::Broken(format!("{text} (byte {})", self.position))
    }
}

/// Reads up to `count` bytes. The buffer grows incrementally, so a corrupt size cannot cause a
/// large allocation.
pub(crate) fn read_up_to(input: &mut impl Read, count: usize) -> Result<Vec<u8>, DumpError> {
    let mut bytes = Vec::new();
    input.take(count as u64).read_to_end(&mut bytes).map_err(DumpError::Read)?;
    Ok(bytes)
}

/// Whether the rest of the input is zeros.
pub(crate) fn only_zeros(input: &mut impl Read) -> Result<bool, DumpError> {
    const ZEROS: [u8; 8192] = [0; 8192];
    loop {
        match read_up_to(input, ZEROS.len())? {
            bytes if bytes.is_empty() => return Ok(true),
            bytes if !ZEROS.starts_with(&bytes) => return Ok(false),
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn batch_spans(bytes: &[u8]) -> Result<Vec<(u64, usize)>, String> {
        let mut segment = Segment::new(bytes);
        let mut cuts = Vec::new();
        loop {
            match segment.next() {
                Ok(Some(cut)) => cuts.push((cut.position, cut.bytes.len())),
                Ok(None) => return Ok(cuts),
                Err(DumpError::Broken(text)) => return Err(text),
                Err(other) => return Err(format!("{other:?}")),
            }
        }
    }

    const TWO: &[u8] = b"\0\0\0\0\0\0\0\x01\0\0\0\x02ab\0\0\0\0\0\0\0\x02\0\0\0\x01c";

    #[test]
    fn splits_batches_by_their_length_field() {
        assert_eq!(batch_spans(TWO), Ok(vec![(0, 14), (14, 13)]));
        assert_eq!(batch_spans(&[TWO, &[0; 5000]].concat()), Ok(vec![(0, 14), (14, 13)]));
        assert_eq!(batch_spans(b""), Ok(vec![]));
    }

    #[test]
    fn reports_corruption_with_its_byte_position() {
        let cut = |at| TWO.split_at(at).0;
        for (bytes, expected) in [
            (cut(26), "the batch is truncated: needed 13 bytes, 12 remain (byte 14)"),
            (cut(19), "the batch is truncated: needed 12 bytes, 5 remain (byte 14)"),
            (b"\0\0\0\0\0\0\0\0\xff\xff\xff\xff", "invalid batch size -1 (byte 0)"),
            (b"\0\0\0\0\0\0\0\0\x7f\xff\xff\xff", "invalid batch size 2147483647 (byte 0)"),
            (&[[0; 12], [1; 12]].concat(), "unexpected data after zero padding (byte 0)"),
        ] {
            assert_eq!(batch_spans(bytes), Err(expected.to_owned()));
        }
    }
}
