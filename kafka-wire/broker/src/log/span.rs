//! The log index. Each entry describes a span: about 1 MiB of records, or 256 small appends.
//!
//! The index is itself a log in the store. Each entry is one block, which has the same offset range
//! as the span that it describes. As a result, the store can look up the entry for an offset, the
//! records and the index can be trimmed at the same offset, and only the latest entries need to
//! stay in memory.

use std::collections::VecDeque;
use std::ops::Range;

use bytes::Bytes;
use kafka_coordinator::Timestamp;
use kafka_coordinator::transactions::PartitionProducers;
use kafka_wire::messages::ProducerSnapshot;
use kafka_wire::records::RecordBatch;
use kafka_wire::{KafkaMessage, producer_snapshot};

use super::epochs::{EpochStart, LeaderEpochCache};
use super::handle::ReadOutcome;
use super::storage::Tuning;
use super::{LogOffset, LogState, PartitionLog, bytes};
use crate::error::Error;
use crate::log::batches::{block_of, encode_error, message_of};
use crate::runtime::clock::Clock;
use crate::store::{Block, LogName};

/// The minimum number of record bytes that an index entry covers per tracked producer. Each
/// producer adds up to 276 bytes to an entry, so this keeps the index below a tenth of the log
/// size.
const BYTES_PER_PRODUCER: usize = 3 << 10;
/// Scales a span's block limit with the number of producers. For every this many producers in a
/// log, a span may contain another `span_blocks` blocks. More producers make each index entry
/// larger, so entries are written less often.
const PRODUCERS_PER_SPAN: usize = 16;

/// An index entry. It describes a span, which is a range of consecutive whole appends, and records
/// the log's state at the end of that range. Part of the storage format.
#[derive(Debug, Clone, KafkaMessage)]
#[kafka(data, versions = "0", flexible = "0+")]
pub(crate) struct Span {
    pub(crate) start_offset: i64,
    pub(crate) start_position: i64,
    pub(crate) end_offset: i64,
    pub(crate) end_position: i64,
    /// The highest timestamp in the span.
    #[kafka(default = -1)]
    pub(crate) max_timestamp: i64,
    /// The highest timestamp from the log's first record through the end of this span.
    /// `newest_offset` is the base offset of the first batch with this timestamp.
    #[kafka(default = -1)]
    pub(crate) newest_timestamp: i64,
    pub(crate) newest_offset: i64,
    /// Every transaction that starts before this offset has ended.
    pub(crate) stable_offset: i64,
    /// The transactions whose abort markers are in the span.
    pub(crate) aborted: Vec<AbortedTransaction>,
    /// The producer state at the end of the span, in Kafka's snapshot format. It is empty in
    /// entries that are cached in memory. When the index is shrunk after compaction, an entry keeps
    /// only the producers that have an open transaction.
    pub(crate) producers: Bytes,
    /// The log's leader epochs.
    #[kafka(tagged = 0)]
    pub(crate) epochs: Vec<EpochStart>,
    /// When the span's last batch without a timestamp was appended or replayed; -1 if there is none.
    /// Release 0.1.15 neither writes nor preserves this field.
    #[kafka(tagged = 1, default = -1)]
    pub(crate) append_time: i64,
}

#[derive(Debug, Clone, KafkaMessage)]
pub(crate) struct AbortedTransaction {
    pub(crate) producer_id: i64,
    pub(crate) first_offset: i64,
    pub(crate) marker_offset: i64,
}

#[derive(Debug, Default)]
pub(super) struct Spans {
    /// The span being appended to. Only its start and timestamps are set.
    pub(super) open: Span,
    pub(super) open_blocks: usize,
    /// When the open span got its first batch without a timestamp.
    pub(super) untimed_since: Option<Timestamp>,
    /// Closed spans whose entries are not stored yet.
    recent: VecDeque<Span>,
    /// The encoded index entries that have not been written to the store yet.
    pub(super) unwritten: Vec<Block>,
    /// The span most recently rebuilt because its stored entry was corrupt.
    pub(super) rebuilt: Option<Span>,
}

impl Span {
    pub(crate) fn start(&self) -> LogOffset {
        LogOffset { offset: self.start_offset, position: self.start_position }
    }

    pub(crate) fn end(&self) -> LogOffset {
        LogOffset { offset: self.end_offset, position: self.end_position }
    }

    pub(super) fn decode(index: &LogName, blocks: &[Block]) -> Result<Self, Error> {
        let offset = blocks.first().map_or(0, |block| block.offsets.start);
        match blocks.first().map(message_of) {
            Some(Ok(Some(span))) => Ok(span),
            Some(Err(error)) => Err(Error::undecodable(index, offset, error)),
            _ => Err(Error::damaged(index, offset, "the block is not an index entry")),
        }
    }

    /// Removes the aborted transactions that end at one of the sorted `markers`. Returns whether
    /// any were removed.
    pub(super) fn forget_aborted(&mut self, markers: &[i64]) -> bool {
        let before = self.aborted.len();
        self.aborted
            .retain(|transaction| markers.binary_search(&transaction.marker_offset).is_err());
        self.aborted.len() < before
    }

    /// Merges this span with the next.
    pub(super) fn joined_with(mut self, mut next: Self) -> Self {
        self.aborted.append(&mut next.aborted);
        Self {
            start_offset: self.start_offset,
            start_position: self.start_position,
            max_timestamp: self.max_timestamp.max(next.max_timestamp),
            append_time: self.append_time.max(next.append_time),
            aborted: self.aborted,
            ..next
        }
    }

    /// Removes the producers that have no open transaction from this index entry. Producers with an
    /// open transaction are kept, because their state records where each transaction began. That
    /// offset is needed to rebuild the next entry if it becomes corrupt.
    pub(super) fn forget_idle_producers(&mut self, index: &LogName) -> Result<(), Error> {
        let mut snapshot = self.snapshot(index)?;
        snapshot.producer_entries.retain(|entry| entry.current_txn_first_offset >= 0);
        self.producers = encode(&snapshot)?;
        Ok(())
    }

    pub(super) fn starting_at(start: LogOffset) -> Self {
        Self { start_offset: start.offset, start_position: start.position, ..Self::default() }
    }

    /// Returns an empty span that starts where this one ends.
    pub(super) fn successor(&self) -> Self {
        let Self { newest_timestamp, newest_offset, .. } = *self;
        Self { newest_timestamp, newest_offset, ..Self::starting_at(self.end()) }
    }

    /// Updates the span's timestamps with its next batch.
    pub(super) fn note(&mut self, batch: &RecordBatch<'_>, clock: &Clock) {
        let timestamp = batch.max_timestamp();
        if timestamp < 0 {
            self.append_time = self.append_time.max(clock.wall());
        }
        self.max_timestamp = self.max_timestamp.max(timestamp);
        if timestamp > self.newest_timestamp {
            self.newest_timestamp = timestamp;
            self.newest_offset = batch.base_offset();
        }
    }

    /// Builds the index entry for this span, which ends at `end`. The span's aborted transactions
    /// are moved out of `producers` and into the entry.
    pub(super) fn closed_at(
        &self,
        end: LogOffset,
        producers: &mut PartitionProducers,
        epochs: &LeaderEpochCache,
    ) -> Result<Self, Error> {
        let snapshot = encode(&producers.snapshot())?;
        let stable_offset = producers.last_stable_offset(end.offset);
        let aborted =
            producers.take_aborted(end.offset).into_iter().map(|transaction| AbortedTransaction {
                producer_id: transaction.producer_id,
                first_offset: transaction.first_offset,
                marker_offset: transaction.marker_offset,
            });

        Ok(Self {
            end_offset: end.offset,
            end_position: end.position,
            stable_offset,
            aborted: aborted.collect(),
            producers: snapshot,
            epochs: epochs.starts.clone(),
            ..self.clone()
        })
    }

    /// Restores the producer state and leader epochs as of the end of this span.
    pub(super) fn restore(
        &self,
        index: &LogName,
        producers: &mut PartitionProducers,
        epochs: &mut LeaderEpochCache,
    ) -> Result<(), Error> {
        let snapshot = self.snapshot(index)?;
        producers.restore(&snapshot);
        epochs.restore(&self.epochs);
        Ok(())
    }

    fn snapshot(&self, index: &LogName) -> Result<ProducerSnapshot, Error> {
        let snapshot = producer_snapshot::decode(&self.producers);
        snapshot.map_err(|error| Error::undecodable(index, self.start_offset, error))
    }
}

fn encode(snapshot: &ProducerSnapshot) -> Result<Bytes, Error> {
    let mut bytes = Vec::new();
    producer_snapshot::encode(snapshot, &mut bytes).map_err(encode_error)?;
    Ok(bytes.into())
}

/// Returns the target span size in bytes for the given number of producers.
pub(super) fn span_bytes(tuning: &Tuning, producers: usize) -> usize {
    // Scale down for the small spans that simulations use.
    let per_producer = BYTES_PER_PRODUCER.min(tuning.span_bytes / 256);
    tuning.span_bytes.max(producers * per_producer)
}

impl Spans {
    /// Adds the next batch to the open span.
    pub(super) fn note(&mut self, batch: &RecordBatch<'_>, clock: &Clock) {
        self.open.note(batch, clock);
        if batch.max_timestamp() < 0 {
            self.untimed_since.get_or_insert(self.open.append_time);
        }
    }

    pub(super) fn is_due(&self, end: LogOffset, tuning: &Tuning, producers: usize) -> bool {
        let blocks = tuning.span_blocks.saturating_mul(1 + producers / PRODUCERS_PER_SPAN);
        end.position - self.open.start_position >= bytes(span_bytes(tuning, producers))
            || self.open_blocks >= blocks
    }

    pub(super) fn forget_aborted(&mut self, markers: &[i64]) {
        for span in self.recent.iter_mut().chain(&mut self.rebuilt) {
            span.forget_aborted(markers);
        }
    }

    /// Returns the offset up to which index entries have been written to the store.
    pub(super) fn stored_end(&self) -> i64 {
        self.unwritten.first().map_or(self.open.start_offset, |first| first.offsets.start)
    }

    /// Marks the entries up to `offset` as stored.
    pub(super) fn stored(&mut self, offset: i64) {
        self.unwritten.retain(|entry| entry.offsets.end > offset);
        self.recent.retain(|span| span.end_offset > offset);
    }
}

impl LogState {
    /// Closes the open span at the log end offset. The next write stores its entry.
    pub(super) fn close_span(&mut self) -> Result<(), Error> {
        if self.spans.open.start_offset == self.end.offset {
            return Ok(());
        }
        let span = self.spans.open.closed_at(self.end, &mut self.producers, &self.epochs)?;

        let spans = &mut self.spans;
        spans.unwritten.push(block_of(span.start_offset..span.end_offset, &span)?);
        (spans.open, spans.open_blocks) = (span.successor(), 0);
        spans.untimed_since = None;
        spans.recent.push_back(Span { producers: Bytes::new(), ..span });
        Ok(())
    }

    /// Returns the span that is still being appended to, with the current log end as its end. The
    /// result does not list aborted transactions, because they are still in the producer state.
    fn open_span(&self) -> Span {
        Span {
            end_offset: self.end.offset,
            end_position: self.end.position,
            stable_offset: self.last_stable_offset(),
            ..self.spans.open.clone()
        }
    }

    fn span_in_memory(&self, offset: i64) -> Option<Span> {
        if offset >= self.spans.open.start_offset {
            return Some(self.open_span());
        }
        let contains_offset = |span: &&Span| (span.start_offset..span.end_offset).contains(&offset);
        self.spans.recent.iter().chain(&self.spans.rebuilt).find(contains_offset).cloned()
    }
}

impl PartitionLog {
    /// Returns the span that contains `offset`.
    pub(crate) async fn span_at(&self, offset: i64) -> Result<Span, Error> {
        let in_memory = self.state().span_in_memory(offset);
        if let Some(span) = in_memory {
            return Ok(span);
        }
        let handles = self.handles()?;
        let span = self.entry_at(&handles, offset).await;
        span.map_err(|error| self.failed_read(&handles.index, offset, error))
    }

    /// Returns the span that contains `offset` and its successors, reading about `max_bytes` of the
    /// index.
    pub(super) async fn spans_from(
        &self,
        offset: i64,
        max_bytes: usize,
    ) -> Result<Vec<Span>, Error> {
        let stored_end = {
            let state = self.state();
            if let Some(span) = state.span_in_memory(offset) {
                return Ok(vec![span]);
            }
            state.spans.stored_end()
        };
        let [_, index] = Self::parts(&self.name);
        match self.entries(offset..stored_end, max_bytes).await? {
            ReadOutcome::Blocks(entries) => {
                entries.chunks(1).map(|entry| Span::decode(&index, entry)).collect()
            }
            ReadOutcome::Damaged(_) => Ok(vec![self.span_at(offset).await?]),
        }
    }

    /// Reads about `max_bytes` of stored index entries, starting with the entry for the start of
    /// `offsets`.
    pub(super) async fn entries(
        &self,
        offsets: Range<i64>,
        max_bytes: usize,
    ) -> Result<ReadOutcome, Error> {
        let index = self.handles()?.index;
        let entries = index.read(offsets.clone(), max_bytes).await;
        entries.map_err(|error| self.failed_read(&index, offsets.start, error))
    }
}
