use kafka_wire::KafkaMessage;

#[derive(KafkaMessage)]
pub struct Uuid {
    pub high: i64,
    pub low: i64,
}

#[derive(KafkaMessage)]
pub struct Records(i64);

#[derive(KafkaMessage)]
pub struct String(Vec<u8>);

#[derive(KafkaMessage)]
pub struct Row {
    #[kafka(default = "ASNFZ4mrze_-3LqYdlQyEA")]
    pub id: Uuid,
    #[kafka(default = empty)]
    pub count: Records,
    #[kafka(default = "none")]
    pub title: Option<String>,
}

#[derive(KafkaMessage)]
#[kafka(data, versions = "0", flexible = "none")]
pub struct Ledger {
    #[kafka(entity = "topicName")]
    pub topic: String,
}

#[allow(non_camel_case_types)]
pub mod narrow {
    #[derive(kafka_wire::KafkaMessage)]
    pub struct i32(i8);
}

#[derive(KafkaMessage)]
pub struct Limits {
    #[kafka(default = 1000)]
    pub limit: narrow::i32,
}

fn main() {}
