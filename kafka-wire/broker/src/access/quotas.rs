//! Throttles clients that exceed their byte rate quotas (KIP-13, KIP-55).
//!
//! A *meter* tracks the usage of one quota. It is a leaky bucket: it fills with the client's bytes
//! and drains at the quota rate. As in Kafka, its capacity (the burst allowance) is the traffic
//! that the quota allows in `quota.window.num - 1` windows. Bytes above the capacity are *debt*,
//! and clients are throttled until the debt has drained.

use std::collections::HashMap;
use std::hash::{BuildHasher, RandomState};
use std::sync::Arc;
use std::time::Duration;

use kafka_coordinator::Timestamp;
use kafka_wire::internal::is_local;
use kafka_wire::server::Context;

use crate::metadata::state::{QuotaEntity, State};
use crate::runtime::clock::{Clock, duration};
use crate::runtime::locks::Lock;

/// The key of the quota that limits produced bytes per second.
pub(crate) const PRODUCER_BYTE_RATE: &str = "producer_byte_rate";
/// The key of the quota that limits fetched bytes per second.
pub(crate) const CONSUMER_BYTE_RATE: &str = "consumer_byte_rate";

/// How often fully drained quota buckets are removed, in milliseconds.
const PURGE_INTERVAL: i64 = 10_000;

/// The order in which a client's quota is looked up, from most to least specific. Each pair says
/// how to match the user and the client id.
const PRECEDENCE: [(EntityMatch, EntityMatch); 8] = {
    use EntityMatch::{Absent, Default, Exact};
    [
        (Exact, Exact),
        (Exact, Default),
        (Exact, Absent),
        (Default, Exact),
        (Default, Default),
        (Default, Absent),
        (Absent, Exact),
        (Absent, Default),
    ]
};

#[derive(Clone, Copy, PartialEq)]
enum EntityMatch {
    Exact,
    /// Matches the default quota. Usage is tracked separately for each user or client id.
    Default,
    /// Matches a quota that omits this entity type (user or client id). Usage is summed over all
    /// entities of that type.
    Absent,
}

/// The leaky buckets (*meters*) that track the quota usage of recently active clients.
#[derive(Default)]
pub(crate) struct QuotaBuckets {
    /// Hashes the bucket keys, so that memory use does not depend on the length of user names and
    /// client ids.
    hasher: RandomState,
    table: Lock<Table>,
}

#[derive(Default)]
struct Table {
    meters: HashMap<u64, LeakyBucket>,
    next_purge: Timestamp,
}

struct LeakyBucket {
    bytes: f64,
    charged_at: Timestamp,
    /// When the bucket will be empty, assuming the quota rate that applied when bytes were last
    /// added.
    empty_at: Timestamp,
}

/// The quota that applies to one request.
pub(crate) struct Quota<'a> {
    meters: &'a QuotaBuckets,
    meter: u64,
    clock: Arc<Clock>,
    bytes_per_second: f64,
    /// The burst allowance, in bytes.
    capacity: f64,
}

impl QuotaBuckets {
    /// Looks up the client's quota for `key` on the node that received the request.
    pub(crate) fn quota(&self, state: &State, context: &Context, key: &str) -> Option<Quota<'_>> {
        if state.quotas.is_empty() || is_local(context) {
            return None;
        }
        let user = context.principal().unwrap_or("ANONYMOUS");
        let client = context.client_id().unwrap_or_default();

        // As in Kafka, only user quotas apply if the client id is empty.
        let mut order = PRECEDENCE
            .into_iter()
            .filter(|rule| !client.is_empty() || rule.1 == EntityMatch::Absent);
        let (user_match, client_match, bytes_per_second) =
            order.find_map(|(user_match, client_match)| {
                let entity =
                    entity([("user", user_match, user), ("client-id", client_match, client)]);
                Some((user_match, client_match, *state.quotas.get(&entity)?.get(key)?))
            })?;

        let user = (user_match != EntityMatch::Absent).then_some(user);
        let client = (client_match != EntityMatch::Absent).then_some(client);
        let window = Duration::from_secs(state.configs.number("quota.window.size.seconds"));
        let windows = window.saturating_mul(state.configs.number("quota.window.num"));
        Some(Quota {
            meters: self,
            meter: self.hasher.hash_one((state.nodes.of(context), key, user, client)),
            clock: Arc::clone(&state.storage.clock),
            bytes_per_second,
            capacity: bytes_per_second * windows.saturating_sub(window).as_secs_f64(),
        })
    }
}

impl Quota<'_> {
    /// Counts the `bytes` of a Produce request against the quota, and returns the throttle time in
    /// milliseconds.
    pub(crate) fn charge_produce(&self, bytes: usize) -> i32 {
        let level = self.add(&mut self.meters.table.lock(), amount(bytes));
        self.throttle_time(level, 0.0)
    }

    /// The record byte limit for a Fetch: half of the burst allowance. The other half is left for
    /// response overhead and other consumers.
    pub(crate) fn fetch_limit(&self) -> i32 {
        self.available_bytes(self.capacity / 2.0)
    }

    /// Counts the `bytes` of a Fetch response against the quota, if they fit. Returns the throttle
    /// time in milliseconds, which is 0 unless the response exceeds the whole burst allowance.
    ///
    /// # Errors
    /// If the response does not fit, returns the number of milliseconds until it would. The caller
    /// must not send the response, because exceeding the quota would stall every consumer that
    /// shares it.
    pub(crate) fn charge_fetch(&self, bytes: usize) -> Result<i32, i32> {
        let mut table = self.meters.table.lock();
        if let wait @ 1.. = self.throttle_time(self.level(&table), amount(bytes)) {
            return Err(wait);
        }
        let level = self.add(&mut table, amount(bytes));
        Ok(self.throttle_time(level, 0.0))
    }

    /// How many record bytes a ShareFetch could acquire now. Use this only to size a read, because
    /// other requests can spend the same allowance while the read is in progress.
    pub(crate) fn share_fetch_limit(&self) -> i32 {
        self.available_bytes(self.level(&self.meters.table.lock()))
    }

    /// Calls `acquire` with the number of bytes that the quota still allows. `acquire` returns the
    /// number of bytes that it used, which is counted against the quota.
    ///
    /// The two steps are atomic, because records that a ShareFetch has acquired cannot be withheld
    /// later. `acquire` runs under the quota lock and must not take other locks.
    pub(crate) fn spend<T>(&self, acquire: impl FnOnce(usize) -> (T, usize)) -> T {
        let mut table = self.meters.table.lock();
        let (result, bytes) =
            acquire(self.available_bytes(self.level(&table)).try_into().unwrap_or(0));
        self.add(&mut table, amount(bytes));
        result
    }

    /// Charges a ShareFetch response to the quota. `bytes` is the response size, of which `spent`
    /// bytes were already charged. Returns the throttle time: the milliseconds until the quota
    /// allows another response of the same size. Fetching sooner would keep the client over its
    /// quota.
    pub(crate) fn charge_share_fetch(&self, bytes: usize, spent: usize) -> i32 {
        // An empty response counts only if it fits. Otherwise the empty responses to throttled
        // members could keep the meter in debt forever.
        if spent == 0 {
            return self.charge_fetch(bytes).unwrap_or_else(|wait| wait);
        }
        let level = self.add(&mut self.meters.table.lock(), amount(bytes.saturating_sub(spent)));
        self.throttle_time(level, amount(bytes))
    }

    /// Adds `bytes` to the meter and returns its new level.
    fn add(&self, table: &mut Table, bytes: f64) -> f64 {
        let now = self.clock.monotonic();
        if now >= table.next_purge {
            table.meters.retain(|_, meter| now <= meter.empty_at);
            table.next_purge = now.saturating_add(PURGE_INTERVAL);
        }

        let bytes = self.level(table) + bytes;
        let empty_at = now.saturating_add(self.time_to_drain(bytes).into());
        table.meters.insert(self.meter, LeakyBucket { bytes, charged_at: now, empty_at });
        bytes
    }

    fn level(&self, table: &Table) -> f64 {
        let now = self.clock.monotonic();
        let meter = table.meters.get(&self.meter).filter(|meter| now <= meter.empty_at);
        meter.map_or(0.0, |meter| {
            let drained = self.bytes_per_second * duration(now - meter.charged_at).as_secs_f64();
            (meter.bytes - drained).max(0.0)
        })
    }

    /// How many more bytes the quota allows when the bucket holds `level` bytes. The result is at
    /// least 1 unless the quota is exceeded, so that a fetch can return one batch of any size.
    #[allow(clippy::cast_possible_truncation, reason = "the cast saturates")]
    fn available_bytes(&self, level: f64) -> i32 {
        match self.throttle_time(level, 0.0) {
            0 => ((self.capacity - level) as i32).max(1),
            _ => 0,
        }
    }

    /// How many milliseconds a bucket that holds `level` bytes must drain before `bytes` more fit.
    fn throttle_time(&self, level: f64, bytes: f64) -> i32 {
        // A batch larger than the capacity never fits, so it has to incur debt. Wait for 1% free
        // capacity first, so that repeated large batches do not starve small fetches.
        let needed = if bytes > self.capacity { self.capacity / 100.0 } else { bytes };
        self.time_to_drain(level + needed - self.capacity)
    }

    /// The time to drain `bytes`, in whole milliseconds.
    #[allow(clippy::cast_possible_truncation, reason = "the cast saturates")]
    fn time_to_drain(&self, bytes: f64) -> i32 {
        (bytes.max(0.0) * 1000.0 / self.bytes_per_second) as i32
    }
}

fn amount(bytes: usize) -> f64 {
    u32::try_from(bytes).unwrap_or(u32::MAX).into()
}

fn entity(parts: [(&str, EntityMatch, &str); 2]) -> QuotaEntity {
    let present =
        parts.into_iter().filter(|(_, entity_match, _)| *entity_match != EntityMatch::Absent);
    present
        .map(|(kind, entity_match, name)| {
            (kind.into(), (entity_match == EntityMatch::Exact).then(|| name.into()))
        })
        .collect()
}
