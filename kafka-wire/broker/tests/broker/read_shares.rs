//! A log whose reads hang leaves store reads for the other logs.

use std::time::Duration;

use kafka_broker::{Broker, Limits};
use kafka_wire::ErrorCode as E;
use tokio::time::{Instant, sleep};

use crate::probe::Probe;
use crate::support::*;

const FETCHES: i64 = 200;

#[tokio::test(start_paused = true)]
async fn fetches_of_hung_logs_do_not_block_the_reads_of_a_healthy_one() {
    let probe = Probe::default();
    let mut limits = Limits::default();
    limits.max_cached_bytes = 0;
    let broker = Broker::open(probe.clone(), config().with_limits(limits)).await.unwrap();
    broker.create_topic("orders", 4, &[]).await.unwrap();
    for partition in 0..4 {
        broker.append("orders", partition, &vec![value("a"); 200]).await.unwrap();
    }

    for (hung, share) in [(1, 32), (2, 16), (3, 8)] {
        probe.dials().read_delays = vec![20 * SECOND; 200].into();
        for offset in 0..FETCHES {
            let mut client = Client::of(&broker.server());
            let mut request = fetch(("orders", hung), offset, false);
            (request.max_wait_ms, request.max_bytes) = (30_000, 1000);
            tokio::spawn(async move { client.fetch(&request).await });
        }
        sleep(SECOND).await;
        assert_eq!(200 - probe.dials().read_delays.len(), share);

        probe.dials().read_delays.clear();
        let began = Instant::now();
        let data = Client::of(&broker.server()).fetch(&fetch(("orders", 0), 0, false)).await;
        assert_eq!((data.error_code, began.elapsed()), (E::NONE, Duration::ZERO));
        assert!(!data.records.unwrap().is_empty());
    }
}
