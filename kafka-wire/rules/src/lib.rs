//! The validation rules for Kafka message schemas, and the properties of Kafka's wire types.
//!
//! A [`Rule`] has a name, a row in the error reference, and a predicate over facts such as a
//! field's type, versions, tag, nullability and default. Three callers collect these facts and
//! report a violation (a [`Verdict`]) in their own syntax: the derive macro, which reads Rust
//! tokens; the const checks in generated code, which compare types; and the schema importer, which
//! reads JSON. The derive and the importer apply every rule in this crate's lists. The const checks
//! call only the rules that involve more than one type.
//!
//! Every function is `#[inline]`. Because `kafka-wire` calls nearly all of them only in constants,
//! no object code is generated for them. This halves the CPU time of a release build of this crate.

#![no_std]

extern crate alloc;

pub mod between;
pub mod defaults;
pub mod facts;
pub mod field;
mod fix;
pub mod header;
pub mod message;
pub mod names;
mod rule;
#[cfg(feature = "serde")]
mod serde;
mod syntax;
pub mod tags;
mod text;
mod types;
pub mod uuid;
mod version;
mod words;

pub use fix::{Edit, Fix};
pub use header::HeaderVersion;
pub use rule::{At, Change, Group, Rule, Subject, Verdict};
pub use syntax::{Key, Syntax};
pub use text::Text;
pub use types::{Json, Null, Primitive, Type};
pub use version::{ApiVersion, ParseVersionRangeError, VersionRange};
pub use words::{EntityType, Listener, MessageKind};

/// Renders each rule's mistake as a Markdown list.
#[must_use]
#[inline]
pub fn mistakes() -> alloc::string::String {
    let of_messages = message::OF_NAME_AND_KEY.iter().chain(message::OF_MESSAGE);
    let of_messages = of_messages.flat_map(|group| group.rules).map(|rule| rule.mistake);
    let of_fields = field::rules().map(|rule| rule.mistake);
    let others = [names::RULES, tags::OF_STRUCT, between::RULES];
    let others = others.into_iter().flatten().map(|rule| rule.mistake);
    of_messages.chain(of_fields).chain(others).flat_map(|mistake| ["- ", mistake, "\n"]).collect()
}
