use kafka_wire::KafkaMessage;

#[derive(KafkaMessage)]
#[kafka(request, api_key = 900, versions = "0-2", flexible = "2+", response = PingResponse)]
#[kafka(header_versions = "0-1: 0, 2+: 1")]
pub struct PingRequest;

#[derive(KafkaMessage)]
#[kafka(response, api_key = 900, versions = "0-2", flexible = "2+")]
#[kafka(header_versions = "0-1: 1, 2+: 2")]
pub struct PingResponse;

fn main() {}
