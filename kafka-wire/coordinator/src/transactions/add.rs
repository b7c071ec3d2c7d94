//! Adds partitions to a transaction, and verifies that they were added.

use std::collections::HashSet;

use kafka_wire::messages::add_partitions_to_txn::{
    AddPartitionsToTxnPartitionResult, AddPartitionsToTxnResult, AddPartitionsToTxnTopic,
    AddPartitionsToTxnTopicResult,
};
use kafka_wire::messages::{
    AddOffsetsToTxnRequest, AddOffsetsToTxnResponse, AddPartitionsToTxnRequest,
    AddPartitionsToTxnResponse,
};
use kafka_wire::{ApiVersion, ErrorCode};

use super::coordinator::{Output, Transactions};
use super::marker::Protocol;
use super::requests::code;
use super::state::{Status, Transaction, owned};
use super::{OFFSETS_TOPIC, partition_for};
use crate::{Producer, Timestamp};

/// The first AddPartitionsToTxn version that batches several transactions. This and later versions
/// are sent by brokers rather than clients.
const BATCHED: ApiVersion = 4;
/// The first version of AddPartitionsToTxn and AddOffsetsToTxn that supports `PRODUCER_FENCED`.
const KNOWS_FENCED: ApiVersion = 2;

/// A transaction's first write to a partition: a record batch or an offset commit.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Write<'a> {
    /// The transactional id of the request.
    pub transactional_id: &'a str,
    /// The producer that sent the write.
    pub producer: Producer,
    /// The topic name, or [`OFFSETS_TOPIC`] for an offset commit.
    pub topic: &'a str,
    /// The partition index. For an offset commit, call [`partition_for`] with the group id.
    pub partition: i32,
    /// The transaction protocol version that the request uses.
    pub protocol: Protocol,
}

impl<T> Transactions<T> {
    /// Verifies that a write belongs to its producer's open transaction (KIP-890). With
    /// [`Protocol::V2`], this also adds the partition. The result is delivered as
    /// [`Output::Verified`] once the transactional id's state is durable. It can therefore overtake
    /// outputs that wait for later writes of other ids.
    ///
    /// The possible errors are `INVALID_PRODUCER_ID_MAPPING`, `INVALID_PRODUCER_EPOCH`,
    /// `CONCURRENT_TRANSACTIONS` while the previous transaction is completing, and
    /// `TRANSACTION_ABORTABLE` if the client has not added the partition. Convert them with
    /// [`produce_error`](super::produce_error) or
    /// [`txn_offset_commit_error`](super::txn_offset_commit_error) before returning them to a
    /// client.
    ///
    /// Each call that adds a partition stores the whole transaction state, so use
    /// [`verify_all`](Self::verify_all) to batch the partitions of a Produce request.
    pub fn verify(&mut self, now: Timestamp, ticket: T, write: &Write<'_>) {
        self.verify_all(now, [(ticket, *write)]);
    }

    /// Same as calling [`verify`](Self::verify) for each write, except that consecutive writes from
    /// one producer add their partitions atomically, in a single record.
    pub fn verify_all<'a>(
        &mut self,
        now: Timestamp,
        writes: impl IntoIterator<Item = (T, Write<'a>)>,
    ) {
        self.advance(now);
        let sender = |write: &Write<'a>| (write.transactional_id, write.producer, write.protocol);
        let mut writes = writes.into_iter().peekable();
        while let Some(first) = writes.next() {
            let (id, producer, protocol) = sender(&first.1);
            let has_same_sender =
                |(_, write): &(T, Write<'a>)| sender(write) == (id, producer, protocol);
            let mut run = vec![first];
            run.extend(std::iter::from_fn(|| writes.next_if(has_same_sender)));

            let partitions = run.iter().map(|(_, write)| (write.topic, write.partition));
            let added = match protocol {
                _ if self.has_resigned => Err(ErrorCode::NOT_COORDINATOR),
                // The client has added its partitions itself.
                Protocol::V1 => Ok(()),
                Protocol::V2 => self.add(now, id, producer, protocol, partitions),
            };

            let state =
                added.and_then(|()| self.writable(id, producer)).map_err(|code| match code {
                    ErrorCode::PRODUCER_FENCED => ErrorCode::INVALID_PRODUCER_EPOCH,
                    other => other,
                });
            let verified = Vec::from_iter(run.into_iter().map(|(ticket, write)| {
                let result =
                    state.and_then(|state| state.check_added(write.topic, write.partition));
                Output::Verified { ticket, result }
            }));

            // The results expose only this id's state. Waiting for other ids' writes would cost a
            // client that sends one request per partition a store round trip for each.
            let mark = self.by_id.get(id).map(|state| state.mark);
            for output in verified {
                match mark {
                    Some(mark) => self.outbox.after(mark, output),
                    // The id's removal may not be durable yet.
                    None => self.outbox.after_stored(output),
                }
            }
        }
    }

    pub(super) fn add_offsets(
        &mut self,
        now: Timestamp,
        version: ApiVersion,
        request: &AddOffsetsToTxnRequest,
    ) -> AddOffsetsToTxnResponse {
        let producer = Producer { id: request.producer_id, epoch: request.producer_epoch };
        let partition = partition_for(&request.group_id, self.config.offsets_partitions);
        let partitions = [(OFFSETS_TOPIC, partition)].into_iter();
        let result = self.add(now, &request.transactional_id, producer, Protocol::V1, partitions);
        AddOffsetsToTxnResponse {
            error_code: code(&result, version, KNOWS_FENCED),
            ..Default::default()
        }
    }

    pub(super) fn add_partitions(
        &mut self,
        now: Timestamp,
        version: ApiVersion,
        request: &AddPartitionsToTxnRequest,
        exists: &dyn Fn(&str, i32) -> bool,
    ) -> AddPartitionsToTxnResponse {
        let mut changed = HashSet::new();
        let mut results_for = |id: &str,
                               producer,
                               verify_only,
                               topics: &[AddPartitionsToTxnTopic]| {
            let requested = topics.iter().flat_map(|topic| {
                topic.partitions.iter().map(|partition| (topic.name.as_str(), *partition))
            });
            if !requested.clone().all(|(topic, partition)| exists(topic, partition)) {
                return results(topics, |topic, partition| match exists(topic, partition) {
                    true => ErrorCode::OPERATION_NOT_ATTEMPTED,
                    false => ErrorCode::UNKNOWN_TOPIC_OR_PARTITION,
                });
            }
            if verify_only {
                let state = self.writable(id, producer);
                return results(topics, |topic, partition| {
                    ErrorCode::of(&state.and_then(|state| state.check_added(topic, partition)))
                });
            }

            // Each change stores the whole transaction state, so allow one change per id and
            // request.
            let result = match changed.insert(owned(id)) {
                true => self.add(now, id, producer, Protocol::since(BATCHED, version), requested),
                false => Err(ErrorCode::CONCURRENT_TRANSACTIONS),
            };
            results(topics, |_, _| code(&result, version, KNOWS_FENCED))
        };

        let mut response = AddPartitionsToTxnResponse::default();
        if version < BATCHED {
            let id = request.v3_and_below_producer_id;
            let epoch = request.v3_and_below_producer_epoch;
            let name = &request.v3_and_below_transactional_id;
            let topics = &request.v3_and_below_topics;
            response.results_by_topic_v3_and_below =
                results_for(name, Producer { id, epoch }, false, topics);
            return response;
        }

        for transaction in &request.transactions {
            let producer =
                Producer { id: transaction.producer_id, epoch: transaction.producer_epoch };
            response.results_by_transaction.push(AddPartitionsToTxnResult {
                transactional_id: transaction.transactional_id.clone(),
                topic_results: results_for(
                    &transaction.transactional_id,
                    producer,
                    transaction.verify_only,
                    &transaction.topics,
                ),
                ..Default::default()
            });
        }
        response
    }

    /// Returns the state of a transactional id if `producer` may write to it now.
    fn writable(&self, id: &str, producer: Producer) -> Result<&Transaction, ErrorCode> {
        let state = self.find(id)?;
        // The producer may already use the id that takes effect once the markers are written.
        if state.next_id != Some(producer.id) {
            state.check_owner(producer)?;
        }
        match state.status {
            Status::Ending { .. } => Err(ErrorCode::CONCURRENT_TRANSACTIONS),
            _ => Ok(state),
        }
    }

    fn add<'a>(
        &mut self,
        now: Timestamp,
        id: &str,
        producer: Producer,
        protocol: Protocol,
        partitions: impl Iterator<Item = (&'a str, i32)>,
    ) -> Result<(), ErrorCode> {
        let state = self.writable(id, producer)?;
        let mut new = partitions.filter(|(topic, index)| !state.has(topic, *index)).peekable();
        let is_open = state.status == Status::Ongoing;
        if is_open && new.peek().is_none() {
            return Ok(());
        }

        let started = if is_open { state.started } else { now };
        let mut next = Transaction { started, protocol, ..state.successor(Status::Ongoing) };
        for (topic, partition) in new {
            match next.partitions.get_mut(topic) {
                Some(partitions) => _ = partitions.insert(partition),
                None => _ = next.partitions.insert(owned(topic), [partition].into()),
            }
        }
        self.write(now, id, next)
    }
}

fn results(
    topics: &[AddPartitionsToTxnTopic],
    code: impl Fn(&str, i32) -> ErrorCode,
) -> Vec<AddPartitionsToTxnTopicResult> {
    let results = topics.iter().map(|topic| {
        let partitions = topic.partitions.iter().map(|index| AddPartitionsToTxnPartitionResult {
            partition_index: *index,
            partition_error_code: code(&topic.name, *index),
            ..Default::default()
        });
        AddPartitionsToTxnTopicResult {
            name: topic.name.clone(),
            results_by_partition: partitions.collect(),
            ..Default::default()
        }
    });
    results.collect()
}
