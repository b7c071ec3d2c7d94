use kafka_wire::KafkaMessage;

#[derive(KafkaMessage)]
#[kafka(request, api_key = 900, versions = "0-1", flexible = "none", response = PingResponse)]
struct PingRequest;

#[derive(KafkaMessage)]
#[kafka(response, api_key = 900, versions = "0", flexible = "none")]
struct PingResponse;

fn main() {}
