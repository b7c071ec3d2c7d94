//! Memory accounting for client-controlled coordinator state.

use kafka_wire::ErrorCode;

use crate::Usage;
use crate::usage::Account;
pub(super) use crate::usage::Charge;

/// The estimated size of a group or member, including timers and index entries but not strings.
pub(super) const ENTRY_BYTES: usize = 1024;
/// The estimated memory per committed offset, protocol or subscribed topic, excluding strings.
pub(super) const ITEM_BYTES: usize = 192;

#[derive(Debug)]
pub(super) struct Memory {
    pub(super) account: Account,
    limit: usize,
}

impl Memory {
    pub(super) fn new(usage: &Usage, limit: usize) -> Self {
        Self { account: Account::new(usage), limit }
    }

    /// The bytes used by this coordinator, excluding other coordinators that share its limit.
    pub(super) fn used(&self) -> usize {
        self.account.own_bytes()
    }

    /// Checks that memory usage stays within the limit if the allocation `old` is replaced by an
    /// allocation of `bytes` bytes. Always succeeds if usage does not grow.
    pub(super) fn check(&self, bytes: usize, old: Option<&Charge>) -> Result<(), ErrorCode> {
        let growth = bytes.saturating_sub(old.map_or(0, Charge::bytes));
        self.account.fits(growth, self.limit).ok_or(ErrorCode::GROUP_MAX_SIZE_REACHED)
    }

    pub(super) fn take(&self, bytes: usize) -> Charge {
        self.account.take(bytes)
    }
}
