//! Tests failovers in which one store call's request or response is delayed.

use kafka_broker::Broker;
use tokio::time::sleep;

use crate::remote::{Remote, TRIP};
use crate::support::*;

/// A broker with a topic, and its store, which reads one block at a time.
async fn owner(clock: Clock) -> (Broker, Remote) {
    let remote = Remote::with_reads(|blocks| blocks.truncate(1));
    (with_orders(remote.clone(), clock.config(1, 1 << 20)).await, remote)
}

async fn successor(remote: Remote, clock: Clock) -> Broker {
    Broker::open(remote, clock.config(2, 1 << 20)).await.unwrap()
}

#[tokio::test(start_paused = true)]
async fn late_lease_check_response_does_not_extend_the_lease() {
    let clock = Clock::new();
    let (old, remote) = owner(clock).await;
    remote.set_response_delay(4 * SECOND);
    sleep(2 * SECOND).await;
    remote.set_delay(|_, _| HOUR);

    let new = successor(remote.for_other_process(), clock).await;
    assert!(new.has_lease() && !old.has_lease());
}

#[tokio::test(start_paused = true)]
async fn broker_has_no_lease_while_shutdown_waits_for_the_store() {
    let clock = Clock::new();
    let (old, remote) = owner(clock).await;
    old.append("orders", 0, &[value("a")]).await.unwrap();
    remote.set_delay(|_, log| if log.ends_with("-0-index") { HOUR } else { TRIP });
    tokio::spawn(shut_down(old.clone()));
    sleep(SECOND / 10).await;

    let new = successor(remote.for_other_process(), clock).await;
    assert!(new.has_lease() && !old.has_lease());
}

#[tokio::test(start_paused = true)]
async fn wait_for_the_old_lease_starts_when_fencing_completes() {
    let clock = Clock::new();
    let (old, remote) = owner(clock).await;
    let second = remote.for_other_process();
    let mut first_call = 9 * SECOND;
    second.set_delay(move |_, _| std::mem::replace(&mut first_call, TRIP));

    let cut_off = async {
        sleep(9 * SECOND - SECOND / 10).await;
        remote.set_delay(|_, _| HOUR);
    };
    let (new, ()) = tokio::join!(successor(second, clock), cut_off);
    assert!(new.has_lease() && !old.has_lease());
}

#[tokio::test(start_paused = true)]
async fn read_after_failover_does_not_skip_uncached_records() {
    let clock = Clock::new();
    let (old, remote) = owner(clock).await;
    for text in ["a", "b"] {
        old.append("orders", 0, &[value(text)]).await.unwrap();
    }
    shut_down(old).await;

    // The cache gets the first record and the last one.
    let new = successor(remote, clock).await;
    new.append("orders", 0, &[value("c")]).await.unwrap();
    new.read("orders", 0, 0, 1).await.unwrap();
    assert_eq!(texts(&new.read("orders", 0, 0, 1 << 20).await.unwrap()), ["a", "b", "c"]);
}
