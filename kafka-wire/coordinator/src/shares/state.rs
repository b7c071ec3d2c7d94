//! Replay, timers, persistence and events for share state machines.

use kafka_wire::{DecodeError, KafkaString};
use uuid::Uuid;

use crate::{Record, Timestamp};

/// The interface shared by both share group state machines.
pub trait ShareState: Default + Send + 'static {
    /// Applies a stored record, ignoring unrelated record types. Replay all records before calling
    /// any other method.
    ///
    /// # Errors
    /// If the record cannot be decoded.
    fn replay(&mut self, record: &Record) -> Result<(), DecodeError>;

    /// Expires the sessions or locks that are due at `now`. Call this before each request.
    fn advance(&mut self, now: Timestamp);

    /// When to call [`advance`](Self::advance) next, or `None` if no timer is set.
    fn deadline(&self) -> Option<Timestamp>;

    /// Takes the records for all changes since the last call. Store them atomically.
    fn take_records(&mut self) -> Vec<Record>;

    /// Takes an event for each partition in which records have reached the delivery limit since the
    /// last call. Call this whenever you take the records, and log the events, because no client
    /// learns of them. Only [`SharePartitions`](super::SharePartitions) has such events.
    ///
    /// You may ignore the events. At most one is kept for each group and partition, until that
    /// partition's state is deleted.
    fn take_exhausted(&mut self) -> Vec<Exhausted> {
        Vec::new()
    }
}

/// Reports that a share group has archived records because they reached its delivery limit. The
/// group does not receive these records again.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Exhausted {
    /// The group's id.
    pub group: KafkaString,
    /// The topic's id.
    pub topic_id: Uuid,
    /// The partition's index.
    pub partition: i32,
    /// The number of archived records.
    pub count: i64,
}
