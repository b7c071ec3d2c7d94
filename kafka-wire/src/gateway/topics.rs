//! Maps topic ids to names, learning them from forwarded messages.

use alloc::collections::{BTreeMap, BTreeSet, VecDeque};

use uuid::Uuid;

use super::GatewayError;
use super::NameValue;
use super::rename::rename;
use super::walk::{Encoded, Fields, check_version};
use crate::codec::{KafkaString, Null, Reader};
use crate::error::DecodeError;
use crate::error_code::ErrorCode;
use crate::options::DecodeOptions;
use crate::roles::{Role, Roles};
use crate::schema::{EntityType, FieldType, MessageKind, MessageSchema, StructSchema};
use crate::version::ApiVersion;

/// A table of topic names and ids.
///
/// Since Kafka 3.1, a growing number of requests identify topics only by id (KIP-516). A gateway
/// that needs the names can populate this table from the responses it forwards, or from metadata
/// log records. Metadata, CreateTopics, DescribeTopicPartitions and some other responses contain
/// both name and id.
///
/// ```
/// use kafka_wire::gateway::TopicNames;
/// use kafka_wire::messages::{TopicRecord, RemoveTopicRecord};
/// use kafka_wire::KafkaMessage;
///
/// let mut topics = TopicNames::new();
/// let id = "6f7c8d1e-0000-4000-8000-000000000001".parse()?;
/// let record = TopicRecord { name: "orders".into(), topic_id: id, ..Default::default() };
/// topics.observe(TopicRecord::SCHEMA, 0, &record.to_bytes(0)?)?;
/// assert_eq!(topics.name(id), Some("orders"));
/// assert_eq!(topics.id("orders"), Some(id));
///
/// let removed = RemoveTopicRecord { topic_id: id, ..Default::default() };
/// topics.observe(RemoveTopicRecord::SCHEMA, 0, &removed.to_bytes(0)?)?;
/// assert_eq!(topics.name(id), None);
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
///
/// Kafka never reuses a topic id, so the table ignores the id of a deleted topic, even if a lagging
/// broker still reports it. An `UNKNOWN_TOPIC_ID` or `INCONSISTENT_TOPIC_ID` error also removes an
/// id, but a later message can add that id again.
///
/// When a name appears with another id, that id replaces the known one. Either id can be the stale
/// one, so the table ignores only the next report of the replaced id. After a further report,
/// [`name`](Self::name) resolves both ids. [`id`](Self::id) returns the replacement until it is
/// removed; a further report then gives the name back to the replaced id. If the replacement has
/// been [forgotten](Self::forget) or evicted, even the first report counts.
#[derive(Debug, Clone)]
pub struct TopicNames {
    names: BTreeMap<Uuid, KafkaString>,
    ids: BTreeMap<KafkaString, Uuid>,
    /// The ids of deleted and replaced topics, the oldest first.
    dead: VecDeque<Uuid>,
    causes: BTreeMap<Uuid, Cause>,
    limit: usize,
}

/// Why an id left the table.
#[derive(Debug, Clone, Copy, PartialEq)]
enum Cause {
    Deleted,
    ReplacedBy(Uuid),
    /// The id was replaced, but has been reported since, so it may be the live one.
    Disputed,
}

impl TopicNames {
    /// Creates an empty table for up to 200,000 topics, the practical limit on partitions per
    /// cluster.
    #[must_use]
    pub const fn new() -> Self {
        Self::with_limit(200_000)
    }

    /// Creates an empty table for up to `limit` topics. When the table is full, each new topic
    /// evicts an existing one. An evicted topic is learned again from the next Metadata response.
    #[must_use]
    pub const fn with_limit(limit: usize) -> Self {
        Self {
            names: BTreeMap::new(),
            ids: BTreeMap::new(),
            dead: VecDeque::new(),
            causes: BTreeMap::new(),
            limit,
        }
    }

    /// The number of known topic ids.
    #[must_use]
    pub fn len(&self) -> usize {
        self.names.len()
    }

    /// Whether no topic is known.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.names.is_empty()
    }

    /// The name of the topic with this id.
    #[must_use]
    pub fn name(&self, id: Uuid) -> Option<&str> {
        self.names.get(&id).map(KafkaString::as_str)
    }

    /// The id of the topic with this name.
    #[must_use]
    pub fn id(&self, name: &str) -> Option<Uuid> {
        // `KafkaString` keys are ordered by their text.
        self.ids.get(&KafkaString::from(name)).copied()
    }

    /// Adds a topic to the table. Returns `false` and adds nothing if `id` belongs to a topic that
    /// was deleted or has just been replaced, if `id` is nil, or if `name` is empty.
    pub fn insert(&mut self, id: Uuid, name: &str) -> bool {
        if id.is_nil() || name.is_empty() || !self.accept_report(id) {
            return false;
        }
        let name = KafkaString::from(name);
        let current = *self.ids.entry(name.clone()).or_insert(id);
        // A disputed id does not take its name back, so a lagging broker cannot evict a live id.
        if current != id && !self.causes.contains_key(&id) {
            self.ids.insert(name.clone(), id);
            self.names.remove(&current);
            self.mark_dead(current, Cause::ReplacedBy(id));
        }
        if let Some(old) = self.names.insert(id, name.clone())
            && old != name
        {
            self.release_name(&old, id);
        }
        if self.names.len() > self.limit
            && let Some(other) = self.names.keys().copied().find(|other| *other != id)
        {
            self.forget(other);
        }
        true
    }

    /// Removes a topic, but allows the same id to be added again later.
    pub fn forget(&mut self, id: Uuid) {
        if let Some(name) = self.names.remove(&id) {
            self.release_name(&name, id);
        }
    }

    /// Removes a deleted topic. Its id is remembered for a while, so that a stale response cannot
    /// add it again.
    pub fn remove(&mut self, id: Uuid) {
        self.forget(id);
        self.mark_dead(id, Cause::Deleted);
    }

    /// Notes that `id` was reported as a live topic, and returns whether to believe that.
    fn accept_report(&mut self, id: Uuid) -> bool {
        match self.causes.get(&id).copied() {
            None | Some(Cause::Disputed) => true,
            Some(Cause::Deleted) => false,
            Some(Cause::ReplacedBy(other)) => {
                self.causes.insert(id, Cause::Disputed);
                // The first report counts only if the replacement has been forgotten.
                !self.names.contains_key(&other) && !self.causes.contains_key(&other)
            }
        }
    }

    fn release_name(&mut self, name: &KafkaString, id: Uuid) {
        if self.ids.get(name) == Some(&id) {
            self.ids.remove(name);
        }
    }

    fn mark_dead(&mut self, id: Uuid, cause: Cause) {
        if !id.is_nil() && self.causes.insert(id, cause).is_none() {
            self.dead.push_back(id);
        }
        if self.dead.len() > self.limit
            && let Some(oldest) = self.dead.pop_front()
        {
            self.causes.remove(&oldest);
        }
    }

    /// Updates the table from a response or metadata log record. It adds topics that have both a
    /// name and an id, removes deleted topics, and forgets ids reported as unknown. Requests are
    /// ignored.
    ///
    /// DeleteTopics has no ids before version 6, so call [`remove`](Self::remove) for a topic that an
    /// older version deletes.
    ///
    /// # Errors
    /// If `body` is not a message of `schema` in `version`.
    pub fn observe(
        &mut self,
        schema: &'static MessageSchema,
        version: ApiVersion,
        body: &[u8],
    ) -> Result<(), GatewayError> {
        if !matches!(schema.kind, MessageKind::Response | MessageKind::Metadata) {
            return Ok(());
        }
        let mut reader = Reader::new(body, &DecodeOptions::new());
        check_version(&reader, schema, version)?;
        reader.set_version(version, schema.is_flexible(version));
        let roles = Roles::new(schema, version);
        // In these two messages, a topic without an error has been deleted.
        let deletes = matches!(roles.message_name(), "DeleteTopicsResponse" | "RemoveTopicRecord");
        let mut observed = Observed { topics: self, roles, deletes };
        let result = observed.structure(&mut reader, &schema.root, None);
        result.map_err(|error: DecodeError| error.in_message(schema, version).into())
    }

    /// Returns the topic ids in a request or response that are not in this table. To resolve them,
    /// send a Metadata request with those ids.
    ///
    /// # Errors
    /// If `body` is not a message of `schema` in `version`.
    pub fn missing(
        &self,
        schema: &'static MessageSchema,
        version: ApiVersion,
        body: &[u8],
    ) -> Result<BTreeSet<Uuid>, GatewayError> {
        let mut missing = BTreeSet::new();
        rename(schema, version, body, &DecodeOptions::new(), &mut |name| {
            if let NameValue::Uuid(id) = name.value
                && !self.names.contains_key(&id)
            {
                missing.insert(id);
            }
        })?;
        Ok(missing)
    }
}

impl Default for TopicNames {
    fn default() -> Self {
        Self::new()
    }
}

struct Observed<'t> {
    topics: &'t mut TopicNames,
    roles: Roles<'static>,
    deletes: bool,
}

impl Observed<'_> {
    /// Reads a struct. `outer_id` is the topic id of the enclosing struct.
    fn structure(
        &mut self,
        reader: &mut Reader<'_>,
        structure: &'static StructSchema,
        outer_id: Option<Uuid>,
    ) -> Result<(), DecodeError> {
        let fields = Fields::read(reader, structure)?;
        let mut id = None;
        let mut name = None;
        let mut code = ErrorCode::NONE;
        let has_outcome =
            structure.fields.iter().any(|it| self.roles.of(it) == Some(Role::Outcome));
        let role_of_code = if has_outcome { Role::Outcome } else { Role::ErrorCode };
        for (field, mut value) in fields.iter() {
            let reader = &mut value.reader;
            match (self.roles.entity(structure, field), value.ty) {
                (Some(EntityType::TopicId), FieldType::Uuid) => {
                    id = Some(Uuid::from_bytes(reader.take_array()?));
                }
                (Some(EntityType::TopicName), FieldType::String) => {
                    name = match value.null {
                        Null::Never => Some(reader.str()?),
                        Null::Here | Null::Tagged => reader.nullable_str()?,
                    };
                }
                (_, FieldType::Int16) if self.roles.of(field) == Some(role_of_code) => {
                    code = ErrorCode(i16::from_be_bytes(reader.take_array()?));
                }
                _ => {}
            }
        }
        match (id.or(outer_id), name, code) {
            (Some(id), _, ErrorCode::UNKNOWN_TOPIC_ID | ErrorCode::INCONSISTENT_TOPIC_ID) => {
                self.topics.forget(id);
            }
            (Some(id), _, ErrorCode::NONE) if self.deletes => self.topics.remove(id),
            (Some(_), Some(name), ErrorCode::NONE) => {
                if let Some(id) = id {
                    self.topics.insert(id, name);
                }
            }
            _ => {}
        }
        for (_, value) in fields.iter() {
            self.nested(value, id.or(outer_id))?;
        }
        Ok(())
    }

    fn nested(
        &mut self,
        mut value: Encoded<'_>,
        outer_id: Option<Uuid>,
    ) -> Result<(), DecodeError> {
        match value.ty {
            FieldType::Struct(structure) => match value.reader.is_present(value.null)? {
                true => self.structure(&mut value.reader, structure, outer_id),
                false => Ok(()),
            },
            FieldType::Array(element) if element.nested().is_some() => {
                value.elements(|element| self.nested(element, outer_id))
            }
            _ => Ok(()),
        }
    }
}
