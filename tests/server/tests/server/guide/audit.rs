use std::sync::Arc;

use kafka_broker::{Broker, Record};
use kafka_wire::messages::*;
use kafka_wire::server::{Call, Context, Handle, Hook, Outcome, Reply, Server};
use kafka_wire::{ApiKey, ErrorCode, KafkaMessage};

#[derive(KafkaMessage)]
#[kafka(requests)]
enum AuditedApi {
    Metadata(MetadataRequest),
    CreateTopics(CreateTopicsRequest),
}

struct Audited(Broker);

/// Hides the topic `audit` from the list of all topics.
impl Handle<MetadataRequest> for Audited {
    async fn handle(&self, request: MetadataRequest, context: &Context) -> Reply<MetadataResponse> {
        let asks_for_all = request.topics.is_none();
        let answer = self.0.handle(request, context).await?;
        Ok(answer.map(move |mut response| {
            response.topics.retain(|it| !asks_for_all || it.name.as_deref() != Some("audit"));
            response
        }))
    }
}

/// Records each explicitly created topic in `audit` before responding to the client.
impl Handle<CreateTopicsRequest> for Audited {
    async fn handle(
        &self,
        request: CreateTopicsRequest,
        context: &Context,
    ) -> Reply<CreateTopicsResponse> {
        let broker = self.0.clone();
        let note = async move |response: CreateTopicsResponse| {
            for topic in response.topics.iter().filter(|topic| !topic.topic_id.is_nil()) {
                let record = Record::new(None, Some(topic.name.to_string().into()));
                let appended = broker.append("audit", 0, &[record]).await;
                appended.map_err(|_| ErrorCode::REQUEST_TIMED_OUT)?;
            }
            Ok(response)
        };
        self.0.handle(request, context).await?.and_then(note).await
    }
}

struct NoDeletes;

impl Hook for NoDeletes {
    async fn around(&self, call: Call<'_>, _: &Context) -> Outcome {
        match call.api().api_key {
            ApiKey::DELETE_TOPICS => Outcome::refuse(ErrorCode::TOPIC_DELETION_DISABLED),
            _ => call.run().await,
        }
    }
}

struct PrintRefusals;

impl Hook for PrintRefusals {
    async fn around(&self, call: Call<'_>, context: &Context) -> Outcome {
        let outcome = call.run().await;
        if let Some(refused) = outcome.refused() {
            println!("{}: {}", context.peer(), refused.code);
        }
        outcome
    }
}

pub fn server(broker: &Broker) -> Server {
    let server = broker.server().with_apis::<AuditedApi, _>(Arc::new(Audited(broker.clone())));
    server.with_outer_hook(NoDeletes).with_outer_hook(PrintRefusals)
}
