use kafka_wire::KafkaMessage;

#[derive(KafkaMessage)]
#[repr(i8)]
enum Level {
    #[kafka(fallback)]
    Unknown = 0,
    Low,
    High,
}

fn main() {}
