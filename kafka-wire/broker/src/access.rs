//! Authentication, authorization and quotas.

pub(crate) mod acls;
pub(crate) mod authorizer;
pub(crate) mod quotas;
pub(crate) mod rights;
pub(crate) mod users;
