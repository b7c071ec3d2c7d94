//! Broker startup: fence the previous owner, load the state, wait out its lease, and start the
//! background tasks.

use std::sync::Arc;
use std::time::Duration;

use kafka_coordinator::Usage;
use kafka_coordinator::groups::GroupConfig;
use kafka_coordinator::transactions::{OFFSETS_TOPIC, TransactionConfig};
use tokio::time::{Instant, sleep_until};
use tracing::{info, warn};

use crate::access::quotas::QuotaBuckets;
use crate::broker::{Broker, BrokerInner, Running};
use crate::cleaner::housekeeping::Housekeeping;
use crate::cleaner::{Cleaner, repair};
use crate::coordinators::share_sessions::ShareSessions;
use crate::coordinators::{Shares, groups_of, transactions_of};
use crate::cursor::read_ahead::ReadAhead;
use crate::error::{Error, ErrorKind};
use crate::log::handle::Handle;
use crate::log::runtime_guard::RuntimeGuard;
use crate::log::storage::Storage;
use crate::metadata::nodes::Node;
use crate::metadata::producer_ids::ProducerIds;
use crate::metadata::state::State;
use crate::metadata::topics::{TRANSACTIONS_TOPIC, is_internal};
use crate::metadata::{Metadata, TopicEvent};
use crate::runtime::clock::Clock;
use crate::runtime::locks::{Lock, Rank};
use crate::runtime::predecessor::{Owner, Predecessor, Stopped};
use crate::runtime::sync::{BoxFuture, start, with_timeout};
use crate::runtime::work::Work;
use crate::settings::{Config, ResolvedConfig};
use crate::store::erased::AnyStore;
use crate::store::{LogName, METADATA, Store};
use crate::validator::calls::Calls;

mod restore;

/// The maximum epoch increase between two attempts to claim the store: about five centuries, in
/// milliseconds.
///
/// Startup guesses its epoch from the clock, and retries with a higher epoch if the guess was too
/// low. The increase grows 16-fold with each attempt. This cap keeps epochs from growing too fast
/// on a host whose clock always resets to 1970.
const MAX_EPOCH_STEP: u64 = 1 << 44;

impl Broker {
    /// Starts a broker on a new or existing store. If another broker is still running on the store,
    /// this one fences it and takes over.
    ///
    /// Startup loads the metadata and coordinators, and resumes completing decided transactions.
    /// Partition logs are opened lazily. Unless the previous broker shut down cleanly, this waits
    /// for its [lease](Config::with_lease) to expire. It does not wait for a broker that was opened
    /// with a clone of `config` and stopped with [`WentBack`](ErrorKind::WentBack).
    ///
    /// The broker's background tasks run on the tokio runtime that calls this method. That runtime
    /// must have timers enabled, and must keep running for as long as you use the broker. If it
    /// shuts down, the broker stops one lease period later, and calls on other runtimes then fail
    /// with [`Closed`](ErrorKind::Closed). A broker without a lease does not stop, but it no longer
    /// runs retention or compaction, and group timeouts become unreliable.
    ///
    /// # Calling from blocking code
    /// Open the broker on a multi-threaded runtime, and keep that runtime's
    /// `tokio::runtime::Handle`. Then call `handle.block_on(broker.append(..))` from your
    /// own threads or from `spawn_blocking`.
    ///
    /// Avoid other runtimes unless they keep running too. A call can start a task on the caller's
    /// runtime, and that task can outlive the call and serve other clients:
    /// - **An idle runtime stalls its tasks**, and every client that needs the same partition or
    ///   coordinator. A current-thread runtime is idle outside `Runtime::block_on`.
    /// - If a runtime shuts down, its writes continue on the broker's runtime, provided that the
    ///   broker's runtime is multi-threaded. Otherwise they fail as after a store timeout, so
    ///   **other clients' retries can duplicate and reorder records** unless they are idempotent.
    ///
    /// # Errors
    /// Fails if:
    /// - a setting is invalid;
    /// - the store is corrupt, has a newer format or does not contain the expected cluster;
    /// - the store keeps failing for longer than [`start_timeout`](crate::Limits::start_timeout);
    /// - another broker takes over during startup.
    pub async fn open(store: impl Store, config: Config) -> Result<Self, Error> {
        Self::open_any(Arc::new(store), config).await
    }

    fn open_any(
        store: Arc<dyn AnyStore>,
        config: Config,
    ) -> BoxFuture<'static, Result<Self, Error>> {
        Box::pin(Self::take_over(store, config))
    }

    async fn take_over(store: Arc<dyn AnyStore>, config: Config) -> Result<Self, Error> {
        let checked = config.checked()?;
        if !checked.ineffective.is_empty() {
            warn!("these settings have no effect: {}", checked.ineffective.join(", "));
        }
        let replicas: usize = checked.configs.number("default.replication.factor");
        let nodes = checked.nodes.all.len();
        if replicas > nodes {
            warn!(
                "default.replication.factor is {replicas}, which exceeds the number of nodes, \
                 so topics that use the default cannot be created; set it to at most {nodes}"
            );
        }
        for endpoint in checked.nodes.all.iter().flat_map(Node::wildcard_endpoints) {
            warn!(
                "advertising the wildcard address {endpoint}, which only clients on this machine \
                 can reach; pass a hostname or address that clients can reach to Config::new or \
                 Config::with_listener"
            );
        }

        let clock = Arc::new(Clock::new(config.testing.simulated.clone()));
        let in_epoch = |epoch| {
            let store = Arc::clone(&store);
            let clock = Arc::clone(&clock);
            Running(Arc::new(Storage::new(store, epoch, clock, checked.storage.clone())))
        };

        // Reading the stored epoch requires opening a log, so guess an epoch from the current time.
        let mut epoch = clock.wall().max(1).unsigned_abs();
        let mut step = 1;
        let started_at = Instant::now();
        let identity = identify(&in_epoch(epoch).0).await?;
        loop {
            let running = in_epoch(epoch);
            let storage = Arc::clone(&running.0);
            let fenced = fence(&storage).await;
            let had_fenced = fenced.is_ok();
            let started =
                async { Self::start(running, fenced?, &identity, checked.clone(), &config).await };
            let error = match started.await {
                Ok(broker) => {
                    broker.announce_start(started_at);
                    return Ok(broker);
                }
                Err(error) => error,
            };

            // `Fenced` means that the guess was too low, unless another broker has since claimed
            // the metadata.
            let is_too_low = error.kind() == ErrorKind::Fenced
                && (!had_fenced || fence(&in_epoch(epoch).0).await.is_ok());
            let is_late =
                step == MAX_EPOCH_STEP && started_at.elapsed() > storage.limits.start_timeout;
            if !is_too_low || is_late || (epoch + step).cast_signed() < 0 {
                storage.close().await;
                return Err(error);
            }
            epoch += step;
            step = MAX_EPOCH_STEP.min(step * 16);
        }
    }

    async fn start(
        running: Running,
        fenced: Instant,
        identity: &str,
        checked: ResolvedConfig,
        config: &Config,
    ) -> Result<Self, Error> {
        let ResolvedConfig { nodes, configs, permissions, groups, transactions, .. } = checked;
        let storage = &Arc::clone(&running.0);
        let testing = &config.testing;
        let empty =
            State::new(Arc::clone(storage), nodes, configs, permissions, testing.users.clone());
        let metadata = Metadata::new(empty.clone());
        retry_startup_step(storage, || metadata.load(empty.clone())).await?;
        check_expected_cluster(&metadata, config)?;
        metadata.check_restore(config.is_restored)?;
        metadata.check_cluster(config.cluster_id.as_deref(), config.creates_cluster)?;
        metadata.state().configs.warn_undeclared();
        metadata.state().configs.warn_locked();
        metadata.state().configs.warn_dead_letter_topics();
        metadata.state().permissions.warn_unenforced();
        if metadata.state().start.starts > 0 {
            storage.mark_open_in_doubt();
        }

        let predecessor = config.predecessor.get(&last_owner(&metadata));
        let claim = || metadata.claim(config.cluster_id.clone(), testing.has_small_producer_ids);
        let claim = retry_startup_step(storage, claim).await?;
        retry_startup_step(storage, || metadata.renew_lease()).await?;
        let guard = RuntimeGuard(Arc::clone(storage));
        let renewals = Arc::clone(&metadata).keep_lease();
        storage.spawn("lease renewal", async move {
            let _guard = guard;
            renewals.await;
        });
        restore::detect(&metadata, identity, config.is_restored).await?;

        // From here on, the previous broker can acknowledge only produced records, and only in logs
        // that this broker has not opened yet. This broker finds those records when it opens the
        // logs.
        let producer_ids = Arc::new(ProducerIds::new(claim.producer_ids));
        let broker = Self::assemble(running, metadata, groups, transactions, &producer_ids, config);
        let parts = &*broker.0;
        tokio::try_join!(
            retry_startup_step(storage, || parts.groups.load_all()),
            retry_startup_step(storage, || parts.transactions.load_all()),
            retry_startup_step(storage, || parts.shares.load_all()),
        )?;
        parts.housekeeping.fire_timers();

        let earlier_lease =
            if predecessor.is_some() { Duration::ZERO } else { claim.earlier_lease };
        wait_for_previous_lease(&parts.metadata, fenced, earlier_lease).await;
        note_if_store_goes_back(Arc::clone(&parts.metadata), config.predecessor.clone());
        if storage.skips_damage {
            // On a large store, the scan continues in the background while the broker serves
            // clients.
            let repair = repair::skip_corrupt_ranges(Arc::clone(&parts.metadata));
            let repair = start(Arc::clone(storage).supervise("the corruption scan", repair));
            with_timeout(storage.limits.start_timeout, repair.finish()).await;
        }
        restore::fence_clients(parts, predecessor.and_then(|stopped| stopped.log_ends)).await?;
        retry_startup_step(storage, || storage.confirm_lease()).await?;
        storage.check_running()?;

        storage.spawn("housekeeping", Arc::clone(&parts.housekeeping).run(producer_ids));
        storage.spawn("the cleaner", Arc::clone(&parts.cleaner).run());
        Ok(broker)
    }

    fn announce_start(&self, started_at: Instant) {
        let state = self.state();
        info!(
            cluster_id = state.start.cluster_id.as_str(),
            epoch = state.start.epoch,
            starts = state.start.starts,
            topics = state.topics.by_name.keys().filter(|name| !is_internal(name)).count(),
            partitions = state.topics.partitions,
            groups = self.0.groups.kind.usage.groups(),
            took = ?started_at.elapsed(),
            "broker started"
        );
    }

    fn assemble(
        running: Running,
        metadata: Arc<Metadata>,
        groups: GroupConfig,
        transactions: TransactionConfig,
        producer_ids: &Arc<ProducerIds>,
        config: &Config,
    ) -> Self {
        let usage = Usage::default();
        let groups = Arc::new(groups_of(&metadata, groups, usage.clone()));
        let transactions =
            Arc::new(transactions_of(&metadata, transactions, producer_ids, &groups));
        let shares = Arc::new(Shares::new(&metadata, &groups, usage));
        let share_sessions = Arc::new(ShareSessions::new(&metadata));
        let housekeeping = Arc::new(Housekeeping::new(&metadata));
        let cleaner = Arc::new(Cleaner::new(&metadata, config.testing.cleaning));
        let work = Work::new();
        let memory = config.testing.memory.clone();
        let validator =
            config.validator.clone().map(|validator| Calls::new(validator, &config.limits));
        let broker = Self(Arc::new(BrokerInner {
            running,
            metadata,
            groups,
            transactions,
            shares,
            share_sessions,
            rejoins: Default::default(),
            housekeeping,
            cleaner,
            work,
            validator,
            read_ahead: Lock::new(Rank::Leaf, ReadAhead::new(config.limits.max_cached_bytes)),
            meters: QuotaBuckets::default(),
            host: Default::default(),
            has_late_topics: config.testing.has_late_topics,
            may_append_to_internal_topics: config.testing.may_append_to_internal_topics,
            memory,
        }));
        broker.notify_coordinators_of_topics();
        broker
    }

    fn notify_coordinators_of_topics(&self) {
        // Weak, because the coordinators own the metadata.
        let groups = Arc::downgrade(&self.0.groups);
        let transactions = Arc::downgrade(&self.0.transactions);
        let shares = Arc::downgrade(&self.0.shares);
        let listener = move |events: &[TopicEvent]| {
            let (Some(groups), Some(transactions)) = (groups.upgrade(), transactions.upgrade())
            else {
                return;
            };
            for event in events {
                match event {
                    TopicEvent::Removed(name) if name == OFFSETS_TOPIC => groups.clear(),
                    TopicEvent::Removed(name) if name == TRANSACTIONS_TOPIC => transactions.clear(),
                    TopicEvent::Removed(_) => transactions.kind.producer_ids.exempt(i64::MAX),
                    TopicEvent::Put(_) => {}
                }
            }
            groups.on_topic_events(events);
            if let Some(shares) = shares.upgrade() {
                shares.on_topic_events(events);
            }
        };
        self.0.metadata.listener.get_or_init(|| Box::new(listener));
    }
}

/// Reads the store's identity. Closes the store if that fails.
async fn identify(storage: &Storage) -> Result<String, Error> {
    let identity = retry_startup_step(storage, || storage.identity()).await;
    if identity.is_err() {
        storage.close().await;
    }
    identity
}

/// Fences the previous owner by opening the metadata log. Returns the time just after fencing took
/// effect.
async fn fence(storage: &Arc<Storage>) -> Result<Instant, Error> {
    retry_startup_step(storage, || Handle::open(storage, LogName::new_unchecked(METADATA))).await?;
    Ok(Instant::now())
}

fn check_expected_cluster(metadata: &Metadata, config: &Config) -> Result<(), Error> {
    let start = metadata.state().start.clone();
    let id = start.cluster_id.as_str();
    match &config.cluster_check {
        Some(is_expected) if start.starts > 0 && !is_expected(id) => {
            let text =
                format!("the store has a different cluster, {id:?}; check the store location");
            Err(Error::new(ErrorKind::WrongCluster, text))
        }
        _ => Ok(()),
    }
}

/// Retries a startup step until the startup timeout expires. Giving up early would leave the store
/// without any broker, because the previous owner is already fenced.
async fn retry_startup_step<T, F: Future<Output = Result<T, Error>>>(
    storage: &Storage,
    step: impl FnMut() -> F,
) -> Result<T, Error> {
    storage.retry_within(u32::MAX, storage.limits.start_timeout, step).await
}

/// Waits for the previous owner's lease to expire, plus a margin for clock drift.
async fn wait_for_previous_lease(metadata: &Metadata, fenced: Instant, lease: Duration) {
    if !lease.is_zero() {
        info!(
            ?lease,
            "previous broker is still running or did not shut down cleanly; waiting for its lease to expire"
        );
        sleep_until(fenced + lease + lease / 16).await;
    }
    let own_lease = metadata.storage.lease.length;
    if own_lease < lease {
        // If this fails, the next startup merely waits longer than necessary.
        let _ = metadata.record_lease(own_lease).await;
    }
}

/// Records this broker as the `predecessor` if it stops because its store went back.
fn note_if_store_goes_back(metadata: Arc<Metadata>, predecessor: Predecessor) {
    let owner = last_owner(&metadata);
    tokio::spawn(async move {
        let storage = &metadata.storage;
        if storage.until_stopped().await.kind() == ErrorKind::WentBack {
            // `stop` ends the lease too, but may not have got that far on another thread.
            storage.lease.end();
            predecessor.set(Stopped { owner, log_ends: restore::log_ends(&metadata) });
        }
    });
}

fn last_owner(metadata: &Metadata) -> Owner {
    let start = &metadata.state().start;
    (start.cluster_id.clone(), start.epoch)
}
