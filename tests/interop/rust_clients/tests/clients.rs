//! Typical tests by a user of rdkafka or rskafka. `docs/testing.md` quotes them.

use std::time::Duration;

use kafka_test_cluster::Cluster;
use kafka_test_cluster::kafka_wire::ErrorCode;
use kafka_test_cluster::kafka_wire::messages::ProduceRequest;
use rdkafka::consumer::{BaseConsumer, Consumer};
use rdkafka::producer::{BaseProducer, BaseRecord, FutureProducer, FutureRecord, Producer};
use rdkafka::{ClientConfig, Message};
use rskafka::client::ClientBuilder;
use rskafka::client::partition::{Compression, UnknownTopicHandling};

const TIMEOUT: Duration = Duration::from_secs(60);

#[tokio::test]
async fn a_record_is_sent_again_after_an_error() {
    let cluster = Cluster::builder().topic("orders", 1).start().unwrap();
    let fault = cluster.fault::<ProduceRequest>().error(ErrorCode::NOT_LEADER_OR_FOLLOWER);

    let mut config = ClientConfig::new();
    config.set("bootstrap.servers", cluster.bootstrap_servers());
    let producer: FutureProducer = config.create().unwrap();
    producer.send(FutureRecord::to("orders").key("key").payload("value"), None).await.unwrap();

    assert_eq!(fault.fired(), 1);
    assert_eq!(cluster.records("orders", 0).len(), 1);
}

#[tokio::test]
async fn rskafka_retries_produce_on_the_new_leader_after_a_move() {
    let cluster = Cluster::builder().nodes(3).topic("orders", 1).start().unwrap();
    let client = ClientBuilder::new(vec![cluster.address(1).to_string()]).build().await.unwrap();
    let orders = client.partition_client("orders", 0, UnknownTopicHandling::Error).await.unwrap();
    cluster.move_leader("orders", 0, 3);

    let (value, headers, timestamp) =
        (Some("value".into()), Default::default(), Default::default());
    let record = rskafka::record::Record { key: None, value, headers, timestamp };
    orders.produce(vec![record], Compression::NoCompression).await.unwrap();

    let nodes: Vec<_> = cluster.requests::<ProduceRequest>().iter().map(|of| of.node).collect();
    assert_eq!(nodes, [1, 3]);
}

fn consumer(cluster: &Cluster) -> BaseConsumer {
    let mut config = ClientConfig::new();
    config.set("bootstrap.servers", cluster.bootstrap_servers()).set("group.id", "billing");
    config.set("auto.offset.reset", "earliest").set("heartbeat.interval.ms", "100");
    let consumer: BaseConsumer = config.create().unwrap();
    consumer.subscribe(&["orders"]).unwrap();
    consumer
}

#[test]
fn a_consumer_joins_again_after_its_session_expired() {
    let cluster = Cluster::builder().topic("orders", 1).start().unwrap();
    let consumer = consumer(&cluster);
    cluster.wait_until_stable("billing", 1).blocking().unwrap();
    let before = cluster.group("billing").unwrap().epoch;

    cluster.advance(Duration::from_secs(60));
    while cluster.group("billing").is_none_or(|group| group.members == 0) {
        consumer.poll(Duration::from_millis(10));
    }

    cluster.wait_until_stable("billing", 1).blocking().unwrap();
    assert!(cluster.group("billing").unwrap().epoch > before);
}

#[test]
fn rdkafka_consumer_skips_records_of_an_aborted_transaction() {
    let cluster = Cluster::builder().topic("orders", 1).start().unwrap();
    let mut config = ClientConfig::new();
    config.set("bootstrap.servers", cluster.bootstrap_servers()).set("transactional.id", "shop");
    let producer: BaseProducer = config.create().unwrap();
    producer.init_transactions(TIMEOUT).unwrap();

    producer.begin_transaction().unwrap();
    producer.send(BaseRecord::to("orders").key("key").payload("aborted")).unwrap();
    producer.flush(TIMEOUT).unwrap();
    producer.abort_transaction(TIMEOUT).unwrap();
    cluster.append("orders", 0, ["visible"]);

    assert_eq!(cluster.records("orders", 0).len(), 2);
    let consumer = consumer(&cluster);
    // A poll also returns after a rebalance, without a record.
    let first = (0..3).find_map(|_| consumer.poll(TIMEOUT)).unwrap().unwrap();
    assert_eq!(first.payload(), Some(&b"visible"[..]));
}
