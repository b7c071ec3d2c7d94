//! SyncGroup, Heartbeat, LeaveGroup and offset commit validation for classic groups.

use std::collections::HashMap;

use kafka_wire::messages::leave_group::MemberIdentity;
use kafka_wire::messages::{HeartbeatRequest, SyncGroupRequest, SyncGroupResponse};
use kafka_wire::{ErrorCode, KafkaString};

use crate::groups::committer::Committer;
use crate::groups::context::{Context, GroupTimer, Ticket};
use crate::groups::summary::GroupState;

use super::members::Member;
use super::{Classic, sync_error};

impl Classic {
    /// Looks up the member that sent a request, and checks that `generation` is the group's current
    /// generation.
    fn current(
        &self,
        id: &str,
        instance_id: Option<&str>,
        generation: i32,
    ) -> Result<&Member, ErrorCode> {
        let member = self.members.identify(id, instance_id)?;
        if generation == self.generation { Ok(member) } else { Err(ErrorCode::ILLEGAL_GENERATION) }
    }

    pub(in crate::groups) fn heartbeat(
        &self,
        cx: &mut Context,
        request: &HeartbeatRequest,
    ) -> Result<(), ErrorCode> {
        let instance_id = request.group_instance_id.as_deref();
        let member = self.current(&request.member_id, instance_id, request.generation_id)?;
        member.keep_alive(cx, &self.id);
        match self.state {
            GroupState::PreparingRebalance => Err(ErrorCode::REBALANCE_IN_PROGRESS),
            _ => Ok(()),
        }
    }

    /// Handles a SyncGroup. On `Ok`, the response has been sent or deferred.
    pub(in crate::groups) fn sync(
        &mut self,
        cx: &mut Context,
        ticket: Ticket,
        request: &SyncGroupRequest,
    ) -> Result<(), ErrorCode> {
        let id = &request.member_id;
        self.current(id, request.group_instance_id.as_deref(), request.generation_id)?;
        let differs = |requested: &Option<KafkaString>, current: Option<&KafkaString>| {
            requested.as_ref().zip(current).is_some_and(|(requested, current)| requested != current)
        };
        if differs(&request.protocol_type, Some(&self.protocol_type))
            || differs(&request.protocol_name, self.protocol.as_ref())
        {
            return Err(ErrorCode::INCONSISTENT_GROUP_PROTOCOL);
        }
        if self.state == GroupState::PreparingRebalance {
            return Err(ErrorCode::REBALANCE_IN_PROGRESS);
        }

        let assigns = self.state == GroupState::CompletingRebalance && self.members.is_leader(id);
        if assigns {
            let new: usize = request.assignments.iter().map(|entry| entry.assignment.len()).sum();
            let old = self.members.iter().map(|member| member.assignment.len()).sum();
            cx.memory.check(new.saturating_sub(old), None)?;
        }

        self.unsynced.remove(id);
        if self.unsynced.is_empty() {
            cx.cancel(&self.id, GroupTimer::Sync);
        }

        // Respond immediately if the leader has already sent the assignment. Otherwise wait for it.
        if self.state == GroupState::Stable {
            cx.respond(ticket, self.synced(id));
            return Ok(());
        }
        if let Some(earlier) =
            self.members.get_mut(id).and_then(|member| member.syncing.replace(ticket))
        {
            cx.respond(earlier, sync_error(ErrorCode::REBALANCE_IN_PROGRESS));
        }
        if assigns {
            self.assign(cx, request);
        }
        Ok(())
    }

    /// Stores the leader's assignment and sends it to the waiting members.
    fn assign(&mut self, cx: &mut Context, request: &SyncGroupRequest) {
        let assignments: HashMap<_, _> = request
            .assignments
            .iter()
            .map(|entry| (&entry.member_id, &entry.assignment[..]))
            .collect();
        for id in self.members.ids() {
            let Some(member) = self.members.get_mut(&id) else { continue };
            member.assign(cx, assignments.get(&id).copied().unwrap_or_default());
            if let Some(ticket) = member.syncing.take() {
                member.keep_alive(cx, &self.id);
                cx.respond(ticket, self.synced(&id));
            }
        }

        self.store(cx);
        self.enter(cx, GroupState::Stable);
    }

    fn synced(&self, id: &str) -> SyncGroupResponse {
        SyncGroupResponse {
            protocol_type: Some(self.protocol_type.clone()),
            protocol_name: self.protocol.clone(),
            assignment: self.members.get(id).map_or_default(|member| member.assignment.clone()),
            ..Default::default()
        }
    }

    pub(in crate::groups) fn leave(
        &mut self,
        cx: &mut Context,
        leaving: &[MemberIdentity],
    ) -> Vec<Result<(), ErrorCode>> {
        let results: Vec<_> = leaving.iter().map(|identity| self.release(cx, identity)).collect();
        if self.state != GroupState::Empty && results.iter().any(Result::is_ok) {
            self.rebalance(cx, "a member has left");
        }
        results
    }

    fn release(&mut self, cx: &mut Context, identity: &MemberIdentity) -> Result<(), ErrorCode> {
        let unknown = ErrorCode::UNKNOWN_MEMBER_ID;
        if self.drop_pending(cx, &identity.member_id) {
            return Ok(());
        }

        let member = match identity.group_instance_id.as_deref() {
            // An administrator removes a static member by its instance id alone.
            Some(instance_id) if identity.member_id.is_empty() => {
                self.members.with_instance(instance_id).ok_or(unknown)?
            }
            instance_id => self.members.identify(&identity.member_id, instance_id)?,
        };
        self.members.remove(cx, &self.id, &member.id.clone(), unknown);
        Ok(())
    }

    /// Validates the sender of an offset commit. A non-transactional commit also counts as a
    /// heartbeat.
    pub(in crate::groups) fn admit_commit(
        &self,
        cx: &mut Context,
        committer: &Committer<'_>,
    ) -> Result<(), ErrorCode> {
        if committer.epoch < 0 && self.state == GroupState::Empty || committer.is_bare_producer() {
            return Ok(());
        }
        let member = self.current(committer.member_id, committer.instance_id, committer.epoch)?;
        if committer.producer.is_none() {
            if self.state == GroupState::CompletingRebalance {
                return Err(ErrorCode::REBALANCE_IN_PROGRESS);
            }
            member.keep_alive(cx, &self.id);
        }
        Ok(())
    }
}
