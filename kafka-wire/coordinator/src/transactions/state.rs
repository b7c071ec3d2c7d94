//! The state of one transactional id, and its record.

use std::collections::{BTreeMap, BTreeSet};

use kafka_wire::messages::transaction_log_record::PartitionsSchema;
use kafka_wire::messages::{TransactionLogKey, TransactionLogValue};
use kafka_wire::{EncodeError, ErrorCode, KafkaString, TaggedFields};

use super::marker::Protocol;
use crate::{Mark, Producer, Record, Timestamp};

/// Kafka's state names, indexed by their number in a log record. The last two are never stored.
pub(super) const STATUS_NAMES: [&str; 8] = [
    "Empty",
    "Ongoing",
    "PrepareCommit",
    "PrepareAbort",
    "CompleteCommit",
    "CompleteAbort",
    "Dead",
    "PrepareEpochFence",
];

/// The highest epoch that is issued to a producer. The next epoch, `i16::MAX`, is reserved for the
/// marker that fences that producer.
pub(super) const LAST_EPOCH: i16 = i16::MAX - 1;

/// The tag numbers of the fields that this crate adds to Kafka's transaction log record. They are
/// high to avoid Kafka's own tags, and must not change because they are persisted.
const RETIRED_ID_TAG: u32 = 10_000;
const LAST_EPOCH_TAG: u32 = 10_001;

/// The estimated memory per transactional id, topic and partition, excluding names.
const ID_BYTES: usize = 400;
const TOPIC_BYTES: usize = 160;
const PARTITION_BYTES: usize = 12;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Status {
    /// The producer has not begun a transaction since InitProducerId.
    Empty,
    Ongoing,
    /// The outcome is decided, and markers are being written.
    Ending {
        committed: bool,
    },
    Ended {
        committed: bool,
    },
}

impl Status {
    fn number(self) -> i8 {
        match self {
            Self::Empty => 0,
            Self::Ongoing => 1,
            Self::Ending { committed } => 3 - i8::from(committed),
            Self::Ended { committed } => 5 - i8::from(committed),
        }
    }

    fn of_number(number: i8) -> Option<Self> {
        match number {
            0 => Some(Self::Empty),
            1 => Some(Self::Ongoing),
            2 | 3 => Some(Self::Ending { committed: number == 2 }),
            4 | 5 => Some(Self::Ended { committed: number == 4 }),
            _ => None,
        }
    }

    pub(super) fn name(self) -> &'static str {
        STATUS_NAMES.get(usize::from(self.number().unsigned_abs())).copied().unwrap_or_default()
    }
}

#[derive(Debug, Clone)]
pub(super) struct Transaction {
    pub(super) producer: Producer,
    /// The producer id before the last state change. When a producer runs out of epochs, it gets a
    /// new id, and this field is used to recognize a retry that still has the old id.
    pub(super) previous_id: i64,
    /// The new producer id, if any, that replaces the current id once the transaction's markers are
    /// written.
    pub(super) next_id: Option<i64>,
    /// The epoch before the last bump, or `None` if a producer with that epoch is not allowed to
    /// recover (KIP-360). Kafka's log record has no field for this value. If the current epoch is
    /// 0, this epoch belongs to the previous producer id.
    pub(super) last_epoch: Option<i16>,
    /// The previous producer id, if `TransactionConfig::renews_producer_ids` is enabled and the id
    /// has been replaced. `None` if the id has never been renewed.
    pub(super) retired_id: Option<i64>,
    /// Whether an earlier coordinator allocated the producer id. If so, the log may have been
    /// restored from a backup, and epochs above the stored one may already have been issued.
    pub(super) is_inherited: bool,
    pub(super) timeout_ms: i32,
    pub(super) status: Status,
    /// The transaction's partitions. Once it is ending, only those that still need a marker remain.
    pub(super) partitions: BTreeMap<KafkaString, BTreeSet<i32>>,
    pub(super) started: Timestamp,
    pub(super) updated: Timestamp,
    pub(super) protocol: Protocol,
    /// A serial number that is copied into `Markers`. It distinguishes this transaction's markers
    /// from the markers of earlier transactions. It is 0 in a replayed state until markers are
    /// requested.
    pub(super) serial: u64,
    /// The write that stores this state. A replayed state has the default mark, which is durable.
    pub(super) mark: Mark,
}

impl Transaction {
    pub(super) fn new(producer: Producer, timeout_ms: i32) -> Self {
        Self {
            producer,
            previous_id: producer.id,
            next_id: None,
            last_epoch: None,
            retired_id: None,
            is_inherited: false,
            timeout_ms,
            status: Status::Empty,
            partitions: BTreeMap::new(),
            started: -1,
            updated: -1,
            protocol: Protocol::V1,
            serial: 0,
            mark: Mark::default(),
        }
    }

    /// Returns a copy with a new status, for the caller to modify and store.
    pub(super) fn successor(&self, status: Status) -> Self {
        Self { status, previous_id: self.producer.id, ..self.clone() }
    }

    /// Checks that `producer` is the current owner of the transactional id.
    ///
    /// A wrong producer id normally gets `INVALID_PRODUCER_ID_MAPPING`. Once the producer id has
    /// been renewed, a wrong id may belong to a former owner, so it gets `PRODUCER_FENCED` instead.
    /// Kafka returns `PRODUCER_FENCED` to former owners, and Flink relies on that.
    pub(super) fn check_owner(&self, producer: Producer) -> Result<(), ErrorCode> {
        if producer.id != self.producer.id && self.retired_id.is_none() {
            return Err(ErrorCode::INVALID_PRODUCER_ID_MAPPING);
        }
        if producer != self.producer {
            return Err(ErrorCode::PRODUCER_FENCED);
        }
        Ok(())
    }

    /// Whether `producer` is retrying the request that renewed its producer id.
    ///
    /// This must return `true` only while the current epoch is 0. At any later epoch, `last_epoch`
    /// belongs to the new producer id. A zombie producer whose epoch happened to match would then
    /// receive the current producer id and epoch.
    pub(super) fn has_missed_renewal(&self, producer: Producer) -> bool {
        self.producer.epoch == 0
            && self.retired_id == Some(producer.id)
            && self.last_epoch == Some(producer.epoch)
    }

    /// Whether `producer` is already using its new producer id, although the markers for the old id
    /// are still being written.
    pub(super) fn is_ahead_of_markers(&self, producer: Producer) -> bool {
        self.retired_id.is_some() && self.next_id == Some(producer.id)
    }

    pub(super) fn has(&self, topic: &str, partition: i32) -> bool {
        self.partitions.get(topic).is_some_and(|partitions| partitions.contains(&partition))
    }

    pub(super) fn check_added(&self, topic: &str, partition: i32) -> Result<(), ErrorCode> {
        if self.has(topic, partition) { Ok(()) } else { Err(ErrorCode::TRANSACTION_ABORTABLE) }
    }

    /// Removes a partition, and returns the reduction in [`size`](Self::size).
    pub(super) fn remove(&mut self, topic: &str, partition: i32) -> usize {
        let Some(partitions) = self.partitions.get_mut(topic) else { return 0 };
        let freed = if partitions.remove(&partition) { PARTITION_BYTES } else { 0 };
        if !partitions.is_empty() {
            return freed;
        }
        self.partitions.remove(topic);
        freed + TOPIC_BYTES + topic.len()
    }

    /// The estimated memory use of the partition list.
    pub(super) fn partitions_size(&self) -> usize {
        let topics = self.partitions.iter();
        topics
            .map(|(topic, indexes)| TOPIC_BYTES + topic.len() + PARTITION_BYTES * indexes.len())
            .sum()
    }

    /// The estimated total memory use, including the transactional id and its timer.
    pub(super) fn size(&self, id: &str) -> usize {
        ID_BYTES + id.len() + self.partitions_size()
    }

    /// Encodes the state as Kafka's transaction log record. If `with_own_fields` is set, the record
    /// also has this crate's tagged fields for `retired_id` and `last_epoch`.
    pub(super) fn to_record(
        &self,
        id: &KafkaString,
        with_own_fields: bool,
    ) -> Result<Record, EncodeError> {
        let partitions = self.partitions.iter().map(|(topic, partitions)| PartitionsSchema {
            topic: topic.clone(),
            partition_ids: partitions.iter().copied().collect(),
            ..Default::default()
        });

        let mut value = TransactionLogValue {
            producer_id: self.producer.id,
            previous_producer_id: self.previous_id,
            next_producer_id: self.next_id.unwrap_or(-1),
            producer_epoch: self.producer.epoch,
            transaction_timeout_ms: self.timeout_ms,
            transaction_status: self.status.number(),
            transaction_partitions: (self.status != Status::Empty).then(|| partitions.collect()),
            transaction_last_update_timestamp_ms: self.updated,
            transaction_start_timestamp_ms: self.started,
            client_transaction_version: self.protocol.level().into(),
            ..Default::default()
        };
        if let Some(id) = self.retired_id.filter(|_| with_own_fields) {
            value.unknown_tagged_fields.insert(RETIRED_ID_TAG, id.to_be_bytes().to_vec());
        }
        if let Some(epoch) = self.last_epoch.filter(|_| with_own_fields) {
            value.unknown_tagged_fields.insert(LAST_EPOCH_TAG, epoch.to_be_bytes().to_vec());
        }
        Record::new(&TransactionLogKey { transactional_id: id.clone() }, &value, 1)
    }

    /// Builds the state from a stored record. Returns `None` for a status that Kafka never stores.
    pub(super) fn from_value(value: TransactionLogValue) -> Option<Self> {
        let producer = Producer { id: value.producer_id, epoch: value.producer_epoch };
        let topics = value.transaction_partitions.into_iter().flatten();
        let topics = topics.filter(|topic| !topic.partition_ids.is_empty());
        let topics =
            topics.map(|topic| (owned(&topic.topic), topic.partition_ids.into_iter().collect()));
        let tagged_fields = &value.unknown_tagged_fields;
        Some(Self {
            retired_id: own_field(tagged_fields, RETIRED_ID_TAG).map(i64::from_be_bytes),
            last_epoch: own_field(tagged_fields, LAST_EPOCH_TAG).map(i16::from_be_bytes),
            is_inherited: true,
            previous_id: value.previous_producer_id,
            next_id: Some(value.next_producer_id).filter(|id| *id >= 0),
            status: Status::of_number(value.transaction_status)?,
            partitions: topics.collect(),
            started: value.transaction_start_timestamp_ms,
            updated: value.transaction_last_update_timestamp_ms,
            protocol: Protocol::of_level(value.client_transaction_version),
            ..Self::new(producer, value.transaction_timeout_ms)
        })
    }
}

fn own_field<const N: usize>(fields: &TaggedFields, tag: u32) -> Option<[u8; N]> {
    fields.get(tag)?.first_chunk().copied()
}

/// Copies a string, so that the state does not keep a request frame alive.
pub(super) fn owned(text: &str) -> KafkaString {
    text.into()
}
