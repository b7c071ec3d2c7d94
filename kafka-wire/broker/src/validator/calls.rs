//! Calls the application's validator within time and memory limits.

use std::collections::BTreeSet;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use kafka_wire::internal::{LogLimit, truncated};
use kafka_wire::server::Context;
use kafka_wire::{ErrorCode, KafkaString};
use tokio::sync::{Semaphore, SemaphorePermit};
use tokio::time::Instant;
use tracing::{error, warn};

use super::breakers::{Admission, CircuitBreakers};
use super::wait_budget::WaitBudget;
use super::{BatchError, ProducedBatch, Validator};
use crate::limits::Limits;
use crate::runtime::locks::Lock;
use crate::runtime::sync::{BoxFuture, Started, catch_panic_async, poll_once, start, with_timeout};

/// The memory reserved for each running validator call in addition to its records, in bytes.
const CALL_OVERHEAD: usize = 4 << 10;

/// A type-erased [`Validator`].
pub(crate) trait AnyValidator: Send + Sync {
    fn validate<'a>(
        &'a self,
        batch: &'a ProducedBatch,
        context: &'a Context,
    ) -> BoxFuture<'a, ValidationResult>;
}

type ValidationResult = Result<(), BatchError>;

impl<V: Validator> AnyValidator for V {
    fn validate<'a>(
        &'a self,
        batch: &'a ProducedBatch,
        context: &'a Context,
    ) -> BoxFuture<'a, ValidationResult> {
        Box::pin(Validator::validate(self, batch, context))
    }
}

/// A broker's validator, and the state that its calls share.
pub(crate) struct Calls {
    validator: Arc<dyn AnyValidator>,
    timeout: Duration,
    memory: MemoryBudget,
    /// The memory budget for circuit breaker probes. It is separate so that hanging probes cannot
    /// starve healthy topics.
    topic_probe_memory: MemoryBudget,
    connection_probe_memory: MemoryBudget,
    breakers: CircuitBreakers,
    slow_failures: LogLimit,
}

/// Limits the memory that calls in flight hold.
struct MemoryBudget {
    free: Semaphore,
    max_bytes: usize,
}

/// A validator call that has been started.
pub(crate) struct Call {
    started: Started<ValidationResult>,
    /// The time at which the connection stops waiting for the result. The call keeps running after
    /// that, because its outcome shows whether the validator works.
    deadline: Instant,
}

impl Calls {
    pub(crate) fn new(validator: Arc<dyn AnyValidator>, limits: &Limits) -> Arc<Self> {
        Arc::new(Self {
            validator,
            timeout: limits.validator_timeout,
            memory: MemoryBudget::new(limits.max_waiting_bytes),
            topic_probe_memory: MemoryBudget::new(limits.max_waiting_bytes.div_ceil(8)),
            connection_probe_memory: MemoryBudget::new(limits.max_waiting_bytes.div_ceil(8)),
            breakers: CircuitBreakers::default(),
            slow_failures: LogLimit::default(),
        })
    }

    /// Starts a call. The connection waits at most `max_wait` for its result.
    pub(crate) fn start(
        self: &Arc<Self>,
        batch: ProducedBatch,
        context: &Context,
        acks: i16,
        mut max_wait: Duration,
    ) -> Call {
        let admission = self.breakers.admit(&batch.topic).unwrap_or_else(|| {
            wait_budget(context).lock().admit(batch.topic.id, self.timeout, context.peer())
        });
        if let Admission::WaitAtMost(limit) = admission {
            max_wait = max_wait.min(limit);
        }
        let deadline = Instant::now() + max_wait;

        let call = (admission != Admission::Reject)
            .then(|| start(Arc::clone(self).run(batch, context.clone(), acks, admission)));
        let started = match (call, admission) {
            (Some(call), Admission::Wait | Admission::WaitAtMost(_))
            | (Some(call @ Started::Done(_)), _) => call,
            _ => Started::Done(Err(BatchError::retriable("the validator is unavailable"))),
        };
        Call { started, deadline }
    }

    pub(crate) fn hung_topics(&self) -> BTreeSet<KafkaString> {
        self.breakers.open_topics()
    }

    async fn run(
        self: Arc<Self>,
        batch: ProducedBatch,
        context: Context,
        acks: i16,
        admission: Admission,
    ) -> ValidationResult {
        let result = self.run_within_limits(&batch, &context, acks, admission).await;
        match admission {
            Admission::TopicProbe => self.breakers.end_probe(&batch.topic, result.is_ok()),
            Admission::ConnectionProbe => wait_budget(&context).lock().end_probe(batch.topic.id),
            _ => {}
        }
        result?
    }

    /// Calls the validator, and records the outcome in the circuit breaker and the connection's
    /// wait budget. Returns the outer `Err` if the call timed out, took too long to fail, or
    /// exceeded the memory budget.
    async fn run_within_limits(
        &self,
        batch: &ProducedBatch,
        context: &Context,
        acks: i16,
        admission: Admission,
    ) -> Result<ValidationResult, BatchError> {
        let reserved = match admission {
            Admission::TopicProbe => Ok(self.topic_probe_memory.reserve(batch)?),
            // Defer this error until after the first poll, so that a batch that the validator
            // decides immediately still passes during an outage.
            Admission::ConnectionProbe => self.connection_probe_memory.reserve(batch),
            _ => Ok(self.memory.reserve(batch)?),
        };
        let started_at = Instant::now();
        let mut call = pin!(self.validate(batch, context));
        // An immediate result delays nobody, and says nothing about a remote service.
        if let Some(result) = poll_once(call.as_mut()) {
            return Ok(result);
        }
        let _reserved = reserved?;
        let result = with_timeout(self.timeout, call).await;
        let has_timed_out = result.is_none();

        let took = started_at.elapsed();
        let budget = wait_budget(context);
        match result.unwrap_or_else(|| Err(too_slow())) {
            Err(error) if error.code != ErrorCode::INVALID_RECORD => {
                budget.lock().record_failure(batch.topic.id, admission, took, self.timeout);
                if took < self.timeout / 4 {
                    return Ok(Err(error));
                }
                // A slow failure may concern only this producer's records, so leave it to the wait
                // budget. That does not work if the failure ends the connection, and with it the
                // budget: a rejection does so with `acks=0`, and so does a client that times out.
                let has_disconnected = admission == Admission::Wait && context.is_closed();
                if has_timed_out || acks == 0 || has_disconnected {
                    self.breakers.trip(&batch.topic, took.min(self.timeout), !has_timed_out);
                } else if let Some(line) =
                    self.slow_failures.admit(context.peer().ip(), batch.topic.id)
                {
                    let (topic, peer) = (batch.topic.name.as_str(), context.peer());
                    warn!(topic, %peer, ?took, skipped = line.skipped, "validator failed slowly");
                }
                Err(error)
            }
            result => {
                budget.lock().record_success(batch.topic.id, took, self.timeout);
                Ok(result)
            }
        }
    }

    /// Calls the validator, and converts a panic into an error.
    async fn validate(&self, batch: &ProducedBatch, context: &Context) -> ValidationResult {
        let result =
            catch_panic_async(async { self.validator.validate(batch, context).await }).await;
        result.unwrap_or_else(|message| {
            let topic = batch.topic.name.as_str();
            let partition = batch.partition;
            error!(topic, partition, panic = truncated(&message), "validator panicked");
            Err(failed())
        })
    }
}

impl MemoryBudget {
    fn new(max_bytes: usize) -> Self {
        let max_bytes = max_bytes.min(Semaphore::MAX_PERMITS);
        Self { free: Semaphore::new(max_bytes), max_bytes }
    }

    /// Reserves memory for a call. Fails instead of waiting, because a waiting batch would hold its
    /// memory anyway. A batch that is larger than the budget reserves all of it.
    fn reserve(&self, batch: &ProducedBatch) -> Result<SemaphorePermit<'_>, BatchError> {
        let bytes = (batch.records.size() + CALL_OVERHEAD).min(self.max_bytes);
        let permit = self.free.try_acquire_many(bytes.try_into().unwrap_or(u32::MAX));
        permit.map_err(|_| BatchError::retriable("the validator is busy"))
    }
}

impl Call {
    pub(crate) async fn result(self) -> ValidationResult {
        let left = self.deadline.saturating_duration_since(Instant::now());
        let ended = with_timeout(left, self.started.finish()).await.ok_or_else(too_slow)?;
        ended.unwrap_or_else(|| Err(failed()))
    }
}

fn wait_budget(context: &Context) -> Arc<Lock<WaitBudget>> {
    context.state()
}

fn too_slow() -> BatchError {
    BatchError::retriable("the validator took too long")
}

fn failed() -> BatchError {
    BatchError::new(ErrorCode::UNKNOWN_SERVER_ERROR, "the validator failed")
}
