//! ListOffsets.

use std::collections::HashMap;
use std::ops::Range;
use std::sync::Arc;

use kafka_wire::ErrorCode;
use kafka_wire::messages::list_offsets::*;
use kafka_wire::server::{Context, Handle, Reply};

use super::READ_COMMITTED;
use crate::access::authorizer::{Operation, Target};
use crate::broker::Broker;
use crate::error::Error;
use crate::log::{PartitionLog, TimestampSearch};
use crate::runtime::sync::{MAX_CONCURRENT_JOBS, map_concurrently};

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
    search: TimestampSearch<'a>,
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
            search: TimestampSearch::new(self.storage(), &self.0.work, context.peer().ip())
                .until_closed(context),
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
        if let Some(rejoins) = self.broker.0.rejoins.get().filter(|_| found.is_ok()) {
            rejoins.note_lookup(topic, index);
        }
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
                Box::pin(self.by_timestamp(&log, timestamp)).await.map_err(|error| {
                    match error.code() {
                        // If records are deleted during the search, return a retriable error.
                        ErrorCode::OFFSET_OUT_OF_RANGE => ErrorCode::OFFSET_NOT_AVAILABLE,
                        code => code,
                    }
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
    async fn by_timestamp(
        &self,
        log: &PartitionLog,
        mut timestamp: i64,
    ) -> Result<OffsetAndTimestamp, Error> {
        let _permit = self.search.acquire().await;
        let Range { start, end } = self.visible(log)?;
        if timestamp == MAX_TIMESTAMP {
            timestamp = self.search.max_timestamp(log, start..end).await?;
        }
        if timestamp < 0 {
            return Ok(NOTHING);
        }
        Ok(self.search.first_since(log, timestamp, start..end).await?.unwrap_or(NOTHING))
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
