#[derive(kafka_wire::KafkaMessage)]
struct Leader {
    epoch: i32 = -1,
}

fn main() {}
