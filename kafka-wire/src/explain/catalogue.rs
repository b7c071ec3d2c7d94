//! The set of messages that can be identified: Kafka's, and any that were loaded at run time.

use alloc::boxed::Box;
use alloc::vec::Vec;
use core::{fmt, ptr};

use crate::api_key::ApiKey;
use crate::logs::{
    CLUSTER_METADATA, CONSUMER_OFFSETS, ClusterMetadataRecord, ConsumerOffsetsRecord, Framing,
    LogRecords, REMOTE_LOG_METADATA, RecordType, RemoteLogMetadataRecord, SHARE_GROUP_STATE,
    ShareGroupStateRecord, TRANSACTION_STATE, TransactionStateRecord,
};
use crate::messages::SCHEMAS;
use crate::schema::{MessageKind, MessageSchema};

/// Kafka's messages, extended or overridden by other schemas.
#[derive(Clone, Copy)]
pub struct Catalogue {
    /// All schemas, starting with the added ones.
    schemas: &'static [&'static MessageSchema],
    added: &'static [&'static MessageSchema],
    logs: &'static [Log],
}

/// The record format of a log, with its known record types.
#[derive(Debug, Clone, Copy)]
pub(super) struct Log {
    /// The name of one of Kafka's internal topics. `None` stands for all other topics.
    pub(super) topic: Option<&'static str>,
    pub(super) framing: Framing,
    pub(super) types: &'static [RecordType],
}

impl Catalogue {
    /// Kafka's messages only.
    pub const KAFKA: Self = Self {
        schemas: SCHEMAS,
        added: &[],
        logs: &[
            Log::of::<ClusterMetadataRecord>(CLUSTER_METADATA),
            Log::of::<RemoteLogMetadataRecord>(REMOTE_LOG_METADATA),
            Log::of::<ConsumerOffsetsRecord>(CONSUMER_OFFSETS),
            Log::of::<TransactionStateRecord>(TRANSACTION_STATE),
            Log::of::<ShareGroupStateRecord>(SHARE_GROUP_STATE),
            Log { topic: None, framing: Framing::Metadata, types: &[] },
            Log { topic: None, framing: Framing::Coordinator, types: &[] },
        ],
    };

    /// Adds `new`, and removes the messages with the same name, or with the same kind and API key.
    /// A record schema with a `log` applies to that topic only; one without applies to every topic.
    ///
    /// The lookup tables are leaked, like the schemas themselves.
    #[must_use]
    pub fn with(self, new: &[&'static MessageSchema]) -> Self {
        let merged = |old: &[&'static MessageSchema]| -> &'static [&'static MessageSchema] {
            let kept = old.iter().filter(|old| !new.iter().any(|new| replaces(new, old)));
            new.iter().chain(kept).copied().collect::<Vec<_>>().leak()
        };
        let schemas = merged(self.schemas);
        let logs = self.logs.iter().map(|log| Log { types: log.types_in(schemas), ..*log });
        Self { schemas, added: merged(self.added), logs: Box::leak(logs.collect()) }
    }

    /// The schemas of all messages.
    #[must_use]
    pub fn schemas(self) -> &'static [&'static MessageSchema] {
        self.schemas
    }

    /// Whether `schema` was added by [`with`](Self::with).
    #[must_use]
    pub fn is_added(self, schema: &MessageSchema) -> bool {
        self.added.iter().any(|added| ptr::eq(*added, schema))
    }

    /// The schema of the message called `name`.
    #[must_use]
    pub fn named(self, name: &str) -> Option<&'static MessageSchema> {
        self.schemas.iter().copied().find(|schema| schema.name() == name)
    }

    /// The schema of an API's request.
    #[must_use]
    pub fn request(self, key: ApiKey) -> Option<&'static MessageSchema> {
        self.of_api(MessageKind::Request, key)
    }

    /// The schema of an API's response.
    #[must_use]
    pub fn response(self, key: ApiKey) -> Option<&'static MessageSchema> {
        self.of_api(MessageKind::Response, key)
    }

    pub(super) fn of_api(self, kind: MessageKind, key: ApiKey) -> Option<&'static MessageSchema> {
        let mut schemas = self.schemas.iter().copied();
        schemas.find(|schema| schema.kind == kind && schema.api_key == Some(key.0))
    }

    pub(super) fn added(self) -> &'static [&'static MessageSchema] {
        self.added
    }

    /// Returns the added schema with the same name as one of Kafka's, or else Kafka's.
    pub(super) fn current(self, kafka: &'static MessageSchema) -> &'static MessageSchema {
        self.added.iter().copied().find(|added| added.name() == kafka.name()).unwrap_or(kafka)
    }

    /// The format of a record of `topic` with this key. Outside Kafka's internal topics, the key
    /// decides: a coordinator record's key starts with its record type.
    pub(super) fn log(self, topic: Option<&str>, key: Option<&[u8]>) -> Option<Log> {
        let record_type = key.and_then(<[u8]>::first_chunk).copied().map(i16::from_be_bytes);
        let fits = |log: &Log| match (log.topic, log.framing) {
            (Some(_), _) => log.topic == topic,
            (None, Framing::Metadata) => false,
            (None, Framing::Coordinator) => record_type.and_then(|ty| log.find(ty)).is_some(),
        };
        let mut logs = self.logs.iter().copied();
        let is_other = |log: &Log| log.topic.is_none() && log.framing == Framing::Metadata;
        logs.clone().find(fits).or_else(|| logs.find(is_other).filter(|log| !log.types.is_empty()))
    }
}

impl Default for Catalogue {
    fn default() -> Self {
        Self::KAFKA
    }
}

impl fmt::Debug for Catalogue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(self.added.iter().map(|schema| schema.name())).finish()
    }
}

impl Log {
    const fn of<'de, R: LogRecords<'de>>(topic: &'static str) -> Self {
        Self { topic: Some(topic), framing: R::FRAMING, types: R::TYPES }
    }

    pub(super) fn find(self, record_type: i16) -> Option<&'static RecordType> {
        self.types.iter().find(|row| row.record_type == record_type)
    }

    /// Collects this log's record types. A type that several schemas claim is left out, because
    /// the wrong one could decode a record by chance.
    fn types_in(self, schemas: &[&'static MessageSchema]) -> &'static [RecordType] {
        let of_log = || {
            schemas
                .iter()
                .copied()
                .filter(|schema| schema.log.is_none() || schema.log == self.topic)
        };
        let only = |kind, api_key| {
            let mut found = of_log().filter(|it| it.kind == kind && it.api_key == api_key);
            found.next().filter(|_| found.next().is_none())
        };
        let row = |schema: &'static MessageSchema| match (self.framing, schema.kind) {
            (Framing::Metadata, MessageKind::Metadata) => {
                only(schema.kind, schema.api_key).map(RecordType::alone)
            }
            (Framing::Coordinator, MessageKind::CoordinatorKey) => Some(RecordType::pair(
                only(schema.kind, schema.api_key)?,
                only(MessageKind::CoordinatorValue, schema.api_key)?,
            )),
            _ => None,
        };
        of_log().filter_map(row).collect::<Vec<_>>().leak()
    }
}

fn replaces(new: &MessageSchema, old: &MessageSchema) -> bool {
    let has_key = !matches!(new.kind, MessageKind::Data | MessageKind::Header);
    let shares_log = new.log.is_none() || old.log.is_none() || new.log == old.log;
    new.name() == old.name()
        || has_key && shares_log && (new.kind, new.api_key) == (old.kind, old.api_key)
}
