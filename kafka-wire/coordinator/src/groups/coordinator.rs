//! Dispatches requests and timers to groups.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use kafka_wire::messages::leave_group::{MemberIdentity, MemberResponse};
use kafka_wire::messages::{
    ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse, HeartbeatRequest,
    HeartbeatResponse, JoinGroupRequest, LeaveGroupRequest, LeaveGroupResponse, SyncGroupRequest,
};
use kafka_wire::{ApiVersion, ErrorCode, KafkaString};

use crate::Timestamp;

use super::api::{BATCHED_LEAVE, GroupRequest, GroupResponse};
use super::classic::{self, Classic};
use super::client::Client;
use super::consumer::{self, Consumer, HeartbeatError, JOIN};
use super::context::{Context, Ticket, Timer};
use super::group::{Group, Kind};
use super::guard::RecentMarkers;
use super::memory::ENTRY_BYTES;
use super::offsets::Place;

/// The first SyncGroup version in which the request must include the protocol type and name
/// (KIP-559).
const SYNC_NAMES_PROTOCOL: ApiVersion = 5;

#[derive(Debug)]
pub(super) struct Coordinator {
    pub(super) groups: HashMap<KafkaString, Group>,
    /// The groups and partitions for which each producer has pending transactional offsets.
    pub(super) transactions: BTreeMap<i64, BTreeSet<(KafkaString, Place)>>,
    /// Maps each topic name to the ids of the groups that have offsets for it.
    pub(super) readers: BTreeMap<KafkaString, BTreeSet<KafkaString>>,
    pub(super) markers: RecentMarkers,
    pub(super) cx: Context,
    resumed: bool,
    /// Until when members from before a restore can appear. Their groups may be missing or empty.
    pub(super) restored_until: Timestamp,
}

impl Coordinator {
    pub(super) fn new(cx: Context) -> Self {
        Self {
            groups: HashMap::new(),
            transactions: BTreeMap::new(),
            readers: BTreeMap::new(),
            markers: RecentMarkers::new(),
            cx,
            resumed: false,
            restored_until: Timestamp::MIN,
        }
    }

    /// The group ids, sorted for determinism.
    pub(super) fn sorted_ids(&self) -> Vec<KafkaString> {
        let mut ids: Vec<_> = self.groups.keys().cloned().collect();
        ids.sort_unstable();
        ids
    }

    /// Checks that there is capacity to create the group `id` with `bytes` of additional memory.
    /// Always succeeds if the group already exists.
    pub(super) fn check_capacity(&self, id: &str, bytes: usize) -> Result<(), ErrorCode> {
        if self.groups.contains_key(id) {
            return Ok(());
        }
        if self.cx.memory.account.all().groups() >= self.cx.config.max_groups {
            return Err(ErrorCode::GROUP_MAX_SIZE_REACHED);
        }
        self.cx.memory.check(ENTRY_BYTES + id.len() + bytes, None)
    }

    pub(super) fn get_or_create(&mut self, id: &KafkaString) -> (&mut Group, &mut Context) {
        let cx = &mut self.cx;
        (self.groups.entry(id.clone()).or_insert_with(|| Group::new(cx, id)), cx)
    }

    pub(super) fn resume(&mut self, now: Timestamp) {
        if std::mem::replace(&mut self.resumed, true) {
            return;
        }
        self.cx.now = now;
        for id in self.sorted_ids() {
            match self.get_or_create(&id) {
                (Group { kind: Kind::Classic(group), .. }, cx) => group.resume(cx),
                (Group { kind: Kind::Consumer(group), .. }, cx) => group.resume(cx),
            }
        }
        self.schedule_retention(now);
    }

    /// Fires the earliest timer that is due by `now`, and returns `true`. If no timer is due,
    /// advances the clock to `now` and returns `false`.
    pub(super) fn fire(&mut self, now: Timestamp) -> bool {
        let cx = &mut self.cx;
        let now = now.max(cx.now);
        let Some((deadline, timer)) = cx.timers.pop(now) else {
            cx.now = now;
            return false;
        };

        cx.now = deadline;
        match timer {
            Timer::Retention => self.expire(now),
            Timer::Group(id, wait) => match self.groups.get_mut(&id).map(|group| &mut group.kind) {
                Some(Kind::Classic(group)) => group.time_out(cx, wait),
                Some(Kind::Consumer(group)) => {
                    let successor = group.time_out(cx, wait);
                    self.hand_over(&id, successor);
                }
                None => {}
            },
        }
        true
    }

    /// Fails all pending requests with `NOT_COORDINATOR`.
    pub(super) fn fail_pending(&mut self) {
        for id in self.sorted_ids() {
            if let Ok((Kind::Classic(group), cx)) = self.of_member(&id) {
                group.fail_pending(cx);
            }
        }
    }

    pub(super) fn handle(
        &mut self,
        ticket: Ticket,
        client: &Client<'_>,
        version: ApiVersion,
        request: GroupRequest,
    ) {
        let response: GroupResponse = match request {
            GroupRequest::JoinGroup(request) => {
                match self.join(ticket, client, version, &request) {
                    Ok(()) => return,
                    Err(code) => classic::join_error(code, &request.member_id).into(),
                }
            }
            GroupRequest::SyncGroup(request) => {
                match self.sync(ticket, client, version, &request) {
                    Ok(()) => return,
                    Err(code) => classic::sync_error(code).into(),
                }
            }
            GroupRequest::Heartbeat(request) => {
                let result = self.heartbeat(client, &request);
                HeartbeatResponse { error_code: ErrorCode::of(&result), ..Default::default() }
                    .into()
            }
            GroupRequest::LeaveGroup(request) => self.leave(client, version, request).into(),
            GroupRequest::ConsumerGroupHeartbeat(request) => {
                let result = self.consumer_heartbeat(client, version, &request);
                result.unwrap_or_else(HeartbeatError::into_response).into()
            }
            GroupRequest::ConsumerGroupDescribe(request) => {
                self.describe_consumer_groups(client, request).into()
            }
            GroupRequest::OffsetCommit(request) => self.commit(client, version, request).into(),
            GroupRequest::TxnOffsetCommit(request) => {
                self.commit_in_transaction(client, version, request).into()
            }
            GroupRequest::OffsetFetch(request) => self.fetch(client, version, request).into(),
            GroupRequest::OffsetDelete(request) => self.delete_offsets(client, request).into(),
            GroupRequest::ListGroups(request) => self.list(client, &request).into(),
            GroupRequest::DescribeGroups(request) => self.describe(client, version, request).into(),
            GroupRequest::DeleteGroups(request) => self.delete_groups(client, request).into(),
        };
        self.cx.respond(ticket, response);
    }

    /// After a restore, lets an empty or missing group wait for the sender of a request to rejoin.
    /// Only a member has a positive `generation`.
    pub(super) fn await_unlisted_member(&mut self, id: &KafkaString, generation: i32) {
        if self.cx.now < self.restored_until
            && generation > 0
            && self.check_capacity(id, ENTRY_BYTES).is_ok()
            && let (Group { kind: Kind::Classic(group), .. }, cx) = self.get_or_create(id)
        {
            group.await_unlisted_members(cx);
        }
    }

    /// Looks up the group for a classic member's request.
    fn of_member(&mut self, id: &str) -> Result<(&mut Kind, &mut Context), ErrorCode> {
        let group = self.groups.get_mut(id).ok_or(ErrorCode::UNKNOWN_MEMBER_ID)?;
        Ok((&mut group.kind, &mut self.cx))
    }

    /// Completes a downgrade by replacing the consumer group `id` with the classic group
    /// `successor`. Does nothing if `successor` is `None`.
    fn hand_over(&mut self, id: &KafkaString, successor: Option<Classic>) {
        if let Some(successor) = successor {
            self.get_or_create(id).0.kind = Kind::Classic(successor);
        }
    }

    fn join(
        &mut self,
        ticket: Ticket,
        client: &Client<'_>,
        version: ApiVersion,
        request: &JoinGroupRequest,
    ) -> Result<(), ErrorCode> {
        let id = &request.group_id;
        let config = &self.cx.config;
        client.admit_named(id)?;
        let sessions = config.group_min_session_timeout_ms..=config.group_max_session_timeout_ms;
        if !sessions.contains(&request.session_timeout_ms) {
            return Err(ErrorCode::INVALID_SESSION_TIMEOUT);
        }

        let is_new = match self.groups.get(id).map(|group| &group.kind) {
            Some(Kind::Classic(_)) => false,
            Some(Kind::Consumer(group)) if !group.is_empty() => false,
            // The member's group no longer exists.
            _ if !request.member_id.is_empty() => return Err(ErrorCode::UNKNOWN_MEMBER_ID),
            // The first member creates the group, or takes over an empty consumer group.
            _ => true,
        };
        if is_new {
            self.check_capacity(id, ENTRY_BYTES)?;
            let (group, cx) = self.get_or_create(id);
            if let Kind::Consumer(old) = &group.kind {
                old.erase(cx);
            }
            let fresh = Classic::new(id, cx.now);
            fresh.store(cx);
            cx.review(id);
            group.kind = Kind::Classic(fresh);
        }

        match self.of_member(id)? {
            (Kind::Classic(group), cx) => group.join(cx, ticket, client, version, request)?,
            (Kind::Consumer(group), cx) => {
                match group.classic_join(cx, ticket, client, version, request) {
                    Ok(successor) => self.hand_over(id, successor),
                    // As in Kafka, a consumer group does not echo the member id in an error
                    // response.
                    Err(code) => cx.respond(ticket, classic::join_error(code, &KafkaString::new())),
                }
            }
        }
        Ok(())
    }

    fn sync(
        &mut self,
        ticket: Ticket,
        client: &Client<'_>,
        version: ApiVersion,
        request: &SyncGroupRequest,
    ) -> Result<(), ErrorCode> {
        if version >= SYNC_NAMES_PROTOCOL
            && (request.protocol_type.is_none() || request.protocol_name.is_none())
        {
            return Err(ErrorCode::INCONSISTENT_GROUP_PROTOCOL);
        }
        client.admit_named(&request.group_id)?;
        match self.of_member(&request.group_id)? {
            (Kind::Classic(group), cx) => group.sync(cx, ticket, request),
            (Kind::Consumer(group), cx) => {
                let response = group.classic_sync(cx, request)?;
                cx.respond(ticket, response);
                Ok(())
            }
        }
    }

    fn heartbeat(
        &mut self,
        client: &Client<'_>,
        request: &HeartbeatRequest,
    ) -> Result<(), ErrorCode> {
        client.admit_named(&request.group_id)?;
        self.await_unlisted_member(&request.group_id, request.generation_id);
        match self.of_member(&request.group_id)? {
            (Kind::Classic(group), cx) => group.heartbeat(cx, request),
            (Kind::Consumer(group), cx) => group.classic_heartbeat(cx, request),
        }
    }

    fn leave(
        &mut self,
        client: &Client<'_>,
        version: ApiVersion,
        request: LeaveGroupRequest,
    ) -> LeaveGroupResponse {
        if let Err(error_code) = client.admit_named(&request.group_id) {
            return LeaveGroupResponse { error_code, ..Default::default() };
        }

        let leaving = match version {
            ..BATCHED_LEAVE => {
                vec![MemberIdentity { member_id: request.member_id, ..Default::default() }]
            }
            _ => request.members,
        };
        let results = match self.groups.get_mut(&request.group_id).map(|group| &mut group.kind) {
            Some(Kind::Classic(group)) => group.leave(&mut self.cx, &leaving),
            Some(Kind::Consumer(group)) => {
                let (results, successor) = group.expel(&mut self.cx, &leaving);
                self.hand_over(&request.group_id, successor);
                results
            }
            None => vec![Err(ErrorCode::UNKNOWN_MEMBER_ID); leaving.len()],
        };

        let members = leaving.into_iter().zip(results).map(|(identity, result)| MemberResponse {
            member_id: identity.member_id,
            group_instance_id: identity.group_instance_id,
            error_code: ErrorCode::of(&result),
            ..Default::default()
        });
        let members = members.collect();
        LeaveGroupResponse { members, ..Default::default() }
    }

    fn consumer_heartbeat(
        &mut self,
        client: &Client<'_>,
        version: ApiVersion,
        request: &ConsumerGroupHeartbeatRequest,
    ) -> Result<ConsumerGroupHeartbeatResponse, HeartbeatError> {
        consumer::validate(&self.cx, client, version, request)?;
        let cx = &mut self.cx;
        let member_epoch = request.member_epoch;
        match self.groups.get_mut(&request.group_id).map(|group| &mut group.kind) {
            Some(Kind::Consumer(group)) if member_epoch < JOIN => {
                let successor = group.leave(cx, request)?;
                self.hand_over(&request.group_id, successor);
                let member_id = Some(request.member_id.clone());
                Ok(ConsumerGroupHeartbeatResponse { member_id, member_epoch, ..Default::default() })
            }
            Some(Kind::Consumer(group)) => {
                let admitted = group.admit_heartbeat(cx, client, request)?;
                Ok(group.heartbeat(cx, client, admitted))
            }
            _ if member_epoch == JOIN => self.start_consumer_group(client, request),
            // The member joined after the backup. `GROUP_ID_NOT_FOUND` would be fatal to it.
            _ if cx.now < self.restored_until => Err(ErrorCode::UNKNOWN_MEMBER_ID.into()),
            // Only a joining member can upgrade a classic group.
            Some(Kind::Classic(_)) => {
                Err(HeartbeatError(ErrorCode::GROUP_ID_NOT_FOUND, Some(consumer::IS_CLASSIC)))
            }
            // The member's group no longer exists.
            None => Err(ErrorCode::GROUP_ID_NOT_FOUND.into()),
        }
    }

    /// Creates a consumer group for its first member, replacing any classic group with that id.
    fn start_consumer_group(
        &mut self,
        client: &Client<'_>,
        request: &ConsumerGroupHeartbeatRequest,
    ) -> Result<ConsumerGroupHeartbeatResponse, HeartbeatError> {
        let id = &request.group_id;
        self.check_capacity(id, ENTRY_BYTES)?;
        let upgraded = match self.groups.get(id) {
            Some(group @ Group { kind: Kind::Classic(old), .. })
                if !group.is_empty() && !old.is_vacated() =>
            {
                Some(Consumer::upgrade(&self.cx, id, old)?)
            }
            _ => None,
        };
        let is_upgrade = upgraded.is_some();
        let mut fresh = upgraded.unwrap_or_else(|| Consumer::new(id));

        // The old group stays as it is unless the member is admitted.
        let cx = &mut self.cx;
        let admitted = fresh.admit_heartbeat(cx, client, request)?;
        if let Some(Group { kind: Kind::Classic(old), .. }) = self.groups.get_mut(id) {
            old.dissolve(cx);
        }
        if is_upgrade {
            fresh.store_upgraded(cx);
        }

        let response = fresh.heartbeat(cx, client, admitted);
        self.get_or_create(id).0.kind = Kind::Consumer(fresh);
        Ok(response)
    }
}
