//! Splits a row of a dump into its offset, its bytes and its text column.

use super::{Error, is_hex, offset, pairs};

/// Maximum number of digit groups per row, as printed by `xxd -c 256 -g 1`.
const GROUPS: usize = 256;
/// Maximum number of spaces between groups, as printed by `hexdump -x`.
const WIDEST_GAP: usize = 4;

/// A parsed hex dump row: an offset, groups of hex digits and an optional text column.
#[derive(Debug)]
pub(super) struct Row<'l> {
    line: &'l str,
    /// The digits of the offset.
    pub(super) offset: &'l str,
    /// The groups of hex digits.
    pub(super) groups: Vec<&'l str>,
    /// The text column after the groups.
    pub(super) text: &'l str,
    /// Whether the offset is marked by a colon, a bar or `0x`.
    is_marked: bool,
    /// The number of spaces before the first group.
    lead: usize,
}

impl<'l> Row<'l> {
    /// Parses a line as a hex dump row, or returns `None` if it does not start with an offset. Pass
    /// `false` for `may_have_text` if the preceding rows have no text column.
    pub(super) fn parse(line: &'l str, may_have_text: bool) -> Option<Self> {
        let start =
            line.trim_start_matches(|char: char| char.is_whitespace() || "|>".contains(char));
        let digits = start.trim_prefix("0x");
        let after = digits.trim_start_matches(|char: char| char.is_ascii_hexdigit());
        let offset = digits.get(..digits.len() - after.len())?;
        let marked = after.trim_start().strip_prefix([':', '|']);
        let mut rest = marked.unwrap_or(after).trim_end();
        let shortest = if marked.is_some() { 1 } else { 4 };
        if !(shortest..=16).contains(&offset.len())
            || rest.starts_with(|c: char| !c.is_whitespace())
        {
            return None;
        }
        let lead = rest.chars().take_while(|char| char.is_whitespace()).count();
        let mut groups: Vec<&str> = Vec::new();
        while groups.len() < GROUPS {
            let next = rest.trim_start();
            let word = next.split(|char: char| char.is_whitespace() || char == '|').next()?;
            // Only the last group may be shorter than the first.
            let fits = groups.first().zip(groups.last()).is_none_or(|(first, last)| {
                let gap = rest.len() - next.len();
                gap <= WIDEST_GAP && last.len() == first.len() && word.len() <= first.len()
            });
            if !fits || !is_hex(word) || word.len() % 2 == 1 {
                break;
            }
            groups.push(word);
            rest = next.get(word.len()..)?;
        }
        let is_marked = marked.is_some() || digits.len() < start.len() && lead > 1;
        let mut row = Self { line, offset, groups, text: rest, is_marked, lead };
        if may_have_text {
            row.find_text_among_groups();
        }
        Some(row)
    }

    /// Corrects a row whose text column was mistaken for hex digits. For example, in
    /// `63 61 66 65 cafe`, the word `cafe` is text.
    fn find_text_among_groups(&mut self) {
        let mut bytes = self.bytes(false);
        for (index, group) in self.groups.iter().enumerate().skip(1).rev() {
            bytes.truncate(bytes.len() - group.len() / 2);
            let text = self.line.get(offset(self.line, group)..).unwrap_or_default();
            let chars = || text.chars().filter(|char| !char.is_whitespace()).count();
            let is_as_long = || chars() == bytes.iter().filter(|byte| **byte != b' ').count();
            // Some tools print spaces for zeros, so the text of a full row may be shorter.
            if shows(text, &bytes) && (bytes.len() == 16 || is_as_long()) {
                self.groups.truncate(index);
                self.text = text;
                return;
            }
        }
    }

    /// Decodes the row's bytes. If `is_swapped` is set, reverses the byte order within each group.
    pub(super) fn bytes(&self, is_swapped: bool) -> Vec<u8> {
        match is_swapped {
            true => self.groups.iter().flat_map(|group| pairs(group).rev()).collect(),
            false => self.groups.iter().flat_map(|group| pairs(group)).collect(),
        }
    }

    /// Whether the row is from `hexdump` or `od`, which print words in native byte order.
    pub(super) fn may_be_swapped(&self) -> bool {
        !self.is_marked && matches!(self.offset.len(), 6 | 7) && self.word() > 1
    }

    /// The number of characters before the offset.
    pub(super) fn indent(&self) -> usize {
        offset(self.line, self.offset)
    }

    /// Whether the offset is 0.
    pub(super) fn is_zero(&self) -> bool {
        self.offset.bytes().all(|digit| digit == b'0')
    }

    /// The number of bytes in a group.
    pub(super) fn word(&self) -> usize {
        self.groups.first().map_or(0, |group| group.len() / 2)
    }

    /// Whether this could be a hex dump row: its offset must differ from its groups of hex digits
    /// in width or by a separator.
    pub(super) fn is_plausible(&self) -> bool {
        self.word() > 0 && (self.is_marked || self.lead > 1 || self.offset.len() != 2 * self.word())
    }

    /// Whether this row alone proves that the text is a hex dump rather than plain hex digits.
    pub(super) fn is_certain(&self) -> bool {
        let is_first = self.is_zero() && self.lead > 1 && self.offset.len() > 2 * self.word();
        let has_text = !self.text.is_empty() && shows(self.text, &self.bytes(false));
        self.word() > 0 && (self.is_marked || is_first || has_text || self.offset.len() == 7)
    }

    /// Checks that the rest of the row is a text column rather than malformed hex.
    pub(super) fn check(&self) -> Result<(), Error> {
        if self.text.is_empty() || shows(self.text, &self.bytes(false)) && self.word() > 0 {
            return Ok(());
        }
        let text = self.text.trim_start();
        if self.word() > 1 && shows(text, &self.bytes(true)) {
            let problem = "the bytes within the words are swapped relative to the text column; use `hexdump -C`";
            return Err(Error::at(self.line, text, problem));
        }
        // Users may redact the text column, so accept any content if the column is clearly
        // separated.
        let is_group = |word: &str| is_hex(word) && word.len() == 2 * self.word();
        let is_apart = text.starts_with('|')
            || self.text.len() - text.len() > 1 && !text.split_whitespace().any(is_group);
        if is_apart && self.word() > 0 {
            return Ok(());
        }
        let word = text.split_whitespace().next().unwrap_or_default();
        let uneven =
            || Error::at(self.line, text, "this digit group does not match the layout of the row");
        Err(Error::no_digit(self.line, word).unwrap_or_else(uneven))
    }
}

/// Whether `text` could be the text column for `bytes`. Only ASCII letters and digits are compared,
/// because tools differ in how they render other bytes.
fn shows(text: &str, bytes: &[u8]) -> bool {
    let letters = bytes.iter().copied().filter(u8::is_ascii_alphanumeric);
    text.bytes().filter(u8::is_ascii_alphanumeric).eq(letters)
}
