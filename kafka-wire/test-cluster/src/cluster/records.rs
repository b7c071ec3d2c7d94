//! Creates topics, and appends and reads records without a client.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::time::Duration;

use bytes::Bytes;
use kafka_broker::__testing::Controls;
use kafka_broker::{Broker, Error, ErrorKind};
use kafka_wire::ErrorCode;
use tokio::time::sleep;

use super::{Cluster, expect};
use crate::wait::Wait;

/// Interval at which a wait for records polls the end offsets.
const POLL_INTERVAL: Duration = Duration::from_millis(2);

/// A record in a partition's log.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Record {
    /// The offset.
    pub offset: i64,
    /// Milliseconds since the Unix epoch.
    pub timestamp: i64,
    /// The key, or `None` if it is null.
    pub key: Option<Bytes>,
    /// The value, or `None` if it is null.
    pub value: Option<Bytes>,
    /// The key and value of each header.
    pub headers: Vec<(Bytes, Option<Bytes>)>,
}

/// The part of a partition to read: about `max_bytes` of records, starting at `offset`. The result
/// is empty only at the end of the partition.
#[derive(Clone, Copy)]
pub(crate) struct Part {
    pub(crate) offset: i64,
    pub(crate) max_bytes: usize,
}

impl Part {
    const ALL: Self = Self { offset: 0, max_bytes: usize::MAX };
}

/// Constructors for use with [`Cluster::append_records`].
impl Record {
    /// Creates a record with this value and no key. Its timestamp is set when it is appended.
    #[must_use]
    pub fn new(value: impl AsRef<[u8]>) -> Self {
        Self { offset: -1, timestamp: -1, key: None, value: Some(copy(value)), headers: Vec::new() }
    }

    /// A record with this key and a null value.
    #[must_use]
    pub fn tombstone(key: impl AsRef<[u8]>) -> Self {
        Self { value: None, ..Self::new([]).with_key(key) }
    }

    /// Sets the key.
    #[must_use]
    pub fn with_key(self, key: impl AsRef<[u8]>) -> Self {
        Self { key: Some(copy(key)), ..self }
    }

    /// Sets the timestamp, in milliseconds since the Unix epoch.
    #[must_use]
    pub fn with_timestamp(self, timestamp: i64) -> Self {
        Self { timestamp, ..self }
    }

    /// Adds a header.
    #[must_use]
    pub fn with_header(mut self, key: &str, value: impl AsRef<[u8]>) -> Self {
        self.headers.push((copy(key), Some(copy(value))));
        self
    }
}

impl Cluster {
    /// Returns the partition count of each topic, excluding internal topics.
    #[must_use]
    pub fn topics(&self) -> BTreeMap<String, i32> {
        self.controls.topics().into_iter().map(|(name, count)| (name.to_string(), count)).collect()
    }

    /// Creates a topic.
    ///
    /// # Panics
    /// Panics if the topic already exists, or if its name or partition count is invalid.
    #[track_caller]
    pub fn create_topic(&self, name: &str, partitions: usize) {
        let created = self.call(self.controls.broker.create_topic(name, partitions, &[]));
        expect(created, format_args!("create the topic {name}"));
    }

    /// Appends one batch of records without keys, and returns the offset of the first.
    ///
    /// This method ignores the topic's `compression.type`, `message.timestamp.type=LogAppendTime`,
    /// and its size, key and timestamp restrictions. As a result:
    /// - Compaction removes records without a key, so use [`append_keyed`](Self::append_keyed) for
    ///   a compacted topic.
    /// - By default, librdkafka cannot read past a batch of over 100 MB
    ///   (`receive.message.max.bytes`), so split that much data into several calls.
    #[track_caller]
    pub fn append(
        &self,
        topic: &str,
        partition: i32,
        values: impl IntoIterator<Item: AsRef<[u8]>>,
    ) -> i64 {
        self.append_records(topic, partition, values.into_iter().map(Record::new))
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
        let records = records.into_iter().map(|(key, value)| Record::new(value).with_key(key));
        self.append_records(topic, partition, records)
    }

    /// Same as [`append`](Self::append), for records with headers or timestamps, and for tombstones.
    /// Their offsets are ignored.
    ///
    /// Timestamps are kept even on a `LogAppendTime` topic, so the next
    /// [`clean_logs`](Self::clean_logs) can delete an old record. A future timestamp keeps
    /// time-based retention from deleting that record and all later ones.
    #[track_caller]
    pub fn append_records(
        &self,
        topic: &str,
        partition: i32,
        records: impl IntoIterator<Item = Record>,
    ) -> i64 {
        let appended = self.try_append(topic, partition, records.into_iter().collect());
        expect(appended, format_args!("append to {topic}-{partition}"))
    }

    /// Returns the records that a `read_uncommitted` consumer would see in a partition, including
    /// records from aborted and open transactions.
    #[must_use]
    #[track_caller]
    pub fn records(&self, topic: &str, partition: i32) -> Vec<Record> {
        let records = self.try_read(topic, partition, false, Part::ALL);
        expect(records, format_args!("read {topic}-{partition}"))
    }

    /// Returns the records that a `read_committed` consumer would see in a partition.
    #[must_use]
    #[track_caller]
    pub fn committed_records(&self, topic: &str, partition: i32) -> Vec<Record> {
        let records = self.try_read(topic, partition, true, Part::ALL);
        expect(records, format_args!("read {topic}-{partition}"))
    }

    /// Same as [`records`](Self::records) for all partitions of a topic, one partition after the other.
    #[must_use]
    #[track_caller]
    pub fn all_records(&self, topic: &str) -> Vec<Record> {
        expect(self.call(read_all(&self.controls, topic, false)), format_args!("read {topic}"))
    }

    /// Waits until a `read_committed` consumer would see at least `count` records in a topic. The
    /// topic does not have to exist yet. Returns all the records, ordered by partition.
    pub fn wait_for_records(&self, topic: &str, count: usize) -> Wait<Vec<Record>> {
        let seen = Arc::new(AtomicUsize::new(0));
        let describe = {
            let controls = self.controls.clone();
            let topic = topic.to_owned();
            let seen = Arc::clone(&seen);
            move || match controls.leader(&topic, 0) {
                Ok(_) => format!("{count} records in {topic}; it has {}", seen.load(Relaxed)),
                Err(_) => format!("{count} records in {topic}; it does not exist"),
            }
        };

        let controls = self.controls.clone();
        let topic = topic.to_owned();
        let until = async move {
            let mut read_at = None;
            loop {
                // Transaction markers also advance the end offset, so this detects commits.
                let ends = Some(ends(&controls.broker, &topic).await);
                if ends != read_at {
                    let records = read_all(&controls, &topic, true).await.unwrap_or_default();
                    if records.len() >= count {
                        return records;
                    }
                    seen.store(records.len(), Relaxed);
                    read_at = ends;
                }
                // Poll less often as the topic grows, because each read takes longer.
                let slowdown = u32::try_from(seen.load(Relaxed) / 500).unwrap_or(u32::MAX);
                sleep(POLL_INTERVAL * slowdown.clamp(1, 500)).await;
            }
        };
        self.explained(until, describe)
    }

    pub(crate) fn try_read(
        &self,
        topic: &str,
        index: i32,
        only_committed: bool,
        part: Part,
    ) -> Result<Vec<Record>, Error> {
        self.call(read(&self.controls.broker, topic, index, only_committed, part))
    }

    pub(crate) fn try_append(
        &self,
        topic: &str,
        index: i32,
        records: Vec<Record>,
    ) -> Result<i64, Error> {
        let records =
            records.into_iter().map(|Record { timestamp, key, value, headers, .. }| {
                let mut record = kafka_broker::Record::new(key, value);
                record.timestamp = timestamp;
                record.headers = headers;
                record
            });
        let records: Vec<_> = records.collect();

        let appended = self.call(self.controls.broker.append(topic, index, &records));
        self.call(self.interceptor.enforce_memory_limit());
        appended
    }
}

fn copy(bytes: impl AsRef<[u8]>) -> Bytes {
    Bytes::copy_from_slice(bytes.as_ref())
}

/// The end offset of each partition of a topic.
async fn ends(broker: &Broker, topic: &str) -> Vec<i64> {
    let mut ends = Vec::new();
    for index in 0..i32::MAX {
        let Ok(offsets) = broker.offsets(topic, index).await else { break };
        ends.push(offsets.end);
    }
    ends
}

async fn read_all(
    controls: &Controls,
    topic: &str,
    only_committed: bool,
) -> Result<Vec<Record>, Error> {
    controls.leader(topic, 0)?;
    let mut records = Vec::new();
    for index in (0..i32::MAX).take_while(|index| controls.leader(topic, *index).is_ok()) {
        records.extend(read(&controls.broker, topic, index, only_committed, Part::ALL).await?);
    }
    Ok(records)
}

async fn read(
    broker: &Broker,
    topic: &str,
    index: i32,
    only_committed: bool,
    Part { offset, max_bytes }: Part,
) -> Result<Vec<Record>, Error> {
    let records = loop {
        let offsets = broker.offsets(topic, index).await?;
        let start = offset.max(offsets.start).min(offsets.end);
        let read = match only_committed {
            true => broker.read_committed(topic, index, start, max_bytes).await,
            false => broker.read(topic, index, start, max_bytes).await,
        };
        match read {
            // A client deleted records concurrently, so retry.
            Err(error) if error.kind() == ErrorKind::Refused(ErrorCode::OFFSET_OUT_OF_RANGE) => {}
            read => break read?,
        }
    };

    let records = records.into_iter().map(|record| {
        let kafka_broker::Record { offset, timestamp, key, value, headers, .. } = record;
        Record { offset, timestamp, key, value, headers }
    });
    Ok(records.collect())
}
