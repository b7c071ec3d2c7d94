//! Delays produced batches while the group members from before a restore rejoin.
//!
//! In a partition without a committed offset, a member with `auto.offset.reset=latest` resumes at
//! the log end, so it would skip the records that arrive meanwhile.

use std::collections::{HashMap, HashSet};
use std::time::Duration;

use kafka_wire::KafkaString;
use tokio::sync::watch;
use tokio::time::{Instant, timeout_at};

/// How long after startup a batch may be delayed. The members may have stopped.
const MAX_DELAY: Duration = Duration::from_secs(10);

pub(crate) struct Rejoins {
    awaited: watch::Sender<Awaited>,
    deadline: Instant,
}

#[derive(Default)]
struct Awaited {
    /// The groups that have yet to look up an offset, by topic name and partition index.
    groups: HashMap<(KafkaString, i32), Vec<KafkaString>>,
    /// Those groups that have not fetched their committed offsets either.
    absent: HashSet<KafkaString>,
}

impl Rejoins {
    /// Expects each group to look up an offset in its partition.
    pub(crate) fn new(uncommitted: Vec<(KafkaString, KafkaString, i32)>) -> Self {
        let mut awaited = Awaited::default();
        for (group, topic, index) in uncommitted {
            awaited.absent.insert(group.clone());
            awaited.groups.entry((topic, index)).or_default().push(group);
        }
        Self { awaited: watch::Sender::new(awaited), deadline: Instant::now() + MAX_DELAY }
    }

    /// Reports an OffsetFetch request, which a member sends once it has its partitions.
    pub(crate) fn note_offset_fetch(&self, group: &KafkaString) {
        self.awaited.send_if_modified(|awaited| awaited.absent.remove(group));
    }

    /// Reports a completed ListOffsets lookup. It names no group, so it counts for any one that has
    /// fetched its offsets.
    pub(crate) fn note_lookup(&self, topic: &str, index: i32) {
        self.awaited.send_if_modified(|Awaited { groups, absent }| {
            let Some(groups) = groups.get_mut(&(topic.into(), index)) else { return false };
            groups.extract_if(.., |group| !absent.contains(group)).next().is_some()
        });
    }

    /// Waits until no group is expected in the partition, but not beyond `limit`.
    pub(crate) async fn wait(&self, topic: &KafkaString, index: i32, limit: Instant) {
        if Instant::now() < self.deadline {
            let partition = (topic.clone(), index);
            let is_free = |it: &Awaited| it.groups.get(&partition).is_none_or(Vec::is_empty);
            let _ =
                timeout_at(limit.min(self.deadline), self.awaited.subscribe().wait_for(is_free))
                    .await;
        }
    }
}
