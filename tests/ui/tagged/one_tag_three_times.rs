//! Each error names the field that keeps the tag.

use kafka_wire::KafkaMessage;

#[derive(KafkaMessage)]
pub struct Ledger {
    #[kafka(tagged = 0)]
    pub page: i32,
    #[kafka(tagged = 0)]
    pub line: i32,
    #[kafka(tagged = 0)]
    pub column: i32,
}

fn main() {}
