use kafka_wire::KafkaMessage;

#[derive(KafkaMessage)]
#[kafka(response, api_key = 900, versions = "0", flexible = "none", request = PingRequest)]
pub struct PingResponse;

fn main() {}
