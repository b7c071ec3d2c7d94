//! Builds a byte tree from an encoded message.

use alloc::vec::Vec;
use core::fmt;

use super::frame;
use super::node::{Content, Node, Part, Role};
use super::row_builder::Walker;
use crate::KafkaMessage;
use crate::codec::Reader;
use crate::debug::Length;
use crate::error::{DecodeError, DecodeErrorKind};
use crate::frame::{SIZE_LENGTH, Split, in_size, split};
use crate::options::DecodeOptions;
use crate::schema::MessageSchema;
use crate::version::ApiVersion;

/// An annotated view of an encoded message, with a row for each value, length and tag.
///
/// Rows are in wire order, and each has a depth. The [leaves](Self::leaves) cover the input without
/// gaps or overlaps. If the input does not match the schema, the rows cover the valid part, and
/// [`error`](Self::error) returns the decoding error. A truncated array has rows for its complete
/// elements.
///
/// The tree's rows count against [`DecodeOptions::memory_limit`], and so does the dynamic value
/// that can be built from them. The rows of each records field use at most half of the remaining
/// memory; records that do not fit are reported in a single row. A message with many records fields
/// can therefore still exceed the limit. [`read`](super::read) builds no rows.
#[derive(Clone)]
pub struct Tree<'a> {
    schema: &'static MessageSchema,
    version: Option<ApiVersion>,
    bytes: &'a [u8],
    nodes: Vec<Node<'a>>,
    read: usize,
    error: Option<(DecodeError, usize)>,
}

/// Omits the bytes and rows, which may contain secrets.
impl fmt::Debug for Tree<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Tree")
            .field("message", &self.schema.name())
            .field("version", &self.version)
            .field("bytes", &Length(self.bytes.len()))
            .field("nodes", &self.nodes.len())
            .field("error", &self.error())
            .finish_non_exhaustive()
    }
}

impl<'a> Tree<'a> {
    /// Builds a tree from a message body, without a header or size prefix.
    #[must_use]
    pub fn body(
        schema: &'static MessageSchema,
        bytes: &'a [u8],
        version: ApiVersion,
        options: &DecodeOptions,
    ) -> Self {
        Self::walk(schema, Some(version), bytes, options, |walker, reader| {
            body(walker, reader, schema, version)
        })
    }

    /// Builds a tree from a request frame, including its size prefix. The version is read from the
    /// header.
    #[must_use]
    pub fn request_frame(
        schema: &'static MessageSchema,
        bytes: &'a [u8],
        options: &DecodeOptions,
    ) -> Self {
        let (api_key, version) = key_and_version(bytes, SIZE_LENGTH);
        Self::frame(schema, version, bytes, options, |version| {
            check_request(schema, api_key, version, SIZE_LENGTH)
        })
    }

    /// Builds a tree from a request that has a header but no size prefix, as found in an Envelope
    /// request. The version is read from the header.
    #[must_use]
    pub fn request(
        schema: &'static MessageSchema,
        bytes: &'a [u8],
        options: &DecodeOptions,
    ) -> Self {
        let (api_key, version) = key_and_version(bytes, 0);
        Self::unsized_frame(schema, version, bytes, options, |version| {
            check_request(schema, api_key, version, 0)
        })
    }

    /// Builds a tree from a response that has a header but no size prefix, as found in an Envelope
    /// response.
    #[must_use]
    pub fn response(
        schema: &'static MessageSchema,
        bytes: &'a [u8],
        version: ApiVersion,
        options: &DecodeOptions,
    ) -> Self {
        Self::unsized_frame(schema, Some(version), bytes, options, |_| Ok(()))
    }

    /// Builds a tree from bare record batches, such as a log segment. Malformed bytes do not set
    /// the tree's error. Instead, they get a single row that gives the reason.
    ///
    /// The tree's schema is called `RecordBatches` and has no fields.
    #[must_use]
    pub fn batches(bytes: &'a [u8], options: &DecodeOptions) -> Self {
        let schema = RecordBatches::SCHEMA;
        Self::walk(schema, Some(0), bytes, options, |walker, reader| {
            walker.group(reader, Role::Body(schema), Content::Struct, |walker, reader| {
                walker.batches(reader, bytes)
            })
        })
    }

    /// Builds a tree from a response frame, including its size prefix. A response does not contain
    /// its version, so pass the request's version.
    #[must_use]
    pub fn response_frame(
        schema: &'static MessageSchema,
        bytes: &'a [u8],
        version: ApiVersion,
        options: &DecodeOptions,
    ) -> Self {
        Self::frame(schema, Some(version), bytes, options, |_| Ok(()))
    }

    /// The message's schema.
    #[must_use]
    pub fn schema(&self) -> &'static MessageSchema {
        self.schema
    }

    /// The message's version; `None` if the input ends before the header's version field.
    #[must_use]
    pub fn version(&self) -> Option<ApiVersion> {
        self.version
    }

    /// The input that the tree was built from.
    #[must_use]
    pub fn bytes(&self) -> &'a [u8] {
        self.bytes
    }

    /// All rows in wire order, starting with the root.
    #[must_use]
    pub fn nodes(&self) -> &[Node<'a>] {
        &self.nodes
    }

    /// The rows that have no children. They cover the input contiguously, up to
    /// [`read`](Self::read).
    pub fn leaves(&self) -> impl Iterator<Item = &Node<'a>> {
        let next = self.nodes.iter().skip(1).map(Node::depth).chain([0]);
        let leaves = self.nodes.iter().zip(next).filter(|(node, next)| *next <= node.depth());
        leaves.map(|(node, _)| node)
    }

    /// The number of input bytes that the rows cover. This is the whole input unless decoding
    /// failed.
    #[must_use]
    pub fn read(&self) -> usize {
        self.read
    }

    /// The decoding error, if any.
    #[must_use]
    pub fn error(&self) -> Option<&DecodeError> {
        self.error.as_ref().map(|(error, _)| error)
    }

    /// The nesting depth in the tree at which decoding failed; `None` if decoding succeeded.
    #[must_use]
    pub fn error_depth(&self) -> Option<usize> {
        self.error.as_ref().map(|(_, depth)| *depth)
    }

    /// Copies the tree, replacing its input with `bytes` and mapping each row's content with
    /// `content`. `bytes` must be as long as the original input.
    #[cfg(feature = "explain")]
    pub(crate) fn map_contents<'b>(
        &self,
        bytes: &'b [u8],
        content: impl Fn(&Node<'a>) -> Content<'b>,
    ) -> Tree<'b> {
        let nodes = self.nodes.iter().map(|node| {
            let Node { depth, part, compact, offset, size, role, .. } = *node;
            Node { depth, part, compact, offset, size, role, content: content(node) }
        });
        let Self { schema, version, read, .. } = *self;
        Tree { schema, version, bytes, nodes: nodes.collect(), read, error: self.error.clone() }
    }

    /// Builds a tree by running `rows` over `bytes`. Any error is stored in the tree.
    fn walk(
        schema: &'static MessageSchema,
        version: Option<ApiVersion>,
        bytes: &'a [u8],
        options: &DecodeOptions,
        rows: impl FnOnce(&mut Walker<'a>, &mut Reader<'a>) -> Result<(), DecodeError>,
    ) -> Self {
        let mut reader = Reader::new(bytes, &options.by_schema(schema, bytes.len()));
        let mut walker = Walker::new();
        let result = rows(&mut walker, &mut reader);
        let error = result.err().map(|error| (error, walker.depth()));
        walker.close_to(0);
        let Walker { nodes, read, .. } = walker;
        Self { schema, version, bytes, nodes, read, error }
    }

    /// Same as `walk`, for a frame without its size prefix.
    fn unsized_frame(
        schema: &'static MessageSchema,
        version: Option<ApiVersion>,
        bytes: &'a [u8],
        options: &DecodeOptions,
        check: impl FnOnce(ApiVersion) -> Result<(), DecodeError>,
    ) -> Self {
        Self::walk(schema, version, bytes, options, |walker, reader| {
            let role = Role::Message(schema, version);
            walker.group(reader, role, Content::Rows, |walker, reader| {
                header_and_body(walker, reader, schema, version, check)
            })
        })
    }

    /// Same as `walk`, for a size-prefixed frame. `check` validates the header if the version is
    /// known.
    fn frame(
        schema: &'static MessageSchema,
        version: Option<ApiVersion>,
        bytes: &'a [u8],
        options: &DecodeOptions,
        check: impl FnOnce(ApiVersion) -> Result<(), DecodeError>,
    ) -> Self {
        Self::walk(schema, version, bytes, options, |walker, reader| {
            let role = Role::Message(schema, version);
            walker.group(reader, role, Content::Rows, |walker, reader| {
                let size = size_prefix(walker, reader)?;
                let split = split(bytes, options)?;
                let available = size.min(reader.remaining());
                let mut frame = reader.sub(available)?;
                let result = header_and_body(walker, &mut frame, schema, version, check);
                match split {
                    Split::Frame { .. } => result.and_then(|()| reader.finish()),
                    // A truncated frame gets rows for its valid part. As in typed decoding, the
                    // error refers to the frame rather than to its last value.
                    Split::Incomplete { .. } => {
                        walker.close_to(1);
                        let kind =
                            DecodeErrorKind::UnexpectedEnd { needed: size, remaining: available };
                        Err(in_size(DecodeError::new(kind, 0)))
                    }
                }
            })
        })
    }
}

/// The placeholder schema for a tree of bare record batches.
#[derive(Debug, KafkaMessage)]
#[kafka(data, versions = "0", flexible = "none")]
struct RecordBatches;

/// Reads the API key and version from the request header at offset `header`. Every header version
/// starts with these two fields.
fn key_and_version(bytes: &[u8], header: usize) -> (Option<i16>, Option<ApiVersion>) {
    let int16 = |at| bytes.get(at..)?.first_chunk().copied().map(i16::from_be_bytes);
    (int16(header), int16(header + 2))
}

fn check_request(
    schema: &'static MessageSchema,
    api_key: Option<i16>,
    version: ApiVersion,
    header: usize,
) -> Result<(), DecodeError> {
    let (kind, offset) = match api_key {
        Some(api_key) if schema.api_key.is_some_and(|known| known != api_key) => {
            (DecodeErrorKind::UnexpectedApiKey { api_key }, header)
        }
        _ if !schema.versions.contains(version) => {
            (DecodeErrorKind::UnsupportedVersion { versions: schema.versions }, header + 2)
        }
        _ => return Ok(()),
    };
    Err(DecodeError::new(kind, offset).in_message(schema, version))
}

/// Adds the rows for the header and body. `check` validates the version if it is known.
fn header_and_body<'a>(
    walker: &mut Walker<'a>,
    reader: &mut Reader<'a>,
    schema: &'static MessageSchema,
    version: Option<ApiVersion>,
    check: impl FnOnce(ApiVersion) -> Result<(), DecodeError>,
) -> Result<(), DecodeError> {
    let header = header(walker, reader, schema, version.unwrap_or_default());
    if let Some(version) = version {
        check(version)?;
    }
    header?;
    body(walker, reader, schema, version.unwrap_or_default())
}

fn size_prefix<'a>(walker: &mut Walker<'a>, reader: &mut Reader<'a>) -> Result<usize, DecodeError> {
    let mut size = 0;
    walker.part = Part::Frame;
    walker.group(reader, Role::Frame, Content::Rows, |walker, reader| {
        walker.leaf(reader, Role::FrameSize, |reader| {
            size = i32::from_be_bytes(reader.take_array().map_err(in_size)?);
            Ok(Content::Int(size.into()))
        })?;
        Ok(())
    })?;
    Ok(size.try_into().unwrap_or_default())
}

fn header<'a>(
    walker: &mut Walker<'a>,
    reader: &mut Reader<'a>,
    schema: &'static MessageSchema,
    version: ApiVersion,
) -> Result<(), DecodeError> {
    let Some((header, version)) = frame::header(schema, version) else {
        let text = "only requests and responses have a header";
        return Err(reader.error(DecodeErrorKind::Other(text)));
    };
    reader.set_version(version, header.is_flexible(version));
    walker.part = Part::Header;
    walker.group(reader, Role::Header(header, version), Content::Rows, |walker, reader| {
        walker.message(reader, header, Some(schema))
    })
}

/// Builds the message's rows, and rejects trailing bytes.
fn body<'a>(
    walker: &mut Walker<'a>,
    reader: &mut Reader<'a>,
    schema: &'static MessageSchema,
    version: ApiVersion,
) -> Result<(), DecodeError> {
    reader.whole_message(schema, version, |reader| {
        walker.part = Part::Body;
        walker.group(reader, Role::Body(schema), Content::Struct, |walker, reader| {
            walker.message(reader, schema, None)
        })
    })
}
