//! Tests what consumers rely on: a Fetch makes progress on a compacted log, a Fetch of one
//! partition is empty only at its end, and a group member survives a store outage.

use std::cell::Cell;
use std::ops::Range;
use std::time::Duration;

use kafka_broker::{Block, Broker, Limits, Log, LogName, Store};
use kafka_wire::ErrorCode as E;
use kafka_wire::messages::fetch::{FetchPartition, PartitionData};
use kafka_wire::messages::join_group::JoinGroupRequestProtocol;
use kafka_wire::messages::offset_fetch::OffsetFetchRequestGroup;
use kafka_wire::messages::*;
use kafka_wire::records::{BatchOptions, Compression, Record, RecordBatchBuilder};
use tokio::time::{Instant, sleep};

use crate::corruption::{FLIP, corrupt_block};
use crate::memory::stalled;
use crate::probe::{Broken, Probe};
use crate::reading::{share_members, share_poll};
use crate::remote::{Remote, TRIP};
use crate::support::*;

const FIRST: (&str, i32) = ("orders", 0);

/// A compacted batch: its offset range, and the offsets of its remaining records.
type Batch = (Range<i64>, &'static [i64]);

fn encode((offsets, records): &Batch, compression: Compression) -> Vec<u8> {
    let options = BatchOptions::new().with_base_offset(offsets.start);
    if records.is_empty() {
        return options.empty_batch(offsets.end - 1, 1).unwrap().to_vec();
    }
    let mut builder = RecordBatchBuilder::new(options.with_compression(compression)).unwrap();
    for &offset in *records {
        let value = Some(&[0; 5000][..]);
        let record = Record { offset, timestamp: 1, key: None, value, headers: Default::default() };
        builder.append_record(&record).unwrap();
    }
    builder.set_last_offset(offsets.end - 1).unwrap();
    builder.build().unwrap()
}

/// A broker that has just started, with these blocks in each of two partitions.
async fn compacted(blocks: &[Vec<Batch>], compression: Compression) -> (Remote, Broker) {
    let mut stored: Vec<Block> = Vec::new();
    for batches in blocks {
        let start = stored.last().map_or(0, |block| block.offsets.end);
        let bytes = batches.iter().flat_map(|batch| encode(batch, compression)).collect();
        stored.push(Block { offsets: start..batches.last().unwrap().0.end, bytes });
    }

    let remote = Remote::default();
    let config = || config().with_lease(Duration::ZERO).set("log.retention.ms", -1);
    let first = with_orders(remote.clone(), config()).await;
    let records = vec![value("a"); stored.last().unwrap().offsets.end.try_into().unwrap()];
    for partition in 0..2 {
        first.append("orders", partition, &records).await.unwrap();
    }
    let id = first.topic("orders").await.unwrap().id.simple();
    shut_down(first).await;

    for partition in 0..2 {
        let name = LogName::new(&format!("{id}-{partition}")).unwrap();
        remote.delete(&name).await.unwrap();
        let log = remote.open(&name, 0).await.unwrap();
        for block in stored.chunks(1) {
            log.append(block).await.unwrap();
        }
    }
    (remote.clone(), Broker::open(remote, config()).await.unwrap())
}

/// A log with leading, interior and trailing empty batches, and with removed last records.
fn aged() -> Vec<Vec<Batch>> {
    vec![
        vec![(1..2, &[])],
        vec![(2..3, &[]), (3..7, &[3, 4])],
        vec![(8..9, &[])],
        vec![(9..13, &[9, 12]), (13..14, &[]), (14..15, &[]), (15..18, &[15]), (18..19, &[])],
        vec![(20..21, &[20]), (21..22, &[])],
        vec![(23..24, &[])],
    ]
}

fn base_offsets(data: &PartitionData) -> Vec<i64> {
    assert_eq!(data.error_code, E::NONE);
    data.records.as_ref().unwrap().batches().map(|it| it.unwrap().base_offset()).collect()
}

fn limited(offset: i64, max_bytes: i32) -> FetchRequest {
    let mut request = fetch(FIRST, offset, false);
    request.topics[0].partitions[0].partition_max_bytes = max_bytes;
    request
}

#[tokio::test(start_paused = true)]
async fn fetch_at_any_offset_of_a_compacted_log_returns_the_next_record() {
    for compression in [Compression::NONE, Compression::GZIP] {
        for max_bytes in [1, 100, 6000, 1 << 20] {
            let (_, broker) = compacted(&aged(), compression).await;
            let mut client = Client::of(&broker.server());
            for offset in 0..24 {
                let data = client.fetch(&limited(offset, max_bytes)).await;
                let found = record_offsets(&data).into_iter().find(|it| *it >= offset);
                let next = [3, 4, 9, 12, 15, 20].into_iter().find(|it| *it >= offset);
                assert_eq!(found, next, "at {offset} with {max_bytes} bytes");

                let size = data.records.as_ref().unwrap().len();
                assert!(size <= max_bytes.try_into().unwrap() || base_offsets(&data).len() == 1);
            }
        }
    }
}

#[tokio::test(start_paused = true)]
async fn empty_batch_is_sent_only_between_records_or_at_the_end() {
    let (_, broker) = compacted(&aged(), Compression::NONE).await;
    let mut client = Client::of(&broker.server());
    for (offset, batches) in
        [(0, &[3, 9, 14, 15, 20, 23][..]), (13, &[15, 20, 23]), (16, &[20, 23]), (21, &[23])]
    {
        let request = FetchRequest { min_bytes: 1 << 20, ..fetch(FIRST, offset, false) };
        assert_eq!(base_offsets(&client.fetch(&request).await), batches);
    }

    let (_, broker) = compacted(&[vec![(0..3, &[0])]], Compression::NONE).await;
    let data = Client::of(&broker.server()).fetch(&fetch(FIRST, 1, false)).await;
    assert_eq!(base_offsets(&data), [0]);
}

#[tokio::test(start_paused = true)]
async fn final_empty_batch_does_not_starve_the_next_partition() {
    let (_, broker) = compacted(&aged(), Compression::NONE).await;
    let mut client = Client::of(&broker.server());
    let mut request = FetchRequest { max_bytes: 1, ..limited(21, 1) };
    let second = FetchPartition { partition: 1, partition_max_bytes: 1, ..Default::default() };
    request.topics[0].partitions.push(second);

    // The first fetch fills the cache.
    client.send(&request, 12).await;
    let partitions = client.send(&request, 12).await.responses.remove(0).partitions;
    assert_eq!(Vec::from_iter(partitions.iter().map(base_offsets)), [[23], [3]]);
}

#[tokio::test(start_paused = true)]
async fn share_groups_cursors_and_the_host_read_a_compacted_log_to_its_end() {
    let (_, broker) = compacted(&aged(), Compression::GZIP).await;
    let offsets =
        |records: &[kafka_broker::Record]| Vec::from_iter(records.iter().map(|it| it.offset));
    assert_eq!(offsets(&broker.read("orders", 0, 5, 1).await.unwrap()), [9, 12]);
    assert_eq!(offsets(&broker.read("orders", 0, 21, 1).await.unwrap()), [0; 0]);

    let mut cursor =
        broker.cursor_at(&broker.topic("orders").await.unwrap(), 0, Some(at_offset(5)));
    let mut records = Vec::new();
    let mut next = 0;
    while next < 24 {
        let chunk = cursor.next(1).await.unwrap().unwrap();
        next = chunk.next_offset;
        records.extend(chunk.records);
    }
    assert_eq!(offsets(&records), [9, 12, 15, 20]);

    let mut member = share_members(&broker, 1).await.remove(0);
    while !share_poll(&mut member).await.is_empty() {}
    broker.append("orders", 0, &[value("a")]).await.unwrap();
    assert_eq!(Vec::from_iter(share_poll(&mut member).await), [(0, 1)]);
}

#[tokio::test(start_paused = true)]
async fn share_fetch_acquires_the_removed_offsets_of_a_batch_as_in_kafka() {
    let (_, broker) = compacted(&[vec![(0..3, &[0]), (3..4, &[3])]], Compression::NONE).await;
    let mut member = share_members(&broker, 1).await.remove(0);
    member.1.max_records = 1;
    member.1.share_acquire_mode = 1;

    let mut acquired = 0;
    while let counts = share_poll(&mut member).await
        && !counts.is_empty()
    {
        acquired += counts.values().sum::<i64>();
    }
    assert_eq!(acquired, 2 * 4);
}

#[tokio::test(start_paused = true)]
async fn fetch_passes_a_thousand_emptied_blocks_in_few_store_reads() {
    let mut blocks: Vec<Vec<Batch>> = vec![vec![(0..1, &[0])]];
    blocks.extend((1..1001).map(|offset| vec![(offset..offset + 1, &[][..])]));
    blocks.push(vec![(1001..1002, &[1001])]);

    // The last case has a few bytes left after its first batch.
    for (offset, max_bytes, batch) in [(1, 1, 1001), (1, 1 << 20, 1001), (0, 5100, 0)] {
        let (remote, broker) = compacted(&blocks, Compression::NONE).await;
        broker.offsets("orders", 0).await.unwrap();
        remote.take_counts();

        let request = FetchRequest { min_bytes: max_bytes, ..limited(offset, max_bytes) };
        assert_eq!(base_offsets(&Client::of(&broker.server()).fetch(&request).await), [batch]);
        let counts = remote.take_counts();
        assert!(counts.of("read") <= 4 && counts.read_bytes < 100_000, "{counts:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn fetch_in_a_skipped_range_returns_the_next_record() {
    let probe = Probe::default();
    let first = with_orders(probe.clone(), config()).await;
    for text in ["a", "b", "c"] {
        first.append("orders", 0, &[value(text)]).await.unwrap();
    }
    shut_down(first).await;
    corrupt_block(&probe, "-0", 1, FLIP);

    let broker = Broker::open(probe, config().with_skip_damaged(true)).await.unwrap();
    let data = Client::of(&broker.server()).fetch(&fetch(FIRST, 1, true)).await;
    assert_eq!(base_offsets(&data), [2]);
}

#[tokio::test(start_paused = true)]
async fn fetch_in_the_version_of_kafkajs_waits_25_seconds_for_a_slow_store() {
    for method in ["open", "read"] {
        for (delay, code, seconds) in [(20, E::NONE, 20), (28, E::NOT_LEADER_OR_FOLLOWER, 25)] {
            let (remote, broker) = compacted(&[vec![(0..1, &[0])]], Compression::NONE).await;
            let stall = Cell::new(Some(delay * SECOND));
            remote.set_delay(move |it, _| {
                (it == method).then(|| stall.take()).flatten().unwrap_or(TRIP)
            });

            let began = Instant::now();
            let data =
                fetched(Client::of(&broker.server()).send(&fetch(FIRST, 0, false), 11).await);
            assert_eq!((data.error_code, began.elapsed().as_secs()), (code, seconds));
            assert_eq!(record_offsets(&data).is_empty(), code.is_error());
        }
    }
}

#[tokio::test(start_paused = true)]
async fn slow_fetch_delays_the_other_requests_on_its_connection_by_only_four_seconds() {
    // After a reconnect, sarama's first request can be a Fetch, by default in version 10 or 12.
    for (version, earlier) in
        [(10, ""), (12, ""), (11, "Heartbeat"), (11, "Metadata"), (11, "ApiVersions")]
    {
        let (remote, broker) = compacted(&[vec![(0..1, &[0])]], Compression::NONE).await;
        let mut client = Client::of(&broker.server());
        match earlier {
            "Heartbeat" => drop(client.send(&HeartbeatRequest::default(), 0).await),
            "Metadata" => drop(client.send(&metadata(FIRST.0), 12).await),
            "ApiVersions" => drop(client.send(&ApiVersionsRequest::default(), 0).await),
            _ => {}
        }
        remote.set_delay(|method, _| if method == "read" { 20 * SECOND } else { TRIP });

        let began = Instant::now();
        let data = fetched(client.send(&fetch(FIRST, 0, false), version).await);
        assert_eq!((data.error_code, began.elapsed().as_secs()), (E::NOT_LEADER_OR_FOLLOWER, 4));
    }
}

#[tokio::test(start_paused = true)]
async fn fetch_of_one_partition_waits_for_a_slow_store_and_then_fails_retriably() {
    for method in ["open", "read"] {
        // The store's delay, `max_wait_ms`, and the error with the time after which it is sent.
        for (delay, max_wait_ms, failure) in
            [(1, 0, None), (3, 10_000, None), (25, 0, Some(4000)), (25, 10_000, Some(10_000))]
        {
            let (remote, broker) = compacted(&[vec![(0..1, &[0])]], Compression::NONE).await;
            remote.set_delay(move |it, _| if it == method { delay * SECOND } else { TRIP });
            let mut client = Client::of(&broker.server());
            let request = FetchRequest { max_wait_ms, ..fetch(FIRST, 0, false) };

            let began = Instant::now();
            let mut data = client.fetch(&request).await;
            if let Some(ms) = failure {
                assert_eq!(data.error_code, E::NOT_LEADER_OR_FOLLOWER);
                assert_eq!(began.elapsed().as_millis(), ms);
                while data.error_code == E::NOT_LEADER_OR_FOLLOWER {
                    let began = Instant::now();
                    data = client.fetch(&request).await;
                    // A retry does not wait four more seconds for the same read.
                    assert!(max_wait_ms > 0 || began.elapsed() <= SECOND / 2);
                }
            }
            assert_eq!(base_offsets(&data), [0], "{method} takes {delay} s");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn fetch_of_one_partition_waits_for_response_memory() {
    let mut limits = Limits::default();
    limits.server.queued_max_response_bytes = 1;
    let broker = with_orders(Probe::default(), config().with_limits(limits)).await;
    broker.append("orders", 0, &[value(&"a".repeat(100_000))]).await.unwrap();
    let server = broker.server();

    // This consumer reads only the start of its response, which keeps the memory reserved.
    let streams = stalled(&server, &fetch(FIRST, 0, false), 1).await;
    let mut client = Client::of(&server);
    assert_eq!(base_offsets(&client.fetch(&fetch(FIRST, 1, false)).await), [0; 0]);

    let request = fetch(FIRST, 0, false);
    let (data, ()) = tokio::join!(client.fetch(&request), async {
        sleep(SECOND).await;
        drop(streams);
    });
    assert_eq!(base_offsets(&data), [0]);
}

#[tokio::test(start_paused = true)]
async fn group_member_gets_no_loading_error_in_a_store_outage() {
    let probe = Probe::default();
    let broker = with_orders(probe.clone(), config()).await;
    let mut client = Client::of(&broker.server());
    let join = JoinGroupRequest {
        group_id: "readers".into(),
        session_timeout_ms: 30_000,
        rebalance_timeout_ms: 30_000,
        protocol_type: "custom".into(),
        protocols: vec![JoinGroupRequestProtocol { name: "any".into(), ..Default::default() }],
        ..Default::default()
    };
    let JoinGroupResponse { member_id, generation_id, .. } = client.send(&join, 3).await;
    let sync = SyncGroupRequest {
        group_id: join.group_id.clone(),
        member_id: member_id.clone(),
        generation_id,
        ..Default::default()
    };
    let heartbeat = HeartbeatRequest {
        group_id: join.group_id,
        member_id,
        generation_id,
        ..Default::default()
    };
    assert_eq!(client.send(&sync, 3).await.error_code, E::NONE);

    // A failed commit unloads the coordinator.
    probe.fail(|_, _| true);
    let mut commit = commit("readers", FIRST, 1);
    commit.member_id = heartbeat.member_id.clone();
    commit.generation_id_or_member_epoch = generation_id;
    for code in [E::NOT_COORDINATOR, E::COORDINATOR_LOAD_IN_PROGRESS] {
        assert_eq!(client.send(&commit, 9).await.topics[0].partitions[0].error_code, code);
    }
    assert_eq!(client.send(&heartbeat, 3).await.error_code, E::NONE);
    assert_eq!(client.send(&sync, 3).await.error_code, E::REBALANCE_IN_PROGRESS);

    // Without its lease, the broker does not respond.
    sleep(10 * SECOND).await;
    let mut client = Client::of(&broker.server());
    client.queue(&heartbeat, 3);
    assert!(client.receive::<HeartbeatRequest>(3).await.is_none());

    probe.dials().fails = None;
    sleep(10 * SECOND).await;
    assert_eq!(Client::of(&broker.server()).send(&sync, 3).await.error_code, E::NONE);
}

/// librdkafka does not retry an offset lookup after `NOT_COORDINATOR`.
#[tokio::test(start_paused = true)]
async fn offset_lookup_behind_a_failed_commit_reports_a_load() {
    let single = OffsetFetchRequest { require_stable: false, ..offset_fetch("readers", FIRST) };
    let group = OffsetFetchRequestGroup { group_id: "readers".into(), ..Default::default() };
    let batched = OffsetFetchRequest { groups: vec![group], ..Default::default() };

    for (request, version) in [(&single, 1), (&single, 7), (&batched, 9)] {
        let probe = Probe::default();
        let broker = with_orders(probe.clone(), config()).await;
        let mut client = Client::of(&broker.server());
        client.send(&commit("readers", FIRST, 1), 9).await;

        probe.dials().delay = SECOND;
        probe.dials().broken = Some(("-0", Broken::Fails));
        client.queue(&commit("others", FIRST, 2), 9);
        client.queue(request, version);
        let committed = client.receive::<OffsetCommitRequest>(9).await.unwrap();
        assert_eq!(committed.topics[0].partitions[0].error_code, E::NOT_COORDINATOR);

        let response = client.receive::<OffsetFetchRequest>(version).await.unwrap();
        let code = match version {
            1 => response.topics[0].partitions[0].error_code,
            7 => response.error_code,
            _ => response.groups[0].error_code,
        };
        assert_eq!(code, E::COORDINATOR_LOAD_IN_PROGRESS, "version {version}");
    }
}

/// aiokafka ignores the top-level code, and resets its position in a partition that is not listed.
#[tokio::test(start_paused = true)]
async fn offset_lookup_in_a_store_outage_reports_a_load_for_each_partition() {
    let probe = Probe::default();
    let broker = with_orders(probe.clone(), config().with_lease(Duration::ZERO)).await;
    let mut client = Client::of(&broker.server());
    client.send(&commit("readers", FIRST, 5), 9).await;

    // A failed commit unloads the coordinator.
    probe.fail(|_, _| true);
    client.send(&commit("others", FIRST, 1), 9).await;
    let request = OffsetFetchRequest { require_stable: false, ..offset_fetch("readers", FIRST) };
    let loading = E::COORDINATOR_LOAD_IN_PROGRESS;
    for version in 1..8 {
        let response = client.send(&request, version).await;
        assert_eq!(response.error_code, if version == 1 { E::NONE } else { loading });
        let partition = &response.topics[0].partitions[0];
        assert_eq!((partition.error_code, partition.committed_offset), (loading, -1));
    }

    probe.dials().fails = None;
    sleep(10 * SECOND).await;
    assert_eq!(fetched_offset(&client.send(&request, 7).await), Ok(5));
}
