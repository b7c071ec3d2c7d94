//! Deletes expired offsets, and empty groups without offsets (KIP-211).
//!
//! The retention check runs at Kafka's interval. It visits only groups that have changed since the
//! previous check or have an offset due to expire.

use std::collections::BTreeSet;

use kafka_wire::KafkaString;

use crate::Timestamp;
use crate::groups::context::Timer;
use crate::groups::coordinator::Coordinator;
use crate::groups::group::Kind;

impl Coordinator {
    /// Deletes expired offsets and groups, then schedules the next retention check. `until` is the
    /// time that the coordinator's clock is being advanced to.
    pub(in crate::groups) fn expire(&mut self, until: Timestamp) {
        while let Some((_, id)) = self.cx.retention_checks.pop(self.cx.now) {
            self.expire_group(&id);
        }
        self.schedule_retention(until);
    }

    /// Schedules the next retention check. When the clock is advancing to `until`, this skips the
    /// checks along the way that would find nothing to expire.
    pub(in crate::groups) fn schedule_retention(&mut self, until: Timestamp) {
        let cx = &mut self.cx;
        let interval = i64::from(cx.config.offsets_retention_check_interval_ms.max(1));
        let busy = [cx.timers.deadline(), cx.retention_checks.deadline()].into_iter().flatten();
        let idle = busy.fold(until, i64::min).saturating_sub(cx.now);
        if let Some(next) = cx.now.checked_add((idle / interval).max(1) * interval) {
            cx.timers.set(Timer::Retention, next);
        }
    }

    fn expire_group(&mut self, id: &KafkaString) {
        let Some(group) = self.groups.get(id) else { return };
        let retention = i64::from(self.cx.config.offsets_retention_minutes) * 60_000;
        let mut expired = BTreeSet::new();
        let mut next = None;
        for (place, offset) in &group.offsets.committed {
            let since = match &group.kind {
                Kind::Classic(group) => group.retained_since(offset.value.commit_timestamp),
                Kind::Consumer(_) => Some(offset.value.commit_timestamp),
            };
            let in_use = || group.is_subscribed(&place.0) || group.offsets.is_pending(place);
            let Some(since) = since.filter(|_| !in_use()) else { continue };

            let deadline = match offset.value.expire_timestamp {
                -1 => since.saturating_add(retention),
                chosen => chosen,
            };
            if deadline <= self.cx.now {
                expired.insert(place.clone());
            } else {
                next = Some(deadline.min(next.unwrap_or(deadline)));
            }
        }

        self.erase_offsets(id, expired);
        match next {
            Some(next) => self.cx.retention_checks.set(id.clone(), next),
            None => self.cx.retention_checks.cancel(id),
        }

        if self.groups.get(id).is_some_and(|group| group.is_empty() && group.offsets.is_empty()) {
            self.delete_group(id);
        }
    }
}
