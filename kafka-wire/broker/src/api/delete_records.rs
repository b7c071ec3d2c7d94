//! DeleteRecords. The new log start offset is written to the metadata first; the store frees the
//! space afterwards.

use std::sync::Arc;

use kafka_wire::ErrorCode;
use kafka_wire::messages::delete_records::*;
use kafka_wire::server::{Context, Refused};
use uuid::Uuid;

use crate::access::authorizer::{Operation, Target};
use crate::broker::Broker;
use crate::log::{LogOffset, PartitionLog, SearchLimit, trim_in_background};
use crate::metadata::topics::is_internal;
use crate::runtime::distinct::keep_last;
use crate::runtime::sync::{MAX_CONCURRENT_JOBS, map_concurrently};

/// The sentinel offset that deletes all records.
const END: i64 = -1;

handles!(DeleteRecordsRequest => respond);

/// A partition and its new log start offset.
struct Deletion {
    topic_id: Uuid,
    index: i32,
    log: Arc<PartitionLog>,
    start: LogOffset,
}

async fn respond(
    broker: &Broker,
    mut request: DeleteRecordsRequest,
    context: &Context,
) -> Result<DeleteRecordsResponse, Refused> {
    keep_last(
        &mut request.topics,
        |topic| (topic.name.clone(), &mut topic.partitions),
        |partition| partition.partition_index,
    );
    let requested = request.topics.iter().flat_map(|topic| {
        topic.partitions.iter().map(|partition| (&*topic.name, partition.partition_index))
    });
    broker.load_logs(context, Operation::Delete, requested.collect()).await;

    let searches = &SearchLimit::new(broker.storage());
    let partitions = request
        .topics
        .iter()
        .flat_map(|topic| topic.partitions.iter().map(|partition| (&*topic.name, partition)));
    let partitions: Vec<_> = partitions.collect();
    let deletions = map_concurrently(MAX_CONCURRENT_JOBS, partitions, |(name, partition)| {
        check(broker, context, searches, name, partition)
    });
    let deletions = deletions.await;
    let stored = broker.0.metadata.change_for(context, |draft| {
        for deletion in deletions.iter().flatten() {
            draft.set_log_start(deletion.topic_id, deletion.index, deletion.start);
        }
    });
    let stored = stored.await.map_err(|error| error.code());
    if stored.is_ok() {
        let logs = deletions.iter().flatten().map(|deletion| Arc::clone(&deletion.log));
        trim_in_background(logs.collect());
    }

    let mut starts = deletions.into_iter().map(|deletion| {
        deletion.and_then(|deletion| stored.map(|()| deletion.log.state().start.offset))
    });
    let topics = request.topics.iter().map(|topic| {
        let partitions = topic.partitions.iter().zip(&mut starts).map(|(partition, start)| {
            DeleteRecordsPartitionResult {
                partition_index: partition.partition_index,
                low_watermark: start.unwrap_or(-1),
                error_code: ErrorCode::of(&start),
                ..Default::default()
            }
        });
        DeleteRecordsTopicResult {
            name: topic.name.clone(),
            partitions: partitions.collect(),
            ..Default::default()
        }
    });
    Ok(DeleteRecordsResponse { topics: topics.collect(), ..Default::default() })
}

async fn check(
    broker: &Broker,
    context: &Context,
    searches: &SearchLimit<'_>,
    name: &str,
    requested: &DeleteRecordsPartition,
) -> Result<Deletion, ErrorCode> {
    let index = requested.partition_index;
    let (topic_id, log) = {
        let state = broker.state();
        state.permissions.check(context, Operation::Delete, Target::Topic(name))?;
        let topic = state.topics.get(name)?;
        let log = state.leader_log(context, name, index, -1)?;
        if is_internal(name) {
            return Err(ErrorCode::INVALID_TOPIC_EXCEPTION);
        } else if !topic.rules.allows_deletion {
            return Err(ErrorCode::POLICY_VIOLATION);
        }
        (topic.id, Arc::clone(log))
    };

    let (old, end) = log.loaded().map(|log| (log.start, log.end))?;
    let start = match requested.offset {
        END => end,
        offset if !(0..=end.offset).contains(&offset) => {
            return Err(ErrorCode::OFFSET_OUT_OF_RANGE);
        }
        offset if offset <= old.offset => old,
        offset => {
            let _permit = searches.acquire().await;
            log.locate_limited(offset, searches).await.map_err(|error| error.code())?
        }
    };
    Ok(Deletion { topic_id, index, log, start })
}
