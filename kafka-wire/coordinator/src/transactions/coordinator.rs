//! The transaction coordinator: its table of ids, its outputs, its timers and its restart.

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

/// How long a timer waits before it tries again, if there was no producer id for it.
const RETRY_MS: i64 = 1000;
/// The bytes of partitions that a known id is never refused.
const SMALL_TRANSACTION: usize = 1024;

/// The transaction coordinator. `T` is your ticket for a request: it returns with the answer.
///
/// After each call that takes `&mut self`, [`poll`](Self::poll) until it returns `None`. The
/// [module's docs](super) have an example.
///
/// It answers for every transactional id that it is asked about. Check before that the client is
/// authorized, and that this node coordinates the id.
#[derive(Debug)]
pub struct Transactions<T> {
    pub(super) config: TransactionConfig,
    pub(super) by_id: BTreeMap<KafkaString, Transaction>,
    pub(super) outbox: Outbox<Output<T>>,
    /// For each id: when its transaction times out, or when the id expires.
    timers: Timers<KafkaString>,
    producer_ids: Range<i64>,
    coordinator_epoch: i32,
    serial: u64,
    account: Account,
    /// The memory of all ids.
    charge: Charge,
    pub(super) has_resigned: bool,
}

/// What [`Transactions`] asks of you.
#[derive(Debug)]
pub enum Output<T> {
    /// Append the record to `__transaction_state`, in order, then call [`Transactions::stored`].
    /// If that fails, call [`Transactions::resign`].
    Store {
        /// The id that the record is about, for [`partition_for`](super::partition_for).
        transactional_id: KafkaString,
        /// The id's new state.
        record: Record,
        /// Identifies this write.
        mark: Mark,
    },
    /// Append the marker to each partition, then call [`Transactions::markers_written`]. Try until
    /// it succeeds: the producer cannot go on before.
    WriteMarkers(Markers),
    /// Send the response to a request of [`Transactions::handle`].
    Answer {
        /// The ticket that came with the request.
        ticket: T,
        /// The response, for the version of the request.
        response: TransactionResponse,
    },
    /// The result of [`Transactions::verify`].
    Verified {
        /// The ticket that came with the question.
        ticket: T,
        /// Whether the write may go ahead.
        result: Result<(), ErrorCode>,
    },
}

/// A marker, and the partitions that need it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Markers {
    /// The id whose transaction ends.
    pub transactional_id: KafkaString,
    /// What each partition gets.
    pub marker: Marker,
    /// Topic names and partition indexes. To report a part as written, report a clone with fewer.
    pub partitions: Vec<(KafkaString, i32)>,
    serial: u64,
}

impl<T> Transactions<T> {
    /// Creates a coordinator without state.
    ///
    /// `coordinator_epoch` goes into markers; it must be higher than that of any earlier coordinator
    /// of the same ids. `producer_ids` are the ids to give out, which no other coordinator has or had.
    #[must_use]
    pub fn new(
        config: TransactionConfig,
        coordinator_epoch: i32,
        producer_ids: Range<i64>,
    ) -> Self {
        Self::with_usage(config, coordinator_epoch, producer_ids, &Usage::default())
    }

    /// Same as [`new`](Self::new), but [`TransactionConfig::max_bytes`] holds for all coordinators
    /// with this `usage` together.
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

    /// The producer ids that are left. Replace them when they run low: without any, a request that
    /// needs one gets `COORDINATOR_LOAD_IN_PROGRESS`, and its client tries again.
    pub fn producer_ids(&mut self) -> &mut Range<i64> {
        &mut self.producer_ids
    }

    /// Loads a stored record. Call it for each record in order, then [`resume`](Self::resume).
    /// Like Kafka, it skips a record of an unknown type.
    ///
    /// # Errors
    /// If the record is damaged, or its value has a version or a state that Kafka 4.4 does not store.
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

    /// Goes on after a replay: asks again for the markers of transactions that were ending.
    pub fn resume(&mut self, now: Timestamp) {
        let is_ending = |state: &Transaction| matches!(state.status, Status::Ending { .. });
        let ending = self.by_id.iter().filter(|(_, state)| is_ending(state));
        for id in ending.map(|(id, _)| id.clone()).collect::<Vec<_>>() {
            self.request_markers(now, &id);
        }
    }

    /// Takes a request of this `version`. `exists` tells whether a topic has a partition.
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
            response.refuse(ErrorCode::NOT_COORDINATOR);
        }
        self.outbox.after_stored(Output::Answer { ticket, response });
    }

    /// Takes the next output.
    pub fn poll(&mut self) -> Option<Output<T>> {
        self.outbox.poll()
    }

    /// Notes that the write `mark` and all earlier ones are stored, and releases what waited for them.
    pub fn stored(&mut self, mark: Mark) {
        self.outbox.stored(mark);
    }

    /// Notes that these partitions have their marker, or no longer exist. With the last of them, the
    /// transaction is complete. A report that comes twice is a no-op.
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

    /// Gives up, because a write failed or another node coordinates these ids. Waiting and later
    /// requests get `NOT_COORDINATOR`. The state may be ahead of the log, so load a new coordinator.
    pub fn resign(&mut self) {
        self.has_resigned = true;
        self.timers = Timers::default();
        for mut output in self.outbox.fail() {
            match &mut output {
                Output::Answer { response, .. } => response.refuse(ErrorCode::NOT_COORDINATOR),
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

    /// Aborts the transactions that have timed out by `now`, and forgets the ids that have expired.
    pub fn advance(&mut self, now: Timestamp) {
        while let Some((_, id)) = self.timers.pop(now) {
            let done = match self.by_id.get(&id).map(|state| state.status) {
                Some(Status::Ongoing) => self.fence(now, &id).inspect(|()| {
                    info!(
                        transactional_id = truncated(id.as_str()),
                        "aborts a transaction that has timed out"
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

    /// Whether the next epoch of an id must come with a new producer id.
    pub(super) fn needs_new_id(&self, state: &Transaction) -> bool {
        state.producer.epoch >= LAST_EPOCH
            || (self.config.renews_producer_ids && state.is_inherited)
    }

    /// Notes in `next` that this coordinator has replaced the producer id `old`.
    pub(super) fn retire(&self, old: i64, next: &mut Transaction) {
        next.retired_id = self.config.renews_producer_ids.then_some(old);
        next.is_inherited = false;
    }

    /// Changes the state of an id and asks for its record to be stored. After an error, nothing
    /// has changed.
    pub(super) fn write(
        &mut self,
        now: Timestamp,
        id: &str,
        next: Transaction,
    ) -> Result<(), ErrorCode> {
        let old = self.by_id.get(id);
        let more = next.size(id).saturating_sub(old.map_or(0, |old| old.size(id)));
        let max = self.config.max_bytes;
        let fits = match old {
            // New ids leave a quarter for the transactions of the known ones.
            None => self.account.fits(more, max - max / 4),
            // Whatever the others hold, a known id can run a small transaction.
            Some(_) => next.partitions_size() <= SMALL_TRANSACTION || self.account.fits(more, max),
        };
        if !fits {
            return Err(ErrorCode::POLICY_VIOLATION);
        }

        self.store(id, Some(Transaction { updated: now, ..next }))
    }

    /// Asks for the markers of an ending transaction, once the decision is stored.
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
        // Only a name of more than 32,767 bytes cannot be encoded.
        let record = record.map_err(|_| ErrorCode::INVALID_REQUEST)?;

        self.put(id, state);
        self.outbox.store(|mark| Output::Store { transactional_id, record, mark });
        Ok(())
    }

    /// Replaces the state of an id, with its memory and its timer.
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
            // The markers take as long as they take.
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

/// A stored record cannot be loaded.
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
