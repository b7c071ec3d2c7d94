use kafka_wire::KafkaMessage;

#[derive(KafkaMessage)]
#[repr(u64)]
enum Wide {
    Low,
    #[kafka(fallback)]
    Other(u64),
}

#[derive(KafkaMessage)]
#[kafka(repr = "i16")]
enum Short {
    Low,
}

#[derive(KafkaMessage)]
#[repr(u8)]
enum Byte {
    High = 200,
    #[kafka(fallback)]
    Other(u8),
}

fn main() {}
