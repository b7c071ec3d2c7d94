use kafka_wire::KafkaMessage;

#[derive(KafkaMessage)]
enum Place {
    #[kafka(default)]
    Nowhere,
    #[kafka(tagged = 0)]
    Local(i32),
}

#[derive(KafkaMessage)]
#[kafka(data, versions = "0-2", flexible = "2+")]
struct Segment {
    place: Place,
}

#[derive(KafkaMessage)]
#[kafka(data, versions = "0", flexible = "none")]
struct Manifest {
    places: Vec<Place>,
}

fn main() {}
