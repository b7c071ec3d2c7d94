//! Tests extending the broker, replacing its handlers, and calling it without a socket.

use std::sync::Arc;

use kafka_broker::__testing::{add_listener, add_node};
use kafka_broker::{Authorizer, Broker, Config, ErrorKind, MemoryStore, Operation, Target};
use kafka_wire::messages::*;
use kafka_wire::server::{Context, Handle, Reply};
use kafka_wire::{ApiKey, ErrorCode as E, FieldType, KafkaMessage, VersionRange};

use crate::support::*;

#[derive(KafkaMessage)]
#[kafka(requests)]
enum CustomApi {
    Metadata(MetadataRequest),
}

/// Refuses to list all topics, and passes other Metadata requests on to the broker.
struct NoListing(Broker);

impl Handle<MetadataRequest> for NoListing {
    async fn handle(&self, request: MetadataRequest, context: &Context) -> Reply<MetadataResponse> {
        match request.topics {
            None => Err(E::POLICY_VIOLATION.into()),
            Some(_) => self.0.handle(request, context).await,
        }
    }
}

#[tokio::test]
async fn embedder_can_override_and_disable_apis() {
    let broker = with_orders(MemoryStore::new(), config().set("node.id", 7)).await;
    let server = broker.server().with_apis::<CustomApi, _>(Arc::new(NoListing(broker.clone())));
    let server = server.with_versions(|api| {
        if api.api_key == ApiKey::DELETE_TOPICS { VersionRange::NONE } else { api.versions }
    });
    assert!(server.apis().all(|api| api.api_key != ApiKey::DELETE_TOPICS));

    let mut client = Client::of(&server);
    let all_topics = client.send(&MetadataRequest { topics: None, ..Default::default() }, 13).await;
    assert_eq!((all_topics.error_code, all_topics.topics.len()), (E::POLICY_VIOLATION, 0));
    let none =
        client.send(&MetadataRequest { topics: Some(Vec::new()), ..Default::default() }, 13).await;
    assert_eq!((none.brokers[0].node_id, none.brokers[0].port), (7, 9092));
}

struct ReadOnly;

impl Authorizer for ReadOnly {
    fn allows(&self, _: &Context, operation: Operation, target: Target<'_>) -> bool {
        operation == Operation::Read && target == Target::Topic("orders")
    }
}

#[tokio::test]
async fn authorizer_applies_to_clients_but_not_to_the_embedder() {
    let broker = with_orders(MemoryStore::new(), config().with_authorizer(ReadOnly)).await;
    let mut client = Client::of(&broker.server());
    let rejected = client.produce(&produce(("orders", 0), NO_PRODUCER_ID, None, 1, &["a"])).await;
    assert_eq!(rejected.error_code, E::TOPIC_AUTHORIZATION_FAILED);

    assert_eq!(broker.append("orders", 0, &[value("b")]).await.unwrap(), 0);
    assert_eq!(client.fetch(&fetch(("orders", 0), 0, false)).await.high_watermark, 1);
}

#[tokio::test]
async fn embedder_appends_and_reads_records_without_a_client() {
    let broker = with_orders(MemoryStore::new(), config()).await;
    let mut record = value("a");
    record.timestamp = 5;
    record.headers.push(("name".into(), None));
    assert_eq!(broker.append("orders", 1, &[value("first"), record.clone()]).await.unwrap(), 0);
    record.offset = 1;
    assert_eq!(broker.read("orders", 1, 1, 0).await.unwrap(), [record]);
    assert_eq!(broker.read_committed("orders", 1, 2, 1000).await.unwrap(), []);

    let code = |error: kafka_broker::Error| error.kind();
    assert_eq!(
        broker.read("orders", 1, 3, 0).await.map_err(code),
        Err(ErrorKind::Refused(E::OFFSET_OUT_OF_RANGE))
    );
    assert_eq!(
        broker.create_topic("orders", 1, &[]).await.map_err(code),
        Err(ErrorKind::Refused(E::TOPIC_ALREADY_EXISTS))
    );
}

#[tokio::test]
async fn invalid_config_fails_startup_with_an_explanation() {
    for (config, text) in [
        (Config::new("localhost"), "expected an address as HOST:PORT, found \"localhost\""),
        (config().set("num.partitions", 0), "num.partitions"),
    ] {
        let error = Broker::open(MemoryStore::new(), config).await.unwrap_err();
        assert_eq!(error.kind(), ErrorKind::Config);
        assert!(error.to_string().contains(text), "{error}");
    }
}

#[tokio::test]
async fn each_listener_advertises_its_own_address() {
    let config = Config::new("localhost:9092")
        .with_listener("inside", "kafka:29092")
        .with_listener("SIX", "[::1]:9094");
    let broker = with_orders(MemoryStore::new(), config).await;
    let find = FindCoordinatorRequest { key: "readers".into(), ..Default::default() };

    for (listener, host, port) in
        [("", "localhost", 9092), ("Inside", "kafka", 29092), ("SIX", "::1", 9094)]
    {
        let mut client = Client::of(&broker.server().with_listener_name(listener));
        let node = client.send(&metadata("orders"), 13).await.brokers.remove(0);
        let described = client.send(&DescribeClusterRequest::default(), 1).await.brokers.remove(0);
        let found = client.send(&find, 3).await;

        let advertised =
            [(node.host, node.port), (described.host, described.port), (found.host, found.port)];
        assert!(
            advertised.iter().all(|it| it.0 == host && it.1 == port),
            "{listener}: {advertised:?}"
        );
    }
}

fn has_port(ty: &FieldType) -> bool {
    match ty {
        FieldType::Struct(of) => {
            of.fields.iter().any(|it| it.schema_name == "Port" || has_port(&it.ty))
        }
        FieldType::Array(element) => has_port(element),
        _ => false,
    }
}

/// Sends a request, and checks that its answer has only addresses of the listener INSIDE.
async fn assert_inside_address<M: Sendable<Response: std::fmt::Debug>>(
    client: &mut Client,
    request: M,
    version: i16,
) -> ApiKey {
    let response = format!("{:?}", client.send(&request, version).await);
    assert!(response.contains("host: \"inside\", port: 29092"), "{response}");
    assert!(!response.contains("outside") && !response.contains("port: 9092"), "{response}");
    M::API_KEY
}

/// It takes two nodes, because most of these answers name only a leader that is another node.
#[tokio::test(start_paused = true)]
async fn every_response_advertises_the_address_of_the_listener_used() {
    let mut config = config().set("offsets.topic.replication.factor", 1);
    for _ in 0..2 {
        add_node(&mut config, "outside", 9092, Vec::new());
        add_listener(&mut config, "INSIDE", "inside", 29092);
    }
    let broker = with_orders(MemoryStore::new(), config).await;
    let topic_id = broker.topics().await.unwrap()[0].id;
    let server = broker.server().with_listener_name("1/INSIDE");
    let client = &mut Client::of(&server);

    let find = FindCoordinatorRequest { coordinator_keys: vec!["g".into()], ..Default::default() };
    let quorum = describe_quorum::RequestTopicData {
        topic_name: "__cluster_metadata".into(),
        partitions: vec![Default::default()],
        ..Default::default()
    };
    let quorum = DescribeQuorumRequest { topics: vec![quorum], ..Default::default() };
    let mut fetch = fetch(("", 1), 0, false);
    fetch.topics[0].topic_id = topic_id;

    let (group_id, member_id) = (Some("g".into()), Some("m".into()));
    let partitions = vec![share_fetch::FetchPartition { partition_index: 1, ..Default::default() }];
    let topics = vec![share_fetch::FetchTopic { topic_id, partitions, ..Default::default() }];
    let share =
        ShareFetchRequest { group_id, member_id, topics, max_records: 1, ..Default::default() };
    let batch = share_acknowledge::AcknowledgementBatch {
        acknowledge_types: vec![1],
        ..Default::default()
    };
    let partitions = vec![share_acknowledge::AcknowledgePartition {
        partition_index: 1,
        acknowledgement_batches: vec![batch],
        ..Default::default()
    }];
    let acknowledge = ShareAcknowledgeRequest {
        group_id: share.group_id.clone(),
        member_id: share.member_id.clone(),
        share_session_epoch: 1,
        topics: vec![share_acknowledge::AcknowledgeTopic {
            topic_id,
            partitions,
            ..Default::default()
        }],
        ..Default::default()
    };

    let checked_apis = [
        assert_inside_address(client, produce(("orders", 1), NO_PRODUCER_ID, None, 1, &["a"]), 12)
            .await,
        assert_inside_address(client, fetch, 16).await,
        assert_inside_address(client, metadata("orders"), 13).await,
        assert_inside_address(client, find, 6).await,
        assert_inside_address(client, quorum, 2).await,
        assert_inside_address(client, DescribeClusterRequest::default(), 2).await,
        assert_inside_address(client, share, 1).await,
        assert_inside_address(client, acknowledge, 1).await,
    ];
    let with_port = server.apis().filter(|api| has_port(&FieldType::Struct(&api.response.root)));
    assert_eq!(Vec::from_iter(with_port.map(|api| api.api_key)), checked_apis);
}

#[tokio::test]
async fn rejects_invalid_or_duplicate_listeners() {
    for (name, address, text) in [
        ("a/b", "a:1", "invalid listener"),
        ("ONE", "a:1", "two addresses"),
        ("b", "b", "HOST:PORT"),
    ] {
        let config = config().with_listener("one", "one:1").with_listener(name, address);
        let error = Broker::open(MemoryStore::new(), config).await.unwrap_err();
        assert!(error.kind() == ErrorKind::Config && error.to_string().contains(text), "{error}");
    }
}

#[tokio::test]
async fn internal_topics_have_one_read_only_partition_and_disk_size_is_unknown() {
    let broker = with_orders(MemoryStore::new(), config()).await;
    let mut client = Client::of(&broker.server());
    transactional(&mut client, "app").await;
    client.send(&share_join("queue", "member", "orders"), 1).await;
    for topic in ["__transaction_state", "__consumer_offsets", "__share_group_state"] {
        assert_eq!(client.send(&metadata(topic), 12).await.topics[0].partitions.len(), 1);
        let error = broker.append(topic, 0, &[value("x")]).await.unwrap_err();
        assert_eq!(error.kind(), ErrorKind::Refused(E::INVALID_TOPIC_EXCEPTION));
    }

    let directory = client.send(&DescribeLogDirsRequest::default(), 4).await.results.remove(0);
    assert_eq!((directory.total_bytes, directory.usable_bytes), (-1, -1));
}

#[tokio::test(start_paused = true)]
async fn a_new_group_waits_for_kafkas_default_initial_rebalance_delay() {
    let mut config = Config::new("localhost:9092");
    let clock = Clock::new();
    kafka_broker::__testing::simulate(&mut config, move || clock.now(), 1, 1 << 20);
    let broker = with_orders(MemoryStore::new(), config).await;
    let protocol =
        join_group::JoinGroupRequestProtocol { name: "range".into(), ..Default::default() };
    let join = JoinGroupRequest {
        group_id: "group".into(),
        session_timeout_ms: 30_000,
        rebalance_timeout_ms: 30_000,
        protocol_type: "custom".into(),
        protocols: vec![protocol],
        ..Default::default()
    };

    let began = tokio::time::Instant::now();
    assert_eq!(Client::of(&broker.server()).send(&join, 3).await.error_code, E::NONE);
    assert_eq!(began.elapsed().as_secs(), 3);
}
