//! Decides which records and batches compaction keeps, by the rules of Kafka's cleaner.

use std::collections::{HashMap, HashSet};
use std::hash::{BuildHasher, RandomState};
use std::ops::Range;

use kafka_coordinator::Timestamp;
use kafka_wire::DecodeError;
use kafka_wire::messages::ProducerSnapshot;
use kafka_wire::records::{
    BatchOptions, BatchRecords, Batches, ControlRecordType, Decompressor, ReadCommitted, Record,
    RecordBatch, RecordBatchBuilder,
};

use super::merge::FilteredBlock;
use super::policy::Compaction;
use super::renumber::renumber;
use crate::error::BatchReadError;
use crate::store::Block;

pub(super) struct RecordFilter {
    keys: OffsetMap,
    max_keys: usize,
    /// The offset from which `keys` is complete. Earlier records were compacted by earlier passes.
    dirty_start: i64,
    /// Set once the rewrite finds a batch with irregular offsets before `dirty_start`. Releases up
    /// to 0.1.15 trusted those offsets, so the batch can contain values that later records have
    /// replaced or deleted.
    ///
    /// This rewrite then keeps the batch, tracks its keys, and expires no more tombstones. A second
    /// rewrite removes the old values. A crash in between leaves the batch for the next pass to find.
    needs_second_rewrite: bool,
    /// The end offset of a batch that must not become empty.
    log_end: Option<i64>,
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
        dirty_start: i64,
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
            dirty_start,
            needs_second_rewrite: false,
            log_end: None,
            now,
            horizon: now.saturating_add(settings.delete_retention),
            last_batches,
            in_transaction: HashSet::new(),
            decompressor,
        }
    }

    /// Prevents the log's last batch from becoming empty. kafka-go repeats records if a partition ends
    /// with an empty batch.
    pub(super) fn keep_last_batch(&mut self, log_end: i64) {
        self.log_end = Some(log_end);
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
                self.keys.note_all(&batch.records(&mut self.decompressor)?)?;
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

            let is_log_end = self.log_end == Some(batch.last_offset() + 1);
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
            } else if is_log_end {
                filtered.keep(batch.as_bytes());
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

    /// Prepares the filter for a second rewrite of the log. Returns `false` if none is needed.
    pub(super) fn begin_second_rewrite(&mut self) -> bool {
        self.dirty_start = i64::MIN;
        self.in_transaction.clear();
        std::mem::take(&mut self.needs_second_rewrite)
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
        let is_expired = self.is_expired(batch) && !self.needs_second_rewrite;
        let records = batch.records(&mut self.decompressor)?;
        if records.verify_offsets().is_err() {
            if batch.last_offset() < self.dirty_start {
                self.needs_second_rewrite = true;
                self.keys.note_all(&records)?;
                return Ok(batch.as_bytes().to_vec());
            }
            let renumbered = renumber(batch, &mut self.decompressor)?;
            return self.filter_records(&RecordBatch::from_slice(&renumbered)?);
        }
        if self.needs_second_rewrite {
            self.keys.update_known(&records)?;
        }

        let stays = |record: &Record<'_>| {
            self.keys.is_latest(record) && (record.value.is_some() || !is_expired)
        };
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
    /// Adds the keys of a batch. Irregular offsets count as they will be after renumbering.
    fn note_all(&mut self, records: &BatchRecords<'_>) -> Result<(), DecodeError> {
        let is_regular = records.verify_offsets().is_ok();
        for (renumbered, record) in (records.base_offset()..).zip(records) {
            let Record { key: Some(key), offset, .. } = record? else { continue };
            let offset = if is_regular { offset } else { renumbered };
            let latest = self.latest.entry(self.hash(key)).or_insert(offset);
            *latest = offset.max(*latest);
        }
        Ok(())
    }

    /// Updates the offsets of the keys that are already in the map.
    fn update_known(&mut self, records: &BatchRecords<'_>) -> Result<(), DecodeError> {
        for record in records {
            let Record { key: Some(key), offset, .. } = record? else { continue };
            self.latest.entry(self.hash(key)).and_modify(|latest| *latest = offset.max(*latest));
        }
        Ok(())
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
