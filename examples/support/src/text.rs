//! Decodes UTF-8 or UTF-16 text, with or without a byte order mark (BOM). Strips the BOM and
//! normalizes CRLF and CR line endings to LF.

use std::fs;
use std::io::{self, BufRead, Bytes, ErrorKind};
use std::path::Path;

use crate::program::about;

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
/// If a line is neither UTF-8 nor UTF-16. The error names the line.
pub fn decode(bytes: &[u8]) -> io::Result<String> {
    Lines::new(bytes).collect()
}

/// Like [`decode`], but falls back to Latin-1 for invalid UTF-8, as Java properties files do.
pub fn decode_or_latin1(bytes: &[u8]) -> String {
    decode(bytes).unwrap_or_else(|_| {
        // Zero bytes indicate UTF-16 rather than Latin-1.
        if bytes.contains(&0) {
            return Lines::new(bytes).lossy().flatten().collect();
        }
        let bytes = bytes.strip_prefix("\u{feff}".as_bytes()).unwrap_or(bytes);
        let text: String = bytes.iter().copied().map(char::from).collect();
        Lines::new(text.as_bytes()).flatten().collect()
    })
}

/// Decodes `bytes` if they look like text. Returns `None` for binary data.
pub fn sniff(bytes: &[u8]) -> Option<String> {
    // Pasted terminal output can contain ESC.
    let is_binary = |c: char| c.is_control() && !matches!(c, '\n' | '\t' | '\x0c' | '\x1b');
    // Fast path: frames and segments start with zeros, and can be large.
    if bytes.starts_with(&[0, 0]) {
        return None;
    }
    let text = decode(bytes).ok().filter(|text| !text.contains(is_binary))?;
    // Almost any input is valid UTF-16, so without a BOM require at least eight characters, all
    // ASCII.
    let is_unmarked_utf16 = bytes.iter().take(2).any(|byte| *byte == 0);
    (!is_unmarked_utf16 || text.is_ascii() && text.len() >= 8).then_some(text)
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Encoding {
    Utf8,
    Utf16Le,
    Utf16Be,
}

/// An iterator over the decoded lines of a stream. Each line includes its trailing LF, if any.
///
/// Each line is returned as soon as it ends. An undecodable line yields an `InvalidData` error, and
/// iteration continues.
#[derive(Debug)]
pub struct Lines<R> {
    input: Bytes<R>,
    /// Bytes that were read ahead to detect the encoding and are not decoded yet, in reverse order.
    ahead: Vec<u8>,
    encoding: Option<Encoding>,
    /// Whether the previous line ended in CR. If so, a following LF completes a CRLF and is
    /// skipped.
    after_cr: bool,
    number: usize,
    lossy: bool,
}

impl<R: BufRead> Lines<R> {
    /// Reads lines from `input`.
    pub fn new(input: R) -> Self {
        let input = input.bytes();
        Self { input, ahead: Vec::new(), encoding: None, after_cr: false, number: 0, lossy: false }
    }

    /// Replaces invalid sequences with U+FFFD instead of failing.
    pub fn lossy(self) -> Self {
        Self { lossy: true, ..self }
    }

    fn byte(&mut self) -> io::Result<Option<u8>> {
        self.ahead.pop().map(Ok).or_else(|| self.input.next()).transpose()
    }

    /// Detects the encoding from the first two bytes of the input. It is UTF-16 if they are a
    /// UTF-16 byte order mark or an ASCII character in UTF-16, and UTF-8 otherwise.
    fn encoding(&mut self) -> io::Result<Encoding> {
        if let Some(encoding) = self.encoding {
            return Ok(encoding);
        }
        let first = self.byte()?;
        let second = self.byte()?;
        self.ahead.extend(second.into_iter().chain(first));
        Ok(*self.encoding.insert(match first.zip(second) {
            Some((0xff, 0xfe) | (1..=0x7f, 0)) => Encoding::Utf16Le,
            Some((0xfe, 0xff) | (0, 1..=0x7f)) => Encoding::Utf16Be,
            _ => Encoding::Utf8,
        }))
    }

    /// Reads a code unit. A truncated UTF-16 unit is returned as a lone surrogate, so that decoding
    /// fails.
    fn unit(&mut self, encoding: Encoding) -> io::Result<Option<u16>> {
        let Some(first) = self.byte()? else { return Ok(None) };
        let join = match encoding {
            Encoding::Utf8 => return Ok(Some(first.into())),
            Encoding::Utf16Le => u16::from_le_bytes,
            Encoding::Utf16Be => u16::from_be_bytes,
        };
        Ok(Some(self.byte()?.map_or(0xd800, |second| join([first, second]))))
    }

    fn line(&mut self) -> io::Result<Option<String>> {
        const LF: u16 = 0x0a;
        const CR: u16 = 0x0d;
        let encoding = self.encoding()?;
        let mut bytes = Vec::new();
        let mut units = Vec::new();
        while let Some(unit) = self.unit(encoding)? {
            if std::mem::replace(&mut self.after_cr, unit == CR) && unit == LF {
                continue;
            }
            let unit = if unit == CR { LF } else { unit };
            match u8::try_from(unit) {
                Ok(byte) if encoding == Encoding::Utf8 => bytes.push(byte),
                _ => units.push(unit),
            }
            if unit == LF {
                break;
            }
        }
        if bytes.is_empty() && units.is_empty() {
            return Ok(None);
        }
        self.number += 1;
        let (line, name) = match encoding {
            Encoding::Utf8 if self.lossy => (Some(String::from_utf8_lossy(&bytes).into()), "UTF-8"),
            Encoding::Utf8 => (String::from_utf8(bytes).ok(), "UTF-8"),
            _ if self.lossy => (Some(String::from_utf16_lossy(&units)), "UTF-16"),
            _ => (String::from_utf16(&units).ok(), "UTF-16"),
        };
        let mut line = line.ok_or_else(|| {
            let reason = format!("line {} is not valid {name}; save it as UTF-8", self.number);
            io::Error::new(ErrorKind::InvalidData, reason)
        })?;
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
    use super::{Lines, decode, decode_or_latin1, sniff};

    #[test]
    fn decode_normalizes_utf8_utf16_bom_and_line_endings() {
        let text = "00 ff\n\n\u{10a}é😀\nend";
        for mark in ["", "\u{feff}"] {
            for end in ["\n", "\r\n", "\r"] {
                let saved = mark.to_owned() + &text.replace('\n', end);
                let utf16 = |split: fn(u16) -> [u8; 2]| saved.encode_utf16().flat_map(split);
                let (le, be) = (utf16(u16::to_le_bytes), utf16(u16::to_be_bytes));
                for bytes in [saved.as_bytes().to_vec(), le.collect(), be.collect()] {
                    assert_eq!(decode(&bytes).ok().as_deref(), Some(text), "{bytes:?}");
                }
            }
        }
    }

    #[test]
    fn reports_line_number_of_invalid_utf8_and_continues() {
        let lines = Lines::new(&b"a\nM\xfcll\nb"[..])
            .map(|line| line.unwrap_or_else(|error| error.to_string()));
        assert_eq!(
            lines.collect::<Vec<_>>(),
            ["a\n", "line 2 is not valid UTF-8; save it as UTF-8", "b"]
        );
        let lossy: Vec<_> = Lines::new(&b"M\xfcll"[..]).lossy().flatten().collect();
        assert_eq!(lossy, ["M\u{fffd}ll"]);
        assert!(decode(b"\xff\xfea\0b").is_err());
        assert_eq!(decode_or_latin1(b"\xef\xbb\xbfM\xfcll\r\n"), "Müll\n");
        assert_eq!(decode_or_latin1(b"\xff\xfea\0b"), "a\u{fffd}");
    }

    #[test]
    fn sniff_does_not_mistake_binary_frames_for_text() {
        for binary in
            [&b"\0\0\0\x02ab"[..], b"\0\x4a\0\x41", b"\0\x4a\x31\x32", b"\xff\xfe\0\0", b"\x02a"]
        {
            assert_eq!(sniff(binary), None, "{binary:?}");
        }
        assert_eq!(sniff(b"\xff\xfe7\0f\0\r\0\n\0").as_deref(), Some("7f\n"));
    }
}
