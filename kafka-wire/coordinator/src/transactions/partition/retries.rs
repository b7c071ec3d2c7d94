//! Holds back the batches that are in flight behind a failed batch.
//!
//! These batches must not get `OUT_OF_ORDER_SEQUENCE_NUMBER`, because librdkafka would then bump
//! its epoch and renumber its unacknowledged batches in all partitions, including stored ones. They
//! must not be appended either, because they could push a stored batch out of the producer's recent
//! batches before its retry arrives.

use std::collections::BTreeMap;

use kafka_wire::ErrorCode;

use super::arrival::ConnectionId;
use crate::Timestamp;
use crate::transactions::producer::{Batch, IN_FLIGHT, Producer};

/// The error for a held batch. Unlike most retriable codes, it does not count against librdkafka's
/// `retries`.
const HELD: ErrorCode = ErrorCode::NOT_LEADER_OR_FOLLOWER;

/// The number of connections on which one batch is held. A producer that reconnects for every retry
/// gets the real result after that many attempts.
const MAX_COPIES: usize = 3;

/// The number of batches that one failure holds: stored ones, and those that may be in flight.
const MAX_HELD: usize = 2 * IN_FLIGHT;

/// The latest failed batch of each producer, until the producer retries it.
#[derive(Debug)]
pub(super) struct Retries {
    by_id: BTreeMap<i64, Failure>,
    limit: usize,
}

#[derive(Debug)]
struct Failure {
    epoch: i16,
    /// The base sequence of the failed batch.
    sequence: i32,
    /// The base sequence of each batch that has been held since the failure, and the connections
    /// on which it arrived.
    held: BTreeMap<i32, Vec<ConnectionId>>,
    since: Timestamp,
}

impl Retries {
    /// Creates a table for up to `limit` producers. When it is full, the lowest id is evicted.
    pub(super) fn new(limit: usize) -> Self {
        Self { by_id: BTreeMap::new(), limit }
    }

    pub(super) fn len(&self) -> usize {
        self.by_id.len()
    }

    /// Records that `batch` failed with a retriable error.
    pub(super) fn record(&mut self, id: i64, batch: &Batch, now: Timestamp) {
        let sequence = batch.sequences.0;
        let failure = Failure { epoch: batch.epoch, sequence, held: BTreeMap::new(), since: now };
        self.by_id.insert(id, failure);
        if self.by_id.len() > self.limit {
            self.by_id.pop_first();
        }
    }

    /// Holds `batch` if its producer may have sent it before seeing a failure. Otherwise returns
    /// `checked`, the result of the other checks.
    ///
    /// A producer that has discarded the failed batch needs the real result to recover. So a
    /// batch is held again on one connection only behind a newly held one, and only as many are held
    /// as can be in flight. A timer cannot replace these rules: it would expire during a slow
    /// recovery, or delay such a producer.
    pub(super) fn check(
        &mut self,
        id: i64,
        producer: &Producer,
        connection: ConnectionId,
        batch: &Batch,
        checked: Result<(), ErrorCode>,
    ) -> Result<(), ErrorCode> {
        let failure = self.by_id.get_mut(&id).filter(|failure| failure.epoch == batch.epoch);
        let Some(failure) = failure else { return checked };

        let sequence = batch.sequences.0;
        let is_early = match (checked, distance(failure.sequence, sequence)) {
            (Err(ErrorCode::OUT_OF_ORDER_SEQUENCE_NUMBER), _) => true,
            (Ok(()), Some(distance)) => distance > 0,
            // The failed batch is still due, because this one precedes it or is invalid.
            _ => return checked,
        };
        let last_stored = producer.last_sequence().filter(|_| producer.epoch == batch.epoch);
        if is_early && failure.may_hold(sequence, connection, last_stored) {
            failure.hold(sequence, connection);
            return Err(HELD);
        }

        match failure.next_held_elsewhere(connection) {
            // This retry may be a delayed copy on an abandoned connection. The producer can then
            // still have batches in flight behind the held one, which takes the failed one's place.
            Some(next) if !is_early => {
                failure.held.remove(&next);
                failure.sequence = next;
            }
            _ => {
                self.by_id.remove(&id);
            }
        }
        checked
    }

    /// Removes the failures that happened at or before `timestamp`.
    pub(super) fn expire(&mut self, timestamp: Timestamp) {
        self.by_id.retain(|_, failure| failure.since > timestamp);
    }
}

/// How far the sequence number `to` is ahead of `from`, or `None` if it precedes it.
fn distance(from: i32, to: i32) -> Option<i32> {
    // Sequence numbers wrap from `i32::MAX` to 0.
    let distance = to.wrapping_sub(from) & i32::MAX;
    (distance <= i32::MAX / 2).then_some(distance)
}

impl Failure {
    /// Holds a batch. The producer has later batches in flight behind it, so these may be held again.
    fn hold(&mut self, sequence: i32, connection: ConnectionId) {
        for (other, copies) in &mut self.held {
            if distance(sequence, *other).is_some() {
                copies.retain(|copy| *copy != connection);
            }
        }
        self.held.entry(sequence).or_default().push(connection);
    }

    /// The base sequence of the first later batch that was held on another connection.
    fn next_held_elsewhere(&self, connection: ConnectionId) -> Option<i32> {
        self.held
            .iter()
            .filter(|(_, copies)| copies.iter().any(|copy| *copy != connection))
            .filter_map(|(sequence, _)| Some((distance(self.sequence, *sequence)?, *sequence)))
            .filter(|(distance, _)| *distance > 0)
            .min()
            .map(|(_, sequence)| sequence)
    }

    fn may_hold(&self, sequence: i32, connection: ConnectionId, last_stored: Option<i32>) -> bool {
        match self.held.get(&sequence) {
            // The producer has not seen the error if it went to an abandoned connection.
            Some(copies) => !copies.contains(&connection) && copies.len() < MAX_COPIES,
            None => {
                // A stored batch may be a delayed copy, which the producer no longer has in flight.
                let is_stored = |it| last_stored.is_some_and(|last| distance(it, last).is_some());
                let batches = self.held.keys().copied().chain([self.sequence, sequence]);
                let in_flight = batches.filter(|it| !is_stored(*it)).count();
                in_flight <= IN_FLIGHT && self.held.len() < MAX_HELD
            }
        }
    }
}
