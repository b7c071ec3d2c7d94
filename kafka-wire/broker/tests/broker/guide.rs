//! Runs the code of `docs/broker-recipes.md` that watches a broker and copies its records.

use kafka_broker::{Broker, MemoryStore};
use tokio::sync::mpsc;
use tokio::time::sleep;

use crate::probe::{Broken, Probe};
use crate::support::*;

#[allow(unreachable_pub)]
mod copier;
#[allow(unreachable_pub)]
mod status;

#[tokio::test(start_paused = true)]
async fn the_copier_finds_new_topics_and_resumes_after_a_restart() {
    let store = MemoryStore::new();
    for text in ["a", "b"] {
        let broker = Broker::open(store.clone(), config()).await.unwrap();
        let (sink, mut copies) = mpsc::channel(10);
        let copier = tokio::spawn(copier::copy_all(broker.clone(), sink));
        sleep(SECOND).await;

        for (topic, policy) in [("other", "delete"), ("table", "compact")] {
            // It exists after the restart.
            let _ = broker.create_topic(topic, 2, &[("cleanup.policy", policy)]).await;
            broker.append(topic, 1, &[value(text)]).await.unwrap();
        }
        sleep(SECOND).await;
        shut_down(broker).await;

        assert!(copier.await.unwrap().is_err());
        assert_eq!(texts(&[copies.recv().await.unwrap()]), [text]);
        assert_eq!(copies.recv().await, None);
    }
}

#[tokio::test(start_paused = true)]
async fn the_report_has_the_lag_and_the_failures() {
    let probe = Probe::default();
    let broker = with_orders(probe.clone(), config()).await;
    broker.append("orders", 0, &[value("a"), value("b")]).await.unwrap();
    Client::of(&broker.server()).send(&commit("billing", ("orders", 0), 1), 8).await;
    probe.dials().broken = Some(("metadata", Broken::Fails));
    broker.create_topic("more", 1, &[]).await.unwrap_err();

    let report = status::report(&broker);
    for line in [
        "OffsetCommit: 1 requests, errors {}",
        "urgent: the store fails on the log metadata: the disk is full",
        "orders-0: offsets Some(0..2)",
        "billing is at 1 in orders-0, lag Some(1)",
    ] {
        assert!(report.iter().any(|it| it == line), "{line}: {report:#?}");
    }
}
