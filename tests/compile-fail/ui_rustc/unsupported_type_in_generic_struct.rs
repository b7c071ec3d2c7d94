use kafka_wire::KafkaMessage;

pub struct Point {
    pub x: i32,
}

#[derive(KafkaMessage)]
pub struct Page<T> {
    pub size: u64,
    pub rows: Vec<T>,
    pub first: Point,
}

fn main() {}
