use kafka_wire::KafkaMessage;

#[derive(KafkaMessage)]
#[repr(u8)]
pub enum Level {
    Low = 0,
    High = 200,
    Higher,
    #[kafka(fallback)]
    Other(u8),
}

fn main() {}
