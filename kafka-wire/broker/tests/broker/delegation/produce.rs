//! Tests Produce requests whose response a handler or the application receives, or drops.

use kafka_broker::{Broker, Caller};
use kafka_wire::ErrorCode as E;
use kafka_wire::messages::ProduceRequest;
use tokio::time::sleep;

use crate::forgetful::forgetful_server;
use crate::probe::{Broken, Probe};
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

#[tokio::test(start_paused = true)]
async fn acks_0_batches_survive_a_failed_write_if_their_handler_drops_the_answer() {
    let probe = Probe::default();
    let broker = with_orders(probe.clone(), config()).await;
    probe.dials().delay = SECOND;
    probe.dials().broken = Some(("-0", Broken::Fails));

    let mut client = Client::of(&forgetful_server(&broker, 0));
    for text in ["a", "b", "c"] {
        client.send(&produce(FIRST, NO_PRODUCER_ID, None, 1, &[text]), 12).await;
    }
    sleep(10 * SECOND).await;
    probe.dials().broken = None;
    assert_eq!(stored(&broker).await, "abc");
}

#[tokio::test(start_paused = true)]
async fn call_with_acks_0_returns_the_real_result() {
    for (broken, code) in
        [(Broken::Fails, E::KAFKA_STORAGE_ERROR), (Broken::Hangs, E::REQUEST_TIMED_OUT)]
    {
        let probe = Probe::default();
        let broker = with_orders(probe.clone(), config()).await;
        let call = async |text| {
            let topic_data = produce(FIRST, NO_PRODUCER_ID, None, 1, &[text]).topic_data;
            let request = ProduceRequest { topic_data, ..Default::default() };
            let response = produced(broker.call(Caller::Host, request, 12).await.unwrap());
            result(response.error_code, response.base_offset)
        };
        assert_eq!(call("a").await, Ok(0));

        probe.dials().broken = Some(("-0", broken));
        // With a hung store, the first batch is being written, and the second is queued.
        assert_eq!([call("b").await, call("c").await], [Err(code); 2]);
        probe.dials().broken = None;
        assert!(!stored(&broker).await.contains('c'));
    }
}
