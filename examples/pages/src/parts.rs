//! Assigns CSS color classes to frame parts, record batches and records.

use std::ops::Range;

use kafka_wire::inspect::{Node, Part, Role, Tree};

/// A CSS class. It is one letter because a page contains it hundreds of times.
pub(crate) type Class = &'static str;

/// The CSS class for errors and for bytes that were not decoded.
pub(crate) const UNREAD: Class = "e";
const BATCH: Class = "a";
const RECORD: Class = "r";

/// Each CSS class with its label in the color legend.
pub(crate) const NAMES: [(Class, &str); 6] = [
    ("f", "frame"),
    ("h", "header"),
    ("b", "body"),
    ("t", "tagged fields"),
    (BATCH, "record batch"),
    (RECORD, "record"),
];

/// Maps the nodes of a tree to their CSS classes.
pub(crate) struct Classes {
    batches: Vec<Range<usize>>,
    records: Vec<Range<usize>>,
}

impl Classes {
    pub(crate) fn new(tree: &Tree<'_>) -> Self {
        let ranges = |is_wanted: fn(Role) -> bool| {
            tree.nodes().iter().filter(|node| is_wanted(node.role())).map(range).collect()
        };
        Self {
            batches: ranges(|role| matches!(role, Role::RecordBatch(_))),
            records: ranges(|role| {
                matches!(role, Role::Record { .. } | Role::CompressedRecords(_))
            }),
        }
    }

    pub(crate) fn of(&self, node: &Node<'_>) -> Class {
        match node.part() {
            _ if is_inside(&self.records, node) => RECORD,
            _ if is_inside(&self.batches, node) => BATCH,
            Part::Frame => "f",
            Part::Header => "h",
            Part::Body => "b",
            Part::TaggedFields => "t",
            _ => UNREAD,
        }
    }
}

fn range(node: &Node<'_>) -> Range<usize> {
    node.offset()..node.offset() + node.size()
}

/// Whether one of the sorted, disjoint `ranges` holds all bytes of `node`.
fn is_inside(ranges: &[Range<usize>], node: &Node<'_>) -> bool {
    let node = range(node);
    let first = ranges.get(ranges.partition_point(|range| range.end <= node.start));
    first.is_some_and(|range| range.start <= node.start && node.end <= range.end)
}
