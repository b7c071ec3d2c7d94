#[derive(kafka_wire::KafkaMessage)]
struct Timeouts {
    #[kafka(with = kafka_wire::Millis)]
    session: Option<std::time::Duration>,
}

fn main() {}
