//! Store ownership: claiming the store at startup, and renewing and releasing the lease.
//!
//! Fencing protects stored data, and the lease prevents stale responses. A new owner fences the
//! metadata log, then waits for the lease period that the previous owner recorded.
//!
//! A store that was restored from a backup may have no record of recent startups. Some counters,
//! such as leader epochs and producer ids, must never repeat. They therefore start from the stored
//! value or from a value derived from the clock, whichever is larger.

use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use kafka_wire::Base64Uuid;
use kafka_wire::internal::Lease;
use kafka_wire::messages::ProducerIdsRecord;
use tokio::time::sleep;
use tracing::{info, warn};

use super::Metadata;
use super::draft::Draft;
use super::records::{Change, StartRecord};
use crate::error::{Error, ErrorKind};
use crate::runtime::clock::{duration, milliseconds};

/// The ownership check interval when the lease is disabled.
const OWNERSHIP_CHECK_INTERVAL: Duration = Duration::from_secs(5);

/// The time from which clock-derived leader epochs and producer ids are counted: 2020-01-01, in
/// Unix milliseconds. The number of seconds since then fits in a leader epoch until 2087.
const ORIGIN: i64 = 1_577_836_800_000;
const LATEST: i64 = 1000 * ((1 << 31) - (1 << 24));

/// The number of producer ids that the broker reserves at a time. At startup, the lowest id is
/// derived from the clock and grows by this amount per millisecond, so reservations made at
/// different times never overlap.
pub(crate) const IDS_PER_RESERVATION: i64 = 1 << 20;
/// The lowest producer id that can be derived from the clock; it corresponds to the time `ORIGIN`.
/// It is far above any id in a store of the original format, which reserved 2^40 ids per startup.
const FIRST_PRODUCER_ID: i64 = 1 << 61;

/// The result of claiming the store.
pub(crate) struct Claim {
    pub(crate) producer_ids: Range<i64>,
    /// How long the previous owner may keep responding after it was fenced.
    pub(crate) earlier_lease: Duration,
}

impl Metadata {
    /// Fails if `is_restored` is set but the store is empty.
    pub(crate) fn check_restore(&self, is_restored: bool) -> Result<(), Error> {
        if is_restored && self.journal.log.end_offset() == 0 {
            let text = "--restored (Config::with_restored) is set, but the store is empty; check the \
                store's location and that the restore succeeded. Before restoring again, remove the \
                files, tables or objects that this startup created";
            return Err(Error::new(ErrorKind::NoCluster, text));
        }
        Ok(())
    }

    /// Checks that the store contains the cluster that the config expects.
    pub(crate) fn check_cluster(&self, name: Option<&str>, may_create: bool) -> Result<(), Error> {
        if self.journal.log.end_offset() == 0 && !may_create {
            let text =
                "the store is empty, but an existing cluster is expected; check the store location";
            return Err(Error::new(ErrorKind::NoCluster, text));
        }

        let StartRecord { starts, cluster_id, is_named, .. } = self.state().start.clone();
        let Some(name) = name.filter(|name| starts > 0 && *name != cluster_id.as_str()) else {
            return Ok(());
        };
        let text = format!("the store has the cluster id {:?}, not {name:?}", cluster_id.as_str());
        if is_named {
            let hint = "check the store location and CLUSTER_ID (Config::with_cluster_id)";
            return Err(Error::new(ErrorKind::Config, format!("{text}; {hint}")));
        }
        warn!("{text}; keeping the stored id, because the id can be set only for a new store");
        Ok(())
    }

    /// Records this startup, advances the leader epoch of all partitions and reserves producer ids.
    pub(crate) async fn claim(
        &self,
        cluster_id: Option<String>,
        has_small_producer_ids: bool,
    ) -> Result<Claim, Error> {
        let is_new = self.journal.log.end_offset() == 0;
        let epoch = self.storage.epoch.cast_signed();
        let time = self.storage.clock.wall().saturating_sub(ORIGIN).clamp(0, LATEST);

        let claim = self.change(|draft| {
            let last = draft.start.clone();
            if last.epoch >= epoch {
                let error = Error::new(
                    ErrorKind::Fenced,
                    "another broker has already claimed the store with the same or a higher epoch",
                );
                self.storage.stop(error.clone());
                return Err(error);
            }
            // The previous broker can append until its lease expires.
            let owned_at = self.storage.clock.wall().saturating_add(last.lease_ms);
            let append_times_since = match last.append_times_since {
                0 => owned_at,
                since => since.min(owned_at),
            };
            self.storage.append_times_since.store(append_times_since, Relaxed);

            let new_id = || Base64Uuid(self.storage.clock.new_id()).to_string();
            let (is_named, cluster_id) = match last.starts {
                0 => (cluster_id.is_some(), cluster_id.unwrap_or_else(new_id).into()),
                _ => (last.is_named, last.cluster_id),
            };
            let decoy_secret = match last.decoy_secret.is_empty() {
                true => self.storage.clock.new_id().as_bytes().to_vec().into(),
                false => last.decoy_secret,
            };

            draft.write(Change::Start(StartRecord {
                epoch,
                starts: last.starts.saturating_add(1),
                append_times_since,
                cluster_id,
                is_named,
                decoy_secret,
                leader_epoch: if is_new { 0 } else { next_leader_epoch(draft, time) },
                // If this process exits while waiting out the previous lease, the next one must
                // wait just as long.
                lease_ms: last.lease_ms.max(milliseconds(self.storage.lease.length)),
                ..last
            }));

            let by_time = if has_small_producer_ids {
                0
            } else {
                FIRST_PRODUCER_ID + time * IDS_PER_RESERVATION
            };
            let producer_ids = reserve_producer_ids(draft, by_time);
            draft.migrate_users();
            Ok(Claim { producer_ids, earlier_lease: duration(last.lease_ms) })
        });
        claim.await?
    }

    /// Stores this broker's lease period, which is how long it may keep responding after it is
    /// fenced. Call this only after the leases of all earlier brokers have expired.
    pub(crate) async fn record_lease(&self, lease: Duration) -> Result<(), Error> {
        let lease_ms = milliseconds(lease);
        self.change(|draft| {
            if draft.start.lease_ms != lease_ms {
                draft.write(Change::Start(StartRecord { lease_ms, ..draft.start.clone() }));
            }
        })
        .await
    }

    /// Checks that this broker still owns the store, and renews the lease from the time the check
    /// began.
    pub(crate) async fn renew_lease(&self) -> Result<(), Error> {
        let lease = &self.storage.lease;
        let limit = if lease.is_off() { self.storage.limits.store_timeout } else { lease.length };

        let started_at = lease.now();
        self.journal.log.check_owner(limit).await?;
        if lease.renew(started_at) && !lease.is_off() {
            info!("lease acquired");
        }
        Ok(())
    }

    /// Renews the lease three times per lease period, so that a single renewal that hangs or fails
    /// does not lose the lease.
    pub(crate) async fn keep_lease(self: Arc<Self>) {
        let lease = &self.storage.lease;
        let mut had_lapsed = false;
        loop {
            sleep(if lease.is_off() { OWNERSHIP_CHECK_INTERVAL } else { lease.length / 3 }).await;

            // The process may only have been paused, so allow one more check before disconnecting
            // clients.
            let has_lapsed = !lease.is_valid();
            if has_lapsed && had_lapsed && lease.lose() {
                warn!("lease lost; not serving clients until the store recovers");
            }
            had_lapsed = has_lapsed;

            // The log reports its own failures. If it is fenced, the broker stops.
            let metadata = Arc::clone(&self);
            self.storage.start("lease renewal", async move { drop(metadata.renew_lease().await) });
        }
    }
}

/// Reserves the next range of producer ids, starting at `lowest` or above.
pub(crate) fn reserve_producer_ids(draft: &mut Draft<'_>, lowest: i64) -> Range<i64> {
    let first = draft.next_producer_id.max(lowest);
    let ids = first..first.saturating_add(IDS_PER_RESERVATION);
    draft.write(Change::ProducerIds(ProducerIdsRecord {
        broker_id: draft.nodes.controller(),
        broker_epoch: draft.start.epoch,
        next_producer_id: ids.end,
        ..Default::default()
    }));
    ids
}

/// Returns the leader epoch for this startup. It is higher than every stored epoch, and higher than
/// the epoch of any startup before `time`.
fn next_leader_epoch(draft: &Draft<'_>, time: i64) -> i32 {
    // In the original format, the transaction coordinator epoch was the leader epoch plus the
    // number of earlier startups.
    let start = &draft.start;
    let earlier_starts = if start.leader_epoch == 0 { start.starts } else { 0 };
    let highest = draft
        .topics
        .all_partitions()
        .map(|partition| partition.epoch)
        .fold(start.leader_epoch, i32::max);
    let stored = highest.saturating_add(earlier_starts.max(1));

    let by_time = i32::try_from(time / 1000).unwrap_or(i32::MAX);
    if start.leader_epoch > by_time.saturating_add(1) {
        warn!(
            "the clock is {} s behind the previous startup; until it has caught up, leader epochs \
             and producer ids could repeat after a restore",
            start.leader_epoch - by_time
        );
    }
    stored.max(by_time)
}
