use kafka_wire::KafkaMessage;

#[derive(KafkaMessage)]
#[kafka(data, versions = "0-3", flexible = "2+")]
struct Ledger {
    #[kafka(nullable: "1+")]
    note: Option<String>,
    #[kafka("nullableVersions": "0+")]
    rack: String,
    #[kafka(since = 1, tagged = 0)]
    page: i32,
    #[kafka(versions: ">=1")]
    line: i32,
    #[kafka(versions: 1)]
    column: i32,
    #[kafka(entity: "topic")]
    topic: String,
    #[kafka("mapKey": true)]
    id: i32,
    #[kafka("default": "5")]
    code: String,
    #[kafka(flexible: false)]
    client: String,
    #[kafka(nullable-versions = "1+")]
    host: Option<String>,
    #[kafka(tag: 1)]
    epoch: i32,
}

fn main() {}
