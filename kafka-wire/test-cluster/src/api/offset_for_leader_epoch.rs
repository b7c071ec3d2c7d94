//! OffsetForLeaderEpoch.

use kafka_wire::ErrorCode;
use kafka_wire::messages::offset_for_leader_epoch::*;
use kafka_wire::server::{Context, Refused};

use super::node;
use crate::acls::{Operation, Target};
use crate::broker::State;

answers!(OffsetForLeaderEpochRequest => answer);

fn answer(
    state: &mut State,
    request: OffsetForLeaderEpochRequest,
    context: &Context,
) -> Result<OffsetForLeaderEpochResponse, Refused> {
    let topics = request.topics.iter().map(|topic| {
        let allowed = state.acls.check(context, Operation::Describe, Target::Topic(&topic.topic));
        let partitions = topic.partitions.iter().map(|asked| {
            let found = allowed.and_then(|()| {
                let partition = state.topics.led_by(
                    node(context),
                    &topic.topic,
                    asked.partition,
                    asked.current_leader_epoch,
                )?;
                Ok(partition.end_of_epoch(asked.leader_epoch))
            });
            let (leader_epoch, end_offset) = found.ok().flatten().unwrap_or((-1, -1));
            EpochEndOffset {
                error_code: ErrorCode::of(&found),
                partition: asked.partition,
                leader_epoch,
                end_offset,
                ..Default::default()
            }
        });
        OffsetForLeaderTopicResult {
            topic: topic.topic.clone(),
            partitions: partitions.collect(),
            ..Default::default()
        }
    });
    Ok(OffsetForLeaderEpochResponse { topics: topics.collect(), ..Default::default() })
}
