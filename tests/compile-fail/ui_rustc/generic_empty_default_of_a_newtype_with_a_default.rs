use kafka_wire::KafkaMessage;

#[derive(KafkaMessage)]
#[kafka(default = "none")]
struct Rack(String);

#[derive(KafkaMessage)]
struct Labelled<T> {
    #[kafka(default = empty)]
    label: T,
}

#[derive(KafkaMessage)]
#[kafka(data, versions = "0", flexible = "none")]
struct Node {
    rack: Labelled<Rack>,
}

fn main() {}
