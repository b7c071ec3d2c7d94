use kafka_wire::KafkaMessage;
use kafka_wire::messages::*;
use kafka_wire::server::*;

#[derive(KafkaMessage)]
#[kafka(requests)]
enum Groups {
    Heartbeat(HeartbeatRequest),
}

#[derive(KafkaMessage)]
#[kafka(requests)]
enum Api {
    Groups(Groups),
}

struct Store;

fn main() {
    let _ = Server::new::<Api, _>(Store);
}
