//! A server with two of Kafka's APIs and the private one.

use kafka_wire::messages::metadata::MetadataResponseTopic;
use kafka_wire::messages::{ApiVersionsRequest, MetadataRequest, MetadataResponse};
use kafka_wire::server::{Answer, Context, Handle, Reply, Server};
use kafka_wire::{ErrorCode, KafkaMessage};

use crate::api::{TopicSize, TopicSizesRequest, TopicSizesResponse};

#[derive(KafkaMessage)]
#[kafka(requests)]
enum Request {
    ApiVersions(ApiVersionsRequest),
    Metadata(MetadataRequest),
    TopicSizes(TopicSizesRequest),
}

/// The example's topics, as `(name, size in bytes, record count)`.
const TOPICS: [(&str, i64, i64); 2] = [("orders", 47_110, 815), ("payments", 2_048, 16)];

/// Serves requests from [`TOPICS`].
struct Store;

pub(crate) fn server() -> Server {
    Server::new::<Request, _>(Store)
}

impl Handle<MetadataRequest> for Store {
    async fn handle(&self, _: MetadataRequest, _: &Context) -> Reply<MetadataResponse> {
        let topic = |(name, ..): (&str, i64, i64)| MetadataResponseTopic {
            name: Some(name.into()),
            ..Default::default()
        };
        Ok(Answer::now(MetadataResponse { topics: TOPICS.map(topic).into(), ..Default::default() }))
    }
}

impl Handle<TopicSizesRequest> for Store {
    async fn handle(&self, request: TopicSizesRequest, _: &Context) -> Reply<TopicSizesResponse> {
        let topics = request.topics.into_iter().map(|name| {
            match TOPICS.into_iter().find(|(known, ..)| *known == name.as_str()) {
                Some((_, bytes, records)) => {
                    TopicSize { name, bytes, records, ..Default::default() }
                }
                None => TopicSize {
                    name,
                    error_code: ErrorCode::UNKNOWN_TOPIC_OR_PARTITION,
                    ..Default::default()
                },
            }
        });
        Ok(Answer::now(TopicSizesResponse { topics: topics.collect() }))
    }
}
