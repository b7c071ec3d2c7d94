//! HTML pages that explain messages.
//!
//! [`bytes_and_tree`] renders a [`Tree`] as an HTML hex grid and field tree. Hovering over or
//! focusing a node highlights its bytes, and vice versa. [`document`] wraps the result in a
//! self-contained page. [`picture()`] draws both as an SVG. [`Site`] generates a site for all
//! messages of a crate.
//!
//! ```
//! use kafka_wire::inspect::{Tree, sample_frame};
//! use kafka_wire::messages::EndQuorumEpochRequest;
//! use kafka_wire::{DecodeOptions, KafkaMessage};
//!
//! let schema = EndQuorumEpochRequest::SCHEMA;
//! let frame = sample_frame(schema, 1)?;
//! let tree = Tree::request_frame(schema, &frame, &DecodeOptions::default());
//! let page = pages::document("A frame", &pages::bytes_and_tree(&tree));
//! assert!(page.into_string().starts_with("<!DOCTYPE html>"));
//! # Ok::<(), kafka_wire::EncodeError>(())
//! ```

#[cfg(feature = "site")]
mod build;
mod document;
#[cfg(feature = "explainer")]
mod explain;
mod hex;
mod nodes;
mod parts;
mod picture;
mod prose;
#[cfg(feature = "site")]
mod site;

#[cfg(feature = "site")]
pub use build::build_explainer;
pub use document::{SCRIPT, STYLE, document};
#[cfg(feature = "explainer")]
pub use explain::{explain, explain_text};
pub use maud::Html;
pub use picture::picture;
#[cfg(feature = "site")]
pub use site::{Progress, Site};

use kafka_wire::inspect::Tree;
use maud::html;

/// Renders a decoded message as an HTML hex grid and field tree. They appear side by side on wide
/// screens.
///
/// For invalid input, renders the nodes that could be decoded, followed by the error. The byte at
/// the error's offset is marked, and the bytes after the last node are shown as unread.
#[must_use]
pub fn bytes_and_tree(tree: &Tree<'_>) -> Html {
    let classes = parts::Classes::new(tree);
    html! {
        div.view {
            (hex::bytes(tree, &classes))
            (nodes::tree(tree, &classes))
        }
    }
}
