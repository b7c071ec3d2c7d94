//! Tests that the client never drops the name or id of a topic.
#![allow(clippy::indexing_slicing, clippy::unwrap_used, reason = "tests fail by panicking")]

use std::assert_matches;

use bytes::{Buf, Bytes};
use kafka_wire::client::{Client, ClientError};
use kafka_wire::frame::{RequestFrame, SendBuffer};
use kafka_wire::messages::delete_topics::DeleteTopicState;
use kafka_wire::messages::fetch::{FetchTopic, ForgottenTopic, ReplicaState};
use kafka_wire::messages::metadata::MetadataRequestTopic;
use kafka_wire::messages::offset_commit::OffsetCommitRequestTopic;
use kafka_wire::messages::offset_fetch::{OffsetFetchRequestGroup, OffsetFetchRequestTopics};
use kafka_wire::messages::produce::{PartitionProduceData, TopicProduceData};
use kafka_wire::messages::txn_offset_commit::TxnOffsetCommitRequestTopic;
use kafka_wire::messages::{
    DeleteTopicsRequest, DeleteTopicsResponse, FetchRequest, MetadataRequest, OffsetCommitRequest,
    OffsetFetchRequest, ProduceRequest, ProduceResponse, TxnOffsetCommitRequest,
};
use kafka_wire::uuid::Uuid;
use kafka_wire::{Codec, KafkaMessage, KafkaString, Request, VersionRange};

use crate::counting::usage;

const ID: Uuid = Uuid::from_u128(7);
const NO_ID: Uuid = Uuid::nil();

fn client<M: Request>(server: VersionRange) -> Client {
    let mut client = Client::new(None);
    client.set_supported([(M::API_KEY, server)].into_iter().collect());
    client
}

/// The version that the client picks for a server with these versions; `None` if it refuses.
fn picked<M: Request + for<'de> Codec<'de>>(request: &M, server: &str) -> Option<i16> {
    let (mut client, mut out) = (client::<M>(server.parse().unwrap()), SendBuffer::new());
    match client.enqueue(request, &mut out) {
        Ok(call) => Some(call.version()),
        Err(error) => {
            assert_matches!(error, ClientError::TopicsLost { .. }, "{error}");
            assert_eq!((out.remaining(), client.in_flight()), (0, 0));
            None
        }
    }
}

/// Checks an API whose `last` version with names is followed by versions with ids.
fn check<M: Request + for<'de> Codec<'de>>(last: i16, request: impl Fn(KafkaString, Uuid) -> M) {
    let newest = Some(M::SCHEMA.versions.max());
    let (named, with_id) = (request("t".into(), NO_ID), request("".into(), ID));
    let both = request("t".into(), ID);
    let (old, new) = (format!("0-{last}"), format!("{}+", last + 1));
    let picks = |server| [&named, &with_id, &both].map(|request| picked(request, server));
    assert_eq!(picks("0+"), [Some(last), newest, newest], "{}", M::API_KEY);
    assert_eq!(picks(&old), [Some(last), None, Some(last)], "{}", M::API_KEY);
    assert_eq!(picks(&new), [None, newest, newest], "{}", M::API_KEY);
    // Nothing is lost from a topic that has neither; the server answers with an error.
    assert_eq!(picked(&request("".into(), NO_ID), "0+"), newest);

    let (mut client, mut out) = (client::<M>(VersionRange::ALL), SendBuffer::new());
    assert!(client.enqueue_at(&named, last + 1, &mut out).is_err());
    assert!(client.enqueue_from(&named, last + 1, &mut out).is_err());
    assert!(client.enqueue_at(&with_id, last, &mut out).is_err());
    assert!(!out.has_remaining());
}

fn produce(acks: i16, topics: &[(&str, Uuid)], records: &Bytes) -> ProduceRequest {
    let partition =
        PartitionProduceData { records: Some(records.clone().into()), ..Default::default() };
    let topics = topics.iter().map(|(name, topic_id)| TopicProduceData {
        name: (*name).into(),
        topic_id: *topic_id,
        partition_data: vec![partition.clone()],
        ..Default::default()
    });
    ProduceRequest { acks, topic_data: topics.collect(), ..Default::default() }
}

#[test]
fn client_picks_a_version_that_keeps_the_topic_name_or_id() {
    check(12, |name, id| produce(1, &[("first", ID), (&name, id)], &"records".into()));
    check(12, |name, id| produce(1, &[("first", ID), (&name, id)], &vec![0; 5000].into()));
    check(12, |topic, topic_id| FetchRequest {
        topics: vec![FetchTopic { topic, topic_id, ..Default::default() }],
        ..Default::default()
    });
    check(12, |topic, topic_id| FetchRequest {
        forgotten_topics_data: vec![ForgottenTopic { topic, topic_id, ..Default::default() }],
        ..Default::default()
    });
    check(9, |name, topic_id| OffsetCommitRequest {
        topics: vec![OffsetCommitRequestTopic { name, topic_id, ..Default::default() }],
        ..Default::default()
    });
    check(9, |name, topic_id| {
        let topics = Some(vec![OffsetFetchRequestTopics { name, topic_id, ..Default::default() }]);
        let groups = vec![OffsetFetchRequestGroup { topics, ..Default::default() }];
        OffsetFetchRequest { groups, ..Default::default() }
    });
    check(5, |name, topic_id| TxnOffsetCommitRequest {
        topics: vec![TxnOffsetCommitRequestTopic { name, topic_id, ..Default::default() }],
        ..Default::default()
    });
}

#[test]
fn metadata_and_delete_topics_use_a_version_that_encodes_the_topic_name_or_id() {
    let old = DeleteTopicsRequest { topic_names: vec!["t".into()], ..Default::default() };
    assert_eq!((picked(&old, "0+"), picked(&old, "6+")), (Some(5), None));
    let topics = vec![DeleteTopicState { name: Some("t".into()), ..Default::default() }];
    assert_eq!(picked(&DeleteTopicsRequest { topics, ..Default::default() }, "0+"), Some(6));

    let metadata = |name: &str, topic_id| {
        let topic =
            MetadataRequestTopic { name: Some(name.into()), topic_id, ..Default::default() };
        MetadataRequest { topics: Some(vec![topic]), ..Default::default() }
    };
    assert_eq!(picked(&metadata("t", NO_ID), "0+"), Some(13));
    assert_eq!(picked(&metadata("", ID), "0-9"), None);
}

#[test]
fn metadata_and_delete_topics_errors_do_not_suggest_both_name_and_id() {
    let request = DeleteTopicsRequest { topic_names: vec!["t".into()], ..Default::default() };
    let mut client = client::<DeleteTopicsRequest>("6+".parse().unwrap());
    let error = client.enqueue(&request, &mut SendBuffer::new()).unwrap_err().to_string();
    assert!(error.ends_with("with either its name or its id"), "{error}");

    let topic = MetadataRequestTopic { topic_id: ID, ..Default::default() };
    let request = MetadataRequest { topics: Some(vec![topic]), ..Default::default() };
    let mut client = self::client::<MetadataRequest>("0-9".parse().unwrap());
    let error = client.enqueue(&request, &mut SendBuffer::new()).unwrap_err().to_string();
    assert!(error.ends_with("set only the name of each topic"), "{error}");
}

#[test]
fn custom_api_uses_a_version_that_keeps_the_topic_name_or_id() {
    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 900, versions = "0-3", flexible = "1+", response = SizeResponse)]
    struct SizeRequest {
        topics: Vec<Topic>,
    }
    #[derive(KafkaMessage)]
    struct Topic {
        #[kafka(versions = "0-1", ignorable, entity = "topicName")]
        name: KafkaString,
        #[kafka(versions = "2+", ignorable)]
        id: Uuid,
    }
    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 900, versions = "0-3", flexible = "1+")]
    struct SizeResponse;

    check(1, |name, id| SizeRequest { topics: vec![Topic { name, id }] });
}

#[test]
fn enqueue_fails_if_no_version_fits_every_topic_and_field() {
    let mixed = produce(1, &[("t", NO_ID), ("", ID)], &Bytes::new());
    let mut client = client::<ProduceRequest>(VersionRange::ALL);
    assert_eq!(
        client.enqueue(&mixed, &mut SendBuffer::new()).unwrap_err().to_string(),
        "a topic cannot be identified in version 13 of Produce; set both the name and the id of each topic"
    );
    // `replica_state` needs version 15.
    let request = FetchRequest {
        replica_state: ReplicaState { replica_id: 1, ..Default::default() },
        topics: vec![FetchTopic { topic: "t".into(), ..Default::default() }],
        ..Default::default()
    };
    let mut client = self::client::<FetchRequest>(VersionRange::ALL);
    assert!(client.enqueue(&request, &mut SendBuffer::new()).is_err());
}

#[test]
fn acks_0_produce_keeps_the_topic_name_and_copies_no_records() {
    let request = produce(0, &[("orders", NO_ID)], &Bytes::from(vec![7; 1 << 20]));
    let (mut client, mut out) = (client::<ProduceRequest>(VersionRange::ALL), SendBuffer::new());
    let (result, used) = usage(|| client.put_one_way(&request, &mut out));
    result.unwrap();
    assert!(used.peak < 16 << 10, "{used:?}");
    let frame = RequestFrame::from_bytes(&out.copy_to_bytes(out.remaining())).unwrap();
    assert_eq!(frame.message::<ProduceRequest>().unwrap(), request);
}

#[test]
fn custom_produce_needs_no_entity_on_the_topic_name() {
    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 0, versions = "3-13", flexible = "9+", response = ProduceResponse)]
    struct WriteRequest {
        transaction: Option<KafkaString>,
        acks: i16,
        timeout: i32,
        targets: Vec<Target>,
    }
    #[derive(KafkaMessage)]
    struct Target {
        #[kafka(versions = "0-12", ignorable)]
        label: KafkaString,
        #[kafka(versions = "13+", ignorable)]
        id: Uuid,
        batches: Vec<PartitionProduceData>,
    }

    check(12, |label, id| WriteRequest {
        transaction: Some("x".into()),
        acks: 1,
        timeout: 0,
        targets: vec![Target { label, id, batches: Vec::new() }],
    });
}

#[test]
fn custom_delete_topics_needs_no_entity_on_the_topic_names() {
    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 20, versions = "1-6", flexible = "4+", response = DeleteTopicsResponse)]
    struct DeleteRequest {
        #[kafka(versions = "6+")]
        targets: Vec<Target>,
        #[kafka(versions = "0-5", ignorable)]
        labels: Vec<KafkaString>,
        timeout: i32,
    }
    #[derive(KafkaMessage)]
    struct Target {
        label: Option<KafkaString>,
        id: Uuid,
    }

    let by_label = DeleteRequest { labels: vec!["t".into()], ..Default::default() };
    assert_eq!((picked(&by_label, "0+"), picked(&by_label, "6+")), (Some(5), None));
    let targets = vec![Target { label: Some("t".into()), id: NO_ID }];
    assert_eq!(picked(&DeleteRequest { targets, ..Default::default() }, "0+"), Some(6));
}
