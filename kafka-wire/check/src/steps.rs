//! What several checks do: valid requests for a check to vary, and the states that it starts from.

pub(crate) mod groups;
pub(crate) mod logs;
pub(crate) mod shares;
pub(crate) mod topics;
pub(crate) mod transactions;
