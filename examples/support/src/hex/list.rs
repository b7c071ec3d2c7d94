//! Reads hex digits, and lists of numbers as programming languages print them.

use super::{Error, Pasted, choose, is_hex, pairs};

const ADVICE: &str = "write 0x before hex numbers, or + before a decimal one";

/// A list element, or a run of hex digits.
#[derive(Debug)]
struct Word<'t> {
    sign: Option<char>,
    /// Whether a prefix says that the digits are hex.
    is_hex: bool,
    digits: &'t str,
}

/// The text between a pair of brackets.
#[derive(Debug, Clone, Copy)]
struct Group<'t> {
    bracket: char,
    content: &'t str,
}

pub(super) fn read(text: &str) -> Result<Pasted, Error> {
    let text = &without_comments(text);
    let groups = lists(text);
    let words: Vec<Word<'_>> = match groups.as_slice() {
        [] => words(text).collect(),
        groups => groups.iter().flat_map(|group| words(group.content)).collect(),
    };
    if let Some(word) = words.iter().find(|word| !is_hex(word.digits)) {
        return Err(match word.digits.starts_with("...") || word.digits.starts_with('…') {
            true => Error::at(text, word.digits, "the list was truncated when it was printed"),
            false => Error::no_digit(text, word.digits).unwrap_or_else(|| {
                Error::at(text, word.digits, "expected digits after the sign or prefix")
            }),
        });
    }
    let is_run =
        words.len() < 2 && groups.is_empty() || words.iter().any(|word| word.digits.len() > 3);
    match is_run {
        true => run(text, &words).map(|bytes| Pasted { bytes, note: None }),
        false => numbers(text, &words, groups.first().map(|group| group.bracket)),
    }
}

/// Parses `words` as continuous hex digits, two per byte. The two digits of a byte may be separated
/// only by a line break.
fn run(text: &str, words: &[Word<'_>]) -> Result<Vec<u8>, Error> {
    let is_wrapped = words.len() == text.lines().filter(|line| !line.trim().is_empty()).count();
    let odd = |word: &Word<'_>, count: usize| {
        let digits = if count == 1 { "digit" } else { "digits" };
        Error::at(text, word.digits, format!("{count} hex {digits}; a byte takes two"))
    };
    let mut digits = String::new();
    for word in words {
        if word.sign.is_some() {
            return Err(Error::at(text, word.digits, "hex digits cannot have a sign"));
        }
        if word.digits.len() % 2 == 1 && (!is_wrapped || word.is_hex && word.digits.len() > 1) {
            let total: usize = words.iter().map(|word| word.digits.len()).sum();
            return Err(odd(word, if total % 2 == 1 { total } else { word.digits.len() }));
        }
        // A prefix starts a new byte, so `0x3` is a complete byte.
        digits += if word.is_hex && word.digits.len() == 1 { "0" } else { "" };
        digits += word.digits;
    }
    match words.last() {
        Some(last) if digits.len() % 2 == 1 => Err(odd(last, digits.len())),
        _ => Ok(pairs(&digits).collect()),
    }
}

/// Parses each word as one byte. Tries every plausible base, and fails if the result is ambiguous.
fn numbers(text: &str, words: &[Word<'_>], bracket: Option<char>) -> Result<Pasted, Error> {
    let plain = || words.iter().filter(|word| !word.is_hex);
    let all_have = |width| plain().all(|word| word.digits.len() == width && word.sign.is_none());
    let is_padded = plain().any(|word| word.digits.len() > 1 && word.digits.starts_with('0'));
    let is_hex = plain().all(|word| word.digits.len() <= 2 && word.sign.is_none());
    let is_decimal =
        (!is_padded || all_have(3)) && !(all_have(2) && matches!(bracket, None | Some('<')));
    let bases =
        [(10, "decimal", is_decimal), (16, "hex", is_hex), (8, "octal", is_padded && all_have(3))];
    let mut readings = Vec::new();
    // Report the error from the interpretation that gets furthest.
    let mut furthest = None;
    for (base, name, _) in bases.into_iter().filter(|(.., is_possible)| *is_possible) {
        let bytes: Vec<u8> = words.iter().map_while(|word| word.byte(base)).collect();
        match bytes.len() == words.len() {
            true => readings.push((format!("{name} numbers"), bytes)),
            false => furthest = furthest.max(Some(bytes.len())),
        }
    }
    let place = |index: usize| words.get(index).map_or(text, |word| word.digits);
    if readings.is_empty() {
        let index = furthest.or_else(|| words.iter().position(|word| word.byte(16).is_none()));
        let problem =
            "this number is not a byte; check its range, and use the same base for the whole list";
        return Err(Error::at(text, place(index.unwrap_or(0)), problem));
    }
    // Unprefixed numbers are decimal in source code braces and in Erlang binaries.
    if matches!(bracket, Some('{' | '«')) {
        readings.truncate(1);
    }
    choose(readings, ADVICE).map_err(|problem| Error::at(text, place(0), problem))
}

impl<'t> Word<'t> {
    fn new(word: &'t str) -> Self {
        let sign = word.chars().next().filter(|char| matches!(char, '-' | '+'));
        let word = word.trim_prefix(['-', '+']);
        let word = ["_u8", "u8", "_i8", "i8"]
            .iter()
            .find_map(|suffix| word.strip_suffix(suffix))
            .unwrap_or(word);
        let digits = ["0x", "0X", "16#"].iter().find_map(|prefix| word.strip_prefix(prefix));
        Self { sign, is_hex: digits.is_some(), digits: digits.unwrap_or(word) }
    }

    fn byte(&self, base: u32) -> Option<u8> {
        let base = if self.is_hex { 16 } else { base };
        let is_short = self.is_hex || base != 16 || self.digits.len() <= 2;
        let number = u8::from_str_radix(self.digits, base).ok().filter(|_| is_short)?;
        match self.sign {
            Some('-') => (number <= 128).then_some(number.wrapping_neg()),
            _ => Some(number),
        }
    }
}

fn words(text: &str) -> impl Iterator<Item = Word<'_>> {
    let is_between = |char: char| char.is_whitespace() || ",;:`'\"".contains(char);
    let words = text.split(is_between).flat_map(|word| word.split("\\x"));
    // .NET puts a dash between bytes; a dash before a word is a sign.
    let words =
        words.flat_map(|word| word.splitn(if word.starts_with('-') { 1 } else { usize::MAX }, '-'));
    words.filter(|word| !word.is_empty()).map(Word::new)
}

/// Finds the bracketed byte lists, skipping brackets around types, lengths and timestamps.
fn lists(text: &str) -> Vec<Group<'_>> {
    let mut groups = Vec::new();
    let mut open = None;
    for (at, found) in text.match_indices(['[', '{', '(', '<', ']', '}', ')', '>']) {
        match (found.chars().next(), open.take()) {
            (Some('<'), Some(('<', start))) if start == at => open = Some(('«', at + 1)),
            (Some(bracket @ ('[' | '{' | '(' | '<')), _) => open = Some((bracket, at + 1)),
            (_, Some((bracket, start))) => {
                let content = text.get(start..at).unwrap_or_default();
                let content = content.trim_prefix("Buffer");
                // The list belongs to the enclosing braces, where numbers are decimal.
                let bracket = if is_node_buffer(text, start, at) { '{' } else { bracket };
                groups.push(Group { bracket, content });
            }
            _ => {}
        }
    }
    let is_list = |group: &Group<'_>, least: usize| {
        let items = group.content.split([',', ' ', '\t', '\n']).filter(|item| !item.is_empty());
        let is_number = |item: &&str| is_hex(Word::new(item).digits);
        let first: Vec<&str> = items.take(least).collect();
        // Tolerate an invalid element here, so that it is reported later.
        first.len() == least && first.iter().copied().filter(is_number).count() > least / 2
    };
    let is_whole_text = groups.len() == 1 && text.trim_start().starts_with(['[', '{', '(', '<']);
    let least = if groups.iter().any(|group| is_list(group, 4)) { 4 } else { 2 };
    groups.retain(|group| {
        is_list(group, least) || is_whole_text && text.trim_end().ends_with([']', '}', ')', '>'])
    });
    groups
}

/// Whether the list at `start..end` is the data of a Node.js `{"type":"Buffer","data":[…]}`, with
/// any spacing, quoting and key order.
fn is_node_buffer(text: &str, start: usize, end: usize) -> bool {
    let significant = |range| {
        let part: &str = text.get(range).unwrap_or_default();
        part.chars().filter(|char| !char.is_whitespace() && !matches!(char, '"' | '\''))
    };
    [("type:Buffer,data:[", "]"), ("data:[", "],type:Buffer")].iter().any(|(before, after)| {
        significant(0..start).rev().take(before.len()).eq(before.chars().rev())
            && significant(end..text.len()).take(after.len()).eq(after.chars())
    })
}

/// Replaces comments and casts with spaces, preserving line and column numbers.
fn without_comments(text: &str) -> String {
    const PAIRS: [(&str, &str); 4] = [("/*", "*/"), ("//", "\n"), (" # ", "\n"), ("(byte", ")")];
    let mut kept = String::with_capacity(text.len());
    let mut rest = text;
    while let Some(char) = rest.chars().next() {
        let pair = PAIRS.iter().find(|(start, _)| rest.starts_with(start));
        // Slashes inside a word are part of base64 or a URL, so they do not start a comment.
        let length = pair
            .filter(|_| !kept.ends_with(|c: char| c.is_alphanumeric() || c == ':') || char == ' ');
        let length = length.map(|(_, end)| rest.find(end).map_or(rest.len(), |at| at + end.len()));
        let (part, after) = rest.split_at(length.unwrap_or_else(|| char.len_utf8()));
        kept.extend(
            part.chars().map(|char| if length.is_none() || char == '\n' { char } else { ' ' }),
        );
        rest = after;
    }
    kept
}
