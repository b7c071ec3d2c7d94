//! Classifies SlateDB's errors.

use std::error::Error;

use kafka_broker::StoreError;
use slatedb::{CloseReason, ErrorKind};

pub fn store_error(error: slatedb::Error) -> StoreError {
    match error.kind() {
        ErrorKind::Closed(CloseReason::Fenced) => StoreError::Fenced,
        _ => error.into(),
    }
}

/// Whether the error is a checksum mismatch. This checks the message, because SlateDB uses the same
/// error kind for a missing object.
pub fn is_checksum_error(error: &(dyn Error + Send + Sync + 'static)) -> bool {
    error.is::<slatedb::Error>() && error.to_string().contains("checksum mismatch")
}
