//! Schema-driven tools: samples, byte trees, dynamic values and schema export. They need only a
//! [`SCHEMA`](crate::KafkaMessage::SCHEMA), so they also work with custom messages.
//!
//! Everything in this module decodes and encodes by interpreting the schema instead of running
//! derived code. It therefore needs only a [`MessageSchema`](crate::MessageSchema), not a Rust
//! type, and the two implementations can be tested against each other. Schema-driven decoding is as
//! strict as derived decoding and returns the same errors, but it is slower.
//!
//! The `Debug` output of a [`Tree`] or [`StructValue`] hides secrets. A tree's rows show every byte, so
//! mask the tree with `explain::Secrets` before you print them.
//!
//! ```
//! use kafka_wire::inspect::{sample_frame, schema_json, Tree};
//! use kafka_wire::messages::EndQuorumEpochRequest;
//! use kafka_wire::{DecodeOptions, KafkaMessage};
//!
//! let schema = EndQuorumEpochRequest::SCHEMA;
//! let frame = sample_frame(schema, 1)?;
//! assert_eq!(frame.len(), 62);
//!
//! let tree = Tree::request_frame(schema, &frame, &DecodeOptions::default());
//! let row = &tree.nodes()[11];
//! assert_eq!(row.to_string(), "Topics: []TopicData = 1 element");
//! assert_eq!((row.offset(), row.size()), (16, 39));
//!
//! assert!(schema_json(schema).starts_with("{\n  \"apiKey\": 54,\n"));
//! # Ok::<(), kafka_wire::EncodeError>(())
//! ```

mod cost;
mod drop_absent;
mod frame;
mod hex_rows;
mod min_rows;
mod node;
mod read;
mod records;
mod render;
mod row_builder;
mod sample;
mod schema_json;
mod summary;
mod tree;
mod tree_value;
mod value;
mod walk;
mod write;

pub use frame::header_version;
pub use hex_rows::{HexRow, HexSpan};
pub use node::{Content, Node, Part, Role};
pub use read::read;
pub use sample::{EMPTY_BATCH, sample, sample_frame, sample_value};
#[cfg(feature = "evolution")]
pub(crate) use schema_json::exported_names;
pub use schema_json::schema_json;
pub use tree::Tree;
pub use value::{StructValue, Value};
pub use write::write;
#[cfg(feature = "json")]
pub(crate) use write::write_tag_section;
