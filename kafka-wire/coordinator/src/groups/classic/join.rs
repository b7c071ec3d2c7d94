//! JoinGroup for new members, rejoining members and restarted static members (KIP-345).

use std::collections::HashSet;

use kafka_wire::messages::join_group::JoinGroupResponseMember;
use kafka_wire::messages::{JoinGroupRequest, JoinGroupResponse};
use kafka_wire::{ApiVersion, ErrorCode, KafkaString};

use crate::groups::client::Client;
use crate::groups::context::{Context, GroupTimer, Ticket, is_full};
use crate::groups::memory::{Charge, ENTRY_BYTES};
use crate::groups::summary::GroupState;

use super::members::{Member, Profile};
use super::{Classic, join_error};

/// How long a new member may wait for its first JoinGroup response.
const FIRST_JOIN_TIMEOUT_MS: i32 = 300_000;
/// The longest member id prefix that fits in a Kafka string together with a UUID.
const MAX_ID_PREFIX: usize = 32_767 - 37;

/// The first JoinGroup version that has a rebalance timeout. Earlier versions use the session
/// timeout instead.
const REBALANCE_TIMEOUT: ApiVersion = 1;
/// The first JoinGroup version in which a new member gets `MEMBER_ID_REQUIRED` and must rejoin with
/// the assigned id (KIP-394).
pub(in crate::groups) const ID_REQUIRED: ApiVersion = 4;
/// The first JoinGroup version whose response can tell the leader to skip computing an assignment
/// (KIP-814).
const SKIP_ASSIGNMENT: ApiVersion = 9;

/// The kind of member that sent a JoinGroup.
enum Joiner {
    Restarted { previous: KafkaString },
    NeedsId,
    New,
    Known,
}

impl Classic {
    /// Handles a JoinGroup. On `Ok`, the response has been sent or deferred.
    pub(in crate::groups) fn join(
        &mut self,
        cx: &mut Context,
        ticket: Ticket,
        client: &Client<'_>,
        version: ApiVersion,
        request: &JoinGroupRequest,
    ) -> Result<(), ErrorCode> {
        if !self.has_capacity(cx, &request.member_id) {
            let code = ErrorCode::GROUP_MAX_SIZE_REACHED;
            self.members.remove(cx, &self.id, &request.member_id, code);
            self.drop_pending(cx, &request.member_id);
            cx.respond(ticket, join_error(code, &KafkaString::new()));
            return Ok(());
        }
        if !self.supports(request) {
            return Err(ErrorCode::INCONSISTENT_GROUP_PROTOCOL);
        }

        let profile = profile(client, version, request);
        let (joiner, old) = self.classify_joiner(request, version)?;
        let new_type =
            if self.state == GroupState::Empty { request.protocol_type.len() } else { 0 };
        cx.memory.check(profile.size() + new_type, old)?;

        let id = match request.member_id.is_empty() {
            true => new_id(cx, &profile),
            false => request.member_id.clone(),
        };
        match joiner {
            // A static member has restarted. It gets a new id and keeps its assignment (KIP-345).
            Joiner::Restarted { previous } => {
                self.restart(cx, ticket, version, (&previous, &id), profile);
            }
            // Issue the id first, so that retries do not create orphaned members (KIP-394).
            Joiner::NeedsId => self.offer_id(cx, ticket, &id, &profile),
            // A new member joins with its issued id, or does not need one issued.
            Joiner::New => self.add(cx, ticket, &id, &request.protocol_type, profile),
            // A member rejoins for a rebalance or because it missed the response.
            Joiner::Known => self.rejoin(cx, ticket, &id, profile),
        }
        Ok(())
    }

    /// Classifies the sender of a JoinGroup. Also returns the memory that is currently accounted to
    /// the sender, if any, because the join will replace that amount.
    fn classify_joiner(
        &self,
        request: &JoinGroupRequest,
        version: ApiVersion,
    ) -> Result<(Joiner, Option<&Charge>), ErrorCode> {
        let id = &request.member_id;
        let instance_id = request.group_instance_id.as_deref();
        if id.is_empty() {
            return Ok(match instance_id.map(|instance| self.members.with_instance(instance)) {
                Some(Some(old)) => {
                    (Joiner::Restarted { previous: old.id.clone() }, Some(&old.charge))
                }
                None if version >= ID_REQUIRED => (Joiner::NeedsId, None),
                _ => (Joiner::New, None),
            });
        }

        Ok(match self.pending.get(id).filter(|_| instance_id.is_none()) {
            Some(charge) => (Joiner::New, Some(charge)),
            None => (Joiner::Known, Some(&self.members.identify(id, instance_id)?.charge)),
        })
    }

    fn offer_id(&mut self, cx: &mut Context, ticket: Ticket, id: &KafkaString, profile: &Profile) {
        self.pending.insert(id.clone(), cx.memory.take(ENTRY_BYTES + id.len()));
        cx.wait(&self.id, GroupTimer::Session(id.clone()), profile.session_timeout_ms);
        cx.respond(ticket, join_error(ErrorCode::MEMBER_ID_REQUIRED, id));
    }

    fn rejoin(&mut self, cx: &mut Context, ticket: Ticket, id: &KafkaString, profile: Profile) {
        let unchanged =
            self.members.get(id).is_some_and(|old| old.profile.protocols == profile.protocols);
        // A leader that rejoins a stable group triggers a rebalance, for example to assign new
        // partitions.
        let repeats = self.state == GroupState::CompletingRebalance
            || self.state == GroupState::Stable && !self.members.is_leader(id);
        if unchanged && repeats {
            return cx.respond(ticket, self.joined(id));
        }

        self.members.update(cx, id, profile);
        self.park(cx, ticket, id);
        let reason = match unchanged {
            true => "the leader has rejoined",
            false => "a member has changed its subscription",
        };
        self.rebalance(cx, reason);
    }

    fn has_capacity(&self, cx: &Context, id: &str) -> bool {
        let member = self.members.get(id);
        let max = cx.config.group_max_size;
        match self.state {
            GroupState::Empty => true,
            // The first members to rejoin stay in the group.
            GroupState::PreparingRebalance => {
                member.is_some_and(Member::is_joining) || !is_full(self.members.joining(), max)
            }
            _ => member.is_some() || !is_full(self.members.len(), max),
        }
    }

    fn supports(&self, request: &JoinGroupRequest) -> bool {
        let same_type = match self.state == GroupState::Empty || self.is_vacated() {
            true => !request.protocol_type.is_empty(),
            false => request.protocol_type == self.protocol_type,
        };
        same_type
            && request.protocols.iter().any(|protocol| self.members.all_support(&protocol.name))
    }

    fn add(
        &mut self,
        cx: &mut Context,
        ticket: Ticket,
        id: &KafkaString,
        protocol_type: &KafkaString,
        profile: Profile,
    ) {
        self.pending.remove(id);
        self.protocol_type = protocol_type.clone();
        self.type_charge = Some(cx.memory.take(protocol_type.len()));
        self.newcomer |= self.state == GroupState::PreparingRebalance && self.from_empty;
        // Some of the members in a backup may be long gone, so wait only briefly for the next one.
        if self.awaited > 0 {
            cx.wait(&self.id, GroupTimer::Join, cx.config.group_initial_rebalance_delay_ms);
        }

        let mut member = Member::new(cx, id.clone(), profile);
        member.is_new = true;
        self.members.insert(cx, member);
        self.park(cx, ticket, id);
        cx.wait(&self.id, GroupTimer::Session(id.clone()), FIRST_JOIN_TIMEOUT_MS);
        self.rebalance(cx, "a member has joined");
    }

    /// Defers the response to a JoinGroup until the join phase ends. If the member already has a
    /// JoinGroup waiting, the earlier request fails with `REBALANCE_IN_PROGRESS`.
    fn park(&mut self, cx: &mut Context, ticket: Ticket, id: &KafkaString) {
        if let Some(earlier) = self.members.set_joining(id, Some(ticket)) {
            cx.respond(earlier, join_error(ErrorCode::REBALANCE_IN_PROGRESS, id));
        }
    }

    /// Gives a restarted static member a new id and fences its old id. A stable group rebalances
    /// only if the restart changes which protocol the group selects.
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
            return self.rebalance(cx, "a static member has restarted");
        }

        self.store(cx);
        let mut response = self.joined(id);
        if version >= SKIP_ASSIGNMENT {
            response.skip_assignment = leads;
        } else {
            // Before KIP-814, hide the leadership from the member, or it would compute an
            // assignment.
            response.leader = old_leader.unwrap_or_default();
            response.members.clear();
        }
        cx.respond(ticket, response);
    }

    /// Builds the JoinGroup response for the current generation. Only the leader receives the
    /// member list.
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

fn new_id(cx: &mut Context, profile: &Profile) -> KafkaString {
    let prefix = profile.instance_id.as_ref().unwrap_or(&profile.client_id);
    let prefix = if prefix.len() <= MAX_ID_PREFIX { prefix.as_str() } else { "" };
    format!("{prefix}-{}", cx.choices.uuid()).into()
}

pub(in crate::groups) fn profile(
    client: &Client<'_>,
    version: ApiVersion,
    request: &JoinGroupRequest,
) -> Profile {
    let mut seen = HashSet::new();
    let distinct = request.protocols.iter().filter(|protocol| seen.insert(&protocol.name));
    Profile {
        instance_id: request.group_instance_id.clone(),
        client_id: client.id.into(),
        client_host: client.host.into(),
        session_timeout_ms: request.session_timeout_ms,
        rebalance_timeout_ms: match version {
            ..REBALANCE_TIMEOUT => request.session_timeout_ms,
            _ => request.rebalance_timeout_ms,
        },
        // Copy to avoid keeping the request frame alive.
        protocols: distinct
            .map(|protocol| (protocol.name.clone(), protocol.metadata.to_vec().into()))
            .collect(),
    }
}
