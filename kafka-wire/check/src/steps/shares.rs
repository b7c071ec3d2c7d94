//! Fixtures for share group members and share sessions.

use std::cell::Cell;

use kafka_wire::ErrorCode;
use uuid::Uuid;

use super::logs::Partition;
use crate::batch::batch;
use crate::field::Field;
use crate::request::{Request, Route, request};
use crate::session::{Kind, Session};
use crate::stop::skip;
use crate::value::{EMPTY, NULL, ToValue, Value, fields};

// The types of acknowledgements.
pub(crate) const ACCEPT: i32 = 1;
pub(crate) const RELEASE: i32 = 2;
pub(crate) const REJECT: i32 = 3;

/// A client of a share group that subscribes to a topic with one partition.
#[derive(Clone)]
pub(crate) struct Worker {
    pub(crate) group: String,
    pub(crate) id: String,
    pub(crate) partition: Partition,
    pub(crate) epoch: Cell<i64>,
    /// The share session epoch for the next request.
    pub(crate) session_epoch: Cell<i64>,
}

/// Builds an acknowledgement batch that starts at offset 0, with one entry of `types` per record.
fn acknowledgement_batches(types: &[i32]) -> Value {
    let last_offset = types.len() - 1;
    let types: Vec<_> = types.iter().map(ToValue::to_value).collect();
    [fields! { first_offset: 0, last_offset, acknowledge_types: types }].to_value()
}

/// Returns `response`, or skips the check if share groups are disabled. Kafka advertises their APIs
/// either way.
pub(crate) fn if_shares_are_on(response: Field) -> Field {
    if response.value.error_among(&[ErrorCode::UNSUPPORTED_VERSION]).is_some() {
        skip("share groups are off");
    }
    response
}

impl Worker {
    /// Returns a new client for the same share group. The client has not joined yet.
    pub(crate) fn colleague(&self) -> Self {
        Self::new(self.group.clone(), self.partition.clone())
    }

    pub(crate) fn coordinator(&self) -> Route {
        Route::Group(self.group.clone())
    }

    pub(crate) fn heartbeat(&self) -> Request {
        request!(SHARE_GROUP_HEARTBEAT {
            group_id: self.group,
            member_id: self.id,
            member_epoch: self.epoch.get()
        })
        .to(self.coordinator())
    }

    pub(crate) fn join(&self) -> Request {
        let join = self.heartbeat().with("member_epoch", 0);
        join.with("subscribed_topic_names", [&self.partition.topic])
    }

    /// Builds the session's next ShareFetch request, which returns immediately.
    pub(crate) fn fetch(&self) -> Request {
        let limits = request!(SHARE_FETCH {
            max_wait_ms: 0,
            min_bytes: 1,
            max_bytes: 1 << 20,
            max_records: 100,
            batch_size: 100,
        });
        self.in_session(limits, &EMPTY)
    }

    pub(crate) fn acknowledge(&self, types: &[i32]) -> Request {
        self.in_session(request!(SHARE_ACKNOWLEDGE {}), &acknowledgement_batches(types))
    }

    pub(crate) fn alter_offset(&self, start_offset: i64) -> Request {
        let partitions = [fields! { partition_index: self.partition.index, start_offset }];
        let topics = [fields! { topic_name: self.partition.topic, partitions }];
        request!(ALTER_SHARE_GROUP_OFFSETS { group_id: self.group, topics }).to(self.coordinator())
    }

    fn new(group: String, partition: Partition) -> Self {
        let id = member_id();
        Self { group, id, partition, epoch: Cell::new(0), session_epoch: Cell::new(0) }
    }

    fn in_session(&self, request: Request, acknowledgement_batches: &Value) -> Request {
        let Partition { topic_id, index, route, .. } = &self.partition;
        let partitions = [fields! { partition_index: index, acknowledgement_batches }];
        request
            .with("group_id", &self.group)
            .with("member_id", &self.id)
            .with("share_session_epoch", self.session_epoch.get())
            .with("topics", [fields! { topic_id, partitions }])
            .to(route.clone())
    }
}

impl Session<'_> {
    /// Creates a topic, and returns a client with a fresh share group id. The client has not joined
    /// yet.
    pub(crate) fn applicant(&self) -> Worker {
        // Skip the check before creating a topic if the broker does not support share groups.
        self.version_of(&request!(SHARE_GROUP_HEARTBEAT {}));
        Worker::new(self.name(Kind::Group), self.first_of(1))
    }

    /// Creates a partition with three records and an empty share group that starts at `offset`.
    /// Returns a client that has not joined yet.
    ///
    /// The start offset is set explicitly to make checks deterministic. By default, a group starts
    /// at the log end offset, but clients cannot observe when the broker reads that offset.
    pub(crate) fn applicant_at(&self, offset: i64) -> Worker {
        let _step = self.step("setting a share group's offset");
        let worker = self.applicant();
        self.append(&worker.partition, batch(3));

        // Retry, because the coordinator may not know the new topic yet, even if its node does.
        let alter = || if_shares_are_on(self.send(worker.alter_offset(offset).setup()));
        self.eventually(&|| alter().ok().one("responses.partitions").ok());
        worker
    }

    /// Joins the group and sends heartbeats until the member has an assignment. Returns the
    /// assigned topics.
    pub(crate) fn enlist(&self, worker: &Worker) -> Field {
        let mut response = if_shares_are_on(self.send(worker.join()));
        let mut backoff = self.backoff();
        loop {
            worker.epoch.set(response.ok().int("member_epoch"));
            let mut topics = response.get("assignment");
            if topics.value != NULL {
                topics = topics.get("topic_partitions");
            }

            if !topics.elements().is_empty() || !backoff.pause() {
                return topics.has_len(1);
            }
            response = self.send(worker.heartbeat());
        }
    }

    /// Creates a share group and returns its only member. Three records are available from
    /// offset 0.
    pub(crate) fn worker(&self) -> Worker {
        let _step = self.step("joining a share group");
        let worker = self.applicant_at(0);
        self.enlist(&worker);
        worker
    }

    /// Like [`worker`](Self::worker), but the member has already acquired the records.
    pub(crate) fn holder(&self) -> Worker {
        let _step = self.step("acquiring records");
        let worker = self.worker();
        self.acquired(&worker, 3).each("offset").equals([0, 1, 2]);
        worker
    }

    /// Sends the next request in the share session of `worker`, advances the session epoch, and
    /// returns the partition's result.
    #[track_caller]
    pub(crate) fn in_turn(&self, worker: &Worker, request: Request) -> Field {
        self.counted(worker, request).one("responses.partitions")
    }

    /// Sends ShareFetch requests until `worker` acquires records, and returns the partition's
    /// result. `change` can modify each request before it is sent.
    pub(crate) fn delivery(&self, worker: &Worker, change: &dyn Fn(Request) -> Request) -> Field {
        let mut backoff = self.backoff();
        loop {
            // A response may omit a partition that has no updates.
            let response = self.counted(worker, change(worker.fetch().with("max_wait_ms", 500)));
            if has_records_or_error(&response) || !backoff.pause() {
                let result = response.one("responses.partitions").ok();
                result.get("acquired_records").at(0);
                return result;
            }
        }
    }

    /// Acquires at least `count` records, and returns the `offset` and `delivery_count` of each.
    /// The broker may split them across several ranges and responses.
    pub(crate) fn acquired(&self, worker: &Worker, count: usize) -> Field {
        let mut records = Vec::new();
        loop {
            let ranges = self.delivery(worker, &|fetch| fetch).get("acquired_records");
            for range in ranges.elements() {
                let first = range.int("first_offset");
                let offsets = first..=range.at_least("last_offset", first).int("last_offset");
                let delivery_count = range.get("delivery_count");
                // No check writes this many records. The cap stops a faulty broker from stalling
                // the run.
                records.extend(offsets.take(100).map(|offset| fields! { offset, delivery_count }));
            }

            if records.len() >= count {
                records.sort();
                return Field { path: ranges.path, value: Value::Array(records) };
            }
        }
    }

    /// The DescribeShareGroupOffsets result for the worker's partition.
    #[track_caller]
    pub(crate) fn progress(&self, worker: &Worker) -> Field {
        let Partition { topic, index, .. } = &worker.partition;
        let topics = [fields! { topic_name: topic, partitions: [index] }];
        let groups = [fields! { group_id: worker.group, topics }];
        let describe = request!(DESCRIBE_SHARE_GROUP_OFFSETS { groups }).to(worker.coordinator());
        self.send(describe).one("groups").ok().one("topics.partitions").ok()
    }

    /// Sends the next request in the share session of `worker`, advances the session epoch, and
    /// returns the whole response.
    #[track_caller]
    pub(crate) fn counted(&self, worker: &Worker, request: Request) -> Field {
        let response = self.send(request).ok();
        worker.session_epoch.set(worker.session_epoch.get() + 1);
        response
    }
}

fn has_records_or_error(response: &Field) -> bool {
    let partitions = response.all("responses", "partitions").elements();
    let is_ready = |result: &Field| {
        result.code() != ErrorCode::NONE || !result.get("acquired_records").elements().is_empty()
    };
    partitions.iter().any(is_ready)
}

/// Generates a member id that Kafka 4.1 can parse as a base64 UUID. The id has 22 characters. Its
/// last character is always `A`, because that position encodes only two bits of the UUID.
fn member_id() -> String {
    let digits: String = Uuid::new_v4().simple().to_string().chars().take(21).collect();
    digits + "A"
}
