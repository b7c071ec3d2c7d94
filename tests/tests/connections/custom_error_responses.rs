//! Tests error responses for structs that do not have Kafka's names.
#![allow(clippy::indexing_slicing, clippy::unwrap_used, reason = "tests fail by panicking")]

use std::sync::Arc;

use bytes::Bytes;
use kafka_wire::gateway::Refusal;
use kafka_wire::inspect::sample;
use kafka_wire::messages::{
    HeartbeatRequest, HeartbeatResponse, MetadataRequest, MetadataResponse, ProduceRequest,
    ProduceResponse, request_schema, response_schema,
};
use kafka_wire::schemas::{OwnedMessage, OwnedStruct, OwnedType};
use kafka_wire::{ApiKey, DecodeOptions, ErrorCode, KafkaMessage, MessageSchema};

use crate::counting::usage;

const OPTIONS: DecodeOptions = DecodeOptions::new();
const DENIED: ErrorCode = ErrorCode::TOPIC_AUTHORIZATION_FAILED;
const REFUSAL: Refusal<'_> = Refusal::new(DENIED, Some("no")).with_throttle_time_ms(50);

/// A copy of `schema` in which every struct and field has a new, unique name.
pub(crate) fn renamed(schema: &MessageSchema) -> &'static MessageSchema {
    fn rename(schema: &mut Arc<OwnedStruct>, name: &str) {
        let schema = Arc::make_mut(schema);
        schema.name = name.into();
        for (index, field) in schema.fields.iter_mut().enumerate() {
            field.name = format!("{name}_{index}");
            field.schema_name = field.name.clone();
            let ty = match &mut field.ty {
                OwnedType::Array(element) => &mut **element,
                ty => ty,
            };
            if let OwnedType::Struct(nested) = ty {
                rename(nested, &field.name);
            }
        }
    }
    let mut copy = OwnedMessage::from(schema);
    rename(&mut copy.root, schema.kind.as_str());
    copy.leak()
}

/// A request that has elements in its arrays, and expects a response.
fn sample_request(schema: &'static MessageSchema, version: i16) -> Bytes {
    let body = Bytes::copy_from_slice(&sample(schema, version).unwrap());
    if schema.api_key != Some(ApiKey::PRODUCE.0) {
        return body;
    }
    ProduceRequest::from_bytes(&body, version).unwrap().with_acks(1).to_bytes(version).unwrap()
}

#[test]
fn renamed_schemas_get_kafkas_error_response_in_every_version() {
    let mut versions = 0;
    for &key in ApiKey::ALL {
        let (request, response) = (request_schema(key).unwrap(), response_schema(key).unwrap());
        let (own_request, own_response) = (renamed(request), renamed(response));
        for version in key.versions().iter() {
            let body = sample_request(request, version);
            for refusal in [REFUSAL, Refusal::new(ErrorCode::UNSUPPORTED_VERSION, None)] {
                let answer =
                    |request, response| refusal.answer(request, response, version, &body, &OPTIONS);
                let expected = Ok(Some(answer(request, response).unwrap().unwrap()));
                assert_eq!(answer(own_request, own_response), expected, "{key} {version}");
                assert_eq!(answer(own_request, response), expected, "{key} {version}");
                assert_eq!(answer(request, own_response), expected, "{key} {version}");
            }
            versions += 1;
        }
    }
    assert_eq!(versions, 309);
}

#[test]
fn built_in_messages_skip_the_layout_comparison() {
    let allocations = |request| {
        usage(|| REFUSAL.answer(request, HeartbeatResponse::SCHEMA, 4, b"", &OPTIONS)).1.calls
    };
    assert!(allocations(HeartbeatRequest::SCHEMA) < allocations(renamed(HeartbeatRequest::SCHEMA)));
}

/// Declares `Ask` and its response `Reply` in one version, and `refuse`, which rejects an `Ask`.
macro_rules! declare {
    ($key:literal, $version:literal, $flexible:literal, $ask:tt => $reply:tt) => {
        #[derive(KafkaMessage)]
        #[kafka(request, api_key = $key, versions = $version, flexible = $flexible, response = Reply)]
        #[kafka(optimize_for = code_size, name = "AskRequest")]
        struct Ask $ask

        #[derive(Debug, PartialEq, KafkaMessage)]
        #[kafka(response, api_key = $key, versions = $version, flexible = $flexible)]
        #[kafka(optimize_for = code_size)]
        struct Reply $reply

        fn refuse(request: Ask) -> Result<Reply, String> {
            let version = Ask::SCHEMA.versions.min();
            let body = REFUSAL.answer_message(&request, version).map_err(|error| error.to_string())?;
            Ok(Reply::from_bytes(&body.unwrap(), version).unwrap())
        }
    };
}

#[derive(Debug, PartialEq, KafkaMessage)]
struct Item {
    key: Option<Bytes>,
}

#[derive(Debug, PartialEq, KafkaMessage)]
struct ItemResult {
    key: Option<Bytes>,
    error_code: ErrorCode,
}

#[test]
fn grouped_fields_and_wrapped_scalars_have_kafkas_layout() {
    #[derive(Debug, PartialEq, KafkaMessage)]
    struct Group {
        id: String,
    }
    #[derive(Debug, PartialEq, KafkaMessage)]
    struct Deleted {
        group: Group,
        status: i16,
    }
    declare!(42, "0", "none", { doomed: Vec<Group> } => { wait: i32, deleted: Vec<Deleted> });

    let group = || Group { id: "g".into() };
    let deleted = vec![Deleted { group: group(), status: DENIED.0 }];
    assert_eq!(refuse(Ask { doomed: vec![group()] }), Ok(Reply { wait: 50, deleted }));
}

#[test]
fn null_array_that_kafka_forbids_is_decoded_but_leaves_no_place_for_the_code() {
    #[derive(Debug, PartialEq, KafkaMessage)]
    struct Deleted {
        group: String,
        error_code: ErrorCode,
    }
    declare!(42, "0", "none", { groups: Option<Vec<String>> } => { wait: i32, groups: Vec<Deleted> });
    let error = refuse(Ask { groups: None }).unwrap_err();
    assert!(error.contains("only a null one"), "{error}");
}

#[test]
fn another_layout_under_kafkas_key_keeps_its_own_fields() {
    declare!(16, "1", "none", {} => { error: ErrorCode, throttle_time_ms: i32 });
    assert_eq!(refuse(Ask {}), Ok(Reply { error: DENIED, throttle_time_ms: 50 }));
}

#[test]
fn response_never_gets_a_null_that_it_cannot_decode() {
    declare!(36, "0", "none", { token: Bytes } => { error_code: ErrorCode, error_message: String, token: Bytes });
    assert_eq!(refuse(Ask::default()).unwrap().error_message, "no");
    let body = Refusal::new(DENIED, None).answer_message(&Ask::default(), 0).unwrap().unwrap();
    assert_eq!(Reply::from_bytes(&body, 0).unwrap().error_code, DENIED);
}

#[test]
fn tagged_error_message_of_a_fork_is_filled_in() {
    declare!(26, "3", "3+", { id: String, producer: i64, epoch: i16, commit: bool } => {
        throttle_time_ms: i32,
        error: ErrorCode,
        #[kafka(tagged = 0, versions = "3+")]
        error_message: String,
    });
    let expected = Reply { throttle_time_ms: 50, error: DENIED, error_message: "no".into() };
    assert_eq!(refuse(Ask::default()), Ok(expected));
}

#[test]
fn only_top_level_field_of_type_error_code_gets_the_code() {
    declare!(900, "0", "0+", { items: Vec<Item> } => {
        #[kafka(skip)]
        local: u8,
        items: Vec<ItemResult>,
        #[kafka(tagged = 0, optional)]
        failure: Option<ErrorCode>,
    });
    let reply = refuse(Ask { items: vec![Item::default()] }).unwrap();
    assert_eq!((reply.failure, reply.items[0].error_code), (Some(DENIED), DENIED));
}

#[test]
fn field_named_error_code_takes_precedence_over_the_type() {
    declare!(900, "0", "none", {} => { previous: ErrorCode, error_code: i16 });
    assert_eq!(refuse(Ask {}), Ok(Reply { previous: ErrorCode::NONE, error_code: DENIED.0 }));
}

#[test]
fn code_next_to_a_later_error_code_does_not_get_the_error() {
    declare!(900, "0-1", "none", {} => {
        #[kafka(versions = "1+", ignorable)]
        error_code: ErrorCode,
        last_failure: ErrorCode,
    });
    let error = refuse(Ask {}).unwrap_err();
    assert!(error.contains("no field can hold the error code"), "{error}");
}

#[test]
fn fails_if_no_field_can_hold_the_code() {
    declare!(900, "0", "none", {} => { read: ErrorCode, write: ErrorCode, nested: ItemResult });
    let error = refuse(Ask {}).unwrap_err();
    assert!(error.starts_with("Reply: no field can hold the error code; add `name = "), "{error}");
    assert!(Refusal::new(ErrorCode::NONE, None).answer_message(&Ask {}, 0).is_ok());
}

#[test]
fn fails_if_the_array_with_the_codes_matches_no_request_array() {
    declare!(900, "0", "none", { ids: Vec<i64> } => { results: Vec<ItemResult> });
    let error = refuse(Ask { ids: vec![1] }).unwrap_err();
    assert!(error.contains("matches no request array"), "{error}");

    let mut fork = OwnedMessage::from(renamed(ProduceRequest::SCHEMA));
    Arc::make_mut(&mut fork.root).fields[2].ty = OwnedType::Uint32;
    let fork = fork.leak();
    let body = sample_request(ProduceRequest::SCHEMA, 9);
    let error = REFUSAL.answer(fork, ProduceResponse::SCHEMA, 9, &body, &OPTIONS).unwrap_err();
    assert!(error.to_string().contains("matches no request array"), "{error}");
}

#[test]
fn echoes_bytes_and_accepts_a_request_without_elements() {
    declare!(900, "0", "0+", { items: Vec<Item>, keys: Vec<Bytes> } => {
        items: Vec<ItemResult>,
        keys: Vec<ItemResult>,
    });
    assert_eq!(refuse(Ask::default()), Ok(Reply::default()));

    let keys = [Some(Bytes::from("k")), Some(Bytes::new()), None];
    let request =
        Ask { items: keys.clone().map(|key| Item { key }).into(), keys: vec!["s".into()] };
    let result = |key| ItemResult { key, error_code: DENIED };
    let expected = Reply { items: keys.map(result).into(), keys: vec![result(Some("s".into()))] };
    assert_eq!(refuse(request), Ok(expected));
}

#[test]
fn request_for_all_topics_gets_kafkas_response_by_name() {
    let mut fork = OwnedMessage::from(MetadataResponse::SCHEMA);
    let fields = &mut Arc::make_mut(&mut fork.root).fields;
    fields.iter_mut().find(|field| field.name == "brokers").unwrap().ty =
        OwnedType::Array(Box::new(OwnedType::Int32));
    let fork = fork.leak();

    let request = MetadataRequest { topics: None, ..Default::default() };
    for version in 1..=12 {
        let body = request.to_bytes(version).unwrap();
        let response = REFUSAL.answer(MetadataRequest::SCHEMA, fork, version, &body, &OPTIONS);
        assert_eq!(response.unwrap(), REFUSAL.answer_message(&request, version).unwrap());
    }
}

#[test]
fn absent_tagged_array_is_an_empty_request() {
    declare!(900, "0", "0+", { #[kafka(tagged = 0)] items: Vec<Item> } => { results: Vec<ItemResult> });
    assert_eq!(refuse(Ask::default()), Ok(Reply::default()));
    let reply = refuse(Ask { items: vec![Item::default()] }).unwrap();
    assert_eq!(reply.results[0].error_code, DENIED);
}

#[test]
fn array_with_the_codes_mirrors_the_similar_array_that_has_elements() {
    declare!(900, "0", "0+", { puts: Vec<Item>, deletes: Vec<Item>, options: Vec<i32> } => {
        results: Vec<ItemResult>,
    });
    let reply = refuse(Ask { deletes: vec![Item::default()], ..Ask::default() }).unwrap();
    assert_eq!(reply.results, [ItemResult { key: None, error_code: DENIED }]);
    assert_eq!(refuse(Ask { options: vec![1], ..Ask::default() }), Ok(Reply::default()));
}

#[test]
fn tagged_top_level_code_does_not_replace_the_codes_of_the_elements() {
    declare!(900, "0", "0+", { items: Vec<Item> } => {
        items: Vec<ItemResult>,
        #[kafka(tagged = 0)]
        error_code: ErrorCode,
    });
    let items = vec![ItemResult { key: None, error_code: DENIED }];
    let reply = refuse(Ask { items: vec![Item::default()] });
    assert_eq!(reply, Ok(Reply { items, error_code: DENIED }));
}

#[test]
fn error_mentions_null_if_a_missing_option_changes_kafkas_layout() {
    declare!(36, "0", "none", { token: Bytes } => { status: i16, message: String, token: Bytes });
    let error = refuse(Ask::default()).unwrap_err();
    assert!(error.contains("an `Option` wherever its response allows null"), "{error}");
}

#[test]
fn denied_fetch_with_another_layout_keeps_its_top_level_code() {
    declare!(1, "12", "0+", { topics: Vec<Item> } => { error_code: ErrorCode, data: Vec<i64> });
    let mut response = OwnedMessage::from(Reply::SCHEMA);
    Arc::make_mut(&mut response.root).name = "FetchResponse".into();
    let request = Ask { topics: vec![Item::default()] };
    let body = request.to_bytes(12).unwrap();
    let reply = REFUSAL.answer(Ask::SCHEMA, response.leak(), 12, &body, &OPTIONS).unwrap().unwrap();
    assert_eq!(Reply::from_bytes(&reply, 12).unwrap().error_code, DENIED);
    assert_eq!(refuse(request).unwrap().error_code, DENIED);
}

#[test]
fn identifiers_are_echoed_despite_another_name_or_a_default() {
    #[derive(KafkaMessage)]
    struct Asked {
        topic: String,
        limit: i32,
        partition: i32,
    }
    #[derive(Debug, PartialEq, KafkaMessage)]
    struct Told {
        name: String,
        error_code: ErrorCode,
        count: i32,
        #[kafka(default = -1)]
        partition_index: i32,
    }
    declare!(900, "0", "0+", { items: Vec<Asked> } => { items: Vec<Told> });

    let items = vec![Asked { topic: "t".into(), limit: 9, partition: 3 }];
    let told = Told { name: "t".into(), error_code: DENIED, count: 0, partition_index: 3 };
    assert_eq!(refuse(Ask { items }), Ok(Reply { items: vec![told] }));
}

#[test]
fn nested_identifier_and_scalar_partition_are_echoed() {
    #[derive(KafkaMessage)]
    struct Asked {
        item: Item,
        partitions: Vec<i32>,
    }
    #[derive(Debug, PartialEq, KafkaMessage)]
    struct Told {
        item: Item,
        partitions: Vec<Partition>,
    }
    #[derive(Debug, PartialEq, KafkaMessage)]
    struct Partition {
        error_code: ErrorCode,
        epoch: i32,
        index: i32,
    }
    declare!(900, "0", "0+", { items: Vec<Asked> } => { items: Vec<Told> });

    let item = || Item { key: Some("k".into()) };
    let partitions = vec![Partition { error_code: DENIED, epoch: 0, index: 3 }];
    let reply = refuse(Ask { items: vec![Asked { item: item(), partitions: vec![3] }] });
    assert_eq!(reply, Ok(Reply { items: vec![Told { item: item(), partitions }] }));
}

#[derive(KafkaMessage)]
struct Move {
    from: i32,
    to: i32,
}

#[test]
fn fails_if_the_identifier_is_ambiguous() {
    #[derive(Debug, PartialEq, KafkaMessage)]
    struct Moved {
        shard: i32,
        error_code: ErrorCode,
    }
    declare!(900, "0", "0+", { moves: Vec<Move> } => { moves: Vec<Moved> });
    let error = refuse(Ask { moves: vec![Move { from: 3, to: 4 }] }).unwrap_err();
    assert!(error.contains("cannot tell which field identifies"), "{error}");
}

#[test]
fn results_that_are_matched_by_position_keep_their_defaults() {
    #[derive(Debug, PartialEq, KafkaMessage)]
    struct Moved {
        error_code: ErrorCode,
        records: i32,
    }
    declare!(900, "0", "0+", { moves: Vec<Move> } => { moves: Vec<Moved> });
    let reply = refuse(Ask { moves: vec![Move { from: 3, to: 4 }] });
    assert_eq!(reply, Ok(Reply { moves: vec![Moved { error_code: DENIED, records: 0 }] }));
}

#[test]
fn partition_is_echoed_only_into_a_field_that_can_identify_it() {
    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 900, versions = "0-3", flexible = "none", response = FindResponse)]
    struct FindRequest {
        places: Vec<Place>,
    }
    #[derive(KafkaMessage)]
    struct Place {
        topic: String,
        partition: i32,
    }
    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 900, versions = "0-3", flexible = "none")]
    struct FindResponse {
        places: Vec<Found>,
    }
    #[derive(KafkaMessage)]
    struct Found {
        topic: String,
        #[kafka(versions = "0")]
        leader_id: i32,
        #[kafka(versions = "1")]
        epoch: i32,
        #[kafka(versions = "2", entity = "brokerId")]
        owner: i32,
        #[kafka(versions = "3")]
        shard_id: i32,
        error_code: ErrorCode,
    }

    let request = FindRequest { places: vec![Place { topic: "orders".into(), partition: 5 }] };
    for (version, echoed) in [(0, 0), (1, 0), (2, 0), (3, 5)] {
        let body = REFUSAL.answer_message(&request, version).unwrap().unwrap();
        let found = FindResponse::from_bytes(&body, version).unwrap().places.remove(0);
        assert_eq!((&*found.topic, found.error_code), ("orders", DENIED));
        assert_eq!([found.leader_id, found.epoch, found.owner, found.shard_id], [0, 0, 0, echoed]);
    }
}

#[test]
fn elements_with_only_a_result_get_the_error_by_position() {
    #[derive(Debug, PartialEq, KafkaMessage)]
    struct Place {
        partition: i32,
    }
    #[derive(Debug, PartialEq, KafkaMessage)]
    struct Found {
        error_code: ErrorCode,
        leader_id: i32,
    }
    declare!(900, "0", "none", { places: Vec<Place> } => { places: Vec<Found> });
    let reply = refuse(Ask { places: vec![Place { partition: 5 }] });
    assert_eq!(reply, Ok(Reply { places: vec![Found { error_code: DENIED, leader_id: 0 }] }));
}

#[test]
fn identifier_is_echoed_into_a_field_whose_name_only_resembles_a_result() {
    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 900, versions = "0-3", flexible = "none", response = DropResponse)]
    struct DropRequest {
        items: Vec<Item>,
    }
    #[derive(KafkaMessage)]
    struct Item {
        name: String,
    }
    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 900, versions = "0-3", flexible = "none")]
    struct DropResponse {
        items: Vec<Dropped>,
    }
    #[derive(KafkaMessage)]
    struct Dropped {
        #[kafka(versions = "0")]
        portfolio: String,
        #[kafka(versions = "1")]
        leaderboard_id: String,
        #[kafka(versions = "2")]
        host_name: String,
        #[kafka(versions = "3")]
        leader_host: String,
        error_code: ErrorCode,
    }

    let request = DropRequest { items: vec![Item { name: "first".into() }] };
    for (version, echoed) in [(0, "first"), (1, "first"), (2, "first")] {
        let body = REFUSAL.answer_message(&request, version).unwrap().unwrap();
        let item = DropResponse::from_bytes(&body, version).unwrap().items.remove(0);
        let texts = [item.portfolio, item.leaderboard_id, item.host_name, item.leader_host];
        assert_eq!(texts.concat(), echoed, "version {version}");
    }
    let error = REFUSAL.answer_message(&request, 3).unwrap_err().to_string();
    assert!(error.contains("cannot tell which field identifies"), "{error}");
}
