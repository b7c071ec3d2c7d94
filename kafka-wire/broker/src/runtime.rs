//! Clock, lock, task and thread utilities that are independent of logs and metadata.

pub(crate) mod clock;
pub(crate) mod distinct;
pub(crate) mod home;
pub(crate) mod lease;
pub(crate) mod locks;
pub(crate) mod predecessor;
pub(crate) mod sync;
pub(crate) mod work;
