//! Finds batches of a log by offset and by time.

use alloc::vec::Vec;
use core::ops::Range;

use super::batch::RecordBatch;
use super::validate::ValidatedBatch;

/// An offset and time index over consecutive batches, such as a log segment. It finds the byte
/// range for a fetch, and the first batch with a record at or after a timestamp.
///
/// The index stores only byte positions, so the segment can be in memory or in a file. Each batch's
/// maximum timestamp is computed from its records during [validation](ValidatedBatch). An incorrect
/// timestamp in a client's batch header therefore cannot hide records from a search, and a search
/// usually decompresses only one batch; see [`since`](Self::since).
///
/// ```
/// use kafka_wire::records::{
///     BatchIndex, Decompressor, RecordBatchBuilder, ValidationOptions,
/// };
///
/// let (mut segment, mut index) = (Vec::new(), BatchIndex::new());
/// for (base_offset, timestamp) in [(500, 1000), (501, 3000), (502, 2000)] {
///     let mut builder = RecordBatchBuilder::default();
///     builder.append(timestamp, None, Some(b"value"), &[])?;
///     let produced = builder.build()?.into();
///     let mut decompressor = Decompressor::default();
///     let mut batch = ValidationOptions::new().validate(&produced, 9, 0, &mut decompressor)?;
///     batch.set_base_offset(base_offset);
///     batch.put(&mut segment);
///     index.push(&batch);
/// }
/// let size = segment.len() / 3;
///
/// // Whole batches within the limit of the fetch, and at least one.
/// assert_eq!(index.read(501, 10_000, true), size..3 * size);
/// assert_eq!(index.read(501, 10, true), size..2 * size);
/// // The first batch from offset 500 on with a record of the time 1500 or later.
/// assert_eq!(index.since(1500, 500), Some((size..2 * size, 501)));
/// assert_eq!((index.last_offset(), index.max_timestamp()), (Some(502), Some(3000)));
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Debug, Clone, Default)]
pub struct BatchIndex {
    entries: Vec<Entry>,
    max_timestamp: Option<i64>,
}

#[derive(Debug, Clone, Copy)]
struct Entry {
    last_offset: i64,
    max_timestamp: i64,
    /// The byte position at which the batch ends.
    end: usize,
}

impl BatchIndex {
    /// The memory that the index needs for each batch.
    pub const ENTRY_SIZE: usize = size_of::<Entry>();

    /// Creates an index without batches.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Appends a batch to the index. Its offsets must already be assigned.
    pub fn push(&mut self, batch: &ValidatedBatch) {
        let last_offset = batch.last_offset();
        let max_timestamp = batch.max_timestamp();
        self.add(Entry { last_offset, max_timestamp, end: self.size() + batch.size() });
    }

    /// Appends a batch to the index like [`push`](Self::push), but trusts the timestamp in its
    /// header. Use it for stored batches and for broker-generated ones, such as transaction
    /// markers.
    pub fn push_stored(&mut self, batch: &RecordBatch<'_>) {
        let last_offset = batch.last_offset();
        let max_timestamp = batch.max_timestamp();
        self.add(Entry { last_offset, max_timestamp, end: self.size() + batch.size() });
    }

    /// Appends the batches of `other`, whose data directly follows this index's data.
    pub fn append(&mut self, other: &Self) {
        let start = self.size();
        for entry in &other.entries {
            self.add(Entry { end: start + entry.end, ..*entry });
        }
    }

    fn add(&mut self, entry: Entry) {
        self.max_timestamp = self.max_timestamp.max(Some(entry.max_timestamp));
        self.entries.push(entry);
    }

    /// The number of batches.
    #[must_use]
    pub fn len(&self) -> usize {
        self.entries.len()
    }

    /// Whether there are no batches.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// The size of all batches in bytes.
    #[must_use]
    pub fn size(&self) -> usize {
        self.entries.last().map_or(0, |entry| entry.end)
    }

    /// The offset of the last record.
    #[must_use]
    pub fn last_offset(&self) -> Option<i64> {
        self.entries.last().map(|entry| entry.last_offset)
    }

    /// The greatest timestamp of all records.
    #[must_use]
    pub fn max_timestamp(&self) -> Option<i64> {
        self.max_timestamp
    }

    /// Returns the byte range to fetch: whole batches totaling at most `max_bytes`, starting with
    /// the batch that contains `offset`. With `at_least_one`, the first batch is included even if
    /// it is larger (KIP-74).
    #[must_use]
    pub fn read(&self, offset: i64, max_bytes: usize, at_least_one: bool) -> Range<usize> {
        let first = self.position(offset);
        let start = self.start(first);
        let entries = self.entries.get(first..).unwrap_or_default();
        let fitting = entries.partition_point(|entry| entry.end - start <= max_bytes);
        let count = fitting.max(at_least_one.into());
        start..self.start(first + count)
    }

    /// Finds the first batch at or after `offset` with a record timestamp of at least `timestamp`.
    /// Returns the batch's byte range and last offset.
    ///
    /// If `offset` is inside that batch, all of its matching records may precede `offset`.
    /// [`RecordBatch::offset_since`] then returns `None`; search again from the returned last
    /// offset plus one.
    #[must_use]
    pub fn since(&self, timestamp: i64, offset: i64) -> Option<(Range<usize>, i64)> {
        if self.max_timestamp < Some(timestamp) {
            return None;
        }
        let mut entries = self.entries.iter().enumerate().skip(self.position(offset));
        let (at, entry) = entries.find(|(_, entry)| entry.max_timestamp >= timestamp)?;
        Some((self.start(at)..entry.end, entry.last_offset))
    }

    /// The index of the batch that contains `offset`.
    fn position(&self, offset: i64) -> usize {
        self.entries.partition_point(|entry| entry.last_offset < offset)
    }

    /// The byte position of the batch at index `at`, or the total size if `at` is past the end.
    fn start(&self, at: usize) -> usize {
        let before = at.checked_sub(1).map(|before| self.entries.get(before));
        match before {
            None => 0,
            Some(None) => self.size(),
            Some(Some(before)) => before.end,
        }
    }
}
