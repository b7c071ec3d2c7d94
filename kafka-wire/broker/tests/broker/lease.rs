//! Only the store's current owner responds to requests.

use std::future::pending;
use std::sync::Arc;
use std::time::Duration;

use kafka_broker::{Broker, ErrorKind, MemoryStore};
use kafka_wire::KafkaMessage;
use kafka_wire::messages::{ApiVersionsRequest, FetchRequest, ProduceRequest};
use kafka_wire::server::Server;
use tokio::runtime::{Builder, Runtime};
use tokio::time::{Instant, sleep};

use crate::probe::{Broken, Probe};
use crate::remote::{Remote, TRIP};
use crate::support::*;

const FIRST: (&str, i32) = ("orders", 0);

async fn responds(client: &mut Client) -> bool {
    client.queue(&ApiVersionsRequest::default(), 0);
    client.receive::<ApiVersionsRequest>(0).await.is_some()
}

/// How long a start takes.
async fn timed(probe: &Probe, lease: Duration) -> (Broker, Duration) {
    let began = Instant::now();
    (
        Broker::open(probe.for_other_process(), config().with_lease(lease)).await.unwrap(),
        began.elapsed(),
    )
}

#[tokio::test(start_paused = true)]
async fn failover_keeps_acknowledged_records_and_fences_the_old_broker() {
    let probe = Probe::default();
    let first = with_orders(probe.clone(), config()).await;
    first.append("orders", 0, &[value("a")]).await.unwrap();

    // The second waits, and has not opened this log yet.
    let (second, _) = tokio::join!(Broker::open(probe.for_other_process(), config()), async {
        sleep(SECOND).await;
        first.append("orders", 0, &[value("b")]).await.unwrap()
    });
    assert_eq!(texts(&second.unwrap().read("orders", 0, 0, 1000).await.unwrap()), ["a", "b"]);

    assert_eq!(first.offsets("orders", 0).await.unwrap_err().kind(), ErrorKind::Fenced);
    assert!(!responds(&mut Client::of(&first.server())).await);
    let error = first.run(pending::<()>()).await.unwrap_err();
    assert!(error.to_string().starts_with("another broker has taken over: the log "), "{error}");
    assert!(probe.dials().is_closed);
}

#[tokio::test(start_paused = true)]
async fn broker_disconnects_clients_while_the_store_is_unreachable() {
    let probe = Probe::default();
    let broker = with_orders(probe.clone(), config()).await;
    let mut client = Client::of(&broker.server());
    client.queue(&FetchRequest { max_wait_ms: 60_000, min_bytes: 1, ..fetch(FIRST, 0, false) }, 12);
    broker.offsets("orders", 0).await.unwrap();

    let began = Instant::now();
    probe.fail(|_, _| true);
    assert!(client.receive::<FetchRequest>(12).await.is_none());
    assert!((5 * SECOND..9 * SECOND).contains(&began.elapsed()));

    sleep(HOUR).await;
    assert!(!responds(&mut Client::of(&broker.server())).await);
    assert_eq!(broker.offsets("orders", 0).await.unwrap_err().kind(), ErrorKind::Store);

    probe.dials().fails = None;
    sleep(5 * SECOND).await;
    assert!(responds(&mut Client::of(&broker.server())).await);
    assert_eq!(broker.append("orders", 0, &[value("a")]).await.unwrap(), 0);
}

#[tokio::test(start_paused = true)]
async fn losing_the_lease_discards_only_the_queued_batches_that_a_retry_would_duplicate() {
    let probe = Probe::default();
    let broker = with_orders(probe.clone(), config()).await;
    broker.offsets("orders", 0).await.unwrap();
    probe.dials().delay = 15 * SECOND;
    probe.fail(|method, name| method == "offsets" && name == "metadata");

    let mut client = Client::of(&broker.server());
    for (text, writer, acks) in [
        ("in flight", NO_PRODUCER_ID, -1),
        ("resent", NO_PRODUCER_ID, -1),
        ("resent too", NO_PRODUCER_ID, 1),
        ("idempotent", Writer { id: 7, epoch: 0, sequence: 0 }, -1),
        ("never resent", NO_PRODUCER_ID, 0),
    ] {
        let request = produce(FIRST, writer, None, 1, &[text]);
        client.queue(&ProduceRequest { acks, timeout_ms: 30_000, ..request }, 12);
    }
    assert!(client.receive::<ProduceRequest>(12).await.is_none());

    probe.dials().fails = None;
    probe.dials().delay = Duration::ZERO;
    sleep(MINUTE).await;
    let stored = broker.read("orders", 0, 0, 1000).await.unwrap();
    assert_eq!(texts(&stored), ["in flight", "idempotent", "never resent"]);
}

#[tokio::test(start_paused = true)]
async fn custom_server_stops_responding_when_the_lease_is_lost() {
    #[derive(KafkaMessage)]
    #[kafka(requests)]
    enum CustomApi {
        Fetch(FetchRequest),
    }

    let probe = Probe::default();
    let broker = with_orders(probe.clone(), config()).await;
    broker.offsets("orders", 0).await.unwrap();
    probe.fail(|_, _| true);
    sleep(5 * SECOND).await;

    let mut client = Client::of(&Server::from_arc::<CustomApi, _>(Arc::new(broker)));
    client.queue(&fetch(FIRST, 0, false), 12);
    assert!(client.receive::<FetchRequest>(12).await.is_none());
}

#[tokio::test(start_paused = true)]
async fn embedder_read_fails_if_the_lease_expires_meanwhile() {
    let remote = Remote::default();
    let first = with_orders(remote.clone(), config()).await;
    first.append("orders", 0, &[value("a")]).await.unwrap();
    shut_down(first).await;

    // This broker's cache is empty, and its checks get no answer from now on.
    let broker = Broker::open(remote.clone(), config()).await.unwrap();
    broker.offsets("orders", 0).await.unwrap();
    remote.set_delay(|method, log| match (method, log) {
        (_, "metadata") => HOUR,
        ("read", _) => 6 * SECOND,
        _ => TRIP,
    });
    let error = broker.read("orders", 0, 0, 1000).await.unwrap_err();
    assert!(error.to_string().contains("has no lease"), "{error}");
}

#[tokio::test(start_paused = true)]
async fn reopening_the_metadata_log_does_not_renew_the_lease() {
    let probe = Probe::default();
    let broker = with_orders(probe.clone(), config()).await;
    let mut has_just_opened = false;
    probe.fail(move |method, name| {
        name == "metadata"
            && !std::mem::replace(&mut has_just_opened, method == "open")
            && method != "open"
    });
    sleep(MINUTE).await;
    assert!(!responds(&mut Client::of(&broker.server())).await);
}

#[tokio::test(start_paused = true)]
async fn hung_metadata_write_does_not_end_the_lease() {
    let probe = Probe::default();
    let broker = with_orders(probe.clone(), config()).await;
    let mut client = Client::of(&broker.server());
    probe.dials().broken = Some(("metadata", Broken::Hangs));
    broker.create_topic("new", 1, &[]).await.unwrap_err();
    assert!(responds(&mut client).await);
}

#[tokio::test(start_paused = true)]
async fn lease_is_rechecked_before_responding_after_a_system_suspend() {
    let (probe, slept) = (Probe::default(), Arc::new(std::sync::OnceLock::new()));
    let (mut config, jump) = (config(), Arc::clone(&slept));
    kafka_broker::__testing::simulate(&mut config, move || *jump.get().unwrap_or(&0), 1, 1 << 20);
    let broker = with_orders(probe.clone(), config).await;
    let mut client = Client::of(&broker.server());

    // The steady clock has stood still. Nobody has taken over, so the answer only waits.
    let began = Instant::now();
    slept.set(60_000).unwrap();
    assert!(responds(&mut client).await);
    assert!(began.elapsed() > SECOND);
}

#[tokio::test(start_paused = true)]
async fn startup_waits_for_the_previous_brokers_lease_to_expire() {
    let probe = Probe::default();
    let (first, time) = timed(&probe, 20 * SECOND).await;
    assert_eq!(time, Duration::ZERO);
    shut_down(first).await;
    let (_second, time) = timed(&probe, 20 * SECOND).await;
    assert_eq!(time, Duration::ZERO);

    // A start with a shorter lease ends while it waits. The second broker may still answer then.
    tokio::time::timeout(SECOND, timed(&probe, SECOND)).await.unwrap_err();
    let (_fourth, time) = timed(&probe, SECOND).await;
    assert!((20 * SECOND..22 * SECOND).contains(&time));
    let (_fifth, time) = timed(&probe, Duration::ZERO).await;
    assert!((SECOND..2 * SECOND).contains(&time));
    assert_eq!(timed(&probe, SECOND).await.1, Duration::ZERO);
}

#[tokio::test(start_paused = true)]
async fn broker_detects_fencing_with_leases_disabled() {
    let probe = Probe::default();
    let (first, _) = timed(&probe, Duration::ZERO).await;
    let (_second, began) = (timed(&probe, Duration::ZERO).await, Instant::now());
    assert_eq!(first.run(pending::<()>()).await.unwrap_err().kind(), ErrorKind::Fenced);
    assert!(began.elapsed() <= 5 * SECOND);
}

pub(crate) fn paused_runtime() -> Runtime {
    Builder::new_current_thread().enable_time().start_paused(true).build().unwrap()
}

/// Opens a broker on a runtime, and drops that runtime. The simulated wall clock keeps a short
/// lease from expiring during startup.
fn without_its_runtime(lease: Duration) -> Broker {
    let open = async {
        let config = Clock::new().config(1, 1 << 20).with_lease(lease);
        with_orders(MemoryStore::new(), config).await
    };
    paused_runtime().block_on(open)
}

#[test]
fn broker_stops_with_an_error_after_its_runtime_and_its_lease_end() {
    let broker = without_its_runtime(Duration::from_millis(10));
    paused_runtime().block_on(async {
        sleep(MINUTE).await;
        let (call, serving) = tokio::join!(broker.topics(), broker.run(pending::<()>()));
        for error in [call.unwrap_err(), serving.unwrap_err()] {
            assert_eq!(error.kind(), ErrorKind::Closed);
            assert!(error.to_string().contains("runtime that called `Broker::open`"), "{error}");
        }
    });
}

#[test]
fn broker_works_on_another_runtime_until_its_lease_ends() {
    for lease in [HOUR, Duration::ZERO] {
        let broker = without_its_runtime(lease);
        assert_eq!(
            paused_runtime().block_on(broker.append("orders", 0, &[value("a")])).unwrap(),
            0
        );
    }
}

#[tokio::test(start_paused = true)]
async fn reopening_a_restored_store_skips_only_the_lease_of_the_stopped_broker() {
    for (history, waits) in [("nothing", false), ("failover", true), ("lost failover", true)] {
        let probe = Probe::default();
        let own = config();
        let first = with_orders(probe.clone(), own.clone()).await;
        let backup = probe.dials().appended.len();
        if history != "lost failover" {
            probe.dials().is_restored = true;
            first.append("orders", 0, &[value("a")]).await.unwrap_err();
            probe.dials().is_restored = false;
        }
        if history != "nothing" {
            timed(&probe, 5 * SECOND).await;
        }
        first.run(pending::<()>()).await.unwrap_err();
        if history == "lost failover" {
            probe.roll_back(backup).await;
        }
        sleep(SECOND).await;

        let began = Instant::now();
        Broker::open(probe.for_other_process(), own.with_restored(true)).await.unwrap();
        assert_eq!(began.elapsed() >= 5 * SECOND, waits, "{history}");
    }
}
