//! Broker-side validation of produced batches.
//!
//! The checks run in the same order as in Kafka, because the order determines the error code for a
//! batch with several problems. Kafka first runs `ProduceRequest.validateRecords`, then the size
//! and checksum checks in `UnifiedLog`, and finally `LogValidator`, which uses
//! `DefaultRecordBatch`, `DefaultRecord` and the decompression streams.

mod batch;
mod error;
mod options;
mod plain;
mod rebuild;
mod record;
mod repair;

use alloc::vec::Vec;

use bytes::Bytes;

use super::attributes::{Attributes, Compression, TimestampType};
use super::compression::End;
use super::decode;
use super::error::RecordsErrorKind;
use super::header::{Header, LEAST_LENGTH, LOG_OVERHEAD, at};
use super::in_place::set_max_timestamp;
use super::options::Decompressor;
use crate::ErrorCode;
use crate::checksum::crc32c;
use crate::codec::Records;
use crate::version::ApiVersion;
use error::MOST_RECORDS;
use rebuild::Rebuild;
use record::{Fields, Flaw, Mode, Source};
use repair::repair;

pub use batch::{ValidatedBatch, discard_records};
pub use error::{InvalidRecord, InvalidRecordKind, ValidationError, ValidationErrorKind};
pub use options::ValidationOptions;
pub use plain::PlainRecords;

impl ValidationOptions {
    /// Checks the records of one partition of a Produce request, as Kafka's broker does before it
    /// appends them, and returns the batch to store.
    ///
    /// `version` is the version of the request, and `now` is the broker's clock in milliseconds
    /// since the Unix epoch. Validation needs no partition state, so you can call this before you
    /// lock the partition, and then [assign the offsets](ValidatedBatch::set_base_offset) under the
    /// lock.
    ///
    /// The checks and error codes match Kafka 4.4 (`ProduceRequest.validateRecords`, then
    /// `LogValidator`):
    ///
    /// - There must be exactly one batch, of magic 2, and it must not be a control batch.
    /// - zstd requires Produce version 7 or newer (KIP-110).
    /// - The record count must match the offsets and the records.
    /// - A producer id requires a sequence number (KIP-98).
    /// - A compacted topic requires keys.
    /// - Timestamps must be close enough to the broker's clock (KIP-32, KIP-937).
    ///
    /// If the batch keeps its compression codec, the result shares the request's memory. Only the
    /// header is rewritten, with the topic's timestamp type and the maximum timestamp. The maximum
    /// timestamp is computed from the records, because some clients send an incorrect value. If the
    /// topic uses a different codec, the records are re-encoded.
    ///
    /// Kafka accepts some malformed batches that this crate's readers reject, such as a snappy
    /// stream with trailing bytes or a key length of -2. Their records are re-encoded with the same
    /// codec, so that the stored batch is readable. The maximum batch size applies to both the
    /// original and the result, so such a batch can be too large here although Kafka accepts it.
    ///
    /// Kafka also stores an uncompressed batch whose offset deltas are not 0, 1, 2, …, which old
    /// clients may send. Such a batch is re-encoded too, and its records are renumbered in order.
    ///
    /// The records are decompressed at most once, within the limits of the [`Decompressor`].
    /// Re-encoding can make them up to three times as large, so read stored batches with a higher
    /// limit. A partial batch after the first batch is dropped.
    ///
    /// ```
    /// use kafka_wire::records::{
    ///     Decompressor, InvalidRecordKind, RecordBatchBuilder, TimestampType, ValidationOptions,
    /// };
    /// use kafka_wire::{ErrorCode, Records};
    ///
    /// let mut builder = RecordBatchBuilder::default();
    /// builder.append(1_700_000_000_000, None, Some(b"value"), &[])?;
    /// let produced = Records::from(builder.build()?);
    /// let now = 1_700_000_000_500;
    ///
    /// let mut decompressor = Decompressor::default();
    /// let topic = ValidationOptions::new().with_timestamp_type(TimestampType::LogAppendTime);
    /// let batch = topic.validate(&produced, 13, now, &mut decompressor)?;
    /// assert_eq!(batch.max_timestamp(), now);
    ///
    /// let topic = ValidationOptions::new().with_compacted(true);
    /// let error = topic.validate(&produced, 13, now, &mut decompressor).unwrap_err();
    /// assert_eq!(error.code(), ErrorCode::INVALID_RECORD);
    /// assert_eq!(error.records()[0].kind, InvalidRecordKind::NoKey);
    /// # Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    ///
    /// # Errors
    /// [`ValidationError::code`] is the error code for the response:
    ///
    /// - `CORRUPT_MESSAGE` (2): the batch was corrupted in transit. Clients retry only this error.
    /// - `INVALID_RECORD` (87), `INVALID_TIMESTAMP` (32): the records are invalid, so a retry
    ///   cannot help.
    /// - `UNSUPPORTED_COMPRESSION_TYPE` (76): zstd in an old version, or a codec that is not built
    ///   in.
    /// - `MESSAGE_TOO_LARGE` (10): the batch exceeds a limit.
    /// - `UNKNOWN_SERVER_ERROR` (-1): as in Kafka, any case without a specific code, such as
    ///   corrupt compressed data.
    pub fn validate(
        &self,
        records: &Records,
        version: ApiVersion,
        now: i64,
        decompressor: &mut Decompressor,
    ) -> Result<ValidatedBatch, ValidationError> {
        let batch = self.only_batch(records.as_bytes(), version)?;
        let header = Header::read(&batch);
        let source = header.attributes.compression();
        let target = self.compression.unwrap_or(source);
        check_header(&header)?;
        let records = batch.slice(at::RECORDS..);
        let (bytes, end, mode) = match source {
            Compression::NONE => {
                (batch.get(at::RECORDS..).unwrap_or_default(), End::Reached, Mode::Buffer)
            }
            _ => {
                let mode = if source == target { Mode::Skip } else { Mode::Stream };
                let (bytes, end) = decompress(source, &records, decompressor)?;
                (bytes, end, mode)
            }
        };
        let max_size = if mode == Mode::Buffer { usize::MAX } else { self.max_record_size };
        let source_records = Source { rest: bytes, end, mode, max_size };
        let mut scan = Scan {
            rules: self,
            header: &header,
            now,
            max_timestamp: -1,
            invalid: Vec::new(),
            invalid_count: 0,
            invalid_timestamp: false,
            needs_repair: end == End::Tolerated,
            rebuild: (source != target)
                .then(|| Rebuild::new(self, &header, target, now, bytes.len())),
        };
        scan.read(source_records.clone())?;
        let needs_repair = scan.needs_repair && source == target;
        let built = match scan.finish()? {
            (Some(rebuild), _) => rebuild.build()?,
            (None, max_timestamp) => {
                if source != Compression::NONE && (needs_repair || header.base_offset != 0) {
                    check_offsets(&header, source_records.clone())?;
                }
                let mut header = batch.first_chunk().copied().unwrap_or([0; at::RECORDS]);
                let max_timestamp = match self.timestamp_type {
                    TimestampType::CreateTime => max_timestamp,
                    TimestampType::LogAppendTime => now,
                };
                set_max_timestamp(&mut header, &records, self.timestamp_type, max_timestamp);
                ValidatedBatch { header, records, rebuilt: false }
            }
        };
        self.check_size(built.size())?;
        if needs_repair && let Some(repaired) = repair(&built, source_records) {
            self.check_size(repaired.size())?;
            return Ok(repaired);
        }
        Ok(built)
    }

    /// Checks that `bytes` are one batch with a complete header and the right checksum.
    fn only_batch(&self, bytes: &Bytes, version: ApiVersion) -> Result<Bytes, ValidationError> {
        let Some((size, magic)) = split(bytes)? else {
            return Err(ValidationErrorKind::NoBatch.into());
        };
        if magic != 2 {
            return Err(ValidationErrorKind::Magic { magic }.into());
        }
        let batch = bytes.slice(..size);
        // A batch has at least 26 bytes, which include the attributes.
        let attributes = batch.get(at::ATTRIBUTES..).and_then(<[u8]>::first_chunk);
        let attributes = Attributes(i16::from_be_bytes(attributes.copied().unwrap_or_default()));
        let compression = attributes.compression();
        if version < 7 {
            match compression {
                Compression::ZSTD => {
                    return Err(ValidationErrorKind::ZstdBeforeVersion7 { version }.into());
                }
                _ => check_known(compression)?,
            }
        }
        if split(bytes.get(size..).unwrap_or_default())?.is_some() {
            return Err(ValidationErrorKind::SeveralBatches.into());
        }
        let header = (size >= at::RECORDS).then(|| Header::read(&batch));
        if let Some(Header { base_offset, .. }) = header
            && self.zero_base_offset
            && base_offset != 0
        {
            return Err(ValidationErrorKind::BaseOffset { base_offset }.into());
        }
        self.check_size(size)?;
        let Some(Header { crc: stored, .. }) = header else {
            return Err(ValidationErrorKind::HeaderCut { size }.into());
        };
        let computed = crc32c(batch.get(at::ATTRIBUTES..).unwrap_or_default());
        if stored != computed {
            return Err(ValidationErrorKind::Checksum { stored, computed }.into());
        }
        check_known(compression)?;
        Ok(batch)
    }

    fn check_size(&self, size: usize) -> Result<(), ValidationErrorKind> {
        let limit = self.max_batch_size;
        match size > limit {
            true => Err(ValidationErrorKind::BatchTooLarge { size, limit }),
            false => Ok(()),
        }
    }
}

/// The size and magic of the batch at the start of `bytes`, if it is complete.
fn split(bytes: &[u8]) -> Result<Option<(usize, i8)>, ValidationError> {
    let field = bytes.get(at::BATCH_LENGTH..).and_then(<[u8]>::first_chunk);
    let Some(length) = field.copied().map(i32::from_be_bytes) else { return Ok(None) };
    let kind = ValidationErrorKind::BatchLength { length };
    let Some(size) = usize::try_from(length).ok().filter(|_| length >= LEAST_LENGTH) else {
        return Err(kind.into());
    };
    let Some(&[magic]) = bytes.get(at::MAGIC..).and_then(<[u8]>::first_chunk) else {
        return Ok(None);
    };
    let magic = i8::from_be_bytes([magic]);
    if !(0..=2).contains(&magic) {
        return Err(ValidationErrorKind::Magic { magic }.into());
    }
    let size = LOG_OVERHEAD.saturating_add(size);
    if i32::try_from(size).is_err() {
        // Kafka's int32 size computation overflows here, so it has no specific error code.
        return Err(ValidationError::with_code(kind, ErrorCode::UNKNOWN_SERVER_ERROR));
    }
    Ok((size <= bytes.len()).then_some((size, magic)))
}

fn check_known(compression: Compression) -> Result<(), ValidationErrorKind> {
    match compression.name() {
        None => Err(ValidationErrorKind::UnknownCodec { compression }),
        Some(_) => Ok(()),
    }
}

/// Applies the header checks of Kafka's `LogValidator.validateBatch` to a client's batch.
fn check_header(header: &Header) -> Result<(), ValidationErrorKind> {
    let Header { records_count: count, last_offset_delta, producer_id, base_sequence, .. } =
        *header;
    if last_offset_delta < 0 {
        return Err(ValidationErrorKind::LastOffsetDelta { delta: last_offset_delta });
    }
    if count <= 0 {
        return Err(ValidationErrorKind::RecordCount { count });
    }
    if count - 1 != last_offset_delta {
        return Err(ValidationErrorKind::CountOfOffsets { count, last_offset_delta });
    }
    if header.attributes.is_control() {
        return Err(ValidationErrorKind::ControlBatch);
    }
    if producer_id > -1 && base_sequence < 0 {
        return Err(ValidationErrorKind::NoSequence { producer_id, base_sequence });
    }
    Ok(())
}

/// Checks that the offsets are 0, 1, 2, …, as Kafka requires of a compressed batch that keeps its
/// codec.
#[cold]
fn check_offsets(header: &Header, mut source: Source<'_>) -> Result<(), ValidationErrorKind> {
    for index in 0..header.records_count {
        let Ok(fields) = source.next_lax() else { break };
        let offset = header.base_offset.wrapping_add(fields.offset_delta.into());
        if offset != i64::from(index) {
            return Err(ValidationErrorKind::OffsetGap { index, offset });
        }
    }
    Ok(())
}

/// Decompresses the records as Kafka would. Returns the readable bytes, and whether decompression
/// completed or stopped at corrupt data.
fn decompress<'d>(
    compression: Compression,
    records: &[u8],
    decompressor: &'d mut Decompressor,
) -> Result<(&'d [u8], End), ValidationErrorKind> {
    decompressor.deliver(compression, records).map_err(|kind| match kind {
        RecordsErrorKind::BatchLimit { limit } | RecordsErrorKind::TotalLimit { limit } => {
            ValidationErrorKind::DecompressedTooLarge { limit }
        }
        _ => ValidationErrorKind::CodecNotBuiltIn { compression },
    })
}

/// The state of a single validation pass over a batch's records.
struct Scan<'a> {
    rules: &'a ValidationOptions,
    header: &'a Header,
    now: i64,
    max_timestamp: i64,
    invalid: Vec<InvalidRecord>,
    invalid_count: i32,
    /// Whether any record was rejected because of its timestamp.
    invalid_timestamp: bool,
    /// Whether the records as they were produced have irregular offset deltas, or would be rejected
    /// by this crate's readers.
    needs_repair: bool,
    rebuild: Option<Rebuild>,
}

impl Scan<'_> {
    fn read(&mut self, mut source: Source<'_>) -> Result<(), ValidationError> {
        let is_append_time =
            self.header.attributes.timestamp_type() == TimestampType::LogAppendTime;
        let append_time = is_append_time.then_some(self.header.max_timestamp);
        for index in 0..self.header.records_count {
            // `record` is called in two places: with a shared call, the fields would go through
            // memory instead of registers.
            match source.next_strict() {
                Some(fields) => self.record(index, append_time, &fields),
                None => self.record_lax(index, append_time, &mut source)?,
            }
        }
        let last = self.header.records_count - 1;
        match source.finish() {
            Ok(0) => Ok(()),
            Ok(remaining) => Err(ValidationErrorKind::TrailingBytes { remaining }.into()),
            Err(flaw) => Err(self.failed(flaw, last, &source)),
        }
    }

    #[cold]
    #[inline(never)]
    fn record_lax(
        &mut self,
        index: i32,
        append_time: Option<i64>,
        source: &mut Source<'_>,
    ) -> Result<(), ValidationError> {
        // A well-formed record also gets here if it is close to the size limit.
        self.needs_repair |= decode::record(source.rest, &mut ()).is_err();
        match source.next_lax() {
            Ok(fields) => {
                self.record(index, append_time, &fields);
                Ok(())
            }
            Err(flaw) => Err(self.failed(flaw, index, source)),
        }
    }

    #[inline(always)]
    fn record(&mut self, index: i32, append_time: Option<i64>, fields: &Fields<'_>) {
        let created = match self.header.base_timestamp.checked_add(fields.timestamp_delta) {
            Some(time) => time,
            None => self.wrap_timestamp(fields.timestamp_delta),
        };
        let timestamp = append_time.unwrap_or(created);
        if let Some(kind) = self.why_invalid(timestamp, fields) {
            self.reject_record(InvalidRecord { index, kind });
            return;
        }
        self.max_timestamp = self.max_timestamp.max(timestamp);
        if fields.offset_delta != index {
            self.needs_repair = true;
        }
        if let Some(rebuild) = &mut self.rebuild
            && self.invalid_count == 0
        {
            rebuild.append(timestamp, fields);
        }
    }

    /// Adds a delta that overflows the base timestamp, which only Kafka's readers tolerate.
    #[cold]
    fn wrap_timestamp(&mut self, delta: i64) -> i64 {
        // With `LogAppendTime`, readers ignore the record's own timestamp.
        self.needs_repair |= self.rules.timestamp_type == TimestampType::CreateTime;
        self.header.base_timestamp.wrapping_add(delta)
    }

    /// Applies the checks of `LogValidator.validateRecord`.
    #[inline]
    fn why_invalid(&self, timestamp: i64, fields: &Fields<'_>) -> Option<InvalidRecordKind> {
        let rules = self.rules;
        if rules.compacted && fields.key.is_none() {
            return Some(InvalidRecordKind::NoKey);
        }
        if rules.timestamp_type == TimestampType::CreateTime && timestamp != -1 {
            let age = self.now.wrapping_sub(timestamp);
            if age > rules.timestamp_before_max || age.wrapping_neg() > rules.timestamp_after_max {
                return Some(InvalidRecordKind::Timestamp {
                    timestamp,
                    least: self.now.saturating_sub(rules.timestamp_before_max),
                    most: self.now.saturating_add(rules.timestamp_after_max),
                });
            }
            return None;
        }
        let claimed = self.header.attributes.timestamp_type() == TimestampType::LogAppendTime;
        claimed.then_some(InvalidRecordKind::LogAppendTime)
    }

    #[cold]
    fn reject_record(&mut self, record: InvalidRecord) {
        self.invalid_count += 1;
        self.invalid_timestamp |= !matches!(record.kind, InvalidRecordKind::NoKey);
        if self.invalid.len() < MOST_RECORDS {
            self.invalid.push(record);
        }
    }

    #[cold]
    fn failed(&self, flaw: Flaw, index: i32, source: &Source<'_>) -> ValidationError {
        let compression = self.header.attributes.compression();
        match (flaw, source.end) {
            (Flaw::Invalid(reason), _) => {
                ValidationErrorKind::MalformedRecord { index, reason }.into()
            }
            (Flaw::Unforeseen(reason), _) => ValidationError::with_code(
                ValidationErrorKind::MalformedRecord { index, reason },
                ErrorCode::UNKNOWN_SERVER_ERROR,
            ),
            (Flaw::Broken, End::Broken(reason)) => {
                ValidationErrorKind::Decompress { compression, reason }.into()
            }
            (Flaw::Broken, _) => {
                let reason = "truncated checksum";
                ValidationErrorKind::Decompress { compression, reason }.into()
            }
        }
    }

    /// Ends the pass. If all records are valid, returns the re-encoded records (if any) and the
    /// highest timestamp.
    fn finish(self) -> Result<(Option<Rebuild>, i64), ValidationError> {
        if self.invalid_count > 0 {
            let Self { invalid, invalid_count, invalid_timestamp, .. } = self;
            return Err(ValidationError::of_records(invalid, invalid_count, invalid_timestamp));
        }
        Ok((self.rebuild, self.max_timestamp))
    }
}
