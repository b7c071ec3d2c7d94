//! The member that sent a ShareFetch or ShareAcknowledge request, and its partition access checks.

use std::collections::BTreeMap;
use std::sync::Arc;

use kafka_coordinator::shares::{PartitionId, SharePartitions, ShareService, ShareSettings};
use kafka_wire::messages::share_acknowledge::AcknowledgementBatch;
use kafka_wire::server::{Context, Refused};
use kafka_wire::{ErrorCode, KafkaString};

use crate::access::authorizer::{Operation, Target};
use crate::api::fetch_reads::FetchReads;
use crate::broker::Broker;
use crate::coordinators::share_sessions::Owner;
use crate::coordinators::share_settings;
use crate::log::{PartitionLog, ReadRequest};

/// The maximum member id length, as in Kafka.
const MAX_MEMBER_ID: usize = 36;

/// The retriable error returned when a partition's share state cannot be stored.
pub(super) const NOT_STORED: ErrorCode = ErrorCode::KAFKA_STORAGE_ERROR;

pub(super) type Acknowledgements = BTreeMap<PartitionId, Vec<AcknowledgementBatch>>;

pub(super) struct Member<'a> {
    pub(super) broker: &'a Broker,
    pub(super) context: &'a Context,
    pub(super) settings: ShareSettings,
    pub(super) only_committed: bool,
    /// The coordinator that manages the group's share partitions.
    pub(super) locks: ShareService<SharePartitions>,
    node: i32,
    owner: Owner,
}

/// A partition and its log. The node that received the request is the partition's leader.
#[derive(Clone)]
pub(super) struct LeaderPartition {
    pub(super) id: PartitionId,
    pub(super) log: Arc<PartitionLog>,
    pub(super) epoch: i32,
}

impl<'a> Member<'a> {
    pub(super) async fn admit(
        broker: &'a Broker,
        context: &'a Context,
        group: &Option<KafkaString>,
        member: &Option<KafkaString>,
    ) -> Result<Self, Refused> {
        let invalid = |text| Refused::new(ErrorCode::INVALID_REQUEST, text);
        let group = group.as_deref().filter(|id| !id.is_empty() && i16::try_from(id.len()).is_ok());
        let group = group.ok_or_else(|| invalid("the group id must be 1 to 32767 bytes"))?;
        broker.state().permissions.check(context, Operation::Read, Target::Group(group))?;
        let member = member.as_deref().filter(|id| (1..=MAX_MEMBER_ID).contains(&id.len()));
        let member = member.ok_or_else(|| invalid("the member id must be 1 to 36 bytes"))?;

        // With this code, clients start a new session after a pause.
        let locks = broker.0.shares.partitions.of(group).await;
        let locks = locks.map_err(|_| ErrorCode::SHARE_SESSION_NOT_FOUND)?;

        let state = broker.state();
        Ok(Self {
            broker,
            context,
            settings: share_settings(&state, group),
            only_committed: state.configs.of_group(group, "share.isolation.level")
                == "read_committed",
            locks,
            node: state.nodes.of(context),
            owner: (group.into(), member.into()),
        })
    }

    pub(super) fn group(&self) -> &str {
        &self.owner.0
    }

    pub(super) fn session(&self) -> (i32, &Owner) {
        (self.node, &self.owner)
    }

    /// Checks that a partition exists. A member that may not read the topic gets an authorization
    /// error instead of learning that the partition is missing.
    pub(super) fn find(&self, id: PartitionId) -> Result<(), ErrorCode> {
        let exists = self.broker.state().topics.partition_by_id(id.0, id.1).is_ok();
        if exists { Ok(()) } else { self.led(id).map(drop) }
    }

    /// Opens the partitions' logs concurrently. Logs that are slow to open are omitted from the
    /// result.
    pub(super) async fn open(
        &self,
        ids: &[PartitionId],
        reads: &mut FetchReads,
    ) -> Vec<(PartitionId, Result<LeaderPartition, ErrorCode>)> {
        let mut start = |id| {
            self.led(id)
                .map(|partition| (reads.start(&partition.log, ReadRequest::OPEN), partition))
        };
        let started: Vec<_> = ids.iter().map(|&id| (id, start(id))).collect();
        reads.wait().await;

        let opened = started.into_iter().filter_map(|(id, started)| match started {
            Ok((read, partition)) => {
                Some((id, reads.take(read)?.map(|_| partition).map_err(|error| error.code())))
            }
            Err(code) => Some((id, Err(code))),
        });
        opened.collect()
    }

    /// Applies the acknowledgements in one write. Once the write is durable, returns an error code
    /// for each partition.
    pub(super) async fn acknowledge(
        &self,
        acknowledgements: Acknowledgements,
        renews: bool,
    ) -> Vec<(PartitionId, ErrorCode)> {
        if acknowledgements.is_empty() {
            return Vec::new();
        }
        // The logs need not be open, because their start offsets are in the metadata.
        let partitions: Vec<_> = acknowledgements.keys().map(|&id| (id, self.led(id))).collect();
        let (group, member) = &self.owner;
        let codes = self.locks.call(|locks, _| {
            let codes = partitions.iter().zip(acknowledgements.values()).map(
                |((id, partition), batches)| {
                    let result = partition.as_ref().map_err(|code| *code).and_then(|partition| {
                        if batches.is_empty() {
                            return Ok(());
                        }
                        self.follow(locks, partition);
                        locks.acknowledge((group, member), *id, batches, renews, &self.settings)
                    });
                    (*id, ErrorCode::of(&result))
                },
            );
            codes.collect()
        });
        codes
            .await
            .unwrap_or_else(|_| acknowledgements.keys().map(|id| (*id, NOT_STORED)).collect())
    }

    /// Updates the coordinator with the partition's leader epoch and log start offset.
    pub(super) fn follow(&self, locks: &mut SharePartitions, partition: &LeaderPartition) {
        let start = partition.log.state().start.offset;
        locks.follow_log(self.group(), partition.id, partition.epoch, start);
    }

    fn led(&self, id: PartitionId) -> Result<LeaderPartition, ErrorCode> {
        let state = self.broker.state();
        let no_name = KafkaString::new();
        let name = state.topics.name(&no_name, id.0)?;
        state.permissions.check(self.context, Operation::Read, Target::Topic(name))?;

        let partition = state.topics.partition(name, id.1)?;
        partition.check_leader(self.node, -1)?;
        Ok(LeaderPartition {
            id,
            log: Arc::clone(partition.log(&state.storage)),
            epoch: partition.epoch,
        })
    }
}
