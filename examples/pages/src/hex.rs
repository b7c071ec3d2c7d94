//! Renders a tree's bytes as a hex grid, 16 per row.

use kafka_wire::inspect::Tree;
use maud::{Html, html};

use crate::parts::{Class, Classes, NAMES, UNREAD};

/// Number of bytes per hex grid row.
pub(crate) const WIDTH: usize = 16;

/// A byte range drawn in one color: either a leaf node's bytes or undecoded bytes.
#[derive(Clone, Copy)]
pub(crate) struct Run {
    pub(crate) class: Class,
    is_offending: bool,
    pub(crate) start: usize,
    pub(crate) end: usize,
}

/// Renders the hex grid. The bytes of each leaf node become one HTML element, which is split at the
/// end of a row. The elements carry no offsets, which keeps the HTML small; the page's script
/// computes offsets by counting bytes.
pub(crate) fn bytes(tree: &Tree<'_>, classes: &Classes) -> Html {
    let bytes = tree.bytes();
    let runs = runs(tree, classes);
    let rows = bytes.chunks(WIDTH).enumerate().map(|(row, bytes)| {
        let start = row * WIDTH;
        (start, cut(&runs, start, start + bytes.len()))
    });
    let legend = NAMES.iter().filter(|(class, _)| runs.iter().any(|run| run.class == *class));
    let digits = format!("{:04x}", bytes.len().saturating_sub(1)).len();
    let heads: String = (0..WIDTH).map(|column| format!("{column:3X}")).collect();
    html! {
        div.bytes {
            p.legend { @for (class, name) in legend { span class=(class) { (name) } " " } }
            pre.hex {
                small.heads aria-hidden="true" { (" ".repeat(digits)) (heads) "\n" }
                @for (start, runs) in rows {
                    small { (format!("{start:0digits$x}")) }
                    @for run in runs {
                        " "
                        i class=(run.class) data-bad[run.is_offending] {
                            (text(bytes.get(run.start..run.end).unwrap_or_default()))
                        }
                    }
                    "\n"
                }
            }
        }
    }
}

/// Splits the tree's bytes into ranges: one for each leaf node, followed by the undecoded bytes. If
/// decoding failed, the range that contains the error's offset is marked.
pub(crate) fn runs(tree: &Tree<'_>, classes: &Classes) -> Vec<Run> {
    let end = tree.bytes().len();
    let offending = tree.error().map(|error| error.offset());
    let run = |class, start: usize, end: usize| {
        let is_offending = offending.is_some_and(|at| (start..end).contains(&at));
        Run { class, is_offending, start, end }
    };
    let leaves =
        tree.leaves().map(|leaf| (classes.of(leaf), leaf.offset(), leaf.offset() + leaf.size()));
    let mut runs: Vec<Run> = leaves.map(|(class, start, end)| run(class, start, end)).collect();
    let read = runs.last().map_or(0, |run| run.end);
    // Among unread bytes, the offending byte gets a separate run.
    let at = offending.map_or(end, |at| at.clamp(read, end));
    let after = at.saturating_add(1).min(end);
    runs.extend(
        [(read, at), (at, after), (after, end)].map(|(start, end)| run(UNREAD, start, end)),
    );
    runs.retain(|run| run.start < run.end);
    runs
}

/// Returns the parts of `runs` between `start` and `end`.
pub(crate) fn cut(runs: &[Run], start: usize, end: usize) -> impl Iterator<Item = Run> {
    let first = runs.partition_point(|run| run.end <= start);
    let runs = runs.get(first..).unwrap_or_default().iter().copied();
    runs.take_while(move |run| run.start < end).map(move |run| Run {
        start: run.start.max(start),
        end: run.end.min(end),
        ..run
    })
}

pub(crate) fn text(bytes: &[u8]) -> String {
    let pairs: Vec<String> = bytes.iter().map(|byte| format!("{byte:02x}")).collect();
    pairs.join(" ")
}
