use kafka_wire::KafkaMessage;

#[derive(KafkaMessage)]
pub struct Row {
    pub id: int32,
    pub name: Option<string>,
    pub offsets: Vec<int64>,
}

fn main() {}
