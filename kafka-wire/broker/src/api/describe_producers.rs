//! DescribeProducers.

use kafka_wire::messages::describe_producers::*;
use kafka_wire::server::{Context, Refused};

use super::error_of;
use crate::access::authorizer::{Operation, Target};
use crate::broker::Broker;
use crate::metadata::state::State;
use crate::metadata::topics::check_name;
use crate::runtime::distinct::keep_last;

handles!(DescribeProducersRequest => respond);

async fn respond(
    broker: &Broker,
    mut request: DescribeProducersRequest,
    context: &Context,
) -> Result<DescribeProducersResponse, Refused> {
    keep_last(
        &mut request.topics,
        |topic| (topic.name.clone(), &mut topic.partition_indexes),
        |index| *index,
    );
    let requested = request
        .topics
        .iter()
        .flat_map(|topic| topic.partition_indexes.iter().map(|index| (&*topic.name, *index)));
    broker.load_logs(context, Operation::Read, requested.collect()).await;

    let state = &broker.state();
    let topics = request.topics.iter().map(|topic| {
        let partitions = topic.partition_indexes.iter().map(|index| {
            let mut found = producers(state, context, &topic.name, *index);
            let active_producers = found.as_mut().map_or_default(std::mem::take);
            let Refused { code: error_code, message: error_message } = error_of(found);
            PartitionResponse {
                partition_index: *index,
                error_code,
                error_message,
                active_producers,
                ..Default::default()
            }
        });
        TopicResponse {
            name: topic.name.clone(),
            partitions: partitions.collect(),
            ..Default::default()
        }
    });
    Ok(DescribeProducersResponse { topics: topics.collect(), ..Default::default() })
}

fn producers(
    state: &State,
    context: &Context,
    topic: &str,
    index: i32,
) -> Result<Vec<ProducerState>, Refused> {
    check_name(topic)?;
    state.permissions.check(context, Operation::Read, Target::Topic(topic))?;
    Ok(state.leader_log(context, topic, index, -1)?.loaded()?.producers.describe())
}
