use kafka_wire::KafkaMessage;

#[derive(KafkaMessage)]
#[kafka(data, versions = "0-3", flexible = "2+", nullable = "1+")]
struct Ledger {
    note: Option<String>,
}

#[derive(KafkaMessage)]
#[kafka(entity = "brokerId")]
struct BrokerId(#[kafka(default = -1)] i32);

fn main() {}
