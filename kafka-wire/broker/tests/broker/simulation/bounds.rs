//! A producer that floods the broker with repeated sequence numbers, and the bounds on what
//! requests may leave behind.

use std::sync::Arc;

use kafka_wire::messages::ProduceRequest;
use tokio::runtime::Handle;
use tokio::time::timeout;

use super::history::{ORDERS, Place};
use super::link::Link;
use super::producers::{new_writer, send};
use super::world::World;
use crate::support::produce;

const PLACE: Place = ORDERS[0];
/// The tasks of an idle broker and of the simulation: housekeeping, coordinators and listeners.
const MAX_IDLE_TASKS: usize = 20;

/// Pipelines different batches under the same sequence numbers, and leaves without the responses.
pub(super) async fn flood(world: Arc<World>) {
    let mut link = Link::new(&world);
    let mut count = world.history().first_number();
    let mut last_steps = 0;
    while world.should_continue(&mut last_steps) {
        world.pause(1000..6000).await;
        count += 1;
        let writer = new_writer(&mut link).await;
        let timestamp = world.now();
        let original = format!("f{count}");
        let offset =
            send(&mut link, PLACE, writer, timestamp, std::slice::from_ref(&original)).await;
        world.history().acknowledged.push((PLACE, offset, original));

        let Some(mut client) = world.connect() else { continue };
        for number in 1..world.pick(2..20).cast_signed() {
            let value = format!("f{count}-{number}");
            client.queue(&produce(PLACE, writer, None, timestamp + number, &[value]), 12);
        }
        let _ =
            timeout(world.time(0..world.latency * 3), client.receive::<ProduceRequest>(12)).await;
    }
}

/// Once its clients have left, the broker holds no memory and no task for their requests.
pub(super) fn check_idle(world: &World) {
    for broker in world.brokers.lock().unwrap().values() {
        let status = broker.status();
        let held = [status.waiting_bytes, status.request_bytes, status.response_bytes];
        assert_eq!(held, [0; 3], "an idle broker holds memory for batches, requests or responses");
    }
    let tasks = Handle::current().metrics().num_alive_tasks();
    assert!(tasks <= MAX_IDLE_TASKS, "an idle broker has {tasks} tasks");
}
