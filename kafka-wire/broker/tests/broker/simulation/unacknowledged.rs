//! A producer with `acks=0`, which never retries. It is a client, or a handler that drops the
//! responses unread.

use std::collections::BTreeMap;
use std::sync::Arc;

use kafka_broker::Broker;
use kafka_wire::messages::{MetadataRequest, ProduceRequest};
use tokio::time::timeout;

use super::history::{History, ORDERS, Place, Unacknowledged};
use super::world::World;
use crate::forgetful::forgetful_server;
use crate::support::{Client, NO_PRODUCER_ID, SECOND, metadata, produce, value};

pub(super) const PLACE: Place = ORDERS[1];

pub(super) async fn run(world: Arc<World>) {
    let (mut count, mut last_steps) = (world.history().first_number(), 0);
    while world.should_continue(&mut last_steps) {
        world.pause(0..600).await;
        let Some(broker) = world.brokers.lock().unwrap().values().last().cloned() else { continue };
        let values = Vec::from_iter((0..world.pick(1..5)).map(|n| format!("u{count}-{n}")));
        count += 1;

        let before = broker.status().dropped_batches;
        let is_settled = timeout(15 * SECOND, send(&world, &broker, &values)).await == Ok(Some(()));
        let dropped = is_settled.then(|| broker.status().dropped_batches - before);
        world.history().unacknowledged.push(Unacknowledged { values, dropped });
    }
}

/// Sends a batch for each value. Returns `Some` if each has been stored or counted as dropped.
async fn send(world: &World, broker: &Broker, values: &[String]) -> Option<()> {
    let is_delegated = world.once_in(3);
    let server = if is_delegated { forgetful_server(broker, 0) } else { broker.server() };
    let mut client = Client::of(&server);
    for value in values {
        let request = produce(PLACE, NO_PRODUCER_ID, None, world.now(), &[value]);
        client.queue(&ProduceRequest { acks: is_delegated.into(), ..request }, 12);
    }
    for _ in values.iter().filter(|_| is_delegated) {
        client.receive::<ProduceRequest>(12).await?;
    }
    // This response shows that the broker has handled the batches.
    client.queue(&metadata(PLACE.0), 12);
    client.receive::<MetadataRequest>(12).await?;

    // A later write succeeds only after them.
    for attempt in 0.. {
        let record = value(&format!("after {} #{attempt}", values[0]));
        if broker.append(PLACE.0, PLACE.1, &[record]).await.is_ok() {
            break;
        }
        world.pause(100..500).await;
    }
    Some(())
}

pub(super) fn check(history: &History, records: &BTreeMap<i64, String>) {
    let offsets = BTreeMap::from_iter(records.iter().map(|(offset, value)| (value, offset)));
    for Unacknowledged { values, dropped } in &history.unacknowledged {
        let stored = Vec::from_iter(values.iter().filter_map(|value| offsets.get(value)));
        assert!(stored.is_sorted(), "{values:?} have the offsets {stored:?}");
        let lost = (values.len() - stored.len()) as u64;
        assert!(dropped.is_none_or(|it| lost <= it), "{lost} of {values:?} are lost silently");
    }
}
