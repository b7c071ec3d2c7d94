//! What the clients have asked and were told.

use std::collections::{BTreeMap, BTreeSet};

/// A topic and a partition.
pub(super) type Place = (&'static str, i32);

/// All clients write to these, and nobody deletes from them.
pub(super) const ORDERS: [Place; 2] = [("orders", 0), ("orders", 1)];
/// Its start moves.
pub(super) const TRIMMED: Place = ("trimmed", 0);

#[derive(Debug, Default)]
pub(super) struct History {
    /// Each acknowledged record. No two records have the same value.
    pub(super) acknowledged: Vec<(Place, i64, String)>,
    pub(super) producer_ids: BTreeSet<i64>,
    /// The transactions by name. Their values are the name, a slash and a number, and their offset is
    /// in the group of that name.
    pub(super) transactions: BTreeMap<String, Transaction>,
    pub(super) reads: Vec<Read>,
    /// Each timestamp that was looked up, with the offset that was found.
    pub(super) lookups: Vec<(Place, i64, i64)>,
    /// The offsets that a group may have for a partition.
    pub(super) offsets: BTreeMap<(String, Place), Possible>,
    /// The topics that must exist, with their `segment.ms`.
    pub(super) topics: BTreeMap<String, String>,
    /// The highest acknowledged start of [`TRIMMED`], and the highest that was asked for.
    pub(super) trimmed: (i64, i64),
    pub(super) faults: usize,
    pub(super) crashes: usize,
    pub(super) takeovers: usize,
}

#[derive(Debug, Default)]
pub(super) struct Transaction {
    pub(super) values: Vec<String>,
    pub(super) has_offset: bool,
    pub(super) fate: Fate,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Fate {
    /// Its producer has not asked to commit it, so it must never count.
    #[default]
    NotCommitted,
    /// Its producer has asked, and has got no final answer.
    Unknown,
    Committed,
}

/// The records that a consumer has seen between two offsets.
#[derive(Debug)]
pub(super) struct Read {
    pub(super) place: Place,
    pub(super) offsets: std::ops::Range<i64>,
    pub(super) only_committed: bool,
    pub(super) records: Vec<(i64, String)>,
}

/// The last acknowledged offset, and those of commits without an answer, which may land at any time.
#[derive(Debug, Default)]
pub(super) struct Possible {
    pub(super) acknowledged: Option<i64>,
    pub(super) unanswered: BTreeSet<i64>,
}

impl Possible {
    pub(super) fn has(&self, offset: i64) -> bool {
        offset == self.acknowledged.unwrap_or(-1) || self.unanswered.contains(&offset)
    }
}

impl History {
    /// Acknowledged records, committed transactions, failed calls, crashes and takeovers.
    pub(super) fn counts(&self) -> [usize; 5] {
        let commits = self.transactions.values().filter(|it| it.fate == Fate::Committed).count();
        [self.acknowledged.len(), commits, self.faults, self.crashes, self.takeovers]
    }

    pub(super) fn transaction_of(&self, value: &str) -> Option<&Transaction> {
        self.transactions.get(value.split_once('/')?.0)
    }
}
