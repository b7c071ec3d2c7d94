//! The coordinators: one for each partition of an internal topic, loaded from that partition's log.

mod groups;
mod home;
mod transactions;

pub(crate) use groups::{GroupCoordinators, groups_of};
pub(crate) use transactions::{ProducerIds, TransactionCoordinators, transactions_of};
