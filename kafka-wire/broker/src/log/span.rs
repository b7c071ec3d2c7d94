//! The index of a log: one entry for each span of about a MiB, or of 256 small appends.
//!
//! The index is a log of the store whose blocks have the offsets of their spans. So the store finds the
//! entry for an offset, both logs are trimmed at the same offset, and memory holds only the last entries.

use std::collections::VecDeque;
use std::ops::Range;

use bytes::Bytes;
use kafka_coordinator::transactions::PartitionProducers;
use kafka_wire::messages::ProducerSnapshot;
use kafka_wire::records::RecordBatch;
use kafka_wire::{KafkaMessage, producer_snapshot};

use super::epochs::{EpochStart, Epochs};
use super::handle::Stored;
use super::storage::Tuning;
use super::{LogOffset, LogState, PartitionLog, bytes};
use crate::error::Error;
use crate::log::batches::{block_of, message_of, unwritable};
use crate::store::{Block, LogName};

/// A span has at least this many bytes for each producer, so that the index stays below a tenth of
/// the records: a producer takes up to 276 bytes in an entry.
const BYTES_PER_PRODUCER: usize = 3 << 10;
/// Small appends get less room: for each so many producers, a span takes its number of blocks again.
const PRODUCERS_PER_SPAN: usize = 16;

/// Whole appends of a log, and what was true at their end. This is a stored format.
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
    /// The highest timestamp from the log's first record on, which never decreases, and the first
    /// offset of the first batch that has it.
    #[kafka(default = -1)]
    pub(crate) newest_timestamp: i64,
    pub(crate) newest_offset: i64,
    /// Every transaction that starts before this offset has ended.
    pub(crate) stable_offset: i64,
    /// The transactions whose abort markers are in the span.
    pub(crate) aborted: Vec<AbortedTransaction>,
    /// Kafka's snapshot of the producers. An entry in memory lacks it, and a shrunk one has only
    /// those with an open transaction.
    pub(crate) producers: Bytes,
    /// The log's leader epochs.
    #[kafka(tagged = 0)]
    pub(crate) epochs: Vec<EpochStart>,
}

#[derive(Debug, Clone, KafkaMessage)]
pub(crate) struct AbortedTransaction {
    pub(crate) producer_id: i64,
    pub(crate) first_offset: i64,
    pub(crate) marker_offset: i64,
}

#[derive(Debug, Default)]
pub(super) struct Spans {
    /// The span that grows. Only its start and its timestamps are set.
    pub(super) open: Span,
    pub(super) open_blocks: usize,
    /// The spans before it whose entries are not stored yet.
    recent: VecDeque<Span>,
    /// The entries that are not stored yet.
    pub(super) unwritten: Vec<Block>,
    /// The last span whose stored entry was found damaged.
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
            _ => Err(Error::damaged(index, offset, "it is not an entry of an index")),
        }
    }

    /// Removes the aborted transactions that end with one of these sorted markers. Returns whether
    /// there was one.
    pub(super) fn forget_aborted(&mut self, markers: &[i64]) -> bool {
        let before = self.aborted.len();
        self.aborted.retain(|it| markers.binary_search(&it.marker_offset).is_err());
        self.aborted.len() < before
    }

    /// One span for this one and the next.
    pub(super) fn joined_with(mut self, mut next: Self) -> Self {
        self.aborted.append(&mut next.aborted);
        Self {
            start_offset: self.start_offset,
            start_position: self.start_position,
            max_timestamp: self.max_timestamp.max(next.max_timestamp),
            aborted: self.aborted,
            ..next
        }
    }

    /// Keeps only the producers with an open transaction. If the next entry is damaged, they tell
    /// where its aborted transactions have begun.
    pub(super) fn forget_idle_producers(&mut self, index: &LogName) -> Result<(), Error> {
        let mut snapshot = self.snapshot(index)?;
        snapshot.producer_entries.retain(|entry| entry.current_txn_first_offset >= 0);
        self.producers = encode(&snapshot)?;
        Ok(())
    }

    pub(super) fn starting_at(start: LogOffset) -> Self {
        Self { start_offset: start.offset, start_position: start.position, ..Self::default() }
    }

    /// The span that follows this one, while it is empty.
    pub(super) fn successor(&self) -> Self {
        let Self { newest_timestamp, newest_offset, .. } = *self;
        Self { newest_timestamp, newest_offset, ..Self::starting_at(self.end()) }
    }

    /// Learns from the span's next batch.
    pub(super) fn note(&mut self, batch: &RecordBatch<'_>) {
        let timestamp = batch.max_timestamp();
        self.max_timestamp = self.max_timestamp.max(timestamp);
        if timestamp > self.newest_timestamp {
            self.newest_timestamp = timestamp;
            self.newest_offset = batch.base_offset();
        }
    }

    /// The whole entry for this span, which takes the aborted transactions from `producers`.
    pub(super) fn closed_at(
        &self,
        end: LogOffset,
        producers: &mut PartitionProducers,
        epochs: &Epochs,
    ) -> Result<Self, Error> {
        let snapshot = encode(&producers.snapshot())?;
        let stable_offset = producers.last_stable_offset(end.offset);
        let aborted = producers.take_aborted(end.offset).into_iter().map(|it| AbortedTransaction {
            producer_id: it.producer_id,
            first_offset: it.first_offset,
            marker_offset: it.marker_offset,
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

    /// Loads what was true at the end of this entry of the log `index`.
    pub(super) fn restore(
        &self,
        index: &LogName,
        producers: &mut PartitionProducers,
        epochs: &mut Epochs,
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
    producer_snapshot::encode(snapshot, &mut bytes).map_err(unwritable)?;
    Ok(bytes.into())
}

/// The bytes of records that justify an entry with so many producers.
pub(super) fn span_bytes(tuning: &Tuning, producers: usize) -> usize {
    // A simulation's small spans scale the other bounds too.
    let per_producer = BYTES_PER_PRODUCER.min(tuning.span_bytes / 256);
    tuning.span_bytes.max(producers * per_producer)
}

impl Spans {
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

    /// Where the stored entries end.
    pub(super) fn stored_end(&self) -> i64 {
        self.unwritten.first().map_or(self.open.start_offset, |first| first.offsets.start)
    }

    /// Notes that the store has the entries up to `offset`.
    pub(super) fn stored(&mut self, offset: i64) {
        self.unwritten.retain(|entry| entry.offsets.end > offset);
        self.recent.retain(|span| span.end_offset > offset);
    }
}

impl LogState {
    /// Ends the open span at the log's end. The next write stores its entry.
    pub(super) fn close_span(&mut self) -> Result<(), Error> {
        if self.spans.open.start_offset == self.end.offset {
            return Ok(());
        }
        let span = self.spans.open.closed_at(self.end, &mut self.producers, &self.epochs)?;

        let spans = &mut self.spans;
        spans.unwritten.push(block_of(span.start_offset..span.end_offset, &span)?);
        (spans.open, spans.open_blocks) = (span.successor(), 0);
        spans.recent.push_back(Span { producers: Bytes::new(), ..span });
        Ok(())
    }

    /// The open span up to the log's end. Its aborted transactions are still with the producers.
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
        let has = |span: &&Span| (span.start_offset..span.end_offset).contains(&offset);
        self.spans.recent.iter().chain(&self.spans.rebuilt).find(has).cloned()
    }
}

impl PartitionLog {
    /// The span that has `offset`.
    pub(crate) async fn span_at(&self, offset: i64) -> Result<Span, Error> {
        let in_memory = self.state().span_in_memory(offset);
        if let Some(span) = in_memory {
            return Ok(span);
        }
        let handles = self.handles()?;
        let span = self.entry_at(&handles, offset).await;
        span.map_err(|error| self.failed_read(&handles.index, offset, error))
    }

    /// The span that has `offset`, and the later ones whose entries a read of `max_bytes` returns.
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
            Stored::Blocks(entries) => {
                entries.chunks(1).map(|it| Span::decode(&index, it)).collect()
            }
            Stored::Damaged(_) => Ok(vec![self.span_at(offset).await?]),
        }
    }

    /// Reads the first stored entries for `offsets`.
    pub(super) async fn entries(
        &self,
        offsets: Range<i64>,
        max_bytes: usize,
    ) -> Result<Stored, Error> {
        let index = self.handles()?.index;
        let entries = index.read(offsets.clone(), max_bytes).await;
        entries.map_err(|error| self.failed_read(&index, offsets.start, error))
    }
}
