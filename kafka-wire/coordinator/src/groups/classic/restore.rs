//! Makes the members of a classic group rejoin after a restore.
//!
//! The group waits for them in the join phase. An empty group would accept commits without a member
//! id, and aiokafka commits its old position that way when it learns of its removal.

use kafka_wire::ErrorCode;

use crate::groups::context::{Context, GroupTimer};
use crate::groups::summary::GroupState;

use super::Classic;

/// How long a group waits for a member whose session timeout is not in the backup.
const UNLISTED_TIMEOUT_MS: i32 = 10_000;

impl Classic {
    /// Removes all members. An ordinary rebalance is not enough, because members commit their
    /// positions before they rejoin, and cooperative members keep their partitions.
    pub(in crate::groups) fn fence_members(&mut self, cx: &mut Context) {
        let sessions = self.members.iter().map(|member| member.profile.session_timeout_ms);
        let Some(timeout) = sessions.max() else { return };
        self.await_members(cx, self.members.len(), timeout);
        for id in self.members.ids() {
            self.members.remove(cx, &self.id, &id, ErrorCode::UNKNOWN_MEMBER_ID);
        }
        self.store(cx);
    }

    /// If the group is empty, waits for an unknown number of members that joined after the backup.
    pub(in crate::groups) fn await_unlisted_members(&mut self, cx: &mut Context) {
        if self.state == GroupState::Empty {
            self.await_members(cx, usize::MAX, UNLISTED_TIMEOUT_MS);
        }
    }

    /// Whether the group is waiting for its first member since a restore.
    pub(in crate::groups) fn is_vacated(&self) -> bool {
        self.awaited > 0 && self.members.len() == 0
    }

    fn await_members(&mut self, cx: &mut Context, count: usize, timeout_ms: i32) {
        self.awaited = count;
        self.start_rebalance(cx, "the log was restored");
        cx.wait(&self.id, GroupTimer::Join, timeout_ms);
    }
}
