//! Removes old records, by retention and by compaction. It looks at several partitions at a time, and
//! opens those that no client has used since the start.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicI64, Ordering::Relaxed};

use kafka_wire::ErrorCode;
use kafka_wire::server::Refused;
use tokio::time::sleep;
use uuid::Uuid;

use crate::configs::Configs;
use crate::error::{Error, ErrorKind};
use crate::log::{LogOffset, PartitionLog};
use crate::metadata::Metadata;
use crate::metadata::topics::is_internal;
use crate::runtime::clock::duration;
use crate::runtime::locks::Lock;
use crate::runtime::sync::{AsyncLock, side_by_side};
use crate::settings::Cleaning;

mod compaction;
mod dirty;
mod filter;
pub(crate) mod housekeeping;
mod merge;
mod policy;
pub(crate) mod repair;
mod retention;

use compaction::Pass;
use dirty::Dirty;
use policy::{Compaction, Retention};
use retention::Oldest;

const RETENTION_INTERVAL: &str = "log.retention.check.interval.ms";
const COMPACTION_INTERVAL: &str = "log.cleaner.backoff.ms";

/// As in Kafka, the first check of retention comes this many milliseconds after the start at the latest.
const FIRST_CHECK: i64 = 30_000;
/// The shortest pause between two rounds.
const PAUSE: i64 = 10;
/// How long compaction leaves a partition alone whose records it cannot read.
const DAMAGE_PAUSE: i64 = 3_600_000;

/// A topic's id and a partition.
type PartitionKey = (Uuid, i32);

pub(crate) struct Cleaner {
    metadata: Arc<Metadata>,
    mode: Cleaning,
    next_retention: AtomicI64,
    next_compaction: AtomicI64,
    /// This only saves work, so a restart loses nothing with it.
    progress: Lock<BTreeMap<PartitionKey, Progress>>,
    cleaning: AsyncLock,
    /// One pass of compaction runs at a time, because its keys take much memory.
    compacting: AsyncLock,
}

/// What earlier rounds have learned of a partition.
#[derive(Debug, Clone, Copy, Default)]
struct Progress {
    oldest: Option<Oldest>,
    dirty: Option<Dirty>,
    /// The start up to which the store was told to trim.
    trimmed: i64,
    paused_until: i64,
}

/// A partition, with the settings of its topic.
struct Task<S> {
    key: PartitionKey,
    name: String,
    log: Arc<PartitionLog>,
    settings: S,
}

impl Cleaner {
    pub(crate) fn new(metadata: &Arc<Metadata>, mode: Cleaning) -> Self {
        let now = metadata.storage.clock.steady();
        let first = |name| now + metadata.state().configs.number::<i64>(name).min(FIRST_CHECK);
        Self {
            metadata: Arc::clone(metadata),
            mode,
            next_retention: first(RETENTION_INTERVAL).into(),
            next_compaction: first(COMPACTION_INTERVAL).into(),
            progress: Lock::default(),
            cleaning: AsyncLock::default(),
            compacting: AsyncLock::default(),
        }
    }

    pub(crate) async fn run(self: Arc<Self>) {
        loop {
            let next = self.next_retention.load(Relaxed).min(self.next_compaction.load(Relaxed));
            let storage = &self.metadata.storage;
            tokio::select! {
                biased;
                () = sleep(duration(PAUSE.max(next - storage.clock.steady()))) => self.fire_timers().await,
                () = storage.snapshot_taken.notified() => self.cleaning.run(self.compact_journals()).await,
            }
        }
    }

    /// Does what is due by the broker's clock.
    pub(crate) async fn fire_timers(&self) {
        let round = async {
            let retains = self.is_due(&self.next_retention, RETENTION_INTERVAL);
            let compacts = self.is_due(&self.next_compaction, COMPACTION_INTERVAL);

            // Compaction comes first: after one that has stopped halfway, only the next knows the size.
            if self.mode != Cleaning::OnCall && (compacts || retains) {
                self.compact_all().await;
            }
            if retains {
                self.retain_all(self.mode).await;
            }
        };
        self.cleaning.run(round).await;
    }

    /// Runs a round of compaction and of retention now.
    pub(crate) async fn clean(&self) {
        let round = async {
            self.compact_all().await;
            self.retain_all(Cleaning::Always).await;
        };
        self.cleaning.run(round).await;
    }

    /// Compacts a topic as if each active segment had just ended, however little is new.
    pub(crate) async fn compact_topic(&self, topic: &str) -> Result<(), Error> {
        let tasks =
            self.tasks(|configs, name| Compaction::of(configs, name).filter(|_| name == topic));
        if tasks.is_empty() {
            let text = "there is no compacted topic with this name";
            return Err(Refused::new(ErrorCode::INVALID_TOPIC_EXCEPTION, text).into());
        }

        let round = async {
            for task in &tasks {
                let end = dirty::end_of_all(&task.log, &task.settings).await?;
                while self.compact(task, end).await? < end.offset {}
            }
            Ok(())
        };
        self.cleaning.run(round).await
    }

    /// Whether a timer has run out. If so, it starts again.
    fn is_due(&self, timer: &AtomicI64, interval: &str) -> bool {
        let now = self.metadata.storage.clock.steady();
        let is_due = now >= timer.load(Relaxed);
        if is_due {
            timer
                .store(now.saturating_add(self.metadata.state().configs.number(interval)), Relaxed);
        }
        is_due
    }

    async fn compact_all(&self) {
        let clock = &self.metadata.storage.clock;
        let mut tasks = self.tasks(Compaction::of);
        tasks.retain(|task| self.progress(task.key).paused_until <= clock.steady());
        let compact = |task: Task<Compaction>| async move {
            if let Err(error) = self.compact_if_due(&task).await {
                report("cannot compact", &task, &error);
                if error.kind() == ErrorKind::Damaged {
                    self.note(task.key, |it| it.paused_until = clock.steady() + DAMAGE_PAUSE);
                }
            }
        };
        self.for_each(tasks, compact).await;
    }

    async fn compact_if_due(&self, task: &Task<Compaction>) -> Result<(), Error> {
        if !task.log.can_replace().await? {
            return Ok(());
        }
        // A pass that has stopped halfway is finished first, because only its end has a known position.
        task.log.load().await?;
        let half_compacted = task.log.state().half_compacted();
        if let Some(end) = half_compacted {
            return self.compact_alone(task, end).await;
        }

        let dirty = Dirty::find(&task.log, &task.settings, self.progress(task.key).dirty).await?;
        self.note(task.key, |it| it.dirty = Some(dirty));
        if dirty.is_due(&task.log) {
            self.compact_alone(task, dirty.end()).await?;
        }
        Ok(())
    }

    async fn compact_alone(&self, task: &Task<Compaction>, end: LogOffset) -> Result<(), Error> {
        let pass = async {
            // The records may have been deleted during the passes of other partitions.
            if task.log.state().start.offset < end.offset {
                self.compact(task, end).await?;
            }
            Ok(())
        };
        // Boxed, so that a partition that is not due has a small future.
        Box::pin(self.compacting.run(pass)).await
    }

    /// Compacts the internal topics as far as their snapshots reach, so a start replays no compacted record.
    async fn compact_journals(&self) {
        let of_journal = |configs: &Configs, topic: &str| {
            is_internal(topic).then(|| Compaction::whatever_policy(configs, topic))
        };
        for task in self.tasks(of_journal) {
            if let Err(error) = self.compact_journal(&task).await {
                report("cannot compact", &task, &error);
            }
        }
    }

    async fn compact_journal(&self, task: &Task<Compaction>) -> Result<(), Error> {
        let (start, dirty, begun, end) = {
            let state = task.log.state();
            let end = state.covered.offset.min(state.last_stable_offset());
            (state.start, state.dirty_start(), state.half_compacted(), end)
        };
        if begun.is_none() && end <= dirty.offset {
            return Ok(());
        }
        let end = match begun {
            Some(end) => end,
            None => task.log.place_of(end).await?,
        };

        // A pass rewrites the compacted part too, so it waits for as many new bytes.
        if begun.is_some() || end.position - dirty.position >= dirty.position - start.position {
            // So far, only a snapshot may know where the log starts.
            let (topic_id, index) = task.key;
            self.metadata.change(|draft| draft.set_log_start(topic_id, index, start)).await?;
            self.compact(task, end).await?;
        }
        Ok(())
    }

    /// Compacts up to `end`, or as far as memory allows. Returns the offset that it has reached.
    async fn compact(&self, task: &Task<Compaction>, end: LogOffset) -> Result<i64, Error> {
        let metadata = &self.metadata;
        let (topic_id, index) = task.key;
        let pass = Pass::plan(&task.log, &task.settings, end).await?;
        let clean = pass.end;

        // The intent comes first, so that retention never trusts the old sizes, not even after a crash.
        let begun = task.log.state().half_compacted();
        if begun.is_none_or(|begun| begun.offset < clean.offset) {
            let intent = || metadata.change(|draft| draft.set_rewritten(topic_id, index, clean));
            metadata.storage.retry(intent).await?;
        }
        self.note(task.key, |it| *it = Progress { trimmed: it.trimmed, ..Progress::default() });

        let start = pass.rewrite().await?;
        let done = || metadata.change(|draft| draft.set_compacted(topic_id, index, start, clean));
        metadata.storage.retry(done).await?;
        Ok(clean.offset)
    }

    async fn retain_all(&self, cleaning: Cleaning) {
        // The logs that are in use come first, because the others must be opened.
        let mut tasks = self.tasks(|configs, topic| Retention::of(configs, topic, cleaning));
        tasks.sort_by_cached_key(|task| task.log.loaded().is_err());
        let retain = |task: Task<Retention>| async move {
            if let Err(error) = self.retain(&task).await {
                report("cannot check the retention", &task, &error);
            }
        };
        self.for_each(tasks, retain).await;
        self.trim_all().await;

        let state = self.metadata.state();
        self.progress
            .lock()
            .retain(|(id, index), _| state.topics.partition_by_id(*id, *index).is_ok());
    }

    async fn retain(&self, task: &Task<Retention>) -> Result<(), Error> {
        let oldest = Oldest::find(&task.log, task.settings, self.progress(task.key).oldest).await?;
        self.note(task.key, |it| it.oldest = Some(oldest));

        let (topic_id, index) = task.key;
        let start = oldest.start();
        if start.offset > task.log.state().start.offset {
            // The logs report their own failures, and the next round tries again.
            let stored = self.metadata.change(|draft| draft.set_log_start(topic_id, index, start));
            if stored.await.is_ok() {
                self.trim(task.key, start.offset, Arc::clone(&task.log)).await;
            }
        }
        Ok(())
    }

    /// Frees the space before each start, whatever has moved it. A start is durable, so a trim that has
    /// failed or crashed is repeated.
    async fn trim_all(&self) {
        let mut due = Vec::new();
        {
            let state = self.metadata.state();
            for partition in state.topics.all_partitions() {
                let key = (partition.topic_id, partition.index);
                let start = partition.start.offset;
                if start > self.progress(key).trimmed {
                    due.push((key, start, Arc::clone(partition.log(&state.storage))));
                }
            }
        }

        self.for_each(due, |(key, start, log)| self.trim(key, start, log)).await;
    }

    async fn trim(&self, key: PartitionKey, start: i64, log: Arc<PartitionLog>) {
        if log.trim().await.is_ok() {
            self.note(key, |it| it.trimmed = start);
        }
    }

    /// Works on several partitions at a time, until all are done or the broker stops.
    async fn for_each<T, F: Future<Output = ()>>(&self, items: Vec<T>, job: impl Fn(T) -> F) {
        let job = |item| {
            let job = job(item);
            async move {
                job.await;
                self.metadata.storage.check_running()
            }
        };
        let _ = side_by_side(items, job).await;
    }

    /// The partitions of each topic for which there are `settings`.
    fn tasks<S: Copy>(&self, settings: impl Fn(&Configs, &str) -> Option<S>) -> Vec<Task<S>> {
        let state = self.metadata.state();
        let mut tasks = Vec::new();
        for topic in state.topics.by_name.values() {
            let Some(settings) = settings(&state.configs, &topic.name) else { continue };
            tasks.extend(topic.partitions.iter().map(|partition| Task {
                key: (topic.id, partition.index),
                name: format!("{}-{}", topic.name, partition.index),
                log: Arc::clone(partition.log(&state.storage)),
                settings,
            }));
        }
        tasks
    }

    fn progress(&self, key: PartitionKey) -> Progress {
        self.progress.lock().get(&key).copied().unwrap_or_default()
    }

    fn note(&self, key: PartitionKey, change: impl FnOnce(&mut Progress)) {
        change(self.progress.lock().entry(key).or_default());
    }
}

/// It is no failure if the records, the topic or the broker have gone meanwhile.
fn report<S>(message: &'static str, task: &Task<S>, error: &Error) {
    if !matches!(error.kind(), ErrorKind::Refused(_) | ErrorKind::Closed) {
        task.log.storage.monitor.warn(message, &task.name, error);
    }
}
