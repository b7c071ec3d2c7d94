//! Broker startup configuration.

use std::collections::BTreeMap;
use std::fmt;
use std::net::SocketAddr;
use std::ops::RangeInclusive;
use std::sync::Arc;
use std::time::Duration;

use kafka_coordinator::groups::GroupConfig;
use kafka_coordinator::transactions::TransactionConfig;
use kafka_wire::server::Refused;

use crate::access::acls::Acls;
use crate::access::authorizer::Authorizer;
use crate::access::rights::Permissions;
use crate::access::users::Users;
use crate::configs::safeguards::check_ignorable;
use crate::configs::{self, Configs, CustomTopicConfig, has_effect, set_limit};
use crate::error::{Error, ErrorKind};
use crate::limits::Limits;
use crate::log::counters::Counters;
use crate::log::storage::{Progress, StorageSettings, Tuning};
use crate::metadata::nodes::{Endpoint, Node, Nodes};
use crate::runtime::clock::Simulated;
use crate::runtime::predecessor::Predecessor;
use crate::store::memory::MemoryStore;
use crate::validator::Validator;
use crate::validator::calls::AnyValidator;

/// The config defaults that differ from Kafka's. Each internal topic has one partition, because the
/// broker combines the writes of all groups into one append. More partitions would only add logs to
/// open at startup.
const DEFAULTS: [(&str, &str); 4] = [
    ("node.id", "1"),
    ("offsets.topic.num.partitions", "1"),
    ("share.coordinator.state.topic.num.partitions", "1"),
    ("transaction.state.log.num.partitions", "1"),
];

/// The default lease period.
const DEFAULT_LEASE: Duration = Duration::from_secs(5);
const LEASE_RANGE: RangeInclusive<Duration> = Duration::from_millis(10)..=Duration::from_hours(1);

pub(crate) const RACK_SELECTOR: &str = "org.apache.kafka.common.replica.RackAwareReplicaSelector";

pub(crate) type Pairs = Vec<(String, String)>;
type ClusterCheck = Arc<dyn Fn(&str) -> bool + Send + Sync>;

/// The configuration of a [`Broker`](crate::Broker). It is validated when the broker opens.
#[derive(Clone)]
#[must_use]
pub struct Config {
    address: String,
    /// The name and advertised address of each named listener.
    listeners: Pairs,
    settings: Pairs,
    described: Pairs,
    pub(crate) limits: Limits,
    authorizer: Option<Arc<dyn Authorizer>>,
    pub(crate) validator: Option<Arc<dyn AnyValidator>>,
    topic_configs: Vec<CustomTopicConfig>,
    lease: Duration,
    skips_damage: bool,
    pub(crate) is_restored: bool,
    pub(crate) predecessor: Predecessor,
    pub(crate) cluster_id: Option<String>,
    pub(crate) creates_cluster: bool,
    pub(crate) cluster_check: Option<ClusterCheck>,
    progress: Option<Progress>,
    /// The counters to continue; `None` starts at 0.
    pub(crate) counters: Option<Arc<Counters>>,
    pub(crate) testing: TestSettings,
}

/// Settings used only by the test cluster and the simulation.
#[derive(Clone, Default)]
pub(crate) struct TestSettings {
    /// The nodes of a test cluster, each with its per-node settings. If this is empty, the broker
    /// has one node with the address in `Config`.
    pub(crate) nodes: Vec<(Node, Pairs)>,
    pub(crate) first_node_id: Option<i32>,
    pub(crate) users: Users,
    /// The test cluster's in-memory store and its memory limit.
    pub(crate) memory: Option<(MemoryStore, usize)>,
    pub(crate) cleaning: Cleaning,
    pub(crate) has_late_topics: bool,
    /// Whether `Broker::append` may write to coordinator logs.
    pub(crate) may_append_to_internal_topics: bool,
    /// Whether producer ids start at 1000 and are kept across restarts, as in Kafka. This is safe
    /// only if the store is never restored to an earlier state.
    pub(crate) has_small_producer_ids: bool,
    pub(crate) tuning: Tuning,
    pub(crate) simulated: Option<Simulated>,
}

/// When time-based retention and compaction run.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Cleaning {
    /// Retention and compaction run periodically, as in Kafka.
    #[default]
    Always,
    /// Retention and compaction run periodically, but `retention.ms` applies only if it is
    /// explicitly set.
    IfSet,
    /// Time-based retention and compaction run only when a test triggers them.
    OnCall,
}

/// The validated and resolved configuration.
#[derive(Clone)]
pub(crate) struct ResolvedConfig {
    pub(crate) nodes: Nodes,
    pub(crate) configs: Configs,
    pub(crate) storage: StorageSettings,
    pub(crate) permissions: Permissions,
    pub(crate) groups: GroupConfig,
    pub(crate) transactions: TransactionConfig,
    /// The names of the settings that have no effect, sorted.
    pub(crate) ineffective: Vec<String>,
}

impl Config {
    /// Creates a config with Kafka's defaults. `address` is the `HOST:PORT` advertised to clients.
    /// It is not the listen address: with `0.0.0.0` or `[::]`, only local clients can connect.
    ///
    /// Unlike in Kafka, `offsets.topic.num.partitions`, `transaction.state.log.num.partitions` and
    /// `share.coordinator.state.topic.num.partitions` default to 1. They apply when the internal
    /// topics are created.
    pub fn new(address: impl Into<String>) -> Self {
        Self {
            address: address.into(),
            listeners: Vec::new(),
            settings: Vec::new(),
            described: Vec::new(),
            limits: Limits::default(),
            authorizer: None,
            validator: None,
            topic_configs: Vec::new(),
            lease: DEFAULT_LEASE,
            skips_damage: false,
            is_restored: false,
            predecessor: Predecessor::default(),
            cluster_id: None,
            creates_cluster: true,
            cluster_check: None,
            progress: None,
            counters: None,
            testing: TestSettings::default(),
        }
    }

    /// Sets a config by its name in Kafka's `server.properties`. Setting `authorizer.class.name` to
    /// any non-empty value makes the broker enforce its ACLs.
    ///
    /// An unknown name is an error. So is a setting that the broker does not apply, if ignoring it
    /// could expose or lose data:
    /// - TLS and SASL settings, such as `ssl.client.auth` or a `SASL_SSL` listener. Configure both on
    ///   the [server](crate::Broker::server), and use [`with_described`](Self::with_described).
    /// - `super.users` and `allow.everyone.if.no.acl.found=false` without an authorizer.
    /// - Kafka's policy classes and `client.quota.callback.class`.
    /// - `log.cleaner.enable=false` and `log.cleaner.threads=0`.
    ///
    /// Other Kafka configs that have no effect, such as `num.io.threads`, are listed in one warning.
    pub fn set(mut self, name: &str, value: impl fmt::Display) -> Self {
        self.settings.push((name.into(), value.to_string()));
        self
    }

    /// Makes DescribeConfigs report a setting that your application applies itself, such as
    /// `listeners`, `ssl.client.auth` or `log.dirs`.
    ///
    /// The value is not validated, and the broker does not warn that it has no effect. It replaces
    /// an earlier call to [`set`](Self::set) for the same name. DescribeConfigs hides the values of
    /// passwords and unknown configs.
    ///
    /// Passing a config that the broker itself applies, such as `super.users`, is an error.
    pub fn with_described(mut self, name: &str, value: impl fmt::Display) -> Self {
        self.settings.retain(|(other, _)| other.trim() != name);
        self.described.push((name.into(), value.to_string()));
        self
    }

    /// Advertises `address` (`HOST:PORT`) to clients of the listener `name`. Other listeners
    /// advertise the address passed to [`new`](Self::new).
    ///
    /// Name a server's listener with
    /// [`with_listener_name`](kafka_wire::server::Server::with_listener_name). Names are
    /// case-insensitive and may contain letters, digits, `_` and `-`.
    pub fn with_listener(mut self, name: &str, address: impl Into<String>) -> Self {
        self.listeners.push((name.to_ascii_uppercase(), address.into()));
        self
    }

    /// Sets the limits.
    pub fn with_limits(self, limits: Limits) -> Self {
        Self { limits, ..self }
    }

    /// Uses a custom authorizer instead of Kafka ACLs.
    pub fn with_authorizer(self, authorizer: impl Authorizer) -> Self {
        Self { authorizer: Some(Arc::new(authorizer)), ..self }
    }

    /// Sets the validator that accepts or rejects produced batches, replacing any previous
    /// validator.
    pub fn with_validator(self, validator: impl Validator) -> Self {
        Self { validator: Some(Arc::new(validator)), ..self }
    }

    /// Declares a custom topic config. Clients set and describe it like a built-in config, and you
    /// read it with [`TopicInfo::config`](crate::TopicInfo::config). Choose a prefix that Kafka
    /// does not use.
    ///
    /// `check` validates each new value, with surrounding whitespace removed. If `check` returns an
    /// error, the client receives `INVALID_CONFIG` with that error's message. `check` must not
    /// block or call the broker.
    ///
    /// ```
    /// # let config = kafka_broker::Config::new("localhost:9092");
    /// let config = config.with_topic_config("acme.max.depth", "8", str::parse::<u8>);
    /// ```
    ///
    /// If the broker later starts without this declaration, or with a `check` that rejects a stored
    /// value, it keeps the value and logs a warning. The value can still be described, read and
    /// deleted.
    pub fn with_topic_config<T, E: fmt::Display>(
        mut self,
        name: &str,
        default: &str,
        check: impl Fn(&str) -> Result<T, E> + Send + Sync + 'static,
    ) -> Self {
        let check = move |value: &str| check(value).map(drop).map_err(|reason| reason.to_string());
        self.topic_configs.push(CustomTopicConfig::new(name, default, Arc::new(check)));
        self
    }

    /// Sets the lease period. Defaults to 5 seconds; zero disables the lease.
    ///
    /// The broker checks that it still owns the store three times per lease period. It responds to
    /// clients only if its last successful check began within the last period, and a new owner
    /// waits one period before serving. A short lease speeds up failover; a long one tolerates
    /// longer store outages. Choose at least three times the latency of
    /// [`offsets`](crate::Log::offsets).
    ///
    /// Without a lease, a replaced broker can send stale responses until it detects that it is
    /// fenced.
    pub fn with_lease(self, lease: Duration) -> Self {
        Self { lease, ..self }
    }

    /// Permanently skips corrupt or missing blocks. The broker scans the whole store and logs the
    /// offsets of each skipped block. Enable this for one startup only; later startups do not need
    /// it.
    ///
    /// The contents of skipped blocks are lost. These can be records, committed offsets, or changes
    /// to topics, users and ACLs.
    pub fn with_skip_damaged(self, skips_damage: bool) -> Self {
        Self { skips_damage, ..self }
    }

    /// Tells the broker that the store was restored in a way that did not change its
    /// [identity](crate::Store::identity). Without this, a transaction that lost records in such a
    /// restore can still commit.
    ///
    /// Before serving clients, the broker completes decided transactions, aborts the others, and
    /// assigns a new producer id to every transactional id. This fences all running transactional
    /// producers. Group members must rejoin too, so enable it for one startup only.
    ///
    /// If the store is empty, startup fails with [`ErrorKind::NoCluster`].
    pub fn with_restored(self, is_restored: bool) -> Self {
        Self { is_restored, ..self }
    }

    /// Sets the cluster id for a new store. The id must be 1 to 255 bytes long, and is random by
    /// default.
    ///
    /// If the store was created with an explicit id that differs from `id`, the broker fails to
    /// start. Any other existing store keeps its current id, and the broker logs a warning if that
    /// id differs from `id`.
    pub fn with_cluster_id(self, id: impl Into<String>) -> Self {
        Self { cluster_id: Some(id.into()), ..self }
    }

    /// Sets whether to create a new cluster if the store is empty. Defaults to `true`. Disable this
    /// once the cluster exists, so that a wrong path or URL fails with [`ErrorKind::NoCluster`].
    pub fn with_create_cluster(self, creates_cluster: bool) -> Self {
        Self { creates_cluster, ..self }
    }

    /// Makes startup fail with [`ErrorKind::WrongCluster`] unless `is_expected` accepts the id of
    /// the cluster in the store. Such a startup changes no data, but reading the id fences a broker
    /// that is running on that store.
    pub fn with_cluster_check(
        self,
        is_expected: impl Fn(&str) -> bool + Send + Sync + 'static,
    ) -> Self {
        Self { cluster_check: Some(Arc::new(is_expected)), ..self }
    }

    /// Calls `note` whenever a store call completes or times out, so that your application can
    /// distinguish a slow startup from a hung one. The callback must not block or call the broker.
    pub fn with_progress(self, note: impl Fn() + Send + Sync + 'static) -> Self {
        Self { progress: Some(Arc::new(note)), ..self }
    }

    /// Validates this config as [`Broker::open`](crate::Broker::open) would, without accessing a
    /// store or logging.
    ///
    /// # Errors
    /// [`ErrorKind::Config`] if a setting is invalid.
    pub fn check(&self) -> Result<(), Error> {
        self.checked().map(drop)
    }

    /// Checks whether [`set`](Self::set) recognizes the config `name`. Returns `None` if it does,
    /// and otherwise an error message that suggests the closest known name.
    #[must_use]
    pub fn explain_unknown(name: &str) -> Option<String> {
        configs::unknown(name)
    }

    pub(crate) fn checked(&self) -> Result<ResolvedConfig, Error> {
        if !self.lease.is_zero() && !LEASE_RANGE.contains(&self.lease) {
            return Err(invalid(format!(
                "the lease period must be zero or within {LEASE_RANGE:?}, found {:?}",
                self.lease
            )));
        }

        if self.cluster_id.as_ref().is_some_and(|id| !(1..=255).contains(&id.len())) {
            return Err(invalid("expected a cluster id of 1 to 255 bytes"));
        }

        let mut configs = Configs::default();
        configs.emulates_kafka = self.testing.tuning.emulates_kafka;
        let mut groups = GroupConfig::default();
        let mut transactions = TransactionConfig::default();
        transactions.renews_producer_ids = !self.testing.has_small_producer_ids;
        groups.max_groups = self.limits.max_groups;
        groups.max_bytes = self.limits.max_group_bytes;

        // The test cluster has Kafka's defaults.
        let defaults = DEFAULTS.into_iter().filter(|_| self.testing.nodes.is_empty());
        let settings = self.settings.iter().map(|(name, value)| (name.as_str(), value.as_str()));
        let mut limits = self.limits.clone();
        let mut ineffective = BTreeMap::new();
        for (name, value) in defaults.chain(settings) {
            let name = name.trim();
            let value = value.trim();
            let is_group_config = groups.set(name, value).map_err(invalid)?;
            let is_transaction_config = transactions.set(name, value).map_err(invalid)?;
            configs.set_static("", name, value).map_err(config_error)?;

            let is_id = name == "node.id" && self.testing.nodes.is_empty();
            let is_limit = set_limit(&mut limits.server, name, value);
            if !(is_group_config || is_transaction_config || is_id || is_limit || has_effect(name))
            {
                ineffective.insert(name, value);
            }
        }
        for (name, value) in &self.described {
            if is_applied(name, value) {
                return Err(invalid(format!(
                    "the broker applies {name} itself; use `Config::set` instead of \
                     `with_described`"
                )));
            }
            configs.set_static_unchecked("", name, value);
        }
        self.check_safeguards(&configs, &ineffective).map_err(invalid)?;
        configs.sync_limits(&mut limits).map_err(config_error)?;
        configs.check_times().map_err(config_error)?;
        self.topic_configs
            .iter()
            .try_for_each(|config| configs.declare(config))
            .map_err(config_error)?;

        let mut nodes = match self.testing.nodes.is_empty() {
            true => vec![self.only_node(configs.number("node.id"))?],
            false => self.testing.nodes.clone(),
        };
        for (node, settings) in &mut nodes {
            let id = node.id.to_string();
            let ids = [("node.id", id.as_str()), ("broker.id", id.as_str())];
            let node_settings =
                settings.iter().map(|(name, value)| (name.as_str(), value.as_str()));
            for (name, value) in ids.into_iter().chain(node_settings) {
                configs.set_static(&id, name, value).map_err(config_error)?;
            }
            node.rack = configs.set_on(&id, "broker.rack").filter(|rack| !rack.is_empty());
        }
        configs.start(if let [(only, _)] = &nodes[..] { Some(only.id) } else { None });

        let acls = Acls {
            is_enforced: !configs.text("authorizer.class.name").is_empty(),
            super_users: configs
                .text("super.users")
                .split(';')
                .map(|user| user.trim().into())
                .collect(),
            allows_if_no_acl: configs.is_on("allow.everyone.if.no.acl.found"),
            ..Acls::default()
        };
        let permissions = Permissions::new(acls, self.authorizer.clone());
        let nodes = nodes.into_iter().map(|(node, _)| node).collect();
        let nodes = Nodes::new(nodes, selects_by_rack(&configs)?);
        let tuning = self.testing.tuning;
        let lease = self.lease;
        let skips_damage = self.skips_damage;
        let progress = self.progress.clone();
        let counters = self.counters.clone().unwrap_or_default();
        let storage = StorageSettings { limits, tuning, lease, skips_damage, progress, counters };
        let ineffective = ineffective.into_keys().map(String::from).collect();
        Ok(ResolvedConfig {
            nodes,
            configs,
            storage,
            permissions,
            groups,
            transactions,
            ineffective,
        })
    }

    /// Checks that the `ineffective` settings are safe to ignore. A test cluster ignores all of them,
    /// so that it can start from a production config.
    fn check_safeguards(
        &self,
        configs: &Configs,
        ineffective: &BTreeMap<&str, &str>,
    ) -> Result<(), String> {
        if configs.emulates_kafka {
            return Ok(());
        }
        if self.authorizer.is_none() && configs.text("authorizer.class.name").is_empty() {
            configs.check_without_authorizer()?;
        }
        let is_described = |name: &str, value: &str| {
            self.described.iter().any(|described| described.0 == name && described.1 == value)
        };
        let mut ignored = ineffective.iter().filter(|(name, value)| !is_described(name, value));
        ignored.try_for_each(|(name, value)| check_ignorable(name, value))
    }

    fn only_node(&self, id: i32) -> Result<(Node, Pairs), Error> {
        let (host, port) = host_and_port(&self.address)?;
        let mut node = Node::new(id, &host, port);

        let is_legal = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'_' | b'-');
        for (name, address) in &self.listeners {
            if name.is_empty() || !name.bytes().all(is_legal) {
                let text = format!("invalid listener {name:?}; write letters, digits, _ and -");
                return Err(invalid(text));
            }
            if node.named.iter().any(|other| other.listener == name.as_str()) {
                return Err(invalid(format!("the listener {name} has two addresses")));
            }
            let (host, port) = host_and_port(address)?;
            node.named.push(Endpoint { listener: name.as_str().into(), host: host.into(), port });
        }

        let settings = vec![("advertised.listeners".into(), node.advertised())];
        Ok((node, settings))
    }
}

/// Whether the broker itself applies this setting.
fn is_applied(name: &str, value: &str) -> bool {
    name == "node.id"
        || has_effect(name)
        || set_limit(&mut Limits::default().server, name, value)
        || GroupConfig::default().set(name, value).unwrap_or(true)
        || TransactionConfig::default().set(name, value).unwrap_or(true)
}

fn host_and_port(address: &str) -> Result<(String, u16), Error> {
    // An IPv6 address has brackets here, but not in the protocol.
    let parts = match address.parse::<SocketAddr>() {
        Ok(address) => Some((address.ip().to_string(), address.port())),
        Err(_) => {
            address.split_once(':').and_then(|(host, port)| Some((host.into(), port.parse().ok()?)))
        }
    };
    let parts = parts.filter(|(host, _)| !host.is_empty());
    parts.ok_or_else(|| invalid(format!("expected an address as HOST:PORT, found {address:?}")))
}

/// Whether rack-aware replica selection is enabled. Only Kafka's built-in selector is supported.
fn selects_by_rack(configs: &Configs) -> Result<bool, Error> {
    match configs.text("replica.selector.class") {
        "" => Ok(false),
        RACK_SELECTOR => Ok(true),
        _ => Err(invalid(format!("invalid replica.selector.class; write {RACK_SELECTOR}"))),
    }
}

/// Omits the setting values, which may contain secrets.
impl fmt::Debug for Config {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Config").field("address", &self.address).finish_non_exhaustive()
    }
}

fn invalid(text: impl fmt::Display) -> Error {
    Error::new(ErrorKind::Config, text)
}

fn config_error(refused: Refused) -> Error {
    invalid(refused.message.map_or_else(|| refused.code.to_string(), String::from))
}
