//! Tests Produce and Fetch where `kafka-wire check` has no rule.

use kafka_wire::frame::{SendBuffer, encode_request};
use kafka_wire::messages::{DeleteTopicsRequest, FetchRequest};
use kafka_wire::records::BatchOptions;
use kafka_wire::tokio::Connection;
use kafka_wire::{ApiKey, DecodeOptions, ErrorCode, RequestHeader};
use tokio::io::AsyncWriteExt;

use crate::support::*;

#[tokio::test]
async fn fetch_sessions_are_never_created() {
    let cluster = cluster();
    let mut client = client(&cluster).await;
    let id = topic(&mut client, "orders").await;
    for (session_id, session_epoch, error) in [
        (0, -1, ErrorCode::NONE),
        // The client requests a new session and gets none.
        (0, 0, ErrorCode::NONE),
        (0, 1, ErrorCode::FETCH_SESSION_ID_NOT_FOUND),
        (5, 0, ErrorCode::NONE),
        (5, 1, ErrorCode::FETCH_SESSION_ID_NOT_FOUND),
    ] {
        let request = FetchRequest { session_id, session_epoch, ..fetch(id, 0) };
        let response = client.send(&request).await.unwrap();
        assert_eq!((response.error_code, response.session_id), (error, 0));
        assert_eq!(response.responses.is_empty(), error.is_error());
    }
}

/// Fetched batches equal the produced ones byte for byte, except for the base offset.
#[tokio::test]
async fn fetch_returns_the_produced_batch_bytes_unchanged() {
    let cluster = cluster();
    let mut connection = Connection::new(stream(&cluster, 1).await, DecodeOptions::new());
    let mut client = client(&cluster).await;
    let id = topic(&mut client, "orders").await;
    let records = batch(BatchOptions::new(), &["a", "b"]);
    let header = RequestHeader {
        request_api_key: ApiKey::PRODUCE,
        request_api_version: 13,
        ..Default::default()
    };
    let mut frame = Vec::new();
    encode_request(&header, &produce("", id, records.clone()), &mut frame).unwrap();
    connection.out = SendBuffer::new();
    connection.out.put_bytes(&frame.into());
    connection.flush().await.unwrap();
    assert!(connection.next_frame().await.unwrap().is_some());
    let response = client.send(&fetch(id, 0)).await.unwrap();
    let fetched = partition(&response).records.as_ref().unwrap().as_bytes();
    assert_eq!(fetched[8..12], records[8..12]);
    assert_eq!(fetched[16..], records[16..]);
}

#[tokio::test]
async fn timed_out_fetch_returns_records_that_arrived_while_waiting() {
    let cluster = cluster();
    let mut client = client(&cluster).await;
    let id = topic(&mut client, "orders").await;
    // On a busy machine, the record may come too late; then the next fetch waits longer.
    for (offset, max_wait_ms) in (0..).zip([50, 500, 5000, 50_000]) {
        let arrived = watch::<FetchRequest>(&cluster);
        let request = FetchRequest { max_wait_ms, min_bytes: 100_000, ..fetch(id, offset) };
        let (response, _) = tokio::join!(client.send(&request), async {
            arrived.wait(1).await.unwrap();
            cluster.append("orders", 0, ["late"])
        });
        if values(partition(&response.unwrap())) == [(offset, "late".to_owned())] {
            return;
        }
    }
    panic!("no fetch had the record");
}

#[tokio::test]
async fn deleting_a_topic_fails_a_waiting_fetch_with_unknown_topic_id() {
    let cluster = cluster();
    let (mut consumer, mut operator) = (client(&cluster).await, client(&cluster).await);
    let id = topic(&mut operator, "orders").await;
    let arrived = watch::<FetchRequest>(&cluster);
    let request = FetchRequest { max_wait_ms: i32::MAX, min_bytes: 1, ..fetch(id, 0) };
    let (response, _) = tokio::join!(consumer.send(&request), async {
        arrived.wait(1).await.unwrap();
        let delete =
            DeleteTopicsRequest { topic_names: vec!["orders".into()], ..Default::default() };
        operator.send_at(&delete, 5).await.unwrap()
    });
    assert_eq!(partition(&response.unwrap()).error_code, ErrorCode::UNKNOWN_TOPIC_ID);
}

#[tokio::test]
async fn records_are_appended_and_read_without_a_client() {
    let cluster = cluster();
    cluster.create_topic("orders", 1);
    assert_eq!(cluster.append("orders", 0, ["a", "b"]), 0);
    assert_eq!(cluster.append_keyed("orders", 0, [("key", "c")]), 2);
    let mut client = client(&cluster).await;
    let id = topic(&mut client, "orders").await;
    assert_eq!(
        values(partition(&client.send(&fetch(id, 2)).await.unwrap())),
        [(2, "c".to_owned())]
    );
    let large = batch(BatchOptions::new(), &[&"x".repeat(900_000)]);
    for _ in 0..3 {
        produced(&mut client, &produce("", id, large.clone())).await;
    }
    let records = cluster.records("orders", 0);
    assert!(records.iter().map(|record| record.offset).eq(0..6));
    assert_eq!((&records[2].key, &records[2].value), (&Some("key".into()), &Some("c".into())));
}

#[tokio::test]
async fn waiting_fetch_returns_when_the_client_half_closes() {
    let cluster = cluster();
    let id = topic(&mut client(&cluster).await, "orders").await;
    let header = RequestHeader {
        request_api_key: ApiKey::FETCH,
        request_api_version: 17,
        ..Default::default()
    };
    let request = FetchRequest { max_wait_ms: i32::MAX, min_bytes: 1, ..fetch(id, 0) };
    let (mut frame, mut stream) = (Vec::new(), stream(&cluster, 1).await);
    encode_request(&header, &request, &mut frame).unwrap();
    stream.write_all(&frame).await.unwrap();
    stream.shutdown().await.unwrap();
    // The server would close the connection without an answer long before the fetch's time is up.
    assert!(Connection::new(stream, DecodeOptions::new()).next_frame().await.unwrap().is_some());
}
