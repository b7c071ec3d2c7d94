//! Creates topics, and appends and reads records without a client.

use bytes::Bytes;
use kafka_broker::{Broker, Error, ErrorKind};
use kafka_wire::ErrorCode;

use super::{Cluster, expect};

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
        let created = self.call(self.controls.broker.create_topic(name, partitions, &[]));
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
        let records = self.call(read(&self.controls.broker, topic, partition, false));
        expect(records, format_args!("read {topic}-{partition}"))
    }

    /// The records of a partition as `read_committed` sees them.
    #[must_use]
    #[track_caller]
    pub fn committed_records(&self, topic: &str, partition: i32) -> Vec<Record> {
        let records = self.call(read(&self.controls.broker, topic, partition, true));
        expect(records, format_args!("read {topic}-{partition}"))
    }

    #[track_caller]
    fn append_all<'a>(
        &self,
        topic: &str,
        index: i32,
        records: impl Iterator<Item = (Option<&'a [u8]>, Option<&'a [u8]>)>,
    ) -> i64 {
        let copy = |bytes: Option<&[u8]>| bytes.map(Bytes::copy_from_slice);
        let records: Vec<_> =
            records.map(|(key, value)| kafka_broker::Record::new(copy(key), copy(value))).collect();
        let appended = self.call(self.controls.broker.append(topic, index, &records));
        self.call(self.interceptor.make_room());
        expect(appended, format_args!("append to {topic}-{index}"))
    }
}

async fn read(
    broker: &Broker,
    topic: &str,
    index: i32,
    only_committed: bool,
) -> Result<Vec<Record>, Error> {
    let records = loop {
        let start = broker.offsets(topic, index).await?.start;
        let read = match only_committed {
            true => broker.read_committed(topic, index, start, usize::MAX).await,
            false => broker.read(topic, index, start, usize::MAX).await,
        };
        match read {
            // A client has deleted records meanwhile.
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
