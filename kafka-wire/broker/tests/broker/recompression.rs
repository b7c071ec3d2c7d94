//! Tests the memory budget for batches that grow when they are re-encoded with the topic's codec.

use std::hint::black_box;
use std::time::Duration;

use kafka_broker::{Broker, Limits};
use kafka_wire::ErrorCode as E;
use kafka_wire::messages::ProduceRequest;
use kafka_wire::records::{BatchOptions, Compression, RecordBatchBuilder};
use tokio::runtime::Builder;
use tokio::task::{JoinSet, spawn_blocking};
use tokio::time::{Instant, sleep};

use crate::counting::held;
use crate::probe::{Broken, Probe};
use crate::support::*;

const BATCH: usize = 100_000;

async fn start(probe: &Probe, max_waiting_bytes: usize) -> Broker {
    let mut limits = Limits::default();
    limits.max_waiting_bytes = max_waiting_bytes;
    limits.max_waiting_bytes_per_log = BATCH;
    let config = config().with_limits(limits).with_lease(Duration::ZERO);
    let broker = Broker::open(probe.clone(), config).await.unwrap();
    broker.create_topic("plain", 2, &[("compression.type", "uncompressed")]).await.unwrap();
    broker
}

/// A small request whose batch decompresses to more than `BATCH` bytes.
fn inflating(partition: i32) -> ProduceRequest {
    let options = BatchOptions::new().with_compression(Compression::GZIP);
    let mut builder = RecordBatchBuilder::new(options).unwrap();
    builder.append(1, None, Some(&[7; BATCH]), &[]).unwrap();
    produce_batch(("plain", partition), builder.build().unwrap())
}

/// The bytes held by this thread and the runtime's only blocking thread.
async fn held_by_runtime() -> usize {
    spawn_blocking(held).await.unwrap() + held()
}

#[test]
fn batches_behind_a_hung_partition_stay_within_the_budget_and_block_no_other() {
    let mut runtime = Builder::new_current_thread();
    runtime.enable_time().start_paused(true).max_blocking_threads(1).thread_keep_alive(HOUR);
    // This thread frees what the blocking thread allocates, and its count must stay positive.
    let _ballast = black_box(Vec::<u8>::with_capacity(100 * BATCH));

    runtime.build().unwrap().block_on(async {
        let probe = Probe::default();
        let broker = start(&probe, 4 * BATCH).await;
        let server = broker.server();
        probe.dials().broken = Some(("-0", Broken::Hangs));

        let request = inflating(0);
        let before = held_by_runtime().await;
        let mut producers = JoinSet::new();
        for _ in 0..40 {
            let (mut client, request) = (Client::of(&server), request.clone());
            producers.spawn(async move { client.produce(&request).await.error_code });
        }
        sleep(SECOND).await;
        let grown = held_by_runtime().await - before;
        assert!(grown < 15 * BATCH, "{grown}");

        let began = Instant::now();
        assert_eq!(Client::of(&server).produce(&inflating(1)).await.error_code, E::NONE);
        assert_eq!(began.elapsed(), Duration::ZERO);
        let stored = broker.read("plain", 1, 0, 2 * BATCH).await.unwrap();
        assert_eq!(stored[0].value.as_deref(), Some(&[7; BATCH][..]));
        assert_eq!(producers.join_all().await, [E::REQUEST_TIMED_OUT; 40]);
    });
}

#[tokio::test(start_paused = true)]
async fn batches_above_the_budget_are_stored_in_order_for_every_kind_of_producer() {
    let probe = Probe::default();
    let broker = start(&probe, 1).await;
    broker.create_topic("packed", 3, &[("compression.type", "snappy")]).await.unwrap();
    let mut client = Client::of(&broker.server());
    let in_transaction = transactional(&mut client, "id").await;
    probe.dials().delay = SECOND / 10;

    let idempotent = Writer { id: 77, epoch: 0, sequence: 0 };
    let producers =
        [(NO_PRODUCER_ID, None, 0), (idempotent, None, -1), (in_transaction, Some("id"), -1)];
    for (partition, (writer, id, acks)) in (0..).zip(producers) {
        for (number, text) in (0..).zip(["a", "b", "c"]) {
            let writer = if acks == 0 { writer } else { Writer { sequence: number, ..writer } };
            let request = produce(("packed", partition), writer, id, 1, &[text]);
            client.queue(&ProduceRequest { acks, ..request }, 12);
        }
    }
    for _ in 0..6 {
        let response = client.receive::<ProduceRequest>(12).await.unwrap();
        assert_eq!(produced(response).error_code, E::NONE);
    }
    end_transaction(&mut client, "id", in_transaction, true).await;

    for partition in 0..3 {
        let stored = broker.read("packed", partition, 0, BATCH).await.unwrap();
        assert_eq!(texts(&stored), ["a", "b", "c"]);
    }
}
