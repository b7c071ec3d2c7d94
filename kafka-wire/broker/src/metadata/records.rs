//! Metadata log records. Kafka's record types are used where they exist.
//!
//! Unlike in Kafka, every record has a key, so the metadata log can be compacted like a coordinator
//! log. A removal record is followed by a tombstone for its key.

use bytes::{BufMut, Bytes};
use kafka_coordinator::Record;
use kafka_wire::logs::LogRecords;
use kafka_wire::messages::*;
use kafka_wire::{KafkaMessage, KafkaString, SecretBytes};
use uuid::Uuid;

use crate::error::Error;
use crate::log::batches::encode_error;

/// A metadata change. If the log contains an unknown record type or version, a newer broker has
/// written it, and startup fails.
#[derive(Debug, Clone, KafkaMessage)]
#[kafka(records)]
pub(crate) enum Change {
    Start(StartRecord),
    ProducerIds(ProducerIdsRecord),
    Node(BrokerRegistrationChangeRecord),
    Topic(TopicRecord),
    Partition(PartitionRecord),
    LogStart(LogStartRecord),
    Compacted(CompactedRecord),
    Rewritten(RewrittenRecord),
    Skipped(SkippedRecord),
    RemoveTopic(RemoveTopicRecord),
    Config(ConfigRecord),
    Acl(AccessControlEntryRecord),
    RemoveAcl(RemoveAccessControlEntryRecord),
    Scram(UserScramCredentialRecord),
    RemoveScram(RemoveUserScramCredentialRecord),
    Quota(ClientQuotaRecord),
}

/// Written when a broker claims the store. This record's version is the format version of the whole
/// store.
#[derive(Debug, Clone, KafkaMessage)]
#[kafka(metadata, api_key = 10_000, versions = "0-1", flexible = "0+", log = "__cluster_metadata")]
pub(crate) struct StartRecord {
    /// The epoch in which the broker opens its logs.
    pub(crate) epoch: i64,
    /// The number of startups, including this one.
    pub(crate) starts: i32,
    pub(crate) cluster_id: KafkaString,
    /// The minimum leader epoch of every partition from this startup onward.
    #[kafka(versions = "1+")]
    pub(crate) leader_epoch: i32,
    /// How long this broker, or an earlier one, may keep responding after it is fenced, in
    /// milliseconds. A clean shutdown sets the value to 0.
    #[kafka(versions = "1+")]
    pub(crate) lease_ms: i64,
    /// Since when every broker has stored append times in the index, in Unix milliseconds. Release
    /// 0.1.15 stores none, and resets this field to 0.
    #[kafka(versions = "1+", tagged = 3)]
    pub(crate) append_times_since: i64,
    /// Whether the cluster id was explicitly configured. Release 0.1.3 ignores this field and does
    /// not preserve it.
    #[kafka(versions = "1+", tagged = 0)]
    pub(crate) is_named: bool,
    /// The [identity](crate::Store::identity) of the store at this startup; empty if unknown.
    /// Release 0.1.15 ignores this field and the later ones, and does not preserve them.
    #[kafka(versions = "1+", tagged = 1)]
    pub(crate) store_identity: KafkaString,
    /// Whether the store was restored, and its producers and group members are not all fenced yet.
    #[kafka(versions = "1+", tagged = 2)]
    pub(crate) is_restored: bool,
    /// The secret for the SCRAM salts of unknown users.
    #[kafka(versions = "1+", tagged = 4)]
    pub(crate) decoy_secret: SecretBytes,
}

/// Sets a partition's log start offset.
#[derive(Debug, Clone, KafkaMessage)]
#[kafka(metadata, api_key = 10_001, versions = "0", flexible = "0+", log = "__cluster_metadata")]
pub(crate) struct LogStartRecord {
    pub(crate) topic_id: Uuid,
    pub(crate) partition_id: i32,
    pub(crate) offset: i64,
    /// The byte position of the log start offset. This is the number of bytes appended before the
    /// batch at that offset, plus the number of bytes that compaction has removed from the rest of
    /// the log.
    pub(crate) position: i64,
}

/// Marks a partition as compacted up to `offset`.
#[derive(Debug, Clone, KafkaMessage)]
#[kafka(metadata, api_key = 10_020, versions = "0", flexible = "0+", log = "__cluster_metadata")]
pub(crate) struct CompactedRecord {
    pub(crate) topic_id: Uuid,
    pub(crate) partition_id: i32,
    pub(crate) offset: i64,
    pub(crate) position: i64,
    /// Whether the index was also shrunk. Release 0.1.3 does not shrink indexes and ignores this
    /// field.
    #[kafka(tagged = 0)]
    pub(crate) is_index_shrunk: bool,
}

/// Marks the start of a compaction pass that will rewrite a partition up to `offset`.
#[derive(Debug, Clone, KafkaMessage)]
#[kafka(metadata, api_key = 10_021, versions = "0", flexible = "0+", log = "__cluster_metadata")]
pub(crate) struct RewrittenRecord {
    pub(crate) topic_id: Uuid,
    pub(crate) partition_id: i32,
    pub(crate) offset: i64,
    pub(crate) position: i64,
}

/// All offset ranges of a partition that were skipped because of corruption.
#[derive(Debug, Clone, KafkaMessage)]
#[kafka(metadata, api_key = 10_022, versions = "0", flexible = "0+", log = "__cluster_metadata")]
pub(crate) struct SkippedRecord {
    pub(crate) topic_id: Uuid,
    pub(crate) partition_id: i32,
    pub(crate) ranges: Vec<SkippedOffsets>,
}

#[derive(Debug, Clone, Copy, KafkaMessage)]
pub(crate) struct SkippedOffsets {
    pub(crate) start: i64,
    pub(crate) end: i64,
}

/// A record key. The first encoded byte identifies the variant and is part of the storage format.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Key<'a> {
    Start,
    ProducerIds,
    Node(i32),
    Topic(Uuid),
    Partition(Uuid, i32),
    LogStart(Uuid, i32),
    Compacted(Uuid, i32),
    Rewritten(Uuid, i32),
    Skipped(Uuid, i32),
    /// A deleted topic whose logs are still in the store.
    Removed(Uuid),
    Config(&'a ConfigRecord),
    Acl(Uuid),
    Scram(&'a str, i8),
    Quota(&'a ClientQuotaRecord),
}

/// The `StartRecord` version to write, which is also the store's format version. A broker that does
/// not know this version refuses to open the store.
const FORMAT: i16 = 1;
const REMOVED: u8 = 6;

/// An invalid username. The removal of its credential gets no tombstone, so that record stays in
/// snapshots and shows that the store has had users. Older releases replay it as a no-op.
pub(crate) const NO_USER: &str = "";

impl Change {
    /// Encodes the record, followed by a tombstone if it permanently removes something.
    pub(crate) fn encode(&self, records: &mut Vec<Record>) -> Result<(), Error> {
        let (key, is_removal) = match self {
            Self::Start(_) => (Key::Start, false),
            Self::ProducerIds(_) => (Key::ProducerIds, false),
            Self::Node(node) => (Key::Node(node.broker_id), false),
            Self::Topic(topic) => (Key::Topic(topic.topic_id), false),
            Self::Partition(record) => {
                (Key::Partition(record.topic_id, record.partition_id), false)
            }
            Self::LogStart(record) => (Key::LogStart(record.topic_id, record.partition_id), false),
            Self::Compacted(record) => {
                (Key::Compacted(record.topic_id, record.partition_id), false)
            }
            Self::Rewritten(record) => {
                (Key::Rewritten(record.topic_id, record.partition_id), false)
            }
            Self::Skipped(record) => (Key::Skipped(record.topic_id, record.partition_id), false),
            // The topic's tombstones are written once its logs are deleted.
            Self::RemoveTopic(topic) => (Key::Removed(topic.topic_id), false),
            Self::Config(config) => (Key::Config(config), config.value.is_none()),
            Self::Acl(acl) => (Key::Acl(acl.id), false),
            Self::RemoveAcl(acl) => (Key::Acl(acl.id), true),
            Self::Scram(user) => (Key::Scram(&user.name, user.mechanism), false),
            Self::RemoveScram(user) => {
                (Key::Scram(&user.name, user.mechanism), user.name != NO_USER)
            }
            Self::Quota(quota) => (Key::Quota(quota), quota.remove),
        };

        let version = if matches!(self, Self::Start(_)) { FORMAT } else { 0 };
        let value = self.to_bytes(version).map_err(encode_error)?.value;
        records.push(Record { key: key.to_bytes(), value });
        records.extend(is_removal.then(|| key.tombstone()));
        Ok(())
    }
}

impl Key<'_> {
    pub(crate) fn tombstone(self) -> Record {
        Record { key: self.to_bytes(), value: None }
    }

    /// Returns the topic id if `key` is an encoded `Removed` key.
    pub(crate) fn removed_topic(key: &[u8]) -> Option<Uuid> {
        Uuid::from_slice(key.strip_prefix(&[REMOVED])?).ok()
    }

    fn to_bytes(self) -> Bytes {
        let key = |kind: u8, parts: &[&[u8]]| [&[kind][..], &parts.concat()].concat();
        let bytes = match self {
            Self::Start => key(0, &[]),
            Self::ProducerIds => key(1, &[]),
            Self::Node(id) => key(2, &[&id.to_be_bytes()]),
            Self::Topic(id) => key(3, &[id.as_bytes()]),
            Self::Partition(id, index) => key(4, &[id.as_bytes(), &index.to_be_bytes()]),
            Self::LogStart(id, index) => key(5, &[id.as_bytes(), &index.to_be_bytes()]),
            Self::Compacted(id, index) => key(20, &[id.as_bytes(), &index.to_be_bytes()]),
            Self::Rewritten(id, index) => key(21, &[id.as_bytes(), &index.to_be_bytes()]),
            Self::Skipped(id, index) => key(22, &[id.as_bytes(), &index.to_be_bytes()]),
            Self::Removed(id) => key(REMOVED, &[id.as_bytes()]),
            Self::Config(config) => {
                let names = texts([Some(&config.resource_name), Some(&config.name)]);
                key(7, &[&config.resource_type.to_be_bytes(), &names])
            }
            Self::Acl(id) => key(8, &[id.as_bytes()]),
            Self::Scram(name, mechanism) => key(9, &[&mechanism.to_be_bytes(), name.as_bytes()]),
            Self::Quota(quota) => {
                let parts = quota.entity.iter();
                let entity =
                    parts.flat_map(|part| [Some(&part.entity_type), part.entity_name.as_ref()]);
                key(10, &[&texts(entity.chain([Some(&quota.key)]))])
            }
        };
        bytes.into()
    }
}

/// Concatenates strings, ending each with a byte that never occurs in UTF-8. A null string gets a
/// different terminator, so that it cannot be confused with an empty string.
fn texts<'a>(texts: impl IntoIterator<Item = Option<&'a KafkaString>>) -> Vec<u8> {
    let mut bytes = Vec::new();
    for text in texts {
        bytes.put_slice(text.map_or(&[], |text| text.as_bytes()));
        bytes.put_u8(if text.is_some() { 0xff } else { 0xfe });
    }
    bytes
}
