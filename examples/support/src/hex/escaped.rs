//! Reads strings with escapes, as Python, Go, Rust and strace print them.

use super::{Error, Pasted, choose};

/// Language-specific escape rules.
#[derive(Debug, Clone, Copy)]
struct Dialect {
    /// Whether the language has octal escapes; `false` only for Rust.
    has_octal: bool,
    /// Whether a character above U+007F is encoded as UTF-8 (Go) or as a single byte (Python).
    is_utf8: bool,
}

/// The content of a string literal.
#[derive(Debug)]
struct Literal<'t> {
    content: &'t str,
    before: &'t str,
    after: &'t str,
}

/// Parses the string literals in the text and concatenates their bytes. Returns `None` if the text
/// contains no escaped string.
pub(super) fn read(text: &str) -> Option<Result<Pasted, Error>> {
    let mut literals: Vec<Literal<'_>> = text.lines().flat_map(literals).collect();
    let trimmed = text.trim().trim_matches('`');
    if trimmed.starts_with('\\') {
        // `\x00 \x01` and `\x0001` are hex digits with separators.
        let mut parts = trimmed.rsplit('\\').skip(1);
        if parts.all(|part| part.is_empty() || part.ends_with([' ', ',', '\n'])) {
            return None;
        }
        literals =
            trimmed.lines().map(|content| Literal { content, before: "", after: "" }).collect();
    }
    if !literals.iter().any(|literal| literal.content.contains('\\') || literal.has_prefix()) {
        return None;
    }
    literals.retain(Literal::holds_bytes);
    Some(bytes(text, &literals))
}

fn bytes(text: &str, literals: &[Literal<'_>]) -> Result<Pasted, Error> {
    if let Some(cut) = literals.iter().find(|literal| literal.after.starts_with("...")) {
        let problem = "the string was truncated when it was printed; run strace with a larger -s";
        return Err(Error::at(text, cut.after, problem));
    }
    let mut dialects = vec![
        ("UTF-8", Dialect { has_octal: true, is_utf8: true }),
        ("Latin-1", Dialect { has_octal: true, is_utf8: false }),
    ];
    if literals.iter().all(Literal::has_prefix) {
        dialects = vec![
            ("a string with octal escapes", Dialect { has_octal: true, is_utf8: true }),
            ("a Rust string", Dialect { has_octal: false, is_utf8: true }),
        ];
    }
    let mut readings = Vec::new();
    let mut first_error = None;
    for (name, dialect) in dialects {
        let mut bytes = Vec::new();
        match literals.iter().try_for_each(|literal| unescape(literal.content, dialect, &mut bytes))
        {
            Ok(()) => readings.push((name.to_owned(), bytes)),
            Err(place) => first_error = first_error.or(Some(place)),
        }
    }
    if let Some(place) = first_error.filter(|_| readings.is_empty()) {
        return Err(Error::at(text, place, "this escape or character does not represent a byte"));
    }
    let start = literals.first().map_or(text, |literal| literal.content);
    choose(readings, "print the bytes in hex").map_err(|problem| Error::at(text, start, problem))
}

impl Literal<'_> {
    fn has_prefix(&self) -> bool {
        self.before.ends_with(['b', 'B'])
    }

    /// Whether the literal is part of the data, rather than a nearby key, path or address.
    fn holds_bytes(&self) -> bool {
        let length = self.after.strip_prefix(", ").unwrap_or_default();
        self.content.contains('\\')
            || self.has_prefix()
            || length.starts_with(|char: char| char.is_ascii_digit())
            || length.starts_with("iov_len")
            || self.after.starts_with("...")
            || self.before.trim().is_empty() && !self.after.starts_with(':')
    }
}

/// Finds the string literals in a line, ignoring apostrophes inside words.
fn literals(line: &str) -> Vec<Literal<'_>> {
    let mut found = Vec::new();
    let mut open: Option<(usize, char)> = None;
    let mut chars = line.char_indices();
    while let Some((at, char)) = chars.next() {
        match (open, char) {
            (None, '"' | '\'') => {
                let before = line.split_at(at).0;
                let before = before.trim_suffix(['b', 'B']);
                open = (!before.ends_with(char::is_alphanumeric)).then_some((at, char));
            }
            (Some(_), '\\') => _ = chars.next(),
            (Some((start, quote)), _) if char == quote => {
                let before = line.split_at(start).0;
                let after = line.split_at(at + 1).1;
                found.extend(line.get(start + 1..at).map(|content| Literal {
                    content,
                    before,
                    after,
                }));
                open = None;
            }
            _ => {}
        }
    }
    found
}

/// Unescapes a string literal's content and appends it to `bytes`. On error, returns the rest of
/// the input, starting at the invalid escape or character.
fn unescape<'t>(mut rest: &'t str, dialect: Dialect, bytes: &mut Vec<u8>) -> Result<(), &'t str> {
    while !rest.is_empty() {
        rest = next(rest, dialect, bytes).ok_or(rest)?;
    }
    Ok(())
}

/// Decodes the first character or escape sequence of `text` into `bytes`, and returns the remaining
/// text. Returns `None` if the character or escape is invalid.
fn next<'t>(text: &'t str, dialect: Dialect, bytes: &mut Vec<u8>) -> Option<&'t str> {
    let number = |digits: &'t str, count: usize, base: u32| {
        let (digits, rest) = digits.split_at_checked(count)?;
        let number = u32::from_str_radix(digits, base).ok().filter(|_| !digits.starts_with('+'))?;
        Some((number, rest))
    };
    let mut chars = text.chars();
    let (number, rest, is_char) = match (chars.next()?, chars.as_str()) {
        ('\\', escape) => {
            let letter = chars.next()?;
            let after = chars.as_str();
            let octal =
                escape.bytes().take(3).take_while(|byte| (b'0'..=b'7').contains(byte)).count();
            let (number, rest) = match letter {
                'x' => number(after, 2, 16)?,
                'u' => number(after, 4, 16)?,
                'U' => number(after, 8, 16)?,
                '0'..='7' if dialect.has_octal => number(escape, octal, 8)?,
                '\\' | '\'' | '"' | '/' => (letter.into(), after),
                '0' => (0, after),
                'e' => (0x1b, after),
                // These escapes map to bytes 7 to 13.
                _ => (7 + u32::try_from("abtnvfr".find(letter)?).ok()?, after),
            };
            (number, rest, matches!(letter, 'u' | 'U'))
        }
        (char, rest) => (char.into(), rest, true),
    };
    match is_char && dialect.is_utf8 {
        // U+FFFD means that a lossy decoder has discarded the original bytes.
        true => {
            let char = char::from_u32(number).filter(|char| *char != '\u{fffd}')?;
            bytes.extend(char.encode_utf8(&mut [0; 4]).bytes());
        }
        false => bytes.push(u8::try_from(number).ok()?),
    }
    Some(rest)
}
