//! Handles delegated requests, whose context has the version of another API.

use kafka_wire::server::{Context, Refused};
use kafka_wire::{ApiVersion, KafkaMessageOwned};

use super::invalid_request;

/// A request field's name, and whether the field is set.
type Field = (&'static str, bool);

/// Rejects a request that sets only the field that the context's version ignores, because the
/// request would succeed without doing anything. `new` replaces `old` from version `since`.
pub(super) fn check_form(
    context: &Context,
    old: Field,
    new: Field,
    since: ApiVersion,
) -> Result<(), Refused> {
    let version = context.version();
    let (used, ignored) = if version < since { (old, new) } else { (new, old) };
    match (used, ignored) {
        ((used, false), (ignored, true)) => Err(invalid_request(&format!(
            "the delegated request sets `{ignored}`, which version {version} ignores; \
             also set `{used}`"
        ))),
        _ => Ok(()),
    }
}

/// The size of a message for a quota. If the message cannot be encoded in the context's version,
/// this is its size in the newest version.
pub(super) fn quota_size<M: KafkaMessageOwned>(message: &M, context: &Context) -> usize {
    let in_newest = |_| message.encoded_len(M::SCHEMA.versions.max());
    message.encoded_len(context.version()).or_else(in_newest).unwrap_or(0)
}
