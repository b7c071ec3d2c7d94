//! An error message builder that works in const evaluation. It records structured fixes alongside
//! the text.

use alloc::vec::Vec;

use crate::VersionRange;
use crate::facts::Place;
use crate::fix::{Edit, Fix};
use crate::syntax::{Key, Syntax};

const CAPACITY: usize = 1280;
/// Enough for the three fixes of a tagged field that overrides its flexible versions.
const MAX_MARKS: usize = 11;

/// An error message of up to 1280 bytes. A longer message is truncated and ends in `…`.
#[derive(Debug, Clone, Copy)]
pub struct Text {
    bytes: [u8; CAPACITY],
    len: usize,
    is_cut: bool,
    marks: [Option<Mark>; MAX_MARKS],
}

/// Annotates the byte range `start..end` of a message.
#[derive(Debug, Clone, Copy)]
struct Mark {
    part: Part,
    start: u16,
    end: u16,
}

/// The meaning of an annotated byte range in an error message. A `Fix` annotation starts a
/// suggestion, and the annotations that follow it describe that suggestion's edits.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Part {
    /// The separator before a fix.
    Fix,
    /// The new value that the fix gives to this property.
    Value(Key),
    Type,
    Removal(Key),
    PrivateTags,
    /// The fix applies to another field or struct.
    Elsewhere,
}

impl Text {
    /// Creates a message that starts with `text`.
    #[must_use]
    #[inline]
    pub const fn new(text: &str) -> Self {
        Self { bytes: [0; CAPACITY], len: 0, is_cut: false, marks: [None; MAX_MARKS] }.push(text)
    }

    /// The full message, including any suggested fixes.
    #[must_use]
    #[inline]
    pub const fn as_str(&self) -> &str {
        match core::str::from_utf8(self.bytes.split_at(self.len).0) {
            Ok(text) => text,
            Err(_) => "",
        }
    }

    /// What is wrong: the text before the first fix.
    #[must_use]
    #[inline]
    pub fn problem(&self) -> &str {
        self.slice(0, self.separators().next().map(|first| first.start))
    }

    /// The alternative fixes, most likely first.
    #[must_use]
    #[inline]
    pub fn fixes(&self) -> Vec<Fix<'_>> {
        let mut ends = self.separators().skip(1).map(|next| next.start);
        let mut fixes = Vec::<Fix<'_>>::new();
        let mut is_elsewhere = false;
        for &Mark { part, start, end } in self.marks.iter().flatten() {
            let edit = match part {
                Part::Fix => {
                    fixes.push(Fix { sentence: self.slice(end, ends.next()), edits: Vec::new() });
                    is_elsewhere = false;
                    continue;
                }
                Part::Value(key) => Some(Edit::Set(key, self.slice(start, Some(end)))),
                Part::Type => Some(Edit::ChangeType(self.slice(start, Some(end)))),
                Part::Removal(key) => Some(Edit::Remove(key)),
                Part::PrivateTags => Some(Edit::AllowPrivateTags),
                Part::Elsewhere => None,
            };
            is_elsewhere |= edit.is_none();
            match fixes.last_mut() {
                Some(fix) if is_elsewhere => fix.edits.clear(),
                Some(fix) => fix.edits.extend(edit),
                None => {}
            }
        }
        fixes
    }

    #[inline]
    fn separators(&self) -> impl Iterator<Item = &Mark> {
        self.marks.iter().flatten().filter(|mark| matches!(mark.part, Part::Fix))
    }

    #[inline]
    fn slice(&self, start: u16, end: Option<u16>) -> &str {
        self.as_str().get(start.into()..end.map_or(self.len, usize::from)).unwrap_or_default()
    }

    /// Annotates the text from byte offset `start` to the current end as `part`.
    #[inline]
    #[allow(clippy::cast_possible_truncation, reason = "text offsets fit in a u16")]
    pub(crate) const fn mark_since(mut self, start: usize, part: Part) -> Self {
        let mut rest: &mut [Option<Mark>] = &mut self.marks;
        while let [mark, others @ ..] = rest {
            if mark.is_none() {
                *mark = Some(Mark { part, start: start as u16, end: self.len as u16 });
                break;
            }
            rest = others;
        }
        self
    }

    /// Adds the annotation `part` to the current suggestion, without appending any text.
    #[inline]
    pub(crate) const fn mark(self, part: Part) -> Self {
        self.mark_since(self.len, part)
    }

    #[inline]
    pub(crate) const fn end(&self) -> usize {
        self.len
    }

    /// Ends the problem description and starts the first suggestion with `words`.
    #[inline]
    pub(crate) const fn fix(self, words: &str) -> Self {
        self.push("; ").mark_since(self.len, Part::Fix).push(words)
    }

    /// Starts an alternative suggestion with `words`.
    #[inline]
    pub(crate) const fn or(self, words: &str) -> Self {
        self.push(", or ").mark_since(self.len, Part::Fix).push(words)
    }

    /// Appends the name of `key`, and records that the current fix removes it.
    #[inline]
    pub(crate) const fn removed(self, syntax: Syntax, key: Key) -> Self {
        self.key(syntax, key).mark(Part::Removal(key))
    }

    /// Appends `range`, and records that the current fix sets `key` to it.
    #[inline]
    pub(crate) const fn new_range(self, key: Key, range: VersionRange) -> Self {
        self.range(range).mark_since(self.len, Part::Value(key))
    }

    /// Appends `text` in quotes, and records that the current fix sets `key` to it.
    #[inline]
    pub(crate) const fn new_text(self, key: Key, text: &str) -> Self {
        self.quoted(text).mark_since(self.len, Part::Value(key))
    }

    /// Appends `text`.
    #[must_use]
    #[inline]
    pub const fn push(mut self, text: &str) -> Self {
        const CUT: &str = "…";
        if self.is_cut {
            return self;
        }
        let text = match text.len() + CUT.len() <= CAPACITY - self.len {
            true => text,
            false => {
                self.is_cut = true;
                CUT
            }
        };
        let spare = self.bytes.split_at_mut(self.len).1;
        spare.split_at_mut(text.len()).0.copy_from_slice(text.as_bytes());
        self.len += text.len();
        self
    }

    /// Appends `text` in quotes.
    #[must_use]
    #[inline]
    pub const fn quoted(self, text: &str) -> Self {
        self.push("\"").push(text).push("\"")
    }

    /// Appends a number.
    #[must_use]
    #[inline]
    pub const fn number(self, number: i128) -> Self {
        let this = if number < 0 { self.push("-") } else { self };
        this.unsigned(number.unsigned_abs())
    }

    #[inline]
    const fn unsigned(self, number: u128) -> Self {
        let this = if number > 9 { self.unsigned(number / 10) } else { self };
        #[allow(clippy::cast_possible_truncation, reason = "a digit")]
        let digit = [b'0' + (number % 10) as u8];
        match core::str::from_utf8(&digit) {
            Ok(digit) => this.push(digit),
            Err(_) => this,
        }
    }

    /// Appends a version range in quotes, such as `"2+"`. Rust attributes and Kafka's JSON use the
    /// same notation.
    #[must_use]
    #[inline]
    pub const fn range(self, range: VersionRange) -> Self {
        self.push("\"").bare_range(range).push("\"")
    }

    /// Appends a range without quotes.
    #[must_use]
    #[inline]
    pub const fn bare_range(self, range: VersionRange) -> Self {
        let this = self;
        match (range.is_empty(), range.is_open_ended()) {
            (true, _) => this.push("none"),
            (false, true) => this.number(range.min() as i128).push("+"),
            (false, false) if range.min() == range.max() => this.number(range.min() as i128),
            (false, false) => {
                this.number(range.min() as i128).push("-").number(range.max() as i128)
            }
        }
    }

    /// Appends the name of the property `key` in backticks.
    #[must_use]
    #[inline]
    pub const fn key(self, syntax: Syntax, key: Key) -> Self {
        self.push("`").push(key.name(syntax)).push("`")
    }

    /// Appends a version range assignment in backticks, such as `versions = "2+"`.
    #[must_use]
    #[inline]
    pub const fn setting(self, syntax: Syntax, key: Key, value: VersionRange) -> Self {
        self.begin_setting(syntax, key).new_range(key, value).push("`")
    }

    /// Appends an attribute with a placeholder value, such as `tagged = <tag>`. The user must fill
    /// in the value, so no machine-applicable edit is recorded.
    #[inline]
    pub(crate) const fn placeholder(self, syntax: Syntax, key: Key, form: &str) -> Self {
        self.begin_setting(syntax, key).push(form).push("`")
    }

    /// Appends a `<tag>` placeholder. The next unused tag, `unused`, appears only as a hint,
    /// because an existing field must use the tag from its schema.
    #[inline]
    pub(crate) const fn tag_placeholder(self, syntax: Syntax, unused: i128) -> Self {
        let text = self.placeholder(syntax, Key::Tag, "<tag>");
        text.push(" with the field's tag from the schema (the next unused tag is ")
            .number(unused)
            .push(")")
    }

    /// Appends two version range assignments in one pair of backticks.
    #[must_use]
    #[inline]
    pub const fn settings(
        self,
        syntax: Syntax,
        first: (Key, VersionRange),
        second: (Key, VersionRange),
    ) -> Self {
        let text =
            self.push("`").assignment(syntax, first.0).new_range(first.0, first.1).push(", ");
        text.assignment(syntax, second.0).new_range(second.0, second.1).push("`")
    }

    /// Appends a number assignment in backticks, such as `tagged = 0`.
    #[must_use]
    #[inline]
    pub const fn number_setting(self, syntax: Syntax, key: Key, value: i128) -> Self {
        let text = self.begin_setting(syntax, key);
        text.number(value).mark_since(text.len, Part::Value(key)).push("`")
    }

    /// Appends a string assignment in backticks, such as `name = "Topic"`.
    #[must_use]
    #[inline]
    pub const fn text_setting(self, syntax: Syntax, key: Key, value: &str) -> Self {
        self.begin_setting(syntax, key).new_text(key, value).push("`")
    }

    /// Appends the names of the field and struct that the suggestion applies to, if `place` is set.
    #[must_use]
    #[inline]
    pub const fn place(self, place: Place<'_>) -> Self {
        match place {
            Some((field, parent)) => self
                .push(" on `")
                .push(field)
                .push("` in `")
                .push(parent)
                .push("`")
                .mark(Part::Elsewhere),
            None => self,
        }
    }

    #[inline]
    const fn begin_setting(self, syntax: Syntax, key: Key) -> Self {
        self.push("`").assignment(syntax, key)
    }

    #[inline]
    const fn assignment(self, syntax: Syntax, key: Key) -> Self {
        match syntax {
            Syntax::Attribute => self.push(key.name(syntax)).push(" = "),
            Syntax::Json => self.push("\"").push(key.name(syntax)).push("\": "),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn formats_settings_in_attribute_or_json_syntax() {
        let range = VersionRange::new(2, 4);
        let text = |syntax| Text::new("").setting(syntax, Key::TaggedVersions, range);
        assert_eq!(text(Syntax::Attribute).as_str(), r#"`tagged_versions = "2-4"`"#);
        assert_eq!(text(Syntax::Json).as_str(), r#"`"taggedVersions": "2-4"`"#);
        assert_eq!(Text::new("").number(i128::from(i64::MIN)).as_str(), "-9223372036854775808");
    }

    #[test]
    fn error_text_exposes_fixes_as_structured_edits() {
        let (syntax, range) = (Syntax::Attribute, VersionRange::from(2));
        let text = Text::new("wrong").fix("remove ").removed(syntax, Key::Tag).push(" and write ");
        let text = text.setting(syntax, Key::Versions, range).or("write ");
        let text = text.setting(syntax, Key::Flexible, range).place(Some(("a", "A")));
        assert_eq!(text.problem(), "wrong");
        let fixes: Vec<_> = text.fixes().into_iter().map(|fix| (fix.sentence, fix.edits)).collect();
        let edits = [Edit::Remove(Key::Tag), Edit::Set(Key::Versions, r#""2+""#)];
        assert_eq!(
            fixes,
            [
                (r#"remove `tagged` and write `versions = "2+"`"#, edits.to_vec()),
                (r#"write `flexible = "2+"` on `a` in `A`"#, Vec::new()),
            ]
        );
    }

    #[test]
    fn truncates_overlong_text_with_ellipsis() {
        let long = "ä".repeat(CAPACITY);
        assert_eq!(Text::new("a").push(&long).push("b").as_str(), "a…");
    }
}
