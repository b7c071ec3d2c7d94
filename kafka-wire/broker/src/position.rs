//! Cursor positions, and the reasons why a position can become invalid.

/// The position of a [`Cursor`](crate::Cursor) in a partition.
///
/// Store both fields: after a restore, new records reuse the offsets of lost records, and only the
/// epoch distinguishes them.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Position {
    /// The next offset to read.
    pub offset: i64,
    /// The leader epoch of the record before that offset (KIP-320); -1 if it is not known.
    pub leader_epoch: i32,
}

/// Why a cursor's position is no longer valid, and where a new cursor can resume. Returned by
/// [`Error::gap`](crate::Error::gap).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Gap {
    /// Retention or a client has deleted records that the cursor has not read. The partition now starts
    /// at this position.
    Deleted(Position),
    /// The log was truncated, for example by a restore, and lost records that the cursor had
    /// already read. Discard your data from this offset onward, because the offsets will be reused.
    ///
    /// If the broker cannot determine where the log was truncated, this position is the log start.
    /// Your copies of records before the log start may then be stale too. That happens in three
    /// cases:
    ///
    /// - The position is past the log end and has no epoch.
    /// - The position's epoch is newer than the partition's.
    /// - The log has an older epoch at the preceding offset, for example because an old backup was restored
    ///   and written to, and a newer backup was restored afterwards. A position with the epoch at its own
    ///   offset, as ListOffsets returns it, is exempt.
    Cut(Position),
}
