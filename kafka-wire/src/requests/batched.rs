//! Normalizes older requests to the batched form of newer versions.
//!
//! Older versions of these requests carry one item, and newer versions carry several in new fields.
//! These functions let a server handle only the new fields. They are `#[inline]`, so that the
//! messages' clone and drop code is compiled only in crates that call them.

use alloc::borrow::Cow;
use alloc::vec;
use alloc::vec::Vec;

use crate::messages::delete_topics::DeleteTopicState;
use crate::messages::find_coordinator::Coordinator;
use crate::messages::offset_fetch::{
    OffsetFetchRequestGroup, OffsetFetchRequestTopic, OffsetFetchRequestTopics,
    OffsetFetchResponsePartition, OffsetFetchResponsePartitions, OffsetFetchResponseTopic,
    OffsetFetchResponseTopics,
};
use crate::messages::{
    DeleteTopicsRequest, FindCoordinatorRequest, FindCoordinatorResponse, OffsetFetchRequest,
    OffsetFetchResponse,
};
use crate::version::ApiVersion;

impl DeleteTopicsRequest {
    /// Returns the request in the form of version 6 or later: `topic_names` of older versions are
    /// moved into `topics`.
    #[must_use]
    #[inline]
    pub fn batched(&self) -> Cow<'_, Self> {
        if self.topic_names.is_empty() {
            return Cow::Borrowed(self);
        }
        let named = self.topic_names.iter().map(|name| DeleteTopicState {
            name: Some(name.clone()),
            ..DeleteTopicState::default()
        });
        let topics = self.topics.iter().cloned().chain(named).collect();
        Cow::Owned(Self { topics, topic_names: Vec::new(), ..self.clone() })
    }
}

impl FindCoordinatorRequest {
    /// Converts the request to the batched form (KIP-699). If `version` is below 4, the single
    /// `key` is copied into `coordinator_keys`. Clear `key` before you encode the result in version
    /// 4 or later, because those versions do not have that field.
    #[must_use]
    #[inline]
    pub fn batched(&self, version: ApiVersion) -> Cow<'_, Self> {
        match version {
            4.. => Cow::Borrowed(self),
            _ => Cow::Owned(Self { coordinator_keys: vec![self.key.clone()], ..self.clone() }),
        }
    }
}

impl FindCoordinatorResponse {
    /// Converts a batched response to the form that `version` uses. Before version 4, the first
    /// entry of `coordinators` is moved into the top-level fields.
    #[must_use]
    #[inline]
    pub fn for_version(mut self, version: ApiVersion) -> Self {
        if version >= 4 || self.coordinators.is_empty() {
            return self;
        }
        let Coordinator { node_id, host, port, error_code, error_message, .. } =
            self.coordinators.swap_remove(0);
        Self { node_id, host, port, error_code, error_message, coordinators: Vec::new(), ..self }
    }
}

impl OffsetFetchRequest {
    /// Converts the request to the batched form (KIP-709). If `version` is below 8, the request's
    /// single group is moved into `groups`.
    ///
    /// ```
    /// use kafka_wire::messages::OffsetFetchRequest;
    ///
    /// let request = OffsetFetchRequest { group_id: "g".into(), topics: None, ..Default::default() };
    /// assert_eq!(request.batched(7).groups[0].group_id, "g");
    /// assert!(request.batched(8).groups.is_empty());
    /// ```
    #[must_use]
    #[inline]
    pub fn batched(&self, version: ApiVersion) -> Cow<'_, Self> {
        if version >= 8 {
            return Cow::Borrowed(self);
        }
        let topic = |topic: &OffsetFetchRequestTopic| OffsetFetchRequestTopics {
            name: topic.name.clone(),
            partition_indexes: topic.partition_indexes.clone(),
            ..OffsetFetchRequestTopics::default()
        };
        let group = OffsetFetchRequestGroup {
            group_id: self.group_id.clone(),
            topics: self.topics.as_ref().map(|topics| topics.iter().map(topic).collect()),
            ..OffsetFetchRequestGroup::default()
        };
        let require_stable = self.require_stable;
        Cow::Owned(Self { groups: vec![group], require_stable, ..Self::default() })
    }
}

impl OffsetFetchResponse {
    /// Converts a batched response to the form that `version` uses. Before version 8, the first
    /// entry of `groups` is moved into the top-level fields.
    ///
    /// Version 1 has no top-level error code, so a group error is set on each partition, as in
    /// Kafka. If the group lists no partitions, `server::Server` lists the requested ones. Without
    /// the server, list them yourself, or reject the request with `gateway::Refusal`.
    #[must_use]
    #[inline]
    pub fn for_version(mut self, version: ApiVersion) -> Self {
        if version >= 8 || self.groups.is_empty() {
            return self;
        }
        let mut group = self.groups.swap_remove(0);
        let error_code = group.error_code;
        if version < 2 && error_code.is_error() {
            for partition in group.topics.iter_mut().flat_map(|topic| &mut topic.partitions) {
                partition.error_code = error_code;
            }
        }

        let older = |topic: OffsetFetchResponseTopics| OffsetFetchResponseTopic {
            name: topic.name,
            partitions: topic.partitions.into_iter().map(older_partition).collect(),
            ..OffsetFetchResponseTopic::default()
        };
        let topics = group.topics.into_iter().map(older).collect();
        Self { topics, error_code, groups: Vec::new(), ..self }
    }
}

#[inline]
fn older_partition(partition: OffsetFetchResponsePartitions) -> OffsetFetchResponsePartition {
    OffsetFetchResponsePartition {
        partition_index: partition.partition_index,
        committed_offset: partition.committed_offset,
        committed_leader_epoch: partition.committed_leader_epoch,
        metadata: partition.metadata,
        error_code: partition.error_code,
        ..OffsetFetchResponsePartition::default()
    }
}
