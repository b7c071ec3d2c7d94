use kafka_wire::KafkaMessage;

#[derive(KafkaMessage)]
#[kafka(data, versions = "0-3", flexible = "2+")]
struct Ledger {
    tagged_fields: std::collections::BTreeMap<i32, Vec<u8>>,
}

fn main() {}
