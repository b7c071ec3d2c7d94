//! DeleteRecords.

use kafka_wire::ErrorCode;
use kafka_wire::messages::delete_records::*;
use kafka_wire::server::{Context, Refused};

use super::node;
use crate::acls::{Operation, Target};
use crate::broker::State;
use crate::topics::is_internal;

answers!(DeleteRecordsRequest => answer);

fn answer(
    state: &mut State,
    request: DeleteRecordsRequest,
    context: &Context,
) -> Result<DeleteRecordsResponse, Refused> {
    let topics = request.topics.iter().map(|topic| {
        let partitions = topic.partitions.iter().map(|asked| {
            let start = delete(state, context, &topic.name, asked);
            DeleteRecordsPartitionResult {
                partition_index: asked.partition_index,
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

fn delete(
    state: &mut State,
    context: &Context,
    topic: &str,
    asked: &DeleteRecordsPartition,
) -> Result<i64, ErrorCode> {
    state.acls.check(context, Operation::Delete, Target::Topic(topic))?;
    let allows_deletion = state.topics.get(topic)?.rules.allows_deletion;
    let partition = state.topics.led_by(node(context), topic, asked.partition_index, -1)?;
    if is_internal(topic) {
        return Err(ErrorCode::INVALID_TOPIC_EXCEPTION);
    } else if !allows_deletion {
        return Err(ErrorCode::POLICY_VIOLATION);
    }
    let start = partition.log.delete_before(asked.offset)?;
    partition.end_fetches();
    Ok(start)
}
