//! The transaction coordinator's state table, outputs, timers and log replay.

use std::collections::BTreeMap;
use std::ops::Range;

use kafka_wire::messages::{TransactionLogKey, TransactionLogValue};
use kafka_wire::{ApiVersion, DecodeError, ErrorCode, KafkaString};

use super::config::TransactionConfig;
use super::marker::Marker;
use super::requests::{TransactionRequest, TransactionResponse};
use super::state::{LAST_EPOCH, Status, Transaction, owned};
use crate::events::info;
use crate::outbox::Outbox;
use crate::timers::Timers;
use crate::usage::{Account, Charge};
use crate::{Mark, Record, Timestamp, Usage};

/// How long to wait before trying again to abort a timed-out transaction, if the abort failed
/// because no producer id was available.
const RETRY_MS: i64 = 1000;
/// The number of bytes that an existing transactional id may use for its partition list, even if
/// the memory limit has been reached.
const SMALL_TRANSACTION: usize = 1024;

/// A sans-I/O transaction coordinator. `T` is a ticket that you pass with each request and get back
/// with its response.
///
/// After each call that takes `&mut self`, [`poll`](Self::poll) until it returns `None`. The
/// [module's docs](super) have an example.
///
/// The coordinator serves any transactional id that you pass to it. Check first that the client is
/// authorized and that this node coordinates the id.
#[derive(Debug)]
pub struct Transactions<T> {
    pub(super) config: TransactionConfig,
    pub(super) by_id: BTreeMap<KafkaString, Transaction>,
    pub(super) outbox: Outbox<Output<T>>,
    /// The deadline of each transactional id: when its open transaction times out, or when the idle
    /// id expires.
    timers: Timers<KafkaString>,
    producer_ids: Range<i64>,
    coordinator_epoch: i32,
    serial: u64,
    account: Account,
    /// The memory used by all transactional ids.
    charge: Charge,
    pub(super) has_resigned: bool,
}

/// An action that the caller of [`Transactions::poll`] must perform.
#[derive(Debug)]
pub enum Output<T> {
    /// Append the record to `__transaction_state`, in order, then call [`Transactions::stored`].
    /// If that fails, call [`Transactions::resign`].
    Store {
        /// The record's transactional id. Pass it to [`partition_for`](super::partition_for).
        transactional_id: KafkaString,
        /// The new state of the transactional id.
        record: Record,
        /// Identifies this write. Pass it to `Transactions::stored` once this record and all
        /// earlier records, in every partition, are durable.
        mark: Mark,
    },
    /// Append the marker to each partition, then call [`Transactions::markers_written`]. Retry
    /// until every append succeeds, because the producer is blocked until then.
    WriteMarkers(Markers),
    /// Send the response to a request that was passed to [`Transactions::handle`].
    Answer {
        /// The ticket that you passed to `handle` with the request.
        ticket: T,
        /// The response, which can be encoded in the request's version.
        response: TransactionResponse,
    },
    /// The result of [`Transactions::verify`].
    Verified {
        /// The ticket that was passed to `verify`.
        ticket: T,
        /// Whether the write may go ahead.
        result: Result<(), ErrorCode>,
    },
}

/// A transaction's commit or abort marker, and the partitions that it must be written to.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Markers {
    /// The transactional id whose transaction is ending.
    pub transactional_id: KafkaString,
    /// The marker to append to each partition.
    pub marker: Marker,
    /// Topic names and partition indexes. To report partial progress, pass
    /// [`Transactions::markers_written`] a clone that lists only the completed partitions.
    pub partitions: Vec<(KafkaString, i32)>,
    serial: u64,
}

impl<T> Transactions<T> {
    /// Creates an empty coordinator.
    ///
    /// `coordinator_epoch` is written into markers, and must be higher than the epoch of any
    /// earlier coordinator of the same transactional ids. `producer_ids` is the range to allocate
    /// from. It must not overlap the range of any other coordinator, past or present.
    #[must_use]
    pub fn new(
        config: TransactionConfig,
        coordinator_epoch: i32,
        producer_ids: Range<i64>,
    ) -> Self {
        Self::with_usage(config, coordinator_epoch, producer_ids, &Usage::default())
    }

    /// Same as [`new`](Self::new), but all coordinators with this `usage` share one
    /// [`TransactionConfig::max_bytes`] limit.
    #[must_use]
    pub fn with_usage(
        config: TransactionConfig,
        coordinator_epoch: i32,
        producer_ids: Range<i64>,
        usage: &Usage,
    ) -> Self {
        let account = Account::new(usage);
        Self {
            config,
            by_id: BTreeMap::new(),
            outbox: Outbox::default(),
            timers: Timers::default(),
            producer_ids,
            coordinator_epoch,
            serial: 0,
            charge: account.take(0),
            account,
            has_resigned: false,
        }
    }

    /// Returns the range of producer ids that the coordinator has not allocated yet. Replace the
    /// range when it runs low. While it is empty, a request that needs a producer id gets
    /// `COORDINATOR_LOAD_IN_PROGRESS`, and the client retries.
    pub fn producer_ids(&mut self) -> &mut Range<i64> {
        &mut self.producer_ids
    }

    /// Loads a stored record. Call it for each record in order, then [`resume`](Self::resume).
    /// Like Kafka, it skips a record of an unknown type.
    ///
    /// # Errors
    /// If the record is corrupt, or its value has a version or state that Kafka 4.4 does not store.
    pub fn replay(&mut self, record: &Record) -> Result<(), ReplayError> {
        let record = record.split()?;
        if record.key.record_type != 0 {
            return Ok(());
        }
        let id = record.decode_key::<TransactionLogKey>()?.transactional_id;
        let state = record.decode_value::<TransactionLogValue>()?.map(|value| {
            let status = value.transaction_status;
            Transaction::from_value(value).ok_or(ReplayError::UnknownStatus(status))
        });
        self.put(&id, state.transpose()?);
        Ok(())
    }

    /// Finishes a replay by requesting markers again for transactions that were committing or
    /// aborting. A repeated call does not request the same markers twice, because a late duplicate
    /// could end the producer's next transaction.
    pub fn resume(&mut self, now: Timestamp) {
        let needs_markers = |state: &Transaction| {
            matches!(state.status, Status::Ending { .. }) && state.serial == 0
        };
        let ending = self.by_id.iter().filter(|(_, state)| needs_markers(state));
        for id in ending.map(|(id, _)| id.clone()).collect::<Vec<_>>() {
            self.request_markers(now, &id);
        }
    }

    /// Handles a request of the given API `version`. `exists` returns whether a topic partition
    /// exists.
    pub fn handle(
        &mut self,
        now: Timestamp,
        ticket: T,
        version: ApiVersion,
        request: TransactionRequest,
        exists: impl Fn(&str, i32) -> bool,
    ) {
        use {TransactionRequest as In, TransactionResponse as Out};
        self.advance(now);
        let mut response = match request {
            In::InitProducerId(r) => Out::InitProducerId(self.init(now, version, &r)),
            In::AddPartitionsToTxn(r) => {
                Out::AddPartitionsToTxn(self.add_partitions(now, version, &r, &exists))
            }
            In::AddOffsetsToTxn(r) => Out::AddOffsetsToTxn(self.add_offsets(now, version, &r)),
            In::EndTxn(r) => Out::EndTxn(self.end(now, version, &r)),
            In::DescribeTransactions(r) => Out::DescribeTransactions(self.describe(&r)),
            In::ListTransactions(r) => Out::ListTransactions(self.list(now, &r)),
        };

        if self.has_resigned {
            response.set_error(ErrorCode::NOT_COORDINATOR);
        }
        self.outbox.after_stored(Output::Answer { ticket, response });
    }

    /// Takes the next output.
    pub fn poll(&mut self) -> Option<Output<T>> {
        self.outbox.poll()
    }

    /// Reports that all writes up to and including `mark` are durable, and releases the outputs
    /// that were waiting for them.
    pub fn stored(&mut self, mark: Mark) {
        self.outbox.stored(mark);
    }

    /// Reports that the marker has been written to each partition in `markers`, or that the
    /// partition no longer exists. The transaction completes once all of its partitions are
    /// reported. A duplicate report is a no-op.
    pub fn markers_written(&mut self, now: Timestamp, markers: &Markers) {
        let id = &markers.transactional_id;
        let Some(state) = self.by_id.get_mut(id) else { return };
        let Status::Ending { committed } = state.status else { return };
        if state.serial != markers.serial {
            return;
        }

        let partitions = markers.partitions.iter();
        let freed: usize = partitions.map(|(topic, index)| state.remove(topic, *index)).sum();
        self.charge.resize(self.charge.bytes() - freed);

        if state.partitions.is_empty() {
            let next = state.completed(committed);
            // This fails only after `resign`, and then the next coordinator completes it.
            let _ = self.write(now, id, next);
        }
    }

    /// Stops coordinating. Call this when a write fails or another node takes over. Pending and
    /// future requests get `NOT_COORDINATOR`. The in-memory state may be ahead of the log, so load
    /// a new coordinator to continue.
    pub fn resign(&mut self) {
        self.has_resigned = true;
        self.timers = Timers::default();
        for mut output in self.outbox.fail() {
            match &mut output {
                Output::Answer { response, .. } => response.set_error(ErrorCode::NOT_COORDINATOR),
                Output::Verified { result, .. } => *result = Err(ErrorCode::NOT_COORDINATOR),
                Output::Store { .. } | Output::WriteMarkers(_) => continue,
            }
            self.outbox.now(output);
        }
    }

    /// When to call [`advance`](Self::advance) next.
    #[must_use]
    pub fn deadline(&self) -> Option<Timestamp> {
        self.timers.deadline()
    }

    /// Aborts transactions that have timed out by `now`, and removes expired transactional ids.
    pub fn advance(&mut self, now: Timestamp) {
        while let Some((_, id)) = self.timers.pop(now) {
            let done = match self.by_id.get(&id).map(|state| state.status) {
                Some(Status::Ongoing) => self.fence(now, &id).inspect(|()| {
                    info!(
                        transactional_id = truncated(id.as_str()),
                        "aborting timed-out transaction"
                    );
                }),
                _ => self.store(&id, None),
            };
            if done.is_err() {
                self.timers.set(id, now.saturating_add(RETRY_MS));
            }
        }
    }

    pub(super) fn find(&self, id: &str) -> Result<&Transaction, ErrorCode> {
        if id.is_empty() {
            return Err(ErrorCode::INVALID_REQUEST);
        }
        self.by_id.get(id).ok_or(ErrorCode::INVALID_PRODUCER_ID_MAPPING)
    }

    pub(super) fn new_producer_id(&mut self) -> Result<i64, ErrorCode> {
        self.producer_ids.next().ok_or(ErrorCode::COORDINATOR_LOAD_IN_PROGRESS)
    }

    /// Whether the next epoch bump must allocate a new producer id.
    pub(super) fn needs_new_id(&self, state: &Transaction) -> bool {
        state.producer.epoch >= LAST_EPOCH
            || (self.config.renews_producer_ids && state.is_inherited)
    }

    /// Updates the new state `next` to record that this coordinator has replaced the producer id
    /// `old`.
    pub(super) fn retire(&self, old: i64, next: &mut Transaction) {
        next.retired_id = self.config.renews_producer_ids.then_some(old);
        next.is_inherited = false;
    }

    /// Updates the state of a transactional id and queues its record for storage. On error, nothing
    /// changes.
    pub(super) fn write(
        &mut self,
        now: Timestamp,
        id: &str,
        next: Transaction,
    ) -> Result<(), ErrorCode> {
        let old = self.by_id.get(id);
        let extra_bytes = next.size(id).saturating_sub(old.map_or(0, |old| old.size(id)));
        let max = self.config.max_bytes;
        let fits = match old {
            // A quarter of the limit is reserved for transactions of existing ids.
            None => self.account.fits(extra_bytes, max - max / 4),
            // An existing id can run a small transaction even if the limit is reached.
            Some(_) => {
                next.partitions_size() <= SMALL_TRANSACTION || self.account.fits(extra_bytes, max)
            }
        };
        if !fits {
            return Err(ErrorCode::POLICY_VIOLATION);
        }

        self.store(id, Some(Transaction { updated: now, ..next }))
    }

    /// Queues the markers of a transaction that is committing or aborting. The application is asked
    /// to write them only after the commit or abort decision is durable.
    pub(super) fn request_markers(&mut self, now: Timestamp, id: &str) {
        let Some(state) = self.by_id.get_mut(id) else { return };
        self.serial += 1;
        state.serial = self.serial;

        let partitions = state.partitions.iter().flat_map(|(topic, partitions)| {
            partitions.iter().map(|partition| (topic.clone(), *partition))
        });
        let marker = Marker {
            producer_id: state.producer.id,
            producer_epoch: state.producer.epoch,
            committed: state.status == Status::Ending { committed: true },
            coordinator_epoch: self.coordinator_epoch,
            protocol: state.protocol,
        };
        let transactional_id = owned(id);
        let partitions = partitions.collect();
        let markers = Markers { transactional_id, marker, partitions, serial: self.serial };

        if markers.partitions.is_empty() {
            self.markers_written(now, &markers);
        } else {
            self.outbox.after_stored(Output::WriteMarkers(markers));
        }
    }

    fn store(&mut self, id: &str, state: Option<Transaction>) -> Result<(), ErrorCode> {
        if self.has_resigned {
            return Err(ErrorCode::NOT_COORDINATOR);
        }
        let transactional_id = owned(id);
        let record = match &state {
            Some(state) => state.to_record(&transactional_id, self.config.renews_producer_ids),
            None => Record::tombstone(&TransactionLogKey { transactional_id: owned(id) }),
        };
        // Encoding fails only if a name is longer than 32,767 bytes.
        let record = record.map_err(|_| ErrorCode::INVALID_REQUEST)?;

        let mark = self.outbox.store(|mark| Output::Store { transactional_id, record, mark });
        self.put(id, state.map(|state| Transaction { mark, ..state }));
        Ok(())
    }

    /// Replaces the state of a transactional id, and updates its memory accounting and timer.
    fn put(&mut self, id: &str, state: Option<Transaction>) {
        let id = owned(id);
        let old = self.by_id.remove(&id).map_or(0, |old| old.size(&id));
        let new = state.as_ref().map_or(0, |state| state.size(&id));
        self.charge.resize(self.charge.bytes() - old + new);
        self.timers.cancel(&id);
        let Some(state) = state else { return };

        let deadline = match state.status {
            // The transaction times out.
            Status::Ongoing => Some(state.started.saturating_add(i64::from(state.timeout_ms) + 1)),
            // Writing markers has no timeout.
            Status::Ending { .. } => None,
            // The idle id expires.
            _ => Some(state.updated.saturating_add(self.config.id_expiration_ms.into())),
        };
        if let Some(deadline) = deadline {
            self.timers.set(id.clone(), deadline);
        }
        self.by_id.insert(id, state);
    }
}

/// The error returned when a stored record cannot be loaded.
#[derive(Debug)]
#[non_exhaustive]
pub enum ReplayError {
    /// The key or the value cannot be decoded.
    Decode(DecodeError),
    /// The value's `transaction_status` is not one that Kafka stores.
    UnknownStatus(i8),
}

impl From<DecodeError> for ReplayError {
    fn from(error: DecodeError) -> Self {
        Self::Decode(error)
    }
}

impl std::fmt::Display for ReplayError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Decode(error) => error.fmt(f),
            Self::UnknownStatus(status) => {
                write!(f, "expected a transaction status from 0 to 5, found {status}")
            }
        }
    }
}

impl std::error::Error for ReplayError {}
