//! OffsetForLeaderEpoch.

use kafka_wire::ErrorCode;
use kafka_wire::messages::offset_for_leader_epoch::*;
use kafka_wire::server::{Context, Refused};

use crate::authorizer::{Operation, Target};
use crate::broker::Broker;

answers!(OffsetForLeaderEpochRequest => answer);

async fn answer(
    broker: &Broker,
    request: OffsetForLeaderEpochRequest,
    context: &Context,
) -> Result<OffsetForLeaderEpochResponse, Refused> {
    let named = request
        .topics
        .iter()
        .flat_map(|of| of.partitions.iter().map(|it| (&*of.topic, it.partition)));
    broker.load_logs(context, Operation::Describe, named.collect()).await;

    let state = &broker.state();
    let topics = request.topics.iter().map(|topic| {
        let allowed = state.rights.check(context, Operation::Describe, Target::Topic(&topic.topic));
        let partitions = topic.partitions.iter().map(|asked| {
            let found = allowed.and_then(|()| {
                let log = state.led_log(
                    context,
                    &topic.topic,
                    asked.partition,
                    asked.current_leader_epoch,
                )?;
                let log = log.loaded()?;
                Ok(log.epochs.end_of(asked.leader_epoch, log.end.offset))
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
