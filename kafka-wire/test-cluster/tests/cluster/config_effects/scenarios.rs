//! Scenarios that exercise a cluster and record what a client sees.

use std::time::{Duration, SystemTime};

use kafka_test_cluster::Record;
use kafka_wire::messages::share_fetch::{AcknowledgementBatch, FetchPartition, FetchTopic};
use kafka_wire::messages::*;
use kafka_wire::records::{BatchOptions, Compression, RecordBatchBuilder};

use super::{OF_BROKERS, Resource};
use crate::quotas::set_quota;
use crate::settings::alter;
use crate::support::*;

pub(super) const PLAIN: Resource = (2, "plain");
pub(super) const TABLE: Resource = (2, "table");
pub(super) const GROUP: Resource = (32, "group");

const MINUTE: Duration = Duration::from_secs(60);
const DAY: Duration = Duration::from_hours(24);
const RENEW: i8 = 4;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Scenario {
    Writes,
    Cleaning,
    Topics,
    Consumers,
    Shares,
    Bounds,
}

struct Observer {
    cluster: Cluster,
    client: Client,
    seen: Vec<String>,
}

impl Scenario {
    /// Runs the scenario on a new cluster that starts with `config`, after a client has made `changes`.
    pub(super) async fn run(
        self,
        config: Option<(&str, &str)>,
        changes: &[(Resource, &str)],
    ) -> Vec<String> {
        let builder = Cluster::builder()
            .nodes(2)
            .log_cleaning()
            .config("group.consumer.assignment.interval.ms", 15_000)
            .topic(PLAIN.1, 1)
            .topic_with(TABLE.1, 1, &[("cleanup.policy", "compact")]);
        let builder = config.into_iter().fold(builder, |it, (name, value)| it.config(name, value));
        let cluster = builder.start().unwrap();
        // The first node leads everything, and a replica is missing.
        cluster.stop_node(2);

        let mut observer = Observer { client: client(&cluster).await, cluster, seen: Vec::new() };
        for (resource, change) in changes {
            assert_eq!(alter(&mut observer.client, *resource, change).await, 0, "{change}");
        }
        match self {
            Self::Writes => observer.write().await,
            Self::Cleaning => observer.clean(),
            Self::Topics => observer.create_and_delete().await,
            Self::Consumers => observer.consume().await,
            Self::Shares => observer.share().await,
            Self::Bounds => observer.pass_bounds().await,
        }
        observer.seen
    }
}

impl Observer {
    fn observe(&mut self, what: impl std::fmt::Debug) {
        self.seen.push(format!("{what:?}"));
    }

    /// Produces old, early, large and compressed records, and then goes beyond a quota.
    async fn write(&mut self) {
        let id = topic(&mut self.client, PLAIN.1).await;
        let now = i64::try_from(SystemTime::UNIX_EPOCH.elapsed().unwrap().as_millis()).unwrap();
        let plain = BatchOptions::new();
        let request = |options, timestamp| {
            let mut builder = RecordBatchBuilder::new(options).unwrap();
            builder.append(timestamp, None, Some(&[0; 2000]), &[]).unwrap();
            produce("", id, builder.build().unwrap())
        };
        for (options, timestamp) in [
            (plain, now - 1_800_000),
            (plain, now + 1_800_000),
            (plain.with_compression(Compression::GZIP), now),
            (plain.with_producer(7, 0, 0), now),
        ] {
            let result = produced(&mut self.client, &request(options, timestamp)).await;
            self.observe((result.error_code, result.log_append_time_ms > 0));
        }
        let stored = self.client.send(&fetch(id, 0)).await.unwrap();
        self.observe(partition(&stored).records.as_ref().map(|records| records.len() / 1000));

        // Only a producer that has expired may skip sequence numbers.
        self.cluster.advance(2 * DAY);
        set_quota(&self.cluster, &[("user", None)], "producer_byte_rate", 1.0).await;
        let response = self.client.send(&request(plain.with_producer(7, 0, 5), now)).await.unwrap();
        let code = response.responses[0].partition_responses[0].error_code;
        self.observe((code, response.throttle_time_ms > 0));
    }

    /// Writes to both topics for some weeks.
    fn clean(&mut self) {
        for day in 0..12_u8 {
            let sized = |size| Record::new(vec![0; size]).with_key("same");
            self.cluster.append_records(PLAIN.1, 0, [sized(400_000)]);
            self.cluster.append_records(TABLE.1, 0, [sized(1), Record::tombstone([day])]);

            // After a minute, only compaction is due.
            for (time, topic) in [(MINUTE, TABLE.1), (2 * DAY, PLAIN.1)] {
                self.cluster.advance(time);
                let records = self.cluster.records(topic, 0);
                self.observe(Vec::from_iter(records.iter().map(|record| record.offset)));
            }
        }
    }

    /// Lets the cluster create topics, also its own, and deletes one.
    async fn create_and_delete(&mut self) {
        topic(&mut self.client, "new").await;
        self.cluster.transaction_coordinator("any").unwrap();
        self.client.send(&share_heartbeat("a")).await.unwrap();
        let delete =
            DeleteTopicsRequest { topic_names: vec![TABLE.1.into()], ..Default::default() };
        self.client.send_at(&delete, 5).await.unwrap();

        let metadata = MetadataRequest { topics: None, ..Default::default() };
        let metadata = self.client.send(&metadata).await.unwrap();
        self.observe(&metadata.brokers[0].rack);
        for topic in metadata.topics {
            self.observe((
                topic.name,
                topic.partitions.len(),
                topic.partitions[0].replica_nodes.len(),
            ));
        }
    }

    /// Two members join one after the other, and fall silent.
    async fn consume(&mut self) {
        self.cluster.group_coordinator(GROUP.1).unwrap();
        for member in ["a", "b"] {
            let join = ConsumerGroupHeartbeatRequest {
                group_id: GROUP.1.into(),
                member_id: member.into(),
                rebalance_timeout_ms: 600_000,
                subscribed_topic_names: Some(vec![PLAIN.1.into()]),
                topic_partitions: Some(Vec::new()),
                ..Default::default()
            };
            let joined = self.client.send(&join).await.unwrap();
            self.observe((joined.member_epoch, joined.heartbeat_interval_ms));
        }
        self.cluster.advance(Duration::from_secs(45));
        self.observe(self.cluster.assignment(GROUP.1).len());
    }

    /// Two members fetch from a topic with an open transaction. One renews a lock, and then lets its
    /// locks run out again and again.
    async fn share(&mut self) {
        let topic_id = topic(&mut self.client, PLAIN.1).await;
        let fetch = |member: &str, share_session_epoch, acknowledgement_batches| {
            let partitions = vec![FetchPartition { acknowledgement_batches, ..Default::default() }];
            ShareFetchRequest {
                group_id: Some(GROUP.1.into()),
                member_id: Some(member.into()),
                share_session_epoch,
                max_records: 1000,
                topics: vec![FetchTopic { topic_id, partitions, ..Default::default() }],
                ..Default::default()
            }
        };
        self.cluster.append(PLAIN.1, 0, ["before"]);
        for member in ["a", "b"] {
            let joined = self.client.send(&share_heartbeat(member)).await.unwrap();
            self.observe((joined.error_code, joined.heartbeat_interval_ms));
            self.share_fetch(&fetch(member, 0, Vec::new())).await;
        }

        self.cluster.append(PLAIN.1, 0, ["job"; 100]);
        self.cluster.append(PLAIN.1, 0, ["job"]);
        let init = InitProducerIdRequest {
            transactional_id: Some("open".into()),
            transaction_timeout_ms: 900_000,
            ..Default::default()
        };
        self.cluster.transaction_coordinator("open").unwrap();
        let producer = self.client.send(&init).await.unwrap();
        let options =
            BatchOptions::new().with_producer(producer.producer_id, producer.producer_epoch, 0);
        let open = produce("", topic_id, batch(options.with_transactional(true), &["job"]));
        produced(
            &mut self.client,
            &ProduceRequest { transactional_id: init.transactional_id, ..open },
        )
        .await;
        self.share_fetch(&fetch("a", 1, Vec::new())).await;

        let renewed = vec![AcknowledgementBatch {
            first_offset: 1,
            last_offset: 1,
            acknowledge_types: vec![RENEW],
            ..Default::default()
        }];
        let renewal = fetch("a", 2, renewed);
        self.share_fetch(&ShareFetchRequest {
            is_renew_ack: true,
            max_records: 0,
            max_bytes: 0,
            ..renewal
        })
        .await;
        for epoch in 3..6 {
            self.cluster.advance(Duration::from_secs(45));
            self.observe(self.cluster.share_group_members(GROUP.1));
            self.share_fetch(&fetch("a", epoch, Vec::new())).await;
        }
    }

    async fn share_fetch(&mut self, request: &ShareFetchRequest) {
        let response = self.client.send(request).await.unwrap();
        self.observe(response.error_code);
        for result in response.responses.iter().flat_map(|topic| &topic.partitions) {
            self.observe((result.acknowledge_error_code, &result.acquired_records));
        }
    }

    /// Sets each config of a group that has a bound to values around those that the walk gives the bound.
    async fn pass_bounds(&mut self) {
        for (bound, value, _) in OF_BROKERS.iter().filter(|it| it.2 == Scenario::Bounds) {
            let [_, kind, _, rest] = bound.splitn(4, '.').collect::<Vec<_>>()[..] else {
                panic!("{bound}")
            };
            let value: i32 = value.parse().unwrap();
            for tried in [value - 1, value] {
                let code = alter(&mut self.client, GROUP, &format!("{kind}.{rest}={tried}")).await;
                self.observe(code);
            }
        }
    }
}

fn share_heartbeat(member: &str) -> ShareGroupHeartbeatRequest {
    ShareGroupHeartbeatRequest {
        group_id: GROUP.1.into(),
        member_id: member.into(),
        subscribed_topic_names: Some(vec![PLAIN.1.into()]),
        ..Default::default()
    }
}
