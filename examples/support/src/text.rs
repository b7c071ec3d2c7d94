//! Decodes UTF-8 text, or UTF-16 text that starts with a byte order mark (BOM). Strips the BOM and
//! normalizes CRLF and CR line endings to LF.
//!
//! Decoding is never lossy, because the text may be a password. NUL is rejected too: UTF-16 without
//! a BOM would otherwise pass as UTF-8 with a NUL next to each letter.

use std::io::{self, BufRead, ErrorKind};
use std::path::Path;
use std::{fs, mem};

use encoding_rs::{Decoder, DecoderResult, UTF_8};

use crate::program::about;

/// Maximum number of decoded bytes to buffer.
const BUFFER: usize = 8 << 10;

/// Reads a text file.
///
/// # Errors
/// If the file cannot be read or decoded. The error names the file.
pub fn read(path: &Path) -> io::Result<String> {
    fs::read(path).and_then(|bytes| decode(&bytes)).map_err(about(path))
}

/// Decodes text from bytes.
///
/// # Errors
/// If a line cannot be decoded. The error names the line.
pub fn decode(bytes: &[u8]) -> io::Result<String> {
    Lines::new(bytes).collect()
}

/// An iterator over the decoded lines of a stream. Each line includes its trailing LF, if any.
///
/// Each line is returned as soon as it ends. An undecodable line yields an `InvalidData` error, and
/// iteration continues.
#[derive(Debug)]
pub struct Lines<R> {
    input: R,
    /// `None` after the end of the input.
    decoder: Option<Decoder>,
    decoded: String,
    /// The start of the unread text in `decoded`.
    start: usize,
    /// Whether the previous line ended in CR. If so, a following LF completes a CRLF and is
    /// skipped.
    after_cr: bool,
    number: usize,
}

impl<R: BufRead> Lines<R> {
    /// Reads lines from `input`.
    pub fn new(input: R) -> Self {
        let decoder = Some(UTF_8.new_decoder());
        let decoded = String::with_capacity(BUFFER);
        Self { input, decoder, decoded, start: 0, after_cr: false, number: 0 }
    }

    /// Returns the unread text, which is empty only at the end of the input.
    fn fill(&mut self) -> io::Result<&str> {
        while self.start == self.decoded.len()
            && let Some(decoder) = &mut self.decoder
        {
            let bytes = match self.input.fill_buf() {
                Err(error) if error.kind() == ErrorKind::Interrupted => continue,
                bytes => bytes?,
            };
            let is_last = bytes.is_empty();
            self.decoded.clear();
            self.start = 0;
            let (result, read) =
                decoder.decode_to_string_without_replacement(bytes, &mut self.decoded, is_last);
            self.input.consume(read);

            match result {
                // The NUL makes this line fail.
                DecoderResult::Malformed(..) => self.decoded.push('\0'),
                DecoderResult::InputEmpty if is_last => self.decoder = None,
                DecoderResult::InputEmpty | DecoderResult::OutputFull => {}
            }
        }
        Ok(self.decoded.get(self.start..).unwrap_or_default())
    }

    fn line(&mut self) -> io::Result<Option<String>> {
        if mem::take(&mut self.after_cr) && self.fill()?.starts_with('\n') {
            self.start += 1;
        }

        let mut line = String::new();
        while !line.ends_with(['\n', '\r']) {
            // A search for one character uses `memchr`, so two of them beat one search for both.
            let to_lf = self.fill()?.split_inclusive('\n').next();
            let Some(part) = to_lf.and_then(|text| text.split_inclusive('\r').next()) else {
                break;
            };
            line.push_str(part);
            self.start += part.len();
        }
        if line.is_empty() {
            return Ok(None);
        }
        if line.ends_with('\r') {
            self.after_cr = true;
            line.replace_range(line.len() - 1.., "\n");
        }

        self.number += 1;
        if line.contains('\0') {
            let reason = format!("line {} is not valid UTF-8; save it as UTF-8", self.number);
            return Err(io::Error::new(ErrorKind::InvalidData, reason));
        }
        // In concatenated files, any line can start with a BOM.
        line.drain(..line.len() - line.trim_start_matches('\u{feff}').len());
        Ok(Some(line))
    }
}

impl<R: BufRead> Iterator for Lines<R> {
    type Item = io::Result<String>;

    fn next(&mut self) -> Option<Self::Item> {
        self.line().transpose()
    }
}

#[cfg(test)]
mod tests {
    use std::io::{self, BufReader};

    use super::{Lines, decode};

    #[test]
    fn normalizes_utf8_utf16_bom_and_line_endings() {
        let text = "00 ff\n\n\u{10a}é😀\u{fffd}\n".repeat(600) + "end";
        for end in ["\n", "\r\n", "\r"] {
            let plain = text.replace('\n', end);
            let marked = format!("\u{feff}{plain}");
            let utf16 = |split: fn(u16) -> [u8; 2]| marked.encode_utf16().flat_map(split).collect();
            let (little, big) = (utf16(u16::to_le_bytes), utf16(u16::to_be_bytes));
            for bytes in [plain.into_bytes(), marked.into_bytes(), little, big] {
                assert_eq!(decode(&bytes).ok().as_ref(), Some(&text));
                let byte_by_byte = Lines::new(BufReader::with_capacity(1, bytes.as_slice()));
                assert_eq!(byte_by_byte.collect::<io::Result<String>>().ok().as_ref(), Some(&text));
            }
        }
    }

    #[test]
    fn reports_line_number_of_invalid_utf8_and_continues() {
        let lines = Lines::new(&b"a\nM\xfcll\xc3\nb"[..])
            .map(|line| line.unwrap_or_else(|error| error.to_string()));
        assert_eq!(
            lines.collect::<Vec<_>>(),
            ["a\n", "line 2 is not valid UTF-8; save it as UTF-8", "b"]
        );
    }

    #[test]
    fn rejects_latin1_unmarked_utf16_and_malformed_utf16() {
        for bytes in [
            &b"\xef\xbb\xbfM\xfcll"[..],
            b"p\0w\0",
            b"\0p\0w",
            b"\xff\xfea\0b",
            b"\xff\xfe\0\xd8a\0",
            b"\xef\xbb",
        ] {
            let error = decode(bytes).expect_err("no lossless decoding").to_string();
            assert_eq!(error, "line 1 is not valid UTF-8; save it as UTF-8", "{bytes:?}");
        }
    }
}
