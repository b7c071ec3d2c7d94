//! Finds and redacts secrets.

use alloc::vec::Vec;
use core::ops::Range;

use super::catalogue::Catalogue;
use crate::api_key::ApiKey;
use crate::frame::SIZE_LENGTH;
use crate::inspect::{Content, Node, Tree};
use crate::messages::{request_schema, response_schema};
use crate::schema::{FieldSchema, MessageSchema, StructSchema};
use crate::secret::HIDDEN;
use crate::secret::fields::{is_config, is_named, is_secret};
use crate::version::ApiVersion;

#[cfg(feature = "json")]
mod json;
mod search;

use search::Search;

/// Whether a message of this type can contain a secret, either directly in a field or inside a
/// config entry, an Envelope's inner message or a metadata log snapshot.
#[must_use]
pub fn carries_secrets(schema: &MessageSchema) -> bool {
    count_secrets(&schema.root, None) > 0
}

/// Counts the fields and config entries that can hold a secret, in `version` or in any version.
fn count_secrets(schema: &StructSchema, version: Option<ApiVersion>) -> usize {
    let present = |field: &&FieldSchema| version.is_none_or(|it| field.versions.contains(it));
    let in_fields = schema.fields.iter().filter(present).map(|field| {
        let holds_secret = is_secret(field)
            || is_named(field, &["request_data", "response_data", "unaligned_records"]);
        let nested = field.ty.nested().map_or(0, |nested| count_secrets(nested, version));
        usize::from(holds_secret) + nested
    });
    usize::from(is_config(schema)) + in_fields.sum::<usize>()
}

/// The byte ranges of an encoded message or record that contain secrets. `Secrets::default()` has
/// no ranges.
///
/// Secrets are SASL tokens, delegation token HMACs, SCRAM salts and keys, other `SecretBytes` fields,
/// and sensitive config values. A config entry is a struct with the strings `value` and `name` or
/// `key`. It is sensitive if it is marked as sensitive, has the password type, or has a name that is
/// [unknown or a password](crate::explain::is_secret_config). Undecodable bytes count as secret if their
/// message [can contain secrets](carries_secrets), or has an unknown variant.
///
/// ```
/// use kafka_wire::explain::Secrets;
/// use kafka_wire::inspect::Tree;
/// use kafka_wire::messages::ConfigRecord;
/// use kafka_wire::{DecodeOptions, KafkaMessage};
///
/// let (name, value) = ("ssl.key.password".into(), Some("hunter2".into()));
/// let bytes = ConfigRecord { name, value, ..Default::default() }.to_bytes(0)?;
/// let tree = Tree::body(ConfigRecord::SCHEMA, &bytes, 0, &DecodeOptions::new());
/// let secrets = Secrets::in_tree(&tree, None, None);
/// assert_eq!(&bytes[secrets.ranges()[0].clone()], b"hunter2");
/// assert!(secrets.mask(&bytes).ends_with(b"password\x08\0\0\0\0\0\0\0\0"));
/// # Ok::<(), kafka_wire::EncodeError>(())
/// ```
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Secrets {
    ranges: Vec<Range<usize>>,
}

impl Secrets {
    /// The text that replaces a redacted secret in JSON.
    pub const HIDDEN: &'static str = HIDDEN;

    /// Finds the secrets in the bytes of a tree, including those in Envelopes and in records.
    ///
    /// If a compressed batch contains a secret, all its compressed bytes are treated as secret. If
    /// a message that can contain secrets fails to decode, everything from its first string onward
    /// is treated as secret, because a corrupt length can shift a secret into any later field.
    ///
    /// Pass the topic of the records as `log` if the message does not name that topic. For an
    /// Envelope response, pass the inner request's API and version as `enveloped`; otherwise the
    /// whole inner response is treated as secret.
    #[must_use]
    pub fn in_tree(
        tree: &Tree<'_>,
        log: Option<&str>,
        enveloped: Option<(ApiKey, ApiVersion)>,
    ) -> Self {
        Catalogue::KAFKA.secrets_in_tree(tree, log, enveloped)
    }

    /// Finds the secrets in a record's value. `log` is the record's topic, if known.
    ///
    /// Kafka's internal records are recognized regardless of the topic, because log files may have
    /// been copied elsewhere. In the metadata log, records of unknown type are treated as secret.
    #[must_use]
    pub fn in_record(log: Option<&str>, key: Option<&[u8]>, value: &[u8]) -> Self {
        Catalogue::KAFKA.secrets_in_record(log, key, value)
    }

    /// Same as [`in_record`](Self::in_record), for a batch with a checksum mismatch. The corruption
    /// may affect a record type or config name, so a metadata log value is treated as entirely
    /// secret.
    #[must_use]
    pub fn in_damaged_record(log: Option<&str>, key: Option<&[u8]>, value: &[u8]) -> Self {
        Catalogue::KAFKA.secrets_in_damaged_record(log, key, value)
    }

    /// Finds possible secrets in an undecoded frame. `frame` includes the size prefix.
    ///
    /// If `api` is `None`, the frame may be a raw SASL token, so everything after the size prefix
    /// is treated as secret.
    #[must_use]
    pub fn in_undecoded(frame: &[u8], api: Option<ApiKey>) -> Self {
        let start = match api {
            None => SIZE_LENGTH,
            Some(key) => {
                let schemas = [request_schema(key), response_schema(key)];
                let carries = schemas.into_iter().any(|schema| schema.is_none_or(carries_secrets));
                let has_records =
                    key == ApiKey::FETCH && search::may_hold_records(Catalogue::KAFKA, None, frame);
                if !carries && !has_records {
                    return Self::default();
                }
                // Leave a request's API key and version, or a response's correlation id, visible.
                SIZE_LENGTH + 4
            }
        };
        Self::new(core::iter::once(start..frame.len()).collect())
    }

    fn new(mut ranges: Vec<Range<usize>>) -> Self {
        ranges.retain(|range| !range.is_empty());
        ranges.sort_unstable_by_key(|range| range.start);
        ranges.dedup_by(|next, kept| {
            let joins = next.start <= kept.end;
            if joins {
                kept.end = kept.end.max(next.end);
            }
            joins
        });
        Self { ranges }
    }

    /// The secret bytes, as ascending ranges without overlap.
    #[must_use]
    pub fn ranges(&self) -> &[Range<usize>] {
        &self.ranges
    }

    /// Whether nothing is secret.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.ranges.is_empty()
    }

    /// Whether the byte at `offset` is secret.
    #[must_use]
    pub fn contains(&self, offset: usize) -> bool {
        self.overlaps(offset..offset.saturating_add(1))
    }

    /// Whether the node's value overlaps a secret. Always false for struct and array nodes.
    #[must_use]
    pub fn hides(&self, node: &Node<'_>) -> bool {
        self.overlaps(value_range(node))
    }

    fn overlaps(&self, range: Range<usize>) -> bool {
        let first = self.ranges.partition_point(|secret| secret.end <= range.start);
        !range.is_empty() && self.ranges.get(first).is_some_and(|secret| secret.start < range.end)
    }

    /// Returns a copy of `bytes` with the secrets zeroed.
    #[must_use]
    pub fn mask(&self, bytes: &[u8]) -> Vec<u8> {
        let mut masked = bytes.to_vec();
        for range in &self.ranges {
            let end = range.end.min(bytes.len());
            masked.get_mut(range.start..end).unwrap_or_default().fill(0);
        }
        masked
    }

    /// Returns a copy of `tree` with the secrets zeroed. `masked` must be the result of
    /// [`mask`](Self::mask) on the tree's bytes.
    ///
    /// The copy's rows, decoding error and checksums still describe the original, unmasked bytes.
    #[must_use]
    pub fn mask_tree<'m>(&self, tree: &Tree<'_>, masked: &'m [u8]) -> Tree<'m> {
        tree.map_contents(masked, |node| {
            let bytes = masked.get(value_range(node)).unwrap_or_default();
            let shown = !self.hides(node);
            match node.content() {
                Content::Text(_) => Content::Text(core::str::from_utf8(bytes).unwrap_or_default()),
                Content::Bytes(_) => Content::Bytes(bytes),
                Content::Bool(value) => Content::Bool(shown && value),
                Content::Int(value) => Content::Int(if shown { value } else { 0 }),
                Content::Float(value) => Content::Float(if shown { value } else { 0.0 }),
                Content::Uuid(value) => {
                    Content::Uuid(if shown { value } else { uuid::Uuid::nil() })
                }
                Content::Array(count) => Content::Array(count),
                Content::Null => Content::Null,
                Content::Rows => Content::Rows,
                Content::Struct => Content::Struct,
            }
        })
    }
}

impl Catalogue {
    /// Same as [`Secrets::in_tree`], with this catalogue's schemas.
    #[must_use]
    pub fn secrets_in_tree(
        self,
        tree: &Tree<'_>,
        log: Option<&str>,
        enveloped: Option<(ApiKey, ApiVersion)>,
    ) -> Secrets {
        let mut search = Search::new(self);
        search.tree(tree, 0, log, enveloped);
        Secrets::new(search.ranges)
    }

    /// Same as [`Secrets::in_record`], with this catalogue's schemas.
    #[must_use]
    pub fn secrets_in_record(self, log: Option<&str>, key: Option<&[u8]>, value: &[u8]) -> Secrets {
        let mut search = Search::new(self);
        search.record(log, key, value, 0);
        Secrets::new(search.ranges)
    }

    /// Same as [`Secrets::in_damaged_record`], with this catalogue's schemas.
    #[must_use]
    pub fn secrets_in_damaged_record(
        self,
        log: Option<&str>,
        key: Option<&[u8]>,
        value: &[u8],
    ) -> Secrets {
        match search::may_hold_records(self, log, value) {
            true => Secrets::new(core::iter::once(0..value.len()).collect()),
            false => self.secrets_in_record(log, key, value),
        }
    }
}

/// The byte range of a node's value, excluding any length prefix.
fn value_range(node: &Node<'_>) -> Range<usize> {
    let length = match node.content() {
        Content::Text(text) => text.len(),
        Content::Bytes(bytes) => bytes.len(),
        Content::Bool(_) | Content::Int(_) | Content::Float(_) | Content::Uuid(_) => node.size(),
        Content::Rows | Content::Null | Content::Array(_) | Content::Struct => 0,
    };
    let end = node.offset() + node.size();
    end.saturating_sub(length)..end
}
