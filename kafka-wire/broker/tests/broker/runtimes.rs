//! Calls return even if a runtime drops the tasks that they share, or if the broker stops.

use std::assert_matches;
use std::future::pending;
use std::pin::pin;
use std::task::{Context, Poll, Waker};
use std::time::Duration;

use kafka_broker::{Broker, ErrorKind, TopicInfo};
use kafka_wire::ErrorCode;
use tokio::runtime::{Builder, Runtime};
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep, timeout};

use crate::events::{assert_logged, lines};
use crate::lease::paused_runtime;
use crate::probe::Probe;
use crate::remote::{Remote, TRIP};
use crate::support::*;

const FIRST: (&str, i32) = ("orders", 0);

/// A broker on a slow store. Its runtime, `home`, is idle except when a test runs it.
struct Embedded {
    home: Runtime,
    store: Remote,
    broker: Broker,
    orders: TopicInfo,
}

impl Embedded {
    fn new() -> Self {
        let (home, store) = (paused_runtime(), Remote::default());
        // Each runtime has a separate clock, so the lease is disabled. Small spans make index
        // entries and snapshots frequent.
        let config = Clock::new().config(1, 1024).with_lease(Duration::ZERO);
        let broker = run(&home, with_orders(store.clone(), config));
        let orders = run(&home, broker.topic("orders")).unwrap();
        Self { home, store, broker, orders }
    }
}

#[track_caller]
fn run<T>(runtime: &Runtime, call: impl Future<Output = T>) -> T {
    runtime.block_on(async { timeout(MINUTE, call).await }).expect("the call hangs")
}

#[track_caller]
fn run_on_temporary<T>(call: impl Future<Output = T>) -> T {
    run(&paused_runtime(), call)
}

/// Cancels `call` after `time`, and returns the runtime that has its tasks.
fn abandon(time: Duration, call: impl Future) -> Runtime {
    let runtime = paused_runtime();
    assert!(runtime.block_on(async { timeout(time, call).await }).is_err());
    runtime
}

/// Spawns `call`, and checks that it has to wait.
fn spawn_waiting<T: Send + 'static>(
    runtime: &Runtime,
    call: impl Future<Output = T> + Send + 'static,
) -> JoinHandle<T> {
    let task = runtime.spawn(call);
    runtime.block_on(async { sleep(SECOND).await });
    assert!(!task.is_finished());
    task
}

fn reopen(runtime: &Runtime, store: Remote) -> Broker {
    run(runtime, Broker::open(store, config().with_lease(Duration::ZERO))).unwrap()
}

#[test]
fn calls_from_temporary_runtimes_are_stored_exactly_once() {
    for home_runs in [false, true] {
        let Embedded { home, store, broker, orders } = Embedded::new();
        let names = Vec::from_iter((0..12).map(|number| format!("name-{number}")));
        for (offset, name) in (0..).zip(&names) {
            let appended = run_on_temporary(broker.append("orders", 0, &[value(name)]));
            assert_eq!(appended.unwrap(), offset);
            run_on_temporary(broker.create_topic(name, 1, &[])).unwrap();
            if home_runs {
                run(&home, async { sleep(SECOND * 2).await });
            } else {
                run_on_temporary(broker.commit_position("billing", &orders, 0, at_offset(offset)))
                    .unwrap();
            }
        }

        let broker = reopen(&home, store);
        assert_eq!(texts(&run(&home, broker.read("orders", 0, 0, 1 << 20)).unwrap()), names);
        assert_eq!(run(&home, broker.topics()).unwrap().len(), names.len() + 1);
        let committed = run(&home, broker.committed_position("billing", &orders, 0));
        assert_eq!(committed.unwrap(), (!home_runs).then_some(at_offset(11)));
    }
}

#[test]
fn a_producer_retries_after_a_dropped_driver() {
    let Embedded { home, broker, .. } = Embedded::new();
    let mut client = run(&home, async { Client::of(&broker.server()) });
    run(&home, broker.offsets("orders", 0)).unwrap();
    let request = || produce(FIRST, Writer { id: 1, epoch: 0, sequence: 0 }, None, 0, &["b"]);

    let other = abandon(TRIP / 2, broker.append("orders", 0, &[value("a")]));
    let producer = spawn_waiting(&home, async move {
        [client.produce(&request()).await.error_code, client.produce(&request()).await.error_code]
    });
    // The driver stores the first record, and is dropped while it writes the second.
    run(&other, async { sleep(TRIP).await });
    lines();
    drop(other);

    assert_eq!(run(&home, producer).unwrap(), [ErrorCode::KAFKA_STORAGE_ERROR, ErrorCode::NONE]);
    assert_logged(&["WARN log operation interrupted …its tokio runtime shut down…"]);
    assert_eq!(texts(&run(&home, broker.read("orders", 0, 0, 1000)).unwrap()), ["a", "b"]);
}

/// A broker whose runtime has one worker thread. Each append takes a round trip.
fn on_one_worker() -> (Runtime, Broker) {
    let home = Builder::new_multi_thread().worker_threads(1).enable_time().build().unwrap();
    let probe = Probe::default();
    let broker = run(&home, with_orders(probe.clone(), config().with_lease(Duration::ZERO)));
    probe.dials().delay = TRIP;
    (home, broker)
}

#[test]
fn a_multi_threaded_runtime_adopts_a_dropped_driver() {
    let (home, broker) = on_one_worker();
    let (first, second) = ([value("a")], [value("b")]);
    let mut calls = [&first, &second].map(|records| Box::pin(broker.append("orders", 0, records)));
    let mut cx = Context::from_waker(Waker::noop());

    // This runtime gets the driver, and shuts down without having run it.
    let other = paused_runtime();
    for call in &mut calls {
        let _context = other.enter();
        assert!(call.as_mut().poll(&mut cx).is_pending());
    }
    drop(other);
    assert_eq!(calls.map(|call| run(&home, call).unwrap()), [0, 1]);
}

#[test]
fn a_broker_without_a_lease_outlives_its_multi_threaded_runtime() {
    let (home, broker) = on_one_worker();
    drop(home);
    assert_eq!(run_on_temporary(broker.append("orders", 0, &[value("a")])).unwrap(), 0);
}

#[test]
fn a_dropped_driver_fails_queued_calls_at_every_step() {
    // The driver calls `open`, `offsets` and `append`.
    for step in 0..3 {
        let Embedded { home, broker, .. } = Embedded::new();
        let other = abandon(TRIP * step + TRIP / 2, broker.append("orders", 0, &[value("a")]));
        let clone = broker.clone();
        let queued =
            spawn_waiting(&home, async move { clone.append("orders", 0, &[value("b")]).await });
        drop(other);

        assert_eq!(run(&home, queued).unwrap().unwrap_err().kind(), ErrorKind::Store);
        assert_eq!(run(&home, broker.append("orders", 0, &[value("c")])).unwrap(), 0);
    }
}

#[test]
fn a_dropped_read_blocks_no_reader() {
    let Embedded { home, store, broker, orders } = Embedded::new();
    for partition in 0..2 {
        run(&home, broker.append("orders", partition, &[value("a")])).unwrap();
    }
    run(&home, shut_down(broker));
    let broker = reopen(&home, store);
    let abandon_read = |partition| {
        run(&home, broker.offsets("orders", partition)).unwrap();
        abandon(TRIP / 2, broker.read_committed("orders", partition, 0, 1000))
    };

    drop(abandon_read(0));
    assert_eq!(texts(&run(&home, broker.read_committed("orders", 0, 0, 1000)).unwrap()), ["a"]);

    let other = abandon_read(1);
    let mut cursor = broker.cursor_at(&orders, 1, None);
    let joined = spawn_waiting(&home, async move { cursor.next(1000).await });
    drop(other);
    assert_eq!(texts(&run(&home, joined).unwrap().unwrap().unwrap().records), ["a"]);
}

#[test]
fn a_dropped_coordinator_task_restarts_without_another_request() {
    let Embedded { home, broker, orders, .. } = Embedded::new();
    let other = paused_runtime();
    run(&other, broker.committed_position("billing", &orders, 0)).unwrap();
    let commit = spawn_waiting(&home, async move {
        broker.commit_position("billing", &orders, 0, at_offset(1)).await
    });
    drop(other);
    run(&home, commit).unwrap().unwrap();
}

#[test]
fn dropping_the_opening_runtime_logs_nothing() {
    let Embedded { home, broker, orders, .. } = Embedded::new();
    let commit = || broker.commit_position("billing", &orders, 0, at_offset(1));
    run(&home, commit()).unwrap();
    run(&home, async { timeout(TRIP / 2, commit()).await }).unwrap_err();
    lines();
    drop(home);
    drop(broker);
    assert_logged(&[]);
}

#[tokio::test(start_paused = true)]
async fn calls_in_flight_end_when_the_broker_is_fenced() {
    for lease in [SECOND * 3, Duration::ZERO] {
        let store = Remote::default();
        let config = || config().with_lease(lease).set("offsets.commit.timeout.ms", 60_000);
        let broker = with_orders(store.clone(), config()).await;
        let orders = broker.topic("orders").await.unwrap();
        broker.commit_position("billing", &orders, 0, at_offset(0)).await.unwrap();
        store.set_delay(|method, _| if method == "append" { HOUR } else { TRIP });

        let calls = async {
            let (commit, fetch) = tokio::join!(
                broker.commit_position("billing", &orders, 0, at_offset(1)),
                broker.committed_position("billing", &orders, 0),
            );
            assert_eq!(commit.unwrap_err().kind(), ErrorKind::Fenced);
            assert_eq!(fetch.unwrap_err().kind(), ErrorKind::Fenced);
            Instant::now()
        };
        let stop = async {
            broker.run(pending::<()>()).await.unwrap_err();
            Instant::now()
        };
        let standby = Broker::open(store.store.clone(), config());
        let (returned_at, stopped_at, _) = tokio::join!(timeout(MINUTE, calls), stop, standby);
        assert_eq!(returned_at, Ok(stopped_at));
    }
}

/// A task that blocks on the call cannot yield to get a new cooperative budget.
#[tokio::test(start_paused = true)]
async fn ready_call_completes_without_a_cooperative_budget() {
    let broker = with_orders(Remote::default(), config()).await;
    broker.topic("orders").await.unwrap();

    let mut cx = Context::from_waker(Waker::noop());
    let permits = tokio::sync::Semaphore::new(1);
    assert!((0..10_000).any(|_| pin!(permits.acquire()).poll(&mut cx).is_pending()));
    assert_matches!(pin!(broker.topic("orders")).poll(&mut cx), Poll::Ready(Ok(_)));
}
