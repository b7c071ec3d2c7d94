//! Validates and applies member metadata updates for both protocols.

use kafka_wire::{Base64Uuid, ErrorCode, KafkaString};

use crate::groups::context::{Context, is_full};

use super::Consumer;
use super::member::{Member, Profile};
use super::validate::JOIN;

/// The member that sent a request.
pub(super) struct Sender {
    pub(super) id: KafkaString,
    /// The static member that the sender replaces.
    pub(super) replaces: Option<KafkaString>,
}

impl Sender {
    /// Returns the id of the static member being replaced, or the sender's own id if there is none.
    pub(super) fn old_id(&self) -> &KafkaString {
        self.replaces.as_ref().unwrap_or(&self.id)
    }
}

/// A member update that has passed all validation.
pub(super) struct Update {
    pub(super) sender: Sender,
    /// The member's new profile, or `None` if it is unchanged.
    profile: Option<Profile>,
    patterns_due: bool,
}

/// The follow-up work that an update requires.
#[derive(Default)]
pub(super) struct Effect {
    pub(super) resubscribed: bool,
    needs_epoch: bool,
    pub(super) patterns_due: bool,
}

pub(super) fn new_id(cx: &mut Context) -> KafkaString {
    Base64Uuid(cx.choices.uuid()).to_string().into()
}

impl Consumer {
    /// Looks up the member `id`. If `instance_id` is given, it must belong to that member.
    pub(super) fn sender(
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

    /// Fails with `GROUP_MAX_SIZE_REACHED` if the group is full, unless the sender is already a
    /// member or replaces a static member.
    pub(super) fn check_size(
        &self,
        cx: &Context,
        id: &KafkaString,
        instance_id: Option<&KafkaString>,
    ) -> Result<(), ErrorCode> {
        let has_capacity = self.members.contains_key(id)
            || instance_id.is_some_and(|instance_id| self.by_instance.contains_key(instance_id))
            || !is_full(self.members.len(), cx.config.group_consumer_max_size);
        has_capacity.ok_or(ErrorCode::GROUP_MAX_SIZE_REACHED)
    }

    pub(super) fn admit_update(
        &self,
        cx: &Context,
        sender: Sender,
        profile: Profile,
    ) -> Result<Update, ErrorCode> {
        let old = self.members.get(sender.old_id());
        let changed = old.is_none_or(|old| old.profile != profile);
        if changed {
            self.admit_profile(cx, &sender.id, old, &profile)?;
        }

        let old_pattern = old.map_or("", |old| &old.profile.subscription.pattern);
        let patterns_due = self.are_patterns_due(cx, old_pattern, &profile.subscription.pattern);
        Ok(Update { sender, profile: changed.then_some(profile), patterns_due })
    }

    /// Checks that a changed profile fits in memory and that its pattern is valid.
    fn admit_profile(
        &self,
        cx: &Context,
        id: &str,
        old: Option<&Member>,
        profile: &Profile,
    ) -> Result<(), ErrorCode> {
        cx.memory.check(profile.size(&self.id, id), old.and_then(|old| old.charge.as_ref()))?;
        if old.is_some_and(|old| old.profile.subscription == profile.subscription) {
            return Ok(());
        }

        self.admit_pattern(cx, &profile.subscription.pattern)?;
        // The assignor expands a pattern once per distinct subscription. Require free memory even
        // without a pattern, because the new topics may have more partitions.
        let listed = size_of_val(self.patterns.matches(&profile.subscription.pattern));
        cx.memory.check(self.subscriptions.len().saturating_mul(listed).max(1), None)
    }

    /// Applies a validated update to a member. Bumps the group epoch if the group needs a new
    /// target assignment.
    pub(super) fn apply(&mut self, cx: &mut Context, update: Update) -> Effect {
        let Update { sender, profile, patterns_due } = update;
        let topics_changed = self.topics_changed(cx);
        if let Some(old_id) = &sender.replaces {
            self.take_over(cx, old_id, &sender.id);
        }

        let effect = match profile {
            Some(profile) => self.set_profile(cx, &sender.id, profile),
            None => Effect::default(),
        };
        if effect.needs_epoch || topics_changed {
            let reason = "a member has joined or changed its subscription";
            self.refresh(cx, effect.needs_epoch.then_some(reason));
        } else if effect.resubscribed {
            self.rehash_topics(cx);
        }
        Effect { patterns_due, ..effect }
    }

    /// Moves a restarted static member to its new id without bumping the group epoch.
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
        let existing = self.members.remove(id).inspect(|old| self.unindex(&old.profile));
        let mut member = existing.unwrap_or_else(Member::joining);
        self.index(id, &mut profile);
        self.store_profile(cx, id, &profile);
        member.charge = Some(cx.memory.take(profile.size(&self.id, id)));
        let old = member.profile.subscription.clone();
        let new = profile.subscription.clone();
        member.profile = profile;
        self.members.insert(id.clone(), member);

        self.drop_unused_pattern(cx, &old.pattern);
        // An unresolved pattern bumps the epoch later, when it is resolved.
        let is_resolved = new.pattern.is_empty() || self.patterns.result(&new.pattern).is_some();
        Effect {
            resubscribed: old != new,
            needs_epoch: old.names != new.names
                || old.pattern != new.pattern && is_resolved
                || assignor.name() != self.assignor(cx).name(),
            patterns_due: false,
        }
    }
}
