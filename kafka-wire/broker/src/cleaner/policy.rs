//! Retention and compaction settings, read from topic configs.

use std::str::FromStr;

use crate::configs::{Configs, Resource};
use crate::log::RollPolicy;
use crate::metadata::topics::is_internal;
use crate::settings::Cleaning;

/// The peak memory that compaction's key map uses per key, in bytes. The peak occurs while the hash
/// table resizes.
const KEY_BYTES: usize = 96;

#[derive(Debug, Clone, Copy)]
pub(super) struct Retention {
    pub(super) roll: RollPolicy,
    /// The log size limit, from `retention.bytes`.
    pub(super) bytes: Option<i64>,
    /// The record age limit, from `retention.ms`.
    pub(super) time: Option<i64>,
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) struct Compaction {
    pub(super) roll: RollPolicy,
    pub(super) min_dirty_ratio: f64,
    pub(super) min_lag: i64,
    pub(super) max_lag: i64,
    /// How long tombstones and transaction markers are kept, from `delete.retention.ms`. The period
    /// starts with the first compaction pass that finds them removable.
    pub(super) delete_retention: i64,
    /// The memory limit for key maps, in bytes. All concurrent compaction passes share it.
    key_bytes: usize,
}

struct TopicConfigs<'a>(&'a Configs, &'a str);

impl Retention {
    /// Reads a topic's retention settings. Returns `None` if retention deletes nothing from it.
    pub(super) fn of(configs: &Configs, topic: &str, cleaning: Cleaning) -> Option<Self> {
        let by_time = match cleaning {
            Cleaning::Always => true,
            Cleaning::IfSet => configs.is_set_for_topic(topic, "retention.ms"),
            Cleaning::OnCall => false,
        };
        if is_internal(topic) {
            return None;
        }
        let topic = TopicConfigs(configs, topic);
        let limit = |name| Some(topic.number(name)).filter(|limit: &i64| *limit >= 0);
        let bytes = limit("retention.bytes");
        let time = limit("retention.ms").filter(|_| by_time);
        let deletes = topic.has_policy("delete") && bytes.or(time).is_some();
        deletes.then(|| Self { roll: topic.roll(), bytes, time })
    }
}

impl Compaction {
    /// Reads a topic's compaction settings. Returns `None` if the topic is not compacted. Also
    /// returns `None` for an internal topic, whose compaction is triggered by snapshots instead.
    pub(super) fn of(configs: &Configs, topic: &str) -> Option<Self> {
        let is_compacted =
            !is_internal(topic) && TopicConfigs(configs, topic).has_policy("compact");
        is_compacted.then(|| Self::from_configs(configs, topic))
    }

    /// Reads the compaction settings of a journal (a coordinator log). Returns `None` for other
    /// topics.
    pub(super) fn of_journal(configs: &Configs, topic: &str) -> Option<Self> {
        is_internal(topic).then(|| Self::from_configs(configs, topic))
    }

    /// The maximum number of distinct keys that one compaction pass can track.
    pub(super) fn max_keys(&self) -> usize {
        (self.key_bytes / KEY_BYTES).max(1)
    }

    /// Returns how many shares of the key map memory are needed to hold `keys` keys. The memory is
    /// divided into `total` equal shares, and the result is in `1..=all`.
    pub(super) fn shares(&self, keys: i64, total: u32) -> u32 {
        let keys = usize::try_from(keys).unwrap_or(0);
        let shares = keys.saturating_mul(total as usize).div_ceil(self.max_keys());
        u32::try_from(shares).unwrap_or(total).clamp(1, total)
    }

    fn from_configs(configs: &Configs, topic: &str) -> Self {
        let topic = TopicConfigs(configs, topic);
        Self {
            roll: topic.roll(),
            min_dirty_ratio: topic.number("min.cleanable.dirty.ratio"),
            min_lag: topic.number("min.compaction.lag.ms"),
            max_lag: topic.number("max.compaction.lag.ms"),
            delete_retention: topic.number("delete.retention.ms"),
            key_bytes: configs.number("log.cleaner.dedupe.buffer.size"),
        }
    }
}

impl TopicConfigs<'_> {
    fn roll(&self) -> RollPolicy {
        let mut time: i64 = self.number("segment.ms");
        if self.has_policy("compact") {
            time = time.min(self.number("max.compaction.lag.ms"));
        }
        RollPolicy { bytes: self.number("segment.bytes"), time }
    }

    fn has_policy(&self, policy: &str) -> bool {
        self.read("cleanup.policy", |text| text.contains(policy))
    }

    /// Parses a numeric topic config. Validation should have rejected non-numeric values. If
    /// parsing still fails, returns -1, because a limit of 0 would delete records.
    fn number<N: FromStr + From<i8>>(&self, name: &str) -> N {
        self.read(name, |text| text.parse().unwrap_or_else(|_| N::from(-1)))
    }

    fn read<T>(&self, name: &str, read: impl FnOnce(&str) -> T) -> T {
        let Self(configs, topic) = self;
        read(configs.effective(Resource::Topic, configs.overrides(Resource::Topic, topic), name))
    }
}
