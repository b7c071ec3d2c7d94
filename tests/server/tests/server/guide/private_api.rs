use std::sync::Arc;

use kafka_broker::{Broker, Error, Operation, Target};
use kafka_wire::server::{Answer, Context, Handle, Reply};
use kafka_wire::{ErrorCode, KafkaMessage, KafkaString};
use tokio::net::TcpListener;

#[derive(Debug, KafkaMessage)]
#[kafka(request, api_key = 30000, versions = "0", flexible = "0+", response = LengthResponse)]
pub struct LengthRequest {
    pub topic: KafkaString,
    pub partition: i32,
}

#[derive(Debug, KafkaMessage)]
#[kafka(response, api_key = 30000, versions = "0", flexible = "0+")]
pub struct LengthResponse {
    pub error_code: ErrorCode,
    pub offsets: i64,
}

#[derive(KafkaMessage)]
#[kafka(requests)]
enum PrivateApi {
    Length(LengthRequest),
}

struct Private {
    broker: Broker,
}

impl Handle<LengthRequest> for Private {
    async fn handle(&self, request: LengthRequest, context: &Context) -> Reply<LengthResponse> {
        self.broker.authorize(context, Operation::Describe, Target::Topic(&request.topic))?;
        let offsets = match self.broker.offsets(&request.topic, request.partition).await {
            Ok(offsets) => offsets.end - offsets.start,
            Err(error) => match error.kind() {
                kafka_broker::ErrorKind::Refused(code) => return Err(code.into()),
                _ => return Err(ErrorCode::KAFKA_STORAGE_ERROR.into()),
            },
        };
        Ok(Answer::now(LengthResponse { error_code: ErrorCode::NONE, offsets }))
    }
}

pub async fn serve(
    broker: Broker,
    listener: TcpListener,
    shutdown: impl Future<Output = ()>,
) -> Result<(), Error> {
    let private = Arc::new(Private { broker: broker.clone() });
    let server = broker.server().with_apis::<PrivateApi, _>(private);
    broker.run(server.serve(listener, shutdown)).await
}
