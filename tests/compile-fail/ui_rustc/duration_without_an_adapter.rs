#[derive(kafka_wire::KafkaMessage)]
struct Timeouts {
    session: std::time::Duration,
}

#[derive(kafka_wire::KafkaMessage)]
struct TupleStructTakesNoAdapter(std::time::Duration);

fn main() {}
