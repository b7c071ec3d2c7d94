//! Items for the other crates of this workspace, which require exactly this version. They are not
//! public API.

#[cfg(feature = "inspect")]
pub use crate::inspect::error_codes::error_codes_in;
#[cfg(feature = "records")]
pub use crate::records::validate::{PlainRecords, discard_records};
#[cfg(feature = "schemas")]
pub use crate::schema::about::marks_secret;
#[cfg(any(feature = "messages", feature = "inspect"))]
pub use crate::secret::is_secret_config;
#[cfg(feature = "server")]
pub use crate::server::internal::*;
