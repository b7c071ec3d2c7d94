//! Batches and markers that are checked, but not durable yet.

use std::collections::{BTreeMap, VecDeque};

use kafka_wire::ErrorCode;
use kafka_wire::records::ValidatedBatch;

use super::PartitionProducers;
use super::arrival::Arrival;
use crate::Timestamp;
use crate::transactions::marker::{Marker, Protocol};
use crate::transactions::producer::{Batch, IN_FLIGHT, Producer};
use crate::transactions::verification::Verification;

/// The error for new records under used sequence numbers. It makes librdkafka abort and bump its
/// epoch, whereas `OUT_OF_ORDER_SEQUENCE_NUMBER` is fatal to it.
const REUSED_SEQUENCE: ErrorCode = ErrorCode::UNKNOWN_PRODUCER_ID;

/// How many originals one batch is compared with: each recent batch, and one that is stored
/// meanwhile. Without a limit, pipelined batches would each be compared with all the others.
const MAX_COMPARISONS: usize = IN_FLIGHT + 1;

/// What to do with a batch that has passed [`PartitionProducers::check`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Checked {
    /// The batch is new. Append it.
    Next,
    /// The batch has the sequence numbers of a recent batch, its original. Do not append it. If it
    /// is a retry, respond with the original's offset and timestamp.
    Repeated {
        /// The offset of the first record in the original batch.
        base_offset: i64,
        /// The highest timestamp in the original batch. With `LogAppendTime`, this is the batch's
        /// append time.
        max_timestamp: i64,
        /// Whether the original batch is durable. If `false`, its write is still in flight, so
        /// respond only after that write succeeds.
        is_durable: bool,
        /// Whether the batch may contain new records, because it does not have the original's
        /// checksum. Read the durable original, and call [`is_retry`](super::is_retry). If that
        /// returns `false`, call [`Arrival::differs_from`], and check the batch again.
        needs_comparison: bool,
    },
}

/// The batches and markers that have passed their checks but are not durable yet.
#[derive(Debug, Default)]
pub(super) struct Staged {
    writes: VecDeque<Write>,
    /// The state that each producer will have once these writes are durable.
    ahead: BTreeMap<i64, Ahead>,
}

#[derive(Debug)]
struct Ahead {
    producer: Producer,
    /// The verification token that an in-flight batch has used to open a transaction. It is
    /// recorded here because the producer's `Opening` is removed only once that batch is durable.
    used: Option<Verification>,
}

#[derive(Debug)]
enum Write {
    Batch { producer_id: i64, batch: Batch, opening: Option<Verification> },
    Marker { marker: Marker, offset: i64, timestamp: Timestamp },
}

impl PartitionProducers {
    /// Checks a batch that you are about to write at `base_offset`, taking in-flight writes into
    /// account. Unless it is a duplicate, the batch counts as in flight until you call
    /// [`commit`](Self::commit) or [`roll_back`](Self::roll_back).
    ///
    /// # Errors
    /// - `INVALID_TXN_STATE` if the batch opens a transaction without a valid [`Verification`], or
    ///   is non-transactional while its producer has an open transaction.
    /// - `INVALID_PRODUCER_EPOCH` if the producer is fenced.
    /// - `NOT_LEADER_OR_FOLLOWER` if the batch may have been in flight behind one that was rolled
    ///   back or [postponed](Self::postpone). Return it to the producer, which retries both.
    /// - `OUT_OF_ORDER_SEQUENCE_NUMBER` if there is a sequence gap, a new epoch does not start at
    ///   sequence 0, or the producer must first retry an earlier batch.
    /// - `UNKNOWN_PRODUCER_ID` if new records reuse sequence numbers, and storing them could break
    ///   a transaction or their order, or duplicate them. After an abort, librdkafka and KafkaJS can
    ///   send such records. Kafka acknowledges them as a duplicate, which loses them.
    pub fn check(
        &mut self,
        batch: &ValidatedBatch,
        base_offset: i64,
        verification: Option<Verification>,
        arrival: &Arrival,
    ) -> Result<Checked, ErrorCode> {
        let producer_id = batch.producer_id();
        if producer_id < 0 {
            return Ok(Checked::Next);
        }
        let batch = Batch::of(batch, base_offset);
        let mut producer = self.ahead(producer_id).cloned().unwrap_or_default();
        if producer.originals(&batch).next().is_some() {
            self.retries.check(producer_id, &producer, arrival.connection, &batch, Ok(()))?;
            let checked = self.check_repeated(&producer, &batch, arrival)?;
            if checked == Checked::Next {
                producer.append(batch);
                self.staged.ahead.insert(producer_id, Ahead { producer, used: None });
                self.staged.writes.push_back(Write::Batch { producer_id, batch, opening: None });
            }
            return Ok(checked);
        }

        let used = self.staged.ahead.get(&producer_id).and_then(|ahead| ahead.used);
        let opening =
            self.openings.get(producer_id).filter(|opening| Some(opening.verification) != used);
        let mut checked = producer.check(&batch, opening, verification);
        let opening =
            opening.filter(|_| batch.is_transactional).map(|opening| opening.verification);

        if producer.epoch < 0
            && checked.is_ok()
            && batch.sequences.0 > self.first_sequence(producer_id, &batch, arrival)
        {
            checked = Err(ErrorCode::OUT_OF_ORDER_SEQUENCE_NUMBER);
        }
        self.retries.check(producer_id, &producer, arrival.connection, &batch, checked)?;

        producer.append(batch);
        self.staged.ahead.insert(producer_id, Ahead { producer, used: opening.or(used) });
        self.staged.writes.push_back(Write::Batch { producer_id, batch, opening });
        Ok(Checked::Next)
    }

    /// The highest sequence number at which an unknown producer may start.
    #[cold]
    fn first_sequence(&mut self, id: i64, batch: &Batch, arrival: &Arrival) -> i32 {
        let lowest = self.postponed.get(id).map_or(i32::MAX, |it| it.lowest_sequence);
        let starts_at_0 = arrival.is_new_producer && id > self.highest_forgotten;
        if starts_at_0 && lowest > 0 && batch.sequences.0 > 0 {
            // The first batch has failed before it got here, so expect its retry.
            self.record_postponed(id, &Batch { sequences: (0, 0), ..*batch }, batch.timestamp);
            return 0;
        }
        lowest
    }

    /// Finds the original that `batch` may retry. If there is none, its records are new.
    #[cold]
    fn check_repeated(
        &self,
        producer: &Producer,
        batch: &Batch,
        arrival: &Arrival,
    ) -> Result<Checked, ErrorCode> {
        let different = &arrival.different_originals;
        let candidates =
            producer.originals(batch).filter(|it| !different.contains(&it.base_offset));
        let Some(original) = candidates.max_by_key(|it| it.is_identical(batch)) else {
            // Inside a transaction, the original may be a delayed batch of an aborted transaction,
            // which must not be committed. After a later batch, this one would be out of order.
            let is_in_transaction = batch.is_transactional || producer.open_since.is_some();
            let is_in_order = different.contains(&producer.last_offset);
            return if is_in_order && !is_in_transaction && !producer.may_have_forgotten(batch) {
                Ok(Checked::Next)
            } else {
                Err(REUSED_SEQUENCE)
            };
        };

        let is_open = producer.open_since.is_some_and(|first| first <= original.base_offset);
        let has_ended = batch.is_transactional && !is_open && !self.trusts_sequences;
        let needs_comparison = !original.is_identical(batch) && !self.trusts_sequences;
        if has_ended || (needs_comparison && different.len() >= MAX_COMPARISONS) {
            return Err(REUSED_SEQUENCE);
        }
        let first_in_flight = self.staged.writes.front().map_or(i64::MAX, Write::offset);
        Ok(Checked::Repeated {
            base_offset: original.base_offset,
            max_timestamp: original.timestamp,
            is_durable: original.base_offset < first_in_flight,
            needs_comparison,
        })
    }

    /// Same as [`check`](Self::check), for a marker. [`Marker::to_batch`] encodes it.
    ///
    /// # Errors
    /// `INVALID_PRODUCER_EPOCH` if the marker belongs to an earlier transaction, or
    /// `TRANSACTION_COORDINATOR_FENCED` if its coordinator has been replaced. Do not write a
    /// rejected marker.
    pub fn check_marker(
        &mut self,
        marker: &Marker,
        offset: i64,
        now: Timestamp,
    ) -> Result<(), ErrorCode> {
        let known = self.ahead(marker.producer_id);
        known.map_or(Ok(()), |producer| producer.check_marker(marker))?;

        let mut producer = known.cloned().unwrap_or_default();
        producer.end(marker, offset, now);
        self.staged.ahead.insert(marker.producer_id, Ahead { producer, used: None });
        self.staged.writes.push_back(Write::Marker { marker: *marker, offset, timestamp: now });
        // Invalidate the verification now, so that no batch of this transaction follows the marker.
        self.openings.end(marker);
        Ok(())
    }

    /// Reports that all in-flight writes starting before `end_offset` are durable.
    pub fn commit(&mut self, end_offset: i64) {
        while let Some(write) = self.staged.writes.pop_front_if(|it| it.offset() < end_offset) {
            match write {
                Write::Batch { producer_id, batch, opening } => {
                    if self.openings.get(producer_id).map(|current| current.verification) == opening
                    {
                        self.openings.remove(producer_id);
                    }
                    self.change(producer_id, |producer| producer.append(batch));
                }
                Write::Marker { marker, offset, timestamp } => {
                    self.end(&marker, offset, timestamp);
                }
            }
        }
        self.staged.ahead.retain(|_, ahead| ahead.producer.last_offset >= end_offset);
    }

    /// Discards all in-flight writes. Call this when a write has failed. Producers can retry the
    /// discarded batches, and later batches cannot overtake the retries.
    ///
    /// If you do not know whether the failed write was stored, read the log and
    /// [`replay`](Self::replay) any batches that did reach it.
    pub fn roll_back(&mut self, now: Timestamp) {
        self.staged.ahead.clear();
        for write in std::mem::take(&mut self.staged.writes) {
            if let Write::Batch { producer_id, batch, .. } = write {
                self.record_postponed(producer_id, &batch, now);
            }
        }
    }

    /// Reports a batch that you rejected with a retriable error before calling
    /// [`check`](Self::check), so that later batches cannot overtake its retry.
    pub fn postpone(&mut self, batch: &ValidatedBatch, now: Timestamp) {
        self.record_postponed(batch.producer_id(), &Batch::of(batch, -1), now);
    }

    /// Remembers a failed batch, so that later batches cannot overtake its retry.
    fn record_postponed(&mut self, id: i64, batch: &Batch, now: Timestamp) {
        if id < 0 {
            return;
        }
        self.retries.record(id, batch, now);

        // The sequence check does not protect a new producer, which may start at any number.
        if !self.by_id.contains_key(&id) {
            let producer = crate::Producer { id, epoch: batch.epoch };
            self.postponed.attempt(producer, batch.sequences.0, Protocol::V1, now);
        }
    }

    /// The state that a producer will have once the in-flight writes are durable.
    pub(super) fn ahead(&self, id: i64) -> Option<&Producer> {
        self.staged.ahead.get(&id).map(|ahead| &ahead.producer).or_else(|| self.by_id.get(&id))
    }
}

impl Write {
    fn offset(&self) -> i64 {
        match self {
            Self::Batch { batch, .. } => batch.base_offset,
            Self::Marker { offset, .. } => *offset,
        }
    }
}
