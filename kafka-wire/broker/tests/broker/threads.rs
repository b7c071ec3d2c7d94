//! Tests how clients share the worker threads for long-running work.

use std::net::IpAddr;
use std::sync::{Arc, mpsc};

use kafka_wire::ErrorCode;
use tokio::select;
use tokio::sync::oneshot;

use kafka_broker::__testing::Work;

fn address(last: u8) -> IpAddr {
    [127, 0, 0, last].into()
}

/// Starts work for an address, which keeps its thread until the result is dropped.
async fn occupy(work: &Arc<Work>, address: IpAddr) -> mpsc::Sender<()> {
    let ((started, has_started), (release, released)) = (oneshot::channel(), mpsc::channel());
    let (work, wait) = (Arc::clone(work), move || (started.send(()), released.recv()));
    tokio::spawn(async move { work.run(address, false, wait).await });
    has_started.await.unwrap();
    release
}

#[tokio::test]
async fn one_client_address_cannot_occupy_all_worker_threads() {
    let work = Arc::new(Work::with_threads(2));
    let first = occupy(&work, address(1)).await;
    let mut second = Box::pin(occupy(&work, address(1)));
    for _ in 0..10 {
        select! {
            biased;
            _ = &mut second => panic!("more than its share"),
            other = work.run(address(2), false, || 7) => assert_eq!(other, Ok(7)),
        }
    }
    drop(first);
    second.await;
}

#[tokio::test]
async fn light_work_runs_while_all_worker_threads_are_busy() {
    let work = Arc::new(Work::with_threads(2));
    let _occupied = (occupy(&work, address(1)).await, occupy(&work, address(2)).await);
    assert_eq!(work.run(address(1), true, || 7).await, Ok(7));
}

#[tokio::test]
async fn panicking_work_returns_an_error_and_frees_its_thread() {
    let work = Work::with_threads(2);
    let failed: Result<(), _> = work.run(address(1), false, || panic!("a mistake")).await;
    assert_eq!(failed, Err(ErrorCode::UNKNOWN_SERVER_ERROR));
    assert_eq!(work.run(address(1), false, || 7).await, Ok(7));
}
