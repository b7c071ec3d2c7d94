//! Rebuilds a stored batch of magic 2 for compaction. Internal API for `kafka-broker`.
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
    /// Returns the batch header without records, compression codec or delete horizon.
    #[must_use]
    pub fn without_records(&self) -> [u8; 61] {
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
        batch
    }
}

impl BatchRecords<'_> {
    /// Rebuilds the batch with `delete_horizon`, and with only the records that `keep` accepts. The
    /// caller must have checked that all records can be decoded.
    ///
    /// A delete horizon is also the base of the timestamp deltas. If a delta would overflow, the
    /// batch gets no horizon, so it keeps its tombstones for as long as it keeps that record.
    ///
    /// # Errors
    /// If the offsets are out of order or outside the batch, or if the batch would reach 2 GiB.
    pub fn retain(
        &self,
        delete_horizon: Option<i64>,
        keep: impl Fn(&Record<'_>) -> bool,
    ) -> Result<Vec<u8>, EncodeError> {
        let rebuild = |delete_horizon, mut base_timestamp: Option<i64>| {
            let options = BatchOptions { delete_horizon, ..BatchOptions::from(self.batch()) };
            check_codec(&options)?;
            let mut builder = RecordBatchBuilder::over(options, Vec::new());
            for record in self.iter().flatten().filter(&keep) {
                builder.base_timestamp = *base_timestamp.get_or_insert(record.timestamp);
                builder.put_stored(&record).map_err(|error| in_record(error, builder.count))?;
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
