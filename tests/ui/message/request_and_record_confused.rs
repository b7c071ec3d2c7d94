//! The name and the other keys show that only the kind is wrong.

use kafka_wire::KafkaMessage;

#[derive(KafkaMessage)]
#[kafka(metadata, api_key = 900, versions = "0-3", flexible = "2+", response = PingResponse)]
pub struct PingRequest;

#[derive(KafkaMessage)]
#[kafka(response, api_key = 900, versions = "0-3", flexible = "2+")]
pub struct PingResponse;

#[derive(KafkaMessage)]
#[kafka(request, api_key = 1, versions = "0-3", flexible = "2+")]
pub struct PageRecord;

#[derive(KafkaMessage)]
#[kafka(records)]
pub enum Record {
    Page(PageRecord),
}

fn main() {}
