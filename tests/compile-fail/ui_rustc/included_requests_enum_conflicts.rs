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

#[derive(KafkaMessage)]
#[kafka(requests)]
enum NothingToReplace {
    Groups(Groups),
    #[kafka(replaces)]
    Fetch(FetchRequest),
}

#[derive(KafkaMessage)]
#[kafka(requests)]
enum BothReplace {
    #[kafka(replaces)]
    Groups(Groups),
    #[kafka(replaces)]
    Heartbeat(HeartbeatRequest),
}

fn main() {}
