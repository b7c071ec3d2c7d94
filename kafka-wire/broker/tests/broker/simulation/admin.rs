//! Simulated operators that create and delete topics, and delete records.

use std::assert_matches;
use std::sync::Arc;

use kafka_broker::Broker;
use kafka_wire::ErrorCode;
use kafka_wire::messages::alter_client_quotas::{OpData, RequestEntityData, RequestEntryData};
use kafka_wire::messages::create_topics::{CreatableTopic, CreatableTopicConfig};
use kafka_wire::messages::delete_topics::DeleteTopicState;
use kafka_wire::messages::{AlterClientQuotasRequest, CreateTopicsRequest, DeleteTopicsRequest};
use uuid::Uuid;

use super::history::TRIMMED;
use super::link::Link;
use super::world::World;
use crate::support::{
    NO_PRODUCER_ID, commit, delete_records, fetched_offset, list_offsets, metadata, offset_fetch,
    produce, produced, result,
};

pub(super) async fn create_topics(broker: &Broker) {
    broker.create_topic("orders", 2, &[]).await.unwrap();
    broker.create_topic(TRIMMED.0, 1, &[("retention.ms", "-1")]).await.unwrap();
    super::tables::create_topics(broker).await;
    super::retention::create_topics(broker).await;
}

/// Throttles all clients while there is trouble.
pub(super) async fn quotas(world: Arc<World>) {
    let mut link = Link::new(&world);
    let mut set = async |remove| {
        let op =
            |key: &str| OpData { key: key.into(), value: 4000.0, remove, ..Default::default() };
        let any_user = RequestEntityData {
            entity_type: "user".into(),
            entity_name: None,
            ..Default::default()
        };
        let ops = vec![op("producer_byte_rate"), op("consumer_byte_rate")];
        let entries = vec![RequestEntryData { entity: vec![any_user], ops, ..Default::default() }];
        let request = AlterClientQuotasRequest { entries, ..Default::default() };
        link.send_with_retries(&request, 1, |it| result(it.entries[0].error_code, ()))
            .await
            .unwrap();
    };

    set(!world.once_in(4)).await;
    while world.has_trouble() {
        world.pause(500..1000).await;
    }
    set(true).await;
}

/// Creates topics that stay, and one that it fills, deletes and creates again.
pub(super) async fn topics(world: Arc<World>) {
    let (mut link, mut reader) = (Link::new(&world), Link::new(&world));
    let (mut count, mut last_steps) = (world.history().first_number(), 0);
    let temporary = (if count == 0 { "temporary" } else { "temporary-again" }, 0);
    let mut deleted = Vec::new();
    while world.should_continue(&mut last_steps) {
        count += 1;
        let name = format!("kept-{count}");
        create(&mut link, &name, count).await;
        world.history().topics.insert(name, count.to_string());

        create(&mut link, temporary.0, 1).await;
        let id = id_of(&mut reader, temporary.0).await;
        assert!(!deleted.contains(&id), "a deleted topic is back");
        let end = reader
            .send_with_retries(&list_offsets(temporary, -1), 7, |it| {
                result(it.topics[0].partitions[0].error_code, it.topics[0].partitions[0].offset)
            })
            .await;
        let offset = reader
            .send_with_retries(&offset_fetch("temporary", temporary), 7, |it| fetched_offset(&it))
            .await;
        assert_eq!(
            (end, offset),
            (Ok(0), Ok(-1)),
            "a topic that is created again inherits something"
        );

        // By its id, so that a late request does not reach the next topic of this name.
        let mut request = produce(temporary, NO_PRODUCER_ID, None, world.now(), &["old"]);
        (request.topic_data[0].name, request.topic_data[0].topic_id) = (Default::default(), id);
        let _ = link.send_once(&request, 13, |it| result(produced(it).error_code, ())).await;
        let mut request = commit("temporary", temporary, 5);
        (request.topics[0].name, request.topics[0].topic_id) = (Default::default(), id);
        let _ = link.send_once(&request, 10, |_| Ok(())).await;

        let topics = vec![DeleteTopicState { name: None, topic_id: id, ..Default::default() }];
        let request = DeleteTopicsRequest { topics, ..Default::default() };
        let gone =
            link.send_with_retries(&request, 6, |it| result(it.responses[0].error_code, ())).await;
        assert_matches!(gone, Ok(()) | Err(ErrorCode::UNKNOWN_TOPIC_ID));
        deleted.push(id);
        world.pause(0..1000).await;
    }
}

async fn create(link: &mut Link, name: &str, segment_ms: u32) {
    let config = CreatableTopicConfig {
        name: "segment.ms".into(),
        value: Some(segment_ms.to_string().into()),
        ..Default::default()
    };
    let topic = CreatableTopic {
        name: name.into(),
        num_partitions: 1,
        replication_factor: 1,
        configs: vec![config],
        ..Default::default()
    };
    let request = CreateTopicsRequest { topics: vec![topic], ..Default::default() };
    let created =
        link.send_with_retries(&request, 7, |it| result(it.topics[0].error_code, ())).await;
    assert_matches!(created, Ok(()) | Err(ErrorCode::TOPIC_ALREADY_EXISTS));
}

pub(super) async fn id_of(reader: &mut Link, topic: &str) -> Uuid {
    let request = metadata(topic);
    let id = reader.send_with_retries(&request, 12, |it| {
        result(it.topics[0].error_code, it.topics[0].topic_id)
    });
    id.await.expect("an acknowledged topic is missing")
}

/// Moves the start of a partition to acknowledged records, also into their batches.
pub(super) async fn records(world: Arc<World>) {
    let mut link = Link::new(&world);
    let mut last_steps = 0;
    while world.should_continue(&mut last_steps) {
        world.pause(500..3000).await;
        let newest = world
            .history()
            .acknowledged
            .iter()
            .rfind(|(place, ..)| *place == TRIMMED)
            .map_or(0, |it| it.1);
        let offset = (newest + 1 - world.pick(0..8).cast_signed()).max(0);
        let requested = world.history().trimmed.1.max(offset);
        world.history().trimmed.1 = requested;

        let request = delete_records(TRIMMED, offset);
        let start = link.send_once(&request, 2, |it| {
            result(it.topics[0].partitions[0].error_code, it.topics[0].partitions[0].low_watermark)
        });
        if let Ok(start) = start.await {
            let mut history = world.history();
            assert!(
                (offset.max(history.trimmed.0)..=requested).contains(&start),
                "the log starts at {start}"
            );
            history.trimmed.0 = start;
        }
    }
}
