//! Per-partition transaction state: producers, aborted transactions and the last stable offset.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::num::NonZeroU32;
use std::ops::Range;

use kafka_wire::messages::describe_producers::ProducerState;
use kafka_wire::messages::fetch::AbortedTransaction;
use kafka_wire::records::{ControlRecord, Decompressor, RecordBatch, ValidatedBatch};
use kafka_wire::{DecodeError, ErrorCode};

use super::marker::{Marker, Protocol};
use super::producer::{Batch, Producer};
use super::verification::{Openings, Verification};

mod arrival;
pub(crate) mod internal;
mod retries;
mod snapshot;
mod staged;

pub use arrival::{Arrival, is_retry};
use retries::Retries;
pub use snapshot::Aborted;
pub use staged::Checked;
use staged::Staged;

/// The state that a partition leader keeps for idempotent and transactional producers.
///
/// It rejects the batches and markers that Kafka rejects, tells retries from new records that reuse
/// sequence numbers, and determines what a `read_committed` fetch may see.
/// [`check`](Self::check) each batch, write it, and then call
/// [`commit`](Self::commit), or [`roll_back`](Self::roll_back) if the write failed. Several writes
/// can be in flight.
///
/// ```
/// use kafka_coordinator::transactions::{Arrival, Marker, PartitionProducers, Protocol};
/// use kafka_wire::records::{BatchOptions, Decompressor, RecordBatchBuilder, ValidationOptions};
///
/// let options = BatchOptions::new().with_producer(7, 0, 0).with_transactional(true);
/// let mut builder = RecordBatchBuilder::new(options)?;
/// builder.append(0, None, Some(b"value"), &[])?;
/// let records = builder.build()?.into();
/// let batch = ValidationOptions::new().validate(&records, 12, 0, &mut Decompressor::default())?;
///
/// let mut producers = PartitionProducers::new(1000);
/// let verification = producers.verification(&batch, Protocol::V2, 0)?;
/// assert!(verification.is_some()); // so ask the coordinator, with `Transactions::verify`
/// let client_port = 50_000;
/// producers.check(&batch, 40, verification, &Arrival::new(client_port))?;
/// producers.commit(41); // when the batch is durable
/// assert_eq!(producers.last_stable_offset(41), 40);
///
/// let (committed, protocol) = (false, Protocol::V2);
/// let abort = Marker { producer_id: 7, producer_epoch: 1, committed, coordinator_epoch: 0, protocol };
/// producers.check_marker(&abort, 41, 0)?;
/// producers.commit(42);
/// assert_eq!(producers.last_stable_offset(42), 42);
/// assert_eq!(producers.aborted(0..42)[0].first_offset, 40);
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
///
/// # Memory
/// When the limit passed to [`new`](Self::new) is exceeded, the least recently active producer is
/// evicted. Producers with an open transaction are never evicted; the coordinator limits their
/// number. Each completed transaction uses 32 bytes until the [log start](Self::set_log_start)
/// passes it or [`take_aborted`](Self::take_aborted) removes it.
///
/// The limit passed to `new` also applies to producers that have a pending [`Verification`] but
/// have not opened their transaction yet. When there are too many, the oldest verification is
/// invalidated. The same limit applies to producers that have yet to retry a failed batch.
#[derive(Debug)]
pub struct PartitionProducers {
    by_id: BTreeMap<i64, Producer>,
    /// The offset of the last batch or marker, and the id, of each producer without an open
    /// transaction. The offset alone is not unique: Kafka's snapshots have -1 for every producer
    /// without a batch in its current epoch.
    idle: BTreeSet<(i64, i64)>,
    /// The ids of the producers with an open transaction, keyed by the transaction's first offset.
    open: BTreeMap<i64, i64>,
    openings: Openings,
    /// Producers whose first batch for this partition has failed and must be retried. They have no
    /// other state here yet, and are tracked so that their later batches cannot overtake the retry.
    postponed: Openings,
    retries: Retries,
    /// The highest producer id that has expired or was evicted, or -1.
    highest_forgotten: i64,
    staged: Staged,
    /// Completed transactions, ordered by marker offset.
    ended: VecDeque<Ended>,
    log_start: i64,
    limit: usize,
    /// Whether sequence numbers alone identify a duplicate, as in Kafka.
    trusts_sequences: bool,
}

/// A completed transaction whose records and marker are in this partition's log.
#[derive(Debug)]
struct Ended {
    /// The producer id if the transaction aborted, or [`COMMITTED`] if it committed.
    producer_id: i64,
    first_offset: i64,
    marker_offset: i64,
    /// The first offset of the oldest transaction that was open just before this marker was
    /// written. This value never decreases from one `Ended` entry to the next, so a search for
    /// aborted transactions can stop early.
    oldest_open: i64,
}

/// The value stored as the producer id in [`Ended`] if the transaction committed. The real id is
/// not needed, because a committed transaction affects only the last stable offset.
const COMMITTED: i64 = -1;

impl PartitionProducers {
    /// Creates an empty state that tracks at most `limit` producers without an open transaction.
    #[must_use]
    pub fn new(limit: usize) -> Self {
        Self {
            by_id: BTreeMap::new(),
            idle: BTreeSet::new(),
            open: BTreeMap::new(),
            openings: Openings::new(limit),
            postponed: Openings::new(limit),
            retries: Retries::new(limit),
            highest_forgotten: -1,
            staged: Staged::default(),
            ended: VecDeque::new(),
            log_start: 0,
            limit,
            trusts_sequences: false,
        }
    }

    /// The number of tracked producers, pending verifications and pending retries, for estimating
    /// memory use.
    #[must_use]
    pub fn len(&self) -> usize {
        self.by_id.len() + self.openings.len() + self.postponed.len() + self.retries.len()
    }

    /// Whether [`len`](Self::len) is 0.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Returns `Some` if `batch` would open a transaction in this partition. In that case, call
    /// [`Transactions::verify`](super::Transactions::verify) on the coordinator. If that succeeds,
    /// pass the [`Verification`] to [`check`](Self::check).
    ///
    /// The partition remembers the batch's sequence number even if verification fails, so that
    /// later batches cannot overtake its retry.
    ///
    /// # Errors
    /// `INVALID_PRODUCER_EPOCH` for a transactional batch of a fenced producer.
    pub fn verification(
        &mut self,
        batch: &ValidatedBatch,
        protocol: Protocol,
        now: i64,
    ) -> Result<Option<Verification>, ErrorCode> {
        if !batch.is_transactional() {
            return Ok(None);
        }
        let id = batch.producer_id();
        let epoch = batch.producer_epoch();
        let ahead = self.ahead(id);
        if ahead.is_some_and(|known| epoch < known.epoch) {
            return Err(ErrorCode::INVALID_PRODUCER_EPOCH);
        }

        // In-flight writes may fail, so the transaction must be open both with and without them.
        let is_open = |known: Option<&Producer>| {
            known.is_some_and(|producer| producer.is_in_transaction(epoch))
        };
        if is_open(ahead) && is_open(self.by_id.get(&id)) {
            return Ok(None);
        }
        let producer = crate::Producer { id, epoch };
        Ok(Some(self.openings.attempt(producer, batch.base_sequence(), protocol, now)))
    }

    /// Combines [`check`](Self::check) and [`commit`](Self::commit). Use this only if log writes
    /// cannot fail: the retry of a failed write would be treated as a duplicate, and its records
    /// would be lost.
    ///
    /// # Errors
    /// Same as `check`.
    pub fn append(
        &mut self,
        batch: &ValidatedBatch,
        base_offset: i64,
        verification: Option<Verification>,
        arrival: &Arrival,
    ) -> Result<Checked, ErrorCode> {
        let mut checked = self.check(batch, base_offset, verification, arrival)?;
        self.commit(i64::MAX);
        if let Checked::Repeated { is_durable, .. } = &mut checked {
            *is_durable = true;
        }
        Ok(checked)
    }

    /// Combines [`check_marker`](Self::check_marker) and [`commit`](Self::commit). Use this only if
    /// log writes cannot fail.
    ///
    /// # Errors
    /// Same as `check_marker`.
    pub fn append_marker(
        &mut self,
        marker: &Marker,
        offset: i64,
        now: i64,
    ) -> Result<(), ErrorCode> {
        self.check_marker(marker, offset, now)?;
        self.commit(i64::MAX);
        Ok(())
    }

    /// Applies a batch or marker that is already in the log, without validating it. Call this for
    /// each batch in order, after a restart or on a follower.
    ///
    /// # Errors
    /// If the record of a control batch cannot be read.
    pub fn replay(&mut self, batch: &RecordBatch<'_>) -> Result<(), DecodeError> {
        let producer_id = batch.producer_id();
        let producer_epoch = batch.producer_epoch();
        let base_offset = batch.base_offset();
        let timestamp = batch.max_timestamp();
        if producer_id < 0 {
            return Ok(());
        }
        if !batch.is_control() {
            let batch = Batch {
                epoch: producer_epoch,
                is_transactional: batch.is_transactional(),
                sequences: (batch.base_sequence(), batch.last_sequence()),
                base_offset,
                timestamp,
                crc: NonZeroU32::new(batch.crc()),
            };
            if batch.is_transactional {
                self.openings.remove(producer_id);
            }
            self.change(producer_id, |producer| producer.append(batch));
            return Ok(());
        }

        let mut decompressor = Decompressor::default();
        let records = batch.records(&mut decompressor)?;
        // Compaction leaves control batches without a record.
        let Some(record) = records.iter().next() else { return Ok(()) };
        let (committed, coordinator_epoch) = match ControlRecord::read(&record?)? {
            ControlRecord::Commit(end) => (true, end.coordinator_epoch),
            ControlRecord::Abort(end) => (false, end.coordinator_epoch),
            _ => return Ok(()),
        };
        let protocol = Protocol::V1;
        let marker = Marker { producer_id, producer_epoch, committed, coordinator_epoch, protocol };
        self.openings.end(&marker);
        self.end(&marker, base_offset, timestamp);
        Ok(())
    }

    /// The last stable offset, where `read_committed` consumers stop. All transactions before it
    /// are complete, meaning that their markers are below `high_watermark`.
    #[must_use]
    pub fn last_stable_offset(&self, high_watermark: i64) -> i64 {
        let unreplicated = self.ended_since(high_watermark).next().map(|ended| ended.oldest_open);
        let unstable = unreplicated.or_else(|| self.open.keys().next().copied());
        unstable.map_or(high_watermark, |first| first.max(self.log_start).min(high_watermark))
    }

    /// The aborted transactions that overlap `offsets`, for a `read_committed` fetch response.
    ///
    /// If you use snapshots, add the transactions from [`take_aborted`](Self::take_aborted), and
    /// **sort the combined list by `first_offset`**. KafkaJS does not sort it, nor does franz-go
    /// before 1.21.4, so they would deliver aborted records or skip committed ones.
    #[must_use]
    pub fn aborted(&self, offsets: Range<i64>) -> Vec<AbortedTransaction> {
        self.ended_since(offsets.start)
            .take_while(|ended| ended.oldest_open < offsets.end)
            .filter(|ended| ended.producer_id != COMMITTED && ended.first_offset < offsets.end)
            .map(|ended| AbortedTransaction {
                producer_id: ended.producer_id,
                first_offset: ended.first_offset,
                ..Default::default()
            })
            .collect()
    }

    /// Returns the state of each tracked producer, for the `active_producers` field of a
    /// DescribeProducers response.
    #[must_use]
    pub fn describe(&self) -> Vec<ProducerState> {
        self.by_id.iter().map(|(id, producer)| producer.describe(*id)).collect()
    }

    /// Sets the log start offset after a deletion, and drops the transactions that ended before it.
    /// Producer state is kept, so duplicate batches are still detected.
    pub fn set_log_start(&mut self, offset: i64) {
        self.log_start = offset;
        let removed = self.ended.partition_point(|ended| ended.marker_offset < offset);
        self.ended.drain(..removed);
    }

    /// Removes producers that have no open transaction and last wrote at or before `timestamp`.
    /// Also removes pending verifications and retries that began at or before `timestamp`. Kafka
    /// does this every ten minutes, using the current time minus `producer.id.expiration.ms`.
    pub fn expire(&mut self, timestamp: i64) {
        self.openings.expire(timestamp);
        self.postponed.expire(timestamp);
        self.retries.expire(timestamp);

        self.idle.retain(|(_, id)| {
            let stays = self.by_id.get(id).is_some_and(|known| known.last_timestamp > timestamp);
            if !stays {
                self.by_id.remove(id);
                self.highest_forgotten = self.highest_forgotten.max(*id);
            }
            stays
        });
    }

    fn ended_since(&self, offset: i64) -> impl Iterator<Item = &Ended> {
        self.ended.range(self.ended.partition_point(|ended| ended.marker_offset < offset)..)
    }

    fn end(&mut self, marker: &Marker, marker_offset: i64, timestamp: i64) {
        let open = self.by_id.get(&marker.producer_id).and_then(|known| known.open_since);
        if let Some(first_offset) = open {
            self.ended.push_back(Ended {
                producer_id: if marker.committed { COMMITTED } else { marker.producer_id },
                first_offset,
                marker_offset,
                oldest_open: self.open.keys().next().copied().unwrap_or(first_offset),
            });
        }
        self.change(marker.producer_id, |producer| producer.end(marker, marker_offset, timestamp));
    }

    /// Updates a producer, and keeps the `idle` and `open` indexes consistent.
    fn change(&mut self, id: i64, change: impl FnOnce(&mut Producer)) {
        self.postponed.remove(id);

        let producer = self.by_id.entry(id).or_default();
        match producer.open_since {
            Some(first_offset) => _ = self.open.remove(&first_offset),
            None => _ = self.idle.remove(&(producer.last_offset, id)),
        }
        change(producer);
        match producer.open_since {
            Some(first_offset) => _ = self.open.insert(first_offset, id),
            None => _ = self.idle.insert((producer.last_offset, id)),
        }

        if self.idle.len() > self.limit
            && let Some((_, silent)) = self.idle.pop_first()
        {
            self.by_id.remove(&silent);
            self.highest_forgotten = self.highest_forgotten.max(silent);
        }
    }
}
