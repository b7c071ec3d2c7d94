//! Items for the other crates of this workspace, which require exactly this version. They are not
//! public API.

#[cfg(feature = "records")]
pub use crate::records::validate::{PlainRecords, discard_records};
#[cfg(feature = "server")]
pub use crate::server::internal::*;
