//! Finds embedded messages, compressed records and secrets in a message's fields.

use alloc::borrow::ToOwned;
use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use uuid::Uuid;

use super::catalogue::Catalogue;
use super::decompressed::decompressed;
use super::embedded::{Embedded, ProtocolType, embedded};
use super::log_record::{control_key, control_value};
use crate::api_key::ApiKey;
use crate::error::DecodeError;
use crate::inspect::{Content, Node, Role, Tree};
use crate::logs::{CLUSTER_METADATA, CLUSTER_METADATA_ID};
use crate::options::DecodeOptions;
use crate::records::{Decompressor, RecordsOptions};
use crate::secret::fields::is_secret;
use crate::version::ApiVersion;

/// Content found in an opaque field, such as an embedded message, and the field's position.
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct Inside<'a> {
    /// The field's node in the tree: an index into [`Tree::nodes`].
    pub node: usize,
    /// What the field contains.
    pub what: What<'a>,
}

/// The content of an opaque `bytes` or `records` field.
#[derive(Debug, Clone)]
#[non_exhaustive]
pub enum What<'a> {
    /// A message in the bytes of a field, or in the key or value of a record.
    Message(Embedded<'a>),
    /// The records of a compressed batch.
    Records {
        /// The decompressed batch. Inspect it with [`Tree::batches`].
        batch: Vec<u8>,
        /// The records' topic, if known. Pass it to [`Context::with_log`] when searching `batch`
        /// for embedded messages.
        log: Option<String>,
    },
    /// A compressed batch that failed to decompress, with the error.
    Undecompressed(DecodeError),
    /// A secret. Show its length instead of its bytes.
    Secret,
}

/// Out-of-band information needed to interpret a message.
#[derive(Debug, Clone, Default)]
pub struct Context {
    catalogue: Catalogue,
    log: Option<String>,
    /// Topic names by id. In an `Arc` because the context is cloned for each compressed batch.
    topics: Arc<BTreeMap<Uuid, String>>,
    enveloped: Option<(ApiKey, ApiVersion)>,
    records: RecordsOptions,
    options: DecodeOptions,
}

impl Context {
    /// Creates an empty context.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Identifies messages with `catalogue` instead of Kafka's schemas.
    #[doc(hidden)]
    #[must_use]
    pub fn with_catalogue(mut self, catalogue: Catalogue) -> Self {
        self.catalogue = catalogue;
        self
    }

    /// Treats all records as belonging to `topic`, regardless of the topics in the message.
    #[must_use]
    pub fn with_log(mut self, topic: impl Into<String>) -> Self {
        self.log = Some(topic.into());
        self
    }

    /// Sets the API and version of the inner request, for decoding an Envelope response.
    #[must_use]
    pub fn with_enveloped(mut self, api_key: ApiKey, version: ApiVersion) -> Self {
        self.enveloped = Some((api_key, version));
        self
    }

    /// Sets the limits on decompressed data. The default is [`RecordsOptions::default`]. If the
    /// total limit is `usize::MAX`, its default, the batch limit also applies to all batches together.
    #[must_use]
    pub fn with_records_options(mut self, records: RecordsOptions) -> Self {
        self.records = records;
        self
    }

    /// Registers the name of the topic with this id. This is needed for Fetch version 13 and later,
    /// which identify topics only by id. The metadata log's topic id is built in and need not be
    /// added.
    pub fn add_topic(&mut self, id: Uuid, name: impl Into<String>) {
        Arc::make_mut(&mut self.topics).insert(id, name.into());
    }

    fn limits(&self) -> RecordsOptions {
        match self.records.total_limit() {
            usize::MAX => self.records.with_total_limit(self.records.batch_limit()),
            _ => self.records,
        }
    }

    fn topic(&self, id: Uuid) -> Option<&str> {
        match self.topics.get(&id) {
            Some(name) => Some(name),
            None => (id == CLUSTER_METADATA_ID).then_some(CLUSTER_METADATA),
        }
    }
}

/// Finds the embedded messages, compressed records and secrets in a tree, in node order.
///
/// If an embedded message is malformed, its tree reports the error. Bytes that cannot be identified
/// are omitted, such as the metadata of protocols other than `consumer`, and records of unknown
/// types.
///
/// The result holds all decompressed batches, so their total size is limited, by default to 64 MiB.
/// Batches beyond the limit are reported as [`What::Undecompressed`]. To raise it, pass a
/// [total limit](RecordsOptions::with_total_limit) to [`Context::with_records_options`].
///
/// Only `bytes` fields are reported as secrets. [`Secrets`](super::Secrets) also finds passwords in
/// config values.
///
/// ```
/// use kafka_wire::explain::{Context, What, inside};
/// use kafka_wire::inspect::Tree;
/// use kafka_wire::messages::sync_group::SyncGroupRequestAssignment;
/// use kafka_wire::messages::{ConsumerProtocolAssignment, SyncGroupRequest};
/// use kafka_wire::version_prefixed;
/// use kafka_wire::{DecodeOptions, KafkaMessage};
///
/// let mut assignment = Vec::new();
/// version_prefixed::encode(&ConsumerProtocolAssignment::default(), 3, &mut assignment)?;
/// let request = SyncGroupRequest {
///     protocol_type: Some("consumer".into()),
///     assignments: vec![SyncGroupRequestAssignment {
///         assignment: assignment.into(),
///         ..Default::default()
///     }],
///     ..Default::default()
/// };
/// let bytes = request.to_bytes(5)?;
/// let options = DecodeOptions::new();
/// let tree = Tree::body(SyncGroupRequest::SCHEMA, &bytes, 5, &options);
/// let found = inside(&tree, &Context::new());
/// let What::Message(message) = &found[0].what else { panic!("an assignment") };
/// assert_eq!(message.schema.name(), "ConsumerProtocolAssignment");
/// assert_eq!((message.version, message.tree(&options).error()), (3, None));
/// # Ok::<(), kafka_wire::EncodeError>(())
/// ```
#[must_use]
pub fn inside<'a>(tree: &Tree<'a>, context: &Context) -> Vec<Inside<'a>> {
    let mut search = Search {
        tree,
        context,
        decompressor: Decompressor::new(context.limits()),
        protocol_type: ProtocolType::Absent,
        topic: None,
        batch: None,
        control: false,
        key: None,
        header: None,
    };
    let nodes = tree.nodes().iter().enumerate();
    nodes.filter_map(|(node, row)| Some(Inside { node, what: search.what(row)? })).collect()
}

/// Traversal state: the values from earlier nodes that are needed to interpret later ones.
struct Search<'t, 'a> {
    tree: &'t Tree<'a>,
    context: &'t Context,
    decompressor: Decompressor,
    protocol_type: ProtocolType,
    topic: Option<String>,
    batch: Option<&'t Node<'a>>,
    /// Whether the current batch contains control records.
    control: bool,
    /// The key of the current record.
    key: Option<&'a [u8]>,
    /// The tree depth of the record header that contains the current node; `None` outside a record
    /// header.
    header: Option<usize>,
}

impl<'t, 'a> Search<'t, 'a> {
    fn what(&mut self, node: &'t Node<'a>) -> Option<What<'a>> {
        self.header = self.header.filter(|depth| node.depth() > *depth);
        match (node.role(), node.content()) {
            (Role::Field(field), content) => {
                self.note(field.schema_name, content);
                let Content::Bytes(bytes) = content else { return None };
                if bytes.is_empty() {
                    return None;
                }
                if is_secret(field) {
                    return Some(What::Secret);
                }
                let message = self.tree.schema().name();
                let Context { catalogue, enveloped, ref options, .. } = *self.context;
                let field = field.schema_name;
                embedded(catalogue, message, field, bytes, self.protocol_type, enveloped, options)
                    .map(What::Message)
            }
            (Role::RecordBatch(_), _) => {
                (self.batch, self.control, self.key) = (Some(node), false, None);
                None
            }
            (Role::BatchAttributes { magic: 2 }, Content::Int(bits)) => {
                self.control = bits & 0x20 != 0;
                None
            }
            (Role::CompressedRecords(_), _) => self.decompressed(),
            (Role::Record { .. }, _) => {
                self.key = None;
                None
            }
            (Role::RecordHeader(_), _) => {
                self.header = Some(node.depth());
                None
            }
            (Role::RecordsField(name, "bytes"), Content::Bytes(bytes)) if self.header.is_none() => {
                self.part_of_record(name, bytes).map(What::Message)
            }
            _ => None,
        }
    }

    /// Remembers the protocol type or topic, which determines how later fields are interpreted.
    fn note(&mut self, name: &str, content: Content<'a>) {
        match (name, content) {
            ("ProtocolType" | "protocolType", Content::Text(text)) => {
                self.protocol_type = ProtocolType::of(text);
            }
            ("Topic" | "Name", Content::Text(text)) => self.topic = Some(text.to_owned()),
            ("TopicId", Content::Uuid(id)) => {
                self.topic = self.context.topic(id).map(ToOwned::to_owned);
            }
            _ => {}
        }
    }

    fn log(&self) -> Option<&str> {
        self.context.log.as_deref().or(self.topic.as_deref())
    }

    fn part_of_record(&mut self, name: &str, bytes: &'a [u8]) -> Option<Embedded<'a>> {
        let catalogue = self.context.catalogue;
        if name == "Key" {
            self.key = Some(bytes);
        }
        let log = catalogue.log(self.log(), self.key);
        let message = match (name, self.control) {
            ("Key", true) => return control_key(catalogue, bytes),
            ("Value", true) => return control_value(catalogue, self.key?, bytes),
            ("Key", false) => log?.key(bytes)?,
            ("Value", false) => log?.value(self.key, bytes)?,
            _ => return None,
        };
        // Outside Kafka's internal topics, unrelated data can start like a record by chance.
        let is_record =
            log?.topic.is_some() || message.tree(&self.context.options).error().is_none();
        is_record.then_some(message)
    }

    fn decompressed(&mut self) -> Option<What<'a>> {
        let batch = self.batch?;
        let bytes = self.tree.bytes().get(batch.offset()..)?.get(..batch.size())?;
        Some(match decompressed(bytes, &mut self.decompressor) {
            Ok(batch) => What::Records { batch, log: self.log().map(ToOwned::to_owned) },
            Err(error) => What::Undecompressed(error),
        })
    }
}
