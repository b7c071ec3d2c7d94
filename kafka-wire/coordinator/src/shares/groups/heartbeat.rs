//! ShareGroupHeartbeat: members join, learn their assignments, and leave.

use std::collections::{BTreeMap, BTreeSet};

use kafka_wire::messages::share_group_current_member_assignment_record as stored;
use kafka_wire::messages::share_group_heartbeat as sent;
use kafka_wire::messages::*;
use kafka_wire::{ErrorCode, KafkaString};
use twox_hash::XxHash3_64;

use super::{Member, ShareGroups, group_size, is_storable, member_keys, member_size};
use crate::events::info;
use crate::groups::Topic;
use crate::shares::assignor::{Assignment, assign};
use crate::shares::settings::ShareSettings;
use crate::usage::Charge;
use crate::{Record, Timestamp};

/// The member epoch that a heartbeat sends to join the group. `LEAVE` is the epoch for leaving it.
const JOIN: i32 = 0;
const LEAVE: i32 = -1;

/// The maximum total size of a member's subscribed topic names, in bytes.
const MAX_SUBSCRIPTION: usize = 256 << 10;

impl ShareGroups {
    /// Handles a heartbeat from the given client id and host, creating the group when a member
    /// joins. Topics are looked up through `topic_named`, so topic changes take effect at the next
    /// heartbeat.
    ///
    /// # Errors
    /// Returns the error code to send in the response.
    pub fn heartbeat(
        &mut self,
        now: Timestamp,
        (client_id, client_host): (&str, &str),
        request: &ShareGroupHeartbeatRequest,
        settings: &ShareSettings,
        topic_named: impl Fn(&str) -> Option<Topic>,
    ) -> Result<ShareGroupHeartbeatResponse, ErrorCode> {
        validate(request)?;
        let metadata = self.new_metadata((client_id, client_host), request)?;
        if request.member_epoch == JOIN {
            self.create(&request.group_id)?;
        }
        self.admit(request, settings)?;

        // Copy to avoid keeping the request buffer alive.
        let ids = (request.group_id.as_str().into(), request.member_id.as_str().into());
        let (group_id, member_id) = &ids;
        let mut response = ShareGroupHeartbeatResponse {
            member_id: Some(request.member_id.clone()),
            member_epoch: LEAVE,
            ..Default::default()
        };
        if request.member_epoch == LEAVE {
            self.remove_member(group_id, member_id);
            return Ok(response);
        }
        self.sessions.set(ids.clone(), now.saturating_add(settings.session_timeout_ms.into()));

        let has_subscribed = metadata.is_some_and(|new| self.update_member(&ids, new));
        self.update_target(group_id, has_subscribed, topic_named);
        let (member, has_changed) = self.reconcile(&ids).ok_or(ErrorCode::UNKNOWN_MEMBER_ID)?;

        // A member in its previous epoch has missed a response.
        let has_missed = request.member_epoch == member.previous_epoch;
        let is_full = request.subscribed_topic_names.is_some();
        response.assignment =
            (has_changed || has_missed || is_full).then(|| sent(&member.assignment));
        response.member_epoch = member.epoch;
        response.heartbeat_interval_ms = settings.heartbeat_interval_ms;
        Ok(response)
    }

    fn admit(
        &self,
        request: &ShareGroupHeartbeatRequest,
        settings: &ShareSettings,
    ) -> Result<(), ErrorCode> {
        let group = self.groups.get(&request.group_id).ok_or(ErrorCode::GROUP_ID_NOT_FOUND)?;
        match (group.members.get(&request.member_id), request.member_epoch) {
            (None, JOIN) if group.members.len() >= settings.max_size => {
                Err(ErrorCode::GROUP_MAX_SIZE_REACHED)
            }
            (_, JOIN) | (Some(_), LEAVE) => Ok(()),
            (None, _) => Err(ErrorCode::UNKNOWN_MEMBER_ID),
            (Some(member), epoch) if [member.epoch, member.previous_epoch].contains(&epoch) => {
                Ok(())
            }
            (Some(_), _) => Err(ErrorCode::FENCED_MEMBER_EPOCH),
        }
    }

    /// Returns the member's updated metadata, or `None` if nothing changed. Fails if the update
    /// would exceed the memory limit.
    fn new_metadata(
        &self,
        (client_id, client_host): (&str, &str),
        request: &ShareGroupHeartbeatRequest,
    ) -> Result<Option<ShareGroupMemberMetadataValue>, ErrorCode> {
        let group = self.groups.get(&request.group_id);
        let member = group.and_then(|group| group.members.get(&request.member_id));
        if request.member_epoch == LEAVE || (request.member_epoch != JOIN && member.is_none()) {
            return Ok(None);
        }

        let old = member.map(|member| &member.metadata);
        let old_topics = old.map(|old| &old.subscribed_topic_names);
        let topics = request.subscribed_topic_names.as_ref().or(old_topics);
        let topics: BTreeSet<&str> =
            topics.into_iter().flatten().map(KafkaString::as_str).collect();
        let rack = request.rack_id.as_deref().or_else(|| old?.rack_id.as_deref());
        let new = ShareGroupMemberMetadataValue {
            rack_id: rack.filter(|rack| !rack.is_empty()).map(Into::into),
            client_id: client_id.into(),
            client_host: client_host.into(),
            subscribed_topic_names: topics.into_iter().map(Into::into).collect(),
            ..Default::default()
        };
        if Some(&new) == old {
            return Ok(None);
        }

        let for_group = if group.is_some() { 0 } else { group_size(&request.group_id) };
        let charged = member.and_then(|member| member.charge.as_ref()).map_or(0, Charge::bytes);
        let size = member_size(&request.group_id, &request.member_id, &new);
        self.check_capacity(for_group + size.saturating_sub(charged))?;
        Ok(Some(new))
    }

    /// Stores a member's metadata. Returns whether its subscription changed.
    fn update_member(
        &mut self,
        (group_id, member_id): &(KafkaString, KafkaString),
        new: ShareGroupMemberMetadataValue,
    ) -> bool {
        let old = &self.loaded(group_id, member_id).metadata;
        let has_subscribed = new.subscribed_topic_names != old.subscribed_topic_names;
        self.records.extend(Record::new(&member_keys(group_id, member_id).0, &new, 0));
        self.set_metadata(group_id, member_id, new);
        has_subscribed
    }

    /// Bumps the group epoch if the subscriptions or subscribed topics have changed, and computes
    /// the target assignment.
    fn update_target(
        &mut self,
        id: &KafkaString,
        has_subscribed: bool,
        topic_named: impl Fn(&str) -> Option<Topic>,
    ) {
        let Some(group) = self.groups.get_mut(id) else { return };
        let mut subscribers = BTreeMap::<&str, Vec<&KafkaString>>::new();
        for (id, member) in &group.members {
            for name in &member.metadata.subscribed_topic_names {
                subscribers.entry(name).or_default().push(id);
            }
        }
        let topics: Vec<_> =
            subscribers.iter().filter_map(|(name, ids)| Some((topic_named(name)?, ids))).collect();

        let hash = hash_of(topics.iter().map(|(topic, _)| topic));
        let has_changed = has_subscribed || hash != group.topics_hash;
        if !has_changed && group.target.is_some() {
            return;
        }
        let target = assign(topics.iter().map(|(topic, ids)| (topic, *ids)));

        group.topics_hash = hash;
        if has_changed {
            self.next_epoch(id);
        }
        if let Some(group) = self.groups.get_mut(id) {
            group.target = Some(target);
            info!(
                group = truncated(id.as_str()),
                members = group.members.len(),
                "group assignment computed"
            );
        }
    }

    /// Advances a member to the group epoch and gives it its target assignment. Members can share
    /// partitions, so nothing has to be revoked first. Returns the member and whether its
    /// assignment changed.
    fn reconcile(
        &mut self,
        (group_id, member_id): &(KafkaString, KafkaString),
    ) -> Option<(&Member, bool)> {
        let group = self.groups.get_mut(group_id)?;
        let member = group.members.get_mut(member_id)?;
        if member.epoch == group.epoch {
            return Some((member, false));
        }

        let target = group.target.as_ref()?.get(member_id).cloned().unwrap_or_default();
        let has_changed = target != member.assignment;
        member.previous_epoch = member.epoch;
        member.epoch = group.epoch;
        member.assignment = target;

        let topics =
            member.assignment.iter().map(|(&topic_id, partitions)| stored::TopicPartitions {
                topic_id,
                partitions: partitions.clone(),
                ..Default::default()
            });
        let value = ShareGroupCurrentMemberAssignmentValue {
            member_epoch: member.epoch,
            previous_member_epoch: member.previous_epoch,
            assigned_partitions: topics.collect(),
            ..Default::default()
        };
        self.records.extend(Record::new(&member_keys(group_id, member_id).1, &value, 0));
        Some((member, has_changed))
    }
}

fn validate(request: &ShareGroupHeartbeatRequest) -> Result<(), ErrorCode> {
    let topics = request.subscribed_topic_names.as_deref().unwrap_or_default();
    let is_valid = is_storable(&request.group_id)
        && is_storable(&request.member_id)
        && request.rack_id.as_deref().is_none_or(is_storable)
        && request.member_epoch >= LEAVE
        && (request.member_epoch != JOIN || !topics.is_empty())
        && topics.iter().map(|name| name.len() + 1).sum::<usize>() <= MAX_SUBSCRIPTION;
    if is_valid { Ok(()) } else { Err(ErrorCode::INVALID_REQUEST) }
}

fn hash_of<'a>(topics: impl Iterator<Item = &'a Topic>) -> i64 {
    let mut bytes = Vec::new();
    for topic in topics {
        bytes.extend(topic.id.as_bytes());
        bytes.extend(topic.partitions.to_le_bytes());
    }
    XxHash3_64::oneshot(&bytes).cast_signed()
}

fn sent(assignment: &Assignment) -> sent::Assignment {
    let topics = assignment.iter().map(|(&topic_id, partitions)| sent::TopicPartitions {
        topic_id,
        partitions: partitions.clone(),
        ..Default::default()
    });
    sent::Assignment { topic_partitions: topics.collect(), ..Default::default() }
}
