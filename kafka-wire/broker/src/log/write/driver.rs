//! The driver: the task that works through a log's write queue, one step at a time, and reopens the
//! log after a failure.

use std::mem::DropGuard;
use std::sync::Arc;

use kafka_coordinator::Timestamp;
use kafka_wire::ErrorCode;
use tokio::time::sleep;

use super::group_commit::GroupCommit;
use super::job::{Job, Maintenance, QueueEntry, Sender};
use crate::error::Error;
use crate::log::{Handles, Health, LogState, PartitionLog};
use crate::runtime::sync::{back_off, catch_panic_async};

/// The number of entries that an idle log's queue keeps space for.
const IDLE_QUEUE_CAPACITY: usize = 16;

enum Step {
    Recover,
    Write(Handles, GroupCommit),
    WriteBacklog(Handles),
    Maintenance(Handles, Maintenance, Sender),
}

impl PartitionLog {
    /// Starts the driver, the task that processes this log's write queue, unless it is already
    /// running. The driver runs on the current thread until it first has to wait for the store.
    pub(crate) fn drive(self: &Arc<Self>) {
        let mut state = self.state();
        if !state.is_driven && state.needs_driver() {
            state.is_driven = true;
            drop(state);
            self.storage.home.start(Arc::clone(self).run());
        }
    }

    /// Fails the queued writes and drops the backlog, after the broker has stopped. The driver would
    /// do so only after its store call or its backoff, and the process may exit first.
    pub(crate) fn discard_writes(&self, cause: &Error) {
        self.state().fail_permanently(self, cause);
    }

    async fn run(self: Arc<Self>) {
        let guard = DropGuard::new(&self, Self::restart_driver);
        let result = catch_panic_async(self.take_steps()).await;
        DropGuard::dismiss(guard);

        if let Err(message) = result {
            let task = format!("the driver of the log {}", self.name);
            let error = self.storage.stop_after_panic(task, &message);
            let mut state = self.state();
            state.fail_permanently(&self, &error);
            state.is_driven = false;
        }
    }

    async fn take_steps(self: &Arc<Self>) {
        while let Some(step) = self.next_step() {
            let result = match step {
                // Boxed to keep the future small for appends.
                Step::Recover => Box::pin(self.recover()).await,
                Step::Write(handles, gathered) => self.write(&handles, gathered).await,
                Step::WriteBacklog(handles) => Box::pin(self.write_backlog(&handles)).await,
                Step::Maintenance(handles, work, sender) => {
                    let result = work(Arc::clone(self), handles).await;
                    let mut state = self.state();
                    if result.is_ok() {
                        state.failures = 0;
                    }
                    let _ =
                        sender.send(result.clone().map(|()| state.appended(state.end.offset, -1)));
                    result
                }
            };
            if let Err(error) = result {
                let pause = self.fail(&error);
                if !pause.is_zero() {
                    Box::pin(sleep(pause)).await;
                }
            }
        }
    }

    fn next_step(&self) -> Option<Step> {
        let mut state = self.state();
        let ended = match state.health {
            Health::Closed => Err(ErrorCode::UNKNOWN_TOPIC_OR_PARTITION.into()),
            _ => self.storage.check_running(),
        };
        if !state.backlog.is_empty() {
            let end = state.end.offset;
            state.backlog.remove_stored(end);
        }
        let has_work = !state.queue.is_empty() || !state.unwritten_entries().is_empty();

        let step = match (ended, state.health, &state.handles) {
            (Err(error), ..) => {
                state.fail_permanently(self, &error);
                None
            }
            (_, Health::Writable, Some(handles)) if state.is_backlog_next() => {
                Some(Step::WriteBacklog(handles.clone()))
            }
            (_, Health::Writable, Some(handles)) if has_work => {
                let handles = handles.clone();
                Some(match state.queue.pop_front() {
                    Some(QueueEntry::Maintenance(work, sender)) => {
                        Step::Maintenance(handles, work, sender)
                    }
                    first => Step::Write(handles, self.gather(&mut state, first)),
                })
            }
            (_, Health::Unopened, _) if state.needs_driver() => Some(Step::Recover),
            _ => None,
        };
        state.is_driven = step.is_some();
        if step.is_none() && state.queue.capacity() > IDLE_QUEUE_CAPACITY {
            // No budget covers the capacity that a burst has left behind.
            state.queue.shrink_to(IDLE_QUEUE_CAPACITY);
        }
        step
    }

    /// Handles a failed step. Returns the backoff before the next attempt.
    fn fail(&self, error: &Error) -> std::time::Duration {
        self.storage.monitor.failed(&self.name, error);
        let now = self.storage.clock.wall();
        let mut state = self.state();
        state.fail(self, error, now);
        state.failures += 1;
        back_off(state.failures)
    }

    /// Fails the log, as a store timeout does, and starts another driver. This happens if a runtime
    /// shuts down and the home runtime cannot adopt the driver.
    fn restart_driver(self: &Arc<Self>) {
        let error = Error::task_dropped();
        let now = self.storage.clock.wall();

        let mut state = self.state();
        if state.health != Health::Writable && !self.name.is_metadata() {
            self.storage.mark_open_in_doubt();
        }
        state.fail(self, &error, now);
        // The driver may have been replacing blocks.
        state.readers.forget_reads();
        state.is_writing = false;
        state.is_driven = false;
        drop(state);

        let log = Arc::clone(self);
        self.storage.restart_task(move || {
            log.storage.monitor.warn("log operation interrupted", log.name.as_str(), error);
            log.drive();
        });
    }
}

impl LogState {
    fn needs_driver(&self) -> bool {
        !self.queue.is_empty() || !self.backlog.is_empty() || self.must_reopen()
    }

    /// Maintenance precedes the backlog, because a trim may free the space that the backlog needs.
    fn is_backlog_next(&self) -> bool {
        !self.backlog.is_empty() && !matches!(self.queue.front(), Some(QueueEntry::Maintenance(..)))
    }

    /// Whether the log has failed and must be reopened, even if no write is queued. Reopening
    /// immediately reveals whether a failed write was stored, and whether the log has been fenced.
    fn must_reopen(&self) -> bool {
        self.health == Health::Unopened && self.handles.is_some()
    }

    /// Marks the log for reopening and empties the queue. The `acks=0` batches move to the backlog,
    /// and the other jobs fail.
    fn fail(&mut self, log: &PartitionLog, error: &Error, now: Timestamp) {
        self.producers.roll_back(now);
        self.backlog.drop_expired(log);
        for entry in std::mem::take(&mut self.queue) {
            if let QueueEntry::Append(job @ Job::Produce(produced), sender) = &entry
                && job.backlog_acks().needs_backlog(sender)
            {
                self.backlog.keep(log, produced.batch.to_bytes().into(), None);
                entry.complete(Ok(self.appended(-1, -1)));
            } else {
                self.fail_entry(log, entry, error, now);
            }
        }

        if self.health == Health::Writable {
            self.health = Health::Unopened;
        }
        self.generation += 1;
    }

    /// Discards all pending work, after the broker has stopped or the topic was deleted.
    fn fail_permanently(&mut self, log: &PartitionLog, error: &Error) {
        self.backlog.remove_stored(self.end.offset);
        self.backlog.drop_all(log, error);
        for entry in std::mem::take(&mut self.queue) {
            self.fail_entry(log, entry, error, 0);
        }
    }

    fn fail_entry(&mut self, log: &PartitionLog, entry: QueueEntry, error: &Error, now: Timestamp) {
        if let QueueEntry::Append(job, _) = &entry {
            self.postpone(job, now);
            log.report_dropped(job.is_unacknowledged().into(), error);
        }
        entry.complete(Err(error.clone()));
    }
}
