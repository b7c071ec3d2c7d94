//! Reads the input one frame, or one chunk of batches, at a time.

use std::io::{self, Read as _};

use crate::explain::capture::proxy_header;
use crate::explain::input::Reader;

/// Maximum size of a frame, message or batch.
const LARGEST: usize = 128 << 20;
/// Batches are shown in chunks of about this size.
const PART: usize = 256 << 10;

/// A lookahead buffer that reads on demand.
pub(super) struct Lookahead {
    reader: Reader,
    pub(super) bytes: Vec<u8>,
}

impl Lookahead {
    pub(super) fn new(reader: Reader) -> Self {
        Self { reader, bytes: Vec::new() }
    }

    /// Drops a PROXY protocol header before the frames, and returns its length.
    pub(super) fn skip_proxy_header(&mut self) -> io::Result<Option<usize>> {
        if self.fill(2)? && matches!(*self.bytes, [b'P', b'R'] | [b'\r', b'\n']) {
            self.fill(PART)?;
        }
        let length = proxy_header(&self.bytes).filter(|length| *length < self.bytes.len());
        self.bytes.drain(..length.unwrap_or(0));
        Ok(length)
    }

    /// Reads until there are `length` bytes. Returns whether the input has that many.
    pub(super) fn fill(&mut self, length: usize) -> io::Result<bool> {
        let more = length.saturating_sub(self.bytes.len());
        self.reader.by_ref().take(more as u64).read_to_end(&mut self.bytes)?;
        Ok(self.bytes.len() >= length)
    }

    /// Reads to the end of the input, and returns the number of bytes.
    pub(super) fn all(&mut self) -> io::Result<usize> {
        match self.fill(LARGEST + 1)? {
            true => Err(io::Error::other(
                "no frame boundary found within 128 MiB of input; for a log segment use --form batches",
            )),
            false => Ok(self.bytes.len()),
        }
    }

    /// Buffers the size-prefixed data that starts at offset `at`. Returns its end offset, or `None`
    /// if the size is invalid or the input ends first.
    fn sized(&mut self, at: usize) -> io::Result<Option<usize>> {
        self.fill(at + 4)?;
        match self
            .bytes
            .get(at..)
            .and_then(frame_length)
            .filter(|length| (5..=LARGEST).contains(length))
        {
            Some(length) => Ok(self.fill(at + length)?.then_some(at + length)),
            None => Ok(None),
        }
    }

    /// Buffers the next frame and returns its end offset.
    ///
    /// The size prefix is trusted only if another frame follows. The following frame must be
    /// complete, or the `begins` callback must recognize its start. Otherwise all remaining input
    /// is treated as one frame.
    pub(super) fn frame(&mut self, begins: impl Fn(&[u8]) -> bool) -> io::Result<usize> {
        if let Some(end) = self.sized(0)? {
            self.fill(end + 8)?;
            if self.bytes.get(end..).is_some_and(begins) || self.sized(end)? > Some(end + 8) {
                return Ok(end);
            }
        }
        self.all()
    }

    /// Buffers the next chunk of record batches and returns its end offset.
    pub(super) fn batches(&mut self) -> io::Result<usize> {
        let mut end = 0;
        while end < PART {
            // The size of a batch follows its base offset.
            match self.sized(end + 8)? {
                Some(next) => end = next,
                None => return self.fill(end + PART).map(|_| self.bytes.len()),
            }
        }
        Ok(end)
    }
}

/// Total frame length according to its size prefix.
pub(super) fn frame_length(frame: &[u8]) -> Option<usize> {
    Some(4 + usize::try_from(i32::from_be_bytes(*frame.first_chunk()?)).ok()?)
}
