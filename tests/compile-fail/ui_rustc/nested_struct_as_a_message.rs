use kafka_wire::KafkaMessage;

#[derive(KafkaMessage)]
pub struct Row {
    pub count: i32,
}

fn main() {
    let _ = Row::default().to_bytes(0);
}
