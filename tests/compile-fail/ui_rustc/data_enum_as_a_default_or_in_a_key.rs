use kafka_wire::KafkaMessage;

#[derive(KafkaMessage)]
enum Place {
    #[kafka(default)]
    Nowhere,
    #[kafka(tagged = 0)]
    Memory,
    #[kafka(tagged = 1)]
    Remote(String),
}

#[derive(KafkaMessage)]
struct Segment {
    #[kafka(default = Place::Memory)]
    place: Place,
}

#[derive(KafkaMessage)]
#[kafka(coordinator_key, api_key = 1, versions = "0", flexible = "none")]
struct Key {
    place: Place,
}

fn main() {}
