//! A copy-on-write buffer for replacing byte ranges in an encoded message.

use alloc::vec::Vec;

use crate::codec::Writer;
use crate::error::EncodeError;

/// A copy-on-write view of an encoded message. The source bytes are copied only once a range is
/// replaced.
#[derive(Debug)]
pub(super) struct Copy<'a> {
    source: &'a [u8],
    /// Offset of the first source byte that has not been copied or replaced yet.
    from: usize,
    /// The output so far; `None` until the first replacement.
    out: Option<Vec<u8>>,
}

impl<'a> Copy<'a> {
    pub(super) fn new(source: &'a [u8], from: usize) -> Self {
        Self { source, from, out: None }
    }

    /// Creates an independent view of the same source, starting at offset `from`.
    pub(super) fn part(&self, from: usize) -> Self {
        Self::new(self.source, from)
    }

    /// Replaces source bytes `start..end` with the output of `write`. The writer encodes in
    /// `version`, with compact lengths if `flexible` is set.
    pub(super) fn replace(
        &mut self,
        (start, end): (usize, usize),
        (version, flexible): (i16, bool),
        write: impl FnOnce(&mut Writer) -> Result<(), EncodeError>,
    ) -> Result<(), EncodeError> {
        let out = self.out.get_or_insert_default();
        out.extend_from_slice(self.source.get(self.from..start).unwrap_or_default());
        self.from = end;
        Writer::append(out, |writer| {
            writer.set_version(version, flexible);
            write(writer)
        })
    }

    /// Copies the rest of the source up to `end` and returns the output; `None` if nothing was
    /// replaced.
    pub(super) fn finish(self, end: usize) -> Option<Vec<u8>> {
        let mut out = self.out?;
        out.extend_from_slice(self.source.get(self.from..end).unwrap_or_default());
        Some(out)
    }
}
