//! Share groups with multiple partitions, added partitions, deleted records and config changes.

use super::prelude::*;
use crate::stop::catch;

rules!(
    /// A group reads a newly added partition from offset 0 (KAFKA-20742).
    #[api(SHARE_FETCH)]
    #[since(4, 4)]
    fn added_partition_starts_at_zero(t: &Session) {
        let first = t.applicant();
        t.enlist(&first);

        let name = &first.partition.topic;
        let topics = [fields! { name: name, count: 2, assignments: NULL }];
        let grow = request!(CREATE_PARTITIONS { topics });
        t.send(grow.to(Route::Controller)).one("results").ok();
        t.eventually(&|| t.send(metadata(name).setup()).one("topics").get("partitions").has_len(2));
        let worker = Worker { partition: t.ready(name).swap_remove(1), ..first };
        t.append(&worker.partition, batch(3));

        t.eventually(&|| t.enlist(&worker).at(0).get("partitions").has_len(2));
        t.acquired(&worker, 3).each("offset").equals([0, 1, 2]);
    }

    /// A member that sends a ShareAcknowledge after each fetch gets records from all its partitions.
    #[api(SHARE_FETCH)]
    fn no_partition_starves(t: &Session) {
        let (first, second) = t.neighbors();
        let worker = Worker { partition: first.clone(), ..t.applicant() };
        for partition in [&first, &second] {
            for _ in 0..BACKLOG {
                t.append(partition, batch(1));
            }
            let starting = Worker { partition: partition.clone(), ..worker.clone() };
            let alter = || if_shares_are_on(t.send(starting.alter_offset(0).setup()));
            t.eventually(&|| alter().ok().one("responses.partitions").ok());
        }
        t.enlist(&worker);

        let both = [&first, &second].map(|partition| fields! { partition_index: partition.index });
        let mut served = Vec::new();
        for _ in 0..BACKLOG {
            let fetch = worker.fetch().with("partitions", &both).with("max_records", 1);
            let response = t.counted(&worker, fetch.with("max_wait_ms", 5000));
            let results = response.all("responses", "partitions").elements();
            let with_records = results
                .iter()
                .filter(|result| !result.ok().get("acquired_records").elements().is_empty());
            served.extend(with_records.map(|result| result.int("partition_index")));
            t.counted(&worker, worker.acknowledge(&[ACCEPT]).with("topics", EMPTY));
        }

        for partition in [first.index, second.index] {
            if !served.contains(&partition) {
                fail(format!(
                    "no records were acquired from partition {partition}, only from {served:?}"
                ));
            }
        }
    }

    /// If records are deleted before delivery, the group continues from the log start offset.
    #[api(SHARE_FETCH)]
    fn deleted_records_are_skipped(t: &Session) {
        let worker = t.worker();
        t.append(&worker.partition, batch(2));
        t.result(worker.partition.delete_records(3)).ok();
        t.delivery(&worker, &|fetch| fetch).one("acquired_records").is("first_offset", 3);
    }

    /// A fetch with max_bytes 0 acquires no record.
    #[api(SHARE_FETCH)]
    fn no_bytes_acquire_nothing(t: &Session) {
        let worker = t.holder();
        t.append(&worker.partition, batch(1));
        let response =
            t.counted(&worker, worker.fetch().with("max_bytes", 0).with("max_wait_ms", 200));
        for result in response.all("responses", "partitions").elements() {
            result.get("acquired_records").has_len(0);
        }
        t.acquired(&worker, 1).equals([fields! { offset: 3, delivery_count: 1 }]);
    }

    /// Raising share.delivery.count.limit allows redelivery of a record that is on its last attempt.
    #[api(SHARE_ACKNOWLEDGE)]
    fn raised_limit_saves_a_record(t: &Session) {
        let worker = t.holder();
        let outcome = catch(&mut || {
            for (limit, delivery_count) in [("2", 2), ("5", 3)] {
                set_limit(t, &worker, limit);
                t.in_turn(&worker, worker.acknowledge(&[RELEASE])).ok();
                t.acquired(&worker, 1).equals([fields! { offset: 0, delivery_count }]);
            }
        });

        // Deleting a group does not delete its configs, so remove the override here.
        t.send(alter_limit(&worker, DELETE, ""));
        outcome.unwrap_or_else(|stop| stop.raise());
    }

    /// AlterShareGroupOffsets for an unknown topic gets UNKNOWN_TOPIC_OR_PARTITION, and does not
    /// create the group.
    #[api(ALTER_SHARE_GROUP_OFFSETS)]
    fn refused_offset_creates_no_group(t: &Session) {
        let worker = Worker { partition: t.missing_partition(), ..t.applicant() };
        let altered = if_shares_are_on(t.send(worker.alter_offset(0)));
        altered.one("responses.partitions").error(E::UNKNOWN_TOPIC_OR_PARTITION);

        let describe = request!(SHARE_GROUP_DESCRIBE { group_ids: [&worker.group] });
        t.send(describe.to(worker.coordinator())).one("groups").error(E::GROUP_ID_NOT_FOUND);
    }
);

/// The number of batches that `no_partition_starves` writes to each of its two partitions. Both
/// partitions must return records within this many fetches.
const BACKLOG: usize = 12;

const LIMIT: &str = "share.delivery.count.limit";
const GROUP: i32 = 32;
const SET: i32 = 0;
const DELETE: i32 = 1;

fn alter_limit(worker: &Worker, config_operation: i32, value: &str) -> Request {
    let configs = [fields! { name: LIMIT, config_operation, value: value }];
    let resources = [fields! { resource_type: GROUP, resource_name: worker.group, configs }];
    request!(INCREMENTAL_ALTER_CONFIGS { resources })
}

/// Sets the group's delivery limit, and waits until the partition's leader has applied the change.
fn set_limit(t: &Session<'_>, worker: &Worker, limit: &str) {
    let result = t.send(alter_limit(worker, SET, limit)).one("responses");
    if result.code() == E::INVALID_CONFIG {
        skip(&format!("the broker rejects {LIMIT}={limit} for a group"));
    }
    result.ok();

    // Kafka applies its metadata in order, so a node that knows a later topic has the config too.
    t.settle();
}
