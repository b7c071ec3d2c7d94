use kafka_wire::KafkaMessage;

#[derive(KafkaMessage)]
#[repr(i8)]
enum Level {
    Low,
}

#[derive(KafkaMessage)]
struct Offset(u64);

#[derive(KafkaMessage)]
#[kafka(data, versions = "0-3", flexible = "2+")]
struct Ledger {
    #[kafka(default = 300)]
    level: Level,
    wanted: Option<Level>,
    #[kafka(default = "x")]
    offset: Offset,
}

fn main() {}
