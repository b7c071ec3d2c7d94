//! WriteTxnMarkers, by which an operator aborts a transaction that hangs (KIP-664).

use kafka_coordinator::transactions::Marker;
use kafka_wire::ErrorCode;
use kafka_wire::messages::write_txn_markers::*;
use kafka_wire::server::{Context, Refused};

use super::node;
use crate::acls::{Operation, Target};
use crate::broker::State;

answers!(WriteTxnMarkersRequest => answer);

fn answer(
    state: &mut State,
    request: WriteTxnMarkersRequest,
    context: &Context,
) -> Result<WriteTxnMarkersResponse, Refused> {
    let may = |operation| state.acls.check(context, operation, Target::Cluster);
    may(Operation::Alter).or_else(|_| may(Operation::ClusterAction))?;
    let markers = request.markers.iter().map(|asked| {
        let marker = Marker::from(asked);
        let topics = asked.topics.iter().map(|topic| {
            let partitions = topic.partition_indexes.iter().map(|&partition_index| {
                let leads =
                    state.topics.led_by(node(context), &topic.name, partition_index, -1).map(drop);
                let written =
                    leads.and_then(|()| state.write_marker(&topic.name, partition_index, &marker));
                WritableTxnMarkerPartitionResult {
                    partition_index,
                    error_code: ErrorCode::of(&written),
                    ..Default::default()
                }
            });
            WritableTxnMarkerTopicResult {
                name: topic.name.clone(),
                partitions: partitions.collect(),
                ..Default::default()
            }
        });
        WritableTxnMarkerResult {
            producer_id: marker.producer_id,
            topics: topics.collect(),
            ..Default::default()
        }
    });
    Ok(WriteTxnMarkersResponse { markers: markers.collect(), ..Default::default() })
}
