//! Escapes control and bidirectional characters, so that untrusted text is safe to print to a
//! terminal.

use std::borrow::Cow;
use std::fmt::Write as _;

/// Escapes a value or a single line; newlines are escaped too.
pub fn line(text: &str) -> Cow<'_, str> {
    escape(text, &[])
}

/// Escapes multi-line text, preserving newlines.
pub fn lines(text: &str) -> Cow<'_, str> {
    escape(text, &['\n'])
}

/// Escapes control and bidirectional characters in serialized JSON, without changing its meaning.
/// JSON itself only requires escapes for characters below U+0020. The other unsafe characters can
/// only occur inside JSON strings, where a `\uXXXX` escape is valid.
pub fn json(json: &str) -> Cow<'_, str> {
    escape(json, &['\n', '\r', '\t'])
}

/// Replaces control characters, bidi marks and line separators with `\uXXXX` escapes, except for
/// the characters in `kept`.
fn escape<'t>(text: &'t str, kept: &[char]) -> Cow<'t, str> {
    let needs_escape = |c: char| {
        let is_layout = matches!(
            c,
            '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}'
        );
        (c.is_control() || is_layout) && !kept.contains(&c)
    };
    if !contains_special(text, needs_escape) {
        return Cow::Borrowed(text);
    }
    let mut escaped = String::with_capacity(text.len());
    for c in text.chars() {
        match needs_escape(c) {
            true => _ = write!(escaped, "\\u{:04x}", u32::from(c)),
            false => escaped.push(c),
        }
    }
    Cow::Owned(escaped)
}

/// Same as `text.contains(is_special)`, but skips blocks of printable ASCII.
fn contains_special(mut text: &str, is_special: impl Fn(char) -> bool) -> bool {
    const BLOCK: usize = 128;
    while !text.is_empty() {
        let (block, rest) = text.split_at(text.ceil_char_boundary(BLOCK));
        // Unlike `all`, `fold` has no early exit, so LLVM vectorizes it.
        let is_printable = block.bytes().fold(true, |all, byte| all & matches!(byte, b' '..=b'~'));
        if !is_printable && block.contains(&is_special) {
            return true;
        }
        text = rest;
    }
    false
}

#[cfg(test)]
mod tests {
    use super::{json, line, lines};

    #[test]
    fn controls_and_bidi_marks_are_escaped_and_letters_stay() {
        assert_eq!(
            line("\x1b[2J\u{9b}\u{7f}\u{202e}é日\n"),
            r"\u001b[2J\u009b\u007f\u202eé日\u000a"
        );
        assert_eq!(lines("a\r\n\u{2066}b"), "a\\u000d\n\\u2066b");
        assert_eq!(json("{\r\n\t\"a\": \"\u{200f}\\n\"}"), "{\r\n\t\"a\": \"\\u200f\\n\"}");
    }

    #[test]
    fn escapes_at_every_position_of_a_long_line() {
        for at in 0..300 {
            let before = format!("…{}", "~".repeat(at));
            let after = " ".repeat(300 - at);
            for (c, escaped) in [('\x1f', "001f"), ('\x7f', "007f"), ('\u{202e}', "202e")] {
                let text = format!("{before}{c}{after}");
                assert_eq!(line(&text), format!("{before}\\u{escaped}{after}"));
            }
        }
    }
}
