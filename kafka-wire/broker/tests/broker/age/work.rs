//! A steady-state workload. Each step has its own connection, producers, groups and topic.

use std::collections::BTreeMap;
use std::time::Duration;

use kafka_broker::__testing::remember_epochs;
use kafka_broker::{Broker, Config, Limits, LogKind};
use kafka_wire::ErrorCode as E;
use kafka_wire::messages::share_fetch::{AcknowledgementBatch, FetchPartition, FetchTopic};
use kafka_wire::messages::*;
use tokio::time::{Instant, sleep, sleep_until};

use super::store::Metered;
use crate::support::*;

/// The time of a step. Housekeeping has the first half, and the clients have the second.
const STEP: Duration = Duration::from_secs(20);
const SPAN: usize = 2000;
const BRIEF: (&str, i32) = ("brief", 0);
const TABLE: (&str, i32) = ("table", 0);
const LASTING: [&str; 5] =
    [BRIEF.0, TABLE.0, "__consumer_offsets", "__transaction_state", "__share_group_state"];

pub(super) struct Workload {
    pub(super) store: Metered,
    clock: Clock,
    broker: Broker,
    starts: u64,
    steps: i64,
    /// When the clients take their next step.
    next_step: Instant,
}

/// One step, with its client.
struct Step<'a> {
    broker: &'a Broker,
    client: Client,
    number: i64,
    now: i64,
}

fn settings(clock: Clock, starts: u64) -> Config {
    let mut limits = Limits::default();
    limits.max_cached_bytes = 4 * SPAN;
    let mut config = clock.config(starts << 1, SPAN).with_limits(limits).with_lease(STEP);
    remember_epochs(&mut config, 1);

    let intervals = [
        "log.retention.check.interval.ms",
        "log.cleaner.backoff.ms",
        "offsets.retention.check.interval.ms",
        "producer.id.expiration.check.interval.ms",
        "transaction.remove.expired.transaction.cleanup.interval.ms",
    ];
    let lifetimes = [
        "log.cleaner.delete.retention.ms",
        "producer.id.expiration.ms",
        "transactional.id.expiration.ms",
        "group.consumer.min.session.timeout.ms",
        "group.consumer.session.timeout.ms",
        "group.share.min.session.timeout.ms",
        "group.share.session.timeout.ms",
    ];
    let config = intervals.iter().fold(config, |config, name| config.set(name, STEP.as_millis()));
    let config = lifetimes.iter().fold(config, |config, name| config.set(name, 25_000));
    config.set("offsets.retention.minutes", 1)
}

impl Workload {
    pub(super) async fn begin() -> Self {
        let store = Metered::new();
        let clock = Clock::new();
        let broker = Broker::open(store.remote.clone(), settings(clock, 0)).await.unwrap();
        let next_step = Instant::now() + STEP / 2;

        let brief = [("retention.ms", "60000"), ("segment.ms", "1000")];
        broker.create_topic(BRIEF.0, 1, &brief).await.unwrap();
        let table = [("cleanup.policy", "compact"), ("segment.ms", "1000")];
        broker.create_topic(TABLE.0, 1, &table).await.unwrap();
        broker.create_topic(&name("topic", 0), 1, &[]).await.unwrap();
        Client::of(&broker.server()).send(&share_from_the_start("queue"), 1).await;
        Self { store, clock, broker, starts: 0, steps: 0, next_step }
    }

    /// Returns the calls of the start, and of opening the topics.
    pub(super) async fn restart(&mut self, is_clean: bool) -> usize {
        if is_clean {
            shut_down(self.broker.clone()).await;
        }
        self.starts += 1;
        let before = self.store.calls();
        self.broker = Broker::open(self.store.remote.clone(), settings(self.clock, self.starts))
            .await
            .unwrap();
        self.next_step = Instant::now() + STEP / 2;

        for (topic, partition) in [BRIEF, TABLE] {
            self.broker.offsets(topic, partition).await.unwrap();
        }
        self.store.calls() - before
    }

    pub(super) async fn steps(&mut self, count: usize) {
        for _ in 0..count {
            self.step(false).await;
        }
    }

    /// Returns the calls of each operation. Sizes rise and fall within a step, so if `is_measured`, it
    /// also returns them after each operation.
    pub(super) async fn step(&mut self, is_measured: bool) -> Vec<(String, usize)> {
        self.rest().await;
        self.next_step += STEP;
        self.steps += 1;
        let broker = &self.broker;
        let client = Client::of(&broker.server());
        let mut step = Step { broker, client, number: self.steps, now: self.clock.now() };

        let mut costs = Vec::new();
        let mut before = self.store.calls_without_upkeep();
        let mut count = async |operation: &str| {
            // What an operation leaves to the background counts too.
            sleep(STEP / 25).await;
            let calls = self.store.calls_without_upkeep();
            costs.push((format!("calls for {operation}"), calls - before));
            before = calls;
            if is_measured {
                costs.extend(self.stored_bytes().await);
            }
        };
        step.change_topics().await;
        count("changing topics").await;
        step.produce().await;
        count("a new producer").await;
        step.commit().await;
        count("commits").await;
        step.transact().await;
        count("a transaction").await;
        step.share().await;
        count("a share fetch").await;
        step.read_table().await;
        count("reading the table").await;

        assert!(broker.status().overdue.values().all(Duration::is_zero));
        costs
    }

    /// Waits until the next step is due. Returns the calls meanwhile.
    pub(super) async fn rest(&self) -> usize {
        let before = self.store.calls_without_upkeep();
        sleep_until(self.next_step).await;
        self.store.calls_without_upkeep() - before
    }

    /// The bytes of the metadata, and of each kind of log of each lasting topic.
    async fn stored_bytes(&self) -> BTreeMap<String, usize> {
        let mut topics = BTreeMap::new();
        for topic in LASTING {
            topics.insert(self.broker.topic(topic).await.unwrap().id, topic);
        }
        let topic = |id| topics.get(&id).unwrap_or(&"the other topics");

        let mut bytes = BTreeMap::new();
        for (name, size) in self.store.remote.sizes().await {
            let kind = match name.kind() {
                LogKind::Records { topic_id, .. } => format!("{}, records", topic(topic_id)),
                LogKind::Index { topic_id, .. } => format!("{}, index", topic(topic_id)),
                LogKind::Snapshots { topic_id, .. } => format!("{}, snapshots", topic(topic_id)),
                _ => "the metadata".into(),
            };
            *bytes.entry(format!("bytes of {kind}")).or_default() += size;
        }
        bytes
    }
}

impl Step<'_> {
    async fn change_topics(&mut self) {
        let topic = name("topic", self.number);
        self.broker.create_topic(&topic, 1, &[("retention.ms", "60000")]).await.unwrap();
        self.broker.append(&topic, 0, &[value("a")]).await.unwrap();
        let deleted = self.client.send(&delete_topic(&name("topic", self.number - 1)), 5).await;
        assert_eq!(deleted.responses[0].error_code, E::NONE);

        let limit = (1_000_000 + self.number).to_string();
        let changed =
            self.client.send(&set_config((2, TABLE.0), "max.message.bytes", &limit), 1).await;
        assert_eq!(changed.responses[0].error_code, E::NONE);
    }

    async fn produce(&mut self) {
        let id = self.client.send(&init(None), 5).await.producer_id;
        let writer = Writer { id, epoch: 0, sequence: 0 };
        let request = produce(BRIEF, writer, None, self.now, &[[0; SPAN / 2]]);
        assert_eq!(self.client.produce(&request).await.error_code, E::NONE);
    }

    /// One group stays, one expires with its offset, and one loses its only member.
    async fn commit(&mut self) {
        let topic = name("topic", self.number);
        for (group, topic) in [("steady", &*topic), (&name("group", self.number), BRIEF.0)] {
            let committed = self.client.send(&commit(group, (topic, 0), self.number), 9).await;
            assert_eq!(committed.topics[0].partitions[0].error_code, E::NONE);
        }
        // Without this, snapshots would always fall on the same operation.
        for _ in 0..[0, 3, 1, 4, 2][usize::try_from(self.number % 5).unwrap()] {
            self.client.send(&commit("steady", BRIEF, self.number), 9).await;
        }
        let join = consumer_join(&name("members", self.number), "only", BRIEF.0);
        assert_eq!(self.client.send(&join, 1).await.error_code, E::NONE);
    }

    /// Changes a key that stays, adds one, and deletes the one of the step before.
    async fn transact(&mut self) {
        let id = name("copy", self.number);
        let mut writer = transactional(&mut self.client, &id).await;
        let [added, deleted] = [self.number, self.number - 1].map(|it| name("key", it));
        let text = "v".repeat(SPAN / 4);

        for commits in [false, true] {
            let records = [("steady", Some(&*text)), (&added, Some("v")), (&deleted, None)];
            let request = produce_keyed(TABLE, writer, Some(&id), self.now, &records);
            assert_eq!(self.client.produce(&request).await.error_code, E::NONE);
            if commits == (self.number % 2 == 0) {
                let request = txn_offset_commit(&id, writer, "copier", BRIEF, self.number);
                let committed = self.client.send(&request, 5).await;
                assert_eq!(committed.topics[0].partitions[0].error_code, E::NONE);
            }

            let ended = self.client.send(&end(&id, writer, commits), 5).await;
            assert_eq!(ended.error_code, E::NONE);
            writer.id = ended.producer_id;
            writer.epoch = ended.producer_epoch;
            sleep(STEP / 50).await;
        }
    }

    /// A new member accepts the new record, and disappears.
    async fn share(&mut self) {
        let member = name("member", self.number);
        let mut join = share_join("queue", &member, BRIEF.0);
        join.subscribed_topic_names.as_mut().unwrap().push(name("topic", self.number).into());
        assert_eq!(self.client.send(&join, 1).await.error_code, E::NONE);

        let topic_id = self.broker.topic(BRIEF.0).await.unwrap().id;
        let request = |share_session_epoch, acknowledgement_batches| {
            let partitions = vec![FetchPartition { acknowledgement_batches, ..Default::default() }];
            ShareFetchRequest {
                group_id: Some("queue".into()),
                member_id: Some(member.as_str().into()),
                share_session_epoch,
                max_records: 10,
                batch_size: 10,
                topics: vec![FetchTopic { topic_id, partitions, ..Default::default() }],
                ..Default::default()
            }
        };
        let fetched = self.client.send(&request(0, Vec::new()), 2).await;
        let acquired = &fetched.responses[0].partitions[0].acquired_records[0];
        assert_eq!(acquired.last_offset, self.number - 1);

        let accept = AcknowledgementBatch {
            first_offset: acquired.first_offset,
            last_offset: acquired.last_offset,
            acknowledge_types: vec![1],
            ..Default::default()
        };
        let accepted = self.client.send(&request(1, vec![accept]), 2).await;
        assert_eq!(accepted.responses[0].partitions[0].acknowledge_error_code, E::NONE);
    }

    /// Restores the table as Kafka Streams does, and looks its first record up by time.
    async fn read_table(&mut self) {
        let mut next = 0;
        while next < self.broker.offsets(TABLE.0, 0).await.unwrap().end {
            let request =
                FetchRequest { min_bytes: 1, max_wait_ms: 30_000, ..fetch(TABLE, next, true) };
            let records = self.client.fetch(&request).await.records.unwrap();
            next = records.batches().flatten().last().unwrap().last_offset() + 1;
        }
        let found = self.client.send(&list_offsets(TABLE, 1), 7).await;
        assert!((0..next).contains(&found.topics[0].partitions[0].offset));
    }
}

/// Names have one length at every age.
fn name(kind: &str, number: i64) -> String {
    format!("{kind}-{number:05}")
}
