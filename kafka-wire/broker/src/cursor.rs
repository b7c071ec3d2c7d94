//! Follows the committed records of a partition.

use std::fmt;
use std::sync::Arc;

use kafka_wire::ErrorCode;
use tokio::task::consume_budget;
use uuid::Uuid;

use self::rests::{Rest, Ticket};
use crate::broker::Broker;
use crate::error::{Error, ErrorKind};
use crate::log::readers::AppendedBytes;
use crate::log::{LogState, PartitionLog, Wanted};
use crate::metadata::info::TopicInfo;
use crate::position::{Gap, Position};
use crate::record::Record;

pub(crate) mod rests;

/// The bounds on one read of the log. The store returns whole blocks, so a smaller read saves nothing.
const SMALLEST_READ: usize = 256 << 10;
const LARGEST_READ: usize = 8 << 20;

/// Returns each record of a partition once, as `read_committed` sees it.
/// [`Broker::cursor_at`] creates it. Like a clone of the broker, it keeps the broker running.
pub struct Cursor {
    broker: Broker,
    topic_id: Uuid,
    partition: i32,
    /// `None` before the first read from the start.
    position: Option<Position>,
    /// For the rest of the last read.
    ticket: Option<Ticket>,
}

/// What a [`Cursor`] has found.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Chunk {
    /// The records, in the order of their offsets. There are none if the cursor has passed only aborted
    /// records, the markers of transactions, or offsets that compaction has emptied.
    pub records: Vec<Record>,
    /// The offset of `next_position`.
    pub next_offset: i64,
    /// Where to go on after these records. Store it together with them, or commit it afterwards.
    pub next_position: Position,
}

impl Broker {
    /// A cursor at `position` in a partition, or with `None` at its oldest record. It belongs to the
    /// topic with this id, and never reads a later topic with the same name.
    #[must_use]
    pub fn cursor_at(
        &self,
        topic: &TopicInfo,
        partition: i32,
        position: Option<Position>,
    ) -> Cursor {
        Cursor { broker: self.clone(), topic_id: topic.id, partition, position, ticket: None }
    }

    /// Same as [`cursor_at`](Self::cursor_at), from an offset alone. If a restore has cut the log before
    /// that offset, and the log has grown past it again, this cursor skips records without an error.
    #[must_use]
    pub fn cursor(&self, topic: &TopicInfo, partition: i32, offset: Option<i64>) -> Cursor {
        self.cursor_at(topic, partition, offset.map(Position::without_epoch))
    }
}

impl Cursor {
    /// Waits until the cursor can move on, and returns what it has passed; `None` once the topic is
    /// deleted. It also waits while the store fails or the broker has no lease.
    ///
    /// The keys, values and headers have at most `max_bytes` after decompression, unless the first record
    /// alone is larger. The broker keeps the rest of the read for the next call, within
    /// [`max_cached_bytes`](crate::Limits::max_cached_bytes) for all cursors together.
    ///
    /// This is cancel safe: if you drop the future, the cursor has not moved.
    ///
    /// # Errors
    /// `Refused(OFFSET_OUT_OF_RANGE)` if the log no longer has the cursor's position; [`Error::gap`] tells
    /// why, and where to go on. Also if the topic lacks the partition, if a block is damaged, or if the
    /// broker has stopped.
    pub async fn next(&mut self, max_bytes: usize) -> Result<Option<Chunk>, Error> {
        // A store in memory never waits, and other tasks need a turn.
        consume_budget().await;
        let storage = Arc::clone(self.broker.storage());
        let kept = self.take_rest();
        let find = || self.broker.under_lease(self.find(kept.is_none(), max_bytes));
        let (log, read) = match storage.until_served(find).await {
            Ok(found) => found,
            Err(error) if error.kind() == ErrorKind::Refused(ErrorCode::UNKNOWN_TOPIC_ID) => {
                return Ok(None);
            }
            Err(error) => return Err(error),
        };
        read.or(kept).map(|rest| self.take(&log, rest, max_bytes)).transpose()
    }

    fn log(&self) -> Result<Arc<PartitionLog>, ErrorCode> {
        let state = self.broker.state();
        let partition = state.topics.partition_by_id(self.topic_id, self.partition)?;
        Ok(Arc::clone(partition.log(&state.storage)))
    }

    fn take_rest(&mut self) -> Option<Rest> {
        let ticket = self.ticket.take()?;
        self.broker.0.rests.lock().take(ticket)
    }

    /// Returns the log, and the next batches if it `reads`.
    async fn find(
        &self,
        reads: bool,
        max_bytes: usize,
    ) -> Result<(Arc<PartitionLog>, Option<Rest>), Error> {
        loop {
            let log = self.log()?;
            if !reads {
                return Ok((log, None));
            }

            let start = log.state().start.offset;
            let position = self.position.unwrap_or_else(|| Position::without_epoch(start));
            match read_or_wait(&log, position, max_bytes).await {
                Ok(None) => {}
                Ok(read) => return Ok((log, read)),
                // The topic or the oldest record has gone meanwhile.
                Err(_) if log.is_closed() => drop(self.log()?),
                Err(_) if log.state().start.offset > start => {}
                Err(error) => return Err(error),
            }
        }
    }

    fn take(
        &mut self,
        log: &PartitionLog,
        mut rest: Rest,
        max_bytes: usize,
    ) -> Result<Chunk, Error> {
        let taken = rest.take(max_bytes, &mut log.storage.limits.decompressor());
        let records = taken.map_err(|error| Error::damaged(&log.name, rest.offset(), error))?;

        let next_position = position_at(&log.state(), rest.offset());
        self.position = Some(next_position);
        self.ticket = (!rest.is_empty()).then(|| self.broker.0.rests.lock().keep(rest));
        Ok(Chunk { records, next_offset: next_position.offset, next_position })
    }
}

impl Drop for Cursor {
    fn drop(&mut self) {
        self.take_rest();
    }
}

/// Reads the committed batches from `position` on. If there are none, waits until there may be some.
async fn read_or_wait(
    log: &Arc<PartitionLog>,
    position: Position,
    max_bytes: usize,
) -> Result<Option<Rest>, Error> {
    let offset = position.offset;
    log.load().await?;
    let epoch = {
        let state = log.state();
        if state.is_closed() {
            return Err(ErrorCode::UNKNOWN_TOPIC_ID.into());
        } else if let Some(gap) = gap(&state, position) {
            return Err(Error::of_gap(offset, gap));
        }
        state.epochs.present()
    };
    let appended = Arc::new(AppendedBytes::new(0));
    if offset >= log.watch(epoch, true, &appended) {
        drop(appended.acquire().await);
        return Ok(None);
    }

    let max_bytes = max_bytes.clamp(SMALLEST_READ, LARGEST_READ);
    let read = log.read(Wanted { offset, only_committed: true, max_bytes, min_bytes: 0 }).await?;
    // Compaction may have left no batch before the end.
    let offset = if read.size() == 0 { read.next } else { offset };
    let filter = read.filter();
    Ok(Some(Rest::new(offset, read.into_records().into(), filter)))
}

/// A cut comes first, because the reader must drop the lost records even if retention has passed it since.
fn gap(log: &LogState, position: Position) -> Option<Gap> {
    let Position { offset, leader_epoch } = position;
    let start = position_at(log, log.start.offset);
    match log.epochs.end_of(leader_epoch, log.end.offset) {
        Some((_, end)) if end < offset => Some(Gap::Cut(position_at(log, end))),
        None if leader_epoch >= 0 || offset > log.end.offset => Some(Gap::Cut(start)),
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
