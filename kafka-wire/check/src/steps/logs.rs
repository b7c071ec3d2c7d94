//! Fixtures for producing to and fetching from a partition.

use kafka_wire::ErrorCode;

use crate::batch::{batch, large};
use crate::field::Field;
use crate::request::{Request, Route, request};
use crate::session::Session;
use crate::stop::skip;
use crate::value::{ToValue, Value, fields};

// Special ListOffsets timestamps.
pub(crate) const LATEST: i64 = -1;
pub(crate) const EARLIEST: i64 = -2;
pub(crate) const READ_COMMITTED: i32 = 1;
const MEGABYTE: i32 = 1 << 20;

#[derive(Clone)]
pub(crate) struct Partition {
    pub(crate) topic: String,
    pub(crate) topic_id: Value,
    pub(crate) index: i64,
    pub(crate) leader: i64,
    /// The leader epoch, or -1 if the Metadata response does not include it.
    pub(crate) epoch: i64,
    pub(crate) route: Route,
}

impl Partition {
    /// Returns a nonexistent partition of the same topic. Its requests go to this partition's
    /// leader.
    pub(crate) fn beyond(&self) -> Self {
        Self { index: 9999, ..self.clone() }
    }

    /// Returns the leader epoch. Skips the check if the broker does not report epochs.
    pub(crate) fn known_epoch(&self) -> i64 {
        if self.epoch < 0 { skip("the broker does not report leader epochs") } else { self.epoch }
    }

    pub(crate) fn future_epoch(&self) -> i64 {
        self.known_epoch() + 100
    }

    pub(crate) fn produce(&self, records: impl ToValue) -> Request {
        self.produce_all(vec![fields! { index: self.index, records: records }])
    }

    pub(crate) fn produce_all(&self, partitions: Vec<Value>) -> Request {
        let topic =
            fields! { name: self.topic, topic_id: self.topic_id, partition_data: partitions };
        request!(PRODUCE { acks: -1, topic_data: [topic] }).to(self.route.clone())
    }

    /// Builds a Fetch request for `offset` that returns immediately.
    pub(crate) fn fetch(&self, offset: i64) -> Request {
        let topics = self.fetched_topics(offset);
        request!(FETCH { max_wait_ms: 0, min_bytes: 1, max_bytes: MEGABYTE, topics })
            .to(self.route.clone())
    }

    /// Builds the `topics` field of a Fetch request for `offset`.
    pub(crate) fn fetched_topics(&self, offset: i64) -> [Value; 1] {
        [
            fields! { topic: self.topic, topic_id: self.topic_id, partitions: [self.position(offset)] },
        ]
    }

    /// Builds this partition's entry in a Fetch request.
    pub(crate) fn position(&self, offset: i64) -> Value {
        fields! {
            partition: self.index,
            fetch_offset: offset,
            partition_max_bytes: MEGABYTE,
            current_leader_epoch: -1,
            last_fetched_epoch: -1,
        }
    }

    pub(crate) fn list_offsets(&self, timestamp: i64) -> Request {
        let partition =
            fields! { partition_index: self.index, timestamp: timestamp, current_leader_epoch: -1 };
        let topic = fields! { name: self.topic, partitions: [partition] };
        request!(LIST_OFFSETS { replica_id: -1, topics: [topic] }).to(self.route.clone())
    }

    pub(crate) fn delete_records(&self, offset: i64) -> Request {
        let partition = fields! { partition_index: self.index, offset: offset };
        let topic = fields! { name: self.topic, partitions: [partition] };
        request!(DELETE_RECORDS { topics: [topic] }).to(self.route.clone())
    }
}

impl Session<'_> {
    /// Sends a Produce for one partition, and returns that partition's result.
    #[track_caller]
    pub(crate) fn produced(&self, request: Request) -> Field {
        self.send(request).one("responses.partition_responses")
    }

    /// Appends a batch that the broker must accept.
    #[track_caller]
    pub(crate) fn append(&self, partition: &Partition, batch: Vec<u8>) -> Field {
        self.produced(partition.produce(batch)).ok()
    }

    /// Creates a partition and writes one batch of `count` records to it.
    pub(crate) fn filled(&self, count: usize) -> Partition {
        let _step = self.step("writing records");
        let partition = self.partition();
        self.append(&partition, batch(count));
        partition
    }

    /// Creates a partition and writes `count` batches to it, each of about `size` bytes.
    pub(crate) fn backlog(&self, count: usize, size: usize) -> Partition {
        let _step = self.step("writing records");
        let partition = self.partition();
        for _ in 0..count {
            self.append(&partition, large(size));
        }
        partition
    }

    /// Sends a Fetch for one partition, and returns that partition's result.
    #[track_caller]
    pub(crate) fn fetched(&self, request: Request) -> Field {
        self.send(request).ok().one("responses.partitions")
    }

    /// Sends a Fetch for one partition that is expected to return records. Unlike `fetched`, it
    /// gives the broker time to load them from storage.
    #[track_caller]
    pub(crate) fn polled(&self, request: Request) -> Field {
        self.fetched(request.with("max_wait_ms", 5000)).ok()
    }

    /// Sends a single-partition request, and returns the only `topics.partitions` entry of the
    /// response.
    #[track_caller]
    pub(crate) fn result(&self, request: Request) -> Field {
        self.send(request).one("topics.partitions")
    }

    /// Asserts that the partition's end offset is `offset`.
    #[track_caller]
    pub(crate) fn ends_at(&self, partition: &Partition, offset: i64) {
        self.result(partition.list_offsets(LATEST)).ok().is("offset", offset);
    }

    /// Fetches repeatedly up to the high watermark, and returns all batches of the partition.
    #[track_caller]
    pub(crate) fn log(&self, partition: &Partition) -> Field {
        let mut all_batches = Vec::new();
        let mut offset = 0;
        loop {
            let result = self.polled(partition.fetch(offset));
            let batches = result.batches();
            batches.at(0);
            for batch in batches.elements() {
                offset = batch.at_least("last_offset", offset).int("last_offset").saturating_add(1);
                all_batches.push(batch.value);
            }

            // No check writes this many batches. The cap stops a faulty broker from stalling the
            // run.
            if offset >= result.int("high_watermark") || all_batches.len() > 100 {
                return Field { path: batches.path, value: Value::Array(all_batches) };
            }
        }
    }

    /// Returns the expected unknown-topic error for the version under test. `first` is the first
    /// API version that identifies topics by id.
    pub(crate) fn unknown_topic(&self, first: i16) -> ErrorCode {
        if self.version >= first {
            ErrorCode::UNKNOWN_TOPIC_ID
        } else {
            ErrorCode::UNKNOWN_TOPIC_OR_PARTITION
        }
    }
}
