use kafka_wire::KafkaMessage;
use kafka_wire::messages::*;

#[derive(KafkaMessage)]
#[kafka(requests)]
enum Groups {
    Heartbeat(HeartbeatRequest),
}

#[derive(KafkaMessage)]
#[kafka(requests)]
enum Twice {
    Groups(Groups),
    Heartbeat(HeartbeatRequest),
}

#[derive(KafkaMessage)]
#[kafka(requests)]
enum Narrowed {
    #[kafka(versions = "1+")]
    Groups(Groups),
}

fn main() {}
