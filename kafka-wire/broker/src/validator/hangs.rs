//! The topics on which the validator hangs. Connections do not wait for their batches.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use kafka_wire::KafkaString;
use tokio::time::Instant;
use tracing::{info, warn};
use uuid::Uuid;

use crate::metadata::info::TopicInfo;
use crate::runtime::locks::Lock;

/// How long after a timeout an answer proves nothing. The validator may have one batch's schema in its
/// cache, and still hang on another batch. Clients repeat that batch within a second.
const DOUBT: Duration = Duration::from_secs(2);
/// How long a timeout counts if no probe follows it, because the producers or the topic have gone.
const MEMORY: Duration = Duration::from_secs(60);

#[derive(Default)]
pub(super) struct Hangs(Lock<BTreeMap<Uuid, Hang>>);

struct Hang {
    topic: KafkaString,
    last_timeout: Instant,
    is_probed: bool,
}

/// What happens to a topic's next batch.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Turn {
    /// The producer waits for its call.
    Call,
    /// Its call finds out whether the validator works again, and nobody waits for that.
    Probe,
    /// It gets no call, because a probe is running.
    Skip,
}

impl Hangs {
    /// After [`Turn::Probe`], call [`end_probe`](Self::end_probe).
    pub(super) fn turn(&self, topic: &TopicInfo) -> Turn {
        match self.0.lock().get_mut(&topic.id).filter(|hang| hang.counts()) {
            None => Turn::Call,
            Some(hang) if hang.is_probed => Turn::Skip,
            Some(hang) => {
                hang.is_probed = true;
                Turn::Probe
            }
        }
    }

    pub(super) fn note_timeout(&self, topic: &TopicInfo, timeout: Duration) {
        let last_timeout = Instant::now();
        let mut hangs = self.0.lock();
        if let Some(hang) = hangs.get_mut(&topic.id).filter(|hang| hang.counts()) {
            hang.last_timeout = last_timeout;
            return;
        }
        hangs.retain(|_, hang| hang.counts());
        hangs.insert(topic.id, Hang { topic: topic.name.clone(), last_timeout, is_probed: false });
        drop(hangs);

        let topic = topic.name.as_str();
        warn!(topic, ?timeout, "the validator hangs, so the topic's batches are refused");
    }

    pub(super) fn end_probe(&self, topic: &TopicInfo, has_answered: bool) {
        let mut hangs = self.0.lock();
        let Some(hang) = hangs.get_mut(&topic.id) else { return };
        hang.is_probed = false;
        if has_answered && hang.last_timeout.elapsed() >= DOUBT {
            hangs.remove(&topic.id);
            drop(hangs);
            info!(topic = topic.name.as_str(), "the validator answers again");
        }
    }

    pub(super) fn topics(&self) -> BTreeSet<KafkaString> {
        self.0.lock().values().filter(|hang| hang.counts()).map(|hang| hang.topic.clone()).collect()
    }
}

impl Hang {
    fn counts(&self) -> bool {
        self.is_probed || self.last_timeout.elapsed() < MEMORY
    }
}
