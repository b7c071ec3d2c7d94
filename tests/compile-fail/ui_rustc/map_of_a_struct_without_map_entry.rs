use kafka_wire::{AsMap, KafkaMessage};

#[derive(KafkaMessage)]
struct Entry {
    key: i32,
    value: i64,
}

#[derive(KafkaMessage)]
struct Segment {
    #[kafka(with = AsMap<Entry>)]
    epochs: std::collections::BTreeMap<i32, i64>,
}

fn main() {}
