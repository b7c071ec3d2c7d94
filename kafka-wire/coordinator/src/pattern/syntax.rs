//! Parses RE2/J's syntax.
//!
//! The `regex-syntax` parser accepts a different dialect: it has no `\Q…\E`, rejects a literal `{`,
//! and treats `[`, `&&` and `--` as operators inside a class. Every function here returns `None` on
//! a syntax error.

use std::collections::HashSet;

use regex_syntax::hir::{Class, ClassUnicode, Hir, Look, Repetition};

use super::classes::{self, range};

const MAX_REPEAT: u32 = 1000;
/// The maximum nesting depth of groups and repetitions. The limit is needed because the regex
/// compiler is recursive.
const MAX_DEPTH: usize = 50;
/// The maximum work spent on building a pattern's character classes, in steps. Classes need their
/// own limit because a short pattern can expand to very large classes.
const MAX_STEPS: usize = 2 << 20;
/// The number of steps charged for each character range in a class. A range occupies 8 bytes.
const RANGE_STEPS: usize = 8;

/// Parses a pattern that must match an entire name. Also returns the parsing cost in steps.
pub(super) fn parse(text: &str, ascii: bool) -> Option<(Hir, usize)> {
    let mut parser =
        Parser { rest: text, flags: Flags::default(), names: HashSet::new(), ascii, steps: 0 };
    let (hir, _) = parser.alternatives(0)?;
    parser.rest.is_empty().then(|| (Hir::concat(vec![hir, Hir::look(Look::End)]), parser.steps))
}

#[derive(Clone, Copy, Default)]
struct Flags {
    ignore_case: bool,
    multi_line: bool,
    dot_all: bool,
}

/// A parsed expression and its nesting depth.
type Node = (Hir, usize);

struct Parser<'a> {
    rest: &'a str,
    flags: Flags,
    /// The names of the capture groups parsed so far.
    names: HashSet<&'a str>,
    /// Whether character classes are restricted to ASCII.
    ascii: bool,
    steps: usize,
}

impl<'a> Parser<'a> {
    fn eat(&mut self, prefix: &str) -> bool {
        self.rest.strip_prefix(prefix).map(|rest| self.rest = rest).is_some()
    }

    fn next(&mut self) -> Option<char> {
        let mut chars = self.rest.chars();
        let next = chars.next()?;
        self.rest = chars.as_str();
        Some(next)
    }

    /// Consumes the input up to and including the delimiter `end`, and returns the text before the
    /// delimiter.
    fn until(&mut self, end: &str) -> Option<&'a str> {
        let (before, rest) = self.rest.split_once(end)?;
        self.rest = rest;
        Some(before)
    }

    /// Consumes up to `max_digits` digits.
    fn digits(&mut self, radix: u32, max_digits: usize) -> &'a str {
        let count = self.rest.chars().take(max_digits).take_while(|c| c.is_digit(radix)).count();
        let (digits, rest) = self.rest.split_at(count);
        self.rest = rest;
        digits
    }

    fn spend(&mut self, steps: usize) -> Option<()> {
        self.steps += steps;
        (self.steps <= MAX_STEPS).then_some(())
    }

    /// Parses alternatives separated by `|`, up to the `)` that closes the current group or the end
    /// of the pattern. `level` is the group's nesting level.
    fn alternatives(&mut self, level: usize) -> Option<Node> {
        let mut branches = Vec::new();
        let mut depth = 0;
        loop {
            let (items, depths): (Vec<_>, Vec<_>) = self.sequence(level)?.into_iter().unzip();
            branches.push(Hir::concat(items));
            depth = depths.into_iter().fold(depth, usize::max);
            if !self.eat("|") {
                return (depth <= MAX_DEPTH).then(|| (Hir::alternation(branches), depth + 1));
            }
        }
    }

    fn sequence(&mut self, level: usize) -> Option<Vec<Node>> {
        let mut items: Vec<Node> = Vec::new();
        let mut after_repeat = false;
        while !self.rest.is_empty() && !self.rest.starts_with(['|', ')']) {
            if let Some((min, max)) = self.repeat() {
                let (sub, depth) = items.pop()?;
                let is_valid = (min..=MAX_REPEAT).contains(&max.unwrap_or(min));
                if after_repeat || !is_valid || depth >= MAX_DEPTH {
                    return None;
                }
                // Whether it is lazy does not change which names match.
                self.eat("?");
                let repetition = Repetition { min, max, greedy: true, sub: Box::new(sub) };
                items.push((Hir::repetition(repetition), depth + 1));
                after_repeat = true;
                continue;
            }

            // RE2/J treats even a literal `{` as a repetition here, so no repetition may follow it.
            after_repeat = self.rest.starts_with('{');
            if self.eat("(") {
                items.extend(self.group(level)?);
            } else if self.eat(r"\Q") {
                let quoted = self.until(r"\E").unwrap_or_else(|| std::mem::take(&mut self.rest));
                for c in quoted.chars() {
                    items.push((self.literal(c)?, 0));
                }
            } else {
                items.push((self.atom()?, 0));
            }
        }
        Some(items)
    }

    /// Consumes a repetition operator, if present, and returns its minimum and maximum count.
    fn repeat(&mut self) -> Option<(u32, Option<u32>)> {
        let start = self.rest;
        let counts = match self.next()? {
            '*' => Some((0, None)),
            '+' => Some((1, None)),
            '?' => Some((0, Some(1))),
            '{' => self.counts(),
            _ => None,
        };
        if counts.is_none() {
            self.rest = start;
        }
        counts
    }

    fn counts(&mut self) -> Option<(u32, Option<u32>)> {
        let min = self.count()?;
        let max = match self.eat(",") {
            false => Some(min),
            true if self.rest.starts_with('}') => None,
            true => Some(self.count()?),
        };
        self.eat("}").then_some((min, max))
    }

    fn count(&mut self) -> Option<u32> {
        let digits = self.digits(10, usize::MAX);
        let is_number = digits == "0" || digits.starts_with(|c| c != '0');
        is_number.then(|| digits.parse().unwrap_or(u32::MAX))
    }

    /// Parses a group after its opening `(`. Returns `Some(None)` for `(?flags)`, which only sets
    /// flags, and `None` on a syntax error.
    fn group(&mut self, level: usize) -> Option<Option<Node>> {
        let outer = self.flags;
        if self.eat("?P<") || self.eat("?<") {
            let name = self.until(">")?;
            let is_word = name.chars().all(|c| c.is_ascii_alphanumeric() || c == '_');
            if name.is_empty() || !is_word || !self.names.insert(name) {
                return None;
            }
        } else if self.eat("?") {
            self.set_flags()?;
            if self.eat(")") {
                return Some(None);
            }
            self.eat(":").then_some(())?;
        }

        let node = (level < MAX_DEPTH).then(|| self.alternatives(level + 1))??;
        self.flags = outer;
        self.eat(")").then_some(Some(node))
    }

    fn set_flags(&mut self) -> Option<()> {
        let mut on = true;
        while !self.rest.starts_with([':', ')']) {
            match self.next()? {
                'i' => self.flags.ignore_case = on,
                'm' => self.flags.multi_line = on,
                's' => self.flags.dot_all = on,
                'U' => {}
                '-' if on && !self.rest.starts_with([':', ')']) => on = false,
                _ => return None,
            }
        }
        Some(())
    }

    fn atom(&mut self) -> Option<Hir> {
        let lines = self.flags.multi_line;
        let looks = [
            ("^", if lines { Look::StartLF } else { Look::Start }),
            ("$", if lines { Look::EndLF } else { Look::End }),
            (r"\A", Look::Start),
            (r"\z", Look::End),
            (r"\b", Look::WordAscii),
            (r"\B", Look::WordAsciiNegate),
        ];
        if let Some((_, look)) = looks.into_iter().find(|(text, _)| self.eat(text)) {
            return Some(Hir::look(look));
        }

        let set = if self.eat(".") {
            let mut set =
                if self.flags.dot_all { ClassUnicode::empty() } else { range('\n', '\n') };
            set.negate();
            set
        } else if self.eat("[") {
            self.bracket()?
        } else if self.is_at_named_set() {
            self.named_set()?
        } else {
            let c = self.character()?;
            return self.literal(c);
        };
        Some(self.class(set))
    }

    fn literal(&mut self, c: char) -> Option<Hir> {
        let set = self.fold(range(c, c))?;
        Some(self.class(set))
    }

    fn class(&self, mut set: ClassUnicode) -> Hir {
        if self.ascii {
            set.intersect(&range('\0', '\x7f'));
        }
        Hir::class(Class::Unicode(set))
    }

    /// Applies case folding if the `i` flag is set.
    fn fold(&mut self, mut set: ClassUnicode) -> Option<ClassUnicode> {
        if self.flags.ignore_case {
            // Folding visits each character, so skip those that cannot matter. Two others fold to
            // ASCII: the long s and the Kelvin sign.
            let mut cased = range('\0', if self.ascii { '\x7f' } else { '\u{1ffff}' });
            ['\u{17f}', '\u{212a}'].into_iter().for_each(|c| cased.union(&range(c, c)));
            cased.intersect(&set);
            self.spend(cased.iter().map(|range| range.len()).sum())?;
            cased.try_case_fold_simple().ok()?;
            set.union(&cased);
        }
        self.spend(set.ranges().len() * RANGE_STEPS)?;
        Some(set)
    }

    /// Parses a bracketed character class, after its opening `[`.
    fn bracket(&mut self) -> Option<ClassUnicode> {
        let negated = self.eat("^");
        let mut ranges = Vec::new();
        // A leading `]` is a literal.
        loop {
            ranges.extend_from_slice(self.bracket_item()?.ranges());
            if self.eat("]") {
                break;
            }
        }

        let mut set = ClassUnicode::new(ranges);
        if negated {
            set.negate();
        }
        Some(set)
    }

    fn bracket_item(&mut self) -> Option<ClassUnicode> {
        if self.rest.starts_with("[:") {
            // Searching for `:]` may scan the rest of the pattern.
            self.spend(self.rest.len() / 16)?;
            if let Some(name) = self.until(":]") {
                return self.signed(name.strip_prefix("[:")?, false, classes::posix);
            }
        }
        if self.is_at_named_set() {
            return self.named_set();
        }

        let first = self.character()?;
        let is_range = !self.rest.starts_with("-]") && self.eat("-");
        let last = if is_range { self.character()? } else { first };
        (first <= last).then(|| self.fold(range(first, last)))?
    }

    fn is_at_named_set(&self) -> bool {
        let escaped = self.rest.strip_prefix('\\');
        escaped.is_some_and(|rest| rest.starts_with(|c| "dDsSwWpP".contains(c)))
    }

    /// Parses classes such as `\d`, `\pL` and `\p{Greek}`. An uppercase escape negates the class.
    fn named_set(&mut self) -> Option<ClassUnicode> {
        self.eat("\\");
        let letter = self.next()?;
        let negated = letter.is_ascii_uppercase();
        match letter.to_ascii_lowercase() {
            'p' if self.eat("{") => {
                let name = self.until("}")?;
                self.signed(name, negated, classes::unicode)
            }
            'p' => {
                let name = self.next()?.to_string();
                self.signed(&name, negated, classes::unicode)
            }
            letter => self.signed("", negated, |_| classes::perl(letter)),
        }
    }

    /// Looks up a named character class. A leading `^` in the name toggles negation.
    fn signed(
        &mut self,
        name: &str,
        negated: bool,
        lookup: impl Fn(&str) -> Option<ClassUnicode>,
    ) -> Option<ClassUnicode> {
        let mut set = self.fold(lookup(name.trim_prefix('^'))?)?;
        if negated != name.starts_with('^') {
            set.negate();
        }
        Some(set)
    }

    /// Parses one character, which may be escaped.
    fn character(&mut self) -> Option<char> {
        if !self.eat("\\") {
            return self.next();
        }
        let number = |digits, radix| char::from_u32(u32::from_str_radix(digits, radix).ok()?);
        match self.digits(8, 3) {
            "" => {}
            // A single digit would be a backreference.
            digits if digits.len() == 1 && digits != "0" => return None,
            digits => return number(digits, 8),
        }

        match self.next()? {
            'x' if self.eat("{") => {
                number(self.digits(16, usize::MAX), 16).filter(|_| self.eat("}"))
            }
            'x' => number(Some(self.digits(16, 2)).filter(|digits| digits.len() == 2)?, 16),
            'a' => Some('\x07'),
            'f' => Some('\x0c'),
            'n' => Some('\n'),
            'r' => Some('\r'),
            't' => Some('\t'),
            'v' => Some('\x0b'),
            c => (!c.is_ascii_alphanumeric()).then_some(c),
        }
    }
}
