//! The calls that load, time and store a state machine.

use kafka_wire::DecodeError;

use crate::{Record, Timestamp};

/// What both state machines have in common.
pub trait ShareState: Default + Send + 'static {
    /// Applies a stored record, before any other call. Records of other types are skipped.
    ///
    /// # Errors
    /// If the record cannot be decoded.
    fn replay(&mut self, record: &Record) -> Result<(), DecodeError>;

    /// Ends the sessions or locks that have run out by `now`. Call it before each request.
    fn advance(&mut self, now: Timestamp);

    /// When [`advance`](Self::advance) next has something to do.
    fn deadline(&self) -> Option<Timestamp>;

    /// The records of all changes since the last call. Store all or none.
    fn take_records(&mut self) -> Vec<Record>;
}
