//! Methods that advance the cluster's clock, inspect groups and their offsets, and wait for group
//! changes.

use std::time::Duration;

use kafka_broker::__testing::Controls;
use kafka_coordinator::groups::{GroupRequest, GroupResponse, GroupState, Groups, Summary, Waiter};
use kafka_wire::ApiVersion;
use kafka_wire::messages::*;
use kafka_wire::version_prefixed::VersionPrefixed;

use super::Cluster;
use crate::sync::call;
use crate::wait::Wait;

/// A member of a group, with its assignment.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Member {
    /// The member id.
    pub id: String,
    /// The member's `client.id`.
    pub client_id: String,
    /// The assigned partitions, as sorted pairs of topic name and partition index.
    pub partitions: Vec<(String, i32)>,
}

impl Cluster {
    /// Advances the cluster's clock, which otherwise ticks in real time. Sessions, transactions and
    /// offsets that become due expire before this returns.
    ///
    /// The cluster's clock drives the coordinators, timestamps and the removal of crashed nodes.
    /// Fetches, faults and connections use real time.
    pub fn advance(&self, time: Duration) {
        self.note(format_args!("clock advanced by {time:?}"));
        self.crashes.advance(time);
        self.call(self.controls.advance(time));
    }

    /// The state of a group, if it exists.
    #[must_use]
    pub fn group(&self, group: &str) -> Option<Summary> {
        self.call(inspect_now(&self.controls, group, |groups| groups?.summary(group)))
    }

    /// Returns a group's members and their assigned partitions, sorted by client id. For a classic
    /// group, the partition lists are empty unless the group is stable and its members are
    /// consumers.
    #[must_use]
    pub fn assignment(&self, group: &str) -> Vec<Member> {
        let mut members = self.consumer_members(group).or_else(|| self.classic_members(group));
        for member in members.iter_mut().flatten() {
            member.partitions.sort();
        }

        let mut members = members.unwrap_or_default();
        members.sort_by(|a, b| (&a.client_id, &a.id).cmp(&(&b.client_id, &b.id)));
        members
    }

    /// Returns a group's committed offset, ignoring commits in open transactions.
    #[must_use]
    pub fn committed_offset(&self, group: &str, topic: &str, partition: i32) -> Option<i64> {
        self.call(inspect_now(&self.controls, group, |groups| {
            groups?.committed(group, topic, partition)
        }))
    }

    /// Waits until a group has this many members, and each has its assignment. With 0 members, it
    /// waits until the group is empty or gone.
    pub fn wait_until_stable(&self, group: &str, members: usize) -> Wait<()> {
        let description = format!("group {group} to be stable with {members} members");
        let group = group.to_owned();
        self.wait(description, group.clone(), move |groups| {
            match groups.and_then(|groups| groups.summary(&group)) {
                Some(summary)
                    if summary.members == members
                        && matches!(summary.state, GroupState::Stable | GroupState::Empty) =>
                {
                    Ok(())
                }
                Some(summary) => Err(format!(
                    "it is {} with {} members in epoch {}",
                    summary.state, summary.members, summary.epoch
                )),
                None if members == 0 => Ok(()),
                None => Err("it does not exist".into()),
            }
        })
    }

    /// Waits until a group has committed at least `offset`, and returns the committed offset.
    pub fn wait_until_committed(
        &self,
        group: &str,
        topic: &str,
        partition: i32,
        offset: i64,
    ) -> Wait<i64> {
        let description = format!("group {group} to commit offset {offset} of {topic}-{partition}");
        let group = group.to_owned();
        let topic = topic.to_owned();
        self.wait(description, group.clone(), move |groups| {
            match groups.and_then(|groups| groups.committed(&group, &topic, partition)) {
                Some(committed) if committed >= offset => Ok(committed),
                Some(committed) => Err(format!("it has committed {committed}")),
                None => Err("it has committed none".into()),
            }
        })
    }

    fn consumer_members(&self, group: &str) -> Option<Vec<Member>> {
        let request =
            ConsumerGroupDescribeRequest { group_ids: vec![group.into()], ..Default::default() };
        let response: ConsumerGroupDescribeResponse = self.query_group(group, 0, request)?;
        let described =
            response.groups.into_iter().find(|described| !described.error_code.is_error())?;

        let members = described.members.iter().map(|member| {
            let topics = member.assignment.topic_partitions.iter();
            Member {
                id: member.member_id.to_string(),
                client_id: member.client_id.to_string(),
                partitions: topics
                    .flat_map(|topic| pairs(&topic.topic_name, &topic.partitions))
                    .collect(),
            }
        });
        Some(members.collect())
    }

    fn classic_members(&self, group: &str) -> Option<Vec<Member>> {
        let request = DescribeGroupsRequest { groups: vec![group.into()], ..Default::default() };
        let response: DescribeGroupsResponse = self.query_group(group, 0, request)?;
        let described = response.groups.into_iter().next()?;

        let assigned = |bytes: &[u8]| {
            let prefixed = VersionPrefixed::from_bytes(&bytes.to_vec().into()).ok()?;
            let assignment: ConsumerProtocolAssignment = prefixed.newest().ok()?;
            let topics = assignment.assigned_partitions.iter();
            Some(topics.flat_map(|topic| pairs(&topic.topic, &topic.partitions)).collect())
        };
        let members = described.members.iter().map(|member| Member {
            id: member.member_id.to_string(),
            client_id: member.client_id.to_string(),
            partitions: assigned(&member.member_assignment)
                .filter(|_| described.protocol_type == "consumer")
                .unwrap_or_default(),
        });
        Some(members.collect())
    }

    /// Sends a read-only request to a group's coordinator and returns the response.
    pub(crate) fn query_group<R: TryFrom<GroupResponse>>(
        &self,
        group: &str,
        version: ApiVersion,
        request: impl Into<GroupRequest>,
    ) -> Option<R> {
        let service = self.call(self.controls.groups_of(group))?;
        self.call(service.ask_as_host(version, request.into())).ok()?.try_into().ok()
    }

    /// Waits until `view` returns `Ok`. An `Err` from `view` describes the current state, and
    /// is included in the timeout message.
    fn wait<T: Send + 'static>(
        &self,
        description: String,
        group: String,
        view: impl Fn(Option<&Groups<Waiter>>) -> Result<T, String> + Clone + Send + Sync + 'static,
    ) -> Wait<T> {
        let describe = {
            let controls = self.controls.clone();
            let runtime = self.runtime.handle.clone();
            let group = group.clone();
            let view = view.clone();
            move || {
                let state = call(&runtime, inspect_now(&controls, &group, view)).err();
                format!("{description}; {}", state.unwrap_or_default())
            }
        };

        let controls = self.controls.clone();
        let until = async move {
            if let Ok(found) = inspect_now(&controls, &group, &view).await {
                return found;
            }
            let service = controls.until_groups_of(&group).await;
            // A coordinator that is being reloaded has resigned and appears empty.
            let view = |groups: &Groups<Waiter>| {
                view(Some(groups)).ok().filter(|_| !groups.has_resigned())
            };
            service.wait_until(view).await
        };
        self.explained(until, describe)
    }
}

fn pairs(topic: &str, indexes: &[i32]) -> Vec<(String, i32)> {
    indexes.iter().map(|index| (topic.to_owned(), *index)).collect()
}

/// Calls `view` with the state of the group's coordinator, or with `None` if there is no
/// coordinator.
async fn inspect_now<T>(
    controls: &Controls,
    group: &str,
    view: impl Fn(Option<&Groups<Waiter>>) -> T,
) -> T {
    while let Some(service) = controls.groups_of(group).await {
        let seen =
            service.wait_until(|groups| Some((!groups.has_resigned()).then(|| view(Some(groups)))));
        // `None` means that another thread has just moved the coordinator.
        if let Some(seen) = seen.await {
            return seen;
        }
    }
    view(None)
}
