//! Pairs requests with responses, and coordinator keys with values.

use super::written::Message;
use crate::schema::MessageKind;

/// Whether `second` is the response to the request `first`, or the value for the coordinator key
/// `first`.
#[must_use]
pub fn pairs(first: &Message, second: &Message) -> bool {
    let kinds = matches!(
        (first.kind.value, second.kind.value),
        (Some(MessageKind::Request), Some(MessageKind::Response))
            | (Some(MessageKind::CoordinatorKey), Some(MessageKind::CoordinatorValue))
    );
    kinds && first.api_key == second.api_key && first.folder() == second.folder()
}

/// Returns the message name without its `Request`, `Response`, `Key` or `Value` suffix.
#[must_use]
pub fn base(message: &Message) -> &str {
    let suffix = match message.kind.value {
        Some(MessageKind::Request) => "Request",
        Some(MessageKind::Response) => "Response",
        Some(MessageKind::CoordinatorKey) => "Key",
        Some(MessageKind::CoordinatorValue) => "Value",
        _ => "",
    };
    let base = message.name.strip_suffix(suffix).filter(|base| !base.is_empty());
    base.unwrap_or(&message.name)
}
