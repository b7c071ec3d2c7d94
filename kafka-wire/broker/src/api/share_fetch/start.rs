//! Initializes a share group's start offset for each partition that the group has not consumed
//! before.

use std::collections::BTreeMap;
use std::net::IpAddr;

use kafka_coordinator::Timestamp;
use kafka_coordinator::shares::{PartitionId, SharePartitions, ShareService};
use kafka_wire::{ErrorCode, KafkaString};
use tokio::sync::oneshot;
use tokio::time::{Instant, timeout_at};

use super::member::{LeaderPartition, Member, NOT_STORED};
use crate::api::fetch_reads::SLOW_READ_THRESHOLD;
use crate::broker::Broker;
use crate::configs::offset_reset::OffsetReset;
use crate::coordinators::subscribe;
use crate::log::{PartitionLog, TimestampSearch};
use crate::runtime::sync::{MAX_CONCURRENT_JOBS, map_concurrently};

/// The start offset of each partition, or the reason why it has none.
type Offsets = BTreeMap<PartitionId, Result<i64, ErrorCode>>;

/// A background search for a group's `by_duration` start offsets. No other fetch searches these
/// partitions for the same `age` until it is dropped.
struct Search {
    broker: Broker,
    locks: ShareService<SharePartitions>,
    group: KafkaString,
    age: Timestamp,
    client: IpAddr,
    partitions: Vec<LeaderPartition>,
}

/// Initializes any missing start offsets and waits until they are durable. Failures are reported
/// per partition in `opened`. A search for `by_duration` offsets can continue after `deadline`.
pub(super) async fn start(
    member: &Member<'_>,
    opened: &mut [(PartitionId, Result<LeaderPartition, ErrorCode>)],
    deadline: Instant,
) {
    let is_new = |id| member.locks.with(|locks, _| locks.progress(member.group(), id).is_none());
    let partitions = opened.iter().filter_map(|(_, result)| result.as_ref().ok());
    let new: Vec<_> = partitions.filter(|it| is_new(it.id) == Ok(true)).cloned().collect();
    if new.is_empty() {
        return;
    }

    let offsets = Box::pin(reset(member, new, deadline)).await;
    for (id, result) in opened {
        if let Some(&Err(code)) = offsets.get(id) {
            *result = Err(code);
        }
    }
}

/// Applies the group's `share.auto.offset.reset` policy to `partitions`.
async fn reset(
    member: &Member<'_>,
    partitions: Vec<LeaderPartition>,
    deadline: Instant,
) -> Offsets {
    let (broker, group) = (member.broker, member.group());
    let offset: fn(&PartitionLog) -> i64 = match policy(broker, group) {
        Some(OffsetReset::Earliest) => |log| log.state().start.offset,
        Some(OffsetReset::Latest) | None => |log| log.state().end.offset,
        Some(OffsetReset::Age(age)) => return by_duration(member, partitions, age, deadline).await,
    };
    let offsets = partitions.iter().map(|it| (it.id, Ok(offset(&it.log)))).collect();
    store(broker, &member.locks, group, offsets).await
}

fn policy(broker: &Broker, group: &str) -> Option<OffsetReset> {
    OffsetReset::parse(broker.state().configs.of_group(group, "share.auto.offset.reset"))
}

/// Starts a search, and returns its result if it ends by `deadline`.
///
/// The search outlives the fetch. If the next fetch had to continue it, that fetch would measure
/// `age` from a later time, and the group would skip the records in between.
async fn by_duration(
    member: &Member<'_>,
    partitions: Vec<LeaderPartition>,
    age: Timestamp,
    deadline: Instant,
) -> Offsets {
    let Some(search) = Search::claim(member, partitions, age) else { return Offsets::new() };
    let storage = member.broker.storage();
    let since = storage.clock.wall().saturating_sub(age);
    let deadline = deadline.max(Instant::now() + SLOW_READ_THRESHOLD);

    let (sender, offsets) = oneshot::channel();
    storage
        .start("a start offset search", async move { drop(sender.send(search.run(since).await)) });
    timeout_at(deadline, offsets).await.ok().and_then(Result::ok).unwrap_or_default()
}

/// Stores the start offsets in one write. If that fails, replaces them with the error.
async fn store(
    broker: &Broker,
    locks: &ShareService<SharePartitions>,
    group: &str,
    mut offsets: Offsets,
) -> Offsets {
    let found: Vec<_> = offsets.iter().filter_map(|(&id, it)| Some((id, it.ok()?))).collect();
    let write = async {
        // Kafka has no specific error code for a partition that no heartbeat has initialized.
        let members = broker.0.shares.members(group).await.map_err(|_| NOT_STORED)?;
        members.ok_or(ErrorCode::UNKNOWN_SERVER_ERROR)?;

        let started = locks.call(|locks, _| {
            subscribe(locks, &broker.state(), group, found.iter().map(|(id, _)| id.0).collect());
            for &(id, offset) in &found {
                // The offset may be set already, if the partition was newly added or another member
                // won the race.
                if locks.progress(group, id).is_none() {
                    locks.start_at(group, id, offset);
                }
            }
        });
        started.await.map_err(|_| NOT_STORED)
    };
    if !found.is_empty()
        && let Err(code) = write.await
    {
        offsets.extend(found.iter().map(|&(id, _)| (id, Err(code))));
    }
    offsets
}

impl Search {
    /// Claims the `partitions` that no other fetch is searching, if there are any.
    fn claim(
        member: &Member<'_>,
        mut partitions: Vec<LeaderPartition>,
        age: Timestamp,
    ) -> Option<Self> {
        let group = KafkaString::from(member.group());
        let mut searching = member.broker.0.shares.searching.lock();
        partitions.retain(|partition| searching.insert((group.clone(), age, partition.id)));
        (!partitions.is_empty()).then(|| Self {
            broker: member.broker.clone(),
            locks: member.locks.clone(),
            group,
            age,
            client: member.context.peer().ip(),
            partitions,
        })
    }

    async fn run(self, since: Timestamp) -> Offsets {
        let search = &TimestampSearch::new(self.broker.storage(), &self.broker.0.work, self.client);
        let partitions = self.partitions.iter().collect();
        let offsets = map_concurrently(MAX_CONCURRENT_JOBS, partitions, |partition| async move {
            (partition.id, offset_since(search, &partition.log, since).await)
        });
        let offsets = offsets.await.into_iter().collect();

        // The group may have got a new policy, for example after it was deleted to start over.
        match policy(&self.broker, &self.group) {
            Some(OffsetReset::Age(age)) if age == self.age => {
                store(&self.broker, &self.locks, &self.group, offsets).await
            }
            _ => Offsets::new(),
        }
    }
}

impl Drop for Search {
    fn drop(&mut self) {
        let mut searching = self.broker.0.shares.searching.lock();
        for partition in &self.partitions {
            searching.remove(&(self.group.clone(), self.age, partition.id));
        }
    }
}

/// Returns the offset of the first record at or after `timestamp`, or the end offset if there is
/// none.
async fn offset_since(
    search: &TimestampSearch<'_>,
    log: &PartitionLog,
    timestamp: Timestamp,
) -> Result<i64, ErrorCode> {
    let _permit = search.acquire().await;
    let (start, end) = {
        let log = log.state();
        (log.start.offset, log.end.offset)
    };
    match search.first_since(log, timestamp, start..end).await.map_err(|error| error.code()) {
        Ok(found) => Ok(found.map_or(end, |(offset, _)| offset)),
        // The batch was read, but decoding it failed.
        Err(code @ (ErrorCode::CORRUPT_MESSAGE | ErrorCode::UNKNOWN_SERVER_ERROR)) => Err(code),
        Err(_) => Err(ErrorCode::OFFSET_NOT_AVAILABLE),
    }
}
