//! Error responses for JoinGroup and SyncGroup.

use kafka_wire::messages::{JoinGroupResponse, SyncGroupResponse};
use kafka_wire::{ErrorCode, KafkaString};

pub(in crate::groups) fn join_error(
    error_code: ErrorCode,
    member_id: &KafkaString,
) -> JoinGroupResponse {
    JoinGroupResponse { error_code, member_id: member_id.clone(), ..Default::default() }
}

pub(in crate::groups) fn sync_error(error_code: ErrorCode) -> SyncGroupResponse {
    SyncGroupResponse { error_code, ..Default::default() }
}
