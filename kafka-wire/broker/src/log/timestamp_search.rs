//! Looks up records by timestamp. The index finds the batch, which is then decoded.

use std::net::IpAddr;
use std::ops::Range;

use bytes::Bytes;
use kafka_coordinator::Timestamp;
use kafka_wire::records::{Decompressor, RecordBatch};
use kafka_wire::server::Context;
use kafka_wire::{DecodeError, ErrorCode};
use tokio::sync::SemaphorePermit;
use tokio::time::Instant;

use super::storage::Storage;
use super::{PartitionLog, SearchLimit};
use crate::error::Error;
use crate::runtime::work::{Work, is_light};

/// The state that the concurrent timestamp searches of one request share.
pub(crate) struct TimestampSearch<'a> {
    limit: SearchLimit<'a>,
    work: &'a Work,
    client: IpAddr,
}

impl<'a> TimestampSearch<'a> {
    pub(crate) fn new(storage: &'a Storage, work: &'a Work, client: IpAddr) -> Self {
        Self { limit: SearchLimit::new(storage), work, client }
    }

    /// Makes the searches fail with a retriable error once the client of `context` has left.
    pub(crate) fn until_closed(mut self, context: &'a Context) -> Self {
        self.limit.request = Some((context, Instant::now()));
        self
    }

    /// Waits until another log may be searched. Read the log's offsets only afterwards, because the
    /// wait can be long, and hold the permit until that search has ended.
    pub(crate) async fn acquire(&self) -> Option<SemaphorePermit<'_>> {
        self.limit.acquire().await
    }

    /// Returns the offset and timestamp of the first record in `start..end` that is at or after
    /// `timestamp`.
    pub(crate) async fn first_since(
        &self,
        log: &PartitionLog,
        timestamp: Timestamp,
        Range { start, end }: Range<i64>,
    ) -> Result<Option<(i64, Timestamp)>, Error> {
        let mut from = start;
        loop {
            let found = log.batch_since(timestamp, from..end, &self.limit).await?;
            let Some((batch, next)) = found else { return Ok(None) };
            let found = self.decode(log, batch, move |batch, decompressor| {
                batch.offset_since(timestamp, start, decompressor)
            });
            match found.await? {
                Some(found) => return Ok((found.0 < end).then_some(found)),
                // The matching record has been deleted, so try the next batch, as Kafka does.
                None => from = next,
            }
        }
    }

    /// The highest timestamp of the records that have not been deleted, or -1 if there are none.
    pub(crate) async fn max_timestamp(
        &self,
        log: &PartitionLog,
        Range { start, end }: Range<i64>,
    ) -> Result<Timestamp, Error> {
        let newest = log.max_timestamp(start, &self.limit).await?;
        let first = log.batch_since(newest, start..end.min(start + 1), &self.limit).await?;
        let Some((first, next)) = first else {
            return Ok(newest);
        };

        // The first batch's maximum timestamp may belong to a record that DeleteRecords has
        // removed, so scan the remaining records.
        let kept = self.decode(log, first, move |batch, decompressor| {
            batch.records(decompressor)?.iter().try_fold(-1, |max, record| {
                record.map(
                    |record| if record.offset < start { max } else { record.timestamp.max(max) },
                )
            })
        });
        let kept = kept.await?;
        if kept == newest {
            return Ok(kept);
        }
        Ok(log.max_timestamp(next, &self.limit).await?.max(kept))
    }

    /// Calls `read` on a batch of `log`, on another thread if the batch is expensive to decode.
    async fn decode<T: Send + 'static>(
        &self,
        log: &PartitionLog,
        batch: Bytes,
        read: impl FnOnce(RecordBatch<'_>, &mut Decompressor) -> Result<T, DecodeError> + Send + 'static,
    ) -> Result<T, ErrorCode> {
        let light = is_light(&batch);
        let mut decompressor = log.storage.limits.decompressor();
        let work =
            move || read(RecordBatch::from_bytes(&batch)?.without_crc_check(), &mut decompressor);
        let result = self.work.run(self.client, light, work);
        self.limit.decoding.run(result).await?.map_err(|_| ErrorCode::CORRUPT_MESSAGE)
    }
}
