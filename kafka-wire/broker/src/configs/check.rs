//! Validates configs, individually and in combination, using Kafka's rules.

use kafka_wire::ErrorCode;
use kafka_wire::server::Refused;

use super::overrides::{ConfigOverrides, Entry, invalid};
use super::row::Definition;
use super::table::Resource;
use super::{Configs, NO_OVERRIDES};

mod broker;

/// The maximum length of a value in bytes, as in Kafka.
const MAX_VALUE_BYTES: usize = 32_767;
/// The memory limit for all dynamic configs.
const MAX_DYNAMIC_BYTES: usize = 64 << 20;

/// The keys that a client metrics subscription can match on.
const SELECTORS: [&str; 6] = [
    "client_id",
    "client_instance_id",
    "client_software_name",
    "client_software_version",
    "client_source_address",
    "client_source_port",
];

/// Checks that `name` is a known config for this resource type, and that `written` is a valid value
/// for it.
pub(super) fn value(resource: Resource, name: &str, written: &str) -> Result<(), Refused> {
    let config = resource.find(name).ok_or_else(|| invalid(resource.unknown(name)))?;
    value_of(config, written)
}

fn value_of(config: &Definition, written: &str) -> Result<(), Refused> {
    let name = config.name;
    let expected =
        || invalid(format!("invalid {name}; write {}", config.kind.expected(config.rule)));
    config.parse(written).map(drop).ok_or_else(expected)
}

impl Configs {
    /// Validates `new` as the replacement for all configs of the resource named `owner`.
    pub(crate) fn check(
        &self,
        resource: Resource,
        owner: &str,
        new: &ConfigOverrides,
    ) -> Result<(), Refused> {
        let old = self.overrides(resource, owner);
        let changed = || new.0.iter().filter(|(name, entry)| old.0.get(*name) != Some(entry));
        require(
            changed().all(|(name, entry)| name.len().max(entry.written.len()) <= MAX_VALUE_BYTES),
            || format!("a name or value may have at most {MAX_VALUE_BYTES} bytes"),
        )?;

        // Like Kafka, run each check on all configs before the next check. The order determines the
        // error code.
        let check_values =
            || changed().try_for_each(|(name, entry)| value(resource, name, &entry.written));
        match resource {
            Resource::Topic => {
                changed().try_for_each(|(name, entry)| self.check_topic_value(name, entry))?;
                self.check_topic(new)?;
            }
            Resource::Group => {
                check_values()?;
                changed().try_for_each(|(name, entry)| self.check_group(name, entry))?;
                self.check_sessions(new)?;
            }
            Resource::ClientMetrics => {
                if let Some((name, _)) = changed().find(|(name, _)| resource.find(name).is_none()) {
                    return Err(as_invalid_request(invalid(resource.unknown(name))));
                }
                check_values()?;
                changed().try_for_each(|(name, entry)| check_metrics(name, &entry.used))?;
            }
            Resource::Broker => self.check_broker(owner, new).map_err(as_invalid_request)?,
            Resource::Logger => check_values()?,
        }

        let growth = new.bytes().saturating_sub(old.bytes());
        if growth > MAX_DYNAMIC_BYTES.saturating_sub(self.bytes) {
            let text =
                format!("the total size of all configs is limited to {MAX_DYNAMIC_BYTES} bytes");
            return Err(Refused::new(ErrorCode::POLICY_VIOLATION, text));
        }
        Ok(())
    }

    fn check_topic(&self, new: &ConfigOverrides) -> Result<(), Refused> {
        let is_tiered = self.effective(Resource::Topic, new, "remote.storage.enable") == "true";
        require(!is_tiered, || "the cluster does not support tiered storage".into())?;

        let [min_lag, max_lag] = ["min.compaction.lag.ms", "max.compaction.lag.ms"];
        let time = |name| self.effective(Resource::Topic, new, name).parse::<i64>().ok();
        require(time(min_lag) <= time(max_lag), || format!("{min_lag} must not exceed {max_lag}"))
    }

    fn check_group(&self, name: &str, Entry { written, used }: &Entry) -> Result<(), Refused> {
        self.check_dead_letter_topic(name, used)?;
        let is_legal = match name {
            "errors.deadletterqueue.topic.name" => !used.starts_with("__"),
            "streams.assignor.name" => {
                self.text("group.streams.assignors").split(',').any(|known| *used == known)
            }
            // Normalization removes duplicate tags, so a different count reveals them.
            "streams.rack.aware.assignment.tags" => {
                written.matches(',').count() == used.matches(',').count()
            }
            _ => true,
        };
        require(is_legal, || format!("{name} cannot be {used:.100}"))?;
        used.parse().map_or(Ok(()), |number| self.check_bounds(&format!("group.{name}"), number))
    }

    /// Checks that `number`, the value of a config named `group.TYPE.NAME`, is within the bounds
    /// `group.TYPE.min.NAME` and `group.TYPE.max.NAME`. A bound that does not exist is ignored.
    fn check_bounds(&self, name: &str, number: i64) -> Result<(), Refused> {
        let parts = name.strip_prefix("group.").and_then(|rest| rest.split_once('.'));
        let Some((kind, rest)) = parts else { return Ok(()) };
        for (end, violates) in [("min", i64::lt as fn(&i64, &i64) -> bool), ("max", i64::gt)] {
            let bound = format!("group.{kind}.{end}.{}", rest.trim_start_matches("num."));
            let Ok(limit) = self.effective(Resource::Broker, &NO_OVERRIDES, &bound).parse() else {
                continue;
            };
            require(!violates(&number, &limit), || format!("{number} violates {bound}={limit}"))?;
        }
        Ok(())
    }

    fn check_sessions(&self, new: &ConfigOverrides) -> Result<(), Refused> {
        ["consumer", "share", "streams"].into_iter().try_for_each(|kind| {
            let [session, pause] = ["session.timeout.ms", "heartbeat.interval.ms"]
                .map(|suffix| format!("{kind}.{suffix}"));
            let time = |name| self.effective(Resource::Group, new, name).parse::<i64>().ok();
            let is_set = new.0.contains_key(session.as_str()) || new.0.contains_key(pause.as_str());
            require(!is_set || time(&session) > time(&pause), || {
                format!("{session} must be greater than {pause}")
            })
        })
    }
}

fn check_metrics(name: &str, used: &str) -> Result<(), Refused> {
    let is_selector = |item: &str| match item.split('=').collect::<Vec<_>>()[..] {
        [key, pattern] => SELECTORS.contains(&key.trim()) && !pattern.is_empty(),
        _ => false,
    };
    match name {
        "interval.ms" => {
            let is_legal = used.parse().is_ok_and(|time| (100..=3_600_000).contains(&time));
            require(is_legal, || format!("invalid {name}; write a number from 100 to 3600000"))
                .map_err(as_invalid_request)
        }
        "match" => require(used.split_terminator(',').all(is_selector), || {
            format!(
                "invalid {name}; write KEY=PATTERN, where KEY is one of {}",
                SELECTORS.join(", ")
            )
        }),
        _ => Ok(()),
    }
}

fn require(condition: bool, text: impl FnOnce() -> String) -> Result<(), Refused> {
    if condition { Ok(()) } else { Err(invalid(text())) }
}

/// Changes the error code to `INVALID_REQUEST`, which Kafka uses for most broker config errors.
fn as_invalid_request(refused: Refused) -> Refused {
    Refused { code: ErrorCode::INVALID_REQUEST, ..refused }
}
