//! Maps verification errors to the error codes that producers expect.

use kafka_wire::{ApiVersion, ErrorCode};

use super::marker::Protocol;

/// The first Produce version that supports `TRANSACTION_ABORTABLE`.
const PRODUCE_ABORTABLE: ApiVersion = 11;
/// The first TxnOffsetCommit version that supports `TRANSACTION_ABORTABLE`.
const COMMIT_ABORTABLE: ApiVersion = 4;

/// Maps a verification error to the partition error for a Produce response of the given `version`.
///
/// Producers do not retry a batch after a coordinator error, so they get `NOT_ENOUGH_REPLICAS`
/// while the coordinator is moving or loading.
///
/// ```
/// use kafka_coordinator::transactions::produce_error;
/// use kafka_wire::ErrorCode;
///
/// assert_eq!(produce_error(ErrorCode::NOT_COORDINATOR, 12), ErrorCode::NOT_ENOUGH_REPLICAS);
/// ```
#[must_use]
pub fn produce_error(code: ErrorCode, version: ApiVersion) -> ErrorCode {
    match for_client(code, version >= PRODUCE_ABORTABLE) {
        ErrorCode::COORDINATOR_LOAD_IN_PROGRESS => ErrorCode::NOT_ENOUGH_REPLICAS,
        ErrorCode::CONCURRENT_TRANSACTIONS if Protocol::of_produce(version) == Protocol::V1 => {
            ErrorCode::NOT_ENOUGH_REPLICAS
        }
        code => code,
    }
}

/// Maps a verification error to the error for a TxnOffsetCommit response of the given `version`.
///
/// While the transaction coordinator is moving or loading, the producer gets
/// `COORDINATOR_LOAD_IN_PROGRESS`. `NOT_COORDINATOR` would mislead the producer, because in this
/// response it refers to the group coordinator.
#[must_use]
pub fn txn_offset_commit_error(code: ErrorCode, version: ApiVersion) -> ErrorCode {
    for_client(code, version >= COMMIT_ABORTABLE)
}

fn for_client(code: ErrorCode, knows_abortable: bool) -> ErrorCode {
    match code {
        ErrorCode::TRANSACTION_ABORTABLE if !knows_abortable => ErrorCode::INVALID_TXN_STATE,
        ErrorCode::NOT_COORDINATOR | ErrorCode::COORDINATOR_NOT_AVAILABLE => {
            ErrorCode::COORDINATOR_LOAD_IN_PROGRESS
        }
        code => code,
    }
}
