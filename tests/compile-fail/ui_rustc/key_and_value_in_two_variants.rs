use kafka_wire::KafkaMessage;
use kafka_wire::messages::{OffsetCommitKey, OffsetCommitValue};

#[derive(KafkaMessage)]
#[kafka(records)]
enum Record {
    Key(OffsetCommitKey),
    Value(OffsetCommitValue),
}

fn main() {}
