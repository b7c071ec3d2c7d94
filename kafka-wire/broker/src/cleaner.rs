//! Removes old records through retention and compaction. The cleaner processes several partitions
//! concurrently. It opens a partition's log itself if no client has done so since startup.
//!
//! Three separate tasks run retention, compaction of user topics, and compaction of journals (the
//! coordinators' logs). The first two tasks contend only for partitions that have both cleanup
//! policies.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use kafka_wire::server::Refused;
use kafka_wire::{ErrorCode, KafkaString};
use tokio::sync::Semaphore;
use uuid::Uuid;

use crate::configs::Configs;
use crate::error::{Error, ErrorKind};
use crate::log::{LogOffset, PartitionLog};
use crate::metadata::Metadata;
use crate::metadata::topics::is_internal;
use crate::runtime::locks::Lock;
use crate::runtime::sync::run_concurrently;
use crate::settings::Cleaning;

mod compaction;
mod dirty;
mod filter;
pub(crate) mod housekeeping;
mod merge;
mod policy;
mod renumber;
pub(crate) mod repair;
mod retention;
mod schedule;

use compaction::Pass;
use dirty::{DirtyRange, ForcedPass};
use policy::{Compaction, Retention};
use retention::OldestRetained;
use schedule::Schedule;

const RETENTION_INTERVAL: &str = "log.retention.check.interval.ms";
const COMPACTION_INTERVAL: &str = "log.cleaner.backoff.ms";

/// The number of equal shares into which compaction's key map memory is divided. Each running
/// compaction pass reserves at least one share.
const KEY_MEMORY_SHARES: u32 = 4;
/// How long to pause compaction of a partition after finding corruption, in milliseconds.
const CORRUPTION_BACKOFF_MS: i64 = 3_600_000;

/// Topic id and partition index.
type PartitionKey = (Uuid, i32);

pub(crate) struct Cleaner {
    metadata: Arc<Metadata>,
    mode: Cleaning,
    retention: Schedule,
    compaction: Schedule,
    journals: Schedule,
    /// What earlier cleaner rounds found out about each partition. This is only a cache, so it is
    /// not persisted.
    progress: Lock<BTreeMap<PartitionKey, Progress>>,
}

/// What earlier cleaner rounds found out about one partition, cached for the next round.
#[derive(Debug, Clone, Copy, Default)]
struct Progress {
    oldest: Option<OldestRetained>,
    dirty: Option<DirtyRange>,
    /// The last pass that included the active segment.
    forced: Option<ForcedPass>,
    /// The log start offset of the last successful trim.
    trimmed: i64,
    /// When to retry compaction after it found corruption. This stays set until a retry succeeds,
    /// so that the partition counts as uncleanable during the retry too.
    paused_until: Option<i64>,
    /// Set if the partition cannot be compacted, because the store cannot replace blocks.
    is_unsupported: bool,
    /// Set if retention skipped the partition because it was being compacted. The compaction task
    /// then runs the retention check.
    awaits_retention: bool,
}

/// A partition, with the settings of its topic.
struct Task<S> {
    key: PartitionKey,
    topic: KafkaString,
    log: Arc<PartitionLog>,
    settings: S,
}

/// The work that is due for a compacted partition.
#[derive(Clone, Copy)]
enum DueWork {
    /// A compaction pass up to this offset.
    Pass(LogOffset),
    /// Shrink the index without compacting any records. This is needed because releases up to 0.1.3
    /// left the index at its full size after compaction.
    Shrink,
}

impl Cleaner {
    pub(crate) fn new(metadata: &Arc<Metadata>, mode: Cleaning) -> Self {
        Self {
            metadata: Arc::clone(metadata),
            mode,
            retention: Schedule::new(metadata, "retention", RETENTION_INTERVAL),
            compaction: Schedule::new(metadata, "compaction", COMPACTION_INTERVAL),
            journals: Schedule::new(metadata, "internal_compaction", COMPACTION_INTERVAL),
            progress: Lock::default(),
        }
    }

    pub(crate) async fn run(self: Arc<Self>) {
        let storage = &self.metadata.storage;
        let this = Arc::clone(&self);
        storage.spawn("retention", async move {
            this.retention.repeat(None, || this.retain_all(this.mode)).await;
        });
        if self.mode != Cleaning::OnCall {
            let this = Arc::clone(&self);
            storage.spawn("compaction", async move {
                this.compaction.repeat(None, || this.compact_all(Compaction::of)).await;
            });
        }
        let compact_journals = || self.compact_all(Compaction::of_journal);
        self.journals.repeat(Some(&storage.snapshot_taken), compact_journals).await;
    }

    /// Returns how overdue each cleaner task is, by task name. The value is zero for a task that is
    /// not overdue.
    pub(crate) fn overdue(&self) -> BTreeMap<&'static str, Duration> {
        [&self.retention, &self.compaction, &self.journals]
            .map(|schedule| (schedule.task, schedule.overdue()))
            .into()
    }

    /// Counts the partitions whose compaction is paused or unsupported, unless their topic has since
    /// been deleted or is no longer compacted.
    pub(crate) fn uncleanable_partitions(&self) -> usize {
        let state = self.metadata.state();
        let progress = self.progress.lock();
        progress
            .iter()
            .filter(|(_, progress)| progress.paused_until.is_some() || progress.is_unsupported)
            .filter_map(|((topic_id, _), _)| state.topics.name_of(*topic_id))
            .filter(|topic| is_internal(topic) || Compaction::of(&state.configs, topic).is_some())
            .count()
    }

    /// Runs the rounds that are due after a test has advanced the broker's clock.
    pub(crate) async fn fire_timers(&self) {
        let round = async {
            let retains = self.retention.is_due();
            let compacts = self.compaction.is_due();

            // Compact first: after an interrupted pass, the log size is unknown until the next pass
            // completes.
            if self.mode != Cleaning::OnCall && (compacts || retains) {
                self.compact_all(Compaction::of).await;
            }
            if retains {
                self.retain_all(self.mode).await;
            }
        };
        self.run_exclusive(round).await;
    }

    /// Runs one compaction round and one retention round immediately.
    pub(crate) async fn clean(&self) {
        let round = async {
            self.compact_all(Compaction::of).await;
            self.retain_all(Cleaning::Always).await;
        };
        self.run_exclusive(round).await;
    }

    /// Compacts a topic as if every active segment had just rolled, ignoring the dirty ratio.
    pub(crate) async fn compact_topic(&self, topic: &str) -> Result<(), Error> {
        let tasks =
            self.tasks(|configs, name| Compaction::of(configs, name).filter(|_| name == topic));
        if tasks.is_empty() {
            let text = "there is no compacted topic with this name";
            return Err(Refused::new(ErrorCode::INVALID_TOPIC_EXCEPTION, text).into());
        }

        let round = async {
            for task in &tasks {
                let dirty = DirtyRange::find(&task.log, &task.settings, None).await?;
                let end = dirty.forced_end(&task.log).await?;
                while self.compact(task, end).await? < end.offset {}
            }
            Ok(())
        };
        self.run_exclusive(round).await
    }

    /// Runs a cleaner round requested by a test. No other round runs on user topics in the
    /// meantime.
    async fn run_exclusive<T>(&self, round: impl Future<Output = T>) -> T {
        self.compaction.turn.run(self.retention.turn.run(round)).await
    }

    async fn compact_all(&self, settings: fn(&Configs, &str) -> Option<Compaction>) {
        let clock = &self.metadata.storage.clock;
        let mut tasks = self.tasks(settings);
        tasks.retain(|task| {
            self.progress(task.key).paused_until.is_none_or(|until| until <= clock.monotonic())
        });

        let memory = &Semaphore::new(KEY_MEMORY_SHARES as usize);
        let compact = |task: Task<Compaction>| async move {
            match self.compact_if_due(&task, memory).await {
                Ok(()) => self.update_progress(task.key, |progress| progress.paused_until = None),
                Err(error) => {
                    report("compaction failed", &task, &error);
                    if error.kind() == ErrorKind::Damaged {
                        let until = Some(clock.monotonic() + CORRUPTION_BACKOFF_MS);
                        self.update_progress(task.key, |progress| progress.paused_until = until);
                    }
                }
            }
            if self.progress(task.key).awaits_retention {
                Box::pin(self.catch_up_on_retention(task)).await;
            }
        };
        self.for_each(tasks, compact).await;
    }

    async fn compact_if_due(
        &self,
        task: &Task<Compaction>,
        memory: &Semaphore,
    ) -> Result<(), Error> {
        let end = match is_internal(&task.topic) {
            true => self.due_end_of_journal(task).await?,
            false => self.due_end(task).await?,
        };
        let due = match end {
            Some(end) => DueWork::Pass(end),
            None if self.has_long_index(task) && task.log.can_replace().await? => DueWork::Shrink,
            None => return Ok(()),
        };

        // In the worst case, every new offset has a distinct key.
        let new_offsets = end.map_or(0, |end| end.offset - task.log.state().dirty_start().offset);
        let _shares =
            memory.acquire_many(task.settings.shares(new_offsets, KEY_MEMORY_SHARES)).await;
        let work = async {
            // The records may have been deleted while other partitions were being compacted.
            let start = task.log.state().start;
            match due {
                DueWork::Pass(end) if start.offset < end.offset => {
                    self.compact(task, end).await.map(drop)
                }
                DueWork::Pass(_) => Ok(()),
                DueWork::Shrink => self.shrink_index(task).await,
            }
        };
        // Boxed to keep the future small for partitions that are not due.
        Box::pin(task.log.cleaning.run(work)).await
    }

    /// Returns the offset to compact a user partition up to, or `None` if compaction is not due.
    async fn due_end(&self, task: &Task<Compaction>) -> Result<Option<LogOffset>, Error> {
        if !task.log.can_replace().await? {
            self.update_progress(task.key, |progress| progress.is_unsupported = true);
            return Ok(None);
        }
        // Finish an interrupted pass first. Until then, byte positions before the end of that pass
        // are unreliable.
        task.log.load().await?;
        let unfinished_compaction_end = task.log.state().unfinished_compaction_end();
        if unfinished_compaction_end.is_some() {
            return Ok(unfinished_compaction_end);
        }

        let dirty =
            DirtyRange::find(&task.log, &task.settings, self.progress(task.key).dirty).await?;
        self.update_progress(task.key, |progress| progress.dirty = Some(dirty));
        if let Some(forced) = dirty.overdue_pass(&task.log, self.progress(task.key).forced).await? {
            self.update_progress(task.key, |progress| progress.forced = Some(forced));
            return Ok(Some(forced.end));
        }
        Ok(dirty.is_due(&task.log).then(|| dirty.end()))
    }

    /// Returns the offset to compact a journal (a coordinator's log) up to, or `None` if compaction
    /// is not due. Compaction stops where the journal's snapshot ends, so startup never replays
    /// compacted records.
    async fn due_end_of_journal(
        &self,
        task: &Task<Compaction>,
    ) -> Result<Option<LogOffset>, Error> {
        let end = dirty::end_of_journal(&task.log).await?;
        if end.is_none() || !task.log.can_replace().await? {
            return Ok(None);
        }

        // Until now, the log start offset may have been recorded only in a snapshot.
        let (topic_id, index) = task.key;
        let start = task.log.state().start;
        self.metadata.change(|draft| draft.set_log_start(topic_id, index, start)).await?;
        Ok(end)
    }

    fn has_long_index(&self, task: &Task<Compaction>) -> bool {
        let (topic_id, index) = task.key;
        let start = task.log.state().start;
        let state = self.metadata.state();
        let partition = state.topics.partition_by_id(topic_id, index);
        partition.is_ok_and(|partition| {
            partition.has_long_index && partition.clean.offset > start.offset
        })
    }

    /// Shrinks the index of the compacted range without rewriting its records.
    async fn shrink_index(&self, task: &Task<Compaction>) -> Result<(), Error> {
        let log = &task.log;
        let clean = log.state().dirty_start();
        let original = log.storage.retry(|| log.begin_rewrite(clean.offset)).await?;
        let sizes = log.sizes(original.start.offset..clean.offset).await?;
        log.shrink_index(original, clean.offset, &sizes).await?;

        let (topic_id, index) = task.key;
        let done = self.metadata.change(|draft| {
            draft.set_log_start(topic_id, index, original.start);
            draft.set_compacted(topic_id, index, original.start, clean);
        });
        done.await
    }

    /// Compacts a partition up to `end`, or less far if the key map fills up. Returns the offset at
    /// which compaction stopped.
    async fn compact(&self, task: &Task<Compaction>, end: LogOffset) -> Result<i64, Error> {
        let metadata = &self.metadata;
        let (topic_id, index) = task.key;
        let pass = Pass::plan(&task.log, &task.settings, end).await?;
        let clean = pass.end;

        // Record the intent first, so that retention never trusts stale sizes, even after a crash.
        let unfinished_end = task.log.state().unfinished_compaction_end();
        if unfinished_end.is_none_or(|unfinished_end| unfinished_end.offset < clean.offset) {
            let intent = || metadata.change(|draft| draft.set_rewritten(topic_id, index, clean));
            metadata.storage.retry(intent).await?;
        }
        self.update_progress(task.key, |progress| {
            progress.oldest = None;
            progress.dirty = None;
        });

        let start = pass.rewrite().await?;
        let done = || metadata.change(|draft| draft.set_compacted(topic_id, index, start, clean));
        metadata.storage.retry(done).await?;
        Ok(clean.offset)
    }

    async fn retain_all(&self, cleaning: Cleaning) {
        // Start with the loaded logs, because the others have to be opened first.
        let mut tasks = self.tasks(|configs, topic| Retention::of(configs, topic, cleaning));
        tasks.sort_by_cached_key(|task| task.log.loaded().is_err());
        self.for_each(tasks, |task| self.retain(task)).await;
        self.trim_all().await;

        let state = self.metadata.state();
        self.progress
            .lock()
            .retain(|(id, index), _| state.topics.partition_by_id(*id, *index).is_ok());
    }

    /// Runs a retention check that was deferred during compaction, using the current topic configs.
    async fn catch_up_on_retention(&self, Task { key, topic, log, .. }: Task<Compaction>) {
        self.update_progress(key, |progress| progress.awaits_retention = false);
        let settings = Retention::of(&self.metadata.state().configs, &topic, self.mode);
        if let Some(settings) = settings {
            self.retain(Task { key, topic, log, settings }).await;
        }
    }

    async fn retain(&self, task: Task<Retention>) {
        // Do not overlap with compaction, which changes the sizes and would have to restart if the
        // log start offset moved.
        match task.log.cleaning.try_run(self.move_start(&task)).await {
            None => self.update_progress(task.key, |progress| progress.awaits_retention = true),
            Some(Ok(Some(start))) => self.trim(task.key, start, task.log).await,
            Some(Ok(None)) => {}
            Some(Err(error)) => report("retention check failed", &task, &error),
        }
    }

    /// Deletes the segments that exceed retention. Returns the new log start offset if it advanced.
    async fn move_start(&self, task: &Task<Retention>) -> Result<Option<i64>, Error> {
        let oldest =
            OldestRetained::find(&task.log, task.settings, self.progress(task.key).oldest).await?;
        self.update_progress(task.key, |progress| progress.oldest = Some(oldest));

        let start = oldest.start();
        if start.offset <= task.log.state().start.offset {
            return Ok(None);
        }
        // The logs report their own failures, and the next round tries again.
        let (topic_id, index) = task.key;
        let stored = self.metadata.change(|draft| draft.set_log_start(topic_id, index, start));
        Ok(stored.await.ok().map(|()| start.offset))
    }

    /// Removes the blocks before each partition's log start offset from the store, whether
    /// retention or a client advanced that offset. Log start offsets are durable, so this work is
    /// retried after a failure or crash.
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
            self.update_progress(key, |progress| progress.trimmed = start);
        }
    }

    /// Runs `job` for each item, several at a time, until all are done or the broker stops.
    async fn for_each<T, F: Future<Output = ()>>(&self, items: Vec<T>, job: impl Fn(T) -> F) {
        let job = |item| {
            let job = job(item);
            async move {
                job.await;
                self.metadata.storage.check_running()
            }
        };
        let _ = run_concurrently(items, job).await;
    }

    /// Returns a task for each partition of every topic for which `settings` returns `Some`.
    fn tasks<S: Copy>(&self, settings: impl Fn(&Configs, &str) -> Option<S>) -> Vec<Task<S>> {
        let state = self.metadata.state();
        let mut tasks = Vec::new();
        for topic in state.topics.by_name.values() {
            let Some(settings) = settings(&state.configs, &topic.name) else { continue };
            tasks.extend(topic.partitions.iter().map(|partition| Task {
                key: (topic.id, partition.index),
                topic: topic.name.clone(),
                log: Arc::clone(partition.log(&state.storage)),
                settings,
            }));
        }
        tasks
    }

    fn progress(&self, key: PartitionKey) -> Progress {
        self.progress.lock().get(&key).copied().unwrap_or_default()
    }

    fn update_progress(&self, key: PartitionKey, change: impl FnOnce(&mut Progress)) {
        change(self.progress.lock().entry(key).or_default());
    }
}

/// Logs a cleaner failure, unless the records or topic were deleted or the broker shut down.
fn report<S>(message: &'static str, task: &Task<S>, error: &Error) {
    if !matches!(error.kind(), ErrorKind::Refused(_) | ErrorKind::Closed) {
        let (_, index) = task.key;
        task.log.storage.monitor.warn(message, &format!("{}-{index}", task.topic), error);
    }
}
