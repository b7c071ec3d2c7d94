use bytes::BytesMut;
use kafka_wire::KafkaMessage;

#[derive(KafkaMessage)]
pub struct Member {
    pub metadata: BytesMut,
}

fn main() {}
