//! Searches trees and records for secrets.

use alloc::vec::Vec;
use core::ops::Range;

use super::{carries_secrets, count_secrets, value_range};
use crate::api_key::ApiKey;
use crate::error::DecodeErrorKind;
use crate::explain::catalogue::Catalogue;
use crate::explain::embedded::Embedded;
use crate::inspect::{Content, Node, Role, Tree};
use crate::logs::{CLUSTER_METADATA, CLUSTER_METADATA_ID, CONSUMER_OFFSETS};
use crate::message::KafkaMessage;
use crate::messages::{ConfigRecord, FetchResponse, UserScramCredentialRecord};
use crate::options::DecodeOptions;
use crate::records::{Decompressor, RecordBatch};
use crate::schema::MessageSchema;
use crate::secret::fields::{CONFIG_NAME, CONFIG_VALUE, is_config, is_named, is_secret};
use crate::secret::is_secret_config;
use crate::version::ApiVersion;

/// `ConfigType` of a password in DescribeConfigs (KIP-569).
const PASSWORD_TYPE: i64 = 9;
/// The flag of control batches in a batch's attributes.
const CONTROL: i64 = 0x20;

/// The secrets found so far, in any order.
pub(super) struct Search {
    catalogue: Catalogue,
    pub(super) ranges: Vec<Range<usize>>,
    decompressor: Option<Decompressor>,
}

impl Search {
    pub(super) fn new(catalogue: Catalogue) -> Self {
        Self { catalogue, ranges: Vec::new(), decompressor: None }
    }

    fn add(&mut self, range: Range<usize>, start: usize) {
        self.ranges.push(start + range.start..start + range.end);
    }

    /// Searches a tree for secrets. `start` is the tree's offset within the outermost input.
    pub(super) fn tree(
        &mut self,
        tree: &Tree<'_>,
        start: usize,
        log: Option<&str>,
        enveloped: Option<(ApiKey, ApiVersion)>,
    ) {
        let schema = tree.schema();
        let is_api = self.catalogue.is_added(schema) && !schema.kind.is_record();
        let key = schema.api_key.filter(|_| is_api);
        let kafka = key.and_then(|key| Catalogue::KAFKA.of_api(schema.kind, ApiKey(key)));
        let is_opaque = loses_secrets(kafka, schema, tree.version()) || has_unknown_variant(tree);
        if !carries_secrets(schema) && !is_opaque {
            return self.records(tree, start, log);
        }
        if tree.error().is_some() || is_opaque {
            let first = tree.nodes().iter().find(|node| may_be_shifted(node));
            let first = first.map_or_else(|| tree.read(), |node| value_range(node).start);
            return self.add(first..tree.bytes().len(), start);
        }
        let mut rest = tree.nodes();
        while let Some((node, after)) = rest.split_first() {
            rest = after;
            match (node.role(), node.content()) {
                (Role::UnknownValue, _) => self.add(value_range(node), start),
                (Role::Field(field), _) if is_secret(field) => {
                    self.add(value_range(node), start);
                    let below = after.iter().take_while(|below| below.depth() > node.depth());
                    let elements = below.filter(|below| matches!(below.role(), Role::Element(..)));
                    elements.for_each(|element| self.add(value_range(element), start));
                }
                (Role::Field(field), Content::Bytes(bytes))
                    if is_named(field, &["request_data", "response_data"]) =>
                {
                    let start = start + value_range(node).start;
                    let is_request = is_named(field, &["request_data"]);
                    match in_envelope(self.catalogue, is_request, bytes, enveloped) {
                        Some(tree) => self.tree(&tree, start, None, None),
                        None => self.add(0..bytes.len(), start),
                    }
                }
                (role, Content::Struct) => {
                    let schema = match role {
                        Role::Body(message) => Some(&message.root),
                        Role::Field(field) => field.ty.nested(),
                        Role::Element(ty, _) => ty.nested(),
                        _ => None,
                    };
                    if schema.is_some_and(is_config) {
                        self.config(node, after, start);
                    }
                }
                _ => {}
            }
        }
        self.records(tree, start, log);
    }

    /// Marks a config's value and the values of its synonyms as secret, if the config is sensitive.
    fn config(&mut self, config: &Node<'_>, after: &[Node<'_>], start: usize) {
        let below = after.iter().take_while(|node| node.depth() > config.depth());
        let fields = below.filter_map(|node| Some((node.field()?, node)));
        let is_sensitive = fields.clone().any(|(field, node)| match node.content() {
            Content::Text(name) => is_named(field, CONFIG_NAME) && is_secret_config(name),
            Content::Bool(true) => is_named(field, &["is_sensitive"]),
            Content::Int(PASSWORD_TYPE) => is_named(field, &["config_type"]),
            _ => false,
        });
        if is_sensitive {
            for (_, value) in fields.filter(|(field, _)| is_named(field, CONFIG_VALUE)) {
                self.add(value_range(value), start);
            }
        }
    }

    /// Searches the record batches in a tree.
    fn records(&mut self, tree: &Tree<'_>, start: usize, known_log: Option<&str>) {
        let mut log = known_log;
        let mut batch = 0..0;
        let mut key = None;
        let mut has_data = false;
        let mut is_corrupt = false;
        for node in tree.nodes() {
            match (node.role(), node.content()) {
                (Role::Field(field), content) if known_log.is_none() => match (field.name, content)
                {
                    ("topic" | "name", Content::Text(name)) => log = Some(name),
                    // Only the metadata log has a well-known id. Treat others as ordinary topics.
                    ("topic_id", Content::Uuid(id)) => {
                        log = Some(if id == CLUSTER_METADATA_ID { CLUSTER_METADATA } else { "" });
                    }
                    _ => {}
                },
                (Role::RecordBatch(_), _) => batch = node.offset()..node.offset() + node.size(),
                (Role::RecordsCrc { computed }, Content::Int(crc)) => {
                    is_corrupt = crc != i64::from(computed);
                }
                (Role::BatchAttributes { magic }, Content::Int(bits)) => {
                    has_data = magic < 2 || bits & CONTROL == 0;
                }
                (Role::RecordsField("Key", "bytes"), content) => {
                    key = Some(if let Content::Bytes(key) = content { Some(key) } else { None });
                }
                // The record's value consumes the key, so that header values are not paired with
                // it.
                (Role::RecordsField("Value", _), content) => {
                    if let (Some(key), Content::Bytes(value), true) =
                        (key.take(), content, has_data)
                    {
                        match is_corrupt && may_hold_records(self.catalogue, log, value) {
                            true => self.add(value_range(node), start),
                            false => self.record(log, key, value, start + value_range(node).start),
                        }
                    }
                }
                (Role::CompressedRecords(_), _) => {
                    let bytes = tree.bytes().get(batch.clone()).unwrap_or_default();
                    if self.is_compressed_secret(log, bytes) {
                        self.add(value_range(node), start);
                    }
                }
                (Role::UnreadRecords(_), Content::Bytes(bytes))
                    if may_hold_records(self.catalogue, log, bytes) =>
                {
                    self.add(value_range(node), start);
                }
                _ => {}
            }
        }
        let unread = tree.bytes().get(tree.read()..).unwrap_or_default();
        if tree.schema().name() == FetchResponse::SCHEMA.name()
            && may_hold_records(self.catalogue, log, unread)
        {
            self.add(tree.read()..tree.bytes().len(), start);
        }
    }

    fn is_compressed_secret(&mut self, log: Option<&str>, batch: &[u8]) -> bool {
        if !matches!(log, None | Some(CLUSTER_METADATA | CONSUMER_OFFSETS))
            && !has_added_secrets(self.catalogue, log)
        {
            return false;
        }
        let Ok(batch) = RecordBatch::from_slice(batch) else { return true };
        let batch = batch.without_crc_check();
        let Ok(mut records) = batch.records(self.decompressor.get_or_insert_default()) else {
            return true;
        };
        let catalogue = self.catalogue;
        records.any(|record| {
            let Ok(record) = record else { return true };
            let mut search = Self::new(catalogue);
            search.record(log, record.key, record.value.unwrap_or_default(), 0);
            search.ranges.iter().any(|range| !range.is_empty())
        })
    }

    /// Searches a record value for secrets. `start` is its offset within the outermost input.
    pub(super) fn record(
        &mut self,
        log: Option<&str>,
        key: Option<&[u8]>,
        value: &[u8],
        start: usize,
    ) {
        let catalogue = self.catalogue;
        let added = catalogue.log(log, key).and_then(|log| log.value(key, value));
        if let Some(added) = added.filter(|message| catalogue.is_added(message.schema)) {
            self.tree(&added.tree(&DecodeOptions::new()), start + added.prefix(), None, None);
        }

        let is_in_own_log = log.is_none_or(|log| log == own_log(Some(log), key));
        let current = message(catalogue, log, key, value);
        let kafka = message(Catalogue::KAFKA, log, key, value);
        let is_opaque = match current {
            Some(current) if is_in_own_log && catalogue.is_added(current.schema) => loses_secrets(
                kafka.map(|kafka| kafka.schema),
                current.schema,
                Some(current.version),
            ),
            Some(_) => false,
            None => log == Some(CLUSTER_METADATA),
        };
        if is_opaque {
            return self.add(0..value.len(), start);
        }

        // A log's schemas still apply to a file that was copied out of its directory. Kafka's also
        // applies if an added record only happens to have the same type number.
        let name = |message: Embedded<'_>| message.schema.name();
        let kafka = kafka.filter(|&kafka| !is_in_own_log || current.map(name) != Some(name(kafka)));
        for (message, is_expected) in
            [(current, is_in_own_log), (kafka, current.is_none() && is_in_own_log)]
        {
            let Some(message) = message.filter(|message| carries_secrets(message.schema)) else {
                continue;
            };
            let tree = message.tree(&DecodeOptions::new());
            // Another value can start like this record by chance, so ignore it if it fails to decode.
            if tree.error().is_none() || is_expected {
                self.tree(&tree, start + message.prefix(), None, None);
            }
        }
    }
}

/// Whether `added` replaces a Kafka message, but has fewer fields that are recognizable as secrets.
/// The missing secrets could then be in any field.
fn loses_secrets(
    kafka: Option<&MessageSchema>,
    added: &MessageSchema,
    version: Option<ApiVersion>,
) -> bool {
    kafka.filter(|kafka| carries_secrets(kafka)).is_some_and(|kafka| {
        !carries_secrets(added)
            || count_secrets(&added.root, version) < count_secrets(&kafka.root, version)
    })
}

/// Whether an enum rejected a variant, which may be from a later release and hold a secret. A tree
/// runs no adapters, so it has no other conversion errors.
fn has_unknown_variant(tree: &Tree<'_>) -> bool {
    tree.error().is_some_and(|error| matches!(error.kind(), DecodeErrorKind::Conversion(_)))
}

/// Whether an added record type of `log` can contain secrets.
fn has_added_secrets(catalogue: Catalogue, log: Option<&str>) -> bool {
    catalogue.added().iter().any(|schema| {
        let is_of_log = schema.log.is_none() || schema.log == log;
        schema.kind.is_record() && is_of_log && carries_secrets(schema)
    })
}

/// Chooses between the two internal logs that can contain secrets.
fn own_log(log: Option<&str>, key: Option<&[u8]>) -> &'static str {
    match (log, key) {
        (Some(CLUSTER_METADATA), _) | (_, None) => CLUSTER_METADATA,
        _ => CONSUMER_OFFSETS,
    }
}

/// Tries to identify a record value as a message from the metadata log or `__consumer_offsets`.
pub(super) fn message<'a>(
    catalogue: Catalogue,
    log: Option<&str>,
    key: Option<&[u8]>,
    value: &'a [u8],
) -> Option<Embedded<'a>> {
    catalogue.log(Some(own_log(log, key)), key)?.value(key, value)
}

/// Whether undecodable log data may contain records with secrets.
pub(super) fn may_hold_records(catalogue: Catalogue, log: Option<&str>, bytes: &[u8]) -> bool {
    if has_added_secrets(catalogue, log) {
        return true;
    }
    let schemas: [&MessageSchema; 2] = [ConfigRecord::SCHEMA, UserScramCredentialRecord::SCHEMA];
    // A metadata record begins with the frame version 1, its type and its version.
    let begins_record = |head: &[u8]| match *head {
        [1, ty, 0] => schemas.iter().any(|schema| schema.api_key == Some(ty.into())),
        _ => false,
    };
    log.map_or_else(|| bytes.windows(3).any(begins_record), |log| log == CLUSTER_METADATA)
}

/// Whether this tree node could contain part of a secret if an earlier length prefix is corrupt.
fn may_be_shifted(node: &Node<'_>) -> bool {
    match (node.role(), node.content()) {
        // If a corrupt length extends the client id into the body, the id contains a zero byte from
        // a length or tag count.
        (Role::HeaderField(..), Content::Text(client_id)) => client_id.contains(char::is_control),
        (_, content) => matches!(content, Content::Text(_) | Content::Bytes(_)),
    }
}

/// The tree of the request or response in an Envelope, if its API is known.
fn in_envelope(
    catalogue: Catalogue,
    is_request: bool,
    bytes: &[u8],
    enveloped: Option<(ApiKey, ApiVersion)>,
) -> Option<Tree<'_>> {
    let options = DecodeOptions::new();
    let tree = match is_request {
        true => {
            let key = ApiKey(i16::from_be_bytes(*bytes.first_chunk()?));
            Tree::request(catalogue.request(key)?, bytes, &options)
        }
        false => Tree::response(catalogue.response(enveloped?.0)?, bytes, enveloped?.1, &options),
    };
    // Kafka rejects nested Envelopes. Doing the same here also bounds the recursion.
    Some(tree).filter(|tree| tree.schema().api_key != Some(ApiKey::ENVELOPE.0))
}
