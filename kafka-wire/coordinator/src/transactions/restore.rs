//! Fences all producers after the log is restored from a backup.

use kafka_wire::ErrorCode;

use super::coordinator::Transactions;
use super::state::{Status, Transaction};
use crate::Timestamp;

impl<T> Transactions<T> {
    /// Fences the producers of all replayed transactional ids, regardless of their epochs. Call
    /// this after restoring the log from a backup and before handling any request. It prevents a
    /// transaction from committing if some of its records were lost in the restore.
    ///
    /// Transactions that were committing or aborting are completed, open transactions are aborted,
    /// and each transactional id gets a new producer id. This takes several rounds, because it
    /// needs log writes, markers and producer ids. Process the outputs and call this method again
    /// until it returns 0. Any other result is the approximate number of ids remaining.
    pub fn fence_all(&mut self, now: Timestamp) -> usize {
        let needs_fencing =
            |state: &Transaction| state.is_inherited || state.status != Status::Empty;
        let left = self.by_id.iter().filter(|(_, state)| needs_fencing(state));
        let left: Vec<_> = left.map(|(id, _)| id.clone()).collect();

        // After a failure, the next call continues with the remaining ids.
        let _ = left.iter().try_for_each(|id| self.fence_permanently(now, id));
        left.len().max(usize::from(self.has_resigned || !self.outbox.has_stored_all()))
    }

    /// Performs the next fencing step for one transactional id.
    fn fence_permanently(&mut self, now: Timestamp, id: &str) -> Result<(), ErrorCode> {
        let Some(old) = self.by_id.get(id).cloned() else { return Ok(()) };
        match old.status {
            Status::Ongoing => self.fence(now, id),
            Status::Ending { .. } => Ok(()),
            Status::Empty | Status::Ended { .. } => {
                // `last_epoch` stays unset, so that a retry cannot obtain the new producer id.
                let mut next = Transaction::new(old.producer, old.timeout_ms);
                next.retired_id = old.retired_id;
                // The abort may already have allocated a new producer id, which no client knows.
                if old.is_inherited {
                    next.producer = self.new_producer()?;
                    self.retire(old.producer.id, &mut next);
                }
                self.write(now, id, next)
            }
        }
    }
}
