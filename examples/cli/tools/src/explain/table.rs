//! The lines of a field tree, aligned in three columns.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::fmt::{Display, NumBuffer, Write as _};
use std::io::{self, Write};
use std::ptr;

use examples_support::colors::{Colors, styled};
use examples_support::escape;
use kafka_wire::FieldType;
use kafka_wire::inspect::{Content, Part};

use crate::explain::view::{Row, View};
use crate::hex_digits;

/// Maximum width to which the column with a tree node's name and value is padded.
const WIDEST: usize = 84;
/// Maximum number of lines buffered for column alignment.
const ALIGNED: usize = 10_000;

/// Buffers lines until their column width is known.
#[derive(Debug, Default)]
pub(crate) struct Table {
    lines: Vec<Line>,
    /// The cells of all buffered lines, escaped and without separators.
    cells: String,
    /// The escaped note of each field, by the address of its schema.
    notes: BTreeMap<usize, String>,
}

#[derive(Debug)]
struct Line {
    depth: usize,
    tone: Tone,
    /// The width of the indented text in characters.
    width: usize,
    /// Where the text, the offset and size, and the note end in [`Table::cells`].
    ends: [usize; 3],
}

#[derive(Debug, Clone, Copy)]
pub(crate) enum Tone {
    Part(Part),
    /// A line that introduces data embedded in a field: a message or decompressed records.
    Inside,
    Error,
}

impl Table {
    /// Whether the lines must be written before more are added.
    pub(crate) fn is_full(&self) -> bool {
        self.lines.len() >= ALIGNED
    }

    pub(crate) fn add_row(&mut self, depth: usize, row: Row<'_>, view: &View<'_>) {
        let node = row.node;
        let width = if row.is_secret {
            let ty = node.type_name().unwrap_or_default();
            self.text(format_args!("{}: {ty} = {} bytes", node.name(), row.value_size()))
        } else {
            self.text(node)
        };
        let text_end = self.cells.len();

        self.cells.push_str(if view.is_in_input { "[" } else { "[+" });
        hex_digits::push_number(&mut self.cells, view.start + node.offset(), 2);
        self.cells.push_str(", ");
        self.cells.push_str(node.size().format_into(&mut NumBuffer::new()));
        self.cells.push_str("B]");
        let place_end = self.cells.len();

        self.note(row);
        let ends = [text_end, place_end, self.cells.len()];
        self.lines.push(Line {
            depth,
            tone: Tone::Part(node.part()),
            width: 2 * depth + width,
            ends,
        });
    }

    /// Adds a line that has only text.
    pub(crate) fn add_remark(&mut self, depth: usize, tone: Tone, text: impl Display) {
        let width = 2 * depth + self.text(text);
        self.lines.push(Line { depth, tone, width, ends: [self.cells.len(); 3] });
    }

    /// Writes the buffered lines, and removes them.
    pub(crate) fn write(&mut self, out: &mut impl Write, colors: Colors) -> io::Result<()> {
        let widest = self.lines.iter().map(|line| line.width).max().unwrap_or(0).min(WIDEST);
        let mut row = String::new();
        let mut start = 0;
        for Line { depth, tone, width, ends } in self.lines.drain(..) {
            let [text, place, note] = ends.map(|end| {
                self.cells.get(std::mem::replace(&mut start, end)..end).unwrap_or_default()
            });
            let style = match tone {
                Tone::Part(part) => colors.part(Some(part)),
                Tone::Inside => colors.heading(),
                Tone::Error => colors.error(),
            };
            row.clear();
            styled(&mut row, style, |row| {
                row.push_str(spaces(2 * depth));
                row.push_str(text);
            });
            let gaps = [widest.saturating_sub(width), 13_usize.saturating_sub(place.len())];
            for (gap, cell) in gaps.into_iter().zip([place, note]) {
                if !cell.is_empty() {
                    row.push_str(spaces(gap + 2));
                    row.push_str(cell);
                }
            }
            row.push('\n');
            out.write_all(row.as_bytes())?;
        }
        self.cells.clear();
        Ok(())
    }

    /// Adds a text cell, and returns its width in characters.
    fn text(&mut self, text: impl Display) -> usize {
        let start = self.cells.len();
        _ = write!(self.cells, "{text}");
        if let Cow::Owned(escaped) = escape::line(self.cells.get(start..).unwrap_or_default()) {
            self.cells.replace_range(start.., &escaped);
        }
        let text = self.cells.get(start..).unwrap_or_default();
        if text.is_ascii() { text.len() } else { text.chars().count() }
    }

    fn note(&mut self, row: Row<'_>) {
        let escaped =
            || row.note().map_or_default(|note| escape::line(&note).trim_end().to_owned());
        match (row.node.field(), row.node.content()) {
            _ if row.is_secret => self.cells.push_str("hidden; --show-secrets shows it"),
            // Only the note of an error code depends on the field's value.
            (Some(field), content)
                if !matches!(field.ty, FieldType::Int16) || content == Content::Int(0) =>
            {
                let note = self.notes.entry(ptr::from_ref(field).addr()).or_insert_with(escaped);
                self.cells.push_str(note);
            }
            _ => self.cells.push_str(&escaped()),
        }
    }
}

/// Returns `count` spaces, up to 256. This is faster than formatter padding, which writes one space
/// at a time.
fn spaces(count: usize) -> &'static str {
    const SPACES: &str = match str::from_utf8(&[b' '; 256]) {
        Ok(spaces) => spaces,
        Err(_) => "",
    };
    SPACES.get(..count).unwrap_or(SPACES)
}
