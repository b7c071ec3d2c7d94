//! ListOffsets.

use std::collections::HashMap;
use std::ops::Range;
use std::sync::Arc;

use bytes::Bytes;
use kafka_wire::messages::list_offsets::*;
use kafka_wire::records::{Decompressor, RecordBatch};
use kafka_wire::server::{Context, Handle, Reply};
use kafka_wire::{DecodeError, ErrorCode};

use super::READ_COMMITTED;
use crate::access::authorizer::{Operation, Target};
use crate::broker::Broker;
use crate::error::Error;
use crate::log::{PartitionLog, SearchLimit};
use crate::runtime::sync::{MAX_CONCURRENT_JOBS, map_concurrently};
use crate::runtime::work::is_light;

/// The sentinel timestamp that requests the latest offset.
const LATEST: i64 = -1;
const EARLIEST: i64 = -2;
const MAX_TIMESTAMP: i64 = -3;
const EARLIEST_LOCAL: i64 = -4;
/// The sentinel timestamp that requests the latest offset in tiered storage. The broker does not
/// support tiered storage.
const LATEST_TIERED: i64 = -5;
const EARLIEST_PENDING_UPLOAD: i64 = -6;

/// The result of a lookup, as `(offset, timestamp)`. A value that is not available is -1.
type OffsetAndTimestamp = (i64, i64);
const NOTHING: OffsetAndTimestamp = (-1, -1);

/// The state that the concurrent lookups of one request share.
struct Lookups<'a> {
    broker: &'a Broker,
    context: &'a Context,
    only_committed: bool,
    searches: SearchLimit<'a>,
}

impl Handle<ListOffsetsRequest> for Broker {
    async fn handle(
        &self,
        request: ListOffsetsRequest,
        context: &Context,
    ) -> Reply<ListOffsetsResponse> {
        self.respond_under_lease(context);
        // How often the request names each partition.
        let mut counts = HashMap::<_, HashMap<i32, usize>>::new();
        for topic in &request.topics {
            let counts = counts.entry(topic.name.clone()).or_default();
            topic
                .partitions
                .iter()
                .for_each(|partition| *counts.entry(partition.partition_index).or_default() += 1);
        }

        let requested = request.topics.iter();
        let requested = requested.flat_map(|topic| {
            topic.partitions.iter().map(|partition| (&*topic.name, partition.partition_index))
        });
        self.load_logs(context, Operation::Describe, requested.collect()).await;

        let mut topics = Vec::new();
        let mut wanted = Vec::new();
        for (position, topic) in request.topics.iter().enumerate() {
            let target = Target::Topic(&topic.name);
            let allowed = self.state().permissions.check(context, Operation::Describe, target);
            let counts = counts.entry(topic.name.clone()).or_default();

            for partition in &topic.partitions {
                let admitted = match (allowed, counts.remove(&partition.partition_index)) {
                    (Err(code), _) => Err(code),
                    // A duplicate that is already in the response.
                    (Ok(()), None) => continue,
                    (Ok(()), Some(2..)) => Err(ErrorCode::INVALID_REQUEST),
                    (Ok(()), _) => Ok(()),
                };
                wanted.push((position, &topic.name, partition, admitted));
            }
            topics
                .push(ListOffsetsTopicResponse { name: topic.name.clone(), ..Default::default() });
        }

        let lookups = &Lookups {
            broker: self,
            context,
            only_committed: request.isolation_level == READ_COMMITTED,
            searches: SearchLimit::new(self.storage()),
        };
        let responses = map_concurrently(
            MAX_CONCURRENT_JOBS,
            wanted,
            |(position, topic, partition, admitted)| async move {
                (position, lookups.respond(topic, partition, admitted).await)
            },
        );
        for (position, response) in responses.await {
            if let Some(topic) = topics.get_mut(position) {
                topic.partitions.push(response);
            }
        }
        Ok(ListOffsetsResponse { topics, ..Default::default() }.into())
    }
}

impl Lookups<'_> {
    async fn respond(
        &self,
        topic: &str,
        requested: &ListOffsetsPartition,
        admitted: Result<(), ErrorCode>,
    ) -> ListOffsetsPartitionResponse {
        let found = match admitted {
            Ok(()) => self.offset(topic, requested).await,
            Err(code) => Err(code),
        };
        let index = requested.partition_index;
        let (offset, timestamp) = found.unwrap_or(NOTHING);
        let epoch = self.broker.state().log(topic, index).map(|log| log.state().epoch_at(offset));
        ListOffsetsPartitionResponse {
            partition_index: index,
            error_code: ErrorCode::of(&found),
            timestamp,
            offset,
            leader_epoch: epoch.ok().filter(|_| self.context.version() >= 4).unwrap_or(-1),
            ..Default::default()
        }
    }

    /// Resolves a sentinel timestamp, or finds the first record at or after a real timestamp.
    async fn offset(
        &self,
        topic: &str,
        requested: &ListOffsetsPartition,
    ) -> Result<OffsetAndTimestamp, ErrorCode> {
        let context = self.context;
        let index = requested.partition_index;
        let epoch = requested.current_leader_epoch;
        let log = {
            let state = self.broker.state();
            if first_version(requested.timestamp).is_none_or(|first| context.version() < first) {
                return Err(ErrorCode::UNSUPPORTED_VERSION);
            }
            Arc::clone(state.leader_log(context, topic, index, epoch)?)
        };

        match requested.timestamp {
            LATEST => Ok((self.visible(&log)?.end, -1)),
            EARLIEST | EARLIEST_LOCAL => Ok((self.visible(&log)?.start, -1)),
            timestamp => {
                // Boxed to keep the future small for the other lookups.
                Box::pin(self.search(&log, timestamp)).await.map_err(|error| match error.code() {
                    // If records are deleted during the search, return a retriable error.
                    ErrorCode::OFFSET_OUT_OF_RANGE => ErrorCode::OFFSET_NOT_AVAILABLE,
                    code => code,
                })
            }
        }
    }

    /// The offsets that the client may read.
    fn visible(&self, log: &PartitionLog) -> Result<Range<i64>, ErrorCode> {
        let log = log.loaded()?;
        Ok(log.start.offset..log.visible_end(self.only_committed))
    }

    /// Finds the first record at or after `timestamp`, which can be `MAX_TIMESTAMP`.
    async fn search(
        &self,
        log: &PartitionLog,
        mut timestamp: i64,
    ) -> Result<OffsetAndTimestamp, Error> {
        let _permit = self.searches.acquire().await;
        let Range { start, end } = self.visible(log)?;
        if timestamp == MAX_TIMESTAMP {
            timestamp = self.max_timestamp(log, start..end).await?;
        }
        if timestamp < 0 {
            return Ok(NOTHING);
        }

        let mut from = start;
        loop {
            let found = log.batch_since(timestamp, from..end, &self.searches).await?;
            let Some((batch, next)) = found else { return Ok(NOTHING) };
            let found = self.decode(batch, move |batch, decompressor| {
                batch.offset_since(timestamp, start, decompressor)
            });
            match found.await? {
                Some(found) => return Ok(if found.0 < end { found } else { NOTHING }),
                // DeleteRecords has removed the matching record, so try the next batch. This can
                // happen only in the first batch.
                None => from = next,
            }
        }
    }

    /// The highest timestamp of the records that have not been deleted, or -1 if there are none.
    async fn max_timestamp(
        &self,
        log: &PartitionLog,
        Range { start, end }: Range<i64>,
    ) -> Result<i64, Error> {
        let newest = log.max_timestamp(start, &self.searches).await?;
        let first = log.batch_since(newest, start..end.min(start + 1), &self.searches).await?;
        let Some((first, next)) = first else {
            return Ok(newest);
        };

        // The first batch's maximum timestamp may belong to a record that DeleteRecords has
        // removed, so scan the remaining records.
        let kept = self.decode(first, move |batch, decompressor| {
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
        Ok(log.max_timestamp(next, &self.searches).await?.max(kept))
    }

    /// Calls `read` on a stored batch, on another thread if the batch is expensive to decode.
    async fn decode<T: Send + 'static>(
        &self,
        batch: Bytes,
        read: impl FnOnce(RecordBatch<'_>, &mut Decompressor) -> Result<T, DecodeError> + Send + 'static,
    ) -> Result<T, ErrorCode> {
        let light = is_light(&batch);
        let mut decompressor = self.broker.storage().limits.decompressor();
        let work =
            move || read(RecordBatch::from_bytes(&batch)?.without_crc_check(), &mut decompressor);
        let result = self.broker.0.work.run(self.context.peer().ip(), light, work);
        self.searches.decoding.run(result).await?.map_err(|_| ErrorCode::CORRUPT_MESSAGE)
    }
}

/// The first ListOffsets version that accepts `timestamp`, or `None` if it is an unknown sentinel
/// value.
fn first_version(timestamp: i64) -> Option<i16> {
    match timestamp {
        EARLIEST.. => Some(1),
        MAX_TIMESTAMP => Some(7),
        EARLIEST_LOCAL => Some(8),
        LATEST_TIERED => Some(9),
        EARLIEST_PENDING_UPLOAD => Some(11),
        _ => None,
    }
}
