//! The group coordinator: classic groups, consumer groups (KIP-848), and their offsets.
//!
//! ```
//! use kafka_coordinator::groups::{Client, GroupConfig, GroupResponse, Groups, Output, Topic};
//! use kafka_wire::messages::ConsumerGroupHeartbeatRequest;
//! use kafka_wire::uuid::Uuid;
//!
//! let now = 1_700_000_000_000;
//! let mut groups = Groups::new(GroupConfig::default(), 7);
//! groups.put_topic(Topic { name: "orders".into(), id: Uuid::from_u128(1), partitions: 3 });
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
//! Subscription patterns use RE2/J syntax, as in Kafka. A pattern is rejected with
//! `INVALID_REGULAR_EXPRESSION` if it nests more than 50 levels deep, compiles to more than 2 MiB,
//! or takes more than a few million steps to prepare for the current topics. If new topics make a
//! pattern too expensive, it keeps its previous matches. A group with many patterns spreads the
//! matching over several heartbeats. Unlike in RE2/J, the Unicode tables are current, short script
//! names are accepted, and `(?i)\p{Ll}` matches all uppercase letters.
//!
//! Groups can migrate between the two protocols online and can contain members of both, subject to
//! `group.consumer.migration.policy`; see [`GroupConfig::set`].
//!
//! Share groups are in [`shares`](crate::shares). Streams groups are not supported.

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
pub(crate) mod internal;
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

use choices::Seeded;
use context::{Context, Ticket};
use coordinator::Coordinator;

/// An action that your application must perform for the coordinator.
#[derive(Debug)]
pub enum Output<T> {
    /// Atomically append the records to `__consumer_offsets`, in output order. Then call
    /// [`Groups::stored`], or [`Groups::resign`] if the write failed.
    Store {
        /// The records.
        records: Vec<Record>,
        /// The producer whose transaction the records belong to, or `None` if they are not
        /// transactional. Store the producer with the records.
        producer: Option<Producer>,
        /// Identifies this write. Pass it to `Groups::stored` once these records and all earlier
        /// records are durable.
        mark: Mark,
    },
    /// Send a response. Every request gets exactly one.
    Answer {
        /// The ticket that you passed to `Groups::handle` with the request.
        ticket: T,
        /// The response, which can be encoded in the request's version.
        response: GroupResponse,
    },
}

/// A sans-I/O group coordinator for one partition of `__consumer_offsets`, or for all groups.
///
/// `T` is the ticket type: any value that lets you route a response to its client. After each
/// `&mut self` call, call [`poll`](Self::poll) until it returns `None`.
#[derive(Debug)]
pub struct Groups<T> {
    coordinator: Coordinator,
    outbox: Outbox<Output<T>>,
    waiting: BTreeMap<Ticket, (T, ApiVersion)>,
    tickets: u64,
    resigned: bool,
    /// Set if the coordinator resigned because it could not encode a record, until the service
    /// reports that.
    has_unreported_failure: bool,
}

impl<T> Groups<T> {
    /// Creates an empty coordinator. Member ids are derived from `seed`, so use a different seed
    /// for each startup.
    #[must_use]
    pub fn new(config: GroupConfig, seed: u64) -> Self {
        Self::with_choices(config, Seeded(seed))
    }

    /// Like [`new`](Self::new), but `choices` generates the member ids and breaks ties in leader
    /// elections and votes.
    #[must_use]
    pub fn with_choices(config: GroupConfig, choices: impl Choices) -> Self {
        Self::with_context(Context::new(config, Box::new(choices), &Usage::default()))
    }

    /// Like [`new`](Self::new), but all coordinators that share `usage` also share the
    /// [`GroupConfig::max_groups`] and [`GroupConfig::max_bytes`] limits.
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
            has_unreported_failure: false,
        }
    }

    /// Applies a stored record. Pass `producer_id` if the record is transactional. Ignores share
    /// group records, Streams group records and unknown record types.
    ///
    /// Replay all records in order before calling any method that has a `now` parameter.
    ///
    /// # Errors
    /// If the record is malformed. The state is then unchanged.
    pub fn replay(&mut self, record: &Record, producer_id: Option<i64>) -> Result<(), DecodeError> {
        self.coordinator.replay(&record.split()?, producer_id)
    }

    /// Replays the records or the transaction marker in a batch of `__consumer_offsets`.
    ///
    /// # Errors
    /// If the batch or one of its records is malformed. The records that precede the malformed
    /// record remain applied.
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

    /// Finishes replay and starts the session timers of the loaded members. Add all topics first.
    /// [`handle`](Self::handle) and [`advance`](Self::advance) call this automatically.
    pub fn resume(&mut self, now: Timestamp) {
        self.coordinator.resume(now);
        self.flush();
    }

    /// Fires timers up to `now`, then handles a request of the given `version`. JoinGroup and
    /// SyncGroup responses may be deferred until a later call.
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
        let inner_ticket = Ticket(self.tickets);
        self.waiting.insert(inner_ticket, (ticket, version));

        let rejected_client = client.with_admit(&|_| Err(ErrorCode::NOT_COORDINATOR));
        let client = if self.resigned { &rejected_client } else { client };
        self.coordinator.handle(inner_ticket, client, version, request);
        self.flush();

        // The request may have set a timer that is due immediately.
        self.advance(now);
    }

    /// Fires all timers due by `now`. Each timer runs with the clock set to its deadline. Time is
    /// monotonic: a `now` in the past is treated as the latest time seen.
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

    /// Reports that all writes up to and including `mark` are durable. The responses that were
    /// waiting for these writes can then be polled.
    pub fn stored(&mut self, mark: Mark) {
        self.outbox.stored(mark);
    }

    /// Stops coordinating after a failed write or a failover. Pending and future requests fail with
    /// `NOT_COORDINATOR`, and no more records are emitted. To recover, replay the stored records
    /// into a new coordinator.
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

        self.coordinator.fail_pending();
        self.flush();
    }

    /// Returns whether the coordinator must be reloaded. This is the case after
    /// [`resign`](Self::resign), or after a request contained a string too long to encode.
    #[must_use]
    pub fn has_resigned(&self) -> bool {
        self.resigned
    }

    /// Removes the members of all groups, and keeps the offsets. Call this after restoring the log
    /// from a backup and before handling any request. A running member may have read past the
    /// backup, so it must lose its partitions and fetch the committed offsets again.
    ///
    /// Process the outputs and call this method again until it returns `true`, which means that the
    /// removal is durable.
    pub fn fence_all(&mut self, now: Timestamp) -> bool {
        self.advance(now);
        let longest_session = self.coordinator.cx.config.group_max_session_timeout_ms;
        self.coordinator.restored_until = now.saturating_add(longest_session.into());
        for id in self.coordinator.sorted_ids() {
            let (group, cx) = self.coordinator.get_or_create(&id);
            group.fence_members(cx);
            self.flush();
        }
        !self.resigned && self.outbox.has_stored_all()
    }

    /// Creates a guard that detects whether a transaction ends while its TxnOffsetCommit request is
    /// being verified. Call this before verifying the request with the transaction coordinator.
    #[must_use]
    pub fn guard(&self) -> Guard {
        self.coordinator.markers.guard()
    }

    /// Applies a transaction marker, which commits or discards a producer's transactional offsets.
    /// Call this when you append the marker to `__consumer_offsets`, and when you replay it.
    ///
    /// If the coordinator [has resigned](Self::has_resigned), fail the marker write instead, so
    /// that it is retried. Otherwise the next coordinator can miss the marker, and commit aborted
    /// offsets with the producer's next transaction. If the append fails after this call,
    /// [`resign`](Self::resign) and reload.
    ///
    /// This method does not check epochs, so a late duplicate ends the producer's next transaction.
    /// If markers come from other nodes, track the batches of `__consumer_offsets` in a
    /// `PartitionProducers`, and apply only the markers that pass
    /// [`check_marker`](crate::transactions::PartitionProducers::check_marker).
    pub fn apply_marker(&mut self, marker: &Marker) {
        self.coordinator.markers.push(marker.producer_id, Some(marker.producer_epoch));
        self.coordinator.end_transaction(marker.producer_id, marker.committed);
    }

    /// Commits or discards a producer's transactional offsets.
    ///
    /// Prefer [`apply_marker`](Self::apply_marker). This method does not know the marker's epoch,
    /// so a [`Guard`] taken before the call also rejects offsets from the producer's next
    /// transaction.
    pub fn end_transaction(&mut self, producer_id: i64, commit: bool) {
        self.coordinator.markers.push(producer_id, None);
        self.coordinator.end_transaction(producer_id, commit);
    }

    /// Adds a topic or updates its partition count. Consumer groups see the change at their next
    /// heartbeat. If the name already exists with a different topic id, the old topic and its
    /// offsets are deleted first.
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

    /// Deletes offsets for topics that no longer exist or were recreated with a new id. Call this
    /// after replaying and adding all topics, because a crash can occur between deleting a topic
    /// and deleting its offsets.
    pub fn delete_stale_offsets(&mut self) {
        self.coordinator.delete_stale_offsets();
        self.flush();
    }

    /// Sets the metadata log offset that versions subsequent topic changes. When a regex
    /// subscription is matched against the topics, the coordinator stores this offset with the
    /// result, so that it can detect a stale result later. If you never call this, a count of topic
    /// changes is used instead.
    pub fn set_metadata_offset(&mut self, offset: i64) {
        self.coordinator.cx.topics.set_offset(offset);
    }

    /// Returns a summary of a group's state, or `None` if the group does not exist. The summary
    /// includes changes that are not durable yet.
    #[must_use]
    pub fn summary(&self, group_id: &str) -> Option<Summary> {
        Some(self.coordinator.groups.get(group_id)?.summary())
    }

    /// Returns a group's committed offset, which may not be durable yet. Ignores open transactions.
    #[must_use]
    pub fn committed(&self, group_id: &str, topic: &str, partition: i32) -> Option<i64> {
        let offsets = &self.coordinator.groups.get(group_id)?.offsets;
        Some(offsets.committed.get(&(topic.into(), partition))?.value.offset)
    }

    /// Iterates over the group id, topic name, partition index and offset of every
    /// [`committed`](Self::committed) offset, for example to compute consumer lag. The order is
    /// unspecified. A coordinator that has resigned yields nothing.
    pub fn all_committed(&self) -> impl Iterator<Item = (&KafkaString, &KafkaString, i32, i64)> {
        self.coordinator.groups.iter().filter(|_| !self.resigned).flat_map(|(id, group)| {
            let offsets = group.offsets.committed.iter();
            offsets.map(move |((topic, index), offset)| (id, topic, *index, offset.value.offset))
        })
    }

    /// Returns this coordinator's estimated memory usage in bytes, which counts against
    /// [`GroupConfig::max_bytes`].
    #[must_use]
    pub fn memory(&self) -> usize {
        self.coordinator.cx.memory.used()
    }

    /// Moves the records and responses produced by the last request, timer or topic change to the
    /// outbox.
    fn flush(&mut self) {
        let cx = &mut self.coordinator.cx;
        if std::mem::take(&mut cx.unwritable) {
            self.has_unreported_failure |= !self.resigned;
            return self.resign();
        }

        let records = std::mem::take(&mut cx.records);
        let producer = cx.producer.take();
        if !records.is_empty() && !self.resigned {
            self.outbox.store(|mark| Output::Store { records, producer, mark });
        }

        for (inner_ticket, mut response) in cx.answers.drain(..) {
            let Some((ticket, version)) = self.waiting.remove(&inner_ticket) else { continue };
            if self.resigned {
                response.fail(ErrorCode::NOT_COORDINATOR);
            }
            response.fit(version);
            self.outbox.after_stored(Output::Answer { ticket, response });
        }
    }
}
