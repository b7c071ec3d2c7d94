//! Builds a value from the rows of a tree.

use alloc::vec::Vec;

use super::node::{Content, Node, Role};
use super::tree::Tree;
use super::value::{StructValue, Value};
use crate::error::DecodeError;
use crate::schema::FieldType;

impl Tree<'_> {
    /// Returns the value of the message, without its header.
    ///
    /// # Errors
    /// Returns the decode error if the tree has one.
    pub fn to_value(&self) -> Result<StructValue, DecodeError> {
        if let Some(error) = self.error() {
            return Err(error.clone());
        }
        let is_body = |node: &Node<'_>| matches!(node.role, Role::Body(_));
        let body = self.nodes().iter().position(is_body).unwrap_or_default();
        let mut nodes = self.nodes().get(body..).unwrap_or_default();
        let depth = next(&mut nodes).map_or(0, |row| row.depth);
        let mut value = StructValue::new(&self.schema().root);
        value.fill(depth, &mut nodes);
        Ok(value)
    }
}

impl StructValue {
    /// Fills the fields from the children of the row at `depth`.
    fn fill(&mut self, depth: u16, nodes: &mut &[Node<'_>]) {
        let mut section_tag = None;
        while let Some(row) = nodes.first().filter(|row| row.depth > depth) {
            match (row.role, row.content) {
                (Role::Field(field), _) => {
                    let value = Value::of(&field.ty, nodes);
                    if let Some(place) = self.get_mut(field.schema_name) {
                        *place = value;
                    }
                    if field.sends_default()
                        && let Some(index) = self.place(field.schema_name)
                    {
                        self.keep_present(index);
                    }
                    continue;
                }
                (Role::TaggedField(tag), _) => section_tag = Some(tag),
                (Role::UnknownValue, Content::Bytes(bytes)) => {
                    self.unknown_tagged_fields
                        .insert(section_tag.unwrap_or_default(), bytes.to_vec());
                }
                _ => {}
            }
            next(nodes);
        }
    }
}

impl Value {
    /// Builds a value from the first row in `nodes`, consuming that row and its descendants.
    fn of(ty: &FieldType, nodes: &mut &[Node<'_>]) -> Self {
        let Some(row) = next(nodes) else {
            return Self::Null;
        };
        let value = match (row.content, ty) {
            (Content::Bool(value), _) => Self::Bool(value),
            (Content::Int(value), _) => Self::Int(value),
            (Content::Float(value), _) => Self::Float(value),
            (Content::Uuid(value), _) => Self::Uuid(value),
            (Content::Text(value), _) => Self::Text(value.into()),
            (Content::Bytes(value), _) => Self::Bytes(value.into()),
            (Content::Array(count), FieldType::Array(element)) => {
                let mut elements = Vec::with_capacity(count);
                while let Some(below) = nodes.first().filter(|below| below.depth > row.depth) {
                    match below.role {
                        Role::Element(..) => elements.push(Self::of(element, nodes)),
                        _ => _ = next(nodes),
                    }
                }
                Self::Array(elements)
            }
            (Content::Struct, FieldType::Struct(schema)) => {
                let mut value = StructValue::new(schema);
                value.fill(row.depth, nodes);
                Self::Struct(value)
            }
            _ => Self::Null,
        };
        while nodes.first().is_some_and(|below| below.depth > row.depth) {
            next(nodes);
        }
        value
    }
}

fn next<'n, 'a>(nodes: &mut &'n [Node<'a>]) -> Option<&'n Node<'a>> {
    let (first, rest) = nodes.split_first()?;
    *nodes = rest;
    Some(first)
}
