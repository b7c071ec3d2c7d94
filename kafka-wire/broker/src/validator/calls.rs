//! Calls the host's validator, within limits on time and memory.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use kafka_wire::server::{__truncated as truncated, Context};
use kafka_wire::{ErrorCode, KafkaString};
use tokio::sync::{Semaphore, SemaphorePermit};
use tokio::time::Instant;
use tracing::error;

use super::hangs::{Hangs, Turn};
use super::{BatchError, ProducedBatch, Validator};
use crate::limits::Limits;
use crate::runtime::sync::{Boxed, Started, catching, start, within};

/// What an unfinished call counts besides its records.
const CALL: usize = 4 << 10;

/// A type-erased [`Validator`].
pub(crate) trait AnyValidator: Send + Sync {
    fn validate<'a>(&'a self, batch: &'a ProducedBatch, context: &'a Context)
    -> Boxed<'a, Verdict>;
}

type Verdict = Result<(), BatchError>;

impl<V: Validator> AnyValidator for V {
    fn validate<'a>(
        &'a self,
        batch: &'a ProducedBatch,
        context: &'a Context,
    ) -> Boxed<'a, Verdict> {
        Box::pin(Validator::validate(self, batch, context))
    }
}

/// A broker's validator, and what its unfinished calls share.
pub(crate) struct Calls {
    validator: Arc<dyn AnyValidator>,
    timeout: Duration,
    room: Room,
    /// Probes that hang leave `room` to the other topics.
    room_for_probes: Room,
    hangs: Hangs,
}

/// The memory for unfinished calls.
struct Room {
    free: Semaphore,
    max_bytes: usize,
}

/// A call that has begun.
pub(crate) struct Call {
    started: Started<Verdict>,
    /// When the producer stops waiting. The call goes on, because only its own timeout shows a hang.
    deadline: Instant,
}

impl Calls {
    pub(crate) fn new(validator: Arc<dyn AnyValidator>, limits: &Limits) -> Arc<Self> {
        Arc::new(Self {
            validator,
            timeout: limits.validator_timeout,
            room: Room::new(limits.max_waiting_bytes),
            room_for_probes: Room::new(limits.max_waiting_bytes.div_ceil(4)),
            hangs: Hangs::default(),
        })
    }

    /// Begins a call, for which the producer waits at most `patience`.
    pub(crate) fn start(
        self: &Arc<Self>,
        batch: ProducedBatch,
        context: &Context,
        patience: Duration,
    ) -> Call {
        let deadline = Instant::now() + patience;
        let turn = self.hangs.turn(&batch.topic);
        let call = (turn != Turn::Skip).then(|| Arc::clone(self).run(batch, context.clone(), turn));
        let started = match call.map(start) {
            Some(running) if turn == Turn::Call => running,
            Some(Started::Done(verdict)) => Started::Done(verdict),
            _ => Started::Done(Err(BatchError::retriable("the validator hangs on this topic"))),
        };
        Call { started, deadline }
    }

    pub(crate) fn hung_topics(&self) -> BTreeSet<KafkaString> {
        self.hangs.topics()
    }

    async fn run(self: Arc<Self>, batch: ProducedBatch, context: Context, turn: Turn) -> Verdict {
        let room = if turn == Turn::Probe { &self.room_for_probes } else { &self.room };
        let answer = self.answer(&batch, &context, room).await;
        if turn == Turn::Probe {
            self.hangs.end_probe(&batch.topic, answer.is_ok());
        }
        answer?
    }

    /// The validator's verdict, or why it has given none.
    async fn answer(
        &self,
        batch: &ProducedBatch,
        context: &Context,
        room: &Room,
    ) -> Result<Verdict, BatchError> {
        let _room =
            room.take(batch).ok_or_else(|| BatchError::retriable("the validator is busy"))?;
        let verdict = catching(async { self.validator.validate(batch, context).await });
        let Some(verdict) = within(self.timeout, verdict).await else {
            self.hangs.note_timeout(&batch.topic, self.timeout);
            return Err(too_slow());
        };
        Ok(verdict.unwrap_or_else(|message| {
            let topic = batch.topic.name.as_str();
            let partition = batch.partition;
            error!(topic, partition, panic = truncated(&message), "the validator has panicked");
            Err(failed())
        }))
    }
}

impl Room {
    fn new(max_bytes: usize) -> Self {
        let max_bytes = max_bytes.min(Semaphore::MAX_PERMITS);
        Self { free: Semaphore::new(max_bytes), max_bytes }
    }

    /// A batch above the limit must be alone. No batch waits for room, because its records would take
    /// the memory all the same.
    fn take(&self, batch: &ProducedBatch) -> Option<SemaphorePermit<'_>> {
        let bytes = (batch.records.size() + CALL).min(self.max_bytes);
        self.free.try_acquire_many(bytes.try_into().unwrap_or(u32::MAX)).ok()
    }
}

impl Call {
    pub(crate) async fn verdict(self) -> Verdict {
        let left = self.deadline.saturating_duration_since(Instant::now());
        let ended = within(left, self.started.finish()).await.ok_or_else(too_slow)?;
        ended.unwrap_or_else(|| Err(failed()))
    }
}

fn too_slow() -> BatchError {
    BatchError::retriable("the validator took too long")
}

fn failed() -> BatchError {
    BatchError::new(ErrorCode::UNKNOWN_SERVER_ERROR, "the validator has failed")
}
