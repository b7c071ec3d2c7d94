//! The identity of an offset committer, for both group protocols.

use crate::Producer;

/// The sender of an OffsetCommit or TxnOffsetCommit request.
pub(super) struct Committer<'a> {
    pub(super) member_id: &'a str,
    pub(super) instance_id: Option<&'a str>,
    /// The generation or member epoch. Negative for non-members.
    pub(super) epoch: i32,
    pub(super) producer: Option<Producer>,
    /// Whether the request's version has the error codes of KIP-848.
    pub(super) knows_epochs: bool,
}

impl Committer<'_> {
    /// Whether this is a transactional commit without member information, as before KIP-447.
    pub(super) fn is_bare_producer(&self) -> bool {
        let is_anonymous = self.member_id.is_empty() && self.instance_id.is_none();
        self.producer.is_some() && self.epoch < 0 && is_anonymous
    }
}
