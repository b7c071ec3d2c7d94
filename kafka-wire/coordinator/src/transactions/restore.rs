//! Fences all producers, because the log has been restored from a backup.

use kafka_wire::ErrorCode;

use super::coordinator::Transactions;
use super::state::{Status, Transaction};
use crate::Timestamp;

impl<T> Transactions<T> {
    /// Fences the producers of all replayed ids, whichever epochs they have. Call it after a restore, before
    /// the first request. Otherwise a transaction that has lost records in the restore could still commit.
    ///
    /// Decided transactions are completed, open ones are aborted, and each id gets a new producer id. That
    /// takes writes, markers and producer ids, so serve the outputs and call this again until it returns 0.
    /// Any other number says roughly how many ids are left.
    pub fn fence_all(&mut self, now: Timestamp) -> usize {
        let is_left = |state: &Transaction| state.is_inherited || state.status != Status::Empty;
        let left = self.by_id.iter().filter(|(_, state)| is_left(state));
        let left: Vec<_> = left.map(|(id, _)| id.clone()).collect();

        // After a failure, the next call goes on.
        let _ = left.iter().try_for_each(|id| self.fence_for_good(now, id));
        left.len().max(usize::from(self.has_resigned || !self.outbox.has_stored_all()))
    }

    /// Takes the next step for one id.
    fn fence_for_good(&mut self, now: Timestamp, id: &str) -> Result<(), ErrorCode> {
        let Some(old) = self.by_id.get(id).cloned() else { return Ok(()) };
        match old.status {
            Status::Ongoing => self.fence(now, id),
            Status::Ending { .. } => Ok(()),
            Status::Empty | Status::Ended { .. } => {
                // Without a last epoch, no retry leads to the new producer id.
                let mut next = Transaction::new(old.producer, old.timeout_ms);
                next.retired_id = old.retired_id;
                // The abort may have chosen a new one already, which no client knows.
                if old.is_inherited {
                    next.producer = self.new_producer()?;
                    self.retire(old.producer.id, &mut next);
                }
                self.write(now, id, next)
            }
        }
    }
}
