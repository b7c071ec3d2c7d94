//! Tests timestamp lookups whose client has left.

use kafka_broker::{Broker, Limits};
use kafka_wire::ErrorCode;
use kafka_wire::messages::ListOffsetsRequest;
use kafka_wire::messages::list_offsets::ListOffsetsPartition;
use tokio::time::{sleep, timeout};

use crate::remote::{Remote, TRIP};
use crate::support::*;

const MAX_TIMESTAMP: i64 = -3;

/// A broker without a cache. Each record of `orders` has its own span, and is older than the last.
async fn uncached(partitions: i32, records: i64) -> (Broker, Remote) {
    let remote = Remote::default();
    let mut limits = Limits::default();
    limits.max_cached_bytes = 0;
    let config = Clock::new().config(1, 64).with_limits(limits).set("log.retention.ms", -1);
    let broker = Broker::open(remote.clone(), config).await.unwrap();
    broker.create_topic("orders", partitions.try_into().unwrap(), &[]).await.unwrap();
    for (partition, offset) in (0..partitions).flat_map(|it| (0..records).map(move |n| (it, n))) {
        let mut record = value("order");
        record.timestamp = 1000 - offset;
        broker.append("orders", partition, &[record]).await.unwrap();
    }
    (broker, remote)
}

/// Disconnects during a slow lookup, and checks that it starts no more reads.
async fn abandon(broker: &Broker, remote: &Remote, request: &ListOffsetsRequest) {
    remote.set_delay(|method, _| if method == "read" { SECOND } else { TRIP });
    let mut client = Client::of(&broker.server());
    let response = timeout(5 * SECOND / 2, client.send(request, 7)).await;
    assert!(response.is_err(), "the lookup did not wait");

    assert!(remote.take_counts().of("read") > 0);
    drop(client);
    sleep(MINUTE).await;
    assert_eq!(remote.counts().of("read"), 0);
}

#[tokio::test(start_paused = true)]
async fn wide_lookup_ends_when_its_client_leaves() {
    let (broker, remote) = uncached(100, 1).await;
    let mut request = list_offsets(("orders", 0), 1);
    request.topics[0].partitions.extend((1..100).map(|partition_index| ListOffsetsPartition {
        partition_index,
        timestamp: 1,
        ..Default::default()
    }));
    abandon(&broker, &remote, &request).await;
}

#[tokio::test(start_paused = true)]
async fn long_search_of_one_partition_ends_when_its_client_leaves() {
    let (broker, remote) = uncached(1, 50).await;
    // Without its newest record, the partition's whole index must be searched.
    Client::of(&broker.server()).send(&delete_records(("orders", 0), 1), 2).await;
    sleep(MINUTE).await;
    for timestamp in [MAX_TIMESTAMP, 1000] {
        abandon(&broker, &remote, &list_offsets(("orders", 0), timestamp)).await;
    }
}

#[tokio::test(start_paused = true)]
async fn client_that_half_closes_gets_the_result_of_a_quick_lookup() {
    let (broker, _) = uncached(1, 4).await;
    let mut client = Client::of(&broker.server());
    assert!(timeout(TRIP / 2, client.send(&list_offsets(("orders", 0), 1), 7)).await.is_err());

    let response = client.half_close().await.receive::<ListOffsetsRequest>(7).await.unwrap();
    let found = &response.topics[0].partitions[0];
    assert_eq!((found.error_code, found.offset), (ErrorCode::NONE, 0));
}
