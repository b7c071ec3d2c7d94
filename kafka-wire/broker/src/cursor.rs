//! Follows the committed records of a partition.

use std::fmt;
use std::sync::Arc;

use kafka_wire::ErrorCode;
use tokio::task::consume_budget;
use uuid::Uuid;

use self::read_ahead::{BufferId, ReadAheadBuffer};
use crate::broker::Broker;
use crate::error::{Error, ErrorKind};
use crate::log::single_flight::AppendedBytes;
use crate::log::{LogState, PartitionLog, ReadRequest};
use crate::metadata::info::TopicInfo;
use crate::position::{Gap, Position};
use crate::record::Record;

pub(crate) mod read_ahead;

/// The lower bound on a cursor's read size, in bytes. The store returns whole blocks, so smaller
/// reads save nothing.
const SMALLEST_READ: usize = 256 << 10;
const LARGEST_READ: usize = 8 << 20;

/// Reads each record of a partition once, with `read_committed` isolation.
///
/// Created by [`Broker::cursor_at`]. Like a `Broker` clone, a cursor keeps the broker running.
pub struct Cursor {
    broker: Broker,
    topic_id: Uuid,
    partition: i32,
    /// `None` if the cursor starts at the oldest record and has not read yet.
    position: Option<Position>,
    /// Identifies this cursor's read-ahead buffer.
    buffer_id: Option<BufferId>,
}

/// The records returned by one [`Cursor`] read.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Chunk {
    /// The records, in offset order. Empty if the cursor advanced only past aborted records,
    /// transaction markers or offsets removed by compaction.
    pub records: Vec<Record>,
    /// The offset of `next_position`.
    pub next_offset: i64,
    /// The position to resume from. Store it together with the records, or commit it afterwards.
    pub next_position: Position,
}

impl Broker {
    /// Creates a cursor at `position`, or at the partition's oldest record if `position` is `None`.
    ///
    /// The cursor is bound to the topic id, so it never reads a recreated topic with the same name.
    #[must_use]
    pub fn cursor_at(
        &self,
        topic: &TopicInfo,
        partition: i32,
        position: Option<Position>,
    ) -> Cursor {
        Cursor { broker: self.clone(), topic_id: topic.id, partition, position, buffer_id: None }
    }
}

impl Cursor {
    /// Waits until the cursor can advance and returns the next chunk, or `None` once the topic is
    /// deleted. Keeps waiting while the store is failing or the broker has no lease.
    ///
    /// The decompressed keys, values and headers total at most `max_bytes`, unless the first record
    /// alone is larger. Records that were read but do not fit are buffered for the next call. The
    /// read-ahead buffers of all cursors together are limited to
    /// [`max_cached_bytes`](crate::Limits::max_cached_bytes).
    ///
    /// This method is cancel safe: dropping the future does not advance the cursor.
    ///
    /// # Errors
    /// Returns `Refused(OFFSET_OUT_OF_RANGE)` if the cursor's position is no longer in the log;
    /// [`Error::gap`] gives the reason and where to resume. Also fails if the partition does not
    /// exist, a block is corrupt, or the broker has stopped.
    pub async fn next(&mut self, max_bytes: usize) -> Result<Option<Chunk>, Error> {
        // An in-memory store is always ready, so yield to avoid starving other tasks.
        consume_budget().await;
        let storage = Arc::clone(self.broker.storage());
        let kept = self.take_read_ahead();
        let find = || self.broker.under_lease(self.find(kept.is_none(), max_bytes));
        let (log, read) = match storage.retry_until_stopped(find).await {
            Ok(found) => found,
            Err(error) if error.kind() == ErrorKind::Refused(ErrorCode::UNKNOWN_TOPIC_ID) => {
                return Ok(None);
            }
            Err(error) => return Err(error),
        };
        read.or(kept).map(|buffer| self.take(&log, buffer, max_bytes)).transpose()
    }

    fn log(&self) -> Result<Arc<PartitionLog>, ErrorCode> {
        let state = self.broker.state();
        let partition = state.topics.partition_by_id(self.topic_id, self.partition)?;
        Ok(Arc::clone(partition.log(&state.storage)))
    }

    fn take_read_ahead(&mut self) -> Option<ReadAheadBuffer> {
        let buffer_id = self.buffer_id.take()?;
        self.broker.0.read_ahead.lock().take(buffer_id)
    }

    /// Returns the partition's log. If `reads` is set, also waits for the next batches and returns
    /// them.
    async fn find(
        &self,
        reads: bool,
        max_bytes: usize,
    ) -> Result<(Arc<PartitionLog>, Option<ReadAheadBuffer>), Error> {
        loop {
            let log = self.log()?;
            if !reads {
                return Ok((log, None));
            }

            let start = log.state().start.offset;
            let position = self.position.unwrap_or(Position { offset: start, leader_epoch: -1 });
            match read_or_wait(&log, position, max_bytes).await {
                Ok(None) => {}
                Ok(read) => return Ok((log, read)),
                // The topic or the oldest record was deleted during the read.
                Err(_) if log.is_closed() => drop(self.log()?),
                Err(_) if log.state().start.offset > start => {}
                Err(error) => return Err(error),
            }
        }
    }

    fn take(
        &mut self,
        log: &PartitionLog,
        mut buffer: ReadAheadBuffer,
        max_bytes: usize,
    ) -> Result<Chunk, Error> {
        let taken = buffer.take(max_bytes, &mut log.storage.limits.decompressor());
        let records = taken.map_err(|error| Error::damaged(&log.name, buffer.offset(), error))?;

        let next_position = position_at(&log.state(), buffer.offset());
        self.position = Some(next_position);
        self.buffer_id = (!buffer.is_empty()).then(|| self.broker.0.read_ahead.lock().keep(buffer));
        Ok(Chunk { records, next_offset: next_position.offset, next_position })
    }
}

impl Drop for Cursor {
    fn drop(&mut self) {
        self.take_read_ahead();
    }
}

/// Reads committed batches starting at `position`. If there are none, waits for the log to change
/// and returns `None`.
async fn read_or_wait(
    log: &Arc<PartitionLog>,
    position: Position,
    max_bytes: usize,
) -> Result<Option<ReadAheadBuffer>, Error> {
    let offset = position.offset;
    log.load().await?;
    let epoch = {
        let state = log.state();
        if state.is_closed() {
            return Err(ErrorCode::UNKNOWN_TOPIC_ID.into());
        } else if let Some(gap) = gap(&state, position) {
            return Err(Error::of_gap(offset, gap));
        }
        state.epochs.current()
    };
    let appended = Arc::new(AppendedBytes::new(0));
    if offset >= log.watch(epoch, true, &appended) {
        drop(appended.acquire().await);
        return Ok(None);
    }

    let max_bytes = max_bytes.clamp(SMALLEST_READ, LARGEST_READ);
    let read = log.read(ReadRequest::new(offset, true, max_bytes)).await?;
    // Compaction may have left no batch before the end.
    let offset = if read.size() == 0 { read.next } else { offset };
    let filter = read.filter();
    Ok(Some(ReadAheadBuffer::new(offset, read.into_records().into(), filter)))
}

/// Returns the reason why `position` is no longer in the log, or `None` if it is valid.
///
/// If the log was both truncated and trimmed by retention, this reports the truncation, because the
/// reader must still discard its copies of the lost records.
fn gap(log: &LogState, position: Position) -> Option<Gap> {
    let Position { offset, leader_epoch } = position;
    let start = position_at(log, log.start.offset);
    match log.epochs.end_of(leader_epoch, log.end.offset) {
        Some((_, end)) if end < offset => Some(Gap::Cut(position_at(log, end))),
        None if leader_epoch >= 0 || offset > log.end.offset => Some(Gap::Cut(start)),
        // The position belongs to a version of the log that diverged from this one before `offset`.
        // The point of divergence is unknown. The epoch at `offset` itself is no evidence of this,
        // because admin tools get it from ListOffsets and commit it.
        Some(_)
            if offset > 0
                && log.epochs.is_older_at(offset - 1, leader_epoch)
                && leader_epoch != log.epoch_at(offset) =>
        {
            Some(Gap::Cut(start))
        }
        _ => (offset < start.offset).then_some(Gap::Deleted(start)),
    }
}

fn position_at(log: &LogState, offset: i64) -> Position {
    Position { offset, leader_epoch: log.epoch_at(offset - 1) }
}

impl fmt::Debug for Cursor {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Cursor")
            .field("topic_id", &self.topic_id)
            .field("partition", &self.partition)
            .finish_non_exhaustive()
    }
}
