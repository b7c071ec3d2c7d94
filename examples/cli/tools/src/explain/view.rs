//! A decoded field tree, with the positions of its secrets and embedded messages. All output
//! formats render from it.

use std::borrow::Cow;

use kafka_wire::explain::{Catalogue, Context, Embedded, Inside, Secrets, What, inside};
use kafka_wire::inspect::{Content, Node, Role, Tree};
use kafka_wire::records::RecordsOptions;
use kafka_wire::{ApiKey, ApiVersion, DecodeError, DecodeErrorKind, DecodeOptions};

use crate::explain::arguments::Args;
use crate::explain::subject::Shape;

/// Maximum nesting depth of embedded messages.
const DEEPEST: usize = 6;

/// Settings for decoding: limits, and context that the bytes do not contain, such as the topic that
/// the records belong to.
#[derive(Debug, Clone)]
pub(crate) struct Scope {
    pub(crate) catalogue: Catalogue,
    pub(crate) context: Context,
    pub(crate) options: DecodeOptions,
    pub(crate) shows_secrets: bool,
    log: Option<String>,
    enveloped: Option<(ApiKey, ApiVersion)>,
}

impl Scope {
    pub(crate) fn new(args: &Args, catalogue: Catalogue) -> Self {
        let records = RecordsOptions::default()
            .with_batch_limit(args.decompress)
            .with_total_limit(args.decompress);
        let memory = args.rows.saturating_mul(size_of::<Node<'_>>());
        let scope = Self {
            catalogue,
            context: Context::new().with_catalogue(catalogue).with_records_options(records),
            options: DecodeOptions::new().with_memory_limit(memory),
            shows_secrets: args.show_secrets,
            log: None,
            enveloped: None,
        };
        scope.with_log(args.log.as_deref())
    }

    fn with_log(mut self, log: Option<&str>) -> Self {
        if let Some(log) = log {
            (self.context, self.log) = (self.context.with_log(log), Some(log.into()));
        }
        self
    }

    /// Sets the API and version of the response inside an Envelope.
    pub(crate) fn with_enveloped(mut self, enveloped: Option<(ApiKey, ApiVersion)>) -> Self {
        if let Some((api_key, version)) = enveloped {
            self.context = self.context.with_enveloped(api_key, version);
        }
        Self { enveloped, ..self }
    }
}

/// A decoded field tree and its position in the input.
#[derive(Debug)]
pub(crate) struct View<'a> {
    pub(crate) tree: Tree<'a>,
    pub(crate) secrets: Secrets,
    /// The offset of the tree's first byte in the input, or in the decompressed data.
    pub(crate) start: usize,
    /// Whether the bytes appear directly in the input; `false` for decompressed data.
    pub(crate) is_in_input: bool,
    inside: Vec<Inside<'a>>,
    scope: Scope,
    /// The minimum depth of the tree nodes to show. Nodes closer to the root are left out.
    top: usize,
    /// How deeply this tree is embedded in the fields of other trees; 0 for the outermost tree.
    level: usize,
}

/// A tree node prepared for display.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Row<'v> {
    pub(crate) node: &'v Node<'v>,
    pub(crate) depth: usize,
    /// Whether the node's value must be redacted.
    pub(crate) is_secret: bool,
    inside: Option<&'v What<'v>>,
}

/// The result of decoding the message or compressed records embedded in a row.
#[derive(Debug)]
pub(crate) enum Inner<'v> {
    Message(Embedded<'v>, View<'v>),
    Records(View<'v>),
    Undecompressed(&'v DecodeError),
}

impl<'a> View<'a> {
    /// Decodes `bytes`, which are at input offset `start`.
    pub(crate) fn new(shape: Shape, bytes: &'a [u8], start: usize, scope: Scope) -> Self {
        let prefix = match shape {
            Shape::Message { form, .. } => form.prefix(bytes),
            Shape::Batches => 0,
        };
        Self::of(shape.tree(bytes, &scope.options), start + prefix, scope, 0)
    }

    fn of(tree: Tree<'a>, start: usize, scope: Scope, level: usize) -> Self {
        let secrets = match scope.shows_secrets {
            true => Secrets::default(),
            false => scope.catalogue.secrets_in_tree(&tree, scope.log.as_deref(), scope.enveloped),
        };
        let inside = if level < DEEPEST { inside(&tree, &scope.context) } else { Vec::new() };
        Self { tree, secrets, start, is_in_input: true, inside, scope, top: 0, level }
    }

    pub(crate) fn rows(&self) -> impl Iterator<Item = Row<'_>> {
        let mut inside = self.inside.iter().peekable();
        self.tree.nodes().iter().enumerate().filter_map(move |(index, node)| {
            let inside = inside.next_if(|found| found.node == index).map(|found| &found.what);
            let depth = node.depth().checked_sub(self.top)?;
            // Skip the header of a decompressed batch, because the enclosing tree already shows it.
            let is_record = matches!(node.role(), Role::Record { .. } | Role::UnreadRecords(_));
            let is_shown = depth > 0 || self.top < 2 || is_record;
            is_shown.then(|| Row { node, depth, is_secret: self.secrets.hides(node), inside })
        })
    }

    /// Decodes the message or records embedded in a row.
    pub(crate) fn enter<'v>(&self, row: Row<'v>) -> Option<Inner<'v>> {
        let what = row.inside?;
        let level = self.level + 1;
        let inner = match what {
            What::Message(message) => {
                let end = self.start + row.node.offset() + row.node.size();
                let start = end - message.bytes.len() + message.prefix();
                let view =
                    View::of(message.tree(&self.scope.options), start, self.scope.clone(), level);
                Inner::Message(*message, View { is_in_input: self.is_in_input, ..view })
            }
            What::Records { batch, log } => {
                // Leave memory for the enclosing tree and the decompressed bytes.
                let memory = self.scope.options.memory_limit(batch.len()) / 2;
                let tree = Tree::batches(batch, &self.scope.options.with_memory_limit(memory));
                // Messages of magic 0 and 1 have no rows for records.
                let record =
                    tree.nodes().iter().find(|node| matches!(node.role(), Role::Record { .. }));
                let top = record.map_or(1, Node::depth);
                let view = View::of(tree, 0, self.scope.clone().with_log(log.as_deref()), level);
                Inner::Records(View { is_in_input: false, top, ..view })
            }
            What::Undecompressed(error) => return Some(Inner::Undecompressed(error)),
            _ => return None,
        };
        // If the row is hidden but its decoded content has no known secret, the row was hidden
        // because the enclosing bytes are suspect. In that case, hide the content too.
        let is_in_doubt = matches!(&inner, Inner::Message(_, view) | Inner::Records(view) if view.secrets.is_empty());
        (!row.is_secret || !is_in_doubt).then_some(inner)
    }
}

impl Row<'_> {
    /// The number of bytes in the value, without its length prefix.
    pub(crate) fn value_size(&self) -> usize {
        match self.node.content() {
            Content::Bytes(bytes) => bytes.len(),
            Content::Text(text) => text.len(),
            _ => self.node.size(),
        }
    }

    /// Returns the annotation to display next to the row, if any.
    pub(crate) fn note(&self) -> Option<Cow<'static, str>> {
        match self.node.role() {
            Role::UnreadRecords(kind) if is_limit(kind) => Some(TOO_MANY_ROWS.into()),
            _ => self.node.note(),
        }
    }
}

const TOO_MANY_ROWS: &str = "the rest is left out; --rows raises the limit";

/// Formats a decode error. If the memory limit caused it, adds a hint to raise `--rows`.
pub(crate) fn error_text(error: &DecodeError) -> String {
    match is_limit(error.kind()) {
        true => format!("{error}; {TOO_MANY_ROWS}"),
        false => error.to_string(),
    }
}

fn is_limit(kind: DecodeErrorKind) -> bool {
    matches!(kind, DecodeErrorKind::MemoryLimit { .. })
}
