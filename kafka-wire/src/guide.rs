//! Task-oriented guides. These modules contain only documentation.

// Markdown uses the first definition of a link. In rustdoc, `links.md` comes first and points to
// items. When a page is read as plain Markdown, its own definitions point to source files.

#[cfg(feature = "evolution")]
#[doc = include_str!("../docs/evolution.md")]
pub mod evolution {}

#[doc = include_str!("guide/links.md")]
#[doc = include_str!("../docs/from_kafka_protocol.md")]
pub mod from_kafka_protocol {}

#[doc = include_str!("../docs/from_serde.md")]
pub mod from_serde {}

#[doc = include_str!("guide/links.md")]
#[doc = include_str!("../docs/gateways.md")]
pub mod gateways {}

#[doc = include_str!("guide/links.md")]
#[doc = include_str!("../docs/kraft_and_logs.md")]
pub mod kraft_and_logs {}
