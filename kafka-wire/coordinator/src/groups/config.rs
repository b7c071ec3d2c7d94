//! The settings of the group coordinator.

use std::fmt::Debug;
use std::sync::Arc;

use crate::ConfigError;
use crate::config::parse;

use super::assignor::{Assignor, Range, Uniform};

/// Per-group config overrides, for [`GroupConfig::overrides`].
pub trait GroupOverrides: Debug + Send + Sync {
    /// Returns a group's value for `consumer.session.timeout.ms`, `consumer.heartbeat.interval.ms`
    /// or `consumer.assignment.interval.ms`, or `None` to use the coordinator's setting.
    ///
    /// This is called on every heartbeat. It must not block or call the coordinator.
    fn get(&self, group_id: &str, name: &str) -> Option<i32>;
}

/// The directions in which a non-empty group may migrate between protocols.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum MigrationPolicy {
    Bidirectional,
    Upgrade,
    Downgrade,
    Disabled,
}

impl MigrationPolicy {
    pub(super) fn upgrades(self) -> bool {
        matches!(self, Self::Bidirectional | Self::Upgrade)
    }

    pub(super) fn downgrades(self) -> bool {
        matches!(self, Self::Bidirectional | Self::Downgrade)
    }

    /// Whether a classic member may join a consumer group.
    pub(super) fn mixes(self) -> bool {
        self != Self::Disabled
    }

    fn name(self) -> &'static str {
        match self {
            Self::Bidirectional => "bidirectional",
            Self::Upgrade => "upgrade",
            Self::Downgrade => "downgrade",
            Self::Disabled => "disabled",
        }
    }

    fn parse(name: &str, value: &str) -> Result<Self, ConfigError> {
        let policies = [Self::Bidirectional, Self::Upgrade, Self::Downgrade, Self::Disabled];
        let found =
            policies.into_iter().find(|policy| policy.name().eq_ignore_ascii_case(value.trim()));
        found.ok_or_else(|| {
            ConfigError::new(name, value, "bidirectional, upgrade, downgrade or disabled")
        })
    }
}

macro_rules! settings {
    ($($(#[$doc:meta])* $field:ident: $name:literal = $default:expr, from $min:literal;)*) => {
        /// Group coordinator settings. They have Kafka's names and defaults, apart from two
        /// additional limits. Defaults are shown in parentheses.
        #[derive(Debug, Clone)]
        #[non_exhaustive]
        pub struct GroupConfig {
            $(
                #[doc = concat!("`", $name, "` (", stringify!($default), "):")]
                $(#[$doc])*
                pub $field: i32,
            )*
            /// `group.consumer.assignors` (`uniform,range`): the assignors that members may ask for.
            /// The first is the default.
            pub group_consumer_assignors: Vec<Arc<dyn Assignor>>,
            /// The maximum number of groups (100,000 by default). A request that would exceed it
            /// gets the same error codes as for [`max_bytes`](Self::max_bytes).
            pub max_groups: usize,
            /// The limit on the estimated memory of all groups, members and offsets (256 MiB by
            /// default).
            ///
            /// A request that would exceed it fails with `GROUP_MAX_SIZE_REACHED`, or
            /// `INVALID_COMMIT_OFFSET_SIZE` for an offset commit. Replayed records and the
            /// assignments of existing consumer groups count toward the limit but are never
            /// rejected.
            pub max_bytes: usize,
            /// The source of per-group config overrides. The default is `None`.
            pub overrides: Option<Arc<dyn GroupOverrides>>,
            pub(super) migration_policy: MigrationPolicy,
        }

        impl Default for GroupConfig {
            fn default() -> Self {
                Self {
                    $($field: $default,)*
                    group_consumer_assignors: vec![Arc::new(Uniform), Arc::new(Range)],
                    max_groups: 100_000,
                    max_bytes: 256 << 20,
                    overrides: None,
                    migration_policy: MigrationPolicy::Bidirectional,
                }
            }
        }

        impl GroupConfig {
            /// Sets a config by its Kafka name. Returns `false` if the coordinator does not
            /// recognize the name.
            ///
            /// `group.consumer.migration.policy` has no public field. It controls how a non-empty
            /// group may migrate between protocols: `bidirectional` (the default), `upgrade`,
            /// `downgrade` or `disabled`. `disabled` also prevents classic members from joining a
            /// consumer group.
            ///
            /// # Errors
            /// If the value is invalid.
            pub fn set(&mut self, name: &str, value: &str) -> Result<bool, ConfigError> {
                match name {
                    $($name => self.$field = parse(name, value, $min..=i32::MAX)?,)*
                    "group.consumer.assignors" => self.choose_assignors(name, value)?,
                    "group.consumer.migration.policy" => {
                        self.migration_policy = MigrationPolicy::parse(name, value)?;
                    }
                    _ => return Ok(false),
                }
                Ok(true)
            }

            /// The names and values of all settings that [`set`](Self::set) knows.
            #[must_use]
            pub fn entries(&self) -> Vec<(&'static str, String)> {
                vec![
                    $(($name, self.$field.to_string()),)*
                    ("group.consumer.assignors", self.assignor_names().join(",")),
                    ("group.consumer.migration.policy", self.migration_policy.name().to_owned()),
                ]
            }
        }
    };
}

settings! {
    /// the minimum session timeout that a classic member may request.
    group_min_session_timeout_ms: "group.min.session.timeout.ms" = 6000, from 0;
    /// the maximum session timeout that a classic member may request.
    group_max_session_timeout_ms: "group.max.session.timeout.ms" = 1_800_000, from 0;
    /// how long a classic group waits for more members after its first member has joined.
    group_initial_rebalance_delay_ms: "group.initial.rebalance.delay.ms" = 3000, from 0;
    /// the maximum number of members in a classic group.
    group_max_size: "group.max.size" = i32::MAX, from 1;
    /// the session timeout for consumer group members.
    group_consumer_session_timeout_ms: "group.consumer.session.timeout.ms" = 45_000, from 1;
    /// the heartbeat interval sent to consumer group members.
    group_consumer_heartbeat_interval_ms: "group.consumer.heartbeat.interval.ms" = 5000, from 1;
    /// the maximum number of members in a consumer group.
    group_consumer_max_size: "group.consumer.max.size" = i32::MAX, from 1;
    /// the minimum time between two runs of a group's assignor.
    group_consumer_assignment_interval_ms: "group.consumer.assignment.interval.ms" = 1000, from 0;
    /// how often regex subscriptions are re-evaluated, even if no topic has been created.
    group_consumer_regex_refresh_interval_ms: "group.consumer.regex.refresh.interval.ms" = 600_000, from 10_000;
    /// the maximum size of a committed offset's metadata.
    offset_metadata_max_bytes: "offset.metadata.max.bytes" = 4096, from 0;
    /// how long `GroupService` waits for a write to become durable before treating it as failed.
    offsets_commit_timeout_ms: "offsets.commit.timeout.ms" = 5000, from 1;
    /// how long offsets are retained after the group becomes empty or unsubscribes from the topic.
    offsets_retention_minutes: "offsets.retention.minutes" = 10_080, from 1;
    /// how often expired offsets and groups are deleted.
    offsets_retention_check_interval_ms: "offsets.retention.check.interval.ms" = 600_000, from 1;
}

impl GroupConfig {
    pub(super) fn session_timeout_ms(&self, group: &str) -> i32 {
        let overridden = self.group_override(group, "consumer.session.timeout.ms");
        overridden.unwrap_or(self.group_consumer_session_timeout_ms)
    }

    pub(super) fn heartbeat_interval_ms(&self, group: &str) -> i32 {
        let overridden = self.group_override(group, "consumer.heartbeat.interval.ms");
        overridden.unwrap_or(self.group_consumer_heartbeat_interval_ms)
    }

    pub(super) fn assignment_interval_ms(&self, group: &str) -> i32 {
        let overridden = self.group_override(group, "consumer.assignment.interval.ms");
        overridden.unwrap_or(self.group_consumer_assignment_interval_ms)
    }

    fn group_override(&self, group: &str, name: &str) -> Option<i32> {
        self.overrides.as_ref()?.get(group, name)
    }

    pub(super) fn assignor(&self, name: &str) -> Option<&Arc<dyn Assignor>> {
        self.group_consumer_assignors.iter().find(|assignor| assignor.name() == name)
    }

    fn assignor_names(&self) -> Vec<&str> {
        self.group_consumer_assignors.iter().map(|assignor| assignor.name()).collect()
    }

    /// Sets the assignors from the comma-separated names in `value`. Each name must belong to an
    /// assignor that is built in or already configured.
    fn choose_assignors(&mut self, name: &str, value: &str) -> Result<(), ConfigError> {
        // Kafka also accepts the class names of its built-in assignors.
        let short_name = |class_name| match class_name {
            "org.apache.kafka.coordinator.group.assignor.RangeAssignor" => "range",
            "org.apache.kafka.coordinator.group.assignor.UniformAssignor" => "uniform",
            other => other,
        };
        let built_in = Self::default();
        let find = |assignor: &str| {
            self.assignor(assignor).or_else(|| built_in.assignor(assignor)).cloned()
        };
        let chosen: Option<_> = value.split(',').map(str::trim).map(short_name).map(find).collect();
        self.group_consumer_assignors = chosen.ok_or_else(|| {
            ConfigError::new(name, value, "a list of assignors, such as uniform,range")
        })?;
        Ok(())
    }
}
