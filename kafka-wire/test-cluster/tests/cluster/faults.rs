//! Tests fault injection: which requests a fault matches, and its effect.

use std::sync::Arc;
use std::time::Duration;

use kafka_wire::messages::*;
use kafka_wire::records::BatchOptions;
use kafka_wire::server::{Context, Handle, Reply};
use kafka_wire::{ErrorCode as E, KafkaMessage};

use crate::support::*;

const CODE: E = E::KAFKA_STORAGE_ERROR;

async fn orders() -> (Cluster, Client, ProduceRequest) {
    let cluster = Cluster::builder().topic("orders", 2).topic("other", 1).start().unwrap();
    let mut client = client(&cluster).await;
    let request =
        produce("orders", topic(&mut client, "orders").await, batch(BatchOptions::new(), &["a"]));
    (cluster, client, request)
}

#[tokio::test]
async fn error_is_injected_before_or_after_the_request_takes_effect() {
    let (cluster, mut client, request) = orders().await;
    let before = cluster.fault::<ProduceRequest>().times(2).error(CODE);
    let after = cluster.fault::<ProduceRequest>().after_effect().error(E::REQUEST_TIMED_OUT);
    for (code, records) in [(CODE, 0), (CODE, 0), (E::REQUEST_TIMED_OUT, 1), (E::NONE, 2)] {
        assert_eq!(produced(&mut client, &request).await.error_code, code);
        assert_eq!(cluster.records("orders", 0).len(), records);
    }
    assert_eq!((before.fired(), after.fired()), (2, 1));
    let error = after.wait(2).timeout(Duration::ZERO).await.unwrap_err();
    assert_eq!(error.to_string(), "waited 0ns for a fault to fire 2 times; it has fired 1");
    let received = cluster.requests::<ProduceRequest>();
    assert_eq!(
        (received.len(), received[0].node, received[0].client_id.as_deref()),
        (4, 1, Some("tests"))
    );
    assert_eq!(
        received[3].request.topic_data[0].partition_data,
        request.topic_data[0].partition_data
    );
}

#[tokio::test]
async fn fault_filters_by_node_topic_partition_group_or_transactional_id() {
    let (cluster, mut client, request) = orders().await;
    let any = || cluster.fault_any().always();
    let others = [
        any().topic("other"),
        any().partition(1),
        any().topic("other").partition(0),
        any().node(2),
        any().group("other"),
    ];
    let others = others.map(|fault| fault.close());
    let never = cluster.fault::<ProduceRequest>().when(|request| request.acks == 1).close();
    let chosen = any().node(1).topic("orders").partition(0).error(CODE);
    // By id and by name.
    for version in [13, 12] {
        let response = client.send_at(&request, version).await.unwrap();
        assert_eq!(response.responses[0].partition_responses[0].error_code, CODE);
    }
    let requested = describe_producers::TopicRequest {
        name: "orders".into(),
        partition_indexes: vec![7, 0],
        ..Default::default()
    };
    let response = client
        .send(&DescribeProducersRequest { topics: vec![requested], ..Default::default() })
        .await;
    assert_eq!(response.unwrap().topics[0].partitions[1].error_code, CODE);
    chosen.remove();
    assert_eq!(produced(&mut client, &request).await.error_code, E::NONE);

    any().group("group").error(CODE);
    any().transactional_id("copy").error(CODE);
    let beat = HeartbeatRequest { group_id: "group".into(), ..Default::default() };
    assert_eq!(client.send(&beat).await.unwrap().error_code, CODE);
    let find =
        FindCoordinatorRequest { coordinator_keys: vec!["group".into()], ..Default::default() };
    assert_eq!(client.send(&find).await.unwrap().coordinators[0].error_code, CODE);
    let end = EndTxnRequest { transactional_id: "copy".into(), ..Default::default() };
    assert_eq!(client.send(&end).await.unwrap().error_code, CODE);
    assert!(others.iter().chain([&never]).all(|fault| fault.fired() == 0));
}

#[tokio::test]
async fn fault_closes_the_connection_or_withholds_the_response() {
    let (cluster, mut first, request) = orders().await;
    cluster.fault::<ProduceRequest>().after_effect().close();
    assert!(first.send(&request).await.is_err());
    assert_eq!(cluster.records("orders", 0).len(), 1);

    let (silence, mut second) =
        (cluster.fault::<ProduceRequest>().silence(), client(&cluster).await);
    tokio::select! {
        _ = second.send(&request) => panic!("an answer"),
        fired = silence.wait(1) => fired.unwrap(),
    }
    assert_eq!(produced(&mut client(&cluster).await, &request).await.base_offset, 1);
}

#[tokio::test]
async fn fault_delays_throttles_edits_or_replaces_the_response() {
    let (cluster, mut client, request) = orders().await;
    let fault = || cluster.fault::<ProduceRequest>();
    let time = Duration::from_millis(20);
    fault().delay(time);
    fault().throttle(time);
    fault().edit(|response| response.responses[0].partition_responses[0].base_offset += 100);
    fault().respond(|request| ProduceResponse {
        throttle_time_ms: request.acks.into(),
        ..Default::default()
    });
    let start = std::time::Instant::now();
    assert_eq!(produced(&mut client, &request).await.base_offset, 0);
    assert!(start.elapsed() >= time);
    assert_eq!(client.send(&request).await.unwrap().throttle_time_ms, 20);
    assert_eq!(produced(&mut client, &request).await.base_offset, 102);
    assert_eq!(client.send(&request).await.unwrap().throttle_time_ms, -1);
    assert_eq!(cluster.records("orders", 0).len(), 3);
}

#[derive(Debug, KafkaMessage)]
#[kafka(request, api_key = 9000, versions = "0", flexible = "0+", response = WhoResponse)]
struct WhoRequest {
    #[kafka(entity = "topicName")]
    topic: String,
}

#[derive(Debug, KafkaMessage)]
#[kafka(response, api_key = 9000, versions = "0", flexible = "0+")]
struct WhoResponse {
    error_code: E,
    node: String,
}

#[derive(KafkaMessage)]
#[kafka(requests)]
#[allow(dead_code, reason = "only the server reads it")]
enum CustomApi {
    Who(WhoRequest),
}

struct CustomHandler;

impl Handle<WhoRequest> for CustomHandler {
    async fn handle(&self, _: WhoRequest, context: &Context) -> Reply<WhoResponse> {
        Ok(WhoResponse { error_code: E::NONE, node: context.listener().into() }.into())
    }
}

#[tokio::test]
async fn faults_apply_to_custom_apis() {
    let cluster =
        Cluster::builder().nodes(2).apis::<CustomApi, _>(Arc::new(CustomHandler)).start().unwrap();
    cluster.fault::<WhoRequest>().topic("orders").error(CODE);
    let mut client = client_of(&cluster, 2).await;
    for (topic, code, node) in
        [("other", E::NONE, "2"), ("orders", CODE, ""), ("orders", E::NONE, "2")]
    {
        let response = client.send(&WhoRequest { topic: topic.into() }).await.unwrap();
        assert_eq!((response.error_code, &*response.node), (code, node));
    }
    assert_eq!(cluster.requests::<WhoRequest>().len(), 3);
}
