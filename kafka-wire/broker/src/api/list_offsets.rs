//! ListOffsets.

use std::collections::HashMap;
use std::ops::Range;
use std::sync::Arc;

use kafka_wire::ErrorCode;
use kafka_wire::messages::list_offsets::*;
use kafka_wire::records::RecordBatch;
use kafka_wire::server::{Context, Handle, Reply};

use super::READ_COMMITTED;
use crate::access::authorizer::{Operation, Target};
use crate::broker::Broker;
use crate::error::Error;
use crate::log::PartitionLog;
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
        for topic in &request.topics {
            let target = Target::Topic(&topic.name);
            let allowed = self.state().permissions.check(context, Operation::Describe, target);
            let counts = counts.entry(topic.name.clone()).or_default();

            let mut partitions = Vec::new();
            for partition in &topic.partitions {
                let index = partition.partition_index;
                let found = match (allowed, counts.remove(&index)) {
                    (Err(code), _) => Err(code),
                    // A duplicate that is already in the response.
                    (Ok(()), None) => continue,
                    (Ok(()), Some(2..)) => Err(ErrorCode::INVALID_REQUEST),
                    (Ok(()), _) => {
                        self.offset(context, &topic.name, partition, request.isolation_level).await
                    }
                };
                let (offset, timestamp) = found.unwrap_or(NOTHING);
                let epoch =
                    self.state().log(&topic.name, index).map(|log| log.state().epoch_at(offset));
                partitions.push(ListOffsetsPartitionResponse {
                    partition_index: partition.partition_index,
                    error_code: ErrorCode::of(&found),
                    timestamp,
                    offset,
                    leader_epoch: epoch.ok().filter(|_| context.version() >= 4).unwrap_or(-1),
                    ..Default::default()
                });
            }
            topics.push(ListOffsetsTopicResponse {
                name: topic.name.clone(),
                partitions,
                ..Default::default()
            });
        }
        Ok(ListOffsetsResponse { topics, ..Default::default() }.into())
    }
}

impl Broker {
    /// Resolves a sentinel timestamp, or finds the first record at or after a real timestamp.
    async fn offset(
        &self,
        context: &Context,
        topic: &str,
        requested: &ListOffsetsPartition,
        isolation_level: i8,
    ) -> Result<OffsetAndTimestamp, ErrorCode> {
        let index = requested.partition_index;
        let epoch = requested.current_leader_epoch;
        let log = {
            let state = self.state();
            if first_version(requested.timestamp).is_none_or(|first| context.version() < first) {
                return Err(ErrorCode::UNSUPPORTED_VERSION);
            }
            Arc::clone(state.leader_log(context, topic, index, epoch)?)
        };
        let (start, end) = {
            let log = log.loaded()?;
            (log.start.offset, log.visible_end(isolation_level == READ_COMMITTED))
        };

        // If records are deleted during the search, return a retriable error.
        let code = |error: Error| match error.code() {
            ErrorCode::OFFSET_OUT_OF_RANGE => ErrorCode::OFFSET_NOT_AVAILABLE,
            code => code,
        };
        let timestamp = match requested.timestamp {
            LATEST => return Ok((end, -1)),
            EARLIEST | EARLIEST_LOCAL => return Ok((start, -1)),
            MAX_TIMESTAMP => self.max_timestamp(context, &log, start..end).await.map_err(code)?,
            timestamp => timestamp,
        };
        if timestamp < 0 {
            return Ok(NOTHING);
        }

        let mut from = start;
        loop {
            let found = log.batch_since(timestamp, from..end).await.map_err(code)?;
            let Some((batch, next)) = found else { return Ok(NOTHING) };
            let light = is_light(&batch);
            let mut decompressor = self.storage().limits.decompressor();
            let search = move || {
                let batch = RecordBatch::from_bytes(&batch)?.without_crc_check();
                batch.offset_since(timestamp, start, &mut decompressor)
            };
            let found = self.0.work.run(context.peer().ip(), light, search).await?;
            match found.map_err(|_| ErrorCode::CORRUPT_MESSAGE)? {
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
        context: &Context,
        log: &PartitionLog,
        Range { start, end }: Range<i64>,
    ) -> Result<i64, Error> {
        let newest = log.max_timestamp(start).await?;
        let Some((first, next)) = log.batch_since(newest, start..end.min(start + 1)).await? else {
            return Ok(newest);
        };

        // The first batch's maximum timestamp may belong to a record that DeleteRecords has
        // removed, so scan the remaining records.
        let light = is_light(&first);
        let mut decompressor = self.storage().limits.decompressor();
        let search = move || {
            let batch = RecordBatch::from_bytes(&first)?.without_crc_check();
            let records = batch.records(&mut decompressor)?;
            records.iter().try_fold(-1, |max, record| {
                record.map(
                    |record| if record.offset < start { max } else { record.timestamp.max(max) },
                )
            })
        };
        let kept = self.0.work.run(context.peer().ip(), light, search).await?;
        let kept = kept.map_err(|_| ErrorCode::CORRUPT_MESSAGE)?;
        Ok(if kept == newest { kept } else { log.max_timestamp(next).await?.max(kept) })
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
