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
    async fn handle(&self, request: MetadataRequest, context: &Context) -> Reply<MetadataResponse> {
        let known = TOPICS.map(|(name, ..)| Some(name.into()));
        // Version 0 has no null, so it requests all topics with an empty list.
        let names = match request.topics.filter(|list| context.version() > 0 || !list.is_empty()) {
            Some(requested) => requested.into_iter().map(|topic| topic.name).collect(),
            None => known.to_vec(),
        };
        let topics = names.into_iter().map(|name| {
            let error_code = match known.contains(&name) {
                true => ErrorCode::NONE,
                false => ErrorCode::UNKNOWN_TOPIC_OR_PARTITION,
            };
            MetadataResponseTopic { error_code, name, ..Default::default() }
        });
        Ok(Answer::now(MetadataResponse { topics: topics.collect(), ..Default::default() }))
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
