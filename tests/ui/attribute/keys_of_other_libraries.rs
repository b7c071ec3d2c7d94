use kafka_wire::KafkaMessage;

#[derive(KafkaMessage)]
#[kafka(transparent)]
pub struct NodeId {
    pub id: i32,
}

#[derive(KafkaMessage)]
#[kafka(data, versions = "0-3", flexible = "2+")]
pub struct Cluster {
    #[kafka(string, tag = "1")]
    pub name: String,
    #[kafka(tag = 2, int32, repeated)]
    pub ids: Vec<i32>,
    #[kafka(map_key = "id")]
    pub nodes: Vec<NodeId>,
    #[kafka(key(id))]
    pub observers: Vec<NodeId>,
}

fn main() {}
