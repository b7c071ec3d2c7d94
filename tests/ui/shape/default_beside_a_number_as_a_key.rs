use kafka_wire::KafkaMessage;

#[derive(KafkaMessage)]
#[repr(i8)]
pub enum Resource {
    #[kafka(default, value = 2)]
    Topic,
    #[kafka(fallback)]
    Other(i8),
}

fn main() {}
