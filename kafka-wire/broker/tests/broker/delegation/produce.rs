//! Tests Produce requests whose response a handler or the application receives, or drops.

use kafka_broker::Broker;
use tokio::time::sleep;

use crate::forgetful::forgetful_server;
use crate::probe::Probe;
use crate::support::*;

const FIRST: (&str, i32) = ("orders", 0);

async fn stored(broker: &Broker) -> String {
    sleep(MINUTE).await;
    texts(&broker.read("orders", 0, 0, 1000).await.unwrap()).concat()
}

#[tokio::test(start_paused = true)]
async fn batches_are_stored_if_their_handler_drops_the_answer() {
    let probe = Probe::default();
    let broker = with_orders(probe.clone(), config()).await;
    probe.dials().delay = SECOND;

    let mut client = Client::of(&forgetful_server(&broker, -1));
    for text in ["a", "b", "c"] {
        client.send(&produce(FIRST, NO_PRODUCER_ID, None, 1, &[text]), 12).await;
    }
    assert_eq!(stored(&broker).await, "abc");
}
