//! Tests share groups on topics that have several partitions, grow, and are compacted.

use kafka_wire::messages::alter_share_group_offsets::{
    AlterShareGroupOffsetsRequestPartition, AlterShareGroupOffsetsRequestTopic,
};
use kafka_wire::messages::create_partitions::CreatePartitionsTopic;

use super::*;

impl Worker {
    /// Fetches from the first `count` partitions. Returns the partition, the first and the last offset
    /// of each acquired range.
    async fn take_from(&mut self, count: i32, max_records: i32) -> Vec<(i32, i64, i64)> {
        let mut request = self.request(max_records, 0, &[]);
        let partition = |partition_index| FetchPartition { partition_index, ..Default::default() };
        request.topics[0].partitions = (0..count).map(partition).collect();
        self.epoch += 1;

        let mut ranges = Vec::new();
        for data in &self.client.send(&request).await.unwrap().responses[0].partitions {
            assert_eq!(data.error_code, ErrorCode::NONE);
            let acquired = data.acquired_records.iter();
            ranges
                .extend(acquired.map(|it| (data.partition_index, it.first_offset, it.last_offset)));
        }
        ranges
    }
}

async fn grow(cluster: &Cluster, count: i32) {
    let topic = CreatePartitionsTopic {
        name: "jobs".into(),
        count,
        assignments: None,
        ..Default::default()
    };
    let request = CreatePartitionsRequest { topics: vec![topic], ..Default::default() };
    let response = client(cluster).await.send(&request).await.unwrap();
    assert_eq!(response.results[0].error_code, ErrorCode::NONE);
}

/// Sets the start in partition 0 of a topic, and returns that partition's code.
async fn alter(cluster: &Cluster, topic: &str, start_offset: i64) -> ErrorCode {
    let partition = AlterShareGroupOffsetsRequestPartition { start_offset, ..Default::default() };
    let topics = vec![AlterShareGroupOffsetsRequestTopic {
        topic_name: topic.into(),
        partitions: vec![partition],
        ..Default::default()
    }];
    let request =
        AlterShareGroupOffsetsRequest { group_id: "workers".into(), topics, ..Default::default() };
    client(cluster).await.send(&request).await.unwrap().responses[0].partitions[0].error_code
}

#[tokio::test]
async fn an_added_partition_is_read_from_its_first_record() {
    let cluster = cluster();
    let mut worker = Worker::join(&cluster, "a").await;
    grow(&cluster, 2).await;
    cluster.append("jobs", 1, ["job"; 10]);
    assert_eq!(worker.take_from(2, 100).await, [(1, 0, 9)]);
}

#[tokio::test]
async fn only_partitions_added_after_the_first_join_start_at_offset_zero() {
    let cluster = Cluster::builder().topic("jobs", 2).start().unwrap();
    let mut client = client(&cluster).await;
    for epoch in [0, -1] {
        assert_eq!(client.send(&heartbeat("a", epoch)).await.unwrap().error_code, ErrorCode::NONE);
    }
    grow(&cluster, 3).await;
    for partition in 0..3 {
        cluster.append("jobs", partition, ["job"; 2]);
    }

    reload(&cluster);
    assert_eq!(Worker::join(&cluster, "b").await.take_from(3, 100).await, [(2, 0, 1)]);
}

#[tokio::test]
async fn negative_start_offset_falls_back_to_auto_offset_reset() {
    let cluster = Cluster::builder().topic("jobs", 2).start().unwrap();
    for partition in 0..2 {
        cluster.append("jobs", partition, ["job"; 2]);
    }
    for offset in [1, -1] {
        assert_eq!(alter(&cluster, "jobs", offset).await, ErrorCode::NONE);
    }
    // As in Kafka, the other partition counts as added.
    assert_eq!(Worker::join(&cluster, "a").await.take_from(2, 100).await, [(1, 0, 1)]);
}

#[tokio::test]
async fn rejected_alter_share_group_offsets_creates_no_group() {
    let cluster = cluster();
    assert_eq!(alter(&cluster, "missing", 0).await, ErrorCode::UNKNOWN_TOPIC_OR_PARTITION);
    assert_eq!(cluster.share_group_members("workers"), None);
}

#[tokio::test]
async fn partitions_with_a_backlog_are_served_round_robin() {
    let cluster = Cluster::builder().topic("jobs", 8).start().unwrap();
    configure(&cluster, "share.auto.offset.reset", "earliest").await;
    for partition in [0, 1, 3].repeat(3) {
        cluster.append("jobs", partition, ["job"]);
    }

    let mut worker = Worker::join(&cluster, "a").await;
    let mut served = Vec::new();
    for _ in 0..6 {
        served.extend(worker.take_from(8, 1).await.iter().map(|range| range.0));
        worker.accept(0).await;
    }
    assert_eq!(served, [0, 1, 3, 0, 1, 3]);
}

#[tokio::test]
async fn share_fetch_does_not_acquire_an_entire_compaction_gap() {
    let builder = Cluster::builder().topic_with("jobs", 1, &[("cleanup.policy", "compact")]);
    let cluster = builder.start().unwrap();
    let mut worker = Worker::join(&cluster, "a").await;
    cluster.append_keyed("jobs", 0, [("first", "job")]);
    cluster.append_keyed("jobs", 0, [("last", "stale"); 3000]);
    cluster.append_keyed("jobs", 0, [("last", "job")]);
    cluster.compact("jobs");

    assert_eq!(worker.take(0).await, [(0, 99, 1)]);
    assert_eq!(worker.take(0).await, [(3001, 3001, 1)]);
    worker.acknowledge(&[(0, 99, ACCEPT), (3001, 3001, ACCEPT)]).await;
    assert_eq!(progress(&cluster), (3002, 0, 0));
}

#[tokio::test]
async fn records_are_redelivered_batch_by_batch_after_coordinator_reload() {
    let cluster = cluster();
    let mut worker = Worker::join(&cluster, "a").await;
    for _ in 0..3 {
        add_jobs(&cluster, 2).await;
    }
    worker.take(0).await;
    assert_eq!(worker.accept(5).await, ErrorCode::NONE);

    reload(&cluster);
    for range in [(0, 0, 1), (0, 2, 3), (0, 4, 4)] {
        assert_eq!(worker.take_from(1, 1).await, [range]);
    }
}
