use kafka_wire::KafkaMessage;

#[derive(KafkaMessage)]
#[repr(i8)]
enum Level {
    Low,
    #[default]
    High,
    #[kafka(fallback)]
    Other(i8),
}

#[derive(KafkaMessage)]
#[repr(i8)]
enum Acks {
    #[kafka(default)]
    All = -1,
    Leader = 1,
    #[kafka(fallback)]
    Other(i8),
}

fn main() {}
