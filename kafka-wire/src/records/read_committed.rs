//! Filters aborted transactions out of a fetch.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use super::batch::RecordBatch;
use super::control::ControlRecordType;
use super::options::Decompressor;
use crate::error::DecodeError;

/// Filters fetched batches for a consumer with the `READ_COMMITTED` isolation level (KIP-98).
///
/// A fetch response includes the records of aborted transactions, along with a list of those
/// transactions. The consumer must skip their batches, and also control batches, which are not
/// meant for applications. Create one filter per partition in each response.
///
/// ```
/// use kafka_wire::DecodeError;
/// use kafka_wire::messages::fetch::PartitionData;
/// use kafka_wire::records::{Decompressor, ReadCommitted};
///
/// fn values(partition: &PartitionData, fetch_offset: i64) -> Result<Vec<Vec<u8>>, DecodeError> {
///     let aborted = partition.aborted_transactions.iter().flatten();
///     let aborted = aborted.map(|aborted| (aborted.producer_id, aborted.first_offset));
///     let mut committed = ReadCommitted::new(aborted);
///     let mut decompressor = Decompressor::default();
///     let mut values = Vec::new();
///     for batch in partition.records.iter().flat_map(|records| records.batches()) {
///         let batch = batch?;
///         if !committed.reads(&batch, &mut decompressor)? {
///             continue; // the next fetch begins after `batch.last_offset()` all the same
///         }
///         for record in &batch.records(&mut decompressor)? {
///             // Brokers return whole batches, so the first one can start before the fetch offset.
///             let record = record?;
///             if record.offset >= fetch_offset {
///                 values.extend(record.value.map(<[u8]>::to_vec));
///             }
///         }
///     }
///     Ok(values)
/// }
/// # assert_eq!(values(&PartitionData::default(), 0), Ok(vec![]));
/// # let mut builder = kafka_wire::records::RecordBatchBuilder::default();
/// # builder.append(0, None, Some(b"a"), &[])?;
/// # builder.append(0, None, Some(b"b"), &[])?;
/// # let partition = PartitionData { records: Some(builder.build()?.into()), ..Default::default() };
/// # assert_eq!(values(&partition, 1)?, [b"b"]);
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Debug, Clone, Default)]
pub struct ReadCommitted {
    /// Aborted transactions not yet reached, as `(first offset, producer id)` in descending order.
    pending: Vec<(i64, i64)>,
    /// The ids of producers whose current transaction is known to be aborted.
    aborting: BTreeSet<i64>,
}

impl ReadCommitted {
    /// Creates a filter from a partition's aborted transactions, given as
    /// `(producer id, first offset)` pairs in any order.
    #[must_use]
    pub fn new(aborted: impl IntoIterator<Item = (i64, i64)>) -> Self {
        let mut pending: Vec<(i64, i64)> =
            aborted.into_iter().map(|(producer_id, first)| (first, producer_id)).collect();
        pending.sort_unstable_by(|a, b| b.cmp(a));
        Self { pending, aborting: BTreeSet::new() }
    }

    /// Whether the consumer should deliver the records in `batch`. Call this for every batch in the
    /// response, in order.
    ///
    /// # Errors
    /// If the record of a control batch cannot be read.
    pub fn reads(
        &mut self,
        batch: &RecordBatch<'_>,
        decompressor: &mut Decompressor,
    ) -> Result<bool, DecodeError> {
        let producer_id = batch.producer_id();
        if producer_id < 0 {
            return Ok(!batch.is_control());
        }
        while let Some((_, begun)) = self.pending.pop_if(|(first, _)| *first <= batch.last_offset())
        {
            self.aborting.insert(begun);
        }
        if batch.is_control() {
            if is_abort(batch, decompressor)? {
                self.aborting.remove(&producer_id);
            }
            return Ok(false);
        }
        Ok(!(batch.is_transactional() && self.aborting.contains(&producer_id)))
    }
}

/// Whether a control batch starts with an abort marker.
fn is_abort(batch: &RecordBatch<'_>, decompressor: &mut Decompressor) -> Result<bool, DecodeError> {
    match batch.records(decompressor)?.iter().next() {
        Some(record) => Ok(ControlRecordType::of(&record?)? == ControlRecordType::ABORT),
        None => Ok(false),
    }
}
