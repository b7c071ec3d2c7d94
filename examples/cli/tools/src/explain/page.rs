//! Renders decoded input as text.

use std::fmt::Display;
use std::io::{self, Write};

use examples_support::colors::{Colors, styled};
use examples_support::escape;
use kafka_wire::inspect::Part;

use crate::explain::subject::{Content, Subject};
use crate::explain::table::{Table, Tone};
use crate::explain::view::{Inner, View, error_text};
use crate::hex_digits;

/// Number of bytes per hex dump row.
const ROW: usize = 16;
/// The column headings of a hex dump.
const COLUMNS: &str = "  0  1  2  3  4  5  6  7  8  9  A  B  C  D  E  F";
/// Number of leading hex rows shown without `--all-bytes`.
const SHOWN_ROWS: usize = 64;
/// Number of hex dump rows shown before and after an error.
const ROWS_AROUND: usize = 4;

/// Renders decoded input as text: a hex dump and a field tree.
#[derive(Debug)]
pub(crate) struct Page<'t, W> {
    pub(crate) out: W,
    pub(crate) colors: Colors,
    pub(crate) all_bytes: bool,
    pub(crate) table: &'t mut Table,
}

impl<W: Write> Page<'_, W> {
    pub(crate) fn subject(mut self, subject: &Subject<'_>) -> io::Result<()> {
        let heading = self.colors.heading();
        writeln!(self.out, "{heading}{}{heading:#}", escape::line(&subject.heading))?;
        for note in &subject.notes {
            writeln!(self.out, "{}", escape::line(note))?;
        }
        self.bytes(subject)?;
        match &subject.content {
            Content::Tree(_, view) => self.tree(view, 0)?,
            Content::Opaque { error: None, .. } => {}
            Content::Opaque { error: Some(error), .. } => {
                self.remark(0, Tone::Error, format!("error: {error}"))?;
            }
        }
        self.table.write(&mut self.out, self.colors)?;
        writeln!(self.out)
    }

    /// Prints a hex dump, colored by frame part. If decoding failed, the offending byte is in
    /// brackets.
    fn bytes(&mut self, subject: &Subject<'_>) -> io::Result<()> {
        let prefix = subject.prefix();
        let length = subject.bytes.len();
        let tree = subject.view().map(|view| &view.tree);
        let offending = tree.and_then(|tree| tree.error()).map(|error| prefix + error.offset());
        // Find the end offset of each part. Any prefix before the tree is colored as framing.
        let leaves = tree.into_iter().flat_map(|tree| tree.leaves());
        let ends = leaves.map(|leaf| (prefix + leaf.offset() + leaf.size(), leaf.part()));
        let mut ends = [(prefix, Part::Frame)].into_iter().chain(ends).peekable();
        let mut part_at = |at| {
            while ends.next_if(|(end, _)| *end <= at).is_some() {}
            ends.peek().map(|(_, part)| *part)
        };
        if length > 0 {
            let width = format!("{:#06x}", subject.start).len();
            writeln!(self.out, "{:width$} {COLUMNS}", "")?;
        }
        // Most dumps have no colors, brackets or dots, so no byte needs a lookup.
        let is_plain =
            self.colors.error().is_plain() && offending.is_none() && !subject.has_secrets();
        let mut end = 0;
        let mut line = String::new();
        for row in 0..length.div_ceil(ROW) {
            let is_near = offending.is_some_and(|at| (at / ROW).abs_diff(row) <= ROWS_AROUND);
            if !self.all_bytes && row >= SHOWN_ROWS && !is_near {
                continue;
            }
            if end < row * ROW {
                writeln!(self.out, "…")?;
            }
            end = length.min((row + 1) * ROW);
            line.clear();
            hex_digits::push_number(&mut line, subject.start + row * ROW, 4);
            line.push(' ');
            if is_plain {
                self.out.write_all(line.as_bytes())?;
                for byte in subject.bytes.get(row * ROW..end).unwrap_or_default() {
                    let [high, low] = hex_digits::of(*byte);
                    self.out.write_all(&[b' ', high, low])?;
                }
                self.out.write_all(b"\n")?;
                continue;
            }
            for at in row * ROW..end {
                line.push(match offending {
                    Some(bad) if bad == at => '[',
                    Some(bad) if bad + 1 == at && at % ROW != 0 => ']',
                    _ => ' ',
                });
                let style = self.colors.part(part_at(at));
                styled(&mut line, style, |line| line.extend(subject.digits(at)));
            }
            line.extend((offending == Some(end - 1)).then_some(']'));
            writeln!(self.out, "{line}")?;
        }
        if end < length {
            writeln!(self.out, "… {} bytes more; --all-bytes shows them", length - end)?;
        }
        let read = prefix + tree.map_or(0, |tree| tree.read());
        let style = self.colors.error();
        if offending.is_some() && read < length {
            let rest = length - read;
            writeln!(self.out, "{style}not read: {rest} bytes from 0x{read:04x} on{style:#}")?;
        }
        if offending == Some(length) {
            writeln!(self.out, "{style}the bytes end here{style:#}")?;
        }
        Ok(())
    }

    /// Adds the output lines for a field tree and for the trees nested in its fields, indented by
    /// `base` levels.
    fn tree(&mut self, view: &View<'_>, base: usize) -> io::Result<()> {
        for row in view.rows() {
            let depth = base + row.depth;
            self.table.add_row(depth, row, view);
            self.write_if_full()?;
            let (text, inner) = match view.enter(row) {
                Some(Inner::Message(message, inner)) => (
                    format!("in these bytes: {} v{}", message.schema.name(), message.version),
                    inner,
                ),
                Some(Inner::Records(inner)) => {
                    (format!("decompressed: {} bytes", inner.tree.bytes().len()), inner)
                }
                Some(Inner::Undecompressed(error)) => {
                    self.remark(depth + 1, Tone::Error, error)?;
                    continue;
                }
                None => continue,
            };
            self.remark(depth + 1, Tone::Inside, text)?;
            self.tree(&inner, depth + 2)?;
        }
        match view.tree.error().zip(view.tree.error_depth()) {
            Some((error, depth)) => {
                self.remark(base + depth, Tone::Error, format!("error: {}", error_text(error)))
            }
            None => Ok(()),
        }
    }

    fn remark(&mut self, depth: usize, tone: Tone, text: impl Display) -> io::Result<()> {
        self.table.add_remark(depth, tone, text);
        self.write_if_full()
    }

    fn write_if_full(&mut self) -> io::Result<()> {
        match self.table.is_full() {
            true => self.table.write(&mut self.out, self.colors),
            false => Ok(()),
        }
    }
}
