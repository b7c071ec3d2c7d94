//! Rebuilds a stored batch of magic 2 for compaction.
//!
//! Produce accepts timestamps and producer fields that the builder rejects in a new batch, such as
//! a time before 1970 or a producer id without an epoch. Compaction must keep them, so this file
//! checks only the offsets.

use alloc::vec::Vec;

use super::{RecordBatchBuilder, in_record};
use crate::error::{EncodeError, EncodeErrorKind};
use crate::records::attributes::Compression;
use crate::records::batch::RecordBatch;
use crate::records::batch_options::{BatchOptions, Fields};
use crate::records::batch_records::BatchRecords;
use crate::records::build_error::BuildErrorKind;
use crate::records::compression::check_codec;
use crate::records::encode::{Deltas, put_record, record_size};
use crate::records::header::at;
use crate::records::record::Record;

impl RecordBatch<'_> {
    /// Returns this batch without its records, compression codec and delete horizon. Compaction
    /// stores this header in place of a batch that has no records left, if the log still needs its
    /// last offset or its producer's sequence number.
    ///
    /// Unlike [`BatchOptions::empty_batch`], this accepts any producer fields. The header gets a new
    /// checksum, so [verify](Self::verify_crc) the batch's checksum first.
    ///
    /// # Errors
    /// If the magic is 0 or 1.
    pub fn without_records(&self) -> Result<[u8; 61], EncodeError> {
        self.require_magic_2("batches without records")?;
        let options = BatchOptions {
            compression: Compression::NONE,
            delete_horizon: None,
            ..BatchOptions::from(self)
        };
        let fields = Fields {
            last_offset_delta: self.header.last_offset_delta,
            base_timestamp: -1,
            max_timestamp: self.max_timestamp(),
            records_count: 0,
        };
        let mut batch = [0; at::RECORDS];
        options.put_header(&fields, &mut batch);
        Ok(batch)
    }

    fn require_magic_2(&self, what: &'static str) -> Result<(), BuildErrorKind> {
        match self.magic() {
            2 => Ok(()),
            magic => Err(BuildErrorKind::NotInMagic { what, magic }),
        }
    }
}

impl BatchRecords<'_> {
    /// Rebuilds the batch for compaction, with only the records that `keep` accepts. The batch keeps
    /// its base offset, last offset, producer fields and codec. Unlike [`RecordBatchBuilder`], this
    /// accepts every timestamp and producer field that a broker may have stored.
    ///
    /// If no record remains, the result is empty; see [`RecordBatch::without_records`]. `keep` sees
    /// all records, even those that you have iterated over, and may see a record twice.
    ///
    /// `delete_horizon` replaces the batch's [delete horizon](RecordBatch::delete_horizon). A delete
    /// horizon is also the base of the timestamp deltas. If a delta would overflow, the batch gets
    /// no horizon, so it keeps its tombstones for as long as it keeps that record.
    ///
    /// # Errors
    /// If the magic is 0 or 1, if the codec is not built in, if a record cannot be decoded, if the
    /// remaining offsets are out of order or outside the batch, or if the batch would reach 2 GiB.
    pub fn retain(
        &self,
        delete_horizon: Option<i64>,
        keep: impl Fn(&Record<'_>) -> bool,
    ) -> Result<Vec<u8>, EncodeError> {
        self.batch().require_magic_2("an explicit last offset")?;
        let rebuild = |delete_horizon, mut base_timestamp: Option<i64>| {
            let options = BatchOptions { delete_horizon, ..BatchOptions::from(self.batch()) };
            check_codec(&options)?;
            let mut builder = RecordBatchBuilder::over(options, Vec::new());
            for (index, record) in (0..=i32::MAX).zip(self) {
                let record =
                    record.map_err(|_| in_record(BuildErrorKind::MalformedRecord.into(), index))?;
                if !keep(&record) {
                    continue;
                }
                builder.base_timestamp = *base_timestamp.get_or_insert(record.timestamp);
                builder.put_stored(&record).map_err(|error| in_record(error, index))?;
            }
            builder.set_last_offset(self.batch().last_offset())?;
            builder.build()
        };

        match rebuild(delete_horizon, delete_horizon) {
            // No delta can overflow a base of zero.
            Err(error) if is_delta_overflow(&error) => rebuild(None, Some(0)),
            rebuilt => rebuilt,
        }
    }
}

impl RecordBatchBuilder {
    /// Appends a record with any timestamp whose delta fits.
    fn put_stored(&mut self, record: &Record<'_>) -> Result<(), EncodeError> {
        if self.put_usual(record).is_some() {
            return Ok(());
        }
        let offset = self.next_offset_delta(record.offset)?;
        let deltas = Deltas { offset, timestamp: self.timestamp_delta(record.timestamp)? };
        let size = record_size(&deltas, record)?;
        put_record(&deltas, record, &size, self.next_bytes(size.total)?);
        self.count_record(offset, record.timestamp);
        Ok(())
    }
}

fn is_delta_overflow(error: &EncodeError) -> bool {
    matches!(error.kind(), EncodeErrorKind::Records(BuildErrorKind::TimestampRange { .. }))
}
