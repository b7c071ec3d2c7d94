//! Tests the broker's reaction to its own bugs.

use std::future::pending;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

use kafka_broker::__testing::{Lock, Rank, simulate};
use kafka_broker::ErrorKind;
use tokio::net::TcpListener;

use crate::probe::Probe;
use crate::support::*;

#[tokio::test(start_paused = true)]
async fn panic_in_a_log_driver_task_stops_the_broker_with_an_error() {
    // The driver reads the clock after a failed write.
    let (probe, is_armed) = (Probe::default(), Arc::new(AtomicBool::new(false)));
    let (mut config, armed) = (config(), Arc::clone(&is_armed));
    simulate(
        &mut config,
        move || if armed.swap(false, Relaxed) { panic!("planted") } else { 0 },
        1,
        1 << 20,
    );
    let broker = with_orders(probe.clone(), config).await;
    probe.fail(move |method, _| {
        is_armed.store(method == "append", Relaxed);
        method == "append"
    });

    let (listener, records) = (TcpListener::bind("127.0.0.1:0").await.unwrap(), [value("a")]);
    let (served, appended) =
        tokio::join!(broker.serve(listener, pending()), broker.append("orders", 0, &records));
    let error = served.unwrap_err();
    assert_eq!(
        (error.kind(), appended.unwrap_err().kind()),
        (ErrorKind::Panicked, ErrorKind::Panicked)
    );
    let text = error.to_string();
    assert!(
        text.starts_with("the driver of the log ") && text.ends_with("-0 has panicked: planted"),
        "{text}"
    );
}

#[test]
#[cfg_attr(debug_assertions, should_panic = "a lock of the rank Visible is taken out of order")]
fn lock_order_violation_panics_in_debug_builds() {
    let (metadata, log) = (Lock::new(Rank::Visible, ()), Lock::new(Rank::Log, ()));
    drop((metadata.lock(), log.lock()));
    drop((log.lock(), metadata.lock()));
}
