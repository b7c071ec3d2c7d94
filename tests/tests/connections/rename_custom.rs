//! Tests renaming in custom structs: copies of Kafka's messages, and structs with `skip` fields.
#![allow(clippy::indexing_slicing, clippy::unwrap_used, reason = "tests fail by panicking")]

use kafka_wire::gateway::{
    NameValue, Named, TopicNames, is_renamed, rename, rename_message, rename_record,
    versions_with_topic_names_by,
};
use kafka_wire::logs::LogRecord;
use kafka_wire::messages::{FetchRequest, FetchResponse, ProduceResponse, SCHEMAS, produce};
use kafka_wire::schemas::{OwnedMessage, OwnedStruct, OwnedType};
use kafka_wire::{
    DecodeOptions, ErrorCode, KafkaMessage, MessageKind, MessageSchema, VersionRange, inspect,
};
use uuid::Uuid;

fn prefix(name: &mut Named<'_>) {
    if let NameValue::Text(text) = &mut name.value {
        text.to_mut().insert_str(0, "p.");
    }
}

/// Lists what `rename` visits, as `describe` formats it.
fn visited(
    schema: &'static MessageSchema,
    version: i16,
    body: &[u8],
    describe: fn(&Named<'_>) -> String,
) -> Vec<String> {
    let mut visited = Vec::new();
    let mut visitor = |name: &mut Named<'_>| visited.push(describe(name));
    rename(schema, version, body, &DecodeOptions::new(), &mut visitor).unwrap();
    visited
}

/// A copy of a message with other names and without `entity`.
fn anonymous(schema: &MessageSchema) -> &'static MessageSchema {
    fn strip(schema: &mut OwnedStruct) {
        schema.name.insert_str(0, "Own");
        for field in &mut schema.fields {
            field.schema_name = format!("Own{}X", field.schema_name);
            field.entity_type = None;
            let ty = match &mut field.ty {
                OwnedType::Array(element) => element,
                ty => ty,
            };
            if let OwnedType::Struct(nested) = ty {
                strip(std::sync::Arc::make_mut(nested));
            }
        }
    }
    let mut copy = OwnedMessage::from(schema);
    strip(std::sync::Arc::make_mut(&mut copy.root));
    copy.leak()
}

#[test]
fn copy_of_any_api_message_with_other_names_is_visited_like_kafkas() {
    let describe =
        |name: &Named<'_>| format!("{:?} {:?} {:?}", name.entity, name.value, name.node_id);
    let mut count = 0;
    for kafka in SCHEMAS {
        // A sample Envelope holds no valid request.
        let is_api = matches!(kafka.kind, MessageKind::Request | MessageKind::Response);
        if !is_api || kafka.name() == "EnvelopeRequest" {
            continue;
        }
        let copy = anonymous(kafka);
        for version in kafka.versions.min()..=kafka.versions.max() {
            let body = inspect::sample(kafka, version).unwrap();
            let expected = visited(kafka, version, &body, describe);
            assert_eq!(visited(copy, version, &body, describe), expected, "{}", kafka.name());
            count += expected.len();
        }
    }
    assert!(count > 300, "{count}");
}

#[test]
fn topic_ids_are_recognized_in_a_copy_with_other_names() {
    let (request, response) = (anonymous(FetchRequest::SCHEMA), anonymous(FetchResponse::SCHEMA));
    assert_eq!(versions_with_topic_names_by(request, response), VersionRange::new(4, 12));

    use kafka_wire::messages::{MetadataResponse, metadata::MetadataResponseTopic};
    let topic = |name: &str, id, error_code| MetadataResponseTopic {
        name: Some(name.into()),
        topic_id: Uuid::from_u128(id),
        error_code,
        ..Default::default()
    };
    let topics = vec![topic("good", 7, ErrorCode::NONE), topic("failed", 8, ErrorCode(29))];
    let body = MetadataResponse { topics, ..Default::default() }.to_bytes(12).unwrap();
    let mut names = TopicNames::new();
    names.observe(anonymous(MetadataResponse::SCHEMA), 12, &body).unwrap();
    assert_eq!((names.id("good"), names.id("failed")), (Some(Uuid::from_u128(7)), None));
}

/// FindCoordinatorResponse, with a struct that Kafka does not have.
#[derive(Debug, KafkaMessage)]
#[kafka(response, api_key = 10, versions = "0", flexible = "none")]
struct Located {
    error: ErrorCode,
    node: i32,
    address: Address,
}

#[derive(Debug, KafkaMessage)]
struct Address {
    machine: String,
    socket: i32,
}

#[test]
fn visitor_sees_the_custom_fields_of_a_matching_struct() {
    let address = Address { machine: "b2".into(), socket: 9092 };
    let mut located = Located { node: 2, address, ..Default::default() };
    let describe =
        |name: &Named<'_>| format!("{} {:?} {:?}", name.field.name, name.entity, name.node_id);
    assert_eq!(
        visited(Located::SCHEMA, 0, &located.to_bytes(0).unwrap(), describe),
        ["node BrokerId None", "machine NodeHost Some(2)", "socket NodePort Some(2)"]
    );
    assert!(rename_message(&mut located, 0, &mut prefix).unwrap());
    assert_eq!(located.address.machine, "p.b2");

    let root = &Located::SCHEMA.root;
    assert_eq!([0, 1].map(|at| is_renamed(Located::SCHEMA, root, &root.fields[at])), [false, true]);
}

#[test]
fn custom_entities_tags_and_nulls_apply_in_a_matching_struct() {
    #[derive(Debug, KafkaMessage)]
    #[kafka(request, api_key = 12, versions = "4", flexible = "4+", private_tags)]
    #[kafka(response = kafka_wire::messages::HeartbeatResponse)]
    struct BeatRequest {
        team: Option<String>,
        generation: i32,
        #[kafka(entity = "transactionalId")]
        member: String,
        instance: Option<String>,
        #[kafka(tagged = 10000, versions = "4+", entity = "topicName")]
        hint: String,
    }
    for team in [Some("t"), None] {
        let (member, hint) = ("m".into(), "h".into());
        let mut beat =
            BeatRequest { team: team.map(Into::into), member, hint, ..Default::default() };
        assert!(rename_message(&mut beat, 4, &mut prefix).unwrap());
        assert_eq!(beat.team.as_deref(), team.and(Some("p.t")));
        assert_eq!((&*beat.member, &*beat.hint), ("p.m", "p.h"));
    }
}

#[test]
fn kafkas_tagged_fields_are_visited_even_if_the_copy_does_not_declare_them() {
    let mut copy = OwnedMessage::from(anonymous(ProduceResponse::SCHEMA));
    std::sync::Arc::make_mut(&mut copy.root).fields.retain(|field| field.tag.is_none());
    let endpoint =
        produce::NodeEndpoint { node_id: -1, host: "b2".into(), port: -1, ..Default::default() };
    let response = ProduceResponse { node_endpoints: vec![endpoint], ..Default::default() };
    let body = response.to_bytes(10).unwrap();
    assert_eq!(visited(copy.leak(), 10, &body, |name| format!("{:?}", name.entity)), ["NodeHost"]);
}

#[derive(Debug, KafkaMessage)]
#[kafka(metadata, api_key = 900, versions = "0", flexible = "0+")]
struct Job {
    #[kafka(entity = "topicName")]
    topic: String,
    #[kafka(skip)]
    owner: u64,
}

fn job() -> Job {
    Job { topic: "t".into(), owner: 7 }
}

#[test]
fn rename_message_keeps_skipped_fields() {
    let mut job = job();
    assert!(rename_message(&mut job, 0, &mut prefix).unwrap());
    assert_eq!((&*job.topic, job.owner), ("p.t", 7));
}

#[test]
fn renaming_fails_if_it_would_reset_a_skipped_field() {
    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "0+")]
    struct Queue {
        jobs: Vec<Job>,
    }
    let mut queue = Queue { jobs: vec![job()] };
    assert!(!rename_message(&mut queue, 0, &mut |_| {}).unwrap());
    let error = rename_message(&mut queue, 0, &mut prefix).unwrap_err();
    assert!(error.to_string().contains("would reset a `skip` field"), "{error}");
    assert_eq!((&*queue.jobs[0].topic, queue.jobs[0].owner), ("t", 7));

    #[derive(KafkaMessage)]
    #[kafka(records)]
    enum Entry {
        Job(Job),
    }
    let bytes = kafka_wire::logs::LogRecords::to_bytes(&Entry::Job(job()), 0).unwrap();
    let mut record: LogRecord<Entry> =
        kafka_wire::logs::LogRecords::from_bytes(None, bytes.value.as_ref()).unwrap();
    let error = rename_record(&mut record, &mut prefix).unwrap_err();
    assert!(error.to_string().contains("would reset a `skip` field"), "{error}");
}
