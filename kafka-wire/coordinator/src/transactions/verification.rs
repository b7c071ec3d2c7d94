//! Tracks producers that are trying to open a transaction in a partition (KIP-890).

use std::collections::BTreeMap;

use super::marker::{Marker, Protocol};
use crate::{Producer, Timestamp};

/// A token that allows a batch to open a transaction in a partition, once the transaction
/// coordinator has verified the write.
///
/// The token becomes invalid if the transaction's marker reaches the partition before the batch
/// does. Appending the batch would then create a hanging transaction (KIP-890).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Verification {
    serial: u64,
}

/// A producer's attempts to open a transaction in a partition. This state is kept even if
/// verification fails, because the producer may retry the batch, and its later batches must not
/// overtake the retry.
#[derive(Debug)]
pub(super) struct Opening {
    pub(super) verification: Verification,
    /// The transaction protocol of the producer's first attempt to open the transaction.
    pub(super) protocol: Protocol,
    /// The highest producer epoch among the batches that tried to open the transaction.
    epoch: i16,
    /// The lowest base sequence among the batches that tried to open the transaction in `epoch`.
    pub(super) lowest_sequence: i32,
    since: Timestamp,
}

/// A partition's pending attempts to open a transaction, by producer.
#[derive(Debug)]
pub(super) struct Openings {
    by_id: BTreeMap<i64, Opening>,
    /// Producer ids, keyed by verification serial number so that the oldest attempt comes first.
    by_age: BTreeMap<u64, i64>,
    serial: u64,
    limit: usize,
}

impl Openings {
    /// Creates a table that tracks up to `limit` producers, and evicts the oldest entry when it is
    /// full. A `limit` of 0 is raised to 1, so that a transaction can always be opened.
    pub(super) fn new(limit: usize) -> Self {
        Self { by_id: BTreeMap::new(), by_age: BTreeMap::new(), serial: 0, limit: limit.max(1) }
    }

    pub(super) fn len(&self) -> usize {
        self.by_id.len()
    }

    pub(super) fn get(&self, producer_id: i64) -> Option<&Opening> {
        self.by_id.get(&producer_id)
    }

    /// Records that a batch with base sequence `sequence` is trying to open a transaction. Returns
    /// the producer's verification token, which stays the same across retries.
    pub(super) fn attempt(
        &mut self,
        Producer { id, epoch }: Producer,
        sequence: i32,
        protocol: Protocol,
        now: Timestamp,
    ) -> Verification {
        if let Some(known) = self.by_id.get_mut(&id) {
            if epoch > known.epoch || (epoch == known.epoch && sequence < known.lowest_sequence) {
                (known.epoch, known.lowest_sequence) = (epoch, sequence);
            }
            return known.verification;
        }
        if self.by_id.len() == self.limit
            && let Some((_, oldest)) = self.by_age.pop_first()
        {
            self.by_id.remove(&oldest);
        }
        self.serial += 1;
        let verification = Verification { serial: self.serial };
        let new = Opening { verification, protocol, epoch, lowest_sequence: sequence, since: now };
        self.by_id.insert(id, new);
        self.by_age.insert(self.serial, id);
        verification
    }

    pub(super) fn remove(&mut self, producer_id: i64) {
        if let Some(opening) = self.by_id.remove(&producer_id) {
            self.by_age.remove(&opening.verification.serial);
        }
    }

    /// Removes any pending attempt to open the transaction that `marker` ends.
    pub(super) fn end(&mut self, marker: &Marker) {
        // In V2, a marker has the epoch of the producer's next transaction, whose first batch may
        // arrive before the marker.
        let is_next = |opening: &Opening| {
            opening.protocol == Protocol::V2 && opening.epoch == marker.producer_epoch
        };
        if !self.get(marker.producer_id).is_some_and(is_next) {
            self.remove(marker.producer_id);
        }
    }

    /// Removes the pending attempts that began at or before `timestamp`.
    pub(super) fn expire(&mut self, timestamp: Timestamp) {
        self.by_id.retain(|_, opening| opening.since > timestamp);
        self.by_age.retain(|_, id| self.by_id.contains_key(id));
    }
}
