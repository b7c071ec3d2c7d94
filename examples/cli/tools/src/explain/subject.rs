//! The unit of output: some bytes and their interpretation.

use kafka_wire::explain::{Form, Secrets};
use kafka_wire::inspect::Tree;
use kafka_wire::{ApiVersion, DecodeOptions, MessageSchema};
use serde_json::{Map, Value};

use crate::explain::view::View;
use crate::hex_digits;

/// One item of output: a frame, a message, record batches or unrecognized bytes, with its heading
/// and decoded content.
#[derive(Debug)]
pub(crate) struct Subject<'a> {
    pub(crate) heading: String,
    /// Notes to print below the heading.
    pub(crate) notes: Vec<String>,
    /// Additional keys for JSON output.
    pub(crate) keys: Map<String, Value>,
    pub(crate) bytes: &'a [u8],
    /// The offset of `bytes` in the log segment, or 0 for other input.
    pub(crate) start: usize,
    /// The offset in `bytes` where the undecoded data starts. The output hides that data, because
    /// it may be secret.
    pub(crate) unknown: usize,
    pub(crate) content: Content<'a>,
}

#[derive(Debug)]
#[allow(clippy::large_enum_variant, reason = "one exists at a time")]
pub(crate) enum Content<'a> {
    Tree(Shape, View<'a>),
    /// Bytes that were not decoded. `size` is their total length, which can exceed the number of
    /// bytes that the `Subject` holds.
    Opaque {
        size: usize,
        error: Option<String>,
    },
}

/// How to read the bytes: as a message or as record batches.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Shape {
    Message { schema: &'static MessageSchema, version: ApiVersion, form: Form },
    Batches,
}

impl Shape {
    pub(crate) fn tree<'a>(&self, bytes: &'a [u8], options: &DecodeOptions) -> Tree<'a> {
        match *self {
            Self::Message { schema, version, form } => form.tree(schema, version, bytes, options),
            Self::Batches => Tree::batches(bytes, options),
        }
    }
}

impl<'a> Subject<'a> {
    pub(crate) fn new(heading: String, bytes: &'a [u8], content: Content<'a>) -> Self {
        let notes = Vec::new();
        let keys = Map::new();
        Self { heading, notes, keys, bytes, start: 0, unknown: usize::MAX, content }
    }

    /// Hides the bytes from offset `at`, and adds a note about it.
    pub(crate) fn hide_from(&mut self, at: usize) {
        self.unknown = at;
        if at < self.bytes.len() {
            self.notes.push(
                "undecoded bytes are hidden because they may be secret; --show-secrets shows them"
                    .into(),
            );
        }
    }

    pub(crate) fn view(&self) -> Option<&View<'a>> {
        match &self.content {
            Content::Tree(_, view) => Some(view),
            Content::Opaque { .. } => None,
        }
    }

    /// Length of the prefix, such as a version number, that precedes the tree's bytes.
    pub(crate) fn prefix(&self) -> usize {
        self.view().map_or(0, |view| view.start - self.start)
    }

    pub(crate) fn has_secrets(&self) -> bool {
        self.unknown < self.bytes.len() || self.view().is_some_and(|view| !view.secrets.is_empty())
    }

    /// The byte at `at` in hex, or dots if it is secret.
    pub(crate) fn digits(&self, at: usize) -> [char; 2] {
        let in_tree = self.view().zip(at.checked_sub(self.prefix()));
        let is_secret =
            at >= self.unknown || in_tree.is_some_and(|(view, at)| view.secrets.contains(at));
        match self.bytes.get(at).filter(|_| !is_secret) {
            Some(byte) => hex_digits::of(*byte).map(char::from),
            None => ['·'; 2],
        }
    }
}

/// Returns the offset of the first possible secret in an undecoded frame.
pub(crate) fn first_secret(frame: &[u8]) -> usize {
    Secrets::in_undecoded(frame, None).ranges().first().map_or(usize::MAX, |range| range.start)
}
