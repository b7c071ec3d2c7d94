use kafka_wire::KafkaMessage;
use kafka_wire::messages::HeartbeatResponse;

#[derive(KafkaMessage)]
#[kafka(request, api_key = 12, versions = "0-3", flexible = "2+", response = HeartbeatResponse)]
#[kafka(broker, header_version = 2)]
struct BeatRequest {
    #[kafka(flexible)]
    id: String,
    #[kafka(entity)]
    topic: String,
    #[kafka(records)]
    batches: Vec<u8>,
}

#[derive(KafkaMessage)]
#[kafka(std_traits)]
struct Id(i32);

fn main() {}
