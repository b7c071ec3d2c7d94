//! A server whose Produce handler delegates to the broker, and drops the response unread.

use std::sync::Arc;

use kafka_broker::Broker;
use kafka_wire::KafkaMessage;
use kafka_wire::messages::{ProduceRequest, ProduceResponse};
use kafka_wire::server::{Context, Handle, Reply, Server};

#[derive(KafkaMessage)]
#[kafka(requests)]
pub(crate) enum Api {
    Produce(ProduceRequest),
}

struct Forgetful {
    broker: Broker,
    acks: i16,
}

/// The delegated requests have these `acks`. Clients get an empty response.
pub(crate) fn forgetful_server(broker: &Broker, acks: i16) -> Server {
    broker.server().with_apis::<Api, _>(Arc::new(Forgetful { broker: broker.clone(), acks }))
}

impl Handle<ProduceRequest> for Forgetful {
    async fn handle(&self, request: ProduceRequest, context: &Context) -> Reply<ProduceResponse> {
        self.broker.handle(ProduceRequest { acks: self.acks, ..request }, context).await?;
        Ok(ProduceResponse::default().into())
    }
}
