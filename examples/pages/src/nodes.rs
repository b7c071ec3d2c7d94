//! Renders the nodes of a tree as nested HTML lists. Each row shows a node's name, type, value,
//! position and description.

use std::borrow::Cow;

use kafka_wire::inspect::{Node, Role, Tree};
use maud::{Html, html};

use crate::parts::Classes;
use crate::prose::prose;

/// Renders the field tree. A decode error is shown at the place in the tree where it occurred.
pub(crate) fn tree(tree: &Tree<'_>, classes: &Classes) -> Html {
    let error = tree.error().map(|error| html! { li.e { p { "error: " (error) } } });
    let (names, types) = widths(tree);

    html! {
        div.nodes style={ "--names:" (names) ";--types:" (types) } {
            div.heads aria-hidden="true" {
                b { "name" } i { "type" } samp { "value" } small { "offset, size" } span { "meaning" }
            }
            ul.tree {
                (list(tree.nodes(), 0, error.as_ref().zip(tree.error_depth()), classes))
            }
        }
    }
}

/// Returns the widths of the name and type columns, in characters. The name width includes 2
/// characters for the expand/collapse triangle and 1.5 characters of indentation per nesting level.
pub(crate) fn widths(tree: &Tree<'_>) -> (usize, usize) {
    let name = |node: &Node<'_>| 2 + (3 * node.depth()).div_ceil(2) + node.name().chars().count();
    let ty = |node: &Node<'_>| node.type_name().map_or(0, |ty| ty.chars().count());

    let nodes = tree.nodes().iter();
    (nodes.clone().map(name).max().unwrap_or(0), nodes.map(ty).max().unwrap_or(0))
}

/// Renders the nodes at `depth` with their children. A decode error is shown as the last child of
/// the node that was being decoded.
fn list(
    nodes: &[Node<'_>],
    depth: usize,
    error: Option<(&Html, usize)>,
    classes: &Classes,
) -> Html {
    let mut items = String::new();
    let mut rest = nodes;
    while let Some((node, after)) = rest.split_first() {
        let below = after.iter().take_while(|other| other.depth() > depth).count();
        let (children, after) = after.split_at_checked(below).unwrap_or((after, &[]));
        let error = error.filter(|(_, at)| after.is_empty() && *at > depth);
        items.push_str(&item(node, children, depth, error, classes).into_string());
        rest = after;
    }
    if let Some((error, _)) = error.filter(|(_, at)| *at <= depth) {
        items.push_str(&error.clone().into_string());
    }
    Html::from_already_escaped(items)
}

fn item(
    node: &Node<'_>,
    children: &[Node<'_>],
    depth: usize,
    error: Option<(&Html, usize)>,
    classes: &Classes,
) -> Html {
    html! {
        li class=(classes.of(node)) {
            p {
                b { (node.name()) }
                @if let Some(ty) = node.type_name() { " " i { (ty) } }
                @if let Some(value) = node.value() { " " samp { (value) } }
                " "
                small { (format!("0x{:02x}, {}B", node.offset(), node.size())) }
                @if let Some(note) = meaning(node) { " " span { (prose(&note)) } }
            }
            @if !children.is_empty() || error.is_some() {
                ul style={ "--depth:" (depth + 1) } { (list(children, depth + 1, error, classes)) }
            }
        }
    }
}

/// Returns the node's description. Nodes that belong to the encoding, such as lengths and tags,
/// have no doc comment in the schema, so they get a fixed text.
fn meaning(node: &Node<'_>) -> Option<Cow<'static, str>> {
    Some(Cow::Borrowed(match node.role() {
        Role::Length => "How many elements or bytes follow",
        Role::Presence => "Whether the struct follows or is null",
        Role::TaggedFields => "How many optional fields follow, each with its tag and size",
        Role::Tag => "The number that identifies this field",
        Role::TagSize => "Bytes of the value, so that a reader can skip an unknown tag",
        _ => return node.note(),
    }))
}
