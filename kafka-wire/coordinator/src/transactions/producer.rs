//! The state of one producer in one partition.

use std::collections::VecDeque;
use std::num::NonZeroU32;

use kafka_wire::ErrorCode;
use kafka_wire::messages::describe_producers::ProducerState;
use kafka_wire::messages::producer_snapshot::ProducerEntry;
use kafka_wire::records::ValidatedBatch;

use super::marker::{Marker, Protocol};
use super::verification::{Opening, Verification};

/// The maximum number of in-flight batches per producer. Any of them may be retried.
pub(super) const IN_FLIGHT: usize = 5;
/// The position of the checksum in a batch header.
const CRC_POSITION: usize = 17;

/// The batch header fields needed for validation.
#[derive(Debug, Clone, Copy)]
pub(super) struct Batch {
    pub(super) epoch: i16,
    pub(super) is_transactional: bool,
    /// The sequence numbers of the first and the last record.
    pub(super) sequences: (i32, i32),
    pub(super) base_offset: i64,
    pub(super) timestamp: i64,
    /// The batch's checksum. Snapshots do not have it.
    pub(super) crc: Option<NonZeroU32>,
}

impl Batch {
    pub(super) fn of(batch: &ValidatedBatch, base_offset: i64) -> Self {
        let crc = batch.header().get(CRC_POSITION..).and_then(<[u8]>::first_chunk);
        Self {
            epoch: batch.producer_epoch(),
            is_transactional: batch.is_transactional(),
            sequences: (batch.base_sequence(), batch.last_sequence()),
            base_offset,
            timestamp: batch.max_timestamp(),
            crc: crc.and_then(|crc| NonZeroU32::new(u32::from_be_bytes(*crc))),
        }
    }

    /// Whether both batches are known to have the same bytes.
    pub(super) fn is_identical(&self, other: &Self) -> bool {
        self.crc.is_some() && self.crc == other.crc
    }
}

#[derive(Debug, Clone)]
pub(super) struct Producer {
    /// The producer epoch, or -1 if the producer is unknown to this partition.
    pub(super) epoch: i16,
    /// The producer's most recent batches in its current epoch, kept to detect duplicates.
    recent: VecDeque<Batch>,
    /// The first offset of the open transaction.
    pub(super) open_since: Option<i64>,
    /// The base offset of the last batch or marker.
    pub(super) last_offset: i64,
    pub(super) last_timestamp: i64,
    coordinator_epoch: i32,
}

impl Default for Producer {
    fn default() -> Self {
        Self {
            epoch: -1,
            recent: VecDeque::new(),
            open_since: None,
            last_offset: -1,
            last_timestamp: -1,
            coordinator_epoch: -1,
        }
    }
}

impl Producer {
    pub(super) fn is_in_transaction(&self, epoch: i16) -> bool {
        self.open_since.is_some() && self.epoch == epoch
    }

    /// The recent batches that have the sequence numbers of `batch`, oldest first. There are several
    /// if the producer has reused those numbers.
    pub(super) fn originals(&self, batch: &Batch) -> impl Iterator<Item = &Batch> {
        self.recent
            .iter()
            .filter(|old| (old.epoch, old.sequences) == (batch.epoch, batch.sequences))
    }

    /// Whether `batch` may be a delayed copy of an original that is no longer recent, because the
    /// producer has reused its sequence numbers too often. Such a copy is never the newest batch.
    pub(super) fn may_have_forgotten(&self, batch: &Batch) -> bool {
        self.originals(batch).count() == IN_FLIGHT
            && self.recent.iter().any(|stored| stored.timestamp >= batch.timestamp)
    }

    /// Validates the epoch, sequence number and transaction state of a batch that is not a
    /// duplicate.
    ///
    /// If the batch opens a transaction, `verification` must be the token that was issued for
    /// `opening`, the producer's pending attempt to open a transaction.
    pub(super) fn check(
        &self,
        batch: &Batch,
        opening: Option<&Opening>,
        verification: Option<Verification>,
    ) -> Result<(), ErrorCode> {
        if batch.epoch < self.epoch {
            return Err(ErrorCode::INVALID_PRODUCER_EPOCH);
        }
        let is_verified = opening.is_some_and(|opening| Some(opening.verification) == verification);
        if batch.is_transactional && !self.is_in_transaction(batch.epoch) && !is_verified {
            return Err(ErrorCode::INVALID_TXN_STATE);
        }

        // An unknown producer may have been evicted, so it can start at any sequence number. In V2,
        // however, every transaction starts at 0.
        let is_free =
            self.epoch < 0 && opening.is_none_or(|opening| opening.protocol == Protocol::V1);
        let last = self.last_sequence().filter(|_| batch.epoch == self.epoch);
        // Sequence numbers wrap from `i32::MAX` to 0.
        let next = last.map_or(0, |last| last.wrapping_add(1) & i32::MAX);
        let overtakes = opening.is_some_and(|opening| batch.sequences.0 > opening.lowest_sequence);
        if overtakes || (!is_free && batch.sequences.0 != next) {
            return Err(ErrorCode::OUT_OF_ORDER_SEQUENCE_NUMBER);
        }

        if !batch.is_transactional && self.open_since.is_some() {
            return Err(ErrorCode::INVALID_TXN_STATE);
        }
        Ok(())
    }

    pub(super) fn check_marker(&self, marker: &Marker) -> Result<(), ErrorCode> {
        // In V2, a marker has a higher epoch than its transaction. A marker with the epoch of the
        // open transaction is therefore a late duplicate from the previous transaction (KIP-1228).
        let is_late = marker.protocol == Protocol::V2
            && self.is_in_transaction(marker.producer_epoch)
            && marker.producer_epoch < i16::MAX;
        if marker.producer_epoch < self.epoch || is_late {
            return Err(ErrorCode::INVALID_PRODUCER_EPOCH);
        }
        if marker.coordinator_epoch < self.coordinator_epoch {
            return Err(ErrorCode::TRANSACTION_COORDINATOR_FENCED);
        }
        Ok(())
    }

    pub(super) fn append(&mut self, batch: Batch) {
        self.wrote(batch.epoch, batch.base_offset, batch.timestamp);
        if self.recent.len() == IN_FLIGHT {
            self.recent.pop_front();
        }
        self.recent.push_back(batch);
        if batch.is_transactional {
            self.open_since.get_or_insert(batch.base_offset);
        }
    }

    pub(super) fn end(&mut self, marker: &Marker, offset: i64, timestamp: i64) {
        self.wrote(marker.producer_epoch, offset, timestamp);
        self.open_since = None;
        self.coordinator_epoch = marker.coordinator_epoch;
    }

    pub(super) fn describe(&self, producer_id: i64) -> ProducerState {
        ProducerState {
            producer_id,
            producer_epoch: self.epoch.into(),
            last_sequence: self.last_sequence().unwrap_or(-1),
            last_timestamp: self.last_timestamp,
            coordinator_epoch: self.coordinator_epoch,
            current_txn_start_offset: self.open_since.unwrap_or(-1),
            ..Default::default()
        }
    }

    /// Returns this producer's snapshot entries, one per recent batch. If its last write was a
    /// marker, there is an extra entry without a sequence number.
    pub(super) fn entries(&self, producer_id: i64) -> impl Iterator<Item = ProducerEntry> {
        let marker = ProducerEntry {
            producer_id,
            epoch: self.epoch,
            last_sequence: -1,
            last_offset: self.last_offset,
            offset_delta: 0,
            timestamp: self.last_timestamp,
            coordinator_epoch: self.coordinator_epoch,
            current_txn_first_offset: self.open_since.unwrap_or(-1),
        };
        let ends_with_batch =
            self.recent.back().is_some_and(|batch| batch.base_offset == self.last_offset);
        let last = (!ends_with_batch).then(|| marker.clone());

        let batches = self.recent.iter().map(move |batch| {
            let (first, last_sequence) = batch.sequences;
            let offset_delta = last_sequence.wrapping_sub(first) & i32::MAX;
            let last_offset = batch.base_offset + i64::from(offset_delta);
            let timestamp = batch.timestamp;
            ProducerEntry { last_sequence, last_offset, offset_delta, timestamp, ..marker.clone() }
        });
        batches.chain(last)
    }

    pub(super) fn restore(&mut self, entry: &ProducerEntry) {
        let base_offset = entry.last_offset - i64::from(entry.offset_delta);
        if entry.last_sequence < 0 {
            self.wrote(entry.epoch, base_offset, entry.timestamp);
        } else {
            let first = entry.last_sequence.wrapping_sub(entry.offset_delta) & i32::MAX;
            self.append(Batch {
                epoch: entry.epoch,
                is_transactional: false,
                sequences: (first, entry.last_sequence),
                base_offset,
                timestamp: entry.timestamp,
                crc: None,
            });
        }
        self.coordinator_epoch = entry.coordinator_epoch;
        self.open_since = Some(entry.current_txn_first_offset).filter(|offset| *offset >= 0);
    }

    pub(super) fn last_sequence(&self) -> Option<i32> {
        self.recent.back().map(|batch| batch.sequences.1)
    }

    fn wrote(&mut self, epoch: i16, offset: i64, timestamp: i64) {
        if epoch != self.epoch {
            self.recent.clear();
        }
        self.epoch = epoch;
        self.last_offset = offset;
        self.last_timestamp = timestamp;
    }
}
