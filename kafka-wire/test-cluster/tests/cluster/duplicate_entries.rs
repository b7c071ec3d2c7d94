//! Tests requests with many duplicate entries.

use kafka_wire::ErrorCode;
use kafka_wire::messages::list_offsets::{ListOffsetsPartition, ListOffsetsTopic};
use kafka_wire::messages::metadata::MetadataRequestTopic;
use kafka_wire::messages::{FetchRequest, ListOffsetsRequest, MetadataRequest};

use crate::support::*;

#[tokio::test]
async fn duplicate_request_entries_get_one_response_entry() {
    let cluster = cluster();
    let mut client = client(&cluster).await;
    let id = topic(&mut client, "orders").await;
    let mut request = FetchRequest { max_wait_ms: 1, min_bytes: 1, ..fetch(id, 0) };
    let requested = request.topics[0].partitions[0].clone();
    request.topics[0].partitions = vec![requested; 4000];
    let response = client.send(&request).await.unwrap();
    assert_eq!(response.responses[0].partitions.len(), 1);

    let name = Some("orders".into());
    let requested = MetadataRequestTopic { name, ..Default::default() };
    let request = MetadataRequest { topics: Some(vec![requested; 4000]), ..Default::default() };
    assert_eq!(client.send(&request).await.unwrap().topics.len(), 1);
    let results = listed(&mut client, 11, &[1000; 4000]).await;
    assert_eq!(results, [(ErrorCode::INVALID_REQUEST, -1, -1)]);
}

/// Lists the error, offset and timestamp for each of these timestamps, all of partition 0 of
/// `orders`.
async fn listed(
    client: &mut Client,
    version: i16,
    timestamps: &[i64],
) -> Vec<(ErrorCode, i64, i64)> {
    let partitions = timestamps
        .iter()
        .map(|timestamp| ListOffsetsPartition { timestamp: *timestamp, ..Default::default() });
    let topic = ListOffsetsTopic {
        name: "orders".into(),
        partitions: partitions.collect(),
        ..Default::default()
    };
    let request = ListOffsetsRequest { replica_id: -1, topics: vec![topic], ..Default::default() };
    let mut response = client.send_at(&request, version).await.unwrap();
    let partitions = response.topics.remove(0).partitions.into_iter();
    partitions.map(|p| (p.error_code, p.offset, p.timestamp)).collect()
}
