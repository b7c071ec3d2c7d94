//! Runs the code of `docs/broker-recipes.md` that watches a broker and copies its records.

use std::collections::BTreeMap;
use std::io;
use std::sync::{Arc, Mutex};

use kafka_broker::{Broker, Error, ErrorKind, Position, Record};
use tokio::task::JoinHandle;
use tokio::time::sleep;

use crate::probe::{Broken, Probe};
use crate::support::*;

#[allow(unreachable_pub)]
mod copier;
#[allow(unreachable_pub)]
mod status;

const FIRST: (&str, i32) = ("orders", 0);

/// The copies of all partitions, by names such as `orders-0`.
#[derive(Clone, Default)]
struct Database(Arc<Mutex<BTreeMap<String, Table>>>);

#[derive(Default)]
struct Table {
    records: Vec<Record>,
    position: Option<Position>,
    is_full: bool,
}

/// Each write takes a second before it is stored, and another before it is confirmed.
struct SlowSink(Database, String);

impl Database {
    fn with<T>(&self, name: &str, work: impl FnOnce(&mut Table) -> T) -> T {
        work(self.0.lock().unwrap().entry(name.into()).or_default())
    }

    /// The values in a table, when the copier has come to rest.
    async fn values(&self, name: &str) -> String {
        sleep(MINUTE).await;
        self.with(name, |table| texts(&table.records).concat())
    }

    fn copy(&self, broker: &Broker) -> JoinHandle<Error> {
        let this = self.clone();
        tokio::spawn(copier::copy_all(broker.clone(), move |topic, partition| {
            SlowSink(this.clone(), format!("{}-{partition}", topic.name))
        }))
    }
}

impl copier::Sink for SlowSink {
    async fn position(&mut self) -> io::Result<Option<Position>> {
        Ok(self.0.with(&self.1, |table| table.position))
    }

    async fn add(&mut self, records: Vec<Record>, next: Position) -> io::Result<()> {
        sleep(SECOND).await;
        if self.0.with(&self.1, |table| table.is_full) {
            return Err(io::ErrorKind::StorageFull.into());
        }
        self.0.with(&self.1, |table| {
            table.records.extend(records);
            table.position = Some(next);
        });
        sleep(SECOND).await;
        Ok(())
    }

    async fn cut(&mut self, next: Position) -> io::Result<()> {
        self.0.with(&self.1, |table| {
            table.records.retain(|record| record.offset < next.offset);
            table.position = Some(next);
        });
        Ok(())
    }
}

async fn append_each(broker: &Broker, (topic, partition): (&str, i32), letters: &str) {
    for letter in letters.chars() {
        broker.append(topic, partition, &[value(&letter.to_string())]).await.unwrap();
    }
}

#[tokio::test(start_paused = true)]
async fn copier_recipe_stores_each_record_once_across_crashes() {
    // Before the sink has stored the chunk, before it has confirmed that, and after the commit.
    for (crash, committed) in [(500, None), (1500, None), (2500, Some(2))] {
        let (probe, database) = (Probe::default(), Database::default());
        let broker = with_orders(probe.clone(), config()).await;
        append_each(&broker, FIRST, "ab").await;
        let copier = database.copy(&broker);
        sleep(SECOND * crash / 1000).await;
        copier.abort();

        let broker = Broker::open(probe.for_other_process(), config()).await.unwrap();
        let orders = broker.topic("orders").await.unwrap();
        let offset = async || {
            broker.committed_position("copier", &orders, 0).await.unwrap().map(|it| it.offset)
        };
        assert_eq!(offset().await, committed);
        let copier = database.copy(&broker);
        append_each(&broker, FIRST, "c").await;
        assert_eq!(database.values("orders-0").await, "abc");
        assert_eq!(offset().await, Some(3));

        shut_down(broker).await;
        assert_eq!(copier.await.unwrap().kind(), ErrorKind::Closed);
    }
}

#[tokio::test(start_paused = true)]
async fn copier_recipe_truncates_its_copy_after_a_restore() {
    // The restored log stays shorter than the copy, reaches its length, or passes it.
    for later in ["", "x", "xy", "xyz"] {
        let (probe, clock, database) = (Probe::default(), Clock::new(), Database::default());
        let broker = with_orders(probe.clone(), clock.config(1, 1 << 20)).await;
        database.copy(&broker);
        append_each(&broker, FIRST, "ab").await;
        assert_eq!(database.values("orders-0").await, "ab");
        let backup = probe.dials().appended.len();
        append_each(&broker, FIRST, "cd").await;
        assert_eq!(database.values("orders-0").await, "abcd");
        shut_down(broker).await;

        probe.roll_back(backup).await;
        let broker = Broker::open(probe, clock.config(2, 1 << 20)).await.unwrap();
        append_each(&broker, FIRST, later).await;
        database.copy(&broker);
        assert_eq!(database.values("orders-0").await, format!("ab{later}"));
    }
}

#[tokio::test(start_paused = true)]
async fn copier_recipe_continues_after_topic_or_record_deletion_and_a_full_sink() {
    let (broker, database) = (with_orders(Probe::default(), config()).await, Database::default());
    let mut client = Client::of(&broker.server());
    database.copy(&broker);
    append_each(&broker, FIRST, "a").await;
    assert_eq!(database.values("orders-0").await, "a");
    database.with("orders-0", |table| table.is_full = true);
    append_each(&broker, FIRST, "bc").await;

    // This topic goes while its sink writes.
    broker.create_topic("brief", 1, &[]).await.unwrap();
    append_each(&broker, ("brief", 0), "x").await;
    sleep(SECOND / 2).await;
    client.send(&delete_topic("brief"), 5).await;
    assert_eq!(database.values("brief-0").await, "x");

    client.send(&add_partitions("orders", 3), 3).await;
    append_each(&broker, ("orders", 2), "y").await;
    client.send(&delete_records(FIRST, 2), 2).await;
    assert_eq!(database.values("orders-2").await, "y");
    database.with("orders-0", |table| table.is_full = false);
    assert_eq!(database.values("orders-0").await, "ac");
}

#[tokio::test(start_paused = true)]
async fn status_recipe_reports_lag_and_store_failures() {
    let probe = Probe::default();
    let broker = with_orders(probe.clone(), config()).await;
    broker.append("orders", 0, &[value("a"), value("b")]).await.unwrap();
    Client::of(&broker.server()).send(&commit("billing", ("orders", 0), 1), 8).await;
    probe.dials().broken = Some(("metadata", Broken::Fails));
    broker.create_topic("more", 1, &[]).await.unwrap_err();

    let report = status::report(&broker);
    for line in [
        "OffsetCommit: 1 requests, errors {}",
        "urgent: a store call failed for the log metadata: the disk is full",
        "orders-0: offsets Some(0..2)",
        "billing is at 1 in orders-0, lag Some(1)",
    ] {
        assert!(report.iter().any(|it| it == line), "{line}: {report:#?}");
    }
}
