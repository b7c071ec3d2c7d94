//! Lets the application commit and fetch group offsets through the group coordinator.

use std::pin::pin;

use kafka_coordinator::groups::{GroupRequest, GroupResponse};
use kafka_wire::messages::offset_commit::*;
use kafka_wire::messages::offset_fetch::*;
use kafka_wire::{ApiVersion, ErrorCode};

use crate::broker::Broker;
use crate::error::{Error, ErrorKind};
use crate::metadata::info::TopicInfo;
use crate::position::Position;

/// The version of OffsetCommit and OffsetFetch that names topics by their ids.
const TOPIC_ID_VERSION: ApiVersion = 10;
/// The maximum length of a group id in bytes, which is the limit for any string in the protocol.
const MAX_GROUP_ID_LEN: usize = i16::MAX as usize;

impl Broker {
    /// Commits a group's position in a partition, and returns once the commit is durable. Kafka's
    /// tools then show the group and its lag.
    ///
    /// The offset expires `offsets.retention.minutes` (7 days by default) after its last commit.
    /// However, if consumers with the classic protocol have used the group, that period starts when
    /// the last one left, and commits do not extend it. Use a group id that no consumer has joined.
    ///
    /// Restoring a backup also rolls back committed offsets. If you copy records to another system,
    /// store the position in that system.
    ///
    /// # Errors
    /// Returns `Refused(UNKNOWN_TOPIC_ID)` if the topic was deleted, `Refused(UNKNOWN_MEMBER_ID)`
    /// if the group has members, or any other error that Kafka returns for an offset commit. After
    /// a store failure, the offset may still have been committed.
    pub async fn commit_position(
        &self,
        group: &str,
        topic: &TopicInfo,
        partition: i32,
        position: Position,
    ) -> Result<(), Error> {
        if position.offset < 0 {
            return Err(ErrorCode::OFFSET_OUT_OF_RANGE.into());
        }
        let partitions = vec![OffsetCommitRequestPartition {
            partition_index: partition,
            committed_offset: position.offset,
            committed_leader_epoch: position.leader_epoch,
            ..Default::default()
        }];
        let topics =
            vec![OffsetCommitRequestTopic { topic_id: topic.id, partitions, ..Default::default() }];
        let request = OffsetCommitRequest { group_id: group.into(), topics, ..Default::default() };

        let commit = async {
            let shares = &self.0.shares;
            if shares.are_in_use() && shares.members(group).await.map_err(failure)?.is_some() {
                return Err(ErrorCode::GROUP_ID_NOT_FOUND.into());
            }
            let response: OffsetCommitResponse =
                self.call_coordinator(group, request.into()).await?;
            let mut partitions = response.topics.iter().flat_map(|topic| &topic.partitions);
            partitions.try_for_each(|partition| check(partition.error_code))
        };
        // A coordinator completes no writes after the broker has stopped.
        self.under_lease(self.storage().cancel_on_stop(pin!(commit))).await
    }

    /// Returns a group's committed position in a partition, if any. Offsets in open transactions are
    /// ignored.
    ///
    /// # Errors
    /// Returns `Refused(UNKNOWN_TOPIC_ID)` if the topic was deleted. Also fails if the partition
    /// does not exist or the store fails.
    pub async fn committed_position(
        &self,
        group: &str,
        topic: &TopicInfo,
        partition: i32,
    ) -> Result<Option<Position>, Error> {
        let topics = Some(vec![OffsetFetchRequestTopics {
            topic_id: topic.id,
            partition_indexes: vec![partition],
            ..Default::default()
        }]);
        let requested =
            OffsetFetchRequestGroup { group_id: group.into(), topics, ..Default::default() };
        let request = OffsetFetchRequest { groups: vec![requested], ..Default::default() };

        let fetch = async {
            self.state().topics.partition_by_id(topic.id, partition)?;
            let response: OffsetFetchResponse =
                self.call_coordinator(group, request.into()).await?;
            response.groups.iter().try_for_each(|group| check(group.error_code))?;

            let topics = response.groups.iter().flat_map(|group| &group.topics);
            let Some(found) = topics.flat_map(|topic| &topic.partitions).next() else {
                return Ok(None);
            };
            check(found.error_code)?;
            let offset = found.committed_offset;
            let leader_epoch = found.committed_leader_epoch;
            Ok((offset >= 0).then_some(Position { offset, leader_epoch }))
        };
        // The response waits for earlier commits, which never complete after the broker has stopped.
        self.under_lease(self.storage().cancel_on_stop(pin!(fetch))).await
    }

    async fn call_coordinator<R>(&self, group: &str, request: GroupRequest) -> Result<R, Error>
    where
        R: TryFrom<GroupResponse, Error = ErrorCode>,
    {
        if group.is_empty() || group.len() > MAX_GROUP_ID_LEN {
            return Err(ErrorCode::INVALID_GROUP_ID.into());
        }
        let service = self.0.groups.of(group).await.map_err(failure)?;
        let response = service.ask_as_host(TOPIC_ID_VERSION, request).await;
        response.and_then(R::try_from).map_err(failure)
    }
}

fn check(code: ErrorCode) -> Result<(), Error> {
    if code.is_error() { Err(failure(code)) } else { Ok(()) }
}

/// Maps coordinator availability errors to store errors. The application has no other coordinator
/// to try, and a coordinator is unavailable only while its log is failing.
fn failure(code: ErrorCode) -> Error {
    match code {
        ErrorCode::NOT_COORDINATOR
        | ErrorCode::COORDINATOR_NOT_AVAILABLE
        | ErrorCode::COORDINATOR_LOAD_IN_PROGRESS => {
            Error::new(ErrorKind::Store, "a store call failed for the group coordinator's log")
        }
        code => code.into(),
    }
}
