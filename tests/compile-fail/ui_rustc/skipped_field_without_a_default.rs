#[derive(kafka_wire::KafkaMessage)]
struct Position {
    #[kafka(skip)]
    received: std::time::Instant,
}

fn main() {}
