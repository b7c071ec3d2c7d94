//! The recorded client operations and their results.

use std::collections::{BTreeMap, BTreeSet};

/// A topic and a partition.
pub(super) type Place = (&'static str, i32);

/// All clients write to these, and nobody deletes from them.
pub(super) const ORDERS: [Place; 2] = [("orders", 0), ("orders", 1)];
/// Its start moves.
pub(super) const TRIMMED: Place = ("trimmed", 0);

#[derive(Debug, Clone, Default)]
pub(super) struct History {
    /// Each acknowledged record. No two records have the same value.
    pub(super) acknowledged: Vec<(Place, i64, String)>,
    pub(super) unacknowledged: Vec<Unacknowledged>,
    pub(super) remembered: Remembered,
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
    /// Whether an ACL, a user, a config or a group exists; `None` if a request has got no answer.
    pub(super) settings: BTreeMap<(Setting, String), Option<bool>>,
    pub(super) table_reads: Vec<TableRead>,
    /// The number of responses in which the share group has received each record.
    pub(super) delivered: BTreeMap<(Place, i64), i16>,
    /// The records that the share group has tried to accept, and those that the broker has confirmed.
    pub(super) maybe_accepted: BTreeSet<(Place, i64)>,
    pub(super) accepted: BTreeSet<(Place, i64)>,
    pub(super) restores: usize,
    pub(super) outages: usize,
    pub(super) faults: usize,
    pub(super) crashes: usize,
    pub(super) takeovers: usize,
}

/// The records that one connection has sent with `acks=0`, each in a separate batch.
#[derive(Debug, Clone)]
pub(super) struct Unacknowledged {
    pub(super) values: Vec<String>,
    /// The number of batches that the broker has reported as dropped; `None` if it may have crashed.
    pub(super) dropped: Option<u64>,
}

/// What clients still know after the store has gone back.
#[derive(Debug, Clone, Default)]
pub(super) struct Remembered {
    pub(super) producer_ids: BTreeSet<i64>,
    /// The producer ids and epochs that transactional producers have got.
    pub(super) epochs: BTreeSet<(i64, i16)>,
    pub(super) leader_epoch: i32,
    /// Records that consumers have read, each with its offset and its leader epoch.
    pub(super) positions: BTreeSet<(Place, i64, i32, String)>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Setting {
    Acl,
    User,
    Config,
    Group,
}

/// What `read_committed` has seen of a compacted partition, and when.
#[derive(Debug, Clone)]
pub(super) struct TableRead {
    pub(super) place: Place,
    pub(super) offsets: std::ops::Range<i64>,
    pub(super) records: BTreeMap<i64, Keyed>,
    pub(super) time: i64,
}

#[derive(Debug, Clone, PartialEq)]
pub(super) struct Keyed {
    pub(super) key: String,
    pub(super) value: Option<String>,
    pub(super) timestamp: i64,
}

#[derive(Debug, Clone, Default)]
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
#[derive(Debug, Clone)]
pub(super) struct Read {
    pub(super) place: Place,
    pub(super) offsets: std::ops::Range<i64>,
    pub(super) only_committed: bool,
    pub(super) records: Vec<(i64, String)>,
}

/// The last acknowledged offset, and those of commits without an answer, which may land at any time.
#[derive(Debug, Clone, Default)]
pub(super) struct Possible {
    pub(super) acknowledged: Option<i64>,
    pub(super) unanswered: BTreeSet<i64>,
}

impl Remembered {
    pub(super) fn note_epoch(&mut self, id: i64, epoch: i16) {
        assert!(self.epochs.insert((id, epoch)), "the epoch {epoch} of {id} is given out twice");
        self.producer_ids.insert(id);
    }
}

impl Possible {
    pub(super) fn has(&self, offset: i64) -> bool {
        offset == self.acknowledged.unwrap_or(-1) || self.unanswered.contains(&offset)
    }
}

impl History {
    /// How much has happened.
    pub(super) fn counts(&self) -> [usize; 7] {
        let commits = self.transactions.values().filter(|it| it.fate == Fate::Committed).count();
        let Self { faults, outages, crashes, takeovers, restores, .. } = *self;
        [self.acknowledged.len(), commits, faults, outages, crashes, takeovers, restores]
    }

    /// Forgets all that was acknowledged after `earlier`.
    pub(super) fn roll_back(&mut self, earlier: Self) {
        let remembered = std::mem::take(&mut self.remembered);
        *self = Self { remembered, restores: self.restores + 1, ..earlier };
    }

    /// Where a client starts to count, so that it repeats no name from before a restore.
    pub(super) fn first_number(&self) -> u32 {
        u32::try_from(self.restores).unwrap() * 100_000
    }

    /// The offset after the last acknowledged record. No answer may show less from now on.
    pub(super) fn acknowledged_end(&self, place: Place) -> i64 {
        let offsets = self.acknowledged.iter().filter(|it| it.0 == place).map(|it| it.1);
        offsets.max().map_or(0, |last| last + 1)
    }

    pub(super) fn transaction_of(&self, value: &str) -> Option<&Transaction> {
        self.transactions.get(value.split_once('/')?.0)
    }
}
