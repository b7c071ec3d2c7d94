//! The group coordinator: classic groups, consumer groups (KIP-848), and their offsets.
//!
//! ```
//! use kafka_coordinator::groups::{Client, GroupConfig, GroupResponse, Groups, Output, Topic};
//! use kafka_wire::messages::ConsumerGroupHeartbeatRequest;
//!
//! let now = 1_700_000_000_000;
//! let mut groups = Groups::new(GroupConfig::default(), 7);
//! groups.put_topic(Topic { name: "orders".into(), id: uuid::Uuid::from_u128(1), partitions: 3 });
//!
//! let request = ConsumerGroupHeartbeatRequest {
//!     group_id: "billing".into(),
//!     member_id: "first".into(),
//!     rebalance_timeout_ms: 60_000,
//!     subscribed_topic_names: Some(vec!["orders".into()]),
//!     topic_partitions: Some(Vec::new()),
//!     ..Default::default()
//! };
//! groups.handle(now, "a ticket", &Client::new("app", "/127.0.0.1"), 1, request.into());
//!
//! let (mut log, mut answers) = (Vec::new(), Vec::new());
//! while let Some(output) = groups.poll() {
//!     match output {
//!         Output::Store { records, mark, .. } => {
//!             log.extend(records);
//!             groups.stored(mark);
//!         }
//!         Output::Answer { response, .. } => answers.push(response),
//!     }
//! }
//! let [GroupResponse::ConsumerGroupHeartbeat(answer)] = &answers[..] else { panic!() };
//! assert_eq!(answer.assignment.as_ref().unwrap().topic_partitions[0].partitions, [0, 1, 2]);
//!
//! // After a restart, the member is still there.
//! let mut groups = Groups::<()>::new(GroupConfig::default(), 8);
//! for record in &log {
//!     groups.replay(record, None)?;
//! }
//! groups.resume(now);
//! assert_eq!(groups.summary("billing").unwrap().members, 1);
//! # Ok::<(), kafka_wire::DecodeError>(())
//! ```
//!
//! A regular expression has the syntax of RE2/J, as in Kafka. One that nests more than 50 deep,
//! compiles to more than 2 MiB, or takes more than some million steps to prepare for today's topics
//! gets `INVALID_REGULAR_EXPRESSION`. One that later topics make too costly keeps the topics that it
//! has. A group with many patterns matches them over several heartbeats. Unlike in RE2/J, Unicode's
//! tables are current, scripts also have their short names, and `(?i)\p{Ll}` matches all capitals.
//!
//! A group changes between the two protocols while it runs, and may have members of both, as
//! `group.consumer.migration.policy` allows; see [`GroupConfig::set`].
//!
//! Share groups are in [`shares`](crate::shares). Streams groups are left out.

use std::collections::BTreeMap;

use kafka_wire::records::{ControlRecordType, Decompressor, RecordBatch};
use kafka_wire::{ApiVersion, DecodeError, ErrorCode, KafkaString};

use crate::outbox::Outbox;
use crate::transactions::Marker;
use crate::{Mark, Producer, Record, Timestamp, Usage};

mod admin;
mod api;
pub mod assignor;
mod choices;
mod classic;
mod client;
mod committer;
mod config;
mod consumer;
mod context;
mod coordinator;
mod embedded;
mod group;
mod guard;
mod memory;
mod offsets;
mod replay;
#[cfg(feature = "server")]
mod service;
mod summary;
mod topics;

pub use api::{GroupRequest, GroupResponse};
pub use choices::Choices;
pub use client::{Client, Resource};
pub use config::{GroupConfig, GroupOverrides};
pub use guard::Guard;
#[cfg(feature = "server")]
pub use service::{GroupHost, GroupService, Waiter};
pub use summary::{GroupState, Summary};
pub use topics::Topic;

#[cfg(feature = "server")]
pub use crate::driver::Write;

use choices::Seeded;
use context::{Context, Ticket};
use coordinator::Coordinator;

/// What the embedder must do for the coordinator.
#[derive(Debug)]
pub enum Output<T> {
    /// Append the records to `__consumer_offsets`, all or none, after those of earlier outputs. Then
    /// call [`Groups::stored`], or [`Groups::resign`] if the write failed.
    Store {
        /// The records.
        records: Vec<Record>,
        /// The producer whose transaction they belong to. Store it with them.
        producer: Option<Producer>,
        /// Identifies this write.
        mark: Mark,
    },
    /// Send a response. Every request gets exactly one.
    Answer {
        /// The ticket that came with the request.
        ticket: T,
        /// The response, which fits the version of the request.
        response: GroupResponse,
    },
}

/// The coordinator of the groups in one partition of `__consumer_offsets`, or of all groups.
///
/// A ticket `T` is whatever leads an answer back to its client. After each call that takes
/// `&mut self`, [`poll`](Self::poll) until there is no output.
#[derive(Debug)]
pub struct Groups<T> {
    coordinator: Coordinator,
    outbox: Outbox<Output<T>>,
    waiting: BTreeMap<Ticket, (T, ApiVersion)>,
    tickets: u64,
    resigned: bool,
}

impl<T> Groups<T> {
    /// Creates a coordinator without groups. Member ids follow from `seed`: use another one at each
    /// start, so that they do not repeat.
    #[must_use]
    pub fn new(config: GroupConfig, seed: u64) -> Self {
        Self::with_choices(config, Seeded(seed))
    }

    /// Same as [`new`](Self::new), with your own member ids and tie-breaks.
    #[must_use]
    pub fn with_choices(config: GroupConfig, choices: impl Choices) -> Self {
        Self::with_context(Context::new(config, Box::new(choices), &Usage::default()))
    }

    /// Same as [`new`](Self::new), but [`GroupConfig::max_groups`] and [`GroupConfig::max_bytes`]
    /// hold for all coordinators with this `usage` together.
    #[must_use]
    pub fn with_usage(config: GroupConfig, seed: u64, usage: &Usage) -> Self {
        Self::with_context(Context::new(config, Box::new(Seeded(seed)), usage))
    }

    fn with_context(cx: Context) -> Self {
        Self {
            coordinator: Coordinator::new(cx),
            outbox: Outbox::default(),
            waiting: BTreeMap::new(),
            tickets: 0,
            resigned: false,
        }
    }

    /// Applies a stored record, with the id of its producer if it is part of a transaction. Skips
    /// the records of share groups and Streams groups, and those of unknown types.
    ///
    /// Replay all records in order before the first call that takes the time.
    ///
    /// # Errors
    /// If the record is malformed. The state is then unchanged.
    pub fn replay(&mut self, record: &Record, producer_id: Option<i64>) -> Result<(), DecodeError> {
        self.coordinator.replay(&record.split()?, producer_id)
    }

    /// Replays the records or the transaction marker in a batch of `__consumer_offsets`.
    ///
    /// # Errors
    /// If the batch or a record is malformed. The records before it are applied.
    pub fn replay_batch(&mut self, batch: &RecordBatch<'_>) -> Result<(), DecodeError> {
        for record in batch.records(&mut Decompressor::default())? {
            let record = record?;
            if batch.is_control() {
                let kind = ControlRecordType::of(&record)?;
                if matches!(kind, ControlRecordType::COMMIT | ControlRecordType::ABORT) {
                    self.end_transaction(batch.producer_id(), kind == ControlRecordType::COMMIT);
                }
            } else {
                let record = Record {
                    key: record.key.unwrap_or_default().to_vec().into(),
                    value: record.value.map(|value| value.to_vec().into()),
                };
                self.replay(&record, batch.is_transactional().then(|| batch.producer_id()))?;
            }
        }
        Ok(())
    }

    /// Ends the replay and starts the sessions of the loaded members. Put the topics in first.
    /// [`handle`](Self::handle) and [`advance`](Self::advance) call this if you have not.
    pub fn resume(&mut self, now: Timestamp) {
        self.coordinator.resume(now);
        self.flush();
    }

    /// Fires the timers up to `now`, then takes a request that arrived in `version`. The answers to
    /// JoinGroup and SyncGroup may follow later calls.
    pub fn handle(
        &mut self,
        now: Timestamp,
        ticket: T,
        client: &Client<'_>,
        version: ApiVersion,
        request: GroupRequest,
    ) {
        self.advance(now);
        self.tickets += 1;
        let own = Ticket(self.tickets);
        self.waiting.insert(own, (ticket, version));

        let refused = client.with_admit(&|_| Err(ErrorCode::NOT_COORDINATOR));
        let client = if self.resigned { &refused } else { client };
        self.coordinator.handle(own, client, version, request);
        self.flush();

        // The request may have set a timer without a delay.
        self.advance(now);
    }

    /// Fires the timers up to `now`, each at its own time. The clock never goes back: an earlier
    /// `now` counts as the latest one so far.
    pub fn advance(&mut self, now: Timestamp) {
        self.resume(now);
        while !self.resigned && self.coordinator.fire(now) {
            self.flush();
        }
    }

    /// When to call [`advance`](Self::advance) next.
    #[must_use]
    pub fn deadline(&self) -> Option<Timestamp> {
        self.coordinator.cx.timers.deadline().filter(|_| !self.resigned)
    }

    /// Takes the next output.
    pub fn poll(&mut self) -> Option<Output<T>> {
        self.outbox.poll()
    }

    /// Reports that the write `mark` and all earlier ones are stored, which releases their answers.
    pub fn stored(&mut self, mark: Mark) {
        self.outbox.stored(mark);
    }

    /// Stops coordinating, because a write failed or another node took over. All waiting and later
    /// requests get `NOT_COORDINATOR`, and no more records leave. To go on, replay the stored
    /// records into a new coordinator.
    pub fn resign(&mut self) {
        self.resigned = true;
        let ready: Vec<_> = std::iter::from_fn(|| self.outbox.poll()).collect();
        for output in ready.into_iter().filter(|output| matches!(output, Output::Answer { .. })) {
            self.outbox.now(output);
        }

        for mut output in self.outbox.fail() {
            if let Output::Answer { response, .. } = &mut output {
                response.fail(ErrorCode::NOT_COORDINATOR);
            }
            self.outbox.now(output);
        }

        self.coordinator.dismiss();
        self.flush();
    }

    /// Whether the coordinator must be loaded again: after [`resign`](Self::resign), or after a
    /// request with a string that is too long for the protocol.
    #[must_use]
    pub fn has_resigned(&self) -> bool {
        self.resigned
    }

    /// Takes a guard for a TxnOffsetCommit, before you ask the transaction coordinator about it.
    #[must_use]
    pub fn guard(&self) -> Guard {
        self.coordinator.markers.guard()
    }

    /// Applies or drops the offsets of a producer's transaction. Call this when you append its
    /// marker to `__consumer_offsets`, and when you replay the marker.
    pub fn apply_marker(&mut self, marker: &Marker) {
        self.coordinator.markers.push(marker.producer_id, Some(marker.producer_epoch));
        self.coordinator.end_transaction(marker.producer_id, marker.committed);
    }

    /// Same as [`apply_marker`](Self::apply_marker), which you should prefer. Without the marker's
    /// epoch, a [`Guard`] also refuses the offsets of the producer's next transaction.
    pub fn end_transaction(&mut self, producer_id: i64, commit: bool) {
        self.coordinator.markers.push(producer_id, None);
        self.coordinator.end_transaction(producer_id, commit);
    }

    /// Adds a topic or updates its partitions. Consumer groups react at their next heartbeat. A
    /// topic with the same name and another id is deleted first.
    pub fn put_topic(&mut self, topic: Topic) {
        if self.coordinator.cx.topics.named(&topic.name).is_some_and(|old| old.id != topic.id) {
            self.delete_topic(&topic.name);
        }
        self.coordinator.cx.topics.put(topic);
    }

    /// Deletes a topic and its offsets in all groups.
    pub fn delete_topic(&mut self, name: &str) {
        self.coordinator.delete_topic(name);
        self.flush();
    }

    /// Deletes the offsets whose topic does not exist, or has been created again with another id. Call
    /// this after a replay, with all topics put in: a crash can separate the deletion of a topic from
    /// that of its offsets.
    pub fn delete_stale_offsets(&mut self) {
        self.coordinator.delete_stale_offsets();
        self.flush();
    }

    /// Sets the offset in the metadata log that the next changes of topics have. The records of
    /// regular expressions mention it. Without it, the coordinator counts the changes.
    pub fn set_metadata_offset(&mut self, offset: i64) {
        self.coordinator.cx.topics.set_offset(offset);
    }

    /// The state of a group, including changes that are not stored yet.
    #[must_use]
    pub fn summary(&self, group_id: &str) -> Option<Summary> {
        Some(self.coordinator.groups.get(group_id)?.summary())
    }

    /// A group's committed offset, even if it is not stored yet. Open transactions do not count.
    #[must_use]
    pub fn committed(&self, group_id: &str, topic: &str, partition: i32) -> Option<i64> {
        let offsets = &self.coordinator.groups.get(group_id)?.offsets;
        Some(offsets.committed.get(&(topic.into(), partition))?.value.offset)
    }

    /// The group, topic, partition and value of each offset that [`committed`](Self::committed) has;
    /// none after a resignation. It is for `kafka-broker`, and outside the promise of compatibility.
    #[doc(hidden)]
    pub fn all_committed(&self) -> impl Iterator<Item = (&KafkaString, &KafkaString, i32, i64)> {
        self.coordinator.groups.iter().filter(|_| !self.resigned).flat_map(|(id, group)| {
            let offsets = group.offsets.committed.iter();
            offsets.map(move |((topic, index), offset)| (id, topic, *index, offset.value.offset))
        })
    }

    /// The estimated bytes of this coordinator, which count against [`GroupConfig::max_bytes`].
    #[must_use]
    pub fn memory(&self) -> usize {
        self.coordinator.cx.memory.used()
    }

    /// Moves the records and answers of the last event to the outbox.
    fn flush(&mut self) {
        let cx = &mut self.coordinator.cx;
        if std::mem::take(&mut cx.unwritable) {
            return self.resign();
        }

        let records = std::mem::take(&mut cx.records);
        let producer = cx.producer.take();
        if !records.is_empty() && !self.resigned {
            self.outbox.store(|mark| Output::Store { records, producer, mark });
        }

        for (own, mut response) in cx.answers.drain(..) {
            let Some((ticket, version)) = self.waiting.remove(&own) else { continue };
            if self.resigned {
                response.fail(ErrorCode::NOT_COORDINATOR);
            }
            response.fit(version);
            self.outbox.after_stored(Output::Answer { ticket, response });
        }
    }
}
