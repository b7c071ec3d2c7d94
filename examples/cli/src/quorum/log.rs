//! Fetches the metadata log from its leader, as an observer does.

use std::collections::VecDeque;
use std::time::Duration;

use bytes::BytesMut;
use kafka_wire::logs::{CLUSTER_METADATA, CLUSTER_METADATA_ID};
use kafka_wire::messages::fetch::{
    EpochEndOffset, FetchPartition, FetchTopic, PartitionData, SnapshotId,
};
use kafka_wire::messages::fetch_snapshot::{
    RequestPartitionSnapshot, RequestSnapshotId, RequestTopicSnapshot,
};
use kafka_wire::messages::{FetchRequest, FetchSnapshotRequest};
use kafka_wire::records::{Batches, Decompressor, RecordBatch};
use kafka_wire::{DecodeError, ErrorCode};

use crate::quorum::node::Node;
use crate::quorum::record::Entry;
use crate::quorum::{Failure, Result};

/// Maximum record bytes per response. The first batch is always returned in full.
const MAX_BYTES: i32 = 1 << 20;
/// How long the leader waits for new records before it returns an empty response.
const MAX_WAIT: Duration = Duration::from_millis(500);
/// How many times a snapshot download is restarted after `UNKNOWN_SERVER_ERROR`.
const SNAPSHOT_RETRIES: u32 = 5;

/// A fetch position: the next offset to fetch and the epoch of the last fetched record.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Position {
    pub(crate) offset: i64,
    pub(crate) epoch: i32,
}

/// A metadata log reader. It tracks the fetch position and buffers records until they are
/// committed.
#[derive(Debug)]
pub(crate) struct Log {
    position: Position,
    /// The fetch position just after the last committed record. Unlike `position`, it remains valid
    /// across leader changes.
    committed: Position,
    /// Fetched records that are not committed yet, because a majority of the voters does not have
    /// them. A new leader may discard them.
    pending: VecDeque<Entry>,
    /// The downloads that have failed with `UNKNOWN_SERVER_ERROR` since the last complete snapshot.
    snapshot_failures: u32,
    decompressor: Decompressor,
    show_secrets: bool,
}

/// The result of fetching from a node.
#[derive(Debug)]
pub(crate) enum Fetched {
    /// The records that became committed, possibly none.
    Committed(Vec<Entry>),
    /// The node is unreachable or does not lead this epoch. Contains the error message.
    NotLeader(String),
}

impl Log {
    pub(crate) fn new(position: Position, show_secrets: bool) -> Self {
        let (pending, decompressor) = Default::default();
        Self {
            position,
            committed: position,
            pending,
            snapshot_failures: 0,
            decompressor,
            show_secrets,
        }
    }

    /// The offset after the last committed record.
    pub(crate) fn committed(&self) -> i64 {
        self.committed.offset
    }

    /// Sends one Fetch to the leader of `epoch`.
    ///
    /// If the leader has already deleted the records at the fetch position, downloads its snapshot
    /// instead. A snapshot can be large, so its records are streamed to `emit`.
    pub(crate) async fn fetch(
        &mut self,
        leader: &mut Node,
        epoch: i32,
        emit: &impl Fn(&Entry) -> Result<(), Failure>,
    ) -> Result<Fetched, Failure> {
        let partition = FetchPartition {
            current_leader_epoch: epoch,
            fetch_offset: self.position.offset,
            last_fetched_epoch: self.position.epoch,
            partition_max_bytes: MAX_BYTES,
            ..Default::default()
        };
        let topic = FetchTopic {
            topic: CLUSTER_METADATA.into(),
            topic_id: CLUSTER_METADATA_ID,
            partitions: vec![partition],
            ..Default::default()
        };
        let request = FetchRequest {
            max_wait_ms: i32::try_from(MAX_WAIT.as_millis()).unwrap_or(i32::MAX),
            max_bytes: MAX_BYTES,
            topics: vec![topic],
            ..Default::default()
        };
        let response = match leader.send_with_extra_timeout(&request, MAX_WAIT).await {
            Ok(response) => response,
            Err(error) => return Ok(Fetched::NotLeader(error)),
        };
        if response.error_code.is_error() {
            return not_leader(response.error_code, "Fetch");
        }
        let mut partitions = response.responses.into_iter().flat_map(|topic| topic.partitions);
        let Some(data) = partitions.next() else {
            return Err(Failure::Quorum(format!("Fetch: the response has no {CLUSTER_METADATA}")));
        };
        if data.error_code.is_error() {
            return not_leader(data.error_code, "Fetch");
        }
        if data.snapshot_id.epoch >= 0 {
            return self.fetch_snapshot(leader, epoch, data.snapshot_id, emit).await;
        }
        if data.diverging_epoch.epoch >= 0 {
            self.diverged(&data.diverging_epoch)?;
            return Ok(Fetched::Committed(Vec::new()));
        }
        self.append(&data)
            .map(Fetched::Committed)
            .map_err(|error| Failure::Quorum(format!("Fetch: {error}")))
    }

    /// Buffers the records of a Fetch response. Returns the buffered records that the response's
    /// high watermark now marks as committed.
    fn append(&mut self, data: &PartitionData) -> Result<Vec<Entry>, DecodeError> {
        for batch in data.records.iter().flat_map(|records| records.batches()) {
            let batch = batch?;
            let first = self.position.offset;
            for entry in self.entries(&batch)? {
                // The first batch may begin before the requested offset.
                self.pending.extend(Some(entry).filter(|entry| entry.offset >= first));
            }
            self.position = after(&batch);
        }
        let committed = self.pending.partition_point(|entry| entry.offset < data.high_watermark);
        let entries: Vec<_> = self.pending.drain(..committed).collect();
        if self.position.offset <= data.high_watermark {
            self.committed = self.position;
        } else if let Some(last) = entries.last() {
            self.committed = Position { offset: last.offset.saturating_add(1), epoch: last.epoch };
        }
        Ok(entries)
    }

    /// Discards all uncommitted records. Called when a Fetch response reports that the local log
    /// has diverged from the leader's log.
    ///
    /// Truncating only to the end offset of the leader's epoch would not be enough. That epoch may
    /// end earlier in the local log, so divergent records could remain.
    fn diverged(&mut self, leaders: &EpochEndOffset) -> Result<(), Failure> {
        if self.position == self.committed {
            if leaders.end_offset < self.committed.offset || leaders.epoch == self.committed.epoch {
                return Err(Failure::Quorum(format!(
                    "Fetch: the leader's epoch {} ends at offset {}, but the log was committed up to \
                     offset {} in epoch {}",
                    leaders.epoch, leaders.end_offset, self.committed.offset, self.committed.epoch
                )));
            }
            // `--new` starts without knowing the epoch of the preceding record.
            self.committed.epoch = leaders.epoch;
        }
        self.restart(self.committed);
        Ok(())
    }

    fn restart(&mut self, committed: Position) {
        (self.position, self.committed) = (committed, committed);
        self.pending.clear();
    }

    fn entries(&mut self, batch: &RecordBatch<'_>) -> Result<Vec<Entry>, DecodeError> {
        let records = batch.records(&mut self.decompressor)?;
        records.map(|record| Ok(Entry::read(&record?, batch, self.show_secrets))).collect()
    }

    async fn fetch_snapshot(
        &mut self,
        leader: &mut Node,
        epoch: i32,
        id: SnapshotId,
        emit: &impl Fn(&Entry) -> Result<(), Failure>,
    ) -> Result<Fetched, Failure> {
        let mut buffer = BytesMut::new();
        let mut position = 0;
        loop {
            let request = snapshot_request(epoch, &id, position);
            let response = match leader.send(&request).await {
                Ok(response) => response,
                Err(error) => return Ok(Fetched::NotLeader(error)),
            };
            // Kafka 4.4 reports a partition's error, such as a new leader, with this top-level code.
            let error = response.error_code;
            if error == ErrorCode::UNKNOWN_SERVER_ERROR && self.snapshot_failures < SNAPSHOT_RETRIES
            {
                self.snapshot_failures += 1;
                return Ok(Fetched::NotLeader(format!("FetchSnapshot: {error}")));
            }
            if error.is_error() {
                return not_leader(error, "FetchSnapshot");
            }
            let mut partitions = response.topics.into_iter().flat_map(|topic| topic.partitions);
            let Some(part) = partitions.next() else {
                return Err(Failure::Quorum(format!(
                    "FetchSnapshot: the response has no {CLUSTER_METADATA}"
                )));
            };
            if part.error_code.is_error() {
                return not_leader(part.error_code, "FetchSnapshot");
            }
            let bytes = part.unaligned_records.as_bytes();
            position += i64::try_from(bytes.len()).unwrap_or(i64::MAX);
            buffer.extend_from_slice(bytes);
            // A response can end anywhere in the snapshot; keep an incomplete last batch for the
            // next one.
            let whole = buffer.split().freeze();
            let mut batches = Batches::shared(&whole);
            for batch in &mut batches {
                let read = batch.and_then(|batch| self.entries(&batch));
                let broken = |error| Failure::Quorum(format!("snapshot: {error}"));
                for entry in read.map_err(broken)? {
                    emit(&entry)?;
                }
            }
            buffer.extend_from_slice(batches.rest());
            if position >= part.size {
                break;
            }
            if bytes.is_empty() {
                return Err(Failure::Quorum(format!(
                    "snapshot: truncated after {position} of {} bytes",
                    part.size
                )));
            }
        }
        if !buffer.is_empty() {
            return Err(Failure::Quorum(format!(
                "snapshot: {} trailing bytes do not form a complete batch",
                buffer.len()
            )));
        }
        self.snapshot_failures = 0;
        self.restart(Position { offset: id.end_offset, epoch: id.epoch });
        Ok(Fetched::Committed(Vec::new()))
    }
}

fn snapshot_request(epoch: i32, id: &SnapshotId, position: i64) -> FetchSnapshotRequest {
    let partition = RequestPartitionSnapshot {
        current_leader_epoch: epoch,
        snapshot_id: RequestSnapshotId {
            end_offset: id.end_offset,
            epoch: id.epoch,
            ..Default::default()
        },
        position,
        ..Default::default()
    };
    let topic = RequestTopicSnapshot {
        name: CLUSTER_METADATA.into(),
        partitions: vec![partition],
        ..Default::default()
    };
    FetchSnapshotRequest { max_bytes: MAX_BYTES, topics: vec![topic], ..Default::default() }
}

/// Maps errors that require leader rediscovery to `NotLeader`. All other errors are fatal.
fn not_leader(error: ErrorCode, request: &str) -> Result<Fetched, Failure> {
    match error {
        ErrorCode::NOT_LEADER_OR_FOLLOWER
        | ErrorCode::FENCED_LEADER_EPOCH
        | ErrorCode::UNKNOWN_LEADER_EPOCH
        | ErrorCode::BROKER_NOT_AVAILABLE
        | ErrorCode::SNAPSHOT_NOT_FOUND => Ok(Fetched::NotLeader(format!("{request}: {error}"))),
        error => Err(Failure::Quorum(format!("{request}: {error}"))),
    }
}

fn after(batch: &RecordBatch<'_>) -> Position {
    Position {
        offset: batch.last_offset().saturating_add(1),
        epoch: batch.partition_leader_epoch(),
    }
}
