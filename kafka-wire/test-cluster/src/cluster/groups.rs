//! The clock, and waits for groups and their offsets.

use std::time::Duration;

use kafka_coordinator::groups::{GroupState, Summary};

use super::Cluster;
use crate::broker::{State, milliseconds};
use crate::wait::Wait;

impl Cluster {
    /// Moves the cluster's clock forward. When this returns, the sessions, transactions and offsets
    /// that expire by then have expired. The clock also runs by itself.
    ///
    /// It is the clock of the coordinators and of timestamps. Fetches, faults and connections keep to
    /// real time.
    pub fn advance(&self, time: Duration) {
        self.broker.change(|state| {
            state.ahead = state.ahead.saturating_add(milliseconds(time));
            state.advance();
        });
    }

    /// The state of a group, if it exists.
    #[must_use]
    pub fn group(&self, group: &str) -> Option<Summary> {
        self.broker.state().groups.summary(group)
    }

    /// The offset that a group has committed. Those of an open transaction do not count.
    #[must_use]
    pub fn committed_offset(&self, group: &str, topic: &str, partition: i32) -> Option<i64> {
        self.broker.state().groups.committed(group, topic, partition)
    }

    /// Waits until a group has this many members, and each has its assignment. With 0 members, it
    /// waits until the group is empty or gone.
    pub fn wait_until_stable(&self, group: &str, members: usize) -> Wait<()> {
        let (what, group) =
            (format!("group {group} to be stable with {members} members"), group.to_owned());
        self.wait(what, move |state| match state.groups.summary(&group) {
            Some(is)
                if is.members == members
                    && matches!(is.state, GroupState::Stable | GroupState::Empty) =>
            {
                Ok(())
            }
            Some(is) => {
                Err(format!("it is {} with {} members in epoch {}", is.state, is.members, is.epoch))
            }
            None if members == 0 => Ok(()),
            None => Err("it does not exist".into()),
        })
    }

    /// Waits until a group has committed `offset` or a later one, and returns that.
    pub fn wait_until_committed(
        &self,
        group: &str,
        topic: &str,
        partition: i32,
        offset: i64,
    ) -> Wait<i64> {
        let what = format!("group {group} to commit offset {offset} of {topic}-{partition}");
        let (group, topic) = (group.to_owned(), topic.to_owned());
        self.wait(what, move |state| match state.groups.committed(&group, &topic, partition) {
            Some(committed) if committed >= offset => Ok(committed),
            Some(committed) => Err(format!("it has committed {committed}")),
            None => Err("it has committed none".into()),
        })
    }

    /// `look` returns what the wait is for, or else says what the state is.
    fn wait<T: Send + 'static>(
        &self,
        what: String,
        look: impl Fn(&State) -> Result<T, String> + Clone + Send + Sync + 'static,
    ) -> Wait<T> {
        let (broker, last_look) = (self.broker.clone(), look.clone());
        let describe =
            move || format!("{what}; {}", last_look(&broker.state()).err().unwrap_or_default());
        let broker = self.broker.clone();
        Wait::new(
            &self.runtime.handle,
            async move { broker.until(|state| look(state).ok()).await },
            describe,
        )
    }
}
