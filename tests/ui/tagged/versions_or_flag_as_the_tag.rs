use kafka_wire::KafkaMessage;

#[derive(KafkaMessage)]
#[kafka(data, versions = "0-3", flexible = "2+")]
struct Ledger {
    #[kafka(tagged = "3+")]
    page: i32,
    #[kafka(tag = 1, tagged = "2+")]
    line: i32,
    #[kafka(tagged, tag = 2, versions = "2+")]
    column: i32,
}

fn main() {}
