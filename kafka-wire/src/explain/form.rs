//! The framing around an encoded message.

use core::fmt;

use crate::inspect::Tree;
use crate::options::DecodeOptions;
use crate::schema::{MessageKind, MessageSchema};
use crate::version::ApiVersion;

/// The framing around an encoded message.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
#[non_exhaustive]
pub enum Form {
    /// A size prefix, a header and the message, as on a connection.
    Frame,
    /// A header and the message without a size prefix, as in an Envelope.
    WithoutSize,
    /// Only the message.
    Body,
    /// An int16 prefix followed by the message. The prefix is the message version, except in a
    /// coordinator record key, where it is the record type.
    Prefixed,
    /// A metadata record value: frame version, record type and message version as uvarints,
    /// followed by the message.
    MetadataRecord,
}

impl Form {
    pub(super) const ALL: [Self; 5] =
        [Self::Frame, Self::WithoutSize, Self::Body, Self::Prefixed, Self::MetadataRecord];

    /// Decodes `bytes` with this framing into a tree. If there is a version or record type prefix,
    /// the tree's offsets are relative to the end of that prefix.
    #[must_use]
    pub fn tree<'a>(
        self,
        schema: &'static MessageSchema,
        version: ApiVersion,
        bytes: &'a [u8],
        options: &DecodeOptions,
    ) -> Tree<'a> {
        match (self, schema.kind) {
            (Self::Frame, MessageKind::Request) => Tree::request_frame(schema, bytes, options),
            (Self::Frame, _) => Tree::response_frame(schema, bytes, version, options),
            (Self::WithoutSize, MessageKind::Request) => Tree::request(schema, bytes, options),
            (Self::WithoutSize, _) => Tree::response(schema, bytes, version, options),
            (Self::Body | Self::Prefixed | Self::MetadataRecord, _) => {
                let body = bytes.get(self.prefix(bytes)..).unwrap_or_default();
                Tree::body(schema, body, version, options)
            }
        }
    }

    /// The length of the version or record type prefix in `bytes`, which the tree does not cover.
    #[must_use]
    pub fn prefix(self, bytes: &[u8]) -> usize {
        match self {
            Self::Frame | Self::WithoutSize | Self::Body => 0,
            Self::Prefixed => 2,
            Self::MetadataRecord => {
                let ends = bytes.iter().enumerate().filter(|(_, byte)| **byte < 0x80);
                ends.map(|(at, _)| at + 1).nth(2).unwrap_or(bytes.len())
            }
        }
    }
}

impl fmt::Display for Form {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Frame => "frame",
            Self::WithoutSize => "frame without its size",
            Self::Body => "message without header",
            Self::Prefixed => "message with an int16 prefix",
            Self::MetadataRecord => "value of a metadata record",
        })
    }
}
