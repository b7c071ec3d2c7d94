//! Which configs Kafka refuses, alone or together.

use kafka_wire::ErrorCode;
use kafka_wire::server::Refused;

use super::given::{Given, MIN_IN_SYNC, invalid};
use super::row::Mode;
use super::table::{Resource, of_listener};
use super::{Configs, NOTHING};

/// The longest value, in bytes, as in Kafka.
const LONGEST: usize = 32_767;
/// The memory for all configs that clients have set.
const MEMORY: usize = 64 << 20;

/// What a client's metrics can be matched by.
const SELECTORS: [&str; 6] = [
    "client_id",
    "client_instance_id",
    "client_software_name",
    "client_software_version",
    "client_source_address",
    "client_source_port",
];

/// Checks a name and its value.
pub(super) fn value(resource: Resource, name: &str, written: &str) -> Result<(), Refused> {
    let config = resource.find(name).ok_or_else(|| invalid(resource.unknown(name)))?;
    let expected =
        || invalid(format!("invalid {name}; write {}", config.kind.expected(config.rule)));
    config.parse(written).map(drop).ok_or_else(expected)
}

impl Configs {
    /// Checks that the resource called `owner` may have `new` in place of its configs.
    pub(crate) fn check(
        &self,
        resource: Resource,
        owner: &str,
        new: &Given,
    ) -> Result<(), Refused> {
        let old = self.given(resource, owner);
        let is_new = |name: &str| old.0.get(name) != new.0.get(name);
        for (name, entry) in new.0.iter().filter(|(name, _)| is_new(name)) {
            let written = &entry.written;
            require(name.len().max(written.len()) <= LONGEST, || {
                format!("a name or value may have at most {LONGEST} bytes")
            })?;
            match resource {
                Resource::Broker => self.check_broker(owner, name, written).map_err(as_request)?,
                Resource::ClientMetrics => check_metrics(name, written, &entry.used)?,
                Resource::Group => self.check_group(name, written, &entry.used)?,
                Resource::Topic | Resource::Logger => value(resource, name, written)?,
            }
        }

        match resource {
            Resource::Topic => self.check_topic(new)?,
            Resource::Group => self.check_sessions(new)?,
            Resource::Broker => {
                self.check_lags(Resource::Broker, new, "log.cleaner.").map_err(as_request)?;
                let is_kept = owner.is_empty() && new.0.contains_key(MIN_IN_SYNC);
                require(is_kept || !is_new(MIN_IN_SYNC), || {
                    format!("{MIN_IN_SYNC} must stay set for all nodes, and not for single ones")
                })?;
            }
            Resource::Logger | Resource::ClientMetrics => {}
        }

        let growth = new.bytes().saturating_sub(old.bytes());
        if growth > MEMORY.saturating_sub(self.bytes) {
            let text = format!("all configs together may take {MEMORY} bytes");
            return Err(Refused::new(ErrorCode::POLICY_VIOLATION, text));
        }
        Ok(())
    }

    /// Kafka takes names that it does not know, because a plugin may.
    fn check_broker(&self, node: &str, name: &str, written: &str) -> Result<(), Refused> {
        let own = Resource::Broker.find(name);
        let Some(config) = own.or_else(|| of_listener(name)) else { return Ok(()) };
        require(own.is_none() || config.mode != Mode::ReadOnly, || {
            format!("{name} cannot change while the cluster runs")
        })?;
        require(!node.is_empty() || config.mode != Mode::PerNode, || {
            format!("{name} can be set only for a single node")
        })?;
        value(Resource::Broker, config.name, written)?;

        let Some(number) = config.parse(written).and_then(|it| it.parse::<i64>().ok()) else {
            return Ok(());
        };
        if name.contains("thread") || name == "num.replica.fetchers" {
            let now = self.set_on(node, name).and_then(|now| now.parse().ok());
            let now: i64 = now.unwrap_or_else(|| self.number(config.name));
            require(((now / 2).max(1)..=now.max(1) * 2).contains(&number), || {
                format!("{name} can at most be halved or doubled; it is {now}")
            })?;
        }
        let is_never_zero =
            matches!(name, "log.retention.ms" | "max.connections" | "max.connection.creation.rate");
        require(!is_never_zero || number != 0, || format!("{name} cannot be 0"))?;
        require(name != "log.roll.jitter.ms" || number >= 0, || {
            format!("{name} cannot be negative")
        })?;
        self.check_bounds(name, number)
    }

    fn check_topic(&self, new: &Given) -> Result<(), Refused> {
        let is_tiered = self.effective(Resource::Topic, new, "remote.storage.enable") == "true";
        require(!is_tiered, || "the cluster has no tiered storage".into())?;
        self.check_lags(Resource::Topic, new, "")
    }

    fn check_lags(&self, resource: Resource, new: &Given, prefix: &str) -> Result<(), Refused> {
        let [least, most] = ["min", "max"].map(|end| format!("{prefix}{end}.compaction.lag.ms"));
        let time = |name| self.effective(resource, new, name).parse::<i64>().ok();
        require(time(&least) <= time(&most), || format!("{least} is more than {most}"))
    }

    fn check_group(&self, name: &str, written: &str, used: &str) -> Result<(), Refused> {
        value(Resource::Group, name, written)?;
        let is_legal = match name {
            "errors.deadletterqueue.topic.name" => !used.starts_with("__"),
            "streams.assignor.name" => {
                self.text("group.streams.assignors").split(',').any(|known| known == used)
            }
            // The normal form has each tag once.
            "streams.rack.aware.assignment.tags" => {
                written.matches(',').count() == used.matches(',').count()
            }
            _ => true,
        };
        require(is_legal, || format!("{name} cannot be {used:.100}"))?;
        used.parse().map_or(Ok(()), |number| self.check_bounds(&format!("group.{name}"), number))
    }

    /// `group.TYPE.min.NAME` and `group.TYPE.max.NAME` bound `group.TYPE.NAME`, where they exist.
    fn check_bounds(&self, name: &str, number: i64) -> Result<(), Refused> {
        let parts = name.strip_prefix("group.").and_then(|rest| rest.split_once('.'));
        let Some((kind, rest)) = parts else { return Ok(()) };
        for (end, beyond) in [("min", i64::lt as fn(&i64, &i64) -> bool), ("max", i64::gt)] {
            let bound = format!("group.{kind}.{end}.{}", rest.trim_start_matches("num."));
            let Ok(limit) = self.effective(Resource::Broker, &NOTHING, &bound).parse() else {
                continue;
            };
            require(!beyond(&number, &limit), || format!("{number} is beyond {bound}, {limit}"))?;
        }
        Ok(())
    }

    fn check_sessions(&self, new: &Given) -> Result<(), Refused> {
        ["consumer", "share", "streams"].into_iter().try_for_each(|kind| {
            let [session, pause] =
                ["session.timeout.ms", "heartbeat.interval.ms"].map(|it| format!("{kind}.{it}"));
            let time = |name| self.effective(Resource::Group, new, name).parse::<i64>().ok();
            let is_set = new.0.contains_key(session.as_str()) || new.0.contains_key(pause.as_str());
            require(!is_set || time(&session) > time(&pause), || {
                format!("{session} must be more than {pause}")
            })
        })
    }
}

fn check_metrics(name: &str, written: &str, used: &str) -> Result<(), Refused> {
    let is_known = Resource::ClientMetrics.find(name).is_some();
    value(Resource::ClientMetrics, name, written)
        .map_err(|refused| if is_known { refused } else { as_request(refused) })?;

    let is_selector = |item: &str| match item.split('=').collect::<Vec<_>>()[..] {
        [key, pattern] => SELECTORS.contains(&key.trim()) && !pattern.is_empty(),
        _ => false,
    };
    match name {
        "interval.ms" => {
            let is_legal = used.parse().is_ok_and(|time| (100..=3_600_000).contains(&time));
            require(is_legal, || format!("invalid {name}; write a number from 100 to 3600000"))
                .map_err(as_request)
        }
        "match" => require(used.split_terminator(',').all(is_selector), || {
            format!("invalid {name}; write KEY=PATTERN with one of {}", SELECTORS.join(", "))
        }),
        _ => Ok(()),
    }
}

fn require(holds: bool, text: impl FnOnce() -> String) -> Result<(), Refused> {
    if holds { Ok(()) } else { Err(invalid(text())) }
}

/// Gives a refusal the code that Kafka has for most mistakes in a broker's configs.
fn as_request(refused: Refused) -> Refused {
    Refused { code: ErrorCode::INVALID_REQUEST, ..refused }
}
