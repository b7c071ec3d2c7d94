//! Initializes a share group's start offset for each partition that the group has not consumed
//! before.

use std::collections::BTreeMap;

use kafka_coordinator::shares::PartitionId;
use kafka_wire::ErrorCode;
use kafka_wire::records::RecordBatch;
use tokio::time::Instant;

use super::member::{LeaderPartition, Member, NOT_STORED};
use crate::api::fetch_reads::SLOW_READ_THRESHOLD;
use crate::configs::offset_reset::OffsetReset;
use crate::coordinators::subscribe;
use crate::log::SearchLimit;
use crate::runtime::sync::{MAX_CONCURRENT_JOBS, map_concurrently};
use crate::runtime::work::is_light;

/// Initializes any missing start offsets and waits until they are durable. Failures are reported
/// per partition in `opened`.
///
/// A `by_duration` offset needs a search in the log. If the searches last until `deadline`, the
/// remaining partitions are left to the next fetch.
pub(super) async fn start(
    member: &Member<'_>,
    opened: &mut [(PartitionId, Result<LeaderPartition, ErrorCode>)],
    deadline: Instant,
) {
    let is_new = |id| member.locks.with(|locks, _| locks.progress(member.group(), id).is_none());
    let new: Vec<_> = opened
        .iter_mut()
        .filter(|(id, result)| result.is_ok() && is_new(*id) == Ok(true))
        .collect();
    if new.is_empty() {
        return;
    }

    let offsets = Box::pin(reset_offsets(member, new, deadline)).await;
    if !offsets.is_empty()
        && let Err(code) = Box::pin(store(member, &offsets)).await
    {
        for (_, result) in opened.iter_mut().filter(|(id, _)| offsets.contains_key(id)) {
            *result = Err(code);
        }
    }
}

/// Resolves the start offsets of `partitions` concurrently. Replaces a partition with its error if
/// that fails.
async fn reset_offsets(
    member: &Member<'_>,
    partitions: Vec<&mut (PartitionId, Result<LeaderPartition, ErrorCode>)>,
    deadline: Instant,
) -> BTreeMap<PartitionId, i64> {
    let searches = &SearchLimit::new(member.broker.storage());
    let deadline = deadline.max(Instant::now() + SLOW_READ_THRESHOLD);
    let offsets = map_concurrently(MAX_CONCURRENT_JOBS, partitions, |(id, result)| async move {
        let offset = reset_offset(member, result.as_ref().ok()?, searches, deadline).await;
        let offset = offset.unwrap_or_else(|code| {
            *result = Err(code);
            None
        });
        Some((*id, offset?))
    });
    offsets.await.into_iter().flatten().collect()
}

/// Stores all start offsets in one write.
async fn store(member: &Member<'_>, offsets: &BTreeMap<PartitionId, i64>) -> Result<(), ErrorCode> {
    let broker = member.broker;
    let group = member.group();
    // Kafka has no specific error code for a partition that no heartbeat has initialized.
    let members = broker.0.shares.members(group).await.map_err(|_| NOT_STORED)?;
    members.ok_or(ErrorCode::UNKNOWN_SERVER_ERROR)?;

    let started = member.locks.call(|locks, _| {
        subscribe(locks, &broker.state(), group, offsets.keys().map(|id| id.0).collect());
        for (&id, &offset) in offsets {
            // The offset may be set already, if the partition was newly added or another member won
            // the race.
            if locks.progress(group, id).is_none() {
                locks.start_at(group, id, offset);
            }
        }
    });
    started.await.map_err(|_| NOT_STORED)
}

/// Resolves the group's `share.auto.offset.reset` policy to an offset. Returns `None` if that needs
/// a search that cannot start before `deadline`.
async fn reset_offset(
    member: &Member<'_>,
    partition: &LeaderPartition,
    searches: &SearchLimit<'_>,
    deadline: Instant,
) -> Result<Option<i64>, ErrorCode> {
    let broker = member.broker;
    let group = member.group();
    let reset =
        OffsetReset::parse(broker.state().configs.of_group(group, "share.auto.offset.reset"));
    let offset = match reset {
        Some(OffsetReset::Earliest) => partition.log.state().start.offset,
        Some(OffsetReset::Latest) | None => partition.log.state().end.offset,
        Some(OffsetReset::Age(age)) => {
            let since = broker.storage().clock.wall().saturating_sub(age);
            let _permit = searches.acquire().await;
            if Instant::now() >= deadline {
                return Ok(None);
            }
            offset_since(member, partition, since, searches).await?
        }
    };
    Ok(Some(offset))
}

/// Returns the offset of the first record at or after `timestamp`, or the end offset if there is
/// none.
async fn offset_since(
    member: &Member<'_>,
    partition: &LeaderPartition,
    timestamp: i64,
    searches: &SearchLimit<'_>,
) -> Result<i64, ErrorCode> {
    let (first, end) = {
        let log = partition.log.state();
        (log.start.offset, log.end.offset)
    };
    let found = partition.log.batch_since(timestamp, first..end, searches).await;
    let Some((batch, next)) = found.map_err(|_| ErrorCode::OFFSET_NOT_AVAILABLE)? else {
        return Ok(end);
    };

    let light = is_light(&batch);
    let mut decompressor = member.broker.storage().limits.decompressor();
    let search = move || {
        let batch = RecordBatch::from_bytes(&batch)?.without_crc_check();
        batch.offset_since(timestamp, first, &mut decompressor)
    };
    let found = member.broker.0.work.run(member.context.peer().ip(), light, search);
    let found = searches.decoding.run(found).await?;
    Ok(found.map_err(|_| ErrorCode::CORRUPT_MESSAGE)?.map_or(next, |(offset, _)| offset))
}
