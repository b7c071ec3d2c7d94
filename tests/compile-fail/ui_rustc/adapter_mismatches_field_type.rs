#[derive(kafka_wire::KafkaMessage)]
struct Timeouts {
    #[kafka(with = kafka_wire::Millis)]
    deadline: std::time::Instant,
}

fn main() {}
