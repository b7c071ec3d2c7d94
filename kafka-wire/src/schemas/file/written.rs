//! The syntax tree of a schema file. Keywords and ranges keep their source text alongside the
//! parsed value, so that an invalid schema can be written back unchanged.

use std::collections::HashMap;
use std::path::Path;

use crate::schema::{HeaderVersion, MessageKind};
use crate::version::VersionRange;

use super::error::At;
use super::literal::Written;

pub use super::types::{Element, Type, java_trim};

/// A message's schema.
#[derive(Debug, Clone)]
pub struct Message {
    pub place: Place,
    pub kind: Kind,
    pub name: String,
    pub api_key: Option<i64>,
    pub versions: Option<Range>,
    pub flexible: Option<Range>,
    pub listeners: Vec<String>,
    pub latest_version_unstable: bool,
    pub header_versions: Option<HeaderVersions>,
    pub fields: Vec<Field>,
    pub common: Vec<Struct>,
}

impl Message {
    /// The file's directory, which represents one Kafka module.
    pub fn folder(&self) -> Option<&Path> {
        self.place.at.file.parent()
    }

    /// Whether the message was removed from Kafka, meaning that it has no valid versions.
    pub fn is_gone(&self) -> bool {
        self.versions.as_ref().is_some_and(Range::is_none)
    }

    /// The valid versions, if they are well-formed.
    pub fn valid(&self) -> Option<VersionRange> {
        self.versions.as_ref()?.value
    }

    /// The flexible versions, if they are well-formed.
    pub fn flexible(&self) -> Option<VersionRange> {
        self.flexible.as_ref()?.value
    }

    /// Indexes the `commonStructs` by name. The first of any duplicates wins.
    pub fn common_by_name(&self) -> Common<'_> {
        self.common.iter().rev().map(|common| (common.name.as_str(), common)).collect()
    }

    /// Whether the message has flexible versions, and so supports tagged fields.
    pub fn has_tags(&self) -> bool {
        self.flexible.as_ref().is_some_and(|flexible| !flexible.is_none())
    }
}

/// All kinds of message.
pub const KINDS: [MessageKind; 7] = [
    MessageKind::Request,
    MessageKind::Response,
    MessageKind::Header,
    MessageKind::Data,
    MessageKind::Metadata,
    MessageKind::CoordinatorKey,
    MessageKind::CoordinatorValue,
];

/// A schema's `type`, as source text and as a parsed message kind. The text may be empty. The
/// parsed kind is `None` if the text is not recognized.
#[derive(Debug, Clone)]
pub struct Kind {
    pub text: String,
    pub value: Option<MessageKind>,
}

/// A message's `commonStructs`, by name.
pub type Common<'m> = HashMap<&'m str, &'m Struct>;

/// An entry in `commonStructs`, which several fields can share.
#[derive(Debug, Clone)]
pub struct Struct {
    pub place: Place,
    pub name: String,
    pub versions: Range,
    pub fields: Vec<Field>,
}

/// A field as declared in a schema file.
#[derive(Debug, Clone)]
pub struct Field {
    pub place: Place,
    pub name: String,
    pub ty: Type,
    pub versions: Range,
    pub tag: Option<i64>,
    pub tagged_versions: Range,
    pub nullable_versions: Range,
    pub flexible_versions: Option<Range>,
    /// The declared default; `None` if it is missing or an empty string.
    pub default: Option<Written>,
    pub ignorable: bool,
    pub map_key: bool,
    pub entity_type: Option<String>,
    pub zero_copy: bool,
    pub about: Option<String>,
    /// The nested struct's fields, if it is declared inline.
    pub fields: Option<Vec<Self>>,
}

/// A version range and its source text. A malformed range has no value.
#[derive(Debug, Clone)]
pub struct Range {
    pub text: String,
    pub value: Option<VersionRange>,
}

impl Range {
    pub fn of(versions: VersionRange) -> Self {
        Self { text: versions.to_string(), value: Some(versions) }
    }

    /// The parsed range, falling back to all versions if it is malformed.
    pub fn versions(&self) -> VersionRange {
        self.value.unwrap_or(VersionRange::ALL)
    }

    pub fn is_none(&self) -> bool {
        self.value == Some(VersionRange::NONE)
    }
}

/// The `headerVersions` entries, in ascending order. `value` is `None` if they are malformed.
#[derive(Debug, Clone)]
pub struct HeaderVersions {
    /// The text in attribute syntax: `0: 1, 1+: 2`.
    pub text: String,
    pub value: Option<Vec<HeaderVersion>>,
}

/// The locations of an object and of its keys.
#[derive(Debug, Clone)]
pub struct Place {
    pub at: At,
    pub lines: HashMap<&'static str, usize>,
    /// The object's keys that the schema format does not define.
    pub unknown: Vec<String>,
}

impl Place {
    /// The location of a key, or the start of the object if the key is missing.
    pub fn of(&self, key: &str) -> At {
        let line = self.lines.get(key).copied().unwrap_or(self.at.line);
        At { line, ..self.at.clone() }
    }
}
