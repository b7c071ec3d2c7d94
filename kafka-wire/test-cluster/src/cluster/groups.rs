//! The clock, and waits for groups and their offsets.

use std::time::Duration;

use kafka_broker::__testing::Controls;
use kafka_coordinator::groups::{GroupState, Groups, Summary, Waiter};

use super::Cluster;
use crate::sync::call;
use crate::wait::Wait;

impl Cluster {
    /// Moves the cluster's clock forward. When this returns, the sessions, transactions and offsets
    /// that expire by then have expired. The clock also runs by itself.
    ///
    /// It is the clock of the coordinators and of timestamps. Fetches, faults and connections keep to
    /// real time.
    pub fn advance(&self, time: Duration) {
        self.call(self.controls.advance(time));
    }

    /// The state of a group, if it exists.
    #[must_use]
    pub fn group(&self, group: &str) -> Option<Summary> {
        self.call(look_now(&self.controls, group, |groups| groups?.summary(group)))
    }

    /// The offset that a group has committed. Those of an open transaction do not count.
    #[must_use]
    pub fn committed_offset(&self, group: &str, topic: &str, partition: i32) -> Option<i64> {
        self.call(look_now(&self.controls, group, |groups| {
            groups?.committed(group, topic, partition)
        }))
    }

    /// Waits until a group has this many members, and each has its assignment. With 0 members, it
    /// waits until the group is empty or gone.
    pub fn wait_until_stable(&self, group: &str, members: usize) -> Wait<()> {
        let (what, group) =
            (format!("group {group} to be stable with {members} members"), group.to_owned());
        self.wait(what, group.clone(), move |groups| {
            match groups.and_then(|it| it.summary(&group)) {
                Some(is)
                    if is.members == members
                        && matches!(is.state, GroupState::Stable | GroupState::Empty) =>
                {
                    Ok(())
                }
                Some(is) => Err(format!(
                    "it is {} with {} members in epoch {}",
                    is.state, is.members, is.epoch
                )),
                None if members == 0 => Ok(()),
                None => Err("it does not exist".into()),
            }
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
        self.wait(what, group.clone(), move |groups| {
            match groups.and_then(|it| it.committed(&group, &topic, partition)) {
                Some(committed) if committed >= offset => Ok(committed),
                Some(committed) => Err(format!("it has committed {committed}")),
                None => Err("it has committed none".into()),
            }
        })
    }

    /// `look` returns what the wait is for, or else says what the state is.
    fn wait<T: Send + 'static>(
        &self,
        what: String,
        group: String,
        look: impl Fn(Option<&Groups<Waiter>>) -> Result<T, String> + Clone + Send + Sync + 'static,
    ) -> Wait<T> {
        let describe = {
            let (controls, runtime) = (self.controls.clone(), self.runtime.handle.clone());
            let (group, look) = (group.clone(), look.clone());
            move || {
                let state = call(&runtime, look_now(&controls, &group, look)).err();
                format!("{what}; {}", state.unwrap_or_default())
            }
        };

        let controls = self.controls.clone();
        let until = async move {
            if let Ok(found) = look_now(&controls, &group, &look).await {
                return found;
            }
            let service = controls.until_groups_of(&group).await;
            // While it is loaded again, a coordinator has resigned and is empty.
            let look = |groups: &Groups<Waiter>| {
                look(Some(groups)).ok().filter(|_| !groups.has_resigned())
            };
            service.wait_until(look).await
        };
        Wait::new(&self.runtime.handle, until, describe)
    }
}

/// Shows `look` the coordinator of a group, if there is one.
async fn look_now<T>(
    controls: &Controls,
    group: &str,
    look: impl Fn(Option<&Groups<Waiter>>) -> T,
) -> T {
    while let Some(service) = controls.groups_of(group).await {
        let seen =
            service.wait_until(|groups| Some((!groups.has_resigned()).then(|| look(Some(groups)))));
        // Otherwise another thread has just moved it.
        if let Some(seen) = seen.await {
            return seen;
        }
    }
    look(None)
}
