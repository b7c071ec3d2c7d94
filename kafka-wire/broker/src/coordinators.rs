//! The coordinators: one for each partition of an internal topic, loaded from that partition's log.

mod groups;
mod loading;
pub(crate) mod rejoins;
pub(crate) mod share_sessions;
mod shares;
mod transactions;

pub(crate) use groups::{GroupCoordinators, groups_of};
pub(crate) use shares::{Shares, share_settings, subscribe};
pub(crate) use transactions::{TransactionCoordinators, transactions_of};
