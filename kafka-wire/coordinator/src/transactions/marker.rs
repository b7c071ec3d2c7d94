//! The marker that ends a transaction in a partition's log.

use bytes::Bytes;
use kafka_wire::EncodeError;
use kafka_wire::messages::EndTxnMarker;
use kafka_wire::messages::write_txn_markers::WritableTxnMarker;
use kafka_wire::records::{BatchOptions, ControlRecord, RecordBatchBuilder};

/// A commit or abort marker, which is written to every partition of a transaction.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Marker {
    /// The producer whose transaction ends.
    pub producer_id: i64,
    /// The producer's epoch from this marker on. Partitions reject batches with an older epoch.
    pub producer_epoch: i16,
    /// `true` for a commit, `false` for an abort.
    pub committed: bool,
    /// The epoch of the coordinator that ended the transaction. Partitions reject markers from
    /// older coordinators.
    pub coordinator_epoch: i32,
    /// The transaction protocol version that was used to end the transaction.
    pub protocol: Protocol,
}

/// The transaction protocol version. A request's API version determines which one the client uses.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Protocol {
    /// KIP-98: the client adds each partition, and keeps its epoch from one transaction to the next.
    /// Corresponds to levels 0 and 1 of Kafka's `transaction.version` feature.
    V1,
    /// KIP-890: the first write to a partition implicitly adds the partition to the transaction,
    /// and the producer epoch is bumped at the end of each transaction.
    V2,
}

impl Protocol {
    /// Returns the transaction protocol that a Produce request of the given `version` uses.
    #[must_use]
    pub const fn of_produce(version: i16) -> Self {
        Self::since(12, version)
    }

    /// Returns the transaction protocol that a TxnOffsetCommit request of the given `version` uses.
    #[must_use]
    pub const fn of_txn_offset_commit(version: i16) -> Self {
        Self::since(5, version)
    }

    pub(super) const fn of_level(level: i16) -> Self {
        Self::since(2, level)
    }

    pub(super) const fn since(first: i16, version: i16) -> Self {
        if version >= first { Self::V2 } else { Self::V1 }
    }

    /// The `transaction.version` level, as encoded in log records and WriteTxnMarkers requests.
    #[must_use]
    pub const fn level(self) -> i8 {
        match self {
            Self::V1 => 0,
            Self::V2 => 2,
        }
    }
}

impl Marker {
    /// Encodes the control batch to append at `offset`.
    ///
    /// # Errors
    /// If the producer id, producer epoch, offset or timestamp is negative.
    pub fn to_batch(&self, offset: i64, leader_epoch: i32, now: i64) -> Result<Bytes, EncodeError> {
        let options = BatchOptions::new()
            .with_base_offset(offset)
            .with_partition_leader_epoch(leader_epoch)
            .with_producer(self.producer_id, self.producer_epoch, -1)
            .with_transactional(true)
            .with_control(true);
        let end = EndTxnMarker { coordinator_epoch: self.coordinator_epoch };
        let end = if self.committed { ControlRecord::Commit } else { ControlRecord::Abort }(end);
        let mut builder = RecordBatchBuilder::new(options)?;
        builder.append_control_record(now, &end)?;
        Ok(builder.build()?.into())
    }
}

impl From<&WritableTxnMarker> for Marker {
    fn from(marker: &WritableTxnMarker) -> Self {
        Self {
            producer_id: marker.producer_id,
            producer_epoch: marker.producer_epoch,
            committed: marker.transaction_result,
            coordinator_epoch: marker.coordinator_epoch,
            protocol: Protocol::of_level(marker.transaction_version.into()),
        }
    }
}
