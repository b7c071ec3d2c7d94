//! ListOffsets, and requests that name one thing many times.

use bytes::Bytes;
use kafka_wire::messages::list_offsets::{ListOffsetsPartition, ListOffsetsTopic};
use kafka_wire::messages::metadata::MetadataRequestTopic;
use kafka_wire::messages::{FetchRequest, ListOffsetsRequest, MetadataRequest};
use kafka_wire::records::{BatchOptions, Compression, RecordBatch};
use kafka_wire::{ErrorCode, Records};

use crate::support::*;

#[tokio::test]
async fn a_partition_requested_many_times_is_answered_once() {
    let cluster = cluster();
    let mut client = client(&cluster).await;
    let id = topic(&mut client, "orders").await;
    let mut request = FetchRequest { max_wait_ms: 1, min_bytes: 1, ..fetch(id, 0) };
    let asked = request.topics[0].partitions[0].clone();
    request.topics[0].partitions = vec![asked; 4000];
    let response = client.send(&request).await.unwrap();
    assert_eq!(response.responses[0].partitions.len(), 1);

    let name = Some("orders".into());
    let asked = MetadataRequestTopic { name, ..Default::default() };
    let request = MetadataRequest { topics: Some(vec![asked; 4000]), ..Default::default() };
    assert_eq!(client.send(&request).await.unwrap().topics.len(), 1);
    let answer = listed(&mut client, 11, &[1000; 4000]).await;
    assert_eq!(answer, [(ErrorCode::INVALID_REQUEST, -1, -1)]);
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

fn compressed(values: &[&str]) -> Bytes {
    batch(BatchOptions::new().with_compression(Compression::GZIP), values)
}

/// Returns the same batch with another maximum timestamp in its header.
fn lying(batch: &Bytes, max_timestamp: i64) -> Bytes {
    let mut bytes = batch.to_vec();
    bytes[35..43].copy_from_slice(&max_timestamp.to_be_bytes());
    let error = RecordBatch::from_slice(&bytes).unwrap().verify_crc().unwrap_err();
    let kafka_wire::DecodeErrorKind::Records(kafka_wire::records::RecordsErrorKind::Checksum {
        computed,
        ..
    }) = error.kind()
    else {
        panic!("{error}")
    };
    bytes[17..21].copy_from_slice(&computed.to_be_bytes());
    bytes.into()
}

#[tokio::test]
async fn a_batch_with_a_wrong_timestamp_is_found_by_its_records() {
    let cluster = cluster();
    let mut client = client(&cluster).await;
    let id = topic(&mut client, "orders").await;
    for max_timestamp in [i64::MAX, -1, 0, 5000, 999] {
        let records = lying(&compressed(&["a", "b"]), max_timestamp);
        let appended = produced(&mut client, &produce("", id, records)).await;
        assert_eq!(appended.error_code, ErrorCode::NONE);
    }
    assert_eq!(listed(&mut client, 11, &[1001]).await, [(ErrorCode::NONE, 1, 1001)]);
    assert_eq!(listed(&mut client, 11, &[-3]).await, [(ErrorCode::NONE, 1, 1001)]);
    for timestamp in [1002, i64::MAX] {
        assert_eq!(listed(&mut client, 11, &[timestamp]).await, [(ErrorCode::NONE, -1, -1)]);
    }
    let response = client.send(&fetch(id, 0)).await.unwrap();
    let stored: &Records = partition(&response).records.as_ref().unwrap();
    for batch in stored.batches() {
        let batch = batch.unwrap();
        assert_eq!(batch.max_timestamp(), 1001);
        batch.verify_crc().unwrap();
    }
    assert_eq!(values(partition(&response)).len(), 10);
}

#[tokio::test]
async fn a_special_timestamp_needs_its_version() {
    let cluster = Cluster::builder().topic("orders", 1).start().unwrap();
    let mut client = client(&cluster).await;
    for (timestamp, first) in [(-3, 7), (-4, 8), (-5, 9), (-6, 11)] {
        assert_eq!(
            listed(&mut client, first - 1, &[timestamp]).await[0].0,
            ErrorCode::UNSUPPORTED_VERSION
        );
        assert_eq!(listed(&mut client, first, &[timestamp]).await[0].0, ErrorCode::NONE);
    }
}
