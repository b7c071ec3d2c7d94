//! Validates dynamic broker config changes using Kafka's rules.

use std::collections::BTreeMap;

use kafka_wire::server::Refused;

use super::{require, value_of};
use crate::configs::kind::{Rule, trim};
use crate::configs::overrides::ConfigOverrides;
use crate::configs::row::Mode;
use crate::configs::table::{LISTENER, Resource, of_listener};
use crate::configs::{Configs, NO_OVERRIDES};
use crate::runtime::distinct::repeated;

/// Listener configs that can be set cluster-wide.
const CLUSTER_WIDE_LISTENER_CONFIGS: [&str; 3] =
    ["max.connection.creation.rate", "max.connections", "num.network.threads"];
/// Prefixes of key, keystore and truststore configs. Clients can set these only per listener.
const KEYSTORE_PREFIXES: [&str; 3] = ["ssl.key.", "ssl.keystore.", "ssl.truststore."];

/// The retention value that means unlimited retention.
const FOREVER: i64 = -1;
/// The sentinel that makes local retention equal to total retention.
const SAME_AS_RETENTION: i64 = -2;

impl Configs {
    /// Validates the effective values that result from applying `new` to the node `owner`, or to
    /// all nodes if `owner` is empty.
    pub(super) fn check_broker(&self, owner: &str, new: &ConfigOverrides) -> Result<(), Refused> {
        self.check_locked(owner, new)?;

        let old = self.overrides(Resource::Broker, owner);
        let before = self.with(owner, old);
        let after = self.with(owner, new);
        for (name, written) in old.changes_to(new) {
            written.map_or(Ok(()), |written| check_written(owner, name, written))?;
            after.check_step(&before, name)?;
        }

        // Startup validation is more lenient, so a rule that is already violated does not block
        // other changes.
        [Self::check_times, Self::check_tiers, Self::check_cleaner, Self::check_addresses]
            .into_iter()
            .filter(|rule| rule(&before).is_ok())
            .try_for_each(|rule| rule(&after))
    }

    /// Validates the broker-level retention and segment roll times that topics inherit, whether
    /// they were set in hours, minutes or milliseconds.
    pub(crate) fn check_times(&self) -> Result<(), Refused> {
        require(self.inherited("retention.ms") != 0, || {
            "the retention time cannot be 0; write -1 to keep records forever".into()
        })?;
        require(self.inherited("segment.ms") > 0, || "log.roll.ms must be at least 1".into())?;
        require(self.inherited("segment.jitter.ms") >= 0, || {
            "log.roll.jitter.ms cannot be negative".into()
        })
    }

    /// Returns a copy of the broker configs in which `overrides` replaces the dynamic configs of
    /// the node `owner`. An empty `owner` means the cluster-wide configs.
    fn with(&self, owner: &str, overrides: &ConfigOverrides) -> Self {
        let node = if owner.is_empty() { self.only_node.as_str() } else { owner };
        let mut dynamic: BTreeMap<_, _> = ["", node]
            .map(|name| (name.into(), self.overrides(Resource::Broker, name).clone()))
            .into();
        dynamic.insert(owner.into(), overrides.clone());

        Self {
            fixed: self.fixed.clone(),
            dynamic: [(Resource::Broker, dynamic)].into(),
            only_node: node.into(),
            emulates_kafka: self.emulates_kafka,
            ..Self::default()
        }
    }

    /// Checks that the numeric config `name` may change from its value in `before` to its value in
    /// `self`. For example, a thread count may at most double or halve.
    fn check_step(&self, before: &Self, name: &str) -> Result<(), Refused> {
        let listened = || {
            of_listener(name).filter(|config| CLUSTER_WIDE_LISTENER_CONFIGS.contains(&config.name))
        };
        let Some(config) = Resource::Broker.find(name).or_else(listened) else { return Ok(()) };
        let [old, new] = [before, self]
            .map(|configs| configs.if_set(name).unwrap_or_else(|| configs.number(config.name)));
        if old == new {
            return Ok(());
        }

        match config.name {
            "max.connections" | "max.connection.creation.rate" => {
                require(new != 0, || format!("{name} cannot be 0"))
            }
            pool if pool.contains("thread") || pool == "num.replica.fetchers" => {
                require((i64::max(old / 2, 1)..=i64::max(old, 1) * 2).contains(&new), || {
                    format!("{name} must be between half and double its current value, {old}")
                })
            }
            _ => self.check_bounds(name, new),
        }
    }

    /// Validates tiered storage retention. Kafka does this even when tiered storage is disabled.
    fn check_tiers(&self) -> Result<(), Refused> {
        ["ms", "bytes"].into_iter().try_for_each(|unit| {
            let [total, local, lag] = ["retention", "local.retention", "remote.copy.lag"]
                .map(|name| self.inherited(&format!("{name}.{unit}")));
            let local = if local == SAME_AS_RETENTION { total } else { local };

            require(total <= FOREVER || (0..=total).contains(&local), || {
                format!("log.local.retention.{unit} must not exceed log.retention.{unit}")
            })?;
            require(local <= FOREVER || lag <= local, || {
                format!("log.remote.copy.lag.{unit} must not exceed the local retention")
            })
        })
    }

    fn check_cleaner(&self) -> Result<(), Refused> {
        let bytes: i64 = self.number("log.cleaner.dedupe.buffer.size");
        let threads: i64 = self.number("log.cleaner.threads");
        require(bytes / threads.max(1) >= 1 << 20, || {
            "log.cleaner.dedupe.buffer.size must be at least 1 MiB times log.cleaner.threads".into()
        })
    }

    fn check_addresses(&self) -> Result<(), Refused> {
        let overrides = self.text("max.connections.per.ip.overrides").trim_end_matches(',');
        let is_host = |host: &str| {
            host.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-%._:".contains(&byte))
        };
        let is_override = |item: &str| {
            item.rsplit_once(':').is_some_and(|(host, count)| {
                is_host(trim(host)) && trim(count).parse::<i32>().is_ok()
            })
        };

        require(overrides.split_terminator(',').all(is_override), || {
            "invalid max.connections.per.ip.overrides; write a list of HOST:COUNT".into()
        })?;
        require(self.text("max.connections.per.ip") != "0" || !overrides.is_empty(), || {
            "max.connections.per.ip can be 0 only if max.connections.per.ip.overrides is set".into()
        })
    }

    /// The numeric value that a topic inherits if it does not override the config.
    fn inherited(&self, name: &str) -> i64 {
        self.effective(Resource::Topic, &NO_OVERRIDES, name).parse().unwrap_or_default()
    }
}

/// Checks that a client may set the broker config `name` to `written` on the node `owner`, or
/// cluster-wide if `owner` is empty.
fn check_written(owner: &str, name: &str, written: &str) -> Result<(), Refused> {
    let definition = Resource::Broker.find(name);
    require(definition.is_none_or(|config| config.mode != Mode::ReadOnly), || {
        format!("{name} cannot change while the cluster runs")
    })?;
    require(
        !KEYSTORE_PREFIXES.iter().any(|start| definition.is_some() && name.starts_with(start)),
        || format!("{name} can be set only for a listener; write {LISTENER}NAME.{name}"),
    )?;

    let config = definition.or_else(|| of_listener(name));
    let is_per_node = match name.starts_with(LISTENER) {
        true => config.is_none_or(|config| !CLUSTER_WIDE_LISTENER_CONFIGS.contains(&config.name)),
        false => config.is_some_and(|config| config.mode == Mode::PerNode),
    };
    require(!owner.is_empty() || !is_per_node, || {
        format!("{name:.100} can be set only per node, not cluster-wide")
    })?;

    // Kafka accepts unknown names because plugins may use them. It does not validate
    // `config.providers` either.
    let Some(config) = config.filter(|_| name != "config.providers") else { return Ok(()) };
    value_of(config, written)?;
    let is_set = matches!(config.rule, Rule::SetOf(_)) && definition.is_some();
    require(!is_set || repeated(written.split(',').map(trim)).is_empty(), || {
        format!("{name} contains a duplicate item")
    })
}
