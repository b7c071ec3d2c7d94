//! OffsetCommit and TxnOffsetCommit.

use kafka_wire::messages::offset_commit::{
    OffsetCommitResponsePartition, OffsetCommitResponseTopic,
};
use kafka_wire::messages::txn_offset_commit::{
    TxnOffsetCommitResponsePartition, TxnOffsetCommitResponseTopic,
};
use kafka_wire::messages::{
    OffsetCommitKey, OffsetCommitRequest, OffsetCommitResponse, OffsetCommitValue,
    TxnOffsetCommitRequest, TxnOffsetCommitResponse,
};
use kafka_wire::{ApiVersion, ErrorCode, KafkaString};

use crate::Producer;
use crate::groups::assignor::Partition;
use crate::groups::client::{Client, Resource};
use crate::groups::committer::Committer;
use crate::groups::coordinator::Coordinator;
use crate::groups::group::Kind;
use crate::transactions::Protocol;

use super::{Place, find_partition, find_topic, size};

/// The first OffsetCommit version that supports the error codes of KIP-848.
const KNOWS_EPOCHS: ApiVersion = 9;
/// The first OffsetCommit version that identifies topics by id.
const TOPIC_IDS: ApiVersion = 10;
/// The first TxnOffsetCommit version that supports the error codes of KIP-848 and identifies topics
/// by id.
const TXN_EPOCHS_AND_IDS: ApiVersion = 6;

/// The record version used to store an offset that has no expiry timestamp.
const RECORD_VERSION: ApiVersion = 4;
/// The record version used to store an offset that has an expiry timestamp, because no other
/// version has that field. This version has no leader epoch or topic id.
const EXPIRING_RECORD_VERSION: ApiVersion = 1;

/// The maximum number of bytes that one commit may spend on copies of the group id. Each offset
/// record repeats the id, so this limits the id's length times the number of offsets. The value is
/// Kafka's maximum batch size. Group ids of up to `ORDINARY_ID` bytes are exempt.
const MAX_REPEATED_BYTES: usize = 1 << 20;
const ORDINARY_ID: usize = 255;

/// The errors which indicate that a transaction cannot accept offsets.
const TRANSACTION_ERRORS: [ErrorCode; 5] = [
    ErrorCode::INVALID_PRODUCER_EPOCH,
    ErrorCode::INVALID_PRODUCER_ID_MAPPING,
    ErrorCode::INVALID_TXN_STATE,
    ErrorCode::PRODUCER_FENCED,
    ErrorCode::TRANSACTION_ABORTABLE,
];

/// The offset to commit for one partition, or the reason it was rejected.
type Entry = Result<(Place, OffsetCommitValue), ErrorCode>;

/// Handles OffsetCommit or TxnOffsetCommit. This is a macro because their topic and partition types
/// are distinct but have the same fields.
macro_rules! commit {
    ($self:ident, $client:ident, $request:ident, $topic:ident, $partition:ident;
     $admitted:expr, $verified:expr, $committer:expr, $by_id:expr, $expires:expr) => {{
        let mut entries = Vec::new();
        for requested in &$request.topics {
            let id = $by_id.then_some(requested.topic_id);
            let topic =
                $admitted.and_then(|()| find_topic(&$self.cx.topics, $client, &requested.name, id));
            entries.extend(requested.partitions.iter().map(|partition| -> Entry {
                let value = OffsetCommitValue {
                    offset: partition.committed_offset,
                    leader_epoch: partition.committed_leader_epoch,
                    metadata: partition.committed_metadata.clone().unwrap_or_default(),
                    commit_timestamp: $self.cx.now,
                    expire_timestamp: $expires,
                    topic_id: topic?.id,
                    ..Default::default()
                };
                let place = find_partition(topic?, partition.partition_index)?;
                $verified.map(|()| (place, value))
            }));
        }

        let mut codes = $self.commit_entries(&$request.group_id, &$committer, entries).into_iter();
        let mut topics = Vec::new();
        for requested in $request.topics.into_iter().filter(|topic| !topic.partitions.is_empty()) {
            let partitions =
                requested.partitions.iter().zip(&mut codes).map(|(entry, error_code)| $partition {
                    partition_index: entry.partition_index,
                    error_code,
                    ..Default::default()
                });
            let name = requested.name;
            let topic_id = requested.topic_id;
            let partitions = partitions.collect();
            topics.push($topic { name, topic_id, partitions, ..Default::default() });
        }
        topics
    }};
}

impl Coordinator {
    pub(in crate::groups) fn commit(
        &mut self,
        client: &Client<'_>,
        version: ApiVersion,
        request: OffsetCommitRequest,
    ) -> OffsetCommitResponse {
        let admitted = client.admit(Resource::Group(&request.group_id));
        let committer = Committer {
            member_id: &request.member_id,
            instance_id: request.group_instance_id.as_deref(),
            epoch: request.generation_id_or_member_epoch,
            producer: None,
            knows_epochs: version >= KNOWS_EPOCHS,
        };

        let expires = match request.retention_time_ms {
            -1 => -1,
            retention => self.cx.now.saturating_add(retention),
        };
        let topics = commit!(
            self, client, request, OffsetCommitResponseTopic, OffsetCommitResponsePartition;
            admitted, Ok(()), committer, version >= TOPIC_IDS, expires
        );
        OffsetCommitResponse { topics, ..Default::default() }
    }

    pub(in crate::groups) fn commit_in_transaction(
        &mut self,
        client: &Client<'_>,
        version: ApiVersion,
        request: TxnOffsetCommitRequest,
    ) -> TxnOffsetCommitResponse {
        let id = &request.transactional_id;
        let group = &request.group_id;
        let producer = Producer { id: request.producer_id, epoch: request.producer_epoch };
        let verified = client
            .admit(Resource::Group(group))
            .and_then(|()| client.admit(Resource::Transaction { id, producer, group }))
            .and_then(|()| {
                let protocol = Protocol::of_txn_offset_commit(version);
                client.guard.map_or(Ok(()), |guard| self.markers.check(guard, producer, protocol))
            });
        // As in Kafka, topic errors take precedence over transaction state errors.
        let admitted = match verified {
            Err(code) if TRANSACTION_ERRORS.contains(&code) => Ok(()),
            other => other,
        };

        let committer = Committer {
            member_id: &request.member_id,
            instance_id: request.group_instance_id.as_deref(),
            epoch: request.generation_id_or_member_epoch,
            producer: Some(producer),
            knows_epochs: version >= TXN_EPOCHS_AND_IDS,
        };
        let topics = commit!(
            self, client, request, TxnOffsetCommitResponseTopic, TxnOffsetCommitResponsePartition;
            admitted, verified, committer, version >= TXN_EPOCHS_AND_IDS, -1
        );
        TxnOffsetCommitResponse { topics, ..Default::default() }
    }

    /// Validates the committer and commits the valid entries. Returns one error code per entry.
    fn commit_entries(
        &mut self,
        id: &KafkaString,
        committer: &Committer<'_>,
        entries: Vec<Entry>,
    ) -> Vec<ErrorCode> {
        let any = entries.iter().any(Result::is_ok);
        let admitted = if any { self.admit_committer(id, committer, &entries) } else { Ok(()) };
        let commit = |entry: Entry| {
            let (place, value) = entry?;
            admitted?;
            self.commit_offset(id, committer.producer, place, value)
        };
        entries.into_iter().map(commit).map(|result| ErrorCode::of(&result)).collect()
    }

    fn admit_committer(
        &mut self,
        id: &KafkaString,
        committer: &Committer<'_>,
        entries: &[Entry],
    ) -> Result<(), ErrorCode> {
        if id.is_empty() && committer.producer.is_some() {
            return Err(ErrorCode::INVALID_GROUP_ID);
        }
        let count = entries.iter().flatten().count();
        if id.len() > ORDINARY_ID && count.saturating_mul(id.len()) > MAX_REPEATED_BYTES {
            return Err(ErrorCode::INVALID_COMMIT_OFFSET_SIZE);
        }

        self.await_unlisted_member(id, committer.epoch);
        match self.groups.get(id).map(|group| &group.kind) {
            Some(Kind::Classic(group)) => group.admit_commit(&mut self.cx, committer),
            Some(Kind::Consumer(group)) => {
                let fitting = entries.iter().flatten().filter(|(_, value)| self.fits(value));
                let partitions = fitting
                    .map(|(place, value)| Partition { topic: value.topic_id, index: place.1 });
                group.admit_commit(committer, partitions)
            }
            // The first offset creates the group.
            None if committer.epoch < 0 => {
                let sizes = entries
                    .iter()
                    .flatten()
                    .map(|(place, value)| size(id, &place.0, &value.metadata));
                self.check_capacity(id, sizes.sum()).or(Err(ErrorCode::INVALID_COMMIT_OFFSET_SIZE))
            }
            // The sender claims to be a member of a group that does not exist.
            None if committer.knows_epochs => Err(ErrorCode::GROUP_ID_NOT_FOUND),
            None => Err(ErrorCode::ILLEGAL_GENERATION),
        }
    }

    /// Whether the offset's metadata is within `offset.metadata.max.bytes`. Despite the setting's
    /// name, Kafka counts UTF-16 code units.
    fn fits(&self, value: &OffsetCommitValue) -> bool {
        let max = usize::try_from(self.cx.config.offset_metadata_max_bytes).unwrap_or(0);
        value.metadata.len() <= max || value.metadata.encode_utf16().count() <= max
    }

    fn commit_offset(
        &mut self,
        id: &KafkaString,
        producer: Option<Producer>,
        place: Place,
        mut value: OffsetCommitValue,
    ) -> Result<(), ErrorCode> {
        if !self.fits(&value) {
            return Err(ErrorCode::OFFSET_METADATA_TOO_LARGE);
        }

        let old = self.groups.get(id).and_then(|group| match producer {
            Some(producer) => group.offsets.pending.get(&place)?.get(&producer.id),
            None => group.offsets.committed.get(&place),
        });
        let memory_check =
            self.cx.memory.check(size(id, &place.0, &value.metadata), old.map(|old| &old.charge));
        memory_check.or(Err(ErrorCode::INVALID_COMMIT_OFFSET_SIZE))?;

        let expires = value.expire_timestamp != -1;
        if expires {
            value.leader_epoch = -1;
            value.topic_id = uuid::Uuid::nil();
        }

        let version = if expires { EXPIRING_RECORD_VERSION } else { RECORD_VERSION };
        let key = OffsetCommitKey { group: id.clone(), topic: place.0, partition: place.1 };
        self.cx.write(&key, &value, version);
        self.cx.producer = producer;
        self.apply_offset(key, Some(value), producer.map(|producer| producer.id));
        Ok(())
    }
}
