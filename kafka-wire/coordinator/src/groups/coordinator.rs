//! Leads requests and timers to their groups.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use kafka_wire::messages::leave_group::{MemberIdentity, MemberResponse};
use kafka_wire::messages::{
    ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse, HeartbeatResponse,
    JoinGroupRequest, LeaveGroupRequest, LeaveGroupResponse, SyncGroupRequest,
};
use kafka_wire::{ApiVersion, ErrorCode, KafkaString};

use crate::Timestamp;

use super::api::{BATCHED_LEAVE, GroupRequest, GroupResponse};
use super::classic::{self, Classic};
use super::client::Client;
use super::consumer::{self, Consumer, Refusal};
use super::context::{Context, Ticket, Timer};
use super::group::{Group, Kind};
use super::guard::RecentMarkers;
use super::memory::ENTRY;
use super::offsets::Place;

/// From this version, SyncGroup must name the protocol (KIP-559).
const SYNC_NAMES_PROTOCOL: ApiVersion = 5;

#[derive(Debug)]
pub(super) struct Coordinator {
    pub(super) groups: HashMap<KafkaString, Group>,
    /// The groups and places in which each producer's open transaction has offsets.
    pub(super) transactions: BTreeMap<i64, BTreeSet<(KafkaString, Place)>>,
    /// The groups that have offsets of each topic.
    pub(super) readers: BTreeMap<KafkaString, BTreeSet<KafkaString>>,
    pub(super) markers: RecentMarkers,
    pub(super) cx: Context,
    resumed: bool,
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
        }
    }

    /// The group ids in an order that repeats.
    pub(super) fn sorted_ids(&self) -> Vec<KafkaString> {
        let mut ids: Vec<_> = self.groups.keys().cloned().collect();
        ids.sort_unstable();
        ids
    }

    /// Checks that the group exists, or that there is room for it and `bytes` more.
    pub(super) fn check_room(&self, id: &str, bytes: usize) -> Result<(), ErrorCode> {
        if self.groups.contains_key(id) {
            return Ok(());
        }
        if self.cx.memory.account.all().groups() >= self.cx.config.max_groups {
            return Err(ErrorCode::GROUP_MAX_SIZE_REACHED);
        }
        self.cx.memory.check(ENTRY + id.len() + bytes, None)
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

    /// Fires the next timer that is due at `now`. If there is none, sets the clock.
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
                Some(Kind::Consumer(group)) => group.time_out(cx, wait),
                None => {}
            },
        }
        true
    }

    /// Answers all requests that wait with `NOT_COORDINATOR`.
    pub(super) fn dismiss(&mut self) {
        for id in self.sorted_ids() {
            if let Ok((group, cx)) = self.classic(&id) {
                group.dismiss(cx);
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
                let result = client.admit_named(&request.group_id).and_then(|()| {
                    let (id, instance_id) =
                        (&request.member_id, request.group_instance_id.as_ref());
                    let (group, cx) = self.classic_of(&request.group_id, id, instance_id)?;
                    group.heartbeat(cx, &request)
                });
                HeartbeatResponse { error_code: ErrorCode::of(&result), ..Default::default() }
                    .into()
            }
            GroupRequest::LeaveGroup(request) => self.leave(client, version, request).into(),
            GroupRequest::ConsumerGroupHeartbeat(request) => {
                let result = self.consumer_heartbeat(client, version, request);
                result.unwrap_or_else(Refusal::into_response).into()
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
        self.cx.answer(ticket, response);
    }

    /// Finds the classic group of a member. A consumer group has no classic members, but it does
    /// fence an instance id that one of its own has taken.
    fn classic_of(
        &mut self,
        id: &str,
        member_id: &KafkaString,
        instance_id: Option<&KafkaString>,
    ) -> Result<(&mut Classic, &mut Context), ErrorCode> {
        if let Some(Group { kind: Kind::Consumer(group), .. }) = self.groups.get(id) {
            group.identify(member_id, instance_id)?;
        }
        self.classic(id)
    }

    fn classic(&mut self, id: &str) -> Result<(&mut Classic, &mut Context), ErrorCode> {
        match self.groups.get_mut(id) {
            Some(Group { kind: Kind::Classic(group), .. }) => Ok((group, &mut self.cx)),
            _ => Err(ErrorCode::UNKNOWN_MEMBER_ID),
        }
    }

    fn join(
        &mut self,
        ticket: Ticket,
        client: &Client<'_>,
        version: ApiVersion,
        request: &JoinGroupRequest,
    ) -> Result<(), ErrorCode> {
        let (id, config) = (&request.group_id, &self.cx.config);
        client.admit_named(id)?;
        let sessions = config.group_min_session_timeout_ms..=config.group_max_session_timeout_ms;
        if !sessions.contains(&request.session_timeout_ms) {
            return Err(ErrorCode::INVALID_SESSION_TIMEOUT);
        }

        let is_new = match self.groups.get(id).map(|group| &group.kind) {
            Some(Kind::Classic(_)) => false,
            // The members of the two protocols do not mix.
            Some(Kind::Consumer(group)) if !group.is_empty() => {
                let code = ErrorCode::INCONSISTENT_GROUP_PROTOCOL;
                self.cx.answer(ticket, classic::join_error(code, &KafkaString::new()));
                return Ok(());
            }
            // The member remembers a group that is gone.
            _ if !request.member_id.is_empty() => return Err(ErrorCode::UNKNOWN_MEMBER_ID),
            // The first member creates the group, or takes over an empty consumer group.
            _ => true,
        };
        if is_new {
            self.check_room(id, ENTRY)?;
            let (group, cx) = self.get_or_create(id);
            if let Kind::Consumer(old) = &group.kind {
                old.erase(cx);
            }
            let fresh = Classic::new(id, cx.now);
            fresh.store(cx);
            cx.review(id);
            group.kind = Kind::Classic(fresh);
        }

        let (group, cx) = self.classic(id)?;
        group.join(cx, ticket, client, version, request)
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
        let (id, instance_id) = (&request.member_id, request.group_instance_id.as_ref());
        let (group, cx) = self.classic_of(&request.group_id, id, instance_id)?;
        group.sync(cx, ticket, request)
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
            Some(Kind::Consumer(group)) => group.expel(&mut self.cx, &leaving),
            None => vec![Err(ErrorCode::UNKNOWN_MEMBER_ID); leaving.len()],
        };

        let members = leaving.into_iter().zip(results).map(|(who, result)| MemberResponse {
            member_id: who.member_id,
            group_instance_id: who.group_instance_id,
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
        request: ConsumerGroupHeartbeatRequest,
    ) -> Result<ConsumerGroupHeartbeatResponse, Refusal> {
        consumer::validate(&self.cx, client, version, &request)?;
        let id = request.group_id.clone();
        match self.groups.get_mut(&id) {
            Some(Group { kind: Kind::Consumer(group), .. }) => {
                return group.heartbeat(&mut self.cx, client, request);
            }
            // A classic group gives way only if it is empty, and only to a member that joins.
            Some(group) if request.member_epoch != 0 || !group.is_empty() => {
                return Err(Refusal(ErrorCode::GROUP_ID_NOT_FOUND, Some(consumer::IS_CLASSIC)));
            }
            // The member remembers a group that is gone.
            None if request.member_epoch != 0 => return Err(ErrorCode::GROUP_ID_NOT_FOUND.into()),
            _ => self.check_room(&id, ENTRY)?,
        }

        // The new group takes its place only if its first member is admitted.
        let mut fresh = Consumer::new(&id);
        let response = fresh.heartbeat(&mut self.cx, client, request)?;
        if let Some(old) = self.groups.get(&id) {
            old.erase(&mut self.cx);
            // The tombstone of the old group goes before the records of the new one.
            self.cx.records.rotate_right(1);
        }
        self.get_or_create(&id).0.kind = Kind::Consumer(fresh);
        Ok(response)
    }
}
