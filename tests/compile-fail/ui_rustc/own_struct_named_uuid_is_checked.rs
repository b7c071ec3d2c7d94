use kafka_wire::KafkaMessage;

#[derive(KafkaMessage)]
struct Uuid {
    high: i64,
    #[kafka(tagged = 0)]
    low: i64,
}

#[derive(KafkaMessage)]
#[kafka(data, versions = "0", flexible = "none")]
struct Entry {
    id: Uuid,
}

fn main() {}
