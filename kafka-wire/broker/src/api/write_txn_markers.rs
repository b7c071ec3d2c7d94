//! WriteTxnMarkers, which operators use to abort hanging transactions (KIP-664).

use kafka_coordinator::transactions::{Marker, OFFSETS_TOPIC};
use kafka_wire::ErrorCode;
use kafka_wire::messages::write_txn_markers::*;
use kafka_wire::server::{Context, Refused};

use crate::access::authorizer::{Operation, Target};
use crate::broker::Broker;
use crate::log::Job;
use crate::runtime::distinct::keep_last;

handles!(WriteTxnMarkersRequest => respond);

async fn respond(
    broker: &Broker,
    mut request: WriteTxnMarkersRequest,
    context: &Context,
) -> Result<WriteTxnMarkersResponse, Refused> {
    if !broker.state().permissions.allows(context, Operation::Alter, Target::Cluster) {
        broker.state().permissions.check(context, Operation::ClusterAction, Target::Cluster)?;
    }

    let mut markers = Vec::new();
    for requested in &mut request.markers {
        keep_last(
            &mut requested.topics,
            |topic| (topic.name.clone(), &mut topic.partition_indexes),
            |index| *index,
        );
        let marker = Marker::from(&*requested);
        let mut topics = Vec::new();
        for topic in &requested.topics {
            let mut partitions = Vec::new();
            for &partition_index in &topic.partition_indexes {
                let written = write(broker, context, &topic.name, partition_index, marker).await;
                let error_code = ErrorCode::of(&written);
                partitions.push(WritableTxnMarkerPartitionResult {
                    partition_index,
                    error_code,
                    ..Default::default()
                });
            }
            topics.push(WritableTxnMarkerTopicResult {
                name: topic.name.clone(),
                partitions,
                ..Default::default()
            });
        }
        markers.push(WritableTxnMarkerResult {
            producer_id: marker.producer_id,
            topics,
            ..Default::default()
        });
    }
    Ok(WriteTxnMarkersResponse { markers, ..Default::default() })
}

async fn write(
    broker: &Broker,
    context: &Context,
    topic: &str,
    index: i32,
    marker: Marker,
) -> Result<(), ErrorCode> {
    let log = broker.state().leader_log(context, topic, index, -1)?.clone();
    let written = match topic {
        OFFSETS_TOPIC => broker.0.groups.write_client_marker(&log, index, marker).await,
        _ => log.push(Job::Marker(marker)).wait().await.map(drop),
    };
    written.map_err(|error| match error.code() {
        // The marker has a negative id or epoch.
        ErrorCode::INVALID_RECORD => ErrorCode::INVALID_REQUEST,
        code => code,
    })
}
