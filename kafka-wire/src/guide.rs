//! Task-oriented guides. These modules contain only documentation.

// Markdown uses the first definition of a link. So `links.md` leads to items here, and the pages' own
// definitions lead to source files where the pages are read as plain Markdown.

#[cfg(feature = "evolution")]
#[doc = include_str!("../docs/evolution.md")]
pub mod evolution {}

#[doc = include_str!("guide/links.md")]
#[doc = include_str!("../docs/from_kafka_protocol.md")]
pub mod from_kafka_protocol {}

#[doc = include_str!("guide/links.md")]
#[doc = include_str!("../docs/gateways.md")]
pub mod gateways {}

#[doc = include_str!("guide/links.md")]
#[doc = include_str!("../docs/kraft_and_logs.md")]
pub mod kraft_and_logs {}
