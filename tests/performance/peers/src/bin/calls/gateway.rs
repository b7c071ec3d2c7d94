//! Error responses and renaming, which work on any API, against code for one API with
//! kafka-protocol.

use std::hint::black_box;

use bytes::{Bytes, BytesMut};
use kafka_protocol::messages::offset_commit_response::{
    OffsetCommitResponsePartition, OffsetCommitResponseTopic,
};
use kafka_protocol::messages::{self as protocol, TopicName};
use kafka_protocol::protocol::{Decodable, Encodable, StrBytes};
use ours::gateway::{NameValue, Refusal, rename};
use ours::messages::{OffsetCommitRequest, OffsetCommitResponse};
use ours::{DecodeOptions, EntityType, ErrorCode, KafkaMessage};
use peers::inputs::offset_commit;
use peers::row::{Input, PROTOCOL, Row, SCALES};

const VERSION: i16 = 9;
const CODE: ErrorCode = ErrorCode::GROUP_AUTHORIZATION_FAILED;
const PREFIX: &str = "tenant-7.";

pub fn time() {
    for scale in SCALES {
        let body = offset_commit(scale).to_bytes(VERSION).unwrap();
        let input = Input { name: "OffsetCommit v9", scale, bytes: body.len() };

        assert_eq!(reject(&body), reject_by_hand(&body));
        Row::new("Refusal::answer", input, || reject(black_box(&body)))
            .against(PROTOCOL, || reject_by_hand(black_box(&body)))
            .print();

        assert_eq!(add_prefix(&body), add_prefix_by_hand(&body));
        Row::new("gateway::rename", input, || add_prefix(black_box(&body)))
            .against(PROTOCOL, || add_prefix_by_hand(black_box(&body)))
            .print();
    }
}

fn reject(body: &Bytes) -> Bytes {
    let (request, response) = (OffsetCommitRequest::SCHEMA, OffsetCommitResponse::SCHEMA);
    let refusal = Refusal::new(CODE, None);
    refusal.answer(request, response, VERSION, body, &DecodeOptions::new()).unwrap().unwrap()
}

fn reject_by_hand(body: &Bytes) -> BytesMut {
    let request = protocol::OffsetCommitRequest::decode(&mut body.clone(), VERSION).unwrap();
    let topics = request.topics.into_iter().map(|topic| {
        let partitions = topic.partitions.iter().map(|partition| {
            OffsetCommitResponsePartition::default()
                .with_partition_index(partition.partition_index)
                .with_error_code(CODE.0)
        });
        OffsetCommitResponseTopic::default()
            .with_partitions(partitions.collect())
            .with_name(topic.name)
    });
    encode(&protocol::OffsetCommitResponse::default().with_topics(topics.collect()))
}

fn add_prefix(body: &Bytes) -> Bytes {
    let options = DecodeOptions::new();
    let renamed = rename(OffsetCommitRequest::SCHEMA, VERSION, body, &options, &mut |name| {
        if let (EntityType::TopicName, NameValue::Text(topic)) = (name.entity, &mut name.value) {
            *topic = [PREFIX, topic].concat().into();
        }
    });
    renamed.unwrap().unwrap()
}

fn add_prefix_by_hand(body: &Bytes) -> BytesMut {
    let mut request = protocol::OffsetCommitRequest::decode(&mut body.clone(), VERSION).unwrap();
    for topic in &mut request.topics {
        topic.name = TopicName(StrBytes::from_string([PREFIX, topic.name.as_str()].concat()));
    }
    encode(&request)
}

fn encode(message: &impl Encodable) -> BytesMut {
    let mut buf = BytesMut::with_capacity(message.compute_size(VERSION).unwrap());
    message.encode(&mut buf, VERSION).unwrap();
    buf
}
