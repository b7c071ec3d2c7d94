use kafka_wire::KafkaMessage;

#[derive(KafkaMessage)]
pub struct Limits {
    #[kafka(default = 1024 * 1024)]
    pub bytes: i32,
    #[kafka(default = 2 * (1 << 4) - 1)]
    pub mask: i16,
    #[kafka(default = 16 * 16)]
    pub too_large: i8,
}

fn main() {}
