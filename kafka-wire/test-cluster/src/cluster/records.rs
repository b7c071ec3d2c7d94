//! Creates topics, and appends and reads records without a client.

use std::error::Error;

use bytes::Bytes;
use kafka_wire::records::{BatchOptions, Batches, ReadCommitted};

use super::{Cluster, expect};
use crate::broker::State;
use crate::coordinators::batch;

/// A record in a partition's log.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Record {
    /// The offset.
    pub offset: i64,
    /// Milliseconds since 1970.
    pub timestamp: i64,
    /// The key, unless it is null.
    pub key: Option<Bytes>,
    /// The value, unless it is null.
    pub value: Option<Bytes>,
    /// The key and value of each header.
    pub headers: Vec<(Bytes, Option<Bytes>)>,
}

impl Cluster {
    /// Creates a topic.
    ///
    /// # Panics
    /// If it exists, or its name or size is invalid.
    #[track_caller]
    pub fn create_topic(&self, name: &str, partitions: usize) {
        let created = self.broker.change(|state| state.create_for_test(name, partitions, []));
        expect(created, format_args!("create the topic {name}"));
    }

    /// Appends one batch of records without keys, and returns the offset of the first.
    #[track_caller]
    pub fn append(
        &self,
        topic: &str,
        partition: i32,
        values: impl IntoIterator<Item: AsRef<[u8]>>,
    ) -> i64 {
        let values: Vec<_> = values.into_iter().collect();
        self.append_all(topic, partition, values.iter().map(|value| (None, Some(value.as_ref()))))
    }

    /// Same as [`append`](Self::append), for pairs of key and value.
    #[track_caller]
    pub fn append_keyed<K, V>(
        &self,
        topic: &str,
        partition: i32,
        records: impl IntoIterator<Item = (K, V)>,
    ) -> i64
    where
        K: AsRef<[u8]>,
        V: AsRef<[u8]>,
    {
        let records: Vec<_> = records.into_iter().collect();
        let records = records.iter().map(|(key, value)| (Some(key.as_ref()), Some(value.as_ref())));
        self.append_all(topic, partition, records)
    }

    /// The records of a partition as `read_uncommitted` sees them: also those of aborted and open
    /// transactions.
    #[must_use]
    #[track_caller]
    pub fn records(&self, topic: &str, partition: i32) -> Vec<Record> {
        let records = read(&mut self.broker.state(), topic, partition, false);
        expect(records, format_args!("read {topic}-{partition}"))
    }

    /// The records of a partition as `read_committed` sees them.
    #[must_use]
    #[track_caller]
    pub fn committed_records(&self, topic: &str, partition: i32) -> Vec<Record> {
        let records = read(&mut self.broker.state(), topic, partition, true);
        expect(records, format_args!("read {topic}-{partition}"))
    }

    #[track_caller]
    fn append_all<'a>(
        &self,
        topic: &str,
        index: i32,
        records: impl Iterator<Item = (Option<&'a [u8]>, Option<&'a [u8]>)>,
    ) -> i64 {
        let appended = self.broker.change(|state| -> Result<i64, Box<dyn Error>> {
            let now = state.now();
            let partition = state.topics.partition_mut(topic, index)?;
            let offset = partition.log.end;
            let options = BatchOptions::new().with_base_offset(offset);
            let batch = batch(options.with_partition_leader_epoch(partition.epoch), now, records)?;
            partition.log.append_trusted(&batch, i64::MAX);
            partition.appended(batch.len());
            Ok(offset)
        });
        expect(appended, format_args!("append to {topic}-{index}"))
    }
}

fn read(
    state: &mut State,
    topic: &str,
    index: i32,
    only_committed: bool,
) -> Result<Vec<Record>, Box<dyn Error>> {
    let mut decompressor = state.decompressor();
    let log = &mut state.topics.partition_mut(topic, index)?.log;
    let (start, end) = (log.start, log.visible_end(only_committed.into()));
    let aborted = log.producers.aborted(start..end).into_iter().filter(|_| only_committed);
    let mut filter =
        ReadCommitted::new(aborted.map(|aborted| (aborted.producer_id, aborted.first_offset)));
    let (mut next, mut records) = (start, Vec::new());
    loop {
        let (bytes, has_more) = log.read(next..end, usize::MAX, true);
        for batch in Batches::new(&bytes) {
            let batch = batch?;
            next = batch.last_offset() + 1;
            if !filter.reads(&batch, &mut decompressor)? {
                continue;
            }
            for record in &batch.records(&mut decompressor)? {
                let (record, copy) = (record?, Bytes::copy_from_slice);
                let headers =
                    record.headers.iter().map(|header| (copy(header.key), header.value.map(copy)));
                records.extend((record.offset >= start).then(|| Record {
                    offset: record.offset,
                    timestamp: record.timestamp,
                    key: record.key.map(copy),
                    value: record.value.map(copy),
                    headers: headers.collect(),
                }));
            }
        }
        if !has_more {
            return Ok(records);
        }
    }
}
