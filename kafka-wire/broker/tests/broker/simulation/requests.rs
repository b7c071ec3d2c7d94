//! Generated requests for every API, targeting existing resources. Whatever they store must load at
//! the next startup.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use kafka_wire::frame::{decode_request, decode_response};
use kafka_wire::inspect::{StructValue, Value, write};
use kafka_wire::messages::create_topics::CreatableTopic;
use kafka_wire::messages::{
    ApiVersionsRequest, CreateTopicsRequest, MetadataRequest, request_schema,
};
use kafka_wire::{ApiKey, ApiVersion, DecodeOptions};
use kafka_wire::{EntityType, FieldSchema, FieldType, MessageSchema, StructSchema};
use tokio::time::timeout;
use uuid::Uuid;

use super::fetch_rules;
use super::processes::Processes;
use super::state::{describe, until_transactions_end};
use super::world::World;
use crate::support::*;

const TOPICS: [&str; 6] = [
    "orders",
    "other",
    "__consumer_offsets",
    "__transaction_state",
    "__share_group_state",
    "__cluster_metadata",
];
const GROUPS: [&str; 4] = ["simple", "consumers", "queue", ""];
/// Texts that the fields of configs, ACLs and quotas accept.
const NAMES: [&str; 6] = [
    "cleanup.policy",
    "retention.ms",
    "max.message.bytes",
    "share.auto.offset.reset",
    "orders",
    "",
];
const VALUES: [&str; 5] = ["compact", "delete", "1", "earliest", ""];

/// What the requests aim at.
struct RequestGenerator {
    world: Arc<World>,
    topic_ids: Vec<Uuid>,
    /// The producer of the transactional id `app`, which has an open transaction.
    writer: Writer,
}

pub(super) async fn run(seed: u64) {
    let world = World::new(seed, true);
    let mut processes = Processes::new(&world);
    let config = || world.config().with_lease(Duration::ZERO);
    processes.start(config()).await;

    for _ in 0..3 {
        let generator = RequestGenerator::prepare(&world).await;
        let mut client = world.connect().unwrap();
        let mut apis = client.send(&ApiVersionsRequest::default(), 3).await.api_keys;
        // Many APIs need the topics that a few delete.
        apis.sort_by_cached_key(|_| world.pick(0..1000));
        for api in apis.iter().flat_map(|api| [api; 4]) {
            let schema = request_schema(ApiKey(api.api_key)).unwrap();
            let version = world.one_of(&Vec::from_iter(api.min_version..=api.max_version));
            let Some(frame) = generator.frame(schema, version) else { continue };
            match timeout(SECOND, client.send_frame(frame.clone())).await {
                Ok(Some(response)) if ApiKey(api.api_key) == ApiKey::FETCH => {
                    let options = DecodeOptions::new();
                    let request = Bytes::from(frame).slice(4..);
                    fetch_rules::check(
                        &decode_request(&request, &options).unwrap().1,
                        &decode_response(&response, version, &options).unwrap().1,
                    );
                }
                Ok(Some(_)) => {}
                _ => client = world.connect().unwrap(),
            }
        }

        // The members that have joined leave, which can change their groups.
        world.pause(70_000..70_001).await;
        timeout(HOUR, until_transactions_end(&world)).await.expect("a transaction hangs");
        let before = describe(&world).await;
        processes.crash();
        processes.start(config()).await;
        assert_eq!(describe(&world).await, before, "a restart has changed the state");
    }
}

impl RequestGenerator {
    /// Gives each coordinator some state. Earlier requests may make any of this fail.
    async fn prepare(world: &Arc<World>) -> Self {
        let mut client = world.connect().unwrap();
        let topic = CreatableTopic {
            name: "orders".into(),
            num_partitions: 2,
            replication_factor: 1,
            ..Default::default()
        };
        let create = CreateTopicsRequest { topics: vec![topic], ..Default::default() };
        client.send(&create, 7).await;
        client.send(&commit("simple", ("orders", 0), 1), 9).await;
        client.send(&consumer_join("consumers", "member", "orders"), 1).await;
        client.send(&share_join("queue", "member", "orders"), 1).await;

        let ids = client.send(&init(Some("app")), 5).await;
        let writer = Writer { id: ids.producer_id, epoch: ids.producer_epoch, sequence: 0 };
        client.send(&txn_offset_commit("app", writer, "simple", ("orders", 1), 1), 5).await;

        let topics =
            client.send(&MetadataRequest { topics: None, ..Default::default() }, 12).await.topics;
        let topic_ids = topics.iter().map(|topic| topic.topic_id).chain([Uuid::nil()]).collect();
        Self { world: Arc::clone(world), topic_ids, writer }
    }

    /// `None` for a version that is advertised only for old clients' sake.
    fn frame(&self, schema: &'static MessageSchema, version: ApiVersion) -> Option<Vec<u8>> {
        let body = write(schema, &self.structure(&schema.root, version), version);
        assert!(body.is_ok() || !schema.versions.contains(version), "{body:?}");

        // The header has the correlation id 0, an empty client id, and perhaps a count of tagged fields.
        let zeros = vec![0; 6 + usize::from(schema.is_flexible(version))];
        let key = schema.api_key.unwrap().to_be_bytes();
        let frame = [&key[..], &version.to_be_bytes(), &zeros, &body.ok()?].concat();
        Some([&u32::try_from(frame.len()).unwrap().to_be_bytes(), &frame[..]].concat())
    }

    fn structure(&self, schema: &'static StructSchema, version: ApiVersion) -> StructValue {
        let mut value = StructValue::new(schema);
        for (field, place) in value.fields_mut().filter(|it| it.0.versions.contains(version)) {
            *place = match field.is_nullable(version) && self.world.once_in(4) {
                true => Value::Null,
                false => self.value(field, &field.ty, version),
            };
        }
        value
    }

    fn value(&self, field: &FieldSchema, ty: &FieldType, version: ApiVersion) -> Value {
        let world = &self.world;
        match ty {
            FieldType::Array(element) => {
                let count = world.one_of(&[0, 1, 1, 1, 2, 2, 3]);
                Value::Array((0..count).map(|_| self.value(field, element, version)).collect())
            }
            FieldType::Struct(schema) => Value::Struct(self.structure(schema, version)),
            FieldType::Bool => Value::Bool(world.once_in(3)),
            FieldType::Float64 => Value::Float(world.one_of(&[1e9, 0.0, -1.0, f64::NAN])),
            FieldType::Uuid => Value::Uuid(world.one_of(&self.topic_ids)),
            FieldType::String => Value::Text(self.text(field).into()),
            FieldType::Bytes => Value::Bytes(vec![0; world.one_of(&[0, 1, 14, 32])]),
            FieldType::Records => {
                let mut request = produce(("", 0), NO_PRODUCER_ID, None, world.now(), &["value"]);
                let records = request.topic_data.remove(0).partition_data.remove(0).records;
                Value::Bytes(records.unwrap().as_bytes().to_vec())
            }
            _ => {
                let range = ty.range().unwrap();
                let is_extreme = world.once_in(30) && !field.name.contains("timeout");
                let extreme = world.one_of(&[*range.start(), *range.end()]);
                Value::Int(if is_extreme {
                    extreme
                } else {
                    self.number(field).clamp(*range.start(), *range.end())
                })
            }
        }
    }

    fn text(&self, field: &FieldSchema) -> &'static str {
        let choices: &[&str] = match field.name {
            _ if field.entity_type == Some(EntityType::TopicName) => &TOPICS,
            _ if field.entity_type == Some(EntityType::GroupId) => &GROUPS,
            _ if field.entity_type == Some(EntityType::TransactionalId) => {
                &["app", "app", "app", "new"]
            }
            "resource_name" => &[TOPICS[0], TOPICS[2], TOPICS[3], TOPICS[4], "queue", "1", ""],
            "member_id" => &["member", "member", ""],
            "protocol_type" => &["consumer", "other"],
            "principal" | "principal_filter" => &["User:alice"],
            "host" | "host_filter" => &["*"],
            "entity_type" => &["user", "client-id", "ip"],
            "key" => &["producer_byte_rate", "connection_creation_rate", "app"],
            "value" => &VALUES,
            _ => &NAMES,
        };
        self.world.one_of(choices)
    }

    fn number(&self, field: &FieldSchema) -> i64 {
        let choices: &[i64] = match field.name {
            name if name.ends_with("producer_id") => {
                &[self.writer.id, self.writer.id, self.writer.id, -1, 7]
            }
            name if name.ends_with("producer_epoch") => {
                &[self.writer.epoch.into(), self.writer.epoch.into(), -1, 9]
            }
            name if name.contains("timeout") => &[10_000, 10_000, 10_000, 0],
            "resource_type" => &[2, 2, 4, 32],
            "operation" | "permission_type" | "resource_pattern_type" => &[1, 3, 3],
            "iterations" => &[4096],
            _ => &[0, 0, 0, 1, 1, -1, 2],
        };
        self.world.one_of(choices)
    }
}
