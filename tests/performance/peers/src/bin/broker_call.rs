//! Times `Broker::call`, against encoding and decoding its request and response, which a client
//! and a server would do in addition. Prints the same columns as `calls`.

use std::hint::black_box;

use kafka_broker::{Broker, Caller, Config, MemoryStore};
use ours::KafkaMessage;
use ours::messages::create_topics::{CreatableTopic, CreateTopicsRequest};
use ours::messages::metadata::{MetadataRequest, MetadataResponse};
use peers::row::{Input, Row, SCALES, print_header};

const VERSION: i16 = 12;

fn main() {
    print_header();
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
    for scale in SCALES {
        let broker = runtime.block_on(with_topics(scale));
        let request = MetadataRequest { topics: None, ..Default::default() };
        let call =
            || runtime.block_on(broker.call(Caller::Host, request.clone(), VERSION)).unwrap();
        let response = call();
        assert_eq!(response.topics.len(), scale);

        let bytes = response.encoded_len(VERSION).unwrap();
        Row::new("Broker::call", Input { name: "Metadata v12 for all topics", scale, bytes }, call)
            .against("encoding and decoding both messages", || {
                let body = black_box(&request).to_bytes(VERSION).unwrap();
                black_box(MetadataRequest::from_bytes(&body, VERSION).unwrap());
                let body = black_box(&response).to_bytes(VERSION).unwrap();
                MetadataResponse::from_bytes(&body, VERSION).unwrap()
            })
            .print();
    }
}

async fn with_topics(count: usize) -> Broker {
    let broker = Broker::open(MemoryStore::new(), Config::new("localhost:9092")).await.unwrap();
    let topic = |number| CreatableTopic {
        name: format!("billing.{number}").into(),
        num_partitions: 3,
        replication_factor: 1,
        ..Default::default()
    };
    let topics = (0..count).map(topic).collect();
    let request = CreateTopicsRequest { topics, ..Default::default() };
    broker.call(Caller::Host, request, 7).await.unwrap();
    broker
}
