use std::error::Error;

use kafka_broker::{Broker, Caller};
use kafka_wire::messages::create_partitions::{CreatePartitionsRequest, CreatePartitionsTopic};
use kafka_wire::server::Refused;

/// Increases a topic's partition count to `count`.
pub async fn grow(
    broker: &Broker,
    caller: Caller<'_>,
    topic: &str,
    count: i32,
) -> Result<(), Box<dyn Error + Send + Sync>> {
    let name = topic.into();
    let topic = CreatePartitionsTopic { name, count, assignments: None, ..Default::default() };
    let request = CreatePartitionsRequest { topics: vec![topic], ..Default::default() };

    let response = broker.call(caller, request, 3).await?;
    match response.results.into_iter().find(|it| it.error_code.is_error()) {
        Some(it) => Err(Refused { code: it.error_code, message: it.error_message }.into()),
        None => Ok(()),
    }
}
