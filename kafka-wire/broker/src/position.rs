//! A reader's place in a partition, and why it can be lost.

/// How far a [`Cursor`](crate::Cursor) has come. Store both fields: after a restore, new records reuse the
/// offsets of lost ones, and only the epoch tells them apart.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Position {
    /// The next offset to read.
    pub offset: i64,
    /// The leader epoch of the record before that offset (KIP-320); -1 if it is not known.
    pub leader_epoch: i32,
}

/// Why a cursor cannot go on from its position, and where a new one can. [`Error::gap`](crate::Error::gap)
/// returns it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Gap {
    /// Retention or a client has deleted records that the cursor has not read. The partition now starts
    /// at this position.
    Deleted(Position),
    /// The log has lost records that the cursor had passed, as after a restore. Drop what you have from
    /// this offset on, because other records get those offsets.
    ///
    /// If the log cannot tell where it was cut, this is its start. That happens for a position after
    /// the end that has no epoch, and for an epoch that is newer than the partition's.
    Cut(Position),
}

impl Position {
    pub(crate) fn without_epoch(offset: i64) -> Self {
        Self { offset, leader_epoch: -1 }
    }
}
