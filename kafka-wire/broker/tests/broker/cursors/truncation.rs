//! A cursor detects a second restore, and never reports truncation for a log that has lost nothing.

use kafka_broker::__testing::remember_epochs;
use kafka_broker::{Broker, Gap, Position, Record};
use tokio::time::{sleep, timeout};

use super::{FIRST, resume};
use crate::corruption::{FLIP, consume, corrupt_block};
use crate::probe::Probe;
use crate::support::*;

/// A partition, and the position of a cursor after each record.
struct History {
    probe: Probe,
    clock: Clock,
    starts: u64,
    remembered_epochs: usize,
    broker: Broker,
    positions: Vec<Position>,
}

impl History {
    async fn new() -> Self {
        let (probe, clock) = (Probe::default(), Clock::new());
        let broker = Broker::open(probe.clone(), clock.config(0, 1 << 20)).await.unwrap();
        let configs = [("cleanup.policy", "compact,delete"), ("segment.ms", "1")];
        broker.create_topic("orders", 1, &configs).await.unwrap();
        Self { probe, clock, starts: 0, remembered_epochs: 100, broker, positions: Vec::new() }
    }

    /// Writes one record per character of `keys`, and restarts uncleanly at each `|`.
    async fn write(&mut self, keys: &str) {
        for key in keys.chars().map(String::from) {
            if key == "|" {
                self.start(false).await;
                continue;
            }
            sleep(SECOND).await;
            let record = Record::new(Some(key.clone().into()), Some(key.into()));
            let offset = self.broker.append("orders", 0, &[record]).await.unwrap();
            let before = Position { offset, leader_epoch: -1 };
            self.positions.push(resume(&self.broker, Some(before)).await.unwrap().1);
        }
    }

    async fn start(&mut self, skips_corruption: bool) {
        sleep(SECOND).await;
        self.starts += 1;
        let mut config = self.clock.config(self.starts << 1, 1 << 20);
        remember_epochs(&mut config, self.remembered_epochs);
        let config = config.with_skip_damaged(skips_corruption);
        self.broker = Broker::open(self.probe.clone(), config).await.unwrap();
    }

    async fn delete_records(&self, offset: i64) {
        Client::of(&self.broker.server()).send(&delete_records(FIRST, offset), 2).await;
        sleep(SECOND).await;
        assert_eq!(self.broker.offsets("orders", 0).await.unwrap().start, offset);
    }

    /// Checks every position, with and without its epoch. The second round loads the epochs from the index.
    async fn assert_no_truncation(&mut self) {
        for key in ["y", "z"] {
            let positions = self.positions.clone();
            self.write(key).await;
            let start = self.broker.offsets("orders", 0).await.unwrap().start;
            for position in
                positions.into_iter().flat_map(|it| [it, Position { leader_epoch: -1, ..it }])
            {
                match resume(&self.broker, Some(position)).await {
                    Ok(_) if position.offset >= start => {}
                    Err(Gap::Deleted(_)) if position.offset < start => {}
                    other => panic!("{position:?}: {other:?}"),
                }
            }
            shut_down(self.broker.clone()).await;
            self.start(false).await;
        }
    }
}

#[tokio::test(start_paused = true)]
async fn restoring_a_newer_backup_after_an_older_reports_truncation() {
    for (older, newer) in [("ab", "cde"), ("a|b", "c|de"), ("ab", "|cdefg")] {
        let mut history = History::new().await;
        let mut backups = Vec::new();
        for keys in [older, newer] {
            history.write(keys).await;
            backups.push(history.probe.dials().appended.clone());
        }
        let original = std::mem::take(&mut history.positions);
        for backup in backups {
            shut_down(history.broker.clone()).await;
            history.probe.dials().appended = backup;
            history.probe.roll_back(usize::MAX).await;
            history.write("|uvw").await;
        }
        let lost = Vec::from_iter(history.positions.drain(..3));

        for (start, first) in [(0, "a"), (1, "b"), (4, "e")] {
            history.delete_records(start).await;
            for &position in &lost {
                let gap = resume(&history.broker, Some(position)).await;
                let Err(Gap::Cut(cut)) = gap else { panic!("{position:?}: {gap:?}") };
                assert_eq!(cut.offset, start);
                assert_eq!(resume(&history.broker, Some(cut)).await.unwrap().0, first);
            }
        }
        history.positions.extend(original);
        history.assert_no_truncation().await;
    }
}

#[tokio::test(start_paused = true)]
async fn evicted_leader_epochs_are_not_reported_as_truncation() {
    let mut history = History::new().await;
    history.remembered_epochs = 2;
    history.write("ab|cd||e|fg|h").await;
    history.assert_no_truncation().await;
}

#[tokio::test(start_paused = true)]
async fn record_deletion_is_not_reported_as_truncation() {
    for (start, is_rebuilt) in [(3, false), (3, true), (6, false), (6, true)] {
        let mut history = History::new().await;
        history.write("ab|cd|ef").await;
        history.delete_records(start).await;
        if is_rebuilt {
            corrupt_block(&history.probe, "-0-index", 5, FLIP);
        }
        history.start(false).await;
        history.assert_no_truncation().await;
    }
}

#[tokio::test(start_paused = true)]
async fn index_rebuild_after_compaction_is_not_reported_as_truncation() {
    // Compaction removes the first records of an epoch, a whole epoch, or both.
    for keys in ["ak|kkb|kc", "a|kkk|bkc", "a|k|k|kbkc"] {
        let mut history = History::new().await;
        history.write(keys).await;
        history.probe.dials().can_replace = true;
        history.start(false).await;
        sleep(MINUTE).await;
        assert_eq!(consume(&history.broker).await.concat(), "abkc");

        history.probe.dials().can_replace = false;
        corrupt_block(&history.probe, "-0-index", 6, FLIP);
        history.start(false).await;
        history.assert_no_truncation().await;
    }
}

#[tokio::test(start_paused = true)]
async fn skipped_corrupt_block_is_not_reported_as_truncation() {
    for offset in 0..5 {
        let mut history = History::new().await;
        history.write("a|bc|d|e").await;
        corrupt_block(&history.probe, "-0", offset, FLIP);
        history.start(true).await;
        history.assert_no_truncation().await;
    }
}

#[tokio::test(start_paused = true)]
async fn position_from_list_offsets_is_not_reported_as_truncated() {
    for (before, after) in [("ab|", "c"), ("a|b|||", "c|d"), ("ab|", "cd|||"), ("ab", "|c")] {
        let mut history = History::new().await;
        history.write(before).await;
        let response = Client::of(&history.broker.server()).send(&list_offsets(FIRST, -1), 7).await;
        let end = &response.topics[0].partitions[0];
        let position = Position { offset: end.offset, leader_epoch: end.leader_epoch };

        let at_end = timeout(SECOND, resume(&history.broker, Some(position))).await;
        assert!(at_end.is_err(), "{before}: the cursor does not wait, but returns {at_end:?}");
        history.write(after).await;
        assert_eq!(resume(&history.broker, Some(position)).await.unwrap().0, "c");
    }
}
