//! A coordinator with an in-memory log, and request builders.

use kafka_coordinator::Record;
use kafka_coordinator::groups::{
    Client, GroupConfig, GroupRequest, GroupResponse, Groups, Output, Topic,
};
use kafka_wire::messages::join_group::JoinGroupRequestProtocol;
use kafka_wire::messages::offset_commit::{OffsetCommitRequestPartition, OffsetCommitRequestTopic};
use kafka_wire::messages::{ConsumerGroupHeartbeatRequest, JoinGroupRequest, OffsetCommitRequest};
use kafka_wire::{ErrorCode, Request};
use uuid::Uuid;

pub(super) const START: i64 = 1_700_000_000_000;

/// The topics are called `t0`, `t1`, and so on.
pub(super) fn topic(number: usize, partitions: usize) -> Topic {
    let (name, id) = (format!("t{number}").into(), Uuid::from_u128(number as u128 + 1));
    Topic { name, id, partitions: partitions.try_into().unwrap() }
}

/// Kafka's defaults, without the delays before an assignment.
pub(super) fn config() -> GroupConfig {
    let mut config = GroupConfig::default();
    config.group_initial_rebalance_delay_ms = 0;
    config.group_consumer_assignment_interval_ms = 0;
    config
}

pub(super) struct Broker {
    pub(super) groups: Groups<()>,
    pub(super) now: i64,
    pub(super) log: Vec<Record>,
}

impl Broker {
    pub(super) fn new(config: GroupConfig, topics: &[Topic]) -> Self {
        let mut groups = Groups::new(config, 1);
        topics.iter().for_each(|topic| groups.put_topic(topic.clone()));
        Self { groups, now: START, log: Vec::new() }
    }

    /// Stores every write, and returns the answers.
    pub(super) fn drain(&mut self) -> Vec<GroupResponse> {
        let mut responses = Vec::new();
        while let Some(output) = self.groups.poll() {
            match output {
                Output::Store { records, mark, .. } => {
                    self.log.extend(records);
                    self.groups.stored(mark);
                }
                Output::Answer { response, .. } => responses.push(response),
            }
        }
        responses
    }

    pub(super) fn send_as<M>(
        &mut self,
        client: &Client<'_>,
        version: i16,
        request: M,
    ) -> M::Response
    where
        M: Request<Response: TryFrom<GroupResponse, Error = ErrorCode>> + Into<GroupRequest>,
    {
        self.groups.handle(self.now, (), client, version, request.into());
        self.drain().pop().expect("an answer").try_into().unwrap()
    }

    pub(super) fn send<M>(&mut self, version: i16, request: M) -> M::Response
    where
        M: Request<Response: TryFrom<GroupResponse, Error = ErrorCode>> + Into<GroupRequest>,
    {
        self.send_as(&Client::new("c", "/127.0.0.1"), version, request)
    }

    pub(super) fn commit(&mut self, request: OffsetCommitRequest) -> ErrorCode {
        self.send(9, request).topics[0].partitions[0].error_code
    }

    pub(super) fn wait(&mut self, ms: i64) {
        self.now += ms;
        self.groups.advance(self.now);
        self.drain();
    }
}

/// Commits for `t0` from outside the group.
pub(super) fn commit(
    group: &str,
    partition_index: i32,
    offset: i64,
    metadata: &str,
) -> OffsetCommitRequest {
    let partitions = vec![OffsetCommitRequestPartition {
        partition_index,
        committed_offset: offset,
        committed_metadata: Some(metadata.into()),
        ..Default::default()
    }];
    let topics =
        vec![OffsetCommitRequestTopic { name: "t0".into(), partitions, ..Default::default() }];
    OffsetCommitRequest { group_id: group.into(), topics, ..Default::default() }
}

pub(super) fn join(group: &str, metadata_bytes: usize) -> JoinGroupRequest {
    let (name, metadata) = ("range".into(), vec![0; metadata_bytes].into());
    JoinGroupRequest {
        group_id: group.into(),
        session_timeout_ms: 10_000,
        rebalance_timeout_ms: 60_000,
        protocol_type: "consumer".into(),
        protocols: vec![JoinGroupRequestProtocol { name, metadata, ..Default::default() }],
        ..Default::default()
    }
}

/// The first heartbeat of a member that subscribes to `t0`.
pub(super) fn consumer_join(group: &str, member: &str) -> ConsumerGroupHeartbeatRequest {
    ConsumerGroupHeartbeatRequest {
        group_id: group.into(),
        member_id: member.into(),
        rebalance_timeout_ms: 60_000,
        subscribed_topic_names: Some(vec!["t0".into()]),
        topic_partitions: Some(Vec::new()),
        ..Default::default()
    }
}
