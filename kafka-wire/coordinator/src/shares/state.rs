//! Replay, timers and persistence for share state machines.

use kafka_wire::DecodeError;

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
}
