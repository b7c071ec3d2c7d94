//! Verifies that each transactional batch belongs to an open transaction (KIP-890).

use std::sync::Arc;

use kafka_coordinator::Producer;
use kafka_coordinator::transactions::{Protocol, Write, produce_error};
use kafka_wire::server::Context;

use super::batch::{AcceptedBatch, postpone};
use crate::api::transactions::verify;
use crate::broker::Broker;
use crate::log::load_all_for_write;

/// Asks the transaction coordinator to verify transactional batches. Only a transaction's first
/// write to a partition needs verification. Stores each result in the batch's `verified` field.
pub(super) async fn verify_all(
    broker: &Broker,
    transactional_id: &str,
    batches: &mut [AcceptedBatch],
    context: &Context,
) {
    let mut batches: Vec<_> =
        batches.iter_mut().filter(|accepted| accepted.batch.is_transactional()).collect();
    load_all_for_write(
        batches.iter().map(|accepted| Arc::clone(&accepted.log)).collect::<Vec<_>>(),
    )
    .await;

    let protocol = Protocol::of_produce(context.version());
    let now = broker.storage().clock.wall();
    for accepted in &mut batches {
        let is_loaded = accepted.log.loaded().map(drop);
        accepted.verified = accepted.log.with_producers(|producers| {
            if let Err(code) = is_loaded {
                producers.postpone(&accepted.batch, now);
                return Err(code);
            }
            producers.verification(&accepted.batch, protocol, now)
        });
    }

    batches.retain(|accepted| matches!(accepted.verified, Ok(Some(_))));
    let writes = batches.iter().map(|AcceptedBatch { topic, index, batch, .. }| {
        let producer = Producer { id: batch.producer_id(), epoch: batch.producer_epoch() };
        Write { transactional_id, producer, topic, partition: *index, protocol }
    });
    let writes: Vec<_> = writes.collect();
    let results = verify(broker, &writes).await;

    for (accepted, result) in batches.into_iter().zip(results) {
        if let Err(code) = result {
            let code = produce_error(code, context.version());
            if code.is_retriable() {
                postpone(&accepted.log, &accepted.batch);
            }
            accepted.verified = Err(code);
        }
    }
}
