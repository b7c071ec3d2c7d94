//! Splits the input into objects: one per line, or indented over several lines.
//!
//! The layout decides where an object ends, not its brackets. A malformed object therefore cannot
//! swallow the next one, and a program that sends one line gets its response immediately.

use std::io::{self, BufRead, ErrorKind};
use std::iter::{Peekable, Zip};
use std::ops::RangeFrom;

use examples_support::text::Lines;

/// The text of one object, which may be malformed.
pub(crate) struct Text {
    /// The number of its first line, starting at 1.
    pub(crate) line: usize,
    pub(crate) json: String,
}

/// An iterator over the objects of a stream. An object with an undecodable line yields an
/// `InvalidData` error, and iteration continues.
pub(crate) struct Objects<R: BufRead>(Peekable<Zip<Lines<R>, RangeFrom<usize>>>);

impl<R: BufRead> Objects<R> {
    pub(crate) fn new(input: R) -> Self {
        Self(Lines::new(input).zip(1..).peekable())
    }

    /// Reads the rest of an object whose first line, `json`, has only the opening brace. The object
    /// ends with the next `}`, or before the next `{`, that is not indented further.
    fn indented(&mut self, mut json: String) -> io::Result<String> {
        let margin = indentation(&json);
        let is_outer = |line: &io::Result<String>, brace| {
            let line = line.as_deref().unwrap_or_default();
            indentation(line) <= margin && line.trim_ascii_start().starts_with(brace)
        };
        let mut undecodable = None;
        while let Some((line, _)) = self.0.next_if(|(line, _)| !is_outer(line, '{')) {
            let is_last = is_outer(&line, '}');
            match line {
                Ok(line) => json += &line,
                Err(error) if error.kind() == ErrorKind::InvalidData => undecodable = Some(error),
                Err(error) => return Err(error),
            }
            if is_last {
                break;
            }
        }
        undecodable.map_or(Ok(json), Err)
    }
}

impl<R: BufRead> Iterator for Objects<R> {
    type Item = io::Result<Text>;

    fn next(&mut self) -> Option<Self::Item> {
        let is_blank = |line: &String| line.trim_ascii().is_empty();
        let (first, line) = self.0.find(|(line, _)| !line.as_ref().is_ok_and(is_blank))?;
        let json = match first {
            Ok(first) if first.trim_ascii() == "{" => self.indented(first),
            first => first,
        };
        Some(json.map(|json| Text { line, json }))
    }
}

fn indentation(line: &str) -> usize {
    line.len() - line.trim_ascii_start().len()
}
