//! Converts a schema's `about` text into a plain-text doc comment. The text is escaped so that
//! rustdoc does not interpret any of it as code, HTML, a link or other markup.

use examples_support::escape;
use kafka_wire::internal::Markers;
use kafka_wire::schemas::file::written::Field;

use super::attribute::COLUMNS;

/// The markers that an export has added to a field.
pub(super) fn markers(field: &Field) -> Markers {
    Markers::split(field.about.as_deref().unwrap_or_default()).1
}

/// Whether the field is tagged and marked as `optional`.
pub(super) fn is_optional(field: &Field) -> bool {
    field.tag.is_some() && markers(field).is_optional
}

/// Escapes `about` and wraps it into doc comment lines. An export's markers each get one line, so
/// that the next export recognizes them.
pub(super) fn lines(about: &str) -> Vec<String> {
    let (text, markers) = Markers::split(about);
    let text = wrapped(text.split_whitespace().map(escape_markdown)).into_iter().map(without_block);
    text.chain(markers.sentences()).collect()
}

/// Returns the existing `docs` of a field. If they end with markers that differ from those in
/// `about`, replaces the markers, because the next export would repeat the outdated ones.
pub(super) fn with_current_markers(docs: &[String], about: &str) -> Vec<String> {
    let joined = docs.join(" ");
    let ((text, old), (_, new)) = (Markers::split(&joined), Markers::split(about));
    if [&old, &new].contains(&&Markers::default()) || old == new {
        return docs.into();
    }
    let with_breaks = docs.join("\n");
    let kept = with_breaks.get(..text.len()).unwrap_or(text);
    kept.lines().map(str::to_owned).chain(new.sentences()).collect()
}

/// Whether `docs` is an unescaped copy of `about` that would run as a doctest, render as HTML or
/// fail to compile. Such docs are not hand-written, so the importer discards them.
pub(super) fn is_harmful_copy(docs: &[String], about: &str) -> bool {
    let is_harmful = |line: &String| {
        let is_tag = |rest: &str| rest.starts_with(|c: char| c.is_ascii_alphabetic());
        ["```", "~~~"].iter().any(|fence| line.contains(fence))
            || line.split('<').skip(1).any(is_tag)
            || escape::line(line) != line.as_str()
    };
    docs.iter().any(is_harmful) && docs == wrapped(about.split_whitespace().map(str::to_owned))
}

/// Escapes inline Markdown syntax.
fn escape_markdown(word: &str) -> String {
    let mut escaped = String::new();
    for (at, c) in word.char_indices() {
        let is_inside_name = || {
            let (before, from) = word.split_at(at);
            before.ends_with(char::is_alphanumeric)
                && from.chars().nth(1).is_some_and(char::is_alphanumeric)
        };
        if r"\`*~[]<>&|".contains(c) || c == '_' && !is_inside_name() {
            escaped.push('\\');
        }
        escaped.push(c);
    }
    escape::line(&escaped).into_owned()
}

/// Escapes Markdown block syntax: headings, list markers and heading underlines.
fn without_block(mut line: String) -> String {
    let word = line.split(' ').next().unwrap_or_default();
    let after_number = word.trim_start_matches(|c: char| c.is_ascii_digit());
    if word.chars().all(|c| "#-+=:".contains(c)) {
        line.insert(0, '\\');
    } else if after_number != word && matches!(after_number, "." | ")") {
        line.insert(word.len() - 1, '\\');
    }
    line
}

/// Wraps `words` into lines that are short enough for a field's doc comment, including its
/// indentation and `/// ` prefix.
fn wrapped(words: impl Iterator<Item = String>) -> Vec<String> {
    const WIDTH: usize = COLUMNS - "    /// ".len();
    let mut lines: Vec<String> = Vec::new();
    for word in words {
        match lines.last_mut() {
            Some(line) if line.chars().count() + 1 + word.chars().count() <= WIDTH => {
                line.push(' ');
                line.push_str(&word);
            }
            _ => lines.push(word),
        }
    }
    lines
}
