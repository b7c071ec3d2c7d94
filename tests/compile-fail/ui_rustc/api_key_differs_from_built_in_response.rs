use kafka_wire::KafkaMessage;
use kafka_wire::messages::HeartbeatResponse;

#[derive(KafkaMessage)]
#[kafka(request, api_key = 13, versions = "0-3", flexible = "2+", response = HeartbeatResponse)]
struct BeatRequest;

fn main() {}
