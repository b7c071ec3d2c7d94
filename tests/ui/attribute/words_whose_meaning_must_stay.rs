use kafka_wire::KafkaMessage;

#[derive(KafkaMessage)]
#[kafka(metadata, id = 900, versions = "0-3", flexible = "2+", speed, inline(never), default)]
struct Ledger {
    #[kafka(ignorable = "no")]
    page: i32,
    #[kafka("ignorable": "false")]
    line: i32,
    #[kafka(ignorable = "1+")]
    column: i32,
    #[kafka(name = ISR)]
    isr: Vec<i32>,
    #[kafka(skip)]
    cache: i32,
    #[kafka(varint)]
    size: i32,
    #[kafka(optional)]
    epoch: i32,
}

fn main() {}
