//! Connects group coordinators to their logs, topic metadata and authorization.

use std::io;
use std::sync::{Arc, Weak};
use std::time::Duration;

use kafka_coordinator::groups::{
    GroupConfig, GroupHost, GroupOverrides, GroupService, Groups, Resource,
};
use kafka_coordinator::transactions::{Marker, OFFSETS_TOPIC};
use kafka_coordinator::{Producer, Record, Timestamp, Usage, Write};
use kafka_wire::server::Context;
use kafka_wire::{ApiKey, ErrorCode};

use super::loading::{CoordinatorKind, Coordinators, StateLog};
use crate::access::authorizer::Operation::{self, Delete, Describe, Read};
use crate::access::authorizer::Target;
use crate::error::Error;
use crate::log::{Job, PartitionLog};
use crate::metadata::topics::Topic;
use crate::metadata::{Metadata, TopicEvent};

pub(crate) type GroupCoordinators = Coordinators<GroupKind>;

pub(crate) struct GroupKind {
    config: GroupConfig,
    pub(crate) usage: Usage,
}

struct BrokerGroupHost(Arc<StateLog>);

/// Provides per-group and cluster-wide config overrides to the coordinator.
#[derive(Debug)]
struct Overrides(Weak<Metadata>);

pub(crate) fn groups_of(
    metadata: &Arc<Metadata>,
    mut config: GroupConfig,
    usage: Usage,
) -> GroupCoordinators {
    config.overrides = Some(Arc::new(Overrides(Arc::downgrade(metadata))));
    Coordinators::new(metadata, GroupKind { config, usage })
}

impl GroupCoordinators {
    /// Notifies all coordinators of topic changes.
    pub(crate) fn on_topic_events(&self, events: &[TopicEvent]) {
        for service in self.services() {
            service.with(|groups, _| {
                for event in events {
                    match event {
                        TopicEvent::Put(topic) => groups.put_topic(topic.clone()),
                        TopicEvent::Removed(name) => groups.delete_topic(name),
                    }
                }
            });
        }
    }

    /// Removes all group members after a restore. Fails if a coordinator cannot store that within
    /// `stall_timeout`.
    pub(crate) async fn fence_all(&self, stall_timeout: Duration) -> Result<(), Error> {
        let step = |service: &GroupService| usize::from(!service.with(Groups::fence_all));
        self.repeat_until_done("remove the restored group members", stall_timeout, step).await
    }

    /// Writes a transaction marker that a client has sent. `log` must be the log of partition `index`
    /// of `__consumer_offsets`.
    ///
    /// The transaction may still be open, and the log may reject the marker. Unlike in
    /// [`write_marker`](Self::write_marker), it must therefore not take effect before it is stored.
    pub(crate) async fn write_client_marker(
        &self,
        log: &Arc<PartitionLog>,
        index: i32,
        marker: Marker,
    ) -> Result<(), Error> {
        let receipt = self.reload_after(index, || log.push(Job::Marker(marker))).await?;
        receipt.wait().await.map(drop)
    }

    /// Commits or aborts the offsets of a transaction whose outcome is already durable, by writing
    /// its marker. `log` must be the log of partition `index` of `__consumer_offsets`.
    pub(crate) async fn write_marker(
        &self,
        log: &Arc<PartitionLog>,
        index: i32,
        marker: Marker,
    ) -> Result<(), Error> {
        let service = self.get(index).await?;
        // Apply and queue the marker under the service lock, so that memory and the log see it in
        // the same order.
        let receipt = service.with(|groups, _| {
            (!groups.has_resigned()).then(|| {
                groups.apply_marker(&marker);
                log.push(Job::Marker(marker))
            })
        });

        let written = receipt.ok_or(ErrorCode::NOT_COORDINATOR)?.wait().await;
        if written.is_err() {
            // The marker was applied in memory but may not be in the log, so reload.
            self.unload(index);
        }
        written.map(drop)
    }
}

impl CoordinatorKind for GroupKind {
    const TOPIC: &'static str = OFFSETS_TOPIC;
    type Service = GroupService;

    fn service(&self, state_log: &Arc<StateLog>) -> GroupService {
        let mut groups = Groups::new(self.config.clone(), 0);
        groups.resign();
        GroupService::new(groups, BrokerGroupHost(Arc::clone(state_log)))
    }

    async fn load(&self, state_log: &StateLog, service: &GroupService) -> Result<(), Error> {
        // Drop the old groups first, so that they do not count against the limits during the
        // reload.
        let mut none = Groups::new(self.config.clone(), 0);
        none.resign();
        service.replace(none);

        let (high, low) = state_log.metadata.storage.clock.new_id().as_u64_pair();
        let mut groups = Groups::with_usage(self.config.clone(), high ^ low, &self.usage);
        state_log.replay(|batch| Ok(groups.replay_batch(batch)?)).await?;

        state_log.metadata.paused(|| {
            let topics: Vec<_> =
                state_log.metadata.state().topics.by_name.values().map(Topic::for_groups).collect();
            topics.into_iter().for_each(|topic| groups.put_topic(topic));
            // The broker may have crashed between deleting a topic and deleting its offsets.
            groups.delete_stale_offsets();
            service.replace(groups);
        });
        Ok(())
    }

    async fn run(service: &GroupService) -> io::Error {
        service.run().await
    }

    fn resign(service: &GroupService) {
        service.with(|groups, _| groups.resign());
    }
}

impl GroupOverrides for Overrides {
    fn get(&self, group_id: &str, name: &str) -> Option<i32> {
        self.0.upgrade()?.state().configs.of_group(group_id, name).parse().ok()
    }
}

impl GroupHost for BrokerGroupHost {
    fn store(&self, records: Vec<Record>, producer: Option<Producer>) -> Write {
        self.0.store(&records, producer)
    }

    fn admit(
        &self,
        api: ApiKey,
        resource: Resource<'_>,
        context: &Context,
    ) -> Result<(), ErrorCode> {
        let state = self.0.metadata.state();
        let (on_group, on_topic) = operations(api);
        match resource {
            Resource::Group(id) => {
                // Describe permission on the cluster makes all groups visible in ListGroups.
                let may_see = |target| state.permissions.allows(context, Describe, target);
                if api != ApiKey::LIST_GROUPS {
                    state.permissions.check(context, on_group, Target::Group(id))?;
                } else if !may_see(Target::Cluster) && !may_see(Target::Group(id)) {
                    return Err(ErrorCode::GROUP_AUTHORIZATION_FAILED);
                }
                state.check_coordinator(context, OFFSETS_TOPIC, id)
            }
            Resource::Topic(name) => {
                state.permissions.check(context, on_topic, Target::Topic(name))
            }
            _ => Ok(()),
        }
    }

    fn now(&self) -> Timestamp {
        self.0.metadata.storage.clock.monotonic()
    }
}

/// Returns the group permission and the topic permission that an API requires.
fn operations(api: ApiKey) -> (Operation, Operation) {
    match api {
        ApiKey::OFFSET_COMMIT | ApiKey::TXN_OFFSET_COMMIT => (Read, Read),
        ApiKey::OFFSET_DELETE => (Delete, Read),
        ApiKey::DELETE_GROUPS => (Delete, Describe),
        ApiKey::OFFSET_FETCH
        | ApiKey::LIST_GROUPS
        | ApiKey::DESCRIBE_GROUPS
        | ApiKey::CONSUMER_GROUP_DESCRIBE => (Describe, Describe),
        // Group membership requests.
        _ => (Read, Describe),
    }
}
