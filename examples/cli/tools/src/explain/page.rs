//! Renders decoded input as text.

use std::borrow::Cow;
use std::io::{self, Write};

use examples_support::colors::{Colors, styled};
use examples_support::escape;
use kafka_wire::inspect::Part;

use crate::explain::subject::{Content, Subject};
use crate::explain::view::{Inner, View, error_text};

/// Number of bytes per hex dump row.
const ROW: usize = 16;
/// The column headings of a hex dump.
const COLUMNS: &str = "  0  1  2  3  4  5  6  7  8  9  A  B  C  D  E  F";
/// Number of leading hex rows shown without `--all-bytes`.
const SHOWN_ROWS: usize = 64;
/// Number of hex dump rows shown before and after an error.
const ROWS_AROUND: usize = 4;
/// Maximum width to which the column with a tree node's name and value is padded.
const WIDEST: usize = 84;
/// Maximum number of lines buffered for column alignment.
const ALIGNED: usize = 10_000;

/// Renders decoded input as text: a hex dump and a field tree.
#[derive(Debug)]
pub(crate) struct Page<W> {
    out: W,
    colors: Colors,
    all_bytes: bool,
    lines: Vec<Line>,
}

/// A line of a tree.
#[derive(Debug)]
struct Line {
    depth: usize,
    tone: Tone,
    text: String,
    /// The offset and size of the line's tree node, formatted for display.
    place: String,
    note: Cow<'static, str>,
}

#[derive(Debug, Clone, Copy)]
enum Tone {
    Part(Part),
    /// A line that introduces data embedded in a field: a message or decompressed records.
    Inside,
    Error,
}

impl<W: Write> Page<W> {
    pub(crate) fn new(out: W, colors: Colors, all_bytes: bool) -> Self {
        Self { out, colors, all_bytes, lines: Vec::new() }
    }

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
        self.write_lines()?;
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
            writeln!(self.out, "{:#06x} {line}", subject.start + row * ROW)?;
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
            let node = row.node;
            let depth = base + row.depth;
            let (text, note) = match row.is_secret {
                true => {
                    let ty = node.type_name().unwrap_or_default();
                    let text = format!("{}: {ty} = {} bytes", node.name(), row.value_size());
                    (text, "hidden; --show-secrets shows it".into())
                }
                false => (node.to_string(), row.note().unwrap_or_default()),
            };
            let sign = if view.is_in_input { "" } else { "+" };
            let place = format!("[{sign}0x{:02x}, {}B]", view.start + node.offset(), node.size());
            self.add(Line { depth, tone: Tone::Part(node.part()), text, place, note })?;
            let (text, inner) = match view.enter(row) {
                Some(Inner::Message(message, inner)) => (
                    format!("in these bytes: {} v{}", message.schema.name(), message.version),
                    inner,
                ),
                Some(Inner::Records(inner)) => {
                    (format!("decompressed: {} bytes", inner.tree.bytes().len()), inner)
                }
                Some(Inner::Undecompressed(error)) => {
                    self.remark(depth + 1, Tone::Error, error.to_string())?;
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

    fn remark(&mut self, depth: usize, tone: Tone, text: String) -> io::Result<()> {
        self.add(Line { depth, tone, text, place: String::new(), note: "".into() })
    }

    fn add(&mut self, mut line: Line) -> io::Result<()> {
        if let Cow::Owned(escaped) = escape::line(&line.text) {
            line.text = escaped;
        }
        if let Cow::Owned(escaped) = escape::line(&line.note) {
            line.note = escaped.into();
        }
        self.lines.push(line);
        if self.lines.len() < ALIGNED { Ok(()) } else { self.write_lines() }
    }

    fn write_lines(&mut self) -> io::Result<()> {
        let width = |line: &Line| 2 * line.depth + line.text.chars().count();
        let widest = self.lines.iter().map(width).max().unwrap_or(0).min(WIDEST);
        let mut row = String::new();
        for line in self.lines.drain(..) {
            let style = match line.tone {
                Tone::Part(part) => self.colors.part(Some(part)),
                Tone::Inside => self.colors.heading(),
                Tone::Error => self.colors.error(),
            };
            row.clear();
            styled(&mut row, style, |row| row.extend([spaces(2 * line.depth), &line.text]));
            let styled_end = row.len();
            row.extend([spaces(widest.saturating_sub(width(&line)) + 2), &line.place]);
            row.extend([spaces(13_usize.saturating_sub(line.place.len()) + 2), &line.note]);
            row.truncate(row.trim_end().len().max(styled_end));
            row.push('\n');
            self.out.write_all(row.as_bytes())?;
        }
        Ok(())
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
