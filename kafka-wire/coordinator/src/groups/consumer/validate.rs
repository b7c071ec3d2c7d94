//! Stateless validation of ConsumerGroupHeartbeat requests.

use kafka_wire::messages::{ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse};
use kafka_wire::{ApiVersion, ErrorCode, KafkaString};

use crate::groups::client::{Client, Resource};
use crate::groups::context::Context;

/// The first ConsumerGroupHeartbeat version in which the client generates its own member id
/// (KIP-1082).
const CLIENT_MAKES_ID: ApiVersion = 1;

/// The member epoch that a heartbeat sends to join the group.
pub(in crate::groups) const JOIN: i32 = 0;
/// The member epoch that a heartbeat sends to leave the group.
const LEAVE: i32 = -1;
/// The member epoch that a static member sends to leave the group temporarily and keep its
/// partitions.
pub(super) const STATIC_LEAVE: i32 = -2;

pub(in crate::groups) const IS_CLASSIC: &str = "the group uses the classic protocol";

/// An error code with an optional message.
#[derive(Debug)]
pub(in crate::groups) struct HeartbeatError(pub ErrorCode, pub Option<&'static str>);

impl From<ErrorCode> for HeartbeatError {
    fn from(code: ErrorCode) -> Self {
        Self(code, None)
    }
}

impl HeartbeatError {
    pub(in crate::groups) fn into_response(self) -> ConsumerGroupHeartbeatResponse {
        let error_code = self.0;
        let error_message = self.1.map(KafkaString::from);
        ConsumerGroupHeartbeatResponse { error_code, error_message, ..Default::default() }
    }
}

pub(in crate::groups) fn validate(
    cx: &Context,
    client: &Client<'_>,
    version: ApiVersion,
    request: &ConsumerGroupHeartbeatRequest,
) -> Result<(), HeartbeatError> {
    client.admit(Resource::Group(&request.group_id))?;
    for name in request.subscribed_topic_names.iter().flatten() {
        client.admit(Resource::Topic(name))?;
    }

    let is_blank = |text: &KafkaString| text.chars().all(|c| c <= ' ');
    let epoch = request.member_epoch;
    let joins = request.member_epoch == JOIN;
    let needs_id = version >= CLIENT_MAKES_ID || epoch > JOIN || epoch == LEAVE;
    let owns_nothing = request.topic_partitions.as_ref().is_some_and(Vec::is_empty);
    let subscribes =
        request.subscribed_topic_names.is_some() || request.subscribed_topic_regex.is_some();

    let checks = [
        (needs_id && is_blank(&request.member_id), "the member id is empty"),
        (is_blank(&request.group_id), "the group id is empty"),
        (request.instance_id.as_ref().is_some_and(is_blank), "the instance id is empty"),
        (request.rack_id.as_ref().is_some_and(is_blank), "the rack id is empty"),
        (
            joins && request.rebalance_timeout_ms == -1,
            "a joining member must set a rebalance timeout",
        ),
        (joins && !owns_nothing, "a joining member must send an empty list of owned partitions"),
        (
            joins && !subscribes,
            "a joining member must subscribe to topic names or a regular expression",
        ),
        (
            epoch == STATIC_LEAVE && request.instance_id.is_none(),
            "leaving with member epoch -2 requires an instance id",
        ),
        (epoch < STATIC_LEAVE, "the member epoch is below -2"),
    ];
    if let Some((_, text)) = checks.into_iter().find(|(failed, _)| *failed) {
        return Err(HeartbeatError(ErrorCode::INVALID_REQUEST, Some(text)));
    }

    if request.server_assignor.as_ref().is_some_and(|name| cx.config.assignor(name).is_none()) {
        let text = "the assignor is not in group.consumer.assignors";
        return Err(HeartbeatError(ErrorCode::UNSUPPORTED_ASSIGNOR, Some(text)));
    }
    Ok(())
}
