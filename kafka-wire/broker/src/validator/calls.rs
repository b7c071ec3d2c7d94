//! Calls the host's validator, within limits on time and memory.

use std::sync::Arc;
use std::time::Duration;

use kafka_wire::ErrorCode;
use kafka_wire::server::Context;
use tokio::sync::Semaphore;
use tracing::error;

use super::{BatchError, ProducedBatch, Validator};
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

/// A broker's validator, and the memory for its unfinished calls.
pub(crate) struct Calls {
    validator: Arc<dyn AnyValidator>,
    room: Arc<Semaphore>,
    max_bytes: usize,
}

/// A call that has begun.
pub(crate) struct Call(Started<Verdict>);

impl Calls {
    pub(crate) fn new(validator: Arc<dyn AnyValidator>, max_bytes: usize) -> Self {
        let max_bytes = max_bytes.min(Semaphore::MAX_PERMITS);
        Self { validator, room: Arc::new(Semaphore::new(max_bytes)), max_bytes }
    }

    /// Begins a call that may take `patience`.
    pub(crate) fn start(
        &self,
        batch: ProducedBatch,
        context: &Context,
        patience: Duration,
    ) -> Call {
        // A batch above the limit must be alone. No batch waits for room, because its records would
        // take the memory all the same.
        let bytes = (batch.records.size() + CALL).min(self.max_bytes);
        let room =
            Arc::clone(&self.room).try_acquire_many_owned(bytes.try_into().unwrap_or(u32::MAX));
        let validator = Arc::clone(&self.validator);
        let context = context.clone();

        Call(start(async move {
            let _room = room.map_err(|_| BatchError::retriable("the validator is busy"))?;
            let verdict = catching(async { validator.validate(&batch, &context).await });
            match within(patience, verdict).await {
                Some(Ok(verdict)) => verdict,
                Some(Err(message)) => {
                    let topic = batch.topic.name.as_str();
                    let partition = batch.partition;
                    error!(topic, partition, panic = ?message, "the validator has panicked");
                    Err(failed())
                }
                None => Err(BatchError::retriable("the validator took too long")),
            }
        }))
    }
}

impl Call {
    pub(crate) async fn verdict(self) -> Verdict {
        self.0.finish().await.unwrap_or_else(|| Err(failed()))
    }
}

fn failed() -> BatchError {
    BatchError::new(ErrorCode::UNKNOWN_SERVER_ERROR, "the validator has failed")
}
