//! Group state summaries for both protocols.

use std::fmt;

/// The state of a group. `Display` writes Kafka's name for it.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum GroupState {
    /// The group has no members.
    #[default]
    Empty,
    /// A classic group waits for its members to join.
    PreparingRebalance,
    /// A classic group waits for the leader's assignment.
    CompletingRebalance,
    /// A consumer group has changed, and its assignor has not run since.
    Assigning,
    /// Members of a consumer group are moving to their target assignments.
    Reconciling,
    /// Every member has its assignment.
    Stable,
}

impl fmt::Display for GroupState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(self, f)
    }
}

/// A group's state, size and epoch.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub struct Summary {
    /// The state.
    pub state: GroupState,
    /// The number of members.
    pub members: usize,
    /// The generation of a classic group, or the epoch of a consumer group.
    pub epoch: i32,
}
