//! JoinGroup: new members, members that return, and static members that restart (KIP-345).

use std::collections::HashSet;

use kafka_wire::messages::join_group::JoinGroupResponseMember;
use kafka_wire::messages::{JoinGroupRequest, JoinGroupResponse};
use kafka_wire::{ApiVersion, ErrorCode, KafkaString};

use crate::groups::client::Client;
use crate::groups::context::{Context, Ticket, Wait, is_full};
use crate::groups::group::GroupState;
use crate::groups::memory::ENTRY;

use super::members::{Member, Profile};
use super::{Classic, join_error};

/// How long a new member may wait for its first answer.
const FIRST_JOIN_TIMEOUT_MS: i32 = 300_000;
/// The longest prefix that leaves room for a UUID in one of Kafka's strings.
const MAX_ID_PREFIX: usize = 32_767 - 37;

impl Classic {
    /// Answers the request now or later, unless it returns an error.
    pub(in crate::groups) fn join(
        &mut self,
        cx: &mut Context,
        ticket: Ticket,
        client: &Client<'_>,
        version: ApiVersion,
        request: &JoinGroupRequest,
    ) -> Result<(), ErrorCode> {
        let (id, instance_id) = (&request.member_id, request.group_instance_id.as_deref());
        if !self.has_room(cx, id) {
            let code = ErrorCode::GROUP_MAX_SIZE_REACHED;
            self.members.remove(cx, &self.id, id, code);
            self.drop_pending(cx, id);
            cx.answer(ticket, join_error(code, &KafkaString::new()));
            return Ok(());
        }
        if !self.supports(request) {
            return Err(ErrorCode::INCONSISTENT_GROUP_PROTOCOL);
        }
        let profile = profile(client, version, request);
        let previous = instance_id.and_then(|instance| self.members.with_instance(instance));
        if id.is_empty() {
            cx.memory.check(profile.size(), previous.map(|member| &member.lease))?;
            let prefix = Some(instance_id.unwrap_or(client.id));
            let prefix = prefix.filter(|prefix| prefix.len() <= MAX_ID_PREFIX).unwrap_or_default();
            let id = KafkaString::from(format!("{prefix}-{}", cx.choices.uuid()));
            if let Some(previous) = previous.map(|member| member.id.clone()) {
                self.restart(cx, ticket, version, (&previous, &id), profile);
            } else if instance_id.is_none() && version >= 4 {
                self.pending.insert(id.clone(), cx.memory.take(ENTRY + id.len()));
                cx.wait(&self.id, Wait::Session(id.clone()), profile.session_timeout_ms);
                cx.answer(ticket, join_error(ErrorCode::MEMBER_ID_REQUIRED, &id));
            } else {
                self.add(cx, ticket, &id, &request.protocol_type, profile);
            }
        } else if let Some(lease) = self.pending.get(id).filter(|_| instance_id.is_none()) {
            cx.memory.check(profile.size(), Some(lease))?;
            self.pending.remove(id);
            self.add(cx, ticket, id, &request.protocol_type, profile);
        } else {
            let member = self.members.identify(id, instance_id)?;
            cx.memory.check(profile.size(), Some(&member.lease))?;
            let unchanged = member.profile.protocols == profile.protocols;
            // A leader that joins a stable group wants to assign again, for example new partitions.
            let repeats = self.state == GroupState::CompletingRebalance
                || self.state == GroupState::Stable && !self.members.is_leader(id);
            if unchanged && repeats {
                cx.answer(ticket, self.joined(id));
            } else {
                self.members.update(cx, id, profile);
                self.park(cx, ticket, id);
                self.rebalance(cx);
            }
        }
        Ok(())
    }

    fn has_room(&self, cx: &Context, id: &str) -> bool {
        let (member, max) = (self.members.get(id), cx.config.group_max_size);
        match self.state {
            GroupState::Empty => true,
            // The first to return keep their places.
            GroupState::PreparingRebalance => {
                member.is_some_and(Member::is_joining) || !is_full(self.members.joining(), max)
            }
            _ => member.is_some() || !is_full(self.members.len(), max),
        }
    }

    fn supports(&self, request: &JoinGroupRequest) -> bool {
        let same_type = match self.state {
            GroupState::Empty => !request.protocol_type.is_empty(),
            _ => request.protocol_type == self.protocol_type,
        };
        same_type && request.protocols.iter().any(|one| self.members.all_support(&one.name))
    }

    fn add(
        &mut self,
        cx: &mut Context,
        ticket: Ticket,
        id: &KafkaString,
        protocol_type: &KafkaString,
        profile: Profile,
    ) {
        self.protocol_type = protocol_type.clone();
        self.newcomer |= self.state == GroupState::PreparingRebalance && self.from_empty;
        let mut member = Member::new(cx, id.clone(), profile);
        member.is_new = true;
        self.members.insert(cx, member);
        self.park(cx, ticket, id);
        cx.wait(&self.id, Wait::Session(id.clone()), FIRST_JOIN_TIMEOUT_MS);
        self.rebalance(cx);
    }

    /// Lets a JoinGroup wait for the end of the join phase, in place of the member's earlier one.
    fn park(&mut self, cx: &mut Context, ticket: Ticket, id: &KafkaString) {
        if let Some(earlier) = self.members.set_joining(id, Some(ticket)) {
            cx.answer(earlier, join_error(ErrorCode::REBALANCE_IN_PROGRESS, id));
        }
    }

    /// Gives a static member a new id and fences the old one. A stable group stays stable unless
    /// the member's protocols change the vote.
    fn restart(
        &mut self,
        cx: &mut Context,
        ticket: Ticket,
        version: ApiVersion,
        (old_id, id): (&KafkaString, &KafkaString),
        profile: Profile,
    ) {
        let old_leader = self.members.leader.clone();
        let fenced = ErrorCode::FENCED_INSTANCE_ID;
        let Some(mut member) = self.members.remove(cx, &self.id, old_id, fenced) else { return };
        member.id = id.clone();
        member.is_new = false;
        member.keep_alive(cx, &self.id);
        self.members.insert(cx, member);
        self.members.update(cx, id, profile);
        let leads = old_leader.as_ref() == Some(old_id);
        self.members.leader = if leads { Some(id.clone()) } else { old_leader.clone() };

        if self.state != GroupState::Stable || self.vote(cx) != self.protocol {
            self.park(cx, ticket, id);
            return self.rebalance(cx);
        }
        self.store(cx);
        let mut response = self.joined(id);
        if version >= 9 {
            response.skip_assignment = leads;
        } else {
            // Without KIP-814, a leader must not learn that it leads, or it would assign.
            response.leader = old_leader.unwrap_or_default();
            response.members.clear();
        }
        cx.answer(ticket, response);
    }

    /// The answer that tells a member the current generation, and the leader also the members.
    pub(super) fn joined(&self, id: &KafkaString) -> JoinGroupResponse {
        let listed = |member: &Member| JoinGroupResponseMember {
            member_id: member.id.clone(),
            group_instance_id: member.profile.instance_id.clone(),
            metadata: self.metadata(member),
            ..Default::default()
        };
        let members = self.members.is_leader(id).then(|| self.members.iter().map(listed).collect());
        JoinGroupResponse {
            generation_id: self.generation,
            protocol_type: Some(self.protocol_type.clone()),
            protocol_name: self.protocol.clone(),
            leader: self.members.leader.clone().unwrap_or_default(),
            member_id: id.clone(),
            members: members.unwrap_or_default(),
            ..Default::default()
        }
    }
}

fn profile(client: &Client<'_>, version: ApiVersion, request: &JoinGroupRequest) -> Profile {
    let mut seen = HashSet::new();
    let distinct = request.protocols.iter().filter(|protocol| seen.insert(&protocol.name));
    Profile {
        instance_id: request.group_instance_id.clone(),
        client_id: client.id.into(),
        client_host: client.host.into(),
        session_timeout_ms: request.session_timeout_ms,
        rebalance_timeout_ms: match version {
            0 => request.session_timeout_ms,
            _ => request.rebalance_timeout_ms,
        },
        // A copy does not keep the frame alive.
        protocols: distinct.map(|one| (one.name.clone(), one.metadata.to_vec().into())).collect(),
    }
}
