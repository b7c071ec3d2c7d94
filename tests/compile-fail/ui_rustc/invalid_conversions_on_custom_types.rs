#[derive(kafka_wire::KafkaMessage)]
struct Leader {
    id: i32,
}

#[derive(kafka_wire::KafkaMessage)]
struct Position {
    #[kafka(nullable = empty)]
    leader: Leader,
    #[kafka(with = kafka_wire::Millis, none = "never")]
    wait: Option<std::time::Duration>,
}

fn main() {}
