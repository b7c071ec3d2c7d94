//! The records of a batch, ready to be iterated.

use core::fmt;

use bytes::Bytes;

use super::attributes::Compression;
use super::batch::RecordBatch;
use super::decode::SMALLEST_RECORD;
use super::error::RecordsErrorKind;
use super::header::{at, in_batch, part};
use super::iter::{Layout, Place, RecordIter};
use super::legacy::{InnerSet, wrapped};
use super::options::Decompressor;
use super::record::Record;
use super::trace::explain;
use crate::error::{DecodeError, DecodeErrorKind, PathSegment};

/// The records of a batch after checksum verification and decompression, as an iterator.
///
/// Records are decoded as they are iterated. They borrow the batch's own bytes, or the
/// decompressor's memory if the batch is compressed. [`iter`](Self::iter) starts at the first record
/// again. To skip aborted transactions, use [`ReadCommitted`](super::ReadCommitted).
///
/// ```
/// use kafka_wire::Records;
/// use kafka_wire::records::Decompressor;
///
/// # fn print(records: &Records) -> Result<(), kafka_wire::DecodeError> {
/// let mut decompressor = Decompressor::default();
/// for batch in records.batches() {
///     let batch = batch?;
///     if batch.is_control() {
///         continue; // a transaction marker, not data
///     }
///     for record in batch.records(&mut decompressor)? {
///         let record = record?;
///         println!("{}: {:?} = {:?}", record.offset, record.key, record.value);
/// #       assert_eq!(record.value, Some(&b"data"[..]));
///     }
/// }
/// # Ok(())
/// # }
/// # use kafka_wire::records::{BatchOptions, RecordBatchBuilder};
/// # let mut data = RecordBatchBuilder::default();
/// # data.append(0, None, Some(b"data"), &[])?;
/// # let options = BatchOptions::new().with_base_offset(1).with_control(true);
/// # let mut marker = RecordBatchBuilder::with_buffer(options, data.build()?)?;
/// # marker.append_control(0, kafka_wire::records::ControlRecordType::COMMIT, &[0; 6])?;
/// # print(&marker.build()?.into())?;
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone)]
pub struct BatchRecords<'a> {
    batch: RecordBatch<'a>,
    /// The remaining records.
    rest: RecordIter<'a>,
    bytes: &'a [u8],
    /// The buffer that backs `bytes`, if zero-copy slicing is possible.
    shared: Option<&'a Bytes>,
    decompressed: bool,
    layout: Layout,
    count: usize,
}

impl<'a> RecordBatch<'a> {
    /// Verifies the checksum and returns the records. Compressed records are decompressed into the
    /// decompressor's memory, within its limits. Other records borrow the batch and need no memory.
    ///
    /// # Errors
    /// If the checksum is wrong, if the codec is unknown or not built in, if the decompressed size
    /// exceeds a limit, or if the bytes cannot contain as many records as the batch claims.
    pub fn records<'d>(
        &self,
        decompressor: &'d mut Decompressor,
    ) -> Result<BatchRecords<'d>, DecodeError>
    where
        'a: 'd,
    {
        if self.check_crc {
            self.verify_crc()?;
        }
        let records = self.bytes.get(at::RECORDS..).unwrap_or_default();
        let decompressed = match (self.magic() < 2, self.compression()) {
            (true, Compression::NONE) => return BatchRecords::plain(*self, self.bytes),
            (false, Compression::NONE) => return BatchRecords::plain(*self, records),
            // A stored empty batch may name a codec: `empty_batch` wrote such batches up to 0.1.11.
            (false, _) if records.is_empty() && self.records_count() == Some(0) => {
                return BatchRecords::plain(*self, records);
            }
            (false, _) => decompressor.decompress(self, records)?,
            (true, _) => decompressor.decompress(self, self.wrapped()?)?,
        };
        let shared = Some(decompressed);
        BatchRecords::new(*self, decompressed, shared, true)
    }

    /// The offset of the batch's original first record, which compaction may have removed.
    ///
    /// A compressed message of magic 0 or 1 has only its last offset in its header, so each call
    /// decompresses it, within the default limits. If that fails, the result is the last offset. To
    /// set the limits or to see the error, use [`BatchRecords::base_offset`].
    #[must_use]
    #[inline]
    pub fn base_offset(&self) -> i64 {
        match self.header.magic {
            0 | 1 => legacy_base_offset(self.bytes),
            _ => self.header.base_offset,
        }
    }

    /// Returns the compressed payload of a legacy wrapper message.
    fn wrapped(&self) -> Result<&'a [u8], DecodeError> {
        wrapped(self.bytes, &mut ()).map_err(|_| {
            let end = self.offset + self.bytes.len();
            let error = explain(self.bytes, end, |bytes, trace| wrapped(bytes, trace));
            in_batch(error, self.index)
        })
    }

    /// Finds the first record at or after `min_offset` whose timestamp is at least `timestamp`, and
    /// returns its offset and timestamp, as ListOffsets requires. Use
    /// [`BatchIndex::since`](super::BatchIndex::since) to find the batch.
    ///
    /// # Errors
    /// Same as [`records`](Self::records). Also fails if the search reaches a malformed record.
    pub fn offset_since(
        &self,
        timestamp: i64,
        min_offset: i64,
        decompressor: &mut Decompressor,
    ) -> Result<Option<(i64, i64)>, DecodeError> {
        for record in self.records(decompressor)? {
            let record = record?;
            if record.timestamp >= timestamp && record.offset >= min_offset {
                return Ok(Some((record.offset, record.timestamp)));
            }
        }
        Ok(None)
    }
}

/// Takes the bytes instead of the batch, so that the caller's batch can stay in registers.
#[cold]
#[inline(never)]
fn legacy_base_offset(bytes: &[u8]) -> i64 {
    let batch = RecordBatch::at(bytes, None, 0, 0).without_crc_check();
    let mut decompressor = Decompressor::default();
    let records = batch.records(&mut decompressor);
    records.map_or(batch.header.base_offset, |records| records.base_offset())
}

impl<'a> BatchRecords<'a> {
    fn plain(batch: RecordBatch<'a>, bytes: &'a [u8]) -> Result<Self, DecodeError> {
        Self::new(batch, bytes, batch.shared, false)
    }

    fn new(
        batch: RecordBatch<'a>,
        bytes: &'a [u8],
        shared: Option<&'a Bytes>,
        decompressed: bool,
    ) -> Result<Self, DecodeError> {
        let layout = Layout::of(&batch);
        let place = Place { end: 0, batch: batch.index, count: 0, decompressed };
        let rest = RecordIter::new(&[], layout, place);
        let mut records = Self { batch, rest, bytes, shared, decompressed, layout, count: 1 };
        let found = match (batch.magic() < 2, batch.compression()) {
            (false, _) => records.check_count(),
            (true, Compression::NONE) => Ok(()),
            (true, _) => records.find_messages(),
        };
        found.map_err(|error| in_batch(error, batch.index))?;
        records.rest = records.iter();
        Ok(records)
    }

    /// Checks that a magic 2 batch has enough bytes for the record count in its header.
    fn check_count(&mut self) -> Result<(), DecodeError> {
        let count = self.batch.header.records_count;
        let remaining = self.bytes.len();
        let offset = self.batch.offset + at::RECORDS_COUNT;
        match usize::try_from(count) {
            Ok(count) if count <= remaining / SMALLEST_RECORD => self.count = count,
            Ok(count) => {
                let element = SMALLEST_RECORD;
                let kind = DecodeErrorKind::CountTooLarge { count, element, remaining };
                let error = DecodeError::new(kind, offset);
                return Err(error.inside(PathSegment::Part("records_count")));
            }
            Err(_) => {
                let kind = RecordsErrorKind::NegativeCount { count };
                return Err(part("records_count", kind, offset));
            }
        }
        Ok(())
    }

    /// Scans the decompressed payload of a magic 0 or 1 wrapper message, to count its inner
    /// messages and determine their base offset.
    fn find_messages(&mut self) -> Result<(), DecodeError> {
        let set = InnerSet::find(self.bytes)
            .map_err(|error| error.inside(PathSegment::Part("decompressed")))?;
        let inner = set.layout(&self.batch);
        self.layout =
            Layout::Legacy(inner.map_err(|kind| part("offset", kind, self.batch.offset))?);
        self.count = set.count;
        self.bytes = self.bytes.get(..set.size).unwrap_or_default();
        Ok(())
    }

    /// The batch that these records belong to.
    #[must_use]
    pub fn batch(&self) -> &RecordBatch<'a> {
        &self.batch
    }

    /// The number of records. For magic 2, this is the count in the batch header. For a compressed
    /// message of magic 0 or 1, it is the number of inner messages.
    #[must_use]
    pub fn len(&self) -> usize {
        self.count
    }

    /// Whether there are no records. Compaction can leave an empty batch to preserve its offset and
    /// sequence number.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.count == 0
    }

    /// Iterates over all records, independently of earlier iterations.
    #[must_use]
    pub fn iter(&self) -> RecordIter<'a> {
        let end = match self.decompressed {
            true => self.bytes.len(),
            false => self.batch.offset + self.batch.size(),
        };
        let batch = self.batch.index;
        let decompressed = self.decompressed;
        let place = Place { end, batch, count: self.count, decompressed };
        RecordIter::new(self.bytes, self.layout, place)
    }

    /// The encoded records, decompressed.
    #[must_use]
    pub fn bytes(&self) -> &'a [u8] {
        self.bytes
    }

    /// The offset of the batch's original first record, which compaction may have removed. Unlike
    /// [`RecordBatch::base_offset`], this does not decompress a legacy message again.
    #[must_use]
    pub fn base_offset(&self) -> i64 {
        match self.layout {
            Layout::Legacy(inner) if self.batch.is_wrapper() => {
                let first = self.bytes.first_chunk().copied().map_or(0, i64::from_be_bytes);
                inner.base.wrapping_add(first)
            }
            _ => self.batch.header.base_offset,
        }
    }

    /// Checks that the record offsets ascend and lie between [`base_offset`](Self::base_offset) and
    /// the batch's last offset. Iterating over the records does not check offsets, and Kafka's
    /// consumers do not check them either. A batch from Kafka can have irregular offsets, because
    /// Kafka stores an uncompressed batch without checking them.
    ///
    /// # Errors
    /// If an offset is wrong, or if reading the records fails.
    pub fn verify_offsets(&self) -> Result<(), DecodeError> {
        let mut records = self.iter();
        let mut min_offset = self.base_offset();
        let max_offset = self.batch.last_offset();
        loop {
            let start = records.byte_offset();
            let Some(record) = records.next() else { return Ok(()) };
            let offset = record?.offset;
            if offset < min_offset || offset > max_offset {
                let kind =
                    RecordsErrorKind::OffsetOrder { offset, least: min_offset, most: max_offset };
                return Err(records.fail(kind.at(start)));
            }
            min_offset = offset.saturating_add(1);
        }
    }

    /// Converts a record's key or value to [`Bytes`], without copying if possible.
    ///
    /// - For a compressed batch, the result shares the decompressor's buffer. The decompressor
    ///   allocates a new buffer for the next batch.
    /// - For an uncompressed batch read from `Bytes`, the result shares the input buffer.
    /// - In any other case, or if `part` is not from these records, `part` is copied.
    ///
    /// A shared result keeps the whole buffer alive, including its spare capacity. Even a small
    /// batch can have a large buffer: typically 64 KiB with LZ4, and 128 KiB with zstd if the
    /// producer does not declare the size. Copy small values that you keep for a long time.
    ///
    /// ```
    /// use kafka_wire::bytes::Bytes;
    /// use kafka_wire::records::{Decompressor, RecordBatch, RecordBatchBuilder};
    ///
    /// let mut builder = RecordBatchBuilder::default();
    /// builder.append(1000, Some(b"key"), Some(b"value"), &[])?;
    /// let bytes = Bytes::from(builder.build()?);
    ///
    /// let mut decompressor = Decompressor::default();
    /// let records = RecordBatch::from_bytes(&bytes)?.records(&mut decompressor)?;
    /// let value = records.iter().next().unwrap()?.value.unwrap();
    /// assert_eq!(records.share(value).as_ptr(), value.as_ptr());
    /// # Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    #[must_use]
    pub fn share(&self, part: &[u8]) -> Bytes {
        match self.shared {
            Some(whole) if contains(whole, part) => whole.slice_ref(part),
            _ => Bytes::copy_from_slice(part),
        }
    }
}

fn contains(whole: &[u8], part: &[u8]) -> bool {
    let whole = whole.as_ptr_range();
    let part = part.as_ptr_range();
    whole.start <= part.start && part.end <= whole.end
}

/// Prints the batch, not the bytes.
impl fmt::Debug for BatchRecords<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("BatchRecords")
            .field("batch", &self.batch)
            .field("len", &self.count)
            .finish_non_exhaustive()
    }
}

impl<'a> Iterator for BatchRecords<'a> {
    type Item = Result<Record<'a>, DecodeError>;

    #[inline]
    fn next(&mut self) -> Option<Self::Item> {
        self.rest.next()
    }

    #[inline]
    fn size_hint(&self) -> (usize, Option<usize>) {
        self.rest.size_hint()
    }
}

impl core::iter::FusedIterator for BatchRecords<'_> {}

impl<'a> IntoIterator for &BatchRecords<'a> {
    type Item = Result<Record<'a>, DecodeError>;
    type IntoIter = RecordIter<'a>;

    fn into_iter(self) -> RecordIter<'a> {
        self.iter()
    }
}
