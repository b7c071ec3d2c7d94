//! Measures what a broker keeps of the requests of a group's members.

use kafka_broker::{Broker, Config, MemoryStore};
use kafka_wire::frame::decode_response;
use kafka_wire::messages::{ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse};
use kafka_wire::server::Peer;
use kafka_wire::tokio::Connection;
use kafka_wire::{ApiKey, DecodeOptions, ErrorCode, RequestHeader};

use crate::counting::usage;

#[test]
fn broker_retains_no_memory_for_duplicate_subscribed_topics() {
    // One thread, because each thread has its own counts.
    let runtime = tokio::runtime::Builder::new_current_thread().enable_time().build().unwrap();
    let opened = Broker::open(MemoryStore::default(), Config::new("localhost:9092"));
    let server = runtime.block_on(opened).unwrap().server();
    let ((near, far), peer) = (tokio::io::duplex(4096), Peer::new(([127, 0, 0, 1], 1).into()));
    runtime.spawn(async move { server.serve_connection(far, peer).await });

    let options = DecodeOptions::new();
    let mut client = Connection::new(near, options);
    let header = RequestHeader {
        request_api_key: ApiKey::CONSUMER_GROUP_HEARTBEAT,
        request_api_version: 1,
        ..Default::default()
    };
    // Each has a group of its own, because the members of a group share equal subscriptions.
    let mut join = |group: usize| {
        let request = ConsumerGroupHeartbeatRequest {
            group_id: group.to_string().into(),
            member_id: "member".into(),
            rebalance_timeout_ms: 60_000,
            subscribed_topic_names: Some(vec!["orders".into(); 20_000]),
            topic_partitions: Some(Vec::new()),
            ..Default::default()
        };
        client.out.put_request(&header, &request).unwrap();
        let frame = runtime.block_on(client.exchange()).unwrap().unwrap();
        let response: ConsumerGroupHeartbeatResponse =
            decode_response(&frame, 1, &options).unwrap().1;
        assert_eq!(response.error_code, ErrorCode::NONE);
    };

    join(0);
    let held = usage(|| (1..=10).for_each(&mut join)).1.held;
    // The list in one request takes 480 KB.
    assert!(held < 300_000, "{held}");
}
