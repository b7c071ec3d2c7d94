//! Tests byte-rate quotas.
//!
//! A throttled connection pauses, so most requests get a new one. The clock runs meanwhile, so the rates
//! are low and the times are compared in whole minutes.

use std::time::Duration;

use kafka_wire::ErrorCode;
use kafka_wire::messages::alter_client_quotas::{OpData, RequestEntityData, RequestEntryData};
use kafka_wire::messages::share_fetch::{FetchPartition, FetchTopic};
use kafka_wire::messages::*;
use kafka_wire::records::BatchOptions;
use tokio::time::timeout;
use uuid::Uuid;

use crate::support::*;

const PRODUCED: &str = "producer_byte_rate";
const CONSUMED: &str = "consumer_byte_rate";
const ANY_CLIENT: Part = ("client-id", None);
const ANY_USER: Part = ("user", None);
const CLIENT: Part = ("client-id", Some("a"));
const USER: Part = ("user", Some("ANONYMOUS"));

/// The size of each record. At 100 bytes a second, it takes 10 minutes after the free ones.
const SIZE: usize = 120_000;

/// A type of entity with a name, or with its default.
type Part = (&'static str, Option<&'static str>);

/// A cluster whose clients may send 10 minutes' worth at once, and the id of its topic `orders`.
async fn start() -> (Cluster, Uuid) {
    let builder = Cluster::builder().config("quota.window.size.seconds", 60).topic("orders", 1);
    let cluster = builder.start().unwrap();
    let id = topic(&mut client(&cluster).await, "orders").await;
    (cluster, id)
}

async fn named(cluster: &Cluster, id: &str) -> Client {
    let mut client = Client::new(stream(cluster, 1).await, Some(id.into()));
    client.negotiate(&hello()).await.unwrap();
    client
}

/// Sets a quota, or removes it if `value` is 0.
pub(crate) async fn set_quota(cluster: &Cluster, entity: &[Part], key: &str, value: f64) {
    let parts = entity.iter().map(|&(kind, name)| RequestEntityData {
        entity_type: kind.into(),
        entity_name: name.map(Into::into),
        ..Default::default()
    });
    let ops = vec![OpData { key: key.into(), value, remove: value == 0.0, ..Default::default() }];
    let entries = vec![RequestEntryData { entity: parts.collect(), ops, ..Default::default() }];
    let request = AlterClientQuotasRequest { entries, ..Default::default() };
    let response = client(cluster).await.send(&request).await.unwrap();
    assert_eq!(response.entries[0].error_code, ErrorCode::NONE);
}

fn minutes(throttle_time_ms: i32) -> i32 {
    (throttle_time_ms + 50_000) / 60_000
}

/// Checks that the connection starts no request.
async fn assert_paused(mut client: Client) {
    assert!(timeout(Duration::from_millis(100), client.send(&hello())).await.is_err());
}

/// Produces one record, and returns for how many minutes the client is throttled.
async fn write(cluster: &Cluster, topic: Uuid, client_id: &str) -> i32 {
    let request = produce("", topic, batch(BatchOptions::new(), &[&"x".repeat(SIZE)]));
    let response = named(cluster, client_id).await.send(&request).await.unwrap();
    assert_eq!(response.responses[0].partition_responses[0].error_code, ErrorCode::NONE);
    minutes(response.throttle_time_ms)
}

#[tokio::test]
async fn most_specific_quota_applies_and_determines_who_shares_it() {
    let (cluster, id) = start().await;
    // Kafka's order, and whether another client id of the same user has the same meter.
    let order: [(&[Part], bool); 8] = [
        (&[USER, CLIENT], false),
        (&[USER, ANY_CLIENT], false),
        (&[USER], true),
        (&[ANY_USER, CLIENT], false),
        (&[ANY_USER, ANY_CLIENT], false),
        (&[ANY_USER], true),
        (&[CLIENT], false),
        (&[ANY_CLIENT], false),
    ];
    for (entity, _) in order {
        set_quota(&cluster, entity, PRODUCED, 1e9).await;
    }

    for (entity, is_shared) in order {
        set_quota(&cluster, entity, PRODUCED, 100.0).await;
        assert_eq!(write(&cluster, id, "a").await, 10, "{entity:?}");
        assert_eq!(write(&cluster, id, "b").await == 30, is_shared, "{entity:?}");
        set_quota(&cluster, entity, PRODUCED, 0.0).await;
        cluster.advance(Duration::from_hours(1));
    }
    assert_eq!(write(&cluster, id, "a").await, 0);
}

#[tokio::test]
async fn throttle_time_is_computed_from_the_current_quota() {
    let (cluster, id) = start().await;
    set_quota(&cluster, &[CLIENT], PRODUCED, 100.0).await;
    assert_eq!(write(&cluster, id, "a").await, 10);
    cluster.advance(Duration::from_secs(300));
    assert_eq!(write(&cluster, id, "a").await, 25);

    set_quota(&cluster, &[CLIENT], PRODUCED, 1000.0).await;
    assert_eq!(write(&cluster, id, "a").await, 0);
}

#[tokio::test]
async fn throttled_producer_and_consumer_connections_are_paused() {
    let (cluster, id) = start().await;
    for key in [PRODUCED, CONSUMED] {
        set_quota(&cluster, &[CLIENT], key, 100.0).await;
    }
    let (mut producer, mut consumer) = (named(&cluster, "a").await, named(&cluster, "a").await);
    producer
        .send(&produce("", id, batch(BatchOptions::new(), &[&"x".repeat(SIZE)])))
        .await
        .unwrap();
    consumer.send(&fetch(id, 0)).await.unwrap();
    tokio::join!(assert_paused(producer), assert_paused(consumer));
}

#[tokio::test]
async fn fetch_over_quota_returns_no_records_until_the_throttle_time_ends() {
    let (cluster, id) = start().await;
    set_quota(&cluster, &[CLIENT], CONSUMED, 100.0).await;
    for _ in 0..3 {
        assert_eq!(write(&cluster, id, "a").await, 0);
    }

    let read = async |client_id| {
        let response = named(&cluster, client_id).await.send(&fetch(id, 0)).await.unwrap();
        let partitions = response.responses.iter().flat_map(|topic| &topic.partitions);
        (partitions.flat_map(values).count(), minutes(response.throttle_time_ms))
    };
    assert_eq!([read("a").await, read("a").await, read("b").await], [(1, 10), (0, 10), (3, 0)]);
    cluster.advance(Duration::from_secs(630));
    assert_eq!(read("a").await, (1, 20));
}

#[tokio::test]
async fn consumer_quota_applies_to_share_fetch() {
    let (cluster, topic_id) = start().await;
    set_quota(&cluster, &[CLIENT], CONSUMED, 100.0).await;
    let join = ShareGroupHeartbeatRequest {
        group_id: "workers".into(),
        member_id: "member".into(),
        subscribed_topic_names: Some(vec!["orders".into()]),
        ..Default::default()
    };
    client(&cluster).await.send(&join).await.unwrap();

    let partitions = vec![FetchPartition::default()];
    let fetch = ShareFetchRequest {
        group_id: Some(join.group_id),
        member_id: Some(join.member_id),
        max_records: 100,
        topics: vec![FetchTopic { topic_id, partitions, ..Default::default() }],
        ..Default::default()
    };
    for expected in [(0, 0), (1, 10), (0, 10)] {
        let mut member = named(&cluster, "a").await;
        let response = member.send(&fetch).await.unwrap();
        let acquired = response.responses[0].partitions[0].acquired_records.len();
        assert_eq!((acquired, minutes(response.throttle_time_ms)), expected);
        if expected.1 > 0 {
            assert_paused(member).await;
        }
        write(&cluster, topic_id, "b").await;
    }
}
