//! Transactional producers and group members that outlive a restart or a restore.

use kafka_broker::{Broker, ErrorKind};
use kafka_wire::ErrorCode as E;
use kafka_wire::messages::{
    ConsumerGroupHeartbeatRequest, InitProducerIdRequest, ListTransactionsRequest, ProduceRequest,
};
use tokio::time::{Instant, sleep};

use crate::corruption::consume;
use crate::probe::Probe;
use crate::support::*;

const FIRST: (&str, i32) = ("orders", 0);

/// A store, its present broker, and a client of that.
struct Site {
    probe: Probe,
    clock: Clock,
    starts: u64,
    broker: Broker,
    client: Client,
}

impl Site {
    async fn new() -> Self {
        let probe = Probe::default();
        let clock = Clock::new();
        let broker = with_orders(probe.clone(), clock.config(0, 1 << 20)).await;
        Self { client: Client::of(&broker.server()), probe, clock, starts: 0, broker }
    }

    fn back_up(&self) -> usize {
        self.probe.dials().appended.len()
    }

    async fn restore(&mut self, backup: usize, is_flagged_restored: bool) {
        shut_down(self.broker.clone()).await;
        self.probe.roll_back(backup).await;
        self.start(is_flagged_restored).await;
    }

    async fn start(&mut self, is_restored: bool) {
        sleep(SECOND).await;
        self.starts += 1;
        let config = self.clock.config(self.starts, 1 << 20).with_restored(is_restored);
        self.broker = Broker::open(self.probe.clone(), config).await.unwrap();
        self.client = Client::of(&self.broker.server());
    }

    async fn init(&mut self, id: &str) -> Writer {
        transactional(&mut self.client, id).await
    }

    /// Asks for the next epoch, as a producer does after an error.
    async fn bump(&mut self, id: &str, previous: Writer) -> Result<Writer, E> {
        let request = InitProducerIdRequest {
            producer_id: previous.id,
            producer_epoch: previous.epoch,
            ..init(Some(id))
        };
        let it = self.client.send(&request, 5).await;
        result(it.error_code, Writer { id: it.producer_id, epoch: it.producer_epoch, sequence: 0 })
    }

    async fn write(&mut self, id: &str, writer: Writer, text: &str) -> E {
        self.client
            .produce(&produce(FIRST, writer, Some(id), self.clock.now(), &[text]))
            .await
            .error_code
    }

    async fn end(&mut self, id: &str, writer: Writer, commits: bool) -> Result<Writer, E> {
        let it = self.client.send(&end(id, writer, commits), 5).await;
        result(it.error_code, Writer { id: it.producer_id, epoch: it.producer_epoch, sequence: 0 })
    }
}

#[tokio::test(start_paused = true)]
async fn producer_started_after_a_restore_fences_the_earlier_one() {
    let mut site = Site::new().await;
    site.init("app").await;
    let backup = site.back_up();
    let first = site.init("app").await;

    site.restore(backup, false).await;
    let second = site.init("app").await;
    assert_ne!(second.id, first.id);
    assert_eq!(site.write("app", first, "fenced").await, E::INVALID_PRODUCER_EPOCH);
    assert_eq!(site.end("app", first, true).await, Err(E::PRODUCER_FENCED));
    assert_eq!(site.bump("app", first).await, Err(E::PRODUCER_FENCED));

    assert_eq!(site.write("app", second, "kept").await, E::NONE);
    assert_eq!(site.end("app", second, true).await, Ok(Writer { epoch: 2, ..second }));
    assert_eq!(consume(&site.broker).await, ["kept"]);
}

#[tokio::test(start_paused = true)]
async fn epoch_bump_after_restart_returns_a_new_producer_id_and_the_same_on_retry() {
    for trigger in ["commit", "bump", "timeout"] {
        let mut site = Site::new().await;
        let old = site.init("app").await;
        if trigger != "bump" {
            assert_eq!(site.write("app", old, "first").await, E::NONE);
        }
        site.start(false).await;
        if trigger == "timeout" {
            sleep(2 * MINUTE).await;
        }

        let next_epoch = async |site: &mut Site| match trigger {
            "commit" => site.end("app", old, true).await,
            _ => site.bump("app", old).await,
        };
        let new = next_epoch(&mut site).await.unwrap();
        assert!(new.id != old.id && new.epoch == 0, "{trigger}: {new:?}");
        assert_eq!(next_epoch(&mut site).await, Ok(new), "{trigger}");
        site.start(false).await;
        assert_eq!(next_epoch(&mut site).await, Ok(new), "{trigger}");

        assert_eq!(site.write("app", new, "second").await, E::NONE);
        let newer = site.end("app", new, true).await.unwrap();
        assert!(newer.id != new.id && next_epoch(&mut site).await.is_err(), "{trigger}");
        assert_eq!(site.bump("app", newer).await, Ok(Writer { epoch: 1, ..newer }));
        assert_eq!(
            consume(&site.broker).await,
            ["first", "second"][usize::from(trigger != "commit")..]
        );
    }
}

#[tokio::test(start_paused = true)]
async fn new_producer_id_gets_concurrent_transactions_until_old_markers_are_stored() {
    let mut site = Site::new().await;
    let old = site.init("app").await;
    site.write("app", old, "first").await;
    site.start(false).await;

    let log = format!("{}-0", site.broker.topic("orders").await.unwrap().id.simple());
    site.probe.fail(move |_, name| name == log);
    let new = site.end("app", old, true).await.unwrap();
    assert_eq!(site.end("app", new, false).await, Err(E::CONCURRENT_TRANSACTIONS));
    assert_eq!(site.bump("app", new).await, Err(E::CONCURRENT_TRANSACTIONS));

    site.probe.dials().fails = None;
    site.start(false).await;
    assert_eq!(site.write("app", new, "second").await, E::NONE);
    site.end("app", new, true).await.unwrap();
    assert_eq!(consume(&site.broker).await, ["first", "second"]);
}

#[tokio::test(start_paused = true)]
async fn restored_flag_ends_all_transactions_and_fences_all_producers() {
    let mut site = Site::new().await;
    let idle = site.init("idle").await;
    let open = site.init("open").await;
    let decided = site.init("decided").await;
    site.write("open", open, "aborted").await;
    site.write("decided", decided, "committed").await;
    // More ids than a coordinator takes at a time.
    for number in 0..1100 {
        site.init(&number.to_string()).await;
    }

    let log = format!("{}-0", site.broker.topic("orders").await.unwrap().id.simple());
    site.probe.fail(move |method, name| method == "append" && name == log);
    let decided = site.end("decided", decided, true).await.unwrap();
    let backup = site.back_up();

    // A start that cannot write the markers does not serve.
    let config = site.clock.config(100, 1 << 20).with_restored(true);
    let error = Broker::open(site.probe.clone(), config).await.unwrap_err();
    assert_eq!(error.kind(), ErrorKind::Store, "{error}");

    site.probe.dials().fails = None;
    site.probe.roll_back(backup).await;
    site.start(true).await;
    assert_eq!(consume(&site.broker).await, ["committed"]);

    // The fence outlasts a crash.
    site.start(false).await;
    let listed = site.client.send(&ListTransactionsRequest::default(), 0).await.transaction_states;
    assert_eq!(listed.len(), 1103);
    assert!(
        listed
            .iter()
            .all(|it| it.producer_id > idle.id + 10_000 && it.transaction_state == "Empty")
    );
    for (id, writer) in [("idle", idle), ("open", open), ("decided", decided)] {
        let offset = site.client.send(&txn_offset_commit(id, writer, "group", FIRST, 1), 5).await;
        assert_eq!(offset.topics[0].partitions[0].error_code, E::INVALID_PRODUCER_EPOCH);
        assert_eq!(site.end(id, writer, true).await, Err(E::PRODUCER_FENCED));
        assert_eq!(site.bump(id, writer).await, Err(E::PRODUCER_FENCED));
    }
}

#[tokio::test(start_paused = true)]
async fn only_a_change_between_two_known_identities_fences_producers() {
    let mut site = Site::new().await;
    for (identity, expected) in [
        ("first", Ok(())),
        ("first", Ok(())),
        ("second", Err(E::PRODUCER_FENCED)),
        ("second", Ok(())),
        ("", Ok(())),
    ] {
        let writer = site.init("app").await;
        assert_eq!(site.write("app", writer, "text").await, E::NONE);
        site.probe.dials().identity = identity;
        site.start(false).await;
        assert_eq!(site.end("app", writer, true).await.map(drop), expected, "{identity}");
    }
}

#[tokio::test(start_paused = true)]
async fn restore_is_remembered_if_startup_fails_before_fencing() {
    for (identity, is_flagged) in [("copy", false), ("original", true)] {
        let mut site = Site::new().await;
        site.probe.dials().identity = "original";
        site.start(false).await;
        let writer = site.init("app").await;

        site.probe.dials().identity = identity;
        site.probe.fail(|method, name| method == "append" && !name.starts_with("metadata"));
        let config = site.clock.config(100, 1 << 20).with_restored(is_flagged);
        Broker::open(site.probe.clone(), config).await.unwrap_err();

        site.probe.dials().fails = None;
        site.start(false).await;
        assert_eq!(site.bump("app", writer).await, Err(E::PRODUCER_FENCED), "{identity}");
    }
}

#[tokio::test(start_paused = true)]
async fn broker_stops_at_the_first_call_that_reports_a_restore() {
    let site = Site::new().await;
    site.probe.dials().is_restored = true;
    site.broker.append("orders", 0, &[value("a")]).await.unwrap_err();
    let error = site.broker.run(async {}).await.unwrap_err();
    assert_eq!(error.kind(), ErrorKind::WentBack, "{error}");
}

#[tokio::test(start_paused = true)]
async fn restore_removes_group_members_for_good_but_a_restart_does_not() {
    let mut site = Site::new().await;
    let join = consumer_join("group", "member", "orders");
    let member_epoch = site.client.send(&join, 1).await.member_epoch;
    let heartbeat = ConsumerGroupHeartbeatRequest { member_epoch, ..join };
    site.start(false).await;
    assert_eq!(site.client.send(&heartbeat, 1).await.error_code, E::NONE);

    // A startup that cannot store the removal does not serve, and the next one repeats it.
    site.probe.fail(|method, name| method == "append" && !name.starts_with("metadata"));
    let config = site.clock.config(100, 1 << 20).with_restored(true);
    let error = Broker::open(site.probe.clone(), config).await.unwrap_err();
    assert_eq!(error.kind(), ErrorKind::Store, "{error}");
    site.probe.dials().fails = None;

    for _ in 0..2 {
        site.start(false).await;
        assert_eq!(site.client.send(&heartbeat, 1).await.error_code, E::UNKNOWN_MEMBER_ID);
    }
}

#[tokio::test(start_paused = true)]
async fn member_rejoins_after_the_restore_of_a_backup_without_groups() {
    let mut site = Site::new().await;
    let backup = site.back_up();
    let join = consumer_join("group", "member", "orders");
    let member_epoch = site.client.send(&join, 1).await.member_epoch;

    site.restore(backup, true).await;
    let heartbeat = ConsumerGroupHeartbeatRequest { member_epoch, ..join.clone() };
    assert_eq!(site.client.send(&heartbeat, 1).await.error_code, E::UNKNOWN_MEMBER_ID);
    assert_eq!(site.client.send(&join, 1).await.error_code, E::NONE);
}

#[tokio::test(start_paused = true)]
async fn members_stay_only_if_a_reopened_store_has_every_served_record() {
    for (is_lossless, expected) in [(true, E::NONE), (false, E::UNKNOWN_MEMBER_ID)] {
        let probe = Probe::default();
        let own = config();
        let first = with_orders(probe.clone(), own.clone()).await;
        let mut client = Client::of(&first.server());
        let join = consumer_join("group", "member", "orders");
        let member_epoch = client.send(&join, 1).await.member_epoch;
        first.append("orders", 0, &[value("a")]).await.unwrap();
        let backup = probe.dials().appended.len();
        first.append("orders", 0, &[value("b")]).await.unwrap();

        probe.dials().is_restored = true;
        first.append("orders", 0, &[value("c")]).await.unwrap_err();
        probe.dials().is_restored = false;
        first.run(std::future::pending::<()>()).await.unwrap_err();
        if !is_lossless {
            probe.roll_back(backup).await;
        }
        sleep(SECOND).await;

        let second = Broker::open(probe, own.with_restored(true)).await.unwrap();
        let heartbeat = ConsumerGroupHeartbeatRequest { member_epoch, ..join };
        let response = Client::of(&second.server()).send(&heartbeat, 1).await;
        assert_eq!(response.error_code, expected, "lossless: {is_lossless}");
    }
}

/// A restored broker whose two groups had a member, and a committed offset only in partition 1.
async fn with_removed_members() -> Site {
    let mut site = Site::new().await;
    for group in ["a", "b"] {
        site.client.send(&commit(group, ("orders", 1), 0), 8).await;
        site.client.send(&consumer_join(group, "member", "orders"), 1).await;
    }
    site.start(true).await;
    site
}

/// Returns how many seconds a Produce request takes.
async fn produce_seconds(broker: &Broker, partition: i32, timeout_ms: i32) -> u64 {
    let began = Instant::now();
    let request = produce(("orders", partition), NO_PRODUCER_ID, None, 1, &["new"]);
    let request = ProduceRequest { timeout_ms, ..request };
    assert_eq!(Client::of(&broker.server()).produce(&request).await.error_code, E::NONE);
    began.elapsed().as_secs()
}

#[tokio::test(start_paused = true)]
async fn batch_waits_until_each_rejoining_group_has_looked_up_the_log_end() {
    let Site { broker, mut client, .. } = with_removed_members().await;
    assert_eq!(produce_seconds(&broker, 1, 30_000).await, 0);

    let rejoin = async {
        // The first lookup comes from a client without a group.
        for group in ["none", "a", "b"] {
            sleep(SECOND).await;
            client.send(&offset_fetch(group, FIRST), 7).await;
            let end = client.send(&list_offsets(FIRST, -1), 7).await;
            assert_eq!(end.topics[0].partitions[0].offset, 0);
        }
    };
    assert_eq!(tokio::join!(produce_seconds(&broker, 0, 30_000), rejoin).0, 3);
}

#[tokio::test(start_paused = true)]
async fn batches_wait_for_stopped_members_within_their_timeout_and_for_ten_seconds() {
    let mut site = with_removed_members().await;
    for (timeout_ms, seconds) in [(5000, 4), (30_000, 6), (30_000, 0)] {
        assert_eq!(produce_seconds(&site.broker, 0, timeout_ms).await, seconds);
    }

    site.client.send(&consumer_join("a", "member", "orders"), 1).await;
    site.start(false).await;
    assert_eq!(produce_seconds(&site.broker, 0, 30_000).await, 0);
}
