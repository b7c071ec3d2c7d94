//! Adds partitions to a transaction, and verifies that it has them.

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

/// A producer's first write to a partition in a transaction: a batch, or offsets of a group.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Write<'a> {
    /// The transactional id of the request.
    pub transactional_id: &'a str,
    /// The producer of the batch or the offsets.
    pub producer: Producer,
    /// The topic's name; for offsets, [`OFFSETS_TOPIC`].
    pub topic: &'a str,
    /// The partition's index; for offsets, [`partition_for`] the group.
    pub partition: i32,
    /// The protocol of the request.
    pub protocol: Protocol,
}

impl<T> Transactions<T> {
    /// Asks whether a write belongs to its producer's open transaction (KIP-890). In
    /// [`Protocol::V2`], this adds the partition. The result comes as [`Output::Verified`].
    ///
    /// Its errors are `INVALID_PRODUCER_ID_MAPPING`, `INVALID_PRODUCER_EPOCH`,
    /// `CONCURRENT_TRANSACTIONS` while the last transaction ends, and `TRANSACTION_ABORTABLE` if the
    /// client has not added the partition. Before Produce version 11 and TxnOffsetCommit version 4,
    /// answer `INVALID_TXN_STATE` for the last.
    pub fn verify(&mut self, now: Timestamp, ticket: T, write: &Write<'_>) {
        self.advance(now);
        let Write { transactional_id: id, producer, topic, partition, protocol } = *write;
        let result = match protocol {
            _ if self.has_resigned => Err(ErrorCode::NOT_COORDINATOR),
            Protocol::V1 => self.check_added(id, producer, topic, partition),
            Protocol::V2 => self.add(now, id, producer, protocol, [(topic, partition)].into_iter()),
        };
        let result = result.map_err(|error| match error {
            ErrorCode::PRODUCER_FENCED => ErrorCode::INVALID_PRODUCER_EPOCH,
            other => other,
        });
        self.outbox.after_stored(Output::Verified { ticket, result });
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
        AddOffsetsToTxnResponse { error_code: code(&result, version, 2), ..Default::default() }
    }

    /// Clients send versions up to 3. Brokers send the later ones, for several transactions.
    pub(super) fn add_partitions(
        &mut self,
        now: Timestamp,
        version: ApiVersion,
        request: &AddPartitionsToTxnRequest,
        exists: &dyn Fn(&str, i32) -> bool,
    ) -> AddPartitionsToTxnResponse {
        let mut answer = |id: &str, producer, verify_only, topics: &[AddPartitionsToTxnTopic]| {
            let named = topics.iter().flat_map(|topic| {
                topic.partitions.iter().map(|partition| (topic.name.as_str(), *partition))
            });
            if !named.clone().all(|(topic, partition)| exists(topic, partition)) {
                return results(topics, |topic, partition| match exists(topic, partition) {
                    true => ErrorCode::OPERATION_NOT_ATTEMPTED,
                    false => ErrorCode::UNKNOWN_TOPIC_OR_PARTITION,
                });
            }
            if verify_only {
                return results(topics, |topic, partition| {
                    ErrorCode::of(&self.check_added(id, producer, topic, partition))
                });
            }
            let result = self.add(now, id, producer, Protocol::since(4, version), named);
            results(topics, |_, _| code(&result, version, 2))
        };
        let mut response = AddPartitionsToTxnResponse::default();
        if version < 4 {
            let (id, epoch) =
                (request.v3_and_below_producer_id, request.v3_and_below_producer_epoch);
            let (name, topics) =
                (&request.v3_and_below_transactional_id, &request.v3_and_below_topics);
            response.results_by_topic_v3_and_below =
                answer(name, Producer { id, epoch }, false, topics);
            return response;
        }
        for asked in &request.transactions {
            let producer = Producer { id: asked.producer_id, epoch: asked.producer_epoch };
            response.results_by_transaction.push(AddPartitionsToTxnResult {
                transactional_id: asked.transactional_id.clone(),
                topic_results: answer(
                    &asked.transactional_id,
                    producer,
                    asked.verify_only,
                    &asked.topics,
                ),
                ..Default::default()
            });
        }
        response
    }

    /// The state of an id whose owner may write now.
    fn writable(&self, id: &str, producer: Producer) -> Result<&Transaction, ErrorCode> {
        let state = self.find(id)?;
        // The producer may have the id and epoch that take over when the markers are written.
        if state.next_id != Some(producer.id) {
            state.check_owner(producer)?;
        }
        match state.status {
            Status::Ending { .. } => Err(ErrorCode::CONCURRENT_TRANSACTIONS),
            _ => Ok(state),
        }
    }

    fn check_added(
        &self,
        id: &str,
        producer: Producer,
        topic: &str,
        partition: i32,
    ) -> Result<(), ErrorCode> {
        let is_added = self.writable(id, producer)?.has(topic, partition);
        if is_added { Ok(()) } else { Err(ErrorCode::TRANSACTION_ABORTABLE) }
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
            next.partitions.entry(owned(topic)).or_default().insert(partition);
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
