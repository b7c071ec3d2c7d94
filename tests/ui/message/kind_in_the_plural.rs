//! The other keys show that each struct is one message.

use kafka_wire::KafkaMessage;

#[derive(KafkaMessage)]
#[kafka(requests, api_key = 900, versions = "0-3", flexible = "2+", response = PingResponse)]
pub struct PingRequest;

#[derive(KafkaMessage)]
#[kafka(response, api_key = 900, versions = "0-3", flexible = "2+")]
pub struct PingResponse;

#[derive(KafkaMessage)]
#[kafka(records, api_key = 1, versions = "0-3", flexible = "2+")]
pub struct OffsetValue;

#[derive(KafkaMessage)]
#[kafka(records, api_key = 2, versions = "0-3", flexible = "2+")]
pub struct Offset;

#[derive(KafkaMessage)]
#[kafka(metadata, records, api_key = 3, versions = "0-3", flexible = "2+")]
pub struct TopicRecord;

#[derive(KafkaMessage)]
#[kafka(headers, versions = "0-3", flexible = "2+")]
pub struct Envelope;

fn main() {}
