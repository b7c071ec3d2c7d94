//! ConsumerGroupHeartbeat: members join, change, report what they own, and leave.

use std::collections::BTreeSet;

use kafka_wire::messages::consumer_group_heartbeat::{Assignment, ResponseTopicPartitions};
use kafka_wire::messages::leave_group::MemberIdentity;
use kafka_wire::messages::{
    ConsumerGroupHeartbeatRequest as Request, ConsumerGroupHeartbeatResponse as Response,
};
use kafka_wire::{Base64Uuid, ErrorCode, KafkaString};

use crate::groups::assignor::Partition;
use crate::groups::client::Client;
use crate::groups::context::{Context, Wait, is_full};

use super::Consumer;
use super::member::{Current, Member, Profile, Subscription, by_topic, of_topic};
use super::validate::{JOIN, PAUSE, Refusal};

impl Consumer {
    /// An error leaves the group as it was.
    pub(in crate::groups) fn heartbeat(
        &mut self,
        cx: &mut Context,
        client: &Client<'_>,
        request: Request,
    ) -> Result<Response, Refusal> {
        if request.member_epoch < JOIN {
            return Ok(self.leave(cx, request)?);
        }

        let id = match request.member_id.is_empty() {
            true => Base64Uuid(cx.choices.uuid()).to_string().into(),
            false => request.member_id.clone(),
        };
        let reported: Option<BTreeSet<_>> = request.topic_partitions.as_ref().map(|topics| {
            topics.iter().flat_map(|topic| of_topic(topic.topic_id, &topic.partitions)).collect()
        });

        // Everything that can refuse the request comes before the first change.
        let old_id = self.admit(cx, &id, &request, reported.as_ref())?.cloned();
        let old = old_id.as_ref().and_then(|id| self.members.get(id));
        let profile = updated(old.map(|member| &member.profile), client, &request);
        let changed = old.is_none_or(|old| old.profile != profile);
        if changed {
            self.admit_profile(cx, &id, old, &profile)?;
        }
        let old_pattern = old.map_or("", |old| &old.profile.subscription.pattern);
        let patterns_due = self.are_patterns_due(cx, old_pattern, &profile.subscription.pattern);

        let topics_changed = self.topics_changed(cx);
        if let Some(old_id) = old_id
            && request.member_epoch == JOIN
            && request.instance_id.as_ref().is_some_and(|one| self.by_instance.contains_key(one))
        {
            self.take_over(cx, &old_id, &id);
        }

        let effect = if changed { self.set_profile(cx, &id, profile) } else { Effect::default() };
        if effect.needs_epoch || topics_changed {
            self.refresh(cx, effect.needs_epoch);
        } else if effect.resubscribed {
            self.look_at_topics(cx);
        }

        self.update_target(cx);
        let reassigned = self.reconcile(cx, &id, reported.as_ref(), effect.resubscribed);
        self.keep_alive(cx, &id);

        // A client sends all fields when it is unsure of its state, for example after an error.
        let subscribes =
            request.subscribed_topic_names.is_some() || request.subscribed_topic_regex.is_some();
        let is_full = request.rebalance_timeout_ms != -1 && subscribes && reported.is_some();
        let response = self.respond(cx, id, is_full || reassigned);

        if patterns_due {
            self.start_pass(cx);
        }
        self.continue_pass(cx, client);
        Ok(response)
    }

    /// Checks the sender, and returns the id of the member that it is or replaces.
    fn admit<'a>(
        &'a self,
        cx: &Context,
        id: &'a KafkaString,
        request: &Request,
        reported: Option<&BTreeSet<Partition>>,
    ) -> Result<Option<&'a KafkaString>, ErrorCode> {
        let known = self.members.contains_key(id).then_some(id);
        let holder = request.instance_id.as_ref().and_then(|one| self.by_instance.get(one));
        if known.or(holder).is_none()
            && is_full(self.members.len(), cx.config.group_consumer_max_size)
        {
            return Err(ErrorCode::GROUP_MAX_SIZE_REACHED);
        }

        if request.member_epoch == JOIN {
            return match holder.and_then(|holder| self.members.get(holder)) {
                // The holder of the instance id has not left.
                Some(member) if member.current.epoch != PAUSE => {
                    Err(ErrorCode::UNRELEASED_INSTANCE_ID)
                }
                // Taking over would overwrite another member, and lose track of its partitions.
                Some(_) if known.is_some() && known != holder => Err(ErrorCode::FENCED_INSTANCE_ID),
                // A static member returns, a known one starts over, or the member is new.
                _ => Ok(holder.or(known)),
            };
        }

        let current = &self.sender(id, request.instance_id.as_ref())?.current;
        // The answer with the new epoch may have been lost.
        let missed_answer = request.member_epoch < current.epoch
            && request.member_epoch == current.previous_epoch
            && reported.is_some_and(|all| all.iter().all(|one| current.assigned.contains_key(one)));
        if request.member_epoch == current.epoch || missed_answer {
            Ok(Some(id))
        } else {
            Err(ErrorCode::FENCED_MEMBER_EPOCH)
        }
    }

    /// Checks that there is room for a changed profile, and that its pattern is valid.
    fn admit_profile(
        &self,
        cx: &Context,
        id: &str,
        old: Option<&Member>,
        profile: &Profile,
    ) -> Result<(), ErrorCode> {
        cx.memory.check(profile.size(&self.id, id), old.and_then(|old| old.lease.as_ref()))?;
        if old.is_some_and(|old| old.profile.subscription == profile.subscription) {
            return Ok(());
        }

        self.admit_pattern(cx, &profile.subscription.pattern)?;
        // An assignor lists a pattern's topics for each distinct subscription. Even without one,
        // other topics may have more partitions to keep track of.
        let listed = size_of_val(self.patterns.matches(&profile.subscription.pattern));
        cx.memory.check(self.subscriptions.len().saturating_mul(listed).max(1), None)
    }

    /// Returns the member id if the member exists and holds the instance id.
    pub(in crate::groups) fn identify<'a>(
        &self,
        id: &'a KafkaString,
        instance_id: Option<&KafkaString>,
    ) -> Result<&'a KafkaString, ErrorCode> {
        self.sender(id, instance_id).map(|_| id)
    }

    fn sender(
        &self,
        id: &KafkaString,
        instance_id: Option<&KafkaString>,
    ) -> Result<&Member, ErrorCode> {
        match instance_id.map(|instance_id| self.by_instance.get(instance_id)) {
            Some(None) => Err(ErrorCode::UNKNOWN_MEMBER_ID),
            Some(Some(holder)) if holder != id => Err(ErrorCode::FENCED_INSTANCE_ID),
            _ => self.members.get(id).ok_or(ErrorCode::UNKNOWN_MEMBER_ID),
        }
    }

    /// Gives a static member that paused a new id, without a new epoch of the group.
    fn take_over(&mut self, cx: &mut Context, old_id: &KafkaString, id: &KafkaString) {
        let Some(mut member) = self.remove(cx, old_id) else { return };
        member.current.epoch = JOIN;
        member.current.previous_epoch = JOIN;

        self.store_profile(cx, id, &member.profile);
        self.store_target(cx, id, member.target.get_or_insert_default());
        self.store_current(cx, id, &member.current);
        self.insert(id.clone(), member);
    }

    /// Stores a member's new profile, and adds the member if it is new.
    fn set_profile(&mut self, cx: &mut Context, id: &KafkaString, mut profile: Profile) -> Effect {
        let assignor = self.assignor(cx);
        let known = self.members.remove(id).inspect(|old| self.unindex(&old.profile));
        let mut member = known.unwrap_or_else(Member::joining);
        self.index(id, &mut profile);
        self.store_profile(cx, id, &profile);
        member.lease = Some(cx.memory.take(profile.size(&self.id, id)));
        let (old, new) = (member.profile.subscription.clone(), profile.subscription.clone());
        member.profile = profile;
        self.members.insert(id.clone(), member);

        self.drop_unused_pattern(cx, &old.pattern);
        // A pattern that is not resolved yet starts an epoch when it is.
        let known = new.pattern.is_empty() || self.patterns.result(&new.pattern).is_some();
        Effect {
            resubscribed: old != new,
            needs_epoch: old.names != new.names
                || old.pattern != new.pattern && known
                || assignor.name() != self.assignor(cx).name(),
        }
    }

    fn respond(&self, cx: &Context, id: KafkaString, with_assignment: bool) -> Response {
        let current = self.members.get(&id).map(|member| &member.current);
        let topic = |(topic_id, partitions)| ResponseTopicPartitions {
            topic_id,
            partitions,
            ..Default::default()
        };
        let assignment = |current: &Current| Assignment {
            topic_partitions: by_topic(current.assigned.keys()).into_iter().map(topic).collect(),
            ..Default::default()
        };
        Response {
            member_id: Some(id),
            member_epoch: current.map_or(JOIN, |current| current.epoch),
            heartbeat_interval_ms: cx.config.heartbeat_interval_ms(&self.id),
            assignment: current.filter(|_| with_assignment).map(assignment),
            ..Default::default()
        }
    }

    /// Serves LeaveGroup, with which an administrator removes members.
    pub(in crate::groups) fn expel(
        &mut self,
        cx: &mut Context,
        leaving: &[MemberIdentity],
    ) -> Vec<Result<(), ErrorCode>> {
        let find = |who: &MemberIdentity| match &who.group_instance_id {
            Some(instance_id) if who.member_id.is_empty() => {
                self.by_instance.get(instance_id).cloned().ok_or(ErrorCode::UNKNOWN_MEMBER_ID)
            }
            instance_id => self.identify(&who.member_id, instance_id.as_ref()).cloned(),
        };
        let found: Vec<_> = leaving.iter().map(find).collect();
        self.fence(cx, found.iter().flatten());
        found.into_iter().map(|id| id.map(drop)).collect()
    }

    fn leave(&mut self, cx: &mut Context, request: Request) -> Result<Response, ErrorCode> {
        let (id, member_epoch) = (request.member_id, request.member_epoch);
        let current = &self.sender(&id, request.instance_id.as_ref())?.current;
        if member_epoch == PAUSE {
            // Its successor starts in epoch 0, and owns the partitions from then on.
            let assigned = current.assigned.keys().map(|partition| (*partition, JOIN)).collect();
            let paused = Current { epoch: PAUSE, assigned, revoking: [].into(), ..*current };
            self.set_current(cx, &id, paused);
            cx.cancel(&self.id, Wait::Revocation(id.clone()));
        } else {
            self.fence(cx, [&id]);
        }
        Ok(Response { member_id: Some(id), member_epoch, ..Default::default() })
    }
}

/// What follows from a new profile.
#[derive(Default)]
struct Effect {
    resubscribed: bool,
    needs_epoch: bool,
}

/// A request leaves out what has not changed.
fn updated(old: Option<&Profile>, client: &Client<'_>, request: &Request) -> Profile {
    let old = old.cloned().unwrap_or_default();
    let subscription = match (&request.subscribed_topic_names, &request.subscribed_topic_regex) {
        (None, None) => old.subscription,
        (names, pattern) => Subscription::new(
            names.as_ref().unwrap_or(&old.subscription.names).clone(),
            pattern.as_ref().unwrap_or(&old.subscription.pattern).clone(),
        ),
    };
    Profile {
        instance_id: request.instance_id.clone().or(old.instance_id),
        rack_id: request.rack_id.clone().or(old.rack_id),
        client_id: client.id.into(),
        client_host: client.host.into(),
        subscription,
        rebalance_timeout_ms: match request.rebalance_timeout_ms {
            -1 => old.rebalance_timeout_ms,
            timeout => timeout,
        },
        assignor: request.server_assignor.clone().or(old.assignor),
    }
}
