//! Decides which records and batches compaction keeps, by the rules of Kafka's cleaner.

use std::collections::{HashMap, HashSet};
use std::hash::{BuildHasher, RandomState};
use std::ops::Range;

use kafka_coordinator::Timestamp;
use kafka_wire::messages::ProducerSnapshot;
use kafka_wire::records::{
    BatchOptions, Batches, ControlRecordType, Decompressor, ReadCommitted, Record, RecordBatch,
    RecordBatchBuilder,
};

use super::merge::FilteredBlock;
use super::policy::Compaction;
use crate::error::BatchReadError;
use crate::store::Block;

pub(super) struct RecordFilter {
    keys: OffsetMap,
    max_keys: usize,
    now: Timestamp,
    /// The delete horizon for tombstones and markers that first become removable in this pass
    /// (KIP-534).
    horizon: Timestamp,
    last_batches: HashMap<i64, LastBatch>,
    /// The ids of the producers for which compaction has kept a batch since their last transaction
    /// marker. The next marker of each of these producers must be kept too.
    in_transaction: HashSet<i64>,
    decompressor: Decompressor,
}

/// Maps each key to its latest offset. Keys are stored as 128-bit hashes with secret seeds.
#[derive(Default)]
struct OffsetMap {
    seeds: [RandomState; 2],
    latest: HashMap<[u64; 2], i64>,
}

/// Identifies a producer's last batch. Compaction keeps at least the header of that batch, to
/// preserve the producer's sequence number or epoch.
#[derive(Clone, Copy, PartialEq, Eq)]
enum LastBatch {
    Data { last_offset: i64 },
    Marker { epoch: i16 },
}

impl RecordFilter {
    pub(super) fn new(
        settings: &Compaction,
        now: Timestamp,
        producers: &ProducerSnapshot,
        decompressor: Decompressor,
    ) -> Self {
        let mut last_batches = HashMap::new();
        for entry in &producers.producer_entries {
            let marker = LastBatch::Marker { epoch: entry.epoch };
            let last = last_batches.entry(entry.producer_id).or_insert(marker);
            if entry.last_sequence >= 0 {
                *last = LastBatch::Data { last_offset: entry.last_offset };
            }
        }
        Self {
            keys: OffsetMap::default(),
            max_keys: settings.max_keys(),
            now,
            horizon: now.saturating_add(settings.delete_retention),
            last_batches,
            in_transaction: HashSet::new(),
            decompressor,
        }
    }

    pub(super) fn is_full(&self) -> bool {
        self.keys.latest.len() >= self.max_keys
    }

    /// Adds keys to the map, batch by batch, until the map is full. Returns the offset reached.
    pub(super) fn index_keys(
        &mut self,
        blocks: &[Block],
        offsets: Range<i64>,
        committed: &mut ReadCommitted,
    ) -> Result<i64, BatchReadError> {
        for batch in blocks.iter().flat_map(|block| Batches::new(&block.bytes)) {
            let batch = batch?.without_crc_check();
            if !offsets.contains(&batch.last_offset()) {
                continue;
            }
            if committed.reads(&batch, &mut self.decompressor)? {
                for record in &batch.records(&mut self.decompressor)? {
                    self.keys.note(&record?);
                }
            }
            if self.is_full() {
                return Ok(batch.last_offset() + 1);
            }
        }
        Ok(offsets.end)
    }

    /// Compacts the batches of `block` that lie within `offsets`. Earlier batches are dropped, and
    /// later batches are left unchanged.
    pub(super) fn apply(
        &mut self,
        block: Block,
        offsets: &Range<i64>,
        committed: &mut ReadCommitted,
    ) -> Result<FilteredBlock, BatchReadError> {
        let mut filtered = FilteredBlock::of(block.clone());
        for batch in Batches::new(&block.bytes) {
            let batch = batch?.without_crc_check();
            if batch.last_offset() >= offsets.end {
                filtered.keep(batch.as_bytes());
                filtered.untouched += batch.size();
                continue;
            } else if batch.last_offset() < offsets.start {
                continue;
            }

            let is_committed = committed.reads(&batch, &mut self.decompressor)?;
            if batch.is_transactional() && !batch.is_control() {
                self.in_transaction.insert(batch.producer_id());
            }
            let kept = match batch.is_control() {
                true => self.filter_marker(&batch)?,
                false if is_committed => self.filter_records(&batch)?,
                false => Vec::new(),
            };
            if !kept.is_empty() {
                filtered.keep(&kept);
                continue;
            }

            // Keep the header of the last batch in the pass, so that consumers can advance past it.
            filtered.remove(&batch, batch.without_records()?);
            if self.is_last_of_producer(&batch) || batch.last_offset() + 1 == offsets.end {
                filtered.keep_header();
            }
        }
        Ok(filtered)
    }

    /// Returns the bytes to keep for a transaction marker, or no bytes if the marker is removed.
    /// The marker gets a delete horizon once all batches of its transaction have been removed.
    fn filter_marker(&mut self, batch: &RecordBatch<'_>) -> Result<Vec<u8>, BatchReadError> {
        let is_expired = self.is_expired(batch);
        let records = batch.records(&mut self.decompressor)?;
        let Some(record) = records.iter().next().transpose()? else { return Ok(Vec::new()) };

        let is_needed = self.in_transaction.remove(&batch.producer_id());
        if is_expired && !is_needed {
            return Ok(Vec::new());
        } else if is_needed || batch.delete_horizon().is_some() {
            return Ok(batch.as_bytes().to_vec());
        }

        let options = BatchOptions::from(batch).with_delete_horizon(self.horizon);
        let mut builder = RecordBatchBuilder::new(options)?;
        let kind = ControlRecordType::of(&record)?;
        builder.append_control(record.timestamp, kind, record.value.unwrap_or_default())?;
        Ok(builder.build()?)
    }

    /// Rebuilds a batch with only the records that are the latest for their key. Returns no bytes
    /// if no record remains.
    fn filter_records(&mut self, batch: &RecordBatch<'_>) -> Result<Vec<u8>, BatchReadError> {
        let is_expired = self.is_expired(batch);
        let stays = |record: &Record<'_>| {
            self.keys.is_latest(record) && (record.value.is_some() || !is_expired)
        };
        let records = batch.records(&mut self.decompressor)?;

        let mut count = 0;
        let mut has_tombstone = false;
        for record in &records {
            let record = record?;
            if stays(&record) {
                count += 1;
                has_tombstone |= record.value.is_none();
            }
        }

        let mut horizon = batch.delete_horizon();
        if has_tombstone && horizon.is_none() {
            horizon = Some(self.horizon);
        } else if count == 0 {
            return Ok(Vec::new());
        } else if count == records.len() {
            return Ok(batch.as_bytes().to_vec());
        }
        Ok(records.retain(horizon, stays)?)
    }

    fn is_expired(&self, batch: &RecordBatch<'_>) -> bool {
        batch.delete_horizon().is_some_and(|horizon| horizon <= self.now)
    }

    fn is_last_of_producer(&self, batch: &RecordBatch<'_>) -> bool {
        let this = match batch.is_control() {
            true => LastBatch::Marker { epoch: batch.producer_epoch() },
            false => LastBatch::Data { last_offset: batch.last_offset() },
        };
        self.last_batches.get(&batch.producer_id()) == Some(&this)
    }
}

impl OffsetMap {
    fn note(&mut self, record: &Record<'_>) {
        if let Some(key) = record.key {
            self.latest.insert(self.hash(key), record.offset);
        }
    }

    /// Whether a record is the latest for its key. Always `false` for a record without a key.
    fn is_latest(&self, record: &Record<'_>) -> bool {
        let latest = |key| self.latest.get(&self.hash(key));
        record.key.is_some_and(|key| latest(key).is_none_or(|latest| record.offset >= *latest))
    }

    fn hash(&self, key: &[u8]) -> [u64; 2] {
        self.seeds.each_ref().map(|seed| seed.hash_one(key))
    }
}
