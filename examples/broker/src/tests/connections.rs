//! Tests how connections start, wait and end.

use std::time::Duration;

use kafka_wire::frame::{decode_response, encode_request};
use kafka_wire::messages::delete_topics::DeleteTopicState;
use kafka_wire::messages::{DeleteTopicsRequest, FetchRequest, FetchResponse};
use kafka_wire::records::BatchOptions;
use kafka_wire::tokio::{Client, Connection};
use kafka_wire::{ApiKey, DecodeOptions, ErrorCode, RequestHeader};
use tokio::io::{AsyncWriteExt, duplex};
use tokio::join;
use tokio::task::yield_now;
use tokio::time::Instant;
use uuid::Uuid;

use super::records::{fetch, partition, produced, values};
use super::{batch, broker, client, peer, produce, stream, topic};
use crate::broker::Broker;
use crate::requests::server;

/// A fetch that waits for the longest time that the broker allows.
fn waiting(id: Uuid) -> FetchRequest {
    FetchRequest { max_wait_ms: i32::MAX, min_bytes: 1, ..fetch(id, 0) }
}

/// Waits until a fetch is waiting at the first partition of `orders`.
async fn someone_waits(broker: &Broker) {
    let orders = broker.topics().named("orders").unwrap();
    while orders.partition(0).unwrap().waiting.lock().unwrap().fetches.is_empty() {
        yield_now().await;
    }
}

#[tokio::test(start_paused = true)]
async fn a_deleted_topic_ends_the_fetches_that_wait_for_it() {
    for (version, expected) in
        [(12, ErrorCode::UNKNOWN_TOPIC_OR_PARTITION), (17, ErrorCode::UNKNOWN_TOPIC_ID)]
    {
        let broker = broker();
        let mut consumer = client(&broker).await;
        let mut operator = client(&broker).await;
        let id = topic(&mut operator, "orders").await;
        let mut request = waiting(id);
        if version == 12 {
            request.topics[0].topic = "orders".into();
            request.topics[0].topic_id = Uuid::nil();
        }
        let delete = async {
            someone_waits(&broker).await;
            let name = Some("orders".into());
            let topics = vec![DeleteTopicState { name, ..Default::default() }];
            operator.send(&DeleteTopicsRequest { topics, ..Default::default() }).await.unwrap()
        };
        let (response, _) = join!(consumer.send_at(&request, version), delete);
        assert_eq!(partition(&response.unwrap()).error_code, expected);
    }
}

#[tokio::test(start_paused = true)]
async fn a_client_that_closed_its_half_gets_its_answer_at_once() {
    let broker = broker();
    let mut producer = client(&broker).await;
    let id = topic(&mut producer, "orders").await;
    produced(&mut producer, &produce("", id, batch(BatchOptions::new(), &["little"]))).await;
    let header = RequestHeader {
        request_api_key: ApiKey::FETCH,
        request_api_version: 17,
        ..Default::default()
    };
    let mut frame = Vec::new();
    encode_request(&header, &FetchRequest { min_bytes: 1 << 20, ..waiting(id) }, &mut frame)
        .unwrap();
    let mut stream = stream(&broker);
    stream.write_all(&frame).await.unwrap();
    stream.shutdown().await.unwrap();
    let mut consumer = Connection::new(stream, DecodeOptions::new());
    let start = Instant::now();
    let answer = consumer.next_frame().await.unwrap().expect("an answer");
    assert_eq!(start.elapsed(), Duration::ZERO);
    let (_, response) =
        decode_response::<FetchResponse>(&answer, 17, &DecodeOptions::new()).unwrap();
    assert_eq!(values(partition(&response)), [(0, "little".to_owned())]);
    assert_eq!(consumer.next_frame().await.unwrap(), None);
}

#[tokio::test(start_paused = true)]
async fn a_fetch_of_a_client_that_is_gone_ends() {
    let broker = broker();
    let (ours, theirs) = duplex(1 << 16);
    let server = server(&broker);
    let gone = async {
        let id = topic(&mut client(&broker).await, "orders").await;
        let mut client = Client::new(ours, None);
        let request = waiting(id);
        tokio::select! {
            _ = client.send_at(&request, 17) => panic!("there is nothing to fetch"),
            () = someone_waits(&broker) => {}
        }
    };
    let ((), served) = join!(gone, server.serve_connection(theirs, peer()));
    // Its answer could not be written.
    assert!(served.is_err());
}
