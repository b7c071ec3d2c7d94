use kafka_wire::KafkaMessage;

#[derive(KafkaMessage)]
#[kafka(data, versions = "0-3", flexible = "2+")]
struct Ledger {
    #[kafka(versions = "2+", tagged = 1)]
    page: i32,
    #[kafka(versions = "2+", tagged = "2")]
    line: i32,
    #[kafka(versions = "2+", tag = 3)]
    column: i32,
}

fn main() {}
