//! The live records of a journal.

use std::collections::{BTreeMap, HashMap};

use bytes::Bytes;
use kafka_coordinator::{Producer, Record};
use kafka_wire::records::{ControlRecordType, Decompressor, RecordBatch};

use crate::error::BatchReadError;

/// The latest record for each key, plus the records of open transactions, in log order. Order
/// matters because committing a transaction must not overwrite a record that was written later.
#[derive(Debug, Default)]
pub(super) struct LiveRecords {
    /// The live records, keyed by a sequence number that gives their log order. A record has a
    /// `Producer` only while its transaction is open.
    records: BTreeMap<u64, (Option<Producer>, Record)>,
    count: u64,
    by_key: HashMap<Bytes, KeyVersions>,
    /// The sequence numbers of the records in each producer's open transaction.
    open: HashMap<i64, Vec<u64>>,
}

#[derive(Debug, Default)]
struct KeyVersions {
    settled: Option<u64>,
    in_transactions: Vec<u64>,
}

impl LiveRecords {
    pub(super) fn add(&mut self, batch: &RecordBatch<'_>) -> Result<(), BatchReadError> {
        let producer = Producer { id: batch.producer_id(), epoch: batch.producer_epoch() };
        for record in batch.records(&mut Decompressor::default())? {
            let record = record?;
            if batch.is_control() {
                self.end(producer.id, ControlRecordType::of(&record)? == ControlRecordType::COMMIT);
                continue;
            }

            // Copy, so that one record does not keep its whole block alive.
            let key = Bytes::copy_from_slice(record.key.unwrap_or_default());
            let record = Record { key, value: record.value.map(Bytes::copy_from_slice) };
            self.put(record, batch.is_transactional().then_some(producer));
        }
        Ok(())
    }

    /// Splits the records into runs of consecutive records, preserving their order. All records in
    /// a run have the same producer, and a run holds up to about `max_bytes`.
    pub(super) fn runs(&self, max_bytes: usize) -> Vec<(Option<Producer>, Vec<&Record>)> {
        let mut runs: Vec<(Option<Producer>, Vec<&Record>)> = Vec::new();
        let mut size = 0;
        for (producer, record) in self.records.values() {
            let record_size = record.key.len() + record.value.as_ref().map_or(0, Bytes::len);
            size += record_size;
            match runs.last_mut() {
                Some((same, run)) if same == producer && size <= max_bytes => run.push(record),
                _ => {
                    runs.push((*producer, vec![record]));
                    size = record_size;
                }
            }
        }
        runs
    }

    fn put(&mut self, record: Record, producer: Option<Producer>) {
        // A tombstone also deletes what open transactions have written to its key.
        if record.value.is_none() {
            let KeyVersions { settled, in_transactions } =
                self.by_key.remove(&record.key).unwrap_or_default();
            for number in in_transactions.into_iter().chain(settled) {
                self.records.remove(&number);
            }
            return;
        }

        self.count += 1;
        let numbers = self.by_key.entry(record.key.clone()).or_default();
        if let Some(producer) = producer {
            numbers.in_transactions.push(self.count);
            self.open.entry(producer.id).or_default().push(self.count);
        } else if let Some(older) = numbers.settled.replace(self.count) {
            self.records.remove(&older);
        }
        self.records.insert(self.count, (producer, record));
    }

    fn end(&mut self, producer_id: i64, is_commit: bool) {
        for number in self.open.remove(&producer_id).unwrap_or_default() {
            let Some((_, record)) = self.records.remove(&number) else { continue };
            let numbers = self.by_key.entry(record.key.clone()).or_default();
            numbers.in_transactions.retain(|other| *other != number);

            if is_commit && numbers.settled < Some(number) {
                if let Some(older) = numbers.settled.replace(number) {
                    self.records.remove(&older);
                }
                self.records.insert(number, (None, record));
            }
        }
    }
}
