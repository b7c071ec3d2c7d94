//! OffsetForLeaderEpoch.

use kafka_wire::ErrorCode;
use kafka_wire::messages::offset_for_leader_epoch::*;
use kafka_wire::server::{Context, Refused};

use crate::access::authorizer::{Operation, Target};
use crate::broker::Broker;
use crate::log::load_all;

handles!(OffsetForLeaderEpochRequest => respond);

async fn respond(
    broker: &Broker,
    request: OffsetForLeaderEpochRequest,
    context: &Context,
) -> Result<OffsetForLeaderEpochResponse, Refused> {
    // Brokers need no topic permissions.
    let is_broker =
        broker.state().permissions.allows(context, Operation::ClusterAction, Target::Cluster);
    let allowed = request.topics.iter().map(|topic| match is_broker {
        true => Ok(()),
        false => broker.state().permissions.check(
            context,
            Operation::Describe,
            Target::Topic(&topic.topic),
        ),
    });
    let allowed: Vec<_> = allowed.collect();

    let logs: Vec<_> = {
        let state = &broker.state();
        let topics = request.topics.iter().zip(&allowed).filter(|(_, allowed)| allowed.is_ok());
        let requested = topics.flat_map(|(topic, _)| {
            topic.partitions.iter().map(|partition| (&topic.topic, partition.partition))
        });
        requested
            .filter_map(|(topic, index)| state.leader_log(context, topic, index, -1).ok().cloned())
            .collect()
    };
    load_all(logs).await;

    let state = &broker.state();
    let topics = request.topics.iter().zip(allowed).map(|(topic, allowed)| {
        let partitions = topic.partitions.iter().map(|partition| {
            let found = allowed.and_then(|()| {
                let log = state.leader_log(
                    context,
                    &topic.topic,
                    partition.partition,
                    partition.current_leader_epoch,
                )?;
                let log = log.loaded()?;
                Ok(log.epochs.end_of(partition.leader_epoch, log.end.offset))
            });
            let (leader_epoch, end_offset) = found.ok().flatten().unwrap_or((-1, -1));
            EpochEndOffset {
                error_code: ErrorCode::of(&found),
                partition: partition.partition,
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
