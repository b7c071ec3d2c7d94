use kafka_wire::KafkaMessage;

#[derive(KafkaMessage)]
#[kafka(data, versions = "0", flexible = "0+")]
struct Quota {
    #[kafka(tagged = 0)]
    bytes_in: i64,
    #[kafka(tagged = 0)]
    bytes_out: i64,
}

fn main() {}
