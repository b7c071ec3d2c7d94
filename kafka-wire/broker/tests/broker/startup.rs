//! Tests startup with a failing store, a rolled-back store, and clock skew between brokers.

use std::future::pending;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering::Relaxed};

use kafka_broker::{Broker, ErrorKind};
use kafka_wire::Base64Uuid;
use kafka_wire::messages::write_txn_markers::{WritableTxnMarker, WritableTxnMarkerTopic};
use kafka_wire::messages::{FetchRequest, ListTransactionsRequest, WriteTxnMarkersRequest};
use tokio::time::{Instant, sleep};

use crate::probe::Probe;
use crate::support::*;

const FIRST: (&str, i32) = ("orders", 0);
const SPAN: usize = 1 << 20;

async fn leader_epoch(broker: &Broker) -> i32 {
    Client::of(&broker.server()).send(&metadata("orders"), 12).await.topics[0].partitions[0]
        .leader_epoch
}

async fn producer_id(broker: &Broker) -> i64 {
    Client::of(&broker.server()).send(&init(None), 5).await.producer_id
}

#[tokio::test(start_paused = true)]
async fn startup_survives_any_single_failed_store_call() {
    let (probe, clock) = (Probe::default(), Clock::new());
    let first = with_orders(probe.clone(), clock.config(0, 200)).await;
    let mut client = Client::of(&first.server());
    client.send(&commit("group", FIRST, 1), 9).await;
    client.send(&init(Some("copy")), 5).await;

    for failing in 0.. {
        let (probe, calls) = (probe.for_other_process(), Arc::new(AtomicU32::new(0)));
        let counted = Arc::clone(&calls);
        probe.fail(move |_, _| counted.fetch_add(1, Relaxed) == failing);
        let broker = Broker::open(probe, clock.config(u64::from(failing) + 1, 200)).await.unwrap();
        let offset = Client::of(&broker.server()).send(&offset_fetch("group", FIRST), 7).await;
        assert_eq!(fetched_offset(&offset), Ok(1));
        if calls.load(Relaxed) <= failing {
            assert!(failing > 20);
            break;
        }
    }
}

#[tokio::test(start_paused = true)]
async fn transaction_marker_in_an_internal_topic_does_not_break_startup() {
    let probe = Probe::default();
    let first = with_orders(probe.clone(), config()).await;
    let mut client = Client::of(&first.server());
    let writer = transactional(&mut client, "app").await;
    client.send(&share_join("queue", "member", "orders"), 1).await;

    let topics = ["__transaction_state", "__consumer_offsets", "__share_group_state"].map(|name| {
        WritableTxnMarkerTopic {
            name: name.into(),
            partition_indexes: vec![0],
            ..Default::default()
        }
    });
    let marker =
        WritableTxnMarker { producer_id: writer.id, topics: topics.into(), ..Default::default() };
    let request = WriteTxnMarkersRequest { markers: vec![marker], ..Default::default() };
    let written = client.send(&request, 1).await.markers.remove(0).topics;
    assert!(written.iter().all(|topic| !topic.partitions[0].error_code.is_error()), "{written:?}");

    let second = Broker::open(probe, config()).await.unwrap();
    let listed = Client::of(&second.server()).send(&ListTransactionsRequest::default(), 0).await;
    assert_eq!(listed.transaction_states[0].producer_id, writer.id);
}

#[tokio::test(start_paused = true)]
async fn startup_times_out_if_the_store_keeps_failing() {
    let (probe, began) = (Probe::default(), Instant::now());
    probe.fail(|method, _| method == "append");
    assert_eq!(Broker::open(probe, config()).await.unwrap_err().kind(), ErrorKind::Store);
    assert!((MINUTE..MINUTE + 5 * SECOND).contains(&began.elapsed()));
}

#[tokio::test(start_paused = true)]
async fn leader_epoch_and_producer_ids_increase_despite_a_wrong_clock() {
    let (probe, clock) = (Probe::default(), Clock::new());
    let mut broker = with_orders(probe.clone(), clock.config(0, SPAN)).await;

    // 1970 at each of many starts, then 2070, and then the right time again.
    let times = [0; 30].into_iter().chain([3_160_000_000_000, clock.now()]);
    for (seed, time) in (1..).zip(times) {
        let before = (leader_epoch(&broker).await, producer_id(&broker).await);
        let config = Clock::new().set_to(time).config(seed, SPAN);
        broker = Broker::open(probe.clone(), config).await.unwrap();
        assert!(leader_epoch(&broker).await > before.0 && producer_id(&broker).await > before.1);
    }
}

#[tokio::test(start_paused = true)]
async fn later_of_two_concurrent_startups_fences_the_earlier() {
    let (probe, clock) = (Probe::default(), Clock::new());
    drop(with_orders(probe.clone(), clock.config(0, SPAN)).await);
    let (earlier, later) =
        tokio::join!(Broker::open(probe.clone(), clock.config(1, SPAN)), async {
            sleep(SECOND).await;
            Broker::open(probe.clone(), clock.config(2, SPAN)).await
        });
    assert_eq!(earlier.unwrap_err().kind(), ErrorKind::Fenced);
    later.unwrap().append("orders", 0, &[value("a")]).await.unwrap();
}

#[tokio::test(start_paused = true)]
async fn broker_stops_when_its_store_is_rolled_back() {
    for in_metadata in [false, true] {
        let probe = Probe::default();
        let broker = with_orders(probe.clone(), config()).await;
        broker.append("orders", 0, &[value("a")]).await.unwrap();
        let backup = probe.dials().appended.len();
        match in_metadata {
            true => broker.create_topic("gone", 1, &[]).await.unwrap(),
            false => drop(broker.append("orders", 0, &[value("gone")]).await.unwrap()),
        }

        probe.roll_back(backup).await;
        let began = Instant::now();
        if !in_metadata {
            broker.append("orders", 0, &[value("refused")]).await.unwrap_err();
        }
        let error = broker.run(pending::<()>()).await.unwrap_err();
        assert_eq!(error.kind(), ErrorKind::WentBack, "{error}");
        assert!(began.elapsed() < 5 * SECOND);

        let broker = Broker::open(probe.clone(), config()).await.unwrap();
        assert_eq!(broker.append("orders", 0, &[value("b")]).await.unwrap(), 1);
    }
}

#[tokio::test(start_paused = true)]
async fn fetch_reports_the_diverging_epoch_after_a_restore() {
    let (probe, clock) = (Probe::default(), Clock::new());
    let first = with_orders(probe.clone(), clock.config(1, SPAN)).await;
    first.append("orders", 0, &[value("a")]).await.unwrap();
    let backup = probe.dials().appended.len();

    let forgotten = Broker::open(probe.clone(), clock.config(2, SPAN)).await.unwrap();
    forgotten.append("orders", 0, &[value("gone")]).await.unwrap();
    let (epoch, id) = (leader_epoch(&forgotten).await, producer_id(&forgotten).await);
    drop((first, forgotten));
    probe.roll_back(backup).await;

    // The epochs are first found in the batches, and then in the index.
    for seed in [3, 4] {
        let broker = Broker::open(probe.clone(), clock.config(seed, SPAN)).await.unwrap();
        broker.append("orders", 0, &[value("b"), value("c")]).await.unwrap();
        assert!(leader_epoch(&broker).await > epoch && producer_id(&broker).await > id);

        let mut request: FetchRequest = fetch(FIRST, 2, false);
        request.topics[0].partitions[0].last_fetched_epoch = epoch;
        let cut = Client::of(&broker.server()).fetch(&request).await.diverging_epoch;
        assert_eq!((cut.epoch, cut.end_offset), (0, 1));
        shut_down(broker).await;
    }
}

#[tokio::test(start_paused = true)]
async fn startup_makes_no_per_partition_writes() {
    let (probe, clock) = (Probe::default(), Clock::new());
    let first = Broker::open(probe.clone(), clock.config(1, SPAN)).await.unwrap();
    first.create_topic("orders", 500, &[]).await.unwrap();

    let probe = probe.for_other_process();
    let second = Broker::open(probe.clone(), clock.config(2, SPAN)).await.unwrap();
    assert!(leader_epoch(&second).await > 0);
    let dials = probe.dials();
    assert!(
        dials
            .appended
            .iter()
            .flat_map(|(_, blocks)| blocks)
            .map(|it| it.bytes.len())
            .sum::<usize>()
            < 500
    );
}

#[tokio::test(start_paused = true)]
async fn configured_cluster_id_must_equal_the_stored_one_unless_that_was_generated() {
    let open = |probe: &Probe, name| Broker::open(probe.clone(), config().with_cluster_id(name));
    let named = Probe::default();
    assert_eq!(open(&named, "first").await.unwrap().cluster_id(), "first");
    shut_down(Broker::open(named.clone(), config()).await.unwrap()).await;
    let error = open(&named, "second").await.unwrap_err();
    assert_eq!(error.kind(), ErrorKind::Config);
    assert!(error.to_string().contains(r#"id "first", not "second""#), "{error}");
    assert_eq!(open(&named, "first").await.unwrap().cluster_id(), "first");

    let unnamed = Probe::default();
    let random = Broker::open(unnamed.clone(), config()).await.unwrap().cluster_id();
    for name in [random.as_str(), "second"] {
        assert_eq!(open(&unnamed, name).await.unwrap().cluster_id(), random);
    }
    assert_eq!(open(&unnamed, "").await.unwrap_err().kind(), ErrorKind::Config);
}

/// More than a quarter of all random ids contain one.
#[tokio::test(start_paused = true)]
async fn generated_cluster_and_topic_ids_contain_no_hyphen() {
    for _ in 0..30 {
        let broker = Broker::open(Probe::default(), config()).await.unwrap();
        broker.create_topic("t", 1, &[]).await.unwrap();
        let topic_id = Base64Uuid(broker.topic("t").await.unwrap().id);
        let ids = format!("{} {topic_id}", broker.cluster_id());
        assert!(!ids.contains('-'), "{ids}");
    }
}

#[tokio::test(start_paused = true)]
async fn empty_store_is_rejected_and_untouched_without_create_cluster() {
    let probe = Probe::default();
    let open = |creates| Broker::open(probe.clone(), config().with_create_cluster(creates));
    for _ in 0..2 {
        assert_eq!(open(false).await.unwrap_err().kind(), ErrorKind::NoCluster);
    }
    assert!(probe.dials().appended.is_empty());
    let id = open(true).await.unwrap().cluster_id();
    assert_eq!(open(false).await.unwrap().cluster_id(), id);
}

#[tokio::test(start_paused = true)]
async fn restored_flag_rejects_an_empty_store() {
    let probe = Probe::default();
    let config = config().with_restored(true).with_create_cluster(true);
    for _ in 0..2 {
        let error = Broker::open(probe.clone(), config.clone()).await.unwrap_err();
        assert_eq!(error.kind(), ErrorKind::NoCluster);
        assert!(error.to_string().contains("--restored"), "{error}");
    }
    assert!(probe.dials().appended.is_empty());
}
