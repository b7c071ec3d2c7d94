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
use crate::groups::coordinator::Coordinator;
use crate::groups::group::Kind;
use crate::transactions::Protocol;

use super::{Place, find_place, find_topic, size};

/// The sender of a commit.
pub(in crate::groups) struct Committer<'a> {
    pub(in crate::groups) member_id: &'a str,
    pub(in crate::groups) instance_id: Option<&'a str>,
    /// The generation or member epoch; negative outside the group.
    pub(in crate::groups) epoch: i32,
    pub(in crate::groups) producer: Option<Producer>,
    /// Whether the request's version has the error codes of KIP-848.
    pub(in crate::groups) knows_epochs: bool,
}

impl Committer<'_> {
    /// Whether it is a transaction that names no member, as all did before KIP-447.
    pub(in crate::groups) fn is_bare_producer(&self) -> bool {
        let is_anonymous = self.member_id.is_empty() && self.instance_id.is_none();
        self.producer.is_some() && self.epoch < 0 && is_anonymous
    }
}

/// The offset for one partition of a request, until something refuses it.
type Entry = Result<(Place, OffsetCommitValue), ErrorCode>;

/// Serves either API. Their topics and partitions are different types with the same fields.
macro_rules! commit {
    ($self:ident, $client:ident, $request:ident, $topic:ident, $partition:ident;
     $admitted:expr, $who:expr, $by_id:expr, $expires:expr) => {{
        let mut entries = Vec::new();
        for asked in &$request.topics {
            let id = $by_id.then_some(asked.topic_id);
            let topic =
                $admitted.and_then(|()| find_topic(&$self.cx.topics, $client, &asked.name, id));
            entries.extend(asked.partitions.iter().map(|partition| -> Entry {
                let value = OffsetCommitValue {
                    offset: partition.committed_offset,
                    leader_epoch: partition.committed_leader_epoch,
                    metadata: partition.committed_metadata.clone().unwrap_or_default(),
                    commit_timestamp: $self.cx.now,
                    expire_timestamp: $expires,
                    topic_id: topic?.id,
                    ..Default::default()
                };
                Ok((find_place(topic?, partition.partition_index)?, value))
            }));
        }
        let mut codes = $self.commit_entries(&$request.group_id, &$who, entries).into_iter();
        let mut topics = Vec::new();
        for asked in $request.topics.into_iter().filter(|topic| !topic.partitions.is_empty()) {
            let partitions =
                asked.partitions.iter().zip(&mut codes).map(|(one, error_code)| $partition {
                    partition_index: one.partition_index,
                    error_code,
                    ..Default::default()
                });
            let (name, topic_id, partitions) = (asked.name, asked.topic_id, partitions.collect());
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
        let who = Committer {
            member_id: &request.member_id,
            instance_id: request.group_instance_id.as_deref(),
            epoch: request.generation_id_or_member_epoch,
            producer: None,
            knows_epochs: version >= 9,
        };
        let expires = match request.retention_time_ms {
            -1 => -1,
            retention => self.cx.now.saturating_add(retention),
        };
        let topics = commit!(
            self, client, request, OffsetCommitResponseTopic, OffsetCommitResponsePartition;
            admitted, who, version >= 10, expires
        );
        OffsetCommitResponse { topics, ..Default::default() }
    }

    pub(in crate::groups) fn commit_in_transaction(
        &mut self,
        client: &Client<'_>,
        version: ApiVersion,
        request: TxnOffsetCommitRequest,
    ) -> TxnOffsetCommitResponse {
        let (id, group) = (&request.transactional_id, &request.group_id);
        let producer = Producer { id: request.producer_id, epoch: request.producer_epoch };
        let admitted = client
            .admit(Resource::Group(group))
            .and_then(|()| client.admit(Resource::Transaction { id, producer, group }))
            .and_then(|()| {
                let protocol = Protocol::of_txn_offset_commit(version);
                client.guard.map_or(Ok(()), |guard| self.markers.check(guard, producer, protocol))
            });
        let who = Committer {
            member_id: &request.member_id,
            instance_id: request.group_instance_id.as_deref(),
            epoch: request.generation_id_or_member_epoch,
            producer: Some(producer),
            knows_epochs: version >= 6,
        };
        let topics = commit!(
            self, client, request, TxnOffsetCommitResponseTopic, TxnOffsetCommitResponsePartition;
            admitted, who, version >= 6, -1
        );
        TxnOffsetCommitResponse { topics, ..Default::default() }
    }

    /// Returns the error code of each entry.
    fn commit_entries(
        &mut self,
        id: &KafkaString,
        who: &Committer<'_>,
        entries: Vec<Entry>,
    ) -> Vec<ErrorCode> {
        let any = entries.iter().any(Result::is_ok);
        let admitted = if any { self.admit_committer(id, who, &entries) } else { Ok(()) };
        let commit = |entry: Entry| {
            let (place, value) = entry?;
            admitted?;
            self.commit_offset(id, who.producer, place, value)
        };
        entries.into_iter().map(commit).map(|result| ErrorCode::of(&result)).collect()
    }

    fn admit_committer(
        &mut self,
        id: &KafkaString,
        who: &Committer<'_>,
        entries: &[Entry],
    ) -> Result<(), ErrorCode> {
        if id.is_empty() && who.producer.is_some() {
            return Err(ErrorCode::INVALID_GROUP_ID);
        }
        match self.groups.get(id).map(|group| &group.kind) {
            Some(Kind::Classic(group)) => group.admit_commit(&mut self.cx, who),
            Some(Kind::Consumer(group)) => {
                let fitting = entries.iter().flatten().filter(|(_, value)| self.fits(value));
                let partitions = fitting
                    .map(|(place, value)| Partition { topic: value.topic_id, index: place.1 });
                group.admit_commit(who, partitions)
            }
            // The first offset creates the group.
            None if who.epoch < 0 => {
                let sizes =
                    entries.iter().flatten().map(|(place, value)| size(&place.0, &value.metadata));
                self.check_room(id, sizes.sum()).or(Err(ErrorCode::INVALID_COMMIT_OFFSET_SIZE))
            }
            None if who.knows_epochs => Err(ErrorCode::GROUP_ID_NOT_FOUND),
            None => Err(ErrorCode::ILLEGAL_GENERATION),
        }
    }

    /// Kafka counts the metadata in UTF-16 units, although the setting says bytes.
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
            Some(producer) => group.offsets.pending.get(&producer.id)?.get(&place),
            None => group.offsets.committed.get(&place),
        });
        let room = self.cx.memory.check(size(&place.0, &value.metadata), old.map(|old| &old.lease));
        room.or(Err(ErrorCode::INVALID_COMMIT_OFFSET_SIZE))?;

        // Only version 1 of the record has a time of expiry, and it lacks two later fields.
        let version = if value.expire_timestamp == -1 { 4 } else { 1 };
        if version == 1 {
            (value.leader_epoch, value.topic_id) = (-1, uuid::Uuid::nil());
        }
        let key = OffsetCommitKey { group: id.clone(), topic: place.0, partition: place.1 };
        self.cx.write(&key, &value, version);
        self.cx.producer = producer;
        self.apply_offset(key, Some(value), producer.map(|producer| producer.id));
        Ok(())
    }
}
