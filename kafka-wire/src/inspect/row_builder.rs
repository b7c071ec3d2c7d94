//! Builds the rows of a tree.

use alloc::vec::Vec;

use super::node::{Content, Node, Part, Role};
use crate::codec::Reader;
use crate::error::DecodeError;
use crate::schema::MessageSchema;

/// The in-memory size of one row, in bytes.
pub(super) const ROW: usize = size_of::<Node<'_>>();

/// Builds tree rows while decoding. On error, the rows built so far are kept.
pub(super) struct Walker<'a> {
    pub(super) nodes: Vec<Node<'a>>,
    /// The stack of parent rows still being decoded, as indices into `nodes`.
    open: Vec<usize>,
    pub(super) part: Part,
    /// While a header is being read, the schema of the message that follows it; `None` in a message
    /// body.
    pub(super) header_of: Option<&'static MessageSchema>,
    /// The input offset at which the last complete row ends.
    pub(super) read: usize,
}

impl<'a> Walker<'a> {
    pub(super) fn new() -> Self {
        Self { nodes: Vec::new(), open: Vec::new(), part: Part::Body, header_of: None, read: 0 }
    }

    /// The number of additional rows that fit within the memory limit.
    pub(super) fn max_additional_rows(&self, reader: &Reader<'a>) -> usize {
        self.nodes.capacity() - self.nodes.len() + reader.memory() / ROW
    }

    /// Reserves capacity for `rows` more rows and charges it against the memory limit. Grows by
    /// doubling if the limit allows.
    pub(super) fn reserve_rows(
        &mut self,
        reader: &mut Reader<'a>,
        rows: usize,
    ) -> Result<(), DecodeError> {
        let spare = self.nodes.capacity() - self.nodes.len();
        if spare >= rows {
            return Ok(());
        }
        let needed = rows - spare;
        let more = needed.max(self.nodes.len().min(reader.memory() / ROW));
        reader.reserve(more.saturating_mul(ROW))?;
        self.nodes.reserve_exact(spare + more);
        Ok(())
    }

    /// The current nesting depth, which is the number of open parent rows.
    pub(super) fn depth(&self) -> usize {
        self.open.len()
    }

    /// Adds a parent row, and calls `rows` to add its children.
    pub(super) fn group(
        &mut self,
        reader: &mut Reader<'a>,
        role: Role,
        content: Content<'a>,
        rows: impl FnOnce(&mut Self, &mut Reader<'a>) -> Result<(), DecodeError>,
    ) -> Result<(), DecodeError> {
        let at = self.nodes.len();
        self.reserve_rows(reader, 1)?;
        self.push(role, content, reader.offset(), 0, reader.is_flexible());
        self.open.push(at);
        rows(self, reader)?;
        self.open.pop();
        self.close(at, reader.offset());
        Ok(())
    }

    /// Adds a leaf row whose content is decoded by `read`.
    pub(super) fn leaf(
        &mut self,
        reader: &mut Reader<'a>,
        role: Role,
        read: impl FnOnce(&mut Reader<'a>) -> Result<Content<'a>, DecodeError>,
    ) -> Result<Content<'a>, DecodeError> {
        let offset = reader.offset();
        self.reserve_rows(reader, 1)?;
        let content = read(reader)?;
        self.push(role, content, offset, reader.offset() - offset, reader.is_flexible());
        self.read = reader.offset();
        Ok(content)
    }

    /// Closes the open parent rows deeper than `depth` after a decoding error. Their end offset is
    /// set to the end of the last successfully decoded row.
    pub(super) fn close_to(&mut self, depth: usize) {
        while self.open.len() > depth
            && let Some(at) = self.open.pop()
        {
            self.close(at, self.read);
        }
    }

    /// Rolls back to an earlier row count, nesting depth and input offset.
    pub(super) fn take_back(&mut self, rows: usize, depth: usize, read: usize) {
        self.nodes.truncate(rows);
        self.open.truncate(depth);
        self.read = read;
    }

    fn push(
        &mut self,
        role: Role,
        content: Content<'a>,
        offset: usize,
        size: usize,
        compact: bool,
    ) {
        let depth = self.open.len().try_into().unwrap_or(u16::MAX);
        let part = self.part;
        self.nodes.push(Node { depth, part, compact, offset, size, role, content });
    }

    fn close(&mut self, at: usize, end: usize) {
        if let Some(node) = self.nodes.get_mut(at) {
            node.size = end.saturating_sub(node.offset);
        }
    }

    /// Sets the content of the innermost open row.
    pub(super) fn set_content(&mut self, content: Content<'a>) {
        if let Some(node) = self.open.last().and_then(|&at| self.nodes.get_mut(at)) {
            node.content = content;
        }
    }
}
