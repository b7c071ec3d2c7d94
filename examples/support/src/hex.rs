//! Parses bytes from common text representations.
//!
//! `dump.rs` parses hex dumps with offsets, `escaped.rs` parses string literals, and `list.rs`
//! parses plain hex and number lists.

mod dump;
mod escaped;
mod list;
mod row;

use std::fmt;

pub use dump::Dump;

/// Bytes parsed from text.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Pasted {
    /// The bytes.
    pub bytes: Vec<u8>,
    /// A note for the user that says which interpretation was chosen. Set only if the text was
    /// ambiguous.
    pub note: Option<String>,
}

/// A parse error with its position. It quotes at most one character, because the input may be
/// secret.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Error {
    line: usize,
    column: usize,
    problem: String,
}

impl Error {
    /// Creates an error at `place`, which must be a subslice of `text`.
    fn at(text: &str, place: &str, problem: impl Into<String>) -> Self {
        let before = text.get(..offset(text, place)).unwrap_or_default();
        let line = before.matches('\n').count() + 1;
        let column = before.chars().rev().take_while(|char| *char != '\n').count() + 1;
        Self { line, column, problem: problem.into() }
    }

    /// An error at the first character of `place` that is neither a hex digit nor white space.
    fn no_digit(text: &str, place: &str) -> Option<Self> {
        let rest = place.trim_start_matches(|char: char| char.is_ascii_hexdigit() || char == ' ');
        Some(Self::at(text, rest, format!("{:?} is not a hex digit", rest.chars().next()?)))
    }
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "line {}, column {}: {}", self.line, self.column, self.problem)
    }
}

impl std::error::Error for Error {}

/// Parses bytes from text like [`pasted`], but discards the note about ambiguous input.
///
/// # Errors
/// Same as [`pasted`].
pub fn read(text: &str) -> Result<Vec<u8>, String> {
    pasted(text).map(|pasted| pasted.bytes).map_err(|error| error.to_string())
}

/// Reads hex digits, a dump, a list of numbers or an escaped string.
///
/// # Errors
/// If the format is unrecognized or ambiguous.
pub fn pasted(text: &str) -> Result<Pasted, Error> {
    let text = unwrapped(text);
    if dump::is_dump(&text) {
        return dump::read(&text);
    }
    escaped::read(&text).unwrap_or_else(|| list::read(&text))
}

/// Replaces non-data lines in pasted text with blank lines: Markdown fences, shell prompts and
/// headings.
pub fn unwrapped(text: &str) -> String {
    let is_wrapping = |line: &str| {
        let (first, _) = line.split_once(' ').unwrap_or((line, ""));
        let is_fence = line.starts_with("```") && !line.trim_start_matches('`').contains('`');
        is_fence
            || line.starts_with("~~~")
            || matches!(first, "$" | "%" | "#" | "##" | "###" | "❯" | "PS" | ">>>")
            || first.contains('@') && first.ends_with(['$', '#'])
    };
    let lines = text.lines().map(|line| if is_wrapping(line.trim()) { "" } else { line });
    lines.collect::<Vec<_>>().join("\n")
}

/// Chooses among several interpretations of the same text. If they yield different bytes, picks the
/// only interpretation that forms complete frames, or fails if there is not exactly one.
///
/// Each entry of `readings` has a name for use in messages, such as `decimal numbers`.
fn choose(readings: Vec<(String, Vec<u8>)>, hint: &str) -> Result<Pasted, String> {
    let mut distinct: Vec<(String, Vec<u8>)> = Vec::new();
    for reading in readings {
        if distinct.iter().all(|(_, bytes)| *bytes != reading.1) {
            distinct.push(reading);
        }
    }
    if distinct.len() <= 1 {
        return Ok(Pasted { bytes: distinct.pop().unwrap_or_default().1, note: None });
    }
    let names: Vec<&str> = distinct.iter().map(|(name, _)| name.as_str()).collect();
    let names = names.join(" or ");
    distinct.retain(|(_, bytes)| is_frames(bytes));
    match (distinct.pop(), distinct.is_empty()) {
        (Some((name, bytes)), true) => {
            let note = format!("the text can be {names}; using {name} to match the frame size");
            Ok(Pasted { bytes, note: Some(note) })
        }
        _ => Err(format!("ambiguous input: the text can be {names}; {hint}")),
    }
}

/// Whether the bytes are exactly a sequence of size-prefixed frames.
fn is_frames(mut bytes: &[u8]) -> bool {
    while let Some((size, rest)) = bytes.split_first_chunk() {
        let size = usize::try_from(u32::from_be_bytes(*size)).ok().filter(|size| *size >= 4);
        match size.and_then(|size| rest.get(size..)) {
            Some([]) => return true,
            Some(rest) => bytes = rest,
            None => break,
        }
    }
    false
}

/// Returns the byte offset of the subslice `part` within `text`.
fn offset(text: &str, part: &str) -> usize {
    text.substr_range(part).map_or_default(|range| range.start)
}

/// Whether a word consists of hex digits.
fn is_hex(word: &str) -> bool {
    !word.is_empty() && word.bytes().all(|byte| byte.is_ascii_hexdigit())
}

/// Decodes pairs of hex digits.
fn pairs(digits: &str) -> impl DoubleEndedIterator<Item = u8> {
    let pairs = (0..digits.len() / 2).filter_map(|at| digits.get(2 * at..2 * at + 2));
    pairs.filter_map(|pair| u8::from_str_radix(pair, 16).ok())
}
