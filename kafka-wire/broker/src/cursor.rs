//! Follows the committed records of a partition.

use std::collections::VecDeque;
use std::fmt;
use std::sync::Arc;

use bytes::{Buf, Bytes};
use kafka_wire::records::{Batches, ReadCommitted};
use kafka_wire::{DecodeError, ErrorCode};
use tokio::task::consume_budget;
use uuid::Uuid;

use crate::broker::Broker;
use crate::error::{Error, ErrorKind};
use crate::host::Record;
use crate::log::{AppendedBytes, PartitionLog};
use crate::metadata::info::TopicInfo;

/// The bounds on one read of the log. The store returns whole blocks, so a smaller read saves nothing.
const SMALLEST_READ: usize = 256 << 10;
const LARGEST_READ: usize = 8 << 20;

/// A position in a partition, from which it returns each record once, as `read_committed` sees it.
/// [`Broker::cursor`] creates it. Like a clone of the broker, it keeps the broker running.
pub struct Cursor {
    broker: Broker,
    topic_id: Uuid,
    partition: i32,
    /// The offset after the batches that are decoded; `None` before the first read from the start.
    offset: Option<i64>,
    /// The rest of the last batch that was decoded.
    decoded: VecDeque<Record>,
    unread: Unread,
}

/// What a [`Cursor`] has found.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Chunk {
    /// The records, in the order of their offsets. There are none if the cursor has passed only aborted
    /// records, the markers of transactions, or offsets that compaction has emptied.
    pub records: Vec<Record>,
    /// Where to go on after these records. Commit this offset, or store it together with them.
    pub next_offset: i64,
}

/// The batches of the last read that are not decoded yet.
#[derive(Default)]
struct Unread {
    batches: Bytes,
    filter: ReadCommitted,
}

impl Broker {
    /// A cursor at `offset` in a partition, or with `None` at its oldest record. It belongs to the topic
    /// with this id, and never reads a later topic with the same name.
    #[must_use]
    pub fn cursor(&self, topic: &TopicInfo, partition: i32, offset: Option<i64>) -> Cursor {
        Cursor {
            broker: self.clone(),
            topic_id: topic.id,
            partition,
            offset,
            decoded: VecDeque::new(),
            unread: Unread::default(),
        }
    }
}

impl Cursor {
    /// Waits until the cursor can move on, and returns what it has passed; `None` once the topic is
    /// deleted. It also waits while the store fails or the broker has no lease.
    ///
    /// The keys, values and headers have at most `max_bytes` after decompression, unless the first record
    /// alone is larger. For the next call, the cursor keeps the rest of one read and of one decoded batch.
    ///
    /// This is cancel safe: if you drop the future, the cursor has not moved.
    ///
    /// # Errors
    /// `Refused(OFFSET_OUT_OF_RANGE)` if the offset is after the partition's end, or if retention or a
    /// client has deleted its record; a new cursor at `None` skips that gap. Also if the topic lacks the
    /// partition, if a block is damaged, or if the broker has stopped.
    pub async fn next(&mut self, max_bytes: usize) -> Result<Option<Chunk>, Error> {
        // A store in memory never waits, and other tasks need a turn.
        consume_budget().await;
        let storage = Arc::clone(self.broker.storage());
        let found = storage.until_served(|| self.broker.under_lease(self.find(max_bytes))).await;
        let (log, read) = match found {
            Ok(found) => found,
            Err(error) if error.kind() == ErrorKind::Refused(ErrorCode::UNKNOWN_TOPIC_ID) => {
                return Ok(None);
            }
            Err(error) => return Err(error),
        };

        if let Some((offset, unread)) = read {
            (self.offset, self.unread) = (Some(offset), unread);
        }
        self.take(&log, max_bytes).map(Some)
    }

    fn log(&self) -> Result<Arc<PartitionLog>, ErrorCode> {
        let state = self.broker.state();
        let partition = state.topics.partition_by_id(self.topic_id, self.partition)?;
        Ok(Arc::clone(partition.log(&state.storage)))
    }

    /// Returns the log, and the next batches with their offset unless the cursor still has some.
    async fn find(
        &self,
        max_bytes: usize,
    ) -> Result<(Arc<PartitionLog>, Option<(i64, Unread)>), Error> {
        loop {
            let log = self.log()?;
            if !self.decoded.is_empty() || !self.unread.batches.is_empty() {
                return Ok((log, None));
            }

            let start = log.state().start.offset;
            match read_or_wait(&log, self.offset.unwrap_or(start), max_bytes).await {
                Ok(None) => {}
                Ok(read) => return Ok((log, read)),
                // The topic or the oldest record has gone meanwhile.
                Err(_) if log.is_closed() => drop(self.log()?),
                Err(_) if self.offset.is_none() && log.state().start.offset > start => {}
                Err(error) => return Err(error),
            }
        }
    }

    fn take(&mut self, log: &PartitionLog, max_bytes: usize) -> Result<Chunk, Error> {
        let mut records = Vec::new();
        let mut bytes = 0;
        let first = self.position();
        loop {
            if let Some(record) = self.decoded.front() {
                bytes += size(record);
                if bytes > max_bytes && !records.is_empty() {
                    break;
                }
                records.extend(self.decoded.pop_front());
            } else if self.unread.batches.is_empty() {
                break;
            } else if let Err(error) = self.decode_batch(log) {
                // What lies before the batch is returned first. The next call fails again.
                if self.position() > first {
                    break;
                }
                return Err(Error::damaged(&log.name, first, error));
            }
        }
        Ok(Chunk { records, next_offset: self.position() })
    }

    /// Decodes the next batch. After an error, the cursor has not moved.
    fn decode_batch(&mut self, log: &PartitionLog) -> Result<(), DecodeError> {
        let offset = self.position();
        let batches = self.unread.batches.clone();
        let Some(batch) = Batches::new(&batches).next().transpose()? else {
            self.unread = Unread::default();
            return Ok(());
        };

        let mut decompressor = log.storage.limits.decompressor();
        self.decoded =
            Record::all_of(&batch, offset, &mut self.unread.filter, &mut decompressor)?.into();
        self.offset = Some(batch.last_offset() + 1);
        self.unread.batches.advance(batch.size());
        if self.unread.batches.is_empty() {
            // An idle cursor does not keep the memory of its last read.
            self.unread = Unread::default();
        }
        Ok(())
    }

    fn position(&self) -> i64 {
        self.decoded.front().map(|record| record.offset).or(self.offset).unwrap_or(0)
    }
}

/// Reads the committed batches from `offset` on. If there are none, waits until there may be some.
async fn read_or_wait(
    log: &Arc<PartitionLog>,
    offset: i64,
    max_bytes: usize,
) -> Result<Option<(i64, Unread)>, Error> {
    log.load().await?;
    let appended = Arc::new(AppendedBytes::new(0));
    let end = {
        let mut state = log.state();
        if state.is_closed() || !(state.start.offset..=state.end.offset).contains(&offset) {
            return Err(ErrorCode::OFFSET_OUT_OF_RANGE.into());
        }
        state.fetches.push(&appended);
        state.last_stable_offset()
    };
    if offset >= end {
        drop(appended.acquire().await);
        return Ok(None);
    }

    let read = log.read(offset..end, max_bytes.clamp(SMALLEST_READ, LARGEST_READ), true).await?;
    let aborted = log.aborted(offset..read.next).await?;
    let filter = ReadCommitted::new(aborted.iter().map(|it| (it.producer_id, it.first_offset)));
    // Compaction may have left no batch before `end`.
    let offset = if read.bytes.is_empty() { end } else { offset };
    Ok(Some((offset, Unread { batches: read.bytes, filter })))
}

/// A record without content counts too, so that a chunk cannot have any number of them.
fn size(record: &Record) -> usize {
    let length = |bytes: &Option<Bytes>| bytes.as_ref().map_or(0, Bytes::len);
    let headers = record.headers.iter().map(|(key, value)| key.len() + length(value));
    (length(&record.key) + length(&record.value) + headers.sum::<usize>()).max(1)
}

impl fmt::Debug for Cursor {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Cursor")
            .field("topic_id", &self.topic_id)
            .field("partition", &self.partition)
            .finish_non_exhaustive()
    }
}
