//! Delays outputs until all preceding writes are durable.

use std::collections::VecDeque;

/// A sequence number that identifies one of a coordinator's log writes. Later writes have greater
/// marks.
///
/// A mark is valid only for the coordinator that issued it. Discard pending marks when you reload,
/// because they would confirm writes of the new coordinator that are not durable yet.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Mark(u64);

/// The outputs of a coordinator.
///
/// A coordinator updates its state before the records are durable. Even a read-only response could
/// expose such a change, so every response waits for all earlier writes. An output that depends on
/// one known write can wait for just that write.
#[derive(Debug)]
pub(crate) struct Outbox<O> {
    ready: VecDeque<O>,
    /// The outputs that are being held back, each with the mark of the write that must become
    /// durable first. They are sorted by that mark.
    held: VecDeque<(Mark, O)>,
    written: Mark,
    stored: Mark,
}

impl<O> Default for Outbox<O> {
    fn default() -> Self {
        Self { ready: VecDeque::new(), held: VecDeque::new(), written: Mark(0), stored: Mark(0) }
    }
}

impl<O> Outbox<O> {
    /// Allocates the `Mark` for a new write, and queues the output that asks the application to
    /// store it.
    pub(crate) fn store(&mut self, output: impl FnOnce(Mark) -> O) -> Mark {
        self.written.0 += 1;
        self.ready.push_back(output(self.written));
        self.written
    }

    /// Queues an output that can be polled once all earlier writes are durable.
    pub(crate) fn after_stored(&mut self, output: O) {
        self.after(self.written, output);
    }

    /// Queues an output that can be polled once the writes up to and including `mark` are durable.
    /// Outputs with the same mark keep their order.
    pub(crate) fn after(&mut self, mark: Mark, output: O) {
        if mark <= self.stored {
            self.ready.push_back(output);
        } else {
            let position = self.held.partition_point(|(other, _)| *other <= mark);
            self.held.insert(position, (mark, output));
        }
    }

    pub(crate) fn has_stored_all(&self) -> bool {
        self.stored == self.written
    }

    /// Queues an output that can be polled immediately, because it does not depend on any write.
    pub(crate) fn now(&mut self, output: O) {
        self.ready.push_back(output);
    }

    /// Marks all writes up to and including `mark` as durable.
    pub(crate) fn stored(&mut self, mark: Mark) {
        self.stored = self.stored.max(mark.min(self.written));
        let count = self.held.partition_point(|(mark, _)| *mark <= self.stored);
        self.ready.extend(self.held.drain(..count).map(|(_, output)| output));
    }

    /// Abandons the pending writes, and returns the outputs that were waiting for them.
    pub(crate) fn fail(&mut self) -> Vec<O> {
        self.stored = self.written;
        self.held.drain(..).map(|(_, output)| output).collect()
    }

    pub(crate) fn poll(&mut self) -> Option<O> {
        self.ready.pop_front()
    }
}
