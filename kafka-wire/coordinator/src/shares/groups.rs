//! The members of share groups.

use std::collections::BTreeMap;

use kafka_wire::messages::share_group_describe as describe;
use kafka_wire::messages::*;
use kafka_wire::{DecodeError, ErrorCode, KafkaString};
use uuid::Uuid;

use super::assignor::Assignment;
use super::settings::ShareSettings;
use super::state::ShareState;
use crate::events::info;
use crate::record::read;
use crate::timers::Timers;
use crate::usage::{Account, Charge};
use crate::{Record, Timestamp, Usage};

mod heartbeat;

/// The estimated size of a group or member, excluding strings.
const ENTRY: usize = 1024;
/// The estimated size of a subscribed topic, excluding its name.
const TOPIC: usize = 96;

/// The share groups of one partition of `__consumer_offsets`, with their members.
#[derive(Debug)]
pub struct ShareGroups {
    groups: BTreeMap<KafkaString, Group>,
    /// Session deadlines, by group id and member id.
    sessions: Timers<(KafkaString, KafkaString)>,
    records: Vec<Record>,
    account: Account,
    max_bytes: usize,
}

/// Creates an empty state with no memory limit.
impl Default for ShareGroups {
    fn default() -> Self {
        Self::with_usage(&Usage::default(), usize::MAX)
    }
}

#[derive(Debug, Default)]
struct Group {
    epoch: i32,
    /// The hash of the subscribed topics in this epoch.
    topics_hash: i64,
    members: BTreeMap<KafkaString, Member>,
    /// The target assignment for this epoch. It is derived from the other state, so it is not
    /// stored.
    target: Option<BTreeMap<KafkaString, Assignment>>,
    _charge: Option<Charge>,
}

#[derive(Debug, Default)]
struct Member {
    metadata: ShareGroupMemberMetadataValue,
    epoch: i32,
    previous_epoch: i32,
    assignment: Assignment,
    charge: Option<Charge>,
}

impl ShareGroups {
    /// Creates an empty state that charges its memory to `usage`. A group or member that would
    /// raise the total above `max_bytes` is rejected with `GROUP_MAX_SIZE_REACHED`.
    #[must_use]
    pub fn with_usage(usage: &Usage, max_bytes: usize) -> Self {
        Self {
            groups: BTreeMap::new(),
            sessions: Timers::default(),
            records: Vec::new(),
            account: Account::new(usage),
            max_bytes,
        }
    }

    /// Finishes replay and starts the session timers of the loaded members.
    pub fn resume(&mut self, now: Timestamp, settings: impl Fn(&str) -> ShareSettings) {
        for (id, group) in &self.groups {
            let end = now.saturating_add(settings(id).session_timeout_ms.into());
            for member in group.members.keys() {
                self.sessions.set((id.clone(), member.clone()), end);
            }
        }
    }

    /// Returns the id and member count of each group.
    pub fn list(&self) -> impl ExactSizeIterator<Item = (&KafkaString, usize)> {
        self.groups.iter().map(|(id, group)| (id, group.members.len()))
    }

    /// Returns a group's member count, or `None` if the group does not exist.
    #[must_use]
    pub fn members(&self, id: &str) -> Option<usize> {
        self.groups.get(id).map(|group| group.members.len())
    }

    /// Builds a group's entry for a ShareGroupDescribe response, or returns `None` if the group
    /// does not exist. `name_of` maps a topic id to its name. Topics for which it returns `None`
    /// are left out.
    pub fn describe(
        &self,
        id: &str,
        name_of: impl Fn(Uuid) -> Option<KafkaString>,
    ) -> Option<describe::DescribedGroup> {
        let (id, group) = self.groups.get_key_value(id)?;
        let members = group.members.iter().map(|(id, member)| {
            let topics = member.assignment.iter().filter_map(|(&topic_id, partitions)| {
                Some(describe::TopicPartitions {
                    topic_id,
                    topic_name: name_of(topic_id)?,
                    partitions: partitions.clone(),
                    ..Default::default()
                })
            });
            let metadata = member.metadata.clone();
            describe::Member {
                member_id: id.clone(),
                rack_id: metadata.rack_id,
                member_epoch: member.epoch,
                client_id: metadata.client_id,
                client_host: metadata.client_host,
                subscribed_topic_names: metadata.subscribed_topic_names,
                assignment: describe::Assignment {
                    topic_partitions: topics.collect(),
                    ..Default::default()
                },
                ..Default::default()
            }
        });

        Some(describe::DescribedGroup {
            group_id: id.clone(),
            group_state: if group.members.is_empty() { "Empty" } else { "Stable" }.into(),
            group_epoch: group.epoch,
            assignment_epoch: group.epoch,
            assignor_name: "simple".into(),
            members: members.collect(),
            ..Default::default()
        })
    }

    /// Creates an empty group. Does nothing if the group already exists.
    ///
    /// # Errors
    /// Returns `INVALID_GROUP_ID` if the id is empty or too long to store, and
    /// `GROUP_MAX_SIZE_REACHED` if the memory limit is reached.
    pub fn create(&mut self, id: &str) -> Result<(), ErrorCode> {
        if !is_storable(id) {
            return Err(ErrorCode::INVALID_GROUP_ID);
        }
        if !self.groups.contains_key(id) {
            self.check_capacity(group_size(id))?;
            self.group(id);
            self.next_epoch(id);
        }
        Ok(())
    }

    /// Deletes a group. Before calling this, delete the group's state from `SharePartitions`.
    ///
    /// # Errors
    /// `GROUP_ID_NOT_FOUND` or `NON_EMPTY_GROUP`.
    pub fn delete(&mut self, id: &str) -> Result<(), ErrorCode> {
        if self.members(id).ok_or(ErrorCode::GROUP_ID_NOT_FOUND)? > 0 {
            return Err(ErrorCode::NON_EMPTY_GROUP);
        }
        self.groups.remove(id);
        self.records.extend(Record::tombstone(&ShareGroupMetadataKey { group_id: id.into() }));
        Ok(())
    }

    fn next_epoch(&mut self, id: &str) {
        let Some(group) = self.groups.get_mut(id) else { return };
        group.epoch = group.epoch.saturating_add(1);
        group.target = None;

        let value = ShareGroupMetadataValue {
            epoch: group.epoch,
            metadata_hash: group.topics_hash,
            ..Default::default()
        };
        self.records.extend(Record::new(&ShareGroupMetadataKey { group_id: id.into() }, &value, 0));
    }

    fn remove_member(&mut self, group_id: &KafkaString, member_id: &KafkaString) {
        let Some(group) = self.groups.get_mut(group_id) else { return };
        group.members.remove(member_id);
        self.sessions.cancel(&(group_id.clone(), member_id.clone()));

        let (metadata, assignment) = member_keys(group_id, member_id);
        self.records.extend(Record::tombstone(&assignment));
        self.records.extend(Record::tombstone(&metadata));
        self.next_epoch(group_id);
    }

    fn check_capacity(&self, bytes: usize) -> Result<(), ErrorCode> {
        let fits = self.account.fits(bytes, self.max_bytes);
        fits.ok_or(ErrorCode::GROUP_MAX_SIZE_REACHED)
    }

    /// Returns a group, creating it if needed.
    fn group(&mut self, id: &str) -> &mut Group {
        let new = || Group { _charge: Some(self.account.take(group_size(id))), ..Group::default() };
        self.groups.entry(id.into()).or_insert_with(new)
    }

    fn set_metadata(&mut self, group: &str, member: &str, metadata: ShareGroupMemberMetadataValue) {
        let charge = self.account.take(member_size(group, member, &metadata));
        let member = self.loaded(group, member);
        (member.metadata, member.charge) = (metadata, Some(charge));
    }

    /// Returns a member during replay, creating it if needed. Any of the member's records may be
    /// replayed first, because snapshots order records by last modification.
    fn loaded(&mut self, group: &str, member: &str) -> &mut Member {
        self.group(group).members.entry(member.into()).or_default()
    }
}

impl ShareState for ShareGroups {
    fn replay(&mut self, record: &Record) -> Result<(), DecodeError> {
        use {
            ShareGroupCurrentMemberAssignmentKey as Key,
            ShareGroupCurrentMemberAssignmentValue as Value,
        };

        let record = record.split()?;
        if let Some((key, value)) = read::<ShareGroupMetadataKey, ShareGroupMetadataValue>(&record)?
        {
            let Some(value) = value else {
                self.groups.remove(&key.group_id);
                return Ok(());
            };
            let group = self.group(&key.group_id);
            group.epoch = value.epoch;
            group.topics_hash = value.metadata_hash;
        } else if let Some((key, value)) = read::<ShareGroupMemberMetadataKey, _>(&record)? {
            if let Some(value) = value {
                self.set_metadata(&key.group_id, &key.member_id, value);
            } else if let Some(group) = self.groups.get_mut(&key.group_id) {
                group.members.remove(&key.member_id);
            }
        } else if let Some((key, Some(value))) = read::<Key, Value>(&record)? {
            let member = self.loaded(&key.group_id, &key.member_id);
            let topics = value.assigned_partitions.into_iter();
            member.epoch = value.member_epoch;
            member.previous_epoch = value.previous_member_epoch;
            member.assignment = topics.map(|topic| (topic.topic_id, topic.partitions)).collect();
        }
        Ok(())
    }

    fn advance(&mut self, now: Timestamp) {
        while let Some((_, (group, member))) = self.sessions.pop(now) {
            info!(group = truncated(&group), member = truncated(&member), "a member has timed out");
            self.remove_member(&group, &member);
        }
    }

    fn deadline(&self) -> Option<Timestamp> {
        self.sessions.deadline()
    }

    fn take_records(&mut self) -> Vec<Record> {
        std::mem::take(&mut self.records)
    }
}

/// Estimates a group's memory use, including the copy of its id in the log record.
fn group_size(id: &str) -> usize {
    ENTRY + 2 * id.len()
}

/// Estimates a member's memory use, including the copies of the group id and member id in its
/// session timer and two log records.
fn member_size(group: &str, member: &str, metadata: &ShareGroupMemberMetadataValue) -> usize {
    let topics = &metadata.subscribed_topic_names;
    let texts = [&metadata.client_id, &metadata.client_host].into_iter().chain(&metadata.rack_id);
    let texts: usize = texts.chain(topics).map(|text| text.len()).sum();
    ENTRY + 4 * (group.len() + member.len()) + TOPIC * topics.len() + 2 * texts
}

fn member_keys(
    group: &KafkaString,
    member: &KafkaString,
) -> (ShareGroupMemberMetadataKey, ShareGroupCurrentMemberAssignmentKey) {
    (
        ShareGroupMemberMetadataKey { group_id: group.clone(), member_id: member.clone() },
        ShareGroupCurrentMemberAssignmentKey { group_id: group.clone(), member_id: member.clone() },
    )
}

/// Whether `id` is valid in a record key. Checking this guarantees that records can be encoded.
fn is_storable(id: &str) -> bool {
    !id.trim().is_empty() && i16::try_from(id.len()).is_ok()
}
