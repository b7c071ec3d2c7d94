//! The set of messages that can be identified: Kafka's, and any that were loaded at run time.

use alloc::boxed::Box;
use alloc::collections::{BTreeMap, BTreeSet};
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
    /// Every schema that was added, the latest first.
    added: &'static [&'static MessageSchema],
    /// The schemas that `logs` is built from. Only a record replaces a record here.
    records: &'static [&'static MessageSchema],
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
        records: SCHEMAS,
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
    /// A topic keeps a record type whose replacement is not a record.
    ///
    /// The lookup tables are leaked, like the schemas themselves.
    #[must_use]
    pub fn with(self, new: &[&'static MessageSchema]) -> Self {
        Self { schemas: merged(new, self.schemas), ..self.with_records(new) }
    }

    /// Same as [`with`](Self::with), but changes only how the records of topics are decoded.
    #[must_use]
    pub fn with_records(self, new: &[&'static MessageSchema]) -> Self {
        let records: Vec<_> = new.iter().copied().filter(|new| new.kind.is_record()).collect();
        let records = merged(&records, self.records);
        let logs = self.logs.iter().map(|log| Log { types: log.types_in(records), ..*log });
        let added = [new, self.added].concat().leak();
        Self { added, records, logs: Box::leak(logs.collect()), ..self }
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
    fn types_in(self, records: &[&'static MessageSchema]) -> &'static [RecordType] {
        let of_kind = |kind| {
            let is_of_log = |log: Option<&str>| log.is_none() || log == self.topic;
            let mut only = BTreeMap::new();
            for schema in records.iter().filter(|it| it.kind == kind && is_of_log(it.log)) {
                only.entry(schema.api_key).and_modify(|it| *it = None).or_insert(Some(*schema));
            }
            only
        };
        let types: Vec<_> = match self.framing {
            Framing::Metadata => of_kind(MessageKind::Metadata)
                .into_values()
                .flatten()
                .map(RecordType::alone)
                .collect(),
            Framing::Coordinator => {
                let values = of_kind(MessageKind::CoordinatorValue);
                let pair = |key: &'static MessageSchema| {
                    Some(RecordType::pair(key, (*values.get(&key.api_key)?)?))
                };
                of_kind(MessageKind::CoordinatorKey)
                    .into_values()
                    .flatten()
                    .filter_map(pair)
                    .collect()
            }
        };
        types.leak()
    }
}

/// Returns `new`, followed by the schemas of `old` that it does not replace.
fn merged(
    new: &[&'static MessageSchema],
    old: &[&'static MessageSchema],
) -> &'static [&'static MessageSchema] {
    let names: BTreeSet<&str> = new.iter().map(|schema| schema.name()).collect();
    let mut logs_by_key: BTreeMap<_, BTreeSet<Option<&str>>> = BTreeMap::new();
    for schema in
        new.iter().filter(|it| !matches!(it.kind, MessageKind::Data | MessageKind::Header))
    {
        logs_by_key.entry((schema.kind.as_str(), schema.api_key)).or_default().insert(schema.log);
    }

    let is_replaced = |old: &MessageSchema| {
        let shares_log = |logs: &BTreeSet<_>| {
            old.log.is_none() || logs.contains(&None) || logs.contains(&old.log)
        };
        names.contains(old.name())
            || logs_by_key.get(&(old.kind.as_str(), old.api_key)).is_some_and(shares_log)
    };
    let kept = old.iter().filter(|old| !is_replaced(old));
    new.iter().chain(kept).copied().collect::<Vec<_>>().leak()
}
