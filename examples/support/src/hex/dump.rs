//! Parses hex dumps: rows that start with byte offsets. Titles and column rulers are skipped.

use std::mem;

use super::row::Row;
use super::{Error, Pasted, choose, is_hex};

const BASES: [(u32, &str); 3] = [(16, "hex"), (10, "decimal"), (8, "octal")];
/// Maximum decoded size of a hex dump. The limit is needed because a `*` line, which stands for
/// repeated rows, can expand to any size.
const LARGEST: usize = 64 << 20;
const TOO_LARGE: &str = "the dump has more than 64 MiB; pass the file itself";
const TWO_DIRECTIONS: &str = "the indentation changes, which marks the other direction of a \
                              stream in Wireshark; pass one direction, or the capture";

/// Whether the text is a hex dump. It is if one line can only be a dump row, or if two consecutive
/// rows have consistent offsets.
pub(super) fn is_dump(text: &str) -> bool {
    let mut before: Option<Row<'_>> = None;
    text.lines().any(|line| {
        let row = Row::parse(line, true);
        let follows = before.take().filter(Row::is_plausible).is_some_and(|before| {
            let counts = |row: &Row<'_>, base| {
                let end = number(&before, base)?.checked_add(before.bytes(false).len())?;
                Some(row.offset.len() == before.offset.len() && number(row, base)? == end)
            };
            let counts = |row| BASES.iter().any(|(base, _)| counts(row, *base) == Some(true));
            line.trim() == "*" || row.as_ref().is_some_and(counts)
        });
        before = row;
        follows || before.as_ref().is_some_and(Row::is_certain)
    })
}

/// Parses and concatenates all dumps in the text.
pub(super) fn read(text: &str) -> Result<Pasted, Error> {
    let mut dump = Dump::default();
    let mut combined = Pasted::default();
    for line in text.lines().map(Some).chain([None]) {
        let block = match line {
            Some(line) => dump.push(line)?,
            None => dump.finish()?,
        };
        if let Some(block) = block {
            combined.bytes.extend(block.bytes);
            combined.note = combined.note.or(block.note);
        }
        if combined.bytes.len() > LARGEST {
            return Err(dump.error(TOO_LARGE));
        }
    }
    Ok(combined)
}

/// An incremental hex dump parser. A row at offset 0 starts a new block, such as the next packet in
/// `tcpdump -x` output.
#[derive(Debug, Default)]
pub struct Dump {
    /// The number of input lines read so far.
    lines: usize,
    block: Option<Block>,
}

/// A sequence of dump rows with consecutive offsets, such as one packet.
#[derive(Debug)]
struct Block {
    first_line: usize,
    /// The candidate interpretations (offset radix and byte order) that match all rows so far.
    readings: Vec<Reading>,
    /// The number of digits in an offset.
    digits: usize,
    /// Number of bytes per digit group.
    word: usize,
    /// Number of bytes in the previous row.
    row: usize,
    /// The number of characters before the last row's offset.
    indent: usize,
    has_text: bool,
    /// Whether the previous row was followed by `*`, which stands for repeated rows.
    repeats: bool,
}

#[derive(Debug)]
struct Reading {
    base: (u32, &'static str),
    is_swapped: bool,
    start: usize,
    bytes: Vec<u8>,
}

impl Dump {
    /// Parses the next line of the dump. If the line starts a new block, such as the next packet,
    /// returns the bytes of the previous block.
    ///
    /// # Errors
    /// If a row is malformed or missing, or the previous block is ambiguous.
    pub fn push(&mut self, line: &str) -> Result<Option<Pasted>, Error> {
        self.lines += 1;
        let number = self.lines;
        let at_line = |error| Error { line: number, ..error };
        let may_have_text = self.block.as_ref().is_none_or(|block| block.has_text);
        let row = Row::parse(line, may_have_text);
        match (row, &mut self.block) {
            (Some(row), Some(block)) if block.has(&row) && !row.is_zero() => {
                row.check().map_err(at_line)?;
                let place = |problem| at_line(Error::at(line, row.offset, problem));
                block.push(&row).map_err(place)?;
            }
            (Some(row), _) if row.is_certain() || row.is_plausible() && row.text.is_empty() => {
                row.check().map_err(at_line)?;
                if self
                    .block
                    .as_ref()
                    .is_some_and(|block| block.indent != row.indent() && block.digits == 8)
                {
                    return Err(at_line(Error::at(line, row.offset, TWO_DIRECTIONS)));
                }
                let before = self.finish()?;
                self.block = Some(Block::new(&row, number));
                return Ok(before);
            }
            (_, Some(block)) if line.trim() == "*" => block.repeats = true,
            _ if has_bytes(line) => {
                let broken = || Error::at(line, line, "this row has no offset");
                return Err(at_line(Error::no_digit(line, line.trim()).unwrap_or_else(broken)));
            }
            _ => {}
        }
        Ok(None)
    }

    /// The current block's bytes so far, in the most likely interpretation.
    pub fn bytes(&self) -> &[u8] {
        let reading = self.block.as_ref().and_then(|block| block.readings.first());
        reading.map_or(&[], |reading| &reading.bytes)
    }

    /// Ends the current block and returns it.
    ///
    /// # Errors
    /// If the block is ambiguous, or if it ends with a `*` line (repeated rows) that no offset
    /// follows.
    pub fn finish(&mut self) -> Result<Option<Pasted>, Error> {
        let Some(mut block) = self.block.take() else { return Ok(None) };
        if block.repeats {
            return Err(self.error("the last * must be followed by an offset"));
        }
        // Only `od`, recognizable by its seven-digit offsets, defaults to a base other than hex.
        if block.digits != 7 && block.readings.iter().any(|reading| reading.base.0 == 16) {
            block.readings.retain(|reading| reading.base.0 == 16);
        }
        let has_orders = block.readings.iter().any(|reading| reading.is_swapped);
        let named = |reading: Reading| {
            let name = match (has_orders, reading.is_swapped) {
                (true, true) => "words with swapped bytes".into(),
                (true, false) => "bytes in order".into(),
                (false, _) => format!("rows at {} offsets", reading.base.1),
            };
            (name, reading.bytes)
        };
        let readings = block.readings.into_iter().map(named).collect();
        let pasted = choose(readings, "dump the bytes with `hexdump -C` or `xxd`");
        pasted.map(Some).map_err(|problem| Error { line: block.first_line, column: 1, problem })
    }

    fn error(&self, problem: &str) -> Error {
        Error { line: self.lines, column: 1, problem: problem.into() }
    }
}

impl Block {
    fn new(row: &Row<'_>, first_line: usize) -> Self {
        let orders: &[bool] = if row.may_be_swapped() { &[false, true] } else { &[false] };
        let readings = BASES.iter().flat_map(|&base| {
            orders.iter().filter_map(move |&is_swapped| {
                let start = number(row, base.0)?;
                let bytes = row.bytes(is_swapped);
                Some(Reading { base, is_swapped, start, bytes })
            })
        });
        Self {
            first_line,
            readings: readings.collect(),
            digits: row.offset.len(),
            word: row.word(),
            row: row.bytes(false).len(),
            indent: row.indent(),
            has_text: !row.text.is_empty(),
            repeats: false,
        }
    }

    /// Whether `row` belongs to this block, as opposed to being a title that starts with a number.
    fn has(&self, row: &Row<'_>) -> bool {
        let is_next = |reading: &Reading| reading.position(row) == Some(reading.bytes.len());
        row.is_certain()
            || row.offset.len() >= self.digits && row.text.is_empty()
            || self.readings.iter().any(is_next)
    }

    fn push(&mut self, row: &Row<'_>) -> Result<(), &'static str> {
        let mut problem =
            "this offset does not follow the bytes above; a row is missing or malformed";
        let repeats = mem::take(&mut self.repeats);
        let length = self.row;
        self.readings.retain_mut(|reading| {
            let Some(position) = reading.position(row) else { return false };
            if position > LARGEST && repeats {
                problem = TOO_LARGE;
                return false;
            }
            let bytes = &mut reading.bytes;
            while repeats && length > 0 && bytes.len() < position {
                bytes.extend_from_within(bytes.len() - length..);
            }
            // The offset after the last row tells how much of the last word is padding.
            if row.groups.is_empty() && bytes.len().saturating_sub(position) < self.word {
                bytes.truncate(position);
            }
            let follows = bytes.len() == position;
            bytes.extend(row.bytes(reading.is_swapped));
            follows
        });
        (self.row, self.indent) = (row.bytes(false).len(), row.indent());
        if self.readings.is_empty() { Err(problem) } else { Ok(()) }
    }
}

impl Reading {
    /// Returns the row's byte offset relative to the start of the block.
    fn position(&self, row: &Row<'_>) -> Option<usize> {
        number(row, self.base.0)?.checked_sub(self.start)
    }
}

/// The value of a row's offset.
fn number(row: &Row<'_>, base: u32) -> Option<usize> {
    usize::from_str_radix(row.offset, base).ok()
}

/// Whether a line that failed to parse as a dump row still appears to contain hex bytes. A column
/// header such as `00 01 02 …` does not count.
fn has_bytes(line: &str) -> bool {
    let words: Vec<&str> = line.split_whitespace().collect();
    let is_group = |word: &&str| is_hex(word) && matches!(word.len(), 2 | 4);
    let groups = words.iter().copied().filter(is_group);
    let is_ruler = groups.zip(0..).all(|(word, at)| u32::from_str_radix(word, 16) == Ok(at));
    words.windows(4).any(|words| words.iter().all(is_group)) && !is_ruler
}
